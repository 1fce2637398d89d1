//! The short forms of events, faults and operations, and helpers for texts.
//!
//! Students' snapshots contain the short forms, so they must not change. Stories use [`sentences`](super::sentences) instead.

use super::record::{EventKind, OperationRecord, Trace};
use super::sentences::fault_remark;
use pessimist_node::Sentence::{self, Does, Owns, Whole};
use pessimist_node::{
    ClockChange, Datum, EventId, Fact, Fault, LocalTime, LossReason, NodeId, Op, Operation, OperationId, Outcome,
    Wording, clock_words, describe_fact, describe_fault, steps_in_short,
};

/// Describes one event in a short sentence: `n3 votes for n1 in term 2`, `c1 gives up on y=7: UNKNOWN`.
pub fn fact_words(trace: &Trace, id: EventId) -> String {
    event_sentence(trace, id).about(actor(trace, id))
}

fn actor(trace: &Trace, id: EventId) -> &str {
    trace.node(id).map_or("the network", |node| trace.cluster().name(node))
}

/// Describes an event as a sentence about its node.
fn event_sentence(trace: &Trace, id: EventId) -> Sentence {
    let who = actor(trace, id);
    let peer = trace.peer(id).map_or("?", |peer| trace.cluster().name(peer));
    let name = trace.name(id);
    match trace.record(id).kind() {
        EventKind::Boot if trace.incarnation(id).is_some_and(|times| times > 0) => Does("boots again".to_owned()),
        EventKind::Boot => Does("boots".to_owned()),
        EventKind::Deliver => Does(format!("receives {name} from {peer}")),
        EventKind::TimerFired => Owns(format!("{} timer ends", spaced(name))),
        EventKind::SyncDone => Owns("disk says: synced".to_owned()),
        EventKind::Operation => {
            Does(format!("is asked {}", wish_words(trace.operation(id).map(|record| &record.operation))))
        }
        EventKind::Send => Does(format!("sends {name} to {peer}")),
        EventKind::Lost => {
            let to = trace.record(id).cause().and_then(|send| trace.peer(send));
            let to = to.map_or("?", |to| trace.cluster().name(to));
            let reason = trace.loss(id).map_or("", |reason| reason.describe());
            let colon = if trace.loss(id) == Some(LossReason::Chance) { "" } else { "lost: " };
            Whole(format!("{name} from {peer} to {to} is {colon}{reason}"))
        }
        EventKind::Fact => trace.fact(id).map_or(Whole(String::new()), |fact| {
            dated_change(trace, id, who).unwrap_or_else(|| fact_sentence(trace, who, fact))
        }),
        EventKind::Fault => trace.fault(id).map_or(Whole(String::new()), |record| {
            // These events would read as a second crash, pause or stop. Students' snapshots contain the short forms of all others.
            let is_repeated = match record.fault {
                Fault::Crash(_) => true,
                Fault::Pause(_) | Fault::Clock(_, ClockChange::Freeze) => record.ends,
                _ => false,
            };
            let repeated = is_repeated.then(|| crate::idle_fault(trace, id)).flatten();
            repeated.unwrap_or_else(|| {
                fault_sentence(trace, &record.fault).map(&|clause| format!("{clause}{}", fault_remark(&record.fault)))
            })
        }),
    }
}

/// Returns an operation as it follows "asks" or "is asked": `to get x`, `for x=1`.
fn wish_words(operation: Option<&Operation>) -> String {
    if let Some(transaction) = operation.and_then(|operation| operation.op.transaction()) {
        return format!("for T{}: {}", operation.map_or(0, |operation| operation.id.0), steps_in_short(&transaction));
    }
    let op = operation.map(|operation| &operation.op);
    // Some operations read as a verb, `get x`; others as the state that they ask for, `x=1`.
    let joint = match op {
        Some(Op::Put(..) | Op::Append(..) | Op::Cas { .. } | Op::Do(..)) | None => "for",
        Some(_) => "to",
    };
    format!("{joint} {}", op.map(Op::to_string).unwrap_or_default())
}

