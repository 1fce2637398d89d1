//! Explains why an event happened. The rules here choose the events that a replay cannot find, and `chart/` connects them.
//!
//! They choose the culprits of a violation (`violation.rs`), the faults that the event needs (`needed.rs`), the events that decide it
//! (`deciding/`, `causes.rs`), and the origins of its value (`origins/`).
//!
//! A replay finds quorums and waits in any protocol, but only the events that suffice. A stale read replays without the write that it misses, and
//! a retransmission without the lost first message.

mod all;
mod attempts;
mod causes;
mod deciding;
mod double_voters;
mod faults;
mod fields;
mod needed;
mod not;
mod origins;
mod others;
mod pair;
mod stale;
mod violation;

#[cfg(test)]
mod tests;

pub use all::{past_lines, whole_past};
pub use attempts::origin;
pub use deciding::Blame;
pub use faults::bearing_faults;
pub use fields::message_fields;
pub use fields::{AGES, IDENTIFIERS, RESULTS};
pub use needed::{Causes, Certainty, NeededFault};
pub use not::{Absence, Row, Wanted, why_not, why_not_lines};
pub use origins::{ORIGIN, Replacement, Spread, is_answer};
pub use pair::Pair;
pub use stale::missed_write;
pub use violation::{Report, Violation};

use crate::chart::{Chart, ChartRequest, Chosen};
use crate::lists::sorted_distinct;
use crate::replay::Tape;
use crate::run_index::{RunIndex, is_minority, silence};
use crate::words::{headed, millis, names};
use deciding::merge;
use pessimist_node::{Datum, EventId, Fact, Fault, NodeId, OperationId, SharedSort, leader_words};
use pessimist_trace::{
    COLUMNS, Cells, Change, EventKind, Trace, Tree, called, count_of, cut, event_text, plain, width, wrap,
};
use std::sync::Arc;

/// Maximum number of direct causes that are followed from an event.
const LONGEST_CHAIN: usize = 24;
/// Maximum number of messages in a short story: our choice, two screens.
const SHORT_STORY: usize = 40;
/// The column at which notes begin, if the words leave room.
const NOTES: usize = 51;
/// Maximum width of a note that is never cut.
const SHORT_NOTE: usize = 20;

/// Replays a run to get details that its trace does not contain.
pub trait Replayer {
    /// Returns the changes that an event, or the handler that caused it, made in the state of its node.
    fn changes(&mut self, event: EventId) -> Vec<Change>;

    /// Returns the content of the message that an event sent, delivered or lost.
    fn message(&mut self, event: EventId) -> Option<Tree>;

    /// Returns the faults without which an event would not have happened, or would not have been a violation, and the messages
    /// that matter. Returns `None` if this is not known.
    fn causes(&mut self, _event: EventId) -> Option<Causes> {
        None
    }

    /// Returns the number of unsynced writes that a node loses in a crash; 0 if that is not known.
    fn unsynced_writes(&mut self, _crash: EventId, _node: NodeId) -> usize {
        0
    }

    /// Returns the violations that checkers find at an event.
    fn blames(&mut self, _event: EventId) -> Vec<Blame> {
        Vec::new()
    }

    /// Repeats the events from `first` to `last` with other operations. Returns `None` if the run then takes other steps.
    fn spread(&mut self, _first: EventId, _last: EventId, _replacements: Vec<Replacement>) -> Option<Spread> {
        None
    }

    /// Returns the answer to an operation in a run in which another one is replaced, if it gets one.
    fn other_answer(&mut self, _operation: OperationId, _replacement: Replacement) -> Option<Datum> {
        None
    }

    /// Returns a tape that reaches an event, if handlers can be repeated.
    fn tape(&mut self, _last: EventId) -> Option<Arc<dyn Tape>> {
        None
    }

    /// Returns the condition of the scenario that the step of an event makes false. For failing code, returns the names in it.
    fn false_condition(&mut self, _event: EventId) -> Option<String> {
        None
    }

    /// Returns the note for that step, unless it simply makes an invariant false.
    fn failure_note(&mut self, _event: EventId) -> Option<&'static str> {
        None
    }
}

/// For traces that cannot be replayed.
impl Replayer for () {
    fn changes(&mut self, _: EventId) -> Vec<Change> {
        Vec::new()
    }

