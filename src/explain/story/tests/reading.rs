//! An independent reading of a trace, fact by fact, for the test in `truth`. It is as simple as possible.

use pessimist_node::{EventId, Fact, Fault, NodeId, OperationId, SimSpan, SortedMap, THE_LOG};
use pessimist_trace::{EventKind, Trace};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Leader(u64),
    Candidate(u64),
    Other,
}

/// Index, term, operation.
type Entry = (u64, u64, Option<OperationId>);

/// The term and the last index on a disk after a restart, if it was not empty.
type Recovered = Option<(u64, u64)>;

#[derive(Default)]
struct Place {
    is_up: bool,
    log: Vec<Entry>,
    /// The last index that a snapshot covers.
    base: u64,
    roles: Vec<(EventId, Option<Role>)>,
    logged: SortedMap<OperationId, EventId>,
    heard: Vec<(EventId, NodeId)>,
    /// The number of members of its log, if it has declared them.
    members: Option<usize>,
    /// Boots: the event, the last log index before it, and the state on the disk.
    boots: Vec<(EventId, u64, Recovered)>,
    drops: Vec<(EventId, Vec<Entry>)>,
}

/// The state of the run up to some event.
pub struct Reading<'a> {
    trace: &'a Trace,
    next: u32,
    nodes: Vec<Place>,
    candidates: Vec<(EventId, NodeId, u64)>,
    leaders: Vec<(EventId, NodeId, u64)>,
    votes: Vec<(NodeId, u64, NodeId)>,
    asked: SortedMap<OperationId, Vec<EventId>>,
    /// The event in which an operation ended, and whether its client knows the outcome.
    ended: SortedMap<OperationId, (EventId, bool)>,
    applied: SortedMap<OperationId, Vec<(EventId, NodeId)>>,
    /// The first effect of each operation outside of the system.
    effects: SortedMap<OperationId, EventId>,
    /// By the group's first node and the index: term, operation, and the event in which it was first known.
    committed: SortedMap<(NodeId, u64), (u64, Option<OperationId>, EventId)>,
    high: SortedMap<NodeId, u64>,
}

impl<'a> Reading<'a> {
    pub fn from_trace(trace: &'a Trace) -> Self {
        Reading {
            trace,
            next: 0,
            nodes: trace.cluster().ids().map(|_| Place::default()).collect(),
            candidates: Vec::new(),
            leaders: Vec::new(),
            votes: Vec::new(),
            asked: SortedMap::new(),
            ended: SortedMap::new(),
            applied: SortedMap::new(),
            effects: SortedMap::new(),
            committed: SortedMap::new(),
            high: SortedMap::new(),
        }
    }

    /// Reads all events before `until`.
    pub fn go_on(&mut self, until: EventId) {
        while self.next < until.0.min(self.trace.len() as u32) {
            let id = EventId(self.next);
            self.next += 1;
            let Some(node) = self.trace.node(id) else { continue };
            let state = &mut self.nodes[node.index()];
            match self.trace.record(id).kind() {
                EventKind::Boot => {
                    let last = state.log.last().map_or(state.base, |entry| entry.0);
                    state.boots.push((id, last, None));
                    (state.is_up, state.base) = (true, 0);
                    state.log.clear();
                    state.roles.push((id, Some(Role::Other)));
                }
                EventKind::Fault => {
                    if matches!(self.trace.fault(id), Some(record) if matches!(record.fault, Fault::Crash(_))) {
                        state.is_up = false;
                        state.roles.push((id, Some(Role::Other)));
                    }
                }
                EventKind::Deliver => state.heard.extend(self.trace.peer(id).map(|peer| (id, peer))),
                EventKind::Fact => self.fact(id, node),
                _ => {}
            }
        }
    }

