//! A run that ends too early is not judged, and a run without expectations says what it has checked.

use pessimist_testing::{Folder, assert_has};

/// Returns a folder with `it.ron`: a broadcast of which c gets its copy after 160 ms, in a run of 100 ms.
fn far_member(fields: &str) -> Folder {
    let folder = Folder::new(&format!("early end {}", pessimist::node::digest(&fields)));
    let scenario = format!(
        r#"Scenario(title: "Far", protocol: CausalBroadcast(), cluster: {{"member": ["a", "b", "c"]}}, until: "100ms",
        network: (delay: "3ms", links: [(from: "a", to: "c", delay: "150ms")]), {fields})"#
    );
    folder.write("it.ron", &scenario);
    folder
}

const ONE_BROADCAST: &str = r#"workload: [(at: "10ms", by: "a", op: Broadcast("hello"))]"#;
const VALIDITY: &str = "expect: [Holds(BroadcastValidity)]";

/// Runs a command, and returns its output on one line.
fn output(folder: &Folder, status: i32, command: &str) -> String {
    let printed = folder.expect(status, &Vec::from_iter(command.split(' ')));
    pessimist_testing::on_one_line(&printed)
}

#[test]
fn a_message_in_flight_at_the_end_is_no_failure() {
    let folder = far_member(&format!("{ONE_BROADCAST}, {VALIDITY}"));

    let story = output(&folder, 4, "run it.ron");
    assert_has(
        &story,
        &[
            "NOT JUDGED BroadcastValidity: the run ends too early to tell ",
            "TOO SHORT",
            "run it.ron --seed 0 --until 160ms",
        ],
    );
    assert!(!story.contains("BROKEN"), "{story}");
    assert_has(&output(&folder, 0, "run it.ron --seed 0 --until 160ms"), &["held BroadcastValidity"]);

    assert_has(&output(&folder, 4, "sweep it.ron --seeds 0..2"), &["0 not, 2 too short"]);
    assert_has(&output(&folder, 4, "run it.ron --format html"), &["unjudged", "ends too early to tell"]);
}

#[test]
fn a_message_that_never_arrives_is_a_failure() {
    let cut = r#"faults: [(at: "0s", do: Isolate("c"))]"#;
    let folder = far_member(&format!("{ONE_BROADCAST}, {cut}, {VALIDITY}"));

    assert_has(&output(&folder, 1, "run it.ron"), &["BROKEN BroadcastValidity"]);
    assert_has(&output(&folder, 1, "sweep it.ron --seeds 0..2"), &["2 not"]);
}

#[test]
fn a_later_fault_cannot_excuse_a_failure() {
    // The crash would leave no correct node that lacks the message.
    let faults = r#"faults: [(at: "0s", do: Isolate("c")), (every: "150ms", do: Crash("c"))]"#;
    let folder = far_member(&format!("{ONE_BROADCAST}, {faults}, {VALIDITY}"));

    assert_has(&output(&folder, 1, "run it.ron"), &["BROKEN BroadcastValidity"]);
}

#[test]
fn a_real_failure_counts_beside_an_early_end() {
    let folder = far_member(&format!("{ONE_BROADCAST}, expect: [Holds(BroadcastValidity), AtMost(Sent, 0)]"));

    assert_has(&output(&folder, 1, "run it.ron"), &["NOT JUDGED BroadcastValidity"]);
    assert_has(&output(&folder, 1, "sweep it.ron --seeds 0..2"), &["BROKEN AtMost(Sent, 0)"]);
}

