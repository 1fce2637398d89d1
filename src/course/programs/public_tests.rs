//! The tests that `pessimist test` runs on a program.

use super::folder::{program_sources, read_text};
use super::inspection::inspect;
use super::starter::prediction_path;
use crate::assignments::{Assignment, How};
use crate::lab::predictions::compare_text;
use crate::lab::{Command, Finding, Hints, Lab, facts};
use pessimist_node::FactKind;
use pessimist_program::Program;
use regex::Regex;
use std::path::Path;
use std::{fs, io};

/// Number of seeds for each scenario of a protocol of one's own: our choice, a few seconds.
const OWN_SEEDS: u64 = 200;

/// A test that students can run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicTest {
    /// The requirement, in words.
    pub name: String,
    /// The scenario's path in the student's folder.
    pub scenario: String,
    /// The way to run the scenario.
    pub how: How,
    /// The file with the student's prediction of the run, and the kinds of facts that it lists.
    pub prediction: Option<(String, Vec<FactKind>)>,
}

/// Returns the tests of an assignment. They are read from the tests of its crate, so all languages have the same ones.
pub fn public_tests(assignment: &Assignment) -> Vec<PublicTest> {
    let test = r#"fn (\w+)\(\) \{\s*(\w+)!\(\s*(?:"([\w-]+)",\s*)?lab::registry\(\),\s*"([^"]+)"(?:,\s*seeds: 0\.\.(\d+))?([^;]*);"#;
    let test = Regex::new(test).expect("the pattern is valid");
    let read = |found: regex::Captures| {
        let how = match found.get(5).and_then(|seeds| seeds.as_str().parse().ok()) {
            Some(seeds) => How::Sweep(seeds),
            None if &found[2] == "explore" => How::Explore,
            None => How::Run,
        };
        let is_named = |kind: &FactKind| found[6].split(|it: char| !it.is_alphanumeric()).any(|it| it == kind.name());
        let kinds = FactKind::ALL.iter().copied().filter(is_named).collect();
        let prediction = found.get(3).map(|name| (prediction_path(name.as_str()), kinds));
        // The exam has the same words, with their punctuation.
        let graded = assignment.exam.iter().find(|test| prediction.is_none() && test.scenario == &found[4]);
        let name = graded.map_or_else(|| found[1].replace('_', " "), |test| test.name.to_owned());
        PublicTest { name, scenario: found[4].to_owned(), how, prediction }
    };
    test.captures_iter(assignment.tests).map(read).collect()
}

/// Returns the tests of a protocol of one's own: each scenario in its folder `scenarios` with its own seed, and then each with many.
pub fn own_tests(folder: &Path) -> io::Result<Vec<PublicTest>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder.join("scenarios"))? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        files.extend((name.ends_with(".ron") && !name.starts_with('.')).then(|| format!("scenarios/{name}")));
    }
    files.sort();
    let test = |file: &String, how, seeds: &str| PublicTest {
        name: format!("{file} with {seeds}"),
        scenario: file.clone(),
        how,
        prediction: None,
    };
    let runs = files.iter().map(|file| test(file, How::Run, "its own seed"));
    Ok(runs
        .chain(files.iter().map(|file| test(file, How::Sweep(OWN_SEEDS), &format!("{OWN_SEEDS} seeds"))))
        .collect())
}

/// Runs tests in a student's folder.
pub struct Tester<'a> {
    /// The folder.
    pub folder: &'a Path,
    /// How much a failure explains.
    pub hints: Hints,
    /// The form of the commands in a finding.
    pub command: Command,
}

impl Tester<'_> {
    /// Runs one test. A failure gets a short story only if `is_explained`, because that takes seconds.
    pub fn take(&self, program: &Program, test: &PublicTest, is_explained: bool) -> Result<(), Box<Finding>> {
        let lab = Lab::for_program(program, self.folder, self.command.clone()).with_hints(self.hints);
        let lab = if is_explained { lab } else { lab.without_shrinking() };
        let Some((path, kinds)) = &test.prediction else {
            return match test.how {
                How::Run => lab.run(&test.scenario, None).map(drop),
                How::Sweep(seeds) => lab.sweep(&test.scenario, 0..seeds),
                How::Explore => lab.explore(&test.scenario).map(drop),
            };
        };
        let unreadable =
            |error| Finding { run: path.clone(), headline: format!("cannot be read: {error}"), ..Finding::default() };
        let text = read_text(&self.folder.join(path)).map_err(unreadable)?;
        let ran = lab.run(&test.scenario, None)?;
        let next = vec![lab.command("view", &test.scenario, "")];
        compare_text(path, &text, &ran, &facts(&ran, kinds)).map_err(|finding| Box::new(Finding { next, ..*finding }))
    }

    /// Returns a note for each place in the program that `grade` would refuse.
    pub fn refusals(&self) -> Vec<String> {
        let Ok((language, sources)) = program_sources(self.folder) else { return Vec::new() };
        sources.iter().flat_map(|(path, text)| inspect(language, path, text).notes).collect()
    }
}
