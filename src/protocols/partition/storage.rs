//! The state that survives a crash.

use pessimist_node::{Datum, Disk, Key, NodeId, OperationId, SortedSet, node_value};

node_value! {
    pub struct Record {
        /// The epoch of the leader that appended it.
        pub epoch: u64,
        /// The operation that produced it. A producer that asks again uses the same number. Records of an initial log have none.
        pub operation: Option<OperationId>,
        pub key: Key,
        pub value: Datum,
    }

    /// Who leads, and whose logs count.
    #[derive(Default)]
    pub struct Leadership {
        /// The number of this decision. A proposal that was made before the last decision does not count (KIP-497).
        pub version: u64,
        /// The number of this leadership.
        pub epoch: u64,
        /// The leader; `None` if no in-sync replica is alive.
        pub leader: Option<NodeId>,
        pub in_sync: SortedSet<NodeId>,
    }

    #[derive(Default)]
    pub struct Kept {
        pub(super) log: Vec<Record>,
        /// The high watermark when it was last written.
        pub(super) high: u64,
        /// The last decision of the controller that this node knows.
        pub(super) leadership: Leadership,
    }

    pub enum Write {
        /// New records at the end of the log.
        Append(Vec<Record>),
        /// The log ends after this number of records.
        Truncate(u64),
        High(u64),
        Leadership(Leadership),
    }
}

impl Record {
    /// Returns a record of an initial log: an earlier leader has appended it.
    pub(super) fn left_by(epoch: u64) -> Self {
        Record { epoch, operation: None, key: "".into(), value: Datum::Absent }
    }
}

impl Disk for Kept {
    type Write = Write;

    fn apply(&mut self, write: Write) {
        match write {
            Write::Append(records) => self.log.extend(records),
            Write::Truncate(end) => self.log.truncate(end as usize),
            Write::High(high) => self.high = high,
            Write::Leadership(leadership) => self.leadership = leadership,
        }
    }
}
