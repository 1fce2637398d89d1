//! The moments of a run: candidates for lines of its story, each with its weight.

mod blame;
mod elections;
mod faults;
mod operations;
mod others;
mod small;
mod stages;

pub(super) use blame::end as end_of_fault;
pub(super) use faults::{class, from_start};

use super::says::Says;
use crate::run_index::RunIndex;
use pessimist_node::{EventId, OperationId};
use pessimist_trace::Trace;
use std::cell::OnceCell;

/// Maximum number of faults for which each fault is essential to the story.
pub const FEW: usize = 6;
/// The class of a candidacy that a fault forced by expiring a timer.
pub const FORCED_CANDIDACY: &str = "forced candidacy";
/// A run with fewer events than this has a line for each handler.
const SMALL: usize = 30;

/// A possible line of a story, with the lines that belong to it.
#[derive(Clone, Debug)]
pub(super) struct Moment {
    /// The event that determines its position in the story and its time.
    pub at: EventId,
    /// Further events that it describes.
    pub covers: Vec<EventId>,
    /// Whether the event's number is printed at the right.
    pub named: bool,
    /// Text to print at the right instead.
    pub tag: Option<String>,
    /// Whether the line begins with its time.
    pub timed: bool,
    /// `*` progress, `!` a fault, `?` a question.
    pub mark: char,
    pub says: Vec<Says>,
    pub weight: u32,
    /// The kind of moment.
    pub class: &'static str,
    /// The index of the question that is asked here, among those of the [`StoryInput`](super::StoryInput).
    pub asks: Option<usize>,
    /// The operations whose ends this line describes.
    pub ends: Vec<OperationId>,
    /// Further lines that are always printed below it.
    pub below: Vec<Says>,
    /// Further lines that are printed if there is room.
    pub aside: Vec<Says>,
    /// The events that caused it. It is only printed together with the moments that describe them.
    pub causes: Vec<EventId>,
    /// Its lines on the page, computed at first use.
    pub lines: OnceCell<Vec<String>>,
}

impl Moment {
    pub fn new(at: EventId, weight: u32, class: &'static str, says: impl Into<Says>) -> Self {
        Moment {
            at,
            covers: Vec::new(),
            named: true,
            tag: None,
            timed: true,
            mark: ' ',
            says: vec![says.into()],
            weight,
            class,
            asks: None,
            ends: Vec::new(),
            below: Vec::new(),
            aside: Vec::new(),
            causes: Vec::new(),
            lines: OnceCell::new(),
        }
    }

    pub fn and(mut self, says: impl Into<Says>) -> Self {
        self.says.push(says.into());
        self
    }

    pub fn because(mut self, causes: impl IntoIterator<Item = EventId>) -> Self {
        self.causes.extend(causes);
        self
    }

    pub fn mark(self, mark: char) -> Self {
        Moment { mark, ..self }
    }

    pub fn unnamed(self) -> Self {
        Moment { named: false, ..self }
    }

    pub fn untimed(self) -> Self {
        Moment { timed: false, named: false, ..self }
    }

    pub fn ending(mut self, operations: impl IntoIterator<Item = OperationId>) -> Self {
        self.ends.extend(operations);
        self
    }

    pub fn words(&self, trace: &Trace) -> String {
        joined(self.says.iter().map(|says| says.words(trace, self.at)))
    }

    /// Returns the text of the line for speech.
    pub fn spoken(&self, trace: &Trace) -> String {
        joined(self.says.iter().map(|says| says.spoken(trace, self.at)))
    }

    /// Returns whether it describes an occurrence, which can be the cause of another moment.
    pub fn is_cause(&self) -> bool {
        !matches!(self.class, "question" | "answer" | "split vote" | "sum" | "fate")
    }
}

fn joined(parts: impl Iterator<Item = String>) -> String {
    let parts: Vec<String> = parts.collect();
    let last = parts.len().saturating_sub(1);
    let part = |(index, part): (usize, &String)| match index == last {
        true => part.clone(),
        false => part.trim_end_matches('.').to_owned(),
    };
    parts.iter().enumerate().map(part).collect::<Vec<_>>().join("; ")
}

/// Returns every event that deserves a line.
pub(super) fn collect(run: &RunIndex<'_>) -> Vec<Moment> {
    let mut moments = Vec::new();
    if run.trace.len() < SMALL {
        small::tell(run, &mut moments);
    } else {
        elections::tell(run, &mut moments);
        operations::tell(run, &mut moments);
        faults::tell(run, &mut moments);
        others::tell(run, &mut moments);
    }
    moments
}
