//! The reads on which an anomaly rests, besides those that it names.

use super::accesses::Facts;
use super::excerpt::breaking;
use super::internal::items;
use super::interpretations::Interpretations;
use super::orders::{Searched, order, search};
use super::{Anomaly, Isolation, Judge, Step, Transaction};
use pessimist_node::{Datum, Key};
use std::collections::BTreeSet;

/// Maximum number of reads of which each is tried without. Our choice: nobody would read more.
const MAX_READS: usize = 64;

/// The rest of the proof of an anomaly.
#[derive(Default)]
pub struct Grounds {
    /// The transactions that the proof needs.
    pub transactions: Vec<usize>,
    /// The reads that it needs, each as a transaction and a key. Empty if the search for them reached its limit.
    pub reads: BTreeSet<(usize, Key)>,
    /// The keys that it needs.
    pub keys: BTreeSet<Key>,
    /// A transaction that read the initial value of the anomaly's key, and that value.
    pub initial: Option<(usize, Datum)>,
    /// Whether the anomaly assumes one of several sources for a read.
    pub assumes_sources: bool,
}

impl Grounds {
    /// Finds the grounds of an anomaly.
    pub fn of(transactions: &[Transaction], anomaly: &Anomaly) -> Self {
        let grounds = match anomaly {
            Anomaly::UnwrittenRead { key, value, .. } | Anomaly::FutureRead { key, value, .. } => {
                against_initial(transactions, key, value)
            }
            Anomaly::Cycle(_) | Anomaly::LostUpdate { .. } => against_alternatives(transactions, anomaly),
            _ => None,
        };
        grounds.unwrap_or_default()
    }
}

/// Finds a read which shows that a key did not begin with a value.
fn against_initial(transactions: &[Transaction], key: &Key, value: &Datum) -> Option<Grounds> {
    let facts = Judge::new(transactions).facts;
    let of_key = facts.keys.iter().find(|of_key| of_key.key == *key)?;
    let (reader, last) = (of_key.readers(0).next()?, &of_key.versions[0].value);
    let is_initial = |found: &Datum| {
        found == last || matches!(found, Datum::List(all) if all.last().unwrap_or(&Datum::Absent) == last)
    };
    let initial = transactions[reader].steps.iter().find_map(|step| match step {
        Step::Read(other, found) if other == key && is_initial(found) && !items(found).contains(value) => Some(found),
        _ => None,
    })?;
    Some(Grounds { transactions: vec![reader], initial: Some((reader, initial.clone())), ..Grounds::default() })
}

/// Finds the reads that no order of the writes explains, if the anomaly assumes an order or the source of a read.
fn against_alternatives(transactions: &[Transaction], anomaly: &Anomaly) -> Option<Grounds> {
    let (judge, level, named) = (Judge::new(transactions), anomaly.weakest_level(), anomaly.transactions());
    let assumes_sources = judge.has_choices
        && !judge.facts.anomalies.contains(anomaly)
        && matches!(order(&judge.facts, level, &mut || true), Searched::Order(_));
    if !assumes_sources && !matches!(anomaly, Anomaly::Cycle(cycle) if cycle.assumes_order()) {
        return None;
    }
    let interpretations =
        if assumes_sources { Interpretations::new(transactions).collect() } else { vec![judge.facts] };
    let mut grounds = Grounds { assumes_sources, ..Grounds::default() };
    let kept = breaking(&interpretations, level, &named, &named, &mut || true).unwrap_or_default();
    for facts in &interpretations {
        for of_key in needed(facts.excerpt(&kept), level).keys {
            let witness = of_key.witness.filter(|_| of_key.ordered > 1 && of_key.versions.len() > 2);
            let readers = of_key.reads.iter().map(|(reader, _)| kept[*reader]).chain(witness);
            grounds.reads.extend(readers.map(|reader| (reader, of_key.key.clone())));
            grounds.keys.insert(of_key.key);
        }
    }
    grounds.transactions = kept.into_iter().chain(grounds.reads.iter().map(|(reader, _)| *reader)).collect();
    Some(grounds)
}

/// Removes the keys and reads without which an excerpt still breaks a level.
fn needed(mut facts: Facts, level: Isolation) -> Facts {
    if facts.keys.iter().map(|of_key| of_key.reads.len()).sum::<usize>() > MAX_READS {
        return facts;
    }
    let is_broken = |facts: &Facts| matches!(search(facts, level.widest(), &mut || true), Searched::Refuted(_));
    for key in (0..facts.keys.len()).rev() {
        let of_key = facts.keys.remove(key);
        if is_broken(&facts) {
            continue;
        }
        facts.keys.insert(key, of_key);
        for index in (0..facts.keys[key].reads.len()).rev() {
            let read = facts.keys[key].reads.remove(index);
            if !is_broken(&facts) {
                facts.keys[key].reads.insert(index, read);
            }
        }
    }
    facts
}
