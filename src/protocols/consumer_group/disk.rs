//! The contents of a disk.

use super::Record;
use super::consumer::{ViewChange, Views};
use pessimist_node::{Disk, Key, NodeId, OperationId, SortedMap, SortedSet, node_value};

pub type Owners = SortedMap<Key, (NodeId, u64)>;

node_value! {
    /// The state that survives a crash. Each role uses its own part.
    #[derive(Default)]
    pub struct Content {
        /// The broker's part.
        pub logs: Logs,
        /// The consumer's part.
        pub views: Views,
        /// The effects that the outside world remembers.
        pub done: SortedSet<OperationId>,
    }

    /// The partitions, and what the broker knows about the group.
    #[derive(Default)]
    pub struct Logs {
        pub partitions: SortedMap<Key, Log>,
        /// The offset before which the group has consumed everything.
        pub committed: SortedMap<Key, u64>,
        /// The last generation of the group.
        pub generation: u64,
        /// The consumer that may work on each partition, and the generation since which it may.
        pub owners: Owners,
        /// The numbers of all records, also of deleted ones.
        pub numbers: SortedSet<OperationId>,
    }

    /// A partition.
    #[derive(Default)]
    pub struct Log {
        /// The offset of the first record that is left.
        pub first: u64,
        pub records: Vec<Record>,
    }

    pub enum Write {
        Logs(LogWrite),
        Views(ViewChange),
        /// The outside world has done this.
        Done(OperationId),
    }

    pub enum LogWrite {
        /// A new record at the end of a partition.
        Append(Key, Record),
        /// The group has consumed everything before this offset.
        Commit(Key, u64),
        Generation(u64, Owners),
        /// The records before this offset are deleted.
        Delete(Key, u64),
    }
}

impl Disk for Content {
    type Write = Write;

    fn apply(&mut self, write: Write) {
        match write {
            Write::Logs(write) => self.logs.apply(write),
            Write::Views(change) => self.views.apply(change),
            Write::Done(operation) => drop(self.done.insert(operation)),
        }
    }
}

impl Logs {
    pub fn apply(&mut self, write: LogWrite) {
        match write {
            LogWrite::Append(partition, record) => {
                self.numbers.insert(record.operation);
                self.partitions.entry(partition).or_default().records.push(record);
            }
            LogWrite::Commit(partition, offset) => drop(self.committed.insert(partition, offset)),
            LogWrite::Generation(generation, owners) => (self.generation, self.owners) = (generation, owners),
            LogWrite::Delete(partition, offset) => {
                self.partitions.entry(partition).or_default().delete_before(offset)
            }
        }
    }

    /// Returns the offset at which the group goes on.
    pub fn committed(&self, partition: &Key) -> u64 {
        self.committed.get(partition).copied().unwrap_or(0)
    }
}

impl Log {
    /// Returns the offset of the next record that somebody appends.
    pub fn end(&self) -> u64 {
        self.first + self.records.len() as u64
    }

    pub fn get(&self, offset: u64) -> Option<&Record> {
        self.records.get(offset.checked_sub(self.first)? as usize)
    }

    /// Returns the offset of the last record that an operation has produced.
    pub fn find(&self, operation: OperationId) -> Option<u64> {
        let index = self.records.iter().rposition(|record| record.operation == operation)?;
        Some(self.first + index as u64)
    }

    fn delete_before(&mut self, offset: u64) {
        let count = offset.saturating_sub(self.first).min(self.records.len() as u64);
        self.records.drain(..count as usize);
        self.first += count;
    }
}
