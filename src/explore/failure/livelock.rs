//! Decides whether a run meets a goal only because it has ended at a lucky moment.
//!
//! In a livelock, the nodes reach their goal and lose it again, for ever. Whether the goal is true at the end then depends only on
//! the time of that end. So the run goes on without new faults and requests, and no message is lost or late by chance. If the nodes
//! still keep losing the goal, nothing but the protocol is left to cause that. `too_short.rs` handles the other case, in which the goal is false at the end.
//!
//! The period of a livelock can be far longer than the run. So a continuation is limited by its events, and it waits for each long timer.

use super::EndedRun;
use super::too_short::{Repeatable, WATCHED_LENGTH, is_lost_again};
use pessimist_check::{Claim, Judge, Livelock, Property, can_be_lost};
use pessimist_kernel::StopReason;
use pessimist_node::{SimSpan, SimTime};
use pessimist_scenario::{CheckedRun, LongerRuns, events_to_go_on};

/// Maximum number of long timers for which a continuation is prolonged, one after the other. Our choice.
const MOST_WAITS: usize = 4;

/// The effort that is spent on looking for a livelock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Vigilance {
    /// The run always goes on, and far. That costs many times a short run.
    Thorough,
    /// The run goes on only if it gives a reason for doubt, and not far. This is for all but the first of many runs.
    Quick,
}

impl Vigilance {
    /// Returns the effort for one seed of a series. Most livelocks do not depend on the seed, so one thorough look finds them.
    pub fn for_seed(seed: u64, first_seed: u64) -> Self {
        if seed == first_seed { Vigilance::Thorough } else { Vigilance::Quick }
    }

    /// Returns the limits of a run's first continuation: its end, and its number of events. All numbers are our choice.
    fn limits(self, run: EndedRun<'_>) -> (SimTime, u32) {
        let long_timer = run.judge.details().old_wait;
        let (length, further_events) = match (self, long_timer) {
            (Vigilance::Thorough, Some(_)) => (1000, 20_000),
            (Vigilance::Thorough, None) => (1000, 5_000),
            (Vigilance::Quick, _) => (2, 200),
        };

        let until = times(run.end, length).max(times(long_timer.unwrap_or(run.end), 2));
        let events = run.judge.history().now().event.0;
        (until, events.saturating_mul(2).saturating_add(further_events))
    }
}

impl Repeatable<'_> {
    /// Returns the expectations that are true at the end of a run, but whose goal the nodes keep losing if the run goes on.
    pub fn livelocks(self, run: EndedRun<'_>, vigilance: Vigilance) -> Vec<Livelock> {
        let mut goals = self.goals_in_doubt(run, vigilance);
        goals.retain(|claim| run.judge.verdict(claim, run.end).holds);
        self.livelocks_among(&goals, run, vigilance)
    }

    /// Returns the required goals that the nodes may lose after the end of a run.
    pub(crate) fn goals_in_doubt(&self, run: EndedRun<'_>, vigilance: Vigilance) -> Vec<&Claim> {
        // A schedule has no times, and a node for Maelstrom may run in real time.
        if run.over != StopReason::Until || self.scenario.plan.schedule.is_some() || self.scenario.is_maelstrom() {
            return Vec::new();
        }

        let claims = self.scenario.expect.iter().map(|expectation| &expectation.claim);
        let goals = claims.filter(|claim| is_lasting_goal(claim) && !self.scenario.is_plot(claim));
        goals.filter(|claim| vigilance == Vigilance::Thorough || may_be_lost_later(claim, run)).collect()
    }

    /// Returns those of the goals that the nodes keep losing if the run goes on. There are none if the protocol's code then fails.
    pub(crate) fn livelocks_among(self, goals: &[&Claim], run: EndedRun<'_>, vigilance: Vigilance) -> Vec<Livelock> {
        // A fault that loses messages for ever would be a cause outside the protocol.
        if goals.is_empty() || run.judge.has_endless_loss() {
            return Vec::new();
        }

        let longer = LongerRuns::new(self.runner, &self.scenario.plan, self.seed, run.judge);
        let (until, events) = vigilance.limits(run);
        let mut found = first_losses(goals, run, &longer, until, events);
        let Some(latest) = found.iter().map(|livelock| livelock.lost_at).max() else { return found };

        // A correct protocol can lose its goal once, as when a lease ends. A livelock needs several periods to show.
        let Some(watched) = longer.without_chance(times(latest, WATCHED_LENGTH), events_to_go_on(events)) else {
            return Vec::new();
        };
        found.retain(|livelock| keeps_being_lost(&livelock.claim, run, &watched));
        found
    }
}

