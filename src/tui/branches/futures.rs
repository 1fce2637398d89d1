//! The changes that make a branch, and the interface that runs them.

use crate::questions::question::Question;
use crate::violation::Mark;
use pessimist_node::EventId;
use pessimist_scenario::Session;

/// An entry that an edit adds to the scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The scenario's list that contains the entry: `faults` or `workload`.
    pub list: &'static str,
    pub text: String,
}

/// One change that the user made to a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edit {
    /// The event after which the change applies. Up to this event, the runs are the same.
    pub after: EventId,
    pub words: String,
    /// The entries that it adds to the scenario.
    pub entries: Vec<Entry>,
}

/// A run with the user's edits applied.
pub struct Future {
    pub session: Box<dyn Session>,
    /// The lesson's questions, with the answers for this run.
    pub questions: Vec<Question>,
    pub violations: Vec<Mark>,
    /// The run's scenario.
    pub source: String,
}

/// Creates and stores branches of a run.
pub trait Futures {
    /// Runs the scenario with these edits. The error explains why that is not possible.
    fn future(&self, edits: &[Edit]) -> Result<Future, String>;

    /// Writes the scenario of that run to a file; returns a message for the user.
    fn save(&self, edits: &[Edit], path: &str) -> Result<String, String>;

    /// Stores the scenario automatically, so that it survives a crash of the terminal; returns the file's path.
    fn keep(&self, edits: &[Edit], name: &str) -> Result<String, String>;

    /// Returns whether the scenario's file is watched.
    fn watches(&self) -> bool;

    /// Returns the new run if the scenario's file has changed; `None` if it has not changed or is not watched.
    fn reloaded(&mut self) -> Option<Result<Future, String>>;
}
