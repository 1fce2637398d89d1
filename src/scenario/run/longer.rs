//! Lets a run go on past its end, without new faults and requests. That tells a protocol that is slow from one that is stuck.

use super::runner::{CheckedRun, Runner};
use pessimist_check::{Judge, OperationHistory, timeout_of};
use pessimist_kernel::{CalmSettings, Plan, StopReason, World, running_on};
use pessimist_node::{EventId, Node, SimSpan, SimTime};
use std::cell::OnceCell;

/// The lengths that are tried, as multiples of the run's. Our choice: the last one is for timeouts that are much longer than the run.
const LENGTHS: [u64; 3] = [2, 10, 1000];

/// A continued run has at most this multiple of the run's events, and this many more. Our choice: heartbeats and storms of messages never end.
const EVENTS_FACTOR: u32 = 4;
const FURTHER_EVENTS: u32 = 20_000;

/// The longer runs of one run. Each is made when it is first needed.
pub struct LongerRuns<'a> {
    runner: &'a dyn Runner,
    plan: &'a Plan,
    seed: u64,
    /// The last event of the original run.
    last_event: EventId,
    max_events: u32,
    /// The run for each of the [`LENGTHS`]; `None` if the protocol's code fails in it.
    runs: [OnceCell<Option<CheckedRun>>; LENGTHS.len()],
}

impl<'a> LongerRuns<'a> {
    /// `judge` has seen the run of this plan and seed, up to the planned end.
    pub fn new(runner: &'a dyn Runner, plan: &'a Plan, seed: u64, judge: &Judge) -> Self {
        let last_event = judge.history().now().event;
        let max_events = events_to_go_on(last_event.0).min(plan.max_events);
        LongerRuns { runner, plan, seed, last_event, max_events, runs: Default::default() }
    }

    /// Iterates over the runs, the shortest first. It stops after a run to which more time would add nothing.
    pub fn iter(&self) -> impl Iterator<Item = &CheckedRun> {
        (0..LENGTHS.len()).map_while(|index| {
            let can_go_on = index == 0 || self.run(index - 1)?.over == StopReason::Until;
            can_go_on.then(|| self.run(index)).flatten()
        })
    }

    /// Returns a run with these limits, in which no message is lost or late by chance after the planned end.
    pub fn without_chance(&self, until: SimTime, max_events: u32) -> Option<CheckedRun> {
        let calm_end = CalmSettings { number: 0, has_requests: false, has_fixed_delays: true };
        let runner = self.runner_for(until, max_events.min(self.plan.max_events));
        runner.judge_calmly(self.seed, self.last_event, calm_end, false)
    }

    fn run(&self, index: usize) -> Option<&CheckedRun> {
        let until = SimTime(self.plan.until.0.saturating_mul(LENGTHS[index]));
        self.runs[index].get_or_init(|| self.runner_for(until, self.max_events).judge(self.seed).ok()).as_ref()
    }

    fn runner_for(&self, until: SimTime, max_events: u32) -> Box<dyn Runner> {
        self.runner.replanned(Plan { max_events, ..running_on(self.plan, until) })
    }
}

/// Returns the maximum number of events in a continuation of a run that has this many.
pub fn events_to_go_on(events: u32) -> u32 {
    events.saturating_mul(EVENTS_FACTOR).saturating_add(FURTHER_EVENTS)
}

/// Returns the first time at which a timer, a message or the end of a fault is due that has been pending for half of a run.
pub(super) fn old_wait<N: Node>(world: &World<N>, judge: &Judge) -> Option<SimTime> {
    let waits = world.pending_waits().into_iter().filter(|(cause, _)| is_old(world, judge, *cause));
    waits.filter(|(cause, due)| !only_gives_up(judge, *cause, *due)).map(|(_, due)| due).min()
}

/// Returns the last arrival of the messages that have been in flight for half of a run.
pub(super) fn slow_message<N: Node>(world: &World<N>, judge: &Judge) -> Option<SimTime> {
    world.pending_messages().filter(|(send, _)| is_old(world, judge, *send)).map(|(_, due)| due).max()
}

/// Returns whether an event is in the first half of a run: by its number, or because nothing has happened in the second half.
fn is_old<N: Node>(world: &World<N>, judge: &Judge, event: EventId) -> bool {
    event.0 < world.events() / 2 || judge.history().now().time.0 < world.now().0 / 2
}

/// Returns whether a timer is the timeout of a call. It cannot help a protocol that is stuck.
fn only_gives_up(judge: &Judge, cause: EventId, due: SimTime) -> bool {
    // The client's clock may be fast, so its timer can be due before the timeout has passed.
    let is_timeout = |call: &OperationHistory| {
        timeout_of(call).is_some_and(|timeout| due >= call.invoked.time + SimSpan(timeout.0 / 2))
    };
    judge.history().operations().any(|call| call.invoked.event == cause && is_timeout(call))
}
