//! The positions of the ring's nodes: servers on an ellipse, clients in a column on its right.
//!
//! Positions depend only on the panel's size and on the cluster, never on the nodes' states, so that no node moves while a run is
//! played.

use pessimist_node::Cluster;
use pessimist_trace::width;
use ratatui::layout::Rect;

/// The form in which nodes are drawn, from the largest to the smallest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Look {
    /// A box with its name and its role.
    Box,
    /// Its name above its role.
    Lines,
    /// Its name, cut to a width in cells, after a symbol for its role.
    Name(u16),
}

/// The rectangle of each node, in the order of the cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Places {
    pub area: Rect,
    pub look: Look,
    pub nodes: Vec<Rect>,
}

/// Width of a role with its term: `candidate 12`.
const ROLE: u16 = 12;
/// Maximum width of a name; longer names are cut.
const NAME_AT_MOST: u16 = 16;
/// Minimum size of the ring for boxes with empty space around their words.
const ROOMY: (u16, u16) = (110, 30);
/// Columns between a client and the ring.
const BESIDE: u16 = 6;
/// Maximum ratio of columns to rows: a wider ellipse is hard to recognise as a ring.
const WIDE_AT_MOST: f64 = 4.0;

impl Places {
    /// Places the nodes in the largest form in which no two touch; `None` if there are too many for the area.
    pub fn new(area: Rect, cluster: &Cluster) -> Option<Places> {
        let longest = cluster.names().iter().map(|name| width(name) as u16).max().unwrap_or(1).min(NAME_AT_MOST);
        let inner = longest.max(ROLE);
        let mut looks = vec![(Look::Box, (inner + 4, 4)), (Look::Lines, (inner, 2))];
        if area.width >= ROOMY.0 && area.height >= ROOMY.1 {
            looks.insert(0, (Look::Box, (inner + 8, 6)));
        }
        let names = [longest, 6, 4, 3, 2].into_iter().filter(|name| *name <= longest);
        looks.extend(names.map(|name| (Look::Name(name), (name + 1, 1))));
        looks.into_iter().find_map(|(look, size)| Some(Places { area, look, nodes: placed(area, cluster, size)? }))
    }

    /// Returns the cells on a message's way: a straight line, or an arc around a node that would hide it.
    pub fn way(&self, from: usize, to: usize) -> Vec<(u16, u16)> {
        let (from, to) = (self.nodes[from], self.nodes[to]);
        let ways = SWINGS.iter().map(|swing| arc(from, to, *swing));
        // Smaller nodes hide only little of a way, so it can stay straight.
        let ways = ways.take(if self.look == Look::Box { SWINGS.len() } else { 1 });
        let hidden = |way: &[(u16, u16)]| {
            way.iter().filter(|cell| self.holds(**cell) || !self.area.contains((**cell).into())).count()
        };
        // A detour must avoid more hidden cells than it costs in length.
        let ways = ways.zip(SWINGS).map(|(way, swing)| (hidden(&way) * 2 + swing.abs() as usize, way));
        ways.min_by_key(|(cost, _)| *cost).map(|(_, way)| way).unwrap_or_default()
    }

    /// Returns the border between nodes on different sides, if each cell belongs to its nearest node.
    pub fn wall(&self, sides: &[Option<usize>]) -> Vec<(u16, u16)> {
        let Rect { x: left, y: top, width, height } = self.area;
        let nearest = |x: u16, y: u16| {
            let beyond = |index: u16, from: u16, size: u16| {
                u32::from(from.saturating_sub(index).max(index.saturating_sub(from + size - 1)))
            };
            // A cell is about twice as high as it is wide.
            let distance =
                |node: &Rect| beyond(x, node.x, node.width).pow(2) + 4 * beyond(y, node.y, node.height).pow(2);
            let node = self.nodes.iter().zip(sides).min_by_key(|(node, _)| distance(node));
            node.and_then(|(_, side)| *side)
        };
        let cells = || (top..top + height).flat_map(|y| (left..left + width).map(move |x| (x, y)));
        let owners: Vec<Option<usize>> = cells().map(|(x, y)| nearest(x, y)).collect();
        let parts = |one: usize, other: usize| matches!((owners[one], owners.get(other)), (Some(one), Some(Some(other))) if one != *other);
        let wide = usize::from(width);
        let is_wall =
            |index: usize| !(index + 1).is_multiple_of(wide) && parts(index, index + 1) || parts(index, index + wide);
        cells().enumerate().filter(|(index, _)| is_wall(*index)).map(|(_, cell)| cell).collect()
    }

