//! A verdict is about the protocol, never about the plot of a lesson.

use super::questions::questions;
use super::verdicts::{affirmed, judgements, lesson};
use pessimist_check::{Claim, Question, condition_of};
use pessimist_explain::Standing;
use pessimist_explore::Purpose;
use pessimist_node::words_of;
use pessimist_scenario::{Scenario, library};
use pessimist_trace::Lines;
use rayon::prelude::*;

/// The parts of a story that a missed plot can influence.
#[derive(Debug, PartialEq)]
struct Told {
    is_as_planned: bool,
    has_failed: bool,
    has_broken_verdict: bool,
    has_explanation: bool,
}

fn told(scenario: &Scenario, seed: u64) -> Told {
    let runner = pessimist_registry::standard().prepare(scenario).unwrap_or_else(|why| panic!("{why}"));
    let opened = runner.open(seed, Lines::None, &mut |_, _| true).unwrap();
    let end = opened.session.end();
    let rulings: Vec<_> = scenario.expect.iter().map(|expected| opened.judge.ruling(&expected.claim, end)).collect();

    let asked = questions(scenario, &opened);
    let is_explained = |question: &Question| {
        let (Question::Guess { because, .. } | Question::Judge { because, .. }) = question;
        because.as_ref().is_some_and(|text| asked.iter().any(|posed| posed.asked.because.contains(text)))
    };
    let verdicts = judgements(scenario, &rulings, &opened, true);

    Told {
        is_as_planned: rulings.iter().all(|(_, verdict)| verdict.holds),
        has_failed: Purpose::Run.failure(scenario, &opened).is_some(),
        has_broken_verdict: verdicts.iter().any(|verdict| verdict.standing == Standing::Broken),
        has_explanation: lesson(scenario, &opened, &rulings).is_some() || scenario.questions.iter().any(is_explained),
    }
}

/// Returns a scenario with its variants. Those of a nemesis or a proof are planted bugs, which should be called broken.
fn with_variants(name: &str) -> Vec<Scenario> {
    let read = |variant: Option<&str>| Scenario::parse(name, library::find(name).unwrap(), variant).unwrap();
    let mut all = vec![read(None)];
    if !name.ends_with("nemesis") && !name.starts_with("proof/") {
        all.extend(read(None).variants.iter().map(|variant| read(Some(variant))));
    }
    all
}

#[test]
fn only_a_claim_outside_the_plot_can_fail() {
    let with = |claim: &str| {
        let text = format!(
            r#"Scenario(title: "", protocol: Raft(), cluster: {{"replica": ["n1", "n2", "n3"]}},
                expect: [Holds(ElectionSafety), {claim}], lesson: "So it goes.", until: "500ms")"#
        );
        told(&Scenario::parse("test", &text, None).unwrap(), 1)
    };
    let missed =
        |fails| Told { is_as_planned: false, has_failed: fails, has_broken_verdict: fails, has_explanation: false };

    for claim in [
        "AtLeast(Leaders, 9)",
        "Violated(ElectionSafety)",
        r#"Always("Leaders = 0")"#,
        r#"Not(Always("Leaders < 9"))"#,
    ] {
        assert_eq!(with(claim), missed(true), "{claim}");
        assert_eq!(with(&format!("Plot({claim})")), missed(false), "{claim}");
    }
    assert!(with("Plot(AtLeast(Leaders, 1))").has_explanation);
}

/// The gate tries a sample of the lessons, and the soak all.
#[test]
#[ignore = "slow"]
fn ten_other_seeds_break_nothing_and_get_no_false_text() {
    let is_affordable =
        |name: &&str| pessimist_testing::all_cases() || !library::find(name).unwrap().contains("// Long runs:");
    let names = pessimist_testing::sample(library::names().filter(is_affordable).collect::<Vec<_>>(), 25);
    let scenarios: Vec<Scenario> = names.into_iter().flat_map(with_variants).collect();

    let mistake = |scenario: &Scenario| {
        (100..110).find_map(|seed| {
            let told = told(scenario, seed);
            let is_wrong = told.has_failed || told.has_broken_verdict || told.has_explanation && !told.is_as_planned;
            is_wrong.then(|| format!("{} {:?}, seed {seed}: {told:?}", scenario.name, scenario.variant))
        })
    };
    let mistakes: Vec<String> = scenarios.par_iter().filter_map(mistake).collect();
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}

#[test]
fn each_lesson_states_a_property_and_has_words_for_its_conditions() {
    let mut mistakes = Vec::new();
    // In the lessons about proofs, conditions are the subject.
    for scenario in library::names().filter(|name| !name.starts_with("proof/")).flat_map(with_variants) {
        let name = format!("{} {:?}", scenario.name, scenario.variant);
        let claims = scenario.expect.iter().map(|expected| &expected.claim);
        let stated: Vec<&Claim> = claims.filter(|claim| !scenario.is_only_plot(claim)).collect();
        if stated.is_empty() && scenario.exploration.expect.is_empty() {
            mistakes.push(format!("{name} has only a plot"));
        }

        for condition in stated.into_iter().filter_map(|claim| condition_of(affirmed(claim))) {
            if !words_of(&scenario.plan.cluster).conditions.contains_key(condition) {
                mistakes.push(format!("{name} has no words for {condition}"));
            }
        }
    }
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}