    fn message(&mut self, _: EventId) -> Option<Tree> {
        None
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CausalStep {
    pub event: EventId,
    pub words: String,
    /// Its role in the explanation, if this is not obvious.
    pub note: Option<String>,
}

/// Returns the steps that led to an event, in the order of the run: the most relevant ones of its chart.
///
/// The event itself is the last step, unless later events show that it breaks a promise: the loss of a write follows
/// its acknowledgement. The list is empty if the trace has no such event.
///
/// A trace does not contain the content of messages and the changes in nodes' states. `replayer` provides them, if it can.
pub fn why(trace: &Trace, event: EventId, replayer: &mut dyn Replayer) -> Vec<CausalStep> {
    chart(trace, ChartRequest::new(event), replayer).main_steps()
}

/// Returns the reason for an event as a message chart.
pub fn chart(trace: &Trace, request: ChartRequest, replayer: &mut dyn Replayer) -> Chart {
    let event = request.event;
    if trace.get(event).is_none() {
        return Chart::empty(request);
    }
    let run = RunIndex::from_trace(trace);
    let explainer = Explainer::new(&run);
    let blames = replayer.blames(event);
    if request.is_story {
        return Chart::new(&explainer, request, explainer.for_story(event, &blames), replayer);
    }

    let causes = replayer.causes(event);
    let steps = match blames.is_empty() {
        true => explainer.steps_of_event(event, causes.clone()),
        false => explainer.steps_of_violations(&blames, &causes.clone().unwrap_or_default()),
    };
    let chosen = explainer.with_origins(steps, event, !blames.is_empty(), replayer);
    Chart::new(&explainer, request, chosen, replayer).with_faults_from_start(&causes.unwrap_or_default())
}

fn step_lines(steps: &[CausalStep]) -> Vec<String> {
    let width = steps.iter().map(|step| step.event.to_string().len()).max().unwrap_or(0);
    steps.iter().flat_map(|step| lines_of_step(step, width)).collect()
}

/// Returns a step in lines of at most 80 columns. Long words go on in a second line, to leave room for a short note. A long note
/// stands below the words if there is no room beside them.
fn lines_of_step(step: &CausalStep, number: usize) -> Vec<String> {
    let head = format!("  {:<number$}  ", step.event.to_string());
    let kept = step.note.as_deref().map(width).filter(|note| *note <= SHORT_NOTE);
    let room = COLUMNS - head.len() - kept.map_or(0, |note| note.max(8) + 2);
    let parts = wrap(&plain(&step.words), room, room);
    let rest = (parts.len() > 1).then(|| cut(&parts[1..].join(" "), COLUMNS - head.len(), "..."));
    let mut lines = vec![format!("{head}{}", parts[0])];
    lines.extend(rest.map(|rest| " ".repeat(head.len()) + &rest));
    if let Some(note) = step.note.as_deref().map(plain) {
        let note = cut(&note, COLUMNS - head.len() - 2, "...");
        let column = NOTES.min(COLUMNS - width(&note));
        match column.max(width(&lines[0]) + 2) {
            beside if beside + width(&note) <= COLUMNS => lines[0] = format!("{:<beside$}{note}", Cells(&lines[0])),
            _ => lines.push(" ".repeat(column) + &note),
        }
    }
    lines.iter().map(|line| line.trim_end().to_owned()).collect()
}

/// Wraps a text after a heading. The further lines are indented by the width of the heading.
fn wrapped(head: &str, text: &str) -> Vec<String> {
    let room = COLUMNS.saturating_sub(width(head));
    headed(head, wrap(&plain(text), room, room)).iter().map(|line| line.trim_end().to_owned()).collect()
}

/// Finds the causes of events in one run. Its methods for single kinds of causes are in the submodules.
pub(crate) struct Explainer<'a> {
    pub run: &'a RunIndex<'a>,
    pub trace: &'a Trace,
    from_start: &'a [Fault],
}

impl<'a> Explainer<'a> {
    fn new(run: &'a RunIndex<'a>) -> Self {
        Explainer { run, trace: run.trace, from_start: &[] }
    }

    /// Chooses the steps that explain an event at which no property is broken.
    fn steps_of_event(&self, event: EventId, causes: Option<Causes>) -> Vec<CausalStep> {
        let mut steps = self.reasons(event);
        steps.shared_sort_by_key(|step| step.event);
        merge(&mut steps, self.beside(event));
        if causes.is_none() {
            let changes = self.clock_steps_among(&self.chain(event));
            merge(&mut steps, changes);
        }

        let causes = causes.unwrap_or_default();
        merge(&mut steps, causes.messages.iter().map(|message| self.step(*message)));
        self.lead(steps, &causes, event, &[])
    }

    /// Chooses the events for the story of a student's run, without any hint. A short one also has all its calls and faults
    /// up to the failure.
    fn for_story(&self, event: EventId, blames: &[Blame]) -> Chosen {
        let trace = self.trace;
        let is_minimal =
            trace.ids().filter(|id| trace.record(*id).kind() == EventKind::Deliver).count() <= SHORT_STORY;
        let mut main: Vec<EventId> = Vec::new();
        if let Some(blame) = blames.first() {
            main.extend(&blame.culprits);
            main.extend(self.deciding_steps(blame, &Causes::default()).into_iter().map(|step| step.event));
        }

        let calls = trace.operations().iter().map(|record| record.event);
        let faults =
            trace.faults().iter().filter(|it| !it.fault.mends() && it.fault != Fault::Mark).map(|it| it.event);
        // A failure can show only after its event: the loss of a write follows its acknowledgement.
        let last = main.iter().copied().fold(event, EventId::max);
        let minor: Vec<EventId> =
            calls.chain(faults).filter(|it| is_minimal && *it <= last && !main.contains(it)).collect();
        let plain = |event: &EventId| CausalStep { event: *event, words: event_text(trace, *event), note: None };
        Chosen { steps: main.iter().chain(&minor).map(plain).collect(), minor, is_failure: true, is_minimal }
    }