/// Describes a fault in a few words: `CUT n1 | n2 n3`.
pub fn fault_words(trace: &Trace, fault: &Fault) -> String {
    let who = fault.node().map_or("", |node| trace.cluster().name(node));
    fault_sentence(trace, fault).about(who) + fault_remark(fault)
}

/// Describes a fault as a sentence about its node.
pub fn fault_sentence(trace: &Trace, fault: &Fault) -> Sentence {
    match fault {
        Fault::Cut(links) if is_all(trace, links) => Whole("CUT: every link".to_owned()),
        Fault::Heal(links) if is_all(trace, links) => Whole("every link is healed".to_owned()),
        Fault::Mark => Whole("this moment has a name; nothing goes wrong".to_owned()),
        Fault::Clock(_, ClockChange::Rate(ppb)) if *ppb != 0 => {
            let how = if *ppb < 0 { "SLOW" } else { "FAST" };
            Owns(format!("clock runs {how} by {}", share_words(ppb.unsigned_abs())))
        }
        Fault::Clock(node, ClockChange::Step(ns)) => {
            describe_fault(&Fault::Clock(*node, ClockChange::Step(rounded(*ns))), trace.cluster()).map(&spaced_units)
        }
        _ => describe_fault(fault, trace.cluster()).map(&spaced_units),
    }
}

/// Rounds a clock step to a readable precision: seconds to milliseconds, milliseconds to microseconds.
pub fn rounded(ns: i64) -> i64 {
    let unit = match ns.unsigned_abs() {
        1_000_000_000.. => 1_000_000,
        1_000_000.. => 1_000,
        _ => 1,
    };
    ns / unit * unit
}

/// Formats a share given in parts per billion: `5 %`, `200 ppm`.
pub fn share_words(ppb: u64) -> String {
    let (number, thousandths, unit) = match ppb {
        1_000_000.. => (ppb / 10_000_000, ppb / 10_000 % 1000, "%"),
        _ => (ppb / 1000, ppb % 1000, "ppm"),
    };
    let text = format!("{number}.{thousandths:03}");
    format!("{} {unit}", text.trim_end_matches('0').trim_end_matches('.'))
}

/// Puts a space between the number and the unit of each span in a text: `400ms` becomes `400 ms`, and `3m` becomes `3 min`.
pub fn spaced_units(text: &str) -> String {
    let spaced = text.split(' ').map(|word| {
        let digits = word.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(word.len());
        let (number, unit) = word.split_at(digits);
        match unit {
            _ if number.is_empty() => word.to_owned(),
            "m" => format!("{number} min"),
            "ns" | "us" | "ms" | "s" | "h" | "day" | "days" | "month" | "months" | "year" | "years" => {
                format!("{number} {unit}")
            }
            _ => word.to_owned(),
        }
    });
    spaced.collect::<Vec<_>>().join(" ")
}

/// Returns whether the list contains the links between all pairs of nodes.
fn is_all(trace: &Trace, links: &[(NodeId, NodeId)]) -> bool {
    let nodes = trace.cluster().len();
    links.len() == nodes * (nodes - 1)
}

fn fact_sentence(trace: &Trace, who: &str, fact: &Fact) -> Sentence {
    let wording = Wording {
        node: &|node| trace.cluster().name(node),
        operation: &|id| operation_words(trace, id),
        outcome: &|id, outcome| outcome_words(trace, id, outcome),
    };
    describe_fact(fact, who, &wording)
}

/// Largest difference between the true time of a change and the time that it claims, for which texts leave out the latter. Our choice.
const SAME_TIME: u64 = 10_000_000;

/// Returns the time that the change of an event claims, if that is not its true time.
pub fn false_date(trace: &Trace, id: EventId) -> Option<i64> {
    let Fact::Changed { time: Some(LocalTime(claimed)), .. } = trace.fact(id)? else { return None };
    (claimed.abs_diff(trace.record(id).time().0 as i64) > SAME_TIME).then_some(*claimed)
}

