//! Grades a submission: first the tests of the exam, each in a separate process, then the parts that show understanding: the student's own
//! scenarios, the diagnosis of a case, and the memo.
//!
//! The unchanged starter crate is graded first. If it cannot be built or run, no submission can, and that is not a mistake of the
//! students.

use super::cases::{CaseMarker, Cases};
use super::clean_build::Built;
use super::confinement::Confinement;
use super::confinement::toolchains::Toolchain;
use super::control::{Control, Started, Withheld, WorkingTests};
use super::evidence::Evidence;
use super::gradebook::{Marked, Outcome};
use super::privacy::keep_private;
use super::sandbox::{BUSY, Ended, run};
use pessimist_course::SourceText;
use pessimist_course::assignments::Assignment;
use pessimist_course::exam::examiner::{Case, Caught, own_scenarios};
use pessimist_course::exam::{Part, Task, What, memo};
use pessimist_course::handing_in::CASE;
use pessimist_course::handing_in::data::Data;
use pessimist_course::handing_in::listing::name_from_bytes;
use pessimist_course::lab::failures::ANOTHER_RUN;
use pessimist_course::lab::{FailureKind, Replay};
use pessimist_course::programs::versions::rust_version;
use pessimist_course::skeletons::solution_path;
use pessimist_course::starter_crate::{Source, exam_files, examiner_files};
use pessimist_explore::in_parallel;
use pessimist_trace::files::{create_private_folder, write_with_folders};
use serde::de::DeserializeOwned;
use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::fs;
use std::hash::{BuildHasher, RandomState};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Arc, OnceLock};

pub struct Grader<'a> {
    pub assignment: &'static Assignment,
    /// The secret from which hidden seeds and cases are derived.
    pub secret: String,
    /// The folder with the sources of Pessimist and our solutions: a checkout, or unpacked [`Sources`](pessimist_course::Sources).
    pub checkout: PathBuf,
    /// The folder for builds.
    pub work: PathBuf,
    /// Maximum CPU seconds for a test.
    pub patience: u64,
    /// The teacher's points for memos, by the submission's name.
    pub memos: Option<BTreeMap<String, u32>>,
    /// Whether the students got cases to diagnose.
    pub has_cases: bool,
    /// Whether to create oral exam questions.
    pub is_viva: bool,
    /// Reports progress.
    pub say: &'a (dyn Fn(String) + Sync),
    pub confinement: Arc<Confinement>,
    pub built: BuiltOnce,
}

/// The things that a grading of crates finds or builds when it first needs them.
#[derive(Default)]
pub struct BuiltOnce {
    pub(crate) toolchain: OnceLock<Option<Toolchain>>,
    /// The program that contains our solution.
    examiner: OnceLock<Result<PathBuf, String>>,
}

/// The name of the language of crates.
pub(crate) const RUST: &str = "rust";

/// The name of the unchanged starter crate among the submissions' folders.
const STARTER: &str = ".starter";

/// The reason for a part without points, if our solution's process ended without an answer.
pub(crate) const NO_ANSWER: &str = "it takes too long or needs too much memory";

/// Divisor of the time limit for further tests, if the first test did not end.
const IMPATIENCE: u64 = 10;

/// The result of one test's process.
pub(crate) struct TestResult {
    pub outcome: Outcome,
    note: Option<String>,
    /// The finding of a failed test, without the student's next steps.
    pub without_next: Option<String>,
    pub kind: FailureKind,
    replay: Option<Replay>,
}

impl TestResult {
    /// Returns whether the protocol has run and was judged, whether or not it has passed.
    pub fn has_verdict(&self) -> bool {
        matches!(self.outcome, Outcome::Passed | Outcome::Failed(_)) && self.kind == FailureKind::Ordinary
    }
}

/// A submission that is ready for its tests, in any language.
pub(crate) trait Examinee: Sync {
    /// Returns the maximum CPU seconds for a test.
    fn patience(&self) -> u64;
    /// Does a task in a separate process.
    fn run(&self, task: &Task, patience: u64) -> Result<Ended, String>;
    /// Returns the sources that are tested, without our library.
    fn code(&self) -> Vec<SourceText>;
    /// Returns the other files that the code can read.
    fn data(&self) -> Data;
    fn main_file(&self) -> Option<MainFile>;
    /// Returns the submission without a statement of its main file; `None` if it then does not build.
    fn without(&self, main: &MainFile, lines: &RangeInclusive<usize>) -> Option<Box<dyn Examinee + '_>>;
}

/// The file with a student's protocol.
pub(crate) struct MainFile {
    pub path: &'static str,
    pub text: String,
    /// The lines of each statement that the student can be asked about.
    pub statements: Vec<RangeInclusive<usize>>,
}

