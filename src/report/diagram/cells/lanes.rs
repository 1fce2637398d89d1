//! The order, the names and the columns of the lanes.

use crate::diagram::model::{Diagram, Source};
use crate::diagram::network::{group_by_side, partition};
use crate::diagram::rows::Row;
use pessimist_explain::{distinct, short_names};
use pessimist_node::{Cluster, NodeId};
use pessimist_trace::{lane_name, width};

/// The least and the largest number of columns from one lane to the next.
const PITCHES: (usize, usize) = (3, 9);
/// The number of columns between a lane and the tail of a late message. Narrower lanes have no tails.
pub const TAIL: usize = 2;

/// The number of nodes that leave ample room for sentences. Each of them has a lane on a page, even if it does nothing.
const FEW_LANES: usize = 4;
/// Maximum width of a name on a page. Our choice.
const WIDEST_NAME: usize = 12;

pub struct Lanes {
    /// The nodes that have a lane of their own. If there are others, they share one more.
    pub nodes: Vec<NodeId>,
    pub names: Vec<String>,
    pub pitch: usize,
    pub has_tails: bool,
    /// The column of the first lane, and the width of all.
    pub start: usize,
    pub width: usize,
}

impl Lanes {
    /// Lays out the lanes for these rows, on a screen with this number of columns.
    pub fn new(diagram: &Diagram, source: Source<'_>, rows: &[Row], columns: usize) -> Self {
        let cluster = source.trace.cluster();

        // The lanes may take a little more than half of a line. The words of a row need the rest.
        let room = columns * 11 / 20;
        let count = cluster.len().min(room / PITCHES.0);
        let pitch = wanted_pitch(cluster, columns, count).min(room / count).clamp(PITCHES.0, PITCHES.1);

        // Names that are wider than their lanes take turns on two lines, so each has the room of two lanes.
        Lanes::of_nodes(diagram, source, rows, lane_order(source, rows), [count, pitch, 2 * pitch - 1])
    }

    /// Lays out narrow lanes for the nodes that act in these rows, because sentences need the room.
    pub fn for_page(diagram: &Diagram, source: Source<'_>, rows: &[Row], columns: usize) -> Self {
        let cluster = source.trace.cluster();
        let acting = distinct(rows.iter().flat_map(|row| nodes_of(diagram, row)));
        let mut nodes = lane_order(source, rows);
        nodes.retain(|node| cluster.len() <= FEW_LANES || acting.is_empty() || acting.contains(node));

        let room = columns * 2 / 5;
        let count = nodes.len().min(room / PITCHES.0).max(1);
        let widest = nodes.iter().map(|node| width(lane_name(cluster, *node))).fold(0, usize::max);
        let pitch =
            (widest + 1).min(room * 2 / 3 / count).max(2 * TAIL).min(room / count).clamp(PITCHES.0, PITCHES.1);
        Lanes::of_nodes(diagram, source, rows, nodes, [count, pitch, WIDEST_NAME])
    }

    /// Lays out `count` lanes, with names of at most `letters`.
    fn of_nodes(
        diagram: &Diagram,
        source: Source<'_>,
        rows: &[Row],
        mut nodes: Vec<NodeId>,
        [count, pitch, letters]: [usize; 3],
    ) -> Self {
        let cluster = source.trace.cluster();
        if nodes.len() > count {
            // The nodes of the last rows keep their lanes. All others share the last lane.
            let recent = by_last_row(diagram, cluster, rows);
            nodes.retain(|node| recent[..count - 1].contains(node));
        }
        let names = lane_names(cluster, &nodes, count, letters);

        // A name is centred above its lane, so the first lane leaves room for half of its name.
        let start = width(&names[0]).saturating_sub(1) / 2 + 1;
        let last = start + pitch * (count - 1);

        // The last lane takes one column, and two more separate it from the words.
        Lanes { nodes, names, pitch, has_tails: pitch >= 2 * TAIL, start, width: last + 3 }
    }

    pub fn column(&self, node: NodeId) -> usize {
        self.start + self.pitch * self.nodes.iter().position(|lane| *lane == node).unwrap_or(self.nodes.len())
    }
}

/// Returns the nodes from left to right. If the rows show a partition, the nodes of each side are neighbours, so that a wall fits between
/// the sides. Of several partitions, the last one decides.
fn lane_order(source: Source<'_>, rows: &[Row]) -> Vec<NodeId> {
    let mut nodes = source.conventions.lanes.clone();

    let cut = rows.iter().rev().find_map(|row| source.history.cut_at(row.event));
    if let Some(sides) = cut.and_then(|cut| partition(source.trace, cut)) {
        group_by_side(&mut nodes, &sides);
    }

    nodes
}

/// Returns all nodes: first those of the last row, then those of earlier rows, and then those that are in no row.
fn by_last_row(diagram: &Diagram, cluster: &Cluster, rows: &[Row]) -> Vec<NodeId> {
    let in_rows = rows.iter().rev().flat_map(|row| nodes_of(diagram, row));
    distinct(in_rows.chain(cluster.ids()))
}

/// Returns the distance between lanes that leaves room for whole names and for tails. Few lanes spread over a third of the screen.
fn wanted_pitch(cluster: &Cluster, columns: usize, count: usize) -> usize {
    let widest = cluster.names().iter().map(|name| width(name)).max().unwrap_or(0);
    (widest + 1).max(2 * TAIL).max(columns / 3 / count)
}

/// Returns the names of all nodes as they stand above their lanes, with at most this number of letters.
pub fn short_lane_names(cluster: &Cluster, letters: usize) -> Vec<String> {
    let whole: Vec<String> = cluster.ids().map(|node| lane_name(cluster, node).to_owned()).collect();
    short_names(&whole, letters, "…")
}

/// Returns the names of `count` lanes. If there is one more lane than there are nodes, the other nodes share it.
fn lane_names(cluster: &Cluster, nodes: &[NodeId], count: usize, letters: usize) -> Vec<String> {
    let short = short_lane_names(cluster, letters);

    let mut names: Vec<String> = nodes.iter().map(|node| short[node.index()].clone()).collect();
    names.resize(count, "rest".to_owned());
    names
}

pub fn nodes_of(diagram: &Diagram, row: &Row) -> Vec<NodeId> {
    let messages = row.messages.iter().map(|index| &diagram.messages[*index]);
    let steps = row.steps.iter().map(|index| diagram.steps[*index].node);
    messages.flat_map(|message| [message.from, message.to]).chain(steps).collect()
}
