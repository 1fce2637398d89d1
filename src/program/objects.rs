//! Nodes that stay in an instance of a program between their steps, as objects of its language.
//!
//! An object is only a cache of a [history](crate::history). An instance that lacks it repeats the missing steps, so no result depends on
//! which instance is asked.

use crate::answer::Answer;
use crate::data::Read;
use crate::history::{History, WeakHistory};
use crate::memory::ByPrint;
use crate::pool::Lease;
use crate::question::Question;
use crate::steps::Steps;
use crate::worker::{Received, Worker};

/// Number of repeated steps that travel together. Our choice: they stay far below the time limit of one step.
const STEPS_TOGETHER: usize = 32;

/// The part of a question that names an object.
#[derive(Clone, Copy)]
pub struct OnObject<'a> {
    /// The instance uses the object with this number. If it has none, it builds one as usual, and keeps it.
    pub number: u32,
    pub task: Task,
    /// The objects that the instance can drop.
    pub forget: &'a [u32],
}

/// The answer that is wanted. Only a frame can ask for another one than the usual.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Task {
    /// The effects of the step, and the new state.
    Step,
    /// The effects and the label.
    Stay,
    /// Only the label: the step is repeated to build the object.
    Again,
    /// The state, without a step.
    Look,
}

/// The objects of one instance.
#[derive(Default)]
pub struct Objects {
    /// The history and the number of each, by the address of that history.
    kept: ByPrint<(WeakHistory, u32)>,
    last_number: u32,
    /// The numbers that the next question tells the instance to forget.
    unused: Vec<u32>,
}

impl Objects {
    /// Takes the object that is nearest to a history. Returns its number and the steps that it lacks, the last one first.
    fn take<'a>(&mut self, history: Option<&'a History>) -> (u32, Vec<&'a History>) {
        let mut missing = Vec::new();
        for step in std::iter::successors(history, |it| it.before()) {
            match self.kept.remove(&step.address()) {
                Some((_, number)) => return (number, missing),
                None => missing.push(step),
            }
        }

        // Nobody says when a run has ended, but its histories are then dropped.
        let ended = self.kept.extract_if(|_, (history, _)| history.is_dropped());
        self.unused.extend(ended.map(|(_, (_, number))| number));
        self.last_number += 1;
        (self.last_number, missing)
    }
}

/// The use of one object. If this is dropped before its [end](Visit::end), the instance is ended.
pub struct Visit<'a> {
    steps: &'a Steps,
    worker: Worker,
    lease: Lease<'a>,
    number: u32,
    /// The number of steps that were repeated to build the object.
    pub repeated: usize,
}

impl<'a> Visit<'a> {
    /// Lets an instance build the object with this history, unless it has it. Without a history, the first question builds it.
    pub fn begin(steps: &'a Steps, taken: (Worker, Lease<'a>), history: Option<&History>) -> Read<Visit<'a>> {
        let (mut worker, lease) = taken;
        let (number, missing) = worker.objects.take(history);

        let object = Some(OnObject { number, task: Task::Again, forget: &[] });
        let again: Vec<Question> = missing.iter().rev().map(|step| Question { object, ..step.last_step() }).collect();
        for questions in again.chunks(if steps.declaration.has_batches { STEPS_TOGETHER } else { 1 }) {
            let asked: Vec<_> = questions.iter().map(|question| (question, None)).collect();
            let received = worker.ask(&steps.declaration, &steps.names, &asked)?;
            if let Some(index) = received.iter().position(|it| !matches!(it.answer, Answer::Done(_))) {
                return Err(format!(
                    "an earlier step has had another result when it was repeated: {}\n\
                     A step may depend only on its state and its input.",
                    questions[index].describe()
                ));
            }
        }
        Ok(Visit { steps, worker, lease, number, repeated: missing.len() })
    }

    pub fn ask(&mut self, question: &Question<'_>, task: Task) -> Received {
        let forget = std::mem::take(&mut self.worker.objects.unused);
        let question = self.with_object(question, task, &forget);
        let received = self.worker.ask(&self.steps.declaration, &self.steps.names, &[(&question, None)]);
        received.map_or_else(Received::missing, |mut one| one.remove(0))
    }

    /// Gives a waiting handler the choice or the clock that the question has got last, and returns the next answer.
    pub fn resume(&mut self, question: &Question<'_>, request: &Answer) -> Received {
        let question = self.with_object(question, Task::Stay, &[]);
        let received = self.worker.resume(&self.steps.declaration, &self.steps.names, &question, request);
        received.map_or_else(Received::missing, |mut one| one.remove(0))
    }

    fn with_object<'q>(&self, question: &Question<'q>, task: Task, forget: &'q [u32]) -> Question<'q> {
        let object = Some(OnObject { number: self.number, task, forget });
        Question { object, chosen: question.chosen.clone(), ..*question }
    }

    /// Gives the instance back. It keeps the object if that now has a history; a step that has not reached its end leaves none.
    pub fn end(mut self, history: Option<&History>) {
        let Objects { kept, unused, .. } = &mut self.worker.objects;
        match history {
            Some(history) => _ = kept.insert(history.address(), (history.downgrade(), self.number)),
            None => unused.push(self.number),
        }
        self.lease.give_back(self.worker);
    }
}
