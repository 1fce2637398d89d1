//! The folders that are made from an assignment: a student's, a teacher's copy, and a protocol of one's own.

use super::solution::ANSWER;
use super::{AssignmentFolder, HANDOUT};
use crate::SourceText;
use crate::exam::memo;
use crate::lab::proofs::{PROGRAM_CONDITIONS, first_conditions};
use crate::programs::folder::{SETTINGS, Settings};
use crate::programs::public_tests::prediction_path;
use crate::programs::tokens::tokens;
use crate::scripts::LIBRARY;
use crate::skeletons::is_marker;
use crate::skeletons::test_list::{HIDDEN, Method, PUBLIC, TEST_LIST};
use crate::starter_crate::{ABOUT_GUIDE, GUIDE, PLACEHOLDER, is_type_name};
use pessimist_program::Language;
use std::path::Path;

/// A section in the handout of an assignment with scripts.
const ABOUT_SCRIPTS: &str = "\n## Tests that are scripts\n\n\
    A test such as `NAME.py::FUNCTION` adds operations and faults to `NAME.ron` while it runs, so only `pessimist test` can run it. If it fails,\n\
    it leaves its run as a scenario in `.pessimist`. Neither scenario has the script's assertions, so `sweep` does not check them:\n\
    to try more seeds, raise their number in `tests.txt`. Feedback from grading has a failure's sentence and its story. It also has the run\n\
    as a scenario, unless only a secret seed fails. To run a script of your own, add its line to `tests.txt`. Only your scenarios earn points.\n";

impl AssignmentFolder {
    /// Returns the paths and texts of the files that a student gets. Fails if one of them is a copy of the solution.
    pub fn student_files(&self, language: Language) -> Result<Vec<SourceText>, String> {
        let solution = self.solution(language)?;
        self.refuse_solution_copies(&solution)?;

        let names: Vec<&str> =
            self.assignment.scenarios.iter().map(|(name, _)| *name).filter(|name| name.ends_with(".ron")).collect();
        let scripts = if self.has_scripts() { ABOUT_SCRIPTS } else { "" };
        let mut files = [solution.starter(), support_files(language), self.public_scenarios()].concat();
        files.extend([
            ("HANDOUT.md".to_owned(), self.own_handout(language) + &self.forbidden_section() + scripts + ABOUT_GUIDE),
            (GUIDE.to_owned(), self.guide(language, !solution.mistakes.is_empty())),
            (memo::FILE.to_owned(), memo::BLANK.to_owned()),
            (SETTINGS.to_owned(), Settings::initial_text(&self.name_in_settings())),
            (TEST_LIST.to_owned(), self.list.public_text(&names) + &self.rules(language).text()),
        ]);
        files.extend(self.script_library());
        for row in self.list.rows.iter().filter(|row| row.method == Method::Predict) {
            let path = prediction_path(row);
            files.push((path.clone(), self.files.get(&path).map_or("?\n", String::as_str).to_owned()));
        }
        let conditions = first_conditions(self.assignment).filter(|_| self.is_proof());
        files.extend(conditions.map(|text| (PROGRAM_CONDITIONS.to_owned(), text)));
        Ok(files)
    }

    /// Returns the files of a copy that a teacher changes. It has one language, so its handout is one file.
    pub fn teacher_files(&self, language: Language) -> Result<Vec<SourceText>, String> {
        self.solution(language)?;
        let folder = format!("{}/", language.name());
        let is_copied = |path: &str| {
            let is_within = [PUBLIC, HIDDEN, "predictions/", &folder].iter().any(|folder| path.starts_with(folder));
            [TEST_LIST, ANSWER].contains(&path) || is_within && !path.ends_with(HANDOUT)
        };
        let mut files: Vec<SourceText> = self.files.clone().into_iter().filter(|(path, _)| is_copied(path)).collect();
        files.push((HANDOUT.to_owned(), self.own_handout(language)));
        files.extend(self.script_library());
        // With the library, the solution runs in its place.
        files.extend(support_files(language).into_iter().map(|(path, text)| (format!("{folder}{path}"), text)));
        Ok(files)
    }

