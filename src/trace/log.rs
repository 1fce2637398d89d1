//! A node's log, reconstructed from its facts. Only this module knows how each fact changes a log.
//!
//! [`Places`] implements the rules of a log's shape and is generic over the stored part of an entry: the checks store digests, in
//! runs of any length, and [`NodeLog`] stores the data that stories, explanations and the debugger show.
//!
//! - An entry at an index that is taken drops the entry there and all after it (Raft, Figure 2, AppendEntries, rule 3).
//! - An entry after a gap means that the entries before it are unknown.
//! - A snapshot from another node keeps the entries after it only if the log held the entry at its end (Raft, Figure 13, rules 6
//!   and 7).
//! - A boot forgets the log in memory. The facts after it describe the log on the disk.

use pessimist_node::{EventId, Fact, Log, OperationId};
use serde::Serialize;

/// The stored part of a log entry.
pub trait Entry: Clone {
    /// Returns the term in which a leader created it.
    fn term(&self) -> u64;

    /// Creates an entry of which only the term is known.
    fn of_term(term: u64) -> Self;
}

/// Consecutive entries of a log after a base index. Of the entries up to the base, only the one at the base can be known.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Places<E: Clone> {
    base: u64,
    below: E,
    entries: Log<E>,
}

/// The relation of an index to the end of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Room {
    /// The index directly after the last entry.
    Next,
    /// An index that has an entry already.
    Taken,
    /// An index further behind the end: the entries between are unknown.
    AfterGap,
}

impl<E: Entry> Places<E> {
    /// Creates a log that ends at a base index, of which only the entry there is known.
    pub fn after(base: u64, below: E) -> Self {
        Places { base, below, entries: Log::new() }
    }

    /// Returns the last index up to which entries are not stored.
    pub fn base(&self) -> u64 {
        self.base
    }

    /// Returns the last index of the log; 0 if it is empty.
    pub fn last(&self) -> u64 {
        self.base + self.entries.len() as u64
    }

    /// Returns the entry at an index, including the one at the base.
    pub fn get(&self, index: u64) -> Option<&E> {
        match index.checked_sub(self.base)? {
            0 => Some(&self.below),
            offset => self.entries.get(offset as usize - 1),
        }
    }

    pub fn end(&self) -> &E {
        self.entries.last().unwrap_or(&self.below)
    }

    pub fn set_end(&mut self, entry: E) {
        match self.entries.len().checked_sub(1) {
            None => self.below = entry,
            Some(last) => self.entries.set(last, entry),
        }
    }

    /// Returns the entries from an index on, with their indexes, without the one at the base.
    pub fn iter_from(&self, index: u64) -> impl Iterator<Item = (u64, &E)> {
        let start = index.saturating_sub(self.base + 1);
        (self.base + 1 + start..).zip(self.entries.iter_from(start as usize))
    }

    /// Returns the relation of an index to the end of the log.
    pub fn room(&self, index: u64) -> Room {
        match index.cmp(&(self.last() + 1)) {
            std::cmp::Ordering::Less => Room::Taken,
            std::cmp::Ordering::Equal => Room::Next,
            std::cmp::Ordering::Greater => Room::AfterGap,
        }
    }

    /// Changes the log so that this index is the next free one.
    pub fn make_room(&mut self, index: u64) {
        match self.room(index) {
            Room::Next => {}
            Room::Taken => self.truncate(index),
            Room::AfterGap => *self = Places::after(index - 1, E::of_term(0)),
        }
    }

    pub fn push(&mut self, entry: E) {
        self.entries.push(entry);
    }

    pub fn truncate(&mut self, index: u64) {
        match index.checked_sub(self.base + 1) {
            Some(kept) => self.entries.truncate(usize::try_from(kept).unwrap_or(usize::MAX)),
            None => *self = Places::after(index.saturating_sub(1), E::of_term(0)),
        }
    }

    /// Returns whether the log holds the last entry of a snapshot, so that the entries after the snapshot stay.
    pub fn goes_beyond(&self, index: u64, term: u64) -> bool {
        index > 0 && self.get(index).is_some_and(|entry| entry.term() == term)
    }
}

/// An entry as its fact describes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Logged {
    /// The term in which a leader created it.
    pub term: u64,
    pub digest: u64,
    /// The client's operation within it.
    pub operation: Option<OperationId>,
    /// The event that put it into this log.
    pub since: EventId,
}

impl Entry for Logged {
    fn term(&self) -> u64 {
        self.term
    }

