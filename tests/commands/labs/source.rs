//! The way from a failing test to the student's line.

use super::{Folder, assert_has, printed, read, without_terminal};

/// Returns a folder with our elections, in which a server votes for every candidate, and the number of the line that declares a vote.
fn voting_twice(name: &str) -> (Folder, usize) {
    let folder = Folder::with_lab(name, "raft-a");
    folder.write("lab/main.py", &read("assignments/raft-a/python/main.py"));
    folder.change("lab/main.py", " and self.voted_for in (None, candidate)", "");
    folder.change("lab/main.py", " and self.voted_for is None", "");
    let line = folder.read("lab/main.py").lines().position(|line| line.contains("candidate=candidate)")).unwrap();
    (folder, line + 1)
}

/// Runs the first command of a finding, which must fail as well, and returns its number of events.
fn events_of_first_run(folder: &Folder, finding: &str) -> usize {
    let run = printed(1, &mut folder.command(&without_terminal(finding)));
    assert_has(&run, &["ElectionSafety"]);
    let words: Vec<&str> = run.lines().find(|line| line.starts_with("digest ")).unwrap().split_whitespace().collect();
    words[2].replace(',', "").parse().unwrap()
}

#[test]
#[ignore = "slow"]
fn a_short_story_has_its_run_and_its_lines() {
    pessimist_testing::needs_python!();
    let (folder, line) = voting_twice("short story");
    let finding = folder.expect(1, &["test", "lab", "--only", "split", "--hints", "3"]);
    let place = format!("on_RequestVote, main.py:{line}\n");
    assert_has(
        &finding,
        &[
            &place,
            "NEXT  pessimist view lab/.pessimist/split-vote-",
            "pessimist run lab/scenarios/split-vote.ron --seed ",
        ],
    );
    assert!(events_of_first_run(&folder, &finding) < 40, "{finding}");
    assert_eq!(folder.read("lab/.pessimist/.gitignore"), "*\n");
}

#[test]
#[ignore = "slow"]
fn a_failed_search_has_its_run_and_its_lines() {
    pessimist_testing::needs_python!();
    let (folder, line) = voting_twice("search");
    let finding = folder.expect(1, &["test", "lab", "--only", "small.ron", "--hints", "3"]);
    let place = format!("on_RequestVote, main.py:{line}\n");
    assert_has(
        &finding,
        &[
            &place,
            "NEXT  pessimist view lab/.pessimist/small-search.ron --at e",
            "pessimist explore lab/scenarios/small.ron",
        ],
    );
    assert!(events_of_first_run(&folder, &finding) < 60, "{finding}");
    assert!(!folder.expect(1, &["test", "lab", "--only", "small.ron", "--hints", "2"]).contains("main.py:"));
}

#[test]
#[ignore = "slow"]
fn if_the_short_run_cannot_be_saved_the_whole_one_is_explained() {
    pessimist_testing::needs_python!();
    let (folder, line) = voting_twice("unsaved");
    folder.write("lab/.pessimist", "a file");
    let finding = folder.expect(1, &["test", "lab", "--only", "split", "--hints", "3"]);
    assert_has(
        &finding,
        &[&format!("main.py:{line}\n"), "NEXT  pessimist view lab/scenarios/split-vote.ron --seed "],
    );
    assert!(!finding.contains("short run"), "{finding}");
}

#[test]
#[ignore = "slow"]
fn a_missed_expectation_names_the_last_steps() {
    pessimist_testing::needs_python!();
    let (folder, _) = voting_twice("missed");
    folder.change("lab/main.py", "self.votes.add(voter)", "pass");
    let finding = folder.expect(1, &["test", "lab", "--only", "split", "--hints", "3"]);
    assert_has(&finding, &["  when_Election, main.py:", "THE LAST STEPS", "on_Vote, main.py:", ", last line "]);
}
