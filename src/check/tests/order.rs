//! Tests of the properties of broadcasts, logical clocks and snapshots: for each a history that satisfies it and one that
//! violates it.

use super::dsl::{broken, judge};
use crate::Property;
use Property::*;

#[track_caller]
fn kept(properties: &[Property], history: &str) {
    let judge = judge(history);
    for property in properties {
        assert_eq!(judge.violation(*property), None, "{history}");
    }
}

#[test]
fn integrity() {
    kept(&[Integrity], "n1 broadcasts 7 \n n1 delivers 7 n1 \n n2 delivers 7 n1");
    kept(&[Integrity], "n1 broadcasts 7 \n n2 delivers 7 n1 \n n2 crashes \n n2 boots \n n2 delivers 7 n1");
    let twice = broken(Integrity, "n1 broadcasts 7 \n n2 delivers 7 n1 \n n2 delivers 7 n1");
    assert_eq!(twice.headline, "n2 delivers 7 from n1 twice");
    let invented = broken(Integrity, "n1 broadcasts 7 \n n2 delivers 8 n1");
    assert_eq!(invented.headline, "n2 delivers 8 from n1 which nobody broadcast");
}

#[test]
fn two_broadcasts_of_one_value_are_two_messages() {
    let twice = "n1 broadcasts 7 \n n1 broadcasts 7 \n n1 delivers 7 n1 \n n1 delivers 7 n1 \n n2 delivers 7 n1";
    kept(&[Integrity, FifoDelivery, TotalOrder], twice);

    assert_eq!(
        broken(ReliableDelivery, &format!("{twice} \n n3 crashes")).headline,
        "n2 never delivers 7 (broadcast 2) from n1"
    );
    assert_eq!(
        broken(Integrity, &format!("{twice} \n n1 delivers 7 n1")).headline,
        "n1 delivers 7 from n1 3 times, after 2 broadcasts"
    );
}

#[test]
fn deliveries_survive_a_restart_unless_the_node_has_lost_them() {
    let history = |restart: &str, value: i64| {
        format!(
            "n1 broadcasts 1 \n n1 broadcasts 2 \n n2 delivers 1 n1 \n n2 crashes \n {restart} \n n2 delivers {value} n1"
        )
    };

    kept(&[FifoDelivery], &history("n2 boots", 2));
    broken(FifoDelivery, &history("n2 boots \n n2 recovers 0 0", 2));
    broken(FifoDelivery, &history("n2 wiped \n n2 boots", 2));

    kept(&[Integrity], &history("n2 boots \n n2 recovers 0 0", 1));
    broken(Integrity, &history("n2 boots \n n2 recovers 1 0", 1));
}

#[test]
fn a_value_that_is_repeated_after_a_restart_has_its_place_if_the_sender_remembers_it() {
    let history = |boot: &str| {
        format!(
            "n1 broadcasts 1 \n n1 delivers 1 n1 \n n1 crashes \n {boot} \n n1 broadcasts 1 \n n1 broadcasts 2 \n \
             n2 delivers 1 n1 \n n2 delivers 2 n1"
        )
    };

    broken(FifoDelivery, &history("n1 boots \n n1 recovers 1 0"));
    kept(&[FifoDelivery], &history("n1 boots"));
}

#[test]
fn a_remembered_delivery_that_nobody_has_broadcast_breaks_only_integrity() {
    let history =
        "n1 delivers 9 n1 \n n1 crashes \n n1 boots \n n1 recovers 1 0 \n n1 broadcasts 1 \n n2 delivers 1 n1";
    broken(Integrity, history);
    kept(&[FifoDelivery, CausalDelivery], history);
}

const ALL_DELIVER_ONE: &str = "n1 broadcasts 1 \n n1 delivers 1 n1 \n n2 delivers 1 n1 \n n3 delivers 1 n1 \n";

#[test]
fn validity_and_reliable_delivery() {
    kept(&[BroadcastValidity, ReliableDelivery], ALL_DELIVER_ONE);
    let partly = "n1 broadcasts 1 \n n1 delivers 1 n1 \n n2 delivers 1 n1";
    assert_eq!(broken(BroadcastValidity, partly).headline, "n3 never delivers 1 from n1");
    broken(ReliableDelivery, partly);
    // Nobody needs to deliver the message of a sender that crashed, unless a correct node did. Crashed nodes need not deliver.
    kept(&[BroadcastValidity], &format!("{partly} \n n1 crashes"));
    broken(ReliableDelivery, &format!("{partly} \n n1 crashes"));
    kept(&[BroadcastValidity, ReliableDelivery], &format!("{partly} \n n3 crashes"));
    kept(&[ReliableDelivery], "n1 broadcasts 1 \n n1 delivers 1 n1 \n n1 crashes");
    broken(BroadcastValidity, "n1 broadcasts 1");
}

