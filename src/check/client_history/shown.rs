//! Analysis of calls to a store: the writes that each read shows, and the real-time order of writes.
//!
//! A value identifies its write. If two writes of a key store the same value, a read does not show which of them it saw. Calls
//! that use a key in different ways (a list that is also put, a queue) are ambiguous too. In these cases nothing is judged,
//! and the error gives the reason.
//!
//! # Which write is older
//!
//! A write *is older* than another one of its key if it had certainly taken effect before the other began: because its client
//! had been told ok, or because a read had shown it. Overlapping writes have no order. This real-time order is the only
//! assumption about registers: if a store lets an earlier write win over a later one, because of a slow clock, its clients
//! read old values, and that is reported. For lists, the order of the elements that a read shows is known as well.
//!
//! A read that shows no value may show the initial state, or the effect of any deletion that had begun. It counts as a
//! violation only if none of these can explain it.

use super::{Call, Ending, Point};
use pessimist_node::{Datum, Key, Op, SharedSort};
use pessimist_trace::with_owner;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Calls, with the writes that each read shows. Calls are identified by their index.
pub(in super::super) struct Shown<'a> {
    pub calls: &'a [Call],
    keys: BTreeMap<&'a Key, Writes<'a>>,
    readings: Vec<Option<Reading>>,
    /// For each write, the moment at which it had certainly taken effect.
    effective: Vec<Option<Point>>,
}

/// The writes of one key that may have taken effect.
#[derive(Default)]
struct Writes<'a> {
    by_value: BTreeMap<&'a Datum, usize>,
    deletions: Vec<usize>,
    is_list: bool,
    is_register: bool,
}

#[derive(Clone, Debug, Default)]
pub(in super::super) struct Reading {
    /// The writes: one, several siblings, or the elements of a list in their order. Empty if the read shows no value.
    pub writes: Vec<usize>,
    /// If it shows no value: the deletions that may be the reason.
    pub deletions: Vec<usize>,
    /// A value that nobody wrote.
    pub foreign: Option<Datum>,
}

