//! Runs that go on piece by piece: between two pieces, another run takes its turn, or a test looks at the run and adds to it.

use super::formulas::{NameCheck, Observer};
use super::prepared::{Beside, Witness, concluded, note_idle_handlers};
use super::runner::{CheckedRun, Failure, caught};
use super::turns::{Resume, is_round_over};
use pessimist_check::{Judge, set_observed};
use pessimist_kernel::{Plan, Rule, StopReason, World, add_rule, is_quiet, keep_open, next_time, waits_for_role};
use pessimist_node::{ErasedConfig, Event, Fact, Kinds, Node, NodeId, OperationId, SimTime, Sink, What, wire_size};
use pessimist_trace::{Tree, tree_of};
use std::sync::Arc;

/// An unfinished run. Its events are those of [`Runner::judge`](super::runner::Runner::judge) for a scenario with the added rules.
pub trait LiveRun {
    /// Executes all events up to a time. Returns a reason if the run cannot go on.
    fn advance(&mut self, until: SimTime) -> Result<Option<StopReason>, Failure>;

    /// Returns the time of the next event, or the end of time.
    fn next_time(&self) -> SimTime;

    /// Adds a rule that applies once, at a time before the next event. Returns the number that its operation gets, if it has one.
    fn add(&mut self, rule: Rule) -> OperationId;

    /// Returns whether the fault that was added last is waiting for a leader.
    fn is_waiting_for_role(&self) -> bool;

    /// Returns the judge of the events so far. It has not seen conditions about states and messages.
    fn judge(&self) -> &Judge;

    /// Returns the number of events so far.
    fn events(&self) -> u32;

    /// Returns the messages that were sent from a time on.
    fn sent(&self, since: SimTime) -> Vec<Sent>;

    /// Returns all facts so far.
    fn facts(&self) -> &[(SimTime, NodeId, Fact)];

    /// Returns the bytes of a node's state and of its disk together.
    fn size(&self, node: NodeId) -> u64;

    /// Ends the run at the time up to which it has advanced.
    fn finish(self: Box<Self>, end: SimTime) -> Result<CheckedRun, Failure>;
}

/// A message of a live run.
pub struct Sent {
    pub time: SimTime,
    pub from: NodeId,
    pub to: NodeId,
    pub kind: &'static str,
    pub bytes: u64,
    pub content: Tree,
}

/// All that watches a run: the witness, and the observer if a claim has a formula.
pub struct Watchers {
    pub(super) witness: Witness,
    pub(super) formulas: Option<(Observer, NameCheck)>,
}

/// A world with its watchers.
pub(super) struct Stepper<N: Node> {
    pub world: World<N>,
    /// Whether formulas are judged after each step. Otherwise only the last state counts.
    pub follows_formulas: bool,
    config: N::Config,
    watchers: Watchers,
}

impl<N: Node> Stepper<N> {
    pub fn new(plan: Arc<Plan>, config: &N::Config, watchers: Watchers) -> Self {
        Stepper { world: World::new(plan, config.clone()), follows_formulas: true, config: config.clone(), watchers }
    }

    /// Returns a copy that goes on independently.
    pub fn fork(&self) -> Self {
        Stepper { world: self.world.clone(), config: self.config.clone(), watchers: self.watchers.fork(), ..*self }
    }

    pub fn judge(&self) -> &Judge {
        &self.watchers.witness.0
    }

    /// Executes one event and its effects, which `more` gets too.
    pub fn step(&mut self, more: &mut impl Sink<N>) -> Option<StopReason> {
        let Stepper { world, follows_formulas, config, watchers: Watchers { witness, formulas } } = self;
        let Some((observer, _)) = formulas else {
            return world.step(&mut (&mut (witness, more) as &mut dyn Sink<N>));
        };
        let over = world.step(&mut (&mut ((witness, more), &mut *observer) as &mut dyn Sink<N>));
        if *follows_formulas {
            observer.look(world, config);
        }
        over
    }

    /// Runs until the end, or until `pauses` is true after a step.
    pub fn run(&mut self, pauses: fn() -> bool) -> Result<Option<StopReason>, Failure> {
        caught(|| {
            loop {
                match self.step(&mut ()) {
                    None if !pauses() => {}
                    over => break over,
                }
            }
        })
    }

    pub fn conclude(self, over: StopReason) -> Result<CheckedRun, Failure> {
        self.watchers.conclude(&self.world, &self.config, over)
    }

    /// Judges the run as if it ended now. This is cheaper than to conclude a copy.
    pub fn judge_so_far(&self, over: StopReason) -> Result<CheckedRun, Failure> {
        self.watchers.fork().conclude(&self.world, &self.config, over)
    }
}

