//! The disk: on a server the keys with their columns, on the oracle the end of the allocated timestamps.

use super::{Timestamp, Txn};
use pessimist_node::{Datum, Disk, Key, LocalTime, SortedMap, node_value};

node_value! {
    /// The persistent state. A server uses the rows, and the oracle the timestamp.
    #[derive(Default)]
    pub struct Storage {
        pub(super) rows: SortedMap<Key, Row>,
        /// The oracle has given out no timestamp from this one on.
        pub(super) allocated: Timestamp,
    }

    /// The columns of a key (§2.2, Figure 5). A key never has two locks at once, so that column has no versions here.
    #[derive(Default)]
    pub struct Row {
        /// Values, by the start timestamps of the transactions that wrote them.
        data: SortedMap<Timestamp, Datum>,
        /// The lock of a transaction that is about to commit.
        lock: Option<Lock>,
        /// The ends of transactions, by their commit timestamps. A rollback has none, so it is stored at the start timestamp.
        write: SortedMap<Timestamp, Record>,
    }

    pub struct Lock {
        /// The transaction that holds it.
        pub txn: Txn,
        /// The key of its primary lock.
        pub primary: Key,
        /// The time at which it was written, by the clock of its client.
        pub since: LocalTime,
    }

    /// How a transaction ended, in the column `write`.
    pub struct Record {
        /// The transaction. Its start timestamp leads to the value in the column `data`.
        pub txn: Txn,
        /// Whether it is committed. Otherwise it is rolled back, and can never commit.
        pub committed: bool,
    }

    pub enum Write {
        /// Store a value that is not committed, and lock its key.
        Prewrite {
            key: Key,
            value: Datum,
            lock: Lock,
        },
        /// Replace a lock with a write record.
        Commit {
            key: Key,
            txn: Txn,
            at: Timestamp,
        },
        /// Remove a lock and its value, and record that the transaction can never commit.
        Rollback {
            key: Key,
            txn: Txn,
        },
        /// Allocate all timestamps before this one.
        Allocate(Timestamp),
    }
}

impl Storage {
    pub fn row(&self, key: &Key) -> Option<&Row> {
        self.rows.get(key)
    }
}

impl Row {
    /// Returns the value that was committed last, up to a moment.
    pub fn value_at(&self, at: Timestamp) -> Datum {
        let record = self.write.range(..=at).rev().map(|(_, record)| record).find(|record| record.committed);
        record.and_then(|record| self.data.get(&record.txn.start)).cloned().unwrap_or_default()
    }

    pub fn lock(&self) -> Option<&Lock> {
        self.lock.as_ref()
    }

    pub fn is_locked_by(&self, txn: Txn) -> bool {
        self.lock.as_ref().is_some_and(|lock| lock.txn == txn)
    }

    /// Returns a record that forbids a transaction to write this key: a commit since it began, or its own end.
    pub fn conflict(&self, txn: Txn) -> Option<&Record> {
        let later = self.write.range(txn.start..).map(|(_, record)| record);
        later.into_iter().find(|record| record.committed || record.txn == txn)
    }

    /// Returns how a transaction ended here: the timestamp of its commit, or `Some(None)` if it is rolled back.
    pub fn end_of(&self, txn: Txn) -> Option<Option<Timestamp>> {
        let mut later = self.write.range(txn.start..);
        later.find(|(_, record)| record.txn == txn).map(|(at, record)| record.committed.then_some(*at))
    }

    /// Forgets all rollbacks, for a planted bug.
    pub(super) fn forget_rollbacks(&mut self) {
        self.write.retain(|_, record| record.committed);
    }

    fn unlock(&mut self, txn: Txn) {
        if self.is_locked_by(txn) {
            self.lock = None;
        }
    }
}

impl Disk for Storage {
    type Write = Write;

    fn apply(&mut self, write: Write) {
        match write {
            Write::Prewrite { key, value, lock } => {
                let row = self.rows.entry(key).or_default();
                row.data.insert(lock.txn.start, value);
                row.lock = Some(lock);
            }
            Write::Commit { key, txn, at } => {
                let row = self.rows.entry(key).or_default();
                row.unlock(txn);
                row.write.insert(at, Record { txn, committed: true });
            }
            Write::Rollback { key, txn } => {
                let row = self.rows.entry(key).or_default();
                row.unlock(txn);
                row.data.remove(&txn.start);
                row.write.insert(txn.start, Record { txn, committed: false });
            }
            Write::Allocate(end) => self.allocated = end,
        }
    }
}
