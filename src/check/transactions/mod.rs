//! Transactions: judges from what clients saw whether a database kept an isolation level.
//!
//! A [`Transaction`] reads, writes and appends under several keys. From its results follows which transaction came before which
//! (Adya, Liskov and O'Neil, 2000; Alvaro and Kingsbury, 2020):
//!
//! - it read a value, so it came after the transaction that wrote it (`wr`);
//! - it replaced a value, so it came after the transaction that wrote that one (`ww`);
//! - it read a value that another one replaced, so it came before that one (`rw`);
//! - it ended before another one began (real time, for strict serializability only).
//!
//! An isolation level forbids certain cycles of these relations (`levels`). Lists show the order of their appends. The
//! order of writes to a register is known only in part; `orders` searches for one that fits. So a verdict is either a cycle, or an
//! order that proves the level, or undecided.
//!
//! # Limits
//!
//! The order of writes to registers may stay open if strict serializability is broken, because then real time says little about it. The search
//! for an order can reach its limit.
//!
//! There are no predicates, such as "all rows with a price above 5". Values under one key must differ: if two transactions write the same
//! one, nobody can know which of them a reader saw.

mod accesses;
mod anomalies;
mod arrangement;
mod asked;
mod cycles;
mod events;
mod facts;
mod graph;
mod inferred;
mod internal;
mod levels;
mod lists;
mod orders;
mod registers;
mod relation;
pub mod story;

#[cfg(test)]
mod exhaustive_tests;
#[cfg(test)]
mod tests;

pub use anomalies::{Anomaly, Cycle, Doubt, Evidence, Link};
pub use asked::{asked, of_run};
pub use levels::Isolation;
pub use relation::Relation;

use super::client_history::Point;
use accesses::Facts;
use pessimist_node::{Datum, Key};
use std::sync::Arc;

/// One transaction, as its client saw it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transaction {
    /// Its name in stories. Those without one are numbered.
    pub name: Option<Arc<str>>,
    /// The client. Its transactions follow one another.
    pub client: Arc<str>,
    /// The moment at which it began.
    pub invoked: Point,
    /// The moment at which the client learned the outcome.
    pub ended: Option<Point>,
    /// The outcome, as the client knows it.
    pub outcome: Outcome,
    /// Its operations in order.
    pub steps: Vec<Step>,
}

impl Transaction {
    /// Returns the moment at which it had certainly ended; `None` if the client does not know the outcome.
    pub fn certain_end(&self) -> Option<Point> {
        self.ended.filter(|_| self.outcome != Outcome::Unknown)
    }
}

/// The outcome of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It took effect.
    Committed,
    /// It took no effect.
    Aborted,
    /// It may have taken effect. The results of its reads are not known.
    Unknown,
}

/// One operation of a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A read and its result. A key that nobody has written has the value [`Datum::Absent`].
    Read(Key, Datum),
    /// A write of a register.
    Write(Key, Datum),
    /// An addition to the end of a list.
    Append(Key, Datum),
}

/// Whether transactions kept an isolation level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// There is an order of all writes with which the level holds.
    Holds,
    /// The level does not hold.
    Broken(Anomaly),
    /// The results do not decide it, or the search was stopped.
    Undecided(Doubt),
}

/// Judges transactions at several levels. A key must be either a register or a list.
pub struct Judge<'a> {
    facts: Facts<'a>,
}

impl<'a> Judge<'a> {
    /// Finds out who read whose writes.
    pub fn new(transactions: &'a [Transaction]) -> Self {
        Judge { facts: Facts::of(transactions) }
    }

    /// Judges one level. The search ends without a verdict when `go_on` returns false.
    pub fn verdict(&self, level: Isolation, go_on: &mut dyn FnMut() -> bool) -> Verdict {
        let direct = self.facts.anomalies.iter().filter(|anomaly| anomaly.weakest_level() <= level);
        if let Some(worst) = direct.min_by_key(|anomaly| anomaly.rank()) {
            return Verdict::Broken(worst.clone());
        }
        // Real time shows most of the order of writes, so try first whether a stronger level holds.
        let stronger = Isolation::ALL.into_iter().rev().take_while(|stronger| *stronger > level);
        let mut stronger = stronger.filter(|_| level > Isolation::ReadCommitted);
        let verdict = if stronger.any(|stronger| orders::is_evident(&self.facts, stronger, go_on)) {
            Verdict::Holds
        } else {
            orders::search(&self.facts, level, go_on)
        };
        match (verdict, &self.facts.doubt) {
            (Verdict::Holds, Some(doubt)) => Verdict::Undecided(doubt.clone()),
            (verdict, _) => verdict,
        }
    }

    /// Judges all levels, the weakest first.
    pub fn verdicts(&self, go_on: &mut dyn FnMut() -> bool) -> [Verdict; 4] {
        // The weakest level is decided at once. A stronger one forbids whatever a weaker one forbids.
        let weakest = self.verdict(Isolation::ReadCommitted, go_on);
        if matches!(weakest, Verdict::Broken(_)) {
            return [(); 4].map(|()| weakest.clone());
        }
        let strongest = self.verdict(Isolation::StrictSerializable, go_on);
        if strongest == Verdict::Holds {
            return [const { Verdict::Holds }; 4];
        }
        let mut serializable = self.verdict(Isolation::Serializable, go_on);
        let snapshot = match &serializable {
            Verdict::Holds => Verdict::Holds,
            _ => self.verdict(Isolation::SnapshotIsolation, go_on),
        };
        if matches!(snapshot, Verdict::Broken(_)) {
            serializable = snapshot.clone();
        }
        let strongest = if matches!(serializable, Verdict::Broken(_)) { serializable.clone() } else { strongest };
        [weakest, snapshot, serializable, strongest]
    }
}
