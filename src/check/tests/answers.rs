//! Tests of the answers that a run gives to questions.

use super::dsl::judge;
use crate::{Answer, Claim, Measure, Property};
use pessimist_node::{EventId, SimTime};

const HISTORY: &str = "
    n1 leads 1
    c1 puts #0 w
    n1 crashes
    n3 leads 2
    c1 ok #0 7";

fn ask(answer: Answer, next: u32) -> (Option<String>, Vec<String>) {
    let (judge, asked_at) = (judge(HISTORY), (SimTime(u64::from(next) * 1_000_000), EventId(next)));
    (judge.answer(&answer, asked_at), judge.options(&answer, asked_at))
}

fn answered(answer: &str, options: &[&str]) -> (Option<String>, Vec<String>) {
    let answer = (!answer.is_empty()).then(|| answer.to_owned());
    (answer, options.iter().map(|option| (*option).to_owned()).collect())
}

#[test]
fn the_next_leader_is_the_first_one_elected_after_the_question() {
    assert_eq!(ask(Answer::NextLeader, 3), answered("n1", &["n1", "n2", "n3"]));
    assert_eq!(ask(Answer::NextLeader, 6), answered("n3", &["n2", "n3"]));
    assert_eq!(ask(Answer::NextLeader, 7), answered("", &["n2", "n3"]));
}

#[test]
fn operations_answer_with_their_result_or_outcome() {
    assert_eq!(ask(Answer::Result("w".into()), 5), answered("7", &[]));
    assert_eq!(ask(Answer::Outcome("w".into()), 5), answered("ok", &["ok", "failed", "unknown"]));
    assert_eq!(ask(Answer::Outcome("v".into()), 5), answered("", &["ok", "failed", "unknown"]));
}

#[test]
fn measures_and_claims_can_be_asked_for() {
    assert_eq!(ask(Answer::Count(Measure::Leaders), 5), answered("2", &[]));
    let whether = |property| Answer::Whether(Claim::Violated(property));
    assert_eq!(ask(whether(Property::ElectionSafety), 5), answered("no", &["yes", "no"]));
    assert_eq!(ask(whether(Property::Convergence), 5), answered("", &["yes", "no"]));
}
