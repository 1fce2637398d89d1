//! The new questions of all runs that [take turns](pessimist_scenario::let_others_run) on a thread. They travel together, because a
//! round trip to another process costs more than a step, and leaves both processes with cold caches.

use crate::answer::Answer;
use crate::conditions::Call;
use crate::node::Context;
use crate::question::{Input, Question};
use crate::record::Record;
use pessimist_node::{ClockReading, Cluster, NodeId, Operation};
use pessimist_scenario::{current_lane, let_others_run, spoil_round};
use std::cell::{OnceCell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

#[derive(Default)]
struct Batch {
    questions: Vec<Waiting>,
    answers: Rc<OnceCell<Option<Vec<Answer>>>>,
}

thread_local! {
    /// The batch that has not been sent yet. All runs of a thread's round have the same program and the same context.
    static OPEN: RefCell<Batch> = RefCell::default();
}

/// Returns the answer to a question with this fingerprint, once the other runs have added theirs. `ask` answers all, or returns `None` if
/// the program has hung or ended at one of several.
pub fn answer(question: &Question<'_>, print: u128, ask: &dyn Fn(&[Question<'_>]) -> Option<Vec<Answer>>) -> Answer {
    let (index, answers) = OPEN.with_borrow_mut(|Batch { questions, answers }| {
        let same = questions.iter().position(|other| other.print == print && other.clock == question.clock);
        let index = same.unwrap_or_else(|| {
            questions.push(Waiting::from_question(question, print));
            questions.len() - 1
        });
        (index, answers.clone())
    });
    let_others_run();
    // The innermost run gets here first.
    match answers.get_or_init(|| ask(&OPEN.take().questions.iter().map(Waiting::question).collect::<Vec<_>>())) {
        Some(answers) => answers[index].clone(),
        None => {
            spoil_round();
            Answer::failed("this run is repeated on its own".to_owned())
        }
    }
}

/// A [`Question`] that owns its parts.
struct Waiting {
    print: u128,
    context: Arc<Context>,
    cluster: Cluster,
    me: NodeId,
    state: Option<Record>,
    input: OwnedInput,
    chosen: Vec<u32>,
    clock: Option<ClockReading>,
    lane: u32,
}

enum OwnedInput {
    Boot(Record),
    Message(NodeId, Record),
    Timer(Record),
    Operation(Operation),
    Condition(Call),
}

impl Waiting {
    fn from_question(question: &Question<'_>, print: u128) -> Waiting {
        Waiting {
            print,
            context: question.context.clone(),
            cluster: question.cluster.clone(),
            me: question.me,
            state: question.state.cloned(),
            input: match question.input {
                Input::Boot(disk) => OwnedInput::Boot(disk.clone()),
                Input::Message(from, message) => OwnedInput::Message(from, message.clone()),
                Input::Timer(timer) => OwnedInput::Timer(timer.clone()),
                Input::Operation(operation) => OwnedInput::Operation(operation.clone()),
                Input::Condition(call) => OwnedInput::Condition(call.clone()),
            },
            chosen: question.chosen.clone(),
            clock: question.clock,
            lane: current_lane(),
        }
    }

    fn question(&self) -> Question<'_> {
        Question {
            context: &self.context,
            cluster: &self.cluster,
            me: self.me,
            state: self.state.as_ref(),
            input: match &self.input {
                OwnedInput::Boot(disk) => Input::Boot(disk),
                OwnedInput::Message(from, message) => Input::Message(*from, message),
                OwnedInput::Timer(timer) => Input::Timer(timer),
                OwnedInput::Operation(operation) => Input::Operation(operation),
                OwnedInput::Condition(call) => Input::Condition(call),
            },
            chosen: self.chosen.clone(),
            clock: self.clock,
            lane: self.lane,
        }
    }
}
