//! Decides whether a run has only ended too early.
//!
//! A claim about progress, or about the final state, is false while the messages that it needs are still in flight. That is no mistake of
//! the protocol. So the same run goes on without new faults and requests. If the claim then becomes true and stays true, the first run says
//! nothing about it, and it is not judged. A protocol that is stuck, retries for ever, or keeps losing its goal stays broken.
//!
//! Tests and marks do not use this: their end is a deadline.

use super::{EndedRun, Purpose};
use pessimist_check::{Claim, Judge, Later, Miss, Ruling, State, TooShort, can_be_lost};
use pessimist_kernel::{Plan, StopReason, Trigger};
use pessimist_node::{SimSpan, SimTime};
use pessimist_scenario::{CheckedRun, Expectation, LongerRuns, Runner, Scenario};

/// Minimum length of a run that shows that a goal stays true, as a multiple of the original run's length. Our choice.
pub(super) const WATCHED_LENGTH: u64 = 10;

/// Number of events after a violation and after the last fault that show that the violation stays. Our choice: more than the longer runs
/// of nearly every lesson have.
const SETTLING_EVENTS: u32 = 100_000;

/// One seed of a scenario, which can be run again.
#[derive(Clone, Copy)]
pub struct Repeatable<'a> {
    pub scenario: &'a Scenario,
    pub runner: &'a dyn Runner,
    pub seed: u64,
}

/// A claim, and the words that name it in a verdict.
pub type NamedClaim = (Claim, String);

/// The findings of the longer runs about the claims that a run has missed.
#[derive(Default)]
pub(super) struct Sequel {
    pub too_short: Vec<TooShort>,
    /// Sentences about the claims that stay broken.
    pub notes: Vec<String>,
}

