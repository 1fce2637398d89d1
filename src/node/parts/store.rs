//! A key-value store that many protocols use.

use super::words;
use crate::{Datum, Fact, Key, Log, Op, Outcome, SortedMap};
use serde::{Serialize, Serializer};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub struct Store(BTreeMap<Key, Held>);

/// The value of a key. A list is a [`Log`], so that the cost of an append does not depend on the length of the list.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Held {
    One(Datum),
    List(Log<Datum>),
}

impl Held {
    fn datum(&self) -> Datum {
        match self {
            Held::One(datum) => datum.clone(),
            Held::List(items) => Datum::List(items.iter().cloned().collect()),
        }
    }
}

/// Serializes the value like the [`Datum`] that it represents.
impl Serialize for Held {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Held::One(datum) => datum.serialize(serializer),
            Held::List(items) => serializer.serialize_newtype_variant("Datum", 3, "List", items),
        }
    }
}

/// The outcome of an operation that succeeds and returns no value.
pub const DONE: Outcome = Outcome::Ok(Datum::Absent);

impl Store {
    pub fn get(&self, key: &Key) -> Datum {
        self.0.get(key).map(Held::datum).unwrap_or_default()
    }

    /// Stores a value. Storing `Absent` deletes the key.
    pub fn put(&mut self, key: &Key, value: Datum) -> Outcome {
        match value {
            Datum::Absent => self.0.remove(key),
            Datum::List(items) => self.0.insert(key.clone(), Held::List(items.iter().cloned().collect())),
            value => self.0.insert(key.clone(), Held::One(value)),
        };
        DONE
    }

    /// Returns the fact that records the current value of a key.
    pub fn stored(&self, key: &Key) -> Fact {
        let value = Some(self.get(key)).filter(|value| *value != Datum::Absent);
        Fact::Stored { key: key.clone(), values: value.into_iter().collect() }
    }

    /// Executes an operation, and returns the key whose new value the node should record. Lists are not recorded,
    /// because they grow without limit and each append would record all earlier elements again.
    pub fn execute_declared(&mut self, op: &Op) -> (Outcome, Option<Key>) {
        let key = op.key().filter(|key| !op.is_read() && !self.holds_list(key));
        let outcome = self.execute(op);
        (outcome, key.filter(|key| !self.holds_list(key)).cloned())
    }

    /// Returns the keys whose values differ between two stores, except for keys that hold a list in either store.
    pub fn differing(&self, other: &Store) -> BTreeSet<Key> {
        let differs = |key: &&Key| self.0.get(*key) != other.0.get(*key);
        let keys = self.0.keys().chain(other.0.keys()).filter(differs);
        keys.filter(|key| !self.holds_list(key) && !other.holds_list(key)).cloned().collect()
    }

    /// Undoes the last operations, if each has appended to a list that had items before. Otherwise changes nothing, and returns false.
    pub fn undo_appends<'a>(&mut self, ops: impl Iterator<Item = &'a Op>) -> bool {
        let mut counts: SortedMap<&Key, usize> = SortedMap::new();
        for op in ops {
            let Op::Append(key, _) = op else { return false };
            *counts.entry(key).or_default() += 1;
        }

        let mut earlier = self.clone();
        for (key, count) in counts {
            match earlier.0.get_mut(key) {
                Some(Held::List(items)) if items.len() > count => items.truncate(items.len() - count),
                _ => return false,
            }
        }
        *self = earlier;
        true
    }

    fn holds_list(&self, key: &Key) -> bool {
        matches!(self.0.get(key), Some(Held::List(_)))
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Key, Datum)> {
        self.0.iter().map(|(key, held)| (key, held.datum()))
    }

    pub fn keys(&self) -> impl ExactSizeIterator<Item = &Key> + Clone {
        self.0.keys()
    }

    /// Removes the keys from this one on, and returns them with their values.
    pub fn split_off(&mut self, first: &Key) -> Store {
        Store(self.0.split_off(first))
    }

    /// Returns a short description of the contents: `x=1 y=[.. 7 8 9], 4 more`.
    pub fn in_short(&self) -> String {
        words::held(self.0.iter().map(|(key, held)| match held {
            Held::One(datum) => format!("{key}={datum}"),
            Held::List(items) => format!("{key}=[{}]", words::last_few(items.len(), |first| items.iter_from(first))),
        }))
    }

    pub fn understands(op: &Op) -> bool {
        matches!(op, Op::Get(_) | Op::Put(..) | Op::Append(..) | Op::Cas { .. } | Op::Delete(_) | Op::Take(_))
    }

    /// Executes an operation. An operation that is impossible changes nothing and fails.
    pub fn execute(&mut self, op: &Op) -> Outcome {
        match op {
            Op::Get(key) => Outcome::Ok(self.get(key)),
            Op::Put(key, value) => self.put(key, value.clone()),
            Op::Delete(key) => self.put(key, Datum::Absent),
            Op::Cas { key, expected, new } if self.get(key) == *expected => self.put(key, new.clone()),
            Op::Append(key, value) => match self.0.entry(key.clone()).or_insert_with(|| Held::List(Log::new())) {
                Held::List(items) => {
                    items.push(value.clone());
                    DONE
                }
                Held::One(_) => Outcome::Failed,
            },
            Op::Take(key) => match self.get(key) {
                Datum::List(items) => {
                    let rest = if items.len() > 1 { Datum::List(items[1..].into()) } else { Datum::Absent };
                    self.put(key, rest);
                    Outcome::Ok(items.first().cloned().unwrap_or_default())
                }
                Datum::Absent => DONE,
                Datum::Int(_) | Datum::Text(_) => Outcome::Failed,
            },
            Op::Cas { .. } | Op::Acquire(_) | Op::Release(_) | Op::Broadcast(_) | Op::Do(..) => Outcome::Failed,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn undone_appends_leave_the_store_that_was_there_before() {
        let append = |key: &str| Op::Append(key.into(), Datum::Int(1));
        let put = Op::Put("b".into(), Datum::Int(4));
        let ops = [append("a"), append("b"), append("a"), append("b"), put, append("b"), append("a")];
        let after = |count: usize| {
            let mut store = Store::default();
            ops[..count].iter().for_each(|op| _ = store.execute(op));
            store
        };

        let mut undone = Vec::new();
        for end in 1..=ops.len() {
            for start in 0..end {
                let mut store = after(end);
                let is_undone = store.undo_appends(ops[start..end].iter());
                assert_eq!(store, after(if is_undone { start } else { end }));
                undone.extend(is_undone.then_some(start..end));
            }
        }
        assert_eq!(undone, [2..3, 2..4, 3..4, 6..7]);
    }
}
