//! Runs are found by the names of chapters, and by a few words.

use super::*;
use pessimist_testing::pessimist;

/// Runs a command whose words contain no spaces.
fn output(command: &str) -> Output {
    execute(&command.split(' ').collect::<Vec<_>>())
}

fn stderr(arguments: &[&str]) -> String {
    String::from_utf8(execute(arguments).stderr).expect("the output is UTF-8")
}

#[test]
fn a_chapter_stands_for_its_run_in_every_command() {
    let still = "order/causal-history --variant still";
    let cases = [
        ("run RUN", "order/vector-clocks", still),
        ("why RUN e16", "order/vector-clocks", still),
        ("why-not RUN leader", "order/vector-clocks", still),
        ("sweep RUN --seeds 0..2", "order/vector-clocks", still),
        ("hunt RUN --runs 2", "order/vector-clocks", still),
        ("shrink RUN", "order/vector-clocks", still),
        ("explore RUN", "raft/searching", "replication/search-quorum"),
        ("compare RUN --seeds 0..2", "order/vector-clocks", still),
        ("compare RUN order/siblings --seeds 0..2", "order/vector-clocks", "order/causal-history"),
        ("diff RUN@2 order/lamport", "order/vector-clocks", "order/causal-history:still"),
        ("diff order/lamport RUN:lamport", "order/vector-clocks", "order/causal-history"),
        ("run RUN --variant lamport", "order/vector-clocks", "order/causal-history"),
        // The first command of this chapter is `prove`.
        ("prove RUN", "proof/invariants", "proof/two-phase-commit"),
        // The chapter's change belongs to the scenario's own seed.
        ("run RUN --seed 2", "start/done-once", "start/silence-means-unknown"),
    ];
    for (command, chapter, run) in pessimist_testing::sample(cases, 3) {
        let by_chapter = output(&command.replace("RUN", chapter));
        let by_scenario = output(&command.replace("RUN", run));
        assert!(!by_chapter.stdout.is_empty(), "{command}: {}", String::from_utf8_lossy(&by_chapter.stderr));
        assert_eq!(by_chapter.status, by_scenario.status, "{command}");
        assert_eq!(String::from_utf8(by_chapter.stdout), String::from_utf8(by_scenario.stdout), "{command}");
    }
    let changed = stdout(&["run", "start/silence-means-unknown", "--but", "duplicate e4"]);
    assert_eq!(stdout(&["run", "start/done-once"]), changed);
    assert!(stderr(&["view", "order/vector-clocks"]).contains(&format!("pessimist run {still}")));
}

#[test]
fn a_scenario_or_a_file_wins_over_a_chapter() {
    // The chapter of this name begins with the variant "naive".
    assert!(!stdout(&["run", "order/snapshot"]).contains("--variant naive"));
    let folder = tempdir().join("named-like-a-chapter");
    std::fs::create_dir_all(folder.join("order")).unwrap();
    std::fs::copy("scenarios/start/two-generals.ron", folder.join("order/vector-clocks")).unwrap();
    let output = pessimist(["run", "order/vector-clocks"]).current_dir(folder).output().unwrap();
    assert!(String::from_utf8_lossy(&output.stdout).contains("Two generals"));
}

#[test]
fn a_misspelt_chapter_gets_the_nearest_name() {
    for name in ["order/vector-clock", "order/vektor-clocks"] {
        assert!(stderr(&["run", name]).contains("nearest: order/vector-clocks\n"), "{name}");
    }
}

#[test]
fn list_shows_the_variant_that_matches() {
    let listed = stdout(&["list", "ignored stamps"]);
    assert!(
        listed.contains("\n    --variant deaf              Lamport clocks with a bug: stamps are ignored\n"),
        "{listed}"
    );
    assert!(listed.contains("NEXT  pessimist run order/lamport --variant deaf\n"), "{listed}");
    let json: serde_json::Value =
        serde_json::from_str(&stdout(&["list", "LamportMutant", "--format", "json"])).unwrap();
    assert_eq!(json.as_object().unwrap().keys().collect::<Vec<_>>(), ["name", "title", "look", "variants"]);
    assert_eq!(json["variants"], serde_json::json!(["vector", "deaf", "still"]));
}

