//! The story of faults that overlap or do nothing. `tests/runs/kernel/model` checks what they do.

use pessimist_testing::{Folder, assert_has};

/// Returns the output of a command for Raft with these further fields, on one line.
fn output(words: &[&str], status: i32, fields: &str) -> String {
    let folder = Folder::new("faults");
    let cluster = r#"cluster: {"replica": ["n1", "n2", "n3"]}"#;
    folder.write("it.ron", &format!(r#"Scenario(title: "t", protocol: Raft(), {cluster}, {fields})"#));
    let printed = folder.expect(status, &[&words[..1], &["it.ron"], &words[1..]].concat());
    Vec::from_iter(printed.split_whitespace()).join(" ")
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
