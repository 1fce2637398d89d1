//! Tests of the faults that protocols exclude: storms and verdicts agree about them.

use super::{model, prepared, storm};
use pessimist::check::Property;
use pessimist_node::Exclusion;

fn note(text: &str) -> Option<String> {
    let (scenario, runner) = prepared(text).unwrap_or_else(|mistake| panic!("{mistake}"));
    scenario.exclusion_note(runner.as_ref())
}

/// Counts the assumptions in the note on a model's storm.
fn noted_assumptions(model: &model::Model) -> usize {
    let note = note(&storm(model, 0)).unwrap_or_default();
    ["assumes that ", ", that ", " and that "].map(|words| note.matches(words).count()).iter().sum()
}

#[test]
fn a_note_has_one_sentence_for_each_guarantee() {
    let text = r#"Scenario(title: "t", until: "1s", protocol: RicartAgrawala(), cluster: {"node": ["a", "b"]},
        faults: [(at: "1ms", lasting: "1ms", do: Crash("a")), (at: "1ms", do: Cut(All))])"#;
    let expected = "To guarantee mutual exclusion, RicartAgrawala assumes that no node restarts. \
        To guarantee that every request is granted, RicartAgrawala assumes that no node crashes and that no message \
        is lost. This scenario is outside that model.";

    assert_eq!(note(text).as_deref(), Some(expected));
}