    fn fact(&mut self, id: EventId, node: NodeId) {
        let group = self.group(node);
        let state = &mut self.nodes[node.index()];
        match *self.trace.fact(id).expect("a fact") {
            Fact::BecameCandidate { term } => {
                state.roles.push((id, Some(Role::Candidate(term))));
                self.candidates.push((id, node, term));
            }
            Fact::BecameLeader { term } => {
                state.roles.push((id, Some(Role::Leader(term))));
                self.leaders.push((id, node, term));
            }
            Fact::BecameFollower { .. } => state.roles.push((id, Some(Role::Other))),
            Fact::Voted { term, candidate } => self.votes.push((node, term, candidate)),
            Fact::Appended { index, term, operation, .. } | Fact::Restored { index, term, operation, .. } => {
                state.log.push((index, term, operation));
                if let Some(operation) = operation {
                    state.logged.entry(operation).or_insert(id);
                }
            }
            Fact::Recovered { index, term } => {
                if state.log.is_empty() {
                    state.base = state.base.max(index);
                }
                if let Some(boot) = state.boots.last_mut() {
                    boot.2 = Some((term, index));
                }
            }
            Fact::Truncated { index } => {
                let kept = state.log.partition_point(|entry| entry.0 < index);
                let dropped = state.log.split_off(kept);
                state.drops.push((id, dropped));
            }
            Fact::Installed { index, term } => {
                // "If existing log entry has same index and term as snapshot's last included entry, retain log entries following
                // it" (Raft, Fig. 13); otherwise the whole log goes. Entries that the snapshot contains are not dropped.
                let goes_on = state.log.iter().any(|entry| (entry.0, entry.1) == (index, term));
                let committed = |entry: &Entry| self.committed.get(&(group, entry.0));
                let is_contained = |entry: &Entry| {
                    entry.0 <= index && committed(entry).is_some_and(|it| (it.0, it.1) == (entry.1, entry.2))
                };
                let (kept, mut dropped): (Vec<Entry>, Vec<Entry>) =
                    std::mem::take(&mut state.log).into_iter().partition(|entry| goes_on && entry.0 > index);
                dropped.retain(|entry| !is_contained(entry));
                state.log = kept;
                state.drops.push((id, dropped));
                state.base = index;
            }
            Fact::Committed { index, .. } => {
                for entry in
                    state.log.iter().rev().take_while(|entry| entry.0 > self.high.get(&group).copied().unwrap_or(0))
                {
                    if entry.0 <= index {
                        self.committed.entry((group, entry.0)).or_insert((entry.1, entry.2, id));
                    }
                }
                let high = self.high.entry(group).or_default();
                *high = index.max(*high);
            }
            Fact::Applied { operation: Some(operation), .. } => {
                self.applied.entry(operation).or_default().push((id, node));
            }
            Fact::Owners { ref key, ref nodes } if **key == *THE_LOG => state.members = Some(nodes.len()),
            Fact::Effect { operation } => {
                self.effects.entry(operation).or_insert(id);
            }
            Fact::Asked { operation, .. } => self.asked.entry(operation).or_default().push(id),
            Fact::Returned { operation, .. } => {
                self.ended.entry(operation).or_insert((id, true));
            }
            Fact::TimedOut { operation } => {
                self.ended.entry(operation).or_insert((id, false));
            }
            _ => {}
        }
    }

    pub fn group(&self, node: NodeId) -> NodeId {
        self.trace.cluster().group_of(node).members[0]
    }

    /// Returns the number of nodes that a node counts as members of its group.
    pub fn members(&self, node: NodeId) -> usize {
        self.nodes[node.index()].members.unwrap_or(self.trace.cluster().group_of(node).members.len())
    }

    pub fn is_up(&self, node: NodeId) -> bool {
        self.nodes[node.index()].is_up
    }

    pub fn has_booted(&self, node: NodeId) -> bool {
        !self.nodes[node.index()].boots.is_empty()
    }

    pub fn role(&self, node: NodeId) -> Role {
        self.role_before(node, EventId(u32::MAX))
    }

    pub fn role_before(&self, node: NodeId, at: EventId) -> Role {
        let roles = self.nodes[node.index()].roles.iter().rev();
        roles.filter(|role| role.0 < at).find_map(|role| role.1).unwrap_or(Role::Other)
    }

