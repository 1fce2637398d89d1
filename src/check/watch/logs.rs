//! The monitor for the properties of logs: *Leader Append-Only*, *Log Matching* and *Leader Completeness* (Raft, Figure 3). It
//! has the same rules as [`raft`](super::super::judge::raft), but stores only the data that the checked property needs.

use super::super::claim::Property;
use super::super::model::Chain;
use pessimist_node::{Fact, NodeId, Observation, SortedMap};
use serde::Serialize;

/// The known logs of all groups.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Logs {
    logs: SortedMap<NodeId, Chain>,
    /// The current leaders, each with its term.
    leading: SortedMap<NodeId, u64>,
    /// For each index and term, the digest of the first log with such an entry; for *Log Matching*.
    firsts: SortedMap<(u16, u64, u64), u64>,
    /// The last index that each term's leader has committed, and the digest there; for *Leader Completeness*.
    commits: SortedMap<(u16, u64), (u64, u64)>,
    /// The log of each term's leader when it was elected; for *Leader Completeness*.
    elected: SortedMap<(u16, u64), Chain>,
}

impl Logs {
    /// Updates the logs; returns whether the observation violates the property.
    pub fn breaks(&mut self, promise: Property, group: u16, node: NodeId, seen: &Observation) -> bool {
        let last = self.logs.get(&node).map_or(0, Chain::last);
        match seen {
            Observation::Boot | Observation::Crash => {
                self.logs.remove(&node);
                self.leading.remove(&node);
                false
            }
            Observation::Operation(_) => false,
            Observation::Fact(fact) => match *fact {
                Fact::Appended { index, term, entry, .. } => {
                    let overwrites = index <= last && self.leads(node);
                    let differs = self.push(promise, group, node, (index, term, entry));
                    match promise {
                        Property::LeaderAppendOnly => overwrites,
                        _ => differs,
                    }
                }
                Fact::Restored { index, term, entry, .. } => self.push(promise, group, node, (index, term, entry)),
                Fact::Truncated { index } => {
                    self.log(node).truncate(index);
                    promise == Property::LeaderAppendOnly && index <= last && self.leads(node)
                }
                Fact::Installed { index, term } => {
                    self.install(node, index, term);
                    false
                }
                Fact::BecameCandidate { .. } | Fact::BecameFollower { .. } => {
                    self.leading.remove(&node);
                    false
                }
                Fact::BecameLeader { term } => {
                    self.leading.insert(node, term);
                    promise == Property::LeaderCompleteness && self.lacks_what_was_committed(group, node, term)
                }
                Fact::Committed { index, .. } if promise == Property::LeaderCompleteness => {
                    self.committed(group, node, index)
                }
                _ => false,
            },
        }
    }

    fn leads(&self, node: NodeId) -> bool {
        self.leading.contains_key(&node)
    }

    fn log(&mut self, node: NodeId) -> &mut Chain {
        self.logs.entry(node).or_default()
    }

    /// Appends an entry; returns whether that violates *Log Matching*, if this is the checked property.
    fn push(&mut self, promise: Property, group: u16, node: NodeId, (index, term, entry): (u64, u64, u64)) -> bool {
        let log = self.log(node);
        log.make_room(index);
        let digest = log.push(term, entry);
        match (promise, digest) {
            (Property::LogMatching, Some(digest)) => {
                *self.firsts.entry((group, index, term)).or_insert(digest) != digest
            }
            _ => false,
        }
    }

    /// Replaces the log up to an index by a snapshot, with the entries that another log has there.
    fn install(&mut self, node: NodeId, index: u64, term: u64) {
        if self.log(node).goes_beyond(index, term) {
            return;
        }
        let known = self.logs.values().chain(self.elected.values()).find(|log| log.goes_beyond(index, term));
        let log = known.map_or_else(|| Chain::after(index, term, None), |log| log.up_to(index));
        self.logs.insert(node, log);
    }

    fn lacks_what_was_committed(&mut self, group: u16, node: NodeId, term: u64) -> bool {
        let log = self.logs.get(&node).cloned().unwrap_or_default();
        let earlier = self.commits.range((group, 0)..(group, term));
        let lacks_any = earlier.into_iter().any(|(_, commit)| lacks(&log, *commit));
        self.elected.entry((group, term)).or_insert(log);
        lacks_any
    }

    /// Records how far a leader has committed; returns whether a later leader was elected without these entries.
    fn committed(&mut self, group: u16, node: NodeId, index: u64) -> bool {
        let Some(term) = self.leading.get(&node).copied() else { return false };
        let Some(digest) = self.logs.get(&node).and_then(|log| log.digest_at(index)) else { return false };
        let commit = self.commits.entry((group, term)).or_default();
        *commit = (*commit).max((index, digest));
        let later = self.elected.range((group, term + 1)..(group + 1, 0));
        later.into_iter().any(|(_, log)| lacks(log, (index, digest)))
    }
}

/// Returns whether a log certainly lacks a committed entry. Unknown parts of the log are assumed to be correct.
fn lacks(log: &Chain, (index, digest): (u64, u64)) -> bool {
    log.digest_at(index).map_or(log.last() < index, |held| held != digest)
}
