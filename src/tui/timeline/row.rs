//! Rows: the lines of the space-time view.
//!
//! A row shows one event, or several similar effects of one handler: a message to four servers, or entries restored one after the
//! other. At a coarse zoom level, a row shows a slice of the run.

use super::zoom::Zoom;
use pessimist_node::{EventId, Fact, FactKind};
use pessimist_trace::{EventKind, Trace};

/// One line: the events from `first` to `last`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Row {
    pub first: EventId,
    pub last: EventId,
}

impl Row {
    pub fn holds(self, id: EventId) -> bool {
        (self.first..=self.last).contains(&id)
    }

    pub fn count(self) -> u32 {
        self.last.0 - self.first.0 + 1
    }

    pub fn events(self) -> impl Iterator<Item = EventId> {
        (self.first.0..=self.last.0).map(EventId)
    }
}

/// The rows of a run: the events before `limit` that the zoom level shows.
#[derive(Clone, Copy)]
pub struct Rows<'a> {
    pub trace: &'a Trace,
    /// The first hidden event.
    pub limit: u32,
    pub zoom: &'a Zoom,
}

impl Rows<'_> {
    pub fn shows(&self, id: EventId) -> bool {
        id.0 < self.limit && self.zoom.shows(id)
    }

    pub fn row_of(&self, id: EventId) -> Row {
        if let Some(slice) = self.zoom.slice(self.trace, id) {
            return Row { last: EventId(slice.last.0.min(self.limit.max(1) - 1)), ..slice };
        }
        let mut row = Row { first: id, last: id };
        while row.first.0 > 0 && self.joins(EventId(row.first.0 - 1), row.first) {
            row.first.0 -= 1;
        }
        while row.last.0 + 1 < self.limit && self.joins(row.last, EventId(row.last.0 + 1)) {
            row.last.0 += 1;
        }
        row
    }

    fn joins(&self, first: EventId, second: EventId) -> bool {
        joins(self.trace, first, second) && self.zoom.shows(first) && self.zoom.shows(second)
    }

    /// Returns the next event that has a row; if rows are slices, the first event of the next slice.
    pub fn after(&self, id: EventId) -> Option<EventId> {
        let last = if self.zoom.grain.is_slices() { self.row_of(id).last } else { id };
        Some(self.zoom.at_or_after(EventId(last.0 + 1))).filter(|next| next.0 < self.limit)
    }

    /// Returns the previous event that has a row; if rows are slices, the first event of the previous slice.
    pub fn before(&self, id: EventId) -> Option<EventId> {
        if !self.zoom.grain.is_slices() {
            return self.zoom.before(id);
        }
        self.zoom.before(self.row_of(id).first).map(|last| self.row_of(last).first)
    }

    pub fn below(&self, row: Row) -> Option<Row> {
        self.after(row.last).map(|id| self.row_of(id))
    }

    pub fn above(&self, row: Row) -> Option<Row> {
        self.before(row.first).map(|id| self.row_of(id))
    }

    /// Counts the events that are folded between a row and the one above.
    pub fn folded_before(&self, row: Row) -> u32 {
        let above = self.zoom.before(row.first).map_or(0, |above| above.0 + 1);
        row.first.0 - above
    }
}

/// Returns whether two neighbouring events share a row.
fn joins(trace: &Trace, first: EventId, second: EventId) -> bool {
    let (a, b) = (trace.record(first), trace.record(second));
    if a.kind() != b.kind() || a.cause().is_none() || a.cause() != b.cause() {
        return false;
    }
    match a.kind() {
        EventKind::Send => {
            trace.name(first) == trace.name(second)
                && trace.node(first) == trace.node(second)
                && trace.peer(first) < trace.peer(second)
        }
        EventKind::Fact => {
            let kind = |id| trace.fact(id).map(Fact::kind);
            kind(first) == kind(second)
                && matches!(kind(first), Some(FactKind::Restored | FactKind::Applied | FactKind::Appended))
        }
        _ => false,
    }
}
