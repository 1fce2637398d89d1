//! Checks that the solution passes the shrunk runs that students see for their bugs, and that these runs have no spare fault.

use crate::spare_faults::{Known, spare_fault};
use crate::{HIDDEN_SEEDS, assignment, modules, with_scenarios};
use pessimist::check::Claim;
use pessimist::course::{Hints, Lab};
use pessimist::scenario::{Expectation, Failure, Registry, Runner, Scenario};
use pessimist_course::EFFORT;
use pessimist_course::assignments::{How, Test};
use pessimist_course::exam::take;
use pessimist_explore::Repeatable;
use pessimist_explore::shrink::Shrunk;
use pessimist_scenario::expected_failure;
use std::path::Path;

/// Runs the solution on a bug's shrunk run; returns its failure, or `None` if it passes.
fn fails_too(bug: &Registry, solution: &Registry, small: &Shrunk) -> Option<String> {
    let scenario = Scenario::parse("the small run", &small.text, None).unwrap_or_else(|mistake| panic!("{mistake}"));
    let [wrong, correct] =
        [bug, solution].map(|it| it.prepare(&scenario).unwrap_or_else(|mistake| panic!("{mistake}")));
    let seed = scenario.plan.seed;
    let judged = match correct.judge(seed) {
        // The solution behaves differently, so a step of the schedule is not possible. It must pass with the other steps.
        Err(Failure::Stuck(_)) => {
            wrong.scripts().script(seed).and_then(|script| correct.scripts().rehearse_to_rest(seed, &script, true))
        }
        judged => judged,
    };
    let repeatable = Repeatable { scenario: &scenario, runner: correct.as_ref(), seed };
    let mut judged = match judged {
        Ok(judged) => judged,
        Err(failure) => return Some(failure.to_string()),
    };

    // A run ends with a violation of safety, even if other work is under way. Then the solution may finish that work.
    if ends_at_its_violation(&scenario, wrong.as_ref()) {
        let wish = expected_failure(&scenario.expect[0].claim).unwrap();
        repeatable.finish(&mut judged, &[(wish, String::new())], pessimist_explore::Vigilance::Quick);
    }

    // The shrunk scenario expects the failure.
    scenario.expect.iter().find_map(|expectation| {
        let verdict = judged.judge.verdict(&expectation.claim, judged.end);
        verdict.holds.then(|| format!("{}: {}", expectation.text, verdict.text))
    })
}

/// Returns whether the bug violates the expected property at one event, whatever would happen later.
fn ends_at_its_violation(scenario: &Scenario, bug: &dyn Runner) -> bool {
    let Claim::Violated(property) = scenario.expect[0].claim else { return false };
    bug.judge(scenario.plan.seed).is_ok_and(|run| run.judge.violations().any(|it| it.promise == property))
}

/// Describes a fault of a shrunk run that the bug does not need.
fn needless(bug: &Registry, solution: &Registry, small: &Shrunk) -> Option<String> {
    let scenario = Scenario::parse("the small run", &small.text, None).unwrap();
    let [wrong, correct] = [bug, solution].map(|registry| registry.prepare(&scenario).unwrap());
    // Without a correct protocol, shrinking cannot know whether a missing event needs a fault.
    let is_broken = |expected: &Expectation| matches!(expected.claim, Claim::Violated(_));
    spare_fault(&scenario, wrong.as_ref(), Some(correct.as_ref()), Known::NoCorrectProtocol)
        .filter(|_| scenario.expect.iter().all(is_broken))
}

/// Returns the shrunk run that a student with this bug sees, if the test fails.
fn small_run(folder: &Path, bug: &Registry, test: &Test) -> Option<Shrunk> {
    let lab = Lab::new((**bug).clone(), folder).with_hints(Hints::Story).without_shrinking();
    let run = take(&lab, test, HIDDEN_SEEDS).err()?.run;
    let seed = run.rsplit(' ').next()?.parse().ok()?;
    lab.with_effort(EFFORT).smallest(test.scenario, seed)
}

