//! The languages that have a library, and the names of their files.

use std::path::{Path, PathBuf};

/// A language for which Pessimist has a library.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Language {
    /// Python 3.9 or later.
    Python,
    /// JavaScript, with Node.js 26 or later.
    JavaScript,
    /// Go 1.22 or later.
    Go,
    /// Java 17 or later.
    Java,
}

impl Language {
    /// All languages.
    pub const ALL: &[Language] = &[Language::Python, Language::JavaScript, Language::Go, Language::Java];

    /// Returns its name in lower case.
    pub const fn name(self) -> &'static str {
        ["python", "javascript", "go", "java"][self as usize]
    }

    /// Returns the name of the file that starts the program in a folder.
    pub const fn main_file(self) -> &'static str {
        ["main.py", "main.mjs", "main.go", "Main.java"][self as usize]
    }

    /// Returns the name and the text of its library, which belongs next to a program's own files.
    pub const fn library(self) -> (&'static str, &'static str) {
        match self {
            Language::Python => ("pessimist.py", include_str!("../../languages/python/pessimist.py")),
            Language::JavaScript => ("pessimist.mjs", include_str!("../../languages/javascript/pessimist.mjs")),
            Language::Go => ("pessimist.go", include_str!("../../languages/go/pessimist.go")),
            Language::Java => ("Pessimist.java", include_str!("../../languages/java/Pessimist.java")),
        }
    }

    /// Returns the language of a source file, by its extension.
    pub fn from_file(path: &Path) -> Option<Language> {
        match path.extension()?.to_str()?.to_ascii_lowercase().as_str() {
            "py" => Some(Language::Python),
            "mjs" | "js" => Some(Language::JavaScript),
            "go" => Some(Language::Go),
            "java" => Some(Language::Java),
            _ => None,
        }
    }

    /// Returns the languages whose main files are in a folder.
    pub fn in_folder(folder: &Path) -> Vec<Language> {
        Language::ALL.iter().copied().filter(|language| folder.join(language.main_file()).is_file()).collect()
    }

    /// Returns the main file of the program in this file or folder, with its language.
    pub(crate) fn find_main_file(path: &Path) -> Option<(PathBuf, Language)> {
        let file = match Language::in_folder(path)[..] {
            [language] => path.join(language.main_file()),
            _ => path.to_owned(),
        };
        let language = Language::from_file(&file)?;
        file.is_file().then_some((file, language))
    }
}

/// Returns the last part of a path, for messages.
pub fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or(path.as_os_str()).to_string_lossy().into_owned()
}
