//! Explains the failures that only a test has: a fault that never happened, a guard that no seed has met, and a leader without a majority.

use super::regressions::Passed;
use super::short_run::at_option;
use super::{FailureKind, Finding, Lab, name};
use pessimist_check::{Judge, UnelectedLeader};
use pessimist_explore::{Grounds, has_nothing_to_check};
use pessimist_scenario::{CheckedRun, Scenario, describe_skip};
use pessimist_trace::count_of;

impl Lab {
    /// Returns the result of a test whose runs have not failed. It is no pass if its scenario checks nothing.
    pub(crate) fn unless_unchecked(&self, file: &str, passed: Passed) -> Result<Passed, Box<Finding>> {
        let scenario = self.load(file, None)?;

        // A regression test that expects nothing is about an error in the protocol's code.
        if scenario.is_regression_test() || !has_nothing_to_check(&scenario, &*self.prepare(&scenario)?) {
            return Ok(passed);
        }

        let headline = "not judged: the scenario expects nothing, and no other check applies. Add a list `expect`";
        let finding = Finding { run: file.to_owned(), headline: headline.to_owned(), ..Finding::default() };
        Ok(Passed::NotJudged(Box::new(finding)))
    }

    /// Returns the finding for a test in which a condition has lacked the same evidence in all runs, if there is such a condition.
    pub(super) fn without_evidence(&self, scenario: &Scenario, grounds: &Grounds) -> Option<Box<Finding>> {
        let (index, lack) = (0..scenario.expect.len()).find_map(|index| Some((index, grounds.lack(index)?)))?;
        let mut finding = Finding {
            headline: "not judged: no run of this test gives a condition anything to judge".to_owned(),
            details: vec![
                format!("expected  {}", scenario.expect[index].text),
                format!("seen      in all runs, {lack}"),
            ],
            ..Finding::default()
        };

        if self.is_known(&scenario.name) {
            finding.run = scenario.name.clone();
            finding.next.push(self.command("view", &scenario.name, ""));
        }
        Some(finding.with_kind(FailureKind::NoVerdict))
    }

    /// Returns the finding for a test whose runs have all missed the same guard or fault. `run` is one of them.
    pub(super) fn missed_plot(&self, scenario: &Scenario, run: &CheckedRun, grounds: &Grounds) -> Box<Finding> {
        match (grounds.missing_fault(), grounds.unmet_guard()) {
            (Some(index), _) => self.untested(scenario, &run.judge, index),
            (None, Some(index)) => self.unmet_guard(scenario, run, index),
            (None, None) => unreachable!("the runs have missed a fault or a guard"),
        }
    }

    /// Returns the finding for a test in whose runs the guard with this index was never true.
    pub(super) fn unmet_guard(&self, scenario: &Scenario, run: &CheckedRun, index: usize) -> Box<Finding> {
        let guard = &scenario.expect[index];
        let mut finding = Finding {
            headline: "no run of this test gets far enough, so the test shows nothing".to_owned(),
            details: vec![
                format!("expected  Sometimes({}): true with at least one seed", guard.text),
                format!("seen      with the first seed, {}", run.judge.verdict(&guard.claim, run.end).text),
                "Does your code go on working between the faults, and does it report its facts?".to_owned(),
            ],
            ..Finding::default()
        };

        if self.is_known(&scenario.name) {
            finding.run = scenario.name.clone();
            finding.next.push(self.command("view", &scenario.name, ""));
        }
        finding.with_kind(FailureKind::MissedPlot)
    }

    /// Returns the finding for a test in whose runs the fault at this position never happened. `judge` is that of one of them.
    pub(super) fn untested(&self, scenario: &Scenario, judge: &Judge, index: usize) -> Box<Finding> {
        let skipped = judge.details().skipped_faults.iter().filter(|(other, _)| *other == index);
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
        finding.with_kind(FailureKind::MissedPlot)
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
