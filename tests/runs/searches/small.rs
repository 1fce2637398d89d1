//! Checks that a shrunk run fails for the same reason as the original run.

use pessimist::check::Claim;
use pessimist::node::{Ctx, Node, NodeId, Operation};
use pessimist::scenario::{Failure, Registry, Scenario};
use pessimist_explore::Purpose;
use pessimist_explore::shrink::{Goal, Keep, goal_of, shrink};

/// Shrinks a scenario without removing the parts in `keep`; returns the small scenario.
fn small(text: &str, keep: &[&str]) -> String {
    let registry = Registry::standard();
    let scenario = Scenario::parse("large.ron", text, None).unwrap_or_else(|mistake| panic!("{mistake}"));
    let judged = registry.prepare(&scenario).unwrap().judge(scenario.plan.seed).unwrap();
    let broken = scenario.expect.iter().find_map(|expectation| match expectation.claim {
        Claim::Violated(promise) => Some(Goal::Broken(promise)),
        _ => None,
    });
    let goal = broken.or_else(|| goal_of(&scenario, &judged)).expect("it fails");
    let keep: Vec<String> = keep.iter().map(|name| (*name).to_owned()).collect();
    let keep = Keep::named(&scenario, &keep).unwrap_or_else(|why| panic!("{why}"));
    let (shrunk, _) = shrink(&registry, &scenario, Some(goal), &keep, &mut |_| true).unwrap();
    // The small scenario expects its own violation.
    let small = Scenario::parse("small.ron", &shrunk.text, None).unwrap_or_else(|mistake| panic!("{mistake}"));
    let judged = registry.prepare(&small).unwrap().judge(small.plan.seed).unwrap();
    let failure = Purpose::Run.failure_so_far(&small, &judged.judge, judged.end);
    assert_eq!(failure.map(|it| it.describe(&small, &judged)), None, "{}", shrunk.text);
    shrunk.text
}

const PAUSED: &str = r#"Scenario(
    title: "A pause and a lock", protocol: Lease(lease: "10s", work: "2s", fencing: false),
    cluster: {"lock": ["l1"], "storage": ["s1"], "client": ["w1", "w2"]},
    network: (delay: "1ms", duplicate: 0.1),
    workload: [
        (label: "first", at: "1s", by: "w1", op: Put("file", Fresh), timeout: "60s"),
        (label: "second", at: "2s", by: "w2", op: Put("file", Fresh), timeout: "60s"),
    ],
    faults: [(label: "gc", on: Fact(kind: Acquired, node: "w1"), after: "1s", lasting: "15s", do: Pause("w1"))],
    expect: [Violated(MutualExclusion)], until: "60s", seed: 1,
)"#;

#[test]
fn shrinking_keeps_the_cause_and_the_settings() {
    let small = small(PAUSED, &[]);
    for part in [r#"do: Pause("w1")"#, r#"lasting: "15s""#, r#"lease: "10s""#, r#"work: "2s""#, "storage"] {
        assert!(small.contains(part), "{part} is missing:\n{small}");
    }
}

#[test]
#[ignore = "slow"]
fn shrinking_keeps_the_parts_that_the_user_names() {
    assert!(!small(PAUSED, &[]).contains("duplicate"));
    assert!(small(PAUSED, &["network.duplicate", "second"]).contains("duplicate: 0.1"));
    let scenario = Scenario::parse("large.ron", PAUSED, None).unwrap();
    let why = Keep::named(&scenario, &["network.duplicat".to_owned()]).unwrap_err();
    assert!(why.contains("did you mean network.duplicate?") && why.contains("accepted: gc  first  second"), "{why}");
}

#[test]
#[ignore = "slow"]
fn shrinking_keeps_appends_and_duplicated_messages() {
    let text = r#"Scenario(
        title: "Appended twice", protocol: SingleServer(deduplicate: false),
        cluster: {"server": ["s"], "client": ["a", "b"]},
        network: (delay: Uniform("1ms", "150ms"), duplicate: 0.3),
        workload: [(every: "30ms", times: 5, by: Each("client"), op: OneOf([(2, Append("x", Fresh)), (1, Get("x"))]))],
        expect: [Holds(Linearizable)], until: "5s", seed: 1,
    )"#;
    let small = small(text, &[]);
    assert!(small.contains("Append(") && !small.contains("Put(") && small.contains("deduplicate: false"), "{small}");
}

/// In the timed run, only the crash keeps the write from a replica. In a schedule, the message need not arrive.
#[test]
#[ignore = "slow"]
fn a_crash_that_only_loses_a_message_is_not_in_a_schedule() {
    let text = r#"Scenario(
        title: "One copy is too few", protocol: Leaderless(n: 3, w: 1, r: 1, read_repair: false),
        cluster: {"replica": ["r1", "r2", "r3"], "client": ["ann", "bob"]},
        network: (delay: "2ms"),
        workload: [
            (at: "10ms", by: "ann", op: Put("seat", "free")),
            (at: "200ms", by: "ann", op: Put("seat", "taken")),
            (at: "400ms", by: "bob", op: Get("seat")),
        ],
        faults: [(at: "50ms", lasting: "20ms", do: Crash("r2")), (at: "150ms", lasting: "150ms", do: Crash("r1"))],
        expect: [Holds(Linearizable)], until: "1s", seed: 1,
    )"#;
    let small = small(text, &[]);
    assert!(small.contains("schedule:") && !small.contains("Crash"), "{small}");
}

