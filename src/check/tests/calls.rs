//! The parts of histories that tests write as calls of clients.

use crate::Ending;
use crate::client_history::{Budget, Call, Judgement, Meaning, Point, linearizable};
use pessimist_node::{Datum, Op, SimTime};

/// Parses a value: `7`, `[1,2]`, `-` or `nil` for none. Any other word is a text.
pub fn datum(word: &str) -> Datum {
    match word.strip_prefix('[') {
        Some(list) => Datum::List(list.trim_end_matches(']').split_terminator(',').map(datum).collect()),
        None if word == "-" || word == "nil" => Datum::Absent,
        None => word.parse().map_or_else(|_| Datum::Text(word.into()), Datum::Int),
    }
}

/// Returns the moment at a position of a history, which is also its time in milliseconds.
pub fn point(position: u32) -> Point {
    Point { place: position, time: Some(SimTime(u64::from(position) * 1_000_000)) }
}

/// Creates a call between two positions.
pub fn call(client: &str, op: Op, invoked: u32, ended: Option<u32>, ending: Ending) -> Call {
    Call { client: client.into(), label: None, op, invoked: point(invoked), ended: ended.map(point), ending }
}

/// Searches for a linearizable order in at most this number of states.
pub fn judged(calls: &[Call], meaning: Meaning, states: u64) -> Judgement {
    linearizable(calls, meaning, &mut Budget { states, go_on: &mut || true })
}

/// Returns whether calls are linearizable. Panics if this number of states is not enough to decide.
pub fn has_order(calls: &[Call], meaning: Meaning, states: u64) -> bool {
    match judged(calls, meaning, states) {
        Judgement::Explained { .. } => true,
        Judgement::Unexplained(_) => false,
        Judgement::Undecided { .. } => panic!("not decided"),
    }
}
