//! Finds out which steps an event needs, by taking the steps of a run again without some of them. It knows no protocol.
//!
//! A *step* is one call of a handler. It is named by its event: a boot, a delivery, a timer or an operation. Its *outputs* are its
//! messages and facts. A *thread* is a step that no message has caused, with all steps that its messages lead to.

mod needs;
mod steps;

pub(crate) use needs::{Goal, Link, Needs};
pub use steps::names_field;
pub(crate) use steps::{CLIENTS, Steps};

use pessimist_node::{EventId, NodeId};
use pessimist_trace::{Change, Tree};

/// The steps of a run, or its last ones, in a form in which they can be taken again. Methods name a step by its index.
pub trait Tape: Send + Sync {
    fn steps(&self) -> &[TapedStep];

    /// Returns the step that has made a message or a fact, and the position among its outputs.
    fn source(&self, output: EventId) -> Option<(usize, usize)>;

    fn message(&self, send: EventId) -> Option<Tree>;

    fn changes(&self, step: usize) -> Vec<Change>;

    /// Returns whether notes are lines that a program has printed.
    fn prints_notes(&self) -> bool;

    /// Begins a replay, with all nodes as they were before a step.
    fn replay(&self, start: usize) -> Box<dyn Replay + '_>;
}

impl std::fmt::Debug for dyn Tape {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "a tape of {} steps", self.steps().len())
    }
}

pub struct TapedStep {
    pub event: EventId,
    pub node: NodeId,
    pub outputs: Vec<EventId>,
    /// Whether the node's state, disk or set of timers differs afterwards.
    pub changes_node: bool,
}

pub trait Replay {
    /// Takes a step, and compares each of its recorded outputs. With `send`, it gets the message that this replay has sent in the place of
    /// that one. Returns `None` if there is no such message, if its timer is not set, or if its node has failed.
    fn take(&mut self, step: usize, send: Option<EventId>) -> Option<Vec<Likeness>>;

    /// Returns how the state of a step's node differs from the recorded one after that step.
    fn differences(&self, step: usize) -> Vec<Change>;
}

/// A recorded output in a replay.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likeness {
    Missing,
    /// It has the same kind, and the same receiver or operation.
    Alike,
    Same,
}
