//! The one driver of runs: a world with its watchers, which can advance, fork, calm down and finish.
//!
//! A sweep lets it run to its end. A recorded run, a test's script and a hunt add a sink of their own, and take one step at a time.

use super::ending::{Cause, Ended, end};
use super::formulas::Observer;
use super::runner::{Failure, caught};
use super::turns::{Resume, is_round_over};
use super::watchers::{Watchers, Witness};
use pessimist_check::Judge;
use pessimist_condition::Observed;
use pessimist_kernel::{CalmSettings, Cue, Plan, StopReason, Taken, World};
use pessimist_node::{ErasedConfig, Event, EventId, Node, NodeId, Sink};
use std::cell::RefCell;
use std::sync::Arc;

pub(super) struct Running<N: Node> {
    pub world: World<N>,
    pub config: N::Config,
    /// Whether formulas are judged after each step. Otherwise only the last state counts.
    pub follows_formulas: bool,
    watchers: Watchers,
}

impl<N: Node> Running<N> {
    pub fn new(plan: Arc<Plan>, config: &N::Config, watchers: Watchers) -> Self {
        Running { world: World::new(plan, config.clone()), config: config.clone(), follows_formulas: true, watchers }
    }

    /// Returns a copy that goes on independently.
    pub fn fork(&self) -> Self {
        Running { world: self.world.clone(), config: self.config.clone(), watchers: self.watchers.fork(), ..*self }
    }

    /// Returns the judge of the events so far. It has not seen conditions about states and messages.
    pub fn judge(&self) -> &Judge {
        &self.watchers.witness.0
    }

    /// Returns the observer of those conditions, if there are any.
    pub fn observer(&self) -> Option<&Observer> {
        self.watchers.formulas.as_ref().map(|(observer, _)| observer)
    }

    /// Executes one event and its effects, which `more` gets too. Returns a reason if the run has ended. It panics if the protocol does.
    pub fn step(&mut self, more: &mut impl Sink<N>) -> Option<StopReason> {
        let Running { world, config, follows_formulas, watchers: Watchers { witness, formulas } } = self;
        let Some((observer, _)) = formulas else {
            return world.step(&mut (&mut (witness, more) as &mut dyn Sink<N>));
        };

        let over = world.step(&mut (&mut ((witness, more), &mut *observer) as &mut dyn Sink<N>));
        if *follows_formulas {
            observer.look(world, config);
        }
        over
    }

    /// Takes steps until `has_arrived` is true. Returns a reason if the run has ended before that.
    pub fn advance(
        &mut self,
        more: &mut impl Sink<N>,
        mut has_arrived: impl FnMut(&World<N>) -> bool,
    ) -> Result<Option<StopReason>, Failure> {
        caught(|| {
            while self.world.over().is_none() && !has_arrived(&self.world) {
                self.step(more);
            }
            self.world.over()
        })
    }

    /// From now on, no fault begins.
    pub fn calm(&mut self, settings: CalmSettings) {
        self.world.begin_calm_end(settings);
    }

    /// Takes the steps of a script, and skips those that cannot happen. `look` sees the world before each cue and after the last one.
    pub fn rehearse(&mut self, cues: &[Cue], look: &mut dyn FnMut(&World<N>)) -> Result<Taken, Failure> {
        let Running { world, config, watchers: Watchers { witness, formulas }, .. } = self;
        let observer = RefCell::new(formulas.as_mut().map(|(observer, _)| observer));

        let mut sinks = (witness, Shared(&observer));
        let mut look_with_observer = |world: &World<N>| {
            if let Some(observer) = &mut *observer.borrow_mut() {
                observer.look(world, config);
            }
            look(world);
        };
        caught(|| world.rehearse(cues, &mut (&mut sinks as &mut dyn Sink<N>), &mut look_with_observer))
    }

    /// Lets a rehearsed run [come to rest](World::come_to_rest). Formulas see only its last state.
    pub fn come_to_rest(&mut self, loses_messages: bool) -> Result<(), Failure> {
        let Running { world, watchers: Watchers { witness, formulas }, .. } = self;
        let observer = RefCell::new(formulas.as_mut().map(|(observer, _)| observer));

        let mut sinks = (witness, Shared(&observer));
        caught(|| world.come_to_rest(loses_messages, &mut (&mut sinks as &mut dyn Sink<N>)))
    }

