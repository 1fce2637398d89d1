//! The interface for a caller that keeps a world in step with real time, and adds events that happen outside of it.

use crate::environment::ControlAction;
use crate::world::World;
use pessimist_node::{EventId, LocalSpan, Node, NodeId, SimTime};

/// Returns the time of the next event; `None` if nothing is planned.
pub fn next_time<N: Node>(world: &World<N>) -> Option<SimTime> {
    world.environment.agenda.next().into_iter().chain(world.queue.next()).min()
}

/// Sets a timer of a running node whose clock is exact. If `time` has passed, the timer fires now.
pub fn set_timer_at<N: Node>(world: &mut World<N>, node: NodeId, timer: N::Timer, time: SimTime, cause: EventId) {
    let after = LocalSpan(time.0.saturating_sub(world.now().0));
    world.set_timer(node, timer, after, cause);
}

/// Keeps a run from ending because nothing is left to happen. The caller must not let it reach the end of time.
pub fn keep_open<N: Node>(world: &mut World<N>) {
    world.environment.agenda.add(SimTime(u64::MAX), ControlAction::Apply(0));
}
