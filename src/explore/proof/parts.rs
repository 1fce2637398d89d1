//! The parts of states, and the steps between them. Each node's state, each message and each step has a number.

use pessimist_condition::Message;
use pessimist_kernel::search::{Bounds, Flaw, Network};
use pessimist_kernel::{FieldChange, How, Local, LocalEvent, LocalStep, Schedule};
use pessimist_node::{Cluster, SharedSort, SortedMap, SortedSet};
use pessimist_scenario::{Model, NodeState};
use std::ops::Range;

/// The state of each node, and the messages on their way in ascending order.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    pub nodes: Vec<u32>,
    pub messages: Vec<u32>,
}

/// The parts that a proof combines.
#[derive(Clone, Debug, Default)]
pub struct Pools {
    pub states: SortedSet<u32>,
    pub messages: SortedSet<u32>,
}

pub struct Step {
    pub node: usize,
    pub before: u32,
    pub after: u32,
    /// The message that arrives or is lost.
    pub message: Option<u32>,
    pub how: How,
    /// Whether the message is gone afterwards.
    pub takes_message: bool,
    pub sends: Vec<u32>,
    pub local: LocalStep,
}

impl Step {
    pub fn panic(&self) -> Option<&str> {
        self.local.outcome.as_ref().err().map(String::as_str)
    }

    pub fn has_effect(&self) -> bool {
        self.after != self.before || self.takes_message || !self.sends.is_empty() || self.panic().is_some()
    }

    pub fn is_fault(&self) -> bool {
        self.how != How::Plain || matches!(self.local.event, LocalEvent::Crash | LocalEvent::Restart)
    }
}

pub struct Parts {
    model: Box<dyn Model>,
    pub cluster: Cluster,
    bounds: Bounds,
    pub states: Vec<(Local, NodeState)>,
    state_numbers: SortedMap<Local, u32>,
    /// The messages, each with the model's number for it.
    pub messages: Vec<(u32, Message)>,
    message_numbers: SortedMap<u32, u32>,
    pub steps: Vec<Step>,
    /// For each state of a node, its known steps: first those without a message, then those for each message.
    steps_at: Vec<Vec<Option<Range<usize>>>>,
}

impl Parts {
    pub fn new(model: Box<dyn Model>, cluster: Cluster, bounds: Bounds) -> Self {
        Parts {
            model,
            cluster,
            bounds,
            states: Vec::new(),
            state_numbers: SortedMap::new(),
            messages: Vec::new(),
            message_numbers: SortedMap::new(),
            steps: Vec::new(),
            steps_at: Vec::new(),
        }
    }

    /// Returns whether a message stays on its way for ever. Then its copies make no difference.
    pub fn keeps_messages(&self) -> bool {
        self.bounds.network == Network::Duplicating
    }

    /// Returns the state with this number in which all nodes have just booted.
    pub fn start(&mut self, number: u64) -> State {
        let (nodes, messages) = self.model.start(number);
        let nodes = nodes.into_iter().map(|local| self.state_number(local)).collect();

        let mut messages: Vec<u32> = messages.into_iter().map(|message| self.message_number(message)).collect();
        messages.shared_sort();
        if self.keeps_messages() {
            messages.dedup();
        }
        State { nodes, messages }
    }

    pub fn node_of(&self, state: u32) -> usize {
        self.states[state as usize].0.node.index()
    }

    pub fn local(&self, state: u32) -> Local {
        self.states[state as usize].0
    }

    /// Returns a node with other values in some fields; `None` if the protocol cannot set one of them.
    pub fn with_fields(&mut self, local: Local, changes: &[FieldChange<'_>]) -> Option<Local> {
        self.model.with_fields(local, changes)
    }

    pub fn state(&self, number: u32) -> &NodeState {
        &self.states[number as usize].1
    }

    pub fn message(&self, number: u32) -> &Message {
        &self.messages[number as usize].1
    }

    /// Returns the steps of a node with a message for it; without a message, its other steps.
    pub fn steps_at(&mut self, state: u32, message: Option<u32>) -> Result<Range<usize>, Flaw> {
        let place = message.map_or(0, |message| message as usize + 1);
        if let Some(Some(known)) = self.steps_at[state as usize].get(place) {
            return Ok(known.clone());
        }
        let (local, first) = (self.states[state as usize].0, self.steps.len());
        let in_model = message.map(|message| self.messages[message as usize].0);
        let is_single = message.is_some() && !self.keeps_messages();
        let uses_network = message.is_some_and(|message| self.message(message).from != self.message(message).to);
        for step in self.model.steps(local, in_model)? {
            self.add(state, message, How::Plain, step.clone());
            if is_single && uses_network && self.bounds.duplicates != Some(0) {
                self.add(state, message, How::Copied, step);
            }
        }

        // If messages stay, one that never arrives stands for a lost one.
        let can_be_lost = self.state(state).is_down || uses_network && self.bounds.drops != Some(0);
        if let Some(in_model) = in_model.filter(|_| is_single && can_be_lost) {
            self.add(state, message, How::Lost, self.model.loss(local, in_model));
        }
        let known = &mut self.steps_at[state as usize];
        known.resize(known.len().max(place + 1), None);
        known[place] = Some(first..self.steps.len());
        Ok(first..self.steps.len())
    }

    /// Returns the state after a step.
    pub fn after(&self, state: &State, step: &Step) -> State {
        let mut after = state.clone();
        after.nodes[step.node] = step.after;
        if let Some(Ok(index)) =
            step.message.filter(|_| step.takes_message).map(|message| after.messages.binary_search(&message))
        {
            after.messages.remove(index);
        }
        for message in &step.sends {
            match after.messages.binary_search(message) {
                Ok(_) if self.keeps_messages() => {}
                Ok(index) | Err(index) => after.messages.insert(index, *message),
            }
        }
        after
    }

    pub fn schedule(&mut self, start: u64, steps: &[usize]) -> Schedule {
        let steps: Vec<_> = steps.iter().map(|step| (&self.steps[*step].local, self.steps[*step].how)).collect();
        self.model.schedule(start, &steps)
    }

    pub fn has_read_clocks(&self) -> bool {
        self.model.has_read_clocks()
    }

    /// Adds a step unless it changes nothing.
    fn add(&mut self, before: u32, message: Option<u32>, how: How, local: LocalStep) {
        let (after, sends) = match &local.outcome {
            Ok((after, sends)) => {
                (self.state_number(*after), sends.iter().map(|sent| self.message_number(*sent)).collect())
            }
            Err(_) => (before, Vec::new()),
        };
        let takes_message = message.is_some() && !self.keeps_messages() && how != How::Copied;
        if after != before || !sends.is_empty() || takes_message || local.outcome.is_err() {
            self.steps.push(Step {
                node: self.node_of(before),
                before,
                after,
                message,
                how,
                takes_message,
                sends,
                local,
            });
        }
    }

    pub fn state_number(&mut self, local: Local) -> u32 {
        *self.state_numbers.entry(local).or_insert_with(|| {
            self.states.push((local, self.model.state(local, &self.cluster)));
            self.steps_at.push(Vec::new());
            self.states.len() as u32 - 1
        })
    }

    fn message_number(&mut self, in_model: u32) -> u32 {
        *self.message_numbers.entry(in_model).or_insert_with(|| {
            self.messages.push((in_model, self.model.message(in_model, &self.cluster)));
            self.messages.len() as u32 - 1
        })
    }
}
