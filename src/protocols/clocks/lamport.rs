//! Lamport clocks: a single number that respects causality (Lamport, "Time, clocks, and the ordering of events in a
//! distributed system", 1978).
//!
//! # Guarantees
//!
//! The clock condition: if a happened before b, then L(a) < L(b).
//!
//! # Not guaranteed
//!
//! The converse. L(a) < L(b) implies only that b did not happen before a: the two may be concurrent. No single number
//! can show this, because numbers are totally ordered and events are not (scenario `order/lamport`).

use super::process::Clock;
use pessimist_node::{Stamp, node_value};

node_value! {
    /// A clock that is one number.
    pub struct Lamport {
        time: u64,
    }
}

impl Clock for Lamport {
    fn new(_: usize, _: usize) -> Self {
        Lamport { time: 0 }
    }

    /// Implementation rule 1: a process increments its clock between any two events.
    fn tick(&mut self) {
        self.time += 1;
    }

    /// Implementation rule 2: the receiver sets its clock to a value above the timestamp, and never backwards.
    fn receive(&mut self, stamp: &Stamp) {
        if let Stamp::Number(sent) = stamp {
            self.time = self.time.max(*sent);
        }
        self.tick();
    }

    fn stamp(&self) -> Stamp {
        Stamp::Number(self.time)
    }
}
