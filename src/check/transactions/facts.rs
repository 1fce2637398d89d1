//! Collects the facts of all transactions, and the anomalies that need no order of writes.

use super::accesses::{Accesses, Facts, KeyFacts, Read, Write};
use super::anomalies::{Anomaly, Doubt};
use super::interpretations::Choices;
use super::{Outcome, Step, Transaction, internal, lists, registers};
use pessimist_node::Key;
use std::collections::BTreeMap;

impl<'a> Facts<'a> {
    /// Collects the facts of some transactions. A read of a register whose source `choices` leaves open is left out.
    pub fn of(transactions: &'a [Transaction], choices: &mut Choices) -> Self {
        let mut keys = accesses(transactions);
        let mixed = keys.iter().find(|(_, accesses)| accesses.is_list && accesses.is_register);
        let doubt = mixed.map(|(key, _)| Doubt::Mixed { key: (*key).clone() });
        keys.retain(|_, accesses| !(accesses.is_list && accesses.is_register));
        let took_effect = transactions.iter().map(|one| one.outcome == Outcome::Committed).collect();
        let mut facts = Facts {
            transactions: transactions.iter().collect(),
            took_effect,
            keys: vec![],
            anomalies: vec![],
            doubt,
        };
        let mut sources = Vec::new();
        for (key, accesses) in &mut keys {
            // Nobody writes a key that is only read: then its values decide.
            accesses.is_list |=
                accesses.writes.is_empty() && accesses.reads.iter().any(|read| !read.items().is_empty());
            accesses.index_values();
            if accesses.is_list {
                let seen = accesses.longest().map_or(&[][..], Read::items).iter();
                seen.filter_map(|value| accesses.only_write(value))
                    .for_each(|write| facts.took_effect[write.by] = true);
            }
            sources.push((!accesses.is_list).then(|| registers::sources(key, accesses, &mut facts, choices)));
        }
        for ((key, accesses), sources) in keys.into_iter().zip(sources) {
            let of_key = match sources {
                Some(sources) => registers::versions(key, &accesses, sources, &facts),
                None => lists::versions(key, &accesses, &mut facts),
            };
            facts.anomalies.extend(lost_updates(&of_key));
            facts.keys.push(of_key);
        }
        facts.anomalies.extend(transactions.iter().enumerate().filter_map(internal::contradiction));
        facts
    }
}

/// Groups the steps of all transactions by key.
fn accesses(transactions: &[Transaction]) -> BTreeMap<&Key, Accesses<'_>> {
    let mut keys: BTreeMap<&Key, Accesses> = BTreeMap::new();
    for (by, transaction) in transactions.iter().enumerate() {
        for (step, access) in transaction.steps.iter().enumerate() {
            let (Step::Read(key, value) | Step::Write(key, value) | Step::Append(key, value)) = access;
            let of_key = keys.entry(key).or_default();
            let earlier = of_key.writes.last_mut().filter(|write| write.by == by);
            if !matches!(access, Step::Read(..)) {
                if let Some(earlier) = earlier {
                    earlier.is_final = false;
                }
                of_key.is_list |= matches!(access, Step::Append(..));
                of_key.is_register |= matches!(access, Step::Write(..));
                let (is_aborted, began) = (transaction.outcome == Outcome::Aborted, transaction.invoked.place);
                of_key.writes.push(Write { by, step, value, is_final: true, is_aborted, began });
            } else if transaction.outcome == Outcome::Committed {
                let is_external = earlier.is_none();
                let ended = transaction.ended.map_or(u32::MAX, |end| end.place);
                of_key.reads.push(Read { by, step, value, is_external, ended });
            }
        }
    }
    keys
}

/// Finds two transactions that read the same version of a key and both replaced it.
fn lost_updates(of_key: &KeyFacts) -> Option<Anomaly> {
    let mut writers: Vec<usize> = of_key.versions.iter().filter_map(|version| version.writer).collect();
    writers.sort_unstable();
    let mut replaced: BTreeMap<usize, usize> = BTreeMap::new();
    let mut updates = of_key.reads.iter().filter(|(reader, _)| writers.binary_search(reader).is_ok());
    updates.find_map(|(reader, version)| {
        let other = *replaced.entry(*version).or_insert(*reader);
        (other != *reader).then(|| Anomaly::LostUpdate {
            writers: [other, *reader],
            key: of_key.key.clone(),
            value: of_key.versions[*version].value.clone(),
        })
    })
}
