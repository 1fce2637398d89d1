//! The arguments of `check-history`.

use super::Plain;
use clap::{Args, ValueEnum};
use std::path::PathBuf;

/// `check-history`
#[derive(Args, Debug)]
#[command(
    after_help = "Exit codes: 0 linearizable, or the isolation level holds; 1 not; 4 not decided; 3 the file is wrong.\n\n\
    How Jepsen logs and EDN are read:\n\
    \x20 :ok     it took effect\n\
    \x20 :fail   it took no effect, for any reason: it constrains nothing\n\
    \x20 :info   it may take effect at any later time, or never\n\
    \x20 :drain  stands for dequeues until the queue is empty\n\
    \x20 nil     from a read: there was no value; from a dequeue: the queue was empty"
)]
pub struct CheckHistory {
    /// A Jepsen log or an EDN history; - for standard input
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// The type of the object; each key is checked separately
    #[arg(long, value_name = "M")]
    pub model: Model,
    /// The isolation level that transactions must keep [default: report all levels; the exit code is that of strict-serializable]
    #[arg(long, value_name = "LEVEL")]
    pub isolation: Option<Level>,
    /// Value of every key before the first operation, such as 0; for register, kv and counter. Without it, keys start without a value, and counters at 0
    #[arg(long, value_name = "V", allow_hyphen_values = true)]
    pub initial: Option<String>,
    /// Maximum number of states to visit; beyond it, the history is undecided
    #[arg(long, value_name = "N", default_value_t = 5_000_000, value_parser = clap::value_parser!(u64).range(1..))]
    pub limit_states: u64,
    /// Maximum time, such as 30s or 2m
    #[arg(long, value_name = "T", default_value = "30s")]
    pub limit_time: String,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
}

/// Object types that a recorded history can be checked against.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Model {
    /// :read :write :cas.
    #[value(alias = "cas-register")]
    Register,
    /// :get :put :append :cas :delete, by key; appends build a text, or a list if reads return lists.
    Kv,
    /// :enqueue :dequeue :drain, first in, first out.
    #[value(alias = "fifo-queue")]
    Queue,
    /// :enqueue :dequeue :drain, in any order.
    #[value(alias = "unordered-queue")]
    Bag,
    /// :add :read.
    Set,
    /// :acquire :release; only the holder can release it.
    Lock,
    /// :acquire :release; any process can release it.
    Mutex,
    /// Transactions, as Elle reads them: [[:append :x 1] [:r :x [1]]] or [[:w :x 1] [:r :x 1]].
    Txn,
    /// :add :read, of whole numbers; a read returns the sum.
    Counter,
}

/// Isolation levels of transactions, from the weakest to the strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Level {
    /// Transactions read only what others have committed.
    ReadCommitted,
    /// Each transaction reads from one snapshot, and no update is lost.
    SnapshotIsolation,
    /// The transactions might have run one after another.
    Serializable,
    /// The same, each between its beginning and its end.
    StrictSerializable,
}
