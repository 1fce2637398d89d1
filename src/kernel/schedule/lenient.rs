//! The schedule of a regression test. It must also run with a corrected protocol, which may send other messages.
//!
//! So steps that cannot happen are skipped. Then a calm end follows, in which the protocol can finish what it has begun: syncs end,
//! messages arrive in their order, and timers fire when they are due. Nodes that are down stay down.

use super::script_replay::{RESTING_EVENTS, RESTING_TIMERS};
use super::steps::{Choice, Schedule};
use crate::plan::Order;
use crate::world::{StopReason, World};
use pessimist_node::{Node, NodeId, SimTime, Sink};

/// The progress of the calm end that follows the last step.
#[derive(Clone, Debug)]
pub struct CalmProgress {
    start: SimTime,
    last_event: u32,
    timers_left: usize,
    /// The ticks that each clock has got since its start.
    ticks: u32,
}

impl<N: Node> World<N> {
    /// Returns the number of steps of a lenient schedule that could not happen.
    pub fn skipped_steps(&self) -> usize {
        self.progress.skipped
    }

    pub(super) fn step_leniently<S: Sink<N>>(&mut self, schedule: &Schedule, sink: &mut S) -> Option<StopReason> {
        while let Some(step) = schedule.steps.get(self.progress.next) {
            if let Some(earlier) = self.overtaken_by(&step.choice) {
                self.deliver_held(earlier, sink);
                return None;
            }

            self.progress.next += 1;
            match self.take_step(step, sink) {
                Ok(()) => return None,
                Err(_) => self.progress.skipped += 1,
            }
        }
        self.step_calmly(schedule, sink)
    }

    /// Returns the position of a message that must arrive before this step, because its link keeps the order.
    fn overtaken_by(&self, choice: &Choice) -> Option<usize> {
        let (Choice::Deliver(message) | Choice::Duplicate(message)) = choice else { return None };
        let ends = (message.from, message.to);
        if self.plan().links.get(&ends).unwrap_or(&self.plan().link).order != Order::Fifo {
            return None;
        }
        self.held[..self.find(message).ok()?].iter().position(|other| (other.from, other.to) == ends)
    }

    fn deliver_held<S: Sink<N>>(&mut self, position: usize, sink: &mut S) {
        let envelope = self.held.remove(position);
        self.arrive_at_process(envelope, sink);
    }

    fn step_calmly<S: Sink<N>>(&mut self, schedule: &Schedule, sink: &mut S) -> Option<StopReason> {
        let beginning = CalmProgress {
            start: self.now(),
            last_event: self.events + RESTING_EVENTS,
            timers_left: RESTING_TIMERS,
            ticks: 0,
        };
        if self.events >= self.progress.calm.get_or_insert(beginning).last_event {
            return Some(StopReason::Scheduled);
        }
        // From here on, the seed makes the random choices.
        self.progress.answers = None;

        let oldest_sync =
            |node: NodeId| Some((node, self.processes[node.index()].disk.storage.syncs.first()?.id.token));
        let sync = self.cluster().ids().find_map(oldest_sync);
        match sync {
            Some((node, token)) => self.sync_done(node, token, sink),
            None if !self.held.is_empty() => self.deliver_held(0, sink),
            None => return self.fire_next_timer(schedule, sink),
        }
        None
    }

    fn fire_next_timer<S: Sink<N>>(&mut self, schedule: &Schedule, sink: &mut S) -> Option<StopReason> {
        let Some((due, node, slot)) = self.next_timer() else { return Some(StopReason::Quiet) };
        let Some(calm) = self.progress.calm.as_mut().filter(|calm| calm.timers_left > 0) else {
            return Some(StopReason::Scheduled);
        };
        calm.timers_left -= 1;

        self.environment.now = self.environment.now.max(due);
        let passed = self.environment.now.since(calm.start).0 / schedule.tick.0.max(1);
        let passed = u32::try_from(passed).unwrap_or(u32::MAX);
        for ticks in &mut self.progress.ticks {
            *ticks = ticks.saturating_add(passed - calm.ticks);
        }
        calm.ticks = passed;

        self.fire_timer(node, slot, sink);
        None
    }
}
