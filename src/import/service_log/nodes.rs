//! The hosts that a log names, and the cluster that stands for them.

use super::line::{Kind, Line, NODE_FIELDS, identifier};
use super::notes::Notes;
use pessimist_check::Missing;
use pessimist_node::{Cluster, FactKind, NodeId};
use pessimist_program::{Read, cut};
use pessimist_trace::plain;
use serde_json::Value as Json;
use std::collections::{BTreeMap, BTreeSet};

/// The most letters in the name of a node in a [`Cluster`].
const LONGEST_NAME: usize = 12;

/// The group of the servers that name none.
const DEFAULT_GROUP: &str = "server";

/// The names of the hosts, in the order of their first mention.
#[derive(Default)]
pub struct Hosts {
    names: Vec<String>,
    indexes: BTreeMap<String, usize>,
    /// The group of each host that names one.
    groups: BTreeMap<usize, String>,
}

impl Hosts {
    pub fn index(&mut self, name: &Json) -> Read<usize> {
        let name = identifier(name)?;
        if let Some(index) = self.indexes.get(&name) {
            return Ok(*index);
        }
        if self.names.len() == Cluster::MAX_RECORDED_NODES {
            let (most, name) = (Cluster::MAX_RECORDED_NODES, cut(&name, 60));
            return Err(format!("a log can have at most {most} nodes, clients included; {name:?} is one more"));
        }
        self.indexes.insert(name.clone(), self.names.len());
        self.names.push(name);
        Ok(self.names.len() - 1)
    }

    pub fn find(&self, name: &str) -> Option<usize> {
        self.indexes.get(name).copied()
    }

    /// Replaces each name in the value of a field by the index of its host.
    pub fn number(&mut self, value: &mut Json) -> Read<()> {
        match value {
            Json::Null => {}
            Json::Array(items) => items.iter_mut().try_for_each(|item| self.number(item))?,
            Json::Object(fields) => fields.values_mut().try_for_each(|item| self.number(item))?,
            name => *name = self.index(name)?.into(),
        }
        Ok(())
    }

    pub fn join(&mut self, host: usize, group: &Json) -> Read<()> {
        let group = cut(&plain(&identifier(group)?), 60);
        let known = self.groups.entry(host).or_insert_with(|| group.clone());
        if *known != group {
            return Err(format!(
                "this node is in the replica group {known:?} and in {group:?}; use a node name for each"
            ));
        }
        Ok(())
    }
}

pub struct Nodes {
    pub cluster: Cluster,
    /// The node of each host.
    pub ids: Vec<NodeId>,
    /// The names of the nodes that only pass on messages.
    pub proxies: Vec<String>,
    roles: Vec<Role>,
    /// Whether clients send messages to each other.
    has_peers: bool,
}

/// The role of a host, derived from its lines: the first one that a line suggests. Groups are listed in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    Server,
    Client,
    /// It sends messages, but declares nothing about its data.
    Proxy,
    /// It only starts or receives, like a replica that has missed everything.
    Idle,
    Silent,
}

impl Nodes {
    /// Groups the hosts. Promises about all nodes mean those of one group, so clients, proxies and silent hosts have groups of their own.
    pub fn new(hosts: &Hosts, lines: &[Line], notes: &mut Notes) -> Read<Self> {
        let roles = roles(hosts, lines);
        let has_servers = roles.contains(&Role::Server);
        let names = short_names(&hosts.names);
        let mut groups: BTreeMap<(Role, &str), Vec<&str>> = BTreeMap::new();
        for (host, role) in roles.iter().enumerate() {
            let group = match (hosts.groups.get(&host), role) {
                (Some(group), _) => (Role::Server, group.as_str()),
                (None, Role::Client) => (*role, "client"),
                (None, Role::Proxy) if has_servers => (*role, "no replica"),
                (None, Role::Silent) => (*role, "unheard"),
                (None, _) => (Role::Server, DEFAULT_GROUP),
            };
            groups.entry(group).or_default().push(&names[host]);
        }
        groups.values_mut().for_each(|members| members.sort_by_key(|name| (name.len(), *name)));
        let proxies = groups.iter().filter(|((role, _), _)| *role == Role::Proxy).flat_map(|(_, members)| members);
        let proxies = proxies.map(|name| (*name).to_owned()).collect();
        let cluster = Cluster::new(groups.into_iter().map(|((_, name), members)| (name, members)));
        let cluster = cluster.map_err(|error| error.to_string())?;
        let renamed = names.iter().zip(&hosts.names).filter(|(short, long)| short != long);
        let renamed: Vec<String> =
            renamed.map(|(short, long)| format!("{short} = {}", cut(&plain(long), 70))).collect();
        if !renamed.is_empty() {
            notes.remark(format!("Short names: {}.", renamed.join(", ")));
        }
        let mut of_clients = lines.iter().filter(|line| roles[line.host] == Role::Client);
        let has_peers = of_clients.any(|line| named_hosts(line).iter().any(|host| roles[*host] == Role::Client));
        let ids = names.iter().filter_map(|name| cluster.find(name)).collect();
        let nodes = Nodes { cluster, ids, proxies, roles, has_peers };
        nodes.note_silent(&names, lines, notes);
        nodes.note_ungrouped(hosts, &names, notes);
        Ok(nodes)
    }

    /// Returns whether a host is a client that exchanges messages only with servers.
    pub fn is_client_of_servers(&self, host: usize) -> bool {
        self.roles[host] == Role::Client && !self.has_peers
    }

