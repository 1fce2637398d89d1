//! A run that goes on piece by piece, while its caller looks at it.

use super::runner::{Failure, caught};
use pessimist_check::Judge;
use pessimist_kernel::{StopReason, World, keep_open, next_time};
use pessimist_node::{Node, SimTime, Sink};

/// An unfinished run. Its events are those of [`Runner::judge`](super::runner::Runner::judge).
pub trait LiveRun {
    /// Executes all events up to a time. Returns a reason if the run cannot go on.
    fn advance(&mut self, until: SimTime) -> Result<Option<StopReason>, Failure>;

    /// Returns the judge of the events so far. It has not seen conditions about states and messages.
    fn judge(&self) -> &Judge;

    /// Returns the number of events so far.
    fn events(&self) -> u32;
}

pub(super) struct Live<N: Node> {
    world: World<N>,
    judge: Judge,
}

impl<N: Node> Live<N> {
    pub fn new(mut world: World<N>, judge: Judge) -> Self {
        keep_open(&mut world);
        Live { world, judge }
    }
}

impl<N: Node> LiveRun for Live<N> {
    fn advance(&mut self, until: SimTime) -> Result<Option<StopReason>, Failure> {
        let Live { world, judge } = self;
        caught(|| {
            while world.over().is_none() && next_time(world).is_some_and(|time| time <= until) {
                world.step(&mut (&mut *judge as &mut dyn Sink<N>));
            }
            world.over()
        })
    }

    fn judge(&self) -> &Judge {
        &self.judge
    }

    fn events(&self) -> u32 {
        self.world.events()
    }
}
