//! Vector clocks: one number for each process, which represent causality exactly (Fidge, "Timestamps in message-passing
//! systems that preserve the partial ordering", 1988; Mattern, "Virtual time and global states of distributed systems",
//! 1989).
//!
//! # Guarantees
//!
//! The strong clock condition: V(a) < V(b) if and only if a happened before b. If neither vector is smaller, the events
//! are concurrent (scenario `order/lamport`, variant `vector`).
//!
//! # Cost
//!
//! Each message contains one number for each process. In general, fewer numbers are not enough (Charron-Bost, 1991).

use super::process::Clock;
use pessimist_node::{Stamp, node_value};

node_value! {
    /// A clock that counts, for each process, the events that happened before the current one.
    pub struct Vector {
        /// Position of the process that owns the clock.
        place: usize,
        known: Vec<u64>,
    }
}

impl Clock for Vector {
    fn new(index: usize, count: usize) -> Self {
        Vector { place: index, known: vec![0; count] }
    }

    fn tick(&mut self) {
        self.known[self.place] += 1;
    }

    /// Merges the sender's timestamp, and counts the receive event as a step.
    fn receive(&mut self, stamp: &Stamp) {
        self.join(stamp);
        self.tick();
    }

    fn stamp(&self) -> Stamp {
        Stamp::Vector(self.known.as_slice().into())
    }
}

impl Vector {
    /// Takes the larger number for each process.
    pub(super) fn join(&mut self, stamp: &Stamp) {
        let Stamp::Vector(sent) = stamp else { return };
        for (mine, theirs) in self.known.iter_mut().zip(sent.iter()) {
            *mine = (*mine).max(*theirs);
        }
    }
}