    /// Returns whether a cell belongs to a node.
    pub fn holds(&self, (x, y): (u16, u16)) -> bool {
        self.nodes.iter().any(|node| node.contains((x, y).into()))
    }
}

/// Returns the nodes next to the ring: the clients, unless there are no other nodes.
fn beside(cluster: &Cluster) -> Vec<usize> {
    let clients: Vec<usize> = cluster.group("client").iter().map(|node| node.index()).collect();
    if clients.len() == cluster.len() { Vec::new() } else { clients }
}

fn placed(area: Rect, cluster: &Cluster, (wide, high): (u16, u16)) -> Option<Vec<Rect>> {
    let clients = beside(cluster);
    let column = if clients.is_empty() { 0 } else { wide + BESIDE };
    let (width, height) = (area.width.checked_sub(column)?, area.height);
    let (reach_x, reach_y) = (width.checked_sub(wide)?, height.checked_sub(high)?);
    let up_down = f64::from(reach_y) / 2.0;
    // Small nodes, which means many of them, use the whole width.
    let wide_at_most = if high > 1 { up_down.max(1.0) * WIDE_AT_MOST } else { f64::MAX };
    let left_right = (f64::from(reach_x) / 2.0).min(wide_at_most);
    // Columns that the ellipse leaves free are shared between both sides.
    let free = f64::from(reach_x) - 2.0 * left_right;
    let centre = (f64::from(area.x) + free / 2.0 + left_right, f64::from(area.y) + up_down);
    let mut nodes = vec![Rect::default(); cluster.len()];
    let ring: Vec<usize> = (0..cluster.len()).filter(|node| !clients.contains(node)).collect();
    let measured = measured((left_right, up_down), (wide, high));
    for (index, node) in ring.iter().enumerate() {
        let share = share(index, ring.len(), !clients.is_empty());
        let passed = |length: &f64| *length < share * measured[POINTS - 1];
        let share = if high > 1 { share } else { measured.partition_point(passed) as f64 / POINTS as f64 };
        let angle = std::f64::consts::TAU * share;
        let (x, y) = match ring.len() {
            1 => centre,
            _ => (centre.0 + left_right * angle.cos(), centre.1 + up_down * angle.sin()),
        };
        nodes[*node] = Rect::new(cell(x), cell(y), wide, high);
    }
    let right = cell(centre.0 + left_right) + wide + BESIDE;
    let step = f64::from(height) / clients.len().max(1) as f64;
    for (index, node) in clients.iter().enumerate() {
        let middle = f64::from(area.y) + step * (index as f64 + 0.5);
        nodes[*node] = Rect::new(right, cell(middle - f64::from(high) / 2.0), wide, high);
    }
    let is_free = |(index, node): (usize, &Rect)| {
        let with_gap = Rect { width: node.width + 1, ..*node };
        nodes[index + 1..].iter().all(|other| !with_gap.intersects(Rect { width: other.width + 1, ..*other }))
    };
    let fits = nodes.iter().all(|node| area.union(*node) == area) && nodes.iter().enumerate().all(is_free);
    fits.then_some(nodes)
}

/// Returns a server's position on the ring, clockwise from the right, from 0 to 1. If there are clients, there is a gap on the right for
/// their messages.
fn share(index: usize, count: usize, has_clients: bool) -> f64 {
    let first = match (count, has_clients) {
        // Two nodes are side by side.
        (2, false) => 0.5,
        (_, false) => 0.75,
        // The servers on the right are half a step from the middle of the gap; the first one is at the top, or left of it.
        (_, true) => (((count * 7).saturating_sub(5) / 10).max(1) as f64 + 0.5) / count as f64,
    };
    (first + index as f64 / count as f64).fract()
}

/// Number of points at which the length of an ellipse is measured.
const POINTS: usize = 720;

