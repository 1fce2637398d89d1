//! `assignment check`: tests the solution, the skeleton, the mistakes, the samples and mutants, and prints each result when it is found.

use crate::assignment_choice::{language_of, language_option, template};
use crate::commands::test::command;
use crate::error::{CliError, Exit};
use crate::invocation::Invocation;
use crate::output::{CommandPrinter, print};
use crate::progress::Progress;
use clap::Args;
use pessimist_course::{AssignmentFolder, Checker, Failed, Fate, Luck, QUICK, Sample, Tried};
use pessimist_program::Language;
use pessimist_trace::{count_of, grouped, hung, shown};
use std::path::{Path, PathBuf};

/// With fewer mistakes, students cannot get all points for their own scenarios.
const ENOUGH_MISTAKES: usize = 5;

const OK: &str = "ok      ";
const FAILED: &str = "FAILED  ";
const PASSES: &str = "PASSES  ";
pub const NOTE: &str = "note    ";
const MORE: &str = "        ";

const READ_SURVIVORS: &str = "\
A survivor can be harmless. If it breaks what your handout demands, copy its
change into python/mistakes.txt, below a line `it ...`. Then add a test that
catches it, and check without --mutants, which tries the planted mistakes.";

const BAD_LUCK: &str = "\
Each grading has other seeds, so a student with this program can lose these points by chance. \
If the program is correct, demand only what your handout promises: give a deadline more time, \
or write a guard against empty runs as Sometimes(..). A guard lets single seeds get stuck, \
so keep an Eventually with a deadline beside it.";

#[derive(Args, Debug)]
pub struct Check {
    /// The assignment's folder
    #[arg(value_name = "DIR", default_value = ".")]
    folder: PathBuf,
    /// Check only this language [default: all that it has]
    #[arg(long, value_name = "LANGUAGE", ignore_case = true, value_parser = language_option())]
    language: Option<Language>,
    /// Use a twentieth of the seeds, and search only for mistakes that nothing else catches
    #[arg(long)]
    quick: bool,
    /// Test N small mechanical changes of the solution in Python instead, and show those that pass all tests
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    mutants: Option<u32>,
}

pub fn check(invocation: &Invocation, options: &Check) -> Result<Exit, CliError> {
    let (path, is_quick) = (options.folder.as_path(), options.quick);
    let folder = AssignmentFolder::from_path(path).map_err(CliError::wrong)?;
    if let Some(most) = options.mutants {
        return check_mutants(&folder, options, most as usize);
    }

    let languages = match options.language {
        Some(language) => vec![language_of(&folder, Some(language))?],
        None => folder.languages(),
    };
    let solutions = languages.iter().map(|language| folder.solution(*language).map_err(CliError::wrong));
    let solutions: Vec<_> = solutions.collect::<Result<_, _>>()?;
    let template = invocation.sources.map(template).transpose()?;
    crate::termination::watch();
    let assignment = folder.assignment;
    let public = assignment.exam.iter().filter(|test| test.scenario.starts_with("scenarios/"));
    let public: u32 = public.map(|test| test.points).sum();
    let tests = count_of(assignment.exam.len(), "test");
    print(&format!(
        "{}\n{tests}: {public} points public, {} hidden",
        shown(assignment.title),
        assignment.points() - public
    ))?;
    let mut problems = 0;
    for solution in &solutions {
        let samples = folder.samples(solution).map_err(CliError::wrong)?;
        print(&format!("\n{}", solution.language.name().to_uppercase()))?;
        let program = path.join(solution.language.name());
        let command = command(path, Some(&program.to_string_lossy()));
        let checker = Checker { folder: &folder, solution, is_quick, command };
        let bar = Progress::counting((checker.mistakes().count() + samples.len()) as u64 + 2, "programs");
        let mut report = Report { checker, bar, problems: 0, swept: Vec::new() };
        for copy in report.checker.solution_copies() {
            report.fail(&copy, "move it out of the assignment's folder")?;
        }
        if report.solution()? {
            report.luck("the solution", None)?;
            report.predictions()?;
            report.skeleton()?;
            report.mistakes()?;
            samples.iter().try_for_each(|sample| report.sample(sample))?;
            report.luck_in_all()?;
            for note in report.checker.notes(template.as_ref()).map_err(CliError::wrong)? {
                report.say(NOTE, &note, "")?;
            }
        }
        report.bar.clear();
        problems += report.problems;
    }
    if problems > 0 {
        print(&format!("\n{} to fix", count_of(problems, "problem")))?;
        return Ok(Exit::Broken);
    }
    let printer = CommandPrinter::default();
    // A plain name could be that of an assignment of ours.
    let named = if path.components().count() == 1 && path != Path::new(".") {
        Path::new(".").join(path)
    } else {
        path.to_owned()
    };
    let named = named.to_string_lossy();
    print(&match is_quick {
        true => format!(
            "\nNo problem with a {QUICK}th of the seeds.\nNEXT  {}",
            printer.command(&["assignment", "check", &named])
        ),
        false => format!(
            "\nThe assignment can be handed out.\nNEXT  {}",
            printer.command(&["new", "lab", "--assignment", &named, "--language", languages[0].name()])
        ),
    })?;
    Ok(Exit::Met)
}

