//! The steps of a schedule.

use pessimist_node::{LocalSpan, NodeId};
use std::fmt;

/// A fixed order of events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Schedule {
    /// The steps, in order. They start after all nodes have booted.
    pub steps: Vec<ScheduleStep>,
    /// The time by which a node's clock advances at each tick.
    pub tick: LocalSpan,
    /// Whether a sync is done as soon as it is requested.
    pub syncs_at_once: bool,
}

/// One event, and the choices of the handler that it starts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ScheduleStep {
    /// The event.
    pub choice: Choice,
    /// The results of the handler's calls of `choose`, in order. Missing results are 0.
    pub answers: Vec<u32>,
}

/// An event in a schedule.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Choice {
    /// A message arrives.
    Deliver(MessageSelector),
    /// A message arrives, and a copy of it stays on its way.
    Duplicate(MessageSelector),
    /// A message is lost.
    Drop(MessageSelector),
    /// A timer fires.
    Expire(TimerSelector),
    /// A sync of a node ends. The number says which: 1 is the oldest sync in progress.
    Synced(NodeId, u32),
    /// A client receives its next operation.
    Ask(NodeId),
    /// A process crashes. The number says how many of its unsynced writes survive, starting with the oldest.
    Crash(NodeId, u32),
    /// A process restarts.
    Restart(NodeId),
    /// A node's clock advances by one tick.
    Tick(NodeId),
}

/// A reference to a message that is on its way.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageSelector {
    /// The kind of the message.
    pub kind: String,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The position among the messages with the same kind, sender and receiver, from 1 in the order in which they were sent.
    pub nth: u32,
}

/// A reference to a timer that is set.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TimerSelector {
    /// The node.
    pub node: NodeId,
    /// The kind of the timer.
    pub kind: String,
    /// The position among the node's timers of this kind, from 1, ordered by the timers' values.
    pub nth: u32,
}

/// A step that cannot happen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stuck {
    /// The number of the step, from 1.
    pub step: usize,
    /// The reason, as a sentence without a full stop.
    pub why: String,
}

impl fmt::Display for Stuck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "step {} of the schedule cannot happen: {}", self.step, self.why)
    }
}
