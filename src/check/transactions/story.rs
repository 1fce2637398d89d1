//! Explains an anomaly: a time diagram of its transactions, their steps, and who came before whom.

use super::{Anomaly, Cycle, Evidence, Link, Outcome, Relation, Step, Transaction};
use crate::client_history::pages::{Bar, bars, positions, wrapped};
use crate::client_history::{Places, spoken};
use pessimist_node::{Datum, Key};

/// Maximum number of steps to print for each transaction, because nobody would read more.
const MAX_STEPS: usize = 8;

/// Maximum number of transactions whose steps are printed.
const MAX_TRANSACTIONS: usize = 12;

/// The explanation of an anomaly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Story {
    /// `write skew, two transactions each came before the other (G2-item)`
    pub headline: String,
    /// The time diagram, the steps, the proof and the positions.
    pub lines: Vec<String>,
}

struct Teller<'a> {
    transactions: &'a [Transaction],
    /// The transactions of the story, in the order in which they began.
    named: Vec<usize>,
    places: Places,
}

/// Explains an anomaly.
pub fn of(transactions: &[Transaction], anomaly: &Anomaly, places: Places) -> Story {
    let mut named = anomaly.transactions();
    named.sort_by_key(|index| (transactions[*index].invoked, *index));
    named.dedup();
    let teller = Teller { transactions, named, places };
    let shown = teller.bars();
    let mut lines = bars(&shown, places);
    lines.extend(teller.steps(anomaly));
    let what = match anomaly {
        Anomaly::Cycle(cycle) => {
            // The circle begins with the transaction that began first.
            let first = cycle.links.iter().position(|link| link.from == teller.named[0]).unwrap_or(0);
            let (end, beginning) = cycle.links.split_at(first);
            beginning.iter().chain(end).for_each(|link| lines.extend(teller.link(link)));
            if cycle.links.iter().any(|link| link.order == Evidence::ByContradiction) {
                let what = if cycle.has_order_in_time { "the reads or real time" } else { "the reads" };
                lines.push(format!("  Any other order of these writes contradicts {what}, too."));
            }
            lines.extend(wrapped("  ", &teller.conclusion(cycle)));
            match (usual_name(cycle), cycle.links.len()) {
                (Some(name), _) => format!("{name}, two transactions each came before the other"),
                (None, 2) => "two transactions each came before the other".to_owned(),
                (None, count) => format!("{count} transactions came before one another in a circle"),
            }
        }
        other => {
            let (what, hence) = teller.direct(other);
            lines.extend(wrapped("  ", &hence));
            what.to_owned()
        }
    };
    lines.extend(positions(&shown, places));
    Story { headline: format!("{what} ({})", anomaly.name()), lines }
}

/// Returns the name that engineers use for the cycle, if it has one.
fn usual_name(cycle: &Cycle) -> Option<&'static str> {
    let [one, other] = &cycle.links[..] else { return None };
    match (one.relation, other.relation) {
        (Relation::ReadWrite, Relation::ReadWrite) => Some("write skew"),
        (Relation::WriteWrite, Relation::WriteWrite) => Some("dirty write"),
        (Relation::ReadWrite, Relation::RealTime) | (Relation::RealTime, Relation::ReadWrite) => Some("stale read"),
        (Relation::ReadWrite, _) | (_, Relation::ReadWrite) => Some("read skew"),
        _ => None,
    }
}

/// Returns the keys that matter in a transaction.
fn keys(anomaly: &Anomaly, transaction: usize) -> Vec<&Key> {
    match anomaly {
        Anomaly::DuplicateElement { key, .. }
        | Anomaly::IncompatibleOrder { key, .. }
        | Anomaly::UnwrittenRead { key, .. }
        | Anomaly::AbortedRead { key, .. }
        | Anomaly::IntermediateRead { key, .. }
        | Anomaly::FutureRead { key, .. }
        | Anomaly::Internal { key, .. }
        | Anomaly::LostUpdate { key, .. } => vec![key],
        Anomaly::Cycle(cycle) => {
            let concerns = |link: &&Link| link.from == transaction || link.to == transaction;
            let links = cycle.links.iter().filter(|link| link.relation != Relation::RealTime);
            links.filter(concerns).map(|link| &link.key).collect()
        }
    }
}

