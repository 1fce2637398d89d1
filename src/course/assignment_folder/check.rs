//! Checks an assignment before it is handed out: the solution passes, the skeleton fails, a test catches each planted mistake, and each
//! sample gets its points. The correct programs must also pass [further seeds](super::luck).

use super::luck::Luck;
use super::mutants::{Fate, Mutant};
use super::samples::Sample;
use super::solution::{ANSWER, Solution, write_program};
use super::{AssignmentFolder, HANDOUT};
use crate::SourceText;
use crate::assignments::{How, Test};
use crate::exam::take;
use crate::lab::proofs::{PROGRAM_CONDITIONS, first_conditions};
use crate::lab::{Command, FailureKind, Finding, Lab, facts};
use crate::programs::public_tests::fact_kinds;
use crate::programs::rules::refusals;
use crate::programs::script_tests::script_tests;
use crate::skeletons::is_marker;
use crate::skeletons::test_list::{HIDDEN, Method, PUBLIC, TEST_LIST};
use pessimist_check::Claim;
use pessimist_program::{Program, abandon};
use pessimist_scenario::Expectation;
use pessimist_trace::files::PrivateFolder;
use std::path::Path;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

/// A quick check divides the seeds of each test by this.
pub const QUICK: u64 = 20;

/// Divisors of the seeds with which a mistake is looked for. Most mistakes show with the first seeds of some test.
const ROUNDS: [u64; 3] = [100, 10, 1];

/// Maximum time for one test of a mutant. It is below the lab's own limit, which would end the whole check.
const MUTANT_PATIENCE: Duration = Duration::from_secs(120);

const SOLUTION: &str = "the solution";

/// The check of an assignment in one language.
pub struct Checker<'a> {
    /// The assignment.
    pub folder: &'a AssignmentFolder,
    /// Its solution in that language.
    pub solution: &'a Solution,
    /// Whether to use a share of the seeds, and to search only for mistakes that nothing else catches.
    pub is_quick: bool,
    /// The form of the commands in a finding.
    pub command: Command,
}

/// A test that has failed.
#[derive(Clone, Debug)]
pub struct Failed {
    /// The test.
    pub test: &'static Test,
    /// The failure.
    pub finding: Box<Finding>,
    /// Whether the program has ended with an error, and not with a broken promise.
    pub is_error: bool,
    is_script_error: bool,
}

/// The results of a program in all tests.
#[derive(Clone, Debug, Default)]
pub struct Tried {
    /// The tests that it fails.
    pub failures: Vec<Failed>,
    /// Notes about searches that it passes only within their limits.
    pub notes: Vec<String>,
}

/// A program that has started.
struct Started {
    lab: Lab,
    program: Program,
    _folder: PrivateFolder,
}

impl Failed {
    /// Fails if the test itself has an error, which must not count as finding a mistake.
    fn refuse_script_error(&self) -> Result<(), String> {
        if self.is_script_error { Err(self.finding.to_string().trim_end().to_owned()) } else { Ok(()) }
    }

    /// Returns whether students have this test.
    pub fn is_public(&self) -> bool {
        !self.test.scenario.starts_with(HIDDEN)
    }
}

