//! Short words for what happens at a node. They stand on its lane, so they leave out its name.

use super::contents::Contents;
use super::labels::named_value;
use super::quotes::without_needless_quotes;
use pessimist_node::{
    Datum, EventId, Fact, Fault, Op, OperationId, Outcome, RuleUse, SharedSort, SimTime, bare, clock_words,
    leader_words, side_by_side, with_ballot_rank,
};
use pessimist_trace::{
    Change, EventKind, Trace, event_words, lane_name, operation_words, plain, result_words, tidy, width,
};

/// Maximum width of a short note. Our choice: a longer change would be a dump.
const WIDEST: usize = 34;

/// Maximum number of changes that a step shows.
const MOST_CHANGES: usize = 2;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    pub text: String,
    pub weight: Weight,
}

/// The importance of a note. A step shows only its most important ones, and a full figure leaves out the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Weight {
    /// The name of a timer, or another cause that is no message.
    Timer,
    Change,
    /// A fact that accompanies most messages of a replicated log.
    Routine,
    Fact,
    /// A request, an answer, a fault, or an event of the story.
    Main,
    Blamed,
}

/// Returns the note for an event, unless an arrow says all about it.
pub(super) fn note(trace: &Trace, id: EventId) -> Option<Note> {
    let (text, weight) = match trace.record(id).kind() {
        EventKind::Boot if trace.incarnation(id) > Some(0) => ("restarts".to_owned(), Weight::Main),
        EventKind::Boot if trace.record(id).time() > SimTime::ZERO => ("starts".to_owned(), Weight::Main),
        EventKind::Boot => ("starts".to_owned(), Weight::Timer),
        EventKind::TimerFired if trace.name(id) == "-" => ("timer".to_owned(), Weight::Timer),
        EventKind::TimerFired => (format!("timer {}", trace.name(id)), Weight::Timer),
        EventKind::Operation => (request_words(trace, trace.operation(id)?.operation.id), Weight::Main),
        EventKind::Fault => (fault_words(trace, id, &trace.fault(id)?.fault), Weight::Main),
        EventKind::Fact => (fact_words(trace, id, trace.fact(id)?)?, weight_of(trace.fact(id)?)),
        _ => return None,
    };

    // The lines of a log are all that it has.
    if !trace.is_timed() {
        return Some(Note { text: plain(&text), weight: Weight::Main });
    }
    Some(Note { text: plain(&without_needless_quotes(&text)), weight })
}

/// Returns the notes that say what a handler has done to its node. If it gives a reason, that replaces the words that are guessed from
/// the changes of its state.
pub(super) fn step_notes(contents: &Contents, step: EventId) -> Vec<Note> {
    let changes = contents.changes(step);
    match contents.rule(step) {
        Some(applied) if applied.usage == RuleUse::Breaks => {
            vec![Note { text: format!("BREAKS {}", applied.rule), weight: Weight::Main }]
        }
        Some(applied) if applied.usage == RuleUse::Refuses || !changes.is_empty() => {
            vec![Note { text: plain(&without_needless_quotes(action(&applied.reason))), weight: Weight::Change }]
        }
        _ => {
            // A single value says more than a list.
            let mut texts: Vec<String> = changes.iter().filter_map(change_words).collect();
            texts.shared_sort_by_key(|words| words.contains('['));
            texts.into_iter().take(MOST_CHANGES).map(|text| Note { text, weight: Weight::Change }).collect()
        }
    }
}

/// Returns the first clause of a reason, which says what the node does.
fn action(reason: &str) -> &str {
    &reason[..end_of_first_clause(reason).unwrap_or(reason.len())]
}

fn end_of_first_clause(text: &str) -> Option<usize> {
    [", ", ": ", "; "].iter().filter_map(|sign| text.find(sign)).min()
}

/// Writes the new value of a field, or a node's new phrase. Returns `None` if that is too long or too nested to read.
pub(super) fn change_words(change: &Change) -> Option<String> {
    let words = match &change.after {
        Some(phrase) if change.path.is_empty() => phrase.clone(),
        Some(value) => named_value(&change.path, &tidy(value)),
        None => format!("drops {}", change.path.replace('_', " ")),
    };
    let words = plain(&without_needless_quotes(&words));
    (width(&words) <= WIDEST && !words.contains('{')).then_some(words)
}

/// Returns a long note up to its first comma or colon, with two dots for the rest. Returns a short one whole.
pub(super) fn first_clause(note: &str) -> String {
    let end = end_of_first_clause(note).filter(|_| width(note) > WIDEST);
    end.map_or_else(|| note.to_owned(), |end| format!("{} ..", &note[..end]))
}

fn weight_of(fact: &Fact) -> Weight {
    use pessimist_node::FactKind::*;
    match fact.kind() {
        Returned | TimedOut | Decided | BecameLeader | Recorded | Stamped => Weight::Main,
        Appended | Applied | Committed | BecameFollower | Restored | Recovered | Shown => Weight::Routine,
        _ => Weight::Fact,
    }
}

