//! Follows the value of an answer or a decision back to the operation that has written it. It knows no protocol.
//!
//! Equal values prove nothing: a 2 can be a term or an index. So each guess is tested. The run is repeated with another value in one operation,
//! and with the same delays. If it takes the same steps and the answer changes, that operation is an origin, and the messages and states that
//! differ show the way. If it takes other steps, nothing is said.
//!
//! A deletion or a command has no value to change. It is left out instead, and named if the answer is then another,
//! although the question comes at the same time and as many messages are lost.
//!
//! To mark values instead would slow down every run, and could not see into programs.

mod guesses;
mod rivals;

use super::attempts::origin;
use super::deciding::merge;
use super::{CausalStep, Explainer, Replayer};
use guesses::{Guess, guesses, leaves, omissions};
use pessimist_node::{Datum, EventId, Fact, Op, OperationId, Outcome};
use pessimist_trace::{EventKind, Trace, cut, value_text};

/// Maximum number of values and of omissions that are tried, and of events in all these runs. Our choice: about a second.
const MOST_TRIALS: usize = 12;
const MOST_EVENTS: usize = 300_000;
/// Maximum number of origins of a list or a sum that are told, and of steps for all of them. A reason must fit on one screen.
const MOST_ORIGINS: usize = 3;
const MOST_STEPS: usize = 8;
/// Maximum width of a value in a note.
const WIDEST: usize = 24;

/// The start of the note of an operation that is the origin of a value.
pub const ORIGIN: &str = "the origin of ";

/// An operation, and the one that takes its place; `None` leaves it out.
pub type Replacement = (OperationId, Option<Op>);

/// The differences that another value makes in a run with the same steps. Both lists are in order.
#[derive(Clone, Debug, Default)]
pub struct Spread {
    /// The deliveries and facts that differ.
    pub events: Vec<EventId>,
    /// The handlers after which the state of their node differs, although it did not before.
    pub learned: Vec<EventId>,
    /// The fact of the last event, in the changed run.
    pub fact: Option<Fact>,
}

impl Spread {
    fn has(&self, event: EventId) -> bool {
        self.events.binary_search(&event).is_ok()
    }
}

/// Returns the values that a fact reports.
fn values_of(fact: &Fact) -> &[Datum] {
    match fact {
        Fact::Returned { outcome: Outcome::Ok(value), .. }
        | Fact::Decided { value }
        | Fact::Delivered { value, .. } => std::slice::from_ref(value),
        Fact::Stored { values, .. } => values,
        _ => &[],
    }
}

/// Returns whether an event is the answer to a read, or another answer with a value.
pub fn is_answer(trace: &Trace, event: EventId) -> bool {
    let Some(Fact::Returned { operation, outcome: Outcome::Ok(value) }) = trace.fact(event) else { return false };
    *value != Datum::Absent || trace.operation_by_id(*operation).is_some_and(|record| record.operation.op.is_read())
}

