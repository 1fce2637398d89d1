//! Explanations of conflicts that need one sentence and no proof: a call that no other call could have helped, and the usual mistakes of
//! queues and locks.

use super::reasons::spoken;
use crate::client_history::Call;
use crate::client_history::order::entries::Entry;
use crate::client_history::order::minimize::found;
use crate::client_history::order::models::{KnownResult, Model};
use crate::history::Ending;
use pessimist_node::{Datum, Op};
use std::collections::BTreeSet;

/// Explains a minimal conflict in a sentence, if it is of a known kind. `names` has one name per call.
pub fn direct(calls: &[Call], model: Model, entries: &[Entry], names: &[String]) -> Option<String> {
    let is_queue =
        |entry: &Entry| matches!(entry.op, Op::Append(..) | Op::Take(_)) && entry.op.key() == entries[0].op.key();
    match entries {
        [entry] => alone(calls, model, entry, &names[0]),
        [_, _, ..] if entries.iter().all(is_queue) => queue(model, entries, names),
        [one, other] if one.op == other.op => lock(model, [one, other], names),
        _ => None,
    }
}

/// Explains a call that has no place in any order, whatever the others did.
fn alone(calls: &[Call], model: Model, entry: &Entry, name: &str) -> Option<String> {
    if matches!(entry.op, Op::Release(_)) {
        let who = if model == Model::Mutex { "Nobody can" } else { &format!("{} cannot", entry.client) };
        return Some(format!("{who} have acquired it before {name}."));
    }
    let value = found(model, entry).filter(|value| *value != Datum::Absent)?;
    let shown = spoken(&value);
    Some(match &value {
        Datum::List(items) => match items.windows(2).find(|pair| model == Model::Set && pair[0] == pair[1]) {
            Some(pair) => format!("{name} shows {} twice. A set has each value once.", spoken(&pair[0])),
            None => list(calls, entry, items, &shown, name),
        },
        _ => format!("Nobody had begun to write {shown}, which {name} found."),
    })
}

/// Explains a list or a set that a call cannot have found.
fn list(calls: &[Call], entry: &Entry, items: &[Datum], shown: &str, name: &str) -> String {
    let writes = calls.iter().filter(|call| call.op.key() == entry.op.key() && call.ending != Ending::Failed);
    let (mut begun, mut later) = (BTreeSet::new(), BTreeSet::new());
    for write in writes {
        let values = if calls[entry.call].is_before(write) { &mut later } else { &mut begun };
        match &write.op {
            Op::Append(_, value) => _ = values.insert(value),
            Op::Put(_, Datum::List(all)) | Op::Cas { new: Datum::List(all), .. } => values.extend(all.iter()),
            _ => {}
        }
    }
    match items.iter().find(|item| !begun.contains(item)).filter(|_| entry.op.is_read()) {
        Some(item) => format!("{name} found {}, but nobody had begun to add it when {name} ended.", spoken(item)),
        None if items.iter().any(|item| later.contains(item)) => {
            format!("The writes that had begun when {name} ended cannot give {shown}, which it found.")
        }
        None => format!("No order of the writes gives {shown}, which {name} found."),
    }
}

/// Explains that a lock was acquired or released twice in a row.
fn lock(model: Model, [one, other]: [&Entry; 2], names: &[String]) -> Option<String> {
    let missing = match (&one.op, model) {
        (Op::Acquire(_), Model::Mutex) => "release",
        (Op::Acquire(_), _) => "release by its holder",
        (Op::Release(_), _) if model == Model::Mutex || one.client == other.client => {
            return Some(format!(
                "{} and {} both released the lock, but it cannot have been acquired for both.",
                names[0], names[1]
            ));
        }
        _ => return None,
    };
    Some(format!("{} and {} both got the lock, and no {missing} can have come between them.", names[0], names[1]))
}

/// Explains that a value was taken twice, that a take found nothing in a queue that was not empty, or that two values were taken in the
/// wrong order.
fn queue(model: Model, entries: &[Entry], names: &[String]) -> Option<String> {
    let taken = |place: &usize| match (&entries[*place].op, &entries[*place].told) {
        (Op::Take(_), KnownResult::Value(value)) => Some(value),
        _ => None,
    };
    let added = |place: &usize| if let Op::Append(_, value) = &entries[*place].op { Some(value) } else { None };
    let takes: Vec<usize> = (0..entries.len()).filter(|place| taken(place).is_some()).collect();
    let adds: Vec<usize> = (0..entries.len()).filter(|place| added(place).is_some()).collect();
    match (adds.as_slice(), takes.as_slice()) {
        ([add], [one, two]) if taken(one) == added(add) && taken(two) == added(add) => {
            let value = spoken(taken(one)?);
            Some(format!("{} and {} both got {value}, which was added once.", names[*one], names[*two]))
        }
        (_, takes) if takes.iter().filter(|take| taken(take) == Some(&Datum::Absent)).count() == 1 => {
            let take = takes.iter().find(|take| taken(take) == Some(&Datum::Absent))?;
            Some(format!("The queue cannot have been empty during {}, which found nothing.", names[*take]))
        }
        ([one, two], [_] | [_, _]) if model != Model::Bag => {
            let is_before =
                |one: &usize, two: &usize| entries[*one].ended.is_some_and(|end| end < entries[*two].invoked);
            let (first, second) = if is_before(one, two) { (one, two) } else { (two, one) };
            let (earlier, later) = (spoken(added(first)?), spoken(added(second)?));
            is_before(first, second)
                .then(|| format!("{earlier} was added before {later}, so it must be taken before {later}."))
        }
        _ => None,
    }
}
