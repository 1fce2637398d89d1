//! Finishes the judgement of a run. `run`, `sweep`, `compare`, `diff`, `shrink`, the debugger and the page all call
//! [`Repeatable::finish`], so a run has the same outcome in each of them.
//!
//! A sweep lets a run go on only for its required claims, because the plot cannot change the outcome, and each longer run costs time.

use super::too_short::{NamedClaim, Repeatable, has_had_time};
use super::{EndedRun, Purpose, RunFailure, Scorecard, Vigilance, guarantees, has_checked_nothing, is_endless};
use pessimist_check::{Claim, Judge, Later, Ruling, TooShort};
use pessimist_kernel::StopReason;
use pessimist_node::SimTime;
use pessimist_scenario::{CheckedRun, Expectation, RecordedRun, Scenario, expected_failure};

/// The result of a run as a whole.
#[derive(Clone, Debug)]
pub enum RunOutcome {
    /// It meets every expectation outside its plot.
    Held,
    Broken(RunFailure),
    NotJudged(NoVerdict),
}

/// The reason why a run is neither held nor broken.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoVerdict {
    /// It was stopped, because it might never end.
    Stopped,
    /// It has ended before a claim could be met. The index is one of the judge's list `too_short`, and the longer run has had this result.
    TooShort(usize, Later),
    /// The expectation with this index had nothing to judge.
    NothingToJudge(usize),
    /// The scenario requires nothing, and the run has given no other check anything to judge.
    NothingChecked,
}

impl RunOutcome {
    /// Returns the scorecard of a command that judges only this run.
    pub fn scorecard<'a>(&self, scenario: &Scenario, run: impl Into<EndedRun<'a>>) -> Scorecard {
        match self {
            // The claim is false, or else the judge cannot decide it, as for a condition with a mistake.
            RunOutcome::Broken(RunFailure::Missed(index)) => {
                let (Expectation { text, claim, .. }, run) = (&scenario.expect[*index], run.into());
                Scorecard::from_ruling(text, run.judge.ruling(claim, run.end).0)
            }
            RunOutcome::Held => Scorecard::from_ruling("the run", Ruling::Held),
            RunOutcome::Broken(_) => Scorecard::from_ruling("the run", Ruling::Broken),
            RunOutcome::NotJudged(NoVerdict::NothingChecked) => Scorecard::default(),
            RunOutcome::NotJudged(NoVerdict::NothingToJudge(index)) => {
                Scorecard::from_ruling(&scenario.expect[*index].text, Ruling::NothingToJudge)
            }
            RunOutcome::NotJudged(_) => Scorecard::from_ruling("the run", Ruling::Undecided),
        }
    }
}

/// An [`EndedRun`] whose judge can still learn what a longer run shows.
pub struct UnfinishedRun<'a> {
    judge: &'a mut Judge,
    over: StopReason,
    end: SimTime,
}

impl Repeatable<'_> {
    /// Returns the outcome of a run that has ended. If the run was too short for an expectation, or has met it only by chance, its
    /// judge learns that. So all later rulings agree with the outcome.
    ///
    /// `shown` are further claims whose rulings the caller shows, such as [`shown_claims`]. They do not change the outcome.
    pub fn finish<'r>(
        self,
        run: impl Into<UnfinishedRun<'r>>,
        shown: &[NamedClaim],
        vigilance: Vigilance,
    ) -> RunOutcome {
        let UnfinishedRun { judge, over, end } = run.into();

        let livelocks = self.livelocks(EndedRun { judge, over, end }, vigilance);
        judge.hindsight_mut().livelocks.extend(livelocks);

        // Longer runs cost several times the run, which is too much for a mere note that a long run makes very unlikely.
        let shown: Vec<&NamedClaim> = shown.iter().filter(|(claim, _)| !has_had_time(claim, judge)).collect();

        // Most runs of a sweep hold, and then nothing is left to do.
        let at_end = outcome_of(self.scenario, EndedRun { judge, over, end });
        if shown.is_empty() && matches!(at_end, RunOutcome::Held) {
            return at_end;
        }

        let expected = self.scenario.expect.iter().filter(|it| !self.scenario.is_plot(&it.claim));
        let expected = expected.map(|it| (it.claim.clone(), it.text.clone()));
        let guaranteed = guarantees(self.scenario, judge).into_iter().map(|it| (Claim::Holds(it), it.to_string()));
        let mut claims: Vec<NamedClaim> = Vec::new();
        for named in expected.chain(guaranteed).chain(shown.into_iter().cloned()) {
            if claims.iter().all(|(claim, _)| *claim != named.0) {
                claims.push(named);
            }
        }

        let sequel = self.sequel(&claims, EndedRun { judge, over, end });
        let hindsight = judge.hindsight_mut();
        (hindsight.too_short, hindsight.later_notes) = (sequel.too_short, sequel.notes);
        outcome_of(self.scenario, EndedRun { judge, over, end })
    }

    /// Like [`Repeatable::finish`], for a run that a story or a screen shows. Does nothing if the protocol's code has failed.
    pub fn finish_shown(self, run: &mut RecordedRun) {
        if run.session.panic().is_none() {
            self.finish(run, &shown_claims(self.scenario), Vigilance::Thorough);
        }
    }
}

