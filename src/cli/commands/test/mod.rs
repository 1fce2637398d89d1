//! `test`: runs the tests of a protocol in Python, JavaScript, Go or Java, or those of an exercise sheet.

mod go;
mod raft;
mod rounds;
mod subject;
mod watch;

use crate::error::{CliError, Exit, exit_after};
use crate::invocation::Invocation;
use crate::output::{CommandPrinter, message, print};
use crate::shell::quoted;
use clap::Args;
use pessimist_check::Ruling;
use pessimist_course::exam::origins::{changed_scenarios, copied_scenarios};
use pessimist_course::{
    AssignmentFolder, Command, Hints, PROGRAM_CONDITIONS, PublicTest, SETTINGS, Settings, Tested, Tester,
    assignment_tests, has_hidden_tests, is_program, misnamed_files, own_tests, sheet_tests,
};
use pessimist_explore::{Conclusion, Scorecard};
use pessimist_grading::serve;
use pessimist_maelstrom::{has_go_tests, raft_in};
use pessimist_trace::{COLUMNS, count_of, cut, hung, listed, width};
use rounds::{Results, failure_text, take_all, take_sheet};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use subject::{Subject, describe_limits};

/// The rows of a small terminal, without the one for its prompt.
const ROWS: usize = 23;

/// Maximum number of other failures that the summary names, so that it takes two or three lines.
const NAMED: usize = 4;

#[derive(Args, Clone, Debug)]
#[command(
    after_help = "Each of your own scenarios in scenarios/ or its subfolders is a test too: with its own seed, with many seeds, and in every order if it \
                        has the field explore. The first of these runs is compared with its snapshot in snapshots/. A test that \
                        cannot be run fails, with the reason."
)]
pub struct Test {
    /// The folder that  pessimist new  has created, that of your own assignment, one with only scenarios, or a package in Go, such as a lab of MIT's 6.5840.
    /// With a scenario's file, only the tests of that scenario run
    #[arg(value_name = "DIR|FILE", default_value = ".")]
    folder: PathBuf,
    /// Run only the tests whose name or scenario contains this
    #[arg(long, value_name = "WORD")]
    only: Option<String>,
    /// For a package in Go: run each test with the seeds from A up to B, without B [default: as many as a minute or two allow]
    #[arg(long, value_name = "A..B", value_parser = crate::arguments::seeds)]
    seeds: Option<Range<u64>>,
    /// How much a failed test explains. Level 1 shows the property and the story, 2 adds a question, and 3 adds the causes
    /// and their lines in your code [default: as in pessimist.toml]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u8).range(1..=3))]
    hints: Option<u8>,
    /// Accept the new and changed snapshots of your own scenarios
    #[arg(long)]
    accept: bool,
    /// Run the tests again whenever the program or a scenario changes
    #[arg(long, conflicts_with = "accept")]
    watch: bool,
    /// Do one job of  pessimist grade
    #[arg(long, hide = true)]
    for_grade: bool,
}

/// The arguments with which `grade` starts this program for one job.
pub const FOR_GRADE: [&str; 2] = ["test", "--for-grade"];