/// Tests a sample of mutants. A survivor does not change the exit status, because only a reader can tell whether it is wrong.
fn check_mutants(folder: &AssignmentFolder, options: &Check, most: usize) -> Result<Exit, CliError> {
    let is_python = options.language.is_none_or(|language| language == Language::Python);
    if !is_python || !folder.languages().contains(&Language::Python) {
        return Err(CliError::wrong(
            "--mutants changes only a solution in Python, in python/main.py\n\
             For another language, plant mistakes in its mistakes.txt.",
        ));
    }

    let solution = folder.solution(Language::Python).map_err(CliError::wrong)?;
    let program = options.folder.join(Language::Python.name());
    let command = command(&options.folder, Some(&program.to_string_lossy()));
    let checker = Checker { folder, solution: &solution, is_quick: options.quick, command };
    let mut report = Report { checker, bar: Progress::counting(1, "programs"), problems: 0, swept: Vec::new() };

    crate::termination::watch();
    print(&format!("{}\n", shown(folder.assignment.title)))?;
    if report.solution()? {
        report.mutants(&program, most)?;
    }
    report.bar.clear();
    Ok(if report.problems > 0 { Exit::Broken } else { Exit::Met })
}

/// Prints the results of a check as they are found.
struct Report<'a> {
    checker: Checker<'a>,
    bar: Progress,
    problems: usize,
    /// The results of the correct programs with further seeds.
    swept: Vec<Luck>,
}