    /// Returns the solution of the template without its markers.
    pub fn plain_solution(&self, language: Language) -> Result<String, String> {
        let (path, text) = self.solution(language)?.sources.swap_remove(0);
        Ok(text.split_inclusive('\n').filter(|line| !is_marker(Path::new(&path), line)).collect())
    }

    /// Returns the template as a protocol of one's own with this name. Fails if its class cannot have the name.
    pub fn protocol_files(&self, protocol: &str, language: Language) -> Result<Vec<SourceText>, String> {
        let main = self.plain_solution(language)?;
        // Go and Java have one scope for the names of both files. The machinery of a library takes none.
        let library = if matches!(language, Language::Go | Language::Java) { language.library().1 } else { "" };
        let library = library.split("// The rest of this file").next().unwrap_or(library);
        let has_name = |source: &str| tokens(language, source).iter().any(|token| token.is(protocol));
        let is_taken = has_name(&main) || has_name(library) || ["None", "True", "False"].contains(&protocol);
        if !is_type_name(protocol) || is_taken && protocol != PLACEHOLDER {
            let why =
                if is_type_name(protocol) { "the new program already uses this name" } else { "it becomes a class" };
            return Err(format!("expected a name for a protocol, such as LastWriteWins, found {protocol:?}: {why}"));
        }
        let own = [(language.main_file().to_owned(), main)].into_iter().chain(self.public_scenarios());
        Ok(own
            .map(|(path, text)| (path, text.replace(PLACEHOLDER, protocol)))
            .chain(support_files(language))
            .collect())
    }

    /// Returns the code in all languages that students have not written themselves.
    pub fn given_code(&self) -> Vec<SourceText> {
        let solutions = self.languages().into_iter().filter_map(|language| self.solution(language).ok());
        solutions.flat_map(|solution| solution.starter()).collect()
    }

    /// Returns the code in all languages with which a protocol of one's own begins.
    pub fn protocol_code(&self) -> Vec<SourceText> {
        let main = |language: Language| Some((language.main_file().to_owned(), self.plain_solution(language).ok()?));
        self.languages().into_iter().filter_map(main).collect()
    }

    /// Returns the section on forbidden names, which the guide's table of the library may offer.
    fn forbidden_section(&self) -> String {
        let names: Vec<String> = self.list.rules.forbidden.iter().map(|name| format!("`{name}`")).collect();
        if names.is_empty() {
            return String::new();
        }
        format!(
            "\n## Forbidden in this assignment\n\nGrading does not run a program that uses {}.\n",
            names.join(" or ")
        )
    }

    /// Returns the interface of scripts, for readers and editors, if there is a public one. Tests do not use this copy.
    fn script_library(&self) -> Option<SourceText> {
        let has_script = self.assignment.scenarios.iter().any(|(name, _)| name.ends_with(".py"));
        has_script.then(|| (format!("{PUBLIC}{}", LIBRARY.0), LIBRARY.1.to_owned()))
    }

    /// Returns the scenarios and scripts that students get.
    pub fn public_scenarios(&self) -> Vec<SourceText> {
        self.assignment.scenarios.iter().map(|(name, text)| (format!("{PUBLIC}{name}"), (*text).to_owned())).collect()
    }
}

/// Returns the library, and what else editors and Git need.
fn support_files(language: Language) -> Vec<SourceText> {
    let other = match language {
        Language::Python => Some((".gitignore", "__pycache__/\n")),
        Language::Go => Some(("go.mod", "module protocol\n\ngo 1.22\n")),
        _ => None,
    };
    [language.library()].into_iter().chain(other).map(|(path, text)| (path.to_owned(), text.to_owned())).collect()
}
