//! The versions of a list. Each read shows the order of all appends before it.

use super::accesses::{Accesses, Facts, KeyFacts, Origin, Read, Version};
use super::anomalies::{Anomaly, Doubt};
use pessimist_node::{Datum, Key};
use std::collections::BTreeMap;

/// Finds the versions of a list, and the anomalies that its reads show.
pub fn versions(key: &Key, accesses: &Accesses, facts: &mut Facts) -> KeyFacts {
    let longest = accesses.longest().filter(|read| !read.items().is_empty());
    let items = longest.map_or(&[][..], Read::items);
    let initial = initial_length(accesses, items);
    let value = items[..initial].last().cloned().unwrap_or_default();
    let mut of_key = KeyFacts {
        key: key.clone(),
        versions: vec![Version { value, writer: None }],
        ordered: 1,
        witness: longest.map(|read| read.by),
        reads: vec![],
    };
    // The version after each number of elements.
    let mut versions_by_length = vec![0; initial + 1];
    // The first version that ends with an element.
    let mut version_of: BTreeMap<&Datum, usize> = items[..initial].iter().map(|value| (value, 0)).collect();
    for value in &items[initial..] {
        let reader = longest.map_or(0, |read| read.by);
        let (key, mut again) = (key.clone(), version_of.contains_key(value));
        let mut writer = None;
        match accesses.origin(value, facts.transactions) {
            Origin::Either(one, other) => {
                // Both may have appended it, one after the other.
                again = false;
                facts.doubt = Some(Doubt::Ambiguous { writers: [one, other], key, value: value.clone() });
            }
            _ if again => facts.anomalies.push(Anomaly::DuplicateElement { reader, key, value: value.clone() }),
            Origin::Write(write) => writer = Some(write.by),
            Origin::Aborted(writer) => {
                facts.anomalies.push(Anomaly::AbortedRead { reader, writer, key, value: value.clone() });
            }
            Origin::Nobody => facts.anomalies.push(Anomaly::UnwrittenRead { reader, key, value: value.clone() }),
        }
        if !again {
            version_of.entry(value).or_insert(of_key.versions.len());
            of_key.versions.push(Version { value: value.clone(), writer });
        }
        versions_by_length.push(of_key.versions.len() - 1);
    }
    of_key.ordered = of_key.versions.len();
    let mut last = None;
    for write in accesses.writes.iter().filter(|write| facts.took_effect[write.by]) {
        // Appends of one transaction that nobody read follow one another, so they count as one.
        if !version_of.contains_key(write.value) && last.replace(write.by) != Some(write.by) {
            of_key.versions.push(Version { value: write.value.clone(), writer: Some(write.by) });
        }
    }
    for read in &accesses.reads {
        let shared = items.iter().zip(read.items()).take_while(|(one, other)| one == other).count();
        if shared < read.items().len() {
            facts.anomalies.push(incompatible(key, longest, read));
        }
        facts.anomalies.extend(future_read(key, accesses, read, &version_of));
        let version = match read.items().last() {
            Some(value) if shared < read.items().len() => version_of.get(value).copied(),
            _ => Some(versions_by_length[shared]),
        };
        let Some(version) = version.filter(|version| of_key.versions[*version].writer != Some(read.by)) else {
            continue;
        };
        of_key.reads.push((read.by, version));
        facts
            .anomalies
            .extend(read.items().last().and_then(|value| intermediate_read(key, accesses, read, value, facts)));
    }
    of_key.reads.sort_unstable_by_key(|(reader, version)| (*version, *reader));
    of_key.reads.dedup();
    of_key
}

/// Returns the number of elements that the list had before the first transaction: nobody appended them, and every read has them.
fn initial_length(accesses: &Accesses, items: &[Datum]) -> usize {
    let unwritten = items.iter().take_while(|value| !accesses.is_written(value)).count();
    let begins = |read: &Read| read.items().starts_with(&items[..unwritten]);
    if accesses.reads.iter().all(begins) { unwritten } else { 0 }
}

fn incompatible(key: &Key, longest: Option<&Read>, read: &Read) -> Anomaly {
    let (other, value) = longest.map_or((read.by, Datum::Absent), |longest| (longest.by, longest.value.clone()));
    Anomaly::IncompatibleOrder { readers: [other, read.by], key: key.clone(), values: [value, read.value.clone()] }
}

/// Checks that a read has no element that its transaction appends later, and that nobody else can have appended.
fn future_read(key: &Key, accesses: &Accesses, read: &Read, version_of: &BTreeMap<&Datum, usize>) -> Option<Anomaly> {
    let later = accesses.writes_of(read.by).iter().filter(|write| write.step > read.step);
    let is_only = |value: &Datum| {
        accesses.of_value[value]
            .iter()
            .map(|place| &accesses.writes[*place])
            .all(|write| write.by == read.by && write.step > read.step)
    };
    let mut seen = later.filter(|write| {
        version_of.contains_key(write.value) && read.items().contains(write.value) && is_only(write.value)
    });
    seen.next().map(|write| Anomaly::FutureRead { reader: read.by, key: key.clone(), value: write.value.clone() })
}

/// Checks that the writer of the last element that a read has appended nothing after it.
fn intermediate_read(key: &Key, accesses: &Accesses, read: &Read, value: &Datum, facts: &Facts) -> Option<Anomaly> {
    match accesses.origin(value, facts.transactions) {
        Origin::Write(write) if !write.is_final && write.by != read.by => Some(Anomaly::IntermediateRead {
            reader: read.by,
            writer: write.by,
            key: key.clone(),
            value: value.clone(),
        }),
        _ => None,
    }
}