impl Checker<'_> {
    /// Returns the tests that this check runs with the solution and the skeleton.
    pub fn tests(&self) -> Vec<&'static Test> {
        let is_slow = |test: &Test| test.how == How::Explore && !self.folder.is_proof();
        self.folder.assignment.exam.iter().filter(|test| !self.is_quick || !is_slow(test)).collect()
    }

    /// Returns the tests that the solution fails; only the first has a story. Fails if it does not start, or if grading would refuse it.
    pub fn try_solution(&self) -> Result<Tried, String> {
        if let Some(refusal) = self.first_refusal(&self.solution.sources) {
            return Err(refusal);
        }
        self.failures(SOLUTION, &self.solution.sources, self.answer()?, true)
    }

    /// Returns the tests that the skeleton fails.
    pub fn try_skeleton(&self) -> Result<Vec<Failed>, String> {
        self.failures("the skeleton", &self.solution.starter(), first_conditions(self.folder.assignment), false)
            .map(|tried| tried.failures)
    }

    /// Returns the first reason why grading would not run a sample.
    pub fn refusal(&self, sample: &Sample) -> Option<String> {
        self.first_refusal(&sample.sources)
    }

    fn first_refusal(&self, sources: &[SourceText]) -> Option<String> {
        let language = self.solution.language;
        refusals(&self.folder.rules(language), language, sources).into_iter().next()
    }

    /// Returns the tests that a sample fails. A quick check of a shortcut ends as soon as it has lost enough points.
    pub fn try_sample(&self, sample: &Sample) -> Result<Vec<Failed>, String> {
        let subject = format!("the sample \"it {}\"", sample.description);
        let Some(ceiling) = sample.ceiling.filter(|_| self.is_quick) else {
            return Ok(self.failures(&subject, &sample.sources, self.answer()?, false)?.failures);
        };
        let started = self.start(&subject, &sample.sources, self.answer()?, false)?;
        let mut points = self.folder.assignment.points();
        let mut failures: Vec<Failed> = Vec::new();
        for (test, divisor) in rounds(self.folder.assignment.exam.iter().collect()) {
            if points > ceiling
                && failures.iter().all(|failed| failed.test.name != test.name)
                && let Err(failed) = started.take(test, divisor)
            {
                failed.refuse_script_error()?;
                points -= test.points;
                failures.push(failed);
            }
        }
        Ok(failures)
    }

    /// Tests the solution, or else a correct sample, with further seeds.
    pub fn measure_luck(&self, sample: Option<&Sample>) -> Result<Luck, String> {
        let (subject, sources) = match sample {
            Some(sample) => (format!("the sample \"it {}\"", sample.description), &sample.sources),
            None => (SOLUTION.to_owned(), &self.solution.sources),
        };

        let mut luck = Luck::default();
        let started = self.start(&subject, sources, self.answer()?, false)?;
        for test in self.folder.assignment.exam {
            luck.add(test, &|share, first_seed| started.take_from(test, share, first_seed));
        }

        luck.failures.iter().try_for_each(Failed::refuse_script_error)?;
        Ok(luck)
    }

    /// Returns each predicted scenario, with the lines that are right for the solution.
    pub fn predictions(&self) -> Result<Vec<(&str, String)>, String> {
        let rows: Vec<_> = self.folder.list.rows.iter().filter(|row| row.method == Method::Predict).collect();
        let mut predictions = Vec::new();
        for row in rows {
            let started = self.start(SOLUTION, &self.solution.sources, None, false)?;
            let ran = started.lab.run(&row.scenario, None).map_err(|finding| finding.to_string())?;
            predictions.push((row.scenario.as_str(), facts(&ran, &fact_kinds(row)?).text()));
        }
        Ok(predictions)
    }

    /// Returns the files and promises that are probably not what the teacher wants, although all tests may pass.
    pub fn notes(&self, template: Option<&AssignmentFolder>) -> Result<Vec<String>, String> {
        let AssignmentFolder { assignment, list, files, .. } = self.folder;
        let Started { lab, .. } = &self.start(SOLUTION, &self.solution.sources, self.answer()?, false)?;
        let mut notes = self.folder.secret_names(self.solution);
        notes.extend(self.folder.unused_rules(self.solution));
        for (path, text) in self.solution.given() {
            if text.lines().any(|line| is_marker(Path::new(path), line)) {
                notes.push(format!("students get all of {path}, because it has no marker <solution>"));
            }
        }
        if let Some(template) = template.filter(|template| template.assignment.title == assignment.title)
            && assignment.exam.iter().any(|test| !template.files.contains_key(test.scenario))
        {
            notes.push(format!("{HANDOUT} still has the title of the first example; describe your own task in it"));
        }
        for file in files.keys().filter(|file| file.ends_with(".ron")) {
            let is_tested = list.rows.iter().any(|row| row.scenario_file() == *file && row.is_graded());
            let prepared = || lab.load(file, None).and_then(|scenario| Ok((lab.prepare(&scenario)?, scenario)));
            if is_tested {
                let Ok((runner, scenario)) = prepared() else { continue };
                let is_condition = |expected: &&Expectation| matches!(expected.claim, Claim::Always(_));
                let conditions: Vec<&Expectation> = scenario.expect.iter().filter(is_condition).collect();
                let judged = (!conditions.is_empty()).then(|| runner.judge(scenario.plan.seed).ok()).flatten();
                notes.extend(conditions.iter().filter_map(|expected| {
                    let run = judged.as_ref()?;
                    let why = run.judge.doubts(&expected.claim, run.end).into_iter().next()?;
                    Some(format!("in {file}, {} may test nothing: {why}", expected.text))
                }));
            } else if file.contains(char::is_whitespace) {
                notes.push(format!("{file} is left out, because its name has a space; rename it or delete it"));
            } else if file.starts_with(HIDDEN) {
                notes.push(format!("no line of {TEST_LIST} names {file}, so it is never used"));
            } else if file.starts_with(PUBLIC) && prepared().is_err() {
                notes.push(format!("students get {file}, which cannot be run with your solution"));
            }
        }
        for test in script_tests(files, |file| files.contains_key(file)) {
            if !test.name.file.starts_with(PUBLIC) && !test.name.file.starts_with(HIDDEN) {
                continue;
            }
            if let Some(why) = &test.obstacle {
                notes.push(format!("{} cannot be run: {}", test.path(), why.replace('\n', ". ")));
            } else if !test.is_in(&list.rows) {
                notes.push(format!("no line of {TEST_LIST} names {}, so it is not graded", test.path()));
            }
        }
        Ok(notes)
    }

    /// Returns a sentence for each copy of the solution that students would get.
    pub fn solution_copies(&self) -> Vec<String> {
        self.folder.solution_copies(self.solution)
    }

    /// Returns the descriptions of the planted mistakes.
    pub fn mistakes(&self) -> impl Iterator<Item = &str> {
        self.solution.mistakes.iter().map(|mistake| mistake.description.as_str())
    }

    /// Returns a test that catches the mistake with this index: a public one if there is one, unless the check is quick.
    pub fn try_mistake(&self, index: usize) -> Result<Option<Failed>, String> {
        let mistake = &self.solution.mistakes[index];
        let subject = format!("the mistake \"it {}\"", mistake.description);
        let started = self.start(&subject, &mistake.sources, self.answer()?, false)?;
        let exam = self.folder.assignment.exam.iter();
        let groups: [Vec<&Test>; 2] = match self.is_quick {
            true => [exam.collect(), Vec::new()],
            false => exam.partition(|test| !test.scenario.starts_with(HIDDEN)).into(),
        };
        let failed =
            groups.into_iter().flat_map(rounds).find_map(|(test, divisor)| started.take(test, divisor).err());
        failed.iter().try_for_each(Failed::refuse_script_error)?;
        match failed {
            Some(failed) if failed.is_error => {
                Err(format!("expected a broken property, found an error\n{}", failed.finding.details.join("\n")))
            }
            failed => Ok(failed),
        }
    }

    /// Tests a mutant until a test fails. Fails if a script has an error.
    pub fn try_mutant(&self, mutant: &Mutant) -> Result<Fate, String> {
        let subject = format!("a mutant of {}:{}", mutant.file, mutant.line);
        let Ok(started) = self.start(&subject, &mutant.sources(self.solution), self.answer()?, false) else {
            return Ok(Fate::Killed);
        };

        let trials = match self.is_quick {
            true => self.tests().into_iter().map(|test| (test, QUICK)).collect(),
            false => rounds(self.tests()),
        };
        for (test, divisor) in trials {
            match started.take_within(test, divisor, MUTANT_PATIENCE) {
                None => return Ok(Fate::TooSlow),
                Some(Err(failed)) => return failed.refuse_script_error().map(|()| Fate::Killed),
                Some(Ok(_)) => {}
            }
        }
        Ok(Fate::Survived)
    }

    fn failures(
        &self,
        subject: &str,
        sources: &[SourceText],
        conditions: Option<String>,
        is_explained: bool,
    ) -> Result<Tried, String> {
        let Tried { mut failures, mut notes } = Tried::default();
        let mut running = None;
        for test in self.tests() {
            let start = || self.start(subject, sources, conditions.clone(), is_explained && failures.is_empty());
            let started = running.take().map_or_else(start, Ok)?;
            let failed =
                started.take(test, if self.is_quick { QUICK } else { 1 }).map(|note| notes.extend(note)).err();
            failed.iter().try_for_each(Failed::refuse_script_error)?;
            // A program that has hung too often is not asked again.
            let is_spent = failed.as_ref().is_some_and(|it| is_explained || it.is_error);
            running = (!is_spent).then_some(started);
            failures.extend(failed);
        }
        Ok(Tried { failures, notes })
    }

    /// Returns the teacher's conditions, if the assignment is about a proof.
    fn answer(&self) -> Result<Option<String>, String> {
        let missing = || format!("expected your conditions in {}, found no such file", self.folder.shown(ANSWER));
        self.folder.is_proof().then(|| self.folder.files.get(ANSWER).cloned().ok_or_else(missing)).transpose()
    }

    /// Starts a program. `subject` names it if a test exceeds the limit of time or memory, which ends the whole check.
    fn start(
        &self,
        subject: &str,
        sources: &[SourceText],
        conditions: Option<String>,
        is_explained: bool,
    ) -> Result<Started, String> {
        let conditions = conditions.map(|text| (PROGRAM_CONDITIONS.to_owned(), text));
        let folder = write_program(self.solution.language, &[sources, conditions.as_slice()].concat())?;
        let within = format!("{}{}", folder.path().display(), std::path::MAIN_SEPARATOR);
        let program = Program::open(folder.path()).map_err(|error| error.to_string().replace(&within, ""))?;
        // The run of a story is saved in the teacher's folder, where the commands of a finding look for it.
        let place = self.folder.path.as_deref().filter(|_| !self.folder.is_proof() && is_explained);
        let place: &Path = place.unwrap_or(folder.path());
        let lab = Lab::for_program(&program, place, self.command.clone()).with_scenarios_of(self.folder.assignment);
        let lab = lab.with_subject(subject);
        let lab = if is_explained { lab } else { lab.without_shrinking() };
        Ok(Started { lab, program, _folder: folder })
    }
}

