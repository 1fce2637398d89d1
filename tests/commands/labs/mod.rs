//! Coursework in other languages, as students and teachers use it. Tests that need more than Python are ignored, and the
//! gate runs them. Our solutions take the whole exam only in the soak.

use pessimist::program::Language;
use pessimist_testing::{Folder, assert_has, printed};
use regex::Regex;
use std::fs;
use std::path::Path;

mod complete_searches;
mod conditions;
#[cfg(target_os = "linux")]
mod confinement;
mod copies;
mod critical;
mod failures;
#[cfg(unix)]
mod grading;
mod hunts;
mod hunts_without_a_find;
#[cfg(unix)]
mod laptops;
mod luck;
mod marks;
mod mutants;
mod next_steps;
mod omissions;
mod ours;
mod outcomes;
mod own_code;
mod regressions;
mod released;
#[cfg(unix)]
mod replays;
mod resemblances;
#[cfg(target_os = "linux")]
mod same_as_graded;
mod scripts;
mod shrunk_faults;
mod source;
mod stalls;
mod statuses;
mod student;
mod teacher;
mod untested;
mod verdicts;

fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
}

#[track_caller]
fn assert_no_rust(text: &str) {
    let rust =
        Regex::new(r"\b([Cc]argo|Rust|crate|ctx|HashMap|unsafe|panicked)\b|\.rs\b|\.snap\b|<!--|<solution>").unwrap();
    assert_eq!(rust.find(text).map(|found| found.as_str()), None, "{text}");
}

/// Returns the arguments of the first command that opens the debugger, changed so that they need no terminal.
fn without_terminal(printed: &str) -> Vec<&str> {
    let (_, command) = printed.split_once("pessimist view ").unwrap_or_else(|| panic!("no next step in:\n{printed}"));
    let mut words: Vec<&str> = command.lines().next().unwrap().split(' ').collect();
    if let Some(at) = words.iter().position(|word| *word == "--at") {
        words.drain(at..at + 2);
    }
    [&["run", "--no-ask"], &words[..]].concat()
}

/// Creates a protocol of one's own, which passes its tests until it answers before its disk has stored a value.
fn own_protocol_is_tested(language: Language) {
    let folder = Folder::new(language.name());
    assert_no_rust(&folder.expect(0, &["new", "own", "--protocol", "Tea", "--language", language.name()]));
    assert_has(
        &folder.expect(0, &["test", "own"]),
        &["ok      scenarios/crashes.ron with 200 seeds", "4 of 4 tests passed"],
    );
    let main = format!("own/{}", language.main_file());
    let text = folder.read(&main);
    let sync = text.lines().find(|line| line.to_lowercase().contains("sync()")).unwrap();
    folder.change(&main, sync, "");
    let printed = folder.expect(1, &["test", "own", "--only", "crashes.ron with 200"]);
    assert_has(
        &printed,
        &[
            "was broken",
            "NEXT  pessimist view own/.pessimist/crashes-",
            "pessimist view own/scenarios/crashes.ron --seed ",
        ],
    );
    folder.write(&main, &format!("{text}\n)\n"));
    assert_has(&folder.expect(1, &["test", "own"]), &[&format!("error: {} does not ", language.main_file())]);
}

#[test]
#[ignore = "slow"]
fn own_protocols_in_python_are_tested() {
    pessimist_testing::needs_python!();
    own_protocol_is_tested(Language::Python);
}

#[test]
#[ignore = "needs node"]
fn own_protocols_in_javascript_are_tested() {
    own_protocol_is_tested(Language::JavaScript);
}

#[test]
#[ignore = "needs go and java"]
fn own_protocols_in_go_and_java_are_tested() {
    [Language::Go, Language::Java].into_iter().for_each(own_protocol_is_tested);
}
