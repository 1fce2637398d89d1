//! Runs the exam: one test of an assignment in a separate process.
//!
//! Output of the student's code does not count. Before any of that code runs, the process reads a secret word from standard input. Only the
//! output line that begins with this word is the result.
//!
//! This folder has the parts of grading that run in a student's crate, or in one with our solution. The layer `grading` has all others.

pub mod examiner;
pub mod memo;
pub mod oral_exam;
pub mod origins;

use crate::assignments::{self, Assignment, How, Test};
use crate::lab::{FailureKind, Finding, Hints, Lab, Replay, ReplayMethod};
use crate::skeletons::test_list::ScriptName;
use pessimist_scenario::Registry;
use serde_json::{Value, json};
use std::io::BufRead;
use std::process::ExitCode;

/// Follows the secret word in a line with a [`Replay`].
const REPLAY_MARK: &str = "-replay";

/// A graded part other than the tests, which shows understanding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    pub name: String,
    pub points: u32,
    /// Maximum number of points.
    pub of: u32,
    /// The reason for the points.
    pub said: String,
}

/// Runs one test in a crate's folder; sweeps begin with `first_seed`. Returns a note if a search has stopped at its limit.
pub fn take(lab: &Lab, test: &Test, first_seed: u64) -> Result<Option<String>, Box<Finding>> {
    let script = ScriptName::parse(test.scenario);
    let file = script.map_or(test.scenario.to_owned(), |script| script.scenario());
    let prepared = lab.load(&file, None).and_then(|scenario| lab.prepare(&scenario));
    if let Err(finding) = prepared {
        lab.announce(&file, ReplayMethod::Once);
        return Err(finding.with_kind(FailureKind::NoVerdict));
    }

    if let Some(script) = script {
        return lab.script(script, test.how, first_seed).map(|()| None);
    }
    match test.how {
        How::Run => {
            lab.announce(&file, ReplayMethod::Once);
            lab.run(test.scenario, None)?;
        }
        How::Sweep(count) => {
            let seeds = first_seed..first_seed.saturating_add(count);
            lab.announce(&file, ReplayMethod::Sweep(seeds.clone()));
            lab.test_seeds(test.scenario, seeds)?;
            if lab.has_promise(test.scenario) {
                lab.announce(&file, ReplayMethod::Prove);
                lab.check_conditions(test.scenario)?;
            }
        }
        How::Explore if lab.has_promise(test.scenario) => {
            lab.announce(&file, ReplayMethod::Prove);
            lab.prove(test.scenario)?;
        }
        How::Explore => {
            lab.announce(&file, ReplayMethod::Search);
            let (_, limit) = lab.test_search(test.scenario, None)?;
            return Ok(limit.map(|limit| format!("the search of {} has tried {limit}", test.scenario)));
        }
    }
    Ok(None)
}

/// Runs the exam process: reads a task from standard input, and prints its result.
pub fn sit(registry: &dyn Fn() -> Registry) -> ExitCode {
    let mut line = String::new();
    let read = std::io::stdin().lock().read_line(&mut line);
    let Some(task) = read.ok().and_then(|_| Task::read(&line, &assignments::find)) else {
        eprintln!("this program must be started by: pessimist grade");
        return ExitCode::from(2);
    };
    sit_in(Lab::new(registry(), "."), &task);
    ExitCode::SUCCESS
}

/// Does a task, and prints its result.
pub fn sit_in(lab: Lab, task: &Task) {
    let word = task.word.clone();
    let say = move |result: &Value| println!("\n{word} {result}");
    let last = say.clone();
    let replay_word = format!("{}{REPLAY_MARK}", task.word);
    let lab = lab
        .with_hints(Hints::Story)
        .with_replays(move |replay| println!("\n{replay_word} {}", json!(replay)))
        .watched_from_outside(move |finding| last(&result_of(Err(finding.clone().into()))));
    say(&match task.what {
        What::Test(test) => result_of(take(&lab, &task.assignment.exam[test], task.first_seed)),
        What::Viva => json!(oral_exam::of_run(&lab, task.assignment, task.first_seed)),
    });
}

#[derive(Clone, Debug)]
pub struct Task {
    /// The secret word before the result.
    pub word: String,
    pub assignment: &'static Assignment,
    pub what: What,
    pub first_seed: u64,
}

/// Kinds of tasks for a separate process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum What {
    /// Run the test with this index in the exam.
    Test(usize),
    /// Create questions about a run.
    Viva,
}

impl Task {
    pub fn line(&self) -> String {
        let what = match self.what {
            What::Test(test) => test.to_string(),
            What::Viva => "viva".to_owned(),
        };
        format!("{} {} {what} {}\n", self.word, self.assignment.name, self.first_seed)
    }

    /// Reads the result of [`Task::line`]. `find` returns the assignment with a name.
    pub fn read(line: &str, find: &dyn Fn(&str) -> Option<&'static Assignment>) -> Option<Task> {
        let words: Vec<&str> = line.split_whitespace().collect();
        let [word, name, what, first_seed] = words[..] else { return None };
        let assignment = find(name)?;
        let what = match what {
            "viva" => What::Viva,
            test => What::Test(test.parse().ok().filter(|test| *test < assignment.exam.len())?),
        };
        Some(Task { word: word.to_owned(), assignment, what, first_seed: first_seed.parse().ok()? })
    }

    /// Extracts the result from the process's output; `None` if there is no valid result line.
    pub fn result(&self, printed: &str) -> Option<Value> {
        last_value(printed, &self.word)
    }

    /// Extracts the last replay that the process has announced.
    pub fn replay(&self, printed: &str) -> Option<Replay> {
        serde_json::from_value(last_value(printed, &format!("{}{REPLAY_MARK}", self.word))?).ok()
    }
}

/// Reads the last line that begins with a word.
fn last_value(printed: &str, word: &str) -> Option<Value> {
    let line = printed.lines().rev().find_map(|line| line.strip_prefix(word)?.strip_prefix(' '))?;
    serde_json::from_str(line).ok()
}

fn result_of(result: Result<Option<String>, Box<Finding>>) -> Value {
    match result {
        Ok(note) => json!({"passed": true, "found": "", "note": note}),
        Err(finding) if finding.kind == FailureKind::ScriptError => {
            json!({"script_error": finding.details.join("; "), "kind": FailureKind::ScriptError})
        }
        Err(finding) => json!({
            "passed": false,
            "found": finding.to_string(),
            "without_next": finding.without_next(),
            "kind": finding.kind,
        }),
    }
}
