//! Converts the operations of a run to transactions with results.

use super::{Outcome, Step, Transaction};
use crate::history::{Ending, History, OperationHistory};
use pessimist_node::{self as node, Cluster, Datum, Op};

/// Returns the transactions of a run, in the order in which they began. A single read or write is a transaction, too.
pub fn of_run(history: &History, cluster: &Cluster) -> Vec<Transaction> {
    history.operations().filter_map(|operation| transaction(operation, cluster)).collect()
}

fn transaction(operation: &OperationHistory, cluster: &Cluster) -> Option<Transaction> {
    let (outcome, steps) = asked(&operation.op, &operation.ending)?;
    Some(Transaction {
        name: Some(format!("T{}", operation.id.0).into()),
        client: cluster.name(operation.client).into(),
        invoked: operation.invoked.into(),
        ended: operation.ended.map(Into::into),
        outcome,
        steps,
    })
}

/// Returns the outcome of an operation and its steps with their results; `None` if it is not a transaction. A single read or write is one.
pub fn asked(op: &Op, ending: &Ending) -> Option<(Outcome, Vec<Step>)> {
    let (outcome, result) = match ending {
        Ending::Ok(value) => (Outcome::Committed, value.clone()),
        Ending::Failed => (Outcome::Aborted, Datum::Absent),
        Ending::Unknown | Ending::Pending => (Outcome::Unknown, Datum::Absent),
    };
    let steps = match (op, op.transaction()) {
        (_, Some(transaction)) => steps(&transaction, &result),
        (Op::Get(key), _) => vec![Step::Read(key.clone(), result)],
        (Op::Put(key, value), _) => vec![Step::Write(key.clone(), value.clone())],
        (Op::Append(key, value), _) => vec![Step::Append(key.clone(), value.clone())],
        _ => return None,
    };
    Some((outcome, steps))
}

/// Returns the steps with the results of the reads. A transaction that did not commit has no results.
fn steps(transaction: &node::Transaction, result: &Datum) -> Vec<Step> {
    let mut values = match result {
        Datum::List(values) => values.iter(),
        _ => [].iter(),
    };
    let mut read = |key: &node::Key| Step::Read(key.clone(), values.next().cloned().unwrap_or_default());
    let mut steps = Vec::new();
    for step in transaction.steps.iter() {
        match step {
            node::Step::Put(key, value) => steps.push(Step::Write(key.clone(), value.clone())),
            node::Step::Append(key, value) => steps.push(Step::Append(key.clone(), value.clone())),
            node::Step::Get(_) | node::Step::Require { .. } => steps.extend(step.keys().iter().map(&mut read)),
            _ => unreachable!("all variants are listed"),
        }
    }
    steps
}
