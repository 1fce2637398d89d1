//! Checks that runs without a failure have tested something. A test fails if they have not, and other commands print a note.

use super::{Needs, Purpose};
use pessimist_check::{Claim, Judge, Measure, Miss, Property, Ruling, Skip, UnelectedLeader};
use pessimist_scenario::{CheckedRun, Expectation, Scenario, describe_skip};
use pessimist_trace::count_of;

/// The evidence that the runs of a scenario have given so far. It does not depend on their order.
#[derive(Debug)]
pub struct Grounds {
    purpose: Purpose,
    /// The text of each expectation.
    claims: Vec<String>,
    /// The indexes of the expectations that no run has judged, apart from what their conditions need.
    unjudged: Vec<usize>,
    needs: Needs,
    /// The indexes of the guards that no run has met.
    unmet: Vec<usize>,
    /// The indexes of the faults that were missing in every run; `None` before the first. A regression test needs none of its faults.
    missing: Option<Vec<usize>>,
    /// The [doubts](doubt_notes) that every run has left; `None` before the first.
    doubts: Option<Vec<String>>,
}

impl Grounds {
    pub fn new(scenario: &Scenario, purpose: Purpose) -> Self {
        Grounds {
            purpose,
            claims: scenario.expect.iter().map(|expectation| expectation.text.clone()).collect(),
            needs: Needs::default(),
            unjudged: (0..scenario.expect.len())
                .filter(|index| !scenario.is_plot(&scenario.expect[*index].claim))
                .collect(),
            unmet: scenario.guards(),
            missing: scenario.is_regression_test().then(Vec::new),
            doubts: None,
        }
    }

    pub fn add(&mut self, scenario: &Scenario, run: &CheckedRun) {
        let purpose = self.purpose;
        self.unjudged.retain(|index| {
            let claim = &scenario.expect[*index].claim;
            let lacks_evidence = || purpose.checks(claim) && run.judge.miss(claim, run.end) == Some(Miss::NoEvidence);
            purpose.ruling(claim, &run.judge, run.end) == Ruling::NothingToJudge && !lacks_evidence()
        });
        self.needs.join(Needs::from_run(scenario, run, |claim| purpose.checks(claim)));
        self.unmet.retain(|index| !run.judge.verdict(&scenario.expect[*index].claim, run.end).holds);

        let missing: Vec<usize> = missing_faults(&run.judge).map(|(index, _)| index).collect();
        self.missing.get_or_insert_with(|| missing.clone()).retain(|index| missing.contains(index));

        if self.doubts.as_ref().is_none_or(|doubts| !doubts.is_empty()) {
            let doubts = doubt_notes(scenario, run);
            self.doubts.get_or_insert_with(|| doubts.clone()).retain(|doubt| doubts.contains(doubt));
        }
    }

    /// Describes the conditions that may have tested nothing in any of the runs.
    pub fn doubts(&self) -> &[String] {
        self.doubts.as_deref().unwrap_or_default()
    }

    /// Returns the indexes of the expectations that the runs together have not judged.
    pub fn unjudged(&self) -> Vec<usize> {
        let is_unjudged = |index: &usize| self.unjudged.contains(index) || self.lack(*index).is_some();
        (0..self.claims.len()).filter(is_unjudged).collect()
    }

    /// Returns the evidence that the condition of an expectation needs, and that no run has given.
    pub fn lack(&self, index: usize) -> Option<&str> {
        self.needs.unmet().find(|(claim, _)| *claim == self.claims[index]).map(|(_, lack)| lack)
    }

    /// Returns whether the runs have tested all that the scenario plans.
    pub fn is_complete(&self) -> bool {
        self.unjudged().is_empty() && self.unmet.is_empty() && self.missing_fault().is_none()
    }

    /// Returns the index of the first guard that no run has met.
    pub fn unmet_guard(&self) -> Option<usize> {
        self.unmet.first().copied()
    }

    /// Returns the index of the first fault that has happened in no run.
    pub fn missing_fault(&self) -> Option<usize> {
        self.missing.as_ref()?.first().copied()
    }
}

/// Describes the first claim of a scenario's plot that a run has missed.
pub fn missed_plot(scenario: &Scenario, run: &CheckedRun) -> Option<String> {
    let plot = scenario.expect.iter().filter(|expectation| scenario.is_plot(&expectation.claim));
    let mut verdicts = plot.map(|expectation| run.judge.verdict(&expectation.claim, run.end));
    verdicts.find(|verdict| !verdict.holds).map(|verdict| verdict.text)
}

/// Describes the guards that a run has missed, for a sweep in which all runs have missed them.
pub(crate) fn unmet_guards(scenario: &Scenario, run: &CheckedRun) -> Vec<String> {
    let all = scenario.guards().into_iter().map(|index| &scenario.expect[index]);
    let unmet = all.filter(|guard| !run.judge.verdict(&guard.claim, run.end).holds);

    unmet.map(|guard| format!("no seed meets Sometimes({}), so a test with these seeds fails", guard.text)).collect()
}

/// Describes the conditions that may have tested nothing in a run, such as one that counts a misspelt text.
pub(crate) fn doubt_notes(scenario: &Scenario, run: &CheckedRun) -> Vec<String> {
    let mut notes = Vec::new();
    for Expectation { claim, text, .. } in scenario.expect.iter().filter(|it| !scenario.is_plot(&it.claim)) {
        notes
            .extend(run.judge.doubts(claim, run.end).iter().map(|doubt| format!("{text} may test nothing: {doubt}")));
    }
    notes
}

/// Describes why a test would reject this run, even if it meets all expectations.
pub fn test_notes(scenario: &Scenario, judge: &Judge) -> Vec<String> {
    leader_note(scenario, judge).into_iter().chain(waiting_faults(scenario, judge)).collect()
}

/// Describes a leader without a majority, if there is one.
pub fn leader_note(scenario: &Scenario, judge: &Judge) -> Option<String> {
    let UnelectedLeader { node, term, event, heard, needed } = unelected(scenario, judge)?;
    let node = scenario.plan.cluster.name(node);
    let heard = count_of(heard, "other node");
    Some(format!(
        "{node} leads term {term} at {event}, but has heard from {heard} since its candidacy. A test requires {needed}, for a majority"
    ))
}

/// Describes the faults whose trigger never came.
pub fn waiting_faults(scenario: &Scenario, judge: &Judge) -> Vec<String> {
    let waiting = missing_faults(judge).filter(|(_, skip)| matches!(skip, Skip::NoFact(_) | Skip::NoTrigger));
    waiting.map(|(index, skip)| describe_skip(scenario, index, skip)).collect()
}

fn missing_faults(judge: &Judge) -> impl Iterator<Item = (usize, Skip)> {
    // Another correct design may never send the message that one of several faults waits for.
    let is_excused = |skip: Skip| skip == Skip::NoTrigger && judge.history().count(Measure::Faults) > 0;
    judge
        .details()
        .skipped_faults
        .iter()
        .copied()
        .filter(move |(_, skip)| skip.spares_the_protocol() && !is_excused(*skip))
}

/// Returns a leader without a majority, if the scenario is about elections.
pub(super) fn unelected(scenario: &Scenario, judge: &Judge) -> Option<UnelectedLeader> {
    let mut claims = scenario.expect.iter().map(|expectation| &expectation.claim);
    judge.unelected_leader().filter(|_| {
        claims.any(|claim| matches!(claim, Claim::Holds(Property::ElectionSafety | Property::RaftSafety)))
    })
}
