//! Reads `samples.txt`: other submissions, with the points that they must get. It has the form of `mistakes.txt`, with two more kinds of lines.

use super::mistakes::{Entry, apply_changes, entries};
use super::solution::Solution;
use super::{AssignmentFolder, at_line};
use crate::SourceText;
use crate::skeletons::solution;
use crate::skeletons::test_list::LineError;
use serde::{Deserialize, Serialize};
use std::path::Path;

const SAMPLES: &str = "samples.txt";

/// The folder for samples that are whole main files, within the folder of their language.
pub(super) const SAMPLE_FOLDER: &str = "samples/";

const EXPECTED_POINTS: &str = "expected a line `gets all` or `gets at most POINTS`";

/// A solution or a sample.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reference {
    /// The description of a sample, which follows "it"; `None` for a solution.
    pub sample: Option<String>,
    pub sources: Vec<SourceText>,
}

impl Reference {
    /// Returns our solution in Rust; `None` if the checkout has none for this assignment.
    pub fn from_checkout(checkout: &Path, assignment: &str) -> Option<Reference> {
        let text = solution(checkout, assignment).ok()?;
        Some(Reference { sample: None, sources: vec![("solution.rs".to_owned(), text)] })
    }

    pub fn title(&self) -> String {
        self.sample.as_ref().map_or("the solution".to_owned(), |sample| format!("the sample \"it {sample}\""))
    }

    pub fn kind(&self) -> &'static str {
        if self.sample.is_some() { "sample" } else { "solution" }
    }
}

/// A correct design that is not the teacher's, or a shortcut.
#[derive(Clone, Debug)]
pub struct Sample {
    /// The words that follow "it".
    pub description: String,
    /// The most points that a shortcut may get; `None` if it must pass all tests.
    pub ceiling: Option<u32>,
    /// Its files.
    pub sources: Vec<SourceText>,
}

impl AssignmentFolder {
    /// Returns the samples in the language of a solution.
    pub fn samples(&self, solution: &Solution) -> Result<Vec<Sample>, String> {
        let path = format!("{}/{SAMPLES}", solution.language.name());
        let text = self.files.get(&path).map_or("", String::as_str);
        let samples = entries(text, "a sample")
            .and_then(|entries| entries.iter().map(|entry| self.sample(solution, entry)).collect());
        samples.map_err(|error| at_line(&self.shown(&path), text, error))
    }

    /// Returns the solutions and the samples in all languages but Rust, without the files that students get complete.
    /// Leaves out those that have a mistake, which `assignment check` reports.
    pub fn references(&self) -> Vec<Reference> {
        let mut references = Vec::new();
        for solution in self.languages().into_iter().filter_map(|language| self.solution(language).ok()) {
            references.push(Reference { sample: None, sources: solution.own().to_vec() });
            for Sample { description, mut sources, .. } in self.samples(&solution).unwrap_or_default() {
                sources.truncate(solution.own().len());
                references.push(Reference { sample: Some(description), sources });
            }
        }
        references
    }

    fn sample(&self, solution: &Solution, entry: &Entry) -> Result<Sample, LineError> {
        let mut sources = solution.sources.clone();
        let mut ceiling = None;
        let mut changes = Vec::new();
        for &(line, number) in &entry.lines {
            match line.split_whitespace().collect::<Vec<_>>()[..] {
                _ if !line.starts_with(char::is_alphabetic) => changes.push((line, number)),
                ["gets", "all"] | ["gets", "all", "points"] => ceiling = Some(None),
                ["gets", "at", "most", points] | ["gets", "at", "most", points, "points"] => {
                    ceiling = Some(Some(points.parse().map_err(|_| (number, EXPECTED_POINTS.to_owned()))?));
                }
                ["from", "skeleton"] => sources = solution.starter(),
                ["from", file] => {
                    let path = format!("{}/{file}", solution.language.name());
                    let text = self.files.get(&path).filter(|_| file.starts_with(SAMPLE_FOLDER));
                    let why = format!(
                        "expected `skeleton` or a file in {SAMPLE_FOLDER}, found no such file {}",
                        self.shown(&path)
                    );
                    sources[0].1 = text.ok_or((number, why))?.clone();
                }
                _ => {
                    return Err((
                        number,
                        format!("{EXPECTED_POINTS}, `from skeleton`, `from {SAMPLE_FOLDER}FILE`, or a change"),
                    ));
                }
            }
        }
        // Grading replaces the provided files, so a sample cannot change them.
        apply_changes(&changes, &mut sources[..solution.skeletons.len()], "a sample")?;
        let ceiling = ceiling.ok_or((entry.number, format!("{EXPECTED_POINTS} below this one")))?;
        if sources == solution.sources {
            return Err((
                entry.number,
                "this sample changes nothing; below it, write lines with `-` and `+`".to_owned(),
            ));
        }
        Ok(Sample { description: entry.description.to_owned(), ceiling, sources })
    }
}
