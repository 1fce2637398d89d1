//! The value that keys have before a history begins.
//!
//! It becomes a write before all other calls, so the search and the explanation need no rule for it. The judge of transactions gets it as
//! a value instead, because a level without real time could put such a write later.

use super::edn::{Edn, Reader};
use super::values::Values;
use super::{Entries, JSON, JSON_LINES, Kind, Mistake, json};
use pessimist_check::Ending;
use pessimist_check::client_history::edn::written;
use pessimist_check::client_history::{Call, Conflict, Point};
use pessimist_node::{Datum, Key, Op};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The value of every key before the first call. A history does not show it; without it, keys start without a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Initial(Datum);

impl Initial {
    /// Reads a value in EDN: `0`, `"a b"`, `[1 2]`. A single word needs no quotes.
    pub fn read(text: &str, kind: Kind) -> Result<Self, Mistake> {
        if !has_value(kind) {
            let text = format!("a {} has no initial value: it starts empty or free", kind.name());
            let accepted = "accepted: an initial value for the models register, kv, counter and txn".to_owned();
            return Err(Mistake { line: None, text, accepted });
        }
        value(text).map(Initial)
    }

    /// Returns the value.
    pub fn value(&self) -> &Datum {
        &self.0
    }

    /// Returns the history with a write of this value to each key before all other calls. The number of these writes is the number of
    /// keys.
    pub fn before(&self, calls: &[Call]) -> Vec<Call> {
        let keys: BTreeSet<&Key> = calls.iter().filter_map(|call| call.op.key()).collect();
        let start = Point { place: 0, time: None };
        let write = |key: &Key| Call {
            client: "".into(),
            label: Some("initial".into()),
            op: Op::Put(key.clone(), self.0.clone()),
            invoked: start,
            ended: Some(start),
            ending: Ending::Ok(Datum::Absent),
        };
        keys.into_iter().map(write).chain(calls.iter().cloned()).collect()
    }

    /// Returns the initial value that probably explains a conflict: one that nobody had written, found by a call before which no write
    /// had ended. There is none if another call shows a different one.
    pub fn likely(calls: &[Call], conflict: &Conflict, kind: Kind) -> Option<Self> {
        let writes: Vec<&Call> = calls
            .iter()
            .filter(|call| {
                call.op.key() == Some(&conflict.key) && !call.op.is_read() && call.ending != Ending::Failed
            })
            .collect();
        let is_initial = |call: &Call, value: &Datum| {
            let wrote = |write: &&Call| match &write.op {
                Op::Put(_, new) | Op::Cas { new, .. } => new == value && !call.is_before(write),
                // Several appended values can form this one.
                Op::Append(..) => !call.is_before(write),
                _ => false,
            };
            !writes.iter().any(|write| wrote(write) || write.is_before(call))
        };
        let shown = conflict.shown.iter().map(|position| &calls[*position]);
        let mut values = shown.filter_map(|call| found(call).filter(|value| is_initial(call, value)));
        values
            .find(|value| has_value(kind) && *value != Datum::Absent)
            .filter(|value| !is_contradicted(calls, value, kind))
            .map(Initial)
    }
}

impl Entries {
    /// Returns an initial value as this history would have it: in JSON, `1.0` is `1`.
    pub fn in_own_notation(&self, initial: Initial) -> Initial {
        if ![JSON, JSON_LINES].contains(&self.form) {
            return initial;
        }
        Initial(with_whole_numbers(&initial.0, &Values::from_entries(&self.said)))
    }
}

fn with_whole_numbers(value: &Datum, values: &Values) -> Datum {
    match value {
        Datum::Text(word) if !values.has_text(word) => match json::number(word) {
            Some(Edn::Int(number)) if word.contains('.') => Datum::Int(number),
            _ => value.clone(),
        },
        Datum::List(items) => Datum::List(items.iter().map(|item| with_whole_numbers(item, values)).collect()),
        _ => value.clone(),
    }
}

impl fmt::Display for Initial {
    /// Prints the value so that [`Initial::read`] accepts it.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Datum::Text(word) if value(word).as_ref() == Ok(&self.0) => f.write_str(word),
            other => f.write_str(&written(other)),
        }
    }
}

/// Returns the value that a call certainly found.
fn found(call: &Call) -> Option<Datum> {
    match (&call.op, &call.ending) {
        (Op::Get(_), Ending::Ok(value)) => Some(value.clone()),
        (Op::Cas { expected, .. }, Ending::Ok(_)) => Some(expected.clone()),
        _ => None,
    }
}

/// Returns whether a call found another value than `initial` that nobody had begun to write.
fn is_contradicted(calls: &[Call], initial: &Datum, kind: Kind) -> bool {
    let model = kind.meaning().model;
    // The first write of each value to each key; without a value if that depends on the old one.
    let mut first: BTreeMap<(Option<&Key>, Option<Datum>), &Call> = BTreeMap::new();
    for call in calls.iter().filter(|call| !call.op.is_read() && call.ending != Ending::Failed) {
        let value = match &call.op {
            Op::Put(_, new) | Op::Cas { new, .. } => Some(model.plain(new)),
            Op::Delete(_) => Some(Datum::Absent),
            _ => None,
        };
        first.entry((call.op.key(), value)).or_insert(call);
    }
    calls.iter().any(|call| {
        let has_begun = |value| first.get(&(call.op.key(), value)).is_some_and(|write| !call.is_before(write));
        found(call)
            .is_some_and(|value| value != *initial && !has_begun(None) && !has_begun(Some(model.plain(&value))))
    })
}

/// Returns whether the keys of a model have one value each, which can be there from the beginning.
fn has_value(kind: Kind) -> bool {
    matches!(kind, Kind::Register | Kind::KeyValue)
}

fn value(text: &str) -> Result<Datum, Mistake> {
    if text.trim().is_empty() {
        return Ok(Datum::Text(text.into()));
    }
    let mut reader = Reader::new(text, 1);
    let first = reader.next_value()?;
    match (first, reader.next_value()?) {
        (Some((_, value)), None) => Ok(Values::default().datum(&value)),
        _ => Err(Mistake {
            line: None,
            text: format!("expected one initial value, found {text}"),
            accepted: "accepted: a value in EDN, such as 0, a or \"a b\"".to_owned(),
        }),
    }
}
