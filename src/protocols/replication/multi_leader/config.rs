//! The settings of a cluster in a scenario: the links between leaders, and the resolution of conflicts.

use super::LEADERS;
use pessimist_node::{Cluster, LocalSpan, NodeId};
use serde::{Deserialize, Serialize};

/// The settings. All are optional.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The leaders to which each leader sends its writes.
    pub topology: Topology,
    /// The rule for two concurrent writes of a key, neither of which had seen the other.
    pub resolve: Resolve,
    /// Whether a leader holds a write back until it has all writes that it may depend on.
    pub causal: bool,
    /// Interval at which a leader asks its sources for missing writes.
    pub anti_entropy: LocalSpan,
    /// Time that a client waits without an answer before it asks again, if retries are allowed.
    pub patience: LocalSpan,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            topology: Topology::AllToAll,
            resolve: Resolve::Siblings,
            causal: true,
            anti_entropy: LocalSpan::millis(100), // Our choice.
            patience: LocalSpan::millis(100),
        }
    }
}

/// The leaders to which each leader sends its writes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Topology {
    /// Each leader sends to every other leader.
    AllToAll,
    /// Each leader sends to the next one in its group, and the last sends to the first.
    Ring,
    /// The named leader sends to all others, and they send to it.
    Star(String),
    /// Explicit links: from, to.
    Links(Vec<(String, String)>),
}

/// The rule for two concurrent writes of a key, neither of which had seen the other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Resolve {
    /// The write with the later timestamp survives, and the other is dropped, whatever their writers had seen.
    LastWriteWins,
    /// Both survive as siblings, until a client that has seen both writes again.
    #[default]
    Siblings,
    /// A key holds a set. An append adds an element. A put replaces the elements that its client had seen; all other
    /// elements are merged into one set. Numbers are treated as elements too: a store cannot know whether it should add
    /// 5 and 7 or keep the larger one.
    Merge,
}

impl Topology {
    /// Returns whether one leader sends its writes to another.
    fn ships(&self, cluster: &Cluster, from: NodeId, to: NodeId) -> bool {
        let leaders = cluster.group(LEADERS);
        let place = |leader: NodeId| leaders.iter().position(|&other| other == leader).unwrap_or_default();
        let is = |node: NodeId, name: &str| cluster.name(node) == name;
        from != to
            && match self {
                Topology::AllToAll => true,
                Topology::Ring => (place(from) + 1) % leaders.len() == place(to),
                Topology::Star(hub) => is(from, hub) || is(to, hub),
                Topology::Links(links) => links.iter().any(|(a, b)| is(from, a) && is(to, b)),
            }
    }

    /// Returns whether a leader forwards the writes of other leaders. This is unnecessary if each leader sends to all
    /// others.
    pub fn hands_on(&self) -> bool {
        *self != Topology::AllToAll
    }

    /// Returns the leaders to which a leader sends its writes.
    pub fn targets(&self, cluster: &Cluster, me: NodeId) -> Vec<NodeId> {
        cluster.group(LEADERS).iter().copied().filter(|&other| self.ships(cluster, me, other)).collect()
    }

    /// Returns the leaders that send their writes to a leader.
    pub fn sources(&self, cluster: &Cluster, me: NodeId) -> Vec<NodeId> {
        cluster.group(LEADERS).iter().copied().filter(|&other| self.ships(cluster, other, me)).collect()
    }
}

impl Config {
    /// Rejects settings with which no cluster could work, and suggests values that do.
    pub fn check_within(&self, cluster: &Cluster) -> Result<(), String> {
        if self.anti_entropy == LocalSpan::ZERO {
            return Err("expected anti_entropy to be longer than 0s, found 0s; 100ms is usual".to_owned());
        }
        if self.patience == LocalSpan::ZERO {
            return Err("expected patience to be longer than 0s, found 0s; 100ms is usual".to_owned());
        }
        let leaders: Vec<&str> = cluster.group(LEADERS).iter().map(|id| cluster.name(*id)).collect();
        if leaders.is_empty() {
            return Err(format!("expected a group {LEADERS:?} with the nodes that accept writes, found none"));
        }
        let named: Vec<&String> = match &self.topology {
            Topology::AllToAll | Topology::Ring => vec![],
            Topology::Star(hub) => vec![hub],
            Topology::Links(links) => links.iter().flat_map(|(from, to)| [from, to]).collect(),
        };
        match named.into_iter().find(|name| !leaders.contains(&name.as_str())) {
            Some(name) => {
                Err(format!("expected a leader in topology, found {name:?}; the leaders are {}", leaders.join(" ")))
            }
            None => Ok(()),
        }
    }
}
