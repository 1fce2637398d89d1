//! Grades a class in which some students hand in programs in Python, JavaScript, Go or Java.
//!
//! Each test has its own process of `pessimist`, under the limits of `sandbox.rs`. That process holds the scenario and the seeds, judges the
//! run, and starts the student's program, which is confined: it sees only its steps, its toolchain and its own files.

mod as_graded;
mod copy;
mod files;
mod job;
mod solution;
mod tools;

pub use as_graded::AsGraded;
pub use job::serve;

use super::cases::Cases;
use super::control::{Control, MAKE_ROOM, Started, Withheld, WorkingTests, is_lack_of_space};
use super::evidence::Evidence;
use super::gradebook::{Marked, Outcome};
use super::grader::{Grader, RUST, Reference, name_of};
use super::record::Basis;
use copy::CleanCopy;
use files::ProgramFiles;
use job::Server;
use pessimist_course::SourceText;
use pessimist_course::assignment_folder::AssignmentFolder;
use pessimist_course::assignment_folder::solution::Solution;
use pessimist_course::assignments::Test;
use pessimist_course::exam::examiner::{Case, Caught, own_scenarios};
use pessimist_course::lab::proofs::PROGRAM_CONDITIONS;
use pessimist_course::programs::files::read_text;
use pessimist_course::programs::folder::{is_program, program_sources};
use pessimist_course::programs::rules::{changed_files, refusals, unneeded_code};
use pessimist_course::programs::versions::{Version, rust_version, version_at_home};
use pessimist_program::{Language, edited_library};
use solution::BuiltSolution;
use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use tools::Tools;

/// A grader for submissions in all languages.
pub struct ClassGrader<'a> {
    grader: &'a Grader<'a>,
    /// `None` if the class has only crates.
    programs: Option<Programs>,
    working_tests: WorkingTests,
    cases: Cases,
}

/// The things with which programs are graded.
struct Programs {
    tools: Tools,
    server: Server,
    /// The assignment's solutions in all languages but Rust.
    solutions: Vec<Solution>,
    folder: AssignmentFolder,
    template: AssignmentFolder,
    /// The version of each language of the class, by its name.
    versions: BTreeMap<&'static str, Version>,
    /// The first of these solutions, if the programs of this class need it.
    reference: Option<BuiltSolution>,
}

impl<'a> ClassGrader<'a> {
    /// Returns whether grading a submission builds a crate.
    pub fn needs_cargo(grader: &Grader, submission: &Path) -> bool {
        !is_program(submission) && !grader.assignment.skeleton.is_empty()
    }

    /// Checks that a program of each language in the class runs here. Without this check, a missing interpreter would look like a mistake
    /// of its students. `folders` are the assignment and the template, and `server` is the command that calls [`serve`].
    pub fn prepare(
        grader: &'a Grader<'a>,
        folders: Option<(&AssignmentFolder, &AssignmentFolder)>,
        server: Vec<String>,
        submissions: &[PathBuf],
        cases: Cases,
    ) -> Result<Self, String> {
        let mut class = ClassGrader { grader, programs: None, working_tests: WorkingTests::default(), cases };
        let programs: Vec<&PathBuf> = submissions.iter().filter(|submission| is_program(submission)).collect();
        if !programs.is_empty() {
            let (folder, template) =
                folders.ok_or("a program that was built in a student's crate grades only crates; use pessimist")?;
            let prepared = Programs::prepare(grader, folder, template, server, &programs);
            class.programs = Some(prepared.map_err(|why| format!("no submission was graded, because {why}"))?);
        }
        let built: Vec<PathBuf> = submissions.iter().filter(|it| Self::needs_cargo(grader, it)).cloned().collect();
        if !built.is_empty() {
            grader.confinement.fit(RUST, &|| grader.prepare(&built))?;
        }
        Ok(class)
    }

    /// Grades a submission, and returns the evidence for its failed tests too.
    pub fn mark(&self, submission: &Path) -> (Marked, Evidence) {
        if Self::needs_cargo(self.grader, submission) {
            return self.grader.mark_crate(submission, &self.working_tests, &self.cases);
        }
        let name = name_of(submission);
        let Some((programs, language)) = self.programs.as_ref().zip(language_of(submission)) else {
            let notes = vec!["it is a Rust crate, but this assignment is not in Rust".to_owned()];
            return (Marked { name, notes, ..Marked::default() }, Evidence::default());
        };
        self.mark_program(programs, language, submission)
            .unwrap_or_else(|Withheld(why)| (Marked::withheld(&name, &why), Evidence::default()))
    }

