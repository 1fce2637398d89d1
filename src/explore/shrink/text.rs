//! Prints the smallest run as a readable scenario.

use super::case::Case;
use super::{Extent, Goal, extent, open, tree};
use pessimist_check::{Property, Violation};
use pessimist_kernel::{Choice, Question, Schedule};
use pessimist_node::{EventId, Fact, Retry};
use pessimist_scenario::{Failure, RecordedRun, Registry, operation_written};
use pessimist_trace::{EventKind, Trace, fact_words};

/// Maximum number of effects that are described next to a step. Our choice: one line.
const TOLD: usize = 2;

/// Returns a script as a scenario with a schedule, its steps in words, and the size of its run.
pub fn of_case(
    registry: &Registry,
    case: &Case<'_>,
    promise: Property,
) -> Result<(String, Vec<String>, Extent), Failure> {
    let cluster = &case.scenario().plan.cluster;
    let schedule =
        Schedule { steps: case.steps.clone(), tick: case.script.tick, syncs_at_once: case.script.syncs_at_once };
    let questions = case.script.cues.iter().filter_map(|cue| cue.act.question());
    let entries: Vec<String> = questions.map(|question| entry(question, cluster.name(question.client))).collect();
    let mut scenario = case.scenario().clone();
    if !entries.is_empty() {
        tree::set(&mut scenario.tree, "workload", &format!("[{}]", entries.join(", ")));
    }
    let title = format!("\"{}: {promise} broken\"", scenario.title.replace(['"', '\\'], "'"));
    tree::set(&mut scenario.tree, "title", &title);
    scenario.tree = tree::ordered(&scenario.tree);
    let expect = [format!("Violated({promise})")];
    let opened = open(registry, &scenario.laid_down(&schedule, &expect, &[]))?;
    let broken = opened.judge.violation(promise);
    let last = schedule.steps.len();
    let notes: Vec<String> = (1..=last).map(|step| note(&opened, step, broken.as_ref())).collect();
    let steps = notes.iter().zip(1..).map(|(note, step)| {
        // The first event of a step is the step itself. Its effects follow.
        let what = of_step(opened.session.trace(), step).next();
        let mut what = what.map_or_else(String::new, |event| fact_words(opened.session.trace(), event));
        if let Choice::Duplicate(_) = schedule.steps[step - 1].choice {
            what += ", which the network duplicates";
        }
        if note.is_empty() { what } else { format!("{what}; {note}") }
    });
    let steps = steps.collect();
    Ok((scenario.laid_down(&schedule, &expect, &notes), steps, extent(opened.session.trace())))
}

impl Goal {
    /// Describes the failure in a few words.
    pub fn words(self, scenario: &pessimist_scenario::Scenario) -> String {
        match self {
            Goal::Broken(promise) => format!("{promise} is broken"),
            Goal::Missed(place) => format!("{} is missed", scenario.expect[place].text),
        }
    }
}

/// Returns the events of a step. The steps of a schedule are a millisecond apart.
fn of_step(trace: &Trace, step: usize) -> impl Iterator<Item = EventId> {
    trace.ids().filter(move |event| trace.record(*event).time().0 == step as u64 * 1_000_000)
}

/// Describes the effects of a step in a few words.
fn note(opened: &RecordedRun, step: usize, broken: Option<&Violation>) -> String {
    let trace = opened.session.trace();
    let events: Vec<EventId> = of_step(trace, step).collect();
    if let Some(violation) = broken.filter(|violation| events.contains(&violation.event)) {
        return format!("BROKEN: {}", violation.headline);
    }
    let facts =
        events.iter().filter(|event| trace.record(**event).kind() == EventKind::Fact && is_news(trace, **event));
    let mut told: Vec<String> = facts.map(|event| fact_words(trace, *event)).collect();
    let more = told.len().saturating_sub(TOLD);
    told.truncate(TOLD);
    if more > 0 {
        told.push(format!("{more} more"));
    }
    told.join("; ")
}

/// Returns whether a fact adds information to its step. A candidate's vote for itself, for example,
/// does not.
fn is_news(trace: &Trace, event: EventId) -> bool {
    match trace.fact(event) {
        Some(Fact::Voted { candidate, .. }) => trace.node(event) != Some(*candidate),
        _ => true,
    }
}

/// Returns a client's operation as an entry of the workload. Its time has no effect in a schedule.
pub fn entry(question: &Question, client: &str) -> String {
    let Question { op, timeout, retry, .. } = question;
    let mut text = format!("(at: \"0s\", by: {client:?}, op: {}", operation_written(op));
    text.extend(timeout.map(|span| format!(", timeout: \"{}\"", pessimist_node::SimSpan(span.0))));
    if *retry != Retry::default() {
        text += &format!(", retry: {retry:?}");
    }
    text + ")"
}