/// Returns whether a claim needs a state that must last.
pub(crate) fn is_lasting_goal(claim: &Claim) -> bool {
    matches!(claim, Claim::Eventually { .. } | Claim::Holds(Property::Convergence)) && can_be_lost(claim)
}

/// Returns the goals that are lost if the run goes on until this time, or until its long timers have fired.
fn first_losses(
    goals: &[&Claim],
    run: EndedRun<'_>,
    longer: &LongerRuns<'_>,
    mut until: SimTime,
    most_events: u32,
) -> Vec<Livelock> {
    let mut found = Vec::new();
    for _ in 0..=MOST_WAITS {
        let Some(continued) = longer.without_chance(until, most_events) else { break };
        for claim in goals {
            if let Some(&lost_at) = losses_after(&continued.judge, claim, run.end).first() {
                found.push(Livelock { claim: (*claim).clone(), lost_at });
            }
        }

        match continued.judge.details().old_wait {
            Some(due) if found.is_empty() && continued.over == StopReason::Until => until = times(due, 2),
            _ => break,
        }
    }
    found
}

/// Returns whether the nodes lose a goal again and again in a longer run, up to its end.
fn keeps_being_lost(claim: &Claim, run: EndedRun<'_>, watched: &CheckedRun) -> bool {
    let losses = losses_after(&watched.judge, claim, run.end);
    let periods = losses.array_windows().map(|[earlier, later]| later.since(*earlier));
    let (Some(period), Some(last)) = (periods.max(), losses.last()) else { return false };

    // If the next loss is long overdue, the nodes have settled after all.
    is_lost_again(claim, run, watched) && watched.end.since(*last).0 / 2 <= period.0
}

/// Returns whether a run gives a reason to doubt that a goal stays true after its end.
fn may_be_lost_later(claim: &Claim, run: EndedRun<'_>) -> bool {
    // The run shows nothing about the effect of a timer that has been set for most of its time.
    let details = run.judge.details();
    if details.old_wait.is_some() {
        return true;
    }

    match claim {
        Claim::Eventually { that, .. } => {
            let first_half = Some(SimSpan(run.end.0 / 2));
            let early = Claim::Eventually { that: that.clone(), after: None, within: first_half };
            let is_settled = run.judge.losses_of_goal(claim).is_empty() && run.judge.verdict(&early, run.end).holds;
            !is_settled || !details.pending_repairs.is_empty()
        }
        // Each write makes the replicas differ once, so only further losses are a sign.
        _ => losses_after(run.judge, claim, last_disturbance(run.judge)).len() > 1,
    }
}

pub(crate) fn losses_after(judge: &Judge, claim: &Claim, time: SimTime) -> Vec<SimTime> {
    judge.losses_of_goal(claim).into_iter().filter(|loss| *loss > time).collect()
}

/// Returns the time of the last request, fault or end of a fault.
fn last_disturbance(judge: &Judge) -> SimTime {
    let requests = judge.history().operations().map(|call| call.invoked);
    let faults = judge.history().faults().iter().map(|fault| fault.until.unwrap_or(fault.from));
    requests.chain(faults).map(|moment| moment.time).max().unwrap_or(SimTime::ZERO)
}

fn times(time: SimTime, factor: u64) -> SimTime {
    SimTime(time.0.saturating_mul(factor))
}