    fn mark_program(
        &self,
        programs: &Programs,
        language: Language,
        submission: &Path,
    ) -> Result<(Marked, Evidence), Withheld> {
        let control = Control {
            grader: self.grader,
            has_own_tests: programs.folder.path.is_some(),
            language: language.name(),
            start_sample: &|| programs.start_sample(language),
            start_solution: &|| programs.start_solution(language),
            solution: OnceCell::new(),
            working_tests: &self.working_tests,
            cases: &self.cases,
        };
        let mut marked = Marked { name: name_of(submission), ..Marked::default() };
        (self.grader.say)(format!("starting {}", marked.name));

        let started = control.confirm(|| {
            marked.notes.clear();
            programs.start(submission, &mut marked.notes)
        })?;
        let mut evidence = Evidence::default();
        match started {
            Ok(Some(copy)) => evidence = self.grader.examine(&copy, &control, &mut marked)?,
            Ok(None) => programs.check_rules(language, &marked.notes)?,
            Err(why) => {
                marked.notes.push(why);
                marked.notes.extend(self.version_note(submission)?);
            }
        }

        marked.parts =
            self.grader.understanding(self.reference(submission), &control, submission, &mut marked.notes)?;
        if !programs.has_mistakes() {
            marked.parts.retain(|part| part.name != Caught::PART);
        }
        Ok((marked, evidence))
    }

    /// Withholds the marks of all who have taken a teacher's test that nobody passes, if the assignment's solution fails it too.
    pub fn withhold_after_impossible_test(&self, results: &mut [(Marked, Evidence)]) {
        let Some(test) = self.impossible_test(results) else { return };
        // Students read this reason, so it has nothing of the failure.
        let why = format!("nobody passes {}, and the assignment's own solution fails it too", test.scenario);
        for result in results.iter_mut().filter(|(marked, _)| !marked.outcomes.is_empty()) {
            *result = (Marked::withheld(&result.0.name, &why), Evidence::default());
        }
    }

    fn impossible_test(&self, results: &[(Marked, Evidence)]) -> Option<&'static Test> {
        let programs = self.programs.as_ref().filter(|programs| programs.folder.path.is_some())?;
        let tested: Vec<&[Outcome]> =
            results.iter().map(|(marked, _)| &marked.outcomes[..]).filter(|it| !it.is_empty()).collect();

        let exam = self.grader.assignment.exam;
        let is_passed = |test: usize| tested.iter().any(|outcomes| outcomes.get(test) == Some(&Outcome::Passed));
        let doubted: Vec<usize> = (0..exam.len()).filter(|&test| exam[test].points > 0 && !is_passed(test)).collect();
        if tested.is_empty() || doubted.is_empty() {
            return None;
        }

        (self.grader.say)("trying the tests that nobody passes with the assignment's solution".to_owned());
        let solution = programs.start_solution(programs.solutions.first()?.language).ok()?;
        let fails =
            |test: &usize| self.grader.take(&*solution, *test, solution.patience()).outcome != Outcome::Passed;
        doubted.into_iter().find(fails).map(|test| &exam[test])
    }

    /// Names the version with which a program does not compile or start. Fails if it did at home, with a newer one.
    fn version_note(&self, submission: &Path) -> Result<Option<String>, Withheld> {
        let Some(used) = self.version(submission) else { return Ok(None) };
        match version_at_home(submission) {
            Some(home) if home.is_newer_than(used) => Err(Withheld(format!(
                "it does not compile or start with {used}, but it did at home with {home}; grade it with that version"
            ))),
            _ => Ok(Some(format!("grading used {used}"))),
        }
    }

    /// Returns the version of a submission's language on this machine.
    fn version(&self, submission: &Path) -> Option<&Version> {
        match language_of(submission) {
            Some(language) => self.programs.as_ref()?.versions.get(language.name()),
            None => rust_version(),
        }
    }

    /// Returns what the mark of a submission depends on, besides its files.
    pub fn basis(&self, submission: &Path) -> Basis {
        let forbidden = self
            .programs
            .as_ref()
            .zip(language_of(submission))
            .map(|(programs, it)| programs.folder.rules(it).forbidden);
        Basis::new(self.grader, &forbidden.unwrap_or_default(), self.version(submission).map(Version::to_string))
    }

    /// Returns the case for a submission.
    pub fn case(&self, submission: &Path) -> Result<Case, String> {
        self.grader.case_from(self.reference(submission), self.cases.owner(&name_of(submission)))
    }

    fn reference(&self, submission: &Path) -> &dyn Reference {
        match self.programs.as_ref().and_then(|programs| programs.reference.as_ref()) {
            Some(solution) if !Self::needs_cargo(self.grader, submission) => solution,
            _ => self.grader,
        }
    }
}