/// Returns the outcome of a run that is [finished](Repeatable::finish), or that cannot go on, such as a stored one.
pub fn outcome_of<'a>(scenario: &Scenario, run: impl Into<EndedRun<'a>>) -> RunOutcome {
    let EndedRun { judge, over, end } = run.into();
    if is_endless(over) {
        let failure = Purpose::Unfinished.failure_so_far(scenario, judge, end);
        return failure.map_or(RunOutcome::NotJudged(NoVerdict::Stopped), RunOutcome::Broken);
    }

    // An expected failure has happened by the end of the run, even if a longer run is without it.
    let hindsight = judge.hindsight();
    let is_too_short = |claim: &Claim| hindsight.too_short_for(claim).is_some();
    let mut is_excused = |claim: &Claim| is_too_short(claim) || opposite(claim).is_some_and(|it| is_too_short(&it));
    let failure = Purpose::Run.failure_unless(scenario, judge, end, &mut is_excused);

    let too_short = hindsight.too_short.iter().enumerate().filter(|(_, found)| leaves_open(scenario, judge, found));
    let too_short = too_short.map(|(index, found)| (index, found.later));
    match (failure, too_short.max_by_key(|(_, later)| *later)) {
        (None | Some(RunFailure::Unjudged(_)), Some((index, later))) => {
            RunOutcome::NotJudged(NoVerdict::TooShort(index, later))
        }
        (Some(RunFailure::Unjudged(index)), None) => RunOutcome::NotJudged(NoVerdict::NothingToJudge(index)),
        (Some(failure), _) => RunOutcome::Broken(failure),
        (None, None) if has_checked_nothing(scenario, EndedRun { judge, over, end }) => {
            RunOutcome::NotJudged(NoVerdict::NothingChecked)
        }
        (None, None) => RunOutcome::Held,
    }
}

/// Returns whether a run has no verdict because it was too short for this claim.
fn leaves_open(scenario: &Scenario, judge: &Judge, found: &TooShort) -> bool {
    match found.claim {
        // A box does not say by when its guarantees are met, so it is enough that the longer run meets them.
        Claim::Holds(property) if guarantees(scenario, judge).contains(&property) => found.later != Later::Met,
        _ => scenario.expect.iter().any(|it| it.claim == found.claim) && !scenario.is_plot(&found.claim),
    }
}

/// Returns the claims that a run may miss without failing, but whose failure a story reports: the properties of the plot, and those
/// that the scenario expects to be broken.
pub fn shown_claims(scenario: &Scenario) -> Vec<NamedClaim> {
    let shown = |Expectation { claim, text, .. }: &Expectation| {
        let wish = match claim {
            Claim::Holds(_) => scenario.is_plot(claim).then(|| claim.clone()),
            // The text of a lesson is about a failure that stays.
            _ if scenario.lesson().is_some() => opposite(claim),
            _ if scenario.is_only_plot(claim) => None,
            _ if scenario.is_plot(claim) || scenario.is_changed() => expected_failure(claim),
            // The file of a find expects its failure at its own end, which may be the deadline of a test.
            _ => None,
        };
        Some((wish?, text.clone()))
    };
    scenario.expect.iter().filter_map(shown).collect()
}

/// If a claim says that another one is false, returns that one.
fn opposite(claim: &Claim) -> Option<Claim> {
    match claim {
        Claim::Not(inner) => Some((**inner).clone()),
        _ => expected_failure(claim),
    }
}

impl<'a> From<&'a mut CheckedRun> for UnfinishedRun<'a> {
    fn from(run: &'a mut CheckedRun) -> Self {
        UnfinishedRun { judge: &mut run.judge, over: run.over, end: run.end }
    }
}

impl<'a> From<&'a mut RecordedRun> for UnfinishedRun<'a> {
    fn from(run: &'a mut RecordedRun) -> Self {
        UnfinishedRun { judge: &mut run.judge, over: run.session.over(), end: run.session.end() }
    }
}
