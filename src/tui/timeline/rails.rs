//! Messages in flight: each has a rail next to its receiver's lifeline until it arrives or is lost.
//!
//! Rails are assigned by interval colouring: a message takes the nearest free rail. If none is free, the outermost rail carries
//! several messages. The assignment starts at an event above the screen that changes only every few events, so that a message keeps
//! its rail while the user steps.
//!
//! The log of another system has no messages, but its clocks imply lines between events, which are drawn in the same way.

use super::columns::Columns;
use super::rows::Rows;
use pessimist_node::EventId;
use pessimist_trace::EventKind;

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
