//! Decides whether a run has only ended too early.
//!
//! A claim about progress, or about the final state, is false while the messages that it needs are still in flight. That is no mistake of
//! the protocol. So the same run goes on without new faults and requests. If the claim is then true, the first run says nothing about it,
//! and it is not judged. A protocol that is stuck, or retries for ever, stays broken.
//!
//! Tests and marks do not use this: their end is a deadline.

use super::{EndedRun, Purpose, RunFailure};
use pessimist_check::{Claim, Judge, Miss, Ruling, TooShort, miss, run_details, run_details_mut};
use pessimist_kernel::{Plan, StopReason, running_on};
use pessimist_node::SimTime;
use pessimist_scenario::{CheckedRun, Runner, Scenario, is_maelstrom, is_plot, is_regression_test};

/// The lengths that are tried, as multiples of the run's. Our choice: the last one is for timeouts that are much longer than the run.
const LENGTHS: [u64; 3] = [2, 10, 1000];

/// A longer run has at most this multiple of the run's events, and this many more. Our choice: heartbeats never end.
const EVENTS_FACTOR: u32 = 4;
const FURTHER_EVENTS: u32 = 20_000;

/// One seed of a scenario, which can be run again.
#[derive(Clone, Copy)]
pub struct Repeatable<'a> {
    pub scenario: &'a Scenario,
    pub runner: &'a dyn Runner,
    pub seed: u64,
}

impl Repeatable<'_> {
    /// Tells the judge of an ended run which expectations it has missed only because it was too short. They then count as not judged.
    pub fn excuse_early_end(self, judge: &mut Judge, over: StopReason, end: SimTime) {
        let claims = self.scenario.expect.iter().map(|expectation| &expectation.claim);
        let expected = claims.filter(|claim| !is_only_plot(self.scenario, claim));
        let found = self.met_later(expected, EndedRun { judge, over, end });
        run_details_mut(judge).too_short = found;
    }

    /// Returns a longer time after which a failure that the scenario is meant to show has gone, if there is one.
    pub fn end_of_planned_failure(self, run: EndedRun<'_>) -> Option<SimTime> {
        let opposite = |claim: &Claim| match claim {
            Claim::Violated(property) => Some(Claim::Holds(*property)),
            Claim::Not(claim) => Some((**claim).clone()),
            _ => None,
        };
        let wishes: Vec<Claim> = self.scenario.expect.iter().filter_map(|it| opposite(&it.claim)).collect();
        self.met_later(wishes.iter(), run).iter().map(|found| found.until).max()
    }

    /// Returns whether the run meets the claims that it was too short for if only its end is later, and its faults and requests go on.
    pub fn needs_only_time(self, judge: &Judge, until: SimTime) -> bool {
        let longer = self.runner.replanned(Plan { until, ..self.scenario.plan.clone() }).judge(self.seed);
        longer.is_ok_and(|longer| run_details(judge).too_short.iter().all(|found| holds(&longer, &found.claim)))
    }

    /// Returns whether a run misses a claim only because it has ended too early.
    pub(crate) fn is_too_short_for(self, claim: &Claim, run: EndedRun<'_>) -> bool {
        !self.met_later([claim].into_iter(), run).is_empty()
    }

    fn met_later<'c>(self, claims: impl Iterator<Item = &'c Claim>, run: EndedRun<'_>) -> Vec<TooShort> {
        // A regression test has a calm end already, and a node for Maelstrom may run in real time.
        if run.over != StopReason::Until || is_regression_test(self.scenario) || is_maelstrom(self.scenario) {
            return Vec::new();
        }

        let mut waiting: Vec<&Claim> = claims.filter(|claim| may_come_true(claim, run)).collect();
        let mut found = Vec::new();

        for factor in LENGTHS {
            let Some(longer) = (!waiting.is_empty()).then(|| self.run_on(run, factor)).flatten() else { break };

            for claim in waiting.extract_if(.., |claim| holds(&longer, claim)) {
                found.push(TooShort::new(claim.clone(), &longer.judge, rounded_up(longer.end)));
            }
            if longer.over != StopReason::Until {
                break;
            }
        }
        found
    }

    fn run_on(self, run: EndedRun<'_>, factor: u64) -> Option<CheckedRun> {
        let plan = &self.scenario.plan;
        let events = run.judge.history().now().event.0;
        let max_events = events.saturating_mul(EVENTS_FACTOR).saturating_add(FURTHER_EVENTS).min(plan.max_events);

        let longer = Plan { max_events, ..running_on(plan, SimTime(run.end.0.saturating_mul(factor))) };
        self.runner.replanned(longer).judge(self.seed).ok()
    }
}

/// Returns whether a claim only describes the planned course of a lesson. A named property is reported even if it is part of the plot.
fn is_only_plot(scenario: &Scenario, claim: &Claim) -> bool {
    is_plot(scenario, claim) && !matches!(claim, Claim::Holds(_))
}

/// Returns whether a claim is false of a run, and waits for something that more time could bring.
fn may_come_true(claim: &Claim, run: EndedRun<'_>) -> bool {
    let is_about_progress = match claim {
        Claim::Holds(_) => !Purpose::Unfinished.checks(claim),
        Claim::Eventually { .. } | Claim::Ok(_) | Claim::Got(..) | Claim::Durable(_) => true,
        _ => false,
    };

    is_about_progress
        && run.judge.ruling(claim, run.end).0 == Ruling::Broken
        && !matches!(miss(run.judge, claim, run.end), Some(Miss::Late(_) | Miss::Failed | Miss::OtherValue))
}

fn holds(run: &CheckedRun, claim: &Claim) -> bool {
    run.judge.verdict(claim, run.end).holds
}

/// Rounds a time up to one that is easy to type, with two digits and then zeros.
fn rounded_up(time: SimTime) -> SimTime {
    let unit = 10u64.pow(time.0.max(1).ilog10().saturating_sub(1));
    SimTime(time.0.div_ceil(unit).saturating_mul(unit))
}

/// Returns the time that a run needs, if it was too short for an expectation.
pub fn needed_end(judge: &Judge) -> Option<SimTime> {
    run_details(judge).too_short.iter().map(|found| found.until).max()
}

/// Returns whether a run was too short for a claim.
pub fn is_excused(judge: &Judge, claim: &Claim) -> bool {
    run_details(judge).too_short.iter().any(|found| found.claim == *claim)
}

/// Returns whether a run misses expectations, but only those for which it was too short.
pub fn is_only_too_short(scenario: &Scenario, judge: &Judge, end: SimTime) -> bool {
    let mut is_excused = |index: usize| is_excused(judge, &scenario.expect[index].claim);

    matches!(Purpose::Run.failure_so_far(scenario, judge, end), Some(RunFailure::Missed(_)))
        && Purpose::Sweep.failure_unless(scenario, judge, end, &mut is_excused).is_none()
}