impl Programs {
    fn prepare(
        grader: &Grader,
        folder: &AssignmentFolder,
        template: &AssignmentFolder,
        server: Vec<String>,
        submissions: &[&PathBuf],
    ) -> Result<Programs, String> {
        let solutions = folder.languages().into_iter().map(|language| folder.solution(language));
        let solutions: Vec<Solution> = solutions.collect::<Result<_, _>>()?;
        let is_needed = |submission: &&PathBuf| !own_scenarios(grader.assignment, submission).is_empty();
        let reference = solutions.first().filter(|_| grader.has_cases || submissions.iter().any(is_needed));
        let mut used: Vec<Language> = submissions.iter().flat_map(|program| Language::in_folder(program)).collect();
        used.extend(reference.map(|solution| solution.language));
        let server = Server { words: server, patience: grader.patience, exam: folder.exam() };
        let mut tools = Tools::new(grader.confinement.clone());
        if folder.has_scripts() {
            tools.find(Language::Python).map_err(|why| format!("the tests need Python\n{why}"))?;
        }
        // The control needs the first solution only for a failure in a language without one. It then reports a missing interpreter.
        if let Some(first) = solutions.first().filter(|first| !used.contains(&first.language)) {
            _ = tools.find(first.language);
        }

        let mut versions = BTreeMap::new();
        for &language in Language::ALL.iter().filter(|language| used.contains(language)) {
            let name = language.name();
            (grader.say)(format!("preparing {name}"));
            versions.extend(Version::installed(language).map(|version| (name, version)));
            let sources = vec![(language.main_file().to_owned(), template.plain_solution(language)?)];
            let sample = ProgramFiles::from_sources(language, sources);
            let started = tools.find(language).and_then(|()| {
                if language == Language::Python {
                    tools.compile_python_library();
                }
                grader.confinement.fit(name, &|| CleanCopy::start(&tools, &server, sample.clone()).map(drop))
            });
            started.map_err(|why| {
                if is_lack_of_space(&why) {
                    return format!("a program in {name} cannot be written: {MAKE_ROOM}\n{why}");
                }
                format!("not even our own program in {name} runs here\n{why}\nInstall what is missing, or move the submissions that need it away.")
            })?;
        }
        let reference = reference.map(|solution| BuiltSolution::new(&tools, &server, solution)).transpose();
        let reference = reference.map_err(|why| format!("the assignment's solution does not run here\n{why}"))?;
        Ok(Programs {
            tools,
            server,
            solutions,
            folder: folder.clone(),
            template: template.clone(),
            versions,
            reference,
        })
    }

    fn solution_in(&self, language: Language) -> Option<&Solution> {
        self.solutions.iter().find(|solution| solution.language == language)
    }

    /// Starts the solution in a language, or else the first one.
    fn start_solution(&self, language: Language) -> Started<'_> {
        let solution = self.solution_in(language).or(self.solutions.first()).ok_or("there is none")?;
        let sources = solution.sources.iter().cloned().chain(self.folder.answer_file()).collect();
        Ok(Box::new(CleanCopy::start(
            &self.tools,
            &self.server,
            ProgramFiles::from_sources(solution.language, sources),
        )?))
    }

    /// Starts the solution in a language, or else another correct program in that language.
    fn start_sample(&self, language: Language) -> Started<'_> {
        if self.solution_in(language).is_some() {
            return self.start_solution(language);
        }
        let sources = vec![(language.main_file().to_owned(), self.template.plain_solution(language)?)];
        Ok(Box::new(CleanCopy::start(&self.tools, &self.server, ProgramFiles::from_sources(language, sources))?))
    }

    /// Checks that the rules which have refused a submission for these reasons accept the solution.
    fn check_rules(&self, language: Language, reasons: &[String]) -> Result<(), Withheld> {
        let sources = self.solution_in(language).map_or(&[][..], Solution::own);
        if refusals(&self.folder.rules(language), language, sources).is_empty() {
            return Ok(());
        }
        Err(Withheld(format!("{}\nThe assignment's rules refuse its own solution too.", reasons.join("\n"))))
    }

    fn has_mistakes(&self) -> bool {
        self.solutions.first().is_some_and(|solution| !solution.mistakes.is_empty())
    }

    /// Copies the files and starts the program once; returns `None` if they are rejected.
    fn start(&self, submission: &Path, notes: &mut Vec<String>) -> Result<Option<CleanCopy<'_>>, String> {
        let is_proof = self.folder.is_proof();
        let (language, _) = program_sources(submission)?;
        let solution = self.solution_in(language);
        let given: &[SourceText] = match solution {
            Some(solution) if is_proof => &solution.sources,
            None if is_proof => return Err(format!("the protocol of this proof is not in {}", language.name())),
            _ => solution.map_or(&[], Solution::given),
        };
        let mut files = match is_proof {
            true => ProgramFiles::from_sources(language, given.to_vec()),
            false => ProgramFiles::from_copy(submission, given)?,
        };
        let sources: Vec<SourceText> = files.sources.iter().filter(|file| !given.contains(file)).cloned().collect();
        let rules = self.folder.rules(language);
        let refusals = refusals(&rules, language, &sources);
        if !refusals.is_empty() {
            notes.extend(refusals);
            return Ok(None);
        }
        notes.extend(unneeded_code(&rules, language, &sources));
        notes.extend(changed_files(&rules, submission));
        notes.extend(edited_library(submission));
        if is_proof {
            let text = read_text(&submission.join(PROGRAM_CONDITIONS));
            let text =
                text.map_err(|_| format!("expected the conditions in {PROGRAM_CONDITIONS}, found no such file"))?;
            files.sources.push((PROGRAM_CONDITIONS.to_owned(), text));
        }
        CleanCopy::start(&self.tools, &self.server, files).map(Some)
    }
}

/// Returns `None` for a crate.
fn language_of(submission: &Path) -> Option<Language> {
    Language::in_folder(submission).first().copied().filter(|_| is_program(submission))
}
