//! All statements that a story can contain.
//!
//! Every line consists of these statements only, because a [`Moment`](super::moments::Moment) has no other source of words. So each
//! sentence has a meaning that can be checked: `tests/truth` compares it with an independent reading of the trace, for random runs.
//! To add a kind of line, add a variant here; that test does not compile until it defines when the variant is true.
//!
//! Unless its comment differs, a variant is about the event of its moment and the state right after that event.

mod leaders;
mod requests;
mod trouble;

pub(super) use leaders::{Leaders, Prompt};
pub(super) use requests::{Loss, NAMED_FATES, RequestStage, Requests};
pub(super) use trouble::Trouble;

use crate::events::elapsed;
use crate::words::{listed, millis, name_or_unknown};
use pessimist_node::internal::Sentence;
use pessimist_node::{EventId, Fact, NodeId};
use pessimist_trace::internal::event_sentence;
use pessimist_trace::{EventKind, Trace, fact_words};

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Says {
    Leaders(Leaders),
    /// Clients' operations: the request, the reply and the effect.
    Requests(Requests),
    Trouble(Trouble),
    /// The fact that a node declares in this event.
    Declares(EventId),
    /// A node learns the end of a transaction that it had promised to commit in this event.
    InDoubt(EventId),
    /// An event with the facts and messages that it caused.
    Step(EventId),
    Boot(Vec<NodeId>),
    /// The judge finds these promises broken.
    Broken {
        names: Vec<String>,
        headline: Option<String>,
    },
    /// The judge's summary of a violation.
    Headline(String),
    /// This condition is false for the first time.
    False(String),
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
                let span = elapsed(trace, *promised, at);
                format!("It was in doubt for {}, since its promise ({promised}).", millis(span))
            }
            Says::Step(event) => step_words(trace, *event),
            Says::Boot(nodes) => {
                format!("{} {}", company(trace, nodes), if nodes.len() == 1 { "boots" } else { "boot" })
            }
            Says::Broken { names, headline } => {
                let headline = headline.as_ref().map_or_else(String::new, |headline| format!(": {headline}"));
                format!("{} {}{headline}", listed(names), if names.len() == 1 { "BREAKS" } else { "BREAK" })
            }
            Says::False(condition) => format!("\"{condition}\" is FALSE"),
            Says::Headline(text) | Says::Quoted(text) => text.clone(),
        }
    }

    /// Returns the statement for speech. This differs from [`Says::words`] only if the printed form is hard to understand when heard.
    pub fn spoken(&self, trace: &Trace, at: EventId) -> String {
        let spoken = match self {
            Says::Leaders(says) => says.spoken(trace),
            Says::Requests(says) => says.spoken(trace),
            Says::Trouble(says) => says.spoken(),
            Says::Broken { names, .. } => Some(format!(
                "the {} {}",
                if names.len() == 1 { "promise" } else { "promises" },
                self.words(trace, at)
            )),
            Says::False(condition) => Some(format!("the condition {condition} is false")),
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

/// Describes an event and everything that its handler did.
fn step_words(trace: &Trace, id: EventId) -> String {
    let does = describe_effects(trace, id);
    let effect = effects(trace, id).next().and_then(|first| trace.fact(first));
    let says_all = matches!(effect, Some(Fact::TimedOut { .. } | Fact::Note(_)));
    if trace.record(id).kind() == EventKind::TimerFired && says_all {
        // The node's own fact describes the action, so the timer need not be mentioned.
        return format!("{} {}", trace.node(id).map_or("", |node| trace.cluster().name(node)), does.join("; "));
    }
    let text = fact_words(trace, id);
    if does.is_empty() { text } else { format!("{text}; {}", does.join("; ")) }
}

/// Describes the effects of a handler without the name of its node: `sends Vote to n1 and n2`, `votes for n1 in term 2`.
fn describe_effects(trace: &Trace, handler: EventId) -> Vec<String> {
    let mut texts = Vec::new();
    let mut sends: Vec<(&'static str, Vec<&str>)> = Vec::new();
    for id in
        effects(trace, handler).filter(|id| matches!(trace.record(*id).kind(), EventKind::Send | EventKind::Fact))
    {
        match trace.fact(id) {
            Some(Fact::Asked { .. }) => {}
            Some(Fact::Note(text)) => texts.push(text.to_string()),
            Some(_) => texts.push(match event_sentence(trace, id) {
                Sentence::Does(rest) => rest,
                _ => fact_words(trace, id),
            }),
            None => {
                let to = name_or_unknown(trace, trace.peer(id));
                match sends.last_mut().filter(|last| last.0 == trace.name(id)) {
                    Some(last) => last.1.push(to),
                    None => sends.push((trace.name(id), vec![to])),
                }
            }
        }
    }
    texts.extend(sends.into_iter().map(|(name, to)| format!("sends {name} to {}", listed(&to))));
    texts
}

/// Returns the events that a handler caused. They follow it directly; only losses of its messages can stand between them.
pub fn effects(trace: &Trace, handler: EventId) -> impl Iterator<Item = EventId> + '_ {
    let cause = move |id: &EventId| trace.record(*id).cause();
    let is_lost_at_once = move |id: &EventId| {
        trace.record(*id).kind() == EventKind::Lost && cause(id).is_some_and(|sent| sent > handler)
    };
    let step = (handler.0 + 1..trace.len() as u32).map(EventId);
    let step = step.take_while(move |id| cause(id) == Some(handler) || is_lost_at_once(id));
    step.filter(move |id| cause(id) == Some(handler))
}

/// Maximum number of names to write out.
const NAMED: usize = 5;
/// Maximum number of ranges to write; if more are needed, only the number of nodes is given.
const RANGES: usize = 2;

/// Joins names with spaces: `n1 n2 n4`, `n1..n50`, `51 nodes`.
fn roster(trace: &Trace, nodes: &[NodeId]) -> String {
    let names: Vec<&str> = nodes.iter().map(|node| trace.cluster().name(*node)).collect();
    abbreviated(&names).unwrap_or_else(|| names.join(" "))
}

/// Joins names for use in a sentence: `n1, n2 and n4`, `n1..n50`, `51 nodes`.
fn company(trace: &Trace, nodes: &[NodeId]) -> String {
    let names: Vec<&str> = nodes.iter().map(|node| trace.cluster().name(*node)).collect();
    abbreviated(&names).unwrap_or_else(|| listed(&names))
}

/// Shortens long rows of names within a text: `CUT n1..n50 | n51..n101`.
fn uncrowded(trace: &Trace, text: &str) -> String {
    let is_name = |word: &str| trace.cluster().find(word).is_some();
    let words: Vec<&str> = text.split(' ').collect();
    let rows = words.chunk_by(|a, b| is_name(a) && is_name(b));
    let parts = rows.map(|row| abbreviated(row).unwrap_or_else(|| row.join(" ")));
    parts.collect::<Vec<_>>().join(" ")
}

/// Shortens more than [`NAMED`] names to ranges or their number; `None` if there are fewer.
fn abbreviated(names: &[&str]) -> Option<String> {
    if names.len() <= NAMED {
        return None;
    }
    let mut split: Vec<(&str, u64)> = names.iter().filter_map(|name| numbered(name)).collect();
    split.sort_unstable();
    let ranges: Vec<&[(&str, u64)]> = split.chunk_by(|a, b| a.0 == b.0 && a.1 + 1 == b.1).collect();
    if split.len() < names.len() || ranges.len() > RANGES {
        return Some(format!("{} nodes", names.len()));
    }
    let range = |range: &&[(&str, u64)]| match range {
        [(stem, only)] => format!("{stem}{only}"),
        [(stem, first), .., (_, last)] => format!("{stem}{first}..{stem}{last}"),
        [] => String::new(),
    };
    Some(ranges.iter().map(range).collect::<Vec<_>>().join(" "))
}

/// Splits a name that ends with a number into its two parts.
fn numbered(name: &str) -> Option<(&str, u64)> {
    let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
    let digits = &name[stem.len()..];
    (!digits.starts_with('0')).then_some(())?;
    Some((stem, digits.parse().ok()?))
}
