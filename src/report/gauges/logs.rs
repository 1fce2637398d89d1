//! The gauge of a node's log, or of a chain in its state.

use super::{Detail, Gauge, Kind};
use pessimist_explain::History;
use pessimist_node::{Cluster, EventId, GuessedLog, NodeId};
use pessimist_trace::{Trace, Tree, brief, operation_words};

/// Maximum number of entries in a gauge. Our choice: as many as fit on a wide screen.
const MOST_ENTRIES: u64 = 20;

/// Maximum length of a log whose entries have their operations. In a longer one they would not fit.
const LONGEST_WITH_OPERATIONS: u64 = 8;

/// The name and the text of the gauge of a chain.
pub const CHAIN: &str = "chain";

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
    /// Whether it is a chain. The operation of an entry is then its block, and the term only chooses a colour.
    pub is_chain: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogEntry {
    pub term: u64,
    /// The client's operation in words; empty if there is none, or if the log is long.
    pub operation: String,
}

impl LogEnd {
    /// Returns the first index at which two logs have different entries, as far as their gauges show.
    pub fn fork_from(&self, other: &LogEnd) -> Option<u64> {
        let first = self.last + 1 - self.entries.len() as u64;
        (first..=self.last).find(|index| other.get(*index).is_some_and(|entry| Some(entry) != self.get(*index)))
    }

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
        is_chain: false,
    };
    Some(gauge(end))
}

/// Returns the log of a node that declares none.
pub fn from_guess(GuessedLog { last, committed, snapshot, terms }: GuessedLog) -> Gauge {
    let entries = terms.into_iter().map(|term| LogEntry { term, operation: String::new() }).collect();
    gauge(LogEnd { last, committed, snapshot, entries, is_chain: false })
}

/// Returns the end of a list as a chain; `None` if the value is no list.
pub fn from_chain(list: &Tree, cluster: &Cluster) -> Option<Gauge> {
    let Tree::Sequence(items) = list.content() else { return None };
    let entry = |item: &Tree| {
        let operation = brief(item);
        let term =
            cluster.find(&operation).map_or(operation.bytes().map(u64::from).sum(), |node| node.index() as u64);
        LogEntry { term, operation }
    };
    let entries = items[items.len().saturating_sub(MOST_ENTRIES as usize)..].iter().map(entry).collect();

    let end = LogEnd { last: items.len() as u64, committed: None, snapshot: 0, entries, is_chain: true };
    Some(Gauge { detail: Some(Detail::Log(end)), ..Gauge::new(Kind::Log, CHAIN, CHAIN.to_owned()) })
}

pub fn log_of(gauges: &[Gauge]) -> Option<&LogEnd> {
    gauges.iter().find_map(|gauge| match &gauge.detail {
        Some(Detail::Log(log)) => Some(log),
        _ => None,
    })
}

fn gauge(end: LogEnd) -> Gauge {
    Gauge { detail: Some(Detail::Log(end)), ..Gauge::new(Kind::Log, "", "log".to_owned()) }
}
