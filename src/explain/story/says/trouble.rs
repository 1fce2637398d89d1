//! Statements about faults, repairs, and the state of nodes after a restart.

use super::company;
use super::requests::row;
use crate::words::{exact_span, listed};
use pessimist_node::{ClockChange, EventId, Fault, NodeId, OperationId, SimSpan, leader_words, words_of};
use pessimist_trace::{
    Trace, called, fault_clause, fault_event_text, fault_remark, fault_sentence, operation_name, own_fault_words,
    remembered_deliveries, spaced_units,
};

#[derive(Clone, Debug, PartialEq)]
pub(in crate::story) enum Trouble {
    /// A fault happens or ends. `leads`: the term that the affected node leads at that moment. `until`: the event that ends it, if no other
    /// line shows that. `is_titled`: the heading above it has the scenario's own words for it.
    Strikes { event: EventId, leads: Option<u64>, until: Option<EventId>, is_titled: bool },
    /// The scenario gives this moment of the run a name.
    Moment { name: String },
    /// These nodes have the same fault from the start of the run.
    FromStart { nodes: Vec<NodeId>, fault: Fault },
    /// A restarted node finds a term and a log on its disk. `held`: the last index of its log before the crash.
    Finds { node: NodeId, term: u64, last: u64, held: Option<u64> },
    /// A restarted node had a log, but finds an empty disk.
    FindsNothing { node: NodeId },
    /// The log of a node holds operations that no node knows to be committed, in parts: operations with the other nodes that hold
    /// them.
    Uncommitted { node: NodeId, parts: Vec<(Vec<OperationId>, Vec<NodeId>)> },
    /// A restarted node has copied entries from another node and now holds every committed entry. `leads`: the term that the other
    /// node leads.
    CaughtUp { node: NodeId, from: NodeId, leads: Option<u64>, first: u64, last: u64 },
    /// Nodes drop the same entries because of a message from this leader. `committed`: some node knew that one of exactly these
    /// entries is committed; otherwise none of them is so far.
    Drop {
        nodes: Vec<NodeId>,
        first: u64,
        last: u64,
        operations: Vec<OperationId>,
        leader: Option<NodeId>,
        committed: bool,
        /// Whether some of the operations are committed as other entries; the next statement names these.
        again: bool,
    },
    /// The operations, out of `of` dropped ones, that are committed already, with the index of the other entry.
    StandAs { operations: Vec<(OperationId, u64)>, of: usize },
}

impl Trouble {
    pub fn words(&self, trace: &Trace) -> String {
        let name = |node: &NodeId| called(trace.cluster(), *node);
        match self {
            Trouble::Strikes { event, leads, until, is_titled } => {
                let own = trace.fault(*event).and_then(|record| own_fault_words(trace, record));
                let text = strikes(trace, *event, *leads, *until);
                own.filter(|_| !is_titled).map_or_else(|| text.clone(), |own| format!("{own}: {text}"))
            }
            Trouble::Moment { name } => match words_of(trace.cluster()).faults.get(name) {
                Some(own) => own.clone(),
                None => format!("the scenario calls this moment \"{name}\""),
            },
            Trouble::FromStart { nodes, fault } => from_start(trace, nodes, fault),
            Trouble::Finds { term, last, held, .. } => match remembered_deliveries(trace, *last) {
                Some(clause) => format!("it {clause}"),
                None => found(&leader_words(trace.cluster()).numbered(*term), *last, *held),
            },
            Trouble::FindsNothing { .. } => "its disk is empty".to_owned(),
            Trouble::Uncommitted { node, parts } => {
                let part = |(operations, others): &(Vec<OperationId>, Vec<NodeId>)| match others.as_slice() {
                    [] => format!("{} (so far only on {})", row(trace, operations), name(node)),
                    others => format!("{} (so far also on {})", row(trace, operations), company(trace, others)),
                };
                format!("it has logged, but not committed, {}", parts.iter().map(part).collect::<Vec<_>>().join("; "))
            }
            Trouble::CaughtUp { node, from, leads, first, last } => {
                let copied = entry_range(*first, *last);
                match leads {
                    Some(term) => {
                        let term = leader_words(trace.cluster()).numbered(*term);
                        format!("{} follows {} in {term}, and has copied {copied}", name(node), name(from))
                    }
                    None => format!(
                        "{} has copied {copied} from {} and holds every committed entry",
                        name(node),
                        name(from)
                    ),
                }
            }
            Trouble::Drop { nodes, first, last, operations, leader, committed, again } => {
                let (drop, whose) = if nodes.len() == 1 { ("drops", "its") } else { ("drop", "their") };
                let entries = entry_range(*first, *last);
                let leader = leader.map_or_else(String::new, |leader| format!(" to match {}", name(&leader)));
                let (which, tail) = match (committed, again) {
                    (true, _) if first == last => ("COMMITTED ", ""),
                    (true, _) => ("", "; at least one was COMMITTED"),
                    (false, true) => ("", ""),
                    (false, false) => ("uncommitted ", ""),
                };
                format!(
                    "{} {drop} {whose} {which}{entries}{}{leader}{tail}",
                    company(trace, nodes),
                    contents(trace, operations)
                )
            }
            Trouble::StandAs { operations, of } => stand_as(trace, operations, *of),
        }
    }
}

