//! The monitors of Raft's properties that need more than one state machine.

use crate::judge::agreement::FirstValues;
use crate::judge::raft::{Commit, Completeness, Leading};
use crate::model::{Chain, Progress};
use crate::property::Property;
use pessimist_node::{Fact, NodeId, SortedMap};
use serde::Serialize;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Machines {
    /// The first entry that a node applied, for each group and index.
    applied: SortedMap<(u16, u64), (u64, ())>,
    /// The last index that each node has applied. Unlike the judge, a search does not undo entries when a log is truncated.
    last: SortedMap<NodeId, u64>,
}

impl Machines {
    /// Records a fact; returns whether it violates the property.
    pub fn breaks(&mut self, group: u16, node: NodeId, fact: &Fact) -> bool {
        match *fact {
            Fact::Applied { index, entry, .. } => {
                let last = self.last.entry(node).or_default();
                let is_next = Progress::after(*last).is_next(index);
                *last = index.max(*last);
                self.applied.conflict((group, index), entry, ()).is_some() || !is_next
            }
            Fact::Installed { index, .. } => {
                self.last.insert(node, index);
                false
            }
            _ => false,
        }
    }

    pub fn forget(&mut self, node: NodeId) {
        self.last.remove(&node);
    }
}

/// The monitor of *Leader Append-Only*, *Log Matching* or *Leader Completeness*. It fills only the fields that its property needs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Logs {
    logs: SortedMap<NodeId, Chain>,
    /// The current leaders, each with its term.
    leading: Leading<(), u64>,
    /// For each group, index and term, the digest of the first log with such an entry.
    firsts: SortedMap<(u16, u64, u64), (u64, ())>,
    completeness: Completeness<()>,
}

impl Logs {
    /// Records a fact; returns whether it violates the property.
    pub fn breaks(&mut self, property: Property, group: u16, node: NodeId, fact: &Fact) -> bool {
        self.leading.observe((), node, fact, |term| term);
        match *fact {
            Fact::Appended { index, term, entry, .. } => {
                let overwrites = self.overwrites(property, node, index);
                self.push(property, group, node, (index, term, entry)) || overwrites
            }
            Fact::Restored { index, term, entry, .. } => self.push(property, group, node, (index, term, entry)),
            Fact::Truncated { index } => {
                let overwrites = self.overwrites(property, node, index);
                self.log(node).truncate(index);
                overwrites
            }
            Fact::Installed { index, term } => {
                self.install(node, index, term);
                false
            }
            Fact::BecameLeader { term } if property == Property::LeaderCompleteness => {
                let log = self.logs.get(&node).cloned().unwrap_or_default();
                self.completeness.elected((group, term), &log).is_some()
            }
            Fact::Committed { index, .. } if property == Property::LeaderCompleteness => {
                let Some((term, log)) = self.leading.get((), node).zip(self.logs.get(&node)) else { return false };
                let commit = Commit::new(log, index, ());
                commit.is_some_and(|commit| !self.completeness.committed((group, *term), commit).is_empty())
            }
            _ => false,
        }
    }

    pub fn forget(&mut self, node: NodeId) {
        self.logs.remove(&node);
        self.leading.forget((), node);
    }

    fn log(&mut self, node: NodeId) -> &mut Chain {
        self.logs.entry(node).or_default()
    }

    /// Returns whether a change at this index violates *Leader Append-Only*, if this is the checked property.
    fn overwrites(&self, property: Property, node: NodeId, index: u64) -> bool {
        let last = self.logs.get(&node).map_or(0, Chain::last);
        property == Property::LeaderAppendOnly && self.leading.overwriting((), node, last, index).is_some()
    }

    /// Appends an entry; returns whether that violates *Log Matching*, if this is the checked property.
    fn push(&mut self, property: Property, group: u16, node: NodeId, (index, term, entry): (u64, u64, u64)) -> bool {
        let log = self.log(node);
        log.make_room(index);
        let digest = log.push(term, entry).filter(|_| property == Property::LogMatching);
        digest.is_some_and(|digest| self.firsts.conflict((group, index, term), digest, ()).is_some())
    }

    /// Replaces the log up to an index by a snapshot, with the entries that another log has there. The judge finds that log by the first
    /// digest of the entry, but to store these digests for every property would multiply the states of a search.
    fn install(&mut self, node: NodeId, index: u64, term: u64) {
        if self.log(node).goes_beyond(index, term) {
            return;
        }
        let elected = self.completeness.elected_logs().map(|(_, log)| log);
        let known = self.logs.values().chain(elected).find(|log| log.goes_beyond(index, term));
        let log = known.map_or_else(|| Chain::after(index, term, None), |log| log.up_to(index));
        self.logs.insert(node, log);
    }
}
