//! The nodes of a run, their names, and the groups that define their roles.

use super::stable_hash::digest;
use super::words::Words;
use crate::{OperationId, SortedMap};
use serde::{Serialize, Serializer};
use std::collections::BTreeMap;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// The id of a node in a cluster.
///
/// Ids are ordered as the scenario lists the nodes. Their hash depends only on the node's name: if you add another node to the cluster,
/// random draws for messages that contain this id stay the same.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct NodeId(u64);

/// Number of low bits of a [`NodeId`] that hold the hash of the name. The bits above them hold the index.
const NAME_BITS: u32 = 48;

impl NodeId {
    fn new(index: usize, name: &str) -> Self {
        NodeId((index as u64) << NAME_BITS | (digest(name) & ((1 << NAME_BITS) - 1)))
    }

    /// Returns the node's position in the cluster, from 0.
    pub const fn index(self) -> usize {
        (self.0 >> NAME_BITS) as usize
    }

    /// Returns a number that depends only on the node's name.
    pub const fn name_hash(self) -> u64 {
        self.0 & ((1 << NAME_BITS) - 1)
    }
}

impl Hash for NodeId {
    /// Hashes only the name. This `Hash` is not derived, because a node's hash must not depend on its position. [`Cluster`] refuses
    /// names whose hashes collide.
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.name_hash());
    }
}

impl fmt::Debug for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "#{}", self.index())
    }
}

impl Serialize for NodeId {
    /// Writes the node's index as a newtype struct, so that code which shows states recognises it and prints the node's name instead.
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_newtype_struct("NodeId", &(self.index() as u16))
    }
}

/// The nodes of a run, by group. Cloning is cheap.
#[derive(Clone, Debug)]
pub struct Cluster(Arc<Inner>);

#[derive(Clone, Debug, Default)]
struct Inner {
    names: Vec<String>,
    ids: Vec<NodeId>,
    /// The nodes by the hashes of their names.
    by_name: BTreeMap<u64, NodeId>,
    groups: Vec<Group>,
    group_of: Vec<usize>,
    /// For each client whose server the scenario chooses: the servers that it prefers, the best first.
    contacts: SortedMap<NodeId, Vec<NodeId>>,
    /// The only server for each operation whose server the scenario chooses.
    chosen_servers: SortedMap<OperationId, NodeId>,
    words: Words,
    /// The nodes that are down until a fault starts them.
    late: Vec<NodeId>,
    boot_choices: BootChoices,
}

/// The results of `choose` in the first boot of some nodes. The seed makes the choices of the other nodes.
pub type BootChoices = Vec<(NodeId, Vec<u32>)>;

/// Nodes that play one role, such as `replica` or `client`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    /// The role's name.
    pub name: String,
    /// Its nodes in the order of the scenario.
    pub members: Vec<NodeId>,
}

/// The reason why a list of names cannot be used as a cluster.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ClusterError {
    /// There are no nodes.
    #[error("the cluster is empty; name at least one node")]
    Empty,
    /// Two nodes have the same name.
    #[error("{0:?} is listed twice; give each node a different name")]
    Twice(String),
    /// A name has letters that cannot be shown or exported, or has the wrong length.
    #[error("{0:?} is not a valid node name; use 1 to 12 letters, digits, - and _")]
    BadName(String),
    /// There are more than [`Cluster::MAX_NODES`].
    #[error("expected at most {max} nodes, found {0}", max = Cluster::MAX_NODES)]
    TooMany(usize),
}

impl Cluster {
    /// Maximum number of nodes. Our choice: a run of gossip fits into the memory of a laptop.
    pub const MAX_NODES: usize = 10_000;

    /// Maximum number of nodes in a run that is recorded to be shown. Our choice: such a run keeps a counter for each pair of nodes.
    pub const MAX_RECORDED_NODES: usize = 1000;

    /// Creates a cluster from its groups, each with the names of its nodes.
    pub fn new<G: Into<String>, M: AsRef<str>>(
        groups: impl IntoIterator<Item = (G, Vec<M>)>,
    ) -> Result<Self, ClusterError> {
        Self::with_rule(groups, |name| (1..=12).contains(&name.chars().count()) && name.chars().all(Self::allows))
    }