impl Repeatable<'_> {
    /// Lets a run go on if it has missed one of these claims for lack of progress.
    pub(super) fn sequel(self, claims: &[NamedClaim], run: EndedRun<'_>) -> Sequel {
        let mut sequel = Sequel::default();
        let Some(longer) = self.longer_runs(run) else { return sequel };

        for (claim, name) in claims {
            if let Some(until) = self.end_for_postponed(claim, run) {
                sequel.too_short.push(TooShort::new(claim.clone(), name.clone(), Later::Postponed, run.judge, until));
                continue;
            }
            if !may_come_true(claim, run) {
                continue;
            }

            let too_short = |later, longer: &CheckedRun, until| {
                TooShort::new(claim.clone(), name.clone(), later, &longer.judge, rounded_up(until))
            };

            if let Some(met) = first_met(claim, run, &longer) {
                if self.is_planned_under_load(claim, met.end) {
                    continue;
                }
                let later = if self.may_starve(claim, run, met.end) { Later::Starving } else { Later::Met };
                sequel.too_short.push(too_short(later, met, met.end));
            } else if let Some(longest) = longer.iter().last() {
                if is_lost_again(claim, run, longest) {
                    let note = format!(
                        "if the run goes on, the nodes keep reaching and losing the goal of {name}: that is a livelock"
                    );
                    sequel.notes.extend(matches!(claim, Claim::Eventually { .. }).then_some(note));
                } else if let Some(due) = longest.judge.details().old_wait {
                    // After the wait, the nodes get as much time as the run has had.
                    sequel.too_short.push(too_short(Later::Open, longest, SimTime(due.0.saturating_add(run.end.0))));
                } else {
                    sequel.notes.extend(other_violation(claim, run, longest));
                    sequel.notes.extend(self.limit_note(claim, longest).filter(|note| !sequel.notes.contains(note)));
                }
            }
        }
        sequel
    }

    /// If the moment or the deadline of a required claim comes only after the end of a run, returns a later end that includes it.
    ///
    /// The fault or the request that the claim names must still happen, so here the run goes on as its scenario says.
    fn end_for_postponed(self, claim: &Claim, run: EndedRun<'_>) -> Option<SimTime> {
        let miss_in = |judge: &Judge, end: SimTime| judge.miss(claim, end);
        let times = |factor: u64| rounded_up(SimTime(run.end.0.saturating_mul(factor)));

        match self.is_required(claim).then(|| miss_in(run.judge, run.end))?? {
            Miss::Postponed => Some(times(2)),
            Miss::NeverHappened if run.judge.ruling(claim, run.end).0 == Ruling::Broken => {
                let happens = |longer: CheckedRun| miss_in(&longer.judge, longer.end) != Some(Miss::NeverHappened);
                [2, WATCHED_LENGTH].map(times).into_iter().find(|end| self.with_later_end(*end).is_some_and(happens))
            }
            _ => None,
        }
    }

    fn is_required(self, claim: &Claim) -> bool {
        self.scenario.expect.iter().any(|it| it.claim == *claim) && !self.scenario.is_plot(claim)
    }

    /// Returns the result of a missed claim in a longer run; `None` if the claim stays broken.
    pub(crate) fn later_result(self, claim: &Claim, run: EndedRun<'_>) -> Option<Later> {
        let sequel = self.sequel(&[(claim.clone(), String::new())], run);
        sequel.too_short.first().map(|found| found.later)
    }

    /// Returns whether the run meets the claims that it was too short for if only its end is later, and its faults and requests go on.
    pub fn needs_only_time(self, judge: &Judge, until: SimTime) -> bool {
        let claims = || judge.hindsight().too_short.iter().map(|found| &found.claim);
        self.with_later_end(until).is_some_and(|longer| claims().all(|claim| holds(&longer, claim)))
    }

    /// Returns `None` if the run cannot go on.
    fn longer_runs(&self, run: EndedRun<'_>) -> Option<LongerRuns<'_>> {
        // A regression test has a calm end already, and a node for Maelstrom may run in real time.
        let can_go_on =
            run.over == StopReason::Until && !self.scenario.is_regression_test() && !self.scenario.is_maelstrom();
        can_go_on.then(|| LongerRuns::new(self.runner, &self.scenario.plan, self.seed, run.judge))
    }

    pub fn with_later_end(self, until: SimTime) -> Option<CheckedRun> {
        self.runner.replanned(Plan { until, ..self.scenario.plan.clone() }).judge(self.seed).ok()
    }

    /// Returns whether the scenario expects a goal to be missed, and the goal is still missed at a later end if the requests go on. An
    /// overload ends when they stop, but it is the point of such a scenario.
    fn is_planned_under_load(self, claim: &Claim, until: SimTime) -> bool {
        let expects_failure = |it: &Expectation| matches!(&it.claim, Claim::Not(inner) if **inner == *claim);
        self.scenario.expect.iter().any(expects_failure)
            && !self.with_later_end(until).is_some_and(|longer| holds(&longer, claim))
    }

    /// Says how far the run has gone on for a required claim, if the nodes were still at work then. They may only be very slow.
    fn limit_note(self, claim: &Claim, longest: &CheckedRun) -> Option<String> {
        let note = || {
            format!(
                "more time does not help: the run was tried until {} s, where it has too many events",
                longest.end
            )
        };
        (self.is_required(claim) && longest.over == StopReason::Events).then(note)
    }

    /// Returns whether a call, which ends by the time `met` if no new requests come, still waits much later if they do come.
    fn may_starve(self, claim: &Claim, run: EndedRun<'_>, met: SimTime) -> bool {
        let Some(label) = awaited_call(claim).filter(|_| has_load_at(self.scenario, run.end)) else { return false };

        // Only the calls of the original run count: under load, some call is open at every end.
        let is_open = |longer: CheckedRun| {
            longer.judge.history().labelled(label).any(|call| call.invoked.time <= run.end && call.ended.is_none())
        };
        self.with_later_end(SimTime(met.0.saturating_mul(2))).is_some_and(is_open)
    }
}

/// Returns whether a claim is false of a run, and waits for something that more time could bring.
fn may_come_true(claim: &Claim, run: EndedRun<'_>) -> bool {
    let is_about_progress = match claim {
        // A violation that the judge has reported when it happened is final, as that of an effect that happens twice.
        Claim::Holds(property) => {
            !Purpose::Unfinished.checks(claim) && run.judge.violations().all(|it| it.promise != *property)
        }
        Claim::Eventually { .. } | Claim::Ok(_) | Claim::Got(..) | Claim::Durable(_) => true,
        _ => false,
    };

    is_about_progress
        && run.judge.ruling(claim, run.end).0 == Ruling::Broken
        && !matches!(
            run.judge.miss(claim, run.end),
            Some(Miss::Late(_) | Miss::Failed | Miss::OtherValue | Miss::Livelock)
        )
}

/// Returns whether a property has stayed broken through a long calm part of the run itself, and nothing overdue may still repair it.
pub(super) fn has_had_time(claim: &Claim, judge: &Judge) -> bool {
    let Claim::Holds(property) = claim else { return false };
    let Some(calm_from) = judge.history().now().event.0.checked_sub(SETTLING_EVENTS) else { return false };

    let details = judge.details();
    if details.old_wait.is_some() || !details.pending_repairs.is_empty() {
        return false;
    }

    let Some(violation) = judge.violation(*property) else { return false };
    let faults = judge.history().faults().iter().map(|fault| fault.until.unwrap_or(fault.from).event);
    faults.chain(violation.culprits).chain([violation.event]).all(|event| event.0 <= calm_from)
}

