//! Writes a script as a scenario with a schedule, and describes its steps.

use super::super::tree;
use super::Case;
use pessimist_check::Claim;
use pessimist_explain::message_fields;
use pessimist_kernel::{Choice, Schedule, ScheduleStep};
use pessimist_node::{EventId, Fact, NodeId, SimSpan, quoted};
use pessimist_scenario::{Failure, RecordedRun, step_told};
use pessimist_trace::{EventKind, Lines, Trace, event_text, plain};

/// Maximum number of effects that are described next to a step. Our choice: one line.
const MAX_EFFECTS: usize = 2;
/// Maximum width of the fields of a message in a step. Our choice: two short fields.
const FIELDS_WIDTH: usize = 28;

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
        let mut opened = self.runner().replanned(plan).open(scenario.plan.seed, Lines::None, &mut |_, _| true)?;
        let fields: Vec<String> = (1..=schedule.steps.len()).map(|step| fields_of_step(&mut opened, step)).collect();
        let (trace, broken) = (opened.session.trace(), self.failure_in(&opened));
        let notes: Vec<String> = (1..=schedule.steps.len())
            .map(|step| describe_effects(trace, step, broken.as_ref(), self.runner().protocol().prints_notes))
            .collect();
        let steps = notes.iter().zip(1..).map(|(note, step)| {
            // The first event of a step is the step itself. Its effects follow.
            let first = events_of_step(trace, step).next();
            let words = |event| event_text(trace, event) + &fields[step - 1];
            let what = match &schedule.steps[step - 1].choice {
                Choice::Tick(node) => {
                    format!("{}'s clock advances by {}", trace.cluster().name(*node), SimSpan(schedule.tick.0))
                }
                Choice::Duplicate(_) => {
                    first.map_or_else(String::new, |event| words(event) + ", which the network duplicates")
                }
                _ => first.map_or_else(String::new, words),
            };
            if note.is_empty() { what } else { format!("{what}; {note}") }
        });
        let steps = steps.collect();
        Ok((scenario.laid_down(&schedule, &[expectation.to_owned()], &notes), steps))
    }

    /// Returns the step that decides the failure, and the description of the failure.
    fn failure_in(&self, opened: &RecordedRun) -> Option<Verdict> {
        let sought = &self.reason.sought;
        let what = match sought.claim() {
            Some(Claim::Always(invariant)) => format!("{} is false", invariant.that),
            _ => opened.judge.violation(sought.property()?)?.headline,
        };
        let event = sought.in_recorded(opened)?.event?;
        let has_event = |step: &usize| events_of_step(opened.session.trace(), *step).any(|other| other == event);
        // A failure that is judged at the end may name an early event, but it needs all steps of a shrunk run.
        let step = (1..=self.steps.len()).find(has_event).filter(|_| sought.is_final());
        Some(Verdict { step: step.unwrap_or(self.steps.len()), event, what })
    }
}

/// Describes the steps of a run that a search has found, with their operations, the fields of their messages, and their facts.
pub fn found_steps(opened: &mut RecordedRun, schedule: &Schedule) -> Vec<String> {
    let describe = |(step, number): (&ScheduleStep, usize)| {
        let fields = fields_of_step(opened, number);
        let trace = opened.session.trace();
        let effects = describe_effects(trace, number, None, true);
        // Facts say what a handler has chosen better than the indices of its choices do.
        let answers = if effects.is_empty() { step.answers.clone() } else { Vec::new() };
        let told = |answers| step_told(&ScheduleStep { choice: step.choice.clone(), answers }, trace.cluster());
        let (plain, with_answers) = (told(Vec::new()), told(answers));
        let what = match (&step.choice, events_of_step(trace, number).next()) {
            (Choice::Ask(_), Some(call)) => event_text(trace, call),
            (Choice::Deliver(_), Some(loss)) if trace.record(loss).kind() == EventKind::Lost => {
                event_text(trace, loss) + &fields
            }
            (Choice::Deliver(message), _) if message.nth == 1 => format!("{plain}{fields}"),
            (Choice::Deliver(_), Some(arrival)) if !fields.is_empty() => event_text(trace, arrival) + &fields,
            _ => plain.clone(),
        };
        let separator = if effects.is_empty() { "" } else { "; " };
        format!("{what}{}{separator}{effects}", &with_answers[plain.len()..])
    };
    schedule.steps.iter().zip(1..).map(describe).collect()
}

