//! Nodes and lists in sentences.

use pessimist_node::{Cluster, NodeId, SharedSort, words_of};
use std::borrow::Borrow;

/// Maximum number of names to write out.
pub const NAMED: usize = 5;
/// Maximum number of ranges to write; if more are needed, only the number of nodes is given.
const RANGES: usize = 2;

/// Returns the noun for a node: the scenario's own, or else its name.
pub fn called(cluster: &Cluster, node: NodeId) -> &str {
    words_of(cluster).nodes.get(&node).map_or_else(|| cluster.name(node), String::as_str)
}

/// Returns the name of a node's lane. If the story only spells the name otherwise, such as `Anna` for `anna`, the lane does so too.
pub fn lane_name(cluster: &Cluster, node: NodeId) -> &str {
    let (name, in_story) = (cluster.name(node), called(cluster, node));
    if in_story.eq_ignore_ascii_case(name) { in_story } else { name }
}

/// Lists nodes in a sentence: `n1, n2 and n4`, `n1 to n50`, `51 nodes`.
pub fn nodes_text(cluster: &Cluster, nodes: &[NodeId]) -> String {
    let names: Vec<&str> = nodes.iter().map(|node| called(cluster, *node)).collect();
    if names.len() <= NAMED { listed(&names) } else { abbreviated(&names) }
}

/// Shortens many names to ranges, or to their number.
fn abbreviated(names: &[&str]) -> String {
    let mut split: Vec<(&str, u64)> = names.iter().filter_map(|name| numbered(name)).collect();
    split.shared_sort();
    let ranges: Vec<&[(&str, u64)]> = split.chunk_by(|a, b| a.0 == b.0 && a.1 + 1 == b.1).collect();
    if split.len() < names.len() || ranges.len() > RANGES {
        return format!("{} nodes", names.len());
    }
    let texts = ranges.iter().map(|range| match range {
        [(stem, only)] => format!("{stem}{only}"),
        [(stem, first), .., (_, last)] => format!("{stem}{first} to {stem}{last}"),
        [] => String::new(),
    });
    listed(&texts.collect::<Vec<_>>())
}

/// Splits a name that ends with a number into its two parts.
fn numbered(name: &str) -> Option<(&str, u64)> {
    let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
    let digits = &name[stem.len()..];
    (!digits.starts_with('0')).then_some(())?;
    Some((stem, digits.parse().ok()?))
}

/// Joins items for use in a sentence: `n1`, `n1 and n2`, `n1, n2 and n4`.
pub fn listed(items: &[impl Borrow<str>]) -> String {
    joined(items, "and")
}

/// Joins items of which one applies: `n1, n2 or n4`.
pub fn alternatives(items: &[impl Borrow<str>]) -> String {
    joined(items, "or")
}

fn joined(items: &[impl Borrow<str>], conjunction: &str) -> String {
    match items {
        [first @ .., last] if !first.is_empty() => format!("{} {conjunction} {}", first.join(", "), last.borrow()),
        _ => items.concat(),
    }
}
