//! The run, as the questions see it.

use pessimist_explain::internal::{RunIndex, listed};
use pessimist_node::{EventId, Fact, Fault, NodeId, OperationId, Outcome, SortedMap};
use pessimist_trace::Trace;

/// A run and its index, with the phrases that the questions share.
pub struct RunData<'a> {
    pub trace: &'a Trace,
    pub index: RunIndex<'a>,
    pub knows_time: bool,
    pub end: EventId,
    /// By log index: the different operations that were applied, each with the first event at which that happened.
    pub applied: SortedMap<u64, Vec<(EventId, NodeId, Option<OperationId>)>>,
}

impl<'a> RunData<'a> {
    /// Returns `None` if the run has no events.
    pub fn from_trace(trace: &'a Trace, knows_time: bool) -> Option<Self> {
        let end = trace.ids().next_back()?;
        let mut applied: SortedMap<u64, Vec<(EventId, NodeId, Option<OperationId>)>> = SortedMap::new();
        for (id, node, fact) in trace.facts() {
            let Fact::Applied { index, operation, .. } = fact else { continue };
            let here = applied.entry(*index).or_default();
            if here.iter().all(|(_, _, other)| other != operation) {
                here.push((id, node, *operation));
            }
        }
        Some(RunData { trace, index: RunIndex::from_trace(trace), knows_time, end, applied })
    }

    /// Returns whether all logs are copies of one log. Otherwise an index means different entries in different logs.
    pub fn has_one_log(&self) -> bool {
        self.index.logging_groups.iter().filter(|logs| **logs).count() == 1
    }

    pub fn returned(&self, operation: OperationId) -> Option<(EventId, &'a Outcome)> {
        self.index.history.returned(self.trace, operation)
    }

    /// Returns the events in which nodes logged an operation, each with the node and the log index.
    pub fn appended(&self, operation: OperationId) -> &[(EventId, NodeId, u64)] {
        self.index.life_of(operation).map_or(&[], |life| &life.appended)
    }

    /// Describes an operation: `x=1`.
    pub fn operation(&self, id: OperationId) -> String {
        pessimist_trace::operation_words(self.trace, id)
    }

    pub fn name(&self, node: NodeId) -> &'a str {
        self.trace.cluster().name(node)
    }

    /// Lists the names of nodes in a sentence: `n1`, `n1 and n2`, `n1, n2 and n4`.
    pub fn names(&self, nodes: impl IntoIterator<Item = NodeId>) -> String {
        let mut nodes: Vec<NodeId> = nodes.into_iter().collect();
        nodes.sort();
        nodes.dedup();
        let names: Vec<String> = nodes.into_iter().map(|node| self.name(node).to_owned()).collect();
        if names.is_empty() { "nobody".to_owned() } else { listed(&names) }
    }

    /// Describes the time and the number of an event: `at 1.237 s (e211)`.
    pub fn when(&self, id: EventId) -> String {
        match self.knows_time {
            true => format!("at {} ({id})", self.trace.instant(id)),
            false => format!("in {id}"),
        }
    }

    /// Lists the nodes that appended an operation at an index up to an event.
    pub fn holders(&self, index: u64, operation: OperationId, before: EventId) -> String {
        let held = self.appended(operation).iter().filter(|(event, _, at)| *event <= before && *at == index);
        self.names(held.map(|(_, node, _)| *node))
    }

    /// Returns the faults that affect a node or its links, without the repairs.
    pub fn hits(&self, node: NodeId) -> impl Iterator<Item = (EventId, &'a Fault)> {
        let faults = self.trace.faults().iter().filter(move |record| {
            let is_hit = match &record.fault {
                Fault::Crash(hit) | Fault::Pause(hit) => *hit == node,
                Fault::Cut(links) => links.iter().any(|(from, to)| *from == node || *to == node),
                _ => false,
            };
            is_hit && !record.ends
        });
        faults.map(|record| (record.event, &record.fault))
    }
}