    /// Creates a cluster whose names must pass `is_valid`.
    fn with_rule<G: Into<String>, M: AsRef<str>>(
        groups: impl IntoIterator<Item = (G, Vec<M>)>,
        is_valid: fn(&str) -> bool,
    ) -> Result<Self, ClusterError> {
        let mut inner = Inner::default();
        for (name, members) in groups {
            let mut group = Group { name: name.into(), members: vec![] };
            for member in members {
                let member = member.as_ref();
                let id = NodeId::new(inner.ids.len(), member);
                if inner.by_name.insert(id.name_hash(), id).is_some() {
                    return Err(ClusterError::Twice(member.to_owned()));
                }
                if !is_valid(member) {
                    return Err(ClusterError::BadName(member.to_owned()));
                }
                inner.names.push(member.to_owned());
                inner.ids.push(id);
                inner.group_of.push(inner.groups.len());
                group.members.push(id);
            }
            inner.groups.push(group);
        }
        match inner.ids.len() {
            0 => Err(ClusterError::Empty),
            n if n > Self::MAX_NODES => Err(ClusterError::TooMany(n)),
            _ => Ok(Cluster(Arc::new(inner))),
        }
    }

    /// Returns whether a node's name may contain a character: letters of every script, digits, `-` and `_`. Spaces, other ASCII characters
    /// and invisible characters are not allowed, because they would make a name hard to distinguish from the text around it.
    pub fn allows(letter: char) -> bool {
        const JOINERS: [char; 2] = ['\u{200c}', '\u{200d}'];
        let is_invisible = |c| matches!(c, '\u{2000}'..='\u{206f}' | '\u{feff}') && !JOINERS.contains(&c);
        match letter.is_ascii() {
            true => letter.is_ascii_alphanumeric() || letter == '-' || letter == '_',
            false => !letter.is_whitespace() && !letter.is_control() && !is_invisible(letter),
        }
    }

    /// Returns the number of nodes.
    pub fn len(&self) -> usize {
        self.0.ids.len()
    }

    /// Returns whether it has too many nodes for a run that is recorded.
    pub fn is_large(&self) -> bool {
        self.len() > Self::MAX_RECORDED_NODES
    }

    /// Returns false, because a cluster has at least one node.
    pub fn is_empty(&self) -> bool {
        self.0.ids.is_empty()
    }

    /// Returns all nodes, in order.
    pub fn ids(&self) -> impl ExactSizeIterator<Item = NodeId> + '_ {
        self.0.ids.iter().copied()
    }

    /// Returns the node at a position, counted from 0. Panics if there is none.
    #[inline]
    pub fn id(&self, index: usize) -> NodeId {
        self.0.ids[index]
    }

    /// Returns the name of a node.
    pub fn name(&self, id: NodeId) -> &str {
        &self.0.names[id.index()]
    }

    /// Returns all names, in order.
    pub fn names(&self) -> &[String] {
        &self.0.names
    }

    /// Returns the node with this name.
    pub fn find(&self, name: &str) -> Option<NodeId> {
        self.0.by_name.get(&NodeId::new(0, name).name_hash()).copied().filter(|id| self.name(*id) == name)
    }

    /// Returns the groups, in order.
    pub fn groups(&self) -> &[Group] {
        &self.0.groups
    }

    /// Returns the nodes of a group, or no nodes if there is no such group.
    pub fn group(&self, name: &str) -> &[NodeId] {
        self.0.groups.iter().find(|group| group.name == name).map_or(&[], |group| &group.members)
    }

    /// Returns the group of a node.
    pub fn group_of(&self, id: NodeId) -> &Group {
        &self.0.groups[self.0.group_of[id.index()]]
    }

    /// Returns the one of these servers that a client asks first, if the scenario chooses it with the field `contacts`. A protocol
    /// usually calls [`Ctx::contact`](super::Ctx::contact).
    pub fn contact(&self, client: NodeId, servers: &[NodeId]) -> Option<NodeId> {
        self.0.contacts.get(&client)?.iter().copied().find(|server| servers.contains(server))
    }
}

/// Creates the cluster of another system, whose hosts can have any names without control characters.
pub fn cluster_of_hosts(names: Vec<String>) -> Result<Cluster, ClusterError> {
    if names.len() > Cluster::MAX_NODES {
        return Err(ClusterError::TooMany(names.len()));
    }
    Cluster::with_rule([("host", names)], |name| !name.is_empty() && !name.contains(char::is_control))
}

/// Sets the servers that clients prefer, the best first.
pub fn with_contacts(cluster: &Cluster, contacts: SortedMap<NodeId, Vec<NodeId>>) -> Cluster {
    Cluster(Arc::new(Inner { contacts, ..Inner::clone(&cluster.0) }))
}

/// Sets the only server for some operations.
pub fn with_chosen_servers(cluster: &Cluster, chosen_servers: SortedMap<OperationId, NodeId>) -> Cluster {
    Cluster(Arc::new(Inner { chosen_servers, ..Inner::clone(&cluster.0) }))
}

