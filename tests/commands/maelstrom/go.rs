//! Nodes in Go. The gate runs these tests with a current Go, and `.ci/release` also with the oldest that is supported.

use super::{Commands, Folder, assert_has, digest, with_examples};
use std::fs;
use std::path::Path;

const RAFT: &str = "lab/raft/raft.go";

const FILES: [&str; 8] = [
    "go.mod",
    "gossip/main.go",
    "spin/main.go",
    "labrpc/labrpc.go",
    "raft/persister.go",
    "raft/raft.go",
    "tickets/server.go",
    "tickets/server_test.go",
];

pub fn with_nodes(name: &str) -> Folder {
    let (folder, root) = (with_examples(&format!("go {name}")), Path::new(env!("CARGO_MANIFEST_DIR")));
    for file in FILES {
        let copy = folder.0.join("lab").join(file);
        fs::create_dir_all(copy.parent().unwrap()).unwrap();
        fs::copy(root.join("tests/maelstrom/go").join(file), copy).unwrap();
    }
    fs::copy(root.join("examples/maelstrom/ids.go"), folder.0.join("ids.go")).unwrap();
    folder
}

#[track_caller]
pub fn change(folder: &Folder, file: &str, old: &str, new: &str) {
    let text = folder.read(file);
    assert!(text.contains(old), "no {old:?} in {text}");
    folder.write(file, &text.replace(old, new));
}

