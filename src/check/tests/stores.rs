//! Tests of the properties of stores and of fencing: for each a history that satisfies it and one that violates it.

use super::dsl::{broken, judge};
use crate::{Claim, Measure, Property, Ruling};
use Property::*;
use pessimist_node::SimTime;

#[track_caller]
fn kept(property: Property, history: &str) {
    let judge = judge(history);
    assert_eq!(judge.violation(property), None, "{history}");
    assert!(judge.verdict(&Claim::Holds(property), SimTime::ZERO).holds, "{history}");
}

/// Checks that a history gives a property nothing to judge.
#[track_caller]
fn idle(property: Property, history: &str) {
    let (ruling, verdict) = judge(history).ruling(&Claim::Holds(property), SimTime::ZERO);
    assert_eq!((ruling, verdict.holds), (Ruling::NothingToJudge, false), "{property} of {history}: {}", verdict.text);
}

/// c1 writes 1, then c2 writes 2; both are acknowledged.
const TWO: &str = "c1 puts #0 1 \n c1 ok #0 \n c2 puts #1 2 \n c2 ok #1 \n";

#[test]
fn a_read_may_return_declared_members_from_a_key_that_no_client_writes() {
    let is_broken =
        |history: &str| judge(&format!("n1 members n1 n2 \n {history}")).violation(Linearizable).is_some();
    assert!(!is_broken("c1 gets #0 \n c1 ok #0 [\"n1\",\"n2\"]"));
    assert!(is_broken("c1 gets #0 \n c1 ok #0 [\"n1\",\"n3\"]"));
    assert!(is_broken("c1 puts #0 1 \n c1 ok #0 \n c1 gets #1 \n c1 ok #1 [\"n1\",\"n2\"]"));
}

#[test]
fn session_guarantees_are_judged_from_the_calls_of_a_run() {
    let back = broken(MonotonicReads, &format!("{TWO} c1 gets #2 \n c1 ok #2 2 \n c1 gets #3 \n c1 ok #3 1"));
    assert_eq!(back.headline, "c1 read x=2, then x=1: the reads went back in time");
    assert_eq!((back.event.0, back.seen[0].as_str()), (10, "c1 had read x=2 (e8)"));
    broken(ReadYourWrites, &format!("{TWO} c2 gets #2 \n c2 ok #2 1"));
    kept(CausallyConsistent, &format!("{TWO} c2 gets #2 \n c2 ok #2 2"));
    idle(ReadYourWrites, TWO);
    idle(MonotonicWrites, TWO);
    let unknown = judge("c1 puts #0 1 \n c2 puts #1 1").verdict(&Claim::Violated(MonotonicReads), SimTime::ZERO);
    assert!(!unknown.holds && unknown.text.starts_with("two writes of x store 1"), "{unknown:?}");
}

#[test]
fn stale_and_fresh_reads_are_counted() {
    let judge = judge(&format!("{TWO} c2 gets #2 \n c2 ok #2 1 \n c2 gets #3 \n c2 ok #3 2"));
    assert_eq!((judge.count(Measure::StaleReads), judge.count(Measure::FreshReads)), (1, 1));
    assert!(judge.verdict(&Claim::AtLeast(Measure::StaleReads, 1), SimTime::ZERO).holds);
}

#[test]
fn convergence() {
    kept(Convergence, &format!("{TWO} n1 holds 2 \n n2 holds 1 \n n3 holds 2 \n n2 holds 2"));
    let differ = broken(Convergence, &format!("{TWO} n1 holds 2 \n n2 holds 1 \n n3 holds 2"));
    assert_eq!(differ.headline, "n1 holds x=2 and n2 holds x=1 at the end");
    // The order of siblings does not matter; the order of a list does.
    kept(Convergence, "n1 holds 1 2 \n n2 holds 2 1 \n n3 holds 1 2");
    broken(Convergence, "n1 lists 1 2 \n n2 lists 2 1 \n n3 lists 1 2");
    // A node that never received the key is not equal. A node that is down does not count.
    broken(Convergence, "n1 holds 1 \n n2 holds 1");
    kept(Convergence, "n1 holds 1 \n n2 holds 1 \n n3 crashes");
    broken(Convergence, "n1 holds 1 \n n2 holds 1 \n n3 holds 1 \n n3 crashes \n n3 boots");
    assert!(!judge(TWO).verdict(&Claim::Holds(Convergence), SimTime::ZERO).holds, "nobody declares anything");
    // If owners are declared, only they count, including one that never received the key.
    kept(Convergence, "c1 owners n1 n2 \n n1 holds 1 \n n2 holds 1 \n n3 holds 7");
    broken(Convergence, "c1 owners n1 n3 \n n1 holds 1 \n n2 holds 1");
    broken(Convergence, "c1 owners n1 n2 \n n1 holds-y 1 \n n2 holds-y 1");
}

