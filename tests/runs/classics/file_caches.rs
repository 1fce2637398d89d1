//! Compares NFS, AFS and leases with the textbooks: the age of stale reads, the server's load, and the effect of crashes.

use super::assert_expectations;
use pessimist::scenario::Scenario;

const CUT: &str = r#"(at: "1500ms", lasting: "1s", do: Cut(Around("ben")))"#;
const RESTART: &str = r#"(at: "1200ms", lasting: "300ms", do: Crash("server"))"#;
const WRITE: &str = r#"(at: "2s", by: "ann", op: Put("f", 2))"#;

/// Lets Ben cache the content 1 at 1 s, which takes four messages. Then runs the workload, and asserts the claims.
fn check(settings: &str, workload: &[&str], faults: &str, claims: &str) {
    let workload = workload.join(", ");
    let text = format!(
        r#"Scenario(title: "t", protocol: FileCaches({settings}), until: "700s", network: (delay: "5ms"),
          cluster: {{"server": ["server"], "client": ["ann", "ben"]}}, faults: [{faults}], expect: [{claims}],
          workload: [(at: "100ms", by: "ann", op: Put("f", 1)), (at: "1s", by: "ben", op: Get("f")), {workload}])"#
    );
    assert_expectations(&Scenario::parse("t", &text, None).unwrap(), [1]);
}

fn read(at: &str, label: &str) -> String {
    format!(r#"(at: "{at}", by: "ben", op: Get("f"), label: "{label}")"#)
}

#[test]
fn an_nfs_copy_is_stale_until_its_freshness_interval_ends() {
    let workload = [WRITE, &read("3999ms", "old"), &read("4001ms", "new")];
    for faults in ["", CUT, RESTART] {
        check("scheme: Nfs", &workload, faults, r#"Got("old", 1), Got("new", 2)"#);
    }
}

#[test]
fn an_nfs_open_sees_the_latest_write() {
    let open = r#"(at: "2500ms", by: "ben", op: Do("open", "f"))"#;
    check("scheme: Nfs", &[WRITE, open, &read("3s", "new")], "", r#"Got("new", 2)"#);
}

#[test]
fn without_its_callback_an_afs_copy_is_stale_until_the_renewal() {
    let workload = [WRITE, &read("600s", "old"), &read("602s", "new")];
    for faults in [CUT, RESTART] {
        check("scheme: Afs", &workload, faults, r#"Got("old", 1), Got("new", 2)"#);
    }
}

#[test]
fn an_afs_session_is_private_and_its_close_wins_only_if_it_has_written() {
    let open = r#"(at: "1100ms", by: "ben", op: Do("open", "f"))"#;
    let edit = r#"(at: "1200ms", by: "ben", op: Put("f", 3))"#;
    let close = r#"(at: "4s", by: "ben", op: Do("close", "f"))"#;
    let (during, after) = (read("3s", "during"), read("5s", "after"));

    check("scheme: Afs", &[open, WRITE, &during, close, &after], "", r#"Got("during", 1), Got("after", 2)"#);
    check("scheme: Afs", &[open, edit, WRITE, &during, close, &after], "", r#"Got("during", 3), Got("after", 3)"#);
}

#[test]
fn a_write_waits_for_the_rest_of_a_crashed_holders_lease() {
    let crash = r#"(at: "1500ms", do: Crash("ben"))"#;
    check("scheme: Leases", &[WRITE], crash, "AtLeast(WriteMaxMs, 9000), AtMost(WriteMaxMs, 9020)");
}

#[test]
fn leases_need_the_grace_period_and_bounded_drift() {
    let workload = [WRITE, &read("3s", "soon"), &read("12s", "later")];
    let slow_clock = format!(r#"{RESTART}, (at: "1ms", do: Clock("ben", Rate(-200000)))"#);

    check("scheme: Leases", &workload, RESTART, "Holds(Linearizable)");
    check("scheme: Leases, grace_period: false", &workload, RESTART, "Violated(Linearizable)");
    check("scheme: Leases", &workload, &slow_clock, "Violated(Linearizable)");
}

#[test]
fn a_busy_reader_sends_one_request_for_each_lifetime_of_its_copy() {
    let reads = r#"(every: "1s", from: "1s", times: 60, by: "ben", op: Get("f"))"#;
    for (settings, requests) in
        [(r#"freshness: "0s""#, 60), ("scheme: Nfs", 20), ("scheme: Leases", 6), ("scheme: Afs", 0)]
    {
        let messages = 4 + 2 * requests;
        check(settings, &[reads], "", &format!("AtLeast(Sent, {messages}), AtMost(Sent, {messages})"));
    }
}
