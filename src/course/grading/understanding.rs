//! Grades the parts that show understanding: a student's own scenarios, the diagnosis of a case, and the memo.

use super::clean_build::{Downloads, write};
use super::examiner::{Case, Caught, own_scenarios};
use super::grader::{CASE, Grader, name_of};
use super::marks::Part;
use super::memo;
use super::sandbox::{BUSY, run};
use crate::skeletons::solution_path;
use crate::starter_crate::examiner_files;
use serde::de::DeserializeOwned;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

impl Grader<'_> {
    /// Grades the parts other than the tests, which show understanding.
    pub(super) fn understanding(&self, submission: &Path, notes: &mut Vec<String>) -> Vec<Part> {
        let name = name_of(submission);
        let mut parts = vec![self.own_scenarios(submission, notes)];
        if self.has_cases {
            let text = fs::read_to_string(submission.join(CASE)).unwrap_or_default();
            parts.push(match self.case(&name) {
                Ok(case) => case.marked(&text),
                Err(why) => Part { said: why, ..Case::part() },
            });
        }
        let text = fs::read_to_string(submission.join(memo::FILE)).ok();
        parts.extend(memo::marked(text.as_deref(), self.memos.as_ref().map(|memos| memos.get(&name).copied())));
        parts
    }

    fn own_scenarios(&self, submission: &Path, notes: &mut Vec<String>) -> Part {
        if own_scenarios(self.assignment, submission).is_empty() {
            return Caught::default().marked();
        }
        let folder = submission.display().to_string();
        match self.ask::<Caught>(&["scenarios", self.assignment.name, &folder]) {
            Ok(caught) => {
                notes.extend(caught.notes.clone());
                caught.marked()
            }
            Err(why) => Part { said: why, ..Caught::default().marked() },
        }
    }

    /// Returns the case for the submission with this name.
    pub fn case(&self, name: &str) -> Result<Case, String> {
        let place = self.draw(&format!("case of {name}")) % 1000;
        let case: Option<Case> = self.ask(&["case", self.assignment.name, &place.to_string()])?;
        case.ok_or_else(|| "no mistake of this assignment has a run with a fixed schedule".to_owned())
    }

    /// Returns the program that contains our solution, which is built on first use.
    pub(super) fn built_examiner(&self) -> Result<PathBuf, String> {
        let program = self.examiner.get_or_init(|| {
            if !self.checkout.join(solution_path(self.assignment.name)).is_file() {
                return Err(
                    "a program that was built in a student's crate does not have it; use pessimist".to_owned()
                );
            }
            (self.say)("building our own solution".to_owned());
            let folder = self.work.join(self.assignment.name).join(".examiner");
            let name = self.crate_name(".examiner");
            let files = examiner_files(self.assignment, &name, &self.checkout);
            let written = files.iter().try_for_each(|(path, text)| write(&folder.join(path), text));
            written.map_err(|error| format!("it cannot be written: {error}"))?;
            self.compile(&folder, &name, Downloads::Forbidden)
        });
        program.clone().map_err(|why| format!("our own solution: {why}"))
    }

    /// Runs the program that contains our solution, and reads its answer.
    fn ask<T: DeserializeOwned>(&self, words: &[&str]) -> Result<T, String> {
        let ended = run(Command::new(self.built_examiner()?).args(words), "", self.patience * BUSY)?;
        serde_json::from_str(ended.printed.trim())
            .map_err(|_| "it takes too long or needs too much memory".to_owned())
    }
}
