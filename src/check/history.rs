//! The history of a run, built from facts: operations, leaders, faults, counts. Claims and stories use it.

use crate::claim::Since;
use pessimist_node::{
    Cluster, CopyOnWrite, Datum, EventId, Fault, LocalSpan, Log, NodeId, Op, Operation, OperationId, Outcome,
    SimSpan, SimTime, SortedMap, SortedSet,
};
use pessimist_trace::{Omissions, called, name_of, with_owner};
use std::sync::Arc;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    pub event: EventId,
    pub time: SimTime,
}

impl Moment {
    /// The start of a run, before its first event.
    pub const START: Moment = Moment { event: EventId(0), time: SimTime::ZERO };
}

/// The outcome of an operation, as its client knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ending {
    /// It has not ended: its client still waits, or has crashed.
    Pending,
    Ok(Datum),
    Failed,
    /// Its client gave up waiting.
    Unknown,
}

impl Ending {
    pub(crate) fn from_outcome(outcome: &Outcome) -> Self {
        match outcome {
            Outcome::Ok(value) => Ending::Ok(value.clone()),
            Outcome::Failed => Ending::Failed,
        }
    }

    /// Returns the outcome in one word. A client that still waits does not know the outcome either.
    pub const fn word(&self) -> &'static str {
        match self {
            Ending::Ok(_) => "ok",
            Ending::Failed => "failed",
            Ending::Unknown | Ending::Pending => "unknown",
        }
    }
}

#[derive(Clone, Debug)]
pub struct OperationHistory {
    pub id: OperationId,
    pub label: Option<Arc<str>>,
    pub op: Op,
    pub client: NodeId,
    /// The moment at which the client started it.
    pub invoked: Moment,
    pub ended: Option<Moment>,
    pub ending: Ending,
    /// The moment at which some node applied it first.
    pub applied: Option<Moment>,
    pub(super) timeout: Option<LocalSpan>,
    /// Its positions in logs: index, and digest of the log up to it.
    pub(super) positions: Vec<(u64, u64)>,
    /// For an operation with a label: the moments at which a node applied it (`true`) or undid it (`false`).
    pub(super) holders: Vec<(Moment, NodeId, bool)>,
}

/// A period during which a node led.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leadership {
    pub node: NodeId,
    pub term: u64,
    pub from: Moment,
    /// The moment at which it became a follower or candidate, or crashed; `None` if it still leads at the end.
    pub until: Option<Moment>,
}

/// A fault, which may last or happen at one moment.
#[derive(Clone, Debug)]
pub struct FaultHistory {
    pub fault: Fault,
    pub label: Option<Arc<str>>,
    pub from: Moment,
    /// The moment at which it ended, if it lasted and has ended.
    pub until: Option<Moment>,
}

/// The history of a run, as far as facts show it.
#[derive(Clone, Debug)]
pub struct History {
    pub(super) omissions: Omissions,
    pub(super) operations: Log<OperationHistory>,
    /// The index in `operations` of each operation number; [`NOWHERE`] for numbers that never reached a client.
    indexes: Log<u32>,
    labels: CopyOnWrite<SortedMap<Arc<str>, Vec<OperationId>>>,
    pub(super) leaderships: Log<Leadership>,
    faults: CopyOnWrite<Vec<FaultHistory>>,
    /// The indexes of the faults that can still end.
    lasting: Vec<usize>,
    /// For each node, the moments at which it booted (`true`) and crashed (`false`).
    uptimes: CopyOnWrite<Vec<Vec<(Moment, bool)>>>,
    /// The moments at which nodes joined (`true`) and left (`false`) the members of a log. Without facts, all nodes are members.
    pub(super) member_changes: Log<(Moment, NodeId, bool)>,
    /// The nodes that are no members now.
    outsiders: CopyOnWrite<SortedSet<NodeId>>,
    /// All lists of members that a node has declared.
    pub(super) member_lists: CopyOnWrite<SortedSet<Arc<[NodeId]>>>,
    /// For each group, the periods during which all of its running members had applied the same operations.
    pub(super) converged_spans: Vec<Log<(Moment, Option<Moment>)>>,
    /// For each group, whether one of its nodes has applied anything.
    pub(super) applies: Vec<bool>,
    /// The operations that a node has applied, and then undone by dropping their entries.
    pub(super) undone: CopyOnWrite<SortedSet<(NodeId, OperationId)>>,
    pub(super) notes: Log<(Moment, Arc<str>)>,
    pub(super) committed: u64,
    pub(super) candidacies: CopyOnWrite<SortedSet<u64>>,
    pub(super) terms: CopyOnWrite<SortedSet<u64>>,
    /// The send events whose messages have arrived.
    arrived: EventSet,
    pub(super) counts: Counts,
    /// The last event.
    pub(super) now: Moment,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Counts {
    pub events: u64,
    pub sent: u64,
    pub delivered: u64,
    pub duplicated: u64,
    pub lost: u64,
    pub returned: u64,
    pub timed_out: u64,
    pub faults: u64,
    pub crashes: u64,
    pub primaries: u64,
    pub siblings: u64,
}

const NOWHERE: u32 = u32::MAX;

/// Largest operation number that is recorded. No run has larger ones, and a table for them would take all memory.
const MAX_OPERATIONS: u32 = 1 << 28;

impl History {
    pub(super) fn new(cluster: &Cluster) -> Self {
        History {
            omissions: Omissions::default(),
            operations: Log::new(),
            indexes: Log::new(),
            labels: CopyOnWrite::default(),
            leaderships: Log::new(),
            faults: CopyOnWrite::default(),
            lasting: Vec::new(),
            uptimes: vec![Vec::new(); cluster.len()].into(),
            member_changes: Log::new(),
            outsiders: CopyOnWrite::default(),
            member_lists: CopyOnWrite::default(),
            converged_spans: vec![Log::new(); cluster.groups().len()],
            applies: vec![false; cluster.groups().len()],
            undone: CopyOnWrite::default(),
            notes: Log::new(),
            committed: 0,
            candidacies: CopyOnWrite::default(),
            terms: CopyOnWrite::default(),
            arrived: EventSet::default(),
            counts: Counts::default(),
            now: Moment::START,
        }
    }

