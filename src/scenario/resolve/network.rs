//! Resolves the network: sites and cables, and the link between any two nodes.

use super::names::{Names, checked_name, index_of};
use crate::language::schema::File;
use crate::language::schema::{At, CableText, LinkEntry, Network, Pairs};
use crate::text::diagnostic::{Checked, Mistake, Span};
use crate::text::syntax::Node;
use pessimist_kernel::{Action, Plan};
use pessimist_kernel::{Cable, Link, Site, Topology};
use pessimist_node::{Cluster, NodeId, SharedSort};
use std::collections::BTreeMap;

/// Maximum number of sites, and of cables.
const MOST: usize = 512;

/// Resolves the sites and cables, and the route of messages between them.
pub fn topology(names: &Names, network: &Network) -> Checked<Topology> {
    let Some(At { value: entries, span }) = &network.sites else {
        return match &network.cables {
            None => Ok(Topology::default()),
            Some(cables) => {
                let mistake = cables.mistake("cables connect sites, and there is no field  sites");
                Err(mistake.label("add  sites: {\"dc\": [\"n1\"], ...}"))
            }
        };
    };
    let sites = sites(names, entries, span)?;
    let cables = network.cables.as_ref().map(|cables| self::cables(&sites, &cables.value)).transpose()?;
    let topology = Topology::new(sites, cables.unwrap_or_default());
    if let Some((one, other)) = topology.apart() {
        let span = network.cables.as_ref().map_or(span, |cables| &cables.span);
        let mistake = Mistake::says(format!("no cables lead from {:?} to {:?}", one.name, other.name));
        return Err(mistake
            .at(span.clone())
            .note("to separate nodes for some time, connect their sites and cut the cable"));
    }
    Ok(topology)
}

/// Resolves the sites, and checks that every node is at one of them.
fn sites(names: &Names, entries: &Pairs<Vec<At<String>>>, whole: &Span) -> Checked<Vec<Site>> {
    each_once(entries, "the name of a site")?;
    let mut taken: BTreeMap<NodeId, &Span> = BTreeMap::new();
    let mut sites = vec![];
    for (name, members) in &entries.0 {
        let mut nodes = vec![];
        for member in members {
            for node in names.nodes(member)? {
                if let Some(first) = taken.insert(node, &member.span) {
                    let message = format!("{:?} cannot be at two sites", names.cluster.name(node));
                    return Err(member.mistake(message).related(first.clone(), "first here"));
                }
                nodes.push(node);
            }
        }
        sites.push(Site { name: name.value.clone(), nodes });
    }
    match names.cluster.ids().find(|node| !taken.contains_key(node)) {
        None => Ok(sites),
        Some(node) => {
            let mistake = Mistake::says(format!("{:?} is at no site", names.cluster.name(node)));
            Err(mistake
                .at(whole.clone())
                .note("every node needs a site, clients too; a site without nodes is a switch"))
        }
    }
}

fn cables(sites: &[Site], entries: &Pairs<CableText>) -> Checked<Vec<Cable>> {
    each_once(entries, "the name of a cable")?;
    let cable = |(name, (one, other, law)): &(At<String>, CableText)| {
        let names = || sites.iter().map(|site| site.name.as_str());
        let ends = (index_of(one, "site", names())?, index_of(other, "site", names())?);
        if ends.0 == ends.1 {
            return Err(other.mistake("a cable connects two different sites"));
        }
        Ok(Cable { name: name.value.clone(), ends, delay: law.0.clone() })
    };
    entries.0.iter().map(cable).collect()
}

fn each_once<T>(entries: &Pairs<T>, what: &str) -> Checked<()> {
    let mut spans: BTreeMap<&str, &Span> = BTreeMap::new();
    for (count, (name, _)) in entries.0.iter().enumerate() {
        if count == MOST {
            return Err(name.mistake(format!("a network can have at most {MOST} sites and {MOST} cables")));
        }
        checked_name(name, what)?;
        if let Some(first) = spans.insert(&name.value, &name.span) {
            let mistake = name.mistake(format!("the name {:?} is given twice", name.value));
            return Err(mistake.related(first.clone(), "first here"));
        }
    }
    Ok(())
}

