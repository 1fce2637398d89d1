//! Compares searches and proofs of random protocols with their ordinary runs.
//!
//! A complete search must reach each state that a run within its bounds reaches. If such a run fails, no search may say "held", with any
//! strategy or reduction, and no proof may say "PROVED". Each test also counts its failing runs, so that it cannot pass without them.

mod case;
mod protocol;

use super::ALL;
use case::{Case, Messages, Nodes};
use pessimist::scenario::{Registry, Scenario};
use pessimist_condition::Condition;
use pessimist_explore::proof::{Prover, Verdict};
use pessimist_explore::{
    Ended, Limits, Marks, Options, Report, SearchStrategy, Searched, failed_claim, marks_in, search,
};
use pessimist_kernel::Contents;
use pessimist_kernel::search::{Arrivals, Bounds, Flaw, Machines, Space, Successors};
use protocol::Random;
use std::collections::BTreeSet;

/// Maximum number of states of a search. Larger cases are left out, and the tests require that few are.
const MOST_STATES: u64 = 4000;

/// Returns the cases of a test, each with its seed.
fn cases() -> Vec<(u64, Case)> {
    let count = if pessimist_testing::all_cases() { 1000 } else { 24 };
    pessimist_testing::seeds(count).map(|seed| (seed, Case::from_seed(seed))).collect()
}

/// Requires that something was true of at least one in `share` of all cases.
#[track_caller]
fn assert_common(what: &str, count: usize, share: usize) {
    let all = cases().len();
    assert!(count * share >= all, "only {count} of {all} cases {what}");
}

fn registry() -> Registry {
    Registry::empty().with::<Random>("Random")
}

/// Returns the nodes and messages of each state of a space, and the number of its states; `None` if there are too many.
fn contents_of(space: &Machines<Random, ()>) -> Option<(BTreeSet<(Nodes, Messages)>, u64)> {
    let mut desk = space.desk();
    let (mut known, mut waiting) = (BTreeSet::new(), Vec::new());
    for number in 0..space.starts() {
        let (state, print, _) = space.nth_start(&mut desk, number);
        waiting.extend(known.insert(print).then_some(state));
    }

    let mut all = BTreeSet::new();
    while let Some(state) = waiting.pop() {
        let contents = Contents::new(space, &mut desk);
        let (machines, flying) = contents.numbers(&state);
        let nodes = machines.iter().map(|machine| contents.machine(*machine).0.cloned()).collect();
        let messages = flying.iter().map(|number| contents.message(*number));
        let mut messages: Messages = messages.map(|(from, to, note)| (from, to, *note)).collect();
        messages.sort();
        all.insert((nodes, messages));

        let mut next = Successors::default();
        space.expand(&mut desk, &state, Arrivals::UNKNOWN, &mut next);
        let new = (0..next.len()).filter(|index| known.insert(next.prints[*index]));
        waiting.extend(new.map(|index| next.state(index).to_vec()));
        if known.len() as u64 > MOST_STATES {
            return None;
        }
    }
    Some((all, known.len() as u64))
}

#[test]
fn a_search_reaches_each_state_of_a_run() {
    let (mut complete, mut with_starts, mut with_messages) = (0, 0, 0);

    for (seed, case) in cases() {
        let (scenario, runs) = (case.scenario(""), case.runs());
        let bounds = scenario.exploration.bounds.clone();
        let mut space = Machines::<Random, ()>::new(&scenario.plan, case.settings.clone(), bounds, ()).unwrap();
        let Some((states, count)) = contents_of(&space) else { continue };

        let nodes: BTreeSet<&Nodes> = states.iter().map(|(nodes, _)| nodes).collect();
        assert_eq!(runs.states.iter().find(|(state, _)| !nodes.contains(state)), None, "seed {seed}");
        complete += 1;
        with_starts += usize::from(space.starts() > 1);

        // The real searches visit as many states as this test has.
        for (strategy, reduction, _) in WAYS.into_iter().filter(|(.., symmetry)| !symmetry) {
            let options = Options { limits: ALL, reduction, ..Options::plain() };
            let report = search(&mut space, strategy, Marks::default(), &options, &mut |_| true).unwrap();
            assert_eq!((report.states, report.ended), (count, Ended::Complete), "seed {seed}, {strategy:?}");
        }

        // A search makes a duplicate only when the original arrives. Its output says so.
        space.take_every_arrival();
        if let Some((states, _)) = contents_of(&space).filter(|_| !case.has_duplicates) {
            assert_eq!(runs.states.difference(&states).next(), None, "seed {seed}");
            with_messages += 1;
        }
    }

    assert_common("are searched completely", complete, 2);
    assert_common("have choices in their first boot", with_starts, 8);
    assert_common("are compared with their messages", with_messages, 4);
}

/// Each strategy, with whether it uses the reduction and symmetry.
const WAYS: [(SearchStrategy, bool, bool); 4] = [
    (SearchStrategy::Breadth, false, false),
    (SearchStrategy::Depth, false, false),
    (SearchStrategy::Breadth, true, false),
    (SearchStrategy::Breadth, false, true),
];

