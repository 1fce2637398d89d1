//! `new` and `test` as a student uses them: mistakes in commands and programs, own scenarios, and snapshots.

use super::{Folder, assert_has, assert_no_rust, read};

#[test]
fn wrong_commands_are_refused_with_what_is_accepted() {
    let folder = Folder::new("refusals");
    let new = |name, language| folder.expect(2, &["new", "lab", "--assignment", name, "--language", language]);
    assert_has(&new("gosip", "python"), &["nearest: gossip", "accepted", "  delivery ", "raft-b"]);
    assert_has(&new("ntp", "go"), &["ntp is not in go", "It is in rust and python."]);
    assert_has(
        &folder.expect(2, &["new", "lab", "--protocol", "Tea", "--language", "c"]),
        &["rust, python, javascript"],
    );
    assert_has(
        &folder.expect(2, &["new", "lab", "--protocol", "tea", "--language", "java"]),
        &["it becomes a class"],
    );
    assert_has(&folder.expect(2, &["new", "lab", "--protocol", "Node", "--language", "python"]), &["already uses"]);
    assert_has(&folder.expect(3, &["test", "lab"]), &["there is no folder lab"]);
    assert_has(&folder.expect(3, &["test"]), &["contains no program", "pessimist new"]);

    folder.expect(0, &["new", "crate", "--assignment", "gossip", "--language", "rust", "--version", "1"]);
    assert_has(&folder.expect(2, &["test", "crate"]), &["cargo test"]);
    folder.expect(0, &["new", "lab", "--assignment", "gossip", "--language", "Python"]);
    assert_has(&folder.expect(2, &["test", "lab", "--only", "raft"]), &["\n  the prediction is correct"]);
    std::fs::remove_file(folder.0.join("lab/tests.txt")).unwrap();
    assert_has(&folder.expect(3, &["test", "lab"]), &["tests.txt cannot be read", "from a new one"]);
    folder.write("lab/pessimist.toml", "\u{feff}assignment = \"gosip\"\r\n");
    assert_has(&folder.expect(3, &["test", "lab"]), &["there is no assignment \"gosip\"\nnearest: gossip"]);
}

#[test]
#[ignore = "slow"]
fn failures_are_explained_in_the_terms_of_python() {
    pessimist_testing::needs_python!();
    let folder = Folder::with_lab("failures", "gossip");
    let test = |status, word| {
        let printed = folder.expect(status, &["test", "lab", "--only", word, "--hints", "3"]);
        assert_no_rust(&printed);
        printed
    };
    assert_has(&test(1, "without faults"), &["Before you look further"]);

    let forward = "for other in self.others: self.send(other, 'Tell', rumours=[rumour])\n        origin, _, value =";
    folder.change("lab/main.py", "origin, _, value =", forward);
    assert_has(
        &test(1, "without faults"),
        &["a storm of messages: the run does not end", "Tell multiplies", "pessimist view"],
    );

    let solution = read("assignments/gossip/python/main.py");
    folder.write("lab/main.py", &solution);
    assert_has(&test(1, "prediction"), &["predictions/calm.txt", "line 1 is not predicted yet"]);
    folder.write("lab/predictions/calm.txt", "\u{feff}b delivers \"one\" of b\r\nc delivers \"one\" of b\r\n");
    assert_has(&test(1, "prediction"), &["your prediction, line 2: \"c delivers", "costs nothing"]);

    let line = solution.lines().position(|line| line.contains("self.sent += 1")).unwrap() + 1;
    folder.change("lab/main.py", "self.sent += 1", "self.sent += 1 // 0");
    let at = format!("main.py:{line}  do_Broadcast  self.sent += 1 // 0");
    assert_has(&test(1, "loss"), &["main.py failed at e", "ZeroDivisionError", &at, " --seed 0 --at e"]);

    // Our own protocol of the scenario's name must not take the test instead.
    folder.write(
        "lab/main.py",
        &format!("{}\nimport os\nos.sep\n", solution.replace("run(Gossip)", "run(Gossip, protocol='Mine')")),
    );
    assert_has(&test(1, "loss"), &["expected a protocol Gossip in main.py", "os: a protocol does not need"]);
}

