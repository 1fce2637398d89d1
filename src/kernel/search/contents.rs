//! The machines and messages in a state of a search, for conditions that are about them.

use super::bounds::Network;
use super::expand::{MACHINES, Machines, WATCHER};
use super::space::Desk;
use super::tables::Tables;
use pessimist_node::{Kinds, Node, NodeId, Watcher};

/// Reads states with the numbers of one desk.
pub struct Contents<'a, N: Node, W: Watcher> {
    space: &'a Machines<N, W>,
    desk: super::tables::Desk<'a, N, W>,
}

impl<'a, N: Node, W: Watcher> Contents<'a, N, W> {
    pub fn new(space: &'a Machines<N, W>, desk: &'a mut Desk) -> Self {
        let own: &mut Tables<N, W> = desk.downcast_mut().expect("the desk belongs to this space");
        Contents { space, desk: space.desk_with(own) }
    }

    /// Returns the numbers of the nodes' machines, and those of the messages on their way.
    pub fn numbers<'s>(&self, state: &'s [u32]) -> (&'s [u32], Vec<u32>) {
        let (machines, flying) = state[MACHINES..].split_at(self.space.nodes());
        match self.space.bounds.network {
            Network::Ordered => {
                (machines, flying.iter().flat_map(|id| &self.desk.line(*id).messages).copied().collect())
            }
            Network::Unordered | Network::Duplicating => (machines, flying.to_vec()),
        }
    }

    /// Returns the watcher of a state, and its number.
    pub fn watcher(&self, state: &[u32]) -> (u32, &W) {
        (state[WATCHER], self.desk.watcher(state[WATCHER]))
    }

    /// Returns a node's state unless it is down, its durable data, and the kinds of its timers.
    pub fn machine(&self, number: u32) -> (Option<&N>, &N::Disk, Vec<&'static str>) {
        let machine = &self.desk.machine(number).machine;
        (machine.state.as_ref(), &machine.disk.platter, machine.timers.iter().map(Kinds::kind).collect())
    }

    /// Returns the sender, the receiver and the content of a message.
    pub fn message(&self, number: u32) -> (NodeId, NodeId, &N::Msg) {
        let sent = self.desk.message(number);
        (sent.from, sent.to, &sent.msg)
    }
}
