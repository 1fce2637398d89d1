//! One handler as a statement: its event, and everything that it did.

use crate::words::listed;
use pessimist_node::{EventId, Fact};
use pessimist_trace::fact_words;
use pessimist_trace::{EventKind, Trace};

/// Describes an event and everything that its handler did.
pub fn step_words(trace: &Trace, id: EventId) -> String {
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
pub fn describe_effects(trace: &Trace, handler: EventId) -> Vec<String> {
    let who = trace.node(handler).map_or("", |node| trace.cluster().name(node)).to_owned() + " ";
    let mut texts = Vec::new();
    let mut sends: Vec<(&'static str, Vec<String>)> = Vec::new();
    for id in
        effects(trace, handler).filter(|id| matches!(trace.record(*id).kind(), EventKind::Send | EventKind::Fact))
    {
        match trace.fact(id) {
            Some(Fact::Asked { .. }) => {}
            Some(Fact::Note(text)) => texts.push(text.to_string()),
            Some(_) => {
                let words = fact_words(trace, id);
                texts.push(words.strip_prefix(&who).map_or(words.clone(), str::to_owned));
            }
            None => {
                let to = trace.peer(id).map_or("?", |peer| trace.cluster().name(peer)).to_owned();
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
