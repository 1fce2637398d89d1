//! Registers: they hold one value, which is replaced as a whole.

use super::{AddWins, Merge};
use crate::versions::Dot;
use pessimist_node::{NodeId, SortedSet, node_value};
use serde::Serialize;

node_value! {
    /// A logical timestamp (Lamport, 1978). Nobody else has the same, and a change has a later one than all changes that its author knew.
    #[derive(Copy)]
    pub struct Time {
        /// A number that is larger than those of all changes that the author knew.
        pub number: u64,
        /// The author. It decides if two numbers are equal.
        pub node: NodeId,
    }
}

/// A register that keeps the value with the latest timestamp (Shapiro and others, 2011, section 3.2.1).
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct LastWriter<T>(Option<(Time, T)>);

impl<T> Default for LastWriter<T> {
    fn default() -> Self {
        LastWriter(None)
    }
}

impl<T> LastWriter<T> {
    /// Writes a value, and returns the difference.
    pub const fn write(time: Time, value: T) -> Self {
        LastWriter(Some((time, value)))
    }

    pub fn value(&self) -> Option<&T> {
        self.0.as_ref().map(|(_, value)| value)
    }
}

impl<T: Clone + Ord> Merge for LastWriter<T> {
    fn merge(&mut self, other: &Self) {
        if self.0 < other.0 {
            self.0.clone_from(&other.0);
        }
    }
}

/// A register that keeps the values of all concurrent writes, until a later write replaces them (section 3.2.2).
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct AllWriters<T: Ord>(AddWins<T>);

impl<T: Ord> Default for AllWriters<T> {
    fn default() -> Self {
        AllWriters(AddWins::default())
    }
}

impl<T: Ord + Clone> AllWriters<T> {
    /// Replaces all values that this copy has by another one, or by none. Returns the difference.
    pub fn write(&self, tag: Dot, value: Option<T>) -> Self {
        let mut difference = self.0.remove(tag, |_| true);
        difference.merge(&self.0.add(tag, value));
        AllWriters(difference)
    }

    pub fn values(&self) -> SortedSet<&T> {
        self.0.elements()
    }

    /// Drops the tombstones of old writes: see [`AddWins::forget`].
    pub fn forget(&mut self, is_old: impl Fn(Dot) -> bool) {
        self.0.forget(is_old);
    }
}

impl<T: Ord + Clone> Merge for AllWriters<T> {
    fn merge(&mut self, other: &Self) {
        self.0.merge(&other.0);
    }
}
