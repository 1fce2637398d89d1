//! A run that goes on piece by piece: between two pieces, a test looks at the run and adds to it.

use super::runner::{CheckedRun, Failure};
use super::running::Running;
use pessimist_check::Judge;
use pessimist_kernel::{Rule, StopReason};
use pessimist_node::{Event, Fact, Kinds, Node, NodeId, OperationId, SimTime, Sink, What, wire_size};
use pessimist_trace::{Tree, tree_of};

/// An unfinished run. Its events are those of [`Runner::judge`](super::runner::Runner::judge) for a scenario with the added rules.
pub trait LiveRun {
    /// Executes all events up to a time. Returns a reason if the run cannot go on.
    fn advance(&mut self, until: SimTime) -> Result<Option<StopReason>, Failure>;

    /// Returns the time of the next event, or the end of time.
    fn next_time(&self) -> SimTime;

    /// Adds a rule that applies once, at a time before the next event. Returns the number that its operation gets, if it has one.
    fn add(&mut self, rule: Rule) -> OperationId;

    /// Returns whether the fault that was added last is waiting for a leader.
    fn is_waiting_for_role(&self) -> bool;

    /// Returns the judge of the events so far. It has not seen conditions about states and messages.
    fn judge(&self) -> &Judge;

    /// Returns the number of events so far.
    fn events(&self) -> u32;

    /// Returns the messages that were sent from a time on.
    fn sent(&self, since: SimTime) -> Vec<Sent>;

    /// Returns all facts so far.
    fn facts(&self) -> &[(SimTime, NodeId, Fact)];

    /// Returns the bytes of a node's state and of its disk together.
    fn size(&self, node: NodeId) -> u64;

    /// Ends the run at the time up to which it has advanced.
    fn finish(self: Box<Self>, end: SimTime) -> Result<CheckedRun, Failure>;
}

/// A message of a live run.
pub struct Sent {
    pub time: SimTime,
    pub from: NodeId,
    pub to: NodeId,
    pub kind: &'static str,
    pub bytes: u64,
    pub content: Tree,
}

pub(super) struct Live<N: Node> {
    running: Running<N>,
    seen: Seen<N>,
}

struct Seen<N: Node> {
    sent: Vec<(SimTime, NodeId, NodeId, N::Msg)>,
    facts: Vec<(SimTime, NodeId, Fact)>,
}

impl<N: Node> Sink<N> for Seen<N> {
    fn event(&mut self, event: &Event<'_, N>) {
        match (&event.what, event.node) {
            (What::Send { to, msg, .. }, Some(node)) => self.sent.push((event.time, node, *to, (*msg).clone())),
            (What::Fact(fact), Some(node)) => self.facts.push((event.time, node, (*fact).clone())),
            _ => {}
        }
    }
}

impl<N: Node> Live<N> {
    pub fn new(mut running: Running<N>) -> Self {
        running.world.keep_open();
        Live { running, seen: Seen { sent: Vec::new(), facts: Vec::new() } }
    }
}

impl<N: Node> LiveRun for Live<N> {
    fn advance(&mut self, until: SimTime) -> Result<Option<StopReason>, Failure> {
        self.running.advance(&mut self.seen, |world| world.next_time().is_none_or(|next| next > until))
    }

    fn next_time(&self) -> SimTime {
        self.running.world.next_time().expect("the run is kept open")
    }

    fn add(&mut self, rule: Rule) -> OperationId {
        self.running.world.add_rule(rule)
    }

    fn is_waiting_for_role(&self) -> bool {
        let world = &self.running.world;
        world.plan().rules.len().checked_sub(1).is_some_and(|last| world.waits_for_role(last))
    }

    fn judge(&self) -> &Judge {
        self.running.judge()
    }

    fn events(&self) -> u32 {
        self.running.world.events()
    }

    fn sent(&self, since: SimTime) -> Vec<Sent> {
        let all = &self.seen.sent;
        let sent = |&(time, from, to, ref message): &(SimTime, NodeId, NodeId, N::Msg)| {
            let content = tree_of(message, self.running.world.cluster());
            Sent { time, from, to, kind: message.kind(), bytes: wire_size(message), content }
        };
        all[all.partition_point(|(time, ..)| *time < since)..].iter().map(sent).collect()
    }

    fn facts(&self) -> &[(SimTime, NodeId, Fact)] {
        &self.seen.facts
    }

    fn size(&self, node: NodeId) -> u64 {
        let world = &self.running.world;
        world.node(node).map_or(0, wire_size) + wire_size(world.platter(node))
    }

    fn finish(self: Box<Self>, end: SimTime) -> Result<CheckedRun, Failure> {
        match self.running.world.over().or(self.running.world.is_quiet().then_some(StopReason::Quiet)) {
            Some(over) => Ok(self.running.finish_as(over)?.run),
            None => Ok(CheckedRun { end, ..self.running.finish()?.run }),
        }
    }
}
