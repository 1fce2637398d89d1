//! Violations: how a property was broken, and the events that explain it.

use super::claim::Property;
use super::history::Moment;
use pessimist_node::{EventId, NodeId, SimTime};

/// A violation of a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The violated property.
    pub promise: Property,
    /// The event at which the judge detected the violation.
    pub event: EventId,
    /// The time of that event.
    pub time: SimTime,
    /// The node of that event.
    pub node: NodeId,
    /// A summary in a few words: `two leaders in term 2`.
    pub headline: String,
    /// The observations that prove it, one per line.
    pub seen: Vec<String>,
    /// The events to explain, in order.
    pub culprits: Vec<EventId>,
    /// A conclusion in one sentence, if there is one.
    pub insight: Option<String>,
    /// The key that it concerns, or `None` if it concerns the whole run.
    pub about: Option<String>,
    /// A drawing with its explanation, line by line. Unless it is empty, it replaces the causal story.
    pub picture: Vec<String>,
}

impl Violation {
    /// Creates a violation with a headline and no observations yet.
    pub(super) fn new(promise: Property, at: Moment, node: NodeId, headline: String) -> Self {
        let Moment { event, time } = at;
        Violation {
            promise,
            event,
            time,
            node,
            headline,
            seen: vec![],
            culprits: vec![event],
            insight: None,
            about: None,
            picture: vec![],
        }
    }

    /// Adds an observation.
    pub(super) fn saw(mut self, line: String) -> Self {
        self.seen.push(line);
        self
    }

    /// Adds events to explain.
    pub(super) fn blame(mut self, events: impl IntoIterator<Item = EventId>) -> Self {
        self.culprits.extend(events);
        self.culprits.sort();
        self.culprits.dedup();
        self
    }

    /// Adds a drawing, and the key that it concerns.
    pub(super) fn draw(mut self, about: Option<String>, picture: Vec<String>) -> Self {
        (self.about, self.picture) = (about, picture);
        self
    }

    /// Returns the property's name, with the key if there is one: `Linearizable(x)`.
    pub fn name(&self) -> String {
        match &self.about {
            Some(about) => format!("{}({about})", self.promise),
            None => self.promise.name().to_owned(),
        }
    }

    /// Adds a conclusion.
    pub(super) fn hence(mut self, insight: Option<String>) -> Self {
        self.insight = insight;
        self
    }
}
