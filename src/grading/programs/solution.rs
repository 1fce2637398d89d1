//! The assignment's solution and its planted mistakes as programs, for the own scenarios and the cases of students who write programs.

use super::job::{Job, Server};
use super::tools::Tools;
use crate::grader::Reference;
use crate::sandbox::BUSY;
use pessimist_course::SourceText;
use pessimist_course::assignment_folder::solution::{Solution, write_program};
use pessimist_course::assignments::Assignment;
use pessimist_course::lab::SLOWER;
use pessimist_explore::in_parallel;
use pessimist_program::{Language, Launcher, locked};
use pessimist_trace::files::PrivateFolder;
use std::sync::Mutex;

pub(super) struct BuiltSolution {
    server: Server,
    language: Language,
    solution: Trusted,
    /// Each mistake, with its description.
    mistakes: Vec<(String, Trusted)>,
    /// The case of each mistake. It takes seconds, and many students get the same one. It is empty until an attempt succeeds.
    cases: Vec<Mutex<String>>,
}

/// A program in a folder that is no neighbour of the grading's other files.
struct Trusted {
    folder: PrivateFolder,
    /// The command that starts it.
    words: Vec<String>,
    /// The owner of the compiled program.
    _launcher: Launcher,
}

impl Trusted {
    fn new(tools: &Tools, language: Language, sources: &[SourceText]) -> Result<Trusted, String> {
        let folder = write_program(language, sources)?;
        let launcher = tools.build(language, folder.path())?;
        let words = tools.trusted_words(language, &launcher)?;
        Ok(Trusted { folder, words, _launcher: launcher })
    }
}

impl BuiltSolution {
    pub fn new(tools: &Tools, server: &Server, solution: &Solution) -> Result<Self, String> {
        let Solution { language, sources, mistakes, .. } = solution;
        let build = |index: usize| {
            let mistake = &mistakes[index];
            let built = Trusted::new(tools, *language, &mistake.sources);
            Ok((mistake.description.clone(), built.map_err(|why| format!("it {}: {why}", mistake.description))?))
        };
        Ok(BuiltSolution {
            server: server.clone(),
            language: *language,
            solution: Trusted::new(tools, *language, sources)?,
            mistakes: in_parallel(None, mistakes.len(), &build).into_iter().collect::<Result<_, String>>()?,
            cases: mistakes.iter().map(|_| Mutex::default()).collect(),
        })
    }

    /// Asks the solution with its first `count` mistakes.
    fn ask_with(&self, count: usize, question: &[&str]) -> Result<String, String> {
        let mistakes = self.mistakes.iter().take(count);
        let job = Job::Solution {
            exam: self.server.exam.clone(),
            name: self.language.main_file().to_owned(),
            words: self.solution.words.clone(),
            mistakes: mistakes.map(|(description, built)| (description.clone(), built.words.clone())).collect(),
            question: question.iter().map(|word| (*word).to_owned()).collect(),
        };
        let patience = self.server.patience.saturating_mul(BUSY * SLOWER);
        Ok(self.server.run(&job, self.solution.folder.path(), patience)?.printed)
    }
}

impl Reference for BuiltSolution {
    fn ask(&self, question: &[&str]) -> Result<String, String> {
        self.ask_with(self.mistakes.len(), question)
    }

    fn ask_for_case(&self, assignment: &Assignment, index: usize) -> Result<String, String> {
        let index = index.checked_rem(self.cases.len()).ok_or("this assignment has no planted mistakes")?;
        let mut case = locked(&self.cases[index]);
        if case.is_empty() {
            *case = self.ask(&["case", assignment.name, &index.to_string()])?;
        }
        Ok(case.clone())
    }

    fn ask_for_earlier_case(&self, assignment: &Assignment, index: usize, count: usize) -> Option<String> {
        let ask = || self.ask_with(count, &["case", assignment.name, &index.to_string()]).ok();
        (count < self.mistakes.len()).then(ask).flatten()
    }
}
