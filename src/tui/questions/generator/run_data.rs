//! The data that one pass over a run collects for the questions.

use pessimist_node::{EventId, Fact, Fault, NodeId, OperationId, Outcome, SortedMap, SortedSet};
use pessimist_trace::internal::NodeLog;
use pessimist_trace::{EventKind, Trace};

/// The event at which a node became leader.
#[derive(Clone, Copy)]
pub struct NewLeader {
    pub event: EventId,
    pub node: NodeId,
    pub term: u64,
}

/// A log entry, at the moment when its leader appended it.
#[derive(Clone, Copy)]
pub struct Entry {
    pub event: EventId,
    pub leader: NodeId,
    pub index: u64,
    pub term: u64,
    pub operation: OperationId,
}

pub struct RunData<'a> {
    pub trace: &'a Trace,
    pub knows_time: bool,
    /// The last event.
    pub end: EventId,
    pub leaders: Vec<NewLeader>,
    /// The candidates, with the events at which they stood for election.
    pub candidates: Vec<(EventId, NodeId)>,
    /// The votes by term and candidate, each with its event and its voter.
    pub votes: SortedMap<(u64, NodeId), Vec<(EventId, NodeId)>>,
    /// The entries that leaders appended for clients.
    pub entries: Vec<Entry>,
    /// By log index: the entries that nodes hold there, each with the event that appended it.
    pub held: SortedMap<u64, Vec<(EventId, NodeId, Option<OperationId>)>>,
    /// By log index and operation: the terms in which it was appended there. A request that a client repeats can become two entries.
    pub terms: SortedMap<(u64, OperationId), SortedSet<u64>>,
    /// By log index: the different operations that were applied, each with the first event at which that happened.
    pub applied: SortedMap<u64, Vec<(EventId, NodeId, Option<OperationId>)>>,
    /// Each increase of the highest committed index: the index, the event and the node that learned of it.
    pub committed: Vec<(u64, EventId, NodeId)>,
    /// The outcomes of the operations.
    pub returned: SortedMap<OperationId, (EventId, &'a Outcome)>,
    /// Each node's log at the end of the run.
    pub logs: Vec<NodeLog>,
    /// The term that each node leads at the end of the run.
    pub leads: Vec<Option<u64>>,
    /// Events that are interesting enough to ask about.
    pub notable: Vec<EventId>,
}

impl<'a> RunData<'a> {
    /// Collects the data; returns `None` if the run has no events.
    pub fn of(trace: &'a Trace, knows_time: bool) -> Option<Self> {
        let nodes = trace.cluster().len();
        let mut run = RunData {
            trace,
            knows_time,
            end: EventId(trace.len().checked_sub(1)? as u32),
            leaders: Vec::new(),
            candidates: Vec::new(),
            votes: SortedMap::new(),
            entries: Vec::new(),
            held: SortedMap::new(),
            terms: SortedMap::new(),
            applied: SortedMap::new(),
            committed: Vec::new(),
            returned: SortedMap::new(),
            logs: vec![NodeLog::default(); nodes],
            leads: vec![None; nodes],
            notable: Vec::new(),
        };
        for id in trace.ids() {
            run.take(id);
        }
        Some(run)
    }

    fn take(&mut self, id: EventId) {
        let trace = self.trace;
        if let Some(Fault::Crash(node)) = trace.fault(id).map(|record| &record.fault) {
            self.leads[node.index()] = None;
        }
        let Some(node) = trace.node(id) else { return };
        match trace.record(id).kind() {
            EventKind::Boot => {
                self.logs[node.index()] = NodeLog::default();
                self.leads[node.index()] = None;
            }
            EventKind::Operation => self.notable.push(id),
            EventKind::Fact => {
                if let Some(fact) = trace.fact(id) {
                    self.logs[node.index()].take(id, fact);
                    self.take_fact(id, node, fact);
                }
            }
            _ => {}
        }
    }

    fn take_fact(&mut self, id: EventId, node: NodeId, fact: &'a Fact) {
        let leads = &mut self.leads[node.index()];
        match fact {
            Fact::BecameCandidate { .. } => self.candidates.push((id, node)),
            Fact::BecameLeader { term } => {
                *leads = Some(*term);
                self.leaders.push(NewLeader { event: id, node, term: *term });
            }
            Fact::BecameFollower { .. } => *leads = None,
            Fact::Voted { term, candidate } => self.votes.entry((*term, *candidate)).or_default().push((id, node)),
            Fact::Appended { index, term, operation, .. } => {
                self.held.entry(*index).or_default().push((id, node, *operation));
                if let Some(operation) = operation {
                    self.terms.entry((*index, *operation)).or_default().insert(*term);
                }
                if let Some(operation) = operation.filter(|_| *leads == Some(*term)) {
                    let (index, term) = (*index, *term);
                    self.entries.push(Entry { event: id, leader: node, index, term, operation });
                }
            }
            Fact::Applied { index, operation, .. } => {
                let applied = self.applied.entry(*index).or_default();
                if applied.iter().all(|(_, _, other)| other != operation) {
                    applied.push((id, node, *operation));
                }
            }
            Fact::Committed { index, .. } if self.committed.last().is_none_or(|(most, _, _)| most < index) => {
                self.committed.push((*index, id, node));
            }
            Fact::Returned { operation, outcome } => {
                self.returned.entry(*operation).or_insert((id, outcome));
            }
            _ => {}
        }
        let is_notable = matches!(
            fact,
            Fact::BecameCandidate { .. }
                | Fact::BecameLeader { .. }
                | Fact::Returned { .. }
                | Fact::TimedOut { .. }
                | Fact::Delivered { .. }
                | Fact::Broadcast { .. }
                | Fact::Acquired { .. }
                | Fact::Released { .. }
                | Fact::Decided { .. }
                | Fact::Prepared { .. }
                | Fact::Settled { .. }
                | Fact::Locked { .. }
                | Fact::Unlocked { .. }
                | Fact::Effect { .. }
                | Fact::Changed { .. }
                | Fact::Hidden { .. }
                | Fact::Stored { .. }
                | Fact::Note(_)
        );
        if is_notable {
            self.notable.push(id);
        }
    }

    /// Returns whether all logs are copies of one log. Otherwise an index means different entries in different logs.
    pub fn has_one_log(&self) -> bool {
        let cluster = self.trace.cluster();
        let mut groups = self.held.values().flatten().map(|(_, node, _)| cluster.group_of(*node).members.first());
        let first = groups.next();
        first.is_some_and(|first| groups.all(|other| other == first))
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
        let names: Vec<&str> = nodes.into_iter().map(|node| self.name(node)).collect();
        match names.as_slice() {
            [] => "nobody".to_owned(),
            [only] => (*only).to_owned(),
            [first @ .., last] => format!("{} and {last}", first.join(", ")),
        }
    }

    /// Describes the time and the number of an event: `at 1.237 s (e211)`.
    pub fn place(&self, id: EventId) -> String {
        match self.knows_time {
            true => format!("at {} ({id})", self.trace.instant(id)),
            false => format!("in {id}"),
        }
    }

    /// Lists the nodes that appended an operation at an index up to an event.
    pub fn holders(&self, index: u64, operation: OperationId, before: EventId) -> String {
        let held = self.held.get(&index).into_iter().flatten();
        let held = held.filter(|(event, _, other)| *event <= before && *other == Some(operation));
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
