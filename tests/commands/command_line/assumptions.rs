//! A verdict knows the protocol's box of rules: it judges only what the box guarantees, and shows what the box assumes.

use super::*;

/// Returns the exit status and all output of a command, with single spaces between the words.
fn said(arguments: &[&str]) -> (i32, String) {
    let output = execute(arguments);
    let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("the output is UTF-8");
    (output.status.code().unwrap(), pessimist_testing::on_one_line(&text))
}

/// Writes a scenario in which two nodes broadcast at the same moment, and returns its path. Each delivers its own message first.
fn crossing_broadcasts(name: &str, protocol: &str, expect: &str) -> String {
    let text = format!(
        r#"Scenario(title: "Crossing", protocol: {protocol}(), cluster: {{"node": ["a", "b"]}}, until: "50ms", expect: [{expect}],
        workload: [(at: "1ms", by: "a", op: Broadcast("x")), (at: "1ms", by: "b", op: Broadcast("y"))])"#
    );
    let path = tempdir().join(format!("crossing-{name}.ron"));
    std::fs::write(&path, text).unwrap();
    path.display().to_string()
}

#[test]
fn without_expectations_only_guarantees_are_judged() {
    let path = crossing_broadcasts("plain", "CausalBroadcast", "");

    for command in [&["run", &path][..], &["sweep", &path, "--seeds", "0..3"], &["hunt", &path, "--runs", "5"]] {
        let (status, text) = said(command);
        assert!(
            status == 0 && text.contains("CausalDelivery") && !text.contains("TotalOrder"),
            "{command:?}: {text}"
        );
    }
}

#[test]
fn an_expected_property_is_judged_even_if_no_box_guarantees_it() {
    let (status, text) = said(&["run", &crossing_broadcasts("total", "CausalBroadcast", "Holds(TotalOrder)")]);

    assert_eq!(status, 1);
    assert!(text.contains("ASSUMES With these settings, CausalBroadcast does not guarantee TotalOrder."), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_changed_run_that_breaks_a_guarantee_shows_the_assumptions() {
    let three_replicas = ["raft/pbft", "--nodes", "3", "--set", "liars_commit=true"];

    for command in [&["run"][..], &["run", "--narrate"], &["sweep", "--seeds", "0..3"], &["hunt", "--runs", "50"]] {
        let (status, text) = said(&[command, &three_replicas].concat());
        assert_eq!(status, 1, "{command:?}: {text}");
        assert!(text.contains("The rules of PBFT guarantee Agreement"), "{command:?}: {text}");
        assert!(text.contains("The rules of PBFT assume: ") && text.contains("help Pbft"), "{command:?}: {text}");
    }
}

#[test]
fn neither_a_planted_bug_nor_a_planned_violation_is_blamed_on_assumptions() {
    let planted = ["run", "order/lamport", "--variant", "deaf", "--delay", "3ms"];

    for command in [&planted[..], &["run", "time/lease-and-pause"]] {
        let (_, text) = said(command);
        assert!(text.contains("BROKEN") && !text.contains("ASSUMES"), "{command:?}: {text}");
    }
}

#[test]
fn a_rule_that_is_off_by_default_guarantees_nothing() {
    let (_, text) = said(&["run", "time/lease-and-pause", "--delay", "2ms"]);
    assert!(text.contains("With these settings, Lease does not guarantee FencingOrder."), "{text}");
}

#[test]
fn a_changed_run_without_expectations_says_what_was_checked() {
    let (status, text) = said(&["run", &crossing_broadcasts("changed", "GossipBroadcast", ""), "--delay", "2ms"]);
    assert!(status == 0 && text.contains("has checked only Integrity"), "{text}");
}

#[test]
#[ignore = "slow"]
fn without_expectations_the_end_of_a_run_is_judged_too() {
    let planted = [
        ("replication/async-failover", "any-follower", "AcksDurable"),
        ("replication/cart", "stamps-on-arrival", "Convergence"),
        ("broadcast/crash-midway", "skips-the-last", "ReliableDelivery"),
        ("shards/nemesis", "believes-clients", "Linearizable"),
    ];

    for (scenario, variant, property) in planted {
        let run = [scenario, "--variant", variant, "--set", "expect=[]"];
        for command in [&["run", "--seed", "1"][..], &["sweep", "--seeds", "1..2"]] {
            let (status, text) = said(&[command, &run].concat());
            assert!(status == 1 && text.contains(&format!("BROKEN {property}")), "{command:?} {scenario}: {text}");
        }
    }
}

#[test]
#[ignore = "takes seconds"]
fn without_expectations_a_hunt_judges_the_end_too() {
    let (status, text) =
        said(&["hunt", "replication/async-failover", "--variant", "any-follower", "--set", "expect=[]"]);
    assert!(status == 1 && text.contains("BROKEN AcksDurable"), "{text}");
}
