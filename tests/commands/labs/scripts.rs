//! Tests that are a teacher's functions in Python.

use super::{Folder, assert_has};

const BASE: &str = r#"Scenario(title: "Two servers", protocol: Register(), cluster: {"server": ["s", "new"], "client": ["c"]}, late: ["new"],
    network: (delay: Uniform("1ms", "9ms"), loss: 0.2), workload: [(every: "10ms", times: 9, by: "c", op: Put("other", Fresh))],
    faults: [(every: "30ms", times: 3, lasting: Uniform("1ms", "9ms"), do: Pause(AnyOf("server")))], expect: [Holds(Linearizable)])"#;

/// Creates the assignment `own` with one script in this subfolder, and the folder `class/ann` with its solution.
fn with_script(name: &str, within: &str, body: &str) -> Folder {
    let folder = Folder::new(&format!("script {name}"));
    folder.expect(0, &["assignment", "new", "own"]);
    folder.write(&format!("own/{within}/it.ron"), BASE);
    folder.write(&format!("own/{within}/it.py"), &format!("def check(run):\n    {body}\n"));
    folder.write(
        "own/tests.txt",
        &format!("9 {within}/it.py::check 2 seeds scripted\n1 scenarios/first.ron once plain"),
    );
    folder.expect(0, &["new", "class/ann", "--assignment", "./own"]);
    folder.write("class/ann/main.py", &folder.read("own/python/main.py"));
    folder
}

#[test]
fn the_saved_scenario_has_the_run_that_the_script_saw() {
    pessimist_testing::needs_python!();
    let body = r#"empty = run.size("s")
    for turn in range(20):
        run.fault("Pause(Random)", lasting=run.random.choice([0.002, 5]))
        run.ask("c", "Put", 'é"\n', [turn, None])
        run.wait(9.999 - run.now % 10 + 10)
    assert run.ask("c", "Get", 'é"\n') == [19, None] and run.size("s") > empty > run.size("new")
    assert not [fact for fact in run.facts() if fact.node == "new"]
    run.fault("Restart", "new")
    assert False, f"it saw {len(run.sent())} sends, the last at {run.sent()[-1].time / 1000:.9f} {run.nodes}""#;
    let folder = with_script("saved", "scenarios", body);
    let tested = folder.expect(1, &["test", "class/ann", "--only", "scripted"]);
    let run = ["run", "class/ann/.pessimist/it-check.ron", "--program", "class/ann", "--format", "log"];
    let log = folder.expect(0, &run);
    let sends: Vec<&str> = log.lines().filter(|line| line.contains(" send ")).collect();
    let last = sends.last().unwrap().split_whitespace().nth(1).unwrap();
    assert_has(
        &tested,
        &[&format!("seed 0: it saw {} sends, the last at {last}", sends.len()), "scenarios/it.py:10"],
    );
    assert!(tested.contains("|  starts\n") && !tested.contains("restarts"), "{tested}");
    assert_has(&folder.expect(0, &[&run[..4], &["--verbose"]].concat()), &["new is started for the first time"]);
}

#[test]
#[ignore = "slow"]
fn an_error_of_a_script_names_its_line() {
    pessimist_testing::needs_python!();
    let folder = with_script("errors", "scenarios", "pass");
    for (line, words) in [
        ("run.ask('nobody', 'Get', 'x')", "nobody"),
        ("run.fault('Crsh', 's')", "Crash"),
        ("run.wait('soon')", "expected a duration"),
        ("assert (run.now, 'no')", "always true"),
        ("return (", "SyntaxError"),
        ("while True: run.wait('1s')", "it still waits after 10s"),
        #[cfg(unix)]
        ("while True: pass", "does it loop for ever?"),
    ] {
        folder.write("class/ann/scenarios/it.py", &format!("def check(run):\n    {line}\n"));
        let tested = folder.expect(1, &["test", "class/ann", "--only", "scripted"]);
        assert_has(&tested, &["the test itself has an error", "scenarios/it.py:2", words]);
    }
    folder.write("class/ann/scenarios/it.py", "def check(run):\n    run.wait(99); run.fault('Crash(Leader)')\n");
    assert_has(&folder.expect(1, &["test", "class/ann", "--only", "scripted"]), &["never happened"]);
}

