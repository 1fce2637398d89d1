//! The places of a scenario: where its users and its servers are.

use pessimist_kernel::{CLIENTS, NodeSelector, Plan};
use pessimist_node::{NodeId, SortedSet};

/// A site, or a single node if the scenario has no sites.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// The name of the site or node.
    pub name: String,
    /// The nodes that request operations, and all other nodes of the group `client`.
    pub users: Vec<NodeId>,
    /// All other nodes.
    pub servers: Vec<NodeId>,
}

/// Returns the places of a scenario, in the order of the file.
pub fn places(plan: &Plan) -> Vec<Place> {
    let users = users(plan);
    let place = |name: &str, nodes: &[NodeId]| {
        let (users, servers) = nodes.iter().partition(|node| users.contains(node));
        Place { name: name.to_owned(), users, servers }
    };
    match plan.topology.sites() {
        [] => plan.cluster.ids().map(|node| place(plan.cluster.name(node), &[node])).collect(),
        sites => sites.iter().map(|site| place(&site.name, &site.nodes)).collect(),
    }
}

fn users(plan: &Plan) -> SortedSet<NodeId> {
    let cluster = &plan.cluster;
    let has_others = cluster.groups().len() > 1;
    let mut users: SortedSet<NodeId> = cluster.group(CLIENTS).iter().copied().filter(|_| has_others).collect();
    for asker in plan.rules.iter().filter_map(|rule| rule.action.asker()) {
        match asker {
            NodeSelector::Node(node) => drop(users.insert(*node)),
            NodeSelector::Each(group) | NodeSelector::AnyOf(group) => {
                users.extend(cluster.group(group).iter().copied())
            }
            _ => {}
        }
    }
    users
}
