//! The lines that a newcomer reads first say what they count, and refer only to what is shown.

use pessimist_testing::{Folder, assert_has};

/// Runs a command, and returns its output on one line.
fn output(status: i32, command: &str) -> String {
    let folder = Folder::new(&format!("sentences {}", pessimist::node::digest(&command)));
    let printed = folder.expect(status, &Vec::from_iter(command.split(' ')));
    pessimist_testing::on_one_line(&printed)
}

#[test]
#[ignore = "slow"]
fn a_withheld_explanation_is_not_mentioned() {
    let story = output(1, "run raft/nemesis --variant vote-not-persisted --seed 8");
    assert_has(&story, &["The answer is: ", " of 50 runs. VERDICTS"]);
    assert!(!story.contains("explanation"), "{story}");
}

#[test]
#[ignore = "slow"]
fn measures_name_what_they_count() {
    let story = output(0, "run raft/leader-crash");
    assert_has(&story, &["longest time without answers 340 ms", "0 acknowledged writes lost"]);
}