    /// Returns whether any of these nodes had the wanted role at some time between two events.
    pub fn any_role(&self, nodes: &[NodeId], wanted: fn(Role) -> bool, since: EventId, until: EventId) -> bool {
        nodes.iter().any(|node| {
            let mut roles = self.nodes[node.index()].roles.iter().filter(|role| role.0 > since && role.0 < until);
            wanted(self.role_before(*node, EventId(since.0 + 1))) || roles.any(|role| role.1.is_some_and(wanted))
        })
    }

    pub fn candidates(&self, group: &[NodeId], term: u64) -> Vec<(EventId, NodeId)> {
        let stood = self.candidates.iter().filter(|it| it.2 == term && group.contains(&it.1));
        stood.map(|it| (it.0, it.1)).collect()
    }

    pub fn leaders(&self, group: &[NodeId], term: u64) -> Vec<(EventId, NodeId)> {
        let led = self.leaders.iter().filter(|it| it.2 == term && group.contains(&it.1));
        led.map(|it| (it.0, it.1)).collect()
    }

    /// Counts the members of a group that voted for a candidate.
    pub fn votes(&self, group: &[NodeId], term: u64, candidate: NodeId) -> usize {
        group.iter().filter(|voter| self.voted(**voter, term, candidate)).count()
    }

    pub fn voted(&self, voter: NodeId, term: u64, candidate: NodeId) -> bool {
        self.votes.contains(&(voter, term, candidate))
    }

    pub fn follows_after(&self, node: NodeId, at: EventId) -> bool {
        self.nodes[node.index()].roles.iter().any(|role| role.0 > at && role.1 == Some(Role::Other))
    }

    /// Returns the last leader of a node's group before an event, and the event that ended its leadership; `None` if it still leads.
    pub fn former_leader(&self, node: NodeId, at: EventId) -> Option<(NodeId, Option<EventId>)> {
        let mut earlier = self.leaders.iter().rev().filter(|it| it.0 < at && self.group(it.1) == self.group(node));
        let &(since, leader, _) = earlier.next()?;
        let ended =
            self.nodes[leader.index()].roles.iter().map(|role| role.0).find(|role| *role > since && *role < at);
        Some((leader, ended))
    }

    /// Returns the senders of the last few messages that a node received before an event.
    pub fn heard_last(&self, node: NodeId, at: EventId) -> Vec<NodeId> {
        let heard = self.nodes[node.index()].heard.iter().rev().filter(|heard| heard.0 < at);
        heard.take(8).map(|heard| heard.1).collect()
    }

    /// Returns how long a node had heard nothing from its group before an event.
    pub fn silent(&self, node: NodeId, at: EventId) -> SimSpan {
        let time = |id: EventId| self.trace.record(id).time();
        let heard = self.nodes[node.index()].heard.iter().rev();
        let last = heard.filter(|heard| heard.0 < at).find(|heard| self.group(heard.1) == self.group(node));
        last.map_or(SimSpan(u64::MAX), |last| time(at).since(time(last.0)))
    }

    /// Returns the number of elections won, the spans without a leader after the first of them, and the total time since then.
    pub fn gaps(&self) -> (usize, Vec<u64>, u64) {
        let mut changes: Vec<(EventId, usize, bool)> = Vec::new();
        for (index, node) in self.nodes.iter().enumerate() {
            changes.extend(node.roles.iter().map(|role| (role.0, index, matches!(role.1, Some(Role::Leader(_))))));
        }
        changes.sort();
        let time = |id: EventId| self.trace.record(id).time().0;
        let end = time(EventId(self.trace.len() as u32 - 1));
        let (mut leads, mut gaps, mut since, mut first) = (vec![false; self.nodes.len()], Vec::new(), None, None);
        for (event, node, is_leader) in changes {
            let led = leads.contains(&true);
            leads[node] = is_leader;
            match (led, leads.contains(&true)) {
                (false, true) => {
                    first = first.or(Some(time(event)));
                    gaps.extend(since.take().map(|since| time(event) - since));
                }
                (true, false) => since = Some(time(event)),
                _ => {}
            }
        }
        gaps.extend(since.map(|since| end - since));
        (self.leaders.len(), gaps, end - first.unwrap_or(end))
    }

