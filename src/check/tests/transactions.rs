//! Tests of decisions on several subjects, locks with names, doubts and isolation levels.

use super::dsl::judge;
use crate::{Claim, Measure, Property};
use pessimist_node::SimTime;

const LEVELS: [Property; 4] =
    [Property::ReadCommitted, Property::SnapshotIsolated, Property::Serializable, Property::StrictlySerializable];

/// Returns the isolation levels that a history keeps.
fn kept(history: &str) -> Vec<Property> {
    let judge = judge(history);
    LEVELS.into_iter().filter(|level| judge.verdict(&Claim::Holds(*level), SimTime(0)).holds).collect()
}

#[test]
fn decisions_on_different_subjects_may_differ() {
    assert_eq!(judge("n1 settles 4 1 \n n2 settles 5 0 \n n2 settles 4 1").violation(Property::Agreement), None);
    let split = judge("n1 settles 4 1 \n n2 settles 5 0 \n n2 settles 4 0");
    let violation = split.violation(Property::Agreement).unwrap();
    assert_eq!(violation.headline, "two decisions on 4 differ");
    assert_eq!(violation.seen, ["n1 decides 1 in e3", "n2 decides 0 in e5"]);
}

#[test]
fn locks_with_different_names_exclude_nobody() {
    assert_eq!(judge("c1 takes x 1 \n n2 takes y 1").violation(Property::MutualExclusion), None);
    assert_eq!(judge("c1 takes x 1 \n c1 gives x 1 \n n2 takes x 2").violation(Property::MutualExclusion), None);
    let violation =
        judge("c1 takes x 1 \n c1 takes y 1 \n n2 takes x 2").violation(Property::MutualExclusion).unwrap();
    assert_eq!(violation.headline, "two nodes hold the lock x");
}

#[test]
fn records_are_consumed_in_order() {
    assert_eq!(judge("n1 consumes 0 \n n2 consumes 1").violation(Property::OffsetsInOrder), None);
    let headline = |history: &str| judge(history).violation(Property::OffsetsInOrder).unwrap().headline;
    assert_eq!(headline("n1 consumes 0 \n n2 consumes 0"), "record 0 of x is taken twice");
    assert_eq!(headline("n1 consumes 0 \n n2 consumes 2"), "x goes on from record 0 to 2 and skips 1");
    assert_eq!(headline("n1 consumes 1"), "x begins with record 1 and skips 1");
}

#[test]
fn an_effect_happens_neither_twice_nor_never() {
    let acknowledged = "c1 adds #0 1 \n c1 ok #0 \n c1 adds #1 2 \n n1 pays #0";
    assert_eq!(judge(acknowledged).violation(Property::EffectOnce), None, "#1 was not acknowledged");
    let headline = |history: &str| judge(history).violation(Property::EffectOnce).unwrap().headline;
    assert_eq!(headline(&format!("{acknowledged} \n n1 pays #0")), "c1's append of 1 to x has its effect twice");
    assert_eq!(
        headline(&format!("{acknowledged} \n c1 ok #1")),
        "c1's append of 2 to x was acknowledged and never has its effect"
    );
    let other = format!("{acknowledged} \n c1 txn #2 x 1 \n c1 read #2");
    assert_eq!(headline(&other), "c1's T2 was acknowledged and never has its effect");
    assert_eq!(
        judge(&format!("n1 consumes 0 #0 \n {other}")).violation(Property::EffectOnce),
        None,
        "it is not in the log"
    );
}

#[test]
fn an_effect_outside_of_the_system_cannot_be_lost() {
    let history = "c1 adds #0 1 \n c1 ok #0 \n c1 adds #1 2 \n n1 applies 1 a #1 \n c1 ok #1";
    assert!(judge(history).violation(Property::AcksDurable).is_some());
    assert_eq!(judge(&format!("n1 pays #0 \n {history}")).violation(Property::AcksDurable), None);
}

#[test]
fn a_node_is_in_doubt_from_its_promise_to_the_decision() {
    let longest = |history: &str| judge(history).count(Measure::InDoubtMs);
    assert_eq!(longest("n1 promises 4 \n n1 sends \n n1 sends \n n1 settles 4 1"), 3);
    assert_eq!(
        longest("n1 promises 4 \n n1 crashes \n n1 boots \n n1 promises 4 \n n1 sends"),
        4,
        "a crash decides nothing"
    );
    assert_eq!(longest("n1 promises 4 \n n2 settles 4 1 \n n1 sends"), 2, "it does not know what n2 knows");
}

#[test]
fn each_isolation_level_forbids_its_anomalies() {
    let setup = "c1 txn #0 x 1 y 1 \n c1 read #0";
    let serial = format!("{setup} \n c1 txn #1 x ? x 2 \n c1 read #1 1 \n n1 txn #2 x ? x 3 \n n1 read #2 2");
    assert_eq!(kept(&serial), LEVELS);
    // Both read both keys, and each writes one.
    let skew =
        format!("{setup} \n c1 txn #1 x ? y ? x 2 \n n1 txn #2 x ? y ? y 2 \n c1 read #1 1 1 \n n1 read #2 1 1");
    assert_eq!(kept(&skew), LEVELS[..2]);
    let violation = judge(&skew).violation(Property::Serializable).unwrap();
    assert_eq!(violation.headline, "write skew, two transactions each came before the other (G2-item)");
    // A reader sees one write of a transaction, but not the other.
    let torn = format!("{setup} \n c1 txn #1 x 2 y 2 \n c1 read #1 \n n1 txn #2 x ? y ? \n n1 read #2 1 2");
    assert_eq!(kept(&torn), LEVELS[..1]);
    // A value that was aborted.
    let dirty = format!("{setup} \n c1 txn #1 x 2 \n c1 failed #1 \n n1 txn #2 x ? \n n1 read #2 2");
    assert_eq!(kept(&dirty), []);
    // An old value, after the new one was acknowledged.
    let stale = format!("{setup} \n c1 txn #1 x 2 \n c1 read #1 \n n1 txn #2 x ? \n n1 read #2 1");
    assert_eq!(kept(&stale), LEVELS[..3]);
}
