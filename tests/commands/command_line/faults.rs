//! The story of faults that overlap or do nothing. `tests/runs/kernel/model` checks what they do.

use super::stdout;
use pessimist_testing::{Folder, assert_has};

/// Returns the output of a command for Raft with these further fields, on one line.
fn output(words: &[&str], status: i32, fields: &str) -> String {
    let folder = Folder::new("faults");
    let cluster = r#"cluster: {"replica": ["n1", "n2", "n3"]}"#;
    folder.write("it.ron", &format!(r#"Scenario(title: "t", protocol: Raft(), {cluster}, {fields})"#));
    let printed = folder.expect(status, &[&words[..1], &["it.ron"], &words[1..]].concat());
    pessimist_testing::on_one_line(&printed)
}

/// Returns the story of two faults: one from 400 ms on, and one from 500 ms to 600 ms.
fn nested(outer: &str, inner: &str) -> String {
    story(&format!(r#"(at: "400ms", do: {outer}), (at: "500ms", lasting: "100ms", do: {inner})"#))
}

fn story(faults: &str) -> String {
    output(&["run", "--verbose"], 0, &format!(r#"until: "1s", faults: [{faults}]"#))
}

#[test]
fn the_end_of_a_fault_tells_what_is_still_in_force() {
    let cases = [
        (r#"Pause("n1")"#, r#"Pause("n1")"#, "n1 would go on now, but another pause still lasts"),
        (r#"Clock("n1", Freeze)"#, r#"Clock("n1", Freeze)"#, "clock would go on now, but another fault"),
        (r#"Slow("n1", "1ms")"#, r#"Slow("n1", "7ms")"#, "n1 gets quicker, and now needs 1 ms"),
        (r#"Disk("n1", Tears)"#, r#"Disk("n1", Full)"#, "disk has room again, but TEARS"),
        ("Loss(All, 1.0)", "Loss(All, 0.5)", "A loss ends, but another one still loses 100 %"),
        (r#"Lag(All, "2ms")"#, r#"Lag(All, "9ms")"#, "A delay ends, but another one still adds 2 ms"),
        ("Hold(All)", "Hold(All)", "is over, but other holds cover all its"),
        ("Hold(All)", r#"Lag(All, "9ms")"#, "The delay on all links ends, but a hold is still in force"),
        (r#"Clock("n1", Freeze)"#, r#"Clock("n1", Rate(1000))"#, "clock gets the right rate, but is still stopped"),
        (r#"Crash("n2")"#, r#"Isolate("n2")"#, "ends, but n2 is down"),
        ("Loss(All, 1.0)", "Cut(All)", "The cut on all links ends, but a loss is still in force"),
    ];
    for (outer, inner, sentence) in cases {
        assert_has(&nested(outer, inner), &[sentence]);
    }
}

#[test]
fn a_second_crash_keeps_a_node_down_and_is_not_counted_as_a_crash() {
    let faults = r#"faults: [(at: "400ms", lasting: "200ms", do: Crash("n1")), (label: "again", at: "500ms", do: Crash("n1"))]"#;
    let expect = r#"expect: [AtMost(Crashes, 1), Always(that: "n1.down", after: "again")]"#;
    let told = output(&["run"], 0, &format!(r#"until: "1s", {faults}, {expect}"#));
    assert_has(&told, &["n1 is down already", "n1 would restart now, but another crash keeps it down"]);
    assert_eq!(told.matches("CRASHES").count(), 1, "{told}");
}

#[test]
fn a_fault_or_repair_that_does_nothing_gets_a_cure() {
    let cases = [
        ("Crash(Leader)", "Restart(Leader)", r#"Restart(Same("fall"))"#),
        (r#"Pause("n1")"#, r#"Restart("n1")"#, "a Pause needs Resume"),
        (r#"Crash("n1")"#, r#"Resume("n1")"#, "a Crash needs Restart"),
        (r#"Crash("n1")"#, r#"Pause("n1")"#, "the node was down"),
        (r#"Crash("n1")"#, r#"Crash("n1")"#, "the node was down"),
        ("Loss(All, 1.0)", "Heal(All)", "Heal ends only cuts"),
        ("Cut(All)", "Release(All)", "A cut needs Heal"),
        ("Mark", r#"Clock("n1", Thaw)"#, "the clock was not stopped"),
        ("Mark", r#"Expire(Leader, "Election")"#, "no such timer"),
    ];
    for (first, second, cure) in cases {
        let told = story(&format!(r#"(at: "400ms", do: {first}), (at: "500ms", do: {second})"#));
        assert_has(&told, &["did nothing at 0.500 s", cure]);
    }

    let repaired =
        story(r#"(label: "fall", at: "400ms", do: Crash(Leader)), (at: "500ms", do: Restart(Same("fall")))"#);
    assert!(repaired.contains("restarts") && !repaired.contains("did nothing"), "{repaired}");
}

#[test]
fn a_fault_after_the_end_is_named() {
    let rare = r#"until: "1s", faults: [(every: "5s", do: Crash(Leader))]"#;
    assert_has(&output(&["run"], 0, rare), &["Crash(Leader) never happened"]);
    assert_has(&output(&["sweep", "--seeds", "0..3"], 0, rare), &["Crash(Leader) never happened"]);
    assert_has(&output(&["run"], 3, r#"faults: [(at: "90s", do: Crash(Leader))]"#), &[r#"until: "1m 40s""#]);
}

/// Returns the output of a command on one line, without the lanes of its chart.
fn flat(arguments: &[&str]) -> String {
    pessimist_testing::on_one_line(&stdout(arguments))
}

#[test]
fn the_network_is_called_repaired_only_if_no_link_has_a_fault() {
    let narrated =
        |faults: &str| output(&["run", "--verbose", "--narrate"], 0, &format!(r#"faults: [{faults}], until: "1s""#));
    let loss = r#"(at: "500ms", lasting: "200ms", do: Loss(OutOf("n3"), 0.3))"#;
    assert_has(&narrated(loss), &["The network is repaired"]);

    for other in [r#"Isolate("n3")"#, r#"Hold(Into("n1"))"#, r#"Lag(Into("n1"), "2ms")"#] {
        let told = narrated(&format!(r#"(at: "300ms", do: {other}), {loss}"#));
        assert_has(&told, &["repair, but the network still has a fault"]);
    }
}

#[test]
fn a_repair_between_many_sides_names_the_cut_that_stays() {
    let folder = Folder::new("faults");
    let cluster = r#"cluster: {"replica": ["n1", "n2", "n3", "n4"]}"#;
    let faults = r#"(at: "400ms", do: Cut(Between("n2", "n3"))), (at: "500ms", lasting: "100ms", do: Cut(All))"#;
    folder.write(
        "it.ron",
        &format!(r#"Scenario(title: "t", protocol: Raft(), {cluster}, until: "1s", faults: [{faults}])"#),
    );
    assert_has(&folder.expect(0, &["run", "it.ron"]), &["Some links work again, but n2 is CUT OFF from n3."]);
}

#[test]
fn only_the_links_that_are_still_cut_are_named_as_in_effect() {
    let cases = [
        (r#"(at: "200ms", lasting: "100ms", do: Isolate("n3"))"#, "n2 is CUT OFF from n1, n3 and n4"),
        (r#"(at: "200ms", do: Heal(Between("n2", "n1")))"#, "n2 is CUT OFF from n3 and n4"),
    ];
    for (second, in_effect) in cases {
        let folder = Folder::new("faults");
        let head = r#"title: "t", protocol: Bully(), cluster: {"node": ["n1", "n2", "n3", "n4"]}, until: "1s""#;
        let workload = r#"workload: [(at: "500ms", by: "n1", op: Do("elect"))]"#;
        folder.write(
            "it.ron",
            &format!(r#"Scenario({head}, {workload}, faults: [(at: "100ms", do: Isolate("n2")), {second}])"#),
        );

        let answer = folder.expect(0, &["why-not", "it.ron", "leader", "n3"]);
        assert_has(&answer, &[&format!("still in effect: {in_effect}")]);
        assert_eq!(answer.matches("still in effect").count(), 1, "{answer}");
    }
}

#[test]
fn a_read_does_not_fail_because_it_was_not_logged() {
    let folder = Folder::new("faults");
    let head = r#"title: "t", protocol: Raft(), cluster: {"replica": ["n1", "n2", "n3"], "client": ["c1"]}, until: "2s", seed: 1"#;
    let calls =
        r#"(at: "600ms", by: "c1", op: Put("x", 1)), (at: "1010ms", by: "c1", op: Get("x"), timeout: "100ms")"#;
    let cut = r#"(at: "1s", do: Cut(Sides([["n1"], ["n2"], ["n3"]])))"#;
    folder.write("it.ron", &format!("Scenario({head}, workload: [{calls}], faults: [{cut}])"));
    assert_has(&folder.expect(0, &["run", "it.ron"]), &["It arrived, but no answer came in time."]);
}

#[test]
fn a_leap_second_is_named_by_its_step() {
    assert_has(&flat(&["run", "time/leap-second"]), &["n1's clock STEPS back by 1 s. [fault 1]"]);
    assert_has(&flat(&["run", "time/negative-time"]), &["resolver's clock STEPS back by 1 s. [fault 1]"]);
}

#[test]
fn two_faults_from_the_start_of_one_node_are_both_drawn() {
    let chart = flat(&["why", "raft/fast-clock", "e2640"]);
    assert_has(&chart, &["n1's clock runs FAST by 100 %", "DELAYED by 77 ms", "[fault 1; fault 2]"]);
}

#[test]
fn of_two_errors_of_a_clock_the_needed_one_is_named() {
    let folder = Folder::new("faults");
    let head = r#"title: "t", protocol: Stopwatch(clock: Wall, rest: "1s", look: "100ms"), cluster: {"watch": ["n1", "n2"]}"#;
    let clocks = r#"clocks: {"n1": (rate: 1000000, offset: "1ms")}"#;
    folder.write(
        "it.ron",
        &format!(r#"Scenario({head}, {clocks}, until: "3s", expect: [Always("count('rested') < 3")])"#),
    );

    let told = folder.expect(1, &["run", "it.ron"]);
    let told = pessimist_testing::on_one_line(&told);
    assert_has(&told, &["n1's clock runs FAST by 100 %, from the start. [fault 1]", "n1's clock is 1 ms ahead."]);
    assert!(told.matches("[fault").count() == 1 && told.matches("FAST").count() == 1, "{told}");
}

#[test]
#[ignore = "slow"]
fn shrinking_counts_the_faults_that_its_chart_numbers() {
    assert_has(&flat(&["shrink", "raft/forgotten-vote"]), &["and 1 fault, plus 1 from the start,", "[fault 2]"]);
}

#[test]
fn a_figure_names_the_loss_that_applies_again_and_not_the_one_that_has_ended() {
    let faults = r#"(at: "300ms", do: Loss(OutOf("n1"), 0.9)), (at: "400ms", lasting: "100ms", do: Loss(All, 0.5))"#;
    let figure =
        output(&["run", "--format", "mermaid", "--from", "600ms"], 0, &format!(r#"until: "1s", faults: [{faults}]"#));
    assert_has(&figure, &["LOSES 90 % of the messages from n1 to n2 and n3 (since 0.300"]);
    assert!(!figure.contains("LOSES 50 %"), "{figure}");
}
