//! Grades a class in which some students hand in programs in Python, JavaScript, Go or Java.
//!
//! Each test has its own process of `pessimist`, under the limits of `sandbox.rs`. That process holds the scenario and the seeds, judges the
//! run, and starts the student's program, which sees only its steps and a folder with its own sources.

mod copy;
mod job;
mod solution;

pub use job::serve;

use super::examiner::{Case, own_scenarios};
use super::gradebook::Marked;
use super::grader::{Grader, Reference, name_of};
use crate::Sources;
use crate::programs::folder::{is_program, program_sources};
use crate::programs::inspection::inspect;
use crate::programs::starter::{Starters, is_in_python};
use copy::{CleanCopy, Tools};
use pessimist_program::Language;
use solution::PythonSolution;
use std::path::{Path, PathBuf};

/// A grader for submissions in all languages.
pub struct ClassGrader<'a> {
    grader: &'a Grader<'a>,
    tools: Tools,
    /// Our solution in Python, if the programs of this class need it.
    solution: Option<PythonSolution>,
}

impl<'a> ClassGrader<'a> {
    /// Returns whether grading a submission builds a crate: the student's own, or our solution if it is only in Rust. `sources` are those
    /// that the running program carries.
    pub fn needs_cargo(grader: &Grader, sources: Option<&Sources>, submission: &Path) -> bool {
        let is_in_python = sources.is_some_and(|sources| is_in_python(sources, grader.assignment));
        !is_program(submission) || !is_in_python && needs_solution(grader, submission)
    }

    /// Checks that the starter of each language in the class runs here. Without this check, a missing interpreter would look like a mistake
    /// of its students. `server` is the command that calls [`serve`].
    pub fn prepare(
        grader: &'a Grader<'a>,
        sources: Option<&Sources>,
        server: Vec<String>,
        submissions: &[PathBuf],
    ) -> Result<Self, String> {
        let mut class = ClassGrader { grader, tools: Tools::new(server, grader.patience), solution: None };
        let programs: Vec<&PathBuf> = submissions.iter().filter(|submission| is_program(submission)).collect();
        if !programs.is_empty() {
            let sources =
                sources.ok_or("a program that was built in a student's crate grades only crates; use pessimist")?;
            class
                .prepare_programs(sources, &programs)
                .map_err(|why| format!("no submission was graded, because {why}"))?;
        }
        let built = submissions.iter().filter(|submission| Self::needs_cargo(grader, sources, submission));
        let built: Vec<PathBuf> = built.cloned().collect();
        if !built.is_empty() {
            grader.prepare(&built)?;
        }
        Ok(class)
    }

    fn prepare_programs(&mut self, sources: &Sources, programs: &[&PathBuf]) -> Result<(), String> {
        let grader = self.grader;
        let needs_python =
            is_in_python(sources, grader.assignment) && programs.iter().any(|it| needs_solution(grader, it));
        let used: Vec<Language> = programs.iter().flat_map(|program| Language::in_folder(program)).collect();
        for &language in
            Language::ALL.iter().filter(|it| used.contains(it) || needs_python && **it == Language::Python)
        {
            let name = language.name();
            (grader.say)(format!("preparing {name}"));
            let starter = [(language.main_file().to_owned(), Starters(sources).main_file(language)?.to_owned())];
            let started = self
                .tools
                .find(language)
                .and_then(|()| CleanCopy::start(&self.tools, language, starter.to_vec()).map(drop));
            started.map_err(|why| {
                format!("not even our own program in {name} runs here\n{why}\nInstall what is missing, or move the submissions that need it away.")
            })?;
        }
        if needs_python {
            let solution = PythonSolution::unpack(&self.tools, sources, grader.assignment);
            self.solution =
                Some(solution.map_err(|why| format!("our own solution in Python does not run here\n{why}"))?);
        }
        Ok(())
    }

    /// Grades a submission.
    pub fn mark(&self, submission: &Path) -> Marked {
        if !is_program(submission) {
            return self.grader.mark(submission);
        }
        let mut marked = Marked { name: name_of(submission), ..Marked::default() };
        match self.start(submission, &mut marked.notes) {
            Ok(Some(copy)) => self.grader.examine(&copy, &mut marked),
            Ok(None) => {}
            Err(why) => marked.notes.push(why),
        }
        marked.parts = self.grader.understanding(self.reference(submission), submission, &mut marked.notes);
        marked
    }

    /// Returns the case for a submission.
    pub fn case(&self, submission: &Path) -> Result<Case, String> {
        self.grader.case_from(self.reference(submission), &name_of(submission))
    }

    fn reference(&self, submission: &Path) -> &dyn Reference {
        match &self.solution {
            Some(solution) if is_program(submission) => solution,
            _ => self.grader,
        }
    }

    /// Copies the sources and starts them once; returns `None` if they are rejected.
    fn start(&self, submission: &Path, notes: &mut Vec<String>) -> Result<Option<CleanCopy<'_>>, String> {
        let (language, sources) = program_sources(submission)?;
        let refusals: Vec<String> =
            sources.iter().flat_map(|(path, text)| inspect(language, path, text).notes).collect();
        if !refusals.is_empty() {
            notes.extend(refusals.iter().map(|note| format!("{note}; it was not run")));
            return Ok(None);
        }
        let (library, ours) = language.library();
        if std::fs::read_to_string(submission.join(library)).is_ok_and(|text| text.lines().ne(ours.lines())) {
            notes.push(format!("{library} was changed, or is from another version; grading does not use it"));
        }
        (self.grader.say)(format!("starting {}", name_of(submission)));
        CleanCopy::start(&self.tools, language, sources).map(Some)
    }
}

fn needs_solution(grader: &Grader, submission: &Path) -> bool {
    grader.has_cases || !own_scenarios(grader.assignment, submission).is_empty()
}
