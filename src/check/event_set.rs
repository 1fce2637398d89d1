//! A set of events.

use pessimist_node::{EventId, Log};

/// A set of events, with one bit for each event of the run. Clones share their content.
#[derive(Clone, Debug, Default)]
pub struct EventSet(Log<u64>);

impl EventSet {
    /// Adds an event. Returns false if it was already in the set.
    pub fn insert(&mut self, EventId(id): EventId) -> bool {
        let (word, bit) = place(id);
        while self.0.len() <= word {
            self.0.push(0);
        }
        let bits = self.0.get(word).copied().unwrap_or_default();
        let is_new = bits & bit == 0;
        if is_new {
            self.0.set(word, bits | bit);
        }
        is_new
    }

    /// Returns whether an event is in the set.
    pub fn contains(&self, EventId(id): EventId) -> bool {
        let (word, bit) = place(id);
        self.0.get(word).is_some_and(|bits| bits & bit != 0)
    }
}

const fn place(id: u32) -> (usize, u64) {
    (id as usize / 64, 1 << (id % 64))
}
