//! Compares the bully and ring elections with the textbooks' counts, and shows the assumption that the bully needs.

use super::assert_expectations;
use pessimist::scenario::{Registry, Scenario};

/// Runs the nodes p1, p2 and so on with several seeds, and asserts the claims.
fn check(protocol: &str, nodes: usize, fields: &str, claims: &str) {
    let names: Vec<String> = (1..=nodes).map(|number| format!("p{number}")).collect();
    let text = format!(
        r#"Scenario(title: "t", protocol: {protocol}, cluster: {{"node": {names:?}}}, until: "1s",
          network: (delay: Uniform("1ms", "5ms"), order: Fifo), {fields}, expect: [{claims}])"#
    );
    assert_expectations(&Scenario::parse("t", &text, None).unwrap(), 0..10);
}

fn start(node: usize, task: &str, faults: &str) -> String {
    format!(r#"workload: [(at: "20ms", by: "p{node}", op: Do("{task}"), label: "vote")], faults: [{faults}]"#)
}

fn wins(winner: usize, messages: usize) -> String {
    format!(r#"Holds(SinglePrimary), Got("vote", {winner}), AtLeast(Sent, {messages}), AtMost(Sent, {messages})"#)
}

#[test]
fn the_bully_has_a_linear_best_case_and_a_quadratic_worst_case() {
    for n in [3, 4, 8] {
        let crash = format!(r#"(at: "10ms", do: Crash("p{n}"))"#);
        check("Bully()", n, &start(n - 1, "suspect", &crash), &wins(n - 1, n - 2));
        check("Bully()", n, &start(1, "elect", &crash), &wins(n - 1, n * n - n - 1));
    }
}

#[test]
fn the_bully_survives_a_crash_during_the_election() {
    let faults = r#"(at: "10ms", do: Crash("p4")), (at: "20ms", after: Uniform("1ms", "30ms"), do: Crash("p3"))"#;
    check("Bully()", 4, &start(1, "elect", faults), r#"Holds(SinglePrimary), Got("vote", 2)"#);
}

#[test]
fn a_late_answer_or_a_restart_makes_two_coordinators_until_the_lower_one_steps_down() {
    let claims = r#"Violated(SinglePrimary), Always(that: "p4.role = leader and p3.role = follower", after: "calm")"#;
    for fault in [r#"Hold(Around("p4"))"#, r#"Crash("p4")"#] {
        let faults = format!(r#"(at: "10ms", lasting: "90ms", do: {fault}), (label: "calm", at: "500ms", do: Mark)"#);
        check("Bully()", 4, &start(1, "elect", &faults), claims);
    }
}

#[test]
fn a_ring_with_one_starter_takes_between_2n_and_3n_minus_1_messages() {
    for n in [1, 2, 5, 8] {
        check("ChangRoberts()", n, &start(n, "elect", ""), &wins(n, 2 * n));
        check("ChangRoberts()", n, &start(1, "elect", ""), &wins(n, 3 * n - 1));
    }
}

#[test]
fn if_all_start_the_order_of_the_ring_decides_the_cost() {
    let all = r#"workload: [(at: "20ms", by: Each("node"), op: Do("elect"), label: "vote")]"#;
    for n in [2, 5, 8] {
        let falling: Vec<usize> = (1..=n).rev().collect();
        check("ChangRoberts()", n, all, &wins(n, 3 * n - 1));
        check(&format!("ChangRoberts(identifiers: {falling:?})"), n, all, &wins(n, n * (n + 1) / 2 + n));
    }
}

#[test]
fn each_node_needs_an_identifier_of_its_own() {
    for (protocol, error) in
        [("Bully(identifiers: [7])", "2 nodes"), ("ChangRoberts(identifiers: [7, 7])", "7 twice")]
    {
        let text = format!(r#"Scenario(title: "t", protocol: {protocol}, cluster: {{"node": ["a", "b"]}})"#);
        let refusal = Registry::standard().prepare(&Scenario::parse("t", &text, None).unwrap()).err().unwrap();
        assert!(refusal.mistake.message.contains(error), "{refusal}");
    }
}
