//! Compares the Berkeley algorithm with an example computed by hand, and checks its averages under faults.

use super::assert_expectations;
use pessimist::scenario::{Registry, Scenario};

const CLOCKS: &str = r#"times: ["3:00:00", "2:44:00", "3:28:00"]"#;
const AGREE: &str = r#"Always(that: "each a, b: a.offset = b.offset", after: "calm")"#;

/// Returns a scenario in which p1 leads one round of three nodes.
fn round(settings: &str, fault: &str, claims: &str) -> Scenario {
    let text = format!(
        r#"Scenario(title: "t", protocol: Berkeley({settings}), cluster: {{"node": ["p1", "p2", "p3"]}},
          network: (delay: "10ms"), workload: [(at: "5ms", by: "p1", op: Do("sync"), label: "round")],
          faults: [(label: "calm", at: "500ms", do: Mark), {fault}], expect: [{claims}], until: "1s")"#
    );
    Scenario::parse("t", &text, None).unwrap()
}

fn check(settings: &str, fault: &str, claims: &str) {
    assert_expectations(&round(settings, fault, claims), [0]);
}

#[test]
fn the_clocks_meet_at_four_past_three_after_six_messages() {
    check(CLOCKS, "", r#"Noted("+4m to 3:04"), Noted("+20m to 3:04"), Noted("-24m to 3:04")"#);
    check(CLOCKS, "", "AtLeast(Sent, 6), AtMost(Sent, 6)");
}

#[test]
fn each_average_selects_its_clocks_and_corrects_all() {
    for (average, correction) in [
        ("Plain", "-6s"),
        (r#"FaultTolerant("2s")"#, "-9s"),
        (r#"FaultTolerant("8s")"#, "-4s"),
        (r#"FaultTolerant("0s")"#, "+0s"),
        (r#"NearLeader("2s")"#, "+0s"),
        (r#"NearLeader("8s")"#, "-4s"),
    ] {
        let settings = format!(r#"times: ["10s", "0s", "2s"], average: {average}"#);
        check(&settings, "", &format!(r#"Got("round", "{correction}"), {AGREE}"#));
    }
}

#[test]
fn a_late_or_repeated_correction_does_no_harm() {
    for fault in ["Duplicate", r#"Delay("200ms")"#] {
        check(CLOCKS, &format!(r#"(on: Message(kind: "Adjust"), do: {fault})"#), AGREE);
    }
}

#[test]
fn a_late_reading_is_wrong_by_half_its_extra_delay_or_misses_the_round() {
    check("", r#"(on: Message(from: "p3"), do: Delay("40ms"))"#, r#"Noted("measures -20ms for p3")"#);
    check(CLOCKS, r#"(on: Message(from: "p3"), do: Delay("200ms"))"#, r#"Noted("2 of 3 clocks: -8m")"#);
}

#[test]
fn settings_beyond_their_limits_are_refused() {
    for settings in [r#"times: ["1s"]"#, r#"times: ["1s", "1s", "49h"]"#, r#"timeout: "0s""#] {
        assert!(Registry::standard().prepare(&round(settings, "", "")).is_err(), "{settings}");
    }
}

#[test]
fn times_around_midnight_must_say_which_day_they_mean() {
    let ambiguous = round(r#"times: ["23:59:00", "0:01:00", "0:00:00"]"#, "", "");
    let refusal = Registry::standard().prepare(&ambiguous).err().unwrap();
    assert!(refusal.mistake.message.contains("midnight"), "{refusal}");

    check(r#"times: ["23:59:00", "24:01:00", "24:00:00"]"#, "", r#"Noted("+1m to 0:00")"#);
    check(r#"times: ["47:59:00", "24:01:00", "24:00:00"]"#, "", r#"Noted("+8h to 8:00")"#);
}

#[test]
fn the_lessons_properties_hold_with_another_clock() {
    let lesson = include_str!("../../../scenarios/time/berkeley.ron");
    let copy = lesson.replace("3:00:00", "4:30:00");
    assert_ne!(copy, lesson);

    for variant in [None, Some("fault-tolerant"), Some("textbook"), Some("outvoted")] {
        let scenario = Scenario::parse("copy", &copy, variant).unwrap();
        let runner = Registry::standard().prepare(&scenario).unwrap();
        let run = runner.judge(0).unwrap();

        for expectation in &scenario.expect {
            let verdict = run.judge.verdict(&expectation.claim, run.end);
            assert!(verdict.holds || scenario.is_plot(&expectation.claim), "{}", verdict.text);
        }
    }
}
