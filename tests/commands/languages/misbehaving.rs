//! Programs that do not keep to the format. They are shell scripts, so these tests need no other language.

use super::{execute, execute_with, folder, line_with, write};

const SCENARIO: &str =
    r#"Scenario(title: "one node", protocol: Program(), cluster: {"replica": ["n1"]}, until: "1s")"#;
const DECLARES: &str = r#"read question; echo '{"messages":[]}'; read question;"#;

/// Runs a command on a scenario with one node, whose program is this script.
fn run(name: &str, script: &str, command: &[&str]) -> (i32, String) {
    let folder = folder(name);
    let program = format!("sh '{}'", write(&folder, "node.sh", script));
    let scenario = write(&folder, "one.ron", SCENARIO);
    execute_with(&[command, &[&scenario, "--program", &program]].concat(), &[("PESSIMIST_PATIENCE", "1")])
}

#[test]
fn a_program_that_misbehaves_gets_a_message() {
    for (script, parts) in [
        ("echo out of paper >&2; exit 7", &["it ended (exit status: 7)", "out of paper"][..]),
        ("echo hello", &[r#"expected a JSON object on one line, found "hello""#]),
        ("yes", &[r#"found "y""#]),
        ("cat /dev/zero", &["expected an answer of at most 16 MB"]),
        (r#"printf '{"state":'; sleep 100"#, &["expected an answer within 1 s", r#"no line feed: "{\"state\":""#]),
        (r#"echo '{"state":'"#, &["expected a line of JSON"]),
        (r#"printf '{"state":{}}\n{"state":{}}\n'"#, &["expected one line for each question"]),
        (r"printf '{\377}\n'", &["expected an answer in UTF-8"]),
    ] {
        let (status, message) = run("misbehaves", &format!("{DECLARES} {script}"), &["run"]);
        assert!(status == 1 && message.contains("failed at e0: n1 boots"), "{script}: {message}");
        parts.iter().for_each(|part| _ = line_with(&message, part));
    }
}

#[test]
fn a_program_that_does_not_start_gets_a_message() {
    for (program, part) in [
        ("no-such-command x", "there is no command or file no-such-command"),
        ("missing.py", "there is no file or folder missing.py"),
        ("book", "book contains no program; expected one of the files main.py"),
        ("sh 'x", "expected a second '"),
        ("cat", "expected a declaration"),
        (r#"echo '{"version":2}'"#, "expected version 1 of the format, found 2"),
    ] {
        let (status, message) = execute(&["run", "start/two-generals", "--program", program]);
        assert!(status == 3 && message.contains(part), "{program}: {message}");
    }
}

#[test]
#[ignore = "slow"]
fn a_sweep_does_not_wait_for_each_run_of_a_program_that_hangs() {
    // Each step depends on the clock, so no failure is remembered.
    let script = format!(
        r#"{DECLARES} while :; do case $question in *'"clock"'*) sleep 100;; esac; echo '{{"clock":true}}'; read question; done"#
    );
    let (status, message) = run("hangs", &script, &["sweep", "--seeds", "0..500"]);
    assert!(status == 1 && message.contains("this step was not tried"), "{message}");
}

#[test]
fn no_file_starts_a_program() {
    let folder = folder("never-started");
    let mark = folder.join("started");
    write(&folder, "main.py", &format!("open({mark:?}, 'w')"));
    let scenario = write(&folder, "own.ron", &SCENARIO.replace("Program()", r#"Program(program: "main.py")"#));
    let (status, message) = execute(&["run", &scenario]);
    assert!(status == 3 && message.contains("--program"), "{message}");
    let built_in = write(&folder, "ours.ron", &SCENARIO.replace("Program()", "Raft()"));
    line_with(
        &execute(&["run", &built_in]).1,
        "error: this would run Pessimist's own Raft; to run yours, add  --program",
    );
    assert!(!mark.exists());
}
