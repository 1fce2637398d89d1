//! Tests of the meaning of claims in whole runs: empty reads, the last requests, the time after a fault, and availability.

use pessimist::scenario::{Registry, Scenario};

const SERVER: &str = r#"protocol: SingleServer(), cluster: {"server": ["s"], "client": ["c"]}"#;
const LEADERS: &str = r#"protocol: MultiLeader(resolve: Merge), cluster: {"leader": ["a", "b"], "client": ["c"]}"#;
const READS: &str = r#"(label: "r", every: "50ms", by: "c", op: Get("x"), retry: Never)"#;

/// Runs a scenario for two seconds; returns a function that judges a claim and gives the text of the verdict.
fn run(system: &str, workload: &str, faults: &str, seed: u64) -> impl Fn(&str) -> (bool, String) + use<> {
    let text = format!(
        r#"Scenario(title: "Test", {system}, workload: [{workload}], faults: [{faults}], until: "2s", seed: 1)"#
    );
    let scenario = Scenario::parse("test", &text, None).unwrap_or_else(|mistake| panic!("{mistake}"));
    let runner = Registry::standard().prepare(&scenario).unwrap_or_else(|mistake| panic!("{mistake}"));
    let run = runner.judge(seed).unwrap_or_else(|failure| panic!("{failure}"));
    move |claim| {
        let verdict =
            run.judge.verdict(&scenario.claim(claim).unwrap_or_else(|mistake| panic!("{mistake}")), run.end);
        (verdict.holds, verdict.text)
    }
}

#[track_caller]
fn held((holds, text): (bool, String)) -> String {
    assert!(holds, "{text}");
    text
}

#[track_caller]
fn broken((holds, text): (bool, String)) -> String {
    assert!(!holds, "{text}");
    text
}

