//! Natural mistakes of students: a failed test shows the first wrong step, and says nothing false.

use super::{Folder, assert_has, read};
use pessimist_testing::needs_python;
use regex::Regex;

/// Returns a student's folder with our solution, in which each text is replaced.
fn with_mistake(name: &str, assignment: &str, changes: &[(&str, &str)]) -> Folder {
    let folder = Folder::with_lab(name, assignment);
    folder.write("lab/main.py", &read(&format!("assignments/{assignment}/python/main.py")));
    for (old, new) in changes {
        folder.change("lab/main.py", old, new);
    }
    folder
}

/// Returns the output of a failing test in one line.
fn failure(folder: &Folder, test: &str) -> String {
    pessimist_testing::on_one_line(&folder.expect(1, &["test", "lab", "--only", test]))
}

/// Returns the first group of each match.
#[track_caller]
fn captures<'a>(text: &'a str, pattern: &str) -> Vec<&'a str> {
    let pattern = Regex::new(pattern).unwrap();
    let found: Vec<&str> = pattern.captures_iter(text).map(|groups| groups.get(1).unwrap().as_str()).collect();
    assert!(!found.is_empty(), "no {pattern} in:\n{text}");
    found
}

#[test]
#[ignore = "slow"]
fn the_first_needless_election_is_drawn() {
    needs_python!();
    let changes = [("self.stop_timer(\"Election\")", "pass")];
    let folder = with_mistake("leader times out", "raft-a", &changes);
    let printed = failure(&folder, "first");
    assert_has(&printed, &["repeated", "timer Election, candidate in term 2"]);
    let drawn = folder.expect(1, &["test", "lab", "--only", "first"]);
    assert_eq!(captures(&drawn, r"#.*?LEADS term (\d+)"), ["2"]);

    // The story names the timer only if the candidacy does not wait for the disk.
    folder.change("lab/main.py", "self.sync()", "pass");
    let story = folder.expect(1, &["run", "lab/scenarios/first.ron", "--program", "lab"]);
    assert!(story.contains("times out as leader") && !story.contains("has not won"), "{story}");
}

#[test]
#[ignore = "slow"]
fn unsynced_writes_are_named_and_causes_precede_their_event() {
    needs_python!();
    let folder = with_mistake("no sync", "raft-a", &[("self.sync()", "pass")]);
    let printed = failure(&folder, "a vote survives a restart");
    assert_has(&printed, &["no sync had made"]);

    let seed = captures(&printed, r"--seed (\d+) --at")[0];
    let event = captures(&printed, r"--seed \d+ --at (e\d+)")[0];
    let story = folder.expect(1, &["run", "lab/scenarios/restart.ron", "--seed", seed, "--program", "lab"]);
    assert_has(&pessimist_testing::on_one_line(&story), &["that no sync had made durable"]);
    let voters = captures(&story, r"(?m)^ +(n\d) (?:is in both majorities|voted twice)");
    assert!((1..voters.len()).all(|index| !voters[..index].contains(&voters[index])), "{story}");

    let why = folder.expect(0, &["why", "lab/scenarios/restart.ron", "--seed", seed, event, "--program", "lab"]);
    assert_eq!(captures(&why, r"(?m)^ *(e\d+) ").last(), Some(&event), "{why}");
}

#[test]
#[ignore = "slow"]
fn dropped_committed_entries_are_named() {
    needs_python!();
    let changes = [("self.merge(prev_log_index + 1, entries)", "self.append(prev_log_index + 1, entries)")];
    let folder = with_mistake("truncates", "raft-b", &changes);
    assert_has(&failure(&folder, "two-logs"), &["COMMITTED", "The steps of n"]);

    // With this mistake all logs end up equal, so the verdict must say what differs.
    folder.change("lab/main.py", changes[0].1, &format!("{}; self.append(1, list(self.log))", changes[0].0));
    let story = folder.expect(1, &["run", "lab/scenarios/two-logs.ron", "--seed", "0", "--program", "lab"]);
    assert_has(&story, &["BROKEN  all nodes equal", "undone"]);
}

