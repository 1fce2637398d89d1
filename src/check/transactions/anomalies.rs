//! Anomalies: the ways in which results can contradict an isolation level.

use super::levels::{Isolation, Relation};
use pessimist_node::{Datum, Key};

/// A contradiction between results and an isolation level. Transactions are named by their index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Anomaly {
    /// A list has an element more often than it was appended.
    DuplicateElement { reader: usize, key: Key, value: Datum },
    /// Two reads of a list have different elements at the same position, or a read contradicts the order of one transaction's appends.
    IncompatibleOrder {
        /// The transactions with the two reads; or the one that appended, and the one that read.
        readers: [usize; 2],
        key: Key,
        /// The values that they read. For a transaction that appended: two of its elements, in its order.
        values: [Datum; 2],
    },
    /// A read returned a value that nobody wrote, and that was not there from the beginning.
    UnwrittenRead { reader: usize, key: Key, value: Datum },
    /// A read returned a write of a transaction that took no effect: G1a.
    AbortedRead { reader: usize, writer: usize, key: Key, value: Datum },
    /// A read returned a value that its transaction later replaced: G1b.
    IntermediateRead { reader: usize, writer: usize, key: Key, value: Datum },
    /// A transaction read a value before it wrote or appended it.
    FutureRead {
        reader: usize,
        key: Key,
        /// The value or element.
        value: Datum,
    },
    /// A read contradicts what the same transaction had read or written before.
    Internal {
        reader: usize,
        key: Key,
        /// The result that its earlier steps require; of a list, perhaps only the end.
        expected: Datum,
        found: Datum,
    },
    /// Two transactions read the same version of a key, and both replaced it.
    LostUpdate {
        writers: [usize; 2],
        key: Key,
        /// The value that both read; for a list, its last element.
        value: Datum,
    },
    /// Transactions that each came before the next, and the last one before the first.
    Cycle(Cycle),
}

impl Anomaly {
    pub fn name(&self) -> String {
        match self {
            Anomaly::DuplicateElement { .. } => "duplicate element".to_owned(),
            Anomaly::IncompatibleOrder { .. } => "incompatible order".to_owned(),
            Anomaly::UnwrittenRead { .. } => "read of an unwritten value".to_owned(),
            Anomaly::AbortedRead { .. } => "G1a, aborted read".to_owned(),
            Anomaly::IntermediateRead { .. } => "G1b, intermediate read".to_owned(),
            Anomaly::FutureRead { .. } => "future read".to_owned(),
            Anomaly::Internal { .. } => "internal contradiction".to_owned(),
            Anomaly::LostUpdate { .. } => "lost update".to_owned(),
            Anomaly::Cycle(cycle) => cycle.name(),
        }
    }

    pub(super) fn weakest_level(&self) -> Isolation {
        match self {
            Anomaly::Internal { .. } | Anomaly::LostUpdate { .. } => Isolation::SnapshotIsolation,
            Anomaly::Cycle(cycle) => cycle.weakest_level(),
            _ => Isolation::ReadCommitted,
        }
    }

    /// Returns its rank among several: the worst one is reported.
    pub(super) fn rank(&self) -> u8 {
        match self {
            Anomaly::DuplicateElement { .. } => 0,
            Anomaly::FutureRead { .. } => 1,
            Anomaly::AbortedRead { .. } => 2,
            Anomaly::IncompatibleOrder { .. } => 3,
            Anomaly::UnwrittenRead { .. } => 4,
            Anomaly::IntermediateRead { .. } => 5,
            Anomaly::Internal { .. } => 6,
            Anomaly::LostUpdate { .. } => 7,
            Anomaly::Cycle(_) => 8,
        }
    }

    pub fn transactions(&self) -> Vec<usize> {
        match self {
            Anomaly::DuplicateElement { reader, .. }
            | Anomaly::UnwrittenRead { reader, .. }
            | Anomaly::FutureRead { reader, .. }
            | Anomaly::Internal { reader, .. } => vec![*reader],
            Anomaly::AbortedRead { reader, writer, .. } | Anomaly::IntermediateRead { reader, writer, .. } => {
                vec![*writer, *reader]
            }
            Anomaly::IncompatibleOrder { readers: two, .. } | Anomaly::LostUpdate { writers: two, .. } => {
                two.to_vec()
            }
            Anomaly::Cycle(cycle) => cycle.links.iter().map(|link| link.from).collect(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cycle {
    /// Its links. Each begins with the transaction with which the one before ends.
    pub links: Vec<Link>,
    /// Whether no other cycle of its kind is smaller.
    pub is_smallest: bool,
    /// Whether the order of its writes follows from real time.
    pub has_order_in_time: bool,
}

impl Cycle {
    /// Returns its name: `G0`, `G1c`, `G-single`, `G-nonadjacent` or `G2-item`, with `-realtime` if real time is needed.
    pub fn name(&self) -> String {
        format!("{}{}", self.class().0, if self.needs_real_time() { "-realtime" } else { "" })
    }

    pub(super) fn weakest_level(&self) -> Isolation {
        if self.needs_real_time() { Isolation::StrictSerializable } else { self.class().1 }
    }

    /// Returns whether it needs an order of writes that no read shows directly.
    pub(super) fn assumes_order(&self) -> bool {
        self.links.iter().any(|link| link.order == Evidence::ByContradiction)
    }

    fn needs_real_time(&self) -> bool {
        self.has_order_in_time || self.links.iter().any(|link| link.relation == Relation::RealTime)
    }

    /// Returns its name and the weakest level that forbids it, without regard to real time.
    fn class(&self) -> (&'static str, Isolation) {
        let count = |relation| self.links.iter().filter(|link| link.relation == relation).count();
        let mut pairs = self.links.iter().zip(self.links.iter().cycle().skip(1));
        let are_apart =
            pairs.all(|(one, next)| one.relation != Relation::ReadWrite || next.relation != Relation::ReadWrite);
        match count(Relation::ReadWrite) {
            0 if count(Relation::WriteRead) == 0 => ("G0", Isolation::ReadCommitted),
            0 => ("G1c", Isolation::ReadCommitted),
            1 => ("G-single", Isolation::SnapshotIsolation),
            _ if are_apart => ("G-nonadjacent", Isolation::SnapshotIsolation),
            _ => ("G2-item", Isolation::Serializable),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    pub from: usize,
    pub to: usize,
    pub relation: Relation,
    /// The key; empty for real time.
    pub key: Key,
    /// The value that the earlier one wrote or read; of a list, the last element.
    pub before: Datum,
    /// The value that the later one wrote or read; of a list, the last element.
    pub after: Datum,
    /// The evidence that `before` was earlier than `after`.
    pub order: Evidence,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// No order of versions is needed, or it is evident: one of them is the initial version.
    Evident,
    /// A transaction read both elements of the list in this order, or the first without the second.
    Seen(usize),
    /// The opposite order contradicts the results as well.
    ByContradiction,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Doubt {
    /// Two writes can have led to a result.
    Ambiguous {
        /// The transactions that wrote the value. They are the same if one appended it twice, or if it may also be the initial value.
        writers: [usize; 2],
        key: Key,
        value: Datum,
    },
    /// One transaction wrote a key as a register, and another one appended to it.
    Mixed {
        key: Key,
    },
    Stopped,
}
