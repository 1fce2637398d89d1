//! The gauge of a node's log.

use super::{Detail, Gauge, Kind};
use pessimist_explain::History;
use pessimist_node::{EventId, GuessedLog, NodeId};
use pessimist_trace::{Trace, operation_words};

/// Maximum number of entries in a gauge. Our choice: as many as fit on a wide screen.
const MOST_ENTRIES: u64 = 20;

/// Maximum length of a log whose entries have their operations. In a longer one they would not fit.
const LONGEST_WITH_OPERATIONS: u64 = 8;

/// The last entries of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogEnd {
    /// The index of the last entry; 0 if the log is empty.
    pub last: u64,
    /// The last index that the node knows to be committed; `None` if nothing is ever committed in this run.
    pub committed: Option<u64>,
    /// The last index that a snapshot covers; 0 if there is none.
    pub snapshot: u64,
    /// The entries up to `last` that are known and not in the snapshot.
    pub entries: Vec<LogEntry>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogEntry {
    pub term: u64,
    /// The client's operation in words; empty if there is none, or if the log is long.
    pub operation: String,
}

impl LogEnd {
    /// Returns the entry at an index, if the gauge has it.
    pub fn get(&self, index: u64) -> Option<&LogEntry> {
        let from_end = usize::try_from(self.last.checked_sub(index)?).ok()?;
        self.entries.iter().rev().nth(from_end)
    }
}

/// Returns the log of a node that declares one. While the node is down, it is the log that it had before the crash.
pub fn read(trace: &Trace, history: &History, has_commits: bool, at: EventId, node: NodeId) -> Option<Gauge> {
    let log = history.log(trace, node, at)?;
    let first = log.last().saturating_sub(MOST_ENTRIES).max(log.snapshot()) + 1;
    let entries = log.from(first).map(|(_, entry)| {
        let operation = entry.operation.filter(|_| log.last() <= LONGEST_WITH_OPERATIONS);
        LogEntry { term: entry.term, operation: operation.map_or_else(String::new, |id| operation_words(trace, id)) }
    });
    let end = LogEnd {
        last: log.last(),
        committed: has_commits.then(|| log.committed()),
        snapshot: log.snapshot(),
        entries: entries.collect(),
    };
    Some(gauge(end))
}

/// Returns the log of a node that declares none.
pub fn from_guess(GuessedLog { last, committed, snapshot, terms }: GuessedLog) -> Gauge {
    let entries = terms.into_iter().map(|term| LogEntry { term, operation: String::new() }).collect();
    gauge(LogEnd { last, committed, snapshot, entries })
}

fn gauge(end: LogEnd) -> Gauge {
    Gauge { detail: Some(Detail::Log(end)), ..Gauge::new(Kind::Log, "", "log".to_owned()) }
}
