//! The versions of compilers and interpreters. `test` records the student's, so that `grade` notices code for a newer one than its own.

use super::files::{read_text, write_text};
use super::folder::program_sources;
use pessimist_program::{Language, Tool, python_itself};
use regex::Regex;
use std::fmt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::LazyLock;

/// The file in a student's folder. It has a comment, the version, and a hash of the sources, each on a line.
pub const TESTED_WITH: &str = "tested-with.txt";

const COMMENT: &str =
    "# Written by `pessimist test`. Hand it in: it protects your mark if the grader has an older version.";

static NUMBER: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"[0-9]+(\.[0-9]+){0,3}").expect("the pattern is valid"));

/// A version such as `Python 3.11.7`.
#[derive(Debug)]
pub struct Version {
    /// `None` for Rust.
    language: Option<Language>,
    numbers: Vec<u32>,
}

impl Version {
    /// Asks the compiler or the interpreter of this machine.
    pub fn installed(language: Language) -> Option<Version> {
        let (tool, argument) = match language {
            Language::Python => (python_itself(), "--version"),
            Language::JavaScript => (Tool::Node.find(), "--version"),
            Language::Go => (Tool::Go.find(), "version"),
            _ => (Tool::Javac.find(), "--version"),
        };
        // In the folder of a module, Go would name the version that the module asks for.
        Version::from_command(
            Some(language),
            Command::new(tool.ok()?).arg(argument).current_dir(std::env::temp_dir()),
        )
    }

    fn from_command(language: Option<Language>, command: &mut Command) -> Option<Version> {
        let output = command.stdin(Stdio::null()).output().ok()?;
        Version::from_text(language, &String::from_utf8_lossy(&output.stdout))
    }

    fn from_text(language: Option<Language>, text: &str) -> Option<Version> {
        let numbers = NUMBER.find(text)?.as_str().split('.').map(str::parse);
        Some(Version { language, numbers: numbers.collect::<Result<_, _>>().ok()? })
    }

    /// Returns whether it can have features that the other version lacks. A later patch has none.
    pub fn is_newer_than(&self, other: &Version) -> bool {
        self.numbers.iter().take(2).gt(other.numbers.iter().take(2))
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = match self.language {
            None => "Rust",
            Some(Language::Python) => "Python",
            Some(Language::JavaScript) => "Node.js",
            Some(Language::Go) => "Go",
            Some(_) => "Java",
        };
        let numbers: Vec<String> = self.numbers.iter().map(u32::to_string).collect();
        write!(f, "{name} {}", numbers.join("."))
    }
}

pub fn rust_version() -> Option<&'static Version> {
    static FOUND: LazyLock<Option<Version>> =
        LazyLock::new(|| Version::from_command(None, Command::new("rustc").arg("--version")));
    FOUND.as_ref()
}

/// Records that the program in a student's folder starts with this machine's version. A folder that cannot be written gets no record.
pub fn record_version(folder: &Path) {
    if version_at_home(folder).is_none()
        && let Some(record) = record_with(folder, Version::installed)
    {
        _ = write_text(&folder.join(TESTED_WITH), &record);
    }
}

/// Returns the text of that record for a version such as `3.14.2`. The live page has an interpreter of its own.
pub fn version_record(folder: &Path, version: &str) -> Option<String> {
    record_with(folder, |language| Version::from_text(Some(language), version))
}

fn record_with(folder: &Path, version_of: impl FnOnce(Language) -> Option<Version>) -> Option<String> {
    let (language, hash) = hashed_sources(folder)?;
    Some(format!("{COMMENT}\n{}\n{hash}\n", version_of(language)?))
}

/// Returns the version with which exactly these sources have started in `pessimist test`.
pub fn version_at_home(folder: &Path) -> Option<Version> {
    let text = read_text(&folder.join(TESTED_WITH)).ok()?;
    let [_, version, recorded, ..] = text.lines().collect::<Vec<_>>()[..] else { return None };
    let (language, hash) = hashed_sources(folder)?;
    Version::from_text(Some(language), version).filter(|_| recorded.trim() == hash)
}

fn hashed_sources(folder: &Path) -> Option<(Language, String)> {
    let (language, sources) = program_sources(folder).ok()?;
    // Editors and Git change the ends of lines.
    let lines: Vec<&str> = sources.iter().flat_map(|(_, text)| text.trim_end().lines().map(str::trim_end)).collect();
    Some((language, blake3::hash(lines.join("\n").as_bytes()).to_hex()[..16].to_owned()))
}
