//! Values that were overwritten. A call that found one although nobody can have written it again has no place in any order, however
//! many other calls there are.

use super::{First, PatternResult, end};
use crate::client_history::order::entries::{Entry, Keyed};
use crate::client_history::order::minimize::{found, stored};
use crate::client_history::order::search::overwrites;
use pessimist_node::Datum;
use std::collections::BTreeMap;

/// The writes of a value up to one of them.
struct Writes {
    /// The beginning of the last one.
    begin: u32,
    /// Of all these writes, the entry that ends last.
    latest: usize,
}

/// Looks for a call that found a value although another one had overwritten it: every write of the value had ended before the other
/// began, and that one had ended before the call began.
pub fn overwritten(keyed: &Keyed) -> PatternResult {
    let entries = &keyed.entries;
    let mut first = First::default();
    if !entries.iter().all(|entry| overwrites(&entry.op)) {
        return PatternResult::Nothing;
    }
    let stores = |entry: &Entry| if entry.is_reading() { None } else { stored(keyed.model, &entry.op) };
    let values: Vec<Option<Datum>> = entries.iter().map(stores).collect();
    let mut writes: BTreeMap<&Datum, Vec<Writes>> = BTreeMap::new();
    for (place, value) in values.iter().enumerate() {
        let Some(value) = value else { continue };
        let known = writes.entry(value).or_default();
        let before = known.last().map_or(place, |before| before.latest);
        let latest = if end(&entries[place]) > end(&entries[before]) { place } else { before };
        known.push(Writes { begin: entries[place].invoked, latest });
    }
    let newest = newest(entries, &values);
    for (place, entry) in entries.iter().enumerate().filter(|(_, entry)| entry.is_certain()) {
        let Some(value) = found(keyed.model, entry) else { continue };
        let known = writes.get(&value).map_or(&[][..], Vec::as_slice);
        let begun = known.partition_point(|write| write.begin < end(entry));
        let source = begun.checked_sub(1).map(|last| known[last].latest);
        let ended = newest.partition_point(|(end, _)| *end < entry.invoked);
        let Some((_, others)) = ended.checked_sub(1).map(|last| newest[last]) else { continue };
        let other = others.into_iter().flatten().find(|other| values[*other].as_ref() != Some(&value));
        let Some(other) = other else { continue };
        // Without a source, the value is the initial one.
        let is_over = source.map_or(value == Datum::Absent, |source| end(&entries[source]) < entries[other].invoked);
        if is_over {
            first.add(entries, source.into_iter().chain([other, place]).collect());
        }
    }
    first.told(PatternResult::Nothing)
}

/// Returns for the end of each certain write the two writes of different values that began last among those that had ended by then.
fn newest(entries: &[Entry], values: &[Option<Datum>]) -> Vec<(u32, [Option<usize>; 2])> {
    let is_certain = |place: &usize| values[*place].is_some() && entries[*place].ended.is_some();
    let mut certain: Vec<usize> = (0..entries.len()).filter(is_certain).collect();
    certain.sort_by_key(|place| entries[*place].ended);
    let mut newest: [Option<usize>; 2] = [None, None];
    let mut all = Vec::with_capacity(certain.len());
    for place in certain {
        let begins_later =
            |other: Option<usize>| other.is_none_or(|other| entries[place].invoked > entries[other].invoked);
        let is_same = |other: Option<usize>| other.is_some_and(|other| values[place] == values[other]);
        newest = match newest {
            [one, two] if is_same(one) => [if begins_later(one) { Some(place) } else { one }, two],
            [one, _] if begins_later(one) => [Some(place), one],
            [one, two] if begins_later(two) => [one, Some(place)],
            unchanged => unchanged,
        };
        all.push((end(&entries[place]), newest));
    }
    all
}
