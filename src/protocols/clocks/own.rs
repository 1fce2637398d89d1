//! The two clocks of a machine. A protocol must choose one of them.

use pessimist_node::{Ctx, LocalTime, Node};
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Clock {
    /// The wall clock: shows the time of day, and can be set.
    Wall,
    /// The monotonic clock: counts from the start of the machine, and cannot be set.
    Monotonic,
}

impl Clock {
    pub fn now<N: Node>(self, ctx: &Ctx<N>) -> LocalTime {
        match self {
            Clock::Wall => ctx.now(),
            Clock::Monotonic => LocalTime(ctx.uptime().0 as i64),
        }
    }
}
