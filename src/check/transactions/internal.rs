//! Contradictions within one transaction: it must see its own writes, and read the same value again.

use super::{Anomaly, Outcome, Step, Transaction};
use pessimist_node::{Datum, Key};
use std::collections::BTreeMap;

/// The state of a key, as far as the transaction knows it.
#[derive(Default)]
struct Known<'a> {
    /// The value that it read or wrote last.
    value: Option<&'a Datum>,
    /// The elements that it has appended since.
    appended: Vec<&'a Datum>,
}

/// Returns the first contradiction within a transaction.
pub fn contradiction((reader, transaction): (usize, &Transaction)) -> Option<Anomaly> {
    if transaction.outcome != Outcome::Committed {
        return None;
    }
    let mut keys: BTreeMap<&Key, Known> = BTreeMap::new();
    for step in &transaction.steps {
        match step {
            Step::Write(key, value) => drop(keys.insert(key, Known { value: Some(value), appended: vec![] })),
            Step::Append(key, value) => keys.entry(key).or_default().appended.push(value),
            Step::Read(key, found) => {
                let known = keys.entry(key).or_default();
                if !known.fits(found) {
                    let (key, expected, found) = (key.clone(), known.expected(), found.clone());
                    return Some(Anomaly::Internal { reader, key, expected, found });
                }
                *known = Known { value: Some(found), appended: vec![] };
            }
        }
    }
    None
}

/// Returns the elements of a list; none for other values.
pub fn items(value: &Datum) -> &[Datum] {
    match value {
        Datum::List(items) => items,
        _ => &[],
    }
}

impl Known<'_> {
    fn fits(&self, found: &Datum) -> bool {
        let is_empty = |value: &Datum| matches!(value, Datum::Absent) || *value == Datum::List([].into());
        match self.value {
            Some(value) if self.appended.is_empty() => value == found || is_empty(value) && is_empty(found),
            None if self.appended.is_empty() => true,
            value => {
                let found = items(found);
                let Some(length) = found.len().checked_sub(self.appended.len()) else { return false };
                let (before, end) = found.split_at(length);
                value.is_none_or(|value| items(value) == before) && end.iter().eq(self.appended.iter().copied())
            }
        }
    }

    /// Returns the value that a read should have had; of a list whose beginning is not known, the end.
    fn expected(&self) -> Datum {
        match self.value {
            Some(value) if self.appended.is_empty() => value.clone(),
            value => {
                let before = value.map_or(&[][..], items);
                Datum::List(before.iter().chain(self.appended.iter().copied()).cloned().collect())
            }
        }
    }
}
