//! Prints operations as a scenario's text.

use pessimist_node::internal::quoted;
use pessimist_node::{Datum, Op, Step};

/// Returns an operation as scenarios write it: `Put("x", 7)`.
pub fn operation_written(op: &Op) -> String {
    let value = datum_written;
    if let Some(transaction) = op.transaction() {
        let steps: Vec<String> = transaction.steps.iter().map(step_written).collect();
        return format!("Txn([{}])", steps.join(", "));
    }
    match op {
        Op::Get(key) => format!("Get({key:?})"),
        Op::Put(key, new) => format!("Put({key:?}, {})", value(new)),
        Op::Append(key, new) => format!("Append({key:?}, {})", value(new)),
        Op::Cas { key, expected, new } => {
            format!("Cas(key: {key:?}, expected: {}, new: {})", value(expected), value(new))
        }
        Op::Delete(key) => format!("Delete({key:?})"),
        Op::Take(key) => format!("Take({key:?})"),
        Op::Acquire(key) => format!("Acquire({key:?})"),
        Op::Release(key) => format!("Release({key:?})"),
        Op::Broadcast(new) => format!("Broadcast({})", value(new)),
        Op::Do(name, Datum::Absent) => format!("Do({name:?})"),
        Op::Do(name, new) => format!("Do({name:?}, {})", value(new)),
    }
}

fn step_written(step: &Step) -> String {
    match step {
        Step::Get(key) => format!("Get({key:?})"),
        Step::Put(key, new) => format!("Put({key:?}, {})", datum_written(new)),
        Step::Append(key, new) => format!("Append({key:?}, {})", datum_written(new)),
        Step::Require { sum, at_least } => format!("Require(sum: {sum:?}, at_least: {at_least})"),
        _ => unreachable!("all variants are listed"),
    }
}

fn datum_written(datum: &Datum) -> String {
    match datum {
        Datum::Absent => "Absent".to_owned(),
        Datum::Int(number) => number.to_string(),
        Datum::Text(text) => quoted(text),
        Datum::List(items) => format!("[{}]", items.iter().map(datum_written).collect::<Vec<_>>().join(", ")),
    }
}
