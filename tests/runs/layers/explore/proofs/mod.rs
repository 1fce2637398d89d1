//! Tests that the prover agrees with a brute force on the subsets of the built-in invariants.
//!
//! The brute force shares no code with the prover, the language of conditions or the protocols: each protocol and its conditions are written
//! again here. `--nocapture` shows the counts.

mod brute_force;
mod commit;
mod election;
mod fields;
mod ladder;
mod paxos;
mod token;

use brute_force::{Answer, BruteForce, Model};
use election::Election;
use paxos::Paxos;
use pessimist::scenario::{Registry, Scenario, library};
use pessimist_condition::Condition;
use pessimist_explore::proof::{Failure, MOST_STATES, Prover, Verdict};

/// Returns a built-in scenario in which some texts are replaced.
fn resized(name: &str, changes: &[(&str, &str)]) -> Scenario {
    let mut text = library::find(name).unwrap_or_else(|| panic!("{name} is not built in")).to_owned();
    for (old, new) in changes {
        assert!(text.contains(old), "{name} has no {old}");
        text = text.replace(old, new);
    }
    Scenario::parse(name, &text, None).unwrap_or_else(|mistake| panic!("{mistake}"))
}

fn answer(prover: &mut Prover, conditions: &[Condition], subset: usize) -> Answer {
    let chosen: Vec<usize> = (0..conditions.len()).filter(|index| subset >> index & 1 == 1).collect();
    let formulas: Vec<Condition> = chosen.iter().map(|index| conditions[*index].clone()).collect();
    match prover.prove(&formulas).expect("the conditions have no mistake") {
        Verdict::Proved => Answer::Proved(prover.effort().node_states, prover.effort().messages),
        Verdict::False(refutation) => Answer::False(refutation.steps.len()),
        Verdict::NotInductive(found) => match found.failure {
            Failure::Condition(index, _) => Answer::NotInductive(chosen[index]),
            Failure::Panic(text) => panic!("a handler panics: {text}"),
        },
        Verdict::Undecided(limit) => panic!("{chosen:?} is undecided: {limit:?}"),
    }
}

/// Compares the answers for the invariant and the `more` conditions together, and for every `stride`th of their other non-empty subsets.
/// The soak's seed chooses where these subsets begin.
fn compare(scenario: &Scenario, model: &impl Model, more: &[&str], stride: usize) -> BruteForce {
    let registry = Registry::standard().with::<ladder::Ladder>("Ladder");
    let runner = registry.prepare(scenario).unwrap_or_else(|mistake| panic!("{mistake}"));
    let prover = Prover::new(scenario, runner.as_ref(), MOST_STATES).expect("the scenario allows a proof");
    // This brute force lists whole states. The module `fields` compares the states that are built from single fields.
    let mut prover = prover.with_most_trials(0);
    let mut conditions = scenario.invariant().to_vec();
    let whole = (1 << conditions.len()) - 1;
    conditions.extend(
        more.iter().map(|text| Condition::parse_for_proof(text, &scenario.plan.cluster).expect("a condition")),
    );
    assert_eq!(conditions.len(), model.conditions(&model.start(), &[]).len(), "the model has the same conditions");

    let mut brute_force = BruteForce::new(model);
    assert!(matches!(brute_force.answer(whole), Answer::Proved(..)), "the whole invariant is inductive");
    let (mut proved, mut not_inductive, mut refuted) = (0, 0, 0);
    let all: usize = (1 << conditions.len()) - 1;
    let others = (1..all).rev().skip(pessimist_testing::seed() as usize % stride).step_by(stride);
    for subset in [all].into_iter().chain(others) {
        let expected = brute_force.answer(subset);
        assert_eq!(answer(&mut prover, &conditions, subset), expected, "subset {subset:b}, the first condition last");
        match expected {
            Answer::Proved(..) => proved += 1,
            Answer::NotInductive(_) => not_inductive += 1,
            Answer::False(_) => refuted += 1,
        }
    }
    println!(
        "{}, {} combinations, {} sets of parts: {proved} proved, {not_inductive} not inductive, {refuted} false",
        scenario.name,
        brute_force.combinations(),
        brute_force.sets_of_parts()
    );
    assert!(proved > 0 && not_inductive > 0 && (refuted > 0 || more.is_empty()), "all verdicts occur");
    brute_force
}

fn compare_paxos(model: &Paxos, stride: usize) {
    let names = |letter: char, count| {
        format!("{:?}", (1..=count).map(|number| format!("{letter}{number}")).collect::<Vec<_>>())
    };
    // A single proposer cannot disagree with another one, and the prover refuses a condition that says nothing.
    let agreement = r#""never p, q: p.chosen != none and q.chosen != none and p.chosen != q.chosen","#;
    let changes = [
        (agreement, if model.proposers > 1 { agreement } else { "" }),
        (r#"["p1", "p2"]"#, &*names('p', model.proposers)),
        (r#"["a1", "a2", "a3"]"#, &*names('a', model.acceptors)),
        ("ballots: 2", &*format!("ballots: {}", model.ballots)),
        ("crashes: Any", if model.crashes { "crashes: Any" } else { "crashes: 0" }),
    ];
    compare(&resized("proof/paxos", &changes), model, &[], stride);
}

#[test]
fn all_subsets_agree_for_a_token_ring() {
    compare(&resized("proof/token", &[]), &token::Ring(3), token::MORE, 1);
}

#[test]
#[ignore = "slow"]
fn all_subsets_agree_for_two_phase_commit() {
    compare(&resized("proof/two-phase-commit", &[]), &commit::Commit { participants: 2 }, commit::MORE, 1);
}

#[test]
#[ignore = "slow"]
fn all_subsets_agree_for_two_servers_in_two_terms() {
    let scenario = resized("proof/election", &[(r#", "n3""#, "")]);
    compare(&scenario, &Election { servers: 2, terms: 2 }, election::MORE, 1);
}

#[test]
fn all_subsets_agree_when_steps_lead_to_new_parts() {
    let scenario = Scenario::parse("ladder", ladder::SCENARIO, None).unwrap_or_else(|mistake| panic!("{mistake}"));
    assert!(compare(&scenario, &ladder::ByHand, &[], 1).sets_of_parts() > 2, "parts were added");
}

#[test]
#[ignore = "slow"]
fn a_sample_of_subsets_agrees_for_paxos() {
    compare_paxos(&Paxos { proposers: 2, acceptors: 1, ballots: 2, crashes: false }, 199);
}

mod soak {
    use super::*;

    #[test]
    #[ignore = "needs minutes"]
    fn all_subsets_agree_for_three_servers_in_one_term() {
        let scenario = resized("proof/election", &[("terms: 2", "terms: 1")]);
        compare(&scenario, &Election { servers: 3, terms: 1 }, election::MORE, 1);
    }

    #[test]
    #[ignore = "needs minutes"]
    fn a_portion_of_subsets_agrees_for_paxos_with_two_proposers() {
        compare_paxos(&Paxos { proposers: 2, acceptors: 1, ballots: 2, crashes: true }, 13);
    }

    #[test]
    #[ignore = "needs minutes"]
    fn all_subsets_agree_for_paxos_with_two_acceptors() {
        compare_paxos(&Paxos { proposers: 1, acceptors: 2, ballots: 1, crashes: true }, 1);
    }
}
