//! The messages between clients, servers and the oracle, and the timers of clients.
//!
//! Every request about a key is one atomic change of one row. A client can repeat each of them: a second copy changes nothing.

use super::table::Lock;
use super::{Timestamp, Txn};
use pessimist_node::{Datum, Key, OperationId, node_value};

node_value! {
    /// What a client needs a timestamp for. A late answer to the first request must not become a commit timestamp: other transactions
    /// may have read the keys since.
    #[derive(Copy)]
    pub enum Purpose {
        /// The moment that the transaction reads.
        Start,
        /// The moment at which it takes effect.
        Commit,
    }

    pub enum Msg {
        /// A client asks the oracle for a timestamp.
        GetTimestamp {
            operation: OperationId,
            /// What it is for.
            purpose: Purpose,
        },
        /// The oracle answers.
        Timestamp {
            operation: OperationId,
            /// What it is for.
            purpose: Purpose,
            /// A timestamp that nobody else gets.
            at: Timestamp,
        },
        /// A client reads a key.
        Read {
            txn: Txn,
            key: Key,
        },
        /// A server answers with the value at the start of the transaction.
        Value {
            txn: Txn,
            key: Key,
            value: Datum,
        },
        /// A server cannot answer a read or a prewrite, because another transaction has locked the key.
        Locked {
            /// The transaction that asked.
            txn: Txn,
            key: Key,
            /// The lock of the other transaction.
            lock: Lock,
        },
        /// A client locks a key and stores its new value.
        Prewrite {
            key: Key,
            value: Datum,
            lock: Lock,
        },
        /// A server answers.
        Prewritten {
            txn: Txn,
            key: Key,
            /// Whether the key is locked now. If not, the transaction cannot commit.
            ok: bool,
        },
        /// A client replaces a lock with a write record.
        Commit {
            txn: Txn,
            key: Key,
            at: Timestamp,
            /// Whether this is the primary lock, so that the transaction commits only if the lock is still there.
            is_primary: bool,
        },
        /// A server answers.
        Committed {
            txn: Txn,
            key: Key,
            /// Whether the write is committed. If not, somebody has removed the lock.
            ok: bool,
        },
        /// A client removes a lock of a transaction that will never commit.
        Rollback {
            txn: Txn,
            key: Key,
        },
        /// A client has found an abandoned lock, and asks the server of the primary lock how the transaction ended. If it has not ended, the
        /// server rolls the primary back, so that it never commits.
        CheckPrimary {
            /// The transaction that the lock belongs to.
            txn: Txn,
            /// The key of its primary lock.
            primary: Key,
            /// The key with the abandoned lock.
            found: Key,
        },
        /// A server answers.
        Fate {
            /// The transaction that the lock belongs to.
            txn: Txn,
            /// The key of its primary lock.
            primary: Key,
            /// The key with the abandoned lock.
            found: Key,
            /// The timestamp of its commit, or `None` if it is rolled back.
            commit: Option<Timestamp>,
        },
    }

    #[derive(Copy)]
    pub enum Timer {
        /// It asks again.
        AskAgain(OperationId),
        /// It stops waiting.
        GiveUp(OperationId),
    }
}
