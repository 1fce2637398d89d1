//! Faults of the network in a diagram: the lanes that show them, and the sides of a partition.

use crate::gauges::is_client;
use pessimist_explain::{CutLinks, sorted_distinct};
use pessimist_node::{Cluster, Fault, NodeId, SharedSort, SimSpan};
use pessimist_trace::{Trace, plain, spaced_units};

/// Maximum number of nodes at the other end of links that are named.
const NAMED: usize = 3;

/// Returns the nodes that show a fault of links, each with its words. `cut` has the links that were cut before it.
pub(super) fn link_notes(cluster: &Cluster, fault: &Fault, cut: Option<&CutLinks>) -> Vec<(NodeId, String)> {
    // The words before the other nodes: if only links to them are hit, only those from them, or both.
    let directed = |words: &str| ["to", "from", "to and from"].map(|direction| format!("{words} {direction}"));
    let (links, words) = match fault {
        Fault::Cut(links) => (links, ["UNHEARD by", "DEAF to", "CUT OFF from"].map(str::to_owned)),
        Fault::Heal(links) => (links, ["cut ends to", "cut ends from", "cut ends with"].map(str::to_owned)),
        Fault::Hold(links) => (links, directed("HOLD")),
        Fault::Release(links) => (links, directed("no hold")),
        Fault::Loss(links, None | Some(0)) => (links, directed("loss ends")),
        Fault::Loss(links, Some(ppm)) => (links, directed(&format!("{}% LOSS", f64::from(*ppm) / 1e4))),
        Fault::Lag(links, SimSpan::ZERO) => (links, directed("lag ends")),
        Fault::Lag(links, lag) => (links, directed(&format!("{} LAG", spaced_units(&lag.to_string())))),
        _ => return Vec::new(),
    };

    let mut links: CutLinks = links.iter().map(|(from, to)| (from.index(), to.index())).collect();
    if let (Fault::Heal(_), Some(cut)) = (fault, cut) {
        links.retain(|link| cut.contains(link));
    }

    let note = |node: usize| (cluster.id(node), plain(&with_other_ends(cluster, &links, node, &words)));
    cover(cluster.len(), &links).into_iter().map(note).collect()
}

/// Returns few nodes such that each link has one of them, as the smaller side of a partition does.
pub(super) fn cover(nodes: usize, links: &CutLinks) -> Vec<usize> {
    let mut chosen = Vec::new();
    let mut open = links.clone();
    while !open.is_empty() {
        let degree = |node: &usize| open.iter().filter(|(from, to)| from == node || to == node).count();
        let Some(node) = (0..nodes).max_by_key(degree) else { break };

        chosen.push(node);
        open.retain(|(from, to)| *from != node && *to != node);
    }
    chosen
}

/// Writes the nodes at the other ends of a node's links, after the words for their direction.
fn with_other_ends(cluster: &Cluster, links: &CutLinks, node: usize, [to, from, both]: &[String; 3]) -> String {
    let receivers: Vec<usize> = links.iter().filter(|link| link.0 == node).map(|link| link.1).collect();
    let senders: Vec<usize> = links.iter().filter(|link| link.1 == node).map(|link| link.0).collect();
    let words = match (senders.is_empty(), receivers.is_empty()) {
        (true, _) => to,
        (_, true) => from,
        _ => both,
    };

    let peers = sorted_distinct([senders, receivers].concat());
    let names = match peers.len() {
        ..=NAMED => peers.iter().map(|peer| cluster.names()[*peer].as_str()).collect::<Vec<_>>().join(" "),
        count if count + 1 == cluster.len() => "all".to_owned(),
        count => format!("{count} nodes"),
    };
    format!("{words} {names}")
}

/// Returns the [`sides`] if cut links split the network. A server that still reaches both sides joins them, but a client does not.
pub fn partition(trace: &Trace, cut: &CutLinks) -> Option<Vec<Option<usize>>> {
    let sides = sides(trace.cluster().len(), cut);
    let has_bridge = trace.cluster().ids().any(|node| sides[node.index()].is_none() && !is_client(trace, node));
    (is_partition(&sides, cut) && !has_bridge).then_some(sides)
}

/// Puts the lanes of each side of a partition together, unless they are.
pub(super) fn group_by_side(lanes: &mut [NodeId], sides: &[Option<usize>]) {
    let mut order: Vec<usize> = lanes.iter().filter_map(|node| sides[node.index()]).collect();
    order.dedup();
    if sorted_distinct(&order).len() < order.len() {
        lanes.shared_sort_by_key(|node| sides[node.index()].unwrap_or(usize::MAX));
    }
}

/// Finds the sides of a partition: for each node the number of its side, or `None` if none of its links is cut. Two nodes are on the
/// same side if messages pass between them in both directions. Side 0 is the largest.
pub fn sides(nodes: usize, cut: &CutLinks) -> Vec<Option<usize>> {
    let mut side: Vec<Option<usize>> = vec![None; nodes];
    let concerned = sorted_distinct(cut.iter().flat_map(|&(from, to)| [from, to]));
    let mut sizes: Vec<(usize, usize)> = Vec::new();
    for &start in &concerned {
        if side[start].is_some() {
            continue;
        }
        let number = sizes.len();
        let mut waiting = vec![start];
        side[start] = Some(number);
        let mut size = 0;
        while let Some(node) = waiting.pop() {
            size += 1;
            for &other in &concerned {
                if side[other].is_none() && !cut.contains(&(node, other)) && !cut.contains(&(other, node)) {
                    side[other] = Some(number);
                    waiting.push(other);
                }
            }
        }
        sizes.push((size, number));
    }
    sizes.shared_sort_by_key(|&(size, number)| (std::cmp::Reverse(size), number));
    let rank = |number: usize| sizes.iter().position(|&(_, other)| other == number);
    side.into_iter().map(|number| number.and_then(rank)).collect()
}

/// Returns whether there are several sides, and all links between them are cut in both directions.
pub fn is_partition(sides: &[Option<usize>], cut: &CutLinks) -> bool {
    let all = || sides.iter().enumerate().filter_map(|(node, side)| Some((node, (*side)?)));
    let is_parted = all().all(|(from, one)| all().all(|(to, other)| (one != other) == cut.contains(&(from, to))));
    is_parted && all().any(|(_, side)| side > 0)
}
