//! Reads the folder of a student who writes a program: its settings and its source files.

use super::files::{Entry, entries, file_size, read_text};
use super::imports::follow_imports;
use crate::SourceText;
use crate::lab::Hints;
use pessimist_node::SharedSort;
use pessimist_program::Language;
use regex::Regex;
use std::io;
use std::path::Path;
use std::sync::LazyLock;
use toml::de::DeTable;

/// The file that names the assignment.
pub const SETTINGS: &str = "pessimist.toml";

/// Maximum size of a source file in bytes, and maximum depth of its folder: our choice.
const LARGEST_SOURCE: u64 = 1 << 20;
const DEEPEST_FOLDER: usize = 12;

static ASSIGNMENT: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"(?m)(?:^|[.{,])\s*["']?assignment["']?\s*=\s*["'“”„‘’]?\s*((?:\./)?[\w-]+)"#)
        .expect("the pattern is valid")
});

/// The content of [`SETTINGS`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Settings {
    /// The name of the assignment; `None` for a protocol of one's own.
    pub assignment: Option<String>,
    /// How much a failing test explains.
    pub hints: Hints,
}

impl Settings {
    /// Reads the settings of a folder. Without the file, they have their defaults.
    pub fn read(folder: &Path) -> Result<Settings, String> {
        let path = folder.join(SETTINGS);
        match read_text(&path) {
            Ok(text) => Settings::parse(&text).map_err(|why| format!("{}, {why}", path.display())),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Settings::default()),
            Err(error) => Err(format!("{} cannot be read: {error}", path.display())),
        }
    }

    pub(super) fn parse(text: &str) -> Result<Settings, String> {
        let table = DeTable::parse(text).map_err(|error| {
            let offset = error.span().unwrap_or_default().start;
            format!("{} ({})", unexpected_setting(text, offset), error.message())
        })?;

        let mut settings = Settings::default();
        for (key, value) in table.get_ref() {
            let name = value.get_ref().as_str();
            let hints = value.get_ref().as_integer().and_then(|number| Hints::from_number(number.as_str()));
            match (key.get_ref().as_ref(), name, hints) {
                ("assignment", Some(name), _) => settings.assignment = Some(name.trim().to_lowercase()),
                ("hints", _, Some(hints)) => settings.hints = hints,
                _ => return Err(unexpected_setting(text, key.span().start)),
            }
        }
        Ok(settings)
    }

    /// Returns the assignment that the settings of a program or a crate name, whatever mistakes their other lines have.
    pub(crate) fn named_assignment(text: &str) -> Option<String> {
        let mut lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
        lines.find_map(|line| Some(ASSIGNMENT.captures(line)?[1].to_lowercase()))
    }

    pub(crate) fn initial_text(assignment: &str) -> String {
        format!(
            "assignment = \"{assignment}\"\n\n\
             # How much a failing test explains: 1 the property and the story, 2 also a question, 3 also the causes and their lines.\nhints = 1\n"
        )
    }
}

/// Describes the mistake in the line of the settings that contains the byte at `offset`.
fn unexpected_setting(text: &str, offset: usize) -> String {
    let index = text.bytes().take(offset).filter(|byte| *byte == b'\n').count();
    let line = text.lines().nth(index).unwrap_or_default();
    let setting = line.split('#').next().unwrap_or_default().trim();
    format!("line {}: expected assignment = \"NAME\", or hints = 1, 2 or 3, found {setting:?}", index + 1)
}

/// Returns whether a folder is meant to contain a program, and no crate.
pub fn is_program(folder: &Path) -> bool {
    !folder.join("src/lib.rs").is_file()
        && (folder.join(SETTINGS).is_file() || !Language::in_folder(folder).is_empty())
}

/// Returns the language of the program in a folder, and its sources without the library, the main file first.
pub fn program_sources(folder: &Path) -> Result<(Language, Vec<SourceText>), String> {
    sources_with_provided(folder, &[])
}

/// Like [`program_sources`], with the teacher's files in place of the student's copies.
pub fn sources_with_provided(folder: &Path, provided: &[SourceText]) -> Result<(Language, Vec<SourceText>), String> {
    let has_main_file = |language: &Language| file_size(&folder.join(language.main_file())).is_some();
    let language = match Language::ALL.iter().copied().filter(has_main_file).collect::<Vec<_>>()[..] {
        [language] => language,
        [one, other, ..] => {
            return Err(format!("expected one program, found {} and {}", one.main_file(), other.main_file()));
        }
        [] => {
            let accepted: Vec<&str> = Language::ALL.iter().map(|language| language.main_file()).collect();
            return Err(format!("expected one of the files {}, found none", accepted.join(" ")));
        }
    };
    let mut paths = Vec::new();
    list(folder, "", language, &mut paths).map_err(|error| format!("the folder cannot be read: {error}"))?;
    paths.extend(provided.iter().map(|(path, _)| path.clone()));
    paths.shared_sort();
    paths.dedup();
    if paths.extract_if(.., |path| path == language.main_file()).count() == 0 {
        return Err(format!(
            "expected a plain file with exactly the name {}, found a link or another name",
            language.main_file()
        ));
    }
    let read = |path: &str| match provided.iter().find(|(other, _)| other == path) {
        Some((_, text)) => Ok(text.clone()),
        None => read_source(&folder.join(path)).map_err(|error| format!("{path} cannot be read: {error}")),
    };
    Ok((language, follow_imports(language, read(language.main_file())?, paths, &read)?))
}

/// Reads a source whose comments may have any encoding.
fn read_source(path: &Path) -> io::Result<String> {
    if file_size(path) > Some(LARGEST_SOURCE) {
        return Err(io::Error::other(format!("expected at most {} MB", LARGEST_SOURCE >> 20)));
    }
    read_text(path)
}

/// Adds the paths of the sources in a subfolder. Links are left out, because they could lead to the teacher's files.
fn list(root: &Path, within: &str, language: Language, paths: &mut Vec<String>) -> io::Result<()> {
    for (name, kind) in entries(&root.join(within))? {
        let path = format!("{within}{name}");
        if name.starts_with('.')
            || ["node_modules", "site-packages"].contains(&name.as_str())
            || path.eq_ignore_ascii_case(language.library().0)
        {
            continue;
        }
        if kind == Entry::Folder && within.matches('/').count() < DEEPEST_FOLDER {
            list(root, &format!("{path}/"), language, paths)?;
        } else if kind == Entry::File && Language::from_file(Path::new(&name)) == Some(language) {
            paths.push(path);
        }
    }
    Ok(())
}