/// The node shows each source of chance in its messages, so this test finds a hook that a new Go bypasses.
#[test]
#[ignore = "needs Go 1.22 or later"]
fn a_seed_gives_one_run() {
    let folder = with_nodes("seed");
    let test = |more| folder.test(0, &format!("-w broadcast --rate 10 --nemesis partition,clock {more}"));
    let first = test("--bin lab/gossip --seed 2");
    assert_has(&first, &["virtual time for Go 1."]);
    assert!(!first.contains("WARNING"), "{first}");
    assert_ne!(digest(&first), digest(&test("--bin lab/gossip --seed 3")));
    assert_eq!(digest(&first), digest(&test("--bin lab/gossip/main.go --seed 2")));
    assert_has(&folder.run(0, "replay store/broadcast/trace.jsonl --bin lab/gossip"), &[digest(&first)]);
    assert_eq!(fs::read_dir(folder.0.join("lab/gossip")).unwrap().count(), 1);

    // Without AES, Go chooses another hash function for maps. Both runs set GODEBUG, because any value changes a run in Go 1.22.
    let run = |debug| folder.run_with(0, "run store/broadcast/scenario.ron --bin lab/gossip", &[("GODEBUG", debug)]);
    assert_eq!(digest(&run("cpu.aes=on")), digest(&run("cpu.aes=off")));

    change(&folder, "store/broadcast/scenario.ron", "go: \"1.", "go: \"0.");
    let swept = folder.run(0, "sweep store/broadcast/scenario.ron --seeds 0..3 --bin lab/gossip");
    assert_has(&swept, &["3 as expected", "was made with Go 0."]);
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn a_race_between_two_locks_is_shrunk_to_one_delay() {
    let folder = with_nodes("race");
    let options = "--node-count 1 --concurrency 4 --time-limit 1 --rate 200 --test-count 60";
    let found = folder.test(1, &format!("-w unique-ids --bin ids.go {options}"));
    assert_has(&found, &["UniqueIds is broken", "a goroutine is delayed at ids.go:"]);
    folder.run(0, "shrink store/unique-ids/scenario.ron --bin ids.go --out small.ron");
    let small = folder.read("small.ron");
    assert_eq!((small.matches("line: \"ids.go:").count(), small.matches("generate").count()), (1, 2), "{small}");

    folder.run(0, "run small.ron --no-ask --bin ids.go");
    change(&folder, "small.ron", "line: \"ids.go:", "line: \"ids.go:99");
    assert_has(
        &folder.run(1, "run small.ron --no-ask --bin ids.go"),
        &["the delay of n0 at ids.go:99", "did not happen"],
    );
    change(&folder, "small.ron", "node: \"n0\"", "node: \"n7\"");
    assert_has(&folder.run(3, "run small.ron --bin ids.go"), &["expected a node of the group", "[(node: \"n7\""]);
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn a_node_that_cannot_be_exact_says_why() {
    let folder = with_nodes("inexact");
    let test = |status, more| folder.test(status, &format!("-w echo --node-count 1 --time-limit 1 --rate 5 {more}"));
    assert_has(&test(0, "--bin lab/spin clock"), &["virtual time for Go"]);
    assert_has(&test(0, "--bin lab/spin lock"), &["virtual time for Go"]);
    assert_has(&test(0, "--bin lab/spin process"), &["real time, because it starts another process"]);
    assert_has(&test(0, "--bin lab/spin socket"), &["real time, because it opens a network socket"]);

    let mut go = std::process::Command::new("go");
    assert!(
        go.args(["build", "-o", "../node", "spin/main.go"])
            .current_dir(folder.0.join("lab"))
            .status()
            .unwrap()
            .success()
    );
    assert_has(&test(0, "--bin ./node clock"), &["real time", "give --bin its main.go"]);
    change(&folder, "ids.go", "count++", "cuont++");
    assert_has(&test(3, "--bin ids.go"), &["ids.go cannot be built", "ids.go:26:2: undefined: cuont"]);
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn a_raft_of_the_course_is_judged() {
    let folder = with_nodes("raft");
    let test = |status, more| folder.test(status, &format!("--bin lab/raft --time-limit 8 {more}"));
    let correct = test(0, "--nemesis partition,crash,loss");
    assert_has(&correct, &["held ElectionSafety", "held StateMachineSafety", "held Linearizable"]);
    let trace = folder.read("store/lin-kv/trace.jsonl");
    assert_has(&trace, &["RequestVoteReply", "Committed", "Installed"]);
    assert!(!trace.contains("pessimist_gob"));
    // A correct Raft must not fail because no expected value happened to be right.
    assert!(trace.contains(r#"Noted(\"the first write"#) && !trace.contains(r#"Noted(\"the first cas"#));
    assert_has(&test(2, "-w echo"), &["only -w lin-kv"]);

    change(&folder, RAFT, "r.Vote == -1 || r.Vote == args.From", "true");
    assert_has(&test(1, "--node-count 5 --latency 20 --test-count 30"), &["BROKEN ElectionSafety"]);
    let shrunk = folder.run(0, "shrink store/lin-kv/scenario.ron --bin lab/raft");
    assert_has(&shrunk, &["KEPT ElectionSafety is broken"]);
    assert!(!shrunk.contains("until: \"10s\""), "{shrunk}");

    change(&folder, RAFT, "CommandIndex: applied + 1", "CommandIndex: applied + 2");
    assert_has(&test(1, "--node-count 2"), &["but applyCh has it with the index 2"]);
}

/// A mock of Go fails in one of two steps: placing the hooks, or compiling them.
#[test]
fn a_later_go_that_does_not_fit_gets_a_cure() {
    let folder = with_nodes("later");
    let cases = [("1.99.0", "run*", true), ("1.99.0", "*-overlay*", true), ("1.22.0", "run*", false)];
    for (version, failing, has_cure) in cases {
        let answers = format!(r"env*) printf 'go{version}\nroot\nmodules\n';; {failing}) echo misfit; exit 1;;");
        folder.write("go", &format!("#!/bin/sh\ncase $* in {answers} esac"));
        fs::set_permissions(folder.0.join("go"), std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
        let error = folder.run_with(3, "test lab/raft", &[("PATH", folder.0.to_str().unwrap())]);
        assert_has(&error, &[version, "misfit"]);
        assert_eq!(error.contains("set GOTOOLCHAIN=go1."), has_cure, "{error}");
    }
}

/// A mistake in the Raft: the test that finds it, the old and the new text, and words of the failure.
type Mistake = (&'static str, &'static str, &'static str, &'static [&'static str]);

const MISTAKES: [Mistake; 10] = [
    ("b-figure-8", " && r.Log.at(index).Term == r.Term", "", &["two different entries", "raft.go:170"]),
    ("c-vote", "go r.run(", "r.Vote = -1; go r.run(", &["two leaders in term", "n2 CRASHES"]),
    ("d-behind", "applyCh <- message", "r.Lock(); applyCh <- message; select {}", &["is stuck", "raft.go:170 run"]),
    ("b-agreement", "last := args.Log.last()", "last := r.Log.at(-1).Term", &["out of range [-1]", "raft.go:128"]),
    ("b-bursts", "applyCh <- message", "go func() { applyCh <- message }()", &["after entry", "raft.go:170"]),
    ("b-old-reply", "reply.Ok && r.Term == term", "reply.Ok && r.Term >= term", &["StateMachineSafety"]),
    ("d-behind", "return r.Log.last(), r", "return len(r.Log.Entries) - 1, r", &["Start has returned the index"]),
    ("d-behind", "if applied < r.Log.First", "if applied != r.Log.First && r.Log.First > 0", &["takes the store"]),
    ("d-restart", "SnapshotValid: true, Snapshot: r.snapshot", "SnapshotValid: true", &["an empty snapshot"]),
    (
        "d-behind",
        "last := args.Log.last()",
        "last := args.Log.last(); if args.Log.First > r.Log.last() { reply.Ok = false; return }",
        &["MISSED by n", "log up to", "Ok: false", "raft.go:153 run"],
    ),
];

#[test]
#[ignore = "needs Go 1.22 or later"]
fn the_tests_of_the_course_lead_to_the_line() {
    let folder = with_nodes("tests");
    let correct = folder.read(RAFT);
    passes_with_short_and_long_timeouts(&folder, "d-restart");
    for (test, old, new, words) in MISTAKES {
        folder.write(RAFT, &correct);
        change(&folder, RAFT, old, new);
        assert_has(&folder.run(1, &format!("test lab/raft --only {test}")), words);
    }
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn a_report_has_the_deciding_fact() {
    let folder = with_nodes("facts");
    let correct = folder.read(RAFT);
    let mistakes: [Mistake; 4] = [
        ("b-late-request", "if last > r.Log.last() ||", "if last >= r.committed ||", &["its log loses entr"]),
        (
            "a-election",
            "votes := 1",
            "votes := 1; go func() { r.Lock() }()",
            &["has ended HOLDS THE LOCK from raft.go:199"],
        ),
        ("d-behind", "if index > r.Log.First", "if false", &["it must get a snapshot"]),
        (
            "d-behind",
            "// A late message",
            "if args.Log.First < r.Log.First { reply.Ok = false; return } //",
            &["snapshot up to"],
        ),
    ];
    for (test, old, new, words) in mistakes {
        folder.write(RAFT, &correct);
        change(&folder, RAFT, old, new);
        assert_has(&folder.run(1, &format!("test lab/raft --only {test}")), words);
    }
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn prints_are_shown_and_do_not_change_a_run() {
    let folder = with_nodes("raft-prints");
    change(&folder, RAFT, "applyCh <- message", "go func() { applyCh <- message }()");
    let silent = folder.run(1, "test lab/raft --only b-bursts");
    change(&folder, RAFT, "\"slices\"", r#""slices"; journal "log""#);
    change(&folder, RAFT, "// A late message", r#"journal.Print(time.Since(r.deadline), " gets ", args.Log) //"#);

    let printed = folder.run(1, "test lab/raft --only b-bursts");
    assert_has(&printed, &[silent.split("NEXT").next().unwrap(), "PRINTS", " gets {0 "]);
    assert_has(&folder.read("lab/raft/.pessimist/b-bursts.log"), &[" start("]);
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn only_the_tester_of_2021_excuses_an_overtaken_entry() {
    let folder = with_nodes("overtaken");
    // This Raft saves a snapshot only when it is asked, and sends an old entry after it.
    change(&folder, RAFT, "CommandIndex                int", "CommandIndex, SnapshotTerm, SnapshotIndex int");
    let messages = "Snapshot: append([]byte(\" \"), r.snapshot...), SnapshotIndex: applied}, ApplyMsg{CommandValid: true, CommandIndex: 1}";
    change(&folder, RAFT, "Snapshot: r.snapshot}", messages);
    let install =
        "func (r *Raft) CondInstallSnapshot(_, _ int, s []byte) bool { r.snapshot = s; r.persist(); return true }";
    folder.write("lab/raft/install.go", &format!("package raft; {install}"));
    assert_has(&folder.run(1, "test lab/raft --only d-restart --seeds 0..1"), &["StateMachineSafety"]);

    folder.write("lab/raft/config.go", "package raft // It applies an entry if CommandIndex > lastApplied.");
    folder.run(0, "test lab/raft --only d-restart --seeds 0..1");
}

fn passes_with_short_and_long_timeouts(folder: &Folder, only: &str) {
    assert_has(&folder.run(0, &format!("test lab --only {only}")), &["ok D: a server restarts", "passed"]);
    change(folder, RAFT, "time.Duration(3+rand.Intn(3)) * 100", "time.Duration(1500+rand.Intn(1500))");
    folder.run(0, &format!("test lab --only {only}"));
}

mod soak {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn a_correct_raft_passes_all_tests() {
        passes_with_short_and_long_timeouts(&with_nodes("all-tests"), ":");
    }
}
