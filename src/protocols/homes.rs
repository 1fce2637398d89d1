//! The server that stores a key, if each key belongs to one server.

use pessimist_node::{Cluster, Key, NodeId, digest};
use std::collections::BTreeMap;

/// The keys whose servers are named in the settings, with the names of these servers. Other keys are spread over all servers.
pub type Homes = BTreeMap<String, String>;

/// Returns the server with this name. If a server is a group of nodes, the group has the name.
fn named(cluster: &Cluster, servers: &[NodeId], name: &str) -> Option<NodeId> {
    let is_it = |server: &&NodeId| cluster.name(**server) == name || cluster.group_of(**server).name == name;
    servers.iter().find(is_it).copied()
}

pub fn check(homes: &Homes, cluster: &Cluster, servers: &[NodeId]) -> Result<(), String> {
    match homes.iter().find(|(_, server)| named(cluster, servers, server).is_none()) {
        Some((key, server)) => Err(format!("homes: the key {key:?} belongs to {server:?}, which is not a server")),
        None => Ok(()),
    }
}

pub fn home(homes: &Homes, cluster: &Cluster, servers: &[NodeId], key: &Key) -> NodeId {
    let named = homes.get(&**key).and_then(|name| named(cluster, servers, name));
    named.unwrap_or_else(|| servers[(digest(key) % servers.len() as u64) as usize])
}
