//! The tests that `pessimist test` runs on a program, and those among them that an assignment has.

use super::files::read_text;
use super::folder::SETTINGS;
use super::own_tests::added_tests;
use crate::assignment_folder::{OWN_PREFIX, at_line};
use crate::assignments::{self, How};
use crate::skeletons::test_list::{HAS_HIDDEN, Method, PUBLIC, Row, STEPS_OF_SEED, TEST_LIST, TestList};
use pessimist_node::FactKind;
use pessimist_scenario::nearest;
use std::io;
use std::path::Path;

/// A test that students can run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicTest {
    /// The requirement, in words.
    pub name: String,
    /// The scenario's path in the student's folder.
    pub scenario: String,
    /// The way to run the scenario.
    pub how: How,
    /// The file with the student's prediction of the run, and the kinds of facts that it lists.
    pub prediction: Option<(String, Vec<FactKind>)>,
    /// Whether it checks the student's conditions for a proof.
    pub has_conditions: bool,
    /// Whether the run is compared with its snapshot.
    pub has_snapshot: bool,
    /// The number of states after which a search stops and passes, if the scenario has no limit of its own.
    pub most_states: Option<u64>,
    /// The reason why it cannot be run. Such a test fails.
    pub obstacle: Option<String>,
}

impl PublicTest {
    /// Creates a test without a prediction, conditions or a snapshot.
    pub fn new(name: String, scenario: &str, how: How) -> Self {
        PublicTest {
            name,
            scenario: scenario.to_owned(),
            how,
            prediction: None,
            has_conditions: false,
            has_snapshot: false,
            most_states: None,
            obstacle: None,
        }
    }

    /// Creates the test that compares a scenario's own run with its snapshot.
    pub(super) fn with_snapshot(file: &str) -> Self {
        PublicTest { has_snapshot: true, ..PublicTest::new(format!("{file} with its own seed"), file, How::Run) }
    }

    /// Creates a test that fails, for a file or a function that cannot be run.
    pub(super) fn unusable(path: &str, why: String) -> Self {
        PublicTest { obstacle: Some(why), ..PublicTest::new(path.to_owned(), path, How::Run) }
    }
}

/// Returns the tests in a student's folder for the assignment with this name: those of its list, and then those of the student's scenarios.
pub fn assignment_tests(name: &str, folder: &Path) -> Result<Vec<PublicTest>, String> {
    let path = folder.join(TEST_LIST);
    let shown = path.display().to_string();
    let text = read_text(&path).map_err(|error| without_list(name, folder, &shown, &error))?;
    let list = TestList::parse(&text).map_err(|error| at_line(&shown, &text, error))?;
    let mut tests = Vec::new();
    for row in list.rows.iter().filter(|row| !row.is_hidden() && row.method != Method::Example) {
        let kinds = (row.method == Method::Predict).then(|| fact_kinds(row)).transpose();
        let kinds = kinds.map_err(|why| at_line(&shown, &text, (row.line, why)))?;
        tests.push(PublicTest {
            prediction: kinds.map(|kinds| (prediction_path(row), kinds)),
            has_conditions: list.is_proof(),
            ..PublicTest::new(row.public_name(), &row.scenario, how(row.method))
        });
    }
    if tests.is_empty() {
        return Err(format!("there is nothing to test: {shown} lists no public test"));
    }
    Ok([tests, added_tests(&list.rows, folder)].concat())
}

/// Returns whether the assignment with this name has tests that the student's folder lacks.
pub fn has_hidden_tests(name: &str, folder: &Path) -> bool {
    let ours = assignments::test_list(name).and_then(|text| TestList::parse(text).ok());
    ours.is_some_and(|list| list.rows.iter().any(Row::is_hidden))
        || read_text(&folder.join(TEST_LIST)).is_ok_and(|text| text.contains(HAS_HIDDEN))
}

fn without_list(name: &str, folder: &Path, path: &str, error: &io::Error) -> String {
    let near =
        nearest(name, assignments::listed_names()).filter(|near| *near != name && !name.starts_with(OWN_PREFIX));
    match near {
        Some(near) => {
            format!("{}: there is no assignment {name:?}\nnearest: {near}", folder.join(SETTINGS).display())
        }
        None => format!(
            "{path} cannot be read: {error}\nIt lists the public tests. Copy it and {PUBLIC} from the folder that you were given, or from a new one."
        ),
    }
}

/// Returns the path of the file in which a student writes a prediction.
pub(crate) fn prediction_path(row: &Row) -> String {
    format!("predictions/{}.txt", row.stem())
}

pub(crate) fn how(method: Method) -> How {
    match method {
        Method::Seeds(seeds) => How::Sweep(seeds),
        Method::Hunt(steps) => How::Sweep(steps.div_ceil(STEPS_OF_SEED)),
        Method::Search | Method::Prove => How::Explore,
        Method::Once | Method::Predict | Method::Example => How::Run,
    }
}

/// Returns the kinds of facts that a prediction lists.
pub(crate) fn fact_kinds(row: &Row) -> Result<Vec<FactKind>, String> {
    let kind = |word: &str| match FactKind::ALL.iter().find(|kind| kind.name() == word) {
        Some(FactKind::Note) => {
            Err("notes cannot be predicted, because they include what a student prints".to_owned())
        }
        Some(kind) => Ok(*kind),
        None => {
            let near = nearest(word, FactKind::ALL.iter().map(|kind| kind.name()));
            let near = near.map_or(String::new(), |name| format!("nearest: {name}; "));
            Err(format!("expected a kind of fact, found {word:?}\n{near}pessimist help facts  lists them"))
        }
    };
    row.kinds().map(kind).collect()
}
