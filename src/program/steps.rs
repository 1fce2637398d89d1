//! The answers of a program: from memory, or from an instance. Some new ones are [repeated](crate::repetition).

use crate::answer::Answer;
use crate::batch;
use crate::conditions::are_both_false;
use crate::data::Read;
use crate::declaration::Declaration;
use crate::marked::Marked;
use crate::memory::{self, Memory};
use crate::original::Checked;
use crate::pool::{Connect, Pool};
use crate::question::Question;
use crate::record::Names;
use crate::repetition::{self, Sampler};
use crate::worker::{Asked, Duty, Received};
use serde_json::Value as Json;

pub struct Steps {
    pub name: String,
    pub declaration: Declaration,
    pub names: Names,
    sampler: Sampler,
    pub checked: Checked,
    pub marked: Marked,
    pub pool: Pool,
    memory: Answers,
}

/// The remembered answers. To free them can take a second, and a command usually ends next, so another thread does that.
struct Answers(Memory<Answer>);

impl Drop for Answers {
    fn drop(&mut self) {
        let memory = std::mem::replace(&mut self.0, Memory::new(0));
        // Without threads, as in a web page, this drops the closure.
        _ = std::thread::Builder::new().spawn(move || drop(memory));
    }
}

impl Steps {
    pub fn start(name: &str, connect: Box<Connect>) -> Read<Steps> {
        let names = Names::default();
        let (pool, declaration) = Pool::start(connect, &names)?;
        let (sampler, memory) = (Sampler::default(), Answers(Memory::new(memory::LIMIT)));
        Ok(Steps {
            name: name.to_owned(),
            declaration,
            names,
            sampler,
            checked: Checked::default(),
            marked: Marked::default(),
            memory,
            pool,
        })
    }

    /// Returns the answer to a question, from memory if possible.
    pub fn answer(&self, question: &Question<'_>) -> Answer {
        let print = question.print();
        if let Some(answer) = is_remembered(question).then(|| self.memory.0.get(print)).flatten() {
            return answer;
        }
        if self.declaration.has_batches {
            return batch::answer(question, print, &|questions| self.new_answers(questions));
        }
        self.new_answers(std::slice::from_ref(question)).and_then(|mut one| one.pop()).expect("one has an answer")
    }

    /// Asks for the places in the program's source at which it carries out a step. `None` if it gives no answer.
    pub fn locate(&self, question: &Question<'_>) -> Option<Json> {
        let (mut worker, lease) = self.pool.take(Duty::Step).ok()?;
        let answer = worker.locate(&self.declaration, question).ok()?;
        if answer["endless"] != true {
            lease.give_back(worker);
        }
        Some(answer)
    }

    /// Asks an instance, checks its answers and remembers them. `None` if it has hung or ended at one of several questions.
    fn new_answers(&self, questions: &[Question<'_>]) -> Option<Vec<Answer>> {
        let first = match questions {
            [question] => vec![self.ask_alone(Duty::Step, (question, None))],
            _ => self.ask_together(Duty::Step, &questions.iter().map(|it| (it, None)).collect::<Vec<_>>())?,
        };
        let prints: Vec<u128> = questions.iter().map(Question::print).collect();
        let is_due = |index: &usize| self.sampler.is_due(&questions[*index], prints[*index], &first[*index].answer);
        let due: Vec<usize> = (0..questions.len()).filter(is_due).collect();
        let failures = self.repeat(&due.iter().map(|index| (&questions[*index], &first[*index])).collect::<Vec<_>>());
        let mut answers: Vec<Answer> = first.iter().map(|received| received.answer.clone()).collect();
        for (index, failure) in due.into_iter().zip(failures).filter_map(|(index, it)| Some((index, it?))) {
            answers[index] = failure;
        }
        for index in (0..questions.len()).filter(|index| is_remembered(&questions[*index])) {
            self.memory.0.keep(prints[index], answers[index].clone(), first[index].bytes);
        }
        Some(answers)
    }

    /// Repeats each step twice. Returns a failure for each that then fails, or has another result.
    fn repeat(&self, steps: &[(&Question<'_>, &Received)]) -> Vec<Option<Answer>> {
        // The second repetition follows the first in the same instance, so it sees what that has left in global variables.
        let twice: Vec<Asked> = steps.iter().flat_map(|(question, first)| [(*question, Some(*first)); 2]).collect();
        let is_batch = self.declaration.has_batches && !steps.is_empty();
        let together = is_batch.then(|| self.ask_together(Duty::Check, &twice)).flatten();
        let again = |index: usize| match &together {
            Some(all) => all[index].answer.clone(),
            None => self.ask_alone(Duty::Check, twice[index]).answer,
        };
        let hint = self.declaration.hint.as_deref();
        let failure = |(index, (question, first)): (usize, &(&Question<'_>, &Received))| {
            // The two repetitions usually have the same bytes. Then only one has to be decoded for the comparison.
            let mut last = None;
            let is_new = |again: &Answer| last.replace(again.clone()).as_ref() != Some(again);
            let answers = (0..2).map(|time| again(2 * index + time)).filter(is_new);
            let mut others = answers.filter(|again| !are_both_false(question, [&first.answer, again]));
            others.find_map(|again| repetition::failure(&first.answer, &again, question.cluster, hint))
        };
        steps.iter().enumerate().map(failure).collect()
    }

    /// Asks one question. If the instance hangs or ends, the step has failed.
    fn ask_alone(&self, duty: Duty, asked: Asked<'_>) -> Received {
        let (mut worker, lease) = match self.pool.take(duty) {
            Ok(taken) => taken,
            Err(why) => return Received::missing(why),
        };
        let answers = worker.ask(&self.declaration, &self.names, &[asked]);
        let received = answers.map_or_else(Received::missing, |mut one| one.remove(0));
        match &received.answer {
            Answer::Failed(fault) if received.is_lost => self.pool.count_loss(&fault.text),
            _ => lease.give_back(worker),
        }
        received
    }

    /// Asks several questions at once. `None` if the instance hangs or ends, because it is then unknown which step is to blame.
    fn ask_together(&self, duty: Duty, asked: &[Asked<'_>]) -> Option<Vec<Received>> {
        let (mut worker, lease) = self.pool.take(duty).ok()?;
        let all = worker.ask(&self.declaration, &self.names, asked).ok()?;
        all.iter().all(|received| !received.is_lost).then(|| {
            lease.give_back(worker);
            all
        })
    }
}

/// Returns whether the answer to a question is worth remembering. It is not if it depends on the time, which differs at each event.
fn is_remembered(question: &Question<'_>) -> bool {
    question.clock.is_none()
}
