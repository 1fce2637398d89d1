//! A refused operation fails, and a note says why.

use super::assert_expectations;
use pessimist::scenario::Scenario;

/// Lets a node call the operations in turn, and asserts that only the last one is refused for this reason.
fn check(system: &str, node: &str, operations: &[&str], reason: &str) {
    let mut workload = String::new();
    for (number, op) in (1..).zip(operations) {
        workload += &format!(r#"(at: "{number}s", by: "{node}", op: {op}, label: "op{number}"),"#);
    }
    let last = operations.len();
    let claims = format!(r#"Failed("op{last}"), Noted({reason:?}), Always("count('refuses') <= 1")"#);
    let text = format!(r#"Scenario(title: "t", {system}, workload: [{workload}], expect: [{claims}], until: "4s")"#);

    assert_expectations(&Scenario::parse("t", &text, None).unwrap(), [0]);
}

#[test]
fn gfs_reads_only_from_a_chunkserver() {
    let system = r#"protocol: Gfs(), cluster: {"master": ["m"], "chunkserver": ["s1"], "client": ["c"]}"#;
    for read in [r#"Do("read", "s9")"#, r#"Do("read", "m")"#, r#"Do("read", 1)"#] {
        check(system, "c", &[read], "no chunkserver is named");
    }
}

#[test]
fn only_an_open_file_can_be_closed() {
    let (open, close) = (r#"Do("open", "f")"#, r#"Do("close", "f")"#);
    for scheme in ["Nfs", "Afs", "Leases"] {
        let system =
            format!(r#"protocol: FileCaches(scheme: {scheme}), cluster: {{"server": ["s"], "client": ["c"]}}"#);
        check(&system, "c", &[close], "f is not open");
        check(&system, "c", &[open, close, close], "f is not open");
        check(&system, "c", &[r#"Do("open")"#], "expects a file's name");
    }
}

#[test]
fn a_group_checks_membership_and_names() {
    let system = r#"protocol: VirtualSynchrony(), cluster: {"service": ["s"], "peer": ["p"], "newcomer": ["n"]}"#;
    check(system, "p", &[r#"Do("suspect", "z")"#], "no node is named");
    check(system, "p", &[r#"Do("join")"#], "already a member");
    check(system, "n", &["Broadcast(1)"], "not a member");
}

#[test]
fn a_zookeeper_client_checks_which_locks_it_holds() {
    let system = r#"protocol: ZooKeeper(), cluster: {"leader": ["s1"], "follower": ["s2"], "client": ["c"]}"#;
    check(system, "c", &[r#"Acquire("job")"#, r#"Acquire("job")"#], "already holds");
    check(system, "c", &[r#"Release("job")"#], "does not hold");
}
