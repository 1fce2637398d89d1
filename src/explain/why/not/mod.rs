//! `why-not`: explains what is missing for something to happen, and what happened to each message that could have caused it.
//!
//! The answer uses only facts and records up to one event, so it works for every protocol that declares these facts. It ignores
//! later events, except that it says when a message in transit will arrive, or a timer or sync will end, and that the whole run
//! shows which facts the protocol declares. It assumes no rule that these facts do not show, and says so if it does not know.

mod barriers;
mod committed;
mod condition;
mod delivered;
mod leader;
mod needs;
mod queue;
mod remedies;
mod returned;
mod spread;
mod votes;

use super::{Explainer, wrapped};
use crate::conditions::condition_in;
use crate::events::{is_sent_to, next_fault};
use crate::run_index::RunIndex;
use barriers::ClosedLinks;
use pessimist_condition::Condition;
use pessimist_node::{EventId, Fault, LossReason, NodeId, OperationId, leader_words};
use pessimist_trace::{
    Cells, EventKind, NodeLog, Trace, called, event_text, fault_clause, operation_words, plain, width,
};
use std::sync::Arc;
use votes::Voters;

/// The subject of a `why-not` question: something that the user expected to happen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Wanted {
    /// An entry at this log index is known to be committed.
    Committed(u64),
    /// There is a leader, or this node is one.
    Leader(Option<NodeId>),
    /// All nodes have delivered this broadcast, or this node has.
    Delivered(String, Option<NodeId>),
    /// A client knows the outcome of this operation.
    Returned(OperationId),
    Holds(Arc<Condition>),
}

/// The accepted forms of a condition.
const ACCEPTED: &str = "accepted: committed 5; leader; leader n2; delivered VALUE; delivered VALUE NODE;\n\
    \x20         returned OPERATION (its label, or its words, such as y=7);\n\
    \x20         a condition: n2.role = leader; anna + ben = 100;\n\
    \x20         a line of a program in Python: main.py:88";

impl Wanted {
    /// Parses `committed 5`, `leader n2`, `delivered Lunch? c`, `returned y=7`. An error lists the accepted forms.
    pub fn parse(words: &[String], trace: &Trace) -> Result<Wanted, String> {
        Wanted::parse_at(words, trace, EventId(u32::MAX))
    }

    /// Like [`Wanted::parse`], for a question at the event `at`. Of several operations with the same words, chooses one that is open then.
    pub fn parse_at(words: &[String], trace: &Trace, at: EventId) -> Result<Wanted, String> {
        let words: Vec<&str> =
            words.iter().flat_map(|word| word.split(' ')).filter(|word| !word.is_empty()).collect();
        let node = |name: &str| {
            let names: Vec<&str> = trace.cluster().ids().map(|id| trace.cluster().name(id)).collect();
            let unknown = || format!("{name:?} is not a node here\naccepted: {}", names.join(" "));
            let as_in_stories = || trace.cluster().ids().find(|id| called(trace.cluster(), *id) == name);
            trace.cluster().find(name).or_else(as_in_stories).ok_or_else(unknown)
        };
        match words.as_slice() {
            ["committed", index] => match index.parse() {
                Ok(index) if index > 0 => Ok(Wanted::Committed(index)),
                _ => Err(format!("expected a log index, counted from 1, found {index:?}\n{ACCEPTED}")),
            },
            ["leader" | "HasLeader"] => Ok(Wanted::Leader(None)),
            ["leader", name] => Ok(Wanted::Leader(Some(node(name)?))),
            ["delivered", value @ ..] if !value.is_empty() => {
                let (last, rest) = (value[value.len() - 1], &value[..value.len() - 1]);
                let whom = trace.cluster().find(last).filter(|_| !rest.is_empty());
                let value = if whom.is_some() { rest.join(" ") } else { value.join(" ") };
                delivered::find(trace, &value).map(|value| Wanted::Delivered(value, whom))
            }
            ["returned", operation @ ..] if !operation.is_empty() => {
                returned::find(trace, &operation.join(" "), at).map(Wanted::Returned)
            }
            words if words.iter().any(|word| word.contains(['=', '<', '>', '(', '.'])) => {
                let text = words.join(" ");
                let condition = condition_in(trace, &text).map_err(|problem| problem.underlined(&text))?;
                if let Some(part) = condition.beyond_facts() {
                    return Err(format!("{part} needs the states of nodes, and here only facts are known"));
                }
                Ok(Wanted::Holds(Arc::new(condition)))
            }
            [] => Err(format!("expected a condition that has not occurred\n{ACCEPTED}")),
            words => Err(format!("expected a condition, found {:?}\n{ACCEPTED}", words.join(" "))),
        }
    }

