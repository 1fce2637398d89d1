//! Common mistakes with logical clocks, made on purpose.

use super::process::Clock;
use super::{Lamport, Vector};
use pessimist_node::{Stamp, node_value};

node_value! {
    /// A Lamport clock that ignores the timestamps of received messages and counts only its own steps. So a receive
    /// event may have a smaller timestamp than its send event.
    #[serde(transparent)]
    pub struct Deaf {
        clock: Lamport,
    }

    /// A vector clock that does not count a receive event as a step, so it may have the same timestamp as the send
    /// event.
    #[serde(transparent)]
    pub struct Still {
        clock: Vector,
    }
}

impl Clock for Deaf {
    fn new(index: usize, count: usize) -> Self {
        Deaf { clock: Lamport::new(index, count) }
    }

    fn tick(&mut self) {
        self.clock.tick();
    }

    fn receive(&mut self, _: &Stamp) {
        self.clock.tick();
    }

    fn stamp(&self) -> Stamp {
        self.clock.stamp()
    }
}

impl Clock for Still {
    fn new(index: usize, count: usize) -> Self {
        Still { clock: Vector::new(index, count) }
    }

    fn tick(&mut self) {
        self.clock.tick();
    }

    fn receive(&mut self, stamp: &Stamp) {
        self.clock.join(stamp);
    }

    fn stamp(&self) -> Stamp {
        self.clock.stamp()
    }
}