/// Links that differ from the others, by sender and receiver.
type Unlike = BTreeMap<(NodeId, NodeId), Link>;

/// Returns the settings of all links, and the links that differ from them: links between sites, and links that the
/// file names.
pub fn links(names: &Names, network: &Network) -> Checked<(Link, Unlike)> {
    let mut base = Link::default();
    network.change(&mut base);
    let mut unlike = BTreeMap::new();
    let all = names.cluster.ids().flat_map(|from| names.cluster.ids().map(move |to| (from, to)));
    for (from, to) in all.take_while(|_| !names.topology.sites().is_empty()) {
        if let Some(delay) = names.topology.delay(from, to) {
            unlike.insert((from, to), Link { delay, ..base.clone() });
        }
    }
    for At { value: entry, span } in &network.links {
        let pairs = pairs(names, entry).map_err(|mistake| mistake.at(span.clone()))?;
        if pairs.is_empty() {
            return Err(Mistake::says("a link connects two different nodes").at(span.clone()));
        }
        for pair in pairs {
            entry.change(unlike.entry(pair).or_insert_with(|| base.clone()));
        }
    }
    Ok((base, unlike))
}

/// Refuses settings of single links in a large cluster, which has too many pairs of nodes for them.
pub fn refuse_if_too_large(cluster: &Cluster, root: &Node) -> Checked<()> {
    let of_links = ["links", "sites"].into_iter().find_map(|name| root.field("network")?.value.field(name));
    match of_links.filter(|_| cluster.is_large()) {
        Some(field) => Err(too_large(cluster, &field.name).at(field.value.head())),
        None => Ok(()),
    }
}

/// Does the same for faults of links.
pub fn refuse_faults_if_too_large(plan: &Plan, file: &File) -> Checked<()> {
    fn changes_links(action: &Action) -> bool {
        match action {
            Action::OneOf(menu) => menu.iter().any(|(_, action)| changes_links(action)),
            action => matches!(action, Action::Link(..)),
        }
    }

    match file.faults.iter().zip(&plan.rules).find(|(_, rule)| plan.cluster.is_large() && changes_links(&rule.action))
    {
        Some((fault, _)) => Err(too_large(&plan.cluster, "faults of links").at(fault.r#do.span.clone())),
        None => Ok(()),
    }
}

fn too_large(cluster: &Cluster, what: &str) -> Box<Mistake> {
    let (most, count) = (Cluster::MAX_RECORDED_NODES, cluster.len());
    Mistake::says(format!("{what} need a cluster of at most {most} nodes, and this one has {count}"))
        .note("a larger one can have crashes, pauses, and one delay and loss for all links")
}

/// Returns the directed pairs of nodes to which an entry of `links` applies.
fn pairs(names: &Names, entry: &LinkEntry) -> Checked<Vec<(NodeId, NodeId)>> {
    let product = |from: &[NodeId], to: &[NodeId]| -> Vec<(NodeId, NodeId)> {
        let pairs = from.iter().flat_map(|&from| to.iter().map(move |&to| (from, to)));
        pairs.filter(|(from, to)| from != to).collect()
    };
    let form = "(from: \"a\", to: \"b\", ...)   (between: (\"a\", \"b\"), ...)";
    match (&entry.from, &entry.to, &entry.between) {
        (Some(from), Some(to), None) => Ok(product(&names.nodes(from)?, &names.nodes(to)?)),
        (None, None, Some(At { value: (one, other), .. })) => {
            let (one, other) = (names.nodes(one)?, names.nodes(other)?);
            let mut both = product(&one, &other);
            both.extend(product(&other, &one));
            // A group paired with itself yields each pair twice.
            both.shared_sort();
            both.dedup();
            Ok(both)
        }
        _ => Err(Mistake::says("expected from and to, or between").accepted(form)),
    }
}