/// Runs the tests. The option `--program`, but not its variable, replaces the folder's main file.
pub fn test(invocation: &Invocation, test: &Test) -> Result<Exit, CliError> {
    crate::progress::start_common_pool();
    if test.for_grade {
        return serve().map(|()| Exit::Met).map_err(CliError::usage);
    }
    if test.folder.is_file() && test.only.is_none() {
        let (folder, scenario) = split_scenario_path(&test.folder)?;
        return self::test(invocation, &Test { folder, only: Some(scenario), ..test.clone() });
    }
    if let Some(word) = test.folder.to_str().filter(|word| !word.contains(['/', '\\']) && test.only.is_none())
        && !test.folder.exists()
        && is_program(Path::new("."))
    {
        message!("note: there is no folder {word}, so this runs the tests with that word, as --only does");
        return self::test(invocation, &Test { folder: ".".into(), only: Some(word.to_owned()), ..test.clone() });
    }

    let folder = &test.folder;
    let named = invocation.program.option.as_deref();
    if test.watch && folder.is_dir() {
        return watch::watch(folder, named);
    }
    if named.is_none() && is_go_package(folder) {
        return go::test(invocation, test);
    }
    if test.seeds.is_some() {
        return Err(CliError::usage(
            "--seeds is for a package in Go; to try a scenario with more seeds, use  pessimist sweep",
        ));
    }
    if AssignmentFolder::is_at(folder) && !is_program(folder) {
        return test_assignment(test, named);
    }

    misnamed_files(folder)
        .iter()
        .try_for_each(|note| print(&hung("NOTE  ", &pessimist_trace::shown(note)).join("\n")))?;
    if let Some(all) = exercise_sheet(folder, named) {
        let tests = chosen(all, test.only.as_deref())?;
        let tester = Tester { command: command_without_program(folder), ..tester(test, None, Hints::default()) };
        let results = take_sheet(&tester, &tests, &invocation.registry)?;
        print_end(test, None, &results)?;
        return Ok(exit_after(&scorecard(&results)));
    }
    check_folder(folder, named)?;
    let settings = Settings::read(folder).map_err(CliError::wrong)?;
    let all = all_tests(folder, &settings)?;
    let copies = copied_scenarios(folder, &all);
    let tests = chosen(all, test.only.as_deref())?;
    let tester = tester(test, named, settings.hints);
    let (subject, program) = Subject::start(folder, named, settings.assignment.is_some())?;
    let results = take_all(&tester, &tests, &subject, program)?;
    print_end(test, named, &results)?;
    let mut card = scorecard(&results);
    let Some(name) = &settings.assignment else { return Ok(exit_after(&card)) };
    let has_passed = card.conclude() == Conclusion::Held;
    // After a failure, the screen has no room for these.
    if has_passed {
        copies.iter().try_for_each(|note| print(&hung("NOTE  ", note).join("\n")))?;
    }
    let ours = invocation.sources.and_then(|sources| AssignmentFolder::from_sources(sources, name));
    let given = ours.as_ref().map(AssignmentFolder::public_scenarios).unwrap_or_default();
    let unneeded = [changed_scenarios(folder, &given), tester.unneeded_code()].concat();
    unneeded.iter().try_for_each(|note| print(&hung("NOTE  ", &pessimist_trace::shown(note)).join("\n")))?;
    let mut refusals = tester.refusals();
    if let Subject::Graded(graded) = &subject {
        let mut findings = results.finished.iter().filter_map(|(_, tested)| tested.finding());
        findings.find_map(|it| describe_limits(&it.to_string())).iter().try_for_each(|note| print(note))?;
        refusals.extend(graded.written_files());
        if refusals.is_empty() {
            pessimist_course::record_version(folder);
        }
    }
    if refusals.is_empty() {
        if has_passed && test.only.is_none() && has_hidden_tests(name, folder) {
            print("Grading also runs hidden tests.")?;
        }
        return Ok(exit_after(&card));
    }
    let lines: Vec<String> = refusals.iter().flat_map(|note| note.lines()).map(|line| format!("  {line}")).collect();
    print(&format!(
        "\nFAILED  grading accepts your files\n{}\nThis can cost all points. Correct it before you hand in.",
        lines.join("\n")
    ))?;
    card.add("the files", Ruling::Broken);
    Ok(exit_after(&card))
}

/// Splits the path of a scenario into the folder that has its tests, and its path in that folder.
fn split_scenario_path(file: &Path) -> Result<(PathBuf, String), CliError> {
    if file.extension().is_none_or(|ending| ending != "ron") {
        let file = file.display();
        return Err(CliError::usage(format!("expected a folder or a scenario NAME.ron, found the file {file}")));
    }

    // In the folder `scenarios` itself, a relative path does not show that.
    let whole = std::path::absolute(file)?;
    let is_list = |folder: &&Path| folder.file_name().is_some_and(|name| name == "scenarios" || name == "hidden");
    let depth = whole.ancestors().position(|folder| is_list(&folder)).map_or(1, |depth| depth + 1);
    let root = whole.ancestors().nth(depth).unwrap_or(&whole);

    let scenario = whole.strip_prefix(root).unwrap_or(file).to_string_lossy().replace('\\', "/");
    let written = file.ancestors().nth(depth).unwrap_or(root);
    Ok((if written.as_os_str().is_empty() { ".".into() } else { written.to_owned() }, scenario))
}

/// Returns the tests of a folder that has scenarios and no program.
fn exercise_sheet(folder: &Path, named: Option<&str>) -> Option<Vec<PublicTest>> {
    let has_code = named.is_some() || is_program(folder) || folder.join("Cargo.toml").is_file();
    if has_code { None } else { sheet_tests(folder).ok().filter(|tests| !tests.is_empty()) }
}

/// Returns whether a folder has a Raft for 6.5840 or tests in Go, and is not written for our library.
fn is_go_package(folder: &Path) -> bool {
    let is_ours = folder.join(SETTINGS).exists() || is_program(folder) && folder.join("scenarios").is_dir();
    !is_ours && (has_go_tests(folder) || raft_in(folder).is_some())
}

