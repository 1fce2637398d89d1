//! The tests that a student's own scenarios and scripts ask for.

use super::files::{Entry, entries, file_size, read_text};
use super::misnamed::{misnamed, with_plain_extension};
use super::public_tests::PublicTest;
use super::script_tests::{ScriptTest, script_tests};
use crate::assignments::How;
use crate::exam::examiner::SEEDS;
use crate::skeletons::test_list::{PUBLIC, Row};
use pessimist_program::Language;
use pessimist_scenario::Scenario;
use std::collections::BTreeMap;
use std::io;
use std::path::Path;

/// Number of seeds for each scenario of a protocol of one's own: our choice, a few seconds.
const OWN_SEEDS: u64 = 200;

/// Number of states after which the search of a scenario without the field `states` stops: our choice, a few seconds.
const OWN_STATES: u64 = 20_000;

/// Returns the tests that a student has added to those in the `given` rows. They use the seeds with which grading tries them.
pub(super) fn added_tests(given: &[Row], folder: &Path) -> Vec<PublicTest> {
    tests_in(folder, given, SEEDS.end).unwrap_or_default()
}

/// Returns the tests of a protocol of one's own.
pub fn own_tests(folder: &Path) -> io::Result<Vec<PublicTest>> {
    tests_in(folder, &[], OWN_SEEDS)
}

/// The files below a folder `scenarios`, by their paths in the student's folder.
#[derive(Default)]
struct Found {
    scenarios: Vec<String>,
    /// The texts of the scripts.
    scripts: BTreeMap<String, String>,
    /// A test for each file or folder that may have tests, but cannot be used.
    unusable: Vec<PublicTest>,
}

impl Found {
    /// Adds the files of a folder and its subfolders. The path `within` ends with a slash.
    fn add_folder(&mut self, root: &Path, within: &str) -> io::Result<()> {
        for (name, kind) in entries(&root.join(within))? {
            if name.starts_with('.') || name == "__pycache__" {
                continue;
            }
            let path = format!("{within}{name}");
            let added = match kind {
                Entry::Folder => self.add_folder(root, &format!("{path}/")),
                // It could lead in a circle.
                Entry::Other if root.join(&path).is_dir() => {
                    Err(io::Error::other("it is a link; copy that folder here"))
                }
                Entry::File | Entry::Other => self.add_file(root, &path),
            };
            if let Err(error) = added {
                self.unusable.push(PublicTest::unusable(&path, format!("{path} cannot be read: {error}")));
            }
        }
        Ok(())
    }

    /// Returns whether a scenario has this path. Its extension can be in upper case only if the system ignores that.
    fn has_scenario(&self, root: &Path, path: &str) -> bool {
        self.scenarios.iter().any(|it| with_plain_extension(it) == path) && file_size(&root.join(path)).is_some()
    }

    fn add_file(&mut self, root: &Path, path: &str) -> io::Result<()> {
        let plain = with_plain_extension(path);
        if plain.ends_with(".ron") {
            self.scenarios.push(path.to_owned());
        } else if path.ends_with(".py") {
            self.scripts.insert(path.to_owned(), read_text(&root.join(path))?);
        } else if Language::from_file(Path::new(&plain)).is_some() {
            let why = "expected a script in Python, whose name ends with .py\nScripts are in Python for programs in all languages.";
            self.unusable.push(PublicTest::unusable(path, why.to_owned()));
        } else if let Some(why) = misnamed(path) {
            self.unusable.push(PublicTest::unusable(path, why));
        }
        Ok(())
    }
}

/// Returns all tests below the folder `scenarios`, except the `given` ones. One that cannot be run is a test that fails.
///
/// The quickest come first: those that cannot be run, each scenario with its own seed, each with many, and then the searches.
fn tests_in(folder: &Path, given: &[Row], seeds: u64) -> io::Result<Vec<PublicTest>> {
    let mut found = Found::default();
    found.add_folder(folder, PUBLIC)?;
    let scripts = script_tests(&found.scripts, |file| found.has_scenario(folder, file));

    let mut unusable = found.unusable;
    for script in &scripts {
        unusable.extend(script.obstacle.clone().map(|why| PublicTest::unusable(&script.path(), why)));
    }

    let mut runs = Vec::new();
    let mut sweeps = Vec::new();
    let mut searches = Vec::new();
    for file in &found.scenarios {
        let plain = with_plain_extension(file);
        let own_scripts: Vec<&ScriptTest> = scripts.iter().filter(|it| it.name.scenario() == plain).collect();
        for script in own_scripts.iter().filter(|it| it.obstacle.is_none() && !it.is_in(given)) {
            let path = script.path();
            sweeps.push(PublicTest::new(format!("{path} with {} seeds", SEEDS.end), &path, How::Sweep(SEEDS.end)));
        }
        if given.iter().any(|row| row.scenario_file() == plain) {
            continue;
        }

        let test = |how, way: &str| PublicTest::new(format!("{file} {way}"), file, how);
        let text = read_text(&folder.join(file)).ok();
        let scenario = text.and_then(|text| Scenario::parse(file, &text, None).ok());
        if scenario.as_ref().is_some_and(Scenario::is_regression_test) {
            runs.push(test(How::Run, "as a regression test"));
            continue;
        }

        // Without its script, such a scenario would have nothing to judge.
        let is_only_a_base =
            !own_scripts.is_empty() && scenario.as_ref().is_some_and(|it| it.tree.field("workload").is_none());
        if is_only_a_base {
            continue;
        }

        // The first test reports a file that is no scenario.
        runs.push(PublicTest::with_snapshot(file));
        let Some(scenario) = scenario else { continue };

        // A schedule fixes every step, so all seeds give the same run.
        if scenario.plan.schedule.is_none() {
            let way = scenario.tree.field("hunt").map_or(format!("with {seeds} seeds"), |_| "in a hunt".to_owned());
            sweeps.push(test(How::Sweep(seeds), &way));
        }
        let has_goal = !scenario.exploration.wanted.is_empty() || !scenario.searched_conditions().is_empty();
        if let Some(explore) = scenario.tree.field("explore").filter(|_| has_goal) {
            let most_states = explore.value.field("states").is_none().then_some(OWN_STATES);
            searches.push(PublicTest { most_states, ..test(How::Explore, "in every order") });
        }
    }
    Ok([unusable, runs, sweeps, searches].concat())
}