impl Report<'_> {
    /// Returns whether the solution passes. If not, every mistake would seem to be caught.
    fn solution(&mut self) -> Result<bool, CliError> {
        let Tried { failures, notes, .. } = match self.work("the solution", |checker| checker.try_solution()) {
            Ok(tried) => tried,
            Err(why) => return self.fail("the solution cannot be tested", &why).map(|()| false),
        };
        let tests = self.checker.tests().len();
        if let Some(first) = failures.first() {
            let names: String = failures.iter().map(|failed| format!("{}\n", test_name(failed))).collect();
            self.fail(&format!("the solution fails {} of {}", failures.len(), count_of(tests, "test")), &names)?;
            return print(&format!("\n{}", first.finding.to_string().trim_end())).map(|()| false);
        }
        self.say(OK, &format!("the solution passes {}", count_of(tests, "test")), &notes.join("\n"))?;
        Ok(true)
    }

    fn predictions(&mut self) -> Result<(), CliError> {
        match self.checker.predictions() {
            Ok(predictions) => {
                let predictions: Vec<_> =
                    predictions.into_iter().map(|(file, text)| (file.to_owned(), text)).collect();
                for (file, text) in predictions {
                    match text.is_empty() {
                        true => self.fail(&format!("{file} has no facts of the kinds that students predict"), "")?,
                        false => self.say(OK, &format!("the right prediction of {file} is:"), &text)?,
                    }
                }
            }
            Err(why) => self.fail("the solution fails the scenario of a prediction", &why)?,
        }
        Ok(())
    }

    fn skeleton(&mut self) -> Result<(), CliError> {
        let failures = match self.work("the skeleton", |checker| checker.try_skeleton()) {
            Ok(failures) => failures,
            Err(why) => {
                return self
                    .fail("the skeleton does not start; its lines are those that  pessimist new  writes", &why);
            }
        };
        let tests = self.checker.tests();
        let passed = tests.iter().filter(|test| failures.iter().all(|failed| failed.test.name != test.name));
        let points: u32 = passed.clone().map(|test| test.points).sum();
        let mut details: String =
            passed.map(|test| format!("it passes {}: {}\n", test.scenario, test.name)).collect();
        if let Some(failed) = failures.iter().find(|failed| failed.is_error) {
            details += &format!("in {} it ends with an error, so students see no story\n", failed.test.scenario);
        }
        if !failures.iter().any(Failed::is_public) {
            return self.fail("the skeleton passes all public tests; cut more, or test more", &details);
        }
        let fails = format!("the skeleton fails {} of {}", failures.len(), count_of(tests.len(), "test"));
        self.say(OK, &format!("{fails}, and gets {}", count_of(points as usize, "point")), &details)
    }

    fn mistakes(&mut self) -> Result<(), CliError> {
        let descriptions: Vec<String> = self.checker.mistakes().map(|words| format!("it {words}")).collect();
        for (index, mistake) in descriptions.iter().enumerate() {
            match self.work(mistake, |checker| checker.try_mistake(index)) {
                Ok(Some(failed)) => {
                    let only = if failed.is_public() || self.checker.is_quick { "" } else { "only " };
                    self.say(OK, mistake, &format!("caught {only}by {}", test_name(&failed)))?
                }
                Ok(None) => self.fail(mistake, "no test catches it; add a scenario with the faults that it needs")?,
                Err(why) => self.fail(mistake, &why)?,
            }
        }
        match descriptions.len() {
            0 => self.say(NOTE, "without planted mistakes, students get no points for their own scenarios", ""),
            1..ENOUGH_MISTAKES => {
                let note = format!(
                    "students need {ENOUGH_MISTAKES} planted mistakes to get all points for their own scenarios"
                );
                self.say(NOTE, &note, "")
            }
            _ => Ok(()),
        }
    }

    fn sample(&mut self, sample: &Sample) -> Result<(), CliError> {
        let name = format!("sample: it {}", sample.description);
        if let Some(refusal) = self.checker.refusal(sample) {
            self.bar.advance(1);
            return if sample.ceiling.is_some() { self.say(OK, &name, &refusal) } else { self.fail(&name, &refusal) };
        }
        let failures = match self.work(&name, |checker| checker.try_sample(sample)) {
            Ok(failures) => failures,
            Err(why) => return self.fail(&name, &why),
        };
        // A shortcut with a typing error would stay under any ceiling.
        if let Some(failed) = failures.iter().find(|failed| failed.is_error) {
            return self.fail(&name, &format!("it ends with an error\n{}", failed.finding.details.join("\n")));
        }
        let assignment = self.checker.folder.assignment;
        let points = assignment.points() - failures.iter().map(|failed| failed.test.points).sum::<u32>();
        match sample.ceiling {
            None if failures.is_empty() => {
                self.say(OK, &name, &format!("passes {}", count_of(self.checker.tests().len(), "test")))?;
                self.luck(&name, Some(sample))
            }
            None => self.fail(&name, &format!("expected all points, found {points}\n{}", in_short(&failures))),
            Some(ceiling) if points > ceiling => {
                let passed =
                    assignment.exam.iter().filter(|test| failures.iter().all(|it| it.test.name != test.name));
                let lines: String =
                    passed.map(|test| format!("\nit passes {}: {}", test.scenario, test.name)).collect();
                self.fail(&name, &format!("expected at most {ceiling} points, found {points}{lines}"))
            }
            Some(ceiling) => {
                let bound = if self.checker.is_quick { "at most " } else { "" };
                self.say(
                    OK,
                    &name,
                    &format!("gets {bound}{}, and may get {ceiling}", count_of(points as usize, "point")),
                )
            }
        }
    }

    /// Sweeps a correct program, which has passed its tests, over further seeds. Without a sample, this is the solution.
    fn luck(&mut self, name: &str, sample: Option<&Sample>) -> Result<(), CliError> {
        if self.checker.is_quick {
            return Ok(());
        }

        self.bar.set_message(format!("further seeds for {name}"));
        let luck = match self.bar.ticking(|| self.checker.measure_luck(sample)) {
            Ok(luck) => luck,
            Err(why) => return self.fail(name, &why),
        };

        if !luck.failures.is_empty() {
            let details = format!("{}{BAD_LUCK}", in_short(&luck.failures));
            self.fail(&format!("with other seeds, {name} loses points"), &details)?;
        } else if luck.graded > 0 {
            let (passed, graded) = (grouped(luck.passed), grouped(luck.graded));
            self.say(MORE, &format!("no test fails in {passed} seeds; a grading uses {graded}"), "")?;
        }
        self.swept.push(luck);
        Ok(())
    }

    /// Sums up the further seeds, if there are several correct programs and none has failed.
    fn luck_in_all(&self) -> Result<(), CliError> {
        let passed: u64 = self.swept.iter().map(|luck| luck.passed).sum();
        if self.swept.len() < 2 || passed == 0 || self.problems > 0 {
            return Ok(());
        }

        let programs = count_of(self.swept.len(), "correct program");
        self.say(OK, &format!("{programs} pass {} seeds in all", grouped(passed)), "")
    }

    /// Tests at most `most` mutants of the solution in the folder `program`.
    fn mutants(&mut self, program: &Path, most: usize) -> Result<(), CliError> {
        let mut mutants = self.checker.solution.mutants().map_err(CliError::wrong)?;
        let all = mutants.len();
        if all == 0 {
            return self.say(NOTE, "no mutants: there is nothing to change between <solution> and </solution>", "");
        }
        mutants.truncate(most);
        mutants.sort_by_key(|mutant| (mutant.file.clone(), mutant.line));

        self.bar.clear();
        self.bar = Progress::counting(mutants.len() as u64, "mutants");
        let (mut killed, mut survived) = (0, 0);
        for mutant in &mutants {
            let place = format!("{}:{}", program.join(&mutant.file).display(), mutant.line);
            match self.work(&place, |checker| checker.try_mutant(mutant)) {
                Ok(Fate::Killed) => killed += 1,
                Ok(Fate::Survived) => {
                    survived += 1;
                    // The lines are not indented, so that they can be copied into mistakes.txt.
                    print(&format!("{PASSES}{place}\n{}", mutant.diff().trim_end()))?;
                }
                Ok(_) => self.quote(NOTE, &format!("{place} is too slow for a verdict"), &mutant.diff())?,
                Err(why) => self.fail(&format!("{place} causes an error in a script"), &(mutant.diff() + &why))?,
            }
        }

        let tried = format!("{} of {}", mutants.len(), count_of(all, "mutant"));
        print(&format!("\nTried {tried}: {killed} killed by a test, {survived} survived."))?;
        match (survived, self.checker.is_quick) {
            (0, _) => Ok(()),
            (_, true) => print(&format!("Without --quick, the tests may kill more of them.\n{READ_SURVIVORS}")),
            (_, false) => print(READ_SURVIVORS),
        }
    }

    fn work<T>(&self, name: &str, work: impl FnOnce(&Checker) -> T) -> T {
        self.bar.set_message(name.to_owned());
        let result = self.bar.ticking(|| work(&self.checker));
        self.bar.advance(1);
        result
    }

    fn fail(&mut self, line: &str, details: &str) -> Result<(), CliError> {
        self.problems += 1;
        self.quote(FAILED, line, details)
    }

    fn say(&self, head: &str, line: &str, details: &str) -> Result<(), CliError> {
        let mut lines = hung(head, line);
        lines.extend(details.lines().flat_map(|detail| hung(MORE, detail)));
        print(&lines.join("\n"))
    }

    /// Like [`Self::say`], but the details keep their layout, because they can be code.
    fn quote(&self, head: &str, line: &str, details: &str) -> Result<(), CliError> {
        let mut lines = hung(head, line);
        lines.extend(details.lines().map(|detail| format!("{MORE}{detail}")));
        print(&lines.join("\n"))
    }
}

/// Returns the run and the failure of each test, with the first line of its details.
fn in_short(failures: &[Failed]) -> String {
    let lines = |Failed { test, finding, .. }: &Failed| {
        let run = if finding.run.is_empty() { test.scenario } else { &finding.run };
        let detail = finding.details.first().map_or(String::new(), |line| format!("  {line}\n"));
        format!("{run}: {}\n{detail}", finding.headline)
    };
    failures.iter().map(lines).collect()
}

fn test_name(failed: &Failed) -> String {
    format!("{}: {}", failed.test.scenario, failed.test.name)
}
