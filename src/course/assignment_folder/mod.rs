//! An assignment as a folder: a teacher's own, or one of ours that the program carries. `book/src/your-own-assignment.md` describes it.

pub mod check;
mod copies;
mod handout;
pub mod luck;
mod mistakes;
pub mod mutants;
mod provided;
pub mod samples;
pub mod site;
pub mod solution;
mod starters;

use crate::Sources;
use crate::assignments::{self, Assignment, File, Test};
use crate::lab::inherited::earlier_parts;
use crate::programs::files::read_valid_text;
use crate::programs::folder::SETTINGS;
use crate::programs::misnamed::with_plain_extension;
use crate::programs::public_tests::{fact_kinds, how};
use crate::scripts::LIBRARY;
use crate::skeletons::test_list::{
    HIDDEN, LineError, Method, PUBLIC, Row, ScriptName, TEST_LIST, TestList, check_forbidden,
};
use crate::skeletons::title;
use pessimist_program::Language;
use pessimist_scenario::{Scenario, nearest};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

const HANDOUT: &str = "handout.md";

/// The folder of ours with the small assignment from which teachers begin. It is no part of the course.
pub const TEMPLATE: &str = "template";

/// In a student's settings, the beginning of the name of a teacher's own assignment. So it is never taken for one of ours.
pub const OWN_PREFIX: &str = "./";

/// Maximum size of a file in bytes: our choice.
const LARGEST_FILE: u64 = 1 << 20;

/// The extensions of the files that are read, besides those of sources.
const EXTENSIONS: [&str; 3] = ["md", "ron", "txt"];

/// An assignment with all its files.
#[derive(Clone, Debug)]
pub struct AssignmentFolder {
    /// Its tests and scenarios.
    pub assignment: &'static Assignment,
    /// The teacher's folder; `None` if the program carries it.
    pub path: Option<PathBuf>,
    list: TestList,
    files: BTreeMap<String, String>,
}

/// The files of an assignment that its tests need, for another process.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Exam {
    name: String,
    files: BTreeMap<String, String>,
}

impl Exam {
    pub fn assignment(self) -> Result<&'static Assignment, String> {
        AssignmentFolder::from_files(&self.name, None, self.files).map(|folder| folder.assignment)
    }
}

impl AssignmentFolder {
    /// Returns the assignments that the program carries, in the order of the course.
    pub fn all_carried(sources: &Sources) -> Vec<AssignmentFolder> {
        let lists = sources.library.iter().filter_map(|(path, _)| path.strip_suffix(TEST_LIST)?.strip_suffix('/'));
        let names = lists.filter_map(|folder| folder.strip_prefix("assignments/")).filter(|name| *name != TEMPLATE);
        let mut all: Vec<_> = names.filter_map(|name| AssignmentFolder::from_sources(sources, name)).collect();
        all.sort_by_key(|folder| (folder.assignment.number, folder.assignment.name));
        all
    }

    /// Returns one of ours, or [`TEMPLATE`].
    pub fn from_sources(sources: &Sources, name: &str) -> Option<AssignmentFolder> {
        let prefix = format!("assignments/{name}/");
        let within = |(path, content): &(&str, &[u8])| {
            Some((path.strip_prefix(&prefix)?.to_owned(), String::from_utf8_lossy(content).replace('\r', "")))
        };
        let files = sources.library.iter().chain(sources.solutions).filter_map(within).collect();
        let folder = AssignmentFolder::from_files(name, None, files).ok()?;
        // Only the library has the files of a crate.
        Some(AssignmentFolder { assignment: assignments::find(name).unwrap_or(folder.assignment), ..folder })
    }

    /// Returns whether a folder is meant to be an assignment, and not a student's copy of one.
    pub fn is_at(path: &Path) -> bool {
        path.join(TEST_LIST).is_file() && !path.join(SETTINGS).exists()
    }

    /// Reads a teacher's folder, and refuses it if its list, a scenario or the markers of a solution have a mistake.
    pub fn from_path(path: &Path) -> Result<AssignmentFolder, String> {
        let shown = path.display();
        if !AssignmentFolder::is_at(path) {
            let why = match path.is_dir() {
                false => format!("there is no folder {shown}"),
                true if path.join(SETTINGS).exists() => format!("{shown} is a student's folder"),
                true => format!("{shown} has no file {TEST_LIST}"),
            };
            return Err(format!("{why}\nexpected a folder that  pessimist assignment new  has created"));
        }
        let absolute = path.canonicalize().map_err(|error| format!("{shown} cannot be read: {error}"))?;
        let name = plain_name(&absolute.file_name().unwrap_or_default().to_string_lossy());
        let folder = AssignmentFolder::from_files(&name, Some(path.to_owned()), read_files(path)?)?;
        let list = &folder.files[TEST_LIST];
        check_forbidden(list).map_err(|error| at_line(&folder.shown(TEST_LIST), list, error))?;
        folder.list.rows.iter().try_for_each(|row| folder.check_row(row))?;
        if folder.languages().is_empty() {
            let file = |language: &Language| format!("{}/{}", language.name(), language.main_file());
            let accepted: Vec<String> = Language::ALL.iter().map(file).collect();
            return Err(format!("{shown} has no solution: expected one of the files {}", accepted.join(" ")));
        }
        Ok(folder)
    }

