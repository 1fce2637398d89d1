//! Checks that the first fault of an explanation is the one that caused the outcome, for every kind of fault and many outcomes.
//! Unrelated faults must not be named.

use pessimist_testing::pessimist;
use std::path::PathBuf;

/// A replica that serves reads, and a client that reads after it has written.
const REPLICA: &str = r#"protocol: SingleLeader(ack: Async, reads: InTurn),
    cluster: {"db": ["primary", "replica", "third"], "client": ["c1"]}, until: "4s",
    workload: [(at: "1s", by: "c1", op: Put("order", 1), timeout: "400ms"),
      (every: "300ms", from: "1100ms", until: "3s", by: "c1", op: Get("order"), timeout: "200ms")]"#;

/// Two clients write the same key a second apart, and the higher timestamp wins.
const LAST_WRITE_WINS: &str = r#"protocol: LastWriteWins(), network: (delay: "5ms"),
    cluster: {"replica": ["n1", "n2", "n3"], "client": ["anna", "ben"]}, until: "20s",
    workload: [(at: "10s", by: "anna", op: Put("address", 1), timeout: "1s"),
      (at: "11s", by: "ben", op: Put("address", 2), timeout: "1s")]"#;

/// Two clients that want a lock with a lease of ten seconds.
const LEASE: &str = r#"protocol: Lease(lease: "10s", work: "2s", fencing: false), network: (delay: "1ms"),
    cluster: {"lock": ["l1"], "storage": ["s1"], "client": ["w1", "w2"]}, until: "60s",
    workload: [(at: "1s", by: "w1", op: Put("file", Fresh), timeout: "60s"),
      (at: "2s", by: "w2", op: Put("file", Fresh), timeout: "60s")]"#;

const RAFT: &str = r#"protocol: Raft(), network: (delay: Uniform("1ms", "3ms")), until: "4s",
    cluster: {"replica": ["n1", "n2", "n3"], "client": ["c1"]},
    workload: [(every: "100ms", until: "3s", by: "c1", op: Put("x", Fresh), timeout: "1s")]"#;

/// Broadcasts with a reply to one of them.
const BROADCAST: &str = r#"cluster: {"member": ["a", "b", "c", "d"]}, until: "300ms",
    workload: [(at: "10ms", by: "a", op: Broadcast("Lunch?")), (at: "20ms", by: "a", op: Broadcast("Noon")),
      (on: Delivered("b"), after: "1ms", by: "b", op: Broadcast("Yes!"))]"#;

/// Two writes to the same key at different leaders, which must converge.
const LEADERS: &str = r#"protocol: MultiLeader(), network: (delay: "2ms"), until: "4s",
    cluster: {"leader": ["n1", "n2", "n3"], "client": ["c1", "c2"]},
    workload: [(at: "1s", by: "c1", op: Put("x", 1), timeout: "300ms"),
      (at: "1200ms", by: "c2", op: Put("x", 2), timeout: "300ms")]"#;

/// One replica is enough for a write, and one for a read.
const QUORUM: &str = r#"protocol: Leaderless(n: 3, w: 1, r: 1), network: (delay: "2ms"), until: "2s",
    cluster: {"replica": ["n1", "n2", "n3"], "client": ["c1", "c2"]},
    workload: [(at: "1s", by: "c1", op: Put("x", 1), timeout: "300ms"),
      (every: "50ms", from: "1050ms", until: "1500ms", by: "c2", op: Get("x"), timeout: "300ms")]"#;

const TRUE_TIME: &str = r#"protocol: TrueTime(), network: (delay: "2ms"), until: "2s",
    cluster: {"server": ["n1", "n2"], "client": ["c1", "c2"]},
    workload: [(at: "1s", by: "c1", op: Put("x", 1), timeout: "300ms"),
      (at: "1050ms", by: "c2", op: Put("x", 2), timeout: "300ms")]"#;

