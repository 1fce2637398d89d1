//! A search of the text of the rows.

use pessimist_node::EventId;

/// A search that is still running.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Search {
    pub forwards: bool,
    /// The first event that has not been searched; in a backward search, the event after it.
    pub next: u32,
}

/// Number of events to search between two frames: about ten milliseconds, because the text of each event must be generated.
pub const SLICE: u32 = 2_500;

impl Search {
    /// Returns the next events to search.
    pub fn slice(self, limit: u32) -> std::ops::Range<u32> {
        match self.forwards {
            true => self.next..self.next.saturating_add(SLICE).min(limit).max(self.next),
            false => self.next.saturating_sub(SLICE)..self.next,
        }
    }

    /// Describes the progress of a search for `sought` that began at `cursor`. Events from `limit` on are hidden.
    pub fn describe_progress(self, sought: &str, cursor: EventId, limit: u32) -> String {
        let all = if self.forwards { limit - cursor.0 } else { cursor.0 };
        let percent = u64::from(self.next.abs_diff(cursor.0)) * 100 / u64::from(all.max(1));
        format!("searching {sought:?}: at e{}, {percent} % of the way; Esc stops", self.next)
    }
}