/// The effect of a write on its key.
enum Effect<'a> {
    Put(&'a Datum),
    Append(&'a Datum),
    Delete,
}

fn effect(op: &Op) -> Option<(&Key, Effect<'_>)> {
    match op {
        Op::Put(key, Datum::Absent) | Op::Delete(key) | Op::Cas { key, new: Datum::Absent, .. } => {
            Some((key, Effect::Delete))
        }
        Op::Put(key, value) | Op::Cas { key, new: value, .. } => Some((key, Effect::Put(value))),
        Op::Append(key, value) => Some((key, Effect::Append(value))),
        _ => None,
    }
}

impl<'a> Shown<'a> {
    /// Analyses calls, or returns the reason why that is impossible.
    pub fn new(calls: &'a [Call]) -> Result<Self, String> {
        let mut keys: BTreeMap<&Key, Writes<'a>> = BTreeMap::new();
        for (index, call) in calls.iter().enumerate().filter(|(_, call)| call.ending != Ending::Failed) {
            if let Op::Take(key) = &call.op {
                return Err(format!("values are taken from {key}, so it is a queue and not a store"));
            }
            let Some((key, effect)) = effect(&call.op) else { continue };
            let writes = keys.entry(key).or_default();
            let (Effect::Put(value) | Effect::Append(value)) = effect else {
                (writes.is_register, _) = (true, writes.deletions.push(index));
                continue;
            };
            let is_append = matches!(effect, Effect::Append(_));
            (writes.is_list, writes.is_register) = (writes.is_list | is_append, writes.is_register | !is_append);
            if writes.by_value.insert(value, index).is_some() {
                return Err(format!("two writes of {key} store {value}, so a read does not show which it saw"));
            }
        }
        if let Some((key, _)) = keys.iter().find(|(_, writes)| writes.is_list && writes.is_register) {
            return Err(format!("{key} is both appended to and put or deleted"));
        }
        let mut shown = Shown { calls, keys, readings: vec![None; calls.len()], effective: vec![None; calls.len()] };
        shown.readings = calls.iter().map(|call| shown.reading_of(call)).collect();
        shown.effective = shown.effects();
        Ok(shown)
    }

    /// Returns the writes that a call saw, if it was a read that ended or a compare-and-set that succeeded.
    fn reading_of(&self, call: &Call) -> Option<Reading> {
        let (key, value) = match (&call.op, &call.ending) {
            (Op::Get(key), Ending::Ok(value)) => (key, value),
            (Op::Cas { key, expected, .. }, Ending::Ok(_)) => (key, expected),
            _ => return None,
        };
        Some(self.reading_of_value(key, value, call.ended.map_or(u32::MAX, |end| end.place)))
    }

    /// Returns the writes that a read would show of the values that a replica stores at a place in the history.
    pub fn reading_of_stored(&self, key: &Key, values: &[Datum], place: u32) -> Reading {
        let mut all = Reading::default();

        for value in if values.is_empty() { &[Datum::Absent] } else { values } {
            let Reading { writes, deletions, foreign } = self.reading_of_value(key, value, place);
            all.writes.extend(writes);
            all.deletions.extend(deletions);
            all.foreign = all.foreign.or(foreign);
        }

        all
    }

    fn reading_of_value(&self, key: &Key, value: &Datum, place: u32) -> Reading {
        let nothing = Writes::default();
        let writes = self.keys.get(key).unwrap_or(&nothing);
        if let Some(write) = writes.by_value.get(value).filter(|_| !writes.is_list) {
            return Reading { writes: vec![*write], ..Reading::default() };
        }
        let items: &[Datum] = match value {
            Datum::Absent => &[],
            // A read of a register that returns a list shows siblings.
            Datum::List(items) => items,
            single => std::slice::from_ref(single),
        };
        let mut reading = Reading::default();
        let mut once = BTreeSet::new();
        for item in items {
            match writes.by_value.get(item) {
                Some(write) if once.insert(*write) => reading.writes.push(*write),
                Some(_) => {}
                None => reading.foreign = Some(item.clone()),
            }
        }
        if items.is_empty() {
            let begun = |index: &&usize| self.calls[**index].invoked.place < place;
            reading.deletions = writes.deletions.iter().filter(begun).copied().collect();
        }
        reading
    }

    fn effects(&self) -> Vec<Option<Point>> {
        let acknowledged = |call: &Call| matches!(call.ending, Ending::Ok(_)).then_some(call.ended).flatten();
        let mut effective: Vec<Option<Point>> = self.calls.iter().map(acknowledged).collect();
        for (call, reading) in self.calls.iter().zip(&self.readings) {
            for write in reading.iter().flat_map(|reading| &reading.writes) {
                let seen = effective[*write].into_iter().chain(call.ended).min();
                effective[*write] = seen;
            }
        }
        effective
    }

    /// Returns the writes that a call saw, if it read.
    pub fn reading(&self, index: usize) -> Option<&Reading> {
        self.readings[index].as_ref()
    }

    /// Iterates over the answered reads, in the order in which they began.
    pub fn reads(&self) -> impl Iterator<Item = (usize, &Reading)> {
        self.readings.iter().enumerate().filter_map(|(index, reading)| Some((index, reading.as_ref()?)))
    }

    /// Returns whether a call may have changed its key.
    pub fn is_write(&self, index: usize) -> bool {
        self.calls[index].ending != Ending::Failed && effect(&self.calls[index].op).is_some()
    }

    pub fn is_acknowledged(&self, index: usize) -> bool {
        self.is_write(index) && matches!(self.calls[index].ending, Ending::Ok(_))
    }

    pub fn key(&self, index: usize) -> Option<&'a Key> {
        self.calls[index].op.key()
    }

    /// Returns whether a key is a list that is appended to.
    pub fn is_list(&self, key: &Key) -> bool {
        self.keys.get(key).is_some_and(|writes| writes.is_list)
    }

    /// Iterates over the keys that are written, each with all its writes in the order in which they began.
    pub fn keys(&self) -> impl Iterator<Item = (&'a Key, Vec<usize>)> {
        self.keys.iter().map(|(key, writes)| {
            let mut all: Vec<usize> = writes.by_value.values().chain(&writes.deletions).copied().collect();
            all.shared_sort_by_key(|index| self.calls[*index].invoked);
            (*key, all)
        })
    }

    /// Returns the write that stores this value.
    pub fn writer(&self, key: &Key, value: &Datum) -> Option<usize> {
        self.keys.get(key)?.by_value.get(value).copied()
    }

    /// Returns whether one write of a key is certainly older than another.
    pub fn is_older(&self, one: usize, other: usize) -> bool {
        self.effective[one].is_some_and(|effective| effective < self.calls[other].invoked)
    }

    /// Iterates over the acknowledged writes of the same key that are certainly newer than this write.
    pub fn newer_acknowledged(&self, write: usize) -> impl Iterator<Item = usize> {
        let writes = self.key(write).and_then(|key| self.keys.get(key)).into_iter();
        let all = writes.flat_map(|writes| writes.by_value.values().chain(&writes.deletions).copied());
        all.filter(move |other| self.is_acknowledged(*other) && self.is_older(write, *other))
    }

    /// Returns whether a read of a register can only show values that are older than a write.
    pub fn is_behind(&self, reading: &Reading, write: usize) -> bool {
        let mut candidates = reading.writes.iter().chain(&reading.deletions);
        reading.foreign.is_none() && candidates.all(|one| *one != write && self.is_older(*one, write))
    }

    /// Returns the reads of lists, without those whose list is the beginning of another one, because the other shows the same.
    pub fn longest_lists(&self) -> Vec<(usize, &Reading)> {
        let mut lists: Vec<(usize, &Reading)> =
            self.reads().filter(|(read, _)| self.key(*read).is_some_and(|key| self.is_list(key))).collect();
        lists.shared_sort_by_key(|(read, reading)| (std::cmp::Reverse(reading.writes.len()), *read));
        let mut longest: Vec<(usize, &Reading)> = Vec::new();
        for (read, reading) in lists {
            let is_part = |(other, it): &(usize, &Reading)| {
                self.key(*other) == self.key(read) && it.writes.starts_with(&reading.writes)
            };
            if !longest.iter().any(is_part) {
                longest.push((read, reading));
            }
        }
        longest
    }

    /// Returns the first read that already shows these writes, among those whose list is the beginning of this read's list.
    pub fn first_to_show(&self, read: usize, whole: &Reading, writes: [usize; 2]) -> usize {
        let index = |write: &usize| whole.writes.iter().position(|one| one == write);
        let needed = writes.iter().filter_map(index).max().unwrap_or(0);
        let shows = |(other, it): &(usize, &Reading)| {
            self.key(*other) == self.key(read) && it.writes.len() > needed && whole.writes.starts_with(&it.writes)
        };
        let first = self.reads().filter(shows).min_by_key(|(other, _)| self.calls[*other].ended);
        first.map_or(read, |(other, _)| other)
    }

    // Descriptions of calls.

    /// Describes a call: `c1's x=1`.
    pub fn tell(&self, index: usize) -> String {
        with_owner(self.client(index), &self.operation(index))
    }

    /// Names the operation of a call: `x=1`, `the deletion of x`.
    pub fn operation(&self, index: usize) -> String {
        match &self.calls[index].op {
            Op::Get(key) => format!("the read of {key}"),
            Op::Append(key, value) => format!("the append of {value} to {key}"),
            Op::Delete(key) => format!("the deletion of {key}"),
            other => other.to_string(),
        }
    }

    /// Describes a read by its result: `x=1`.
    pub fn tell_read(&self, index: usize) -> String {
        match (&self.calls[index].op, &self.calls[index].ending) {
            (Op::Get(key), Ending::Ok(value)) => format!("{key}={value}"),
            (op, _) => op.to_string(),
        }
    }

    pub fn client(&self, index: usize) -> &Arc<str> {
        &self.calls[index].client
    }
}