    /// Notes the servers without a group if others have one, because they are not compared with those.
    fn note_ungrouped(&self, hosts: &Hosts, names: &[String], notes: &mut Notes) {
        let is_apart = |(host, group): (&usize, &String)| self.roles[*host] == Role::Server && group != DEFAULT_GROUP;
        if !hosts.groups.iter().any(is_apart) {
            return;
        }
        // A node that declares nothing may be a replica that has missed everything, or no replica at all.
        for (role, missing) in [(Role::Server, Missing::Groups), (Role::Idle, Missing::Perhaps)] {
            let ungrouped =
                (0..names.len()).filter(|host| self.roles[*host] == role && !hosts.groups.contains_key(host));
            let ungrouped = ungrouped.map(|host| names[host].as_str()).collect::<Vec<_>>().join(", ");
            if !ungrouped.is_empty() {
                let note = format!(
                    "Not compared with the nodes that have a replica_group: {ungrouped}. Give each server a replica_group."
                );
                notes.gap(missing, format!("no replica_group is given for {ungrouped}"), note);
            }
        }
    }

    /// Notes the hosts that others name, but that have no line. A host that no line names cannot be missed.
    fn note_silent(&self, names: &[String], lines: &[Line], notes: &mut Notes) {
        let is_silent = |host: &usize| self.roles[*host] == Role::Silent;
        let silent: Vec<&str> = (0..names.len()).filter(is_silent).map(|host| names[host].as_str()).collect();
        if let [only] = names {
            let note = format!("All lines are from {only}, so no two nodes are compared: is a file missing?");
            notes.gap(Missing::Perhaps, format!("all lines are from {only}"), note);
        }
        if silent.is_empty() {
            return;
        }
        let mut naming = lines.iter().filter(|line| named_hosts(line).iter().any(is_silent));
        let are_servers = naming.all(|line| self.is_client_of_servers(line.host));
        let silent = silent.join(", ");
        notes.gap(
            if are_servers { Missing::ServerLines } else { Missing::Anything },
            format!("no line is from {silent}"),
            format!(
                "No line is from {silent}: is a file missing, or a name misspelt? For a node without a log, add a line \
                 Started with a replica_group of its own."
            ),
        );
    }
}

fn roles(hosts: &Hosts, lines: &[Line]) -> Vec<Role> {
    use FactKind::{Asked, Note, Owners, Replaces, Returned, Stamped, TimedOut};
    let mut roles = vec![Role::Silent; hosts.names.len()];
    let mut owners = BTreeSet::new();
    for line in lines {
        roles[line.host] = roles[line.host].min(match line.kind {
            Kind::Called | Kind::Declared(Asked | Returned | TimedOut | Replaces) => Role::Client,
            Kind::Sent | Kind::Declared(Owners) => Role::Proxy,
            Kind::Declared(Stamped | Note) => Role::Idle,
            Kind::Declared(_) => Role::Server,
            _ => Role::Idle,
        });
        if line.kind == Kind::Declared(Owners) {
            owners.extend(named_hosts(line));
        }
    }
    // The owner of a key must store it, even if it never does.
    for host in owners {
        if roles[host] == Role::Proxy {
            roles[host] = Role::Server;
        }
    }
    roles
}

/// Returns the hosts in the fields of a line.
fn named_hosts(line: &Line) -> Vec<usize> {
    fn hosts_in(value: &Json) -> Vec<usize> {
        match value {
            Json::Array(items) => items.iter().flat_map(hosts_in).collect(),
            Json::Object(fields) => fields.values().flat_map(hosts_in).collect(),
            host => host.as_u64().map(|host| host as usize).into_iter().collect(),
        }
    }
    line.fields.iter().filter(|(name, _)| NODE_FIELDS.contains(name)).flat_map(|(_, value)| hosts_in(value)).collect()
}

/// Returns a different valid name for each host: its own, else the part before the first dot, else its end, else a number.
fn short_names(hosts: &[String]) -> Vec<String> {
    let is_valid =
        |name: &str| (1..=LONGEST_NAME).contains(&name.chars().count()) && name.chars().all(Cluster::allows);
    let end = |name: &str| {
        let letters = name.chars().rev().take(LONGEST_NAME).map(|it| if Cluster::allows(it) { it } else { '-' });
        letters.collect::<Vec<char>>().iter().rev().collect::<String>().trim_matches('-').to_owned()
    };
    let first_label = |name: &str| end(name.split('.').next().filter(|it| it.parse::<u8>().is_err()).unwrap_or(name));
    let mut names: Vec<Option<String>> = hosts.iter().map(|host| is_valid(host).then(|| host.clone())).collect();
    for shorten in [&first_label as &dyn Fn(&str) -> String, &end] {
        let wishes: Vec<String> = hosts.iter().map(|host| shorten(host)).collect();
        for (host, wish) in wishes.iter().enumerate() {
            let is_free = wishes.iter().filter(|other| *other == wish).count() == 1;
            if names[host].is_none() && is_free && is_valid(wish) && !names.contains(&Some(wish.clone())) {
                names[host] = Some(wish.clone());
            }
        }
    }
    let mut numbered =
        (1..).map(|number| format!("host{number}")).filter(|name| !names.contains(&Some(name.clone())));
    names.iter().filter_map(|name| name.clone().or_else(|| numbered.next())).collect()
}
