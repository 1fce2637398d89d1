//! Version vectors: sets of writes without gaps for each server.

use pessimist_node::{NodeId, SortedMap, node_value};

node_value! {
    /// The identity of one write.
    #[derive(Copy)]
    pub struct Dot {
        pub server: NodeId,
        /// Its number among that server's writes, from 1.
        pub number: u64,
    }

    /// A set of writes: for each server, all writes up to a number.
    #[derive(Default)]
    #[serde(transparent)]
    pub struct VersionVector {
        /// Servers without writes have no entry, so that equal sets are equal vectors.
        counts: SortedMap<NodeId, u64>,
    }
}

impl VersionVector {
    /// Returns the number of a server's writes in the set.
    pub fn count(&self, server: NodeId) -> u64 {
        self.counts.get(&server).copied().unwrap_or_default()
    }

    /// Returns the number of all writes in the set. It is larger in each set that has these writes and others.
    pub fn sum(&self) -> u64 {
        self.counts.values().sum()
    }

    pub fn contains(&self, dot: Dot) -> bool {
        dot.number <= self.count(dot.server)
    }

    /// Adds a server's next write, and returns its dot.
    pub fn increment(&mut self, server: NodeId) -> Dot {
        let number = self.counts.entry(server).or_default();
        *number += 1;
        Dot { server, number: *number }
    }

    /// Adds a write, and all earlier writes of the same server.
    pub fn add(&mut self, dot: Dot) {
        let count = self.counts.entry(dot.server).or_default();
        *count = (*count).max(dot.number);
    }

    /// Adds all writes of another set.
    pub fn join(&mut self, other: &VersionVector) {
        other.counts.iter().for_each(|(&server, &number)| self.add(Dot { server, number }));
    }

    /// Keeps only the writes that are also in another set.
    pub fn meet(&mut self, other: &VersionVector) {
        self.counts.iter_mut().for_each(|(server, count)| *count = (*count).min(other.count(*server)));
        self.counts.retain(|_, count| *count > 0);
    }

    /// Returns whether this set contains all writes of another set, so that it is equal or newer.
    pub fn descends(&self, other: &VersionVector) -> bool {
        other.counts.iter().all(|(&server, &count)| self.count(server) >= count)
    }

    /// Iterates over the writes of this set that another set lacks.
    pub fn beyond<'a>(&'a self, other: &'a VersionVector) -> impl Iterator<Item = Dot> + 'a {
        let missing = move |(&server, &count): (&NodeId, &u64)| {
            (other.count(server) + 1..=count).map(move |number| Dot { server, number })
        };
        self.counts.iter().flat_map(missing)
    }

    /// Iterates over the last write of each server.
    pub fn latest(&self) -> impl Iterator<Item = Dot> + '_ {
        self.counts.iter().map(|(&server, &number)| Dot { server, number })
    }

    pub fn len(&self) -> u64 {
        self.counts.values().sum()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns whether each set has a write that the other lacks.
    pub fn is_concurrent_with(&self, other: &VersionVector) -> bool {
        !self.descends(other) && !other.descends(self)
    }
}
