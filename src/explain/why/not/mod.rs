//! `why-not`: explains what is missing for something to happen, and what happened to each message that could have caused it.
//!
//! The answer uses only facts and records up to one event, so it works for every protocol that declares these facts. It ignores
//! later events, except that it says whether a message in transit will arrive.

mod committed;
mod condition;
mod delivered;
mod leader;
mod message_status;
mod pre_votes;
mod returned;
mod standing;

use super::COLUMNS;
use crate::conditions::condition_in;
use crate::run_index::RunIndex;
use pessimist_condition::Condition;
use pessimist_node::{EventId, NodeId, OperationId};
use pessimist_trace::internal::plain;
use pessimist_trace::{Cells, Trace, width, wrap};
use pessimist_trace::{fact_words, operation_words};
use std::sync::Arc;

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
    /// This condition is true.
    Holds(Arc<Condition>),
}

/// The accepted forms of a condition.
const ACCEPTED: &str = "accepted: committed 5; leader; leader n2; delivered VALUE; delivered VALUE NODE;\n\
    \x20         returned OPERATION (its label, or its words, such as y=7);\n\
    \x20         a condition: n2.role = leader; anna + ben = 100";

impl Wanted {
    /// Parses `committed 5`, `leader n2`, `delivered Lunch? c`, `returned y=7`. An error lists the accepted forms.
    pub fn parse(words: &[String], trace: &Trace) -> Result<Wanted, String> {
        let words: Vec<&str> =
            words.iter().flat_map(|word| word.split(' ')).filter(|word| !word.is_empty()).collect();
        let node = |name: &str| {
            let names: Vec<&str> = trace.cluster().ids().map(|id| trace.cluster().name(id)).collect();
            let unknown = || format!("{name:?} is not a node here\naccepted: {}", names.join(" "));
            trace.cluster().find(name).ok_or_else(unknown)
        };
        match words.as_slice() {
            ["committed", index] => match index.parse() {
                Ok(index) if index > 0 => Ok(Wanted::Committed(index)),
                _ => Err(format!("expected a log index, counted from 1, found {index:?}\n{ACCEPTED}")),
            },
            ["leader"] => Ok(Wanted::Leader(None)),
            ["leader", name] => Ok(Wanted::Leader(Some(node(name)?))),
            ["delivered", value @ ..] if !value.is_empty() => {
                let (last, rest) = (value[value.len() - 1], &value[..value.len() - 1]);
                let whom = trace.cluster().find(last).filter(|_| !rest.is_empty());
                let value = if whom.is_some() { rest.join(" ") } else { value.join(" ") };
                delivered::find(trace, &value).map(|value| Wanted::Delivered(value, whom))
            }
            ["returned", operation @ ..] if !operation.is_empty() => {
                returned::find(trace, &operation.join(" ")).map(Wanted::Returned)
            }
            words if words.iter().any(|word| word.contains(['=', '<', '>', '(', '.'])) => {
                let text = words.join(" ");
                let condition = condition_in(trace, &text, false).map_err(|problem| problem.underlined(&text))?;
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
    /// The state so far, and what is missing.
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
    /// The event that shows it.
    pub event: Option<EventId>,
    pub text: String,
}

impl Absence {
    fn has(event: EventId) -> Self {
        Absence { happened: Some(event), ..Absence::default() }
    }

    fn say(&mut self, head: &str, event: Option<EventId>, text: impl Into<String>) {
        self.found.push(Row { head: head.to_owned(), event, text: text.into() });
    }
}

/// Explains why something had not happened up to and including the event `at`.
pub fn why_not(trace: &Trace, wanted: &Wanted, at: EventId) -> Absence {
    let asker = Asker { trace, at, run: RunIndex::from_trace(trace) };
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
    if let Some(event) = absence.happened {
        return vec![
            format!("WHY NOT  {what}"),
            format!("  it has: {event}, at {}: {}", trace.clock(event), plain(&fact_words(trace, event))),
        ];
    }
    let mut lines = vec![format!("WHY NOT  {what}, at {} ({at})", trace.clock(at))];
    let head = absence.found.iter().map(|row| width(&row.head)).max().unwrap_or(0);
    let named = absence.found.iter().filter_map(|row| row.event);
    let number = named.map(|event| event.to_string().len()).max().unwrap_or(0);
    for row in &absence.found {
        let event = row.event.map(|event| event.to_string()).unwrap_or_default();
        let gap = if number > 0 { "  " } else { "" };
        let start = format!("  {:<head$}  {event:<number$}{gap}", Cells(&row.head));
        let room = COLUMNS.saturating_sub(width(&start));
        for (index, part) in wrap(&plain(&row.text), room, room).iter().enumerate() {
            let start = if index == 0 { start.clone() } else { " ".repeat(width(&start)) };
            lines.push(format!("{start}{part}").trim_end().to_owned());
        }
    }
    let room = COLUMNS - 10;
    for (index, part) in wrap(&plain(&absence.takes), room, room).iter().enumerate().filter(|part| !part.1.is_empty())
    {
        lines.push(format!("{}{part}", if index == 0 { "IT TAKES  " } else { "          " }));
    }
    lines
}

/// Answers `why-not` questions about a run up to the event `at`.
struct Asker<'a> {
    trace: &'a Trace,
    at: EventId,
    run: RunIndex<'a>,
}

impl Asker<'_> {
    fn name(&self, node: NodeId) -> &str {
        self.trace.cluster().name(node)
    }

    /// Returns the events of a node so far, the latest first.
    fn back_from_now(&self, node: NodeId) -> impl Iterator<Item = EventId> {
        self.trace.events_of(node).rev().skip_while(|id| *id > self.at)
    }

    /// Returns whether a node can know of an event by now.
    fn knows(&self, node: NodeId, event: EventId) -> bool {
        self.back_from_now(node).next().is_some_and(|last| last == event || self.trace.before(event, last))
    }
}
