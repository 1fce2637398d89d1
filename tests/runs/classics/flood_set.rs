//! Checks FloodSet's number of messages, and that f crashes need f + 1 rounds.

use super::assert_expectations;
use pessimist::scenario::{Registry, Scenario};

/// Returns a scenario for the nodes p1, p2 and so on.
fn scenario(settings: &str, nodes: usize, faults: &str, claims: &str) -> Scenario {
    let names: Vec<String> = (1..=nodes).map(|number| format!("p{number}")).collect();
    let text = format!(
        r#"Scenario(title: "t", protocol: FloodSet({settings}), cluster: {{"node": {names:?}}}, until: "1s",
          network: (delay: "2ms"), faults: [{faults}], expect: [{claims}])"#
    );
    Scenario::parse("t", &text, None).unwrap()
}

fn check(rounds: usize, nodes: usize, faults: &str, claims: &str) {
    assert_expectations(&scenario(&format!("rounds: {rounds}"), nodes, faults, claims), [1]);
}

/// Crashes p1 after its first message of round 1, p2 after its first one of round 2, and so on.
fn chain(crashes: usize) -> String {
    let crash = |round| {
        let next = round + 1;
        format!(r#"(on: Message(from: "p{round}", to: "p{next}"), nth: {round}, do: Crash("p{round}")),"#)
    };
    (1..=crashes).map(crash).collect()
}

#[test]
fn each_round_takes_n_times_n_minus_1_messages() {
    for (n, f) in [(2, 0), (4, 2), (7, 3)] {
        let messages = (f + 1) * n * (n - 1);
        check(f + 1, n, "", &format!("Holds(Agreement), AtLeast(Sent, {messages}), AtMost(Sent, {messages})"));
    }
}

#[test]
fn a_chain_of_f_crashes_defeats_f_rounds_but_not_one_more() {
    for f in 1..=5 {
        check(f, f + 2, &chain(f), "Violated(Agreement)");
        check(f + 1, f + 2, &chain(f), r#"Holds(Agreement), Eventually(that: "nodes(Decided) = 2")"#);
    }
}

#[test]
fn one_late_message_defeats_f_plus_1_rounds() {
    for f in 0..=3 {
        let (last, next) = (f + 1, f + 2);
        let late = format!(r#"(on: Message(from: "p{last}", to: "p{next}"), nth: {last}, do: Delay("80ms"))"#);
        check(f + 1, f + 2, &(chain(f) + &late), "Violated(Agreement)");
    }
}

#[test]
fn impossible_settings_are_refused() {
    for (settings, error) in [("values: [7]", "2 nodes"), ("rounds: 0", "at least 1"), (r#"round_time: "0s""#, "0s")]
    {
        let refusal = Registry::standard().prepare(&scenario(settings, 2, "", "")).err().unwrap();
        assert!(refusal.mistake.message.contains(error), "{refusal}");
    }
}
