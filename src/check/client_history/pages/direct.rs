//! The conflicts that need one sentence and no proof: a call that no other call could have helped, and the usual mistakes of queues and
//! locks. Each sentence is checked against all calls of the history, also the hidden ones.

use super::spoken;
use crate::client_history::Call;
use crate::client_history::order::entries::Entry;
use crate::client_history::order::excerpt::{contributes, written};
use crate::client_history::order::minimize::found;
use crate::client_history::order::models::{KnownResult, Model};
use crate::history::Ending;
use pessimist_node::{Datum, Op};

/// Explains a minimal conflict in a sentence, if it is of a known kind. `names` has one name per call.
pub fn direct(calls: &[Call], model: Model, entries: &[Entry], names: &[String]) -> Option<String> {
    let is_queue =
        |entry: &Entry| matches!(entry.op, Op::Append(..) | Op::Take(_)) && entry.op.key() == entries[0].op.key();
    match entries {
        [entry] => alone(calls, model, entry, &names[0]),
        [_, _, ..] if entries.iter().all(is_queue) => queue(calls, model, entries, names),
        [one, other] if one.op == other.op => lock(model, [one, other], names),
        _ => None,
    }
}

/// Explains a call that fits in no order, whatever the others did.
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
        _ => unwritten(calls, model, entry, &value, name),
    })
}

/// Explains a value that a call found, although no write can have stored it.
pub fn unwritten(calls: &[Call], model: Model, entry: &Entry, value: &Datum, name: &str) -> String {
    let shown = spoken(value);
    let writes: Vec<&Call> = begun(calls, entry).filter(|call| contributes(model, &call.op, value)).collect();
    if writes.is_empty() {
        format!("Nobody had begun to write {shown}, which {name} found.")
    } else if writes
        .iter()
        .all(|call| call.ending == Ending::Failed && written(model, &call.op).as_ref() == Some(value))
    {
        format!("{name} found {shown}, but each call that had tried to write it failed.")
    } else {
        format!("No order of the writes gives {shown}, which {name} found.")
    }
}

/// Iterates over the other calls of the same key that had begun when a call ended, including those that failed.
fn begun<'a>(calls: &'a [Call], entry: &'a Entry) -> impl Iterator<Item = &'a Call> {
    let is_begun = |(index, call): &(usize, &Call)| {
        *index != entry.call && call.op.key() == entry.op.key() && !calls[entry.call].is_before(call)
    };
    calls.iter().enumerate().filter(is_begun).map(|(_, call)| call)
}

/// Explains a list or a set that a call cannot have found.
fn list(calls: &[Call], entry: &Entry, items: &[Datum], shown: &str, name: &str) -> String {
    let adds = |call: &Call, item: &Datum| match &call.op {
        Op::Append(_, value) => value == item,
        Op::Put(_, Datum::List(all)) | Op::Cas { new: Datum::List(all), .. } => all.contains(item),
        _ => false,
    };
    let (failed, others): (Vec<&Call>, Vec<&Call>) =
        begun(calls, entry).partition(|call| call.ending == Ending::Failed);
    let is_later = |call: &&Call| call.op.key() == entry.op.key() && calls[entry.call].is_before(call);
    let mut later = calls.iter().filter(is_later).filter(|call| call.ending != Ending::Failed);
    match items.iter().find(|item| !others.iter().any(|call| adds(call, item))).filter(|_| entry.op.is_read()) {
        Some(item) if failed.iter().any(|call| adds(call, item)) => {
            format!("{name} found {}, but each call that had tried to add it failed.", spoken(item))
        }
        Some(item) => format!("{name} found {}, but nobody had begun to add it when {name} ended.", spoken(item)),
        None if later.any(|call| items.iter().any(|item| adds(call, item))) => {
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
fn queue(calls: &[Call], model: Model, entries: &[Entry], names: &[String]) -> Option<String> {
    let taken = |index: &usize| match (&entries[*index].op, &entries[*index].result) {
        (Op::Take(_), KnownResult::Value(value)) => Some(value),
        _ => None,
    };
    let added = |index: &usize| if let Op::Append(_, value) = &entries[*index].op { Some(value) } else { None };
    let takes: Vec<usize> = (0..entries.len()).filter(|index| taken(index).is_some()).collect();
    let adds: Vec<usize> = (0..entries.len()).filter(|index| added(index).is_some()).collect();
    // Returns whether no other call had begun to add the same value when the last take ended.
    let is_only = |add: &usize| {
        let is_in_time = |call: &Call| takes.iter().any(|take| !calls[entries[*take].call].is_before(call));
        let is_alike =
            |call: &&Call| call.op == entries[*add].op && call.ending != Ending::Failed && is_in_time(call);
        calls.iter().filter(is_alike).count() == 1
    };
    match (adds.as_slice(), takes.as_slice()) {
        ([add], [one, two]) if taken(one) == added(add) && taken(two) == added(add) && is_only(add) => {
            let value = spoken(taken(one)?);
            Some(format!("{} and {} both got {value}, which had been added only once.", names[*one], names[*two]))
        }
        (_, takes) if takes.iter().filter(|take| taken(take) == Some(&Datum::Absent)).count() == 1 => {
            let take = takes.iter().find(|take| taken(take) == Some(&Datum::Absent))?;
            Some(format!("The queue cannot have been empty during {}, which found nothing.", names[*take]))
        }
        ([first, second], [_] | [_, _]) if model != Model::Bag && entries[*first].is_before(&entries[*second]) => {
            let overtaking: Vec<&usize> = takes.iter().filter(|take| taken(take) != added(first)).collect();
            let [take] = overtaking[..] else { return None };
            let (earlier, later) = (spoken(added(first)?), spoken(added(second)?));
            (taken(take) == added(second) && is_only(first) && is_only(second)).then(|| {
                let name = &names[*take];
                format!("{earlier} was added before {later}, so it must be taken before {later}. But {name} got {later} first.")
            })
        }
        _ => None,
    }
}
