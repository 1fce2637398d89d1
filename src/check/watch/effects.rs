//! The monitor for *EffectOnce*.
//!
//! A second effect shows at once. A missing one does not, because it may still come. So a record counts as lost if its consumer has crashed and
//! the group has gone on to a later record of the same log.

use pessimist_node::{Fact, Key, NodeId, Observation, OperationId, Outcome, SortedMap, SortedSet};
use serde::Serialize;

/// The effects so far, and the records that still need one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Effects {
    done: SortedSet<OperationId>,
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
                return !self.done.insert(*operation);
            }
            Observation::Fact(Fact::Consumed { log, offset, operation }) => {
                self.last.insert(log.clone(), *offset);
                if let Some(operation) = operation.filter(|operation| !self.done.contains(operation)) {
                    let taken = Taken { log: log.clone(), offset: *offset, consumer: Some(node) };
                    self.taken.insert(operation, taken);
                }
            }
            Observation::Fact(Fact::Returned { operation, outcome: Outcome::Ok(_) })
                if !self.done.contains(operation) =>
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
