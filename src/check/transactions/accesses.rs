//! Who read, wrote and saw which versions of each key.

use super::anomalies::{Anomaly, Doubt};
use super::{Outcome, Transaction};
use pessimist_node::{Datum, Key};
use std::collections::BTreeMap;

/// A value that a key had.
#[derive(Clone, Debug)]
pub struct Version {
    /// The value; of a list, the last element.
    pub value: Datum,
    /// The transaction that wrote it. `None` for the initial version, and if it is not known.
    pub writer: Option<usize>,
}

/// The versions of one key.
#[derive(Debug)]
pub struct KeyFacts {
    /// The key.
    pub key: Key,
    /// Its versions. The first one is the initial value.
    pub versions: Vec<Version>,
    /// The number of versions whose order is known. They are the first ones, and earlier than all others.
    pub ordered: usize,
    /// A committed transaction that saw the order, if there is one.
    pub witness: Option<usize>,
    /// The transactions that read a version of another one, sorted by version: `(transaction, version)`.
    pub reads: Vec<(usize, usize)>,
}

impl KeyFacts {
    /// Returns the transactions that read a version.
    pub fn readers(&self, version: usize) -> impl Iterator<Item = usize> + '_ {
        let first = self.reads.partition_point(|(_, other)| *other < version);
        self.reads[first..].iter().take_while(move |(_, other)| *other == version).map(|(reader, _)| *reader)
    }

    /// Returns whether one version is certainly earlier than another.
    pub fn is_known(&self, before: usize, after: usize) -> bool {
        before < after && before < self.ordered
    }
}

/// Everything that the results of transactions say, before any search.
pub struct Facts<'a> {
    /// The transactions.
    pub transactions: &'a [Transaction],
    /// Whether each of them took effect. One with an unknown outcome did if somebody read its writes; otherwise it need not have.
    pub took_effect: Vec<bool>,
    /// The keys.
    pub keys: Vec<KeyFacts>,
    /// The anomalies that need no graph.
    pub anomalies: Vec<Anomaly>,
    /// The reason why an absence of anomalies proves nothing.
    pub doubt: Option<Doubt>,
}

/// A write of a key.
pub struct Write<'a> {
    pub by: usize,
    /// Its position in the transaction.
    pub step: usize,
    pub value: &'a Datum,
    /// Whether it is the last one of its transaction to this key.
    pub is_final: bool,
}

/// A read of a key in a committed transaction.
pub struct Read<'a> {
    pub by: usize,
    /// Its position in the transaction.
    pub step: usize,
    pub value: &'a Datum,
    /// Whether the transaction had not yet written the key.
    pub is_external: bool,
}

impl<'a> Read<'a> {
    /// Returns the elements of a list.
    pub fn items(&self) -> &'a [Datum] {
        match self.value {
            Datum::List(items) => items,
            _ => &[],
        }
    }
}

/// All accesses to one key, in the order of transactions and their steps.
#[derive(Default)]
pub struct Accesses<'a> {
    pub is_list: bool,
    /// Whether somebody wrote the key as a register.
    pub is_register: bool,
    pub writes: Vec<Write<'a>>,
    pub reads: Vec<Read<'a>>,
    /// The indices in `writes` for each value.
    pub of_value: BTreeMap<&'a Datum, Vec<usize>>,
}

/// The origin of a value.
pub enum Origin<'b, 'a> {
    /// One transaction wrote it that may have taken effect.
    Write(&'b Write<'a>),
    /// Only a transaction wrote it that took no effect.
    Aborted(usize),
    /// Two writes are possible.
    Either(usize, usize),
    /// Nobody wrote it.
    Nobody,
}

impl<'a> Accesses<'a> {
    /// Returns the longest read of a list, the first one if there are several.
    pub fn longest(&self) -> Option<&Read<'a>> {
        self.reads.iter().rev().max_by_key(|read| read.items().len())
    }

    /// Returns the values whose writes are proven by reads. Reads of a list begin with the same elements, so the longest one has most.
    pub fn seen(&self) -> Vec<&'a Datum> {
        if self.is_list {
            let longest = self.longest().map_or(&[][..], Read::items);
            longest.iter().chain(self.reads.iter().filter_map(|read| read.items().last())).collect()
        } else {
            self.reads.iter().map(|read| read.value).collect()
        }
    }

    /// Returns the writes of a transaction.
    pub fn writes_of(&self, transaction: usize) -> &[Write<'a>] {
        let first = self.writes.partition_point(|write| write.by < transaction);
        let end = self.writes.partition_point(|write| write.by <= transaction);
        &self.writes[first..end]
    }

    /// Returns whether anybody tried to write a value.
    pub fn is_written(&self, value: &Datum) -> bool {
        self.of_value.contains_key(value)
    }

    /// Finds out who wrote a value.
    pub fn origin(&self, value: &Datum, transactions: &[Transaction]) -> Origin<'_, 'a> {
        let Some(places) = self.of_value.get(value) else { return Origin::Nobody };
        let has_aborted = |place: &&usize| transactions[self.writes[**place].by].outcome == Outcome::Aborted;
        let mut possible = places.iter().filter(|place| !has_aborted(place)).map(|place| &self.writes[*place]);
        match (possible.next(), possible.next_back()) {
            (None, _) => Origin::Aborted(self.writes[places[0]].by),
            (Some(write), None) => Origin::Write(write),
            // A transaction may write the same value to a register again.
            (Some(first), Some(last)) if first.by == last.by && !self.is_list => Origin::Write(last),
            (Some(first), Some(last)) => Origin::Either(first.by, last.by),
        }
    }
}
