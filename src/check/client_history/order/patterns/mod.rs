//! Known patterns of conflict, found without a search.
//!
//! If every value is added only once, each conflict involves a few calls in one of a few patterns. Looking for these takes one
//! pass over the calls, however many orders there are.
//!
//! - [`queue`] knows the patterns of queues, with order or without.
//! - [`set`] knows those of sets.
//! - [`lock`] knows only the most common ones of locks, and leaves the rest to the search.
//! - [`impossible`] looks for single values that a call cannot have found, in a key of any type: nobody wrote them, or they had been
//!   overwritten.

mod lock;
mod overwritten;
mod queue;
mod set;
mod unwritten;

use overwritten::overwritten;
use unwritten::unwritten;

use super::entries::{Entry, Keyed};
use super::models::Model;
use pessimist_node::{Datum, Op};
use std::collections::BTreeMap;

/// The result of looking for patterns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PatternResult {
    /// There is an order.
    Order,
    /// There is no order for these entries, and so none for the whole history.
    Conflict {
        /// The indexes of the entries, in the order in which they began.
        entries: Vec<usize>,
        /// The position at which the last of them ends.
        stuck: u32,
    },
    /// No answer: a search is necessary.
    Nothing,
}

/// Looks for known patterns in a key's history.
pub fn known(keyed: &Keyed) -> PatternResult {
    let is_queue = |entry: &Entry| matches!(entry.op, Op::Append(..) | Op::Take(_));
    let is_set = |entry: &Entry| matches!(entry.op, Op::Append(..) | Op::Get(_));
    let is_lock = |entry: &Entry| matches!(entry.op, Op::Acquire(_) | Op::Release(_));
    let entries = &keyed.entries;
    match keyed.model {
        Model::Store | Model::Bag if entries.iter().all(is_queue) => {
            added_once(entries).map_or(PatternResult::Nothing, |added| queue::known(entries, &added, keyed.model))
        }
        Model::Set if entries.iter().all(is_set) => {
            added_once(entries).map_or(PatternResult::Nothing, |added| set::known(entries, &added))
        }
        Model::Lock | Model::Mutex if entries.iter().all(is_lock) => lock::known(entries, keyed.model),
        _ => PatternResult::Nothing,
    }
}

/// Looks for a value that a call cannot have found, however many other calls there are. Never returns [`PatternResult::Order`].
pub fn impossible(keyed: &Keyed) -> PatternResult {
    match (unwritten(keyed), overwritten(keyed)) {
        (PatternResult::Conflict { stuck, .. }, PatternResult::Conflict { entries, stuck: earlier })
            if earlier < stuck =>
        {
            PatternResult::Conflict { entries, stuck: earlier }
        }
        (PatternResult::Nothing, other) => other,
        (found, _) => found,
    }
}

/// Returns the entry that added each value; `None` if a value was added twice.
fn added_once(entries: &[Entry]) -> Option<BTreeMap<&Datum, usize>> {
    let mut added = BTreeMap::new();
    for (place, entry) in entries.iter().enumerate() {
        if let Op::Append(_, value) = &entry.op
            && (*value == Datum::Absent || added.insert(value, place).is_some())
        {
            return None;
        }
    }
    Some(added)
}

/// Returns the position at which an entry ends; the largest number if it has no end.
fn end(entry: &Entry) -> u32 {
    entry.ended.unwrap_or(u32::MAX)
}

/// The conflict that ends first, so far.
#[derive(Default)]
struct First(Option<(u32, Vec<usize>)>);

impl First {
    fn add(&mut self, entries: &[Entry], mut places: Vec<usize>) {
        places.sort_unstable();
        places.dedup();
        let stuck = places.iter().filter_map(|place| entries[*place].ended).max().unwrap_or_default();
        if self.0.as_ref().is_none_or(|(first, fewest)| (stuck, places.len()) < (*first, fewest.len())) {
            self.0 = Some((stuck, places));
        }
    }

    fn told(self, otherwise: PatternResult) -> PatternResult {
        self.0.map_or(otherwise, |(stuck, entries)| PatternResult::Conflict { entries, stuck })
    }
}
