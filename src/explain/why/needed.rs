//! The faults in an explanation: those that the outcome needs, and how certain that is.
//!
//! In a busy run, most earlier faults shift the timing and so are needed too. Only a few get a line each, and the others share one.

use super::{CausalStep, Explainer};
use crate::words::listed;
use pessimist_node::{EventId, Fault, SharedSort};
use pessimist_trace::count_of;

/// Maximum number of steps for the faults of an explanation, unless more of them decide it.
const SHOWN: usize = 5;

/// A fault without which the outcome would have been different.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NeededFault {
    /// The event of the fault. For a fault that exists from the start, the first boot of its node.
    pub event: EventId,
    /// The fault itself, if it exists from the start: a clock that is ahead.
    pub from_start: Option<Fault>,
}

/// The causes of an outcome that were found by repeating its run with changes.
#[derive(Clone, Debug, Default)]
pub struct Causes {
    /// The faults without any one of which the outcome does not happen.
    pub needed: Vec<NeededFault>,
    /// Faults that it takes as well. Without one of them, other faults of the run would take its place.
    pub replaceable: Vec<NeededFault>,
    /// Losses and deliveries of messages. If one of these messages has the opposite fate, the outcome does not happen.
    pub messages: Vec<EventId>,
    pub certainty: Certainty,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Certainty {
    /// The run was repeated without each fault.
    #[default]
    Verified,
    /// The run has faults, and the outcome also happens without all of them.
    NeedsNone,
    /// The named faults are verified, but this number of earlier ones was not tried.
    Untried(usize),
    /// The faults were chosen from the trace.
    Guessed,
}

impl Causes {
    /// Returns all faults in the order of the run.
    pub(crate) fn faults(&self) -> Vec<&NeededFault> {
        let mut faults: Vec<&NeededFault> = self.needed.iter().chain(&self.replaceable).collect();
        faults.shared_sort_by_key(|fault| fault.event);
        faults
    }

    /// Returns whether the fault of an event is named.
    pub(super) fn names(&self, event: EventId) -> bool {
        self.needed.iter().chain(&self.replaceable).any(|fault| fault.event == event)
    }

    /// Returns whether the outcome can need the fault of an event: it is named, or the named faults are only a guess.
    pub(super) fn may_need(&self, event: EventId) -> bool {
        self.certainty == Certainty::Guessed || self.names(event)
    }

    /// Returns a sentence about the limits of the named faults, if there are any.
    pub(super) fn remark(&self) -> Option<String> {
        let events =
            |faults: &[NeededFault]| listed(&faults.iter().map(|it| it.event.to_string()).collect::<Vec<_>>());
        match self.certainty {
            Certainty::NeedsNone => Some("It also happens without any fault.".to_owned()),
            Certainty::Guessed => {
                Some("Which faults it needs is not known: the run could not be repeated without each.".to_owned())
            }
            Certainty::Untried(count) => {
                Some(format!("The run is too long to repeat without {}.", count_of(count, "earlier fault")))
            }
            Certainty::Verified if self.replaceable.is_empty() => None,
            Certainty::Verified => {
                Some(format!("Other faults of this run could take the place of {}.", events(&self.replaceable)))
            }
        }
    }
}

/// Returns the note of the fault with this number, from 1.
fn fault_note(number: usize) -> String {
    format!("fault {number}")
}

impl Explainer<'_> {
    /// Adds the faults and their effects to the steps that led to an event. If there are many faults, the earliest ones share a step,
    /// except for those in `deciding`.
    pub(super) fn lead(
        &self,
        mut steps: Vec<CausalStep>,
        causes: &Causes,
        last: EventId,
        deciding: &[EventId],
    ) -> Vec<CausalStep> {
        steps.retain(|step| !causes.names(step.event));
        let (faults, folded) = fold(causes.faults(), deciding);
        let since = self.work_began(&steps);
        let mut named: Vec<CausalStep> = Vec::new();
        for (index, fault) in faults.iter().enumerate() {
            let detail = match causes.replaceable.contains(fault) {
                true => ", or another".to_owned(),
                false => self.note(fault.event).map(|note| format!(": {note}")).unwrap_or_default(),
            };
            // Only a repeated run makes a fault a cause.
            let note = (causes.certainty != Certainty::Guessed).then(|| fault_note(index + 1) + &detail);
            named.push(CausalStep { event: fault.event, words: self.needed_words(fault), note });
            let effects = self.effects(fault, &steps, since, last);
            for effect in effects.into_iter().filter(|effect| !causes.names(effect.event)) {
                match steps.iter_mut().find(|step| step.event == effect.event) {
                    Some(step) => step.note = effect.note.or(step.note.take()),
                    None => steps.insert(steps.partition_point(|step| step.event < effect.event), effect),
                }
            }
        }
        if let (Certainty::Untried(count), Some(last)) = (causes.certainty, named.last_mut()) {
            last.note.iter_mut().for_each(|note| *note += &format!("; {count} not tried"));
        }
        if let Some(first) = folded.first() {
            let events: Vec<String> = folded.iter().map(|fault| fault.event.to_string()).collect();
            let words = format!("{} from here on: {}", count_of(folded.len(), "more fault"), events.join(" "));
            named.push(CausalStep { event: first.event, words, note: None });
        }
        let mut named = one_for_each_event(named);
        named.extend(steps);
        named.shared_sort_by_key(|step| step.event);
        named
    }
}

/// Joins the steps of one event, because an explanation has one row for it. Faults from the start can share the boot of a node.
fn one_for_each_event(steps: Vec<CausalStep>) -> Vec<CausalStep> {
    let mut joined: Vec<CausalStep> = Vec::new();
    for step in steps {
        let Some(first) = joined.iter_mut().find(|other| other.event == step.event) else {
            joined.push(step);
            continue;
        };

        first.words = format!("{}; {}", first.words, step.words);
        first.note = first.note.take().into_iter().chain(step.note).reduce(|one, other| format!("{one}; {other}"));
    }
    joined
}

/// Divides faults into those with a step of their own and those that share one. The former are the deciding faults, the first two that
/// exist from the start, and the latest ones.
fn fold<'a>(faults: Vec<&'a NeededFault>, deciding: &[EventId]) -> (Vec<&'a NeededFault>, Vec<&'a NeededFault>) {
    if faults.len() <= SHOWN {
        return (faults, Vec::new());
    }
    let decisive = faults.iter().copied().filter(|fault| deciding.contains(&fault.event));
    let mut shown: Vec<&NeededFault> = decisive.collect();
    let settings = faults.iter().filter(|fault| fault.from_start.is_some()).take(2);
    for fault in settings.chain(faults.iter().rev()) {
        if shown.len() < SHOWN - 1 && !shown.contains(fault) {
            shown.push(fault);
        }
    }
    match faults.len() - shown.len() {
        1 => (faults, Vec::new()),
        _ => faults.into_iter().partition(|fault| shown.contains(fault)),
    }
}
