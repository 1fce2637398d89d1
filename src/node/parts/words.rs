//! Phrases that protocols share to describe what a node knows and what a message says: see [`Node::knows`] and [`Node::says`].
//!
//! The debugger asks for these phrases after every event. So the functions here read and list only a few items of a long collection.

use crate::{Cluster, Ctx, Datum, Fact, LocalSpan, LocalTime, Node, NodeId, OperationId, Outcome};
use std::fmt::Display;

/// How much of a collection a text lists. The numbers are our choice.
#[derive(Clone, Copy)]
struct Limits {
    /// Maximum number of items to list from the start.
    first: usize,
    /// Maximum number of items to list from the end.
    last: usize,
    /// Maximum number of characters. The first item is listed even if it is longer.
    width: usize,
}

/// The limits of a phrase in the debugger's picture.
const PHRASE: Limits = Limits { first: 5, last: 3, width: 40 };

/// The limits of a note. A note is an event of the trace, so a change of these changes the digests of stored runs.
const NOTE: Limits = Limits { first: 4, last: 3, width: 24 };

impl Limits {
    fn first_few<T: Display>(self, things: impl ExactSizeIterator<Item = T>) -> String {
        self.start_of(things.len(), texts(things, self.first))
    }

    fn start_of(self, count: usize, mut named: Vec<String>) -> String {
        named.truncate(self.fitting(named.iter()));
        let more = count - named.len();
        if more == 0 { named.join(" ") } else { format!("{}, {more} more", named.join(" ")) }
    }

    fn last_few<T: Display, I: Iterator<Item = T>>(self, count: usize, from: impl FnOnce(usize) -> I) -> String {
        self.end_of(count, &texts(from(count.saturating_sub(self.last)), usize::MAX))
    }

    fn end_of(self, count: usize, named: &[String]) -> String {
        let named = &named[named.len().saturating_sub(self.fitting(named.iter().rev()))..];
        if named.len() == count { named.join(" ") } else { format!(".. {}", named.join(" ")) }
    }

    fn value(self, value: &Datum) -> String {
        match value {
            Datum::List(items) => format!("[{}]", self.last_few(items.len(), |first| items[first..].iter())),
            value => value.to_string(),
        }
    }

    /// Returns the number of items that fit into the width, but at least 1.
    fn fitting<'a>(self, things: impl Iterator<Item = &'a String>) -> usize {
        let ends = things.scan(0, |width, thing| {
            *width += thing.chars().count() + 1;
            Some(*width - 1)
        });
        ends.take_while(|end| *end <= self.width).count().max(1)
    }
}

/// Returns the texts of at most `most` items. It is compiled for fifty types of iterators, so it uses no adapter.
fn texts<T: Display>(mut things: impl Iterator<Item = T>, most: usize) -> Vec<String> {
    let mut texts = Vec::new();
    while texts.len() < most
        && let Some(thing) = things.next()
    {
        texts.push(thing.to_string());
    }
    texts
}

/// Lists the first items and counts the rest: `v=0 w=1 x=2 y=3 z=4, 9 more`.
pub fn first_few<T: Display>(things: impl ExactSizeIterator<Item = T>) -> String {
    PHRASE.first_few(things)
}

/// Like [`first_few`], for the text of a note or of a message.
pub fn first_few_in_note<T: Display>(things: impl ExactSizeIterator<Item = T>) -> String {
    NOTE.first_few(things)
}

/// Lists the last of `count` items: `.. 7 8 9`. `from` returns the items from a position on.
pub fn last_few<T: Display, I: Iterator<Item = T>>(count: usize, from: impl FnOnce(usize) -> I) -> String {
    PHRASE.last_few(count, from)
}

/// Lists the names of nodes: `n1 n2`.
pub fn names<'a>(cluster: &Cluster, nodes: impl ExactSizeIterator<Item = &'a NodeId>) -> String {
    first_few(nodes.map(|node| cluster.name(*node)))
}

/// Describes the content of a store, given its keys with their values.
pub fn held(pairs: impl ExactSizeIterator<Item = String>) -> String {
    if pairs.len() == 0 { "stores nothing".to_owned() } else { first_few(pairs) }
}

/// Describes a key and its value, or its concurrent values: `x=1`, `x: 1 | 2`. Of many values it lists the first two and the last.
pub fn side_by_side<'a>(
    key: &str,
    mut values: impl ExactSizeIterator<Item = &'a Datum> + DoubleEndedIterator,
) -> String {
    let count = values.len();
    let first = values.by_ref().take(if count > PHRASE.first { 2 } else { PHRASE.first }).map(value);
    let first = first.collect::<Vec<_>>().join(" | ");
    match (values.next_back(), count) {
        (Some(last), _) => format!("{key}: {first} .. {} ({count} values)", value(last)),
        (None, 0) => format!("{key}={}", Datum::Absent),
        (None, 1) => format!("{key}={first}"),
        (None, _) => format!("{key}: {first}"),
    }
}

