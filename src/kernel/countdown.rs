//! The time that timers and leases have left, for pictures of a run.

use crate::world::World;
use pessimist_node::{EventId, LeaseEnd, LocalSpan, Node, NodeId, SimTime};

impl<N: Node> World<N> {
    /// Returns the running timers of a node, each with the event that set it and the time at which it will fire if nothing changes. Returns
    /// none if a schedule determines when timers fire.
    pub fn running_timers(&self, node: NodeId) -> impl Iterator<Item = (&N::Timer, EventId, SimTime)> {
        let timers = &self.processes[node.index()].timers;
        let set = timers.set_in_order().map(|slot| timers.get(slot));
        let timed = set.filter(|_| self.environment.plan.schedule.is_none());
        timed.filter_map(|timer| Some((&timer.timer, timer.cause, timer.due?.time())))
    }

    /// Returns the true times at which a lease began and will end, if the node's clock keeps its rate. Both are the present time if the lease
    /// is over. Returns `None` if a schedule determines when clocks advance.
    pub fn lease_period(&self, node: NodeId, lease: &LeaseEnd) -> Option<(SimTime, SimTime)> {
        if self.environment.plan.schedule.is_some() {
            return None;
        }
        let clock = &self.processes[node.index()].clock;
        let now = self.now();
        let reading = if lease.is_by_wall_clock { clock.wall(now).0 } else { clock.uptime(now).0 as i64 };
        let left = lease.end.0.saturating_sub(reading);
        if left <= 0 {
            return Some((now, now));
        }

        let monotonic = clock.monotonic(now);
        let end = clock.when(monotonic + LocalSpan(left as u64), now);
        let length = clock.when(monotonic + lease.length, now).since(now);
        Some((SimTime(end.0.saturating_sub(length.0)), end))
    }
}
