//! The story of one run, assembled from its scenario, its trace and its verdicts. `explain` chooses the moments and finds the words.
//!
//! The terminal, the debugger and the page all begin with [`story_input`]. The terminal adds a head, verdicts and commands. It draws the
//! moments as a diagram on one page, so it can have fewer of them than the other two.

#[cfg(test)]
mod changed_tests;
mod critical;
mod picture;
#[cfg(test)]
mod plot_tests;
pub(crate) mod questions;
mod rules;
pub(crate) mod setting;
pub(crate) mod stamps;
mod terminal;
pub(crate) mod verdicts;
mod violations;

pub use terminal::{RunSource, TerminalStory};

use pessimist_check::{Claim, Ruling, Verdict, Violation};
use pessimist_explain::{SHORT_LESSON, StoryInput};
use pessimist_node::EventId;
use pessimist_scenario::{RecordedRun, Scenario};
use pessimist_trace::Trace;

/// Maximum number of equal notes that all count as results. Of more, only the first does. Our choice.
const MOST_RESULTS: usize = 8;

/// Returns the input for the story of a scenario's run. Each of the `violations` that one moment shows gets a line at that moment.
pub fn story_input(
    scenario: &Scenario,
    opened: &RecordedRun,
    rulings: &[(Ruling, Verdict)],
    violations: &[Violation],
    verbose: bool,
) -> StoryInput {
    let trace = opened.session.trace();
    let lost = match opened.judge.hindsight().too_short.last() {
        Some(too_short) => too_short.lost.clone(),
        None => opened.judge.lost_operations(),
    };
    let lost_write = lost.iter().flatten().next().copied().filter(|_| !violations.is_empty());

    StoryInput {
        end: opened.session.end(),
        from_start: setting::from_start(&scenario.plan),
        rules: rules::steps_to_tell(scenario, opened.session.as_ref(), lost_write, verbose),
        lost,
        questions: questions::questions(scenario, opened),
        breaches: verdicts::breaches(scenario, rulings, &opened.judge, violations),
        results: expected_notes(trace, rulings),
        tape: if trace.len() <= SHORT_LESSON {
            opened.session.whole_simulation().and_then(|it| it.whole_tape())
        } else {
            None
        },
        verbose,
        ..StoryInput::default()
    }
}

/// Returns the notes that meet expectations, and their repetitions if there are few.
fn expected_notes(trace: &Trace, rulings: &[(Ruling, Verdict)]) -> Vec<EventId> {
    let with_repetitions = |first: EventId| {
        let equal = trace.facts().filter(|(.., fact)| Some(*fact) == trace.fact(first));
        let events: Vec<EventId> = equal.map(|(event, ..)| event).collect();
        if events.len() <= MOST_RESULTS { events } else { vec![first] }
    };

    let noted = rulings.iter().filter(|(_, verdict)| matches!(verdict.claim, Claim::Noted(_)));
    let events = noted.filter_map(|(_, verdict)| verdict.event).filter(|event| trace.get(*event).is_some());
    events.flat_map(with_repetitions).collect()
}
