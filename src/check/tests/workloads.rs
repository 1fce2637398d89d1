//! Tests of the properties of Maelstrom's workloads. In their histories `c1 does #0 add 5` starts an operation, and `c1 has #0 [1]` ends it.

use super::dsl::{broken, judge};
use crate::{Claim, Property, Property::*, Ruling};
use pessimist_node::SimTime;

#[track_caller]
fn assert_ruling(property: Property, expected: Ruling, history: &str) {
    let (ruling, verdict) = judge(history).ruling(&Claim::Holds(property), SimTime(u64::MAX));
    assert_eq!(ruling, expected, "{}", verdict.text);
}

#[track_caller]
fn assert_broken(property: Property, history: &str, headline: &str) {
    assert_eq!(broken(property, history).headline, headline);
}

#[test]
fn an_echo_must_come_and_be_right() {
    assert_broken(Echoed, "c1 does #0 echo 1 \n c1 has #0 2", "a wrong echo");
    assert_broken(Echoed, "c1 does #0 echo 1 \n c1 gives-up #0", "no echo");
    assert_broken(Echoed, "c1 does #0 echo 1 \n c1 failed #0", "an error instead of an echo");
    assert_ruling(Echoed, Ruling::Held, "c1 does #0 echo 1 \n c1 has #0 1 \n c1 does #1 echo 2");
}

#[test]
fn an_id_must_be_new_for_all_clients() {
    let history = |id| format!("c1 does #0 generate \n c1 has #0 [1] \n c2 does #1 generate \n c2 has #1 {id}");
    assert_broken(UniqueIds, &history("[1]"), "the id [1] twice");
    assert_ruling(UniqueIds, Ruling::Held, &history("1"));
}

#[test]
fn each_final_read_must_have_each_element_that_a_client_knows() {
    let history = |end: &str, last: &str| {
        format!(
            "c1 does #0 add 7 \n {end} \n wait \n c1 does #8 read \n c1 has #8 [] \n c2 does #9 read \n c2 has #9 {last}"
        )
    };
    assert_broken(ElementsKept, &history("c1 ok #0", "[]"), "7 is lost");
    assert_broken(ElementsKept, &history("c1 ok #0", "[7]"), "7 is lost");
    assert_broken(ElementsKept, &history("c1 gives-up #0", "[7]"), "7 is lost");
    let unknown = "c1 does #0 add 7 \n c1 gives-up #0 \n c1 does #1 add 8 \n c1 ok #1";
    assert_ruling(ElementsKept, Ruling::Held, &format!("{unknown} \n wait \n c1 does #2 read \n c1 has #2 [8]"));
}

#[test]
fn no_read_may_have_an_element_that_nobody_added() {
    let history = |before: &str, early: &str, last: &str| {
        format!(
            "c1 does #0 add 7 \n c1 ok #0 \n {before} \n c1 does #5 read \n c1 has #5 {early} \n \
             c1 does #6 add 8 \n c1 ok #6 \n wait \n c1 does #7 read \n c1 has #7 {last}"
        )
    };
    assert_broken(ElementsKept, &history("", "[7]", "[7,8,9]"), "nobody has added 9");
    assert_broken(ElementsKept, &history("", "[9]", "[7,8]"), "nobody has added 9");
    assert_broken(ElementsKept, &history("", "[8]", "[7,8]"), "nobody has added 8");
    assert_broken(ElementsKept, &history("", "[]", "[7,8,\"7\"]"), "nobody has added \"7\"");
    let refused = "c2 does #1 add 9 \n c2 failed #1";
    assert_broken(ElementsKept, &history(refused, "[]", "[7,8,9]"), "the refused element 9 is stored");
    let repeated = format!("{refused} \n c2 does #2 add 9 \n c2 gives-up #2");
    assert_ruling(ElementsKept, Ruling::Held, &history(&repeated, "[9]", "[7,8,9]"));
}

#[test]
fn initial_values_are_named_unless_keys_must_begin_without_one() {
    let register = |found| format!("c1 does #0 txn [[\"get\",\"x\"],[\"put\",\"x\",1]] \n c1 has #0 [{found}]");
    let list = |found| format!("c1 does #0 txn [[\"append\",\"x\",1],[\"get\",\"x\"]] \n c1 has #0 [{found}]");
    for level in [ReadUncommitted, ReadCommitted, SnapshotIsolated, Serializable, StrictlySerializable] {
        for (history, initial) in [(register("0"), "0"), (list("[777,1]"), "[777]")] {
            let (ruling, verdict) = judge(&history).ruling(&Claim::Holds(level), SimTime(0));
            assert_eq!(ruling, Ruling::Held);
            assert!(verdict.text.ends_with(&format!(", if x began with {initial}")), "{}", verdict.text);
            let mut strict = judge(&history);
            strict.set_maelstrom_rules(true);
            assert!(strict.violation(level).is_some(), "{level}: {history}");
        }
        assert_ruling(level, Ruling::Broken, "c1 txn #0 x ? \n c1 read #0 5 \n c1 txn #1 x ? \n c1 read #1 6");
        assert_ruling(level, Ruling::Held, &register("[]"));
        assert_ruling(level, Ruling::Held, &list("[1]"));
    }
}