/// The crash makes the run shorter, because the node no longer sends heartbeats. But the claim is missed without it too.
#[test]
fn a_crash_that_only_silences_a_node_is_not_in_a_timed_scenario() {
    let text = r#"Scenario(
        title: "Too slow", protocol: Raft, cluster: {"replica": ["n1", "n2", "n3"], "client": ["c1"]},
        workload: [(label: "w", at: "3s", by: "c1", op: Put("x", 1))],
        faults: [(at: "1ms", do: Crash("n3"))],
        expect: [AtMost(Committed, 0)], until: "4s", seed: 1,
    )"#;
    let small = small(text, &[]);
    assert!(!small.contains("schedule:") && !small.contains("Crash"), "{small}");
}

#[test]
fn a_fault_that_only_marks_a_moment_loses_its_effect() {
    let text = PAUSED
        .replace(r#"faults: ["#, r#"faults: [(label: "start", at: "1s", lasting: "1ms", do: Crash("s1")), "#)
        .replace(r#"at: "2s", by"#, r#"on: Fired("start"), after: "1s", by"#);
    let small = small(&text, &[]);
    assert!(small.contains("Pause") && !small.contains("Crash"), "{small}");
}

fn operations(text: &str) -> usize {
    text.matches(" op: ").count()
}

/// Returns a scenario in which two clients send a stream of requests to one server.
fn with_stream(more_work: &str, faults: &str, claim: &str) -> String {
    format!(
        r#"Scenario(title: "A stream", protocol: SingleServer(), cluster: {{"server": ["s"], "client": ["a", "b"]}},
        workload: [(label: "all", every: "20ms", until: "200ms", by: Each("client"), op: Put("x", Fresh), timeout: "50ms"), {more_work}],
        faults: [{faults}], expect: [{claim}], until: "1s", seed: 1)"#
    )
}

#[test]
#[ignore = "slow"]
fn an_invariant_shrinks_to_the_request_that_breaks_it() {
    let small =
        small(&with_stream("", r#"(at: "150ms", lasting: "10ms", do: Crash("s"))"#, r#"Always("x < 5")"#), &[]);
    assert!(
        operations(&small) == 1 && !small.contains("Crash") && small.contains("BROKEN: x < 5 is false"),
        "{small}"
    );
}

#[test]
#[ignore = "slow"]
fn a_claim_about_a_stream_shrinks_to_the_request_that_misses_it_and_keeps_its_fault() {
    let faults = r#"(at: "30ms", lasting: "1ms", do: Pause("s")), (at: "90ms", lasting: "100ms", do: Crash("s"))"#;
    let small = small(&with_stream("", faults, r#"Ok("all")"#), &[]);
    assert!(operations(&small) == 1 && !small.contains("every") && small.contains(r#"label: "all""#), "{small}");
    assert!(small.contains("Crash") && !small.contains("Pause"), "{small}");
}

/// Without the write, the read would also miss its claim, but for another reason.
#[test]
#[ignore = "slow"]
fn a_wrong_result_keeps_the_writes_of_its_key() {
    let work = r#"(at: "10ms", by: "a", op: Put("y", 1)), (label: "read", at: "300ms", by: "b", op: Get("y"))"#;
    let small = small(&with_stream(work, "", r#"Got("read", 2)"#), &[]);
    assert!(operations(&small) == 2 && small.contains(r#"Put("y", 1)"#), "{small}");
}

/// A node that panics at its third operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize)]
struct Fragile(u32);

impl Node for Fragile {
    type Config = ();
    type Msg = ();
    type Timer = ();
    type Disk = ();

    fn boot(_: &mut Ctx<Self>, _: &(), _: &()) -> Self {
        Fragile(0)
    }

    fn on_message(&mut self, _: &mut Ctx<Self>, _: NodeId, _: ()) {}

    fn on_operation(&mut self, _: &mut Ctx<Self>, _: Operation) {
        self.0 += 1;
        assert!(self.0 < 3, "too many operations");
    }
}

#[test]
#[ignore = "slow"]
fn a_panic_shrinks_to_the_requests_that_cause_it() {
    let registry = Registry::empty().with::<Fragile>("Fragile");
    let text =
        with_stream("", r#"(at: "30ms", lasting: "1ms", do: Crash("a"))"#, "").replace("SingleServer()", "Fragile");
    let scenario = Scenario::parse("large.ron", &text, None).unwrap();
    let (shrunk, correct) = shrink(&registry, &scenario, None, &Keep::default(), &mut |_| true).unwrap();
    assert!(correct.is_none() && operations(&shrunk.text) == 3 && shrunk.to.faults == 0, "{}", shrunk.text);
    let small = Scenario::parse("small.ron", &shrunk.text, None).unwrap();
    assert!(matches!(registry.prepare(&small).unwrap().judge(small.plan.seed), Err(Failure::Panicked(_))));
}

#[test]
fn every_planted_bug_names_its_correct_protocol() {
    let registry = Registry::standard();
    for name in registry.names() {
        let correct = registry.correct_protocol(name);
        assert_eq!(correct.is_some(), name.ends_with("Mutant"), "{name}");
        assert!(correct.is_none_or(|correct| registry.names().any(|known| known == correct)), "{name}");
    }
}