/// Describes a change with the time at which it was made and the time that it claims: `ben makes a change at 2.100, dated 0.900`. Returns
/// `None` if these times do not differ, or the event is no change.
fn dated_change(trace: &Trace, id: EventId, who: &str) -> Option<Sentence> {
    let (fact, claimed) = (trace.fact(id)?, false_date(trace, id)?);
    let made = trace.record(id).time().0 as i64;
    // The operation follows the dates.
    let mut change = fact.clone();
    let operation =
        if let Fact::Changed { operation, rights: None, .. } = &mut change { operation.take() } else { None };
    let operation = operation.map_or_else(String::new, |id| format!(" ({})", operation_words(trace, id)));
    let dates = format!("at {}, dated {}{operation}", clock_words(made), clock_words(claimed));
    Some(fact_sentence(trace, who, &change).map(&|change| format!("{change} {dates}")))
}

/// Describes how an operation ended: `x=1 ok`, `get x: 7`, `lock FAILED, without effect`.
pub fn outcome_words(trace: &Trace, id: OperationId, outcome: &Outcome) -> String {
    let (result, is_value) = result_words(trace, id, outcome);
    format!("{}{} {result}", operation_words(trace, id), if is_value { ":" } else { "" })
}

/// Describes how an operation ended without naming it: `ok`, `7`. Also returns whether this is a value.
pub fn result_words(trace: &Trace, id: OperationId, outcome: &Outcome) -> (String, bool) {
    let op = trace.operation_by_id(id).map(|record| &record.operation.op);
    let is_transaction = op.is_some_and(|op| op.transaction().is_some());
    match outcome {
        Outcome::Ok(Datum::List(results)) if is_transaction && results.is_empty() => ("committed".to_owned(), false),
        Outcome::Ok(results) if is_transaction => (format!("committed; it read {results}"), false),
        Outcome::Failed if is_transaction => ("ABORTED".to_owned(), false),
        Outcome::Ok(Datum::Absent) if op.is_some_and(Op::is_read) => ("nothing there".to_owned(), true),
        Outcome::Ok(Datum::Absent) => ("ok".to_owned(), false),
        Outcome::Ok(value) => (value.to_string(), true),
        Outcome::Failed => ("FAILED, without effect".to_owned(), false),
    }
}

/// Names an operation briefly: `x=1`, or `T7` if it is a transaction.
pub fn operation_words(trace: &Trace, id: OperationId) -> String {
    trace.operation_by_id(id).map_or_else(|| format!("operation {}", id.0), asked_words)
}

fn asked_words(record: &OperationRecord) -> String {
    match record.operation.op.transaction() {
        Some(_) => format!("T{}", record.operation.id.0),
        None => record.operation.op.to_string(),
    }
}

/// Splits a type's name into lower-case words: `AskAgain` becomes `ask again`.
pub fn spaced(name: &str) -> String {
    let mut text = String::new();
    for (index, letter) in name.char_indices() {
        if letter.is_ascii_uppercase() && index > 0 {
            text.push(' ');
        }
        text.push(letter.to_ascii_lowercase());
    }
    text
}

/// Formats a count with its noun: `1 put`, `2 puts`.
pub fn count_of(count: usize, thing: &str) -> String {
    let ending = match thing {
        _ if count == 1 => "",
        _ if thing.ends_with("sh") || thing.ends_with('s') || thing.ends_with("ch") => "es",
        _ => "s",
    };
    format!("{} {thing}{ending}", grouped(count as u64))
}

/// Formats a number in groups of three digits: `2,271`.
pub fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// Puts a text on one line: line breaks become spaces, and control characters, which could steer a terminal, become visible
/// escapes: `\u{1b}`.
pub fn plain(text: &str) -> String {
    let mut out = String::new();
    for letter in text.chars() {
        match letter {
            '\u{2028}' | '\u{2029}' => out.push(' '),
            _ if letter.is_control() && letter.is_whitespace() => out.push(' '),
            _ if letter.is_control() => out.extend(letter.escape_unicode()),
            _ => out.push(letter),
        }
    }
    out
}
