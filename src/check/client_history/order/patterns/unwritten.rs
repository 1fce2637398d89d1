//! Values that nobody wrote. A call that found one has no place in any order, however many other calls there are.

use super::{First, PatternResult, end};
use crate::client_history::order::entries::{Entry, Keyed};
use crate::client_history::order::minimize::{found, stored};
use crate::client_history::order::models::Model;
use pessimist_node::{Datum, Op};
use std::collections::{BTreeMap, BTreeSet};

/// Looks for a call that found a value which nobody had begun to write when it ended.
pub fn unwritten(keyed: &Keyed) -> PatternResult {
    let written = Written::of(keyed);
    let mut first = First::default();
    for (place, entry) in keyed.entries.iter().enumerate().filter(|(_, entry)| entry.is_certain()) {
        if found(keyed.model, entry).is_some_and(|value| !written.can_be(&value, end(entry))) {
            first.add(&keyed.entries, vec![place]);
        }
    }
    first.told(PatternResult::Nothing)
}

/// The values that calls of a key wrote, each with the position at which the first of these calls began.
#[derive(Default)]
struct Written {
    whole: BTreeMap<Datum, u32>,
    /// The values that were appended, and the elements of lists that were stored.
    parts: BTreeMap<Datum, u32>,
    /// If texts are appended to a text: the lengths of these texts.
    lengths: BTreeSet<usize>,
    /// Whether a value can consist of several written ones.
    has_parts: bool,
    is_set: bool,
}

impl Written {
    fn of(keyed: &Keyed) -> Self {
        let has_parts = keyed.entries.iter().any(|entry| matches!(entry.op, Op::Append(..) | Op::Take(_)));
        let mut written = Written { has_parts, is_set: keyed.model == Model::Set, ..Written::default() };
        // The entries are sorted by their beginnings, so the first position of a value is the smallest.
        for Entry { op, invoked, .. } in &keyed.entries {
            if let Op::Append(_, value) = op {
                written.parts.entry(value.clone()).or_insert(*invoked);
                if let (Model::Text, Datum::Text(text)) = (keyed.model, value) {
                    written.lengths.insert(text.len());
                }
            } else if let Some(value) = stored(keyed.model, op) {
                if let Datum::List(items) = &value {
                    items.iter().for_each(|item| _ = written.parts.entry(item.clone()).or_insert(*invoked));
                }
                written.whole.entry(value).or_insert(*invoked);
            }
        }
        written
    }

    /// Returns whether a key can have had this value before a position, as far as single values show. An appended text must be at the
    /// end of the value, and each element of a list must have been written.
    fn can_be(&self, value: &Datum, before: u32) -> bool {
        let begun = |of: &BTreeMap<Datum, u32>, value: &Datum| of.get(value).is_some_and(|begin| *begin < before);
        if *value == Datum::Absent || begun(&self.whole, value) {
            return true;
        }
        match value {
            _ if !self.has_parts => false,
            Datum::List(items) => {
                let is_doubled = self.is_set && items.windows(2).any(|pair| pair[0] == pair[1]);
                !is_doubled && items.iter().all(|item| begun(&self.parts, item))
            }
            Datum::Text(text) if !self.lengths.is_empty() => self.lengths.iter().any(|length| {
                let from = text.len().checked_sub(*length);
                let tail = from.and_then(|from| text.get(from..));
                tail.is_some_and(|tail| begun(&self.parts, &Datum::Text(tail.into())))
            }),
            _ => begun(&self.parts, value),
        }
    }
}
