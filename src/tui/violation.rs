//! A violation in a run.

use pessimist_node::EventId;

/// A violation of a property, and its event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The event at which the property was violated.
    pub event: EventId,
    /// A summary in a few words.
    pub headline: String,
    /// The expected and the observed behaviour.
    pub lines: Vec<String>,
}