/// Runs the tests of a teacher's assignment, also the hidden ones. Unless a program is named, it tests the first solution.
fn test_assignment(test: &Test, named: Option<&str>) -> Result<Exit, CliError> {
    let folder = AssignmentFolder::from_path(&test.folder).map_err(CliError::wrong)?;
    if folder.is_proof() {
        return Err(CliError::usage("this assignment is about a proof; test it with  pessimist assignment check"));
    }

    let solution = test.folder.join(folder.languages()[0].name());
    let solution = solution.to_string_lossy();
    let program = Some(named.unwrap_or(&solution));
    let all = folder.assignment.exam.iter().map(|it| PublicTest::new(it.name.to_owned(), it.scenario, it.how));
    let tests = chosen(all.collect(), test.only.as_deref())?;
    let (subject, started) = Subject::start(&test.folder, program, false)?;
    let results = take_all(&tester(test, program, Hints::default()), &tests, &subject, started)?;
    print_end(test, program, &results)?;
    Ok(exit_after(&scorecard(&results)))
}

fn tester<'a>(test: &'a Test, named: Option<&str>, default_hints: Hints) -> Tester<'a> {
    let hints = match test.hints {
        Some(number) => [Hints::Story, Hints::Question, Hints::Why][usize::from(number) - 1],
        None => default_hints,
    };
    Tester { folder: &test.folder, hints, command: command(&test.folder, named), accepts: test.accept }
}

fn scorecard(results: &Results) -> Scorecard {
    let mut card = Scorecard::default();
    for (test, tested) in &results.finished {
        card.add(&format!("the test \"{}\"", test.name), tested.ruling());
    }
    card
}

/// Prints the end of the output: a wrong prediction or a changed snapshot unless there was a mistake, and then the summary.
fn print_end(test: &Test, named: Option<&str>, results: &Results) -> Result<(), CliError> {
    let Results { finished, unfinished } = results;
    let (unjudged, mut failures): (Vec<_>, Vec<_>) = finished
        .iter()
        .filter(|(_, tested)| tested.finding().is_some())
        .partition(|(_, tested)| matches!(tested, Tested::NotJudged(_)));
    // A wrong prediction or a changed snapshot costs nothing, so it must not hide a mistake in the protocol.
    let mistake = failures.iter().position(|(_, tested)| matches!(tested, Tested::Failed(_)));
    let passed = finished.len() - failures.len() - unjudged.len();
    let mut summary = counts(passed, failures.len(), unjudged.len(), unfinished.len());
    let first = (!failures.is_empty()).then(|| failures.remove(mistake.unwrap_or(0)));
    let Some((failed, tested, finding)) = first.and_then(|(test, tested)| Some((test, tested, tested.finding()?)))
    else {
        for finding in unjudged.iter().filter_map(|(_, tested)| tested.finding()) {
            print(&format!("\n{}", hung("", finding.to_string().trim_end()).join("\n")))?;
        }
        print(&format!("\n{summary}"))?;
        if finished.iter().any(|(_, tested)| matches!(tested, Tested::NewSnapshot(_))) {
            let accept = accept_command(test, named, test.only.as_deref());
            print(&format!(
                "Read the new snapshots. If you accept them, later runs are compared with them.\nNEXT  {accept}"
            ))?;
        }
        return Ok(());
    };
    let mut finding = finding.clone();
    if let Tested::ChangedSnapshot(_) = tested {
        finding.next.push(accept_command(test, named, Some(&failed.scenario)));
    }
    let text = failure_text(&failed.name, &finding);
    if mistake.is_none() {
        print(&text)?;
    }
    let others: Vec<&PublicTest> = failures.iter().map(|(test, _)| *test).collect();
    for (heading, tests) in [("Also failed", &others), ("Not finished, because a test had failed", unfinished)] {
        summary.extend((!tests.is_empty()).then(|| format!(". {heading}: {}", short_names(tests, failed))));
    }
    if others.len() + unfinished.len() > 0 {
        summary += ". To see one, add --only WORD.";
    }
    let mut lines = hung("", &summary);
    let rows: usize = text.lines().map(|line| width(line).div_ceil(COLUMNS).max(1)).sum();
    if rows + lines.len() > ROWS {
        // The beginning of the failure has left the screen.
        lines.insert(0, cut(&format!("FAILED  {}", finding.headline), COLUMNS, ".."));
    }
    print(&format!("\n{}", lines.join("\n")))
}

/// Counts the results. A test that has not finished stands apart, because it would otherwise look like a failure.
fn counts(passed: usize, failed: usize, unjudged: usize, unfinished: usize) -> String {
    let total = count_of(passed + failed + unjudged + unfinished, "test");
    let mut counts = match unfinished {
        0 => format!("{passed} of {total} passed"),
        _ => format!("Of {total}, {passed} passed"),
    };

    for (count, words) in [(failed, "failed"), (unjudged, "not judged"), (unfinished, "not finished")] {
        counts.extend((count > 0).then(|| format!(", {count} {words}")));
    }
    counts
}

