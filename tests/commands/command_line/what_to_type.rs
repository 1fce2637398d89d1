//! Output that says what differs, and what to type next.

use pessimist_testing::{Folder, assert_has};

/// Runs a command in a folder, and returns its output and its errors on one line.
fn output(folder: &Folder, words: &[&str]) -> String {
    let (_, text) = pessimist_testing::finish(&mut folder.command(words));
    pessimist_testing::on_one_line(&text)
}

#[test]
#[ignore = "slow"]
fn a_suggested_file_does_not_exist() {
    let folder = Folder::new("free-name");
    folder.write("found.ron", "mine");
    let report = output(&folder, &["explore", "raft/search-mutants:heartbeat-skips-consistency-check"]);
    assert_has(&report, &["--out found-2.ron", "pessimist run found-2.ron"]);

    folder.write("small.ron", "mine");
    assert_has(&output(&folder, &["shrink", "raft/forgotten-vote"]), &["--out small-2.ron"]);
}

#[test]
fn a_difference_can_be_read() {
    let folder = Folder::new("readable-diff");
    let boots = output(&folder, &["diff", "raft/forgotten-vote", "raft/forgotten-vote:honest"]);
    assert_has(&boots, &["e32 from its disk: nothing B", "voted for n1"]);

    let beside_nodes = output(&folder, &["diff", "order/causal-history", "order/causal-history:still"]);
    assert_has(&beside_nodes, &["Y has it as e17", "X never has it", "ONLY IN X"]);
}

#[test]
fn a_guess_leads_to_the_right_words() {
    let folder = Folder::new("guesses");
    assert_has(&output(&folder, &["rules", "paxos"]), &["pessimist help paxos"]);
    assert_has(&output(&folder, &["raft/leader-crash"]), &["pessimist run raft/leader-crash"]);
    assert_has(&output(&folder, &["run", "transactions/in-doubt", "--but", "drop Decision"]), &["Message(kind:"]);
}

#[test]
fn a_changed_run_says_nothing_that_the_change_makes_false() {
    let folder = Folder::new("changed");
    assert!(!output(&folder, &["run", "broadcast/causal:causal", "--but", "drop e8"]).contains("TRY"));

    let scenario =
        r#"Scenario(protocol: RaftMutant(bug: CommitsOldTerm), cluster: {"replica": ["n1"]}, until: "1s")"#;
    folder.write("bug.ron", scenario);
    assert_has(&output(&folder, &["run", "bug.ron", "--set", "protocol=Raft"]), &["Raft with --set protocol=Raft"]);
}

#[test]
fn a_finger_table_is_shown_whole() {
    let folder = Folder::new("fingers");
    let scenario = r#"Scenario(protocol: ChordRing(bits: 9), cluster: {"node": ["n1", "n234", "n501"]},
        workload: [(at: "10ms", by: "n234", op: Do("fingers"))], until: "50ms")"#;
    folder.write("ring.ron", scenario);
    assert_has(&output(&folder, &["run", "ring.ron"]), &["235:n501", "490:n501"]);
}