#[test]
#[ignore = "slow"]
fn an_answer_that_is_missing_at_the_end_of_the_scenario_is_the_failure_of_the_student() {
    pessimist_testing::needs_python!();
    let folder = with_script("overtime", "scenarios", "pass");
    let test = |status, line: &str| {
        let script =
            format!("def check(run):\n    run.wait('9s'); run.fault('Pause', 's', lasting='2s')\n    {line}\n");
        folder.write("class/ann/scenarios/it.py", &script);
        folder.expect(status, &["test", "class/ann", "--only", "scripted"])
    };
    test(0, "run.ask('c', 'Get', 'x')");
    for line in ["run.ask('c', 'Get', 'x', within='1.5s')", "run.answers([run.start('c', 'Get', 'x')], '1.5s')"] {
        assert_has(&test(1, line), &["has no answer within 1.5s", "NEXT"]);
    }
    let endless = "call = run.start('c', 'Get', 'x')\n    while call.outcome == 'open': run.wait(300, until=[call])";
    for line in ["run.ask('c', 'Get', 'x'); run.wait(1)", endless] {
        assert_has(&test(1, line), &["the test itself has an error", "it still waits after 10s"]);
    }
}

#[test]
fn a_script_in_the_place_of_a_scenario_is_refused_with_a_hint() {
    let folder = with_script("as scenario", "scenarios", "pass");
    assert_has(&folder.expect(3, &["run", "own/scenarios/it.py"]), &["which is Python", "runs with"]);
}

#[test]
#[ignore = "slow"]
fn a_hidden_script_gives_marks_unless_it_has_an_error() {
    pessimist_testing::needs_python!();
    let body = "run.ask('c', 'Put', 'x', 1); assert run.ask('c', 'Get', 'x') == 1, 'nothing is kept'";
    let folder = with_script("hidden", "hidden", body);
    folder.expect(0, &["new", "class/ben", "--assignment", "./own"]);
    let grade = [
        "grade",
        "--allow-unconfined",
        "class",
        "--assignment",
        "./own",
        "--secret",
        "a secret of some length",
        "--work",
        "work",
        "--format",
        "json",
    ];
    let marks = folder.expect(0, &grade);
    assert_has(&marks, &["Linearizable", "save this scenario as found-it-check.ron"]);
    assert!(!marks.contains("run.ask") && !marks.contains("check, seed"), "{marks}");

    folder.change("own/hidden/it.py", "== 1", "+ 1 == 2");
    assert_has(&folder.expect(3, &grade), &["no mark for 1 submission", "ben:", "hidden/it.py:2", "TypeError"]);
    assert_has(&folder.expect(1, &["assignment", "check", "own", "--quick"]), &["hidden/it.py:2"]);
}

#[test]
#[ignore = "slow"]
fn a_script_fails_like_a_scenario() {
    let folder = with_script("like a scenario", "scenarios", "pass");
    let test = |line: &str| {
        folder.write("class/ann/scenarios/it.py", &format!("def check(run):\n    {line}\n"));
        folder.expect(1, &["test", "class/ann", "--only", "scripted"])
    };
    let saved = |status, command| {
        folder.expect(status, &[command, "class/ann/.pessimist/it-check.ron", "--program", "class/ann"])
    };

    test("run.fault('Pause', 's'); run.ask('c', 'Get', 'x', within='1s')");
    assert_has(&saved(1, "run"), &["STILL WAITING", "c asks to read x"]);
    assert_has(&saved(0, "shrink"), &["Ok(\"script-call-1\") is missed"]);

    let polls = test("run.fault('Pause', 's'); run.start('c', 'Get', 'x'); run.wait(99); assert False, 'not done'");
    assert_has(&polls, &["seed 0: not done", "waits ", "c asks to read x"]);

    folder.expect(0, &["new", "skeleton", "--assignment", "./own"]);
    folder.write("class/ann/main.py", &folder.read("skeleton/main.py"));
    let both = test("run.ask('c', 'Put', 'x', 1); assert run.ask('c', 'Get', 'x') == 1, 'lost'");
    assert_has(&both, &["seed 0: Linearizable", "The script fails too: lost"]);
}

#[test]
#[ignore = "slow"]
fn only_the_teacher_sees_the_prints_and_values_of_a_hidden_script() {
    let body = "run.wait(1); print('sum', 40 + 2); hoard = [7, 8]\n    assert hoard.pop() < 3 or len(hoard) == 2";
    let folder = with_script("prints", "hidden", body);
    let tested = folder.expect(1, &["test", "own", "--only", "scripted"]);
    assert_has(&tested, &["printed   sum 42", "hoard.pop() is 8", "len(hoard) is 1", "hidden/it.py:3"]);

    // A test that the solution fails can have no points.
    folder.change("own/tests.txt", "9 hidden", "0 hidden");
    let marks = folder.expect(
        0,
        &["grade", "class", "--assignment", "./own", "--secret", "a secret of some length", "--format", "json"],
    );
    assert_has(&marks, &["save this scenario as found-it-check.ron", "seed: 0,"]);
    assert!(!marks.contains("sum 42") && !marks.contains("hoard"), "{marks}");
}