    /// Adds the origins of an event's value, the ways from there, and a write that has lost to them.
    fn with_origins(
        &self,
        mut steps: Vec<CausalStep>,
        event: EventId,
        is_failure: bool,
        replayer: &mut dyn Replayer,
    ) -> Chosen {
        let origins = self.origins(event, replayer);
        let rival = self.rival_write(event, &origins).unwrap_or_default();
        let note = |event: EventId| {
            self.trace.operation(event).filter(|_| !origins.is_empty()).map(|_| "a rival write".to_owned())
        };
        merge(&mut steps, rival.into_iter().map(|it| CausalStep { note: note(it), ..self.step(it) }));

        let is_minor = |it: &EventId| {
            (is_failure || self.trace.operation(*it).is_none()) && steps.iter().all(|step| step.event != *it)
        };
        let minor = origins.iter().map(|step| step.event).filter(is_minor).collect();
        merge(&mut steps, origins);
        Chosen { steps, minor, is_failure, is_minimal: false }
    }

    /// Returns an event, its nearest direct causes and the beginning of its call, in the order of the run.
    fn chain(&self, event: EventId) -> Vec<CausalStep> {
        let causes = std::iter::once(event).chain(self.ancestors(event)).take(LONGEST_CHAIN);
        sorted_distinct(causes.chain(self.call_of(event))).into_iter().map(|id| self.step(id)).collect()
    }

    /// Describes a step, with more context than the fact itself has.
    pub fn step(&self, event: EventId) -> CausalStep {
        let trace = self.trace;
        let name = trace.node(event).map_or("", |node| called(trace.cluster(), node));
        let plain = || event_text(trace, event);
        let words = match (trace.fact(event), trace.node(event)) {
            (Some(Fact::BecameLeader { term }), Some(node)) => {
                let said = self.run.term(node, *term);
                let votes = said.map_or(0, |said| said.votes_before(trace, node, event).len());
                let all = self.run.voters(node, event);
                let term = leader_words(trace.cluster()).numbered(*term);
                if votes == 0 {
                    // Its voters declare no votes, or belong to another group.
                    return CausalStep { event, words: format!("{name} leads {term}"), note: self.note(event) };
                }
                let vote = if is_minority(votes, all) { "declared vote" } else { "vote" };
                match said.is_some_and(|said| said.candidates.is_empty()) {
                    // There was no election in this term.
                    true => format!("{name} leads {term}"),
                    false => format!("{name} leads {term}: {} of {all}", count_of(votes, vote)),
                }
            }
            (Some(Fact::BecameCandidate { term }), Some(node)) => {
                match silence(self.run, trace.handler_of(event), node) {
                    Some(span) if self.last_heard(event).is_some() => {
                        format!("{name} hears nothing for {}: candidate, term {term}", millis(span))
                    }
                    _ => plain(),
                }
            }
            (Some(Fact::Committed { index, .. }), Some(node)) if self.taught(event, node).is_none() => {
                let copies = self.copies(event, *index).len() + 1;
                format!("{name} commits up to entry {index}: {copies} of {} hold it", self.run.voters(node, event))
            }
            (Some(Fact::Committed { index, .. }), Some(node)) => {
                let teacher = names(trace, self.taught(event, node));
                format!("{name} learns from {teacher}: committed to {index}")
            }
            _ => plain(),
        };
        CausalStep { event, words, note: self.note(event) }
    }

    fn note(&self, event: EventId) -> Option<String> {
        let back = self.run.returns.iter().find(|back| Some(back.event) == self.trace.record(event).cause());
        if let Some(back) = back.filter(|_| self.trace.record(event).kind() == EventKind::Boot) {
            let (held, kept) = (back.held.unwrap_or(0), back.recovered.map_or(0, |recovered| recovered.1));
            return (held > kept).then(|| format!("its log had reached {held}, now {kept}"));
        }
        if let Some(cut) = self.run.truncations.iter().find(|cut| cut.event == event && cut.committed) {
            return Some(format!("property breaks here: {} was committed", cut.first));
        }
        match self.trace.fault(event).map(|record| &record.fault) {
            Some(Fault::Crash(node) | Fault::Pause(node)) => self
                .run
                .history
                .led_before(*node, event)
                .map(|term| format!("it led {}", leader_words(self.trace.cluster()).numbered(term))),
            _ => self.dropped_items(event),
        }
    }
}