fn found(term: &str, last: u64, held: Option<u64>) -> String {
    let log = if last == 0 { "an empty log".to_owned() } else { format!("a log up to entry {last}") };
    let before = held.map_or_else(String::new, |held| format!("; before the crash, the log went up to entry {held}"));
    format!("its disk has {term} and {log}{before}")
}

fn entry_range(first: u64, last: u64) -> String {
    if first == last { format!("entry {first}") } else { format!("entries {first} to {last}") }
}

/// Describes dropped operations that are committed elsewhere: `x=10 is committed as entry 12`.
fn stand_as(trace: &Trace, operations: &[(OperationId, u64)], of: usize) -> String {
    match operations {
        [(operation, index)] => format!("{} is committed as entry {index}", operation_name(trace, *operation)),
        _ if operations.len() == of => "all are committed as other entries".to_owned(),
        _ => format!("{} of them are committed as other entries", operations.len()),
    }
}

fn strikes(trace: &Trace, event: EventId, leads: Option<u64>, until: Option<EventId>) -> String {
    let Some(record) = trace.fault(event) else { return String::new() };
    let words = leader_words(trace.cluster());
    let leader = record.fault.node().zip(leads);
    let leader = leader.map(|(node, term)| {
        format!("{}, the {} of {},", called(trace.cluster(), node), words.leader, words.numbered(term))
    });
    let clause = match (leader, &record.fault) {
        (Some(leader), Fault::Crash(_)) => format!("{leader} CRASHES"),
        (Some(leader), Fault::Pause(_)) => format!("{leader} PAUSES"),
        _ if until.is_none() => return fault_event_text(trace, record),
        _ => fault_clause(trace, &record.fault, Some(event)),
    };
    match until {
        Some(until) => format!("{clause}, until {}", trace.clock(until).trim()),
        None => clause + fault_remark(&record.fault),
    }
}

fn from_start(trace: &Trace, nodes: &[NodeId], fault: &Fault) -> String {
    let who = company(trace, nodes);
    let one = nodes.len() == 1;
    let whose = if one { format!("{who}'s") } else { format!("at {who}, the") };
    match fault {
        Fault::Slow(_, span) => {
            let span = spaced_units(&span.to_string());
            format!("from the start, {who} {} {span} for each message", if one { "takes" } else { "take" })
        }
        Fault::Clock(_, ClockChange::Step(ns)) => {
            let span = exact_span(SimSpan(ns.unsigned_abs()));
            format!("from the start, {whose} clock is {span} {}", if *ns < 0 { "behind" } else { "ahead" })
        }
        _ => format!("from the start, {whose} {}", fault_sentence(trace, fault, None).without_name()),
    }
}

/// Lists the operations in dropped entries: up to three by name, otherwise only the first.
fn contents(trace: &Trace, operations: &[OperationId]) -> String {
    let named: Vec<String> = operations.iter().map(|id| operation_name(trace, *id)).collect();
    match named.as_slice() {
        [] => String::new(),
        [_] | [_, _] | [_, _, _] => format!(" ({})", listed(&named)),
        [first, ..] => format!(" ({first} and {} more operations)", named.len() - 1),
    }
}
