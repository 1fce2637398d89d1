//! Checks that runs without a broken promise have tested something: their faults have happened, and their leaders were elected.

use super::short_run::at_option;
use super::{Finding, Lab, name};
use pessimist_check::{Claim, Judge, Measure, Property, Skip, UnelectedLeader, skipped_faults, unelected_leader};
use pessimist_scenario::{Scenario, describe_skip};
use pessimist_trace::count_of;

/// The evidence that a test's runs have given so far. It does not depend on their order.
#[derive(Debug, Default)]
pub(super) struct Grounds {
    /// The positions of the faults that were missing in every run; `None` before the first.
    missing: Option<Vec<usize>>,
}

impl Grounds {
    pub fn add(&mut self, judge: &Judge) {
        // Another correct design may never send the message that one of several faults waits for.
        let has_fault = judge.history().count(Measure::Faults) > 0;
        let skipped = skipped_faults(judge).iter().filter(|(_, skip)| *skip != Skip::NoTrigger || !has_fault);
        let skipped: Vec<usize> = skipped.map(|(index, _)| *index).collect();
        self.missing.get_or_insert_with(|| skipped.clone()).retain(|index| skipped.contains(index));
    }

    /// Returns the position of the first fault that has happened in no run.
    pub fn missing_fault(&self) -> Option<usize> {
        self.missing.as_ref()?.first().copied()
    }
}

/// Returns a leader without a majority, if the scenario is about elections.
pub(super) fn unelected(scenario: &Scenario, judge: &Judge) -> Option<UnelectedLeader> {
    let mut claims = scenario.expect.iter().map(|expectation| &expectation.claim);
    unelected_leader(judge).filter(|_| {
        claims.any(|claim| matches!(claim, Claim::Holds(Property::ElectionSafety | Property::RaftSafety)))
    })
}

impl Lab {
    /// Returns the finding for a test in whose runs the fault at this position never happened. `judge` is that of one of them.
    pub(super) fn untested(&self, scenario: &Scenario, judge: &Judge, index: usize) -> Box<Finding> {
        let skipped = skipped_faults(judge).iter().filter(|(other, _)| *other == index);
        let mut finding = Finding {
            headline: "a fault of this test never happened, so the test shows nothing".to_owned(),
            details: skipped.map(|(_, skip)| describe_skip(scenario, index, *skip)).collect(),
            ..Finding::default()
        };
        finding.details.push("Does your code report its facts and send its messages, and early enough?".to_owned());
        if self.is_known(&scenario.name) {
            finding.run = scenario.name.clone();
            finding.next.push(self.command("view", &scenario.name, ""));
        }
        Box::new(finding)
    }

    /// Returns the finding for a leader without a majority. `called` has the options with which commands select the run.
    pub(super) fn without_majority(
        &self,
        called: &str,
        scenario: &Scenario,
        seed: u64,
        leader: UnelectedLeader,
    ) -> Finding {
        let UnelectedLeader { node, term, event, heard, needed } = leader;
        let node = scenario.plan.cluster.name(node);
        let heard = count_of(heard, "other node");
        Finding {
            run: name(scenario, seed),
            headline: format!("{node} leads term {term} without a majority"),
            details: vec![format!("seen      since its candidacy, {node} has heard from {heard}; it needs {needed}")],
            next: vec![self.command("view", &scenario.name, &format!("{called}{}", at_option(Some(event))))],
            ..Finding::default()
        }
    }
}