/// Three servers that elect a leader, in a search of a few hundred states.
const ELECTION: &str = r#"Scenario(title: "Mine", protocol: Elections(), cluster: {"replica": ["n1", "n2", "n3"]},
  network: (delay: "2ms"), explore: (timeouts: 1), expect: [Holds(ElectionSafety)], until: "400ms", seed: 1)"#;

fn with_election(name: &str) -> Folder {
    let folder = Folder::with_lab(name, "raft-a");
    folder.write("lab/main.py", &read("assignments/raft-a/python/main.py"));
    folder.write("lab/scenarios/mine.ron", ELECTION);
    folder
}

/// Adds prints to the solution of `raft-a`: at a boot, in each handler of a message, and while the disk is busy.
fn add_prints(folder: &Folder) {
    let printing =
        folder.read("lab/main.py").replace("self.adopt(term)", "print('got', term, self.now()); self.adopt(term)");
    folder
        .write("lab/main.py", &printing.replace("self.sync()", "self.sync(); print('kept', self.role, self.votes)"));
    folder.change("lab/main.py", "self.role = \"follower\"", "self.role = \"follower\"; print('boots')");
}

#[test]
fn snapshots_are_kept_compared_and_accepted() {
    pessimist_testing::needs_python!();
    let folder = with_election("snapshots");
    let test =
        |status, more: &[&str]| folder.expect(status, &[&["test", "lab", "--only", "own seed"], more].concat());
    let is_pending = || folder.0.join("lab/snapshots/mine.txt.new").exists();
    assert_has(
        &test(0, &[]),
        &["wrote snapshots/mine.txt.new", "NEXT  pessimist test lab --only 'own seed' --accept"],
    );
    let first = folder.read("lab/snapshots/mine.txt.new");
    assert_has(&first, &["votes for itself in term 1\n", "LEADS term 1\n"]);
    assert_has(&test(0, &["--accept"]), &["accepted snapshots/mine.txt"]);
    assert_eq!((folder.read("lab/snapshots/mine.txt"), is_pending()), (first.clone(), false));

    add_prints(&folder);
    let windows = format!("\u{feff}{}\r\n", first.replace('\n', " \r\n"));
    let utf16 = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [windows.into_bytes(), utf16] {
        std::fs::write(folder.0.join("lab/snapshots/mine.txt"), bytes).unwrap();
        assert_eq!(test(0, &[]), "ok      scenarios/mine.ron with its own seed\n\n1 of 1 test passed\n");
    }

    folder.change("lab/main.py", "keep_vote(self.term + 1", "keep_vote(self.term + 2");
    let accept = "pessimist test lab --only scenarios/mine.ron --accept";
    assert_has(&test(1, &[]), &["differs from snapshots/mine.txt, line 1", "\n  - n", "\n  + n", "term 2", accept]);
    assert!(is_pending());
    test(0, &["--accept"]);
    let second = folder.read("lab/snapshots/mine.txt");
    assert_eq!(second, first.replace("term 1", "term 2"));

    folder.change("lab/main.py", "self.term + 2", "self.term // 0");
    assert_has(&test(1, &["--accept"]), &["ZeroDivisionError"]);
    assert_eq!((folder.read("lab/snapshots/mine.txt"), is_pending()), (second, false));
}

#[test]
#[ignore = "slow"]
fn own_scenarios_get_the_tests_that_they_ask_for() {
    pessimist_testing::needs_python!();
    let folder = with_election("own");
    let test = |status| folder.expect(status, &["test", "lab", "--only", "mine"]);
    assert_has(&test(0), &["mine.ron with 20 seeds\n", "mine.ron in every order\n", "3 of 3 tests passed"]);
    folder.change("lab/scenarios/mine.ron", "timeouts: 1", "timeouts: 1, sometimes: [\"n2.term = 2\"]");
    assert_has(&test(1), &["\"n2.term = 2\" was never reached", "NEXT  pessimist explore lab/scenarios/mine.ron"]);
    folder.write("lab/scenarios/mine.ron", &ELECTION.replace("explore: (timeouts: 1),", ""));
    assert_has(&test(0), &["2 of 2 tests passed"]);
    folder.write("lab/scenarios/mine.ron", "Scenario(");
    assert_has(&test(1), &["scenarios/mine.ron: cannot be run", "0 of 1 test passed"]);
}

