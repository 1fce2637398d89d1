//! Decides whether a run has failed, and how. Commands that report on runs ask for the outcome (`outcome.rs`). Hunts, tests and the
//! search for a shorter run ask with their [`Purpose`]. Searches and proofs judge states instead. Each command
//! ends with a [`Scorecard`].

mod checked;
mod cut_off;
mod grounds;
mod lines;
mod livelock;
mod needs;
mod outcome;
mod scorecard;
mod too_short;

pub(crate) use checked::guarantees;
pub use checked::{broken_guarantees, has_checked_nothing, has_nothing_to_check, without_expectations};
pub use cut_off::{CutOff, cut_off};
pub use grounds::{Grounds, leader_note, missed_plot, test_notes, waiting_faults};
pub(crate) use grounds::{doubt_notes, unmet_guards};
pub(crate) use lines::{STARVING, STOPPED, TOO_SHORT, UNDECIDED};
pub use lines::{Unjudged, unjudged};
pub use livelock::Vigilance;
pub(crate) use livelock::{is_lasting_goal, losses_after};
pub use needs::Needs;
pub use outcome::{NoVerdict, RunOutcome, outcome_of, shown_claims};
pub use scorecard::{Conclusion, Scorecard};
pub use too_short::{NamedClaim, Repeatable, needed_end};

use grounds::unelected;
use pessimist_check::{Claim, Judge, Miss, Property, Ruling, State, UnelectedLeader, Violation, definition_of};
use pessimist_kernel::StopReason;
use pessimist_node::SimTime;
use pessimist_scenario::{CheckedRun, Failure, RecordedRun, Scenario};

/// The way in which a run has failed. If several apply, the first of this list counts.
#[derive(Clone, Debug)]
pub enum RunFailure {
    /// The run was stopped, because it might never end.
    Endless,
    /// A property that must hold was violated during the run, or the end breaks a guarantee in a scenario without expectations.
    Broken(Box<Violation>),
    /// The expectation with this index is false, or the judge cannot decide it.
    Missed(usize),
    /// The expectation with this index had nothing to judge.
    Unjudged(usize),
    /// A node leads without a majority.
    Unelected(UnelectedLeader),
}

/// The reason for a run. It decides which failures count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// A single run must meet every expectation outside its plot.
    Run,
    /// One of many seeds may have nothing to judge. [`Grounds`] notices if none has anything.
    Sweep,
    /// Like `Run`, but a leader also needs a majority.
    Test,
    /// Like `Sweep`, but a leader also needs a majority.
    TestSweep,
    /// A run with other faults and a calm end. Safety and liveness must hold, but no deadline and no count.
    Hunt,
    /// A run that was cut short, for which only safety must hold.
    Unfinished,
}

/// A run that has ended without a panic, whether or not it was recorded.
#[derive(Clone, Copy)]
pub struct EndedRun<'a> {
    pub judge: &'a Judge,
    pub over: StopReason,
    pub end: SimTime,
}

