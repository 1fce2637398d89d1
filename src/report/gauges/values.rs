//! The gauges that follow from the values that nodes declare as stored: keys that the scenario names, shared texts, and differences
//! between replicas.

use super::{Gauge, Kind, last_boot};
use pessimist_explain::{History, distinct};
use pessimist_node::{Datum, EventId, Fact, Key, NodeId, SortedMap, SortedSet};
use pessimist_scenario::Shown;
use pessimist_trace::{Trace, side_by_side};
use std::sync::{Mutex, PoisonError};

/// Maximum number of items of a list that a gauge shows, from its end. Our choice, like the next two limits.
const MOST_ITEMS: usize = 6;
/// Number of latest stores whose keys are compared between the replicas.
const COMPARED: usize = 24;
/// Maximum number of differing keys to name.
const NAMED: usize = 2;

#[derive(Default)]
pub struct ValueIndex {
    /// The keys that each node shows, and the kind of their gauges.
    shown: Vec<(Key, Kind)>,
    keys: SortedMap<Key, Stores>,
    /// All stores in order, if replicas are compared.
    stores: Vec<EventId>,
    /// Whether each node is compared with others.
    is_replica: Vec<bool>,
    /// The results for the moment that was read last. All nodes of a picture need the same ones.
    minorities: Mutex<(Option<EventId>, Minorities)>,
}

/// For a key and the first node of a group, the replicas whose values at most half of the running ones have.
type Minorities = SortedMap<(Key, NodeId), SortedSet<NodeId>>;

/// The facts about one key.
#[derive(Default)]
struct Stores {
    by_node: SortedMap<NodeId, Vec<EventId>>,
    owners: Vec<EventId>,
}

impl ValueIndex {
    pub fn from_trace(trace: &Trace, shown: &[Shown]) -> Self {
        let named = |shown: &Shown| match shown {
            Shown::Value(key) => Some((key.value.as_str().into(), Kind::Value)),
            _ => None,
        };
        let shown = shown.iter().filter_map(named).collect();
        let mut index = ValueIndex { shown, is_replica: vec![false; trace.cluster().len()], ..ValueIndex::default() };
        // Logs that stand side by side show the differences better, and their replicas would differ after every write.
        let mut has_log = index.is_replica.clone();
        let mut is_edited = false;
        for (event, node, fact) in trace.facts() {
            match fact {
                Fact::Appended { .. } => has_log[node.index()] = true,
                Fact::Inserted { .. } => is_edited = true,
                Fact::Owners { key, .. } => index.keys.entry(key.clone()).or_default().owners.push(event),
                Fact::Stored { key, values } => {
                    if is_edited && matches!(**values, [Datum::Text(_)]) && !index.shows(key) {
                        index.shown.push((key.clone(), Kind::Text));
                    }
                    if !has_log[node.index()] {
                        index.stores.push(event);
                        index.is_replica[node.index()] = true;
                    } else if !index.shows(key) {
                        continue;
                    }
                    index.keys.entry(key.clone()).or_default().by_node.entry(node).or_default().push(event);
                }
                _ => {}
            }
        }
        // A replica that never stores anything differs as well.
        for group in trace.cluster().groups() {
            let has_replica = group.members.iter().any(|node| index.is_replica[node.index()]);
            let has_no_log = group.members.iter().all(|node| !has_log[node.index()]);
            group.members.iter().for_each(|node| index.is_replica[node.index()] = has_replica && has_no_log);
        }
        index
    }

    fn shows(&self, key: &Key) -> bool {
        self.shown.iter().any(|(shown, _)| shown == key)
    }

    pub fn compares(&self, node: NodeId) -> bool {
        self.is_replica[node.index()]
    }

    pub fn read(&self, trace: &Trace, history: &History, at: EventId, node: NodeId) -> Vec<Gauge> {
        let moment = Moment { index: self, trace, history, at };
        let gauge = |(key, kind): &(Key, Kind)| {
            let text = match (kind, moment.values(key, node)?) {
                (Kind::Text, [Datum::Text(text)]) => text.to_string(),
                (_, values) => format!("{key}: {}", values_in_short(values)),
            };
            Some(Gauge::new(*kind, key, text))
        };
        self.shown.iter().filter_map(gauge).chain(moment.differences(node)).collect()
    }
}

