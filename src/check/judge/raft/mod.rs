//! Raft's five safety properties (Ongaro and Ousterhout 2014, Figure 3), and *SinglePrimary*, which Raft does not guarantee.

mod elections;
mod library;
mod logs;

pub use elections::Leading;
pub use logs::{Commit, Completeness};

use super::agreement::FirstValues;
use crate::history::{History, Moment};
use crate::model::{First, Firsts, Model};
use crate::property::Property;
use crate::violation::{Context, Violation};
use library::Library;
use logs::Committer;
use pessimist_node::{Cluster, CopyOnWrite, EventId, NodeId, OperationId, SortedMap, SortedSet, group_indexes};
use pessimist_trace::{called, count_of};
use std::sync::Arc;

/// A term with the index of its group, because each group of nodes is judged separately.
pub type GroupTerm = (u16, u64);

/// The logs and state machines of all nodes, as their facts show them, and the state of Raft's properties.
#[derive(Clone, Debug)]
pub struct Raft {
    pub models: Vec<Model>,
    /// Whether a snapshot always replaces the state machine. Other protocols can take an old one into their log alone.
    pub snapshots_replace: bool,
    /// The index at which a node has applied an operation that only another node has named.
    pub unnamed_applications: SortedMap<(NodeId, OperationId), u64>,
    groups: Vec<Group>,
    /// The first leader of each term, with the event of its election.
    leaders: CopyOnWrite<SortedMap<GroupTerm, (NodeId, EventId)>>,
    /// The current leaders, each with its term and the moment of its election.
    leading: Leading<u16, (u64, Moment)>,
    completeness: CopyOnWrite<Completeness<Committer>>,
    group_of: Arc<[u16]>,
    /// The members of its log, as each node has last declared them.
    declared_members: CopyOnWrite<SortedMap<NodeId, Arc<[NodeId]>>>,
    contradictions: Vec<String>,
    /// `None` unless the facts are from the log of a real service.
    library: Option<Box<Library>>,
}

const MAX_CONTRADICTIONS: usize = 8;

/// The state of these properties for one group of nodes.
#[derive(Clone, Debug, Default)]
struct Group {
    /// The votes of each term, as the voters declared them.
    votes: CopyOnWrite<SortedMap<u64, Vec<Vote>>>,
    /// For each index and term, the first log that had such an entry.
    logs: Firsts,
    /// For each index, the first entry that a node applied there.
    applied: Firsts,
}

#[derive(Clone, Copy, Debug)]
struct Vote {
    voter: NodeId,
    candidate: NodeId,
    event: EventId,
}

impl Raft {
    pub fn new(cluster: &Cluster) -> Self {
        Raft {
            models: vec![Model::default(); cluster.len()],
            snapshots_replace: false,
            unnamed_applications: SortedMap::new(),
            groups: vec![Group::default(); cluster.groups().len()],
            leaders: CopyOnWrite::default(),
            leading: Leading::default(),
            completeness: CopyOnWrite::default(),
            group_of: group_indexes(cluster),
            declared_members: CopyOnWrite::default(),
            contradictions: Vec::new(),
            library: None,
        }
    }

    pub fn group_index(&self, node: NodeId) -> usize {
        self.group_of[node.index()].into()
    }

    fn group_term(&self, node: NodeId, term: u64) -> GroupTerm {
        (self.group_of[node.index()], term)
    }

    /// Returns the term that a node leads, and the moment of its election.
    pub fn leads(&self, node: NodeId) -> Option<(u64, Moment)> {
        self.leading.get(self.group_of[node.index()], node).copied()
    }

    pub fn latest_led_term(&self, group: usize) -> Option<u64> {
        self.leaders.keys().rfind(|(other, _)| usize::from(*other) == group).map(|(_, term)| *term)
    }

    fn group(&mut self, node: NodeId) -> &mut Group {
        &mut self.groups[usize::from(self.group_of[node.index()])]
    }