#[test]
fn a_workload_that_never_stops_is_named() {
    let folder = far_member(&format!(r#"workload: [(every: "30ms", by: "a", op: Broadcast(Fresh))], {VALIDITY}"#));
    assert_has(&output(&folder, 4, "run it.ron"), &[r#"write until: "100ms" in each entry that repeats"#]);
}

#[test]
fn a_lesson_about_a_failure_that_passes_is_left_out() {
    let lesson = r#"lesson: "c is lost for ever.", expect: [Violated(BroadcastValidity)]"#;
    let story = output(&far_member(&format!("{ONE_BROADCAST}, {lesson}")), 0, "run it.ron");

    assert_has(&story, &["NOT JUDGED BroadcastValidity", "ENDS EARLY"]);
    assert!(!story.contains("lost for ever"), "{story}");
}

#[test]
fn without_expectations_a_guarantee_may_be_met_after_the_end() {
    let folder = far_member(ONE_BROADCAST);
    for command in ["run it.ron", "sweep it.ron --seeds 0..2"] {
        let text = output(&folder, 0, command);
        assert_has(&text, &["the scenario expects nothing", "BroadcastValidity"]);
        assert!(!text.contains("Holds(BroadcastValidity)"), "{text}");
    }
}

#[test]
fn without_expectations_progress_is_not_demanded_across_an_endless_cut() {
    let folder = far_member(&format!(r#"{ONE_BROADCAST}, faults: [(at: "0s", do: Hold(Around("c")))]"#));
    assert_has(&output(&folder, 0, "run it.ron"), &["To check more", "Holds(BroadcastValidity)"]);
}

#[test]
fn a_deadline_that_a_waiting_fault_has_moved_beyond_the_end_is_not_judged() {
    let folder = Folder::new("postponed deadline");
    folder.write(
        "it.ron",
        r#"Scenario(protocol: Raft(), cluster: {"replica": ["n1", "n2", "n3", "n4", "n5"]}, until: "1300ms",
        faults: [(at: "990ms", do: Crash(Leader)), (label: "second", at: "1s", do: Crash(Leader))],
        expect: [Eventually(that: HasLeader, after: "second", within: "280ms")])"#,
    );

    assert_has(&output(&folder, 4, "sweep it.ron --seeds 0..10"), &["TOO SHORT", "comes late"]);
    assert!(
        !pessimist_testing::finish(&mut folder.command(&["sweep", "it.ron", "--set", "until=3s"]))
            .1
            .contains("SHORT")
    );
}

#[test]
fn a_fault_that_comes_only_after_the_end_is_no_failure_of_the_protocol() {
    let folder = Folder::new("fault after the end");
    let scenario = |cut: &str| {
        format!(
            r#"Scenario(protocol: Raft(), cluster: {{"replica": ["n1", "n2", "n3"]}}, until: "1s",
            faults: [(at: "0s", {cut} do: Cut(All)), (label: "fall", at: "500ms", do: Crash(Leader))],
            expect: [Eventually(that: HasLeader, after: "fall", within: "1s")])"#
        )
    };

    folder.write("it.ron", &scenario(r#"lasting: "990ms","#));
    assert_has(&output(&folder, 4, "run it.ron"), &["TOO SHORT", "comes late"]);

    // Nodes that never elect a leader gain nothing from that.
    folder.write("it.ron", &scenario(""));
    assert_has(&output(&folder, 1, "run it.ron"), &["BROKEN"]);
}

#[test]
fn without_expectations_progress_is_demanded_only_if_the_nodes_have_a_chance() {
    let folder = Folder::new("no chance");
    folder.write(
        "unsynced.ron",
        r#"Scenario(protocol: Document(), cluster: {"device": ["a", "b"]}, until: "5s",
        workload: [(at: "70ms", by: "a", op: Append("plan", "tea"))], faults: [(at: "50ms", lasting: "100ms", do: Isolate("a"))])"#,
    );
    folder.write(
        "dead.ron",
        r#"Scenario(protocol: SingleLeader(ack: All), cluster: {"db": ["a", "b", "c"], "client": ["app"]}, until: "1s",
        workload: [(every: "70ms", by: "app", op: Put("x", Fresh), timeout: "200ms")], faults: [(at: "300ms", do: Crash("b"))])"#,
    );

    for command in ["run unsynced.ron", "run dead.ron"] {
        assert_has(&output(&folder, 0, command), &["To check more", "Holds(Convergence)"]);
    }
}

#[test]
fn a_sweep_or_a_hunt_that_has_no_guarantee_to_check_is_not_judged() {
    for command in ["sweep start/no-shared-now --seeds 0..2", "hunt start/no-shared-now --runs 2"] {
        assert_has(&output(&Folder::new("no guarantee"), 4, &format!("{command} --set expect=[]")), &["nothing"]);
    }
}

#[test]
fn a_hunt_does_not_accuse_a_protocol_that_is_only_slow() {
    let folder = far_member(&format!("{ONE_BROADCAST}, faults: [], {VALIDITY}"));
    folder.change("it.ron", "150ms", "60s");

    assert_has(&output(&folder, 0, "hunt it.ron --runs 5"), &["CHECKED Holds(BroadcastValidity)"]);
}

#[test]
fn a_message_in_flight_does_not_hide_the_fault_behind_a_failure() {
    let drop =
        r#"faults: [(on: Message(from: "a", to: "b"), do: Drop), (on: Message(from: "c", to: "b"), do: Drop)]"#;
    let story = output(&far_member(&format!("{ONE_BROADCAST}, {drop}, {VALIDITY}")), 1, "run it.ron");

    assert_has(&story, &["[fault 1]"]);
    assert!(!story.contains("without any fault"), "{story}");
}

#[test]
fn a_fault_that_outlasts_a_changed_run_cuts_off_its_measures() {
    let folder = Folder::new("cut off");
    let run = "run transactions/in-doubt --set faults.dies.lasting=5s";
    assert_has(&output(&folder, 0, run), &["ENDS EARLY", "still in force, until 5.058 s", "--until 8s"]);
    assert!(!output(&folder, 0, &format!("{run} --until 8s")).contains("ENDS EARLY"));

    let compare = "compare transactions/in-doubt --set faults.dies.lasting=1s,4s --seeds 0..2";
    assert_has(&output(&folder, 0, compare), &["silence ms 1s 105", "* 4s 240", "--set until=7s"]);

    let longer = output(&folder, 0, &format!("{compare} --set until=7s"));
    assert_has(&longer, &["milliseconds", "4s 405"]);
    assert!(!longer.contains("end early"), "{longer}");
}

#[test]
fn an_open_call_that_still_has_time_cuts_off_the_measures() {
    let folder = Folder::new("open call");
    let run = "run transactions/in-doubt --variant calm --delay 30ms";
    assert_has(&output(&folder, 4, run), &["calls are open that still have time"]);

    let compare = "compare transactions/in-doubt:calm --loss 0,30% --seeds 0..10";
    assert_has(&output(&folder, 0, compare), &["* 30%", "ENDS EARLY"]);
}

#[test]
fn a_missed_guard_is_named() {
    let folder = far_member(&format!("{ONE_BROADCAST}, expect: [Holds(Integrity), Sometimes(AtLeast(Lost, 1))]"));
    let story = output(&folder, 0, "run it.ron");

    assert_has(&story, &["misses Sometimes(AtLeast(Lost, 1))"]);
    assert!(!story.contains("lesson"), "{story}");
}

#[test]
fn a_slow_message_marks_its_point_and_a_steady_load_does_not() {
    let folder = Folder::new("slow message");
    assert_has(&output(&folder, 0, "compare broadcast/crash-midway --delay 5ms,400ms --seeds 0..2"), &["* 400ms"]);

    let steady = output(&folder, 0, "compare raft/leader-crash --delay 5ms,50ms --set until=6s --seeds 0..2");
    assert!(!steady.contains("ENDS EARLY"), "{steady}");
}

#[test]
fn a_trace_of_a_run_that_is_too_short_has_its_outcome() {
    let folder = far_member(&format!("{ONE_BROADCAST}, {VALIDITY}, seed: 7"));
    output(&folder, 4, "run it.ron --format jsonl --out it.jsonl");

    assert_has(&output(&folder, 4, "run it.jsonl"), &["TOO SHORT", "run it.jsonl --but 'until 160ms'"]);
}

#[test]
fn a_comparison_names_a_fault_that_never_happens() {
    let folder = far_member(&format!(r#"{ONE_BROADCAST}, faults: [(at: "20ms", do: Crash(Leader))]"#));
    assert_has(&output(&folder, 0, "compare it.ron --loss 0,1% --seeds 0..2"), &["Crash(Leader) found no leader"]);
}
