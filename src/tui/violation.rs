//! A violation in a run.

use pessimist_node::EventId;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    pub event: EventId,
    /// A summary in a few words.
    pub headline: String,
    /// The expected and the observed behaviour.
    pub lines: Vec<String>,
}