    /// Iterates over the operations that reached their clients, in the order in which they did.
    pub fn operations(&self) -> impl Iterator<Item = &OperationHistory> {
        self.operations.iter()
    }

    pub fn operation(&self, id: OperationId) -> Option<&OperationHistory> {
        self.operations.get(self.index_of(id)?)
    }

    /// Iterates over the writes whose clients got the answer "ok".
    pub(super) fn acknowledged_writes(&self) -> impl Iterator<Item = &OperationHistory> {
        let writes = self.operations().filter(|operation| !operation.op.is_read());
        writes.filter(|operation| matches!(operation.ending, Ending::Ok(_)))
    }

    /// Describes the operation of an entry: `c1's x=1`, or that there is none.
    pub(super) fn tell_operation(&self, cluster: &Cluster, operation: Option<OperationId>) -> String {
        match operation.and_then(|id| self.operation(id)) {
            Some(it) => with_owner(called(cluster, it.client), &name_of(cluster, it.id, it.label.as_deref(), &it.op)),
            None => "an entry without an operation".to_owned(),
        }
    }

    /// Describes a log entry by its operation, or by its digest if the protocol omits operations.
    pub(super) fn tell_entry(&self, cluster: &Cluster, operation: Option<OperationId>, digest: u64) -> String {
        if operation.is_none() && (self.omissions.in_applied() || self.omissions.in_appended()) {
            return format!("an entry with the digest {:08x}", digest as u32);
        }
        self.tell_operation(cluster, operation)
    }

    pub fn labelled(&self, label: &str) -> impl DoubleEndedIterator<Item = &OperationHistory> + Clone {
        self.labels.get(label).into_iter().flatten().filter_map(|id| self.operation(*id))
    }

    /// Iterates over the periods during which nodes led, sorted by their start.
    pub fn leaderships(&self) -> impl Iterator<Item = &Leadership> {
        self.leaderships.iter()
    }

    pub fn faults(&self) -> &[FaultHistory] {
        &self.faults
    }

    /// Returns the last log index that any node knew to be committed.
    pub fn committed(&self) -> u64 {
        self.committed
    }

    pub fn now(&self) -> Moment {
        self.now
    }

    pub fn ran_before(&self, node: NodeId, event: EventId) -> bool {
        let changes = &self.uptimes[node.index()];
        let before = changes.partition_point(|(moment, _)| moment.event < event);
        before.checked_sub(1).is_some_and(|last| changes[last].1)
    }

    /// Returns whether a node is a member of its group's log. A server that was removed, or is not added yet, is no replica.
    pub(super) fn is_member(&self, node: NodeId) -> bool {
        !self.outsiders.contains(&node)
    }

    pub(super) fn set_member(&mut self, at: Moment, node: NodeId, is_member: bool) {
        if self.is_member(node) == is_member {
            return;
        }
        self.member_changes.push((at, node, is_member));
        if is_member {
            self.outsiders.remove(&node);
        } else {
            self.outsiders.insert(node);
        }
    }

    /// Returns the moments at which a node booted (`true`) and crashed (`false`).
    pub(super) fn uptimes(&self, node: NodeId) -> &[(Moment, bool)] {
        &self.uptimes[node.index()]
    }

