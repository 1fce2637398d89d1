//! Tests of conditions in claims.

use super::dsl::{cluster, tell_all};
use crate::{Claim, Invariant, Judge, Miss, Since, State, condition};
use pessimist_node::{EventId, SimTime};
use std::sync::Arc;

/// Returns the verdict on a claim about a history: whether it is true, and the reason.
fn verdict(history: &str, claim: Claim) -> (bool, String) {
    let text = match &claim {
        Claim::Always(invariant) => &invariant.that,
        Claim::Eventually { that: State::Meets(text), .. } => text,
        other => panic!("{other:?} has no condition"),
    };
    let condition = condition(text, &cluster()).unwrap_or_else(|problem| panic!("{}", problem.underlined(text)));
    let mut judge = Judge::new(cluster()).following(&[Arc::new(condition)]);
    tell_all(&mut judge, history);
    let verdict = judge.verdict(&claim, SimTime(1_000_000_000));
    (verdict.holds, verdict.text)
}

fn always(that: &str, after: Option<&str>) -> Claim {
    Claim::Always(Invariant { that: that.to_owned(), after: after.map(|label| Since::Beginning(label.to_owned())) })
}

#[test]
fn an_invariant_is_judged_after_each_handler() {
    // One handler of n1 stores both accounts.
    let history = "c1 puts #0 1\n n1 holds 60\n n1 holds-y 40\n n1 boots\n n1 holds 50\n n2 boots\n n1 holds-y 50";
    let (holds, text) = verdict(history, always("x + y = 100", None));
    assert_eq!((holds, text.as_str()), (false, "x + y = 100 is false at 0.007 (e7): x = 50, y = 40"));
    let (holds, text) = verdict(history, always("x + y >= 90", None));
    assert_eq!((holds, text.as_str()), (true, "x + y >= 90 from 0.005 on"));
}

#[test]
fn an_invariant_can_begin_at_a_label() {
    let history = "n1 leads 1\n mark calm\n n1 leads 2\n n1 leads 3";
    assert!(!verdict(history, always("count(BecameLeader) >= 2", None)).0);
    assert!(!verdict(history, always("count(BecameLeader) >= 2", Some("calm"))).0, "it is false when calm begins");
    assert!(verdict(history, always("count(BecameLeader) since calm <= 2", None)).0);
    assert!(!verdict(history, always("count(BecameLeader) since calm <= 1", None)).0);
    assert_eq!(verdict(history, always("Terms <= 3", Some("storm"))), (false, "\"storm\" never happened".to_owned()));
}

#[test]
fn the_values_are_those_of_the_moment_from_which_an_invariant_counts() {
    let history = "c1 puts #0 1 \n n1 holds 1 \n n1 boots \n n1 holds 2 \n mark calm \n n1 holds 3 \n n1 boots";
    assert_eq!(verdict(history, always("x = 9", None)).1, "x = 9 is false at 0.004 (e4): x = 1");
    assert_eq!(verdict(history, always("x = 9", Some("calm"))).1, "x = 9 is false at 0.007 (e7): x = 2");
}

#[test]
fn a_missed_claim_has_its_reason_as_data() {
    let mut judge = Judge::new(cluster()).following(&[Arc::new(condition("x = 9", &cluster()).unwrap())]);
    tell_all(&mut judge, "c1 puts #0 1 \n n1 holds 1 \n n1 boots \n n1 holds 2 \n mark calm \n n1 boots");
    let reason = |claim: Claim| judge.miss(&claim, SimTime(1_000_000_000));
    assert_eq!(reason(always("x = 9", None)), Some(Miss::False(Some(EventId(4)))));
    assert_eq!(reason(always("x = 9", Some("storm"))), Some(Miss::NeverHappened));
    assert_eq!(reason(Claim::Not(Box::new(always("x = 9", None)))), None);
    let eventually = |label: &str| Claim::Eventually {
        that: State::Meets("x = 9".to_owned()),
        after: Some(Since::Beginning(label.to_owned())),
        within: None,
    };
    assert_eq!(reason(eventually("calm")), Some(Miss::NotReached(EventId(7))));
    assert_eq!(reason(eventually("storm")), Some(Miss::NeverHappened));
}

#[test]
fn a_condition_that_was_never_known_proves_nothing() {
    let (holds, text) = verdict("n1 leads 1", always("x >= 0", None));
    assert_eq!(
        (holds, text.as_str()),
        (false, "x >= 0: nothing to judge: `x >= 0` never had a value on both sides when it mattered")
    );
}

#[test]
fn a_run_can_reach_a_condition() {
    let history = "mark calm\n n1 leads 1\n n2 leads 2\n n2 crashes";
    let reaches = |that: &str| Claim::Eventually {
        that: State::Meets(that.to_owned()),
        after: Some(Since::Beginning("calm".to_owned())),
        within: None,
    };
    assert_eq!(verdict(history, reaches("n2.role = leader")).1, "n2.role = leader after \"calm\": 2 ms");
    assert!(verdict(history, reaches("n2.down")).0);
    assert!(!verdict(history, reaches("n3.role = leader")).0);
}
