//! An assignment's solution in one language, with the skeleton and the planted mistakes that follow from it.

use super::mistakes::{MISTAKES, Mistake, plant_all};
use super::{AssignmentFolder, at_line};
use crate::similarity::SourceText;
use crate::skeletons::{cut, is_marker, markers};
use pessimist_program::Language;
use pessimist_scenario::nearest;
use pessimist_trace::files::PrivateFolder;
use regex::Regex;
use std::path::Path;
use std::sync::LazyLock;

/// The teacher's conditions in an assignment about a proof.
pub(super) const ANSWER: &str = "solution.txt";

/// The folder of a language.
#[derive(Clone, Debug)]
pub struct Solution {
    /// Its language.
    pub language: Language,
    /// The main file, and then the given files.
    pub sources: Vec<SourceText>,
    /// The main file that students get.
    pub skeleton: String,
    pub(crate) mistakes: Vec<Mistake>,
}

impl AssignmentFolder {
    /// Returns the solution in a language. Fails if there is none, or if its markers or its mistakes are wrong.
    pub fn solution(&self, language: Language) -> Result<Solution, String> {
        let folder = format!("{}/", language.name());
        let main = format!("{folder}{}", language.main_file());
        let text = self.files.get(&main).ok_or_else(|| format!("there is no file {}", self.shown(&main)))?;
        let is_given = |name: &&str| {
            let is_test = name.starts_with("test_") || name.ends_with("_test.go");
            let is_own = ![language.main_file(), language.library().0].contains(name);
            Language::from_file(Path::new(name)) == Some(language) && is_own && !is_test
        };
        let given = self.files.keys().filter_map(|path| path.strip_prefix(&folder)).filter(is_given);
        let source = |name: &str| (name.to_owned(), self.files[&format!("{folder}{name}")].clone());
        let sources: Vec<SourceText> = [language.main_file()].into_iter().chain(given).map(source).collect();
        self.refuse_misspelt_markers(&main, text)?;
        self.refuse_markers_in_given(&folder, &sources[1..])?;
        let skeleton = match self.is_proof() {
            true => text.clone(),
            false => cut(Path::new(&self.shown(&main)), &|_| Ok(text.clone())).map_err(|error| error.to_string())?,
        };
        let path = format!("{folder}{MISTAKES}");
        let listed = self.files.get(&path).cloned().unwrap_or_default();
        let mistakes = plant_all(&listed, &sources).map_err(|error| at_line(&self.shown(&path), &listed, error))?;
        Ok(Solution { language, sources, skeleton, mistakes })
    }

    /// A misspelt marker is a comment, so the skeleton would keep the solution.
    fn refuse_misspelt_markers(&self, main: &str, text: &str) -> Result<(), String> {
        let path = Path::new(main);
        let Some(index) = text.lines().position(|line| resembles_marker(line) && !is_marker(path, line)) else {
            return Ok(());
        };
        let [open, close, add, replace] = [0, 1, 2, 3].map(|index| markers(path)[index]);
        let why = format!(
            "this comment is almost a marker, so students would get the lines after it\n\
             accepted, with these spaces: `{open}`, `{close}`, `{add} TEXT` and `{replace} TEXT`"
        );
        Err(at_line(&self.shown(main), text, (index + 1, why)))
    }

    /// Students get these files uncut, so a marker in one would give a solution away.
    fn refuse_markers_in_given(&self, folder: &str, given: &[SourceText]) -> Result<(), String> {
        for (name, text) in given {
            if let Some(index) = text.lines().position(resembles_tag) {
                let why =
                    "students get this file as it is, so it cannot have markers; move this part into the main file";
                return Err(at_line(&self.shown(&format!("{folder}{name}")), text, (index + 1, why.to_owned())));
            }
        }
        Ok(())
    }
}

impl Solution {
    /// Returns the files that students get complete.
    pub fn given(&self) -> &[SourceText] {
        &self.sources[1..]
    }

    /// Returns the sources with each planted mistake.
    pub fn with_mistakes(&self) -> impl Iterator<Item = &[SourceText]> {
        self.mistakes.iter().map(|mistake| &mistake.sources[..])
    }

    /// Returns the skeleton, and then the given files.
    pub fn starter(&self) -> Vec<SourceText> {
        [&[(self.language.main_file().to_owned(), self.skeleton.clone())], self.given()].concat()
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
pub(crate) fn write_program(language: Language, sources: &[SourceText]) -> Result<PrivateFolder, String> {
    let modules = (language == Language::JavaScript).then_some(("package.json", r#"{"type": "module"}"#));
    let own = sources.iter().map(|(path, text)| (path.as_str(), text.as_str()));
    PrivateFolder::with_files(&own.chain([language.library()]).chain(modules).collect::<Vec<_>>())
}
