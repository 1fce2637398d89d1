//! A line of the space-time view.

use pessimist_node::EventId;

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
