//! Events in plain English, with the scenario's own words if it has some: the sentences of stories and explanations.
//!
//! The short forms in [`words`](super::words) never change, because students' snapshots contain them. These sentences may.

mod changes;
mod facts;
mod faults;
mod nodes;
mod operations;
mod restarts;
mod templates;
#[cfg(test)]
mod tests;
mod values;

pub use changes::idle_fault;
pub use facts::remembered_deliveries;
pub use faults::{fault_clause, fault_event_text, fault_remark, fault_sentence, fault_text, own_fault_words, way};
pub use nodes::{NAMED, alternatives, called, lane_name, listed, nodes_text};
pub use operations::{
    answer_clause, has_words_for_applying, name_of, operation_name, own_operation_name, request_clause, with_owner,
    without_article,
};
pub use restarts::restart_of;
pub use values::value_text;

use super::record::{EventKind, Trace};
use pessimist_node::Sentence::{self, Does, Owns, Whole};
use pessimist_node::{Cluster, EventId, Fault, LossReason, NodeId, words_of};

/// The name that the trace gives to messages and timers without a name.
const NAMELESS: &str = "-";

/// Describes one event: `n3 votes for n1 in term 2`, `the bank charges the card for order 1`.
pub fn event_text(trace: &Trace, id: EventId) -> String {
    let text = event_sentence(trace, id).about(node_text(trace, trace.node(id)));
    match trace.fault(id).and_then(|record| own_fault_words(trace, record).map(|own| (own, &record.fault))) {
        Some((own, Fault::Mark)) => own.to_owned(),
        Some((own, _)) => format!("{own}: {text}"),
        None => text,
    }
}

/// Returns the noun for a node; `the network` for an event without a node.
pub fn node_text(trace: &Trace, node: Option<NodeId>) -> &str {
    node.map_or("the network", |node| called(trace.cluster(), node))
}

/// Describes an event as a sentence about its node.
pub fn event_sentence(trace: &Trace, id: EventId) -> Sentence {
    let peer = node_text(trace, trace.peer(id));
    match trace.record(id).kind() {
        EventKind::Boot if trace.incarnation(id).is_some_and(|times| times > 0) => Does("starts again".to_owned()),
        EventKind::Boot => Does("starts".to_owned()),
        EventKind::Deliver => Does(format!("receives {} from {peer}", message_text(trace, id))),
        EventKind::TimerFired => match (words_of(trace.cluster()).timers.get(trace.name(id)), trace.name(id)) {
            (Some(own), _) => Does(own.clone()),
            (None, NAMELESS) => Owns("timer fires".to_owned()),
            (None, name) => Owns(format!("timer {name} fires")),
        },
        EventKind::SyncDone => Does("has saved its data to disk".to_owned()),
        EventKind::Operation => {
            Does(trace.operation(id).map_or_else(String::new, |record| request_clause(trace, record.operation.id)))
        }
        EventKind::Send => Does(format!("sends {} to {peer}", message_text(trace, id))),
        EventKind::Lost => Whole(loss(trace, id)),
        EventKind::Fact => facts::sentence(trace, id),
        EventKind::Fault => trace.fault(id).map_or(Whole(String::new()), |record| {
            idle_fault(trace, id).unwrap_or_else(|| {
                let sentence = fault_sentence(trace, &record.fault, Some(id));
                sentence.map(&|clause| format!("{clause}{}", fault_remark(&record.fault)))
            })
        }),
    }
}

/// Returns the message of an event as the object of a sentence: `Vote`, `a card`.
pub fn message_text(trace: &Trace, id: EventId) -> &str {
    match (words_of(trace.cluster()).messages.get(trace.name(id)), trace.name(id)) {
        (Some(own), _) => own,
        (None, NAMELESS | "Message") => "a message",
        (None, kind) => kind,
    }
}

/// Returns the message of a send as the subject of a sentence: `the message Vote from n2 to n1`, `a card from Ana to Ben`.
fn message_subject(trace: &Trace, send: EventId) -> String {
    let message = message_text(trace, send);
    let noun = if message == trace.name(send) { "the message " } else { "" };
    format!("{noun}{message} from {} to {}", node_text(trace, trace.node(send)), node_text(trace, trace.peer(send)))
}

fn loss(trace: &Trace, id: EventId) -> String {
    let Some(send) = trace.record(id).cause() else { return "a message is lost".to_owned() };
    let receiver = node_text(trace, trace.peer(send));
    let reason = match trace.loss(id) {
        Some(LossReason::Chance) => " on an unreliable link".to_owned(),
        Some(LossReason::Cut) => ", because the link is cut".to_owned(),
        Some(LossReason::Down) => format!(", because {receiver} is down"),
        Some(LossReason::Full) => format!(", because {receiver}'s inbox is full"),
        Some(LossReason::Dropped) | None => String::new(),
    };
    format!("{} is lost{reason}", message_subject(trace, send))
}

/// Makes a sentence of a clause: with a full stop, and with a capital letter unless it begins with the name of a node or with notation.
pub fn as_sentence(cluster: &Cluster, clause: &str) -> String {
    let first = clause.split([' ', ',', ':', ';', '\'']).next().unwrap_or_default();
    // A lone `a` is the article, unless the node of this name has no other noun.
    let is_name = cluster.find(first).is_some_and(|node| first != "a" || called(cluster, node) == first);
    let mut letters = clause.chars();
    let text = match letters.next() {
        Some(letter) if !is_name && first.chars().all(|letter| letter.is_alphabetic() || letter == '-') => {
            letter.to_uppercase().chain(letters).collect()
        }
        _ => clause.to_owned(),
    };
    if text.is_empty() || text.ends_with(['.', '!', '?']) { text } else { text + "." }
}
