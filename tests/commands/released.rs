//! Checks that this release can read everything that earlier releases stored. `tests/released` has one folder per release, named after
//! its commit, with samples of all its output files. `release/` builds the crates among them.

use pessimist_testing::{finish, pessimist};
use std::fs;
use std::path::{Path, PathBuf};

/// The verdict that each trace of the first release must show, and the number of its events.
const TRACES: [(&str, &str, usize); 4] = [
    ("forgotten-vote", "ElectionSafety broken, as expected: two leaders in term 1 at e46", 75),
    ("quorum", "Linearizable broken, as expected: x: no order explains these three at e51", 52),
    ("skewed-writes", "WritesKept broken, as expected: c2's x=2 was acknowledged and is gone at e38", 53),
    ("two-generals", "Agreement broken, as expected: two decisions that differ at e12", 13),
];

fn samples() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released/98c9520")
}

/// Runs a command in the samples' folder; returns its exit code and its whole output.
fn in_samples(words: &[&str]) -> (i32, String) {
    finish(pessimist(words).current_dir(samples()).env("XDG_STATE_HOME", samples().join("state/state")))
}

fn trace(name: &str) -> String {
    fs::read_to_string(samples().join(format!("traces/{name}.jsonl"))).expect("it is there")
}

/// Writes a temporary file; returns its path.
fn file(name: &str, bytes: &[u8]) -> String {
    let folder = std::env::temp_dir().join(format!("pessimist-released-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("it can be made");
    fs::write(folder.join(name), bytes).expect("it can be written");
    folder.join(name).display().to_string()
}

#[test]
#[ignore = "slow"]
fn traces_are_shown_as_they_were_recorded() {
    for (name, verdict, events) in TRACES {
        let path = format!("traces/{name}.jsonl");
        let (exit, story) = in_samples(&["run", &path]);
        assert_eq!(exit, 0, "{story}");
        assert!(pessimist_testing::on_one_line(&story).contains(verdict), "{story}");
        assert!(story.contains(&format!("{events} events")), "{story}");
        assert_eq!(in_samples(&["run", &path, "--format", "jsonl"]), (0, trace(name)));
        let (exit, log) = in_samples(&["run", &path, "--format", "log"]);
        assert_eq!((exit, log.lines().count()), (0, events), "{log}");
        for format in ["svg", "html", "mermaid", "shiviz", "perfetto", "edn"] {
            assert_eq!(in_samples(&["run", &path, "--format", format]).0, 0, "{name} as {format}");
        }
        let last = format!("e{}", events - 1);
        let (exit, why) = in_samples(&["why", &path, &last]);
        assert!(exit == 0 && why.contains(&format!("\n  {last} ")), "{why}");
        assert_eq!(in_samples(&["stats", &path]).0, 0);
        let (exit, same) = in_samples(&["diff", &path, &path]);
        assert!(exit == 0 && same.contains("EQUAL"), "{same}");
    }
}

#[test]
#[ignore = "slow"]
fn exports_scenarios_sweeps_and_scores_can_be_read() {
    let counted =
        |path| in_samples(&["stats", path]).1.lines().skip(1).take(6).map(str::to_owned).collect::<Vec<_>>();
    assert_eq!(counted("traces/forgotten-vote.log"), counted("traces/forgotten-vote.jsonl"));
    let (exit, verdict) = in_samples(&["check-history", "traces/quorum.edn", "--model", "register"]);
    assert!(exit == 1 && verdict.contains("no order explains these three"), "{verdict}");
    for scenario in ["scenarios/branch.ron", "scenarios/shrunk.ron", "scenarios/found.ron"] {
        let (exit, story) = in_samples(&["run", scenario]);
        assert_eq!(exit, 0, "{scenario}: {story}");
    }
    let merged = fs::read_to_string(samples().join("sweeps/merged.txt")).expect("it is there");
    let (exit, report) = in_samples(&["merge", "sweeps/part-1", "sweeps/part-2"]);
    assert!(exit == 0 && report.starts_with(&merged) && report.contains("of these results is unknown"), "{report}");
    let (exit, scores) = in_samples(&["scores"]);
    assert!(exit == 0 && scores.contains("1 answer"), "{scores}");
    assert_eq!(in_samples(&["run", "state/state/pessimist/branches/raft-leader-crash-branch-1-1.ron"]).0, 0);
}

/// The recorded events are shown even if this release would produce another run, does not know the protocol, or cannot read the
/// scenario.
#[test]
fn a_trace_is_shown_even_if_this_release_behaves_differently() {
    let text = trace("forgotten-vote");
    let (_, original) = in_samples(&["run", "traces/forgotten-vote.jsonl", "--format", "log"]);
    let cases = [
        ("heartbeat: \\\"50ms\\\"", "heartbeat: \\\"20ms\\\"", "This release acts differently from e45 on."),
        ("protocol: Raft(", "protocol: Elsewhere(", "there is no protocol Elsewhere here"),
        ("title: ", "titel: ", "this release does not read its scenario"),
    ];
    for (number, (from, to, why)) in cases.into_iter().enumerate() {
        assert!(text.contains(from), "{from}");
        let path = file(&format!("other-{number}.jsonl"), text.replacen(from, to, 1).as_bytes());
        let (exit, story) = in_samples(&["run", &path]);
        assert_eq!(exit, 0, "{story}");
        let story = pessimist_testing::on_one_line(&story);
        assert!(story.contains(why) && story.contains("states are not available"), "{story}");
        // Only a scenario that can be read shows the network.
        let is_unread = to == "titel: ";
        let (_, page) = in_samples(&["run", &path, "--format", "html"]);
        for text in [&story, &page] {
            assert_eq!(text.contains("the network and the settings are not known"), is_unread, "{why}");
            assert!(!text.contains("1-5 ms"), "the default delay is shown: {why}");
        }
        assert!(
            story.contains("n3 LEADS term 1, with 2 of 3 votes: n3 and n2") && story.contains("8e8811fa47e69757"),
            "{story}"
        );
        assert_eq!(in_samples(&["run", &path, "--format", "log"]), (0, original.clone()));
        let (exit, told) = in_samples(&["why", &path, "e46"]);
        assert!(exit == 0 && told.contains("n3 leads term 1") && told.contains("votes for n3"), "{told}");
        let (exit, same) = in_samples(&["diff", &path, "traces/forgotten-vote.jsonl"]);
        assert!(exit == 0 && same.contains("EQUAL"), "{same}");
    }
}

#[test]
fn traces_can_have_other_encodings_and_line_ends() {
    let text = trace("two-generals");
    let lines = text.replace('\n', "\r\n");
    let utf16 =
        |unit: fn(u16) -> [u8; 2]| format!("\u{feff}{lines}").encode_utf16().flat_map(unit).collect::<Vec<u8>>();
    let saved = [
        ("crlf.jsonl", lines.clone().into_bytes()),
        ("mark.jsonl", format!("\u{feff}{text}").into_bytes()),
        ("little.jsonl", utf16(u16::to_le_bytes)),
        ("big.txt", utf16(u16::to_be_bytes)),
    ];
    for (name, bytes) in saved {
        let path = file(name, &bytes);
        assert_eq!(in_samples(&["run", &path, "--format", "jsonl"]), (0, text.clone()), "{name}");
        assert_eq!(in_samples(&["replay", &path]).0, 0, "{name}");
        assert_eq!(in_samples(&["stats", &path]).0, 0, "{name}");
    }
}

/// Each error names the line, the problem and the next step. If a trace is cut short, the events that it contains are shown.
#[test]
fn damaged_traces_are_refused_with_their_line() {
    let text = trace("forgotten-vote");
    let lines: Vec<&str> = text.lines().collect();
    let with = |place: usize, line: &str| [&lines[..place], &[line], &lines[place + 1..]].concat().join("\n");
    let damaged = [
        ("empty", String::new()),
        ("headless", lines[1..].join("\n")),
        ("later", text.replacen("\"version\":1", "\"version\":2", 1)),
        ("half-a-header", text[..300].to_owned()),
        ("header-alone", lines[0].to_owned()),
        ("cut", lines[..40].join("\n")),
        ("torn", [&lines[..40], &[&lines[40][..30]]].concat().join("\n")),
        ("line-missing", [&lines[..38], &lines[39..]].concat().join("\n")),
        ("line-broken", with(38, &lines[38][..50])),
        ("number-changed", with(38, &lines[38].replacen("\"lamport\":", "\"lamport\":1", 1))),
        ("digest-changed", text.replace("8e8811fa47e69757", "8e8811fa47e69758")),
        ("other-json", "{\"a\":1}\n{\"a\":2}\n".to_owned()),
    ];
    let mut told = Vec::new();
    for (name, text) in damaged {
        let path = file(&format!("{name}.jsonl"), text.as_bytes());
        let (exit, said) = in_samples(&["run", &path]);
        assert_eq!(exit, 3, "{name}: {said}");
        assert_eq!(said.contains("n1 LEADS term 1"), ["cut", "torn"].contains(&name), "{said}");
        let error = said.find("error: ").map(|at| said[at..].replace(&path, "F")).unwrap_or_default();
        told.push(format!("{name}\n{error}"));
        assert!([1, 3].contains(&in_samples(&["replay", &path]).0), "{name}");
    }
    insta::assert_snapshot!(told.join("\n"));
}

/// Traces of the later releases, with the number of their events and their digests.
const LATER_TRACES: [(&str, usize, &str); 21] = [
    ("d37e9f8a/traces/local-first-plane", 75, "fc59c78c5b777b5d"),
    ("d37e9f8a/traces/log-truncation", 279, "c11b959492b18a80"),
    ("d37e9f8a/traces/raft-paxos", 71, "32b65df331993dfb"),
    ("d37e9f8a/traces/raft-three-to-five", 327, "bbb786b12b4a7015"),
    ("d37e9f8a/traces/shards-old-map", 65, "8b49ba6b6f69da56"),
    ("d37e9f8a/traces/store-two-writers", 48, "4b7d05e6a367c0f4"),
    ("d37e9f8a/traces/transactions-in-doubt", 216, "60c24158633ea74e"),
    ("902e2c5a/traces/python", 19, "eeaacb82c1048d0e"),
    ("902e2c5a/traces/token", 35, "cae2e57726eb712c"),
    ("1f3d7a72/traces/lease", 71, "0bf12603c79e45d3"),
    ("1f3d7a72/traces/python", 19, "eeaacb82c1048d0e"),
    ("d1dc06ca/traces/changed", 14, "e4997ceebd999cce"),
    ("d8c6480b/traces/python", 19, "eeaacb82c1048d0e"),
    ("5d69c6e8/traces/python", 19, "eeaacb82c1048d0e"),
    ("4164a58f/traces/document", 179, "b175aba10c81a9af"),
    ("4164a58f/traces/lease", 71, "e4d3a5ce49f35fe8"),
    ("4164a58f/traces/members", 455, "9fd4c00a15919460"),
    ("4164a58f/traces/raft-lease", 205, "5e3cf5d07c696fed"),
    ("7f031d1e/traces/lease", 202, "de80f7343d0b4c32"),
    ("7f031d1e/traces/members", 247, "57f22dc56d9f0218"),
    ("7f031d1e/traces/python", 19, "eeaacb82c1048d0e"),
];

#[test]
fn traces_of_later_releases_open_whole() {
    for (name, events, digest) in LATER_TRACES {
        let path = format!("../{name}.jsonl");
        let (exit, story) = in_samples(&["run", &path]);
        assert!(story.contains(&format!("digest {digest}   {events} events")), "{name}: {story}");

        // One sample was cut short before its goal. It changes members, so only its record is left, which has that failure.
        let status = if name == "4164a58f/traces/members" { 1 } else { 0 };
        assert_eq!(exit, status, "{name}: {story}");

        let text = fs::read_to_string(samples().join(&path)).expect("it is there");
        assert_eq!(in_samples(&["run", &path, "--format", "jsonl"]), (status, text), "{name}");
    }
}

#[test]
fn other_files_of_later_releases_keep_their_results() {
    let cases: [(&[&str], &str); 7] = [
        (&["run", "../4164a58f/two-changes.ron"], "LeaderCompleteness broken, as expected"),
        (&["merge", "../4164a58f/sweeps/part-1", "../4164a58f/sweeps/part-2"], "46 kinds of states and faults"),
        (&["run", "../5d69c6e8/traces/settings.jsonl"], "digest 381325698be58698"),
        (&["run", "../d37e9f8a/scenarios/txn-shrunk.ron"], "StrictlySerializable broken, as expected"),
        (&["run", "../902e2c5a/maelstrom/store/unique-ids/trace.jsonl"], "twice"),
        (&["judge", "../902e2c5a/service.log", "--promise", "MutualExclusion"], "held MutualExclusion"),
        (&["merge", "../902e2c5a/sweeps/part-1", "../902e2c5a/sweeps/part-2"], "20 as expected, 0 not; 24216 events"),
    ];
    for (words, result) in cases {
        let (_, output) = in_samples(words);
        assert!(pessimist_testing::on_one_line(&output).contains(result), "{words:?}: {output}");
    }
}

/// A sweep stores the numbers of the features that it has reached, and a new kind of fact or fault changes these numbers.
#[test]
fn coverage_with_other_numbers_is_left_out() {
    let parts = ["part-1", "part-2"].map(|name| {
        let text = fs::read_to_string(samples().join("../4164a58f/sweeps").join(name)).expect("it is there");
        file(name, text.replacen("\"coverage\":\"", "\"coverage\":\"0", 1).as_bytes())
    });

    let (exit, report) = in_samples(&["merge", &parts[0], &parts[1]]);
    assert!(
        exit == 0 && report.contains("20 as expected") && report.contains("the coverage is left out"),
        "{report}"
    );
    assert!(!report.contains("reached by one seed"), "{report}");
}

#[test]
fn a_stored_test_of_kafka_runs() {
    pessimist_testing::needs_python!();
    let (scenario, node) = ("../4164a58f/maelstrom/kafka.ron", "../4164a58f/maelstrom/log.py");

    let (exit, report) = in_samples(&["sweep", scenario, "--seeds", "0..1", "--bin", node]);
    assert_eq!(exit, 0, "{report}");
}
