//! Checks that the failures of planted bugs, each thousands of events long, shrink to a short story of that bug.

use super::spare_faults::{Known, spare_fault};
use super::{MUTANTS, all, missed, read, text_of};
use pessimist::check::{Claim, Property};
use pessimist::scenario::{Failure, Registry, Scenario};
use pessimist_explore::shrink::{self, Goal, Keep, Shrunk};
use pessimist_explore::{Options, SearchStrategy, Searched, limits_of, marks_in, search};
use rayon::prelude::*;

/// Maximum number of events in a story.
const MOST_EVENTS: usize = 80;

/// The bugs whose stories are longer. `docs/measurements.md` says why.
const LONGER: &[&str] = &["barrier-overtaken"];

fn shrunk(scenario: &Scenario, property: Property) -> (Shrunk, Option<Scenario>) {
    let shrunk =
        shrink::shrink(&Registry::standard(), scenario, Some(Goal::Broken(property)), &Keep::default(), &mut |_| {
            true
        });
    shrunk.unwrap_or_else(|failure| panic!("{} {:?}: {failure}", scenario.name, scenario.variant))
}

/// Returns whether a run breaks a promise; `None` if one of its steps cannot happen.
fn breaks(scenario: &Scenario, property: Property) -> Option<bool> {
    match Registry::standard().prepare(scenario).unwrap().judge(scenario.plan.seed) {
        Ok(judged) => Some(judged.judge.violation(property).is_some()),
        Err(Failure::Stuck(_)) => None,
        Err(failure) => panic!("{failure}\n{}", scenario.text()),
    }
}

/// Returns the fields of a scenario in which no bug is planted.
fn story_of(scenario: &Scenario) -> Vec<(String, String)> {
    let fields =
        scenario.tree.fields().iter().filter(|field| !["protocol", "sync_holds"].contains(&field.name.as_str()));
    fields.map(|field| (field.name.clone(), field.value.canonical())).collect()
}

/// Shrinks a planted bug, and checks the story. Returns the bug, the number of events, and a line about the result.
fn shrink(
    &(name, variant, seed, property): &(&'static str, &'static str, u64, Property),
) -> (&'static str, usize, String) {
    let (mut scenario, _) = read(name, Some(variant));
    scenario.set_seed(seed);
    let (shrunk, correct) = shrunk(&scenario, property);
    let small = Scenario::parse(variant, &shrunk.text, None).unwrap_or_else(|mistake| panic!("{mistake}"));
    let judged = Registry::standard().prepare(&small).unwrap().judge(small.plan.seed).unwrap();
    assert!(missed(&small, &judged.judge, judged.end).is_empty(), "{}", shrunk.text);

    let correct = correct.unwrap_or_else(|| panic!("{name} {variant}: no correct protocol is known"));
    assert_eq!(story_of(&correct), story_of(&small));
    assert_eq!(correct.protocol.name, read(name, None).0.protocol.name);
    let with_correct = match breaks(&correct, property) {
        Some(true) => panic!("{name} {variant} shows another mistake:\n{}", shrunk.text),
        Some(false) => "passes",
        None => "cannot take a step",
    };
    let [wrong, right] = [&small, &correct].map(|scenario| Registry::standard().prepare(scenario).unwrap());
    let spare = spare_fault(&small, wrong.as_ref(), Some(right.as_ref()), Known::CorrectProtocol);
    assert_eq!(spare, None, "{name} {variant} has a spare fault:\n{}", shrunk.text);
    let last = shrunk.steps.last();
    assert!(last.is_none_or(|step| step.contains("BROKEN")), "steps follow the verdict:\n{}", shrunk.text);
    let Shrunk { from, to, steps, .. } = shrunk;
    let line = format!(
        "{name} {variant}: {} -> {} events, {} faults, {} steps; the correct protocol {with_correct}",
        from.events,
        to.events,
        to.faults,
        steps.len()
    );
    (variant, to.events, line)
}

