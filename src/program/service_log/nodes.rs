//! The hosts that a log names, and the cluster that stands for them.

use super::line::{Kind, Line, identifier};
use crate::data::Read;
use crate::text::cut;
use pessimist_node::{Cluster, FactKind, NodeId};
use pessimist_trace::internal::plain;
use serde_json::Value as Json;
use std::collections::BTreeMap;

/// The most letters in the name of a node in a [`Cluster`].
const LONGEST_NAME: usize = 12;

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
        if self.names.len() == Cluster::MAX_NODES {
            let (most, name) = (Cluster::MAX_NODES, cut(&name, 60));
            return Err(format!("a log can have at most {most} nodes, clients included; {name:?} is one more"));
        }
        self.indexes.insert(name.clone(), self.names.len());
        self.names.push(name);
        Ok(self.names.len() - 1)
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
    /// The hosts that others mention, but that have no line.
    silent: Vec<String>,
    /// `short = long` for each host that is shown under another name.
    renamed: Vec<String>,
}

/// The role of a host, derived from its lines. Groups are listed in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    Server,
    Client,
    /// Its lines fit a client and a server.
    Unclear,
    Silent,
}

impl Nodes {
    /// Groups the hosts. Promises about all nodes mean those of one group, so clients and silent hosts have groups of their own.
    pub fn new(hosts: &Hosts, lines: &[Line]) -> Read<Self> {
        use FactKind::{Asked, Note, Replaces, Returned, Stamped, TimedOut};
        let mut roles = vec![Role::Silent; hosts.names.len()];
        for line in lines {
            roles[line.host] = roles[line.host].min(match line.kind {
                Kind::Called => Role::Client,
                Kind::Declared(Asked | Returned | TimedOut | Replaces | Stamped | Note) => Role::Unclear,
                Kind::Declared(_) => Role::Server,
                _ => Role::Unclear,
            });
        }
        let names = short_names(&hosts.names);
        let mut groups: BTreeMap<(Role, &str), Vec<&str>> = BTreeMap::new();
        for (host, role) in roles.iter().enumerate() {
            let group = match (hosts.groups.get(&host), role) {
                (Some(group), _) => (Role::Server, group.as_str()),
                (None, Role::Client) => (*role, "client"),
                (None, Role::Silent) => (*role, "unheard"),
                (None, _) => (Role::Server, "server"),
            };
            groups.entry(group).or_default().push(&names[host]);
        }
        groups.values_mut().for_each(|members| members.sort_by_key(|name| (name.len(), *name)));
        let cluster = Cluster::new(groups.into_iter().map(|((_, name), members)| (name, members)));
        let cluster = cluster.map_err(|error| error.to_string())?;
        let renamed = names.iter().zip(&hosts.names).filter(|(short, long)| short != long);
        Ok(Nodes {
            ids: names.iter().filter_map(|name| cluster.find(name)).collect(),
            silent: names
                .iter()
                .zip(roles)
                .filter(|(_, role)| *role == Role::Silent)
                .map(|it| it.0.clone())
                .collect(),
            renamed: renamed.map(|(short, long)| format!("{short} = {}", cut(&plain(long), 70))).collect(),
            cluster,
        })
    }

    pub fn notes(&self) -> Vec<String> {
        let renamed = format!("Short names: {}.", self.renamed.join(", "));
        let silent = format!("No line is from {}: is a file missing, or a name misspelt?", self.silent.join(", "));
        let notes = [(&self.renamed, renamed), (&self.silent, silent)];
        notes.into_iter().filter(|(hosts, _)| !hosts.is_empty()).map(|(_, note)| note).collect()
    }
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
