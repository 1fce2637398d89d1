//! The [`Tape`] of a simulated run: each call of a handler, with its input and with its node before and after it.

mod recording;
mod replay;

pub(super) use recording::record;
pub use replay::TRIAL_GUARD;

use pessimist_explain::{Replay, Tape, TapedStep};
use pessimist_kernel::World;
use pessimist_node::{ClockReading, Cluster, Disk, Effect, EventId, Node, NodeId, Operation, SortedMap};
use pessimist_trace::{Change, Tree, changes, outline_of};
use std::sync::{Arc, OnceLock};

struct Recording<N: Node> {
    cluster: Cluster,
    config: N::Config,
    steps: Vec<TapedStep>,
    /// The typed part of each step.
    details: Vec<Details<N>>,
    /// For each message and fact, the index of its step and its position among that step's outputs.
    sources: SortedMap<EventId, (usize, usize)>,
}

struct Details<N: Node> {
    input: Input<N>,
    clock: ClockReading,
    chosen: Vec<u32>,
    outputs: Vec<Effect<N>>,
    before: Machine<N>,
    after: Machine<N>,
    /// The changes of the state, once they have been needed.
    changes: OnceLock<Vec<Change>>,
    writes: Vec<<N::Disk as Disk>::Write>,
    /// The number of its writes that survive the node's next crash; `usize::MAX` for all.
    durable: usize,
}

enum Input<N: Node> {
    /// With the disk, unless that is the result of the durable writes. A torn write or a wipe gives another one.
    Boot(Option<Arc<N::Disk>>),
    Message(NodeId, N::Msg),
    Timer(N::Timer),
    Operation(Operation),
}

/// A node without its world. Steps share the parts that they do not change.
#[derive(Clone, PartialEq)]
struct Machine<N: Node> {
    state: Option<Arc<N>>,
    disk: Arc<N::Disk>,
    /// The timers that are set, in order.
    timers: Arc<Vec<N::Timer>>,
}

impl<N: Node> Machine<N> {
    /// Copies a node from its world. On a tape nothing waits for a sync, so its pending writes and timers take effect at once.
    fn from_world(world: &World<N>, node: NodeId) -> Self {
        let state = world.node(node).cloned().map(Arc::new);
        let mut machine = Machine { state, disk: Arc::new(world.platter(node).clone()), timers: Arc::default() };
        for (timer, _) in world.timers(node) {
            machine.switch(timer, true);
        }

        machine.apply(world.pending_effects(node), usize::MAX);
        machine
    }

    /// Applies a step to the disk and the timers. Returns its other effects: messages and facts.
    fn settle(&mut self, input: &Input<N>, effects: Vec<Effect<N>>, durable: usize) -> Vec<Effect<N>> {
        match input {
            Input::Boot(_) => self.timers = Arc::default(),
            Input::Timer(timer) => self.switch(timer, false),
            _ => {}
        }
        self.apply(effects, durable)
    }

    /// Applies the changes of timers and the first `durable` writes. Returns the messages and facts.
    fn apply(&mut self, effects: Vec<Effect<N>>, mut durable: usize) -> Vec<Effect<N>> {
        let mut outputs = Vec::new();
        for effect in effects {
            match effect {
                Effect::Write(write) if durable > 0 => {
                    durable -= 1;
                    Arc::make_mut(&mut self.disk).apply(write);
                }
                Effect::Write(_) | Effect::Sync => {}
                Effect::CancelTimer(timer) => self.switch(&timer, false),
                Effect::SetTimer { timer, .. } | Effect::SetTimerBetween { timer, .. } => self.switch(&timer, true),
                Effect::Send { .. } | Effect::Observe(_) => outputs.push(effect),
            }
        }
        outputs
    }

    fn switch(&mut self, timer: &N::Timer, is_set: bool) {
        match (self.timers.binary_search(timer), is_set) {
            (Ok(index), false) => _ = Arc::make_mut(&mut self.timers).remove(index),
            (Err(index), true) => Arc::make_mut(&mut self.timers).insert(index, timer.clone()),
            _ => {}
        }
    }
}

impl<N: Node> Tape for Recording<N> {
    fn steps(&self) -> &[TapedStep] {
        &self.steps
    }

    fn source(&self, output: EventId) -> Option<(usize, usize)> {
        self.sources.get(&output).copied()
    }

    fn message(&self, send: EventId) -> Option<Tree> {
        let (step, position) = self.source(send)?;
        let Effect::Send { msg, .. } = &self.details[step].outputs[position] else { return None };
        Some(outline_of(msg, &self.cluster))
    }

    fn changes(&self, step: usize) -> Vec<Change> {
        let Details { before, after, changes: known, .. } = &self.details[step];
        let compare = || match (&before.state, &after.state) {
            (Some(before), Some(after)) if !Arc::ptr_eq(before, after) => changes::<N>(before, after, &self.cluster),
            _ => Vec::new(),
        };
        known.get_or_init(compare).clone()
    }

    fn prints_notes(&self) -> bool {
        N::prints_notes(&self.config)
    }

    fn replay(&self, start: usize) -> Box<dyn Replay + '_> {
        Box::new(replay::Trial::new(self, start))
    }
}
