//! Counts the probes of Chandy, Misra and Haas, and shows a phantom deadlock.

use super::assert_expectations;
use pessimist::scenario::{Registry, Scenario};

/// Returns a scenario in which p0 starts a detection. `further` is another entry of the workload.
fn scenario(edges: &[(u8, u8)], further: &str, claims: &str) -> Scenario {
    let names: Vec<String> = (0..9).map(|number| format!("p{number}")).collect();
    let edges: Vec<_> = edges.iter().map(|(waiter, holder)| (format!("p{waiter}"), format!("p{holder}"))).collect();
    let text = format!(
        r#"Scenario(title: "t", protocol: EdgeChasing(edges: {edges:?}), cluster: {{"process": {names:?}}},
          network: (delay: "5ms"), workload: [(at: "10ms", by: "p0", op: Do("detect")), {further}],
          expect: [{claims}], until: "1s")"#
    );
    Scenario::parse("t", &text, None).unwrap()
}

fn check(edges: &[(u8, u8)], further: &str, claims: &str) {
    assert_expectations(&scenario(edges, further, claims), [1]);
}

#[test]
fn a_detection_takes_one_probe_for_each_edge() {
    let edges = [(0, 1), (1, 2), (1, 3), (2, 4), (3, 7), (4, 5), (4, 6), (5, 3), (6, 0)];
    check(&edges, "", r#"Noted("(p0, p6, p0)"), Noted("deadlock"), AtLeast(Sent, 9), AtMost(Sent, 9)"#);
}

#[test]
fn an_initiator_that_is_on_no_cycle_declares_nothing() {
    check(&[(0, 1), (1, 2), (2, 1)], "", r#"Not(Noted("deadlock")), AtMost(Sent, 3)"#);
    check(&[(0, 1), (0, 2), (1, 2), (2, 3)], "", r#"Not(Noted("deadlock")), AtMost(Sent, 4)"#);
}

#[test]
fn only_a_waiter_that_gives_up_behind_the_probe_causes_a_phantom() {
    let cycle = [(0, 1), (1, 2), (2, 0)];
    check(&cycle, r#"(at: "17ms", by: "p1", op: Do("give up"))"#, r#"Noted("deadlock")"#);
    check(&cycle, r#"(at: "17ms", by: "p2", op: Do("give up"))"#, r#"Not(Noted("deadlock"))"#);
}

#[test]
fn an_edge_to_an_unknown_node_is_refused() {
    let refusal = Registry::standard().prepare(&scenario(&[(0, 9)], "", "")).err().unwrap();
    assert!(refusal.mistake.message.contains(r#"found "p9""#), "{refusal}");
}

#[test]
fn a_second_detection_sends_its_own_probes() {
    let again = r#"(at: "100ms", by: "p0", op: Do("detect"))"#;
    check(&[(0, 1), (1, 0)], again, r#"Eventually(that: "count('deadlock') = 2", within: "1s"), AtMost(Sent, 4)"#);
    check(&[(1, 2)], again, r#"Noted("waits for nobody"), Not(Noted("already"))"#);
}