/// Formats a value. Of a long list it shows only the end: `[.. 7 8 9]`.
pub fn value(value: &Datum) -> String {
    PHRASE.value(value)
}

/// Like [`value`], for the text of a note.
pub fn value_in_note(value: &Datum) -> String {
    NOTE.value(value)
}

/// Describes the outcome in a reply: `ok`, `value 7`, `failed`.
pub fn outcome(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Ok(Datum::Absent) => "ok".to_owned(),
        Outcome::Ok(result) => format!("value {}", value(result)),
        Outcome::Failed => "failed".to_owned(),
    }
}

/// Describes the answer to a request for a vote.
pub fn vote(is_granted: bool) -> String {
    if is_granted { "granted" } else { "refused" }.to_owned()
}

/// Describes `count` entries that follow an index in a log, given the last of them: `entry 5: x=1`, `entries 5-12: .. x=8`.
pub fn entries(after: u64, count: usize, last: impl Display) -> String {
    match count {
        1 => format!("entry {}: {last}", after + 1),
        _ => format!("entries {}-{}: .. {last}", after + 1, after + count as u64),
    }
}

/// Lists a number for each node, as in a vector clock: `a:2 b:1`.
pub fn by_node(cluster: &Cluster, numbers: impl Iterator<Item = (NodeId, u64)>) -> String {
    let numbers: Vec<String> = numbers.map(|(node, number)| format!("{}:{number}", cluster.name(node))).collect();
    first_few(numbers.iter())
}

/// Formats a count with a noun whose plural ends with "s": `1 key`, `2 keys`.
pub fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Describes the operations that a client waits for: `waits for x=1, 2 more`.
pub fn waits_for<T: Display>(mut operations: impl ExactSizeIterator<Item = T>) -> String {
    match (operations.next(), operations.len()) {
        (None, _) => "waits for nothing".to_owned(),
        (Some(only), 0) => format!("waits for {only}"),
        (Some(first), more) => format!("waits for {first}, {more} more"),
    }
}

/// Describes the operations that a client waits for and the values that it has seen.
pub fn waits_and_has_seen<T: Display>(
    operations: impl ExactSizeIterator<Item = T>,
    seen: impl ExactSizeIterator<Item = String>,
) -> Vec<String> {
    let mut phrases = vec![waits_for(operations)];
    match seen.len() {
        0 => {}
        keys if keys > PHRASE.first => phrases.push(format!("has seen {keys} keys")),
        _ => phrases.push(format!("has seen {}", first_few(seen))),
    }
    phrases
}

/// Formats a clock's reading in seconds: `1.250`, `-5.000`.
pub fn reading(LocalTime(nanos): LocalTime) -> String {
    let sign = if nanos < 0 { "-" } else { "" };
    let millis = nanos.unsigned_abs() / 1_000_000;
    format!("{sign}{}.{:03}", millis / 1000, millis % 1000)
}

/// Formats a clock's error in milliseconds: `20.1`.
pub fn millis(LocalSpan(nanos): LocalSpan) -> String {
    crate::fine_millis(nanos)
}

/// Fails an operation, and gives the reason in a note.
pub fn refuse<N: Node>(ctx: &mut Ctx<N>, operation: OperationId, reason: &str) {
    ctx.observe(refusal(reason));
    ctx.observe(Fact::refused(operation));
}

/// Returns the note that explains a refusal.
pub fn refusal(reason: &str) -> Fact {
    Fact::note(format!("refuses, because {reason}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_phrases_are_shortened() {
        let numbers: Vec<Datum> = (1..=12).map(Datum::Int).collect();
        assert_eq!(first_few(numbers.iter()), "1 2 3 4 5, 7 more");
        let long = "x=12345678901234567";
        assert_eq!(first_few([long, long, "z=1"].iter()), format!("{long} {long}, 1 more"));
        assert_eq!(last_few(12, |first| numbers[first..].iter()), ".. 10 11 12");
        assert_eq!(
            last_few(2, |first| ["a very long text that goes on and has no end", "b"][first..].iter()),
            ".. b"
        );
        assert_eq!(side_by_side("x", numbers.iter()), "x: 1 | 2 .. 12 (12 values)");
        assert_eq!(side_by_side("x", [Datum::List(numbers.into())].iter()), "x=[.. 10 11 12]");
        assert_eq!(waits_for(["x=1", "x=2"].iter()), "waits for x=1, 1 more");
    }

    #[test]
    fn notes_keep_the_limits_of_stored_traces() {
        assert_eq!(first_few_in_note(1..13), "1 2 3 4, 8 more");
        assert_eq!(first_few_in_note(["x=1234567890", "y=1234567890"].iter()), "x=1234567890, 1 more");
        let long = vec![Datum::Int(1_000_000_000); 3];
        assert_eq!(value_in_note(&Datum::List(long.into())), "[.. 1000000000 1000000000]");
    }
}
