//! Who read, wrote and saw which versions of each key.

use super::Transaction;
use super::anomalies::{Anomaly, Doubt};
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

    /// Returns the versions whose order is not known: `(writer, version)`.
    pub fn unordered(&self) -> impl Iterator<Item = (usize, usize)> + '_ {
        (self.ordered..self.versions.len()).filter_map(|version| Some((self.versions[version].writer?, version)))
    }

    /// Returns whether one version is certainly earlier than another.
    pub fn is_known(&self, before: usize, after: usize) -> bool {
        before < after && before < self.ordered
    }
}

/// Everything that the results of transactions say, before any search.
pub struct Facts<'a> {
    /// The transactions.
    pub transactions: Vec<&'a Transaction>,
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
    pub is_aborted: bool,
    /// The position in the history at which its transaction began.
    pub began: u32,
}

/// A read of a key in a committed transaction.
pub struct Read<'a> {
    pub by: usize,
    /// Its position in the transaction.
    pub step: usize,
    pub value: &'a Datum,
    /// Whether the transaction had not yet written the key.
    pub is_external: bool,
    /// The position in the history at which its transaction ended.
    pub ended: u32,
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
    pub of_value: BTreeMap<&'a Datum, Writes>,
}

/// The writes of one value, as indices in [`Accesses::writes`], in the order in which their transactions began.
#[derive(Default)]
pub struct Writes {
    /// Those that other transactions may see.
    pub clean: Vec<usize>,
    /// Those of aborted transactions, and those to a register that their own transaction replaced.
    pub dirty: Vec<usize>,
}

impl<'a> Accesses<'a> {
    /// Groups the writes by their values.
    pub fn index_values(&mut self) {
        let mut writes: Vec<(usize, &Write<'a>)> = self.writes.iter().enumerate().collect();
        writes.sort_by_key(|(_, write)| write.began);
        for (index, write) in writes {
            let of_value = self.of_value.entry(write.value).or_default();
            let is_dirty = write.is_aborted || !self.is_list && !write.is_final;
            if is_dirty { of_value.dirty.push(index) } else { of_value.clean.push(index) }
        }
    }

    /// Returns the longest read of a list, the first one if there are several.
    pub fn longest(&self) -> Option<&Read<'a>> {
        self.reads.iter().rev().max_by_key(|read| read.items().len())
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

    /// Returns the writes of a value.
    pub fn writes_with(&self, value: &Datum) -> &Writes {
        static NONE: Writes = Writes { clean: Vec::new(), dirty: Vec::new() };
        self.of_value.get(value).unwrap_or(&NONE)
    }

    /// Returns the clean write of a value, if there is exactly one.
    pub fn only_write(&self, value: &Datum) -> Option<&Write<'a>> {
        if let [only] = self.writes_with(value).clean[..] { Some(&self.writes[only]) } else { None }
    }

    /// Returns those of the writes of a value whose transactions had begun when the transaction of a read ended.
    pub fn begun<'b>(&self, writes: &'b [usize], read: &Read) -> &'b [usize] {
        &writes[..writes.partition_point(|index| self.writes[*index].began <= read.ended)]
    }
}