#[test]
fn a_loss_that_shrinking_has_removed_is_not_noted() {
    let with = |faults: &str| {
        let start = r#"Scenario(title: "t", until: "1s", protocol: RicartAgrawala(), cluster: {"node": ["a", "b"]}"#;
        prepared(&format!("{start}, faults: [{faults}])")).unwrap()
    };
    let ((found, runner), (shrunk, _)) = (with(r#"(at: "1ms", do: Cut(All))"#), with(""));

    assert!(found.shrunk_exclusion_note(&found, runner.as_ref()).is_some());
    assert_eq!(found.shrunk_exclusion_note(&shrunk, runner.as_ref()), None);
}

#[test]
fn each_exclusion_is_noted_only_in_a_storm_that_ignores_it() {
    let mut models = model::chosen();
    models.dedup_by(|one, other| one.protocol == other.protocol && one.exclusions == other.exclusions);
    for model in models {
        let ignored = model.exclusions.iter().filter(|exclusion| model.ignores(exclusion)).count();
        assert_eq!(noted_assumptions(&model), ignored, "{}", model.name());

        for Exclusion { fault, guarantee, only_for, .. } in &model.exclusions {
            assert!(guarantee.is_some(), "{} does not say which guarantee {fault:?} limits", model.protocol);
            assert!(only_for.is_none_or(|name| Property::ALL.iter().any(|property| property.name() == name)));
        }
        let careless = model::Model { exclusions: Vec::new(), assumes: Default::default(), ..model.clone() };
        assert_eq!(noted_assumptions(&careless), model.exclusions.len(), "{}", model.name());
    }
}

#[test]
fn a_note_depends_on_the_nodes_the_settings_and_the_size_of_a_fault() {
    let lease = r#"protocol: Lease(fencing: true), cluster: {"lock": ["l"], "storage": ["s"], "client": ["c"]}"#;
    let snapshot = r#"protocol: Snapshot(), cluster: {"bank": ["a", "b"]}"#;
    let raft = r#"protocol: RaftMutant(bug: VoteNotPersisted), cluster: {"replica": ["a", "b", "c"]}"#;
    let reads = r#"protocol: Raft(lease: (drift: 100), check_quorum: true), cluster: {"replica": ["a"]}"#;
    let hybrid = r#"protocol: Hybrid(epsilon: "10ms"), cluster: {"peer": ["a", "b"]}"#;
    let reliable = r#"protocol: ReliableBroadcast(), cluster: {"peer": ["a", "b", "c"]}"#;
    let derived = r#"protocol: Derived(), cluster: {"store": ["database", "index"]}"#;
    let generals = r#"cluster: {"general": ["a", "b", "c", "d"]}, faults: [(at: "1ms", do: Crash("b"))]"#;
    let commit = r#"cluster: {"coordinator": ["a"], "participant": ["b"]}, faults: [(at: "1ms", do: Pause("b"))]"#;
    for (protocol, fields, assumption) in [
        ("protocol: OralMessages()", generals, "no node crashes"),
        (r#"protocol: OralMessages(round: "50ms")"#, generals, ""),
        ("protocol: ThreePhaseCommit()", commit, "no process pauses"),
        ("protocol: ThreePhaseCommit(pre_commit: false)", commit, ""),
        (reliable, r#"faults: [(at: "1ms", do: Cut(OutOf("a"))), (at: "2ms", do: Crash("a"))]"#, ""),
        (
            reliable,
            r#"faults: [(at: "1ms", do: Cut(OutOf("b"))), (at: "2ms", do: Crash("a"))]"#,
            "no message is lost between nodes that keep running",
        ),
        (derived, r#"faults: [(at: "1ms", do: Wipe("index"))]"#, ""),
        (
            derived,
            r#"faults: [(at: "1ms", do: Wipe("database"))]"#,
            "disks keep what they have synced, unless a copy loses all of it",
        ),
        (reliable, r#"faults: [(at: "1ms", lasting: "1ms", do: Crash("a"))]"#, "no node restarts"),
        (reliable, r#"faults: [(at: "1ms", do: Crash("a")), (at: "2ms", do: Restart("a"))]"#, "no node restarts"),
        (lease, r#"faults: [(at: "1ms", lasting: "1ms", do: Crash("l"))]"#, ""),
        (lease, r#"faults: [(at: "1ms", do: Wipe("l"))]"#, "disks keep what they have synced"),
        (snapshot, r#"network: (delay: "2ms")"#, ""),
        (snapshot, r#"network: (delay: Uniform("1ms", "2ms"))"#, "links keep messages in order"),
        (snapshot, r#"network: (order: Fifo), faults: [(at: "1ms", do: Cut(All))]"#, "no message is lost"),
        (snapshot, r#"network: (order: Fifo, on_cut: Hold), faults: [(at: "1ms", do: Cut(All))]"#, ""),
        (raft, r#"disks: {"a": (mode: Lies)}"#, "disks keep what they have synced"),
        (raft, r#"faults: [(at: "1ms", do: Wipe("a"))]"#, "disks keep what they have synced"),
        (reads, r#"clocks: {"a": (rate: -100)}"#, ""),
        (reads, r#"clocks: {"a": (rate: -101)}"#, "no clock drifts by more than 100 ppm"),
        (hybrid, r#"clocks: {"a": (offset: "10ms")}"#, ""),
        (hybrid, r#"clocks: {"a": (offset: "6ms"), "b": (offset: "-6ms")}"#, "clocks differ by at most 10ms"),
        (hybrid, r#"clocks: {"peer": (leap: (at: "1ms", how: Repeat))}"#, "no wall clock goes back"),
        (hybrid, r#"clocks: {"peer": (leap: (at: "1ms", how: Smear("20s")))}"#, ""),
        (hybrid, r#"clocks: {"a": (leap: (at: "1ms", how: Smear("20s")))}"#, "clocks differ by at most 10ms"),
        (hybrid, r#"faults: [(at: "1ms", do: Clock("a", Step("1ms")))]"#, ""),
        (hybrid, r#"faults: [(at: "1ms", lasting: "1ms", do: Clock("a", Step("1ms")))]"#, "no wall clock goes back"),
        (hybrid, r#"clocks: {"a": (offset: "1s")}, expect: [Holds(ClockCondition)]"#, ""),
    ] {
        let note = note(&format!(r#"Scenario(title: "t", until: "1s", {protocol}, {fields})"#));
        let found = note.as_deref().and_then(|note| note.split_once("assumes that ")?.1.split_once(". "));
        assert_eq!(found.map_or("", |(assumption, _)| assumption), assumption, "{fields}");
    }
}