#[test]
#[ignore = "slow"]
fn a_mistake_ends_the_output_and_a_wrong_prediction_does_not_hide_it() {
    pessimist_testing::needs_python!();
    let folder = with_election("first failure");
    // The first scenario, whose run is predicted, has only one term.
    folder.change("lab/main.py", "self.adopt(term)", "self.adopt(term); assert term < 2");
    std::fs::remove_file(folder.0.join("lab/scenarios/mine.ron")).unwrap();
    let printed = folder.expect(1, &["test", "lab"]);
    let (before, failure) = printed.split_once("\n\nFAILED  another server is elected").expect(&printed);
    assert_has(before, &["one server is elected", "it costs no points"]);
    assert_has(failure, &["AssertionError", "\nNEXT  pessimist view", " not finished. Also failed: "]);
    assert!(!failure.contains("\nok ") && !failure.contains("not predicted yet"), "{printed}");
}

#[test]
#[ignore = "slow"]
fn a_mistake_in_a_first_seed_does_not_wait_for_earlier_sweeps() {
    pessimist_testing::needs_python!();
    let folder = with_election("rounds");
    let scenario = folder.read("lab/scenarios/mine.ron");
    folder.write("lab/scenarios/last.ron", &scenario.replace("expect: [", "expect: [AtMost(Sent, 0), "));
    folder.write(
        "lab/tests.txt",
        "# points\n1 scenarios/mine.ron 100000 seeds long\n1 scenarios/last.ron 50 seeds last\n",
    );
    let [one, three] = ["1", "3"]
        .map(|threads| super::printed(1, folder.command(&["test", "lab"]).env("RAYON_NUM_THREADS", threads)));
    assert!(one.starts_with("later   long (only its first runs so far)\n\nFAILED  last\n"), "{one}");
    assert_has(&one, &["Not finished, because"]);
    assert_eq!(one, three);
}

#[test]
#[ignore = "slow"]
fn printing_does_not_change_a_search() {
    pessimist_testing::needs_python!();
    let folder = with_election("printing");
    let search = |status| {
        let words = ["explore", "lab/scenarios/mine.ron", "--program", "lab", "--format", "json"];
        let printed = folder.expect(status, &words);
        printed.lines().next().unwrap().replace("\"looked_at_clocks\":true", "\"looked_at_clocks\":false")
    };
    let silent = search(0);
    add_prints(&folder);
    assert_eq!(search(0), silent);
    // A note that a condition counts is a fact of the student's own.
    folder.change("lab/scenarios/mine.ron", "timeouts: 1", "timeouts: 1, always: [\"count('kept') < 2\"]");
    assert_has(&search(1), &["\"what\":\"count('kept') < 2\""]);
}

#[test]
#[ignore = "slow"]
fn printing_does_not_change_the_steps_of_a_story() {
    pessimist_testing::needs_python!();
    let folder = with_election("story");
    folder.change("lab/main.py", " and self.voted_for in (None, candidate)", "");
    let story = || {
        let printed = folder.expect(1, &["test", "lab", "--only", "restart.ron"]);
        let steps =
            printed.lines().skip_while(|line| !line.contains("fewest steps")).take_while(|line| !line.is_empty());
        let is_printed = |part: &&str| [": got ", ": kept "].iter().any(|word| part.contains(word));
        steps
            .flat_map(|step| step.split("; "))
            .filter(|part| !is_printed(part))
            .map(str::to_owned)
            .collect::<Vec<_>>()
    };
    let silent = story();
    assert!(silent.len() > 6, "{silent:?}");
    add_prints(&folder);
    assert_eq!(story(), silent);
}

#[test]
fn a_run_in_which_nothing_happens_says_why_it_ends() {
    pessimist_testing::needs_python!();
    let folder = Folder::with_lab("quiet", "gossip");
    let scenario = r#"Scenario(title: "t", protocol: Gossip(), cluster: {"member": ["a", "b"]},
        expect: [Eventually(that: "count(Delivered) = 1", within: "1s")], until: "2s", seed: 1)"#;
    folder.write("lab/scenarios/mine.ron", scenario);
    let printed = folder.expect(1, &["test", "lab", "--only", "mine"]);
    assert_has(&printed, &["not reached, and nothing more can happen", "none is set, and no message is in flight"]);
    assert_has(&printed, &["Also failed: \"scenarios/mine.ron with 20 seeds\""]);
}
