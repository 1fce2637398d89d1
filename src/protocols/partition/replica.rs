//! The replica of the partition on one broker: its log, its high watermark, its leadership, and the rules by which it shortens its log.

use super::{Config, Ctx, Truncate};
use crate::words;
use pessimist_node::{Datum, Disk, Fact, Key, NodeId, OperationId, SortedSet, digest, node_value};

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

node_value! {
    /// The content of the disk, and the number of committed records that this broker has declared.
    pub struct Replica {
        disk: Kept,
        applied: u64,
    }
}

impl Replica {
    /// Reads the disk. An empty one gets this broker's initial log from the scenario, unless it was wiped.
    pub fn restore(ctx: &mut Ctx, config: &Config, disk: &Kept) -> Self {
        let mut replica = Replica { disk: disk.clone(), applied: 0 };
        if let Some(epochs) = config.logs.get(ctx.cluster().name(ctx.me()))
            && *disk == Kept::default()
            && !pessimist_node::was_wiped(ctx)
        {
            replica.write(ctx, Write::Append(epochs.iter().map(|epoch| Record::left_by(*epoch)).collect()));
            ctx.sync();
        }
        for (index, record) in (1..).zip(&replica.disk.log) {
            let (term, entry, operation) = (record.epoch, digest(record), record.operation);
            ctx.observe(Fact::Restored { index, term, entry, operation });
        }
        if let Some(record) = replica.disk.log.last() {
            ctx.observe(Fact::Recovered { index: replica.end(), term: record.epoch });
        }
        replica
    }

    pub fn log(&self) -> &[Record] {
        &self.disk.log
    }

    pub fn end(&self) -> u64 {
        self.disk.log.len() as u64
    }

    /// Returns the high watermark: the number of records that are known to be committed.
    pub fn high(&self) -> u64 {
        self.disk.high
    }

    /// Returns the last decision of the controller that this broker knows.
    pub fn leadership(&self) -> &Leadership {
        &self.disk.leadership
    }

    pub fn committed(&self) -> &[Record] {
        &self.disk.log[..self.disk.high as usize]
    }

    /// Returns the number of records from earlier epochs. A new leader can know an old high watermark, but whatever its predecessors have
    /// committed is among these records.
    pub fn inherited(&self) -> u64 {
        end_of(&self.disk.log, self.disk.leadership.epoch.saturating_sub(1))
    }

    /// Stores a decision of the controller.
    pub fn accept(&mut self, ctx: &mut Ctx, leadership: Leadership) {
        self.write(ctx, Write::Leadership(leadership));
        ctx.sync();
    }

    pub fn append(&mut self, ctx: &mut Ctx, records: Vec<Record>) {
        if records.is_empty() {
            return;
        }
        let first = self.end() + 1;
        self.write(ctx, Write::Append(records.clone()));
        ctx.sync();
        for (index, record) in (first..).zip(&records) {
            let (term, entry, operation) = (record.epoch, digest(record), record.operation);
            ctx.observe(Fact::Appended { index, term, entry, operation });
        }
    }

    /// Keeps this number of records and removes the others.
    pub fn truncate(&mut self, ctx: &mut Ctx, end: u64) {
        if end < self.end() {
            self.write(ctx, Write::Truncate(end));
            ctx.observe(Fact::Truncated { index: end + 1 });
        }
        if self.disk.high > end {
            self.write(ctx, Write::High(end));
        }
        self.applied = self.applied.min(end);
    }

    /// Raises the high watermark.
    pub fn commit(&mut self, ctx: &mut Ctx, high: u64) {
        if high > self.disk.high {
            self.write(ctx, Write::High(high));
            ctx.observe(Fact::Committed { index: high, term: self.disk.leadership.epoch });
        }
        while self.applied < self.disk.high {
            let record = &self.disk.log[self.applied as usize];
            self.applied += 1;
            let (index, entry, operation) = (self.applied, digest(record), record.operation);
            ctx.observe(Fact::Applied { index, entry, operation });
        }
    }

    fn write(&mut self, ctx: &mut Ctx, write: Write) {
        self.disk.apply(write.clone());
        ctx.write(write);
    }

    pub fn knows(&self) -> Vec<String> {
        let values = |first: usize| self.disk.log[first..].iter().map(|record| words::value(&record.value));
        vec![
            match self.disk.log.len() {
                0 => "empty log".to_owned(),
                length => format!("log: {}", words::last_few(length, values)),
            },
            format!("committed to {}", self.disk.high),
        ]
    }
}

node_value! {
    /// Where an epoch ends in the log of a leader.
    pub struct EpochEnd {
        /// The last epoch in the log that is not newer than the requested one; 0 if there is none.
        pub epoch: u64,
        /// The number of records up to the end of that epoch.
        pub end: u64,
    }
}

/// Returns the number of records before the first one of a newer epoch.
pub fn end_of(log: &[Record], epoch: u64) -> u64 {
    log.iter().position(|record| record.epoch > epoch).unwrap_or(log.len()) as u64
}

impl Truncate {
    /// Returns a leader's answer to a follower whose last record has the epoch `requested`.
    ///
    /// By the rule of KIP-101, a leader that has neither this epoch at its end nor a newer one does not know the answer.
    pub fn answer(self, log: &[Record], requested: u64) -> Option<EpochEnd> {
        let end = end_of(log, requested);
        let epoch = end.checked_sub(1).map_or(0, |last| log[last as usize].epoch);
        let is_known = epoch == requested || end < log.len() as u64;
        (self == Truncate::Fenced || is_known).then_some(EpochEnd { epoch, end })
    }

    /// Returns the offset from which a follower removes its records after the leader's answer. It can be behind the end of its log.
    /// Rule 5.
    pub fn keep(self, log: &[Record], high: u64, answer: Option<&EpochEnd>) -> u64 {
        match answer {
            // KIP-101 falls back to the rule that it replaced.
            None => high,
            Some(answer) if self == Truncate::Epoch => answer.end,
            // The leader may never have seen the follower's last epoch. Only an epoch that both have shows where the logs part (KIP-279).
            Some(answer) => answer.end.min(end_of(log, answer.epoch)),
        }
    }
}
