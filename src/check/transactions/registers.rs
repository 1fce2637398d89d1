//! The versions of a register. Its reads show who read from whom, but not the order of the writes.

use super::accesses::{Accesses, Facts, KeyFacts, Origin, Read, Version};
use super::anomalies::{Anomaly, Doubt};
use pessimist_node::{Datum, Key};
use std::collections::BTreeMap;

/// Finds the versions of a register, and the anomalies that its reads show.
pub fn versions(key: &Key, accesses: &Accesses, facts: &mut Facts) -> KeyFacts {
    let initial = initial(accesses, facts);
    let mut versions = vec![Version { value: initial.cloned().unwrap_or_default(), writer: None }];
    let mut version_by: BTreeMap<usize, usize> = BTreeMap::new();
    for write in accesses.writes.iter().filter(|write| write.is_final && facts.took_effect[write.by]) {
        version_by.insert(write.by, versions.len());
        versions.push(Version { value: write.value.clone(), writer: Some(write.by) });
    }
    let mut reads = Vec::new();
    for read in &accesses.reads {
        let (reader, key, value) = (read.by, key.clone(), read.value.clone());
        match origin(accesses, read, facts) {
            Origin::Write(write) if write.by == reader => {}
            Origin::Write(write) if write.is_final => reads.push((reader, version_by[&write.by])),
            Origin::Write(write) => {
                facts.anomalies.push(Anomaly::IntermediateRead { reader, writer: write.by, key, value });
            }
            Origin::Aborted(writer) => facts.anomalies.push(Anomaly::AbortedRead { reader, writer, key, value }),
            Origin::Either(one, other) => facts.doubt = Some(Doubt::Ambiguous { writers: [one, other], key, value }),
            // Other values that nobody wrote come from outside of the recorded transactions, at an unknown time.
            Origin::Nobody if Some(read.value) == initial => reads.push((reader, 0)),
            Origin::Nobody => {}
        }
    }
    reads.sort_unstable_by_key(|(reader, version)| (*version, *reader));
    reads.dedup();
    KeyFacts { key: key.clone(), versions, ordered: 1, witness: None, reads }
}

/// Finds out who wrote the value of a read.
fn origin<'b, 'a>(accesses: &'b Accesses<'a>, read: &Read, facts: &Facts) -> Origin<'b, 'a> {
    match accesses.origin(read.value, facts.transactions) {
        // It wrote the same value that it had found.
        Origin::Write(write) if write.by == read.by && read.is_external => Origin::Nobody,
        // Writing nothing leads back to the initial value.
        Origin::Write(write) if *read.value == Datum::Absent => Origin::Either(write.by, write.by),
        origin => origin,
    }
}

/// Returns the value that the register had before the first transaction: the only one that was read and that nobody wrote.
fn initial<'a>(accesses: &Accesses<'a>, facts: &Facts) -> Option<&'a Datum> {
    let unwritten = |read: &&Read| matches!(origin(accesses, read, facts), Origin::Nobody);
    let mut values: Vec<&Datum> = accesses.reads.iter().filter(unwritten).map(|read| read.value).collect();
    values.sort_unstable();
    values.dedup();
    match values[..] {
        // It cannot have begun with another value if somebody found none.
        [first, ..] if *first == Datum::Absent => Some(first),
        [only] => Some(only),
        _ => None,
    }
}
