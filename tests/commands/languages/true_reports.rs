//! Reports claim only what a run shows.

use super::{execute, execute_with, folder, write};
use std::fs;

const LOG: &str = r#"from pessimist import Node, run

class Log(Node):
    def boot(self):
        self.log = []

    def on_Put(self, client, op, key, value):
        self.log.append(value)
        self.fact("Applied", index=len(self.log), entry=value)
        self.reply(client, op, None)

run(Log)
"#;

const WRITES: &str = r#"Scenario(title: "A log", protocol: Log(), until: "100ms",
  cluster: {"server": ["n1", "n2"], "client": ["c1", "c2"]},
  workload: [(at: "1ms", by: "c1", op: Put("x", "tea")), (at: "1ms", by: "c2", op: Put("x", "milk"))],
  faults: [(at: "60ms", lasting: "5ms", do: Crash("n1"))],
  expect: [Holds(AcksDurable), Holds(StateMachineSafety), Always("each server a: length(a.log) <= 9")])"#;

/// Returns the story of a run in one line.
fn story(name: &str, program: &str, scenario: &str) -> String {
    let folder = folder(name);
    let program = write(&folder, "main.py", program);
    let (_, text) = execute(&["run", &write(&folder, "run.ron", scenario), "--program", &program]);
    pessimist_testing::on_one_line(&text)
}

#[test]
fn a_report_names_the_missing_field_and_skips_the_node_that_is_down() {
    pessimist_testing::needs_python!();
    let text = story("no-operation", LOG, WRITES);
    for wanted in [
        "no fact Applied has the field operation",
        r#"when it received Put (key: "x", op: 0, value: "tea")"#,
        "held each server a: length(a.log) <= 9",
    ] {
        assert!(text.contains(wanted), "{wanted}: {text}");
    }
    for wrong in ["LOST", "no write was acknowledged", "an entry without an operation"] {
        assert!(!text.contains(wrong), "{wrong}: {text}");
    }
}

#[test]
fn a_long_formula_is_shown_if_it_is_the_only_broken_one() {
    pessimist_testing::needs_python!();
    let formula = "a.down and a.down = true and ".repeat(14);
    let expected = format!("expect: [Always(\"never server a: {formula}a.down\")])");
    let scenario = WRITES.split("expect:").next().unwrap().to_owned() + &expected;

    let text = story("long-formula", LOG, &scenario);
    assert!(text.contains("BROKEN never server a:") && !text.contains("1 more (--verbose)"), "{text}");
}

#[test]
fn the_writes_of_a_field_say_that_an_error_has_ended_the_run() {
    pessimist_testing::needs_python!();
    let folder = folder("writes-before-error");
    let program =
        write(&folder, "main.py", &LOG.replace("run(Log)", "Log.on_Put = lambda *_, **fields: 1 / 0\nrun(Log)"));

    let (_, text) = execute(&["why", &write(&folder, "run.ron", WRITES), "n1.log", "--program", &program]);
    assert!(text.contains("The run ends early, because the protocol's code fails at e"), "{text}");
}

#[test]
fn the_ballots_of_a_program_are_not_rewritten() {
    pessimist_testing::needs_python!();
    let program = LOG.replace("Log", "Paxos").replace("self.log = []", "print('promises ballot 7 of p2')");
    let scenario = r#"Scenario(title: "One", protocol: Paxos(), until: "1s",
        cluster: {"acceptor": ["a"], "proposer": ["p1", "p2"]})"#;
    let text = story("ballots", &program, scenario);
    assert!(text.contains("ballot 7 of") && !text.contains("ballot 7.2"), "{text}");
}

#[test]
fn an_error_says_how_to_get_the_library_only_if_it_is_missing() {
    pessimist_testing::needs_python!();
    let folder = folder("no-library");
    let scenario = write(&folder, "run.ron", WRITES);
    let run = |source: &str| {
        let program = format!("python3 '{}'", write(&folder, "log.py", source));
        execute_with(&["run", &scenario, "--program", &program], &[("PYTHONPATH", "")]).1
    };
    assert!(!run("import nothing_of_this_name").contains("is not beside"));

    fs::remove_file(folder.join("pessimist.py")).unwrap();
    let text = run(LOG);
    assert!(text.contains("is not beside") && text.contains("--program log.py"), "{text}");
}

#[test]
fn the_replay_of_a_changed_run_does_not_blame_the_built_in_scenario() {
    let trace = folder("changed-replay").join("trace.jsonl").display().to_string();
    let change = "split n1 n2 / n3 at 500ms";
    execute(&["run", "raft/happy-path", "--but", change, "--format", "jsonl", "--out", &trace]);
    let (status, text) = execute(&["replay", &trace]);
    assert!(status == 0 && text.contains("the same") && !text.contains("has changed since"), "{text}");
}