    /// Returns the condition in the form that [`Wanted::parse`] reads.
    pub fn words(&self, trace: &Trace) -> String {
        let name = |node: &NodeId| trace.cluster().name(*node);
        match self {
            Wanted::Committed(index) => format!("committed {index}"),
            Wanted::Leader(None) => "leader".to_owned(),
            Wanted::Leader(Some(node)) => format!("leader {}", name(node)),
            Wanted::Delivered(value, None) => format!("delivered {value}"),
            Wanted::Delivered(value, Some(node)) => format!("delivered {value} {}", name(node)),
            Wanted::Returned(operation) => format!("returned {}", operation_words(trace, *operation)),
            Wanted::Holds(condition) => condition.text().to_owned(),
        }
    }
}

/// The explanation why something has not happened, or the event in which it did.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Absence {
    /// The event in which it happened, if it did.
    pub happened: Option<EventId>,
    /// The state so far, and what is missing. If it has happened: what limits this, such as a pause of the leader.
    pub found: Vec<Row>,
    /// The conditions for it to happen.
    pub takes: String,
    /// The next question, if the answer only leads to another one.
    pub ask: Option<Wanted>,
}

/// One row of an answer: a few columns, and text that can continue on further lines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// The subject: a node's name, or a word.
    pub head: String,
    pub event: Option<EventId>,
    pub text: String,
}

impl Row {
    pub(crate) fn new(head: &str, event: Option<EventId>, text: impl Into<String>) -> Self {
        Row { head: head.to_owned(), event, text: text.into() }
    }
}

impl Absence {
    fn has(event: EventId) -> Self {
        Absence { happened: Some(event), ..Absence::default() }
    }

    fn say(&mut self, head: &str, event: Option<EventId>, text: impl Into<String>) {
        self.found.push(Row::new(head, event, text));
    }
}

/// Explains why something had not happened up to and including the event `at`.
pub fn why_not(trace: &Trace, wanted: &Wanted, at: EventId) -> Absence {
    let asker = Asker {
        trace,
        at,
        run: RunIndex::from_trace(trace),
        closed: ClosedLinks::after(trace, at),
        voters: Voters::from_trace(trace),
    };
    match wanted {
        Wanted::Committed(index) => asker.committed(*index),
        Wanted::Leader(None) => asker.leader(),
        Wanted::Leader(Some(node)) => asker.leader_node(*node),
        Wanted::Delivered(value, node) => asker.delivered(value, *node),
        Wanted::Returned(operation) => asker.returned(*operation),
        Wanted::Holds(condition) => asker.condition(condition),
    }
}

/// Returns an answer as text: `WHY NOT  committed 5, at 1.200 (e801)`, then the state and what is missing.
pub fn why_not_lines(trace: &Trace, wanted: &Wanted, at: EventId, absence: &Absence) -> Vec<String> {
    let what = plain(&wanted.words(trace));
    let mut lines = match absence.happened {
        Some(event) => vec![
            format!("WHY NOT  {what}"),
            format!("  it has: {event}, at {}: {}", trace.clock(event), plain(&event_text(trace, event))),
        ],
        None => vec![format!("WHY NOT  {what}, at {} ({at})", trace.clock(at))],
    };
    let head = absence.found.iter().map(|row| width(&row.head)).max().unwrap_or(0);
    let named = absence.found.iter().filter_map(|row| row.event);
    let number = named.map(|event| event.to_string().len()).max().unwrap_or(0);
    for row in &absence.found {
        let event = row.event.map(|event| event.to_string()).unwrap_or_default();
        let gap = if number > 0 { "  " } else { "" };
        let start = format!("  {:<head$}  {event:<number$}{gap}", Cells(&row.head));
        lines.extend(wrapped(&start, &row.text));
    }
    if !absence.takes.is_empty() {
        lines.extend(wrapped("IT TAKES  ", &absence.takes));
    }
    lines
}

