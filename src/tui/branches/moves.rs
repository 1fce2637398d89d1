//! Operations that the user requests while acting as a node.

use super::futures::{Edit, Entry};
use pessimist_kernel::CLIENTS;
use pessimist_node::internal::quoted;
use pessimist_node::internal::value_in;
use pessimist_node::{Datum, EventId, Key, Move, NodeId, Op};
use pessimist_scenario::{Session, operation_written};
use pessimist_trace::{OperationRecord, Trace, describe};

/// Maximum number of operations to repeat from the run. Our choice: each has a digit as its key.
const REPEATED: usize = 9;

/// Maximum number of the run's operations to look at. Our choice.
const LOOKED_AT: usize = 1000;

/// The value to write if the user types none, and the run writes texts.
const BY_HAND: &str = "by hand";

/// Returns the operations that a node takes after an event: those that it offers, or else those that its group's clients request.
pub fn offered(session: &mut dyn Session, at: EventId, node: NodeId) -> Vec<Move> {
    let own = session.moves(at, node);
    if own.is_empty() { of_run(session.trace(), node) } else { own }
}

/// Returns each kind of operation that nodes of the same group request in the run. For each key that they write, a read is added.
fn of_run(trace: &Trace, node: NodeId) -> Vec<Move> {
    let group = trace.cluster().group_of(node);
    let is_own = |record: &&OperationRecord| trace.node(record.event).is_some_and(|by| group.members.contains(&by));
    let mut moves: Vec<Move> = Vec::new();
    for record in trace.operations().iter().take(LOOKED_AT).filter(is_own) {
        let op = &record.operation.op;
        let read = op.key().filter(|_| matches!(op, Op::Put(..) | Op::Append(..) | Op::Delete(_))).map(read);
        for offer in [Some(repeated(trace, op)), read].into_iter().flatten() {
            if moves.len() < REPEATED && moves.iter().all(|known| known.words() != offer.words()) {
                moves.push(offer);
            }
        }
    }
    if moves.is_empty() && group.name == CLIENTS {
        moves = vec![repeated(trace, &Op::Put("x".into(), Datum::Absent)), read(&"x".into())];
    }
    moves
}

fn read(key: &Key) -> Move {
    Move::new(format!("read {key}"), Op::Get(key.clone()))
}

/// Returns an operation of the run as a move. The user chooses the value to write.
fn repeated(trace: &Trace, op: &Op) -> Move {
    match op {
        Op::Get(key) => read(key),
        Op::Put(key, value) => {
            Move::with_value(format!("write {key}"), Op::Put(key.clone(), new_value(trace, value)))
        }
        Op::Append(key, value) => {
            Move::with_value(format!("add to {key}"), Op::Append(key.clone(), new_value(trace, value)))
        }
        Op::Broadcast(value) => Move::with_value("tell everybody", Op::Broadcast(new_value(trace, value))),
        _ => Move::new(op.to_string(), op.clone()),
    }
}

/// Returns a value like this one that no operation of the run has, because checks identify a write by its value.
fn new_value(trace: &Trace, like: &Datum) -> Datum {
    let used = trace.operations().iter().filter_map(|record| value_in(&record.operation.op));
    match like {
        Datum::Int(_) => {
            let numbers = used.filter_map(|value| if let Datum::Int(number) = value { Some(*number) } else { None });
            Datum::Int(numbers.max().unwrap_or(0).saturating_add(1))
        }
        _ => {
            let by_hand = |value: &&Datum| matches!(value, Datum::Text(text) if text.starts_with(BY_HAND));
            match used.filter(by_hand).count() {
                0 => Datum::Text(BY_HAND.into()),
                earlier => Datum::Text(format!("{BY_HAND} {}", earlier + 1).into()),
            }
        }
    }
}

/// Returns the scenario's entry for an operation that a node gets right after an event.
pub fn edit(trace: &Trace, after: EventId, node: NodeId, offer: &Move, typed: &str) -> Edit {
    let (op, name) = (offer.op(typed), trace.cluster().name(node));
    let value = offer.chosen(typed).map_or(String::new(), |value| format!(" {value}"));
    let (expect, op) = (quoted(&describe(trace, after)), operation_written(&op));
    let text = format!("(after: (event: {}, expect: {expect}), by: {name:?}, op: {op})", after.0);
    Edit {
        after,
        words: format!("{name}: {}{value}", offer.words()),
        entries: vec![Entry { list: "workload", text }],
    }
}
