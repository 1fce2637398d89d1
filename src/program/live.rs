//! A large state stays in its process, so that a step need not copy it.
//!
//! Such a state is a pickle and the [steps since then](crate::history). To look at it fetches a copy, and changes neither. Only the node's
//! own steps decide when its state is live. So no result depends on who looks.

use crate::answer::{Answer, Fault};
use crate::history::History;
use crate::objects::{Task, Visit};
use crate::question::Question;
use crate::record::Record;
use crate::steps::Steps;
use crate::worker::{Duty, Received};

/// A state can be live once its node has pickled this many bytes. Our choice: until then, steps are remembered and checked, and cost about a second.
const PICKLED_BEFORE: usize = 4_000_000;

/// A smaller pickle costs less than the round trip of a step: our choice.
const SMALLEST: usize = 1024;

/// A state is pickled again after one live step for this many of its bytes, so the time of a step does not depend on the size. Our choice.
const BYTES_OF_STEP: usize = 64;

/// A node's count of its pickles and its live steps.
#[derive(Clone, Copy, Default)]
pub struct Pace {
    pickled: usize,
    live_steps: usize,
}

impl Pace {
    /// Returns whether the next step is live.
    pub fn is_live(self) -> bool {
        self.live_steps > 0
    }

    pub fn after_live_step(self) -> Pace {
        Pace { live_steps: self.live_steps - 1, ..self }
    }

    /// Counts a step on a copy. A state that it has not changed stays a pickle, because the steps of an idle node are remembered.
    pub fn after_step(self, before: Option<&Record>, after: &Record) -> Pace {
        let Some(size) = after.pickled().map(|it| it.bytes.len()) else { return self };
        let pickled = self.pickled.saturating_add(size);
        let is_large = pickled >= PICKLED_BEFORE && size >= SMALLEST;
        let stays = is_large && before.is_some_and(|before| before.key() != after.key());
        Pace { pickled, live_steps: if stays { size / BYTES_OF_STEP } else { 0 } }
    }
}

/// One step of a live node.
pub struct LiveStep<'a> {
    steps: &'a Steps,
    before: Option<&'a History>,
    /// A handler that waits for a choice or the clock, and its request.
    waiting: Option<(Visit<'a>, Answer)>,
    /// The history once the step has reached its end.
    pub after: Option<History>,
    /// Whether the instance has hung or ended.
    pub is_lost: bool,
}

impl<'a> LiveStep<'a> {
    /// Prepares a step after this history. Without one, the question has the pickle with which a history begins.
    pub fn new(steps: &'a Steps, before: Option<&'a History>) -> Self {
        LiveStep { steps, before, waiting: None, after: None, is_lost: false }
    }

    /// Answers the question for this step. After a request, it must come again with the requested value.
    pub fn answer(&mut self, question: &Question<'_>) -> Answer {
        let (visit, received) = match self.waiting.take() {
            Some((mut visit, request)) => {
                let received = visit.resume(question, &request);
                (visit, received)
            }
            None => match ask(self.steps, self.before, question, Task::Stay) {
                Ok(asked) => asked,
                Err(why) => return Answer::failed(why),
            },
        };

        match &received.answer {
            Answer::Failed(fault) if received.is_lost => {
                self.steps.pool.count_loss(&fault.text);
                self.is_lost = true;
            }
            Answer::Done(_) => visit.end(Some(self.after.insert(History::new(self.before, question)))),
            Answer::Choose(_) | Answer::Clock if self.steps.declaration.waits => {
                self.waiting = Some((visit, received.answer.clone()))
            }
            _ => visit.end(None),
        }
        received.answer
    }
}

/// Returns a copy of a live state.
pub fn look(history: &History) -> Result<Record, Fault> {
    let question = Question { state: None, ..history.last_step() };
    let steps = &question.context.config.program.0;
    let asked = ask(steps, Some(history), &question, Task::Look);
    let (visit, received) = asked.map_err(Fault::new)?;

    match received.answer {
        Answer::Done(step) => {
            visit.end(Some(history));
            Ok(step.state.clone())
        }
        Answer::Failed(fault) => {
            let text =
                format!("this step, or an earlier one, has left a state that cannot be copied:\n{}", fault.text);
            Err(Fault::new(text))
        }
        Answer::Choose(_) | Answer::Clock => Err(Fault::new("expected a state, found a request".to_owned())),
    }
}

fn ask<'a>(
    steps: &'a Steps,
    history: Option<&History>,
    question: &Question<'_>,
    task: Task,
) -> Result<(Visit<'a>, Received), String> {
    let mut visit = Visit::begin(steps, steps.pool.take(Duty::Step)?, history)?;
    let received = visit.ask(question, task);
    Ok((visit, received))
}
