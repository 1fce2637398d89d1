//! Runs the tests of the exam on a submission, each in a separate process.

use super::clean_build::Built;
use super::exam::{Task, What};
use super::grader::Grader;
use super::marks::{Marked, Outcome};
use super::sandbox::run;
use crate::lab::repeated::ANOTHER_RUN;
use rayon::prelude::*;
use std::hash::{BuildHasher, RandomState};
use std::process::Command;

/// Divisor of the time limit for further tests, if the first test did not end.
const IMPATIENCE: u64 = 10;

impl Grader<'_> {
    /// Runs all tests: first one alone, then the others in parallel.
    pub(super) fn take_all(&self, built: &Built, marked: &mut Marked) {
        let take = |test, patience| self.take(built, test, patience);
        let first = take(0, self.patience);
        if matches!(&first.0, Outcome::Failed(found) if found.contains(ANOTHER_RUN)) {
            // The grade would differ each time.
            let void = Outcome::Void(format!("not run: {ANOTHER_RUN}"));
            marked.outcomes =
                std::iter::once(first.0).chain(self.assignment.exam[1..].iter().map(|_| void.clone())).collect();
            return;
        }
        let patience = if first.0.is_endless() { self.patience.div_ceil(IMPATIENCE) } else { self.patience };
        let others = (1..self.assignment.exam.len()).into_par_iter().map(|test| take(test, patience));
        let others: Vec<(Outcome, Option<String>)> = others.collect();
        for (outcome, note) in std::iter::once(first).chain(others) {
            marked.outcomes.push(outcome);
            marked.notes.extend(note.filter(|note| !marked.notes.contains(note)).into_iter().collect::<Vec<_>>());
        }
    }

    /// Runs one test in a separate process; returns its outcome and a note.
    pub(super) fn take(&self, built: &Built, test: usize, patience: u64) -> (Outcome, Option<String>) {
        let task = self.task(What::Test(test), self.draw(&format!("seeds of {test}")));
        let ended = match run(Command::new(&built.program).current_dir(&built.folder), &task.line(), patience) {
            Ok(ended) => ended,
            Err(why) => return (Outcome::Void(why), None),
        };
        let is_other = |line: &str| !line.trim().is_empty() && !line.starts_with(&task.word);
        let note = ended.printed.lines().any(is_other).then(|| "it prints text, which is ignored".to_owned());
        let result = task.result(&ended.printed).unwrap_or_default();
        let outcome = match (result["passed"].as_bool(), result["found"].as_str()) {
            (Some(true), _) => Outcome::Passed,
            (Some(false), Some(found)) => Outcome::Failed(found.to_owned()),
            _ if ended.is_endless => Outcome::Endless(patience),
            _ => Outcome::Void("its process ended before the test was complete".to_owned()),
        };
        (outcome, note)
    }

    /// Returns a task with a random secret word.
    pub(super) fn task(&self, what: What, first_seed: u64) -> Task {
        let word = format!("{:016x}", RandomState::new().hash_one("word"));
        Task { word, assignment: self.assignment, what, first_seed }
    }
}
