//! Turns the find of a search into an ordinary run that fails.

use crate::{Report, Searched, Trouble};
use pessimist_kernel::{Choice, MessageSelector, Plan, ScheduleStep};
use pessimist_scenario::{Runner, Scenario};
use pessimist_trace::Lines;

/// Returns the expectation that the found run misses, in the notation of scenarios.
pub fn failed_claim(searched: Searched<'_>) -> Option<String> {
    let property = searched.broken().map(|property| format!("Holds({property})"));
    let condition = searched.broken_condition().map(|condition| format!("Always({condition:?})"));
    let goal = searched.missed().map(|goal| format!("Eventually(that: {goal})"));
    property.or(condition).or(goal)
}

/// Lets the messages arrive that are in flight at a deadlock. That happens only on a network that keeps its messages for ever. Their
/// arrivals have no effect, but they show who does not answer. Without them, the run would only seem to be cut short.
pub fn add_ignored_arrivals(scenario: &Scenario, runner: &dyn Runner, report: &mut Report) {
    let Some(found) = report.found.as_mut().filter(|found| found.trouble == Trouble::Missed) else { return };
    let runner = runner.replanned(Plan { schedule: Some(found.schedule.clone()), ..scenario.plan.clone() });
    let Ok(mut run) = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true) else { return };
    let Some(last) = run.session.trace().ids().next_back() else { return };

    for flight in run.session.picture(last).messages {
        let kind = run.session.trace().name(flight.send).to_owned();
        let message = MessageSelector { kind, from: flight.from, to: flight.to, nth: 1 };
        found.schedule.steps.push(ScheduleStep { choice: Choice::Deliver(message), answers: Vec::new() });
    }
}