    pub fn model(&mut self, node: NodeId) -> &mut Model {
        &mut self.models[node.index()]
    }

    /// Returns descriptions of the first facts that are impossible for any log.
    pub fn contradictions(&self) -> &[String] {
        &self.contradictions
    }

    fn contradiction(&mut self, text: impl FnOnce() -> String) {
        if self.contradictions.len() < MAX_CONTRADICTIONS {
            self.contradictions.push(text());
        }
    }

    /// Counts an observation for a property of leaders, if the node that declared the fact leads.
    fn judged_if_leading(&self, context: &mut Context, property: Property) {
        if self.leads(context.node).is_some() {
            context.evidence.judged(property);
        }
    }

    /// Records the members of the log, as one node sees them.
    pub fn declared_members(&mut self, context: &mut Context, nodes: &Arc<[NodeId]>) {
        self.declared_members.insert(context.node, nodes.clone());
        context.history.member_lists.insert(nodes.clone());
        self.follow_members(context);
    }

    /// Adopts the members that a node has declared, if it leads the latest term or nobody has led yet. Other nodes can have an old list:
    /// a removed server may never hear of its removal.
    fn follow_members(&self, context: &mut Context) {
        let Context { at, node, cluster, .. } = *context;
        let Some(members) = self.declared_members.get(&node) else { return };
        if self.leads(node).map(|(term, _)| term) != self.latest_led_term(self.group_index(node)) {
            return;
        }

        for server in &cluster.group_of(node).members {
            context.history.set_member(at, *server, members.contains(server));
        }
        self.look_for_convergence(at, node, cluster, context.history);
    }

    /// Returns whether a node runs, and is a member of its group's log.
    pub fn is_running_member(&self, node: NodeId, history: &History) -> bool {
        self.models[node.index()].runs && history.is_member(node)
    }

    /// Records whether all running members of a node's group have applied the same operations. They must have applied at
    /// least one.
    pub fn look_for_convergence(&self, at: Moment, node: NodeId, cluster: &Cluster, history: &mut History) {
        let group = self.group_index(node);
        if !history.applies[group] {
            return;
        }
        let members = cluster.groups()[group].members.iter().filter(|id| self.is_running_member(**id, history));
        let mut running = members.map(|id| &self.models[id.index()]);
        let is_converged = running.next().is_some_and(|first| {
            first.executed.count() > 0 && running.all(|model| model.executed.is_same_as(&first.executed))
        });
        history.converged(at, group, is_converged);
    }
}

impl Raft {
    /// Names an operation that one running node has applied, and another of its group has not.
    pub fn describe_difference(&self, cluster: &Cluster, history: &History) -> Option<String> {
        let running = || cluster.ids().filter(|node| self.is_running_member(*node, history));
        let applied = |node: NodeId| self.models[node.index()].executed.operations();
        let (holder, other, operation) = running().find_map(|other| {
            let own: SortedSet<OperationId> = applied(other).collect();
            let mut peers = running().filter(|peer| self.group_index(*peer) == self.group_index(other));
            peers.find_map(|peer| Some((peer, other, applied(peer).find(|operation| !own.contains(operation))?)))
        })?;

        let is_undone = history.undone.contains(&(other, operation));
        let lack = if is_undone { "has undone it by dropping its entry" } else { "has not" };
        let operation = history.tell_operation(cluster, Some(operation));
        Some(format!("{} has applied {operation}, but {} {lack}", called(cluster, holder), called(cluster, other)))
    }

    /// Describes the applied entries of a run in which they agree.
    pub fn describe_applied(&self) -> String {
        if let Some(library) = &self.library {
            return format!(
                "no index has two different entries ({})",
                count_of(library.compared_applications, "comparison")
            );
        }
        let last = self.models.iter().map(|model| model.executed.last()).max().unwrap_or_default();
        format!("all applied the same, up to entry {last}")
    }

