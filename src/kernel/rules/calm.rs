//! Lets a run go on after its planned end, without new faults and requests. Faults that have a duration still end, and repairs still happen.
//!
//! [`World::begin_calm_end`] does the same from any step of a run, and also changes the timing.
//!
//! # Continuing a run
//!
//! A run that misses a goal may only need more time. Six parts of the code ask that, each with its own continuation. Each has
//! its own random draws, on which stored regression tests and finds rely, so they cannot be merged. Use one of these, and add no further one.
//!
//! 1. [`running_on`] continues from the planned end. No fault or request begins, faults with a duration end on time, and loss by chance
//!    goes on. Through `LongerRuns`, it decides the outcome of a run that may be too short, and serves the search for its needed faults.
//! 2. `Repeatable::with_later_end` (`src/explore/failure/too_short.rs`) continues from the planned end. Faults and requests come as the
//!    scenario says, and loss by chance goes on. It gives the row `time` of a failed test, and the outcome of a planned overload.
//! 3. [`World::begin_calm_end`] continues from any step. No fault begins, those with a duration end at once, and loss by chance stops. Requests
//!    go on or stop, as the [`CalmSettings`] say. It serves the search for the critical step, and for a livelock that meets its goal at
//!    the end (`src/explore/failure/livelock.rs`).
//! 4. `Planned::Calm` (`src/explore/hunt/plan.rs`) continues from the end of a walk, after a cheap rest (`calm_ends.rs` beside it). No
//!    fault begins, and requests stop, or go on in a second try. Nothing is lost by chance after a walk, but loss goes on after one of the
//!    scenario's own runs. It serves hunts, and the regression tests that they write.
//! 5. A [lenient schedule](crate::schedule::lenient) continues from its last step. No fault or request begins, nodes that are down stay
//!    down, and nothing is lost by chance. It serves regression tests with a schedule.
//! 6. [`World::come_to_rest`] continues from the last step of a script. No fault or request begins, nodes that are down restart, and messages
//!    arrive at once. It serves `shrink`, which must not keep a run whose failure the protocol would still repair.

use super::actions::breaks;
use crate::environment::{ControlAction, Environment};
use crate::network::links::Wiring;
use crate::plan::{Order, Plan, RuleId};
use crate::random::draw::{Draw, derive_key, subject};
use crate::random::law::Law;
use crate::world::{Job, World};
use pessimist_node::{Node, SimSpan, SimTime};
use rand::RngExt;
use std::sync::Arc;

/// The longest delay of a calm end on a link that keeps order, as a multiple of the link's mean delay. Our choice: a longer one would
/// block the link, like a partition.
const ORDERED_DELAYS: u64 = 4;

/// Maximum number of times that the longest delay is halved for a message that arrives at random. Our choice: from seconds to microseconds.
const HALVINGS: u32 = 16;

/// The settings of a calm end: one way in which a run can go on after any step. No fault begins, faults with a duration end at once, and
/// links lose nothing by chance.
#[derive(Clone, Copy, Debug)]
pub struct CalmSettings {
    /// Selects the timing. The messages in flight arrive at once with 0, late with 1, and at random with higher numbers. Later messages
    /// and random timeouts get other draws with each number.
    pub number: u32,
    /// Whether clients still get their planned requests.
    pub has_requests: bool,
    /// Whether each later message takes the mean delay of its link, so that none is late by chance.
    pub has_fixed_delays: bool,
}

/// Returns a plan whose run is the same up to the end of this one, and then goes on calmly until `until`.
pub fn running_on(plan: &Plan, until: SimTime) -> Plan {
    Plan { until, calm_from: Some(SimTime(plan.until.0 + 1)), ..plan.clone() }
}

impl<N: Node> World<N> {
    /// Lets a run go on with a calm end. The run must not have a schedule.
    pub fn begin_calm_end(&mut self, end: CalmSettings) {
        let World { environment, queue, held, .. } = self;
        environment.calm_down(end);

        // All messages in flight get new times, so their old ones must not hold back others on a link that keeps order.
        environment.links.change_all(|link| link.last_arrival = SimTime::ZERO);
        for envelope in held {
            (envelope.lost, envelope.due) = (false, environment.now);
        }

        let jobs: Vec<_> = std::iter::from_fn(|| queue.pop()).collect();
        let mut position = 0;
        for (due, job) in jobs {
            match job {
                Job::Deliver(mut envelope) if envelope.from != envelope.to && !envelope.is_overdue => {
                    let link = environment.wiring.index(envelope.from, envelope.to);
                    let delay = environment.calm_delay(end, link, position);
                    position += 1;

                    (envelope.lost, envelope.due) = (false, environment.arrival(link, delay));
                    queue.add(envelope.due, Job::Deliver(envelope));
                }
                other => queue.push(due, other),
            }
        }
    }
}

impl Environment {
    /// Returns whether a rule must not apply, because the run is in a calm end or past its planned end, and the rule would add a fault or a request.
    #[inline]
    pub fn is_silenced(&self, rule: RuleId) -> bool {
        let is_past_end = self.plan.calm_from.is_some_and(|time| self.now >= time);
        if !is_past_end && self.calm_end.is_none() {
            return false;
        }

        let action = &self.plan.rules[rule].action;
        match action.asker() {
            Some(_) => is_past_end || self.calm_end.is_some_and(|end| !end.has_requests),
            None => self.plan.cluster.ids().any(|node| breaks(action, node)),
        }
    }

    fn calm_down(&mut self, end: CalmSettings) {
        self.calm_end = Some(end);

        let mut plan = Plan::clone(&self.plan);
        plan.seed = plan.seed.wrapping_add(u64::from(end.number) + 1);
        for link in plan.links.values_mut().chain([&mut plan.link]) {
            (link.loss_ppm, link.duplicate_ppm) = (0, 0);
            if end.has_fixed_delays {
                (link.delay, link.reorder_ppm) = (Law::Constant(link.delay.mean()), 0);
            }
        }
        self.wiring = Arc::new(Wiring::new(&plan));

        let planned: Vec<_> = std::iter::from_fn(|| self.agenda.pop()).collect();
        for (due, action) in planned {
            let time = if matches!(action, ControlAction::End(_)) { self.now } else { due.time() };
            self.agenda.push(due.at(time), action);
        }
    }

    /// Returns the time that a message still needs in a calm end. `position` is its place among the messages in flight.
    fn calm_delay(&self, end: CalmSettings, link: usize, position: u64) -> SimSpan {
        let link = self.wiring.link(link);
        let longest = match link.order {
            Order::Any => self.plan.until.since(self.now).0 / 4,
            Order::Fifo => link.delay.mean().0.saturating_mul(ORDERED_DELAYS),
        };

        let mut draw = Draw::new(subject(derive_key(self.plan.seed, "calm", &[]), &end.number), position);
        SimSpan(match end.number {
            0 => 0,
            1 => longest,
            _ => draw.random_range(0..=longest) >> draw.random_range(0..HALVINGS).saturating_sub(HALVINGS / 4),
        })
    }
}