#[test]
fn no_resurrection() {
    let deleted = "c1 puts #0 1 \n n1 holds 1 \n n2 holds 1 \n c1 ok #0 \n c2 deletes #1 \n n1 holds \n c2 ok #1 \n";
    kept(NoResurrection, deleted);
    let back = broken(NoResurrection, &format!("{deleted} n1 holds 1"));
    assert_eq!(back.headline, "c1's x=1 comes back on n1, after c2's deletion of x");
    assert_eq!(judge(&format!("{deleted} n1 holds 1")).count(Measure::ResurrectedWrites), 1);
    // A late delivery is not a resurrection, because the node had not dropped the value; nor is a boot from an old disk.
    kept(NoResurrection, &format!("{deleted} n3 holds 1 \n n3 holds \n n2 holds"));
    kept(NoResurrection, &format!("{deleted} n1 crashes \n n1 boots \n n1 holds 1"));

    // A stand-in that has handed off its copy can get a late one. It must not go back while it holds the newer value.
    let replaced = "c1 puts #0 1 \n n1 holds 1 \n c1 ok #0 \n c1 puts #1 2 \n n1 holds 2 \n c1 ok #1 \n";
    kept(NoResurrection, &format!("c1 owners n2 n3 \n {replaced} n1 holds \n n1 holds 1"));
    broken(NoResurrection, &format!("c1 owners n2 n3 \n {replaced} n1 holds 1"));
    broken(NoResurrection, &format!("c1 owners n1 n2 \n {replaced} n1 holds \n n1 holds 1"));
    // A deletion that is not acknowledged yet may be undone.
    kept(
        NoResurrection,
        "c1 puts #0 1 \n n1 holds 1 \n c1 ok #0 \n c2 deletes #1 \n n1 holds \n n1 holds 1 \n c2 ok #1",
    );
    // The value was overwritten instead of deleted.
    let over = "c1 puts #0 1 \n n1 holds 1 \n c1 ok #0 \n c2 puts #1 2 \n n1 holds 2 \n c2 ok #1 \n";
    broken(NoResurrection, &format!("{over} n1 holds 1"));
    broken(NoResurrection, &format!("{over} n1 holds 1 2"));
    // The value was dropped before the newer write began, as in a hinted handoff.
    let handed = "c1 puts #0 1 \n c1 ok #0 \n n3 holds 1 \n n3 holds \n c2 puts #1 2 \n c2 ok #1 \n n3 holds 1";
    kept(NoResurrection, handed);
    // If two writes overlap, either may be the last.
    kept(
        NoResurrection,
        "c1 puts #0 1 \n n1 holds 1 \n c2 puts #1 2 \n n1 holds 2 \n c2 ok #1 \n c1 ok #0 \n n1 holds 1",
    );
}

#[test]
fn replicas_must_store_writes_in_order() {
    let own = "c1 puts #0 1 \n n1 holds 1 \n c1 ok #0 \n c1 puts #1 2 \n n1 holds 2 \n c1 ok #1 \n";
    kept(MonotonicWrites, &format!("{own} n2 holds 1 \n n2 holds 2"));
    let early = broken(MonotonicWrites, &format!("{own} n2 holds 2 \n n2 holds 1"));
    assert_eq!(early.headline, "n2 stored c1's x=2 before c1's x=1");
    // A write that a replica never held may have been overtaken by a later one. n1 held 1 before 2.
    kept(MonotonicWrites, &format!("{own} n2 holds 2"));
    kept(MonotonicWrites, &format!("{own} n1 holds 1"));
    let answer = "c1 puts #0 1 \n n1 holds 1 \n c1 ok #0 \n c2 gets #1 \n c2 ok #1 1 \n c2 puts #2 2 \n n1 holds 2 \n c2 ok #2 \n";
    kept(WritesFollowReads, &format!("{answer} n2 holds 1 \n n2 holds 2"));
    let early = broken(WritesFollowReads, &format!("{answer} n2 holds 2 \n n2 holds 1"));
    assert_eq!(early.headline, "n2 stored c2's x=2 before c1's x=1");
    idle(MonotonicWrites, &format!("{answer} n2 holds 2 \n n2 holds 1"));
    // If the replica keeps both as siblings, it has not gone back. For lists, a quorum may combine the parts.
    kept(MonotonicWrites, &format!("{own} n2 holds 2 \n n2 holds 2 1"));
    let list = "c1 adds #0 1 \n c1 ok #0 \n c1 adds #1 2 \n c1 ok #1 \n";
    kept(MonotonicWrites, &format!("{list} n2 lists 2 \n n2 lists 2 1"));
    // Values from one snapshot arrive in one step.
    kept(MonotonicWrites, &format!("{own} n2 holds 1 2"));
}

