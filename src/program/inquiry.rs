//! Lets a program in Python answer a question about its own code, such as `why-not main.py:88`.
//!
//! The modules in `languages/python/inquiry` find the answer inside an instance of the program. They name the steps that they need, and
//! these are asked again. Each must give its earlier result, so what an answer shows is what the run did.
//!
//! Only Python has the syntax tree and the values, and the simulator sends the modules, so a student's library stays one file. Hooks in a copy of
//! each function report its lines, because `sys.settrace` shows no operands. An answer never calls a guard wrong: the run cannot show that.

use crate::Program;
use crate::answer::Answer;
use crate::library::cure;
use crate::marked::lines_of_step;
use crate::owned_question::OwnedQuestion;
use crate::text::printable;
use crate::worker::{Duty, Worker};
use pessimist_node::{KeptStep, NoAnswer, ProgramStep};
use serde_json::{Value as Json, json};
use std::any::Any;

macro_rules! modules {
    ($($name:literal),*) => {
        [$((concat!("pessimist_", $name), include_str!(concat!("../../languages/python/inquiry/pessimist_", $name, ".py")))),*]
    };
}

/// The name and the text of each module. A module imports only earlier ones.
const MODULES: [(&str, &str); 9] =
    modules!("notation", "source", "tracing", "conditions", "values", "fields", "guards", "lines", "inquiry");

/// The version of the library's functions for these modules, as it declares it.
pub const INQUIRY_VERSION: u64 = 1;

/// Number of steps in one frame. Our choice: so few that a frame stays far below the time limit of a step.
const STEPS_IN_FRAME: usize = 8;

/// A step of a program, with its whole input and its result.
pub struct AnsweredStep {
    pub question: OwnedQuestion,
    pub answer: Answer,
}

impl ProgramStep for AnsweredStep {
    fn inquire(&self, steps: &[KeptStep], request: &str, goes_on: &dyn Fn() -> bool) -> Result<String, NoAnswer> {
        let question = self.question.question();
        let program = &question.context.config.program;
        let mut request: Json = serde_json::from_str(request).expect("a request is JSON");
        if request["question"]["about"] == "lines" {
            return lines_of_step(program, &question).map(|lines| lines.to_string()).ok_or(NoAnswer::OtherLanguage);
        }
        require_support(program)?;

        // An instance that is in the middle of a question is not given back.
        let (mut worker, lease) = program.0.pool.take(Duty::Step).map_err(NoAnswer::Failed)?;
        request["modules"] = json!(MODULES);
        loop {
            let reply = worker.inquire(&request).map_err(|why| NoAnswer::Failed(printable(&why)))?;
            let Some(positions) = reply["repeat"].as_array() else {
                lease.give_back(worker);
                return match reply["refusal"].as_str() {
                    Some(refusal) => Err(NoAnswer::Refused(printable(refusal))),
                    None => Ok(reply["answer"].to_string()),
                };
            };

            let positions: Vec<usize> = positions.iter().filter_map(|it| it.as_u64()?.try_into().ok()).collect();
            for positions in positions.chunks(STEPS_IN_FRAME).take_while(|_| goes_on()) {
                repeat(program, &mut worker, steps, positions).map_err(NoAnswer::Failed)?;
            }
            if !goes_on() {
                return Err(NoAnswer::Failed("it was stopped".to_owned()));
            }
            request = json!({});
        }
    }
}

fn require_support(program: &Program) -> Result<(), NoAnswer> {
    let declaration = &program.0.declaration;
    if declaration.has_inquiries {
        Ok(())
    } else if declaration.has_frames || program.name().ends_with(".py") {
        let cure = cure(program.name());
        Err(NoAnswer::OldLibrary(format!(
            "your pessimist.py is too old for questions about lines. To use today's, {cure}"
        )))
    } else {
        Err(NoAnswer::OtherLanguage)
    }
}

/// Lets an instance follow the steps at these positions. Fails if one of them has another result than in the run.
fn repeat(program: &Program, worker: &mut Worker, steps: &[KeptStep], positions: &[usize]) -> Result<(), String> {
    let answered = |position: &usize| {
        let step: &dyn Any = &*steps.get(*position)?.step;
        Some((*position, step.downcast_ref::<AnsweredStep>()?))
    };
    let answered: Vec<_> =
        positions.iter().map(answered).collect::<Option<_>>().ok_or("it asks for an unknown step")?;
    let questions: Vec<_> = answered.iter().map(|(position, step)| (*position, step.question.question())).collect();
    let received = worker.follow(&program.0.declaration, &program.0.names, &questions);
    let received = received.map_err(|_| "the steps of this program are too slow to follow their lines")?;

    for ((position, step), again) in answered.iter().zip(received) {
        let event = steps[*position].event;
        match (&step.answer, &again.answer) {
            _ if again.is_lost => return Err(format!("the step {event} does not end, or is too slow to follow")),
            (Answer::Failed(_), Answer::Failed(_)) => {}
            (Answer::Done(first), Answer::Done(again))
                if first.state == again.state && first.effects == again.effects => {}
            (_, Answer::Failed(fault)) => {
                return Err(format!(
                    "the step {event} fails when its lines are followed: {}",
                    printable(&fault.text)
                ));
            }
            _ => return Err(format!("the step {event} has another result when its lines are followed")),
        }
    }
    Ok(())
}