struct Moment<'a> {
    index: &'a ValueIndex,
    trace: &'a Trace,
    history: &'a History,
    at: EventId,
}

impl Moment<'_> {
    fn last(&self, events: &[EventId]) -> Option<EventId> {
        events[..events.partition_point(|event| *event <= self.at)].last().copied()
    }

    /// Returns the values of a key that a node has declared since its boot.
    fn values(&self, key: &Key, node: NodeId) -> Option<&[Datum]> {
        let store = self.last(self.index.keys.get(key)?.by_node.get(&node)?)?;
        match self.trace.fact(store)? {
            Fact::Stored { values, .. } if store >= last_boot(self.history, node, self.at) => Some(values),
            _ => None,
        }
    }

    fn differences(&self, node: NodeId) -> Option<Gauge> {
        let stores = self.index.compares(node).then_some(&self.index.stores)?;
        let so_far = &stores[..stores.partition_point(|event| *event <= self.at)];
        let keys = so_far.iter().rev().take(COMPARED).filter_map(|store| match self.trace.fact(*store) {
            Some(Fact::Stored { key, .. }) => Some(key),
            _ => None,
        });
        let mut keys: Vec<&Key> = distinct(keys).into_iter().filter(|key| self.differs(key, node)).collect();
        keys.sort();
        let text = match keys[..] {
            [] => return None,
            [key] => format!("{key} differs"),
            [one, other] => format!("{one} and {other} differ"),
            _ => {
                format!("{} and more differ", keys[..NAMED].iter().map(|key| &***key).collect::<Vec<_>>().join(", "))
            }
        };
        Some(Gauge::new(Kind::Differs, "", text))
    }

    /// Returns whether a node is a replica of a key, and at most half of the running replicas have its values.
    fn differs(&self, key: &Key, node: NodeId) -> bool {
        let (at, minorities) = &mut *self.index.minorities.lock().unwrap_or_else(PoisonError::into_inner);
        if at.replace(self.at) != Some(self.at) {
            minorities.clear();
        }
        let group = self.trace.cluster().group_of(node).members[0];
        minorities.entry((key.clone(), group)).or_insert_with(|| self.minority(key, node)).contains(&node)
    }

    fn minority(&self, key: &Key, node: NodeId) -> SortedSet<NodeId> {
        let known = |replica: NodeId| Some((replica, self.known(key, replica)?));
        let all: Vec<(NodeId, &[Datum])> = self.replicas(key, node).into_iter().filter_map(known).collect();

        let mut counts: SortedMap<&[Datum], usize> = SortedMap::new();
        all.iter().for_each(|(_, values)| *counts.entry(values).or_default() += 1);
        all.iter().filter(|(_, values)| counts[values] * 2 <= all.len()).map(|(replica, _)| *replica).collect()
    }

    /// Returns the values of a key at a running node. They are unknown after a restart, until the node declares them again.
    fn known(&self, key: &Key, node: NodeId) -> Option<&[Datum]> {
        let stores = self.index.keys.get(key)?.by_node.get(&node);
        let has_never_stored = stores.and_then(|stores| self.last(stores)).is_none();
        let values = self.values(key, node).or(has_never_stored.then_some(&[]));
        values.filter(|_| self.history.status(node, self.at).is_up)
    }

    /// Returns the owners of a key. If none are declared, these are the nodes in the group of `node` that have a value of it: the key may
    /// belong to another shard.
    fn replicas(&self, key: &Key, node: NodeId) -> Vec<NodeId> {
        let Some(stores) = self.index.keys.get(key) else { return Vec::new() };
        if let Some(Fact::Owners { nodes, .. }) = self.last(&stores.owners).and_then(|event| self.trace.fact(event)) {
            return nodes.to_vec();
        }
        let has_value = |other: &NodeId| self.values(key, *other).is_some_and(|values| !values.is_empty());
        self.trace.cluster().group_of(node).members.iter().copied().filter(has_value).collect()
    }
}

/// Formats the values of a key. Of a long list it shows the end and the length.
fn values_in_short(values: &[Datum]) -> String {
    match values {
        [Datum::List(items)] if items.len() > MOST_ITEMS => {
            let end: Vec<String> = items[items.len() - MOST_ITEMS..].iter().map(Datum::to_string).collect();
            format!("[.. {}] ({} items)", end.join(" "), items.len())
        }
        _ => side_by_side(values),
    }
}
