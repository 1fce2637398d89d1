//! Verdicts: whether a claim is true of a run, and why.

mod answer;
mod due;
pub mod evidence;
mod outages;
mod states;

use super::claim::{Claim, Measure, Property};
use super::history::{Ending, OperationHistory};
use super::judge::Judge;
use super::judge::consistency::Ordered;
use super::measures::short;
use super::measures::table::Unmeasured;
use evidence::undeclared;
use pessimist_node::{Datum, EventId, FactKind, SimTime};

/// The judge's verdict on a claim.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// The claim.
    pub claim: Claim,
    /// Whether it is true. Also false if it cannot be judged; then the text says so.
    pub holds: bool,
    /// The reason in a few words: `one leader per term (n3 in 1, n5 in 2)`.
    pub text: String,
    /// The event that decided it, if there is one.
    pub event: Option<EventId>,
}

/// The outcome of judging a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Ruling {
    /// It is true.
    Held,
    /// It is false.
    Broken,
    /// The run gave it nothing to judge: no node declared the facts that it needs, or nothing of the kind happened.
    NothingToJudge,
    /// There was something to judge, but no answer: the search reached its limit, or two writes stored the same value and
    /// cannot be distinguished.
    Undecided,
}

/// The result for a claim, with its reason.
pub(super) struct Finding {
    ruling: Ruling,
    text: String,
    event: Option<EventId>,
    /// Whether it is false only because nothing of the kind happened. Then the opposite claim is not true either: it has
    /// nothing to judge.
    is_absent: bool,
}

impl Finding {
    pub fn new(holds: bool, text: String, event: Option<EventId>) -> Self {
        let ruling = if holds { Ruling::Held } else { Ruling::Broken };
        Finding { ruling, text, event, is_absent: false }
    }

    /// Creates the result for a claim that is false because nothing of the kind happened.
    pub fn absent(text: String) -> Self {
        Finding { is_absent: true, ..Finding::new(false, text, None) }
    }

    /// Creates the result for a label without an operation or moment. A scenario may expect that something never happens,
    /// so the opposite claim is true.
    pub fn never(label: &str) -> Self {
        Finding::new(false, format!("{label} never happened"), None)
    }

    pub fn nothing(text: String) -> Self {
        Finding { ruling: Ruling::NothingToJudge, text, event: None, is_absent: false }
    }

    pub fn undecided(text: String) -> Self {
        Finding { ruling: Ruling::Undecided, text, event: None, is_absent: false }
    }

    /// Returns the result for the opposite claim.
    fn negated(self) -> Self {
        let ruling = match self.ruling {
            Ruling::Held => Ruling::Broken,
            Ruling::Broken if self.is_absent => Ruling::NothingToJudge,
            Ruling::Broken => Ruling::Held,
            open => open,
        };
        Finding { ruling, is_absent: false, ..self }
    }
}

impl Judge {
    /// Judges whether a claim is true of the run, which ended at `end`.
    ///
    /// If a label names several operations, the claim must be true of all that had time to be answered; a
    /// [`State`](super::State) says itself how many it needs. If a label names several moments, the expected state must follow each
    /// of them.
    pub fn verdict(&self, claim: &Claim, end: SimTime) -> Verdict {
        self.ruling(claim, end).1
    }

    /// Returns the ruling on a claim about the run, which ended at `end`, with its [`verdict`](Judge::verdict).
    pub fn ruling(&self, claim: &Claim, end: SimTime) -> (Ruling, Verdict) {
        let Finding { ruling, text, event, .. } = self.find(claim, end);
        (ruling, Verdict { claim: claim.clone(), holds: ruling == Ruling::Held, text, event })
    }

    /// Returns whether a claim is true of the run so far; `None` if it cannot be judged.
    pub(super) fn is_true(&self, claim: &Claim) -> Option<bool> {
        match self.find(claim, self.history.now().time).ruling {
            Ruling::Held => Some(true),
            Ruling::Broken => Some(false),
            Ruling::NothingToJudge | Ruling::Undecided => None,
        }
    }

    fn find(&self, claim: &Claim, end: SimTime) -> Finding {
        match claim {
            Claim::Holds(promise) => self.find_property(*promise),
            Claim::Violated(promise) => self.find_property(*promise).negated(),
            Claim::Eventually { that, after, within } => self.find_state(that, after.as_ref(), *within, end),
            Claim::Always(invariant) => self.find_always(invariant, end),
            Claim::Durable(label) => self.find_durable(label, end),
            Claim::Got(label, value) => self.find_result(label, value, end),
            Claim::Ok(label) => self.find_endings(label, "ok", end),
            Claim::Failed(label) => self.find_endings(label, "failed", end),
            Claim::Unknown(label) => self.find_endings(label, "unknown", end),
            Claim::Noted(words) => match self.history.notes.iter().find(|(_, note)| note.contains(words)) {
                Some((moment, note)) => Finding::new(true, format!("noted: {note}"), Some(moment.event)),
                None => Finding::new(false, format!("no node noted {words:?}"), None),
            },
            Claim::AtLeast(measure, least) => {
                self.find_count(*measure, end, |count| count >= *least as f64, &format!("at least {least}"))
            }
            Claim::AtMost(measure, most) => {
                let limit = if *most == 0 { "none".to_owned() } else { format!("at most {most}") };
                self.find_count(*measure, end, |count| count <= *most as f64, &limit)
            }
            Claim::Not(claim) => {
                let finding = self.find(claim, end);
                let how = match finding.ruling {
                    Ruling::Held => ", which was not expected",
                    Ruling::Broken if finding.is_absent => ": nothing to judge",
                    Ruling::Broken => ", as expected",
                    Ruling::NothingToJudge | Ruling::Undecided => "",
                };
                let finding = finding.negated();
                Finding { text: finding.text + how, ..finding }
            }
        }
    }

