//! The columns of the space-time view.

use super::times::{clock, digits};
use pessimist_node::SimTime;
use pessimist_trace::Instants;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Columns {
    /// Whether the events' numbers are shown before their times.
    pub ids: bool,
    /// Width of the numbers and times together.
    pub margin: u16,
    /// Number of columns on either side of a lifeline.
    pub half: u16,
    /// The position of each node's lane, counted from the left.
    pub positions: Vec<usize>,
    /// The first position on the screen.
    pub first: usize,
    /// Number of lanes on the screen.
    pub count: usize,
    /// The first column and the width of the descriptions.
    pub words: u16,
    pub words_width: u16,
}

/// Minimum width of the descriptions.
const WORDS_AT_LEAST: u16 = 26;

/// Maximum number of columns on either side of a lifeline. Wider lanes would be harder to read.
const HALF_AT_MOST: u16 = 6;

impl Columns {
    /// Divides `width` columns. The lane of the node `focus` is always on the screen. If times are not known (`end` is `None`), only
    /// the events' numbers are shown.
    pub fn new(width: u16, positions: Vec<usize>, focus: usize, events: usize, end: Option<SimTime>) -> Self {
        let nodes = positions.len();
        let ids = width >= 100 || end.is_none();
        let id_width = if ids { digits(events as u64) + 2 } else { 0 };
        let time_width = end.map_or(0, |end| clock(Instants::until(end), end).len() as u16 + 1);
        let margin = (1 + id_width + time_width).max(7);
        let words_at_least = WORDS_AT_LEAST.max(width * 33 / 100);
        let room = usize::from(width.saturating_sub(margin + 3 + words_at_least));
        let fits = |half: &u16| nodes * lane(*half) <= room;
        let (half, count) = match (1..=HALF_AT_MOST).rev().find(fits) {
            Some(half) => (half, nodes),
            None => (2, (room / lane(2)).clamp(1, nodes)),
        };
        let first = (positions[focus] / count * count).min(nodes - count);
        let words = margin + (count * lane(half)) as u16 + 3;
        Columns { ids, margin, half, positions, first, count, words, words_width: width.saturating_sub(words) }
    }

    /// Returns the column of a node's lifeline, if its lane is on the screen.
    pub fn lifeline(&self, node: usize) -> Option<u16> {
        let position = self.positions[node].checked_sub(self.first).filter(|&position| position < self.count)?;
        Some(self.margin + (position * lane(self.half)) as u16 + self.half)
    }

    /// Returns the number of rails on either side of a lifeline.
    pub fn slots(&self) -> usize {
        usize::from(self.half.max(2) - 1)
    }

    /// Returns the column of a node's rail, which is on the left for messages from the left.
    pub fn rail(&self, node: usize, from_left: bool, slot: usize) -> Option<u16> {
        let away = if self.half == 1 { 1 } else { slot as u16 + 2 };
        let line = self.lifeline(node)?;
        Some(if from_left { line - away } else { line + away })
    }

    /// Returns whether a node's lane is to the left of another's.
    pub fn is_left(&self, node: usize, of: usize) -> bool {
        self.positions[node] < self.positions[of]
    }

    /// Returns the first column of all lanes, and the one after the last.
    pub fn lanes(&self) -> (u16, u16) {
        (self.margin, self.words - 3)
    }
}

fn lane(half: u16) -> usize {
    usize::from(half) * 2 + 1
}