fn searched(
    scenario: &Scenario,
    (strategy, reduction, symmetry): (SearchStrategy, bool, bool),
) -> Result<Report, Flaw> {
    let exploration = &scenario.exploration;
    let bounds = Bounds { symmetry, ..exploration.bounds.clone() };
    let mut space = registry().prepare(scenario).unwrap().space(&bounds, &exploration.wanted).unwrap();

    let options = Options { limits: Limits { states: MOST_STATES, ..ALL }, jobs: 1, reduction, symmetry };
    search(space.as_mut(), strategy, marks_in(exploration), &options, &mut |_| true)
}

/// Requires that a search has not passed, and that its find fails as the run of a file. Returns whether it has a find.
fn is_refuted(scenario: &Scenario, report: &Report, seed: u64) -> bool {
    assert_ne!(report.ended, Ended::Complete, "seed {seed}: a run fails, but the search has passed");
    let Some(found) = &report.found else { return false };

    let claim = failed_claim(Searched { exploration: &scenario.exploration, report }).unwrap();
    let text = scenario.scheduled(&found.schedule, &[claim]);
    let file = Scenario::parse("found", &text, None).unwrap_or_else(|mistake| panic!("{mistake}"));

    let run = registry().prepare(&file).unwrap().judge(file.plan.seed).unwrap();
    assert!(!run.judge.verdict(&file.expect[0].claim, run.end).holds, "seed {seed}: {text}");
    true
}

#[test]
fn a_property_that_a_run_breaks_is_not_held() {
    let mut refuted = 0;

    for (seed, case) in cases().into_iter().filter(|(_, case)| case.runs().has_disagreement) {
        let scenario = case.scenario("always: [Agreement]");
        for way in WAYS {
            match searched(&scenario, way) {
                Ok(report) => refuted += usize::from(is_refuted(&scenario, &report, seed)),
                Err(flaw) => assert!(flaw == Flaw::NotAlike && case.settings.compares_names, "seed {seed}: {flaw:?}"),
            }
        }
    }

    assert_common("break Agreement", refuted / WAYS.len(), 24);
}

#[test]
fn symmetry_changes_no_verdict_or_is_refused() {
    let (mut smaller, mut refused) = (0, 0);

    for (seed, case) in cases() {
        let scenario = case.scenario("always: [SinglePrimary, Agreement]");
        let plain = searched(&scenario, WAYS[0]).unwrap();

        match searched(&scenario, WAYS[3]) {
            Ok(folded) if !matches!(plain.ended, Ended::States(_)) => {
                assert_eq!((folded.ended, folded.depth), (plain.ended, plain.depth), "seed {seed}");
                smaller += usize::from(folded.states < plain.states);
            }
            Ok(_) => {}
            Err(flaw) => {
                assert!(flaw == Flaw::NotAlike && case.settings.compares_names, "seed {seed}: {flaw:?}");
                refused += 1;
            }
        }
    }

    assert_common("have fewer states with symmetry", smaller, 8);
    assert_common("are refused", refused, 24);
}

#[test]
fn a_goal_that_a_run_misses_is_not_reached_in_every_run() {
    let mut refuted = 0;

    for (seed, case) in cases().into_iter().filter(|(_, case)| case.runs().has_end_without_leader) {
        let scenario = case.scenario("eventually: [HasLeader]");
        for way in &WAYS[..3] {
            refuted += usize::from(is_refuted(&scenario, &searched(&scenario, *way).unwrap(), seed));
        }
    }

    assert_common("miss their goal", refuted / 3, 8);
}

/// Returns a condition that is false in this state: two nodes have these values, and perhaps no message is in flight.
fn excluding((nodes, messages): &(Nodes, Messages)) -> Option<String> {
    let [Some(first), Some(second), ..] = &nodes[..] else { return None };
    let values = format!("n1.value = {} and n2.value = {}", first.value, second.value);

    Some(match messages.is_empty() {
        true => format!("if {values} then some Note m: m.colour >= 0"),
        false => format!("not ({values})"),
    })
}

#[test]
#[ignore = "slow"]
fn a_condition_that_a_run_breaks_is_neither_held_nor_proved() {
    let (mut found, mut refuted) = (0, 0);

    for (seed, case) in cases() {
        let conditions: BTreeSet<String> = case.runs().states.iter().filter_map(excluding).collect();
        for condition in pessimist_testing::portion(conditions, 3) {
            let scenario = case.scenario(&format!("always: [{condition:?}]"));
            found += usize::from(is_refuted(&scenario, &searched(&scenario, WAYS[0]).unwrap(), seed));

            let runner = registry().prepare(&scenario).unwrap();
            let mut prover = Prover::new(&scenario, runner.as_ref(), 300).unwrap().with_most_trials(0);
            let verdict =
                prover.prove(&[Condition::parse_for_proof(&condition, &scenario.plan.cluster).unwrap()]).unwrap();
            assert_ne!(verdict, Verdict::Proved, "seed {seed}: {condition}");
            refuted += usize::from(matches!(verdict, Verdict::False(_)));
        }
    }

    assert_common("have a condition that a search finds false", found, 1);
    assert_common("have a condition that a proof finds false", refuted, 1);
}
