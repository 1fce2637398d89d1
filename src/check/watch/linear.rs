//! The monitor for linearizability, which tracks all possible orders at the same time.
//!
//! For each key it stores the operations that have begun but not ended, and every possible state: the value of the key, and the
//! open operations that have already taken effect, with the value that each found. When an operation ends, the states in which
//! it would have returned something else are removed. If no state is left, no order explains the answers that clients got. This
//! is the powerset construction of the states that Wing and Gong's search visits (Lowe, "Testing for linearizability", 2017).
//!
//! An operation whose outcome its client never learns stays open, because it may take effect at any later time.

use super::super::client_history::{KnownResult, Model};
use crate::empty_reads::is_empty_list;
use pessimist_node::{Datum, Fact, Key, NodeId, Observation, Op, OperationId, Outcome, SortedMap, SortedSet};
use serde::Serialize;
use std::sync::Arc;

/// The possible states of all keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Linear {
    keys: SortedMap<Key, Ways>,
    /// The key of each operation that has begun and not ended.
    begun: SortedMap<OperationId, Key>,
}

/// The possible states of one key.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Ways {
    open: SortedMap<OperationId, (NodeId, Op)>,
    ways: SortedSet<Way>,
}

/// One possible state: the value of the key, and the open operations that have taken effect, each with the value before it.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
struct Way {
    holds: Datum,
    taken: SortedMap<OperationId, Datum>,
}

impl Default for Ways {
    fn default() -> Self {
        Ways { open: SortedMap::new(), ways: SortedSet::from([Way::default()]) }
    }
}

impl Linear {
    /// Updates the states; returns whether no order explains the answers any more.
    pub fn breaks(&mut self, node: NodeId, seen: &Observation) -> bool {
        match seen {
            Observation::Operation(operation) => {
                if let Some(key) = operation.op.key() {
                    self.begun.insert(operation.id, key.clone());
                    let ways = self.keys.entry(key.clone()).or_default();
                    ways.open.insert(operation.id, (node, operation.op.clone()));
                }
                false
            }
            Observation::Fact(Fact::Returned { operation, outcome }) => {
                let Some(key) = self.begun.remove(operation) else { return false };
                let Some(ways) = self.keys.get_mut(&key) else { return false };
                ways.end(*operation, outcome)
            }
            _ => false,
        }
    }
}

impl Ways {
    /// Removes the states that contradict the outcome of an operation; returns whether none is left.
    fn end(&mut self, id: OperationId, outcome: &Outcome) -> bool {
        let Some((client, op)) = self.open.get(&id).cloned() else { return false };
        let told = match outcome {
            Outcome::Ok(value) => KnownResult::Value(value.clone()),
            Outcome::Failed => {
                // It took no effect: remove the states in which it did.
                self.ways.retain(|way| !way.taken.contains_key(&id));
                self.open.remove(&id);
                return self.ways.is_empty();
            }
        };
        self.take_effect();
        let name = name_of(client);
        let is_empty_read = matches!((&op, outcome), (Op::Get(_), Outcome::Ok(value)) if is_empty_list(value));
        self.ways = std::mem::take(&mut self.ways)
            .into_iter()
            .filter_map(|mut way| {
                let before = way.taken.remove(&id)?;
                let found_nothing = is_empty_read && before == Datum::Absent;
                (found_nothing || Model::Store.step(&before, &name, &op, &told).is_some()).then_some(way)
            })
            .collect();
        self.open.remove(&id);
        self.ways.is_empty()
    }

    /// Adds every state that open operations may have led to by now.
    fn take_effect(&mut self) {
        let mut fresh: Vec<Way> = self.ways.iter().cloned().collect();
        while let Some(way) = fresh.pop() {
            for (id, (client, op)) in self.open.iter().filter(|(id, _)| !way.taken.contains_key(id)) {
                // A compare-and-set that finds another value also counts as having taken effect: it must report the mismatch.
                let name = name_of(*client);
                let steps = [KnownResult::Nothing, KnownResult::Mismatch]
                    .into_iter()
                    .filter(|told| *told == KnownResult::Nothing || matches!(op, Op::Cas { .. }));
                for told in steps {
                    let Some(holds) = Model::Store.step(&way.holds, &name, op, &told) else { continue };
                    let mut taken = way.taken.clone();
                    taken.insert(*id, way.holds.clone());
                    let next = Way { holds, taken };
                    if self.ways.insert(next.clone()) {
                        fresh.push(next);
                    }
                }
            }
        }
    }
}

/// Returns the name under which a lock stores its holder.
fn name_of(client: NodeId) -> Arc<str> {
    client.index().to_string().into()
}