impl MainFile {
    /// Returns the text with one statement in place of these lines. All other lines keep their numbers.
    pub fn replacing(&self, lines: &RangeInclusive<usize>, statement: &str) -> String {
        let replace = |(line, number): (&str, usize)| match number {
            _ if number == *lines.start() => {
                format!("{}{statement}\n", &line[..line.len() - line.trim_start().len()])
            }
            _ if lines.contains(&number) => "\n".to_owned(),
            _ => format!("{line}\n"),
        };
        self.text.lines().zip(1..).map(replace).collect()
    }
}

/// The beginning of the outcome of a test whose script has a mistake.
const BROKEN_TEST: &str = "a test of the assignment has an error, which the teacher must correct: ";

/// A program with our solution and the planted mistakes.
pub(crate) trait Reference {
    /// Returns its output for the arguments of [`serve`](pessimist_course::exam::examiner::serve).
    fn ask(&self, question: &[&str]) -> Result<String, String>;

    fn ask_for_case(&self, assignment: &Assignment, index: usize) -> Result<String, String> {
        self.ask(&["case", assignment.name, &index.to_string()])
    }

    /// Returns the case as it was when the assignment had only its first `count` mistakes; `None` if it has no more now.
    fn ask_for_earlier_case(&self, _assignment: &Assignment, _index: usize, _count: usize) -> Option<String> {
        None
    }
}

impl Reference for Grader<'_> {
    fn ask(&self, question: &[&str]) -> Result<String, String> {
        Ok(run(Command::new(self.built_examiner()?).args(question), "", self.patience * BUSY)?.printed)
    }
}

