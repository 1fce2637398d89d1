//! A run has one outcome in every command. The table has a row for each outcome, and a column for each command.

use super::{Folder, assert_has};
use pessimist_testing::finish;

/// A server that answers a read after 60 ms, and a write as soon as no read is open. Its other habits depend on its setting.
const PROGRAM: &str = r#"from pessimist import Node, condition, run
class Own(Node):
    defaults = {"habit": "none"}
    def boot(self):
        self.reads, self.writer, self.ready = 0, None, False
        habit = self.settings["habit"]
        if habit == "flips":
            self.set_timer("flip", "150ms")
        if habit == "blinks":
            self.set_timer("blink", "30ms")
        if habit == "waits":
            self.set_timer("ready", "1h")
        if habit in ("waits", "stuck"):
            self.when_beat()
    def when_flip(self):
        self.ready = not self.ready
        self.set_timer("flip", "150ms")
    def when_blink(self):
        self.ready = not self.ready
        self.set_timer("blink", "30ms")
    def when_ready(self):
        self.ready = True
    def when_beat(self):
        self.set_timer("beat", "2ms")
    def do_Get(self, op, key):
        self.reads += 1
        if self.settings["habit"] != "stuck":
            self.set_timer("read", "60ms", op=op)
    def when_read(self, op):
        self.reads -= 1
        self.done(op)
        self.admit()
    def do_Put(self, op, key, value):
        self.writer = op
        self.admit()
    def admit(self):
        if self.reads == 0 and self.writer is not None:
            self.done(self.writer)
            self.writer = None
@condition
def ready(nodes):
    return nodes["s"].ready
run(Own, protocol="Own")
"#;

const READ: &str = r#"(label: "r", at: "10ms", by: "s", op: Get("x"), timeout: "1h")"#;
const LATE_READ: &str = r#"(label: "r", at: "90ms", by: "s", op: Get("x"), timeout: "1h")"#;
const WRITE_AMONG_READS: &str =
    r#"(every: "20ms", by: "s", op: Get("x")), (label: "w", at: "50ms", by: "s", op: Put("x", 1))"#;
const READY: &str = r#"Eventually(that: "ready", after: End)"#;

/// A scenario, and what the commands must say about it.
struct Row {
    habit: &'static str,
    workload: &'static str,
    expect: &'static str,
    /// The status of `run` and `sweep`.
    status: i32,
    /// Words of the story, also after `--set` and `--but`.
    story: &'static [&'static str],
    /// The end of the summary of a sweep with two seeds.
    sweep: &'static str,
    /// The measure of `compare` that counts both seeds.
    compare: Option<&'static str>,
    /// The verdict of both sides in `diff`, and on the page.
    verdict: &'static str,
    shrink: (i32, &'static str),
}

const HELD: Row = Row {
    habit: "none",
    workload: READ,
    expect: r#"Ok("r")"#,
    status: 0,
    story: &["held"],
    sweep: "2 as expected, 0 not;",
    compare: None,
    verdict: "held",
    shrink: (1, "nothing to shrink"),
};

/// The client's timeout is an old timer too, but it cannot help.
const STUCK: Row = Row {
    habit: "stuck",
    status: 1,
    story: &["BROKEN r: unknown"],
    sweep: "0 as expected, 2 not;",
    compare: Some("runs_that_fail_percent"),
    verdict: "broken",
    shrink: (0, "KEPT"),
    ..HELD
};

