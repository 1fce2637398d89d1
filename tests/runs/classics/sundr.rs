//! SUNDR's straw man is fork consistent, but only if fetches are logged.

use super::assert_expectations;
use pessimist::scenario::Scenario;

const FORK: &str = r#"by: "server", op: Do("fork", "ben")"#;
const JOIN: &str = r#"by: "server", op: Do("join", "ben")"#;
const ANN_WRITES: &str = r#"by: "ann", op: Put("x", 1)"#;
const BEN_WRITES: &str = r#"by: "ben", op: Put("y", 1)"#;
const BEN_READS: &str = r#"by: "ben", op: Get("x")"#;
const COMPARE: &str = r#"by: "ben", op: Do("compare", "ann")"#;

/// Runs the steps in turn, with the labels op1, op2 and so on, and asserts the claims.
fn check(settings: &str, steps: &[&str], claims: &str) {
    let mut workload = String::new();
    for (number, step) in (1..).zip(steps) {
        workload += &format!(r#"(at: "{number}s", {step}, label: "op{number}"),"#);
    }
    let text = format!(
        r#"Scenario(title: "t", protocol: Sundr({settings}), workload: [{workload}], expect: [{claims}],
          cluster: {{"server": ["server"], "client": ["ann", "ben"]}}, until: "9s")"#
    );

    assert_expectations(&Scenario::parse("t", &text, None).unwrap(), [0]);
}

#[test]
fn a_logged_fetch_prevents_the_join() {
    let steps = [FORK, ANN_WRITES, BEN_READS, JOIN, BEN_READS];
    check("", &steps, r#"Violated(Linearizable), Failed("op5"), Noted("last entry is missing")"#);
    check("omits_fetches: true", &steps, r#"Violated(Linearizable), Got("op5", 1)"#);
}

#[test]
fn a_write_prevents_the_join_even_if_fetches_are_omitted() {
    check("omits_fetches: true", &[FORK, ANN_WRITES, BEN_WRITES, JOIN, BEN_READS], r#"Failed("op5")"#);
}

#[test]
fn a_copy_that_no_client_has_seen_is_no_fork() {
    check("", &[FORK, ANN_WRITES, JOIN, BEN_READS], r#"Holds(Linearizable), Got("op4", 1)"#);
}

#[test]
fn a_comparison_detects_a_fork_only_if_both_sides_have_signed() {
    let steps = [FORK, ANN_WRITES, BEN_READS, COMPARE];
    check("", &steps, r#"Noted("detects a fork")"#);
    check("omits_fetches: true", &steps, r#"Noted("finds no fork")"#);
}

#[test]
fn a_longer_or_shorter_log_is_no_fork() {
    check("", &[ANN_WRITES, BEN_READS, COMPARE], r#"Noted("finds no fork")"#);
    check("", &[BEN_READS, ANN_WRITES, COMPARE], r#"Noted("finds no fork")"#);
}

#[test]
fn a_task_needs_the_right_node_and_the_name_of_a_client() {
    for step in [
        r#"by: "ann", op: Do("fork", "ben")"#,
        r#"by: "ann", op: Do("compare", "server")"#,
        r#"by: "server", op: Do("fork", "nobody")"#,
        r#"by: "server", op: Do("join")"#,
    ] {
        check("", &[step], r#"Failed("op1"), Noted("a client's name")"#);
    }
}
