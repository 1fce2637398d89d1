//! The settings.

use super::keys::{Keys, SLOTS};
use super::{MAP, SERVERS};
use pessimist_node::{Cluster, Datum, Key, LocalSpan, NodeId};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// How keys belong to shards, and shards to servers.
    pub keys: Keys,
    /// The servers that have no shards at the start.
    pub spare: Vec<String>,
    /// The number of keys that have a value at the start: `k1`, `k2` and so on.
    pub stored: u32,
    /// Whether a server refuses operations on shards that it has given away. Without this, it believes that its clients know better, as
    /// a cache does.
    pub owner_check: bool,
    /// Whether the answers that were given move together with the shard.
    pub moving_answers: bool,
    /// The time that a server needs to copy shards for their new owner. Until then it still answers for them. It sends them at the end, so a
    /// crash of the new owner before that has no effect. After a crash of its own, it begins again.
    pub copy: LocalSpan,
    /// The time without an answer after which a message is repeated.
    pub patience: LocalSpan,
    /// The memory of each server. Without it, everything fits.
    pub memory: Option<Pages>,
}

/// The memory of a server, and the disk that it needs if its data does not fit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Pages {
    /// The number of pages that fit into memory.
    pub fit: u32,
    /// The number of records in a page.
    pub records: u32,
    /// The number of records that each key has at the start. An operation reads all records of its key.
    pub history: u32,
    /// The time to read a page from the disk.
    pub read: LocalSpan,
    /// Whether a server that has given a shard away writes its data anew, without the gaps.
    pub compacts: bool,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            keys: Keys::Hash(60),
            spare: Vec::new(),
            stored: 0,
            owner_check: true,
            moving_answers: true,
            copy: LocalSpan::ZERO,
            patience: LocalSpan::millis(50),
            memory: None,
        }
    }
}

impl Default for Pages {
    fn default() -> Self {
        Pages { fit: 100, records: 13, history: 13, read: LocalSpan::millis(10), compacts: false }
    }
}

impl Config {
    /// Checks the settings, and whether the cluster has the nodes that they name.
    pub fn check_within(&self, cluster: &Cluster) -> Result<(), String> {
        let servers: Vec<&str> = cluster.group(SERVERS).iter().map(|server| cluster.name(*server)).collect();
        let known = servers.join(" ");
        if let Some(name) = self.spare.iter().find(|name| !servers.contains(&name.as_str())) {
            return Err(format!("expected a server's name in spare, found {name:?}; the servers are {known}"));
        }
        if self.members(cluster).is_empty() {
            return Err(format!(
                "expected a server that is not in spare, to have the shards; the servers are {known}"
            ));
        }
        if self.patience == LocalSpan::ZERO {
            return Err("expected patience to be longer than 0s, found 0s; 50ms is usual".to_owned());
        }
        if self.memory.is_some_and(|memory| memory.records == 0) {
            return Err("expected at least 1 record in a page, found records: 0; 13 is the default".to_owned());
        }
        self.keys.check(servers.len())
    }

    /// Returns the servers that have shards at the start.
    pub(super) fn members(&self, cluster: &Cluster) -> Vec<NodeId> {
        let is_member = |server: &NodeId| !self.spare.iter().any(|name| name == cluster.name(*server));
        cluster.group(SERVERS).iter().copied().filter(is_member).collect()
    }

    /// Returns the keys that have a value at the start.
    pub(super) fn stored_keys(&self) -> impl Iterator<Item = Key> {
        (1..=self.stored).map(|number| format!("k{number}").into())
    }
}

/// Returns the value that a key has at the start, if it has one.
pub(super) fn first_value() -> Datum {
    Datum::List([Datum::Text("old".into())].into())
}

impl Keys {
    fn check(&self, servers: usize) -> Result<(), String> {
        match self {
            Keys::Hash(0) => Err("expected at least 1 shard, found Hash(0); Hash(60) is usual".to_owned()),
            Keys::Hash(count) if *count > 1000 => {
                Err(format!("expected at most 1000 shards, found Hash({count}); Hash(60) is usual"))
            }
            Keys::Ring(0) => Err("expected at least 1 position for each server, found Ring(0)".to_owned()),
            Keys::Modulo if !(1..=servers as u32).all(|count| SLOTS.is_multiple_of(count)) => Err(format!(
                "expected at most 6 servers with keys: Modulo, found {servers}; keys: Hash(60) allows more"
            )),
            Keys::Ranges(bounds)
                if !bounds.is_sorted_by(|one, next| one < next) || bounds.iter().any(String::is_empty) =>
            {
                Err(format!("expected the first keys of ranges in alphabetical order, found {bounds:?}"))
            }
            _ => Ok(()),
        }
    }
}

pub(super) fn map_service(cluster: &Cluster) -> NodeId {
    cluster.group(MAP)[0]
}
