//! Starts the program under test.

use crate::python;
use regex::Regex;
use std::env;
use std::ffi::OsStr;
use std::path::PathBuf;
use std::process::Command;

/// Returns the path of the program to test: the one that Cargo has built, unless `PESSIMIST` names another, such as the shipped one.
pub fn program() -> PathBuf {
    if let Some(named) = env::var_os("PESSIMIST").or_else(|| env::var_os("CARGO_BIN_EXE_pessimist")) {
        return std::path::absolute(named).expect("the variable is a path");
    }

    // Older versions of Cargo set their variable only while they compile. They put tests into a folder beside the program.
    let test = env::current_exe().expect("a test has a path");
    test.ancestors().nth(2).expect("a test is in deps").join(format!("pessimist{}", env::consts::EXE_SUFFIX))
}

/// Returns a command that starts the program with these arguments. Its output does not depend on the developer's settings.
pub fn pessimist(words: impl IntoIterator<Item = impl AsRef<OsStr>>) -> Command {
    let mut command = Command::new(program());
    command.args(words).env("PESSIMIST_COMMAND", "pessimist").env("NO_COLOR", "1");
    command.env("PATH", python::path_variable()).env_remove("PESSIMIST_PROGRAM");
    command
}

/// Runs a command. Returns its exit status, and its output followed by its errors.
pub fn finish(command: &mut Command) -> (i32, String) {
    let output = command.output().expect("the program can be started");
    let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("the output is UTF-8");
    (output.status.code().expect("the program exits by itself"), text)
}

/// Runs a command that must end with this status. Returns its output followed by its errors.
#[track_caller]
pub fn printed(status: i32, command: &mut Command) -> String {
    let (found, text) = finish(command);
    assert_eq!(found, status, "{command:?}:\n{text}");
    as_on_unix(&text)
}

/// Checks that a text contains each of the parts.
#[track_caller]
pub fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "expected {part:?} in:\n{text}");
    }
}

/// Rewrites output on Windows to the form that tests expect: single quotes in printed commands, and slashes in paths.
pub fn as_on_unix(output: &str) -> String {
    if !cfg!(windows) {
        return output.to_owned();
    }
    let separator = Regex::new(r"\b\\([\w.])").unwrap();
    let lines = output.split_inclusive('\n').map(|line| match line.split_once('"') {
        // Outside of a command, a quote begins a string, whose backslashes are escapes.
        Some((before, _)) if !before.contains("pessimist ") => line.to_owned(),
        _ => separator.replace_all(line, "/$1").replace('"', "'"),
    });
    lines.collect()
}
