//! Tests of the faults that protocols exclude: essays, storms and verdicts agree about them.

use super::{model, prepared, storm_of};
use pessimist::check::Property;
use pessimist::scenario::Registry;
use pessimist_node::Exclusion;
use pessimist_scenario::exclusion_note;
use std::fs;
use std::path::Path;

fn essays(folder: &Path) -> String {
    let essay = |path: std::path::PathBuf| match path.is_dir() {
        true => essays(&path),
        false => fs::read_to_string(path).unwrap().lines().filter_map(|line| line.strip_prefix("//!")).collect(),
    };
    fs::read_dir(folder).unwrap().map(|entry| essay(entry.unwrap().path())).collect()
}

fn note(text: &str) -> Option<String> {
    let (scenario, runner) = prepared(text).unwrap_or_else(|mistake| panic!("{mistake}"));
    exclusion_note(&scenario, runner.as_ref())
}

#[test]
fn each_exclusion_quotes_an_essay_and_is_noted_only_in_a_storm_that_ignores_it() {
    let essays = essays(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src/protocols"));
    let mut models = model::all(&Registry::standard());
    models.dedup_by(|one, other| one.protocol == other.protocol && one.exclusions == other.exclusions);
    for model in models {
        assert_eq!(note(&storm_of(&model)), None, "{}", model.name());
        for Exclusion { fault, essay, only_for } in &model.exclusions {
            assert!(essays.contains(essay), "{} excludes {fault:?}, but no essay says {essay:?}", model.protocol);
            assert!(only_for.is_none_or(|name| Property::ALL.iter().any(|property| property.name() == name)));
        }
        let careless = model::Model { exclusions: Vec::new(), ..model.clone() };
        let note = note(&storm_of(&careless)).unwrap_or_default();
        let assumptions: usize =
            ["assumes that ", ", that ", " and that "].map(|it| note.matches(it).count()).iter().sum();
        assert_eq!(assumptions, model.exclusions.len(), "{}", model.name());
    }
}

#[test]
fn a_note_depends_on_the_nodes_the_settings_and_the_size_of_a_fault() {
    let lease = r#"protocol: Lease(fencing: true), cluster: {"lock": ["l"], "storage": ["s"], "client": ["c"]}"#;
    let snapshot = r#"protocol: Snapshot(), cluster: {"bank": ["a", "b"]}"#;
    let raft = r#"protocol: RaftMutant(bug: VoteNotPersisted), cluster: {"replica": ["a", "b", "c"]}"#;
    let reads =
        r#"protocol: RaftExtended(lease: (drift: 100), raft: (check_quorum: true)), cluster: {"replica": ["a"]}"#;
    let hybrid = r#"protocol: Hybrid(epsilon: "10ms"), cluster: {"peer": ["a", "b"]}"#;
    let reliable = r#"protocol: ReliableBroadcast(), cluster: {"peer": ["a", "b", "c"]}"#;
    let derived = r#"protocol: Derived(), cluster: {"store": ["database", "index"]}"#;
    for (protocol, fields, assumption) in [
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
        (lease, r#"faults: [(at: "1ms", lasting: "1ms", do: Crash("l"))]"#, "no lock node restarts"),
        (lease, r#"faults: [(at: "1ms", do: Crash("l")), (at: "2ms", do: Restart("l"))]"#, "no lock node restarts"),
        (lease, r#"faults: [(at: "1ms", do: Crash("l")), (at: "1ms", lasting: "1ms", do: Crash("s"))]"#, ""),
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
        (hybrid, r#"clocks: {"a": (offset: "1s")}, expect: [Holds(ClockCondition)]"#, ""),
    ] {
        let note = note(&format!(r#"Scenario(title: "t", until: "1s", {protocol}, {fields})"#));
        let found = note.as_deref().and_then(|note| note.split_once("assumes that ")?.1.split_once(". "));
        assert_eq!(found.map_or("", |(assumption, _)| assumption), assumption, "{fields}");
    }
}
