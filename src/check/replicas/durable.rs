//! Durability: the operations that survive to the end of a run, and acknowledged writes that do not (*AcksDurable*).
//!
//! At the end of a run some nodes may be down, and others may have restarted a moment ago, so that they have applied
//! nothing yet. The judge therefore looks at logs: the log in memory of a running node, the log on disk of a crashed one.
//! In each group that applies operations the log of one node decides, the *survivor*:
//!
//! - The leader of the latest term that any node of the group has led, if it still leads: the others will follow its log.
//! - Otherwise the node whose log is the most up to date: its last entry has the highest term and, of those, the highest
//!   index (Raft, §5.4.1). Nodes that declare no log are compared by the number of operations that they have applied.
//!
//! If several nodes tie, each of them could take over, so each is a survivor and must keep the operation. The names and the order of
//! nodes never decide.
//!
//! An operation *survives* if the survivor has applied it, or if the survivor's log holds it and either some node has
//! applied it or some node knew that index to be committed. An effect outside of the system survives in any case. If nobody
//! leads and there is no log, no node's order decides, so a write also survives if a majority of its key's owners have applied it.
//!
//! In Raft the most up-to-date log holds every committed entry, so that an acknowledged write survives unless a property of
//! Figure 3 is violated or a disk loses data. With asynchronous replication, the survivor of a failover lacks the writes that
//! the old leader had acknowledged but not yet replicated.
//!
//! # The disk of a crashed node
//!
//! Facts do not show its content: a crash may tear the last write, and a disk may have lied about a sync. A node declares the
//! content of its disk when it boots ([`Fact::Restored`](pessimist_node::Fact::Restored)). So the caller, who has the disks,
//! boots the crashed nodes once more on a copy of the judge and passes that copy to [`Judge::after_restart`]. Without it the
//! judge assumes that a crashed node's disk holds everything that the node had declared.
//!
//! A node without a log declares only how many operations its disk holds. If these are more than it had declared before, the judge does
//! not know which, and reports no write as missing that could be among them.

use crate::history::OperationHistory;
use crate::judge::Judge;
use crate::model::{Chain, Executed, Model};
use crate::property::Property;
use crate::violation::Violation;
use pessimist_node::{NodeId, OperationId, SortedMap, SortedSet, leader_words};
use std::rc::Rc;
use std::sync::Arc;

/// A node whose log decides for its group at the end.
pub struct Survivor<'a> {
    pub node: NodeId,
    group: usize,
    model: &'a Model,
    applied: SortedSet<OperationId>,
    /// The operations that each node of its group has applied; empty if the group has a leader or a log.
    peers: Rc<SortedMap<NodeId, SortedSet<OperationId>>>,
}

