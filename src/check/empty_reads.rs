//! Reads that return an empty list.
//!
//! A protocol that stores lists may answer a read of a key without a value with `[]`. The models of consistency and isolation know such
//! a key as [`Datum::Absent`], so these reads are converted before they are judged. If a client has stored `[]` itself, it is a value like
//! any other and stays, so that the loss of this write is still noticed.

use crate::client_history::{Call, Point};
use crate::history::Ending;
use crate::transactions::{Outcome, Step, Transaction};
use pessimist_node::{Datum, Key, Op, SortedMap, SortedSet};

pub fn is_empty_list(value: &Datum) -> bool {
    matches!(value, Datum::List(items) if items.is_empty())
}

/// Converts the empty reads among calls, which are in the order in which they began.
pub fn normalize_calls(mut calls: Vec<Call>) -> Vec<Call> {
    let mut first_stored: SortedMap<Key, Point> = SortedMap::new();
    for call in calls.iter().filter(|call| call.ending != Ending::Failed) {
        if let Op::Put(key, value) | Op::Cas { key, new: value, .. } = &call.op
            && is_empty_list(value)
        {
            first_stored.entry(key.clone()).or_insert(call.invoked);
        }
    }
    for call in &mut calls {
        if let (Op::Get(key), Ending::Ok(value)) = (&call.op, &mut call.ending)
            && is_empty_list(value)
            && first_stored.get(key).is_none_or(|stored| call.ended < Some(*stored))
        {
            *value = Datum::Absent;
        }
    }
    calls
}

/// Converts the empty reads of transactions. A later write of `[]` counts too, because most isolation levels ignore real time.
pub fn normalize_transactions(mut transactions: Vec<Transaction>) -> Vec<Transaction> {
    let steps = transactions.iter().filter(|it| it.outcome != Outcome::Aborted).flat_map(|it| &it.steps);
    let stored: SortedSet<Key> = steps
        .filter_map(|step| match step {
            Step::Write(key, value) if is_empty_list(value) => Some(key.clone()),
            _ => None,
        })
        .collect();
    for step in transactions.iter_mut().flat_map(|it| &mut it.steps) {
        if let Step::Read(key, value) = step
            && is_empty_list(value)
            && !stored.contains(key)
        {
            *value = Datum::Absent;
        }
    }
    transactions
}