    fn from_files(name: &str, path: Option<PathBuf>, files: BTreeMap<String, String>) -> Result<Self, String> {
        let shown = |file: &str| shown_in(path.as_deref(), file);
        let text = |file: &str| files.get(file).ok_or_else(|| format!("there is no file {}", shown(file)));
        let list = TestList::parse(text(TEST_LIST)?)
            .map_err(|error| at_line(&shown(TEST_LIST), &files[TEST_LIST], error))?;
        let handout = text(HANDOUT)?;
        let title =
            title(handout).ok_or_else(|| format!("{}: expected a line `# TITLE`, found none", shown(HANDOUT)))?;
        let scenarios = |folder: &str| -> &'static [File] {
            let others = files
                .keys()
                .filter_map(|path| path.strip_prefix(folder))
                .filter(|name| name.ends_with(".ron") || name.ends_with(".py") && *name != LIBRARY.0);
            // The list cannot name a file such as `first - Copy.ron`.
            let others = others.filter(|name| !name.contains(char::is_whitespace));
            let file = |name: String| Some((leaked(&name), leaked(files.get(&format!("{folder}{name}"))?)));
            list.in_order(folder, others.map(str::to_owned)).into_iter().filter_map(file).collect::<Vec<_>>().leak()
        };
        let test = |row: &Row| Test {
            name: leaked(&row.text),
            scenario: leaked(&row.scenario),
            how: how(row.method),
            points: row.points,
        };
        let exam: Vec<Test> = list.rows.iter().filter(|row| row.is_graded()).map(test).collect();
        if exam.iter().all(|test| test.points == 0) {
            return Err(format!("{}: expected a test with points, found none", shown(TEST_LIST)));
        }
        // Our own assignments are constants, so the type has static texts. A command reads an assignment once.
        let assignment = Box::leak(Box::new(Assignment {
            name: leaked(name),
            number: list.number,
            title: leaked(title),
            handout: leaked(handout),
            skeleton: "",
            given: &[],
            tests: "",
            scenarios: scenarios(PUBLIC),
            snapshots: &[],
            hidden: scenarios(HIDDEN),
            exam: exam.leak(),
        }));
        Ok(AssignmentFolder { assignment, path, list, files })
    }

    /// Refuses a row that no solution could pass, or that every solution would pass.
    fn check_row(&self, row: &Row) -> Result<(), String> {
        let wrong = |why: String| at_line(&self.shown(TEST_LIST), &self.files[TEST_LIST], (row.line, why));
        let script = ScriptName::parse(&row.scenario);
        let read = |file: &str| {
            self.files.get(file).ok_or_else(|| {
                let near = nearest(file, self.files.keys().map(String::as_str));
                let advice = match script {
                    Some(script) if script.file != file => {
                        "\nA script continues the scenario with its name, which has the cluster.".to_owned()
                    }
                    _ => near.map_or(String::new(), |path| format!("\nnearest: {path}")),
                };
                wrong(format!("there is no file {}{advice}", self.shown(file)))
            })
        };
        script.map(|script| read(script.file)).transpose()?;
        let text = read(&row.scenario_file())?;
        let path = self.shown(&row.scenario_file());
        let scenario =
            Scenario::parse(&path, text, None).map_err(|error| format!("{path} has a mistake\n{error}"))?;
        let needs = |field: &str| Err(wrong(format!("expected the field `{field}` in {}, found none", row.scenario)));
        let has_promise = !scenario.invariant().is_empty();
        let is_kept_find = scenario.has_stored_model() || !scenario.stored_handlers().is_empty();
        let has_hunt = scenario.tree.field("hunt").is_some() && !is_kept_find;
        let inherits = !earlier_parts(&scenario).map_err(|why| format!("{path}: {why}"))?.is_empty();
        let can_inherit = row.is_hidden() && script.is_none() && matches!(row.method, Method::Seeds(_));
        match row.method {
            _ if inherits && !can_inherit => {
                Err(wrong(format!("{path} has the field `inherits`: expected {HIDDEN}NAME.ron and `N seeds`")))
            }
            _ if script.is_some() && scenario.plan.schedule.is_some() => {
                Err(wrong("a script cannot continue a `schedule`".to_owned()))
            }
            _ if script.is_some() => Ok(()),
            Method::Predict => fact_kinds(row).map(drop).map_err(wrong),
            Method::Prove if !has_promise => needs("prove"),
            Method::Search | Method::Seeds(_) if has_promise && !self.list.is_proof() => Err(wrong(format!(
                "{} has the field `prove`, but no test has `prove`; remove the field, or add such a test",
                row.scenario
            ))),
            Method::Search if scenario.tree.field("explore").is_none() => needs("explore"),
            Method::Hunt(_) if !has_hunt => {
                Err(wrong(format!("a hunt needs the field `hunt` in {}: add  hunt: ()  or its limits", row.scenario)))
            }
            Method::Seeds(_) if has_hunt => Err(wrong(format!(
                "{} has the field `hunt`: write `hunt N steps`, or remove the field",
                row.scenario
            ))),
            Method::Once | Method::Seeds(_) | Method::Hunt(_) if scenario.expect.is_empty() => needs("expect"),
            _ => Ok(()),
        }
    }

    /// Returns the languages in which it has a solution, without Rust.
    pub fn languages(&self) -> Vec<Language> {
        let has_solution = |it: &Language| self.files.contains_key(&format!("{}/{}", it.name(), it.main_file()));
        Language::ALL.iter().copied().filter(has_solution).collect()
    }

    /// Returns whether it can be handed out as a crate.
    pub fn is_in_rust(&self) -> bool {
        !self.assignment.skeleton.is_empty()
    }

    /// Returns whether students write the conditions of a proof, and no code.
    pub fn is_proof(&self) -> bool {
        self.list.is_proof()
    }

    /// Returns whether a test is a script.
    pub fn has_scripts(&self) -> bool {
        self.list.rows.iter().any(|row| ScriptName::parse(&row.scenario).is_some())
    }

    /// Returns the name that a student's settings have for it.
    pub fn name_in_settings(&self) -> String {
        format!("{}{}", if self.path.is_some() { OWN_PREFIX } else { "" }, self.assignment.name)
    }

    /// Returns a hash of all its files.
    pub fn digest(&self) -> String {
        blake3::hash(serde_json::json!(self.files).to_string().as_bytes()).to_hex().to_string()
    }

    pub fn exam(&self) -> Exam {
        let mut files = self.files.clone();
        files.retain(|path, _| path == TEST_LIST || path.starts_with(PUBLIC) || path.starts_with(HIDDEN));
        files.insert(HANDOUT.to_owned(), format!("# {}", self.assignment.title));
        Exam { name: self.assignment.name.to_owned(), files }
    }

    /// Returns the path of one of its files for messages.
    fn shown(&self, file: &str) -> String {
        shown_in(self.path.as_deref(), file)
    }
}

