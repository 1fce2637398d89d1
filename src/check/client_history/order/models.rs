//! Sequential specifications: the results and effects of calls that run one after another.
//!
//! In every model the state of a key is one [`Datum`]: a register's value, a queue's list, a set's sorted list, the holder of a
//! lock. Each key is judged separately (Herlihy and Wing, 1990, theorem 1: a history is linearizable if and only if it is
//! linearizable for each object).

use pessimist_node::{Datum, Op};
use std::sync::Arc;

/// The type of a key, which defines its sequential specification.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Model {
    /// A value that can be read, written and compared. An append makes it a list, whose first element can be taken. So this
    /// model covers registers, queues and our own stores. The initial value is absent.
    Store,
    /// A text to which texts can be appended. The initial value is the empty text, which is the same as absent.
    Text,
    /// A set to which values can be added; a read shows all of them, in any order.
    Set,
    /// A lock: only its holder can release it.
    Lock,
    /// A queue without order: each of its values can be taken next.
    Bag,
    /// A lock that any client can release.
    Mutex,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KnownResult {
    /// It took effect and returned this value, in the form that the model stores.
    Value(Datum),
    /// A compare-and-set found another value than it expected.
    Mismatch,
    /// Nothing is known: it may have taken effect, may still do so, or never will.
    Nothing,
}

impl Model {
    /// Returns the value of a key after an operation if it was `state` before; `None` if the operation cannot have this result
    /// in that state.
    pub fn step(self, state: &Datum, client: &Arc<str>, op: &Op, result: &KnownResult) -> Option<Datum> {
        match op {
            Op::Get(_) => self.shows(state, result).then(|| state.clone()),
            Op::Put(_, value) => Some(self.plain(value)),
            Op::Delete(_) => Some(Datum::Absent),
            Op::Cas { expected, new, .. } => {
                let matches = *state == self.plain(expected);
                match result {
                    KnownResult::Mismatch => (!matches).then(|| state.clone()),
                    KnownResult::Value(_) | KnownResult::Nothing => matches.then(|| self.plain(new)),
                }
            }
            Op::Append(_, value) => self.append(state, value),
            Op::Take(_) if self == Model::Bag => take_any(state, result),
            Op::Take(_) => take(state, result),
            Op::Acquire(_) => (*state == Datum::Absent).then(|| self.held_by(client)),
            Op::Release(_) => (*state == self.held_by(client)).then_some(Datum::Absent),
            Op::Broadcast(_) | Op::Do(..) => None,
        }
    }

    /// Returns a value in the form that the model stores.
    pub fn plain(self, value: &Datum) -> Datum {
        match (self, value) {
            (Model::Text, Datum::Text(text)) if text.is_empty() => Datum::Absent,
            (Model::Set, Datum::List(items)) => sorted(items.to_vec()),
            _ => value.clone(),
        }
    }

    /// Returns the state of a lock that a client holds. A mutex does not remember who holds it.
    fn held_by(self, client: &Arc<str>) -> Datum {
        Datum::Text(if self == Model::Mutex { "held".into() } else { client.clone() })
    }

    fn shows(self, state: &Datum, result: &KnownResult) -> bool {
        match result {
            KnownResult::Value(value) => state == value,
            KnownResult::Mismatch => false,
            KnownResult::Nothing => true,
        }
    }

    fn append(self, state: &Datum, value: &Datum) -> Option<Datum> {
        match (self, state) {
            (Model::Text, Datum::Absent) => Some(self.plain(value)),
            (Model::Text, _) => Some(Datum::Text(format!("{}{}", bare(state), bare(value)).into())),
            (Model::Set, Datum::List(items)) if items.binary_search(value).is_ok() => Some(state.clone()),
            (Model::Set | Model::Bag, Datum::List(items)) => Some(with(items, value)),
            (Model::Store, Datum::List(items)) => Some(Datum::List(items.iter().chain([value]).cloned().collect())),
            (Model::Store | Model::Set | Model::Bag, Datum::Absent) => Some(Datum::List([value.clone()].into())),
            _ => None,
        }
    }

    /// Returns whether a key can get from one value to a later one by appends alone.
    pub fn leads_to(self, state: &Datum, later: &Datum) -> bool {
        match (state, later) {
            (Datum::Absent, _) => true,
            (Datum::Text(now), Datum::Text(then)) => then.starts_with(&**now),
            (Datum::List(now), Datum::List(then)) if self == Model::Set => {
                let mut then = then.iter();
                now.iter().all(|item| then.any(|other| other == item))
            }
            (Datum::List(now), Datum::List(then)) => then.starts_with(now),
            _ => false,
        }
    }

    /// Returns whether an append of `added` at some time can have contributed to the value of a key.
    pub fn has_part(self, state: &Datum, added: &Datum) -> bool {
        match (state, added) {
            (_, Datum::Absent) => true,
            (Datum::List(all), one) => all.contains(one),
            (Datum::Text(all), one) => all.contains(&bare(one)),
            _ => false,
        }
    }

    /// Returns whether an append of `added` can have been the last change that led to the value of a key.
    pub fn ends_with(self, state: &Datum, added: &Datum) -> bool {
        match (state, added) {
            (_, Datum::Absent) => true,
            (Datum::Text(all), Datum::Text(last)) => all.ends_with(&**last),
            (Datum::List(all), Datum::List(last)) if self == Model::Set => {
                last.iter().all(|item| all.binary_search(item).is_ok())
            }
            (Datum::List(all), Datum::List(last)) => all.ends_with(last),
            // A number that was stored, or added to nothing.
            (all, last) => all == last,
        }
    }
}

/// Returns the elements that a read of a set showed in the stored form: sorted. The empty set is absent. An element that was shown
/// twice stays, because no set has it twice.
fn sorted(mut items: Vec<Datum>) -> Datum {
    items.sort();
    if items.is_empty() { Datum::Absent } else { Datum::List(items.into()) }
}

fn with(items: &[Datum], value: &Datum) -> Datum {
    let (before, after) = items.split_at(items.partition_point(|item| item < value));
    Datum::List([before, std::slice::from_ref(value), after].concat().into())
}

/// Formats a value, a text without its quotes.
fn bare(value: &Datum) -> String {
    match value {
        Datum::Text(text) => text.to_string(),
        Datum::Absent => String::new(),
        other => other.to_string(),
    }
}

/// Takes a value from a queue without order; returns the rest, or `None` if the result does not fit.
///
/// If the result of a call is unknown, this removes the smallest value. Any other value would do as well. This call matters only if a later
/// call finds the queue empty, and an empty queue has lost all its values.
fn take_any(state: &Datum, result: &KnownResult) -> Option<Datum> {
    match (state, result) {
        (Datum::List(items), KnownResult::Value(value)) => {
            let index = items.binary_search(value).ok()?;
            let rest = [&items[..index], &items[index + 1..]].concat();
            Some(if rest.is_empty() { Datum::Absent } else { Datum::List(rest.into()) })
        }
        _ => take(state, result),
    }
}

/// Takes the first element of a list, or nothing if it is empty; returns the rest, or `None` if the result does not fit.
fn take(state: &Datum, result: &KnownResult) -> Option<Datum> {
    let (first, rest) = match state {
        Datum::List(items) if items.len() > 1 => (items[0].clone(), Datum::List(items[1..].into())),
        Datum::List(items) => (items.first().cloned().unwrap_or_default(), Datum::Absent),
        Datum::Absent => (Datum::Absent, Datum::Absent),
        Datum::Int(_) | Datum::Text(_) => return None,
    };
    (!matches!(result, KnownResult::Value(value) if *value != first)).then_some(rest)
}
