//! Writes a script as a scenario with a schedule, and describes its steps.

use super::super::tree;
use super::Case;
use pessimist_check::Claim;
use pessimist_kernel::Choice;
use pessimist_node::internal::quoted;
use pessimist_node::{EventId, Fact, SimSpan};
use pessimist_scenario::{Failure, RecordedRun};
use pessimist_trace::{EventKind, Lines, Trace, fact_words};

/// Maximum number of effects that are described next to a step. Our choice: one line.
const MAX_EFFECTS: usize = 2;

impl Case<'_> {
    /// Returns the case as a scenario with a schedule that expects `expectation`, and its steps in words.
    pub fn written(&self, title: &str, expectation: &str) -> Result<(String, Vec<String>), Failure> {
        let (mut scenario, schedule) = (self.scenario().clone(), self.schedule());
        let questions = self.script.cues.iter().filter_map(|cue| cue.act.question());
        tree::set_workload(&mut scenario.tree, &scenario.plan.cluster, questions);
        tree::set(&mut scenario.tree, "title", &quoted(title));
        tree::remove(&mut scenario.tree, "expect");
        tree::sort_fields(&mut scenario.tree);
        let plan = self.scheduled(&scenario.plan);
        let opened = self.runner().replanned(plan).open(scenario.plan.seed, Lines::None, &mut |_, _| true)?;
        let (trace, broken) = (opened.session.trace(), self.failure_in(&opened));
        let notes: Vec<String> =
            (1..=schedule.steps.len()).map(|step| describe_effects(trace, step, broken.as_ref())).collect();
        let steps = notes.iter().zip(1..).map(|(note, step)| {
            // The first event of a step is the step itself. Its effects follow.
            let first = events_of_step(trace, step).next();
            let what = match &schedule.steps[step - 1].choice {
                Choice::Tick(node) => {
                    format!("{}'s clock advances by {}", trace.cluster().name(*node), SimSpan(schedule.tick.0))
                }
                Choice::Duplicate(_) => first
                    .map_or_else(String::new, |event| fact_words(trace, event) + ", which the network duplicates"),
                _ => first.map_or_else(String::new, |event| fact_words(trace, event)),
            };
            if note.is_empty() { what } else { format!("{what}; {note}") }
        });
        let steps = steps.collect();
        Ok((scenario.laid_down(&schedule, &[expectation.to_owned()], &notes), steps))
    }

    /// Returns the event of the failure, and its description.
    fn failure_in(&self, opened: &RecordedRun) -> Option<(EventId, String)> {
        let sought = &self.reason.sought;
        let what = match sought.claim() {
            Some(Claim::Always(invariant)) => format!("{} is false", invariant.that),
            _ => opened.judge.violation(sought.property()?)?.headline,
        };
        Some((sought.in_recorded(opened)?.event?, what))
    }
}

/// Returns the events of a step. The steps of a schedule are a millisecond apart.
fn events_of_step(trace: &Trace, step: usize) -> impl Iterator<Item = EventId> {
    trace.ids().filter(move |event| trace.record(*event).time().0 == step as u64 * 1_000_000)
}

fn describe_effects(trace: &Trace, step: usize, broken: Option<&(EventId, String)>) -> String {
    let events: Vec<EventId> = events_of_step(trace, step).collect();
    if let Some((_, what)) = broken.filter(|(event, _)| events.contains(event)) {
        return format!("BROKEN: {what}");
    }
    let facts = events
        .iter()
        .filter(|event| trace.record(**event).kind() == EventKind::Fact && adds_information(trace, **event));
    let mut effects: Vec<String> = facts.map(|event| fact_words(trace, *event)).collect();
    let more = effects.len().saturating_sub(MAX_EFFECTS);
    effects.truncate(MAX_EFFECTS);
    if more > 0 {
        effects.push(format!("{more} more"));
    }
    effects.join("; ")
}

/// Returns whether a fact adds information to its step. A candidate's vote for itself, for example,
/// does not.
fn adds_information(trace: &Trace, event: EventId) -> bool {
    match trace.fact(event) {
        Some(Fact::Voted { candidate, .. }) => trace.node(event) != Some(*candidate),
        _ => true,
    }
}