    /// Returns the moments at which the faults and operations of a label began, or at which they ended. The end of the run has none.
    pub fn moments(&self, since: &Since) -> Vec<Moment> {
        let Some(label) = since.label() else { return Vec::new() };
        let faults = self.faults.iter().filter(|fault| fault.label.as_deref() == Some(label));
        let operations = self.labelled(label);
        let ended = |wanted: &str| {
            let ended = operations.clone().filter(|one| one.ending.word() == wanted);
            ended.filter_map(|one| one.ended).collect()
        };
        let mut moments: Vec<Moment> = match since {
            Since::Beginning(_) => faults.map(|fault| fault.from).chain(operations.map(|one| one.invoked)).collect(),
            Since::Success(_) => ended("ok"),
            Since::Failure(_) => ended("failed"),
            Since::End(_) => {
                faults.filter_map(|fault| fault.until).chain(operations.filter_map(|one| one.ended)).collect()
            }
            Since::RunEnd => unreachable!("the end of a run has no label"),
        };
        moments.sort();
        moments
    }

    /// Returns the periods during which no node led, in a run that ended at `end`. Some may have no length.
    pub(super) fn leaderless(&self, end: SimTime) -> impl Iterator<Item = SimSpan> {
        let ends =
            self.leaderships.iter().map(move |span| (span.from.time, span.until.map_or(end, |until| until.time)));
        ends.chain([(end, end)]).scan(SimTime::ZERO, |led_until, (from, until)| {
            let gap = from.since(*led_until);
            *led_until = until.max(*led_until);
            Some(gap)
        })
    }

    /// Returns the longest time during which no node led, in a run that ended at `end`.
    pub fn longest_leaderless(&self, end: SimTime) -> SimSpan {
        self.leaderless(end).max().unwrap_or_default()
    }

    // Updates by the judge.

    fn index_of(&self, id: OperationId) -> Option<usize> {
        self.indexes.get(id.0 as usize).filter(|index| **index != NOWHERE).map(|index| *index as usize)
    }

    fn change(&mut self, id: OperationId, change: impl FnOnce(&mut OperationHistory)) {
        if let Some(index) = self.index_of(id)
            && let Some(mut operation) = self.operations.get(index).cloned()
        {
            change(&mut operation);
            self.operations.set(index, operation);
        }
    }

    /// Records that a message has arrived; `send` is the event that sent it.
    #[inline]
    pub(super) fn arrived(&mut self, send: Option<EventId>) {
        self.counts.delivered += 1;
        if send.is_some_and(|send| !self.arrived.insert(send)) {
            self.counts.duplicated += 1;
        }
    }

    pub(super) fn invoked(&mut self, at: Moment, client: NodeId, operation: &Operation, label: Option<&str>) {
        let id = operation.id;
        if id.0 > MAX_OPERATIONS || self.index_of(id).is_some() {
            return;
        }
        let label = label.map(|label| self.label(label));
        if let Some(label) = &label {
            self.labels.entry(label.clone()).or_default().push(id);
        }
        while self.indexes.len() <= id.0 as usize {
            self.indexes.push(NOWHERE);
        }
        self.indexes.set(id.0 as usize, self.operations.len() as u32);
        self.operations.push(OperationHistory {
            id,
            label,
            op: operation.op.clone(),
            client,
            invoked: at,
            ended: None,
            ending: Ending::Pending,
            applied: None,
            timeout: operation.timeout,
            positions: Vec::new(),
            holders: Vec::new(),
        });
    }

    fn label(&self, label: &str) -> Arc<str> {
        self.labels.get_key_value(label).map_or_else(|| label.into(), |(known, _)| known.clone())
    }

    pub(super) fn returned(&mut self, at: Moment, id: OperationId, outcome: &Outcome) {
        self.counts.returned += 1;
        self.end(at, id, Ending::from_outcome(outcome));
    }

    pub(super) fn timed_out(&mut self, at: Moment, id: OperationId) {
        self.counts.timed_out += 1;
        self.end(at, id, Ending::Unknown);
    }

    /// Records the outcome of an operation. Only the first one counts: a client that gave up ignores later answers.
    fn end(&mut self, at: Moment, id: OperationId, ending: Ending) {
        self.change(id, |operation| {
            if operation.ended.is_none() {
                (operation.ended, operation.ending) = (Some(at), ending);
            }
        });
    }

    pub(super) fn placed(&mut self, id: OperationId, index: u64, digest: u64) {
        if self.operation(id).is_some_and(|operation| !operation.positions.contains(&(index, digest))) {
            self.change(id, |operation| operation.positions.push((index, digest)));
        }
    }

    pub(super) fn applied(&mut self, at: Moment, node: NodeId, id: OperationId, holds: bool) {
        if !holds {
            self.undone.insert((node, id));
        } else if self.undone.contains(&(node, id)) {
            self.undone.remove(&(node, id));
        }

        let Some(operation) = self.operation(id) else { return };
        if operation.label.is_some() || (holds && operation.applied.is_none()) {
            self.change(id, |operation| {
                if holds {
                    operation.applied.get_or_insert(at);
                }
                if operation.label.is_some() {
                    operation.holders.push((at, node, holds));
                }
            });
        }
    }

