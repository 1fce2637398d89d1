//! The positions of the cards in a ring, and the ways of the messages between them.

use ratatui::layout::{Margin, Rect};

/// The rectangle of each node, in the order of the cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Places {
    pub area: Rect,
    pub nodes: Vec<Rect>,
}

/// The number of cards in each row of a ring, by the number of nodes. A larger cluster is no ring.
const ROWS: [&[usize]; 10] = [
    &[1],
    &[2],
    &[1, 2],
    &[2, 2],
    &[1, 2, 2],
    &[2, 2, 2],
    &[1, 2, 2, 2],
    &[2, 2, 2, 2],
    &[2, 2, 2, 3],
    &[3, 2, 2, 3],
];

/// The cells of a card that are not text: in its width, and in its height.
const FRAME: (usize, usize) = (4, 2);
/// Minimum number of cells for the messages between two cards: side by side in a row of two, in a row of three, and one above the other.
const GAPS: (usize, usize, usize) = (18, 6, 3);
/// Maximum number of cells between two cards, side by side and one above the other, so that the eye need not travel far.
const WIDEST_GAPS: (usize, usize) = (44, 9);

impl Places {
    /// Returns the largest width and height of a card's text in a ring of this many nodes; `None` if there is no room for a ring.
    pub fn largest_text(area: Rect, nodes: usize) -> Option<(usize, usize)> {
        let rows = ROWS.get(nodes.checked_sub(1)?)?;
        let (cards, gaps) = if rows.contains(&3) { (3, 2 * GAPS.1) } else { (2, GAPS.0) };
        let width = usize::from(area.width).checked_sub(gaps)? / cards;
        let height = usize::from(area.height).checked_sub(GAPS.2 * (rows.len() - 1))? / rows.len();
        Some((width.checked_sub(FRAME.0)?, height.checked_sub(FRAME.1)?))
    }

    /// Places cards clockwise from the top. Their text must not be larger than [`Places::largest_text`].
    pub fn new(area: Rect, nodes: usize, (text_width, text_height): (usize, usize)) -> Places {
        let rows = ROWS[nodes - 1];
        let (width, height) = (text_width + FRAME.0, text_height + FRAME.1);
        // The distances from the first card to the last, across and down.
        let across = (usize::from(area.width) - width).min(width + WIDEST_GAPS.0.max(2 * GAPS.1 + width));
        let down = (usize::from(area.height) - height).min((height + WIDEST_GAPS.1) * (rows.len() - 1));
        let left = usize::from(area.x) + (usize::from(area.width) - width - across) / 2;
        let top = usize::from(area.y) + (usize::from(area.height) - height - down) / 2;
        let card = |row: usize, place: usize| {
            // Two cards at the top or the bottom of a high ring stand closer together, so that it looks round.
            let is_end = rows.len() > 2 && (row == 0 || row + 1 == rows.len());
            let inset = if is_end && rows[row] == 2 { across.saturating_sub(width + GAPS.0) / 3 } else { 0 };
            let x = ((across - 2 * inset) * place).checked_div(rows[row] - 1).unwrap_or(across / 2);
            let y = (down * row).checked_div(rows.len() - 1).unwrap_or(0);
            Rect::new((left + inset + x) as u16, (top + y) as u16, width as u16, height as u16)
        };
        let last = rows.len() - 1;
        let mut nodes: Vec<Rect> = (0..rows[0]).map(|place| card(0, place)).collect();
        nodes.extend((1..last).map(|row| card(row, 1)));
        nodes.extend((0..rows[last]).rev().filter(|_| last > 0).map(|place| card(last, place)));
        nodes.extend((1..last).rev().map(|row| card(row, 0)));
        Places { area, nodes }
    }

    /// Returns the cells on a message's way: a straight line, or an arc around a node that would hide it.
    pub fn way(&self, from: usize, to: usize) -> Vec<(u16, u16)> {
        let (from, to) = (self.nodes[from], self.nodes[to]);
        let ways = SWINGS.iter().map(|swing| arc(from, to, *swing));
        let hidden = |way: &[(u16, u16)]| {
            way.iter().filter(|cell| self.holds(**cell) || !self.area.contains((**cell).into())).count()
        };
        // A detour must avoid more hidden cells than it costs in length.
        let ways = ways.zip(SWINGS).map(|(way, swing)| (hidden(&way) * 2 + swing.abs() as usize, way));
        ways.min_by_key(|(cost, _)| *cost).map(|(_, way)| way).unwrap_or_default()
    }

    /// Returns the border between nodes on different sides, if each cell belongs to its nearest node.
    pub fn wall(&self, sides: &[Option<usize>]) -> Vec<(u16, u16)> {
        let cards = self.nodes.iter().copied().reduce(Rect::union).unwrap_or_default();
        let Rect { x: left, y: top, width, height } = cards.outer(Margin::new(0, 1)).intersection(self.area);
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

    #[test]
    fn cards_never_overlap_on_any_panel() {
        let mut rings = 0;
        for (width, height) in [(58, 7), (58, 11), (78, 13), (92, 41), (118, 32), (198, 52), (298, 90)] {
            let area = Rect::new(1, 3, width, height);
            for nodes in 1..=12 {
                let Some(largest) = Places::largest_text(area, nodes) else { continue };
                for text in [largest, (largest.0 / 2, largest.1 / 2)] {
                    let places = Places::new(area, nodes, text);
                    assert_eq!(places.nodes.len(), nodes);
                    for (index, node) in places.nodes.iter().enumerate() {
                        assert_eq!(area.union(*node), area);
                        assert!(places.nodes[index + 1..].iter().all(|other| !node.intersects(*other)));
                    }
                    rings += 1;
                }
            }
        }
        assert!(rings > 80, "{rings}");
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