fn step_words(step: &Step) -> String {
    match step {
        Step::Read(key, value) => format!("read {key} = {}", spoken(value)),
        Step::Write(key, value) => format!("write {key} = {}", spoken(value)),
        Step::Append(key, value) => format!("append {} to {key}", spoken(value)),
    }
}

impl Teller<'_> {
    fn name(&self, transaction: usize) -> String {
        if let Some(name) = &self.transactions[transaction].name {
            return name.to_string();
        }
        let place = self.named.iter().position(|other| *other == transaction);
        place.map_or_else(|| self.transactions[transaction].client.to_string(), |place| format!("T{}", place + 1))
    }

    fn bars(&self) -> Vec<Bar> {
        let bar = |index: &usize| {
            let transaction = &self.transactions[*index];
            let told = match transaction.outcome {
                Outcome::Committed => "committed",
                Outcome::Aborted => "aborted",
                Outcome::Unknown => "unknown",
            };
            Bar {
                name: self.name(*index),
                client: transaction.client.clone(),
                from: transaction.invoked,
                to: transaction.certain_end(),
                asked: String::new(),
                told: told.to_owned(),
            }
        };
        self.named.iter().map(bar).collect()
    }

    /// Returns the steps of each transaction, as far as they matter.
    fn steps(&self, anomaly: &Anomaly) -> Vec<String> {
        let shown = &self.named[..self.named.len().min(MAX_TRANSACTIONS)];
        let name = shown.iter().map(|index| self.name(*index).len()).max().unwrap_or(0);
        let mut lines = Vec::new();
        for index in shown {
            let keys = keys(anomaly, *index);
            let matters = |step: &&Step| {
                let (Step::Read(key, _) | Step::Write(key, _) | Step::Append(key, _)) = step;
                keys.contains(&key)
            };
            let steps = self.transactions[*index].steps.iter();
            let mut words: Vec<String> = steps.filter(matters).map(step_words).collect();
            let more = words.len().saturating_sub(MAX_STEPS);
            words.truncate(MAX_STEPS);
            words.extend((more > 0).then(|| format!("and {more} more")));
            if !words.is_empty() {
                lines.extend(wrapped(&format!("  {:<name$}  ", self.name(*index)), &words.join(", ")));
            }
        }
        lines
    }

    /// Explains why one transaction came before another.
    fn link(&self, link: &Link) -> Vec<String> {
        let (from, to, key) = (self.name(link.from), self.name(link.to), &link.key);
        let (before, after) = (spoken(&link.before), spoken(&link.after));
        let writer = if link.relation == Relation::WriteRead { link.from } else { link.to };
        let appends = |step: &Step| matches!(step, Step::Append(other, _) if other == key);
        let is_list = self.transactions[writer].steps.iter().any(appends);
        let is_empty = link.before == Datum::Absent;
        let fact = match link.relation {
            Relation::RealTime => format!("{from} ended before {to} began"),
            Relation::WriteRead if is_list => format!("{to} read {key} with the {before} that {from} appended"),
            Relation::WriteRead => format!("{to} read {key} = {before}, which {from} wrote"),
            Relation::WriteWrite if is_list => {
                format!("{to} appended {after} to {key} after {from} appended {before}")
            }
            Relation::WriteWrite => format!("{to} wrote {key} = {after} after {from} wrote {before}"),
            Relation::ReadWrite if is_list && is_empty => {
                format!("{from} read {key} when it was empty, before {to} appended {after}")
            }
            Relation::ReadWrite if is_list => {
                format!("{from} read {key} up to {before}, before {to} appended {after}")
            }
            Relation::ReadWrite => format!("{from} read {key} = {before}, before {to} wrote {after}"),
        };
        let evidence = match link.order {
            Evidence::Seen(witness) if link.relation == Relation::WriteWrite => {
                let end = self.transactions[witness].ended.unwrap_or(self.transactions[witness].invoked);
                let shows_both = |step: &Step| match step {
                    Step::Read(other, Datum::List(items)) => other == key && items.contains(&link.after),
                    _ => false,
                };
                let shows = if self.transactions[witness].steps.iter().any(shows_both) {
                    "the order".to_owned()
                } else {
                    format!("{before} without {after}")
                };
                format!(" ({} {} shows {shows})", self.place_word(), end.place)
            }
            _ => String::new(),
        };
        wrapped(&format!("  {from} before {to}  "), &format!("{fact}{evidence}"))
    }

    fn conclusion(&self, cycle: &Cycle) -> String {
        let first = self.name(self.named[0]);
        let smaller = if cycle.is_smallest {
            ""
        } else {
            " There may be a smaller circle: the search for it reached its limit."
        };
        format!("Hence {first} came before itself, which is impossible.{smaller}")
    }

    /// Explains an anomaly that needs no cycle: its headline, and the contradiction.
    fn direct(&self, anomaly: &Anomaly) -> (&'static str, String) {
        match anomaly {
            Anomaly::DuplicateElement { reader, key, value } => (
                "a list has an element twice",
                format!("{} read {} in {key} twice. It was appended once.", self.name(*reader), spoken(value)),
            ),
            Anomaly::IncompatibleOrder { readers: [one, other], key, values } => {
                let (one, other) = (self.name(*one), self.name(*other));
                let [first, second] = [&values[0], &values[1]].map(spoken);
                let hence =
                    format!("{one} read {key} = {first}, and {other} {second}. Neither list begins with the other.");
                ("two reads contradict each other", hence)
            }
            Anomaly::UnwrittenRead { reader, key, value } => (
                "a read returned what nobody had written",
                format!("{} read {} in {key}. Nobody wrote it.", self.name(*reader), spoken(value)),
            ),
            Anomaly::AbortedRead { reader, writer, key, value } => {
                let (reader, writer, value) = (self.name(*reader), self.name(*writer), spoken(value));
                let hence =
                    format!("{reader} read {value} in {key}, which {writer} wrote. But {writer} took no effect.");
                ("a transaction read from an aborted one", hence)
            }
            Anomaly::IntermediateRead { reader, writer, key, value } => {
                let (reader, writer, value) = (self.name(*reader), self.name(*writer), spoken(value));
                let hence =
                    format!("{reader} read {key} when {writer} had written {value}, but not yet its last value.");
                ("a transaction read from an unfinished one", hence)
            }
            Anomaly::FutureRead { reader, key, value } => {
                let (reader, value) = (self.name(*reader), spoken(value));
                (
                    "a transaction read its own later write",
                    format!("{reader} read {value} in {key} before it appended it."),
                )
            }
            Anomaly::Internal { reader, key, expected, found } => {
                let (reader, expected, found) = (self.name(*reader), spoken(expected), spoken(found));
                let hence =
                    format!("After its earlier steps, {reader} had to read {key} = {expected}. It read {found}.");
                ("a transaction contradicts itself", hence)
            }
            Anomaly::LostUpdate { writers: [one, other], key, .. } => {
                let (one, other) = (self.name(*one), self.name(*other));
                let hence = format!(
                    "{one} and {other} read the same version of {key}, and both replaced it. So one did not see the update of the other."
                );
                ("two transactions replaced the same version", hence)
            }
            Anomaly::Cycle(_) => ("", String::new()),
        }
    }

    fn place_word(&self) -> &'static str {
        match self.places {
            Places::Events => "event",
            Places::Lines => "line",
            Places::Entries => "entry",
        }
    }
}