#[test]
fn list_begins_with_the_core_and_has_each_scenario_once() {
    let listed = stdout(&["list"]);
    assert!(listed.starts_with("CORE: START\n  start/no-shared-now           1. Clock offset"), "{listed}");
    for name in pessimist::scenario::library::names() {
        assert_eq!(listed.matches(&format!("\n  {name} ")).count(), 1, "{name}");
    }
}

#[test]
fn list_has_other_consensus_protocols_apart_from_raft() {
    let listed = stdout(&["list"]);
    let heading = |name: &str| listed.split("\n\n").find(|section| section.contains(name))?.lines().next();

    assert_eq!(heading("raft/paxos "), Some("CORE: CONSENSUS"));
    for name in ["raft/paxos-duel", "raft/search-paxos", "raft/rounds", "raft/pbft", "raft/longest-chain"] {
        assert_eq!(heading(name), Some("FURTHER: CONSENSUS"), "{name}");
    }
    for name in ["raft/happy-path", "raft/split-vote"] {
        assert_eq!(heading(name), Some("FURTHER: RAFT"), "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn list_says_what_to_try_if_nothing_matches() {
    assert_eq!(exit(&["list", "giraffe"]), 2);
    assert!(stderr(&["list", "giraffe"]).contains("try the beginning of a word"));
    assert!(stderr(&["list", "the gossip giraffe"]).contains("try fewer words:  pessimist list gossip\n"));
}

/// Returns the first three scenarios that `list` finds.
fn first_three(term: &str) -> Vec<String> {
    let name = |line| serde_json::from_str::<serde_json::Value>(line).ok()?["name"].as_str().map(str::to_owned);
    let listed = stdout(&["list", term, "--format", "json"]);
    listed.lines().filter_map(name).take(3).collect()
}

#[test]
#[ignore = "slow"]
fn list_knows_abbreviations_assignments_and_both_spellings() {
    assert_eq!(first_three("2PC")[0], "transactions/in-doubt");
    assert_eq!(first_three("clock synchronization")[0], "time/asymmetric-path");
    assert_eq!(first_three("rumor")[0], "broadcast/gossip");
    assert_eq!(first_three("linearisability"), first_three("linearizability"));
    assert!(stdout(&["list", "multi-paxos"]).contains("pessimist new lab --assignment multi-paxos"));
}

#[test]
#[ignore = "slow"]
fn the_terms_of_courses_lead_to_their_lessons() {
    let cells = |table: &'static str| {
        table.lines().filter(|line| !line.starts_with('#')).map(|line| line.split('\t').collect::<Vec<_>>())
    };
    let book: Vec<_> = cells(include_str!("../../../src/cli/catalog/book.tsv")).collect();
    let taught: Vec<_> = cells(include_str!("terms.tsv")).filter(|row| row[2] != "-").collect();
    assert!(taught.len() >= 49);

    let is_missed = |row: &&Vec<&str>| {
        let found = first_three(row[0]);
        let mut lessons = book.iter().filter(|lesson| row[2].split(' ').any(|chapter| chapter == lesson[3]));
        !lessons.any(|lesson| found.iter().any(|name| name == lesson[0]))
    };
    let missed: Vec<_> = taught.iter().filter(is_missed).collect();
    assert!(missed.is_empty(), "{missed:?}");
}

#[test]
fn a_term_needs_no_quotes_and_help_leads_to_the_search() {
    assert_eq!(stdout(&["list", "vector", "clock", "--format", "text"]), stdout(&["list", "vector clock"]));
    assert!(stderr(&["help", "Chord"]).contains("pessimist list Chord"));
}

#[test]
fn why_not_takes_the_words_of_the_story_and_of_the_scenario() {
    for (words, same) in [("leader F", "leader f"), ("HasLeader", "leader")] {
        assert_eq!(stdout(&["why-not", "raft/figure-7", words]), stdout(&["why-not", "raft/figure-7", same]));
    }
}
