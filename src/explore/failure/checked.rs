//! The checks of a scenario that expects nothing. A note names them, so that "nothing is broken" cannot be mistaken for more.

use super::EndedRun;
use pessimist_check::{Applicable, Judge, Property, Ruling, Violation};
use pessimist_scenario::{Runner, Scenario};
use pessimist_trace::listed;

/// Maximum number of properties that are suggested. Our choice: one line.
const MOST_SUGGESTED: usize = 3;

/// Maximum number of seeds that run to see whether anything is checked. Our choice: the first one usually shows it.
const SEEDS_FOR_A_CHECK: usize = 20;

/// Returns the properties that the end of a run must meet although its scenario does not name them.
pub(crate) fn guarantees(scenario: &Scenario, judge: &Judge) -> Vec<Property> {
    if scenario.expect.is_empty() { judge.guarantees_of_the_end() } else { Vec::new() }
}

/// Returns the violations that only the end of a run shows, if its scenario expects nothing and the protocol guarantees their properties.
pub fn broken_guarantees(scenario: &Scenario, judge: &Judge) -> Vec<Violation> {
    guarantees(scenario, judge).into_iter().filter_map(|property| judge.violation(property)).collect()
}

/// Returns whether a run has judged nothing at all: no expectation is required, no claim of the plot has a verdict, and no property that is
/// checked by default has anything to judge.
pub fn has_checked_nothing(scenario: &Scenario, run: EndedRun<'_>) -> bool {
    if scenario.expect.is_empty() {
        return run.judge.applicable_properties().checked.is_empty();
    }

    let mut claims = scenario.expect.iter().map(|expectation| &expectation.claim);
    claims.all(|claim| scenario.is_plot(claim) && run.judge.ruling(claim, run.end).0 == Ruling::NothingToJudge)
}

/// Returns whether a scenario expects nothing, and its first seeds give no property anything to judge. Hunts and tests ask this, because
/// they only look for a failure in their runs.
pub fn has_nothing_to_check(scenario: &Scenario, runner: &dyn Runner) -> bool {
    let is_unchecked = |seed| runner.judge(seed).is_ok_and(|run| has_checked_nothing(scenario, (&run).into()));
    scenario.expect.is_empty() && (scenario.plan.seed..=u64::MAX).take(SEEDS_FOR_A_CHECK).all(is_unchecked)
}

/// Says what is checked in a scenario that expects nothing, and what it could expect. `judge` has seen one of its runs.
pub fn without_expectations(scenario: &Scenario, judge: &Judge) -> Option<String> {
    if !scenario.expect.is_empty() {
        return None;
    }

    let Applicable { checked, unchecked } = judge.applicable_properties();
    let names: Vec<String> = checked.iter().map(Property::to_string).collect();
    let done = match names.is_empty() {
        true => "so nothing was checked".to_owned(),
        false => format!("so Pessimist has checked only {}", listed(&names)),
    };

    let claims: Vec<String> = unchecked.iter().take(MOST_SUGGESTED).map(|it| format!("Holds({it})")).collect();
    let advice = match claims.is_empty() {
        true => "`pessimist help properties` lists what the field expect can check".to_owned(),
        false => format!("To check more, add for example  expect: [{}]", claims.join(", ")),
    };
    Some(format!("the scenario expects nothing, {done}. {advice}"))
}