impl Judge {
    /// Iterates over the nodes whose disk content is unknown at the end of a run: those that are down, and those that had a
    /// log before they booted and have not yet declared what is left of it.
    pub fn silent_nodes(&self) -> impl Iterator<Item = NodeId> + '_ {
        let has_nothing = |log: &Chain, executed: &Executed| log.last() == 0 && executed.last() == 0;
        let is_silent = move |model: &Model| {
            let had_something = model.former.as_ref().is_some_and(|former| !has_nothing(&former.0, &former.1));
            !model.runs || (had_something && has_nothing(&model.log, &model.executed))
        };
        self.cluster.ids().filter(move |id| is_silent(&self.raft.models[id.index()]))
    }

    /// Sets the judge that decides which operations are durable, and nothing else. `restarted` is a copy of this judge that
    /// has seen the [silent nodes](Judge::silent_nodes) boot once more from their disks. The next event of the run discards it.
    pub fn after_restart(&mut self, restarted: Judge) {
        self.restarted = Some(Arc::new(restarted));
    }

    /// Returns the judge that decides which operations are durable.
    pub(crate) fn at_rest(&self) -> &Judge {
        self.restarted.as_deref().unwrap_or(self)
    }

    /// Returns the survivors, ordered by their groups; none if no node declares what it applies.
    pub(crate) fn survivors(&self) -> Vec<Survivor<'_>> {
        let judge = self.at_rest();
        let indexes = (0..judge.cluster.groups().len()).filter(|index| judge.history.applies[*index]);
        indexes.flat_map(|index| judge.survivors_of_group(index)).collect()
    }

    fn survivors_of_group(&self, group: usize) -> Vec<Survivor<'_>> {
        let members = &self.cluster.groups()[group].members;
        let model = |node: NodeId| &self.raft.models[node.index()];
        let applied = |node: NodeId| model(node).executed.operations().collect();

        let leaders = self.latest_leaders(group);
        let has_leader = !leaders.is_empty();
        let nodes = if has_leader { leaders } else { self.most_up_to_date(group) };

        let has_log = nodes.iter().any(|node| model(*node).log.last() > 0);
        let peers = members.iter().filter(|_| !has_leader && !has_log);
        let peers: Rc<SortedMap<_, _>> = Rc::new(peers.map(|node| (*node, applied(*node))).collect());

        let survivor =
            |node| Survivor { node, group, model: model(node), applied: applied(node), peers: peers.clone() };
        nodes.into_iter().map(survivor).collect()
    }

    /// Returns the nodes that still lead the latest term that any node of a group has led.
    fn latest_leaders(&self, group: usize) -> Vec<NodeId> {
        let members = self.cluster.groups()[group].members.iter().copied();
        let led_term = |node: NodeId| Some(self.raft.leads(node)?.0);
        let latest = members.clone().filter_map(led_term).max().max(self.raft.latest_led_term(group));

        members.filter(|node| latest.is_some() && led_term(*node) == latest).collect()
    }

    /// Returns the nodes of a group that no other node is ahead of.
    fn most_up_to_date(&self, group: usize) -> Vec<NodeId> {
        let members = self.cluster.groups()[group].members.iter().copied();
        let progress = |node: NodeId| {
            let Model { log, executed, .. } = &self.raft.models[node.index()];
            (log.term_at(log.last()), log.last(), executed.last(), executed.count())
        };
        let furthest = members.clone().map(progress).max();

        members.filter(|node| Some(progress(*node)) == furthest).collect()
    }

    /// Returns whether an operation survives, as the module's documentation defines it.
    pub(crate) fn survives(&self, survivors: &[Survivor<'_>], operation: &OperationHistory) -> bool {
        by_group(survivors).any(|tied| {
            tied.iter().all(|survivor| self.keeps(survivor, operation))
                || self.consumption.effects.contains(operation.id)
                || self.is_at_majority(&tied[0], operation)
        })
    }

    /// Returns whether one survivor has applied an operation, or will apply it from its log.
    fn keeps(&self, survivor: &Survivor<'_>, operation: &OperationHistory) -> bool {
        let in_log = operation.positions.iter().any(|&(index, digest)| {
            let is_committed = operation.applied.is_some() || index <= self.history.committed;
            is_committed && survivor.model.log.digest_at(index) == Some(digest)
        });
        let may_be_undeclared = operation.applied.is_none() && survivor.model.executed.has_undeclared;

        in_log || may_be_undeclared || survivor.applied.contains(&operation.id)
    }

    fn is_at_majority(&self, survivor: &Survivor<'_>, operation: &OperationHistory) -> bool {
        let owners = operation.op.key().and_then(|key| self.writes.owners.get(key));
        let peers = || survivor.peers.iter().filter(|(id, _)| owners.is_none_or(|owners| owners.contains(id)));

        2 * peers().filter(|(_, applied)| applied.contains(&operation.id)).count() > peers().count()
    }

    /// Checks [`Property::AcksDurable`] as if the run ended now. Returns a violation for the first acknowledged write that does
    /// not survive; `None` also if no node declares what it applies.
    pub(crate) fn lost_acknowledgement(&self) -> Option<Violation> {
        let survivors = self.survivors();
        if survivors.is_empty() {
            return None;
        }
        let mut lost = self.history.acknowledged_writes().filter(|operation| !self.survives(&survivors, operation));
        let first = lost.next()?;
        let acknowledged = first.ended?;
        let what = self.tell_operation(Some(first.id));
        let headline = match lost.count() {
            0 => format!("{what} was acknowledged and is missing"),
            more => format!("{} acknowledged writes are missing; the first is {what}", more + 1),
        };
        let mut violation = Violation::new(Property::AcksDurable, acknowledged, first.client, headline).saw(format!(
            "{} was told ok in {}",
            self.name(first.client),
            acknowledged.event
        ));
        if let Some(applied) = first.applied {
            violation = violation.saw(format!("a node first applied it in {}", applied.event)).blame([applied.event]);
        }

        let lacking = by_group(&survivors).filter_map(|tied| tied.iter().find(|it| !self.keeps(it, first)));
        for survivor in lacking {
            let leads = self.raft.leads(survivor.node);
            violation = violation.saw(self.tell_survivor(survivor)).blame(leads.map(|(_, since)| since.event));
        }
        Some(violation)
    }

    /// Explains why the survivor of a group decides, and that it lacks the write.
    fn tell_survivor(&self, survivor: &Survivor<'_>) -> String {
        let (name, model) = (self.name(survivor.node), survivor.model);
        match self.raft.leads(survivor.node) {
            Some((term, _)) => format!(
                "{name}, which leads {}, does not have it at the end",
                leader_words(&self.cluster).numbered(term)
            ),
            None if model.runs && survivor.peers.len() > 1 => {
                format!("nobody leads; neither a majority nor {name}, which has applied the most, has it")
            }
            None if model.runs => {
                format!("nobody leads, and {name}, whose log is the most up to date, does not have it")
            }
            None => format!("nobody leads, and the disk of {name}, the most up to date, does not have it"),
        }
    }
}

/// Iterates over the survivors of each group. No slice is empty.
fn by_group<'a, 'b>(survivors: &'a [Survivor<'b>]) -> impl Iterator<Item = &'a [Survivor<'b>]> {
    survivors.chunk_by(|one, other| one.group == other.group)
}
