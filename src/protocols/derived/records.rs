//! Numbered changes: the log of a database, or the events in its outbox.

use pessimist_node::{Datum, Key, Op, SortedMap};
use serde::ser::SerializeStruct;
use serde::{Serialize, Serializer};

/// Changes with numbers from 0. Some may be gone; the others keep their numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Records {
    next: u64,
    kept: SortedMap<u64, Op>,
}

impl Records {
    pub fn add(&mut self, op: Op) {
        self.kept.insert(self.next, op);
        self.next += 1;
    }

    pub fn remove(&mut self, number: u64) {
        self.kept.remove(&number);
    }

    /// Returns the number of the next record.
    pub fn next(&self) -> u64 {
        self.next
    }

    /// Returns how many records are left.
    pub fn count(&self) -> usize {
        self.kept.len()
    }

    pub fn has(&self, number: u64) -> bool {
        self.kept.contains_key(&number)
    }

    /// Returns the first record from a number on.
    pub fn first_from(&self, number: u64) -> Option<(u64, &Op)> {
        self.kept.range(number..).next().map(|(number, op)| (*number, op))
    }

    /// Returns the number of the first record about a key.
    pub fn of_key(&self, key: Option<&Key>) -> Option<u64> {
        self.kept.iter().find(|(_, op)| op.key() == key).map(|(number, _)| *number)
    }

    /// Iterates over the numbers of the deletions.
    pub fn tombstones(&self) -> impl Iterator<Item = u64> {
        self.kept.iter().filter(|(_, op)| is_deletion(op)).map(|(number, _)| *number)
    }
}

pub fn is_deletion(op: &Op) -> bool {
    matches!(op, Op::Delete(_) | Op::Put(_, Datum::Absent))
}

/// Serializes records without gaps as a list.
impl Serialize for Records {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.kept.len() as u64 == self.next {
            return serializer.collect_seq(self.kept.values());
        }
        let mut fields = serializer.serialize_struct("Records", 2)?;
        fields.serialize_field("next", &self.next)?;
        fields.serialize_field("kept", &self.kept)?;
        fields.end()
    }
}
