//! Raft's five safety properties (Ongaro and Ousterhout 2014, Figure 3), and *SinglePrimary*, which Raft does not guarantee.

mod elections;
mod logs;
mod machine;

use crate::claim::Property;
use crate::history::{History, Moment};
use crate::model::{Chain, Firsts, Model};
use crate::violation::Context;
use pessimist_node::{Cluster, EventId, NodeId, SortedMap};

/// The logs and state machines of all nodes, as their facts show them, and the state of Raft's properties.
#[derive(Clone, Debug)]
pub struct Raft {
    /// The model of each node.
    pub models: Vec<Model>,
    pub groups: Vec<Group>,
    /// The index of each node's group.
    group_of: Vec<usize>,
    contradictions: Vec<String>,
}

/// Maximum number of contradictions to keep.
const MAX_CONTRADICTIONS: usize = 8;

/// The state of these properties for one group of nodes.
#[derive(Clone, Debug, Default)]
pub struct Group {
    /// The first leader of each term.
    pub leaders: SortedMap<u64, Elected>,
    /// The votes of each term, as the voters declared them.
    votes: SortedMap<u64, Vec<Vote>>,
    /// The number of current leaders.
    leading: u64,
    /// For each index and term, the first log that had such an entry.
    logs: Firsts,
    /// For each term, the last entry that its leader has committed.
    commits: SortedMap<u64, Commit>,
    /// For each index, the first entry that a node applied there.
    applied: Firsts,
}

/// The first leader of a term.
#[derive(Clone, Debug)]
pub struct Elected {
    pub node: NodeId,
    pub event: EventId,
    /// Its log when it was elected.
    log: Chain,
}

/// A vote in an election.
#[derive(Clone, Copy, Debug)]
struct Vote {
    voter: NodeId,
    candidate: NodeId,
    event: EventId,
}

/// The last entry that the leader of a term has committed.
#[derive(Clone, Copy, Debug)]
struct Commit {
    index: u64,
    /// The digest of the log up to this entry.
    digest: u64,
    /// The term of this entry.
    entry_term: u64,
    node: NodeId,
    event: EventId,
}

impl Raft {
    pub fn new(cluster: &Cluster) -> Self {
        let place = |id: NodeId| cluster.groups().iter().position(|group| group.members.contains(&id));
        Raft {
            models: vec![Model::default(); cluster.len()],
            groups: vec![Group::default(); cluster.groups().len()],
            group_of: cluster.ids().map(|id| place(id).expect("a node is in a group")).collect(),
            contradictions: Vec::new(),
        }
    }

    /// Returns the index of a node's group.
    pub fn group_place(&self, node: NodeId) -> usize {
        self.group_of[node.index()]
    }

    fn group(&mut self, node: NodeId) -> &mut Group {
        &mut self.groups[self.group_of[node.index()]]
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
    fn judged_if_leading(&self, context: &mut Context, promise: Property) {
        if self.models[context.node.index()].leads.is_some() {
            context.evidence.judged(promise);
        }
    }

    /// Records whether all running nodes of a node's group have applied the same operations. They must have applied at
    /// least one.
    pub fn look_for_convergence(&self, at: Moment, node: NodeId, cluster: &Cluster, history: &mut History) {
        let group = self.group_of[node.index()];
        if !history.applies[group] {
            return;
        }
        let members = &cluster.groups()[group].members;
        let mut running = members.iter().map(|id| &self.models[id.index()]).filter(|model| model.runs);
        let is_converged = running.next().is_some_and(|first| {
            first.executed.count() > 0 && running.all(|model| model.executed.is_same_as(&first.executed))
        });
        history.converged(at, group, is_converged);
    }
}
