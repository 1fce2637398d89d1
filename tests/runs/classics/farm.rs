//! Runs the interleavings of MIT 6.824's lecture on FaRM, with and without each check.

use super::assert_expectations;
use pessimist::scenario::Scenario;

const INCREMENTS: [&str; 2] = [r#"Get("x"), Append("x", 1)"#, r#"Get("x"), Append("x", 2)"#];
const SKEW: [&str; 2] = [r#"Get("x"), Put("y", 1)"#, r#"Get("y"), Put("x", 1)"#];
const FIRST_COMMITS: &str = r#"Holds(StrictlySerializable), Ok("a"), Failed("b")"#;

/// Runs two transactions, of which the second starts later, and asserts the claims. Each phase takes 10 ms.
fn check(settings: &str, [first, second]: [&str; 2], later_ms: u32, claims: &str) {
    let text = format!(
        r#"Scenario(title: "t", protocol: Farm({settings}), cluster: {{"server": ["s1", "s2"], "client": ["c1", "c2"]}},
          network: (delay: "5ms"), until: "1s", expect: [{claims}], workload: [
            (at: "0s", by: "c1", op: Txn([{first}]), label: "a"),
            (at: "{later_ms}ms", by: "c2", op: Txn([{second}]), label: "b")])"#
    );
    assert_expectations(&Scenario::parse("t", &text, None).unwrap(), [1]);
}

#[test]
fn a_second_increment_finds_the_lock_or_a_newer_version_or_reads_the_first() {
    check("", INCREMENTS, 2, FIRST_COMMITS);
    check("", INCREMENTS, 16, FIRST_COMMITS);
    check("", INCREMENTS, 22, r#"Ok("a"), Got("b", [[1]])"#);
}

#[test]
fn both_abort_if_both_lock_before_either_validates() {
    check("", SKEW, 2, r#"Failed("a"), Failed("b")"#);
    check("", SKEW, 14, FIRST_COMMITS);
}

#[test]
fn each_planted_bug_allows_write_skew() {
    check("skips_validation: true", SKEW, 2, "Violated(Serializable)");
    check("ignores_lock_bit: true", SKEW, 2, "Violated(Serializable)");
}

#[test]
fn a_reader_conflicts_only_with_a_writer() {
    let read = r#"Get("x"), Get("y")"#;
    check("", [read, read], 2, r#"Ok("a"), Ok("b"), AtMost(Sent, 16)"#);
    check("", [r#"Put("x", 1)"#, read], 2, FIRST_COMMITS);
}