impl Grader<'_> {
    /// Builds and runs the unchanged starter crate, which also downloads and compiles the libraries of all submissions. Builds our solution
    /// if these submissions need it. Without this check, a missing library or linker would look like a mistake of every student.
    pub fn prepare(&self, submissions: &[PathBuf]) -> Result<(), String> {
        (self.say)("preparing the build".to_owned());
        let crates = self.crates_folder();
        let created = create_private_folder(&crates).and_then(|()| keep_private(&crates));
        created.map_err(|error| {
            format!("{} cannot be written: {error}\nChoose another folder with --work DIR.", crates.display())
        })?;

        let folder = self.crate_folder(STARTER);
        let name = self.crate_name(STARTER);
        for (path, text) in exam_files(self.assignment, &name, &Source::Folder(self.checkout.display().to_string())) {
            let path = folder.join(path);
            write_with_folders(&path, &text)
                .map_err(|error| format!("{} cannot be written: {error}", path.display()))?;
        }
        let program = self.compile_libraries(&folder).and_then(|()| self.compile(&folder, &name)).map_err(|why| {
            format!(
                "no submission was graded, because not even the unchanged starter crate can be built here\n{why}\n\
                 The first grading downloads libraries from the package registry, and needs Rust and a linker."
            )
        })?;
        let built = Built { grader: self, crate_name: name, folder, program };
        if let Outcome::Void(why) = self.take(&built, 0, self.patience).outcome {
            let program = built.program.display();
            return Err(format!(
                "no submission was graded, because not even the unchanged starter crate can be tested here\n\
                 {program}: {why}\nChoose a folder where programs may run with --work DIR."
            ));
        }
        let is_needed = |submission: &PathBuf| !own_scenarios(self.assignment, submission).is_empty();
        if self.has_cases || submissions.iter().any(is_needed) {
            self.built_examiner().map_err(|why| format!("no submission was graded\n{why}"))?;
        }
        Ok(())
    }

    pub fn mark(&self, submission: &Path) -> Marked {
        self.mark_crate(submission, &WorkingTests::default(), &Cases::default()).0
    }

    pub(crate) fn mark_crate(
        &self,
        submission: &Path,
        working_tests: &WorkingTests,
        cases: &Cases,
    ) -> (Marked, Evidence) {
        let name = name_of(submission);
        let control_name = format!(".control-{name}");
        let start = || -> Started<'_> { Ok(Box::new(self.build_solution(&control_name)?)) };
        let control = Control {
            grader: self,
            has_own_tests: false,
            language: RUST,
            start_sample: &start,
            start_solution: &start,
            solution: OnceCell::new(),
            working_tests,
            cases,
        };

        let marked = self.build_and_examine(submission, &control);
        self.delete_program(&name);
        self.delete_program(&control_name);
        marked.unwrap_or_else(|Withheld(why)| (Marked::withheld(&name, &why), Evidence::default()))
    }

    fn build_and_examine(&self, submission: &Path, control: &Control) -> Result<(Marked, Evidence), Withheld> {
        let mut marked = Marked { name: name_of(submission), ..Marked::default() };
        let built = control.confirm(|| {
            marked.notes.clear();
            self.build(submission, &mut marked.notes)
        })?;
        let mut evidence = Evidence::default();
        match built {
            Ok(Some(built)) => evidence = self.examine(&built, control, &mut marked)?,
            Ok(None) => {}
            Err(why) => {
                marked.notes.push(why);
                marked.notes.extend(rust_version().map(|version| format!("grading used {version}")));
            }
        }

        marked.parts = self.understanding(self, control, submission, &mut marked.notes)?;
        Ok((marked, evidence))
    }

    /// Adds the outcomes of the tests to a grade, and the questions for an oral exam. Returns the evidence for the failed tests.
    pub(crate) fn examine(
        &self,
        built: &dyn Examinee,
        control: &Control,
        marked: &mut Marked,
    ) -> Result<Evidence, Withheld> {
        (self.say)(format!("grading {}", marked.name));
        let replays = self.take_all(built, control, marked)?;
        // The questions change the code of a crate, so it is read before them.
        let evidence = Evidence::new(built, replays);

        if self.is_viva {
            (self.say)(format!("preparing questions for {}", marked.name));
            marked.questions = self.questions(built, marked);
        }
        Ok(evidence)
    }

    /// Runs all tests: first one alone, then the others in parallel. Returns the replays of those that fail.
    fn take_all(
        &self,
        built: &dyn Examinee,
        control: &Control,
        marked: &mut Marked,
    ) -> Result<BTreeMap<usize, Replay>, Withheld> {
        let full = built.patience();
        let first = control.confirm_test(built, 0, full, self.take(built, 0, full))?;
        if first.kind == FailureKind::Unrepeatable {
            // The grade would differ each time.
            marked.outcomes = vec![Outcome::Void(format!("not run: {ANOTHER_RUN}")); self.assignment.exam.len()];
            marked.outcomes[0] = first.outcome;
            return Ok(first.replay.into_iter().map(|replay| (0, replay)).collect());
        }

        let patience = if first.outcome.is_endless() { full.div_ceil(IMPATIENCE) } else { full };
        let others =
            in_parallel(None, self.assignment.exam.len() - 1, &|other| self.take(built, other + 1, patience));
        let mut results = vec![first];
        for (result, test) in others.into_iter().zip(1..) {
            results.push(control.confirm_test(built, test, patience, result)?);
        }

        let mut replays = BTreeMap::new();
        for (test, TestResult { outcome, note, replay, .. }) in results.into_iter().enumerate() {
            let note = note.filter(|note| !marked.notes.contains(note));
            marked.outcomes.push(outcome);
            marked.notes.extend(note);
            replays.extend(replay.map(|replay| (test, replay)));
        }
        Ok(replays)
    }

    /// Runs one test in a separate process.
    pub(crate) fn take(&self, built: &dyn Examinee, test: usize, patience: u64) -> TestResult {
        let task = self.task(What::Test(test), self.draw(&format!("seeds of {test}")));
        let ended = match built.run(&task, patience) {
            Ok(ended) => ended,
            Err(why) => {
                return TestResult {
                    outcome: Outcome::Void(why),
                    note: None,
                    without_next: None,
                    kind: FailureKind::Ordinary,
                    replay: None,
                };
            }
        };
        let is_other = |line: &str| !line.trim().is_empty() && !line.starts_with(&task.word);
        let note = ended.printed.lines().any(is_other).then(|| "it prints text, which is ignored".to_owned());
        let result = task.result(&ended.printed).unwrap_or_default();
        let note = result["note"].as_str().map(str::to_owned).or(note);
        let outcome = match (result["passed"].as_bool(), result["found"].as_str()) {
            (Some(true), _) => Outcome::Passed,
            (Some(false), Some(found)) => Outcome::Failed(found.to_owned()),
            _ if result["script_error"].is_string() => {
                Outcome::Void(format!("{BROKEN_TEST}{}", result["script_error"].as_str().unwrap_or_default()))
            }
            _ if ended.is_endless => Outcome::Endless(patience),
            _ => Outcome::Void("its process ended before the test was complete".to_owned()),
        };
        let without_next = result["without_next"].as_str().map(str::to_owned);
        let kind = serde_json::from_value(result["kind"].clone()).unwrap_or_default();
        let replay = task.replay(&ended.printed).filter(|_| outcome != Outcome::Passed);
        TestResult { outcome, note, without_next, kind, replay }
    }

    /// Returns a task with a random secret word.
    pub(crate) fn task(&self, what: What, first_seed: u64) -> Task {
        let word = format!("{:016x}", RandomState::new().hash_one("word"));
        Task { word, assignment: self.assignment, what, first_seed }
    }

    /// Grades the parts other than the tests, which show understanding.
    pub(crate) fn understanding(
        &self,
        reference: &dyn Reference,
        control: &Control,
        submission: &Path,
        notes: &mut Vec<String>,
    ) -> Result<Vec<Part>, Withheld> {
        let name = name_of(submission);
        let mut parts = vec![self.own_scenarios(reference, control, submission, notes)?];
        if self.has_cases {
            parts.push(self.answered_case(reference, control, submission)?);
        }
        let text = fs::read_to_string(submission.join(memo::FILE)).ok();
        parts.extend(memo::marked(text.as_deref(), self.memos.as_ref().map(|memos| memos.get(&name).copied())));
        Ok(parts)
    }

    fn answered_case(
        &self,
        reference: &dyn Reference,
        control: &Control,
        submission: &Path,
    ) -> Result<Part, Withheld> {
        let Ok(page) = fs::read_to_string(submission.join(CASE)) else {
            return Ok(Part { said: "missing".to_owned(), ..Case::part() });
        };
        let name = name_of(submission);
        let marker = CaseMarker { grader: self, reference, cases: control.cases, language: control.language };
        Ok(control.confirm(|| marker.mark(&name, &page))?.unwrap_or_else(|why| Part { said: why, ..Case::part() }))
    }

    fn own_scenarios(
        &self,
        reference: &dyn Reference,
        control: &Control,
        submission: &Path,
        notes: &mut Vec<String>,
    ) -> Result<Part, Withheld> {
        if own_scenarios(self.assignment, submission).is_empty() {
            return Ok(Caught::default().marked());
        }
        let folder = submission.display().to_string();
        let caught = || read_answer::<Caught>(reference.ask(&["scenarios", self.assignment.name, &folder]));
        Ok(match control.confirm(caught)? {
            Ok(caught) => {
                notes.extend(caught.notes.clone());
                caught.marked()
            }
            Err(why) => Part { said: why, ..Caught::default().marked() },
        })
    }

    /// Returns the case for the submission with this name.
    pub fn case(&self, name: &str) -> Result<Case, String> {
        self.case_from(self, name)
    }

    pub(crate) fn case_from(&self, reference: &dyn Reference, name: &str) -> Result<Case, String> {
        let case: Option<Case> = read_answer(reference.ask_for_case(self.assignment, self.case_index(name)))?;
        case.ok_or_else(|| "no mistake of this assignment has a run with a fixed schedule".to_owned())
    }

    pub(crate) fn case_index(&self, name: &str) -> usize {
        (self.draw(&format!("case of {name}")) % 1000) as usize
    }

    /// Returns the program that contains our solution, which is built on first use.
    fn built_examiner(&self) -> Result<PathBuf, String> {
        let program = self.built.examiner.get_or_init(|| {
            if !self.checkout.join(solution_path(self.assignment.name)).is_file() {
                return Err(
                    "a program that was built in a student's crate does not have it; use pessimist".to_owned()
                );
            }
            (self.say)("building our own solution".to_owned());
            let folder = self.crate_folder(".examiner");
            let name = self.crate_name(".examiner");
            let files = examiner_files(self.assignment, &name, &self.checkout);
            let written = files.iter().try_for_each(|(path, text)| write_with_folders(&folder.join(path), text));
            written.map_err(|error| format!("it cannot be written: {error}"))?;
            self.compile_ours(&folder, &name)
        });
        program.clone().map_err(|why| format!("our own solution: {why}"))
    }

    /// Derives a number that can be predicted only with the secret.
    pub(crate) fn draw(&self, what: &str) -> u64 {
        let hash = blake3::hash(format!("{}\0{}\0{what}", self.secret, self.assignment.name).as_bytes());
        u64::from_le_bytes(hash.as_bytes()[..8].try_into().unwrap_or_default()) >> 24
    }
}

/// Reads the output of the program that contains our solution.
pub(crate) fn read_answer<T: DeserializeOwned>(printed: Result<String, String>) -> Result<T, String> {
    serde_json::from_str(printed?.trim()).map_err(|_| NO_ANSWER.to_owned())
}

/// Returns the name of a submission: its folder's name.
pub fn name_of(submission: &Path) -> String {
    submission.file_name().map_or_else(|| "submission".to_owned(), |name| name_from_bytes(name.as_encoded_bytes()))
}
