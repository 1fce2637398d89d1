//! A copy of a question that can be asked later.

use crate::conditions::Call;
use crate::node::Context;
use crate::question::{Input, Question};
use crate::record::Record;
use pessimist_node::{ClockReading, Cluster, NodeId, Operation};
use std::sync::Arc;

/// A [`Question`] that owns its parts.
pub struct OwnedQuestion {
    context: Arc<Context>,
    cluster: Cluster,
    me: NodeId,
    state: Option<Record>,
    input: OwnedInput,
    chosen: Vec<u32>,
    pub clock: Option<ClockReading>,
    lane: u32,
}

enum OwnedInput {
    Boot(Record),
    Message(NodeId, Record),
    Timer(Record),
    Operation(Operation),
    Condition(Call),
}

impl OwnedQuestion {
    pub fn new(question: &Question<'_>, lane: u32) -> OwnedQuestion {
        OwnedQuestion {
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
            lane,
        }
    }

    pub fn question(&self) -> Question<'_> {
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
            object: None,
        }
    }
}