    /// Compares a measure with its limit. A zero that meets the limit only because there was nothing to count proves
    /// nothing.
    fn find_count(&self, measure: Measure, end: SimTime, is_met: impl Fn(f64) -> bool, limit: &str) -> Finding {
        let told = |what: &str| format!("{}: {what}", measure.words());
        let count = match self.measured(measure, end) {
            Ok(count) => count,
            Err(Unmeasured::Undecided(why)) => return Finding::undecided(told(&why)),
            Err(Unmeasured::Nothing(why)) if is_met(0.0) => return Finding::nothing(told(&why)),
            Err(Unmeasured::Nothing(why)) => return Finding::absent(told(&format!("{why}, {limit} expected"))),
        };
        Finding::new(is_met(count), told(&format!("{}, {limit} expected", short(count))), None)
    }

    // Properties.

    fn find_property(&self, promise: Property) -> Finding {
        let violation = match self.check(promise) {
            Ok(violation) => violation,
            Err(reason) => return Finding::undecided(reason),
        };
        if let Some(violation) = violation {
            let part = if violation.promise == promise { String::new() } else { format!("{}: ", violation.promise) };
            let about = violation.about.as_ref().map(|about| format!("{about}: ")).unwrap_or_default();
            // Such a write was acknowledged in this event, and is gone at the end.
            let is_judged_at_end = matches!(violation.promise, Property::AcksDurable | Property::WritesKept);
            let at = if is_judged_at_end { "; see" } else { " at" };
            let text = format!("{part}{about}{}{at} {}", violation.headline, violation.event);
            return Finding::new(false, text, Some(violation.event));
        }
        if self.judged(promise) == 0 {
            return Finding::nothing(self.lacking(promise));
        }
        match self.consistency(promise) {
            Some(Ordered::Unknown(text)) => Finding::undecided(text.clone()),
            Some(Ordered::Kept(text)) => Finding::new(true, text.clone(), None),
            _ => Finding::new(true, (promise.definition().kept)(self), None),
        }
    }

    // Operations.

    fn find_durable(&self, label: &str, end: SimTime) -> Finding {
        let survivors = self.survivors();
        let operations = self.due_operations(label, end);
        let left_out = self.tell_left_out(label, &operations);
        let Some(first) = operations.first() else { return Finding::never(label) };
        let is_store = survivors.is_empty() && self.knows_stores();
        if survivors.is_empty() && !is_store && !self.evidence.has(FactKind::Appended) {
            return Finding::absent(undeclared(&[FactKind::Applied, FactKind::Stored]));
        }
        let gone = if is_store { self.lost_writes() } else { Vec::new() };
        let survives = |operation: &OperationHistory| match is_store {
            true => self.is_stored(operation) && gone.iter().all(|write| write.id != operation.id),
            false => self.survives(&survivors, operation),
        };
        let took_effect = |it: &OperationHistory| it.applied.or_else(|| self.first_stored(it)).map(|at| at.event);
        let lost: Vec<_> = operations.iter().filter(|operation| !survives(operation)).collect();
        let event = took_effect(first);
        match lost.as_slice() {
            [] if operations.len() == 1 => Finding::new(true, format!("{} survived{left_out}", first.op), event),
            [] => Finding::new(true, format!("{label}: all {} survived{left_out}", operations.len()), event),
            [only] if took_effect(only).is_none() => {
                Finding::new(false, format!("{} never took effect", only.op), None)
            }
            [only] => Finding::new(false, format!("{} was applied and lost", only.op), None),
            lost => {
                let text = format!("{label}: {} of {} did not survive{left_out}", lost.len(), operations.len());
                Finding::new(false, text, None)
            }
        }
    }

    fn find_result(&self, label: &str, wanted: &Datum, end: SimTime) -> Finding {
        let operations = self.due_operations(label, end);
        let left_out = self.tell_left_out(label, &operations);
        let mut last = None;
        for operation in operations {
            let event = operation.ended.map(|moment| moment.event);
            match &operation.ending {
                Ending::Ok(value) if value == wanted => {
                    last = Some((format!("{label} got {value}{left_out}"), event))
                }
                Ending::Ok(value) => return Finding::new(false, format!("{label} got {value}, not {wanted}"), event),
                other => return Finding::new(false, format!("{label} got no answer: {}", other.word()), event),
            }
        }
        last.map_or_else(|| Finding::never(label), |(text, event)| Finding::new(true, text, event))
    }

    /// Checks that all due operations of a label ended with the wanted outcome: ok, failed or unknown.
    fn find_endings(&self, label: &str, wanted: &str, end: SimTime) -> Finding {
        let operations = self.due_operations(label, end);
        let left_out = self.tell_left_out(label, &operations);
        let Some(last) = operations.last() else { return Finding::never(label) };
        let other = operations.iter().find(|operation| operation.ending.word() != wanted);
        let settled = other.unwrap_or(last).ended.map(|moment| moment.event);
        let counts = ["ok", "failed", "unknown"].map(|word| {
            let count = operations.iter().filter(|operation| operation.ending.word() == word).count();
            (count > 0).then(|| if operations.len() == 1 { word.to_owned() } else { format!("{count} {word}") })
        });
        let counts: Vec<String> = counts.into_iter().flatten().collect();
        let expected = if other.is_some() { format!(", {wanted} expected") } else { String::new() };
        Finding::new(other.is_none(), format!("{label}: {}{expected}{left_out}", counts.join(", ")), settled)
    }
}