/// The scenario, the violated property, the faults, and the expected words in the first fault of the explanation.
const BROKEN: &[(&str, &str, &str, &str)] = &[
    (
        REPLICA,
        "ReadYourWrites",
        r#"faults: [(at: "500ms", do: Lag(Link("primary", "replica"), "2s"))]"#,
        "from primary to replica are DELAYED by 2 s",
    ),
    (
        REPLICA,
        "ReadYourWrites",
        r#"faults: [(at: "500ms", do: Cut(Link("primary", "replica")))]"#,
        "replica CANNOT HEAR primary",
    ),
    (
        REPLICA,
        "ReadYourWrites",
        r#"faults: [(at: "500ms", lasting: "2s", do: Cut(Between("primary", "replica")))]"#,
        "primary is CUT OFF from replica, until 2.500",
    ),
    (
        REPLICA,
        "ReadYourWrites",
        r#"faults: [(at: "500ms", lasting: "2s", do: Hold(Link("primary", "replica")))]"#,
        "HOLDS BACK all messages from primary to replica",
    ),
    (
        REPLICA,
        "ReadYourWrites",
        r#"faults: [(at: "500ms", lasting: "2s", do: Loss(Link("primary", "replica"), 1.0))]"#,
        "LOSES all messages from primary to replica",
    ),
    (
        REPLICA,
        "ReadYourWrites",
        r#"faults: [(on: Message(kind: "Ship", from: "primary"), times: 9999, do: Drop)]"#,
        "DROPS the message",
    ),
    (
        REPLICA,
        "ReadYourWrites",
        r#"faults: [(on: Message(kind: "Ship", to: "replica"), times: 100, do: Delay("2s"))]"#,
        "from primary to replica is DELAYED",
    ),
    (
        REPLICA,
        "ReadYourWrites",
        r#"network: (links: [(from: "primary", to: "replica", delay: "2s")])"#,
        "from primary to replica are DELAYED by 2 s, from the start",
    ),
    (LAST_WRITE_WINS, "WritesKept", r#"clocks: {"n1": (offset: "2s")}"#, "n1's clock is 2 s ahead, from the start"),
    (LAST_WRITE_WINS, "WritesKept", r#"clocks: {"n1": (rate: 300000)}"#, "n1's clock runs FAST"),
    (
        LAST_WRITE_WINS,
        "WritesKept",
        r#"faults: [(at: "5s", do: Clock("n1", Step("2s")))]"#,
        "n1's clock STEPS forward by 2 s",
    ),
    (LAST_WRITE_WINS, "WritesKept", r#"faults: [(at: "5s", do: Clock("n2", Freeze))]"#, "n2's clock STOPS"),
    (
        LEASE,
        "MutualExclusion",
        r#"faults: [(on: Acquired("w1"), after: "1s", lasting: "15s", do: Pause("w1"))]"#,
        "w1 PAUSES, until 17.002",
    ),
    (
        LEASE,
        "MutualExclusion",
        r#"faults: [(at: "1500ms", do: Lag(Between("w1", "s1"), "12s"))]"#,
        "between s1 and w1 are DELAYED by 12 s",
    ),
    (LEASE, "MutualExclusion", r#"faults: [(at: "1500ms", do: Slow("s1", "12s"))]"#, "s1 is SLOW"),
    (RAFT, "SinglePrimary", r#"faults: [(at: "1s", do: Isolate(Leader))]"#, "n3 is CUT OFF"),
    (RAFT, "SinglePrimary", r#"faults: [(at: "1s", lasting: "1s", do: Pause(Leader))]"#, "n3 PAUSES"),
    (
        RAFT,
        "SinglePrimary",
        r#"faults: [(at: "1s", lasting: "1s", do: Disk(Leader, Slow("800ms")))]"#,
        "n3's disk is SLOW",
    ),
    (
        RAFT,
        "AcksDurable",
        r#"disk: (mode: Lies), faults: [(at: "3500ms", lasting: "100ms", do: Crash("n1")),
        (at: "3500ms", lasting: "100ms", do: Crash("n2")), (at: "3500ms", lasting: "100ms", do: Crash("n3"))]"#,
        "disk LIES about what it has saved, from the start",
    ),
    (
        RAFT,
        "AcksDurable",
        r#"faults: [(at: "2s", do: Wipe("n2")), (at: "2s", do: Wipe("n3")), (at: "2001ms", do: Crash("n1")),
        (at: "2001ms", lasting: "100ms", do: Crash("n2")), (at: "2001ms", lasting: "100ms", do: Crash("n3"))]"#,
        "disk is WIPED",
    ),
    (
        BROADCAST,
        "FifoDelivery",
        r#"faults: [(on: Message(from: "a", to: "c"), do: Delay("40ms"))]"#,
        "from a to c is DELAYED by 40 ms",
    ),
    (
        BROADCAST,
        "FifoDelivery",
        r#"faults: [(on: Message(from: "a", to: "c"), do: Arrive("40ms"))]"#,
        "from a to c takes exactly 40 ms",
    ),
    (
        BROADCAST,
        "CausalDelivery",
        r#"faults: [(at: "1ms", do: Lag(Link("a", "c"), "40ms"))]"#,
        "from a to c are DELAYED by 40 ms",
    ),
    (
        BROADCAST,
        "TotalOrder",
        r#"faults: [(at: "1ms", do: Lag(Link("a", "c"), "40ms"))]"#,
        "from a to c are DELAYED by 40 ms",
    ),
    (
        BROADCAST,
        "ReliableDelivery",
        r#"faults: [(on: Message(from: "a", to: "c"), do: Drop)]"#,
        "DROPS a message from a to c",
    ),
    (BROADCAST, "ReliableDelivery", r#"faults: [(at: "1ms", do: Cut(Link("a", "c")))]"#, "c CANNOT HEAR a"),
    (
        BROADCAST,
        "Integrity",
        r#"faults: [(on: Message(from: "a", to: "c"), do: Duplicate)]"#,
        "DUPLICATES a message from a to c",
    ),
    (BROADCAST, "Integrity", r#"network: (duplicate: 0.9)"#, "DUPLICATES or reorders messages on all links"),
    (LEADERS, "Convergence", r#"faults: [(at: "500ms", do: Cut(Sides([["n1"], ["n2"], ["n3"]])))]"#, "CUT"),
    (
        QUORUM,
        "Linearizable",
        r#"faults: [(at: "900ms", do: Lag(Sides([["c1"], ["n1", "n3"]]), "200ms"))]"#,
        "from c1 to n1 and n3 and back are DELAYED",
    ),
    (TRUE_TIME, "ExternalConsistency", r#"clocks: {"n1": (offset: "1s", error: "1ms")}"#, "n1's clock is 1 s ahead"),
    // These scenarios also have unrelated faults.
    (
        REPLICA,
        "ReadYourWrites",
        r#"clocks: {"third": (offset: "5s")}, faults: [(at: "100ms", do: Crash("third")),
        (at: "500ms", do: Lag(Link("primary", "replica"), "2s")), (at: "600ms", lasting: "100ms", do: Pause("c1"))]"#,
        "from primary to replica are DELAYED by 2 s",
    ),
    (
        LAST_WRITE_WINS,
        "WritesKept",
        r#"clocks: {"n1": (offset: "2s"), "n3": (offset: "100ms")}, faults: [
        (at: "12s", do: Crash("n3")), (at: "2s", lasting: "1s", do: Pause("n2"))]"#,
        "n1's clock is 2 s ahead",
    ),
    (
        LEASE,
        "MutualExclusion",
        r#"faults: [(at: "100ms", lasting: "200ms", do: Cut(Between("w1", "l1"))),
        (on: Acquired("w1"), after: "1s", lasting: "15s", do: Pause("w1")), (at: "5s", lasting: "1s", do: Crash("s1"))]"#,
        "w1 PAUSES",
    ),
];

/// Faults that make the client of a single server give up, with the expected words in the explanation.
const GIVES_UP: &[(&str, &str)] = &[
    (r#"(at: "1s", lasting: "1s", do: Cut(Between("c1", "s")))"#, "s is CUT OFF from c1, until 2.000"),
    (r#"(at: "1s", lasting: "1s", do: Crash("s"))"#, "s CRASHES"),
    (r#"(at: "1s", lasting: "1s", do: Pause("s"))"#, "s PAUSES"),
    (r#"(at: "1s", lasting: "1s", do: Slow("s", "200ms"))"#, "s is SLOW"),
    (
        r#"(at: "500ms", lasting: "1ms", do: Pause("s")), (at: "1s", lasting: "1s", do: Loss(Link("c1", "s"), 1.0))"#,
        "LOSES all messages from c1 to s",
    ),
];

/// Writes a scenario to a temporary file and runs the program on it.
fn with_scenario(arguments: &[&str], name: &str, scenario: &str, event: &[&str]) -> String {
    let file: PathBuf = std::env::temp_dir().join(format!("pessimist-why-{}-{name}.ron", std::process::id()));
    std::fs::write(&file, scenario).unwrap();
    let output = pessimist(arguments).arg(&file).args(event).output().unwrap();
    std::fs::remove_file(&file).unwrap();
    assert!(output.stderr.is_empty(), "{scenario}\n{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// Returns the event that a chart is about, and the caption of each row.
fn reason(text: &str) -> Option<(&str, Vec<String>)> {
    let event = text.lines().find_map(|line| Some(line.split_once(" --at ")?.1))?;
    let passages = pessimist_testing::diagram::passages(&text.lines().collect::<Vec<_>>());
    let rows = passages.into_iter().filter(|passage| passage.head.is_some());
    Some((event, rows.map(|passage| passage.text).collect()))
}

fn faults(rows: &[String]) -> Vec<&String> {
    rows.iter().filter(|row| row.contains("[fault ")).collect()
}

fn is_first_fault(rows: &[String], words: &str) -> bool {
    // A story names a leader with its role.
    let plain = |row: &str| row.replace(", the leader of term 1,", "").to_lowercase();
    faults(rows).first().is_some_and(|row| plain(row).contains(&words.to_lowercase()))
}

#[test]
fn the_first_fault_in_the_explanation_of_a_violation_is_the_one_that_caused_it() {
    let mut wrong = Vec::new();
    for (index, (setting, property, amiss, words)) in pessimist_testing::sample(BROKEN.iter().enumerate(), 6) {
        let protocol = match *property {
            _ if !setting.starts_with("cluster") => "",
            "CausalDelivery" | "TotalOrder" => "protocol: FifoBroadcast(), ",
            _ => "protocol: BestEffortBroadcast(), ",
        };
        let scenario =
            format!("Scenario(title: \"t\", {protocol}{setting}, {amiss}, expect: [Violated({property})], seed: 1)");
        let name = index.to_string();
        let run = with_scenario(&["run", "--verbose"], &name, &scenario, &[]);
        let Some((event, lines)) = reason(&run) else {
            wrong.push(format!("{property}, {amiss}: no reason\n{run}"));
            continue;
        };
        // In a story, the end of a fault has its own row.
        if !is_first_fault(&lines, words.split(", until").next().unwrap()) {
            wrong.push(format!("{property}, {amiss}: {words:?} is not the first fault\n{}", lines.join("\n")));
        }
        let innocent = amiss.matches("at: ").count() > 1 && index >= BROKEN.len() - 3;
        if innocent && faults(&lines).len() != 1 {
            wrong.push(format!("{property}, {amiss}: more than one fault is named\n{}", lines.join("\n")));
        }
        // Linearizability needs a search, which only `run` performs.
        let why = with_scenario(&["why"], &name, &scenario, &[event]);
        let (_, lines) = reason(&why).expect("every event has a reason");
        if !is_first_fault(&lines, words) {
            wrong.push(format!("why {event} of {property}, {amiss}: {words:?} is not first\n{}", lines.join("\n")));
        }
    }
    assert!(wrong.is_empty(), "{} of {}:\n{}", wrong.len(), BROKEN.len(), wrong.join("\n\n"));
}

#[test]
fn the_explanation_of_a_client_timeout_names_its_fault() {
    for (index, (amiss, words)) in GIVES_UP.iter().enumerate() {
        let scenario = format!(
            r#"Scenario(title: "t", protocol: SingleServer(), cluster: {{"server": ["s"], "client": ["c1"]}},
            workload: [(every: "100ms", until: "3s", by: "c1", op: Put("x", Fresh), timeout: "150ms")],
            faults: [{amiss}], until: "4s", seed: 1)"#
        );
        let name = format!("up{index}");
        let trace = with_scenario(&["run", "--format", "jsonl"], &name, &scenario, &[]);
        // The first line of a trace is its header.
        let line = trace.lines().skip(1).position(|line| line.contains("TimedOut")).expect("a client gives up");
        let event = format!("e{line}");
        let why = with_scenario(&["why"], &name, &scenario, &[&event]);
        let (_, lines) = reason(&why).expect("every event has a reason");
        assert!(is_first_fault(&lines, words) && faults(&lines).len() == 1, "{amiss}: {why}");
    }
}

#[test]
fn a_violation_without_a_fault_names_no_fault() {
    // Two clients write concurrently, all replicas have both writes, and the higher timestamp wins. The earlier crash is unrelated.
    let scenario = r#"Scenario(title: "t", protocol: Leaderless(n: 3, w: 3, r: 3, versions: LastWriteWins),
        cluster: {"replica": ["n1", "n2", "n3"], "client": ["c1", "c2"]}, until: "400ms", seed: 1,
        workload: [(at: "100ms", by: "c1", op: Put("cart", "ham")), (at: "101ms", by: "c2", op: Put("cart", "eggs"))],
        faults: [(at: "10ms", lasting: "20ms", do: Crash("n2"))], expect: [Violated(WritesKept)])"#;
    let run = with_scenario(&["run"], "none", scenario, &[]);
    let (_, lines) = reason(&run).expect("a write is lost");
    assert!(faults(&lines).is_empty(), "{run}");
}

#[test]
fn refused_pre_votes_are_named_with_their_reason() {
    let scenario = r#"Scenario(title: "t", protocol: Raft(pre_vote: true), cluster: {"replica": ["n1", "n2", "n3"]},
        faults: [(at: "50ms", do: Expire("n1", "Election")), (at: "1s", do: Cut(Between("n1", "n3")))], until: "3s", seed: 1)"#;
    let printed = with_scenario(&["why-not"], "pre-vote", scenario, &["leader", "n3"]);
    assert!(printed.contains("asked 9 times") && printed.contains("whether it would win term 2"), "{printed}");
    assert!(printed.contains("REFUSED, 9 times: it had heard from n1, leader of term 1"), "{printed}");
    assert!(printed.contains("LOST: n1 is CUT OFF from n3"), "{printed}");
    assert!(!printed.contains("never sought"), "{printed}");
}
