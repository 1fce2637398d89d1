//! The monitor for isolation levels. It keeps all transactions, because each of them can be part of a later anomaly.

use crate::client_history::Point;
use crate::empty_reads::normalize_transactions;
use crate::history::Ending;
use crate::transactions::{Isolation, Judge, Transaction, Verdict, asked};
use pessimist_node::{Fact, NodeId, Observation, Op, OperationId, Outcome, SortedMap};
use serde::Serialize;

/// The transactions so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Transactions {
    asked: SortedMap<OperationId, (NodeId, Op)>,
    /// The outcomes that clients were told.
    told: SortedMap<OperationId, Outcome>,
    /// The beginnings and ends in order, if real time matters. Other levels are the same for every order, so a search visits fewer states
    /// without it.
    order: Vec<OperationId>,
}

impl Transactions {
    /// Records an observation; returns whether the outcomes contradict the level.
    pub fn breaks(&mut self, level: Isolation, node: NodeId, seen: &Observation) -> bool {
        let (id, is_told) = match seen {
            Observation::Operation(operation) => {
                self.asked.insert(operation.id, (node, operation.op.clone()));
                (operation.id, false)
            }
            Observation::Fact(Fact::Returned { operation, outcome }) if !self.told.contains_key(operation) => {
                self.told.insert(*operation, outcome.clone());
                (*operation, true)
            }
            _ => return false,
        };
        if level == Isolation::StrictSerializable {
            self.order.push(id);
        }
        is_told && matches!(Judge::new(&self.transactions()).verdict(level, &mut || true), Verdict::Broken(_))
    }

    fn transactions(&self) -> Vec<Transaction> {
        let place = |id: OperationId, nth: usize| {
            let mut places = self.order.iter().enumerate().filter(|(_, other)| **other == id).map(|(place, _)| place);
            Point { place: places.nth(nth).unwrap_or(0) as u32, time: None }
        };
        let transaction = |(id, (node, op)): (&OperationId, &(NodeId, Op))| {
            let ending = match self.told.get(id) {
                Some(Outcome::Ok(value)) => Ending::Ok(value.clone()),
                Some(Outcome::Failed) => Ending::Failed,
                None => Ending::Pending,
            };
            let (outcome, steps) = asked(op, &ending)?;
            let ended = self.told.contains_key(id).then(|| place(*id, 1));
            let client = format!("{node:?}").into();
            Some(Transaction { name: None, client, invoked: place(*id, 0), ended, outcome, steps })
        };
        normalize_transactions(self.asked.iter().filter_map(transaction).collect())
    }
}