fn shown_in(folder: Option<&Path>, file: &str) -> String {
    folder.map_or_else(|| file.to_owned(), |folder| folder.join(file).display().to_string())
}

/// Returns the message for a mistake in a file, with the line itself.
pub(crate) fn at_line(path: &str, text: &str, (number, why): LineError) -> String {
    let line = text.lines().nth(number - 1).unwrap_or_default();
    let (first, more) =
        why.split_once('\n').map_or((&why[..], String::new()), |(first, more)| (first, format!("\n{more}")));
    format!("{path}:{number}: {first}\n{number:>4} | {}{more}", pessimist_trace::shown(line.trim()))
}

fn leaked(text: &str) -> &'static str {
    text.to_owned().leak()
}

/// Returns a folder's name as one word in lower case.
fn plain_name(folder: &str) -> String {
    let lower = folder.to_lowercase();
    let words =
        lower.split(|letter: char| !letter.is_alphanumeric() && letter != '_').filter(|word| !word.is_empty());
    Some(words.collect::<Vec<_>>().join("-")).filter(|name| !name.is_empty()).unwrap_or("assignment".to_owned())
}

/// Reads the texts and the sources in a folder and in those subfolders that the format has.
fn read_files(root: &Path) -> Result<BTreeMap<String, String>, String> {
    let languages = Language::ALL
        .iter()
        .flat_map(|language| ["", samples::SAMPLE_FOLDER].map(|within| format!("{}/{within}", language.name())));
    let mut files: BTreeMap<String, String> = BTreeMap::new();
    for within in ["", PUBLIC, HIDDEN, "predictions/"].map(str::to_owned).into_iter().chain(languages) {
        for entry in fs::read_dir(root.join(&within)).into_iter().flatten().flatten() {
            let (path, name) = (entry.path(), with_plain_extension(&entry.file_name().to_string_lossy()));
            // Of `a.ron` and `a.RON`, the first one counts.
            if !path.ends_with(&name) && files.contains_key(&format!("{within}{name}")) {
                continue;
            }

            let is_text =
                Path::new(&name).extension().is_some_and(|extension| EXTENSIONS.iter().any(|it| extension == *it));
            // Editors keep hidden files next to the real ones.
            if (is_text || Language::from_file(&path).is_some()) && path.is_file() && !name.starts_with('.') {
                let text =
                    read_small(&path).map_err(|error| format!("{} cannot be read: {error}", path.display()))?;
                files.insert(format!("{within}{name}"), text);
            }
        }
    }
    Ok(files)
}

fn read_small(path: &Path) -> io::Result<String> {
    if fs::metadata(path)?.len() > LARGEST_FILE {
        return Err(io::Error::other(format!("expected at most {} MB", LARGEST_FILE >> 20)));
    }
    read_valid_text(path)
}
