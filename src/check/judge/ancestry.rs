//! Which values of one key the writer of each value had seen, directly or through other writers.
//!
//! Only the direct links are stored, because all ancestors of all writes would grow with the square of a run.

use pessimist_node::Datum;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, Default)]
pub struct Ancestry {
    /// The writes, in the order in which their writers have declared them.
    writes: Vec<Write>,
    /// For each value, the index of its last write. Several writes can have one value.
    last_writes: BTreeMap<Datum, usize>,
    /// For each value, the index of the first write whose writer had seen it.
    first_seen: BTreeMap<Datum, usize>,
}

#[derive(Clone, Debug)]
struct Write {
    seen: Vec<Datum>,
    /// The indexes of the writes of these values, and of the previous write of its own value.
    parents: Vec<usize>,
}

impl Ancestry {
    pub fn add(&mut self, value: Datum, seen: &[Datum]) {
        let index = self.writes.len();
        let parents = seen.iter().chain([&value]).filter_map(|it| self.last_writes.get(it).copied()).collect();
        for earlier in seen {
            self.first_seen.entry(earlier.clone()).or_insert(index);
        }
        self.writes.push(Write { seen: seen.to_vec(), parents });
        self.last_writes.insert(value, index);
    }

    pub fn has_write_of(&self, value: &Datum) -> bool {
        self.last_writes.contains_key(value)
    }

    pub fn has_seen(&self, later: &Datum, earlier: &Datum) -> bool {
        self.first_seen.get(earlier).is_some_and(|first| self.seen_since(*first, [later]).contains(earlier))
    }

    /// Returns all that the writers of these values had seen.
    pub fn seen_by<'a>(&self, values: impl IntoIterator<Item = &'a Datum>) -> BTreeSet<&Datum> {
        self.seen_since(0, values)
    }

    /// Like [`Ancestry::seen_by`], but follows no write before the one with the index `first`.
    fn seen_since<'a>(&self, first: usize, values: impl IntoIterator<Item = &'a Datum>) -> BTreeSet<&Datum> {
        let mut open: BTreeSet<usize> =
            values.into_iter().filter_map(|it| self.last_writes.get(it)).copied().collect();
        let mut seen = BTreeSet::new();

        // A write comes after its parents, so going backwards visits each write once.
        while let Some(index) = open.pop_last().filter(|index| *index >= first) {
            seen.extend(&self.writes[index].seen);
            open.extend(&self.writes[index].parents);
        }
        seen
    }
}