/// Bob's clock causes this stale read, and the cuts play no part.
#[test]
fn a_spare_partition_is_noticed() {
    let text = r#"Scenario(title: "T", protocol: Leaderless(n: 3, w: 2, r: 2), network: (delay: "2ms"),
        cluster: {"replica": ["r1", "r2", "r3"], "client": ["ann", "bob"]}, clocks: {"bob": (offset: "1s")},
        workload: [(at: "10ms", by: "bob", op: Put("x", 1)), (at: "200ms", by: "ann", op: Put("x", 2)),
            (at: "400ms", by: "bob", op: Get("x"))],
        faults: [(at: "100ms", lasting: "50ms", do: Cut(Between("r3", "r1"))),
            (at: "100ms", lasting: "50ms", do: Cut(Between("r3", "r2")))],
        expect: [Violated(Linearizable)], until: "1s", seed: 1)"#;
    let scenario = Scenario::parse("T", text, None).unwrap();
    let runner = Registry::standard().prepare(&scenario).unwrap();

    for known in [Known::CorrectProtocol, Known::NoCorrectProtocol] {
        assert!(spare_fault(&scenario, runner.as_ref(), None, known).is_some_and(|fault| fault.contains("Cut")));
    }
}

#[test]
#[ignore = "slow"]
fn some_mutants_shrink_to_a_story_that_the_correct_protocol_passes() {
    pessimist_testing::portion(MUTANTS, 2).into_par_iter().for_each(|mutant| _ = shrink(mutant));
}

/// Takes each small model in which a search finds a violation, and in which one of the first seeds has that violation too.
#[test]
#[ignore = "slow"]
fn a_story_has_at_most_twice_the_steps_of_the_shortest_run() {
    let compare = |(name, variant): (&'static str, Option<String>)| {
        let (mut scenario, runner) = read(name, variant.as_deref());
        let exploration = scenario.exploration.clone();
        let property = exploration.expect.iter().find_map(|expectation| match expectation.claim {
            Claim::Violated(property) => Some(property),
            _ => None,
        })?;
        let (seed, property) =
            (0..1000).find_map(|seed| Some((seed, runner.judge(seed).ok()?.judge.violation(property)?.promise)))?;
        let options = Options { limits: limits_of(&exploration), ..Options::plain() };
        let mut space = runner.space(&exploration.bounds, &exploration.wanted).ok()?;
        let report =
            search(space.as_mut(), SearchStrategy::Breadth, marks_in(&exploration), &options, &mut |_| true).ok()?;
        Searched { exploration: &exploration, report: &report }.broken()?;
        let shortest = report.found?.schedule.steps.len();
        scenario.set_seed(seed);
        let small = Scenario::parse(name, &shrunk(&scenario, property).0.text, None).unwrap();
        let steps =
            Registry::standard().prepare(&small).unwrap().scripts().script(small.plan.seed).unwrap().cues.len();
        Some((
            steps <= 2 * shortest,
            format!("{name} {}: {steps} steps, the shortest run {shortest}", variant.unwrap_or_default()),
        ))
    };
    let searched = all().into_par_iter().filter(|(name, _)| text_of(name).contains("  explore: ("));
    let (within, lines): (Vec<bool>, Vec<String>) = searched.filter_map(compare).unzip();
    insta::assert_snapshot!(lines.join("\n"));
    assert!(!within.is_empty() && !within.contains(&false), "{}", lines.join("\n"));
}

mod soak {
    use super::*;

    /// Shrinks every eighth bug, so that a test ends within its deadline.
    fn shrink_eighth(first: usize) {
        let results: Vec<(&str, usize, String)> = MUTANTS.par_iter().skip(first).step_by(8).map(shrink).collect();

        for (bug, events, line) in results {
            println!("{line}");
            assert_eq!(events > MOST_EVENTS, LONGER.contains(&bug), "{line}");
        }
    }

    #[test]
    #[ignore = "slow"]
    fn every_mutant_shrinks_1() {
        shrink_eighth(0);
    }

    #[test]
    #[ignore = "slow"]
    fn every_mutant_shrinks_2() {
        shrink_eighth(1);
    }

    #[test]
    #[ignore = "slow"]
    fn every_mutant_shrinks_3() {
        shrink_eighth(2);
    }

    #[test]
    #[ignore = "slow"]
    fn every_mutant_shrinks_4() {
        shrink_eighth(3);
    }

    #[test]
    #[ignore = "slow"]
    fn every_mutant_shrinks_5() {
        shrink_eighth(4);
    }

    #[test]
    #[ignore = "slow"]
    fn every_mutant_shrinks_6() {
        shrink_eighth(5);
    }

    #[test]
    #[ignore = "slow"]
    fn every_mutant_shrinks_7() {
        shrink_eighth(6);
    }

    #[test]
    #[ignore = "slow"]
    fn every_mutant_shrinks_8() {
        shrink_eighth(7);
    }
}
