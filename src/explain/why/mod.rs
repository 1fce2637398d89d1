//! Explains why an event happened: follows its causes back through the changes that mattered.
//!
//! The whole past of an event is mostly heartbeats. The explanation is a chain in which each event is the best explanation of the
//! next one: a node leads because its timer expired, the timer expired because the node heard nothing, and it heard nothing because
//! the old leader crashed. The chain ends at a root: a boot, a client's operation or a fault. If there is room, the explanation also
//! contains other events that were needed: the votes that were counted, the copies that were acknowledged.

mod all;
mod beside;
mod chain;
mod disturbed;
mod double;
mod doubt;
mod facts;
mod lead;
mod not;
mod others;
mod stale;
mod violation;
mod words;

#[cfg(test)]
mod tests;

pub use all::{Past, TOLD, past_lines, past_lines_after, whole_past};
pub use lead::{NeededFault, leading_faults};
pub use not::{Absence, Row, Wanted, why_not, why_not_lines};
pub use violation::{Violation, explain_violation, narrate_violation};

pub use lead::bearing_faults;
pub use stale::missed_write;

use crate::run_index::RunIndex;
use pessimist_node::{EventId, Fault};
use pessimist_trace::internal::plain;
use pessimist_trace::{Cells, Change, Trace, Tree, cut, width};

/// Default for the maximum number of steps in an explanation.
pub const STEPS: usize = 12;
const COLUMNS: usize = 80;
/// The column at which notes begin, if the words leave room.
const NOTES: usize = 51;

/// Replays a run to get details that its trace does not contain.
pub trait Replayer {
    /// Returns the changes that an event, or the handler that caused it, made in the state of its node.
    fn changes(&mut self, event: EventId) -> Vec<Change>;

    /// Returns the content of the message that an event sent, delivered or lost.
    fn message(&mut self, event: EventId) -> Option<Tree>;

    /// Returns the faults without which an event would not have happened, or would not have been a violation. Empty if the event
    /// needs no fault; `None` if this is not known.
    fn needed_faults(&mut self, _event: EventId) -> Option<Vec<NeededFault>> {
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

/// Returns the steps that led to an event, the oldest first and the event itself last. `most` is the maximum number of steps; values
/// below three count as three.
///
/// The oldest step is a root: an event that nothing in the run caused. The list is empty if the trace has no such event.
///
/// A trace does not contain the content of messages and the changes in nodes' states. `replayer` provides them, if it can.
pub fn why(trace: &Trace, event: EventId, most: usize, replayer: &mut dyn Replayer) -> Vec<CausalStep> {
    if trace.get(event).is_none() {
        return Vec::new();
    }
    let (run, most) = (RunIndex::from_trace(trace), most.max(3));
    let mut explainer = Explainer::new(&run);
    if explainer.is_election(event) {
        if explainer.leads_to_fault(event) {
            return explainer.steps(event, most, replayer);
        }
        let needed = replayer.needed_faults(event).unwrap_or_default();
        explainer.since = needed.iter().filter(|it| it.from_start.is_none()).map(|fault| fault.event).min();
        return explainer.lead(explainer.steps(event, most, replayer), &needed);
    }
    if let Some(promised) = explainer.promise_before(event) {
        return explainer.steps_since_promise(promised, event, most - 2, replayer);
    }
    let steps = explainer.steps(event, most, replayer);
    match replayer.needed_faults(event) {
        Some(needed) => explainer.lead(steps, &needed),
        None => steps,
    }
}

/// Returns an explanation as text: `WHY e41`, then one line for each step.
pub fn why_lines(event: EventId, steps: &[CausalStep]) -> Vec<String> {
    let mut lines = vec![format!("WHY {event}")];
    lines.extend(step_lines(steps));
    lines
}

fn step_lines(steps: &[CausalStep]) -> Vec<String> {
    let width = steps.iter().map(|step| step.event.to_string().len()).max().unwrap_or(0);
    steps.iter().map(|step| step_line(step, width)).collect()
}

/// Returns a step as one line of at most 80 columns. A note that does not fit is cut.
fn step_line(step: &CausalStep, number: usize) -> String {
    let mut line = format!("  {:<number$}  {}", step.event.to_string(), plain(&step.words));
    line = cut(&line, COLUMNS, "...");
    if let Some(note) = &step.note {
        let note = plain(note);
        let used = width(&line);
        let column = NOTES.max(used + 2).min((COLUMNS.saturating_sub(width(&note))).max(used + 2));
        let room = COLUMNS.saturating_sub(column);
        if room >= 8 {
            line = format!("{:<column$}{}", Cells(&line), cut(&note, room, ""));
        }
    }
    line.trim_end().to_owned()
}

struct Explainer<'a> {
    run: &'a RunIndex<'a>,
    trace: &'a Trace,
    /// Faults that exist from the start.
    from_start: &'a [Fault],
    /// If set, a chain ends at its first step before this event.
    since: Option<EventId>,
}

/// Replacements for the description and the note of a step.
#[derive(Default)]
struct Extra {
    words: Option<String>,
    note: Option<String>,
    /// Whether a fault that has no event itself took effect here.
    fault: bool,
}

impl<'a> Explainer<'a> {
    fn new(run: &'a RunIndex<'a>) -> Self {
        Explainer { run, trace: run.trace, from_start: &[], since: None }
    }
}