impl Explainer<'_> {
    /// Returns the confirmed origins of an event's value, with their ways.
    pub(super) fn origins(&self, event: EventId, replayer: &mut dyn Replayer) -> Vec<CausalStep> {
        let values = self.trace.fact(event).map_or(&[][..], values_of);
        let parts: Vec<&Datum> = values.iter().flat_map(leaves).collect();
        let mut budget = MOST_EVENTS;
        let mut steps = Vec::new();
        let mut found: Vec<Guess> = Vec::new();
        for mut guess in guesses(self.trace, event, &parts).into_iter().take(MOST_TRIALS) {
            let copies = found.iter().filter(|it| it.is_equal).count();
            // A single value is the copy of one write. Only a value that is no copy can be computed from others.
            if found.len() == MOST_ORIGINS || copies == parts.len() || copies > 0 && !guess.is_equal {
                break;
            }
            if found.iter().any(|it| it.event == guess.event) {
                continue;
            }
            let mut spreads =
                guess.replacements(self.trace, event).into_iter().filter_map(|(other, replacements)| {
                    budget = budget.checked_sub(2 * (event.0 - guess.event.0) as usize)?;
                    Some((other, replayer.spread(guess.event, event, replacements)?))
                });
            if let Some((other, spread)) = spreads.next().filter(|(_, spread)| spread.has(event)) {
                // It is a copy only if the other value arrives in its place.
                guess.is_equal &= spread.fact.iter().flat_map(values_of).flat_map(leaves).any(|part| *part == other);
                let room = MOST_STEPS.saturating_sub(steps.len());
                merge(&mut steps, self.way_steps(&guess, event, &spread, room));
                found.push(guess);
            }
        }
        let omitted =
            omissions(self.trace, event).into_iter().filter(|(at, _)| found.iter().all(|it| it.event != *at));
        let trials = omitted.take(MOST_TRIALS.min(budget / self.trace.len()));
        let needed = trials.filter_map(|(at, omission)| self.needed_operation(at, omission, event, replayer));
        merge(&mut steps, needed.take(MOST_ORIGINS - 1));
        steps
    }

    /// Returns the step of an operation, if the answer at `event` is another without it.
    fn needed_operation(
        &self,
        at: EventId,
        omission: Replacement,
        event: EventId,
        replayer: &mut dyn Replayer,
    ) -> Option<CausalStep> {
        let fact = self.trace.fact(event)?;
        let other =
            replayer.other_answer(fact.operation()?, omission).filter(|other| !values_of(fact).contains(other))?;
        let other = cut(&value_text(self.trace.cluster(), &other), 2 * WIDEST, "..");
        Some(CausalStep { note: Some(format!("without this, the answer is {other}")), ..self.step(at) })
    }

    /// Returns the step of an origin, and those of its way if there is `room` for them.
    fn way_steps(&self, guess: &Guess, event: EventId, spread: &Spread, room: usize) -> Vec<CausalStep> {
        let value = cut(&value_text(self.trace.cluster(), &guess.value), WIDEST, "..");
        let mut ways =
            [true, false].into_iter().filter_map(|is_relayed| self.way(guess.event, event, spread, is_relayed));
        let way = ways.find(|way| way.len() < room).unwrap_or_default();
        let notes = way.into_iter().map(|step| match self.trace.record(step).kind() {
            EventKind::Boot => (step, "has it from its disk".to_owned()),
            _ if guess.is_equal => (step, format!("passes on {value}")),
            _ => (step, format!("depends on {value}")),
        });
        let first =
            if guess.is_equal { format!("{ORIGIN}{value}") } else { format!("the result depends on this {value}") };
        notes
            .chain([(guess.event, first)])
            .map(|(step, note)| CausalStep { note: Some(note), ..self.step(step) })
            .collect()
    }

    /// Returns the deliveries and boots between a write and an event, the latest first.
    ///
    /// A node can have a value already when it gets it again. If `is_relayed`, it is taken to pass on the new copy, and otherwise the old one.
    fn way(&self, write: EventId, event: EventId, spread: &Spread, is_relayed: bool) -> Option<Vec<EventId>> {
        let trace = self.trace;
        let is_input = |id: EventId| id == write || trace.record(id).kind() == EventKind::Deliver && spread.has(id);
        let asked = trace.fact(event).and_then(Fact::operation).and_then(|id| trace.operation_by_id(id));
        let mut way = Vec::new();
        let mut at = event;
        loop {
            let is_earlier = |id: &EventId| *id < at && trace.node(*id) == trace.node(at);
            let handler =
                Some(origin(trace, at)).filter(|id| (is_relayed || at == event) && *id < at && is_input(*id));
            let latest = [write].iter().chain(&spread.events).copied().filter(is_earlier).rfind(|id| is_input(*id));
            // A client can remember an earlier answer, but it reports one of the replies to this request.
            let reply = latest.filter(|id| at == event && asked.is_some_and(|asked| asked.event < *id));
            let mut learned = spread.learned.iter().copied().filter(is_earlier);
            let learned = learned.rfind(|id| is_input(*id) || trace.record(*id).kind() == EventKind::Boot);
            let source = handler.or(reply).or(learned).or(latest)?;
            if source == write {
                return Some(way);
            }
            // Of several restarts in a row, the last one says enough.
            let is_boot = trace.record(source).kind() == EventKind::Boot;
            way.extend((!is_boot || trace.record(at).kind() != EventKind::Boot).then_some(source));
            at = if is_boot { source } else { trace.record(source).cause()? };
        }
    }
}
