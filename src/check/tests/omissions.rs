//! Facts without their optional fields.

use super::dsl::judge;
use crate::{Claim, Measure, Property, Ruling, State, unseen};
use pessimist_node::SimTime;

#[track_caller]
fn check(history: &str, claim: Claim, expected: Ruling, words: &str) {
    let (ruling, verdict) = judge(history).ruling(&claim, SimTime(1_000_000_000));
    assert!(ruling == expected && verdict.text.contains(words), "{claim:?}: {ruling:?}, {}", verdict.text);
}

fn durable() -> Claim {
    Claim::Durable("w".to_owned())
}

#[test]
fn claims_about_applied_writes_name_the_missing_field() {
    let history = "c1 puts #0 w \n n1 appends 1 1 a \n n1 applies 1 a \n c1 ok #0";
    let field = "no fact Applied has the field operation";
    check(history, Claim::Holds(Property::AcksDurable), Ruling::NothingToJudge, field);
    check(history, Claim::AtMost(Measure::LostWrites, 0), Ruling::NothingToJudge, field);
    check(history, durable(), Ruling::Undecided, field);
    check(history, Claim::Not(Box::new(durable())), Ruling::Undecided, field);
    for that in [State::Applied("w".to_owned()), State::AllHave("w".to_owned()), State::Converged] {
        check(history, Claim::Eventually { that, after: None, within: None }, Ruling::Undecided, field);
    }
}

#[test]
fn a_protocol_that_answers_and_declares_nothing_is_not_accused() {
    let all_have = Claim::Eventually { that: State::AllHave("w".to_owned()), after: None, within: None };

    for claim in [durable(), all_have] {
        check("c1 puts #0 w \n c1 ok #0", claim.clone(), Ruling::Undecided, "no node declares");
        check("c1 puts #0 w \n c1 gives-up #0", claim, Ruling::Broken, "no node declares");
    }
}

#[test]
fn a_no_op_is_no_omission() {
    let no_op = "n1 leads 1 \n n1 appends 1 1 a \n n2 appends 1 1 a \n n1 applies 1 a";
    for history in [format!("c1 puts #0 w \n {no_op}"), format!("{no_op} \n c1 puts #0 w \n n2 applies 1 a")] {
        check(&history, durable(), Ruling::Broken, "never took effect");
    }
}

#[test]
fn a_write_is_lost_only_if_no_omission_explains_it() {
    let written = "c1 puts #0 w \n n1 applies 1 a #0 \n c1 ok #0";
    for claim in [Claim::Holds(Property::AcksDurable), Claim::AtMost(Measure::LostWrites, 0), durable()] {
        for (copy, ruling, words) in [
            ("n2 applies 1 a", Ruling::Undecided, "Applied of n2 lacks the field operation"),
            ("n2 appends 1 1 a", Ruling::Undecided, "no fact Appended has the field operation"),
            ("n2 applies 1 b", Ruling::Broken, ""),
        ] {
            check(&format!("{written} \n {copy} \n n2 leads 2"), claim.clone(), ruling, words);
        }
    }
}

#[test]
fn claims_about_timestamps_name_the_missing_field() {
    let history = "n1 ticks 1 \n n1 ticks 2";
    check(history, Claim::Holds(Property::TimestampBound), Ruling::NothingToJudge, "field bound");
    check(history, Claim::Holds(Property::ExternalConsistency), Ruling::NothingToJudge, "field operation");
}

#[test]
fn a_run_without_a_decision_says_so() {
    check("n1 sends", Claim::Holds(Property::Agreement), Ruling::NothingToJudge, "no node decided (");
    assert!(unseen(Property::Agreement).contains("no node decided in any visited state"));
}