/// Returns whether a scenario has requests that still repeat at this time.
pub(super) fn has_load_at(scenario: &Scenario, time: SimTime) -> bool {
    scenario.workload_rules().any(|rule| match rule.trigger {
        Trigger::Every { until, times, .. } | Trigger::Loop { until, times, .. } => {
            until >= time && times == u32::MAX
        }
        _ => false,
    })
}

/// Returns the label of the call whose answer a claim waits for.
fn awaited_call(claim: &Claim) -> Option<&str> {
    match claim {
        Claim::Ok(label) | Claim::Got(label, _) => Some(label),
        Claim::Eventually { that: State::Ok(label) | State::Done(label), .. } => Some(label),
        _ => None,
    }
}

/// Returns the shortest of the longer runs from whose end on a claim is true.
fn first_met<'a>(claim: &Claim, run: EndedRun<'_>, longer: &'a LongerRuns<'_>) -> Option<&'a CheckedRun> {
    let proof = longer.iter().find(|longer| holds(longer, claim) && stays(claim, run, longer))?;

    let last_loss = proof.judge.losses_of_goal(claim).pop().unwrap_or(SimTime::ZERO);
    longer.iter().find(|longer| longer.end >= last_loss && holds(longer, claim))
}

/// Returns whether a longer run shows that a claim which is true at its end stays true.
fn stays(claim: &Claim, run: EndedRun<'_>, longer: &CheckedRun) -> bool {
    if !can_be_lost(claim) {
        return true;
    }

    let is_long_enough = longer.over != StopReason::Until || longer.end.0 / WATCHED_LENGTH >= run.end.0;
    is_long_enough && !is_lost_again(claim, run, longer)
}

/// Returns whether the nodes still lose the goal of a claim in the second half of the added time, and have not come to rest.
pub(super) fn is_lost_again(claim: &Claim, run: EndedRun<'_>, longer: &CheckedRun) -> bool {
    let halfway = SimTime(run.end.0.midpoint(longer.end.0));
    longer.over != StopReason::Quiet && longer.judge.losses_of_goal(claim).pop() > Some(halfway)
}

/// Describes the violation of a property in a longer run, if it is another one. The first was then only a matter of time.
fn other_violation(claim: &Claim, run: EndedRun<'_>, longer: &CheckedRun) -> Option<String> {
    let Claim::Holds(property) = claim else { return None };
    let (now, later) = (run.judge.violation(*property)?, longer.judge.violation(*property)?);

    (now.headline != later.headline)
        .then(|| format!("if the run goes on, {property} stays broken: {}", later.headline))
}

fn holds(run: &CheckedRun, claim: &Claim) -> bool {
    run.judge.verdict(claim, run.end).holds
}

/// Rounds a time up to one that is easy to type, with two digits and then zeros. Above a second, it has no fraction.
pub(super) fn rounded_up(time: SimTime) -> SimTime {
    let unit = 10u64.pow(time.0.max(1).ilog10().saturating_sub(1));
    let second = SimSpan::seconds(1).0;
    let unit = if time.0 > second { unit.max(second) } else { unit };
    SimTime(time.0.div_ceil(unit).saturating_mul(unit))
}

/// Returns the time that a run needs, if it was too short for a claim.
pub fn needed_end(judge: &Judge) -> Option<SimTime> {
    judge.hindsight().too_short.iter().map(|found| found.until).max()
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_check::Property;
    use pessimist_scenario::library;

    /// The writes are lost in a partition from 60 s to 103 s, after which the run has about 3,500 events a second.
    #[test]
    #[ignore = "slow"]
    fn a_violation_has_had_time_only_long_after_the_last_fault() {
        let name = "replication/github-2018";
        let has_had_time_until = |seconds: u64| {
            let mut scenario = Scenario::parse(name, library::find(name).unwrap(), None).unwrap();
            scenario.plan.until = SimTime(SimSpan::seconds(seconds).0);

            let runner = pessimist_registry::standard().prepare(&scenario).unwrap();
            let run = runner.judge(scenario.plan.seed).unwrap();
            has_had_time(&Claim::Holds(Property::AcksDurable), &run.judge)
        };

        assert_eq!([90, 110, 180].map(has_had_time_until), [false, false, true]);
    }
}
