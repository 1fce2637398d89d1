//! The logs and operations of a run, collected in one pass, so that a frame does not have to read the whole run.

use pessimist_node::{EventId, Fact, NodeId, OperationId, Outcome};
use pessimist_trace::internal::NodeLog;
use pessimist_trace::{EventKind, Trace};

/// The outcome of an operation for its client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    Returned(Outcome),
    TimedOut,
}

/// Number of log changes between two stored copies of the log: our choice, a few microseconds of work for each frame.
const COPY_EVERY: usize = 256;

/// The changes of one node's log.
#[derive(Debug, Default)]
struct Changes {
    /// The boots and facts that change the log.
    events: Vec<EventId>,
    /// A copy of the log before every [`COPY_EVERY`]th change. Copies share their common parts.
    copies: Vec<NodeLog>,
}

/// All logs at any moment, and the outcomes of operations.
#[derive(Debug, Default)]
pub struct LogHistory {
    changes: Vec<Changes>,
    /// For each operation, in order: its number, and the event and the outcome with which it ended.
    ends: Vec<(OperationId, EventId, End)>,
}

impl LogHistory {
    /// Collects the logs and operations of a trace.
    pub fn new(trace: &Trace) -> Self {
        let mut history = LogHistory::default();
        history.changes.resize_with(trace.cluster().len(), Changes::default);
        let mut logs = vec![NodeLog::default(); trace.cluster().len()];
        for id in trace.ids() {
            let Some(node) = trace.node(id) else { continue };
            match trace.fact(id) {
                Some(Fact::Returned { operation, outcome }) => {
                    history.ends.push((*operation, id, End::Returned(outcome.clone())));
                }
                Some(Fact::TimedOut { operation }) => history.ends.push((*operation, id, End::TimedOut)),
                _ => {}
            }
            if changes_log(trace, id) {
                let (changes, log) = (&mut history.changes[node.index()], &mut logs[node.index()]);
                if changes.events.len().is_multiple_of(COPY_EVERY) {
                    changes.copies.push(log.clone());
                }
                changes.events.push(id);
                change(log, trace, id);
            }
        }
        history.ends.sort_by_key(|end| end.0);
        history
    }

    /// Returns a node's log after an event; `None` if the node never reports a log.
    pub fn log(&self, trace: &Trace, node: NodeId, at: EventId) -> Option<NodeLog> {
        let Changes { events, copies } = &self.changes[node.index()];
        events.iter().any(|id| trace.fact(*id).is_some()).then_some(())?;
        let until = events.partition_point(|id| *id <= at);
        let copy = (until / COPY_EVERY).min(copies.len() - 1);
        let mut log = copies[copy].clone();
        events[copy * COPY_EVERY..until].iter().for_each(|id| change(&mut log, trace, *id));
        Some(log)
    }

    /// Returns the event and the outcome with which an operation ended for its client.
    pub fn end(&self, operation: OperationId) -> Option<(EventId, &End)> {
        let place = self.ends.binary_search_by_key(&operation, |end| end.0).ok()?;
        Some((self.ends[place].1, &self.ends[place].2))
    }
}

/// Returns whether an event can change the log of its node. The facts of a candidate or leader have a term but no log index.
fn changes_log(trace: &Trace, id: EventId) -> bool {
    match trace.fact(id) {
        Some(Fact::Applied { .. }) => false,
        Some(fact) => fact.index().is_some_and(|index| index > 0),
        None => trace.record(id).kind() == EventKind::Boot,
    }
}

fn change(log: &mut NodeLog, trace: &Trace, id: EventId) {
    match trace.fact(id) {
        Some(fact) => drop(log.take(id, fact)),
        None => *log = NodeLog::default(),
    }
}