/// Describes the first boot of each node that makes choices in it, for a run that a search has found.
pub fn found_boots(trace: &Trace, schedule: &Schedule) -> Vec<String> {
    let describe = |(node, choices): (NodeId, Vec<u32>)| {
        let is_own_fact = |event: &EventId| trace.node(*event) == Some(node) && trace.fact(*event).is_some();
        let facts = events_of_step(trace, 0).filter(is_own_fact).take(MAX_EFFECTS);
        let facts: String = facts.map(|fact| format!("; {}", event_text(trace, fact))).collect();

        let items: Vec<String> = choices.iter().map(|index| format!("item {index}")).collect();
        format!("{} boots and chooses {}{facts}", trace.cluster().name(node), items.join(", then "))
    };
    schedule.boots.iter().cloned().map(describe).collect()
}

/// The failure of a run, as its steps report it.
struct Verdict {
    /// The number of the step after which the failure is certain.
    step: usize,
    /// The event that the judge names.
    event: EventId,
    what: String,
}

/// Returns the events of a step. The steps of a schedule are a millisecond apart.
fn events_of_step(trace: &Trace, step: usize) -> impl Iterator<Item = EventId> {
    trace.ids().filter(move |event| trace.record(*event).time().0 == step as u64 * 1_000_000)
}

/// Returns the fields of the message that a step delivers or loses, as the end of its sentence: ` (term: 1, granted: true)`.
fn fields_of_step(opened: &mut RecordedRun, step: usize) -> String {
    let trace = opened.session.trace();
    let has_message = |event: &EventId| matches!(trace.record(*event).kind(), EventKind::Deliver | EventKind::Lost);
    let first = events_of_step(trace, step).next().filter(has_message);
    let fields = first.and_then(|event| message_fields(&opened.session.message(event)?, FIELDS_WIDTH));
    fields.map_or_else(String::new, |fields| format!(" ({})", plain(&fields)))
}

/// Describes the facts of a step, and after them the verdict, if this step decides it. With `prints_notes`, notes get only the room
/// that other facts leave.
fn describe_effects(trace: &Trace, step: usize, verdict: Option<&Verdict>, prints_notes: bool) -> String {
    let verdict = verdict.filter(|verdict| verdict.step == step);
    let mut facts: Vec<EventId> = events_of_step(trace, step).collect();
    facts.retain(|event| trace.record(*event).kind() == EventKind::Fact && adds_information(trace, *event));
    let is_printed = |event: &EventId| {
        prints_notes
            && matches!(trace.fact(*event), Some(Fact::Note(_)))
            && verdict.is_none_or(|verdict| verdict.event != *event)
    };
    let mut room = MAX_EFFECTS.saturating_sub(facts.iter().filter(|event| !is_printed(event)).count());
    facts.retain(|event| {
        let has_room = room > 0;
        room -= usize::from(has_room && is_printed(event));
        has_room || !is_printed(event)
    });
    if let Some(index) = verdict.and_then(|verdict| facts.iter().position(|event| *event == verdict.event)) {
        // The fact that breaks the promise stands directly before the verdict.
        facts = facts[(index + 1).saturating_sub(MAX_EFFECTS)..=index].to_vec();
    }
    let mut effects: Vec<String> = facts.iter().map(|event| event_text(trace, *event)).collect();
    let more = effects.len().saturating_sub(MAX_EFFECTS);
    effects.truncate(MAX_EFFECTS);
    if more > 0 {
        effects.push(format!("{more} more"));
    }
    effects.extend(verdict.map(|verdict| format!("BROKEN: {}", verdict.what)));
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
