//! Mutants: copies of a solution in Python, each with one small mechanical change. One that passes all tests is harmless, or shows that a
//! test is missing. `mutants.py` finds the changes, because only Python has a parser for all its versions.

use super::solution::Solution;
use crate::SourceText;
use pessimist_program::Tool;
use pessimist_trace::files::PrivateFolder;
use std::process::Command;

/// A change of one statement or expression.
#[derive(Clone, Debug)]
pub struct Mutant {
    /// The name of the changed file.
    pub file: String,
    /// The number of the first changed line, from 1.
    pub line: usize,
    /// The lines that it replaces.
    old: Vec<String>,
    new: String,
}

/// The result of testing a mutant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// A test fails.
    Killed,
    /// All tests pass.
    Survived,
    /// No test has failed when its time is over.
    TooSlow,
}

impl Solution {
    /// Returns all mutants of the students' part, shuffled. The order depends only on the changes, so a larger sample contains a smaller one.
    pub fn mutants(&self) -> Result<Vec<Mutant>, String> {
        let mut mutants = Vec::new();
        for (file, text) in self.own() {
            for (first, count, new) in changes(text)? {
                let old = text.lines().skip(first).take(count).map(str::to_owned).collect();
                mutants.push(Mutant { file: file.clone(), line: first + 1, old, new });
            }
        }

        mutants.sort_by_cached_key(|mutant| *blake3::hash(mutant.diff().as_bytes()).as_bytes());
        Ok(mutants)
    }
}

impl Mutant {
    /// Returns the change in the form of `mistakes.txt`.
    pub fn diff(&self) -> String {
        let indentation = &self.new[..self.new.len() - self.new.trim_start().len()];
        let signed = |sign: char, line: &str| format!("{sign} {}\n", line.strip_prefix(indentation).unwrap_or(line));

        let removed: String = self.old.iter().map(|line| signed('-', line)).collect();
        removed + &signed('+', &self.new)
    }

    /// Returns the sources of the solution with this change.
    pub(super) fn sources(&self, solution: &Solution) -> Vec<SourceText> {
        let mut sources = solution.sources.clone();
        for (_, text) in sources.iter_mut().filter(|(file, _)| *file == self.file) {
            let mut lines: Vec<&str> = text.lines().collect();
            let first = self.line - 1;
            lines.splice(first..first + self.old.len(), [self.new.as_str()]);
            *text = lines.join("\n") + "\n";
        }
        sources
    }
}

/// Returns the changes of one file: the index of the first line, the number of lines, and the line that replaces them.
fn changes(text: &str) -> Result<Vec<(usize, usize, String)>, String> {
    let folder = PrivateFolder::with_files(&[("mutants.py", include_str!("mutants.py")), ("source.txt", text)])?;
    let mut command = Command::new(Tool::Python.find()?);
    command.arg("-I").args(["mutants.py", "source.txt"].map(|file| folder.path().join(file)));

    let output = command.output().map_err(|error| format!("Python cannot be started: {error}"))?;
    serde_json::from_slice(&output.stdout)
        .map_err(|_| format!("Python cannot read the solution\n{}", String::from_utf8_lossy(&output.stderr)))
}
