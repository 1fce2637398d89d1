//! Dotted version vectors, and siblings that use them.

use super::vector::{Dot, VersionVector};
use pessimist_node::{NodeId, SortedMap, Value, node_value};
use serde::Serialize;

node_value! {
    /// The clock of one write: its own dot, and the writes that its writer had seen.
    pub struct DottedVersionVector {
        /// The dot of the write itself.
        pub dot: Dot,
        /// All writes that its writer had seen. Any numbers between these and the dot belong to writes by others.
        pub past: VersionVector,
    }
}

impl DottedVersionVector {
    /// Returns whether the other's writer had seen this write. This takes one look-up, regardless of the length of the
    /// vectors.
    pub fn is_before(&self, other: &DottedVersionVector) -> bool {
        other.past.contains(self.dot)
    }

    /// Returns whether neither writer had seen the other's write.
    pub fn is_concurrent_with(&self, other: &DottedVersionVector) -> bool {
        self.dot != other.dot && !self.is_before(other) && !other.is_before(self)
    }
}

/// The siblings of a key: values that do not replace each other, each with its clock.
///
/// Servers always send everything that they hold for a key. So all clocks of a set together cover the writes without
/// gaps, and [`Siblings::join`] covers only writes that were seen.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Siblings<T> {
    versions: SortedMap<Dot, (VersionVector, T)>,
}

impl<T> Default for Siblings<T> {
    fn default() -> Self {
        Siblings { versions: SortedMap::new() }
    }
}

impl<T: Value> Siblings<T> {
    pub fn one(clock: DottedVersionVector, value: T) -> Self {
        Siblings { versions: SortedMap::from([(clock.dot, (clock.past, value))]) }
    }

    /// Returns the values, in the order of their dots.
    pub fn values(&self) -> impl ExactSizeIterator<Item = &T> {
        self.versions.values().map(|(_, value)| value)
    }

    /// Returns the clocks, in the order of their dots.
    pub fn clocks(&self) -> impl Iterator<Item = DottedVersionVector> {
        self.versions.iter().map(|(&dot, (past, _))| DottedVersionVector { dot, past: past.clone() })
    }

    /// *Join*: returns all writes that a client has seen once it has seen these values. The client receives this
    /// *context* with the values, and returns it with its next write.
    pub fn join(&self) -> VersionVector {
        let mut context = VersionVector::default();
        for (dot, (past, _)) in &self.versions {
            context.join(past);
            context.add(*dot);
        }
        context
    }

    /// *Sync*: merges the values of another server. Each side's value is dropped if the other side holds one that
    /// replaces it.
    pub fn sync(&mut self, other: &Siblings<T>) {
        let is_replaced = |dot: Dot, by: &Siblings<T>| by.versions.values().any(|(past, _)| past.contains(dot));
        let new = other.versions.iter().filter(|(dot, _)| !is_replaced(**dot, self));
        let new: Vec<(Dot, (VersionVector, T))> = new.map(|(dot, version)| (*dot, version.clone())).collect();
        self.versions.retain(|dot, _| !is_replaced(*dot, other));
        self.versions.extend(new);
    }

    /// *Discard*: drops the values that a context covers.
    pub fn discard(&mut self, context: &VersionVector) {
        self.versions.retain(|dot, _| !context.contains(*dot));
    }

    /// *Event*: adds a client's value under the server's next dot. `context` covers what the client had seen, and
    /// `known` everything that the server has ever held for the key.
    pub fn event(&mut self, known: &VersionVector, context: &VersionVector, server: NodeId, value: T) {
        let dot = Dot { server, number: known.count(server).max(context.count(server)) + 1 };
        self.versions.insert(dot, (context.clone(), value));
    }

    /// *Update*: stores a client's write at this server. It replaces the values that the client had seen; the others
    /// become its siblings.
    pub fn update(&mut self, context: &VersionVector, server: NodeId, value: T) {
        let known = self.join();
        self.discard(context);
        self.event(&known, context, server, value);
    }
}
