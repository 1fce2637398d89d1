//! The tests that a student's own scenarios ask for.

use super::files::{entries, read_text};
use super::misnamed::with_plain_extension;
use super::public_tests::PublicTest;
use crate::assignments::How;
use crate::grading::examiner::SEEDS;
use pessimist_scenario::{Scenario, is_regression_test, searched_conditions};
use std::io;
use std::path::Path;

/// Number of seeds for each scenario of a protocol of one's own: our choice, a few seconds.
const OWN_SEEDS: u64 = 200;

/// Number of states after which the search of a scenario without the field `states` stops: our choice, a few seconds.
const OWN_STATES: u64 = 20_000;

/// Returns the tests of the scenarios that a student has added to the `given` ones. They use the seeds with which grading tries them.
pub(super) fn added_tests(given: &[String], folder: &Path) -> Vec<PublicTest> {
    tests_for(folder, &scenario_paths(folder, given).unwrap_or_default(), SEEDS.end)
}

/// Returns the tests of a protocol of one's own, for all scenarios in its folder `scenarios`.
pub fn own_tests(folder: &Path) -> io::Result<Vec<PublicTest>> {
    Ok(tests_for(folder, &scenario_paths(folder, &[])?, OWN_SEEDS))
}

/// Returns the paths of a folder's scenarios, except for the `given` ones.
fn scenario_paths(folder: &Path, given: &[String]) -> io::Result<Vec<String>> {
    let is_own = |name: String| name.ends_with(".ron") && !name.starts_with('.') && !given.contains(&name);
    let names = entries(&folder.join("scenarios"))?.into_iter().map(|(name, _)| name);
    let names = names.filter(|name| is_own(with_plain_extension(name)));
    Ok(names.map(|name| format!("scenarios/{name}")).collect())
}

/// Returns the quickest tests first: each scenario with its own seed, then each with many, and then the searches.
fn tests_for(folder: &Path, files: &[String], seeds: u64) -> Vec<PublicTest> {
    let mut runs = Vec::new();
    let mut sweeps = Vec::new();
    let mut searches = Vec::new();
    for file in files {
        let test = |how, way: &str| PublicTest::new(format!("{file} {way}"), file, how);
        let text = read_text(&folder.join(file)).ok();
        let scenario = text.and_then(|text| Scenario::parse(file, &text, None).ok());
        if scenario.as_ref().is_some_and(is_regression_test) {
            runs.push(test(How::Run, "as a regression test"));
            continue;
        }

        let scripts = script_tests(folder, file);
        // Without its script, such a scenario would have nothing to judge.
        let is_only_a_base =
            !scripts.is_empty() && scenario.as_ref().is_some_and(|it| it.tree.field("workload").is_none());
        sweeps.extend(scripts);
        if is_only_a_base {
            continue;
        }

        // The first test reports a file that is no scenario.
        runs.push(PublicTest { has_snapshot: true, ..test(How::Run, "with its own seed") });
        let Some(scenario) = scenario else { continue };

        // A schedule fixes every step, so all seeds give the same run.
        if scenario.plan.schedule.is_none() {
            let way = scenario.tree.field("hunt").map_or(format!("with {seeds} seeds"), |_| "in a hunt".to_owned());
            sweeps.push(test(How::Sweep(seeds), &way));
        }
        let has_goal = !scenario.exploration.wanted.is_empty() || !searched_conditions(&scenario).is_empty();
        if let Some(explore) = scenario.tree.field("explore").filter(|_| has_goal) {
            let most_states = explore.value.field("states").is_none().then_some(OWN_STATES);
            searches.push(PublicTest { most_states, ..test(How::Explore, "in every order") });
        }
    }
    [runs, sweeps, searches].concat()
}

/// Returns a test for each function whose name begins with `test`, in the script that has the name of a scenario.
fn script_tests(folder: &Path, scenario: &str) -> Vec<PublicTest> {
    let file = format!("{}.py", scenario.trim_end_matches(".ron"));
    let Ok(text) = read_text(&folder.join(&file)) else { return Vec::new() };

    let endings = text.lines().filter_map(|line| Some(line.strip_prefix("def test")?.split_once('(')?.0.trim()));
    let paths = endings.map(|ending| if ending.is_empty() { file.clone() } else { format!("{file}::test{ending}") });
    paths
        .map(|path| PublicTest::new(format!("{path} with {} seeds", SEEDS.end), &path, How::Sweep(SEEDS.end)))
        .collect()
}