const TOO_SHORT: Row = Row {
    workload: LATE_READ,
    status: 4,
    story: &[r#"NOT JUDGED Ok("r"): the run ends too early"#, "TOO SHORT", "--until 150ms"],
    sweep: "0 not, 2 too short;",
    compare: Some("runs_too_short_percent"),
    verdict: "unjudged",
    shrink: (4, "TOO SHORT"),
    ..HELD
};

const ROWS: [Row; 9] = [
    HELD,
    STUCK,
    Row { habit: "flips", expect: READY, story: &["BROKEN ready is false", "livelock"], ..STUCK },
    Row { habit: "blinks", expect: READY, story: &["BROKEN ready is true at the end, but", "livelock"], ..STUCK },
    Row {
        habit: "none",
        expect: r#"Not(Always("each server a: a.reads < 2"))"#,
        story: &["BROKEN only an expectation", "and this run does not"],
        shrink: (0, "KEPT"),
        ..STUCK
    },
    TOO_SHORT,
    Row { habit: "waits", expect: READY, story: &["NOT JUDGED Eventually", "may only be waiting"], ..TOO_SHORT },
    Row {
        workload: WRITE_AMONG_READS,
        expect: r#"Ok("w")"#,
        story: &[r#"NOT JUDGED Ok("w")"#, "may be starving"],
        sweep: "0 not, 2 with a call that may be starving;",
        compare: Some("runs_that_may_starve_percent"),
        shrink: (4, "may be starving"),
        ..TOO_SHORT
    },
    Row {
        expect: "Holds(Agreement)",
        status: 4,
        story: &["NOT JUDGED Agreement: nothing to judge"],
        sweep: "0 not, 2 with nothing to judge;",
        compare: Some("runs_with_nothing_to_judge_percent"),
        verdict: "unjudged",
        shrink: (4, "nothing to shrink"),
        ..HELD
    },
];

const COUNTS: [&str; 4] = [
    "runs_that_fail_percent",
    "runs_too_short_percent",
    "runs_that_may_starve_percent",
    "runs_with_nothing_to_judge_percent",
];

/// Runs a command with the program, and returns its output on one line.
#[track_caller]
fn output(folder: &Folder, status: i32, words: &[&str]) -> String {
    let (found, text) = finish(folder.command(words).args(["--program", "lab"]));
    assert_eq!(found, status, "{words:?}: {}\n{text}", folder.read("it.ron"));
    pessimist_testing::on_one_line(&text)
}

fn check(folder: &Folder, row: &Row) {
    let Row { habit, workload, expect, .. } = row;
    folder.write(
        "it.ron",
        &format!(
            r#"Scenario(title: "One", protocol: Own(habit: "{habit}"), cluster: {{"server": ["s"]}}, until: "100ms",
            workload: [{workload}], expect: [{expect}])"#
        ),
    );

    for change in [&[][..], &["--delay", "2ms"], &["--but", "step s 1ms at 1ms"]] {
        let story = output(folder, row.status, &[&["run", "it.ron"], change].concat());
        assert_has(&story, row.story);
        assert_eq!(story.contains("BROKEN"), row.verdict == "broken", "{story}");
    }

    let log = output(folder, row.status, &["run", "it.ron", "--format", "log", "--out", "log"]);
    assert_eq!(log.is_empty(), row.status == 0, "{log}");

    output(folder, row.status, &["run", "it.ron", "--format", "html", "--out", "page"]);
    let page = folder.read("page");
    for verdict in ["broken", "unjudged"] {
        assert_eq!(page.contains(&format!(r#"["{verdict}",""#)), row.verdict == verdict, "{expect}: {verdict}");
    }

    assert_has(&output(folder, row.status, &["sweep", "it.ron", "--seeds", "0..2"]), &[row.sweep]);

    let compared = output(folder, 0, &["compare", "it.ron", "--seeds", "0..2", "--format", "json"]);
    let compared: serde_json::Value = serde_json::from_str(&compared).unwrap();
    for count in COUNTS {
        assert_eq!(compared["measures"][count]["mean"] == 100.0, row.compare == Some(count), "{compared}");
    }

    // A mark makes the runs differ, and has no effect.
    folder.write(
        "marked.ron",
        &folder.read("it.ron").replace("expect:", r#"faults: [(at: "1ms", do: Mark)], expect:"#),
    );
    let diff = output(folder, 1, &["diff", "it.ron", "marked.ron"]);
    assert_eq!(diff.contains("1 expectation was not judged"), row.verdict == "unjudged", "{diff}");

    assert_has(&output(folder, row.shrink.0, &["shrink", "it.ron"]), &[row.shrink.1]);
}

#[test]
#[ignore = "slow"]
fn each_outcome_is_the_same_in_each_command() {
    let folder = Folder::new("outcomes");
    folder.expect(0, &["new", "lab", "--protocol", "Own", "--language", "python"]);
    folder.write("lab/main.py", PROGRAM);

    for row in &ROWS {
        check(&folder, row);
    }
}

/// Returns a folder whose program `lab` has one scenario, `it.ron`.
fn with_one_scenario(habit: &str, expect: &str) -> Folder {
    let folder = Folder::new(&format!("outcome {habit} {}", pessimist::node::digest(&expect)));
    folder.expect(0, &["new", "lab", "--protocol", "Own", "--language", "python"]);
    std::fs::remove_dir_all(folder.0.join("lab/scenarios")).unwrap();

    let scenario = format!(
        r#"Scenario(protocol: Own(habit: "{habit}"), cluster: {{"server": ["s"]}}, until: "100ms", faults: [],
        workload: [{READ}], expect: [{expect}])"#
    );
    folder.write("lab/main.py", PROGRAM);
    folder.write("lab/scenarios/it.ron", &scenario);
    folder.write("it.ron", &scenario);
    folder
}

#[test]
#[ignore = "slow"]
fn a_test_fails_a_livelock_that_meets_its_goal_at_the_end() {
    let folder = with_one_scenario("blinks", READY);
    assert_has(&folder.expect(1, &["test", "lab"]), &["that is a livelock", "false again at 0.120 s"]);

    // The goal is reached late, and then stays.
    folder.change(
        "lab/main.py",
        r#"self.ready = not self.ready
        self.set_timer("blink", "30ms")"#,
        r#"self.set_timer("ready", "60ms")"#,
    );
    folder.expect(0, &["test", "lab"]);
    output(&folder, 0, &["sweep", "it.ron", "--seeds", "0..2"]);
}

#[test]
#[ignore = "slow"]
fn a_hunt_neither_accuses_nor_clears_a_protocol_that_waits_for_a_timer() {
    let found = output(&with_one_scenario("waits", READY), 4, &["hunt", "it.ron", "--runs", "3"]);
    assert_has(&found, &["NOT JUDGED", "was still to come"]);

    assert_has(&output(&with_one_scenario("stuck", READY), 1, &["hunt", "it.ron", "--runs", "3"]), &["BROKEN"]);
}

#[test]
#[ignore = "slow"]
fn each_command_names_a_text_that_no_note_has() {
    let folder = with_one_scenario("none", r#"Always("count('misspelt') = 0")"#);

    for command in
        [&["run", "it.ron"][..], &["sweep", "it.ron", "--seeds", "0..2"], &["hunt", "it.ron", "--runs", "3"]]
    {
        assert_has(&output(&folder, 0, command), &["no note has 'misspelt'"]);
    }
    assert_has(&folder.expect(0, &["test", "lab"]), &["no note has 'misspelt'"]);
}