    fn of_term(term: u64) -> Self {
        Logged { term, digest: 0, operation: None, since: EventId(0) }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeLog {
    entries: Places<Logged>,
    /// The last index that a snapshot covers, and the event that created or installed it.
    snapshot: Option<(u64, EventId)>,
    committed: u64,
}

impl Default for NodeLog {
    fn default() -> Self {
        NodeLog { entries: Places::after(0, Logged::of_term(0)), snapshot: None, committed: 0 }
    }
}

impl NodeLog {
    /// Applies a fact to the log. Returns the entries that this drops, with their indexes.
    pub fn take(&mut self, at: EventId, fact: &Fact) -> Vec<(u64, Logged)> {
        match *fact {
            Fact::Appended { index, term, entry, operation } | Fact::Restored { index, term, entry, operation } => {
                let dropped = self.from(index).collect();
                self.entries.make_room(index);
                self.entries.push(Logged { term, digest: entry, operation, since: at });
                dropped
            }
            Fact::Truncated { index } if index <= self.last() => {
                let dropped = self.from(index).collect();
                self.entries.truncate(index);
                dropped
            }
            Fact::Compacted { index, .. } => {
                self.snapshot = Some((index, at));
                Vec::new()
            }
            Fact::Installed { index, term } => {
                self.snapshot = Some((index, at));
                if self.entries.goes_beyond(index, term) {
                    return Vec::new();
                }
                let dropped = self.from(0).collect();
                self.entries = Places::after(index, Logged { since: at, ..Logged::of_term(term) });
                dropped
            }
            // The disk holds more than the facts declared: a snapshot, or undeclared entries.
            Fact::Recovered { index, .. } if index > self.last() => {
                self.entries = Places::after(index, Logged { since: at, ..Logged::of_term(0) });
                Vec::new()
            }
            Fact::Committed { index, .. } => {
                self.committed = self.committed.max(index);
                Vec::new()
            }
            _ => Vec::new(),
        }
    }

    /// Returns the last index of the log or its snapshot; 0 if there is neither.
    pub fn last(&self) -> u64 {
        self.entries.last()
    }

    /// Returns the term of the last entry; 0 if it is not known.
    pub fn last_term(&self) -> u64 {
        self.entries.end().term
    }

    /// Returns the last index that a snapshot covers; 0 if there is none.
    pub fn snapshot(&self) -> u64 {
        self.snapshot.map_or(0, |(index, _)| index)
    }

    /// Returns the last index that the node knows to be committed.
    pub fn committed(&self) -> u64 {
        self.committed
    }

    /// Returns the entry at an index, if it is known.
    pub fn get(&self, index: u64) -> Option<&Logged> {
        self.entries.get(index).filter(|_| index > self.entries.base())
    }

    /// Returns the known entries from an index on, with their indexes.
    pub fn from(&self, index: u64) -> impl Iterator<Item = (u64, Logged)> + '_ {
        self.entries.iter_from(index).map(|(index, entry)| (index, *entry))
    }

    /// Returns whether the entry at an index contains an operation; `None` if that entry is not known.
    pub fn holds(&self, index: u64, operation: OperationId) -> Option<bool> {
        (index > self.entries.base()).then(|| self.get(index).is_some_and(|entry| entry.operation == Some(operation)))
    }

    /// Returns the event since which the log or its snapshot holds an index.
    pub fn since(&self, index: u64) -> Option<EventId> {
        let covered = self.snapshot.filter(|(last, _)| *last >= index).map(|(_, event)| event);
        let below = || self.entries.get(self.entries.base()).filter(|_| index <= self.entries.base());
        self.get(index).map(|entry| entry.since).or(covered).or_else(|| below().map(|entry| entry.since))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn appended(index: u64, term: u64) -> Fact {
        Fact::Appended { index, term, entry: term * 100 + index, operation: None }
    }

    fn terms(log: &NodeLog) -> Vec<(u64, u64)> {
        log.from(0).map(|(index, entry)| (index, entry.term)).collect()
    }

    fn after(facts: &[Fact]) -> NodeLog {
        let mut log = NodeLog::default();
        for (event, fact) in facts.iter().enumerate() {
            log.take(EventId(event as u32), fact);
        }
        log
    }

    #[test]
    fn each_fact_changes_the_log_as_specified() {
        let grown = [appended(1, 1), appended(2, 1), appended(3, 2), Fact::Committed { index: 2, term: 2 }];
        assert_eq!((terms(&after(&grown)), after(&grown).committed()), (vec![(1, 1), (2, 1), (3, 2)], 2));
        for (change, expected, last) in [
            (appended(4, 2), vec![(1, 1), (2, 1), (3, 2), (4, 2)], 4),
            (Fact::Truncated { index: 3 }, vec![(1, 1), (2, 1)], 2),
            // No fact declares that entries were dropped: the new entry implies it.
            (appended(2, 3), vec![(1, 1), (2, 3)], 2),
            (appended(9, 3), vec![(9, 3)], 9),
            (Fact::Compacted { index: 2, term: 1 }, vec![(1, 1), (2, 1), (3, 2)], 3),
            // The log holds the last entry of the snapshot, so the entries after it stay.
            (Fact::Installed { index: 2, term: 1 }, vec![(1, 1), (2, 1), (3, 2)], 3),
            (Fact::Installed { index: 2, term: 2 }, vec![], 2),
            (Fact::Installed { index: 9, term: 2 }, vec![], 9),
            (Fact::Recovered { index: 5, term: 2 }, vec![], 5),
        ] {
            let log = after(&[&grown[..], std::slice::from_ref(&change)].concat());
            assert_eq!((terms(&log), log.last()), (expected, last), "{change:?}");
        }
    }

    #[test]
    fn entries_in_a_snapshot_are_held_since_its_installation() {
        let log = after(&[Fact::Installed { index: 5, term: 2 }, appended(6, 3)]);
        assert_eq!(
            [0, 5, 6, 7].map(|index| log.since(index)),
            [Some(EventId(0)), Some(EventId(0)), Some(EventId(1)), None]
        );
        assert_eq!((log.last_term(), log.snapshot()), (3, 5));
        assert_eq!((log.holds(5, OperationId(1)), log.holds(6, OperationId(1))), (None, Some(false)));
    }
}