#[test]
fn a_read_of_an_empty_list_breaks_nothing() {
    let workload = r#"(label: "empty", at: "100ms", by: "c", op: Get("x")), (at: "200ms", by: "c", op: Get("y")),
        (at: "500ms", by: "c", op: Append("x", 1)), (at: "1500ms", by: "c", op: Get("x")), (at: "1700ms", by: "c", op: Get("x"))"#;
    for system in [
        r#"protocol: ConsumerGroup(), cluster: {"broker": ["b"], "consumer": ["k"], "world": ["w"], "client": ["c"]}"#,
        r#"protocol: Stream(), cluster: {"source": ["i"], "operator": ["o"], "sink": ["s"], "coordinator": ["m"], "client": ["c"]}"#,
        r#"protocol: Document(members: ["c", "d"]), cluster: {"phone": ["c", "d"]}"#,
    ] {
        let judge = run(system, workload, "", 1);
        held(judge(r#"Got("empty", [])"#));
        for property in [
            "Linearizable",
            "SequentiallyConsistent",
            "CausallyConsistent",
            "ReadYourWrites",
            "MonotonicReads",
            "StrictlySerializable",
        ] {
            held(judge(&format!("Holds({property})")));
        }
        held(judge("AtMost(StaleReads, 0)"));
        held(judge("AtLeast(FreshReads, 3)"));
    }
}

#[test]
fn requests_that_the_end_cuts_off_are_left_out() {
    assert_eq!(held(run(SERVER, READS, "", 1)(r#"Ok("r")"#)), "r: 39 ok (1 more had no time to be answered)");
    let workload = r#"(label: "r", every: "3ms", from: "1950ms", by: "c", op: Get("x")),
        (label: "w", every: "3ms", from: "1950ms", by: "c", op: Append("y", Fresh))"#;
    for seed in 0..50 {
        let judge = run(SERVER, workload, "", seed);
        for claim in [
            r#"Ok("r")"#,
            r#"Got("r", Absent)"#,
            r#"Durable("w")"#,
            r#"Eventually(that: AllHave("w"))"#,
            r#"Eventually(that: Ok("r"), after: "r")"#,
        ] {
            held(judge(claim));
        }
    }
}

#[test]
fn requests_that_waited_in_vain_count() {
    let crash = r#"(at: "1890ms", do: Crash("s"))"#;
    broken(run(SERVER, READS, crash, 1)(r#"Ok("r")"#));
    // The slow answers of an earlier outage are no excuse.
    let both = format!(r#"(at: "200ms", lasting: "1s", do: Pause("s")), {crash}"#);
    broken(run(SERVER, READS, &both, 1)(r#"Ok("r")"#));
    broken(run(SERVER, r#"(label: "r", at: "2s", by: "c", op: Get("x"))"#, "", 1)(r#"Ok("r")"#));
}

#[test]
fn a_lost_request_counts_although_the_run_ends_with_it() {
    let four = r#"(label: "r", every: "50ms", times: 4, by: "c", op: Get("x"), retry: Never)"#;
    let judge = run(SERVER, four, r#"(at: "190ms", do: Crash("s"))"#, 1);
    assert_eq!(broken(judge(r#"Ok("r")"#)), "r: 3 ok, 1 unknown, ok expected");
    held(judge("AtMost(AvailablePercent, 75)"));
}

#[test]
fn one_success_after_a_fault_is_enough_and_one_before_it_is_not() {
    let writes = r#"(label: "w", every: "50ms", by: "c", op: Put("x", Fresh), retry: Never)"#;
    let back = run(SERVER, writes, r#"(label: "down", at: "520ms", lasting: "500ms", do: Crash("s"))"#, 1);
    let gone = run(SERVER, writes, r#"(label: "down", at: "520ms", do: Crash("s"))"#, 1);
    for state in ["Ok", "Done", "Applied"] {
        let claim = |rest: &str| format!(r#"Eventually(that: {state}("w"), {rest})"#);
        held(back(&claim(r#"after: Ended("down"), within: "50ms""#)));
        broken(back(&claim(r#"after: Ended("down"), within: "20ms""#)));
        held(gone(&claim(r#"within: "70ms""#)));
        broken(gone(&claim(r#"after: "down""#)));
    }
}

#[test]
fn convergence_counts_from_the_end_of_a_fault() {
    let writes = r#"(at: "100ms", by: "c", op: Append("x", 1)), (at: "700ms", by: "c", op: Append("x", 2))"#;
    for (fault, repair) in [(r#"Crash("b")"#, r#"Restart("b")"#), (r#"Isolate("b")"#, "Heal(All)")] {
        let endless = format!(r#"(label: "f", at: "500ms", do: {fault})"#);
        let lasting = format!(r#"(label: "f", at: "500ms", lasting: "500ms", do: {fault})"#);
        let repaired = format!(r#"{endless}, (at: "1s", do: {repair})"#);
        let claim = r#"Eventually(that: Converged, after: "f")"#;
        for faults in [&lasting, &repaired] {
            let judge = run(LEADERS, writes, faults, 1);
            let text = held(judge(claim));
            assert!(text.contains("after the end of") && text.ends_with(" ms"), "{text}");
            broken(judge(r#"Eventually(that: Converged, after: "f", within: "1us")"#));
        }
        broken(run(LEADERS, writes, &lasting, 1)(r#"Eventually(that: Converged, after: Ended("f"), within: "1us")"#));
        let text = held(run(LEADERS, writes, &endless, 1)(claim));
        assert_eq!(text, r#"all nodes equal after "f": at once, judged during the fault"#);
    }
}

#[test]
fn a_service_that_only_refuses_is_not_available() {
    let bank = r#"protocol: Transactions(), cluster: {"server": ["s"], "client": ["c"]}"#;
    for (system, op) in [
        (bank, r#"Txn([Require(sum: ["x"], at_least: 9), Append("x", Minus(Fresh))])"#),
        (SERVER, r#"Cas(key: "x", expected: 1, new: 2)"#),
    ] {
        let judge = run(system, &format!(r#"(label: "pay", every: "100ms", by: "c", op: {op})"#), "", 1);
        held(judge(r#"Failed("pay")"#));
        held(judge("AtMost(AvailablePercent, 0)"));
        held(judge("AtLeast(LongestSilenceMs, 1900)"));
    }
}
