//! Checks that the solution passes the shrunk runs that students see for their bugs, and that these runs have no spare fault.

use crate::spare_faults::spare_fault;
use crate::{HIDDEN_SEEDS, assignment, with_scenarios};
use pessimist::check::Claim;
use pessimist::course::assignments::{How, Test};
use pessimist::course::exam::take;
use pessimist::course::{EFFORT, Hints, Lab};
use pessimist::explore::shrink::Shrunk;
use pessimist::scenario::{Expectation, Failure, Registry, Scenario};

/// Runs the solution on a shrunk run; returns its failure, or `None` if it passes.
fn fails_too(solution: &Registry, small: &Shrunk) -> Option<String> {
    let scenario = Scenario::parse("the small run", &small.text, None).unwrap_or_else(|mistake| panic!("{mistake}"));
    let runner = solution.prepare(&scenario).unwrap_or_else(|mistake| panic!("{mistake}"));
    match runner.judge(scenario.plan.seed) {
        // The solution behaves differently, so the next step of the schedule is not possible.
        Err(Failure::Stuck(_)) => None,
        Err(failure) => Some(failure.to_string()),
        // The shrunk scenario expects the failure.
        Ok(judged) => scenario.expect.iter().find_map(|expectation| {
            let verdict = judged.judge.verdict(&expectation.claim, judged.end);
            verdict.holds.then(|| format!("{}: {}", expectation.text, verdict.text))
        }),
    }
}

/// Describes a fault of a shrunk run that the bug does not need.
fn needless(bug: &Registry, solution: &Registry, small: &Shrunk) -> Option<String> {
    let scenario = Scenario::parse("the small run", &small.text, None).unwrap();
    let [wrong, correct] = [bug, solution].map(|registry| registry.prepare(&scenario).unwrap());
    // Without a correct protocol, shrinking cannot know whether a missing event needs a fault.
    let is_broken = |expected: &Expectation| matches!(expected.claim, Claim::Violated(_));
    spare_fault(&scenario, wrong.as_ref(), Some(correct.as_ref())).filter(|_| scenario.expect.iter().all(is_broken))
}

/// Returns the shrunk runs that a student with this bug sees, each with its test.
fn small_runs(name: &str, index: usize, registry: &Registry) -> Vec<(&'static Test, Shrunk)> {
    let assignment = assignment(name);
    let folder = with_scenarios(assignment, &format!("shown-{index}"));
    let lab = Lab::new((**registry).clone(), &folder.0).with_hints(Hints::Story).without_shrinking();
    let tests = assignment.exam.iter().filter(|test| test.how != How::Explore);
    let failing = tests.filter_map(|test| Some((test, take(&lab, test, HIDDEN_SEEDS).err()?.run)));
    let failing: Vec<(&Test, String)> = failing.collect();
    let lab = lab.with_effort(EFFORT);
    let small = |(test, run): (&'static Test, String)| {
        let seed = run.rsplit(' ').next()?.parse().ok()?;
        Some((test, lab.smallest(test.scenario, seed)?))
    };
    failing.into_iter().filter_map(small).collect()
}

/// Checks that the solution passes the shrunk runs of one planted bug.
pub fn passes(name: &str, solution: fn() -> Registry, mistakes: Vec<(&'static str, Registry)>) {
    let (mut tried, mut failed) = (0, Vec::new());
    for (index, (mistake, registry)) in pessimist_testing::portion(mistakes.into_iter().enumerate(), 1) {
        for (test, small) in small_runs(name, index, &registry) {
            tried += 1;
            let wrong = fails_too(&solution(), &small);
            let report = format!("{mistake}: {}\n{}{}", test.scenario, small.text, small.steps.join("\n"));
            println!("\n{report}\nsolution: {}", wrong.as_deref().unwrap_or("passes"));
            failed.extend(wrong.map(|why| format!("the solution fails too, {why}\n{report}")));
            let spare = needless(&registry, &solution(), &small);
            failed.extend(spare.map(|fault| format!("{fault} plays no part\n{report}")));
        }
    }
    println!("{name}: {tried} small runs, the solution passes {}", tried - failed.len());
    assert!(failed.is_empty(), "{}", failed.join("\n\n"));
}
