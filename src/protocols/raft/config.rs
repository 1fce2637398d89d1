//! The settings of a cluster in a scenario.

use super::REPLICAS;
use super::leases::LeaseConfig;
use pessimist_node::{Cluster, LocalSpan, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The settings of a cluster. All are optional.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// Interval between a leader's heartbeats, and between a candidate's repeated requests for a vote.
    pub heartbeat: LocalSpan,
    /// The shortest and the longest election timeout (§5.2). The default is the paper's (§9.3).
    pub election: (LocalSpan, LocalSpan),
    /// Whether a server asks if it could win before it starts an election (dissertation §9.6).
    pub pre_vote: bool,
    /// Whether a leader that cannot reach a majority steps down (dissertation §6.2). With this or `pre_vote`, servers
    /// that hear a leader also ignore requests for votes (dissertation §4.2.3).
    pub check_quorum: bool,
    /// Number of entries applied between two snapshots (§7). Without it, no snapshots are taken.
    pub snapshot_every: Option<u64>,
    /// Maximum number of entries in one AppendEntries.
    pub max_batch: usize,
    /// Initial logs, by the name of the replica: the terms of the entries on its disk when it first starts. The
    /// replica's current term is then the highest term in any of these logs, because the leader of that term asked
    /// every server for a vote. Useful for situations such as the paper's Figure 7. A wiped disk does not get its log again.
    pub logs: BTreeMap<String, Vec<u64>>,
    /// The way in which a leader answers reads.
    pub read: ReadMode,
    /// Time that a client waits without an answer before it asks another server. Default: the longest election timeout.
    pub patience: Option<LocalSpan>,
    /// The names of the first members, if the members can change (§6). An empty list means all servers. The others wait
    /// until somebody adds them. Without this setting, all servers are members for ever.
    pub members: Option<Vec<String>>,
    /// The server that leads from the start, in term 1, with a log of one committed entry on every member. This saves a
    /// search the first election. A wiped disk does not get that entry again, and its server starts as a follower.
    pub leader: Option<String>,
    /// Lets leaders answer reads by lease (dissertation §6.4.1). `drift` is the largest drift of a clock in millionths, so 50000 is 5 %.
    /// It needs `check_quorum` or `pre_vote`.
    pub lease: Option<LeaseConfig>,
}

/// The way in which a leader answers reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum ReadMode {
    /// After a majority has confirmed that the server still leads (§8; dissertation §6.4): reads are linearizable.
    #[default]
    ReadIndex,
    /// At once, from its own state. A leader that was replaced but does not know it returns stale values.
    Local,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            heartbeat: LocalSpan::millis(50),
            election: (LocalSpan::millis(150), LocalSpan::millis(300)),
            pre_vote: false,
            check_quorum: false,
            snapshot_every: None,
            max_batch: 64, // Our choice.
            logs: BTreeMap::new(),
            read: ReadMode::default(),
            patience: None,
            members: None,
            leader: None,
            lease: None,
        }
    }
}

impl Config {
    /// Rejects settings with which no cluster could work, and suggests values that do.
    pub fn check(&self) -> Result<(), String> {
        let (least, most) = self.election;
        if least > most {
            return Err(format!("expected the shorter election timeout first, found {least} to {most}; swap them"));
        }
        if self.heartbeat == LocalSpan::ZERO {
            return Err("expected a heartbeat longer than 0s, found 0s; 50ms is usual".to_owned());
        }
        if self.heartbeat >= least {
            return Err(format!(
                "expected a heartbeat shorter than the election timeout of {least}, found {}; a third of it is usual",
                self.heartbeat
            ));
        }
        if self.max_batch == 0 {
            return Err("expected max_batch to be at least 1, found 0; 64 is usual".to_owned());
        }
        if self.snapshot_every == Some(0) {
            return Err(
                "expected snapshot_every to be at least 1, found 0; leave it out to take no snapshots".to_owned()
            );
        }
        if self.patience == Some(LocalSpan::ZERO) {
            return Err("expected a timeout longer than 0s for patience, found 0s; leave it out for the usual value"
                .to_owned());
        }
        match self.logs.iter().find(|(_, terms)| terms.first() == Some(&0) || !terms.is_sorted()) {
            Some((name, terms)) => Err(format!(
                "expected terms that start at 1 or higher and never decrease, found {terms:?} in the log of {name:?}"
            )),
            None => Ok(()),
        }
    }

