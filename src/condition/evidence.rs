//! Decides whether the truth of a condition says anything.
//!
//! A slip in a condition often makes it true for ever: a comparison whose field no node has at that moment is never false. So each
//! comparison and each premise has requirements. If a requirement comes up and is never met, the condition has judged nothing.
//!
//! We do not demand that each part has been both true and false, because many correct invariants have a part that is never false.

use crate::evaluation::Evaluation;
use crate::known::Facts;
use crate::world::Constants;
use crate::{Condition, Gates, Known, Problem, Truth, World};
use pessimist_node::EventId;
use std::ops::Range;

/// Something that must happen before the truth of a condition says anything. The ranges are positions in the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Requirement {
    /// Both sides of a comparison have a value.
    Values { span: Range<usize>, has_time: bool },
    /// These values have one type.
    OneType { span: Range<usize>, has_time: bool },
    /// Some node declares one of the facts that a side of a comparison counts. A denial is `count(..) = 0`.
    Declared { counted: Vec<Facts>, is_denial: bool },
    /// The premise of an `if` is true.
    Premise(Range<usize>),
    /// The messages of an `each` exist.
    Messages(Range<usize>),
}

/// A requirement that an evaluation has come across.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Note {
    pub requirement: usize,
    pub comes_up: Truth,
    pub is_met: Truth,
}

/// A requirement that has come up, for those who report on a condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Need {
    /// The words for a need that is not met: `x > 5 never had a value on both sides`.
    pub lack: String,
    pub is_met: bool,
    pub demand: Demand,
}

/// The consequence of a need that is not met.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Demand {
    /// The condition has a mistake, so it says nothing even if it is false.
    Always,
    /// The condition says nothing if it is true, and neither does a goal that is never reached.
    ForAnyPass,
    /// The condition says nothing if it is true. That a count stays at 0 is a result, so a goal is really missed.
    IfTrue,
    /// A single run may lack it. Many runs, or a search, have judged nothing if all lack it.
    OfManyRuns,
    /// It is only worth a remark.
    Remark,
}

/// For each requirement of a condition, until when it has come up, and until when it was met.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    periods: Vec<[EventId; 2]>,
}

/// The end of something that has not begun, and of something that still lasts.
const NEVER: EventId = EventId(0);
const STILL: EventId = EventId(u32::MAX);

impl Evidence {
    pub fn new(condition: &Condition) -> Evidence {
        Evidence { periods: vec![[NEVER; 2]; condition.requirements.len()] }
    }

    /// Records for each requirement whether it comes up after this event, and whether it is met.
    pub(crate) fn advance(&mut self, event: EventId, now: impl Iterator<Item = [bool; 2]>) {
        for (until, lasts) in self.periods.iter_mut().flatten().zip(now.flatten()) {
            if lasts {
                *until = STILL;
            } else if *until == STILL {
                *until = event;
            }
        }
    }

    /// Marks the requirements whose facts some node has declared. A protocol that declares a fact once has counted it all the time.
    pub(crate) fn add_declared(&mut self, condition: &Condition, known: &Known) {
        for (requirement, [_, met]) in condition.requirements.iter().zip(&mut self.periods) {
            if let Requirement::Declared { counted, .. } = requirement
                && counted.iter().any(|facts| known.has_any(facts))
            {
                *met = STILL;
            }
        }
    }

    /// Judges the condition in one state of a search, and adds the evidence of that state.
    pub fn judge(&mut self, condition: &Condition, state: &mut World, known: &Known) -> Option<bool> {
        let mut gates = Constants;
        let mut evaluation = Evaluation::new(state, &mut gates);
        evaluation.notes = Some(Vec::new());
        let answer = evaluation.statement(&condition.statement);

        for Note { requirement, is_met, .. } in evaluation.notes.unwrap_or_default() {
            let [came_up, met] = &mut self.periods[requirement];
            *came_up = STILL;
            *met = if is_met == Truth::TRUE { STILL } else { *met };
        }
        self.add_declared(condition, known);
        answer.constant()
    }

    /// Adds the evidence of other states.
    pub fn join(&mut self, other: &Evidence) {
        for (own, other) in self.periods.iter_mut().flatten().zip(other.periods.iter().flatten()) {
            *own = (*own).max(*other);
        }
    }

    /// Returns the needs that have come up from the event `from` on, the most serious first.
    pub fn needs(&self, condition: &Condition, from: EventId) -> Vec<Need> {
        let mut needs = Vec::new();
        for (requirement, [came_up, met]) in condition.requirements.iter().zip(&self.periods) {
            if *came_up > from {
                let (lack, demand) = requirement.describe(&condition.text);
                needs.push(Need { lack, is_met: *met > from, demand });
            }
        }
        needs.sort_by_key(|need| need.demand);
        needs
    }
}

impl Condition {
    /// Returns the comparisons that could lack operands in the states of a proof. Each has the truth that it matters, the truth that it
    /// has operands then, and the mistake that it is if only the first can be true.
    pub fn operands_in(&self, world: &mut World, gates: &mut dyn Gates) -> Vec<(Truth, Truth, Box<Problem>)> {
        let mut evaluation = Evaluation::new(world, gates);
        evaluation.notes = Some(Vec::new());
        evaluation.statement(&self.statement);

        let mut truths = vec![(Truth::FALSE, Truth::FALSE); self.requirements.len()];
        for Note { requirement, comes_up, is_met } in evaluation.notes.unwrap_or_default() {
            let (any_comes_up, any_is_met) = truths[requirement];
            truths[requirement] = (gates.or(any_comes_up, comes_up), gates.or(any_is_met, is_met));
        }

        let mut doubtful = Vec::new();
        for (requirement, (comes_up, is_met)) in self.requirements.iter().zip(truths) {
            if let Requirement::Values { span, .. } | Requirement::OneType { span, .. } = requirement
                && comes_up != is_met
            {
                let problem = Problem::new(requirement.describe(&self.text).0, span.clone());
                doubtful.push((comes_up, is_met, problem.label("so the condition says nothing")));
            }
        }
        doubtful
    }
}

impl Requirement {
    /// Returns the words for its lack, and the consequence. `text` is that of the condition.
    fn describe(&self, text: &str) -> (String, Demand) {
        let unit = |has_time: bool| if has_time { "; a time needs a unit, as in 1s or 250ms" } else { "" };
        match self {
            Requirement::Values { span, has_time } => {
                let (part, hint) = (&text[span.clone()], unit(*has_time && text[span.clone()].contains(['+', '-'])));
                (format!("`{part}` never had a value on both sides when it mattered{hint}"), Demand::ForAnyPass)
            }
            Requirement::OneType { span, has_time } => (
                format!("`{}` compares values of different types{}", &text[span.clone()], unit(*has_time)),
                Demand::Always,
            ),
            Requirement::Declared { counted, is_denial } => {
                let lacks: Vec<String> = counted.iter().map(Facts::describe_lack).collect();
                (lacks.join(", and "), if *is_denial { Demand::Remark } else { Demand::IfTrue })
            }
            Requirement::Premise(span) => {
                (format!("its premise `{}` was never true", &text[span.clone()]), Demand::OfManyRuns)
            }
            Requirement::Messages(span) => {
                (format!("there was never a message for `each {}`", &text[span.clone()]), Demand::OfManyRuns)
            }
        }
    }
}
