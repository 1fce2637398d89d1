//! Stories and verdicts use the terms of courses, and each protocol's own.

use super::own_words::told;

/// Runs a scenario with these fields for one second, and returns its output on one line.
fn story_of(name: &str, fields: &str) -> String {
    let path = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("course-words-{name}.ron"));
    std::fs::write(&path, format!(r#"Scenario(title: "t", until: "1s", {fields})"#)).unwrap();
    told(&[path.to_str().unwrap()])
}

#[test]
fn paxos_without_a_majority_decides_nothing() {
    let fields = r#"protocol: Paxos(), cluster: {"acceptor": ["a", "b", "c"], "proposer": ["p"]},
        workload: [(at: "10ms", by: "p", op: Do("propose", "red"))],
        faults: [(at: "1ms", do: Crash("b")), (at: "1ms", do: Crash("c"))], expect: [Holds(Agreement)]"#;
    let story = story_of("no-majority", fields);
    assert!(story.contains("no node decided") && !story.contains("{ value }"), "{story}");
}

#[test]
fn the_paxos_lesson_names_the_roles() {
    let story = told(&["raft/paxos", "--no-ask"]).to_lowercase();
    assert!(story.contains("acceptor") && story.contains("proposer"), "{story}");
}

#[test]
fn lamport_clocks_must_detect_concurrency_only_if_the_scenario_asks() {
    let fields = r#"protocol: LamportClocks(), cluster: {"process": ["p", "q"]}, workload: [
        (at: "1ms", by: "p", op: Do("work")), (at: "2ms", by: "q", op: Do("work")), (at: "3ms", by: "q", op: Do("work"))]"#;
    let unasked = story_of("lamport", fields);
    assert!(unasked.contains(" 2 a local step") && !unasked.contains("BROKEN"), "{unasked}");
    let asked = story_of("lamport-strong", &format!("{fields}, expect: [Holds(StrongClockCondition)]"));
    assert!(asked.contains("StrongClockCondition is BROKEN"), "{asked}");
}

#[test]
fn only_raft_is_told_in_the_words_of_raft() {
    for (scenario, own) in [
        ("replication/chain", "one head per view"),
        ("replication/async-failover", "is PRIMARY in epoch 2"),
        ("log/truncation", "LEADS epoch"),
    ] {
        let story = told(&[scenario, "--no-ask"]);
        assert!(story.contains(own), "{story}");
        assert!(["LEADS term", "per term", "Raft propert"].iter().all(|raft| !story.contains(raft)), "{story}");
    }
}

#[test]
fn a_story_names_the_network_partition_once() {
    let story = told(&["raft/minority-partition", "--no-ask"]);
    assert_eq!(story.matches("(a partition)").count(), 1, "{story}");
}

#[test]
fn a_hunt_looks_for_the_violation_that_a_lesson_shows() {
    let (text, status) = super::stdout_and_exit(&["hunt", "raft/byzantine-generals", "--runs", "20"]);
    assert!(status == 1 && text.contains("BROKEN Agreement"), "{text}");
}

#[test]
fn an_election_takes_its_identifiers_from_the_names() {
    let ring = r#"Scenario(title: "t", protocol: ChangRoberts(), cluster: {"peer": ["p0", "p17", "p4"]},
        workload: [(at: "1ms", by: "p0", op: Do("elect"))])"#;
    let story = told(&[&super::recorded("numbered.ron", ring)]);
    assert!(story.contains("is COORDINATOR of group 17"), "{story}");
}
