//! The [shapes](super::shapes) that one run has had, and the past of each node that is needed to find its next ones.

use super::shapes::{SHAPES_OF_VIEW, Seen, VIEWS, state_shapes, step_shapes};
use pessimist_node::{NodeId, SimTime};
use pessimist_scenario::{Arrival, SteeredRun, mix};

/// Maximum number of other nodes with which a node is compared: our choice.
const NEIGHBOURS: usize = 4;

#[derive(Clone)]
pub struct History {
    nodes: Vec<NodeHistory>,
    /// A bit for each shape that the run has had.
    reached: Vec<u64>,
}

#[derive(Clone, Default)]
struct NodeHistory {
    seen: Seen,
    /// The kind of the last step that has changed it.
    last_step: u64,
    last_crash: SimTime,
}

impl History {
    pub fn new(nodes: usize) -> History {
        History { nodes: vec![NodeHistory::default(); nodes], reached: vec![0; VIEWS * SHAPES_OF_VIEW / 64] }
    }

    /// Looks at a node after its step. Returns a hash of its changes; 0 if it has none.
    pub fn update(&mut self, run: &dyn SteeredRun, node: NodeId, salt: u64) -> u64 {
        let own = &mut self.nodes[node.index()];
        if !run.is_up(node) {
            own.last_crash = run.now();
        }
        own.seen.update(&run.outline(node), salt)
    }

    /// Returns the shapes that the run has for the first time after a step of this kind. `old` is the step's message, if that was held.
    pub fn new_shapes(&mut self, run: &dyn SteeredRun, node: NodeId, kind: u64, old: Option<Arrival>) -> Vec<usize> {
        let has_outlived_sender =
            old.is_some_and(|message| self.nodes[message.from.index()].last_crash > message.sent);
        let kind = mix(kind, has_outlived_sender.into());
        let before = std::mem::replace(&mut self.nodes[node.index()].last_step, kind);

        let mut shapes = Vec::with_capacity(VIEWS);
        let mut add_if_new = |shape: usize| {
            let (word, bit) = (&mut self.reached[shape / 64], 1 << (shape % 64));
            if *word & bit == 0 {
                *word |= bit;
                shapes.push(shape);
            }
        };
        step_shapes(kind, before).into_iter().for_each(&mut add_if_new);

        let own = &self.nodes[node.index()].seen;
        let group = &run.plan().cluster.group_of(node).members;
        let following = group.iter().cycle().skip_while(|other| **other != node).skip(1);
        for other in following.take((group.len() - 1).clamp(1, NEIGHBOURS)).filter(|other| run.is_up(**other)) {
            let other = &self.nodes[other.index()].seen;
            state_shapes(own, other).for_each(&mut add_if_new);
            state_shapes(other, own).for_each(&mut add_if_new);
        }
        shapes
    }
}
