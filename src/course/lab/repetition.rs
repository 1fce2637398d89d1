//! Finds what a run has repeated, if it exceeds a limit on a count.

use pessimist_check::{Claim, Measure, condition};
use pessimist_explain::{RunIndex, by_frequency};
use pessimist_node::{EventId, Fact, FactKind, Fault, SortedMap};
use pessimist_scenario::{ChangeForm, Session};
use pessimist_trace::{EventKind, Trace, event_text, grouped, node_text, operation_words};
use std::cmp::Reverse;

/// Maximum number of events whose messages are compared, because that needs a replay. Our choice.
const COMPARED_EVENTS: u32 = 20_000;

/// Maximum number of occurrences that are listed. Our choice.
const LISTED: usize = 3;

pub(super) struct Repetition {
    /// The first occurrence for which the run shows no need.
    pub event: EventId,
    pub words: String,
}

/// Returns the repetition behind a missed limit, up to the event `until`. `None` if the claim limits no count, or nothing is repeated.
pub(super) fn repetition(session: &mut dyn Session, claim: &Claim, until: EventId) -> Option<Repetition> {
    use Measure::{
        BytesPerOperation, Committed, Delivered, Elections, Events, Leaders, MessagesPerOperation, Sent, Terms,
    };

    let trace = session.trace();
    match claim {
        Claim::AtMost(Leaders, limit) => repeated_election(trace, FactKind::BecameLeader, *limit),
        Claim::AtMost(Elections | Terms, limit) => repeated_election(trace, FactKind::BecameCandidate, *limit),
        Claim::AtMost(Committed, _) => repeated_entry(trace),
        Claim::AtMost(Sent | Delivered | Events | MessagesPerOperation | BytesPerOperation, _) => {
            repeated_message(session, until)
        }
        Claim::Always(invariant) => {
            let condition = condition(&invariant.that, trace.cluster()).ok()?;
            let fact = condition.counted_facts().into_iter().find_map(|kind| repeated_fact(trace, kind, until));
            fact.or_else(|| condition.counts_messages().then(|| repeated_message(session, until))?)
        }
        _ => None,
    }
}

/// Lists the first fact of a kind in each term. Its event is the first one without a fault or a loss since the one before.
fn repeated_election(trace: &Trace, kind: FactKind, limit: u64) -> Option<Repetition> {
    let facts = trace.facts().filter(|(.., fact)| fact.kind() == kind);
    let mut events: Vec<EventId> =
        groups(facts.map(|(event, _, fact)| (fact.term(), event))).map(|term| term[0]).collect();
    events.sort();

    let is_trouble = |event: EventId| {
        trace.loss(event).is_some() || trace.fault(event).is_some_and(|record| record.fault != Fault::Mark)
    };
    let calm = events.windows(2).find(|pair| !(pair[0].0..pair[1].0).map(EventId).any(is_trouble));
    let event = calm.map(|pair| pair[1]).or(events.get(limit as usize).copied())?;

    let words = |event: &EventId| format!("{} at {}", event_text(trace, *event), trace.clock(*event).trim());
    Some(Repetition { event, words: first_few(events.iter().map(words).collect()) })
}

/// Finds the operation with the most committed entries.
fn repeated_entry(trace: &Trace) -> Option<Repetition> {
    let run = RunIndex::from_trace(trace);
    let entries = run.commits.iter().flat_map(|commit| &commit.entries);
    let copies =
        largest(groups(entries.filter_map(|&(index, _, operation)| Some((operation?, (operation?, index))))))?;

    let (operation, second) = copies[1];
    let logs_it = |fact: &Fact| fact.index() == Some(second) && fact.operation() == Some(operation);
    let (event, ..) = trace.facts().find(|(.., fact)| logs_it(fact))?;

    let indexes = first_few(copies.iter().map(|(_, index)| index.to_string()).collect());
    Some(Repetition {
        event,
        words: format!("{} is committed as the entries {indexes}", operation_words(trace, operation)),
    })
}

