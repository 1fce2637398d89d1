//! The copy of a program that is graded, in a folder of its own.

use super::files::{Built, ProgramFiles};
use super::job::{Job, Server};
use super::tools::Tools;
use crate::grader::{Examinee, MainFile};
use crate::sandbox::Ended;
use pessimist_course::SourceText;
use pessimist_course::exam::Task;
use pessimist_course::handing_in::data::Data;
use pessimist_course::lab::SLOWER;
use pessimist_course::programs::tokens::statements;
use pessimist_program::Language;
use pessimist_trace::files::PrivateFolder;
use std::ops::RangeInclusive;
use std::path::MAIN_SEPARATOR;

/// A program that is known to start.
pub(super) struct CleanCopy<'a> {
    tools: &'a Tools,
    server: &'a Server,
    files: ProgramFiles,
    built: Built,
}

impl<'a> CleanCopy<'a> {
    /// Writes the files, compiles them if their language needs that, and starts the program once.
    pub fn start(tools: &'a Tools, server: &'a Server, files: ProgramFiles) -> Result<Self, String> {
        let built = Built::new(tools, files.language, files.write()?)?;
        let main = files.language.main_file();
        let copy = CleanCopy { tools, server, files, built };
        let ended = copy.ask(None, copy.patience())?;
        let started: Result<(), String> = serde_json::from_str(ended.printed.trim())
            .map_err(|_| format!("{main} does not start: it takes too long or needs too much memory"))?;
        started.map(|()| copy)
    }

    fn ask(&self, task: Option<String>, patience: u64) -> Result<Ended, String> {
        // Each test has its own, so that it cannot leave anything for another one.
        let temporary = PrivateFolder::with_files(&[])?;
        let job = Job::Submission {
            name: self.files.language.main_file().to_owned(),
            words: self.built.confined_words(self.tools, &temporary)?,
            python: self.tools.python(),
            task: task.map(|task| (self.server.exam.clone(), task)),
        };
        let mut ended = self.server.run(&job, self.built.folder.path(), patience)?;

        // The names of the folders differ each time, and grades must not.
        for folder in [&self.built.folder, &temporary] {
            let within = serde_json::json!(format!("{}{MAIN_SEPARATOR}", folder.path().display())).to_string();
            ended.printed = ended.printed.replace(within.trim_matches('"'), "");
        }
        Ok(ended)
    }
}

impl Examinee for CleanCopy<'_> {
    fn patience(&self) -> u64 {
        self.server.patience.saturating_mul(SLOWER)
    }

    fn run(&self, task: &Task, patience: u64) -> Result<Ended, String> {
        self.ask(Some(task.line()), patience)
    }

    fn code(&self) -> Vec<SourceText> {
        self.files.sources.clone()
    }

    fn data(&self) -> Data {
        self.files.others.clone()
    }

    fn main_file(&self) -> Option<MainFile> {
        let text = self.files.sources.first()?.1.clone();
        Some(MainFile {
            path: self.files.language.main_file(),
            statements: statements(self.files.language, &text),
            text,
        })
    }

    fn without(&self, main: &MainFile, lines: &RangeInclusive<usize>) -> Option<Box<dyn Examinee + '_>> {
        let mut files = self.files.clone();
        // A block of Python cannot be empty.
        files.sources.first_mut()?.1 =
            main.replacing(lines, if self.files.language == Language::Python { "pass" } else { "" });
        Some(Box::new(CleanCopy::start(self.tools, self.server, files).ok()?))
    }
}