/// Answers `why-not` questions about a run up to the event `at`.
struct Asker<'a> {
    trace: &'a Trace,
    at: EventId,
    run: RunIndex<'a>,
    closed: ClosedLinks,
    voters: Voters<'a>,
}

impl Asker<'_> {
    fn name(&self, node: NodeId) -> &str {
        self.trace.cluster().name(node)
    }

    /// Names a term in the protocol's words: `term 2`, `epoch 2`.
    fn term_name(&self, term: u64) -> String {
        leader_words(self.trace.cluster()).numbered(term)
    }

    fn group_name(&self, node: NodeId) -> &str {
        &self.trace.cluster().group_of(node).name
    }

    /// Returns the events of a node so far, the latest first.
    fn back_from_now(&self, node: NodeId) -> impl Iterator<Item = EventId> {
        self.trace.events_of(node).rev().skip_while(|id| *id > self.at)
    }

    /// Returns whether a node can know of an event by now.
    fn knows(&self, node: NodeId, event: EventId) -> bool {
        self.back_from_now(node).next().is_some_and(|last| last == event || self.trace.before(event, last))
    }

    /// Returns the state of every node at the event in question.
    fn standings(&self) -> Vec<Standing> {
        self.trace.cluster().ids().map(|node| self.standing(node)).collect()
    }

    fn standing(&self, node: NodeId) -> Standing {
        let (trace, status) = (self.trace, self.run.history.status(node, self.at));
        Standing {
            log: self.run.history.log(trace, node, self.at).unwrap_or_default(),
            down: status.silent_since,
            leads: status.leads(),
        }
    }

    /// Returns the crash or pause of a node that is still in effect.
    fn silent_since(&self, node: NodeId) -> Option<EventId> {
        self.run.history.status(node, self.at).silent_since
    }

    fn crash_after(&self, node: NodeId, event: EventId) -> Option<EventId> {
        next_fault(self.trace, event, |record| record.fault == Fault::Crash(node)).filter(|crash| *crash <= self.at)
    }

    /// Describes why a node is silent: `n4 crashed in e690`, `n4 has been paused since e690`.
    fn silence_words(&self, node: NodeId) -> Option<String> {
        let event = self.silent_since(node)?;
        let is_down = matches!(self.trace.fault(event)?.fault, Fault::Crash(_));
        let how = if is_down { "crashed in" } else { "has been paused since" };
        Some(format!("{} {how} {event}", self.name(node)))
    }

    fn status_of(&self, send: EventId) -> MessageStatus {
        match self.trace.end_of(send) {
            Some(end) if end > self.at => MessageStatus::Flies(Some(end)),
            Some(end) if self.trace.record(end).kind() == EventKind::Lost => MessageStatus::Lost(end),
            Some(end) => MessageStatus::Arrived(end),
            None => MessageStatus::Flies(None),
        }
    }

    /// Returns the last message from one node to another so far, at or after an event.
    fn last_sent(&self, from: NodeId, to: NodeId, since: EventId) -> Option<EventId> {
        self.back_from_now(from).take_while(|id| *id >= since).find(|id| is_sent_to(self.trace, *id, to))
    }

    /// Returns the first message from one node to another so far, after an event.
    fn first_sent(&self, from: NodeId, to: NodeId, since: EventId) -> Option<EventId> {
        let later = self.trace.events_of(from).skip_while(|id| *id < since);
        later.take_while(|id| *id <= self.at).find(|id| is_sent_to(self.trace, *id, to))
    }

    /// Returns the message with which a node answers another one in the handler of an event, or else its next one.
    fn answer(&self, from: NodeId, to: NodeId, event: EventId) -> Option<EventId> {
        let handler = self.trace.handler_of(event);
        let is_own = |send: &EventId| self.trace.handler_of(*send) == handler;
        let next = self.first_sent(from, to, event);
        // A handler can send before it declares a fact.
        next.filter(is_own).or_else(|| self.first_sent(from, to, handler).filter(is_own)).or(next)
    }

    /// Returns whether a message has been lost, or will be.
    fn is_lost(&self, send: EventId) -> bool {
        self.trace.end_of(send).is_some_and(|end| self.trace.loss(end).is_some())
    }

    /// Describes a message and its fate: `AppendEntries left n4 at 0.991; arrived in e744`.
    fn fate_words(&self, send: EventId) -> String {
        let (trace, name) = (self.trace, self.trace.name(send));
        let from = trace.node(send).map_or("?", |from| self.name(from));
        let left = format!("{name} left {from} at {}", trace.clock(send));
        format!("{left}; {}", self.end_words(send))
    }

    /// Describes a message's fate: `arrived in e744`, `LOST: by chance`, `still in transit, arrives at 1.234 (e751)`.
    fn end_words(&self, send: EventId) -> String {
        let trace = self.trace;
        match self.status_of(send) {
            MessageStatus::Arrived(end) => format!("arrived in {end}"),
            MessageStatus::Lost(end) => format!("LOST: {}", self.loss_words(end)),
            MessageStatus::Flies(Some(end)) if trace.record(end).kind() == EventKind::Deliver => {
                let held_up = self.held_up_words(send);
                format!("still in transit{held_up}, arrives at {} ({end})", trace.clock(end))
            }
            MessageStatus::Flies(Some(end)) => {
                format!("still in transit{}, lost later in {end}: {}", self.held_up_words(send), self.loss_words(end))
            }
            MessageStatus::Flies(None) => format!("still in transit{}", self.held_up_words(send)),
        }
    }

    /// Returns the fault that delays a message: ` (s PAUSES, e147)`.
    fn held_up_words(&self, send: EventId) -> String {
        let fault = Explainer::new(&self.run).fault_behind_delay(send, self.at);
        fault.map_or_else(String::new, |fault| format!(" ({})", self.fault_named(fault)))
    }

    /// Describes a fault with its event: `n3's disk is FULL, e485`.
    fn fault_named(&self, fault: EventId) -> String {
        format!("{}, {fault}", self.event_clause(fault))
    }

    /// Describes an event so that the sentence can go on.
    fn event_clause(&self, event: EventId) -> String {
        match self.trace.fault(event).map(|record| &record.fault) {
            Some(crash @ Fault::Crash(_)) => fault_clause(self.trace, crash, None),
            _ => event_text(self.trace, event).trim_end_matches('.').to_owned(),
        }
    }

    /// Returns the fault that delays a running node, such as a slow or full disk.
    fn slowed(&self, node: NodeId) -> Option<EventId> {
        Explainer::new(&self.run).slowed(node, self.at)
    }

    fn slowness_words(&self, node: NodeId) -> Option<String> {
        self.slowed(node).map(|fault| self.fault_named(fault))
    }

    fn loss_words(&self, lost: EventId) -> String {
        let trace = self.trace;
        let explainer = Explainer::new(&self.run);
        let fault = explainer.fault_behind_loss(lost).and_then(|event| trace.fault(event));
        match (fault, trace.loss(lost)) {
            (Some(record), Some(LossReason::Dropped)) => format!("dropped by a fault, {}", record.event),
            (Some(record), _) => self.fault_named(record.event),
            (None, Some(LossReason::Chance)) => "by chance".to_owned(),
            (None, reason) => reason.map_or("?", LossReason::describe).to_owned(),
        }
    }
}

/// The state of one node at one event.
struct Standing {
    pub log: NodeLog,
    /// The crash or pause that is still in effect.
    pub down: Option<EventId>,
    /// The term that it leads, and the event in which it became leader.
    pub leads: Option<(u64, EventId)>,
}

impl Standing {
    /// Returns the event since which its log holds an entry at this index. `same` restricts this to the entry with this term and digest.
    pub fn holds(&self, index: u64, same: Option<(u64, u64)>) -> Option<EventId> {
        match self.log.get(index) {
            Some(entry) if same.is_some_and(|same| same != (entry.term, entry.digest)) => None,
            // A snapshot covers committed entries, which are the same on every node.
            _ => self.log.since(index),
        }
    }

    /// Returns the term and index of its last entry, which decide whether it can become leader.
    pub fn last(&self) -> (u64, u64) {
        (self.log.last_term(), self.log.last())
    }
}

enum MessageStatus {
    Arrived(EventId),
    Lost(EventId),
    /// It is in transit. If the run continues until it arrives or is lost, this is the event.
    Flies(Option<EventId>),
}
