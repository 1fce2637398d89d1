//! The lanes of the space-time view: the columns of each node, and the rails of the messages in flight to it.
//!
//! A message has a rail next to its receiver's lifeline until it arrives or is lost. Rails are assigned by interval colouring: a message
//! takes the nearest free rail. If none is free, the outermost rail carries several messages. The assignment starts at an event above
//! the screen that changes only every few events, so that a message keeps its rail while the user steps.
//!
//! The log of another system has no messages, but its clocks imply lines between events, which are drawn in the same way.

use super::row::Rows;
use super::{clock, digits};
use pessimist_node::{EventId, SimTime};
use pessimist_trace::{EventKind, Instants};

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

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rail {
    pub send: EventId,
    /// The sender's and the receiver's index in the cluster.
    pub from: usize,
    pub to: usize,
    /// The event of its arrival or loss; `None` if that is hidden or not on the screen.
    pub end: Option<EventId>,
    /// Whether the rail is to the left of the receiver. A message from a node to itself is on the right.
    pub is_left: bool,
    /// The distance from the lifeline; 0 is the nearest rail.
    pub slot: usize,
}

/// Number of events between two starting points of the assignment.
const LEAP: u32 = 64;

/// Returns the event at which the assignment of rails starts, for a screen that begins with the event `first`.
pub fn base(first: EventId) -> u32 {
    (first.0 / LEAP * LEAP).saturating_sub(LEAP)
}

/// Assigns rails to all messages in flight at some event from `first` to `last`. `flying` are the messages in flight before the
/// event `base`.
pub fn rails(
    rows: &Rows<'_>,
    flying: &[EventId],
    base: u32,
    (first, last): (EventId, EventId),
    columns: &Columns,
) -> Vec<Rail> {
    let trace = rows.trace;
    let taken = vec![0; trace.cluster().len() * 2 * columns.slots()];
    let mut yard = Yard { rails: Vec::new(), open: Vec::new(), taken, columns };
    let ends = |id: EventId| Some((trace.node(id)?.index(), trace.peer(id)?.index()));
    for &send in flying {
        if let Some((from, to)) = ends(send) {
            yard.depart(send, from, to);
        }
    }
    let node = |id: EventId| trace.node(id).map_or(0, |node| node.index());
    for (send, end) in trace.lines_across(EventId(base)) {
        if rows.zoom.shows(send) {
            yard.depart(send, node(send), node(end));
        }
    }
    let first_shown = Some(rows.zoom.at_or_after(EventId(base)));
    let shown = std::iter::successors(first_shown, |id| rows.after(*id)).take_while(|id| *id <= last);
    for id in shown {
        match trace.record(id).kind() {
            EventKind::Send => {
                if let Some((from, to)) = ends(id) {
                    yard.depart(id, from, to);
                }
            }
            EventKind::Deliver | EventKind::Lost => {
                if let Some(send) = trace.record(id).cause()
                    && let Some((from, to)) = ends(send)
                {
                    yard.arrive(id, send, from, to);
                }
            }
            _ => {
                trace.senders(id).into_iter().for_each(|send| yard.arrive(id, send, node(send), node(id)));
                trace.receivers(id).into_iter().for_each(|end| yard.depart(id, node(id), node(end)));
            }
        }
    }
    yard.rails.retain(|rail| rail.end.is_none_or(|end| end >= first));
    yard.rails
}

struct Yard<'a> {
    rails: Vec<Rail>,
    /// The indices in `rails` of the messages in flight.
    open: Vec<usize>,
    /// The number of messages that each rail carries.
    taken: Vec<u32>,
    columns: &'a Columns,
}

impl Yard<'_> {
    fn side(&self, from: usize, to: usize) -> usize {
        (to * 2 + usize::from(self.columns.is_left(from, to))) * self.columns.slots()
    }

    fn depart(&mut self, send: EventId, from: usize, to: usize) {
        let side = self.side(from, to);
        let free = (0..self.columns.slots()).find(|slot| self.taken[side + slot] == 0);
        let slot = free.unwrap_or(self.columns.slots() - 1);
        self.taken[side + slot] += 1;
        self.open.push(self.rails.len());
        let is_left = self.columns.is_left(from, to);
        self.rails.push(Rail { send, from, to, end: None, is_left, slot });
    }

    /// Ends a rail. A duplicate can arrive after the first copy; it then gets a rail that starts when the message was sent.
    fn arrive(&mut self, id: EventId, send: EventId, from: usize, to: usize) {
        let is_same = |rail: &Rail| rail.send == send && rail.to == to;
        let Some(index) = self.open.iter().position(|&rail| is_same(&self.rails[rail])) else {
            let (is_left, slot) = (self.columns.is_left(from, to), self.columns.slots() - 1);
            self.rails.push(Rail { send, from, to, end: Some(id), is_left, slot });
            return;
        };
        let rail = &mut self.rails[self.open.remove(index)];
        rail.end = Some(id);
        let slot = rail.slot;
        let side = self.side(from, to);
        self.taken[side + slot] -= 1;
    }
}