    /// Checks the settings like [`check`](Self::check), and also rejects names of servers that do not exist.
    pub fn check_within(&self, cluster: &Cluster) -> Result<(), String> {
        self.check()?;
        self.check_lease()?;

        let replicas: Vec<&str> = cluster.group(REPLICAS).iter().map(|id| cluster.name(*id)).collect();
        let in_logs = self.logs.keys().map(|name| ("logs", name));
        let in_members = self.members.iter().flatten().map(|name| ("members", name));
        if let Some((setting, name)) = in_logs.chain(in_members).find(|(_, name)| !replicas.contains(&name.as_str()))
        {
            let replicas = replicas.join(" ");
            return Err(format!(
                "expected a replica's name in {setting}, found {name:?}; the replicas are {replicas}"
            ));
        }

        let Some(leader) = &self.leader else { return Ok(()) };
        if !self.first_members(cluster).iter().any(|member| cluster.name(*member) == leader) {
            return Err(format!("expected a member's name in leader, found {leader:?}"));
        }
        if !self.logs.is_empty() {
            return Err("expected either leader or logs, found both; leave one of them out".to_owned());
        }
        Ok(())
    }

    fn check_lease(&self) -> Result<(), String> {
        match self.lease {
            Some(_) if !self.has_loyalty() => {
                Err("expected check_quorum: true or pre_vote: true with a lease, because \
                 otherwise servers vote for others while they hear a leader"
                    .to_owned())
            }
            Some(LeaseConfig { drift: 1_000_000.. }) => {
                Err("expected a drift below 1000000 millionths; 200 is usual".to_owned())
            }
            _ => Ok(()),
        }
    }

    /// Checks the settings of a protocol that is built on Raft, and has fixed members, a first election and no lease.
    pub fn check_without_extensions(&self, cluster: &Cluster) -> Result<(), String> {
        self.refuse_extensions()?;
        self.check_within(cluster)
    }

    /// Rejects the settings `members`, `leader` and `lease`.
    pub fn refuse_extensions(&self) -> Result<(), String> {
        let settings =
            [("members", self.members.is_some()), ("leader", self.leader.is_some()), ("lease", self.lease.is_some())];
        match settings.into_iter().find(|(_, is_set)| *is_set) {
            Some((name, _)) => Err(format!("only the protocol Raft has the setting {name}; leave it out here")),
            None => Ok(()),
        }
    }

    /// Returns the servers that are members at the start.
    pub(super) fn first_members(&self, cluster: &Cluster) -> Vec<NodeId> {
        match self.members.as_deref() {
            None | Some([]) => cluster.group(REPLICAS).to_vec(),
            Some(names) => names.iter().filter_map(|name| cluster.find(name)).collect(),
        }
    }

    /// Returns the time that a client waits without an answer before it asks another server.
    ///
    /// Our choice: after the longest election timeout, a silent leader has usually been replaced.
    pub fn patience(&self) -> LocalSpan {
        self.patience.unwrap_or(self.election.1)
    }

    /// Returns the number of heartbeats in this number of shortest election timeouts.
    pub(super) fn heartbeats_in(&self, timeouts: u64) -> u64 {
        let (shortest, _) = self.election;
        timeouts * shortest.0 / self.heartbeat.0
    }

    /// Returns the pause before a client retries after the answer "I do not lead". Our choice.
    pub fn pause(&self) -> LocalSpan {
        LocalSpan((self.heartbeat.0 / 5).max(1))
    }

    /// Returns whether servers that hear a leader ignore requests for votes from others (dissertation §4.2.3).
    pub fn has_loyalty(&self) -> bool {
        self.pre_vote || self.check_quorum
    }
}