/// Measures the length of an ellipse up to each point, in widths and heights of a node. Equal distances on this scale keep the names of
/// many nodes apart.
fn measured((left_right, up_down): (f64, f64), (wide, high): (u16, u16)) -> Vec<f64> {
    let point = |index: usize| {
        let angle = std::f64::consts::TAU * index as f64 / POINTS as f64;
        (left_right * angle.cos() / f64::from(wide + 1), up_down * angle.sin() / f64::from(high))
    };
    let mut length = 0.0;
    let mut up_to = |index: usize| {
        let (one, other) = (point(index), point(index + 1));
        length += (one.0 - other.0).abs().max((one.1 - other.1).abs());
        length
    };
    (0..POINTS).map(&mut up_to).collect()
}

/// Rounds to a cell. Adds a small number first, so that halves are rounded in the same way on every machine.
fn cell(coordinate: f64) -> u16 {
    (coordinate + 1e-6).round().max(0.0) as u16
}

/// Distances in rows by which a way can bend to either side.
const SWINGS: [f64; 9] = [0.0, 2.0, -2.0, 4.0, -4.0, 6.0, -6.0, 9.0, -9.0];

/// Returns the cells on an arc between two nodes, from the edge of one to the edge of the other.
fn arc(from: Rect, to: Rect, swing: f64) -> Vec<(u16, u16)> {
    let middle = |node: Rect| {
        (f64::from(node.x) + f64::from(node.width - 1) / 2.0, f64::from(node.y) + f64::from(node.height - 1) / 2.0)
    };
    let ((x, y), (to_x, to_y)) = (middle(from), middle(to));
    // In rows: a cell is about twice as high as it is wide.
    let (across, down) = ((to_x - x) / 2.0, to_y - y);
    let length = across.hypot(down).max(1.0);
    let steps = ((across.abs().max(down.abs()) + swing.abs()) * 2.0).ceil().max(1.0) as u32;
    let at = |step: u32| {
        let part = f64::from(step) / f64::from(steps);
        let aside = swing * 4.0 * part * (1.0 - part) / length;
        (cell(x + (across * part - down * aside) * 2.0), cell(y + down * part + across * aside))
    };
    let mut cells: Vec<(u16, u16)> = (0..=steps).map(at).collect();
    cells.dedup();
    cells.retain(|cell| !from.contains((*cell).into()) && !to.contains((*cell).into()));
    cells
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cluster(servers: usize, clients: usize) -> Cluster {
        let names = |letter: char, count: usize| (1..=count).map(|index| format!("{letter}{index}")).collect();
        let groups: Vec<(&str, Vec<String>)> =
            vec![("replica", names('n', servers)), ("client", names('c', clients))];
        Cluster::new(groups.into_iter().filter(|(_, names)| !names.is_empty())).unwrap()
    }

    #[test]
    fn nodes_never_overlap_on_any_panel() {
        for (width, height) in [(58, 7), (58, 11), (78, 16), (118, 32), (198, 52), (298, 90)] {
            let area = Rect::new(1, 3, width, height);
            for servers in 1..=25 {
                for clients in 0..=4 {
                    let cluster = cluster(servers, clients);
                    let places = Places::new(area, &cluster);
                    let places = places.unwrap_or_else(|| panic!("{servers} and {clients} on {area:?}"));
                    for (index, node) in places.nodes.iter().enumerate() {
                        assert_eq!(area.union(*node), area);
                        assert!(places.nodes[index + 1..].iter().all(|other| !node.intersects(*other)));
                    }
                }
            }
        }
    }

    #[test]
    fn a_way_leads_from_edge_to_edge() {
        let (from, to) = (Rect::new(2, 2, 10, 4), Rect::new(40, 12, 10, 4));
        let cells = arc(from, to, 0.0);
        assert!(cells.len() > 10 && cells.iter().all(|cell| !from.contains((*cell).into())));
        let mut back = arc(to, from, 0.0);
        back.reverse();
        assert_eq!((cells.first(), cells.last()), (back.first(), back.last()));
        assert!(arc(from, from, 0.0).is_empty(), "a message from a node to itself has no way");
    }
}
