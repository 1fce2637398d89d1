//! Compares voting sets and the central server with the textbooks' costs, and checks the repair of the deadlock.

use super::assert_expectations;
use pessimist::scenario::{Registry, Scenario};

/// Seven sets of three voters. Any two share exactly one.
const PLANE: &str = r#"sets: [["p1", "p2", "p3"], ["p2", "p4", "p6"], ["p3", "p5", "p6"], ["p4", "p1", "p5"],
    ["p5", "p2", "p7"], ["p6", "p1", "p7"], ["p7", "p3", "p4"]]"#;

/// Returns a scenario with the nodes p1, p2 and so on.
fn scenario(settings: &str, nodes: usize, fields: &str) -> Scenario {
    let names: Vec<String> = (1..=nodes).map(|number| format!("p{number}")).collect();
    let text = format!(
        r#"Scenario(title: "t", protocol: VotingSets({settings}), cluster: {{"node": {names:?}}}, until: "9s", {fields})"#
    );
    Scenario::parse("t", &text, None).unwrap()
}

/// Asserts the expectations in `fields` with several seeds.
fn check(settings: &str, nodes: usize, fields: &str) {
    assert_expectations(&scenario(settings, nodes, fields), 0..20);
}

#[test]
fn an_entry_takes_three_messages_for_each_voter() {
    for (settings, nodes, messages) in [(r#"server: "p5""#, 5, 3), (PLANE, 7, 9), ("", 9, 15), ("", 25, 27)] {
        let fields = format!(
            r#"workload: [(at: "1ms", by: "p1", op: Acquire("lock"), label: "entry")],
            expect: [Ok("entry"), AtLeast(Sent, {messages}), AtMost(Sent, {messages})]"#
        );
        check(settings, nodes, &fields);
    }
}

#[test]
fn an_entry_and_a_handover_each_take_two_message_delays() {
    let fields = r#"network: (delay: "5ms"),
        workload: [(at: "10ms", by: "p2", op: Acquire("lock")), (at: "11ms", by: "p3", op: Acquire("lock"))],
        expect: [
            AtLeast(Returned, 2),
            Always("first(Acquired) = 20ms"),
            Always("count(Acquired) < 2 or last(Acquired) - first(Released) = 10ms"),
        ]"#;
    check(PLANE, 7, fields);
    check(r#"server: "p1""#, 3, fields);
}

#[test]
fn without_inquire_simultaneous_requests_deadlock() {
    let fields = r#"workload: [(at: "1ms", by: Each("node"), op: Acquire("lock"))], expect: [AtMost(Returned, 0)]"#;
    check(&format!("{PLANE}, inquire: false"), 7, fields);
}

#[test]
fn with_inquire_or_a_server_every_request_is_granted() {
    for (settings, nodes) in [("", 1), ("", 4), ("", 5), ("", 10), (PLANE, 7), (r#"server: "p1""#, 4)] {
        let entries = 2 * nodes;
        let fields = format!(
            r#"network: (delay: Uniform("1ms", "40ms"), order: Fifo),
            workload: [(think: Uniform("1ms", "30ms"), times: 2, timeout: "4s", by: Each("node"), op: Acquire("lock"))],
            expect: [Holds(MutualExclusion), AtLeast(Returned, {entries})]"#
        );
        check(settings, nodes, &fields);
    }
}

#[test]
fn impossible_settings_are_refused() {
    for (settings, error) in [
        (r#"sets: [["p1"]]"#, "2 nodes"),
        (r#"sets: [["p1"], []]"#, "empty set"),
        (r#"sets: [["p1"], ["p9"]]"#, "p9"),
        (r#"server: "p9""#, "p9"),
        (r#"server: "p1", sets: [["p1"], ["p1"]]"#, "both"),
    ] {
        let refusal = Registry::standard().prepare(&scenario(settings, 2, "")).err().unwrap();
        assert!(refusal.mistake.message.contains(error), "{refusal}");
    }
}
