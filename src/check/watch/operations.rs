//! The monitors of properties of the clients' operations: linearizability, isolation levels and *EffectOnce*.

use crate::client_history::{KnownResult, Model, Point};
use crate::empty_reads::{is_empty_list, normalize_transactions};
use crate::history::Ending;
use crate::judge::consumption::FirstEffects;
use crate::transactions::{Isolation, Judge, Transaction, Verdict, asked};
use pessimist_node::{Datum, Fact, Key, NodeId, Observation, Op, OperationId, Outcome, SortedMap, SortedSet};
use serde::Serialize;
use std::sync::Arc;

/// The monitor of linearizability, which tracks all possible orders at the same time.
///
/// For each key it stores the operations that have begun but not ended, and every possible state: the value of the key, and the
/// open operations that have already taken effect, with the value that each found. When an operation ends, the states in which
/// it would have returned something else are removed. If no state is left, no order explains the answers that clients got. This
/// is the powerset construction of the states that Wing and Gong's search visits (Lowe, "Testing for linearizability", 2017).
///
/// An operation whose outcome its client never learns stays open, because it may take effect at any later time.
///
/// A run has the same model of a key, [`Model::step`], but looks for only one order. It cannot keep all states, whose number is exponential
/// in that of the open operations. A search cannot keep the calls instead, because then no two histories would lead to the same state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Linear {
    keys: SortedMap<Key, Ways>,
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
        let result = match outcome {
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
                (found_nothing || Model::Store.step(&before, &name, &op, &result).is_some()).then_some(way)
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
                    .filter(|result| *result == KnownResult::Nothing || matches!(op, Op::Cas { .. }));
                for result in steps {
                    let Some(holds) = Model::Store.step(&way.holds, &name, op, &result) else { continue };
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

/// The monitor of an isolation level. It keeps all transactions, because each of them can be part of a later anomaly, and judges them like
/// those of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Transactions {
    asked: SortedMap<OperationId, (NodeId, Op)>,
    outcomes: SortedMap<OperationId, Outcome>,
    /// The beginnings and ends in order, if real time matters. Other levels are the same for every order, so a search visits fewer states
    /// without it.
    order: Vec<OperationId>,
}

impl Transactions {
    /// Records an observation; returns whether the outcomes contradict the level.
    pub fn breaks(&mut self, level: Isolation, node: NodeId, seen: &Observation) -> bool {
        let (id, has_ended) = match seen {
            Observation::Operation(operation) => {
                self.asked.insert(operation.id, (node, operation.op.clone()));
                (operation.id, false)
            }
            Observation::Fact(Fact::Returned { operation, outcome }) if !self.outcomes.contains_key(operation) => {
                self.outcomes.insert(*operation, outcome.clone());
                (*operation, true)
            }
            _ => return false,
        };
        if level == Isolation::StrictSerializable {
            self.order.push(id);
        }
        // As in a run, keys begin without a value.
        has_ended
            && matches!(
                Judge::with_initial(&self.transactions(), Some(&Datum::Absent)).verdict(level, &mut || true),
                Verdict::Broken(_)
            )
    }

    fn transactions(&self) -> Vec<Transaction> {
        let index = |id: OperationId, nth: usize| {
            let mut indexes =
                self.order.iter().enumerate().filter(|(_, other)| **other == id).map(|(index, _)| index);
            Point { place: indexes.nth(nth).unwrap_or(0) as u32, time: None }
        };
        let transaction = |(id, (node, op)): (&OperationId, &(NodeId, Op))| {
            let ending = self.outcomes.get(id).map_or(Ending::Pending, Ending::from_outcome);
            let (outcome, steps) = asked(op, &ending)?;
            let ended = self.outcomes.contains_key(id).then(|| index(*id, 1));
            let client = format!("{node:?}").into();
            Some(Transaction { name: None, client, invoked: index(*id, 0), ended, outcome, steps })
        };
        normalize_transactions(self.asked.iter().filter_map(transaction).collect())
    }
}

/// The monitor of *EffectOnce*.
///
/// A second effect shows at once. A missing one does not: a run looks for it at its end, but in a state of a search it may still come. So a
/// record counts as lost if its consumer has crashed and the group has gone on to a later record of the same log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Effects {
    done: FirstEffects<()>,
    /// The operations that have succeeded, but have had no effect.
    acknowledged: SortedSet<OperationId>,
    /// The records that consumers have taken, but that have had no effect.
    taken: SortedMap<OperationId, Taken>,
    /// The offset of the last record that was taken from each log.
    last: SortedMap<Key, u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Taken {
    log: Key,
    offset: u64,
    /// `None` if it has crashed.
    consumer: Option<NodeId>,
}

impl Effects {
    /// Updates the monitor; returns whether an operation has its effect twice, or was acknowledged and lost.
    pub fn breaks(&mut self, node: NodeId, seen: &Observation) -> bool {
        match seen {
            Observation::Fact(Fact::Effect { operation }) => {
                self.acknowledged.remove(operation);
                self.taken.remove(operation);
                return self.done.record(*operation, ()).is_some();
            }
            Observation::Fact(Fact::Consumed { log, offset, operation }) => {
                self.last.insert(log.clone(), *offset);
                if let Some(operation) = operation.filter(|operation| !self.done.contains(*operation)) {
                    let taken = Taken { log: log.clone(), offset: *offset, consumer: Some(node) };
                    self.taken.insert(operation, taken);
                }
            }
            Observation::Fact(Fact::Returned { operation, outcome: Outcome::Ok(_) })
                if !self.done.contains(*operation) =>
            {
                self.acknowledged.insert(*operation);
            }
            Observation::Crash => {
                let own = self.taken.values_mut().filter(|taken| taken.consumer == Some(node));
                own.for_each(|taken| taken.consumer = None);
            }
            _ => return false,
        }
        let is_lost = |taken: &Taken| taken.consumer.is_none() && self.last[&taken.log] > taken.offset;
        self.taken.iter().any(|(operation, taken)| is_lost(taken) && self.acknowledged.contains(operation))
    }
}
