//! The folders that `pessimist new` writes for a program. Their files come from the sources that the program `pessimist` carries.

use super::folder::{SETTINGS, Settings};
use super::tokens::tokens;
use crate::Sources;
use crate::assignments::Assignment;
use crate::grading::memo;
use crate::lab::predictions::parts;
use crate::similarity::SourceText;
use crate::starter_crate::{PLACEHOLDER, is_type_name, shared_handout};
use pessimist_program::Language;
use regex::Regex;

const OWN_PROTOCOL: &str = "assignments/own-protocol";

/// The starter files in these sources.
#[derive(Clone, Copy, Debug)]
pub struct Starters<'a>(pub &'a Sources);

/// Returns whether an assignment has a skeleton, a solution and planted mistakes in Python.
pub fn is_in_python(sources: &Sources, assignment: &Assignment) -> bool {
    Starters(sources).skeleton(assignment).is_some()
}

/// Returns the path of the file in which a student writes a prediction.
pub fn prediction_path(name: &str) -> String {
    format!("predictions/{name}.txt")
}

impl Starters<'_> {
    /// Returns the `main.py` that students get and complete.
    pub fn skeleton(self, assignment: &Assignment) -> Option<&'static str> {
        self.0.text(&format!("assignments/{}/python/skeleton.py", assignment.name))
    }

    /// Returns the paths and texts of an assignment's files in Python; `None` if it is only in Rust.
    pub fn assignment_files(self, assignment: &Assignment) -> Option<Vec<SourceText>> {
        let own_sections = self.0.text(&format!("assignments/{}/python/handout.md", assignment.name))?;
        let handout =
            format!("{}\n{}", with_sections(assignment.handout, own_sections), shared_handout(assignment, "python"));
        let mut files = program_files(Language::Python, self.skeleton(assignment)?);
        files.extend([
            ("HANDOUT.md".to_owned(), with_program_commands(&handout)),
            (memo::FILE.to_owned(), memo::BLANK.to_owned()),
            (SETTINGS.to_owned(), Settings::initial_text(assignment.name)),
        ]);
        files.extend(
            assignment.scenarios.iter().map(|(name, text)| (format!("scenarios/{name}"), (*text).to_owned())),
        );
        for (name, text) in assignment.snapshots {
            let text = text.replace('\r', "");
            files.push((prediction_path(name.trim_end_matches(".snap")), format!("{}\n", parts(&text).1)));
        }
        Some(files)
    }

    /// Returns the main file of a small protocol, to be changed into any other.
    pub fn main_file(self, language: Language) -> Result<&'static str, String> {
        let main = self.0.text(&format!("{OWN_PROTOCOL}/{}", language.main_file()));
        main.ok_or_else(|| format!("this program carries no {}", language.main_file()))
    }

    /// Returns all main files from which a student can have begun an assignment.
    pub fn given_code(self, assignment: &Assignment) -> Vec<SourceText> {
        let own = Language::ALL.iter().filter_map(|&language| Some((language, self.main_file(language).ok()?)));
        let all = own.chain(self.skeleton(assignment).map(|skeleton| (Language::Python, skeleton)));
        all.map(|(language, text)| (language.main_file().to_owned(), text.to_owned())).collect()
    }

    /// Returns the paths and texts of a folder with that protocol under this name. Fails if its class cannot have the name.
    pub fn protocol_files(self, protocol: &str, language: Language) -> Result<Vec<SourceText>, String> {
        let main = self.main_file(language)?;
        // Go and Java have one scope for the names of both files.
        let library = if matches!(language, Language::Go | Language::Java) { language.library().1 } else { "" };
        let has_name = |source: &str| tokens(language, source).iter().any(|token| token.is(protocol));
        let is_taken = has_name(main) || has_name(library) || ["None", "True", "False"].contains(&protocol);
        if !is_type_name(protocol) || is_taken && protocol != PLACEHOLDER {
            let why =
                if is_type_name(protocol) { "the new program already uses this name" } else { "it becomes a class" };
            return Err(format!("expected a name for a protocol, such as LastWriteWins, found {protocol:?}: {why}"));
        }
        let mut files = program_files(language, &main.replace(PLACEHOLDER, protocol));
        for name in ["first.ron", "crashes.ron"] {
            let text = self.0.text(&format!("{OWN_PROTOCOL}/program-scenarios/{name}"));
            files.extend(text.map(|text| (format!("scenarios/{name}"), text.replace(PLACEHOLDER, protocol))));
        }
        Ok(files)
    }
}

/// Returns the main file, the library, and what else editors and Git need.
fn program_files(language: Language, main: &str) -> Vec<SourceText> {
    let other = match language {
        Language::Python => Some((".gitignore", "__pycache__/\n")),
        Language::Go => Some(("go.mod", "module protocol\n\ngo 1.21\n")),
        _ => None,
    };
    let files = [(language.main_file(), main), language.library()].into_iter().chain(other);
    files.map(|(path, text)| (path.to_owned(), text.to_owned())).collect()
}

/// Returns a handout in which each of the `own` sections replaces the one with the same heading.
pub(super) fn with_sections(handout: &str, own: &str) -> String {
    let (handout, own) = (handout.replace('\r', ""), format!("\n{}", own.replace('\r', "")));
    let chosen = handout.split("\n## ").map(|section| {
        let same = own.split("\n## ").find(|other| other.lines().next() == section.lines().next());
        format!("{}\n", same.unwrap_or(section).trim_end())
    });
    chosen.collect::<Vec<_>>().join("\n## ")
}

/// Replaces the commands of a crate in a handout by those of a program.
fn with_program_commands(handout: &str) -> String {
    let command = Regex::new("`cargo run -- ([^`]+)`").expect("the pattern is valid");
    let handout =
        handout.replace("`cargo test`", "`pessimist test`").replace("`cargo run -- help ", "`pessimist help ");
    command.replace_all(&handout, "`pessimist $1 --program .`").into_owned()
}
