//! The check that the copy of a state behaves like the original.
//!
//! A step gets a copy of its node. A copy can lack what only the language sees: the spare capacity of a slice, the identity with a
//! constant, the link between a view and its map. So the instance that [repeats steps](crate::repetition) also runs the node from its
//! boot on one [object](crate::objects), the original, and each result must be that of the run. This needs no list of such cases.

use crate::answer::{Answer, Fault, Step};
use crate::data::Read;
use crate::history::History;
use crate::memory::Memory;
use crate::objects::{Task, Visit};
use crate::pool::Lease;
use crate::question::Question;
use crate::repetition::{differ_only_in_order, difference, summary};
use crate::steps::Steps;
use crate::text::cut;
use crate::worker::{Duty, Worker};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// The check follows a node from each boot until its answers have had this many bytes. Our choice: some thousand steps of Raft.
const MOST_BYTES: usize = 2 << 20;

/// Effects are compared in each step. After this many bytes, the state is compared only in one of so many steps, because to read it takes
/// most of the time. Both are our choice.
const BYTES_WITH_EACH_STATE: usize = 64 << 10;
const STEPS_OF_STATE: usize = 16;

/// A search has many paths, and for each the original must be built again. The check of a scenario ends after this many steps were
/// repeated for that. Our choice: a fraction of a second.
const MOST_REPEATED: usize = 2000;

/// The check of a program ends after this many differences that were not confirmed, because each costs the start of two instances.
const MOST_UNCONFIRMED: usize = 3;

/// Maximum memory for the results, and the estimated size of each: our choice.
const MEMORY: usize = 16 << 20;
const RESULT_BYTES: usize = 100;

/// The original of one node.
#[derive(Clone, Default)]
pub struct Original {
    history: Option<History>,
    /// The number and the length of its answers so far.
    answers: usize,
    bytes: usize,
}

/// The results of one program's checks, by the fingerprint of a history. Most commands repeat their run.
pub struct Checked {
    results: Memory<Outcome>,
    unconfirmed: AtomicUsize,
}

#[derive(Clone)]
enum Outcome {
    Same { bytes: usize },
    Differs(Arc<Fault>),
    Unknown,
}

impl Default for Checked {
    fn default() -> Self {
        Checked { results: Memory::new(MEMORY), unconfirmed: AtomicUsize::new(0) }
    }
}

impl Original {
    /// Lets the original take a step that the run has taken on a copy. Returns it afterwards, or `None` if its check ends here.
    pub fn follow(&self, question: &Question<'_>, step: &Step) -> Result<Option<Original>, Arc<Fault>> {
        let steps = &*question.context.config.program.0;
        let question = Question { state: None, chosen: question.chosen.clone(), ..*question };
        let history = History::new(self.history.as_ref(), &question);

        let needs_state = self.bytes <= BYTES_WITH_EACH_STATE || self.answers.is_multiple_of(STEPS_OF_STATE);
        let task = if needs_state { Task::Step } else { Task::Stay };

        let known = steps.checked.results.get(history.print());
        let outcome = known.unwrap_or_else(|| check(steps, &history, step, task));
        match outcome {
            Outcome::Same { bytes } if self.bytes + bytes <= MOST_BYTES => {
                Ok(Some(Original { history: Some(history), answers: self.answers + 1, bytes: self.bytes + bytes }))
            }
            Outcome::Same { .. } | Outcome::Unknown => Ok(None),
            Outcome::Differs(fault) => Err(fault),
        }
    }
}

/// Compares the last step of a history with its result in the run, and remembers the outcome.
fn check(steps: &Steps, history: &History, step: &Step, task: Task) -> Outcome {
    let repeated = &history.last_step().context.config.repeated_steps;
    if repeated.load(Relaxed) > MOST_REPEATED || steps.checked.unconfirmed.load(Relaxed) >= MOST_UNCONFIRMED {
        return Outcome::Unknown;
    }
    let Ok(checker) = steps.pool.take(Duty::Check) else { return Outcome::Unknown };

    let outcome = match compare(steps, checker, history, step, task) {
        Ok((visit, bytes)) => {
            repeated.fetch_add(visit.repeated, Relaxed);
            visit.end(Some(history));
            Outcome::Same { bytes }
        }
        Err(_) => confirm(steps, history, step),
    };
    steps.checked.results.keep(history.print(), outcome.clone(), RESULT_BYTES);
    outcome
}

/// Compares again, in a new instance that runs only this node, as a real process would. In the checking instance, sets have another order,
/// and the originals of all nodes share the program's constants.
fn confirm(steps: &Steps, history: &History, step: &Step) -> Outcome {
    let Ok(alone) = steps.pool.take_new() else { return Outcome::Unknown };
    match compare(steps, alone, history, step, Task::Step) {
        Err(text) => Outcome::Differs(Arc::new(Fault::new(text))),
        Ok(_) => {
            steps.checked.unconfirmed.fetch_add(1, Relaxed);
            Outcome::Unknown
        }
    }
}

/// Asks an instance for the last step of a history. Returns the length of its answer, or the text of the refusal. The instance is then ended,
/// because an original may have changed a constant.
fn compare<'a>(
    steps: &'a Steps,
    instance: (Worker, Lease<'a>),
    history: &History,
    step: &Step,
    task: Task,
) -> Read<(Visit<'a>, usize)> {
    let question = history.last_step();
    let mut visit = Visit::begin(steps, instance, history.before())?;
    let received = visit.ask(&question, task);

    let parts = match &received.answer {
        Answer::Done(other) => {
            let state = if task == Task::Stay { &step.state } else { &other.state };
            let other = &Step { state: state.clone(), badge: other.badge.clone(), effects: other.effects.clone() };
            difference(step, other, question.cluster).filter(|_| !differ_only_in_order(step, other))
        }
        other => Some(["it ends".to_owned(), summary(other)]),
    };
    let Some([copy, original]) = parts else { return Ok((visit, received.length())) };
    Err(format!(
        "each step gets a copy of its node, and here the copy does not behave like the original:\n  \
         the copy:      {}\n  the original:  {}\n{}",
        cut(&copy, 100),
        cut(&original, 200),
        steps.declaration.copy_hint.as_deref().unwrap_or("Keep only plain data in the state.")
    ))
}