/// c2 writes `y` after it has read `x`, so that `y` is like an answer to `x`.
#[test]
fn an_answer_must_not_arrive_before_its_question() {
    let asked = "c1 puts #0 1 \n n1 holds 1 \n c1 ok #0 \n c2 gets #1 \n c2 ok #1 1 \n c2 puts-y #2 2 \n n1 holds-y 2 \n c2 ok #2 \n";
    let early = format!("{asked} n2 holds-y 2 \n c1 gets-y #3 \n c1 ok #3 2 \n c1 gets #4 \n c1 ok #4 \n");
    let seen = broken(WritesFollowReads, &format!("{early} n2 holds 1"));
    assert_eq!(seen.headline, "n2 stored c2's y=2 before c1's x=1");
    assert_eq!(seen.seen[2], "c1 read y=2 in e13, then x=nothing in e15");
    assert_eq!(broken(WritesFollowReads, &early).headline, "n2 stored c2's y=2 without c1's x=1");
    // No violation if no replica stores the two in the wrong order, or if no client missed a write.
    kept(WritesFollowReads, &early.replace("n2 holds-y 2", ""));
    kept(WritesFollowReads, &format!("{asked} n2 holds-y 2 \n n2 holds 1"));
    broken(CausallyConsistent, &early);
}

#[test]
fn lost_writes_are_found_if_clients_do_not_declare_what_they_had_seen() {
    kept(WritesKept, &format!("{TWO} n1 holds 1 \n n1 holds 2"));
    let gone = broken(WritesKept, &format!("{TWO} n1 holds 2 \n n1 holds 1"));
    assert_eq!(gone.headline, "c2's x=2 was acknowledged and is gone");
    assert_eq!(judge(&format!("{TWO} n1 holds 1")).count(Measure::LostWrites), 1);
    broken(WritesKept, &format!("{TWO} n1 holds"));
    broken(WritesKept, &format!("{TWO} n1 holds 2 \n n1 crashes \n n1 boots"));
    // No loss: one of two overlapping writes is overwritten, a deletion follows, or another replica holds the value.
    kept(WritesKept, "c1 puts #0 1 \n c2 puts #1 2 \n c1 ok #0 \n c2 ok #1 \n n1 holds 1");
    kept(WritesKept, &format!("{TWO} c1 deletes #2 \n n1 holds"));
    kept(WritesKept, &format!("{TWO} n1 holds 1 \n n2 holds 2"));
    // If the client declares what it had seen, a deletion removes only that.
    let one = "c1 puts #0 1 \n c1 replaces #0 \n c1 ok #0 \n n1 holds 1 \n c2 deletes #1 \n";
    kept(WritesKept, &format!("{one} c2 replaces #1 1 \n n1 holds \n c2 ok #1"));
    broken(WritesKept, &format!("{one} c2 replaces #1 \n n1 holds \n c2 ok #1"));
    let list = "c1 adds #0 1 \n c1 ok #0 \n c1 adds #1 2 \n c1 ok #1 \n";
    kept(WritesKept, &format!("{list} n1 lists 1 2"));
    broken(WritesKept, &format!("{list} n1 lists 2"));
    idle(WritesKept, "c1 adds #0 1 \n n1 lists 2");
}

/// c1 has written 1, which n1 and n2 hold; c2 begins to write 2 without having seen a value.
const BLIND: &str =
    "c1 puts #0 1 \n c1 overwrites #0 \n n1 holds 1 \n n2 holds 1 \n c1 ok #0 \n c2 puts #1 2 \n c2 overwrites #1 \n";

#[test]
fn with_last_write_wins_a_write_replaces_finished_ones() {
    kept(WritesKept, &format!("{BLIND} n1 holds 2 \n n2 holds 2 \n c2 ok #1"));
    // In a store with siblings, a writer that has seen nothing replaces nothing.
    broken(WritesKept, &format!("{BLIND} n1 holds 2 \n n2 holds 2 \n c2 ok #1").replace("overwrites", "replaces"));
    // A deletion replaces finished writes too.
    let deleted = BLIND.replace("c2 puts #1 2", "c2 deletes #1");
    kept(WritesKept, &format!("{deleted} n1 holds \n n2 holds \n c2 ok #1"));
    broken(WritesKept, &format!("{deleted} c2 failed #1 \n n1 holds \n n2 holds"));
    // A third write begins after both: it replaces the second, which had replaced the first.
    let third = "c2 ok #1 \n c1 puts #2 3 \n c1 overwrites #2 1 \n n1 holds 3 \n n2 holds 3 \n c1 ok #2";
    kept(WritesKept, &format!("{BLIND} n1 holds 2 \n n2 holds 2 \n {third}"));
}