impl Watchers {
    fn fork(&self) -> Watchers {
        let (judge, beside) = &self.witness;
        let beside =
            if let Beside::Handlers(idle) = beside { Beside::Handlers(idle.clone()) } else { Beside::Nobody };
        Watchers { witness: (judge.clone(), beside), formulas: self.formulas.clone() }
    }

    fn conclude<N: Node>(
        self,
        world: &World<N>,
        config: &N::Config,
        over: StopReason,
    ) -> Result<CheckedRun, Failure> {
        let Watchers { mut witness, formulas } = self;
        if let Some((mut observer, names)) = formulas {
            observer.look(world, config);
            set_observed(&mut witness.0, observer.results(&names, world, config));
        }
        note_idle_handlers(&mut witness);
        let (over, end, events) = concluded(world, config, over, &mut witness)?;
        Ok(CheckedRun { judge: witness.0, over, end, events })
    }
}

/// Begins a run that can [take turns](crate::play_round).
pub fn resumable<N: Node>(plan: Arc<Plan>, config: &ErasedConfig, watchers: Watchers) -> Resume {
    let mut running = Some(Stepper::<N>::new(plan, config.of_protocol::<N>(), watchers));
    Box::new(move || {
        let stepper = running.as_mut().expect("a run that has ended is not resumed");
        let over = stepper.run(is_round_over).transpose();
        let events = stepper.world.events();
        let ended = over.and_then(|over| Some((over, running.take()?)));
        (events, ended.map(|(over, stepper)| Box::new(over.and_then(|over| stepper.conclude(over)))))
    })
}

pub(super) struct Live<N: Node> {
    stepper: Stepper<N>,
    seen: Seen<N>,
}

struct Seen<N: Node> {
    sent: Vec<(SimTime, NodeId, NodeId, N::Msg)>,
    facts: Vec<(SimTime, NodeId, Fact)>,
}

impl<N: Node> Sink<N> for Seen<N> {
    fn event(&mut self, event: &Event<'_, N>) {
        match (&event.what, event.node) {
            (What::Send { to, msg, .. }, Some(node)) => self.sent.push((event.time, node, *to, (*msg).clone())),
            (What::Fact(fact), Some(node)) => self.facts.push((event.time, node, (*fact).clone())),
            _ => {}
        }
    }
}

impl<N: Node> Live<N> {
    pub fn new(mut stepper: Stepper<N>) -> Self {
        keep_open(&mut stepper.world);
        Live { stepper, seen: Seen { sent: Vec::new(), facts: Vec::new() } }
    }
}

impl<N: Node> LiveRun for Live<N> {
    fn advance(&mut self, until: SimTime) -> Result<Option<StopReason>, Failure> {
        caught(|| {
            while self.stepper.world.over().is_none() && self.next_time() <= until {
                self.stepper.step(&mut self.seen);
            }
            self.stepper.world.over()
        })
    }

    fn next_time(&self) -> SimTime {
        next_time(&self.stepper.world).expect("the run is kept open")
    }

    fn add(&mut self, rule: Rule) -> OperationId {
        add_rule(&mut self.stepper.world, rule)
    }

    fn is_waiting_for_role(&self) -> bool {
        let world = &self.stepper.world;
        world.plan().rules.len().checked_sub(1).is_some_and(|last| waits_for_role(world, last))
    }

    fn judge(&self) -> &Judge {
        self.stepper.judge()
    }

    fn events(&self) -> u32 {
        self.stepper.world.events()
    }

    fn sent(&self, since: SimTime) -> Vec<Sent> {
        let all = &self.seen.sent;
        let sent = |&(time, from, to, ref message): &(SimTime, NodeId, NodeId, N::Msg)| {
            let content = tree_of(message, self.stepper.world.cluster());
            Sent { time, from, to, kind: message.kind(), bytes: wire_size(message), content }
        };
        all[all.partition_point(|(time, ..)| *time < since)..].iter().map(sent).collect()
    }

    fn facts(&self) -> &[(SimTime, NodeId, Fact)] {
        &self.seen.facts
    }

    fn size(&self, node: NodeId) -> u64 {
        let world = &self.stepper.world;
        world.node(node).map_or(0, wire_size) + wire_size(world.platter(node))
    }

    fn finish(self: Box<Self>, end: SimTime) -> Result<CheckedRun, Failure> {
        match self.stepper.world.over().or(is_quiet(&self.stepper.world).then_some(StopReason::Quiet)) {
            Some(over) => self.stepper.conclude(over),
            None => Ok(CheckedRun { end, ..self.stepper.conclude(StopReason::Until)? }),
        }
    }
}
