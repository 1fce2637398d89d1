//! Phrases that protocols share to describe what a node knows: see [`Node::knows`](pessimist_node::Node::knows).
//!
//! The debugger asks for these phrases after every event. So the functions here read and list only a few items of a long collection.

use pessimist_node::{Cluster, Datum, LocalSpan, LocalTime, NodeId};
use std::fmt::Display;

/// Maximum number of items to list from the start of a collection. Our choice, like the next two limits.
const FIRST: usize = 5;

/// Maximum number of items to list from the end of a collection.
const LAST: usize = 3;

/// Maximum number of characters in a list of items. The first item is listed even if it is longer.
const WIDTH: usize = 40;

/// Lists the first items and counts the rest: `v=0 w=1 x=2 y=3 z=4, 9 more`.
pub fn first_few<T: Display>(things: impl ExactSizeIterator<Item = T>) -> String {
    let count = things.len();
    let mut named: Vec<String> = things.take(FIRST).map(|thing| thing.to_string()).collect();
    named.truncate(fitting(named.iter()));
    let more = count - named.len();
    if more == 0 { named.join(" ") } else { format!("{}, {more} more", named.join(" ")) }
}

/// Lists the last of `count` items: `.. 7 8 9`. `from` returns the items from a position on.
pub fn last_few<T: Display, I: Iterator<Item = T>>(count: usize, from: impl FnOnce(usize) -> I) -> String {
    let named: Vec<String> = from(count.saturating_sub(LAST)).map(|thing| thing.to_string()).collect();
    let named = &named[named.len().saturating_sub(fitting(named.iter().rev()))..];
    if named.len() == count { named.join(" ") } else { format!(".. {}", named.join(" ")) }
}

/// Returns the number of items that fit into [`WIDTH`], but at least 1.
fn fitting<'a>(things: impl Iterator<Item = &'a String>) -> usize {
    let ends = things.scan(0, |width, thing| {
        *width += thing.chars().count() + 1;
        Some(*width - 1)
    });
    ends.take_while(|end| *end <= WIDTH).count().max(1)
}

/// Lists the names of nodes: `n1 n2`.
pub fn names<'a>(cluster: &Cluster, nodes: impl ExactSizeIterator<Item = &'a NodeId>) -> String {
    first_few(nodes.map(|node| cluster.name(*node)))
}

/// Describes the content of a store, given its keys with their values.
pub fn held(pairs: impl ExactSizeIterator<Item = String>) -> String {
    if pairs.len() == 0 { "holds nothing".to_owned() } else { first_few(pairs) }
}

/// Describes a key and its value, or its concurrent values: `x=1`, `x: 1 | 2`. Of many values it lists the first two and the last.
pub fn side_by_side<'a>(
    key: &str,
    mut values: impl ExactSizeIterator<Item = &'a Datum> + DoubleEndedIterator,
) -> String {
    let count = values.len();
    let first = values.by_ref().take(if count > FIRST { 2 } else { FIRST }).map(value);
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
    match value {
        Datum::List(items) => format!("[{}]", last_few(items.len(), |first| items[first..].iter())),
        value => value.to_string(),
    }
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
        keys if keys > FIRST => phrases.push(format!("has seen {keys} keys")),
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

/// Formats a clock's error in milliseconds, rounded up: `20.1`.
pub fn millis(LocalSpan(nanos): LocalSpan) -> String {
    let tenths = nanos.div_ceil(100_000);
    format!("{}.{}", tenths / 10, tenths % 10)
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
}