/// Finds a fact that the step of `until` declares, and that its node has declared before.
fn repeated_fact(trace: &Trace, kind: FactKind, until: EventId) -> Option<Repetition> {
    let step = trace.handler_of(until);
    let facts = || trace.facts().filter(|(event, _, fact)| trace.handler_of(*event) <= step && fact.kind() == kind);
    let own = facts().filter(|(event, ..)| trace.handler_of(*event) == step);
    let events = largest(own.map(|(_, node, fact)| {
        facts().filter(|(_, other, same)| *other == node && *same == fact).map(|(event, ..)| event).collect()
    }))?;

    Some(Repetition {
        event: events[1],
        words: format!("{}: {}", event_text(trace, events[0]), times(trace, &events)),
    })
}

/// Among the messages of frequent kinds, finds the first one that is sent again and again on one link.
fn repeated_message(session: &mut dyn Session, until: EventId) -> Option<Repetition> {
    let messages = session.excerpt(0..COMPARED_EVENTS.min(until.0 + 1), ChangeForm::Omitted).messages;
    let trace = session.trace();
    let kinds = by_frequency(messages.iter().map(|(send, _)| trace.name(*send)));
    let is_frequent =
        |send: EventId| kinds.iter().any(|(kind, count)| *kind == trace.name(send) && 2 * count > kinds[0].1);
    let frequent = messages.iter().filter(|(send, _)| is_frequent(*send));
    let copies: Vec<Vec<EventId>> = groups(
        frequent.map(|(send, content)| ((trace.node(*send), trace.peer(*send), trace.name(*send), content), *send)),
    )
    .collect();

    // An answer is repeated about as often as its request, but the request comes first.
    let most = copies.iter().map(Vec::len).max()?;
    let repeated = copies.into_iter().filter(|sends| sends.len() > 1 && 2 * sends.len() > most);
    let (event, sends) = repeated.map(|sends| (first_needless(trace, &sends), sends)).min()?;

    let kind = trace.name(event);
    let [from, to] = [trace.node(event), trace.peer(event)].map(|node| node_text(trace, node));
    let bound = if until.0 >= COMPARED_EVENTS { "at least " } else { "" };
    Some(Repetition { event, words: format!("{from} sends the same {kind} to {to} {bound}{}", times(trace, &sends)) })
}

/// Returns the first sending of a message after a copy has arrived, or else the second one.
fn first_needless(trace: &Trace, sends: &[EventId]) -> EventId {
    let ends = sends.iter().filter_map(|send| trace.end_of(*send));
    let arrival = ends.filter(|end| trace.record(*end).kind() == EventKind::Deliver).min();
    arrival.and_then(|arrival| sends.iter().copied().find(|send| *send > arrival)).unwrap_or(sends[1])
}

/// Groups the items that have the same key.
fn groups<K: Ord, T>(items: impl Iterator<Item = (K, T)>) -> impl Iterator<Item = Vec<T>> {
    let mut groups: SortedMap<K, Vec<T>> = SortedMap::new();
    for (key, item) in items {
        groups.entry(key).or_default().push(item);
    }
    groups.into_iter().map(|(_, group)| group)
}

/// Returns the largest group, if it has at least two items. Of equal ones, it returns the one that begins first.
fn largest<T: Copy + Ord>(groups: impl Iterator<Item = Vec<T>>) -> Option<Vec<T>> {
    groups.filter(|group| group.len() > 1).min_by_key(|group| (Reverse(group.len()), group[0]))
}

fn times(trace: &Trace, events: &[EventId]) -> String {
    let clocks = events.iter().map(|event| trace.clock(*event).trim().to_owned()).collect();
    format!("{} times, at {}", grouped(events.len() as u64), first_few(clocks))
}

fn first_few(items: Vec<String>) -> String {
    match items.len().saturating_sub(LISTED) {
        0 => items.join(", "),
        more => format!("{} and {} more", items[..LISTED].join(", "), grouped(more as u64)),
    }
}