/// Returns the only server to which a client may send an operation, if the user has chosen one.
pub fn chosen_server(cluster: &Cluster, operation: OperationId) -> Option<NodeId> {
    cluster.0.chosen_servers.get(&operation).copied()
}

/// Returns the cluster with a scenario's own words.
pub fn with_words(cluster: &Cluster, words: Words) -> Cluster {
    Cluster(Arc::new(Inner { words, ..Inner::clone(&cluster.0) }))
}

/// Sets the nodes that do not boot when a run begins.
pub fn with_late_nodes(cluster: &Cluster, late: Vec<NodeId>) -> Cluster {
    Cluster(Arc::new(Inner { late, ..Inner::clone(&cluster.0) }))
}

/// Returns whether a node is down until a fault starts it.
pub fn starts_late(cluster: &Cluster, node: NodeId) -> bool {
    cluster.0.late.contains(&node)
}

/// Fixes the choices that some nodes make in their first boot.
pub fn with_boot_choices(cluster: &Cluster, boot_choices: BootChoices) -> Cluster {
    Cluster(Arc::new(Inner { boot_choices, ..Inner::clone(&cluster.0) }))
}

/// Returns the results of `choose` in a node's first boot, if they are fixed.
pub fn boot_choices(cluster: &Cluster, node: NodeId) -> Option<&[u32]> {
    let (_, choices) = cluster.0.boot_choices.iter().find(|(other, _)| *other == node)?;
    Some(choices)
}

/// Returns the scenario's own words.
pub fn words_of(cluster: &Cluster) -> &Words {
    &cluster.0.words
}

/// Returns whether any client prefers this server to others, or others to it.
pub fn is_contact(cluster: &Cluster, server: NodeId) -> bool {
    cluster.0.contacts.values().any(|preferred| preferred.contains(&server))
        || cluster.0.chosen_servers.values().any(|chosen| *chosen == server)
}

/// Returns the index of each node's group.
pub fn group_indexes(cluster: &Cluster) -> Arc<[u16]> {
    cluster.0.group_of.iter().map(|index| *index as u16).collect()
}

/// Returns the server that a client asks first: see [`Ctx::contact`](crate::Ctx::contact).
pub fn first_contact(cluster: &Cluster, client: NodeId, servers: &[NodeId]) -> Option<NodeId> {
    let index = client.index() - cluster.group_of(client).members[0].index();
    cluster.contact(client, servers).or_else(|| servers.get(index % servers.len().max(1)).copied())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_node_does_not_change_the_hash_of_another() {
        let few = Cluster::new([("replica", vec!["n1", "n2"]), ("client", vec!["c1"])]).unwrap();
        let more = Cluster::new([("replica", vec!["n1", "n2", "n3"]), ("client", vec!["c1"])]).unwrap();
        let client = |cluster: &Cluster| cluster.find("c1").unwrap();
        assert_ne!(client(&few).index(), client(&more).index());
        assert_eq!(digest(&client(&few)), digest(&client(&more)));
    }

    #[test]
    fn a_client_asks_the_first_server_that_it_prefers() {
        let cluster = Cluster::new([("replica", vec!["n1", "n2", "n3"]), ("client", vec!["c1", "c2"])]).unwrap();
        let [n1, n2, n3, c1, c2] = [0, 1, 2, 3, 4].map(|index| cluster.id(index));
        let chosen = with_contacts(&cluster, SortedMap::from([(c1, vec![n3, n2])]));
        assert_eq!(chosen.contact(c1, &[n1, n2, n3]), Some(n3));
        assert_eq!((chosen.contact(c1, &[n1, n2]), chosen.contact(c1, &[n1])), (Some(n2), None));
        assert_eq!((chosen.contact(c2, &[n1]), cluster.contact(c1, &[n3])), (None, None));
    }

    #[test]
    fn invalid_names_are_refused() {
        let refuse = |names: Vec<&str>| Cluster::new([("g", names)]).unwrap_err();
        assert_eq!(refuse(vec![]), ClusterError::Empty);
        assert_eq!(refuse(vec!["a", "a"]), ClusterError::Twice("a".into()));
        for name in ["a b", "", "a\nb", "a>b", "n\u{200b}1", "n\u{202e}1", "thirteen-long"] {
            assert_eq!(refuse(vec![name]), ClusterError::BadName(name.into()));
        }
    }

    #[test]
    fn names_can_use_any_script() {
        let names = vec!["Zoë", "Zoe\u{308}", "сервер", "北京", "हिन्दी", "بغداد", "一二三四五六七八九十一二"];
        let cluster = Cluster::new([("replica", names.clone())]).unwrap();
        assert!(names.iter().all(|name| cluster.find(name).is_some()));
    }
}
