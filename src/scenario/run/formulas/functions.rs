//! Calls the conditions that a protocol states as functions.

use crate::run::runner::{Failure, caught, last_location};
use pessimist_condition::{Condition, Evidence, Observed, Step};
use pessimist_kernel::World;
use pessimist_node::{ConditionFunction, EventId, FunctionResult, GlobalState, Node};
use pessimist_trace::{cut, plain};
use std::sync::Arc;

/// Maximum number of characters in the words of a panic. Our choice: a few lines.
const LONGEST_WORDS: usize = 300;

pub fn function_called<N: Node>(config: &N::Config, name: &str) -> Option<ConditionFunction<N>> {
    N::conditions(config).into_iter().find(|function| function.name == name.trim())
}

/// Calls a function. In Rust, a failed assertion is a panic like any other, so each panic makes the condition false.
pub fn call<N: Node>(condition: &ConditionFunction<N>, state: &GlobalState<'_, N>) -> FunctionResult {
    caught(|| (condition.function)(state)).unwrap_or_else(|failure| {
        let words = if let Failure::Panicked(handler) = failure { handler.to_string() } else { failure.to_string() };
        let place = last_location().map_or(String::new(), |place| format!(" ({place})"));
        FunctionResult::False(cut(&on_one_line(&(words + &place)), LONGEST_WORDS, ".."))
    })
}

/// The results of one function in a run so far.
#[derive(Clone)]
pub struct FollowedFunction {
    pub condition: Arc<Condition>,
    /// Whether only the last state counts, so that an error in another one is no mistake.
    pub is_about_the_end: bool,
    /// The moments at which its truth changes.
    steps: Vec<Step>,
    /// The last moment at which its result has changed, if only in its words.
    latest: Option<Step>,
    mistake: Option<String>,
}

impl FollowedFunction {
    pub fn new(condition: Arc<Condition>) -> Self {
        FollowedFunction { condition, is_about_the_end: false, steps: Vec::new(), latest: None, mistake: None }
    }

    pub fn look<N: Node>(&mut self, world: &World<N>, config: &N::Config) {
        if self.mistake.is_some() && !self.is_about_the_end {
            return;
        }
        self.mistake = None;

        let Some(function) = function_called::<N>(config, self.condition.text()) else {
            self.mistake = Some(format!(
                "expected a comparison, or the name of a function of the protocol, found {:?}",
                self.condition.text()
            ));
            return;
        };

        let flights = if function.reads_messages { world.in_flight() } else { Vec::new() };
        let messages = flights.iter().map(|flight| (flight.from, flight.to, flight.msg)).collect();
        let state = GlobalState::new(world.cluster(), |node| world.node(node), messages);
        let event = EventId(world.events() - 1);
        let (holds, words) = match call(&function, &state) {
            FunctionResult::True => (Some(true), String::new()),
            FunctionResult::False(words) => (Some(false), on_one_line(&words)),
            FunctionResult::Failed(mistake) => {
                self.mistake = Some(format!("the function fails at {event}: {}", on_one_line(&mistake)));
                return;
            }
        };

        if self.latest.as_ref().is_some_and(|latest| latest.holds == holds && *latest.values == words) {
            return;
        }
        let step = Step { event, time: world.now(), holds, values: words.into() };
        if self.steps.last().is_none_or(|last| last.holds != holds) {
            self.steps.push(step.clone());
        }
        self.latest = Some(step);
    }

    pub fn result(&self) -> Observed {
        let steps =
            self.mistake.clone().map_or_else(|| Ok(self.steps.iter().chain(&self.latest).cloned().collect()), Err);
        Observed { condition: self.condition.clone(), steps, evidence: Evidence::default(), last_count: None }
    }
}

fn on_one_line(text: &str) -> String {
    plain(&text.lines().map(str::trim).collect::<Vec<_>>().join("; "))
}
