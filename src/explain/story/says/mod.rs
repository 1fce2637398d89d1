//! All statements that a story can contain.
//!
//! Every line consists of these statements only, because a [`Moment`](super::moments::Moment) has no other source of words. So each
//! sentence has a meaning that can be checked: `tests/truth` compares it with an independent reading of the trace, for random runs.
//! To add a kind of line, add a variant here; that test does not compile until it defines when the variant is true.
//!
//! Unless its comment differs, a variant is about the event of its moment and the state right after that event.

mod crowd;
mod leaders;
mod requests;
pub(super) mod steps;
mod trouble;

pub(super) use leaders::{Leaders, Prompt};
pub(super) use requests::{Loss, RequestStage, Requests};
pub(super) use trouble::Trouble;

use crate::words::millis;
use crowd::company;
use pessimist_node::{EventId, NodeId};
use pessimist_trace::Trace;
use pessimist_trace::fact_words;
use steps::step_words;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Says {
    /// Candidates, elections and leaders.
    Leaders(Leaders),
    /// Clients' operations: the request, the reply and the effect.
    Requests(Requests),
    /// Faults, repairs and restarts.
    Trouble(Trouble),
    /// The fact that a node declares in this event.
    Declares(EventId),
    /// A node learns the end of a transaction that it had promised to commit in this event.
    InDoubt(EventId),
    /// An event with the facts and messages that it caused.
    Step(EventId),
    /// These nodes start.
    Boot(Vec<NodeId>),
    /// Text from the scenario: a question or its answer.
    Quoted(String),
}

impl Says {
    /// Returns the statement as printed in the line of an event.
    pub fn words(&self, trace: &Trace, at: EventId) -> String {
        match self {
            Says::Leaders(says) => says.words(trace, at),
            Says::Requests(says) => says.words(trace, at),
            Says::Trouble(says) => says.words(trace),
            Says::Declares(event) => fact_words(trace, *event),
            Says::InDoubt(promised) => {
                let span = trace.record(at).time().since(trace.record(*promised).time());
                format!("It was in doubt for {}, since its promise ({promised}).", millis(span))
            }
            Says::Step(event) => step_words(trace, *event),
            Says::Boot(nodes) => {
                format!("{} {}", company(trace, nodes), if nodes.len() == 1 { "boots" } else { "boot" })
            }
            Says::Quoted(text) => text.clone(),
        }
    }

    /// Returns the statement for speech. This differs from [`Says::words`] only if the printed form is hard to understand when heard.
    pub fn spoken(&self, trace: &Trace, at: EventId) -> String {
        let spoken = match self {
            Says::Leaders(says) => says.spoken(trace),
            Says::Requests(says) => says.spoken(trace),
            _ => None,
        };
        spoken.unwrap_or_else(|| self.words(trace, at))
    }
}

impl From<Leaders> for Says {
    fn from(says: Leaders) -> Self {
        Says::Leaders(says)
    }
}

impl From<Requests> for Says {
    fn from(says: Requests) -> Self {
        Says::Requests(says)
    }
}

impl From<Trouble> for Says {
    fn from(says: Trouble) -> Self {
        Says::Trouble(says)
    }
}