/// Checks that the solution passes the first short run that the exam shows for each planted bug.
pub fn passes_the_first_of_each(name: &str, solution: fn() -> Registry, mistakes: Vec<(&'static str, Registry)>) {
    let folder = with_scenarios(assignment(name), "first-shown");
    let mut failed = Vec::new();
    for (mistake, registry) in mistakes {
        let mut tests = assignment(name).exam.iter().filter(|test| test.how != How::Explore);
        let Some(small) = tests.find_map(|test| small_run(&folder.0, &registry, test)) else {
            println!("{name}: {mistake}: no short run");
            continue;
        };

        let wrong = fails_too(&registry, &solution(), &small);
        let verdict = wrong.as_deref().unwrap_or("the solution passes");
        println!("{name}: {mistake}: {} events, {} steps: {verdict}", small.to.events, small.steps.len());
        failed.extend(wrong.map(|why| format!("{mistake}: the solution fails too, {why}\n{}", small.text)));
    }
    assert!(failed.is_empty(), "{}", failed.join("\n\n"));
}

/// Checks that the solution passes all shrunk runs of one planted bug.
pub fn passes(name: &str, solution: fn() -> Registry, mistakes: Vec<(&'static str, Registry)>) {
    let (mut tried, mut failed) = (0, Vec::new());
    let folder = with_scenarios(assignment(name), "shown");
    for (mistake, registry) in pessimist_testing::portion(mistakes, 1) {
        for test in assignment(name).exam.iter().filter(|test| test.how != How::Explore) {
            let Some(small) = small_run(&folder.0, &registry, test) else { continue };
            tried += 1;
            let wrong = fails_too(&registry, &solution(), &small);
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

/// The solution of raft-d applies each copy of a repeated write. So this scenario sends its appends without retries.
#[test]
fn a_shrunk_run_does_not_repeat_a_write_that_is_sent_once() {
    let mistakes = modules::raft_d::mutants::registries();
    let (_, bug) = mistakes.iter().find(|(mistake, _)| mistake.contains("without its state")).unwrap();
    let folder = with_scenarios(assignment("raft-d"), "sent-once");
    let test = assignment("raft-d").exam.iter().find(|test| test.scenario == "hidden/late.ron").unwrap();

    let small = small_run(&folder.0, bug, test).unwrap();
    assert!(small.text.contains("retry: Never"), "{}", small.text);
    assert_eq!(fails_too(bug, &modules::raft_d::solution::registry(), &small), None, "{}", small.text);
}

/// A schedule that ends with the second charge must not leave other orders unpaid, or the solution would break `EffectOnce` too.
#[test]
#[ignore = "slow"]
fn a_shrunk_run_leaves_no_work_that_the_solution_cannot_finish() {
    let mut mistakes = modules::event_log::mutants::registries();
    mistakes.retain(|(mistake, _)| mistake.contains("charges a card before"));
    assert_eq!(mistakes.len(), 1);
    passes_the_first_of_each("event-log", modules::event_log::solution::registry, mistakes);
}

/// Here the search for other seeds uses up a test's effort, before a single one of hundreds of steps has gone.
#[test]
#[ignore = "slow"]
fn a_long_schedule_is_shortened_after_the_search_has_stopped() {
    let mistakes = modules::two_phase_commit::mutants::registries();
    let (_, bug) = mistakes.iter().find(|(mistake, _)| mistake.contains("votes before its promise")).unwrap();
    let assignment = assignment("two-phase-commit");
    let folder = with_scenarios(assignment, "long-schedule");
    let test = assignment.exam.iter().find(|test| test.scenario == "hidden/slow-disk.ron").unwrap();

    let small = small_run(&folder.0, bug, test).unwrap();
    assert!((1..=60).contains(&small.steps.len()), "{} steps in {}", small.steps.len(), small.text);
    assert_eq!(needless(bug, &modules::two_phase_commit::solution::registry(), &small), None, "{}", small.text);
}
