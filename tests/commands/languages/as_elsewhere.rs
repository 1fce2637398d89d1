//! Programs in JavaScript, Java and Go behave as they do without the simulator.

use super::{execute, execute_with, folder, read, write};
use pessimist::program::Language;

/// Runs a program of `tests/languages/states` with several series of random changes. It prints `success` if it has found no difference.
fn check_random_changes(language: Language, file: &str, success: &str) {
    let folder = folder(&format!("states-{file}"));
    write(&folder, language.library().0, language.library().1);
    let program = write(&folder, file, &read(&format!("tests/languages/states/{file}")));

    for dice in 0..4 {
        let scenario = format!(
            r#"Scenario(title: "t", protocol: States(dice: {dice}), cluster: {{"replica": ["n1", "n2"]}},
            network: (delay: "100us"), faults: [(at: "90ms", do: Crash("n1"), lasting: "1ms")], until: "100ms")"#
        );
        let scenario = write(&folder, "s.ron", &scenario);
        let (status, log) = execute(&["run", &scenario, "--format", "log", "--program", &program]);
        assert!(status == 0 && log.contains(success), "dice {dice}: {log}");
    }
}

#[test]
#[ignore = "needs Node.js"]
fn javascript_keeps_orders_and_shared_objects() {
    check_random_changes(Language::JavaScript, "main.mjs", "the disk agrees");
}

#[test]
#[ignore = "needs Java"]
fn java_keeps_shared_objects() {
    check_random_changes(Language::Java, "States.java", "the state agrees");
}

#[test]
#[ignore = "needs Go"]
fn go_keeps_shared_memory() {
    check_random_changes(Language::Go, "main.go", "the state agrees");
}

#[test]
#[ignore = "needs Java"]
fn the_log_of_a_jvm_is_no_answer() {
    let program = folder("jvm-log").join("tea").display().to_string();
    assert_eq!(execute(&["new", &program, "--protocol", "Tea", "--language", "java"]).0, 0);

    let words = ["run", &format!("{program}/scenarios/first.ron"), "--program", &program];
    let (status, story) = execute_with(&words, &[("JAVA_TOOL_OPTIONS", "-XX:+UseLargePages -Xlog:gc")]);
    assert_eq!(status, 0, "{story}");
}

#[test]
#[ignore = "needs Go"]
fn go_builds_with_the_version_in_its_module() {
    let program = folder("go-version").join("tea");
    let path = program.to_str().unwrap();
    assert_eq!(execute(&["new", path, "--protocol", "Tea", "--language", "go"]).0, 0);
    let run = || execute(&["run", &format!("{path}/scenarios/first.ron"), "--program", path]);

    write(&program, "loop.go", "package main\n\nfunc init() {\n\tfor range 3 {\n\t}\n}\n");
    assert_eq!(run().0, 0);
    write(&program, "go.mod", "module tea\n\ngo 1.21\n");
    assert!(run().1.contains("requires go1.22"));
}
