//! The assumptions that searches and proofs share, in words.

use pessimist_kernel::CLIENTS;
use pessimist_kernel::search::{Bounds, Network};
use pessimist_node::Cluster;

/// Returns the exception to "nodes crash" if the cluster has clients.
pub fn who_crashes(cluster: &Cluster) -> &'static str {
    if cluster.group(CLIENTS).is_empty() { "" } else { ", except for clients" }
}

/// Says which messages a condition such as `each Vote m` is about.
pub fn on_its_way(bounds: &Bounds) -> &'static str {
    match (bounds.network, bounds.drops) {
        (Network::Duplicating, Some(0)) => "every message that was ever sent, also if it has arrived or never will",
        (Network::Duplicating, _) => "every message that was sent and is not lost, also if it has arrived",
        (_, Some(0)) => "a message that was sent and has not arrived",
        _ => "a message that was sent, and has neither arrived nor been lost",
    }
}
