//! The copies that nodes have of shared data: the changes that they contain, and their content. *StrongConvergence* compares them, in runs
//! and in searches.

use pessimist_node::{Datum, Key, NodeId, SortedMap, SortedSet};
use serde::Serialize;

/// The copies of all running nodes. `V` stands for the values of one key.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Copies<V>(SortedMap<NodeId, Replica<V>>);

/// The copy of one node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Replica<V> {
    changes: SortedSet<u64>,
    /// The keys that have values. `None` until the node declares what it stores.
    content: Option<SortedMap<Key, V>>,
}

impl<V> Default for Replica<V> {
    fn default() -> Self {
        Replica { changes: SortedSet::new(), content: None }
    }
}

impl<V> Default for Copies<V> {
    fn default() -> Self {
        Copies(SortedMap::new())
    }
}

impl<V: PartialEq> Copies<V> {
    /// Forgets a copy, because its node crashes or boots. A node that boots declares again what is on its disk.
    pub fn forget(&mut self, node: NodeId) {
        self.0.remove(&node);
    }

    /// Records that a node has a change, whether it shows it or not.
    pub fn add(&mut self, node: NodeId, change: u64) {
        self.0.entry(node).or_default().changes.insert(change);
    }

    /// Records the values that a node stores for a key from now on, or `None` if it stores nothing.
    pub fn store(&mut self, node: NodeId, key: &Key, values: Option<V>) {
        let content = self.0.entry(node).or_default().content.get_or_insert_default();
        match values {
            Some(values) => content.insert(key.clone(), values),
            None => content.remove(key),
        };
    }

    /// Iterates over the other nodes that have the same changes as this one, each with whether its content is also the same. A copy without
    /// any change, or whose node declares no content, is not compared.
    pub fn same_changes(&self, node: NodeId) -> impl Iterator<Item = (NodeId, bool)> {
        let is_known = |copy: &&Replica<V>| copy.content.is_some() && !copy.changes.is_empty();
        let own = self.0.get(&node).filter(is_known);
        own.into_iter().flat_map(move |own| {
            let others = self.0.iter().filter(move |(other, copy)| **other != node && is_known(copy));
            let same = others.filter(move |(_, copy)| copy.changes == own.changes);
            same.map(move |(other, copy)| (*other, copy.content == own.content))
        })
    }

    /// Returns the number of changes that a node has.
    pub fn count(&self, node: NodeId) -> usize {
        self.0.get(&node).map_or(0, |copy| copy.changes.len())
    }

    /// Returns the first key for which two nodes store different values, with these values.
    pub fn difference(&self, one: NodeId, other: NodeId) -> Option<(&Key, [Option<&V>; 2])> {
        let [one, other] = [one, other].map(|node| self.0.get(&node).and_then(|copy| copy.content.as_ref()));
        let keys: SortedSet<&Key> = [one, other].into_iter().flatten().flat_map(SortedMap::keys).collect();
        let values = |key: &Key| [one, other].map(|content| content.and_then(|content| content.get(key)));
        keys.into_iter().map(|key| (key, values(key))).find(|(_, [one, other])| one != other)
    }
}

/// Returns the values of a key as a set, or `None` if there is no value. An empty list is no value either.
pub fn as_set(values: &[Datum]) -> Option<SortedSet<&Datum>> {
    let is_value =
        |value: &&Datum| !matches!(value, Datum::Absent) && !matches!(value, Datum::List(items) if items.is_empty());
    let set: SortedSet<&Datum> = values.iter().filter(is_value).collect();
    (!set.is_empty()).then_some(set)
}
