//! The private fields of a scenario. These are functions and no methods, because `Scenario` is public, and they are only for other layers.

use crate::{Choice, MAELSTROM, Scenario, Shown};
use pessimist_check::measures::OwnMeasure;
use pessimist_check::{Claim, Property};
use pessimist_condition::Condition;

/// Returns the entries of the field `measures`.
pub fn own_measures(scenario: &Scenario) -> &[OwnMeasure] {
    &scenario.measures
}

/// Returns the conditions in the field `prove`.
pub fn invariant(scenario: &Scenario) -> &[Condition] {
    &scenario.invariant
}

/// Returns the conditions that a search judges: those that must never be false, and those that some run must reach.
pub fn searched_conditions(scenario: &Scenario) -> Vec<&Condition> {
    let goals = &scenario.exploration.goal_conditions;
    scenario.exploration.invariants.iter().chain(goals).map(|condition| &**condition).collect()
}

/// Returns the conditions that the field `explore` has, and the field `expect` has not.
pub fn only_for_searches(scenario: &Scenario) -> Vec<&str> {
    let is_about = |claim: &Claim, text: &str| matches!(claim, Claim::Always(own) if own.that.trim() == text);
    let is_expected = |text: &str| {
        scenario.expect.iter().any(|it| match &it.claim {
            Claim::Not(claim) => is_about(claim, text),
            claim => is_about(claim, text),
        })
    };

    scenario.exploration.invariants.iter().map(|it| it.text()).filter(|text| !is_expected(text)).collect()
}

/// Returns the note that runs leave out parts of `explore: (always: ..)`, if they do. Without expectations, they check properties by default.
pub fn unchecked_note(scenario: &Scenario) -> Option<String> {
    let names = |claim: &Claim, property: &Property| matches!(claim, Claim::Holds(own) | Claim::Violated(own) if own.parts().contains(property));
    let is_left_out = |property: &&Property| {
        !scenario.expect.is_empty() && !scenario.expect.iter().any(|it| names(&it.claim, property))
    };

    let properties = scenario.exploration.wanted.always.iter().filter(is_left_out).map(|it| format!("Holds({it})"));
    let conditions = only_for_searches(scenario).into_iter().map(|it| format!("Always({it:?})"));
    let claims: Vec<String> = properties.chain(conditions).collect();

    let more = if claims.len() > 1 { format!(", and {} more", claims.len() - 1) } else { String::new() };
    Some(format!(
        "NOT CHECKED: only searches use the field explore. To check it here, add to expect: {}{more}",
        claims.first()?
    ))
}

/// Returns the answers that a question offers in its author's words; none if the author wrote none.
pub fn choices(scenario: &Scenario, question: usize) -> &[Choice] {
    scenario.choices.get(question).map_or(&[], Vec::as_slice)
}

/// Returns the values that the scenario wants the picture to show.
pub fn shown(scenario: &Scenario) -> &[Shown] {
    &scenario.show
}

/// Returns the sentences that introduce the scenario, if it has some.
pub fn intro(scenario: &Scenario) -> Option<&str> {
    scenario.intro.as_deref()
}

/// Returns the sentences on what the scenario shows; `None` if it has none, or if its run is cut short. They are true only of a run
/// that meets the scenario's expectations.
pub fn lesson(scenario: &Scenario) -> Option<&str> {
    scenario.lesson.as_deref().filter(|_| scenario.plan.until >= scenario.written_end)
}

/// Iterates over the kinds of messages and timers that the scenario's entries name.
pub fn named_kinds(scenario: &Scenario) -> impl Iterator<Item = &str> {
    scenario.kinds.messages.iter().chain(&scenario.kinds.timers).map(|name| name.value.as_str())
}

/// Returns whether a scenario's nodes were written for Maelstrom. The protocol's name decides, because a trace is also judged without
/// its protocol.
pub fn is_maelstrom(scenario: &Scenario) -> bool {
    scenario.protocol.name == MAELSTROM
}

/// Returns whether a scenario has `regression: true`. Its steps and faults come from a find, and need not all happen after a fix.
pub fn is_regression_test(scenario: &Scenario) -> bool {
    scenario.is_regression_test
}

/// Returns the names of the assignments whose tests also run when this scenario is a hidden test.
pub fn inherited_assignments(scenario: &Scenario) -> &[String] {
    &scenario.inherits
}
