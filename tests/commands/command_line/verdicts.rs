//! Verdicts of runs, sweeps and searches that must say what they have covered.

use pessimist_testing::{Folder, assert_has};

/// Returns the output of a command for Raft with these further fields, on one line.
fn output(words: &[&str], status: i32, fields: &str) -> String {
    let folder = Folder::new("verdicts");
    let cluster = r#"cluster: {"replica": ["n1", "n2", "n3"]}"#;
    folder.write("it.ron", &format!(r#"Scenario(title: "t", protocol: Raft(), {cluster}, until: "1s", {fields})"#));

    let printed = folder.expect(status, &[&words[..1], &["it.ron"], &words[1..]].concat());
    pessimist_testing::on_one_line(&printed)
}

#[test]
fn a_search_calls_no_condition_held_that_is_false_in_the_state_that_it_shows() {
    let told =
        output(&["explore"], 1, r#"explore: (timeouts: 1, always: ["each.term = 0", "each.role = follower"])"#);
    assert_has(&told, &["BROKEN each.term = 0", "BROKEN each.role = follower"]);
}

#[test]
fn runs_and_sweeps_name_the_conditions_that_only_a_search_checks() {
    let search = r#"explore: (timeouts: 1, always: ["each.term = 0"])"#;

    for command in [&["run"][..], &["sweep", "--seeds", "0..2"]] {
        assert_has(&output(command, 0, search), &["NOT CHECKED", r#"Always("each.term = 0")"#]);
        assert!(
            !output(command, 1, &format!(r#"{search}, expect: [Always("each.term = 0")]"#)).contains("NOT CHECKED")
        );
    }
}

#[test]
fn a_sweep_names_a_seed_that_uses_up_its_events_and_goes_on() {
    let fields = |most: u32, events: u32| {
        format!(
            r#"network: (delay: Uniform("1ms", "5ms"), loss: 0.4), expect: [AtMost(Elections, {most})], events: {events}"#
        )
    };
    let sweep = ["sweep", "--seeds", "0..8"];

    assert_has(
        &output(&sweep, 1, &fields(1, 195)),
        &["seed 1 BROKEN", "seed 5 STOPPED", "6 as expected, 1 not, 1 stopped"],
    );
    assert_has(&output(&sweep, 4, &fields(9, 195)), &["7 as expected, 0 not, 1 stopped"]);
    assert_has(&output(&sweep, 3, &fields(9, 20)), &["used up its budget of 20 events"]);
}

#[test]
fn a_state_that_cannot_come_any_more_is_not_late() {
    let crash = r#"faults: [(at: "500ms", do: Crash("n1")), (at: "500ms", do: Crash("n2")),
        (label: "all", at: "500ms", do: Crash("n3"))]"#;
    let told = output(&["run"], 1, &format!(r#"{crash}, expect: [Eventually(that: HasLeader, after: "all")]"#));

    assert_has(&told, &["not reached, and nothing more can happen"]);
}

#[test]
#[cfg(target_os = "linux")]
#[ignore = "slow"]
fn a_run_that_is_short_of_memory_ends_with_status_4() {
    let folder = Folder::new("memory");
    folder.write(
        "it.ron",
        r#"Scenario(title: "t", protocol: Raft(), cluster: {"replica": ["a", "b", "c"]}, until: "24h")"#,
    );

    let mut shell = std::process::Command::new("sh");
    shell
        .args(["-c", r#"ulimit -v 400000; exec "$0" run it.ron"#])
        .arg(pessimist_testing::pessimist(["run"]).get_program());
    let ended = shell.current_dir(&folder.0).output().unwrap();

    assert_eq!(ended.status.code(), Some(4));
    assert_has(&String::from_utf8_lossy(&ended.stderr), &["short of memory"]);
}

#[test]
fn a_search_names_the_field_that_it_needs() {
    pessimist_testing::needs_python!();
    let folder = Folder::with_lab("fields", "gossip");
    let program = "from pessimist import Node, run
class Till(Node):
    def do_Put(self, op, key, value):
        self.fact('Applied', index=1, entry=1)
        self.fact('Consumed', log='x', offset=0)
        self.fact('Effect', operation=op)
        self.done(op, None)
run(Till)
";
    folder.write("lab/main.py", program);

    for (goal, status, words) in [
        (r#"eventually: [Applied("w")]"#, 4, "no fact Applied has the field operation"),
        ("always: [EffectOnce]", 0, "effects that are lost"),
    ] {
        let work = r#"workload: [(at: "1ms", by: "a", op: Put("x", 1), label: "w")]"#;
        let text = format!(
            r#"Scenario(title: "t", protocol: Till(), cluster: {{"node": ["a"]}}, {work}, explore: ({goal}), until: "1s")"#
        );
        folder.write("it.ron", &text);

        assert_has(&folder.expect(status, &["explore", "it.ron", "--program", "lab"]), &[words]);
    }
}

#[test]
fn a_healthy_raft_is_not_accused_for_lack_of_writes_or_of_other_members() {
    let folder = pessimist_testing::Folder::new("healthy raft");
    let raft = |protocol: &str, fields: &str| {
        let cluster = r#"{"replica": ["a", "b", "c"], "client": ["c1"]}"#;
        folder.write(
            "it.ron",
            &format!(r#"Scenario(protocol: {protocol}, cluster: {cluster}, until: "2s", {fields})"#),
        );
        pessimist_testing::finish(&mut folder.command(&["run", "it.ron"]))
    };

    let (_, story) = raft("Raft()", "expect: [Eventually(that: Converged, after: End)]");
    assert!(story.contains("NOT JUDGED") && !story.contains("BROKEN"), "{story}");

    let late_write = r#"faults: [(label: "m", at: "500ms", do: Mark)], workload: [(at: "1500ms", by: "c1", op: Put("x", 1))],
        expect: [Eventually(that: Converged, after: "m", within: "200ms")]"#;
    assert_eq!(raft("Raft()", late_write).0, 0);

    let (status, story) = raft(r#"Raft(members: ["a"])"#, "expect: [Holds(RaftSafety)]");
    assert!(status == 0 && story.contains("LEADS") && !story.contains("for a majority"), "{story}");
}