#[test]
#[ignore = "slow"]
fn rival_entries_keep_different_values() {
    needs_python!();
    let check = "(last_log_term, last_log_index) >= (self.term_at(len(self.log)), len(self.log))";
    let folder = with_mistake("longer log", "raft-b", &[(check, "last_log_index >= len(self.log)")]);
    let printed = failure(&folder, "longer-log");
    let writes = captures(&printed, r"asks to write (\w+=\w+)");
    assert_ne!(writes[0], writes[1], "{printed}");
}

#[test]
#[ignore = "slow"]
fn a_limit_on_messages_shows_the_repeated_one() {
    needs_python!();
    let changes = [("self.acknowledged[sender] = max(self.acknowledged[sender], count)", "pass")];
    let printed = with_mistake("ignores answers", "gossip", &changes).expect(1, &["test", "lab"]);
    assert_has(&printed, &["sends the same Tell to", " around e"]);
}

#[test]
#[ignore = "slow"]
fn a_lost_broadcast_gets_a_run_that_is_much_shorter() {
    needs_python!();
    let send = "self.send(other, \"Tell\", rumours=rumours, count=len(self.known))";
    let once = format!("{send}; self.acknowledged[other] = len(self.known)");
    let printed = failure(&with_mistake("no retry", "gossip", &[(send, &once)]), "lossy");
    let events: usize = captures(&printed, r"smaller run.*? with (\d+) events")[0].parse().unwrap();
    assert!(events < 500, "{printed}");
}

#[test]
fn a_forgotten_program_gets_one_line() {
    let folder = Folder::with_lab("forgotten program", "raft-a");
    for command in ["run", "sweep", "explore"] {
        let printed = folder.expect(3, &[command, "lab/scenarios/first.ron"]);
        assert_eq!(printed.trim(), "error: Elections is not built in; to run yours, add  --program lab");
    }
}

#[test]
fn a_program_that_never_calls_run_is_told_so() {
    needs_python!();
    let folder = Folder::with_lab("no run", "raft-a");
    folder.write("lab/main.py", "from pessimist import Node, run\n");
    assert_has(&folder.expect(1, &["test", "lab"]), &["must call run(..)"]);
}

#[test]
#[cfg(unix)]
fn commands_of_java_that_only_fail_are_no_jdk() {
    let folder = Folder::new("no jdk");
    folder.expect(0, &["new", "lab", "--assignment", "delivery", "--language", "java"]);
    for name in ["java", "javac"] {
        std::os::unix::fs::symlink("/usr/bin/false", folder.0.join(name)).unwrap();
    }

    let output = folder.command(&["test", "lab"]).env("PATH", &folder.0).output().unwrap();
    assert_has(&String::from_utf8_lossy(&output.stderr), &["a JDK 17 or later was not found"]);
}

/// A schedule would let the lease expire at once. That breaks the correct lock too, and needs no `Unlock`.
#[test]
#[ignore = "slow"]
fn the_short_run_of_a_lease_has_the_mistake_and_the_correct_lock_passes_it() {
    needs_python!();
    let (correct, scenario) = (read("tests/data/lease/main.py"), read("tests/data/lease/three-clients.ron"));
    let folder = super::hunts::with_program("lease", &correct, &scenario);
    folder.write("scenarios/mine.ron", &scenario);
    folder.change("main.py", "if token == self.token:", "if self.taken:");
    let printed = folder.expect(1, &["test", "--only", "own seed"]);
    assert_has(&printed, &["The same failure in", "Unlock token 1"]);

    let short_run = ["run", ".pessimist/mine-1.ron", "--program", "main.py"];
    assert_has(&folder.expect(1, &short_run), &["BROKEN"]);
    folder.write("main.py", &correct);
    folder.expect(0, &short_run);
}
