//! Short forms of lists of nodes: a few names, then ranges, then only the number of nodes.

use crate::words::listed;
use pessimist_node::NodeId;
use pessimist_trace::Trace;

/// Maximum number of names to write out.
pub(super) const NAMED: usize = 5;
/// Maximum number of ranges to write; if more are needed, only the number of nodes is given.
const RANGES: usize = 2;

/// Joins names with spaces: `n1 n2 n4`, `n1..n50`, `51 nodes`.
pub(super) fn roster(trace: &Trace, nodes: &[NodeId]) -> String {
    let names: Vec<&str> = nodes.iter().map(|node| trace.cluster().name(*node)).collect();
    shortened(&names).unwrap_or_else(|| names.join(" "))
}

/// Joins names for use in a sentence: `n1, n2 and n4`, `n1..n50`, `51 nodes`.
pub(super) fn company(trace: &Trace, nodes: &[NodeId]) -> String {
    let names: Vec<&str> = nodes.iter().map(|node| trace.cluster().name(*node)).collect();
    shortened(&names).unwrap_or_else(|| listed(&names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>()))
}

/// Shortens long rows of names within a text: `CUT n1..n50 | n51..n101`.
pub(super) fn uncrowded(trace: &Trace, text: &str) -> String {
    let is_name = |word: &str| trace.cluster().find(word).is_some();
    let words: Vec<&str> = text.split(' ').collect();
    let rows = words.chunk_by(|a, b| is_name(a) && is_name(b));
    let parts = rows.map(|row| shortened(row).unwrap_or_else(|| row.join(" ")));
    parts.collect::<Vec<_>>().join(" ")
}

/// Shortens more than [`NAMED`] names to ranges or their number; `None` if there are fewer.
fn shortened(names: &[&str]) -> Option<String> {
    if names.len() <= NAMED {
        return None;
    }
    let mut split: Vec<(&str, u64)> = names.iter().filter_map(|name| numbered(name)).collect();
    split.sort_unstable();
    let ranges: Vec<&[(&str, u64)]> = split.chunk_by(|a, b| a.0 == b.0 && a.1 + 1 == b.1).collect();
    if split.len() < names.len() || ranges.len() > RANGES {
        return Some(format!("{} nodes", names.len()));
    }
    let range = |range: &&[(&str, u64)]| match range {
        [(stem, only)] => format!("{stem}{only}"),
        [(stem, first), .., (_, last)] => format!("{stem}{first}..{stem}{last}"),
        [] => String::new(),
    };
    Some(ranges.iter().map(range).collect::<Vec<_>>().join(" "))
}

/// Splits a name that ends with a number into its two parts.
fn numbered(name: &str) -> Option<(&str, u64)> {
    let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
    let digits = &name[stem.len()..];
    (!digits.starts_with('0')).then_some(())?;
    Some((stem, digits.parse().ok()?))
}