impl Purpose {
    /// Returns the failure of a run, or `None` if it passes.
    pub fn failure<'a>(self, scenario: &Scenario, run: impl Into<EndedRun<'a>>) -> Option<RunFailure> {
        let run = run.into();
        if is_endless(run.over) {
            Some(RunFailure::Endless)
        } else {
            self.failure_so_far(scenario, run.judge, run.end)
        }
    }

    /// Returns whether a run has a [failure](Self::failure), or no result at all, as after a panic.
    pub fn fails(self, scenario: &Scenario, result: &Result<CheckedRun, Failure>) -> bool {
        !result.as_ref().is_ok_and(|run| self.failure(scenario, run).is_none())
    }

    /// Returns the failure that a run has if it ends at this time.
    pub fn failure_so_far(self, scenario: &Scenario, judge: &Judge, end: SimTime) -> Option<RunFailure> {
        self.failure_unless(scenario, judge, end, &mut |_| false)
    }

    /// Like [`Self::failure_so_far`], but skips each missed claim for which `is_excused` returns true.
    pub(crate) fn failure_unless(
        self,
        scenario: &Scenario,
        judge: &Judge,
        end: SimTime,
        is_excused: &mut dyn FnMut(&Claim) -> bool,
    ) -> Option<RunFailure> {
        if let Some(violation) = first_violation(scenario, judge) {
            return Some(RunFailure::Broken(Box::new(violation.clone())));
        }

        for violation in guarantees(scenario, judge).into_iter().filter_map(|it| self.violation(it, judge)) {
            if !is_excused(&Claim::Holds(violation.promise)) {
                return Some(RunFailure::Broken(Box::new(violation)));
            }
        }

        let (mut undecided, mut unjudged) = (None, None);
        for (index, expectation) in scenario.expect.iter().enumerate() {
            if scenario.is_plot(&expectation.claim) {
                continue;
            }
            match self.ruling(&expectation.claim, judge, end) {
                Ruling::Held => {}
                Ruling::NothingToJudge => unjudged = unjudged.or(Some(index)),
                _ if is_excused(&expectation.claim) => {}
                Ruling::Undecided => undecided = undecided.or(Some(index)),
                Ruling::Broken => return Some(RunFailure::Missed(index)),
            }
        }
        if let Some(index) = undecided {
            return Some(RunFailure::Missed(index));
        }

        match (self, unjudged) {
            (Purpose::Run | Purpose::Test, Some(index)) => Some(RunFailure::Unjudged(index)),
            (Purpose::Test | Purpose::TestSweep, _) => unelected(scenario, judge).map(RunFailure::Unelected),
            _ => None,
        }
    }

    /// Returns the violation of a property, if a run with this purpose checks it.
    fn violation(self, property: Property, judge: &Judge) -> Option<Violation> {
        self.checks(&Claim::Holds(property)).then(|| judge.violation(property))?
    }

    /// Returns whether a run with this purpose checks a claim. A command must name the claims that it does not check.
    pub fn checks(self, claim: &Claim) -> bool {
        match (self, claim) {
            (Purpose::Run | Purpose::Sweep | Purpose::Test | Purpose::TestSweep, _) | (_, Claim::Always(_)) => true,
            (Purpose::Hunt, Claim::Holds(_)) => true,
            // A client may give up, so an operation need not succeed.
            (Purpose::Hunt, Claim::Eventually { that, .. }) => {
                !matches!(that, State::Ok(_) | State::Applied(_) | State::AllHave(_))
            }
            (Purpose::Unfinished, Claim::Holds(property)) => {
                !property.is_liveness() && !definition_of(*property).needs_the_end
            }
            (Purpose::Hunt | Purpose::Unfinished, _) => false,
        }
    }

    pub(crate) fn ruling(self, claim: &Claim, judge: &Judge, end: SimTime) -> Ruling {
        if !self.checks(claim) {
            return Ruling::NothingToJudge;
        }
        if !matches!(self, Purpose::Hunt | Purpose::Unfinished) {
            return judge.ruling(claim, end).0;
        }

        // An added fault or an early end can prevent the moment for which a claim waits. Only a violation is the protocol's mistake.
        match judge.miss(claim, end) {
            None | Some(Miss::Late(_)) => Ruling::Held,
            Some(Miss::Violated(..) | Miss::False(_) | Miss::NotReached(_)) => Ruling::Broken,
            Some(_) if judge.has_failed_function(claim) => Ruling::Broken,
            Some(_) => Ruling::NothingToJudge,
        }
    }
}

impl RunFailure {
    /// Returns the violated property, also one that is judged only at the end of a run.
    pub fn violation(&self, scenario: &Scenario, judge: &Judge) -> Option<Violation> {
        match self {
            RunFailure::Broken(violation) => Some((**violation).clone()),
            RunFailure::Missed(index) => match scenario.expect[*index].claim {
                Claim::Holds(property) => judge.violation(property),
                _ => None,
            },
            _ => None,
        }
    }
}

impl<'a> From<&'a CheckedRun> for EndedRun<'a> {
    fn from(run: &'a CheckedRun) -> Self {
        EndedRun { judge: &run.judge, over: run.over, end: run.end }
    }
}

impl<'a> From<&'a RecordedRun> for EndedRun<'a> {
    fn from(run: &'a RecordedRun) -> Self {
        EndedRun { judge: &run.judge, over: run.session.over(), end: run.session.end() }
    }
}

/// Returns whether a run was stopped because it might never end.
pub fn is_endless(over: StopReason) -> bool {
    matches!(over, StopReason::Events | StopReason::Standstill)
}

/// Returns the violations that were detected during the run and make it a failure: those of promises that the
/// scenario expects to hold. If the scenario expects nothing, [`Judge::is_required_by_default`] decides.
pub fn unexpected<'a>(scenario: &'a Scenario, judge: &'a Judge) -> impl Iterator<Item = &'a Violation> {
    judge.violations().filter(move |violation| {
        let held = |claim: &Claim| matches!(claim, Claim::Holds(named) if named.parts().contains(&violation.promise));
        let expected = scenario
            .expect
            .iter()
            .any(|expectation| held(&expectation.claim) && !scenario.is_plot(&expectation.claim));
        expected || (scenario.expect.is_empty() && judge.is_required_by_default(violation.promise))
    })
}

/// Returns the earliest [`unexpected`] violation. From then on a run fails for every purpose, whatever happens later.
pub fn first_violation<'a>(scenario: &'a Scenario, judge: &'a Judge) -> Option<&'a Violation> {
    unexpected(scenario, judge).min_by_key(|violation| violation.event)
}
