//! All statements that a story can contain.
//!
//! Every line consists of these statements only, because a [`Moment`](super::moments::Moment) has no other source of words. So each
//! sentence has a meaning that can be checked: `tests/truth` compares it with an independent reading of the trace, for random runs.
//! To add a kind of line, add a variant here; that test does not compile until it defines when the variant is true.
//!
//! Unless its comment differs, a variant is about the event of its moment and the state right after that event.

mod leaders;
mod requests;
mod steps;
mod trouble;

pub(super) use leaders::{Leaders, Prompt};
pub(super) use requests::{Loss, NAMED_FATES, RequestStage, Requests};
pub(super) use steps::words_beside_arrows;
pub(super) use trouble::Trouble;

use crate::events::elapsed;
use crate::lists::sorted_distinct;
use crate::words::{listed, millis};
use pessimist_node::{AppliedRule, EventId, NodeId};
use pessimist_trace::{EventKind, Trace, as_sentence, event_text, message_text, node_text, nodes_text};

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Says {
    Leaders(Leaders),
    /// Clients' operations: the request, the reply and the effect.
    Requests(Requests),
    Trouble(Trouble),
    /// The fact that a node declares in this event, the call that it gets, or the end of a message.
    Declares(EventId),
    /// A node learns the end of a transaction that it had promised to commit in this event.
    InDoubt(EventId),
    /// An event with the facts and messages that it caused.
    Step(EventId),
    /// A handler applies or breaks this rule, in the step of the moment or in the one that has declared the moment's fact.
    Rule(AppliedRule),
    /// This delivery has the content of a lost message. It need not be a retransmission: two payments can be equal.
    SecondCopy(EventId),
    /// A node only stores the message of this delivery, and acts on it later.
    Waits(EventId),
    /// A node answers this request of a client only in a later step.
    ReplyWaits(EventId),
    /// The deliveries that a decision has needed.
    Quorum(Vec<EventId>),
    Boot(Vec<NodeId>),
    /// These nodes have got a candidate's request, and do not vote for it: each has a newer log, or else has voted for another.
    Refusal {
        voters: Vec<NodeId>,
        candidate: NodeId,
        term: u64,
        has_newer_log: bool,
    },
    /// These faults drop messages of one kind that one handler sends.
    Drops(Vec<EventId>),
    /// The judge finds these promises broken.
    Broken {
        names: Vec<String>,
        headline: Option<String>,
    },
    /// The judge's summary of a violation, or of something that is allowed.
    Headline(String),
    /// This condition is false for the first time.
    False(String),
    /// Text from the scenario: a question or its answer.
    Quoted(String),
}

impl Says {
    /// Returns the statement in whole sentences.
    pub fn sentence(&self, trace: &Trace, at: EventId) -> String {
        match self {
            Says::Quoted(text) => text.clone(),
            _ => as_sentence(trace.cluster(), &self.words(trace, at)),
        }
    }

    /// Returns the statement as a clause, for the line of an event.
    pub fn words(&self, trace: &Trace, at: EventId) -> String {
        match self {
            Says::Leaders(says) => says.words(trace, at),
            Says::Requests(says) => says.words(trace, at),
            Says::Trouble(says) => says.words(trace),
            Says::Declares(event) => event_text(trace, *event),
            Says::InDoubt(promised) => {
                let span = elapsed(trace, *promised, at);
                format!("It was in doubt for {}, since it voted yes ({promised}).", millis(span))
            }
            Says::Step(event) => steps::words(trace, *event),
            Says::Rule(applied) => applied.line(node_text(trace, trace.node(applied.step))),
            Says::SecondCopy(event) => {
                format!(
                    "a later message brings {} to {}",
                    message_text(trace, *event),
                    node_text(trace, trace.node(*event))
                )
            }
            Says::Waits(event) => format!("{}. The message has to wait", event_text(trace, *event)),
            Says::ReplyWaits(event) => format!("{}. The reply has to wait", event_text(trace, *event)),
            Says::Quorum(replies) => {
                let senders = sorted_distinct(replies.iter().filter_map(|reply| trace.peer(*reply)));
                format!("that took {} from {}", message_text(trace, replies[0]), company(trace, &senders))
            }
            Says::Boot(nodes) => {
                format!("{} {}", company(trace, nodes), if nodes.len() == 1 { "starts" } else { "start" })
            }
            Says::Refusal { voters, candidate, term, has_newer_log } => {
                let (verb, reason) = match (voters.len(), has_newer_log) {
                    (1, true) => ("refuses", "its own log is newer"),
                    (_, true) => ("refuse", "their own logs are newer"),
                    (1, false) => ("refuses", "it has voted already"),
                    (_, false) => ("refuse", "they have voted already"),
                };
                format!(
                    "{} {verb} to vote for {} in term {term}: {reason}",
                    company(trace, voters),
                    node_text(trace, Some(*candidate))
                )
            }
            Says::Drops(faults) => {
                let sends: Vec<EventId> = faults.iter().filter_map(|fault| trace.record(*fault).cause()).collect();
                let receivers: Vec<NodeId> = sends.iter().filter_map(|send| trace.peer(*send)).collect();
                let sender = node_text(trace, trace.node(sends[0]));
                format!(
                    "the network DROPS {} from {sender} to each of {}",
                    message_text(trace, sends[0]),
                    company(trace, &receivers)
                )
            }
            Says::Broken { names, headline } => {
                let headline = headline.as_ref().map_or_else(String::new, |headline| format!(": {headline}"));
                let (noun, verb) = if names.len() == 1 { ("property", "is") } else { ("properties", "are") };
                format!("the {noun} {} {verb} BROKEN{headline}", listed(names))
            }
            Says::False(condition) => format!("the condition \"{condition}\" is FALSE"),
            Says::Headline(text) | Says::Quoted(text) => text.clone(),
        }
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

/// Returns the events that a handler caused. They follow it directly; only faults and losses of its messages can stand between them.
pub fn effects(trace: &Trace, handler: EventId) -> impl Iterator<Item = EventId> + '_ {
    let cause = move |id: &EventId| trace.record(*id).cause();
    let hits_message = move |id: &EventId| {
        matches!(trace.record(*id).kind(), EventKind::Lost | EventKind::Fault)
            && cause(id).is_some_and(|sent| sent > handler)
    };
    let step = (handler.0 + 1..trace.len() as u32).map(EventId);
    let step = step.take_while(move |id| cause(id) == Some(handler) || hits_message(id));
    step.filter(move |id| cause(id) == Some(handler))
}

/// Lists nodes in a sentence: `n1, n2 and n4`, `n1 to n50`, `51 nodes`.
fn company(trace: &Trace, nodes: &[NodeId]) -> String {
    nodes_text(trace.cluster(), nodes)
}