    pub fn applied(&mut self, context: &mut Context, index: u64, entry: u64, operation: Option<OperationId>) {
        let Context { at, node, cluster, .. } = *context;
        let is_new = match self.library {
            Some(_) => self.apply_logged(node, index, operation),
            None => self.apply_in_order(context, index, operation),
        };
        self.judge_state_machine_safety(context, index, entry, operation);
        if operation.is_none()
            && let Some(First { digest, operation: Some(id), .. }) = self.group(node).applied.get(index, 0)
            && digest == entry
        {
            self.unnamed_applications.insert((node, id), index);
        }
        if let Some(id) = operation.filter(|_| is_new) {
            context.history.applies[self.group_index(node)] = true;
            context.history.applied(at, node, id, true);
            self.look_for_convergence(at, node, cluster, context.history);
        }
    }

    /// Records that a simulated node applies an entry. Returns false if it has applied this index already.
    fn apply_in_order(&mut self, context: &mut Context, index: u64, operation: Option<OperationId>) -> bool {
        self.judge_order(context, index);
        let executed = &mut self.model(context.node).executed;
        let is_new = index > executed.last();
        if is_new {
            executed.push(index, operation);
        }
        is_new
    }

    /// Checks *State Machine Safety*: if a server has applied a log entry at a given index to its state machine, no other server
    /// will ever apply a different log entry for the same index (Raft, Figure 3; §5.4.3).
    fn judge_state_machine_safety(
        &mut self,
        context: &mut Context,
        index: u64,
        entry: u64,
        operation: Option<OperationId>,
    ) {
        let Context { at, node, cluster, .. } = *context;
        let witness = First { digest: entry, operation, event: at.event, node };
        let Some((_, first)) = self.group(node).applied.conflict((index, 0), entry, witness) else { return };
        let history = &*context.history;
        context.violations.report(Property::StateMachineSafety, || {
            let tell = |who: NodeId, operation, digest| {
                format!("{} applied {}", called(cluster, who), history.tell_entry(cluster, operation, digest))
            };
            let headline = format!("two different entries applied at index {index}");
            Violation::new(Property::StateMachineSafety, at, node, headline)
                .saw(format!("{} at {index} in {}", tell(first.node, first.operation, first.digest), first.event))
                .saw(format!("{} at {index} in {}", tell(node, operation, entry), at.event))
                .blame([first.event])
        });
    }

    /// Checks that a snapshot undoes no entry that the node has applied.
    fn judge_snapshot(&self, context: &mut Context, index: u64) {
        let Context { at, node, cluster, .. } = *context;
        let last = self.models[node.index()].executed.last();
        if !self.snapshots_replace || index >= last {
            return;
        }
        let name = called(cluster, node);
        context.violations.report(Property::StateMachineSafety, || {
            let headline = format!("a snapshot takes the store of {name} back to entry {index}");
            Violation::new(Property::StateMachineSafety, at, node, headline)
                .saw(format!("{name} had applied its log up to {last}"))
                .hence(Some("A snapshot must only advance the state of the service.".to_owned()))
        });
    }

    /// Checks that "all servers apply log entries in log order" (§5.4.3): one after the other, from the index at which the
    /// node started.
    fn judge_order(&self, context: &mut Context, index: u64) {
        let Context { at, node, cluster, .. } = *context;
        let executed = &self.models[node.index()].executed;
        if executed.is_next(index) {
            return;
        }
        let (name, last) = (called(cluster, node), executed.last());
        context.violations.report(Property::StateMachineSafety, || {
            let headline = format!("{name} applies entry {index} after entry {last}");
            Violation::new(Property::StateMachineSafety, at, node, headline)
                .saw(match self.snapshots_replace {
                    true => format!("entries and snapshots had brought the store of {name} to {last}"),
                    false => format!("{name} had applied its log up to {last}, without a snapshot since"),
                })
                .hence(Some("Entries must be applied in order, each exactly once.".to_owned()))
        });
    }
}