#[test]
fn a_read_is_final_only_after_the_recovery_from_writes_and_faults() {
    let history = |between| format!("c1 does #0 add 7 \n c1 ok #0 \n {between} \n c1 does #1 read \n c1 has #1 []");
    for between in ["", "n1 crashes \n wait", "n1 crashes \n wait \n n1 restarts", "wait \n c2 does #2 add 8"] {
        assert_ruling(ElementsKept, Ruling::NothingToJudge, &history(between));
    }
    assert_ruling(ElementsKept, Ruling::Broken, &history("n1 crashes \n n1 restarts \n wait"));
}

#[test]
fn a_counter_may_have_any_of_its_unknown_adds() {
    let adds = "c1 does #0 add 5 \n c1 ok #0 \n c1 does #1 add -2 \n c1 gives-up #1 \n c1 does #2 add 4 \n \
                c2 does #3 add 100 \n c2 failed #3";
    for sum in [0, 3, 4, 5, 6, 7, 9, 10, 105] {
        let expected = if [3, 5, 7, 9].contains(&sum) { Ruling::Held } else { Ruling::Broken };
        assert_ruling(SumKept, expected, &format!("{adds} \n wait \n c1 does #4 read \n c1 has #4 {sum}"));
    }
}

#[test]
fn each_way_to_break_a_log_is_named() {
    let sends = "c1 does #0 send 10 \n c1 has #0 [\"a\",2] \n c1 does #1 send 11 \n c1 has #1 [\"a\",5] \n \
                 c1 does #2 send 12 \n c1 failed #2 \n c1 does #3 send 13 \n c1 gives-up #3 \n wait";
    let polled =
        |name, from, records| format!("{sends} \n c1 does #4 {name} \n c1 has #4 [[\"a\",{from},[{records}]]]");
    for (from, records, headline) in [
        (0, "[2,11]", "offset 2 of a has two messages"),
        (0, "[2,10],[3,10]", "the message 10 is stored twice"),
        (6, "[6,12]", "the refused message 12 is stored"),
        (6, "[6,99]", "nobody has sent the message 99"),
        (0, "[5,11]", "a poll skips offset 2 of a"),
        (0, "[2,10],[6,13]", "a poll skips offset 5 of a"),
        (3, "[2,10]", "a poll of a goes back to offset 2"),
        (0, "[2,10],[2,10]", "a poll of a goes back to offset 2"),
    ] {
        assert_broken(RecordsKept, &polled("poll", from, records), headline);
    }
    assert_broken(RecordsKept, &polled("poll-all", 0, "[2,10]"), "the message 11 is lost");
    let earlier = format!("{sends} \n c1 does #4 send 14 \n c1 has #4 [\"a\",3]");
    assert_broken(RecordsKept, &earlier, "a later send to a gets a smaller offset");
    assert_ruling(RecordsKept, Ruling::Held, &polled("poll", 0, "[2,10]"));
    assert_ruling(RecordsKept, Ruling::Held, &polled("poll-all", 0, "[2,10],[4,13],[5,11]"));
}

#[test]
fn final_reads_without_an_acknowledged_write_judge_nothing() {
    let history = |read| format!("c1 does #0 add 7 \n c1 failed #0 \n wait \n c1 does #1 read \n c1 has #1 {read}");
    assert_ruling(ElementsKept, Ruling::NothingToJudge, &history("[]"));
    assert_ruling(SumKept, Ruling::NothingToJudge, &history("0"));
}

#[test]
fn a_final_poll_that_does_not_succeed_is_no_good_verdict() {
    let polling = "c1 adds #0 1 \n c1 has #0 [\"x\",0] \n wait \n c1 does #1 poll-all";
    assert_ruling(RecordsKept, Ruling::Undecided, polling);
    assert_broken(RecordsKept, &format!("{polling} \n c1 gives-up #1"), "the message 1 of x cannot be polled");
    assert_broken(RecordsKept, &format!("{polling} \n c1 has #1 []"), "the message 1 of x is lost");
    assert_ruling(RecordsKept, Ruling::Held, &format!("{polling} \n c1 has #1 [[\"x\",0,[[0,1]]]]"));
}

#[test]
fn read_uncommitted_forbids_only_writes_in_a_cycle() {
    let appends = |first, second| format!("[[\"append\",\"x\",{first}],[\"append\",\"y\",{second}]]");
    let history = |lists| {
        format!(
            "c1 does #0 txn {} \n c1 has #0 [] \n c2 does #1 txn {} \n c2 has #1 [] \n \
             c1 does #2 txn [[\"get\",\"x\"],[\"get\",\"y\"]] \n c1 has #2 {lists}",
            appends(1, 1),
            appends(2, 2)
        )
    };
    assert_ruling(ReadUncommitted, Ruling::Broken, &history("[[1,2],[2,1]]"));
    assert_ruling(ReadUncommitted, Ruling::Held, &history("[[1,2],[1]]"));
    let aborted = "c1 txn #0 x 1 \n c1 failed #0 \n c2 txn #1 x ? \n c2 read #1 1";
    assert_ruling(ReadUncommitted, Ruling::Held, aborted);
    assert_ruling(ReadCommitted, Ruling::Broken, aborted);
}