#[test]
fn uniform_agreement() {
    kept(&[UniformAgreement], ALL_DELIVER_ONE);
    // Crashed nodes need not deliver, and a message that no node has delivered need not be delivered at all.
    kept(&[UniformAgreement], "n1 broadcasts 1 \n n1 delivers 1 n1 \n n2 delivers 1 n1 \n n3 crashes");
    kept(&[UniformAgreement], "n1 broadcasts 1 \n n1 crashes");
    let alone = "n1 broadcasts 1 \n n1 delivers 1 n1 \n n1 crashes";
    kept(&[ReliableDelivery], alone);
    let violation = broken(UniformAgreement, alone);
    assert_eq!(violation.seen, ["n1, which crashed, delivered it in e4; n2 had not delivered it by the end"]);
    // Its deliveries before the crash still count after the restart.
    broken(UniformAgreement, &format!("{alone} \n n1 boots"));
}

/// c1 writes 1 without having seen a value; then it begins to write 2 (#1).
const WROTE: &str = "c1 puts #0 1 \n c1 replaces #0 \n n1 holds 1 \n c1 ok #0 \n c1 puts #1 2 \n";

#[test]
fn writes_kept() {
    kept(&[WritesKept, SiblingsConcurrent], &format!("{WROTE} c1 replaces #1 \n n1 holds 1 2 \n c1 ok #1"));
    kept(&[WritesKept, SiblingsConcurrent], &format!("{WROTE} c1 replaces #1 1 \n n1 holds 2 \n c1 ok #1"));
    let gone = broken(WritesKept, &format!("{WROTE} c1 replaces #1 \n n1 holds 2 \n c1 ok #1"));
    assert_eq!(gone.headline, "c1's x=1 was acknowledged and is gone");
    // A write replaces another only if some node has held it.
    broken(WritesKept, &format!("{WROTE} c1 replaces #1 1 \n n1 holds"));
    // Another node still holds it. A write that was never acknowledged may disappear.
    kept(&[WritesKept], &format!("{WROTE} c1 replaces #1 \n n2 holds 1 \n n1 holds 2 \n c1 ok #1"));
    kept(&[WritesKept], "c1 puts #0 1 \n c1 replaces #0 \n n1 holds 1 \n n1 holds");
    // A node that boots with an empty disk has lost its values; a node that is down may come back with them.
    kept(&[WritesKept], &format!("{WROTE} n1 crashes"));
    broken(WritesKept, &format!("{WROTE} n2 holds 7 \n n1 crashes \n n1 boots"));
}

#[test]
fn siblings_concurrent() {
    let both = format!("{WROTE} c1 replaces #1 1 \n n1 holds 1 2");
    assert_eq!(broken(SiblingsConcurrent, &both).headline, "n1 holds x=1 next to 2, which replaced it");
    // The writer of 3 has seen 1 indirectly, through 2.
    let third = format!("{WROTE} c1 replaces #1 1 \n n1 holds 2 \n c1 puts #2 3 \n c1 replaces #2 2 \n n1 holds 1 3");
    broken(SiblingsConcurrent, &third);
    kept(&[SiblingsConcurrent], &format!("{WROTE} c1 replaces #1 \n n1 holds 1 2"));
}

#[test]
fn fifo_delivery() {
    let two = "n1 broadcasts 1 \n n1 broadcasts 2 \n";
    kept(&[FifoDelivery, CausalDelivery], &format!("{two} n2 delivers 1 n1 \n n2 delivers 2 n1"));
    let violation = broken(FifoDelivery, &format!("{two} n2 delivers 2 n1"));
    assert_eq!(violation.headline, "n2 delivers 2 from n1 before 1 from n1");
}

