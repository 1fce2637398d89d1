//! Checks the textbooks' cases of a sender that crashes, and the cost of a flush.

use super::assert_expectations;
use pessimist::scenario::Scenario;

/// Lets p1 multicast and crash, and asserts the claims for several seeds. The other members are p2, p3 and so on.
fn check(flush: bool, members: usize, fault: &str, claims: &str) {
    let names: Vec<String> = (1..=members).map(|number| format!("p{number}")).collect();
    let text = format!(
        r#"Scenario(title: "t", protocol: VirtualSynchrony(flush: {flush}), until: "1s",
          cluster: {{"service": ["gms"], "peer": {names:?}}}, network: (delay: Uniform("1ms", "5ms"), order: Fifo),
          workload: [(at: "10ms", by: "p1", op: Broadcast(1)), (at: "30ms", by: "p2", op: Do("suspect", "p1"))],
          faults: [(at: "5ms", do: {fault}), (at: "20ms", do: Crash("p1"))],
          expect: [Noted("installs view 2"), {claims}])"#
    );
    assert_expectations(&Scenario::parse("t", &text, None).unwrap(), 0..10);
}

#[test]
fn only_a_flush_brings_a_partial_multicast_to_all_survivors() {
    let cut = r#"Cut(Link("p1", "p3"))"#;
    check(true, 3, cut, "Holds(Agreement), Holds(UniformAgreement)");
    check(false, 3, cut, "Violated(Agreement)");
}

#[test]
fn no_survivor_delivers_a_message_of_an_earlier_view() {
    check(true, 3, r#"Lag(OutOf("p1"), "90ms")"#, r#"Noted("discards"), Always("count(Delivered) <= 1")"#);
}

#[test]
fn a_member_that_does_not_report_is_removed() {
    check(true, 4, r#"Crash("p4")"#, r#"Holds(Agreement), Noted("view 2 (p2 p3)")"#);
}

#[test]
fn removing_a_suspect_takes_3n_minus_1_messages() {
    for n in [2, 3, 8] {
        let multicast = n - 1;
        let total = multicast + 3 * n - 1;
        check(true, n, "Mark", &format!("AtLeast(Sent, {total}), AtMost(Sent, {total})"));
    }
}