#[test]
fn with_last_write_wins_one_of_two_overlapping_writes_is_lost() {
    let both = "c1 puts #0 1 \n c1 overwrites #0 \n c2 puts #1 2 \n c2 overwrites #1 \n n1 holds 1 \n n2 holds 1 \n n1 holds 2 \n c1 ok #0 \n c2 ok #1 \n";
    let gone = broken(WritesKept, &format!("{both} n2 holds 2"));
    assert_eq!(gone.headline, "c1's x=1 was acknowledged and is gone");
    assert_eq!(gone.seen[1], "no node holds it at the end, and no write that began after it replaced it");
    kept(WritesKept, &format!("{both} n2 holds 1"));
    // A later write that merges the remaining value does not restore the lost one.
    let merged = "c1 puts #2 3 \n c1 overwrites #2 2 \n n1 holds 3 \n n2 holds 3 \n c1 ok #2";
    broken(WritesKept, &format!("{both} n2 holds 2 \n {merged}"));
    // If some node still held it when the later write began, the later write replaced it.
    kept(WritesKept, &format!("{both} {merged}"));
    // A slow clock lets an earlier write win over a later one: at once, or when a replica receives both.
    let early = broken(WritesKept, &format!("{BLIND} c2 ok #1"));
    assert_eq!(early.headline, "c2's x=2 was acknowledged and is gone");
    broken(WritesKept, &format!("{BLIND} n2 holds 2 \n c2 ok #1 \n n2 holds 1"));
    // A write that no node has held replaces nothing: the first write was lost with the disks, not overwritten.
    let wiped = format!("{BLIND} n1 crashes \n n1 boots \n n2 crashes \n n2 boots");
    assert_eq!(judge(&format!("{wiped} \n c2 ok #1")).count(Measure::LostWrites), 2);
}

#[test]
fn fencing_order() {
    let first =
        "c1 puts #0 1 \n c1 takes-lock 1 \n c2 puts #1 2 \n c2 takes-lock 2 \n n1 applies 1 b #1 \n c2 ok #1 \n";
    let old = broken(FencingOrder, &format!("{first} n1 applies 2 a #0"));
    assert_eq!(old.headline, "n1 accepts c1's x=1 with token 1 after token 2");
    kept(FencingOrder, &format!("{first} c1 failed #0"));
    // Another resource has not seen the newer token. A client that acquires the lock again has a newer one.
    kept(FencingOrder, &format!("{first} n2 applies 1 a #0"));
    kept(FencingOrder, &format!("{first} c1 takes-lock 3 \n n1 applies 2 a #0"));
    // Writes without a lock give the property nothing to judge.
    idle(FencingOrder, "c1 puts #0 1 \n n1 applies 1 a #0");
}

#[test]
fn a_replay_after_a_restart_is_no_late_write() {
    let locks = "c1 puts #0 1 \n c1 takes-lock 1 \n c2 puts #1 2 \n c2 takes-lock 2";
    let writes = "n1 applies 1 a #0 \n n1 applies 2 b #1";
    let replayed = format!("{locks} \n {writes} \n n1 crashes \n n1 boots \n {writes}");

    kept(FencingOrder, &replayed);
    broken(FencingOrder, &format!("{replayed} \n n1 applies 3 a #0"));
}

#[test]
fn a_call_follows_both_overlapping_calls_of_its_client() {
    let writes = "c1 puts-y #0 1 \n c1 puts #1 2 \n c1 ok #0";

    let after_both = format!("{writes} \n c1 ok #1 \n c1 gets #2 \n c1 ok #2");
    broken(SequentiallyConsistent, &after_both);

    let during_one = format!("{writes} \n c1 gets #2 \n c1 ok #1 \n c1 ok #2");
    kept(SequentiallyConsistent, &during_one);
}

#[test]
fn a_call_that_timed_out_does_not_hide_the_order_of_later_ones() {
    let history = "c2 puts #0 1 \n c2 ok #0 \n c1 gets #1 \n c1 ok #1 1 \n \
                   c1 gets-y #2 \n c1 puts-y #3 1 \n c1 gives-up #3 \n c1 puts #4 2 \n c1 ok #2 \n c1 ok #4 \n \
                   c1 gets #5 \n c1 ok #5 1";

    broken(SequentiallyConsistent, history);
}