/// A breach: calls that violate a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Breach {
    pub headline: String,
    /// The observations that prove it, one per line, each with its moment.
    pub seen: Vec<(String, Option<Point>)>,
    pub shows: usize,
    pub others: Vec<usize>,
}

impl Breach {
    pub(in super::super) fn new(shows: usize, headline: String) -> Self {
        Breach { headline, seen: vec![], shows, others: vec![] }
    }

    pub(in super::super) fn saw(mut self, line: String, at: Option<Point>) -> Self {
        self.seen.push((line, at));
        self
    }

    pub(in super::super) fn with(mut self, others: impl IntoIterator<Item = usize>) -> Self {
        self.others.extend(others);
        self
    }
}

/// For each call, the writes that its client knew of when the call began.
pub(in super::super) struct KnownWrites {
    group: Vec<usize>,
    groups: Vec<Trail>,
    /// For each call, the lengths of `own`, `seen` and `single` in its trail when it began.
    lengths: Vec<(usize, usize, usize)>,
}

/// The writes that a client has made and seen, in the order in which it learned of them.
#[derive(Default)]
struct Trail {
    own: Vec<usize>,
    seen: Vec<(usize, usize)>,
    /// Each read that showed exactly one write, after that write. Unlike in `seen`, a write may occur again.
    single: Vec<(usize, usize)>,
    once: BTreeSet<usize>,
}