/// Names tests by words for `--only`. A test with the same scenario as `shown` gets its full name.
fn short_names(tests: &[&PublicTest], shown: &PublicTest) -> String {
    let mut names: Vec<String> = Vec::new();
    for test in tests {
        let name = match test.prediction {
            Some(_) => "prediction".to_owned(),
            None if test.scenario == shown.scenario => format!("\"{}\"", test.name),
            None => test.scenario.trim_start_matches("scenarios/").to_owned(),
        };
        if !names.contains(&name) {
            names.push(name);
        }
    }
    if names.len() > NAMED {
        let more = names.split_off(NAMED - 1).len();
        names.push(format!("{more} more"));
    }
    listed(&names)
}

fn accept_command(test: &Test, named: Option<&str>, only: Option<&str>) -> String {
    let folder = test.folder.to_string_lossy();
    let mut words = vec!["test"];
    words.extend(Some(&*folder).filter(|folder| *folder != "."));
    words.extend(only.into_iter().flat_map(|only| ["--only", only]));
    words.push("--accept");
    words.extend(named.into_iter().flat_map(|program| ["--program", program]));
    CommandPrinter::default().command(&words)
}

fn check_folder(folder: &Path, named: Option<&str>) -> Result<(), CliError> {
    let shown = folder.display();
    if !folder.exists() && folder.extension().is_some_and(|it| it == "ron") {
        Err(CliError::wrong(format!("there is no scenario {shown}")))
    } else if !folder.is_dir() {
        Err(CliError::wrong(format!(
            "there is no folder {shown}\nexpected the folder that  pessimist new  has created"
        )))
    } else if named.is_some() || is_program(folder) {
        Ok(())
    } else if folder.join("Cargo.toml").is_file() {
        Err(CliError::usage(format!("{shown} is a Rust crate; in that folder, run  cargo test")))
    } else {
        Err(CliError::wrong(format!(
            "the folder {shown} contains no program and no scenario: expected main.py, main.mjs, main.go, Main.java or NAME.ron\n\
             name your folder, or create one:  pessimist new lab --assignment gossip --language python"
        )))
    }
}

/// Returns the tests of the folder's assignment, if it has one, and then those of its own scenarios.
fn all_tests(folder: &Path, settings: &Settings) -> Result<Vec<PublicTest>, CliError> {
    let Some(name) = &settings.assignment else {
        let scenarios = folder.join("scenarios");
        let tests = own_tests(folder).map_err(|error| CliError::unreadable(scenarios.display(), error))?;
        let none =
            || CliError::wrong(format!("there is nothing to test: {} has no file NAME.ron", scenarios.display()));
        return if tests.is_empty() { Err(none()) } else { Ok(tests) };
    };
    assignment_tests(name, folder).map_err(CliError::wrong)
}

fn chosen(tests: Vec<PublicTest>, only: Option<&str>) -> Result<Vec<PublicTest>, CliError> {
    let Some(only) = only else { return Ok(tests) };
    let (chosen, others): (Vec<_>, Vec<_>) = tests.into_iter().partition(|test| is_chosen(test, only));
    if chosen.is_empty() {
        return Err(no_test_has(only, others.iter().map(|test| test.name.as_str())));
    }
    Ok(chosen)
}

fn is_chosen(test: &PublicTest, only: &str) -> bool {
    has_word(&test.name, only) || has_word(&test.scenario, only)
}

/// Returns whether a name contains the word of `--only`, in any case, and with spaces or underscores.
fn has_word(name: &str, only: &str) -> bool {
    let plain = |text: &str| text.to_lowercase().replace('_', " ");
    plain(name).contains(&plain(only))
}

fn no_test_has<'a>(only: &str, names: impl Iterator<Item = &'a str>) -> CliError {
    let names: String = names.map(|name| format!("\n  {name}")).collect();
    CliError::usage(format!("no test has {only:?} in its name or scenario; there are:{names}"))
}

/// Returns the form of commands that work in the current folder.
pub(super) fn command(folder: &Path, named: Option<&str>) -> Command {
    let word = |text: &str| quoted(text, "/._-:@%+=,");
    let program = word(named.unwrap_or(&folder.to_string_lossy()));
    let (plain, folder) = (command_without_program(folder), folder.strip_prefix(".").unwrap_or(folder).to_owned());
    Arc::new(move |verb, file, options| {
        // The file with a student's conditions is in the same folder.
        let conditions = word(&folder.join(PROGRAM_CONDITIONS).to_string_lossy());
        format!("{} --program {program}", plain(verb, file, &options.replace(PROGRAM_CONDITIONS, &conditions)))
    })
}

fn command_without_program(folder: &Path) -> Command {
    let folder = folder.strip_prefix(".").unwrap_or(folder).to_owned();
    Arc::new(move |verb, file, options| {
        CommandPrinter::default().command(&[verb, &folder.join(file).to_string_lossy()]) + options
    })
}
