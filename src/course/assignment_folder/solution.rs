//! An assignment's solution in one language, with the skeleton and the planted mistakes that follow from it.

use super::mistakes::{MISTAKES, Mistake, plant_all};
use super::{AssignmentFolder, at_line};
use crate::SourceText;
use crate::skeletons::{cut, is_marker, markers};
use pessimist_program::Language;
use pessimist_scenario::nearest;
use pessimist_trace::files::PrivateFolder;
use regex::Regex;
use std::path::Path;
use std::sync::LazyLock;

/// The teacher's conditions in an assignment about a proof.
pub const ANSWER: &str = "solution.txt";

/// The folder of a language.
#[derive(Clone, Debug)]
pub struct Solution {
    /// Its language.
    pub language: Language,
    /// The main file, the other files that students write, and then the given files.
    pub sources: Vec<SourceText>,
    /// The files that students write, as they get them.
    pub skeletons: Vec<SourceText>,
    /// The solution with each of its planted mistakes.
    #[doc(hidden)]
    pub mistakes: Vec<Mistake>,
}

impl AssignmentFolder {
    /// Returns the solution in a language. Fails if there is none, or if its markers or its mistakes are wrong.
    pub fn solution(&self, language: Language) -> Result<Solution, String> {
        let folder = format!("{}/", language.name());
        let main = format!("{folder}{}", language.main_file());
        let text = self.files.get(&main).ok_or_else(|| format!("there is no file {}", self.shown(&main)))?;
        let is_source = |name: &&str| {
            let is_test = name.starts_with("test_") || name.ends_with("_test.go");
            let is_own = ![language.main_file(), language.library().0].contains(name);
            Language::from_file(Path::new(name)) == Some(language) && is_own && !is_test && !name.contains('/')
        };
        let others = self.files.keys().filter_map(|path| path.strip_prefix(&folder)).filter(is_source);
        let source = |name: &str| (name.to_owned(), self.files[&format!("{folder}{name}")].clone());
        // Only a tag makes a file the students', because an ordinary comment can begin with `>` or `=`.
        let (mut sources, given): (Vec<_>, Vec<_>) =
            others.map(source).partition(|(_, text)| text.lines().any(resembles_tag));
        // The main file needs no marker if another file has the students' part.
        let is_main_cut = !self.is_proof() && (sources.is_empty() || text.lines().any(resembles_marker));
        sources.insert(0, source(language.main_file()));
        let mut skeletons = sources.clone();
        for (name, text) in skeletons.iter_mut().skip(usize::from(!is_main_cut)) {
            let path = format!("{folder}{name}");
            self.refuse_misspelt_markers(&path, text)?;
            *text = cut(Path::new(&self.shown(&path)), &|_| Ok(text.clone())).map_err(|error| error.to_string())?;
        }
        sources.extend(given);
        let path = format!("{folder}{MISTAKES}");
        let listed = self.files.get(&path).cloned().unwrap_or_default();
        let mistakes = plant_all(&listed, &sources).map_err(|error| at_line(&self.shown(&path), &listed, error))?;
        Ok(Solution { language, sources, skeletons, mistakes })
    }

    /// Returns the teacher's conditions as a file of a submission, if the assignment is about a proof.
    pub fn answer_file(&self) -> Option<SourceText> {
        let conditions = self.files.get(ANSWER).filter(|_| self.is_proof())?;
        Some((crate::PROGRAM_CONDITIONS.to_owned(), conditions.clone()))
    }

    /// A misspelt marker is a comment, so the skeleton would keep the solution.
    fn refuse_misspelt_markers(&self, file: &str, text: &str) -> Result<(), String> {
        let path = Path::new(file);
        let Some(index) = text.lines().position(|line| resembles_marker(line) && !is_marker(path, line)) else {
            return Ok(());
        };
        let [open, close, add, replace] = [0, 1, 2, 3].map(|index| markers(path)[index]);
        let why = format!(
            "this comment is almost a marker, so students would get the lines after it\n\
             accepted, with these spaces: `{open}`, `{close}`, `{add} TEXT` and `{replace} TEXT`"
        );
        Err(at_line(&self.shown(file), text, (index + 1, why)))
    }
}

impl Solution {
    /// Returns the files that students get complete.
    pub fn given(&self) -> &[SourceText] {
        &self.sources[self.skeletons.len()..]
    }

    /// Returns the files that students write.
    pub fn own(&self) -> &[SourceText] {
        &self.sources[..self.skeletons.len()]
    }

    /// Returns the sources with each planted mistake.
    pub fn with_mistakes(&self) -> impl Iterator<Item = &[SourceText]> {
        self.mistakes.iter().map(|mistake| &mistake.sources[..])
    }

    /// Returns the skeleton, and then the given files.
    pub fn starter(&self) -> Vec<SourceText> {
        [&self.skeletons, self.given()].concat()
    }
}

/// Returns whether a line has a comment like `<solution>` or `</solution>`. The word can be misspelt, and one bracket can be missing.
fn resembles_tag(line: &str) -> bool {
    static TAG: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"(?:#|//)[ \t]*(?:<[ /]*([A-Za-z]+)|[ /]*([A-Za-z]+)[ /]*>)").unwrap());
    TAG.captures_iter(line).any(|found| nearest(&found.extract::<1>().1[0].to_lowercase(), ["solution"]).is_some())
}

fn resembles_marker(line: &str) -> bool {
    static SIGN: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"^[ \t]*(#|//) *[>=]($|[ A-Za-z_])").unwrap());
    resembles_tag(line) || SIGN.is_match(line)
}

/// Writes the sources of a program and its library into a temporary folder.
pub fn write_program(language: Language, sources: &[SourceText]) -> Result<PrivateFolder, String> {
    let own = sources.iter().map(|(path, text)| (path.as_str(), text.as_str()));
    PrivateFolder::with_files(&own.chain([language.library()]).collect::<Vec<_>>())
}