    pub fn run_to_end(mut self) -> Result<Ended, Failure> {
        self.advance(&mut (), |_| false)?;
        self.finish()
    }

    /// Ends the run here, also if it could go on.
    pub fn finish(self) -> Result<Ended, Failure> {
        let over = self.world.over().unwrap_or(StopReason::Until);
        self.finish_as(over)
    }

    pub fn finish_as(self, over: StopReason) -> Result<Ended, Failure> {
        end_watched(&self.world, &self.config, self.watchers, over)
    }

    /// Returns the result that [`Running::finish`] would, and lets the run go on. This is cheaper than to finish a fork.
    pub fn result_so_far(&self) -> Result<Ended, Failure> {
        let over = self.world.over().unwrap_or(StopReason::Until);
        end_watched(&self.world, &self.config, self.watchers.fork(), over)
    }

    /// Ends a run whose last step has failed. Its own observer has seen half of that step, so the caller has the results of the formulas.
    pub fn finish_after_error(self, observed: Vec<Observed>) -> Result<Ended, Failure> {
        let mut witness = self.watchers.witness;
        witness.0.set_observed(observed);
        end(&self.world, &self.config, witness, Cause::CodeFailed)
    }
}

fn end_watched<N: Node>(
    world: &World<N>,
    config: &N::Config,
    watchers: Watchers,
    over: StopReason,
) -> Result<Ended, Failure> {
    let Watchers { mut witness, formulas } = watchers;
    if let Some((mut observer, names)) = formulas {
        observer.look(world, config);
        witness.0.set_observed(observer.results(&names, world, config));
    }
    end(world, config, witness, Cause::Stopped(over))
}

/// An observer, if there is one, that receives events and looks at the world between them.
struct Shared<'a, 'o>(&'a RefCell<Option<&'o mut Observer>>);

impl<N: Node> Sink<N> for Shared<'_, '_> {
    fn event(&mut self, event: &Event<'_, N>) {
        if let Some(observer) = &mut *self.0.borrow_mut() {
            observer.event(event);
        }
    }

    fn state(&mut self, id: EventId, node: NodeId, state: Option<&N>) {
        if let Some(observer) = &mut *self.0.borrow_mut() {
            observer.state(id, node, state);
        }
    }
}

/// The function [`quick`] for one protocol.
pub type Quick = fn(Arc<Plan>, &ErasedConfig, Witness) -> Result<Ended, Failure>;

/// Does the work of [`Running::run_to_end`] without formulas. It is compiled for each protocol whose sweeps must be fast, so it
/// leaves out the code that they do not need.
pub fn quick<N: Node>(plan: Arc<Plan>, config: &ErasedConfig, mut witness: Witness) -> Result<Ended, Failure> {
    let config = config.of_protocol::<N>();
    let mut world = World::<N>::new(plan, config.clone());
    let over = caught(|| world.run(&mut (&mut witness as &mut dyn Sink<N>)))?;
    end(&world, config, witness, Cause::Stopped(over))
}

/// The function [`resumable`] for one protocol.
pub type Turns = fn(Arc<Plan>, &ErasedConfig, Watchers) -> Resume;

/// Begins a run that can [take turns](crate::play_round).
pub fn resumable<N: Node>(plan: Arc<Plan>, config: &ErasedConfig, watchers: Watchers) -> Resume {
    let mut unfinished = Some(Running::<N>::new(plan, config.of_protocol::<N>(), watchers));
    Box::new(move || {
        let running = unfinished.as_mut().expect("a run that has ended is not resumed");

        // Each turn has a step, also if the round is over by then.
        let mut has_stepped = false;
        let over = running.advance(&mut (), |_| std::mem::replace(&mut has_stepped, true) && is_round_over());

        let events = running.world.events();
        if let Ok(None) = over {
            return (events, None);
        }
        let running = unfinished.take().expect("it was there in this turn");
        let ended = over.and_then(|_| running.finish());
        (events, Some(Box::new(ended.map(|ended| ended.run))))
    })
}
