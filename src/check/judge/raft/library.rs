//! The entries in the log of a real service. A protocol in the simulator declares every entry, from index 1, and all of its disk after a
//! boot. Correct libraries do less, so their facts are judged only by what the promises say:
//!
//! | a library | the judge |
//! |---|---|
//! | applies no no-ops, or applies entries again | compares entries at the same index, and does not check their order |
//! | counts from 0 | stores entry 0 at the base of the chain |
//! | does not log every entry that it appends | compares two logs before an entry if the same index precedes it in both |
//! | goes on from its disk without listing it | keeps the node's log; its next entry shows where that ended |

use super::Raft;
use crate::model::{Executed, First, digest_after};
use crate::violation::Context;
use pessimist_node::{Cluster, NodeId, OperationId};
use std::collections::BTreeMap;

#[derive(Clone, Debug)]
pub struct Library {
    /// Whether nodes list their disks with `Restored`.
    declares_disks: bool,
    /// The first entry of each group, index and term.
    entries: BTreeMap<(u16, u64, u64), Entry>,
    restarts: Vec<Restart>,
    /// The number of times that a node applied an index which another node had applied first.
    pub(super) compared_applications: usize,
    /// The number of times that a node logged an index and term which another node had logged first.
    compared_entries: usize,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    content: u64,
    /// The index of the last known entry before it, and the digest of the log there.
    previous: Option<(u64, u64)>,
    first: First,
}

/// The part of a node's past that it has neither confirmed nor contradicted since it booted.
#[derive(Clone, Debug, Default)]
struct Restart {
    is_log_assumed: bool,
    executed: Option<Executed>,
}

impl Entry {
    /// Returns whether two logs certainly differ at this entry or before it.
    fn contradicts(&self, other: &Entry) -> bool {
        let mut previous = self.previous.into_iter().zip(other.previous);
        self.content != other.content || previous.any(|(one, other)| one.0 == other.0 && one.1 != other.1)
    }
}

impl Raft {
    /// Makes this the judge of a real library.
    pub fn judge_library(&mut self, declares_disks: bool) {
        let restarts = vec![Restart::default(); self.models.len()];
        self.library = Some(Box::new(Library {
            declares_disks,
            entries: BTreeMap::new(),
            restarts,
            compared_applications: 0,
            compared_entries: 0,
        }));
    }

    /// Returns how often the applied entries and the logged entries of two nodes were compared; `None` in a simulated run.
    pub fn comparisons(&self) -> Option<(u64, u64)> {
        self.library.as_ref().map(|library| (library.compared_applications as u64, library.compared_entries as u64))
    }

    /// Lets a node that has booted go on from its disk.
    pub fn resume(&mut self, node: NodeId) {
        let model = &mut self.models[node.index()];
        let (Some(library), Some(former)) = (&mut self.library, &model.former) else { return };
        let (log, executed) = &**former;
        let restart = &mut library.restarts[node.index()];
        if !executed.is_empty() {
            restart.executed = Some(executed.clone());
        }
        if !library.declares_disks {
            restart.is_log_assumed = !log.is_empty();
            model.log = log.clone();
            model.executed = executed.clone();
        }
    }

    pub fn wipe(&mut self, node: NodeId) {
        if let Some(library) = &mut self.library {
            library.restarts[node.index()] = Restart::default();
        }
    }

    /// Returns whether a node has restarted, and no fact has shown since then what its disk holds.
    pub fn is_disk_assumed(&self, node: NodeId) -> bool {
        let Some(library) = self.library.as_ref().filter(|library| !library.declares_disks) else { return false };
        let restart = &library.restarts[node.index()];
        restart.executed.is_some() && (restart.is_log_assumed || self.models[node.index()].log.is_empty())
    }

    /// Records the last index on a node's disk.
    pub fn recovered(&mut self, context: &mut Context, index: u64) {
        let Some(library) = &mut self.library else { return };
        library.restarts[context.node.index()].is_log_assumed = false;
        self.cut_back(context, index + 1);
        self.model(context.node).log.make_room(index + 1);
    }

    /// Prepares a library's log for an appended entry. Returns false if the log has this entry already, as after a repeated message.
    pub(super) fn prepare_append(&mut self, context: &mut Context, index: u64, term: u64, content: u64) -> bool {
        let node = context.node;
        let Some(library) = &mut self.library else { return true };
        let log = &self.models[node.index()].log;
        if !std::mem::take(&mut library.restarts[node.index()].is_log_assumed) {
            let known = library.entries.get(&(self.group_of[node.index()], index, term));
            return !known.is_some_and(|it| it.content == content && log.digest_at(index) == Some(it.first.digest));
        }
        // A leader appends at the end of its log, so the disk held less than was assumed when it was elected.
        if index <= log.last() {
            self.cut_back(context, index);
            self.judge_election_again(context);
        }
        true
    }

    /// Adds an entry to a library's log, and checks *Log Matching*. Equal entries get equal digests, whichever earlier ones were logged.
    pub(super) fn add_logged(
        &mut self,
        context: &mut Context,
        (index, term): (u64, u64),
        content: u64,
        operation: Option<OperationId>,
    ) {
        let Context { at, node, .. } = *context;
        let Some(library) = &mut self.library else { return };
        let log = &mut self.models[node.index()].log;
        let previous = log.last_known(index);
        let digest = digest_after(previous.map(|(_, digest)| digest), term, content);
        let own = Entry { content, previous, first: First { digest, operation, event: at.event, node } };
        let known = *library.entries.entry((self.group_of[node.index()], index, term)).or_insert(own);
        library.compared_entries += usize::from(known.first.node != node);
        let differs = known.contradicts(&own);
        // Another log has entries that this node has not logged. A snapshot may have replaced its earlier ones.
        if !differs && known.previous.map(|(index, _)| index) > previous.map(|(index, _)| index) {
            log.forget_before(index);
        }
        let digest = if differs { digest } else { known.first.digest };
        log.put(index, term, digest);
        if known.first.event == at.event {
            self.group(node).logs.insert(index, term, known.first);
        }
        if differs {
            self.logs_differ(context, index, term, known.first, operation);
        }
        if let Some(id) = operation {
            context.history.placed(id, index, digest);
        }
    }

    /// Records that a library applies an entry. Returns false if this node had applied it already.
    pub(super) fn apply_logged(&mut self, node: NodeId, index: u64, operation: Option<OperationId>) -> bool {
        let is_compared = self.group(node).applied.get(index, 0).is_some_and(|first| first.node != node);
        let Some(library) = &mut self.library else { return false };
        library.compared_applications += usize::from(is_compared);
        let executed = &mut self.models[node.index()].executed;
        // The first index after a boot shows how much the state machine has kept.
        if let Some(before) = library.restarts[node.index()].executed.take() {
            if executed.is_empty() {
                *executed = before;
            }
            executed.cut_back(index);
        }
        executed.insert(index, operation)
    }

    /// Returns the entries in a library's snapshot. It can end with an entry that no node applies.
    pub(super) fn logged_snapshot(&self, cluster: &Cluster, node: NodeId, index: u64) -> Option<Executed> {
        self.library.as_ref()?;
        let members = cluster.group_of(node).members.iter().map(|id| &self.models[id.index()].executed);
        let mut executed = members.max_by_key(|executed| (executed.last(), executed.count()))?.up_to(index);
        executed.insert(index, None);
        Some(executed)
    }
}