    pub fn asked(&self, operation: OperationId) -> &[EventId] {
        self.asked.get(&operation).map_or(&[], Vec::as_slice)
    }

    pub fn ended(&self, operation: OperationId) -> Option<(EventId, bool)> {
        self.ended.get(&operation).copied()
    }

    pub fn has_logged(&self, node: NodeId, operation: OperationId) -> bool {
        self.nodes[node.index()].logged.contains_key(&operation)
    }

    /// Returns whether an operation had been applied or committed, or had an effect, before an event, and whether some log held it.
    pub fn progress(&self, operation: OperationId, by: EventId) -> (bool, bool) {
        let applied = self.applied.get(&operation).is_some_and(|applied| applied[0].0 < by);
        let committed = self.committed.values().any(|it| it.1 == Some(operation) && it.2 < by);
        let logged = self.nodes.iter().any(|node| node.logged.get(&operation).is_some_and(|at| *at < by));
        let effect = self.effects.get(&operation).is_some_and(|at| *at < by);
        (applied || committed || effect, logged)
    }

    /// Iterates over the indexes at which a node's log holds an operation.
    pub fn indexes_of(&self, node: NodeId, operation: OperationId) -> impl Iterator<Item = u64> {
        self.nodes[node.index()].log.iter().filter(move |entry| entry.2 == Some(operation)).map(|entry| entry.0)
    }

    /// Returns the first index at which a node's group has committed an operation.
    pub fn committed_at(&self, node: NodeId, operation: OperationId) -> Option<u64> {
        self.committed.iter().find(|it| it.0.0 == self.group(node) && it.1.1 == Some(operation)).map(|it| it.0.1)
    }

    /// Returns whether some node applied an operation and has not dropped it since, or it had an effect without being applied.
    pub fn took_effect(&self, operation: OperationId) -> bool {
        let dropped = |node: NodeId, at: EventId| {
            let mut drops = self.nodes[node.index()].drops.iter().filter(|drop| drop.0 > at);
            drops.any(|drop| drop.1.iter().any(|entry| entry.2 == Some(operation)))
        };
        let applied = self.applied.get(&operation).map_or(&[][..], Vec::as_slice);
        applied.iter().any(|(at, node)| !dropped(*node, *at))
            || applied.is_empty() && self.effects.contains_key(&operation)
    }

    /// Counts the writes whose clients gave up.
    pub fn unknown_writes(&self) -> usize {
        let unknown = self.ended.iter().filter(|(_, ended)| !ended.1);
        unknown
            .filter(|(id, _)| self.trace.operation_by_id(**id).is_some_and(|it| !it.operation.op.is_read()))
            .count()
    }

    /// Returns the term and the last index that a node found on its disk at its next boot, and the last index before it.
    pub fn found(&self, node: NodeId, after: EventId) -> (Option<(u64, u64)>, u64) {
        let boot = self.nodes[node.index()].boots.iter().find(|boot| boot.0 >= after);
        boot.map_or((None, 0), |boot| (boot.2, boot.1))
    }

    pub fn last(&self, node: NodeId) -> u64 {
        let state = &self.nodes[node.index()];
        state.log.last().map_or(state.base, |entry| entry.0)
    }

    /// Returns the highest index that any member of a node's group knows to be committed.
    pub fn high(&self, node: NodeId) -> u64 {
        self.high.get(&self.group(node)).copied().unwrap_or(0)
    }

    /// Returns whether one of the entries that a node dropped in such an event is ever committed; `None` if it did not drop them.
    pub fn dropped(&self, node: NodeId, first: u64, last: u64, which: impl Fn(EventId) -> bool) -> Option<bool> {
        let drops = &self.nodes[node.index()].drops;
        let drop = drops.iter().find(|drop| which(drop.0) && drop.1.first().map(|it| it.0) == Some(first))?;
        let is_committed = |entry: &Entry| {
            self.committed.get(&(self.group(node), entry.0)).is_some_and(|it| (it.0, it.1) == (entry.1, entry.2))
        };
        (drop.1.last()?.0 == last).then(|| drop.1.iter().any(is_committed))
    }
}
