//! Checks the guarantees of the ZooKeeper paper, and counts the notifications of its lock recipe.

use super::assert_expectations;
use pessimist::scenario::Scenario;

/// Runs three servers and the clients c1, c2 and so on with several seeds, and asserts the claims.
fn check(settings: &str, clients: usize, fields: &str, claims: &str) {
    let names: Vec<String> = (1..=clients).map(|number| format!("c{number}")).collect();
    let text = format!(
        r#"Scenario(title: "t", protocol: ZooKeeper({settings}), until: "1s",
          cluster: {{"leader": ["s1"], "follower": ["s2", "s3"], "client": {names:?}}},
          network: (delay: Uniform("1ms", "3ms"), order: Fifo), {fields}, expect: [{claims}])"#
    );
    assert_expectations(&Scenario::parse("t", &text, None).unwrap(), 0..5);
}

/// Lets c1 write through s2 while s3 lags, and then lets a client read.
fn read_by(client: &str, fault: &str) -> String {
    format!(
        r#"workload: [(at: "20ms", by: "c1", op: Put("x", 1)), (at: "60ms", by: "{client}", op: Get("x"), label: "r")],
          faults: [(at: "10ms", lasting: "240ms", do: Hold(Link("s1", "s3"))), (at: "50ms", do: {fault})]"#
    )
}

/// Lets c1 take the lock while c2 and c3 wait. After the fault has begun, c1 writes twice.
fn contest(fault: &str) -> String {
    format!(
        r#"faults: [(at: "90ms", lasting: "450ms", do: {fault})], workload: [
          (at: "10ms", by: "c1", op: Acquire("job")), (at: "30ms", by: "c2", op: Acquire("job"), label: "second"),
          (at: "50ms", by: "c3", op: Acquire("job")), (at: "500ms", by: "c1", op: Put("x", 1), label: "late"),
          (at: "501ms", by: "c1", op: Put("x", 2), label: "queued")]"#
    )
}

#[test]
fn a_read_can_be_stale_unless_it_follows_a_sync() {
    check("", 2, &read_by("c2", "Mark"), "Violated(Linearizable), Holds(SequentiallyConsistent)");
    check("sync_reads: true", 2, &read_by("c2", "Mark"), r#"Got("r", 1)"#);
}

#[test]
fn the_last_zxid_keeps_a_clients_order_at_another_server() {
    let fields = read_by("c1", r#"Crash("s2")"#);
    check("", 1, &fields, r#"Got("r", 1)"#);
    check("check_zxid: false", 1, &fields, "Violated(ReadYourWrites)");
}

#[test]
fn a_release_wakes_one_client_or_the_whole_herd() {
    let fields = r#"workload: [(at: "10ms", by: Each("client"), op: Acquire("job")),
      (on: Fact(kind: Locked), times: 8, after: "40ms", by: Itself, op: Release("job"))]"#;
    for n in [2, 4, 8] {
        for (settings, count) in [("", n - 1), ("herd: true", n * (n - 1) / 2)] {
            let end = format!("count(Unlocked) = {n} and count('notified') = {count}");
            check(
                settings,
                n,
                fields,
                &format!(r#"Holds(MutualExclusion), Eventually(that: "{end}", within: "1s")"#),
            );
        }
    }
}

#[test]
fn the_lock_passes_on_if_its_holder_crashes_but_not_if_a_waiting_client_does() {
    check("", 3, &contest(r#"Crash("c1")"#), r#"Holds(MutualExclusion), Ok("second")"#);
    check("", 3, &contest(r#"Crash("c2")"#), r#"Noted("notified"), Always("count(Locked) <= 1")"#);
}

#[test]
fn an_isolated_holder_loses_the_lock_and_its_writes_fail() {
    check("", 3, &contest(r#"Isolate("c1")"#), r#"Violated(MutualExclusion), Failed("late"), Failed("queued")"#);
}

#[test]
fn a_deletion_is_notified_at_another_server_even_if_the_znode_is_back() {
    let fields = r#"faults: [(at: "50ms", do: Crash("s3"))], workload: [
      (at: "10ms", by: "c1", op: Put("ready", 1)), (at: "40ms", by: "c2", op: Do("watch", "ready")),
      (at: "51ms", by: "c1", op: Delete("ready")), (at: "52ms", by: "c1", op: Put("ready", 2))]"#;
    check("", 2, fields, r#"Noted("notified")"#);
}

#[test]
fn a_watch_fires_once_after_a_successful_write() {
    for (write, count) in [
        (r#"Put("x", 2)"#, 1),
        (r#"Put("x", 1)"#, 1),
        (r#"Put("y", 2)"#, 0),
        (r#"Cas(key: "x", expected: 1, new: 2)"#, 1),
        (r#"Cas(key: "x", expected: 7, new: 2)"#, 0),
    ] {
        let fields = format!(
            r#"workload: [(at: "10ms", by: "c1", op: Put("x", 1)), (at: "50ms", by: "c2", op: Do("watch", "x")),
              (at: "100ms", by: "c1", op: {write}), (at: "200ms", by: "c1", op: {write})]"#
        );
        check("", 2, &fields, &format!(r#"Always("time < 150ms or count('notified') = {count}")"#));
    }
}