/// Returns the tests with growing shares of their seeds. Searches are in the last round, because they take longest.
fn rounds(tests: Vec<&'static Test>) -> Vec<(&'static Test, u64)> {
    let all = ROUNDS.into_iter().flat_map(|divisor| tests.iter().map(move |test| (*test, divisor)));
    let once_each = all.filter(|(test, divisor)| match test.how {
        How::Run => *divisor == ROUNDS[0],
        How::Explore => *divisor == 1,
        How::Sweep(_) => true,
    });
    once_each.collect()
}

impl Started {
    /// Like [`Self::take`]. If the time runs out, stops the program for good and returns `None`.
    fn take_within(
        &self,
        test: &'static Test,
        divisor: u64,
        time: Duration,
    ) -> Option<Result<Option<String>, Failed>> {
        std::thread::scope(|scope| {
            let (sender, receiver) = mpsc::channel();
            scope.spawn(move || _ = sender.send(self.take(test, divisor)));

            let result = receiver.recv_timeout(time);
            if matches!(result, Err(RecvTimeoutError::Timeout)) {
                abandon(&self.program);
            }
            result.ok()
        })
    }

    /// Runs a test with a share of its seeds. Returns its note, if it passes.
    fn take(&self, test: &'static Test, divisor: u64) -> Result<Option<String>, Failed> {
        let how = if let How::Sweep(seeds) = test.how { How::Sweep(seeds.div_ceil(divisor)) } else { test.how };
        self.take_from(test, how, 0)
    }

    /// Runs a test in another way, and with the seeds from `first_seed` on.
    fn take_from(&self, test: &'static Test, how: How, first_seed: u64) -> Result<Option<String>, Failed> {
        let taken = take(&self.lab, &Test { how, ..*test }, first_seed);
        taken.map_err(|finding| Failed {
            test,
            is_error: finding.kind == FailureKind::ProgramError,
            is_script_error: finding.kind == FailureKind::ScriptError,
            finding,
        })
    }
}
