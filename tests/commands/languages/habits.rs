//! Python as students write it: ordinary values, printing, the debugger, and tests of single handlers.

use super::{ELECTION, PYTHON, execute, folder, line_with, read, write};
use pessimist::program::{Connection, Program};
use pessimist::scenario::{Registry, Scenario};
use pessimist_testing::python;
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};

const ADD: &str = "self.votes.add(voter)";

fn python_in(folder: &Path) -> Command {
    let mut command = Command::new(if cfg!(windows) { "python" } else { "python3" });
    command.arg("-B").env("PATH", python::path_variable()).current_dir(folder);
    command
}

#[test]
#[ignore = "slow"]
fn ordinary_values_come_back_unchanged() {
    pessimist_testing::needs_python!();
    let folder = folder("values");
    let program = write(&folder, "main.py", &read("tests/languages/values.py"));
    for length in [20, 300] {
        let scenario = format!(
            r#"Scenario(title: "t", protocol: Values(length: {length}), cluster: {{"replica": ["n1", "n2"]}},
            network: (delay: "100us"), faults: [(at: "8ms", do: Crash("n1"), lasting: "1ms")], until: "12ms")"#
        );
        let scenario = write(&folder, "s.ron", &scenario);
        let (status, log) = execute(&["run", &scenario, "--format", "log", "--program", &program]);
        assert!(status == 0 && log.contains("round 11"), "{log}");
    }
}

#[test]
fn printing_changes_no_verdict() {
    pessimist_testing::needs_python!();
    let prints = [
        "print('votes', self.votes | {'a', 'b', 'c'}, object(), id(self))",
        "print('to errors', file=sys.stderr)",
        "logging.getLogger(self.me).debug('logged %s', voter)",
        "print('\\ud800', datetime.datetime.now(), end='')",
        "print('\\n'.join(map(str, range(500))))",
    ];
    let setup = "import datetime, logging, sys\nlogging.basicConfig(level=0, format='%(asctime)s %(message)s')\n";
    let text = read(PYTHON).replacen(ADD, &format!("{ADD}; {}", prints.join("; ")), 1);
    let text = text.replacen("from pessimist import", &format!("{setup}from pessimist import"), 1);
    let program = write(&folder("printing"), "main.py", &text.replacen("class ", "print('early')\nclass ", 1));
    let (status, log) = execute(&["run", ELECTION, "--format", "log", "--program", &program]);
    assert_eq!(status, 0, "{log}");
    for note in ["<object object>", "to errors", "logged n", "and 403 more, of which the last is: 499"] {
        line_with(&log, note);
    }
}

#[test]
fn a_step_with_a_breakpoint_is_repeated_in_the_debugger() {
    pessimist_testing::needs_python!();
    for stop in ["breakpoint()", "import pdb; pdb.set_trace()"] {
        let folder = folder("breakpoint");
        let program = write(&folder, "main.py", &read(PYTHON).replacen(ADD, &format!("{stop}; {ADD}"), 1));
        let (status, message) = execute(&["run", ELECTION, "--program", &program]);
        assert_ne!(status, 0);
        let saved = line_with(&message, ".step").rsplit('/').next().unwrap().trim_matches('\'');
        let mut debugger = python_in(&folder);
        debugger.args(["main.py", &format!("__pycache__/{saved}")]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut debugger = debugger.spawn().unwrap();
        debugger.stdin.take().unwrap().write_all(b"p self.me, self.role, self.term\nc\n").unwrap();
        let output = debugger.wait_with_output().unwrap();
        let printed = String::from_utf8_lossy(&output.stdout);
        assert!(output.status.success() && printed.contains("('n3', 'candidate', 1)"), "{printed}");
    }
}

#[test]
fn handlers_can_be_called_without_the_simulator() {
    pessimist_testing::needs_python!();
    let folder = folder("bench");
    write(&folder, "raft.py", &read(PYTHON));
    write(&folder, "test_bench.py", &read("tests/languages/test_bench.py"));
    for arguments in [&["-m", "unittest"][..], &["test_bench.py"]] {
        let output = python_in(&folder).args(arguments).output().unwrap();
        let report = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success() && report.contains("Ran 3 tests"), "{report}");
    }
}

/// A connection as one was written before there were frames.
struct Lines(Child, BufReader<ChildStdout>);

impl Connection for Lines {
    fn exchange(&mut self, question: &str) -> Result<String, String> {
        writeln!(self.0.stdin.as_ref().unwrap(), "{question}").unwrap();
        let mut line = String::new();
        self.1.read_line(&mut line).unwrap();
        Ok(line.trim().to_owned())
    }
}

impl Drop for Lines {
    fn drop(&mut self) {
        // This closes its input first.
        _ = self.0.wait();
    }
}

#[test]
fn the_library_works_through_a_connection_that_has_only_lines() {
    pessimist_testing::needs_python!();
    let program = Program::from_connections("raft.py", |_| {
        let mut command = python_in(env!("CARGO_MANIFEST_DIR").as_ref());
        let mut child = command.arg(PYTHON).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let output = BufReader::new(child.stdout.take().unwrap());
        Ok(Box::new(Lines(child, output)))
    });
    let scenario = Scenario::parse(ELECTION, &read(ELECTION), None).unwrap();
    let runner = Registry::empty().with_program(&program.unwrap()).prepare(&scenario).unwrap();
    assert_eq!(runner.judge(scenario.plan.seed).unwrap().events, 153);
}
