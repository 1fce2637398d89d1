//! Isolation levels of a run, judged at its end from the transactions of clients alone.

use super::results::Finding;
use crate::claim::Property;
use crate::client_history::Places;
use crate::empty_reads::normalize_transactions;
use crate::history::{History, Moment};
use crate::transactions::{Anomaly, Doubt, Isolation, Judge, Outcome, Transaction, Verdict, of_run, story};
use crate::violation::Violation;
use pessimist_node::{Cluster, EventId};
use std::sync::OnceLock;

/// Cached results, one for each level.
#[derive(Clone, Debug, Default)]
pub struct IsolationLevels {
    found: [OnceLock<Finding>; 4],
}

/// Returns the isolation level that a property promises, if it is about one.
pub const fn level(promise: Property) -> Option<Isolation> {
    Some(match promise {
        Property::ReadCommitted => Isolation::ReadCommitted,
        Property::SnapshotIsolated => Isolation::SnapshotIsolation,
        Property::Serializable => Isolation::Serializable,
        Property::StrictlySerializable => Isolation::StrictSerializable,
        _ => return None,
    })
}

impl IsolationLevels {
    /// Returns whether nothing has been judged yet.
    pub fn is_empty(&self) -> bool {
        self.found.iter().all(|found| found.get().is_none())
    }

    /// Judges one of these properties as if the run ended now; `None` for other properties.
    pub fn finding(&self, promise: Property, history: &History, cluster: &Cluster) -> Option<&Finding> {
        let level = level(promise)?;
        Some(self.found[level as usize].get_or_init(|| judge(promise, level, history, cluster)))
    }
}

fn judge(promise: Property, level: Isolation, history: &History, cluster: &Cluster) -> Finding {
    let transactions = normalize_transactions(of_run(history, cluster));
    match Judge::new(&transactions).verdict(level, &mut || true) {
        Verdict::Holds => {
            let committed = transactions.iter().filter(|it| it.outcome == Outcome::Committed).count();
            Finding::Kept(format!("{committed} committed, and {}", kept(level)))
        }
        Verdict::Undecided(doubt) => Finding::Unknown(undecided(&doubt)),
        Verdict::Broken(anomaly) => Finding::Broken(Box::new(broken(promise, &transactions, &anomaly, cluster))),
    }
}

fn undecided(doubt: &Doubt) -> String {
    match doubt {
        Doubt::Ambiguous { key, value, .. } => {
            format!(
                "undecided: two transactions wrote {key}={value}, so nobody knows which one was read; Fresh or Minus(Fresh) writes a new number each time"
            )
        }
        Doubt::Mixed { key } => format!("undecided: {key} is both written and appended to"),
        Doubt::Stopped => "undecided: the reads do not show the order of the writes".to_owned(),
    }
}

const fn kept(level: Isolation) -> &'static str {
    match level {
        Isolation::ReadCommitted => "none read what was not committed",
        Isolation::SnapshotIsolation => "each read from one snapshot",
        Isolation::Serializable => "one order explains them",
        Isolation::StrictSerializable => "one order explains them, also in real time",
    }
}

/// Creates the violation that an anomaly proves.
fn broken(promise: Property, transactions: &[Transaction], anomaly: &Anomaly, cluster: &Cluster) -> Violation {
    let involved: Vec<&Transaction> = anomaly.transactions().into_iter().map(|index| &transactions[index]).collect();
    let end = |it: &&&Transaction| it.certain_end().unwrap_or(it.invoked).place;
    let last = involved.iter().max_by_key(end).expect("an anomaly has transactions");
    let point = last.certain_end().unwrap_or(last.invoked);
    let at = Moment { event: EventId(point.place), time: point.time.unwrap_or_default() };
    let node = cluster.find(&last.client).expect("a transaction has a client of the cluster");
    let events = involved.iter().flat_map(|it| [Some(it.invoked), it.certain_end()]).flatten();
    let story = story::of(transactions, anomaly, Places::Events);
    Violation::new(promise, at, node, story.headline)
        .blame(events.map(|point| EventId(point.place)).collect::<Vec<_>>())
        .draw(None, story.lines)
}
