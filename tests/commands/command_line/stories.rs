//! Tests of what a story leaves out, and of what it must keep.

use super::{recorded, stdout};

/// Returns a story on one line.
fn story(arguments: &[&str]) -> String {
    pessimist_testing::on_one_line(&stdout(&[&["run"], arguments].concat()))
}

#[track_caller]
fn check(arguments: &[&str], present: &str, absent: &str) {
    let story = story(arguments);
    assert!(story.contains(present) && !story.contains(absent), "{story}");
}

#[test]
#[ignore = "slow"]
fn a_write_before_the_first_election_is_only_counted() {
    check(&["raft/leader-crash"], "5 unknown", "gives up on x=1:");
    check(&["raft/leader-crash", "--verbose"], "gives up on x=1:", "timer Heartbeat fired");
}

#[test]
fn lines_about_the_end_follow_the_last_event() {
    check(&["order/voting-sets"], "p3's request. p1 has no answer", "UNKNOWN. 0.");
}

#[test]
fn a_shortened_story_keeps_a_late_note_of_another_kind() {
    let calls = ["a", "b", "c", "d", "e", "f", "g", "h"]
        .map(|node| format!(r#"(at: "10ms", by: "{node}", op: Do("detect"))"#));
    let text = format!(
        r#"Scenario(
            title: "All detect",
            protocol: EdgeChasing(edges: [
                ("a", "b"), ("b", "c"), ("c", "d"), ("d", "e"), ("e", "f"), ("f", "g"), ("g", "h"), ("h", "a"),
            ]),
            cluster: {{"process": ["a", "b", "c", "d", "e", "f", "g", "h"]}},
            network: (delay: "5ms"),
            workload: [{}],
            until: "100ms",
        )"#,
        calls.join(", ")
    );

    let story = story(&[&recorded("all-detect.ron", &text)]);
    assert!(story.contains("(--verbose has more)") && story.contains("declares a deadlock"), "{story}");

    let expecting = text.replace("until:", r#"expect: [Noted("deadlock")], until:"#);
    let story = self::story(&[&recorded("all-detect-expected.ron", &expecting)]);
    assert_eq!(story.matches("declares a deadlock.").count(), 8, "{story}");
}

#[test]
fn a_message_is_told_once() {
    let story = story(&["transactions/deadlock", "--but", "crash p4 at 10ms"]);
    assert!(story.contains("sends the probe (p1, p2, p3).") && !story.contains("sends Probe to p3"), "{story}");
}

#[test]
fn lists_are_not_dumped() {
    check(&["store/lost-answer"], r#"read "salad", "pizza" and "pizza""#, "kitchen read [");
    check(&["transactions/two-phase-nemesis"], "values, the last of them", "22, 24, 23");
}

#[test]
fn a_second_leader_is_not_called_late() {
    check(&["order/elections"], "But p4 already leads group 4", "That is too late");
}

#[test]
fn a_heading_says_if_links_stay_cut() {
    let cuts = ["--but", "isolate n2 at 300ms", "--but", "isolate n3 at 300ms for 400ms"];
    check(
        &[&["raft/leader-crash", "--verbose", "--narrate"], &cuts[..]].concat(),
        "some links stay cut",
        "The cut is repaired",
    );
}

#[test]
fn commands_and_broadcasts_are_not_taken_for_writes() {
    check(&["local-first/two-laptops"], "2 acknowledged writes", "4 acknowledged writes");

    let stuck = ["broadcast/virtual-synchrony", "--variant", "flush", "--but", "crash gms at 42ms"];
    check(&stuck, "no node decided", "no node declares");
}

#[test]
fn a_restart_is_not_told_as_a_second_vote_or_change() {
    let bank = ["transactions/in-doubt", "--but", "crash south at 90ms for 30ms"];
    check(&bank, "rule 6, Restart: the bank South is still prepared", "restarts. The bank South votes yes");

    let phone = ["local-first/three-days", "--verbose", "--but", "crash phone at 300ms for 10ms"];
    check(&phone, "restarts. The phone still has photo", "restarts. The phone takes in");
}

#[test]
fn a_refused_pre_vote_is_not_called_a_vote() {
    check(
        &["raft/fast-clock", "--variant", "pre-vote"],
        "n2 refuses n1 a pre-vote: it hears a leader",
        "its vote: it hears",
    );
}

#[test]
fn an_account_that_records_again_after_a_restart_begins_no_second_snapshot() {
    let account = ["order/snapshot", "--but", "crash c at 47ms for 1ms"];
    check(&account, "all 300 accounted for", "contains 100 of 300");
}

#[test]
fn a_timer_without_effects_is_no_reason_for_a_longer_run() {
    let changes = ["--but", "crash master at 150ms for 20ms", "--but", "until 1s"];
    check(&[&["replication/gfs", "--variant", "lease"], &changes[..]].concat(), "master restarts", "ENDS EARLY");
}

#[test]
fn the_reason_for_a_read_shows_where_a_write_was_dropped() {
    let reason = pessimist_testing::on_one_line(&stdout(&["why", "log/late-event", "e179"]));
    assert!(reason.contains("drops Ann's ride"), "{reason}");
}

#[test]
fn no_event_is_blamed_for_a_condition_that_only_the_time_after_the_last_one_makes_false() {
    let story_until = |until: &str| {
        let folder = pessimist_testing::Folder::new("stories");
        let head = r#"title: "t", protocol: Raft(), cluster: {"replica": ["n1", "n2", "n3"]}"#;
        folder.write("it.ron", &format!(r#"Scenario({head}, until: "{until}", expect: [Always("time < 50ms")])"#));
        pessimist_testing::on_one_line(&folder.expect(1, &["run", "it.ron"]))
    };

    // Nothing happens between the start and the first election, after 150 ms or more.
    let (quiet, busy) = (story_until("100ms"), story_until("1s"));
    assert!(quiet.contains("is false at 0.100 (the end of the run)") && !quiet.contains("FALSE"), "{quiet}");
    assert!(busy.contains("FALSE"), "{busy}");
}

#[test]
#[ignore = "slow"]
fn the_evidence_below_a_verdict_is_about_the_part_that_it_names() {
    let run = ["raft/nemesis", "--variant", "votes-without-up-to-date-check"];
    let output = pessimist_testing::pessimist([&["run"], &run[..]].concat()).output().unwrap();
    let story = pessimist_testing::on_one_line(&String::from_utf8(output.stdout).unwrap());

    // This run also breaks LogMatching, but later.
    assert!(story.contains("RaftSafety: LeaderCompleteness") && !story.contains("two logs that share"), "{story}");
}

#[test]
fn a_planned_failure_without_evidence_is_not_called_broken() {
    let run = ["run", "overload/cold-cache", "--but", "crash database at 1942ms"];
    let story = String::from_utf8(pessimist_testing::pessimist(run).output().unwrap().stdout).unwrap();
    assert!(story.contains("NOT JUDGED") && !story.contains("BROKEN"), "{story}");
}