#[test]
fn causal_delivery() {
    let answer = "n1 broadcasts 1 \n n2 delivers 1 n1 \n n2 broadcasts 2 \n";
    kept(&[CausalDelivery], &format!("{answer} n3 delivers 1 n1 \n n3 delivers 2 n2"));
    let early = format!("{answer} n3 delivers 2 n2 \n n3 delivers 1 n1");
    assert_eq!(broken(CausalDelivery, &early).headline, "n3 delivers 2 from n2 before 1 from n1");
    kept(&[FifoDelivery], &early);
    // n2 had not delivered 1, so the two messages are concurrent.
    kept(&[CausalDelivery], "n1 broadcasts 1 \n n2 broadcasts 2 \n n3 delivers 2 n2 \n n3 delivers 1 n1");
}

#[test]
fn total_order() {
    let two = "n1 broadcasts 1 \n n2 broadcasts 2 \n";
    kept(
        &[TotalOrder],
        &format!("{two} n1 delivers 1 n1 \n n1 delivers 2 n2 \n n2 delivers 1 n1 \n n2 delivers 2 n2"),
    );
    // A missing message does not change the order.
    kept(&[TotalOrder], &format!("{two} n1 delivers 1 n1 \n n1 delivers 2 n2 \n n2 delivers 2 n2"));
    broken(
        TotalOrder,
        &format!("{two} n1 delivers 1 n1 \n n2 delivers 2 n2 \n n1 delivers 2 n2 \n n2 delivers 1 n1"),
    );
    broken(
        TotalOrder,
        &format!("{two} n1 delivers 1 n1 \n n1 delivers 2 n2 \n n2 delivers 2 n2 \n n2 delivers 1 n1"),
    );
}

#[test]
fn clock_condition() {
    kept(&[ClockCondition, StrongClockCondition], "n2 ticks 1 \n n2 sends \n n1 hears e4 \n n1 ticks 2");
    broken(ClockCondition, "n2 ticks 5 \n n2 sends \n n1 hears e4 \n n1 ticks 2");
    broken(ClockCondition, "n2 ticks 1 \n n2 ticks 1");
    // The numbers of concurrent events are ordered, which only violates the strong condition.
    kept(&[ClockCondition], "n2 ticks 1 \n n1 ticks 2");
    broken(StrongClockCondition, "n2 ticks 1 \n n1 ticks 2");
    broken(StrongClockCondition, "n2 ticks 2 \n n1 ticks 1");
}

#[test]
fn strong_clock_condition() {
    let both = [ClockCondition, StrongClockCondition];
    kept(&both, "n2 ticks 0 1 0 \n n3 ticks 0 0 1 \n n2 sends \n n1 hears e5 \n n1 ticks 1 1 0");
    broken(ClockCondition, "n2 ticks 0 1 0 \n n2 sends \n n1 hears e4 \n n1 ticks 0 1 0");
    // n1's vector contains an event of n2 that n1 cannot know of.
    broken(StrongClockCondition, "n2 ticks 0 1 0 \n n1 ticks 1 1 0");
}

#[test]
fn consistent_cut() {
    let money = "n1 deposits 100 \n n2 deposits 100 \n";
    // n2 sends 10, which arrives before n1 records its state. n2 records its own state after sending, or before.
    let after = format!("{money} n2 sends \n n2 records 90 \n n1 hears e5 \n n1 boots \n n1 records 110");
    kept(&[ConsistentCut, MoneyConserved], &after);
    let before = format!("{money} n2 records 100 \n n2 sends \n n1 hears e6 \n n1 boots \n n1 records 110");
    let violation = broken(ConsistentCut, &before);
    assert_eq!(violation.headline, "n1's part depends on what n2 did after recording its own");
    assert_eq!(broken(MoneyConserved, &before).headline, "the snapshot contains 210 of 200");
    // The money is in transit, and recorded with the channel.
    kept(
        &[ConsistentCut, MoneyConserved],
        &format!("{money} n1 records 100 \n n2 sends \n n2 records 90 \n n1 found 10 n2"),
    );
}

#[test]
fn snapshots_without_markers_must_follow_one_another() {
    let first = "n1 deposits 100 \n n2 deposits 100 \n n1 records 100";
    kept(&[MoneyConserved], &format!("{first} \n n2 records 100 \n n2 records 90 \n n1 records 110"));
    let wrong = format!("{first} \n n2 records 100 \n n2 records 90 \n n1 records 100");
    assert_eq!(broken(MoneyConserved, &wrong).headline, "the snapshot contains 190 of 200");
    let overlapping = super::dsl::judge(&format!("{first} \n n1 records 90 \n n2 records 110 \n n2 records 100"));
    assert!(overlapping.check(MoneyConserved).unwrap_err().contains("overlap"));
}