    /// Records that a node has installed a snapshot with these operations.
    pub(super) fn took_over(&mut self, at: Moment, node: NodeId, operations: impl Iterator<Item = OperationId>) {
        if !self.labels.is_empty() {
            for id in operations {
                if self.operation(id).is_some_and(|operation| operation.label.is_some()) {
                    self.applied(at, node, id, true);
                }
            }
        }
    }

    pub(super) fn began_to_lead(&mut self, at: Moment, node: NodeId, term: u64) {
        self.leaderships.push(Leadership { node, term, from: at, until: None });
    }

    pub(super) fn ceased_to_lead(&mut self, at: Moment, node: NodeId) {
        let open = |span: &Leadership| span.node == node && span.until.is_none();
        if let Some(index) =
            (0..self.leaderships.len()).rev().find(|index| self.leaderships.get(*index).is_some_and(open))
            && let Some(span) = self.leaderships.get(index).cloned()
        {
            self.leaderships.set(index, Leadership { until: Some(at), ..span });
        }
    }

    pub(super) fn runs(&mut self, at: Moment, node: NodeId, runs: bool) {
        self.uptimes[node.index()].push((at, runs));
    }

    pub(super) fn fault(&mut self, at: Moment, fault: &Fault, label: Option<&str>, ends: bool) {
        if ends {
            let is_its = |begun: &FaultHistory| begun.label.as_deref() == label && undoes(fault, &begun.fault);
            if let Some(position) = self.lasting.iter().position(|index| is_its(&self.faults[*index])) {
                self.faults[self.lasting.remove(position)].until = Some(at);
            }
            return;
        }
        if can_end(fault) {
            self.lasting.push(self.faults.len());
        }
        self.counts.faults += u64::from(!fault.mends() && *fault != Fault::Mark);
        self.faults.push(FaultHistory { fault: fault.clone(), label: label.map(Arc::from), from: at, until: None });
    }

    /// Records whether all running nodes of a group have applied the same operations from now on.
    pub(super) fn converged(&mut self, at: Moment, group: usize, is_converged: bool) {
        let spans = &mut self.converged_spans[group];
        match spans.last().copied() {
            Some((from, None)) if !is_converged => spans.set(spans.len() - 1, (from, Some(at))),
            Some((_, None)) => {}
            _ if is_converged => spans.push((at, None)),
            _ => {}
        }
    }
}

/// Returns whether any fault [`undoes`] this one.
fn can_end(begun: &Fault) -> bool {
    use Fault::*;
    matches!(
        begun,
        Cut(_) | Hold(_) | Loss(..) | Lag(..) | Crash(_) | Pause(_) | Slow(..) | Disk(..) | Clock(..) | Mark
    )
}

pub(super) fn undoes(end: &Fault, begun: &Fault) -> bool {
    use Fault::*;
    let within = |ended: &[(NodeId, NodeId)], begun: &[(NodeId, NodeId)]| {
        let begun: SortedSet<_> = begun.iter().collect();
        ended.iter().all(|link| begun.contains(&link))
    };
    match (end, begun) {
        (Heal(ended), Cut(begun)) | (Release(ended), Hold(begun)) => within(ended, begun),
        (Loss(ended, _), Loss(begun, _)) | (Lag(ended, _), Lag(begun, _)) => within(ended, begun),
        // If another fault keeps the node down or paused, the end says that instead.
        (Restart(_) | Crash(_), Crash(_))
        | (Resume(_) | Pause(_), Pause(_))
        | (Slow(..), Slow(..))
        | (Disk(..), Disk(..))
        | (Clock(..), Clock(..)) => end.node() == begun.node(),
        (Mark, Mark) => true,
        _ => false,
    }
}

/// A set of events, with one bit for each event of the run. Clones share their content.
#[derive(Clone, Debug, Default)]
pub struct EventSet(Log<u64>);

impl EventSet {
    /// Adds an event. Returns false if it was already in the set.
    pub fn insert(&mut self, EventId(id): EventId) -> bool {
        let (word, bit) = word_and_bit(id);
        while self.0.len() <= word {
            self.0.push(0);
        }
        let bits = self.0.get(word).copied().unwrap_or_default();
        let is_new = bits & bit == 0;
        if is_new {
            self.0.set(word, bits | bit);
        }
        is_new
    }

    pub fn contains(&self, EventId(id): EventId) -> bool {
        let (word, bit) = word_and_bit(id);
        self.0.get(word).is_some_and(|bits| bits & bit != 0)
    }
}

const fn word_and_bit(id: u32) -> (usize, u64) {
    (id as usize / 64, 1 << (id % 64))
}
