//! Changes the number of nodes in a group.

use super::sides::{Neighbours, add_beside, place_in_faults};
use super::values::string;
use crate::syntax::{Kind, Node};
use crate::text::diagnostic::{Checked, Mistake};
use crate::tree::{text, value, value_mut};
use crate::{Registry, Scenario};
use pessimist_kernel::CLIENTS;
use pessimist_node::{Cluster, Group};
use std::collections::BTreeSet;

/// The places where a scenario has a map with an entry for a node.
const BY_NODE: [&[&str]; 5] = [&["clocks"], &["disks"], &["service"], &["contacts"], &["words", "nodes"]];

/// Returns the name of the group that does the protocol's main work: the first one that the protocol names and that may have several nodes.
/// If the protocol names no such group, it is the first one of the scenario. Clients come last.
pub fn main_group<'a>(registry: &Registry, scenario: &'a Scenario) -> &'a str {
    let roles = registry.vocabulary(&scenario.protocol.name).map_or(&[][..], |vocabulary| vocabulary.groups);

    let rank = |group: &&Group| {
        let position = roles.iter().position(|role| role.group == group.name);
        let is_single = position.is_some_and(|position| roles[position].most == 1);
        (is_single, group.name == CLIENTS, position.unwrap_or(roles.len()))
    };

    let groups = scenario.plan.cluster.groups().iter().filter(|group| !group.members.is_empty());
    groups.min_by_key(rank).map_or("", |group| &group.name)
}

/// Returns the names of a scenario's groups.
pub fn names(tree: &Node) -> Vec<String> {
    groups(tree).iter().filter_map(|(name, _)| text(name)).map(str::to_owned).collect()
}

fn groups(tree: &Node) -> &[(Node, Node)] {
    match value(tree, "cluster").map(|cluster| &cluster.kind) {
        Some(Kind::Map(groups)) => groups,
        _ => &[],
    }
}

pub fn strings(list: &Node) -> Vec<String> {
    let Kind::List(items) = &list.kind else { return Vec::new() };
    items.iter().filter_map(text).map(str::to_owned).collect()
}

/// Gives a group this number of nodes. It loses its last nodes, or gets new ones whose names continue the row.
pub fn resize(tree: &mut Node, group: &str, typed: &str) -> Checked<()> {
    let size = typed.trim().parse().ok().filter(|size| (1..=Cluster::MAX_NODES).contains(size)).ok_or_else(|| {
        Mistake::says(format!("expected a number of nodes from 1 to {}, found {typed:?}", Cluster::MAX_NODES))
    })?;
    let Some((_, members)) = groups(tree).iter().find(|(name, _)| text(name) == Some(group)) else {
        let mistake = Mistake::says(format!("this scenario has no group {group:?}"));
        return Err(mistake.one_of(group, names(tree).iter().map(String::as_str)));
    };

    let before = strings(members);
    let mut taken: BTreeSet<String> = groups(tree).iter().flat_map(|(_, members)| strings(members)).collect();
    taken.extend(names(tree));
    let added = next_names(group, &before).filter(|name| !taken.contains(name));
    let after: Vec<String> = before.iter().cloned().chain(added).take(size).collect();

    for (name, members) in map_at(tree, &["cluster"]).into_iter().flatten() {
        if text(name) == Some(group) {
            members.kind = Kind::List(after.iter().cloned().map(string).collect());
        }
    }
    forget(tree, before.get(size..).unwrap_or_default());

    // Each new node gets the site of an old one, in turn, so that the group stays spread as it was.
    let new = after.get(before.len()..).unwrap_or_default();
    let neighbours: Vec<Neighbours> = new.iter().zip(before.iter().cycle()).collect();
    for (_, site) in map_at(tree, &["network", "sites"]).into_iter().flatten() {
        add_beside(site, &neighbours);
    }
    value_mut(tree, "faults").map_or(Ok(()), |faults| place_in_faults(faults, &before, new))
}

/// Iterates over the names that continue a row: `n4` after `n3`, `D` after `C`, and `acceptor3` after `north` and `south`.
fn next_names(group: &str, members: &[String]) -> impl Iterator<Item = String> + use<> {
    let last = members.last().map_or("", String::as_str);
    let stem = last.trim_end_matches(|letter: char| letter.is_ascii_digit());

    let (stem, first_number) = match last[stem.len()..].parse::<u32>() {
        Ok(number) => (stem.to_owned(), u64::from(number) + 1),
        Err(_) => (group.to_owned(), members.len() as u64 + 1),
    };
    let letters: Vec<String> = match last.chars().collect::<Vec<_>>()[..] {
        [letter] if letter.is_ascii_alphabetic() => {
            (letter..).skip(1).take_while(char::is_ascii_alphabetic).map(String::from).collect()
        }
        _ => Vec::new(),
    };

    let numbered = (first_number + letters.len() as u64..).map(move |number| format!("{stem}{number}"));
    letters.into_iter().chain(numbered)
}

fn map_at<'a>(tree: &'a mut Node, path: &[&str]) -> Option<&'a mut Vec<(Node, Node)>> {
    match &mut path.iter().try_fold(tree, |node, name| value_mut(node, name))?.kind {
        Kind::Map(entries) => Some(entries),
        _ => None,
    }
}

/// Removes the settings of nodes that are gone. Faults and operations that name them stay, so that the scenario is refused instead of
/// silently losing its point.
fn forget(tree: &mut Node, gone: &[String]) {
    let is_gone = |name: &Node| text(name).is_some_and(|name| gone.iter().any(|node| node == name));

    for path in BY_NODE {
        map_at(tree, path).into_iter().for_each(|entries| entries.retain(|(name, _)| !is_gone(name)));
    }
    for (_, site) in map_at(tree, &["network", "sites"]).into_iter().flatten() {
        if let Kind::List(nodes) = &mut site.kind {
            nodes.retain(|node| !is_gone(node));
        }
    }
}
