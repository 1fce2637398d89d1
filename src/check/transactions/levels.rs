//! The isolation levels, the relations between transactions, and the cycles of relations that each level forbids.

use serde::Serialize;
use std::fmt;

/// An isolation level, from the weakest to the strongest. Each also promises what the weaker ones do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Isolation {
    /// Transactions see only committed writes.
    ReadCommitted,
    /// Each transaction reads from a snapshot, and no two that overlap write the same key.
    SnapshotIsolation,
    /// One order explains all transactions.
    Serializable,
    /// One order explains all transactions, and in it a transaction that ended before another one began comes first.
    StrictSerializable,
}

impl Isolation {
    /// All levels, the weakest first.
    pub const ALL: [Isolation; 4] = [
        Isolation::ReadCommitted,
        Isolation::SnapshotIsolation,
        Isolation::Serializable,
        Isolation::StrictSerializable,
    ];

    /// Returns the promise in one sentence.
    pub const fn promise(self) -> &'static str {
        match self {
            Isolation::ReadCommitted => "transactions read only what others have committed",
            Isolation::SnapshotIsolation => {
                "each transaction reads from one snapshot, and commits only if nobody else has written its keys since"
            }
            Isolation::Serializable => "the transactions might have run one after another",
            Isolation::StrictSerializable => {
                "the transactions might have run one after another, each between its beginning and its end"
            }
        }
    }

    pub(super) fn weaker(self) -> Option<Isolation> {
        Isolation::ALL.into_iter().rfind(|other| *other < self)
    }

    /// Returns the kind that includes all forbidden cycles.
    pub(super) fn widest(self) -> CycleKind {
        self.forbidden()[self.forbidden().len() - 1]
    }

    /// Returns the forbidden kinds of cycles, the worst first. The last one includes all others.
    pub(super) fn forbidden(self) -> &'static [CycleKind] {
        const fn any(relations: u8) -> CycleKind {
            CycleKind { relations, are_rw_apart: false }
        }
        const fn apart(relations: u8) -> CycleKind {
            CycleKind { relations, are_rw_apart: true }
        }
        const ALL: &[CycleKind] = &[
            any(WW),
            any(WW | WR),
            apart(WW | WR | RW),
            any(WW | WR | RW),
            any(WW | REAL_TIME),
            any(WW | WR | REAL_TIME),
            apart(WW | WR | RW | REAL_TIME),
            any(WW | WR | RW | REAL_TIME),
        ];
        match self {
            Isolation::ReadCommitted => &ALL[..2],
            Isolation::SnapshotIsolation => &ALL[..3],
            Isolation::Serializable => &ALL[..4],
            Isolation::StrictSerializable => ALL,
        }
    }
}

impl fmt::Display for Isolation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Isolation::ReadCommitted => "read-committed",
            Isolation::SnapshotIsolation => "snapshot-isolation",
            Isolation::Serializable => "serializable",
            Isolation::StrictSerializable => "strict-serializable",
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CycleKind {
    /// The relations that may occur in it, as a bit set.
    pub relations: u8,
    /// Whether only cycles count in which no two `rw` follow one another. Snapshot isolation allows the others (Cerone and Gotsman, 2018).
    pub are_rw_apart: bool,
}

impl CycleKind {
    /// Returns the kind whose cycles may also use real time.
    pub fn in_real_time(self) -> Self {
        CycleKind { relations: self.relations | REAL_TIME, ..self }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// The second one replaced what the first one wrote.
    WriteWrite,
    /// The second one read what the first one wrote.
    WriteRead,
    /// The second one replaced what the first one read.
    ReadWrite,
    /// The first one had ended before the second one began.
    RealTime,
}

pub const WW: u8 = 1;
pub const WR: u8 = 2;
pub const RW: u8 = 4;
pub const REAL_TIME: u8 = 8;

impl Relation {
    pub const fn bit(self) -> u8 {
        match self {
            Relation::WriteWrite => WW,
            Relation::WriteRead => WR,
            Relation::ReadWrite => RW,
            Relation::RealTime => REAL_TIME,
        }
    }
}