impl KnownWrites {
    /// Collects the known writes, for each key separately or for all keys together.
    pub fn new(shown: &Shown<'_>, by_key: bool) -> Self {
        let calls = shown.calls;
        let mut names = BTreeMap::new();
        let group: Vec<usize> = (0..calls.len())
            .map(|index| {
                let key = shown.key(index).filter(|_| by_key);
                let next = names.len();
                *names.entry((&calls[index].client, key)).or_insert(next)
            })
            .collect();
        let mut groups: Vec<Trail> = (0..names.len()).map(|_| Trail::default()).collect();
        let mut lengths = vec![(0, 0, 0); calls.len()];
        for (is_end, index) in moments(calls) {
            let trail = &mut groups[group[index]];
            if !is_end {
                lengths[index] = (trail.own.len(), trail.seen.len(), trail.single.len());
                continue;
            }
            if shown.is_acknowledged(index) {
                trail.own.push(index);
            }
            if let Some([write]) = shown.reading(index).map(|reading| &reading.writes[..]) {
                trail.single.push((*write, index));
            }
            for write in shown.reading(index).into_iter().flat_map(|reading| &reading.writes) {
                if trail.once.insert(*write) {
                    trail.seen.push((*write, index));
                }
            }
        }
        KnownWrites { group, groups, lengths }
    }

    /// Returns the client's own writes that had been acknowledged before the call began.
    pub fn own(&self, index: usize) -> &[usize] {
        &self.groups[self.group[index]].own[..self.lengths[index].0]
    }

    /// Returns the writes that the client had seen before the call began, each with the read that showed it first.
    pub fn seen(&self, index: usize) -> &[(usize, usize)] {
        &self.groups[self.group[index]].seen[..self.lengths[index].1]
    }

    /// Returns all reads of the client that had shown exactly one write before the call began, as pairs of write and read.
    pub fn single_reads(&self, index: usize) -> &[(usize, usize)] {
        &self.groups[self.group[index]].single[..self.lengths[index].2]
    }
}

/// Returns the beginnings and certain ends (`true`) of calls, in the order in which they happened.
pub(in super::super) fn moments(calls: &[Call]) -> Vec<(bool, usize)> {
    let begins = calls.iter().enumerate().map(|(index, call)| (call.invoked.place, false, index));
    let ends = calls.iter().enumerate().filter_map(|(index, call)| Some((call.certain_end()?.place, true, index)));
    let mut moments: Vec<(u32, bool, usize)> = begins.chain(ends).collect();
    moments.shared_sort();
    moments.into_iter().map(|(_, is_end, index)| (is_end, index)).collect()
}