fn request_words(trace: &Trace, id: OperationId) -> String {
    let words = operation_words(trace, id);
    match trace.operation_by_id(id).map(|record| &record.operation.op) {
        Some(Op::Put(..)) => format!("put {words}"),
        Some(Op::Broadcast(value)) => format!("broadcast {value}"),
        Some(op) if op.transaction().is_some() => format!("begins {words}"),
        _ => words,
    }
}

fn answer_words(trace: &Trace, event: EventId, id: OperationId, outcome: &Outcome) -> Option<String> {
    let is_at_once = trace.operation(trace.handler_of(event)).is_some_and(|record| record.operation.id == id);
    match (outcome, result_words(trace, id, outcome)) {
        (Outcome::Failed, _) => Some(format!("{} FAILED", operation_words(trace, id))),
        (Outcome::Ok(Datum::Absent), (_, true)) => Some("gets nothing".to_owned()),
        (_, (value, true)) => Some(format!("gets {value}")),
        _ if is_at_once => None,
        (_, (result, false)) => Some(format!("{} {result}", operation_words(trace, id))),
    }
}

fn fault_words(trace: &Trace, id: EventId, fault: &Fault) -> String {
    match fault {
        Fault::Crash(_) => "CRASHES".to_owned(),
        Fault::Pause(_) => "PAUSES".to_owned(),
        Fault::Resume(_) => "resumes".to_owned(),
        _ => event_words(trace, id),
    }
}

/// Returns a few words for a fact. One whose sentence is short keeps it.
fn fact_words(trace: &Trace, id: EventId, fact: &Fact) -> Option<String> {
    let cluster = trace.cluster();
    let operation_or = |operation: &Option<OperationId>, other: String| {
        operation.map_or(other, |operation| operation_words(trace, operation))
    };

    Some(match fact {
        // The request and its arrows show these, and `Owners` is a declaration for the checks.
        Fact::Asked { .. } | Fact::Replaces { .. } | Fact::Owners { .. } => return None,
        Fact::Broadcast { .. } if trace.operation(trace.handler_of(id)).is_some() => return None,

        Fact::BecameCandidate { term } => format!("candidate in {}", leader_words(cluster).numbered(*term)),
        Fact::BecameFollower { term } => format!("follower in {}", leader_words(cluster).numbered(*term)),
        Fact::AskedForPreVotes { .. } => "asks for pre-votes".to_owned(),
        Fact::Voted { candidate, .. } => format!("votes for {}", lane_name(cluster, *candidate)),
        Fact::VoteRefused { candidate, .. } => format!("refuses {}", lane_name(cluster, *candidate)),

        Fact::Appended { index, operation, .. } => format!("logs {}", operation_or(operation, entry(*index))),
        Fact::Applied { index, operation, .. } => format!("applies {}", operation_or(operation, entry(*index))),
        Fact::Restored { index, .. } => format!("has entry {index}"),
        Fact::Recovered { .. } => "reads its disk".to_owned(),
        Fact::Committed { index, .. } => format!("commits entry {index}"),
        Fact::Truncated { index } => format!("drops entries from {index}"),
        Fact::Compacted { index, .. } | Fact::Installed { index, .. } => format!("snapshot up to {index}"),
        Fact::Consumed { offset, .. } => format!("takes record {offset}"),

        Fact::Returned { operation, outcome } => answer_words(trace, id, *operation, outcome)?,
        Fact::TimedOut { operation } => format!("gives up on {}", operation_words(trace, *operation)),
        Fact::Delivered { value, .. } => format!("delivers {value}"),
        Fact::Decided { value } => format!("decides {value}"),
        Fact::Stored { key, values } => format!("stores {key}={}", side_by_side(values)),
        Fact::Prepared { about } => format!("prepared for {}", bare(about)),
        Fact::Acquired { token: token @ 1.. } => format!("has lock with token {token}"),
        Fact::Locked { key, .. } => format!("locks {key}"),
        Fact::Released { .. } => "releases the lock".to_owned(),
        Fact::Unlocked { key, .. } => format!("unlocks {key}"),

        Fact::Stamped { stamp, .. } => format!("stamp {stamp}"),
        Fact::ClockEstimated { time, .. } => format!("estimates {}", clock_words(*time)),
        Fact::Recorded { amount } => format!("RECORDS {amount}"),
        Fact::ChannelRecorded { from, amount } => format!("records {amount} from {}", lane_name(cluster, *from)),
        Fact::Inserted { text, .. } => format!("inserts {text}"),
        Fact::Erased { letters } => format!("erases {}", pessimist_trace::count_of(letters.len(), "letter")),
        Fact::Note(text) => with_ballot_rank(cluster, trace.node(id)?, text).unwrap_or_else(|| text.to_string()),
        _ => event_words(trace, id),
    })
}

fn entry(index: u64) -> String {
    format!("entry {index}")
}
