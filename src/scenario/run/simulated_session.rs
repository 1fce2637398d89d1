//! A session of a simulated run.
//!
//! A [`Run`] keeps the run's trace, and checkpoints of its world every few hundred or thousand events. To show a node's
//! state, the contents of a message or the changes at any event, it runs again from the checkpoint before that event.
//! This takes a millisecond or two. In a run of millions of events, in which checkpoints are further apart, it takes
//! about ten.
//!
//! Checkpoints do not contain the judge: the event of the first violation gives the state of a promise at any moment.

mod recording;
mod replayer;
mod rules;

use super::excerpt::{ChangeForm, Excerpt, Excerpter};
use super::formulas::{NameCheck, Observer};
use super::located::{Located, earlier_siblings, method_for};
use super::needed::Findings;
use super::prepared::Claims;
use super::runner::{Failure, caught};
use super::session::{Countdown, Flight, Follower, Inside, Moment, NodePicture, Panic, Picture, Session, Status};
use super::simulation::Simulation;
use super::states::disk_phrases;
use super::work::Work;
use pessimist_check::Claim;
use pessimist_condition::{Condition, Observed};
use pessimist_explain::{Chart, ChartRequest, Replayer, Tape, chart};
use pessimist_kernel::{CLIENTS, InFlight, OutcomeLog, RuleId, StopReason, World};
use pessimist_node::{
    AppliedRule, Badge, Cluster, Event, EventId, KeptStep, Kinds, Move, Node, NodeId, Rule, RuleBox, RuleUse,
    SimTime, Sink, SourceLine, StepPlaces, What,
};
use pessimist_trace::{Change, EventKind, Trace, Tree, changes, outline_of, tree_of};
use serde::Serialize;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

pub struct Run<N: Node> {
    trace: Arc<Trace>,
    /// The protocol's configuration, to run it again with another plan.
    config: N::Config,
    moments: Vec<Moment>,
    over: StopReason,
    panic: Option<Panic>,
    digest: Option<String>,
    message_bytes: Option<u64>,
    last: World<N>,
    /// The first event of each step.
    steps: Arc<[u32]>,
    /// The worlds at the start of some steps, in order. The first is the initial world.
    checkpoints: Arc<[World<N>]>,
    /// The number of events between two checkpoints.
    every: u32,
    record: Arc<OutcomeLog>,
    /// The world after the step that was inspected last. `inspected` is the index of that step.
    here: World<N>,
    /// The world before that step.
    before: World<N>,
    inspected: usize,
    /// The violations of the run, once an explanation has needed them. The inner option is `None` if the run is too long.
    findings: Option<Option<Findings>>,
    /// The tape of a short run, once it has been needed.
    tape: Arc<OnceLock<Arc<dyn Tape>>>,
    /// The conditions of `Always` that fail, each after the event that makes it false.
    pub(super) false_conditions: Vec<(EventId, Claim)>,
    /// The step after which no calm end has met a claim, if it is known.
    critical: Option<EventId>,
    /// The check for names in formulas.
    names: NameCheck,
    pub(super) claims: Claims,
    /// Receives the progress of explanations and of formulas.
    work: Arc<Work>,
}

impl<N: Node> Run<N> {
    /// Repeats the run for an observer of formulas, and returns its results.
    fn observed_by(&self, mut observer: Observer) -> Vec<Observed> {
        let mut world = self.checkpoint_before(0);
        while world.events() < self.whole_events() && self.work.reach(world.events()) {
            world.step(&mut (&mut observer as &mut dyn Sink<N>));
            observer.look(&world, &self.config);
        }
        observer.results(&self.names, &world, &self.config)
    }

    /// Returns the number of events without those of a step that panicked.
    fn whole_events(&self) -> u32 {
        self.panic.as_ref().map_or(self.trace.len() as u32, |panic| self.steps[self.step_of(panic.event)])
    }

    fn step_of(&self, id: EventId) -> usize {
        self.steps.partition_point(|&first| first <= id.0).saturating_sub(1)
    }

    /// Returns a copy of the last checkpoint before an event, ready to run.
    fn checkpoint_before(&self, event: u32) -> World<N> {
        let after = self.checkpoints.partition_point(|world| world.events() <= event);
        let mut world = self.checkpoints[after - 1].clone();
        world.resume(&self.record);
        world
    }

    /// Sets `before` and `here` to the worlds before and after the step that contains an event.
    fn seek(&mut self, id: EventId, mut sink: &mut dyn Sink<N>) {
        let index = self.step_of(id);
        if index == self.inspected && !sink.watches() {
            return;
        }
        let first = self.steps[index];
        if index == self.inspected {
            self.here = self.before.clone();
        } else if self.here.events() > first || first - self.here.events() > self.every {
            self.here = self.checkpoint_before(first);
        }
        while self.here.events() < first {
            self.here.step(&mut (&mut () as &mut dyn Sink<N>));
        }
        self.before = self.here.clone();
        self.inspected = index;
        if self.panic.as_ref().is_some_and(|panic| self.step_of(panic.event) == index) {
            // The step cannot be completed, so the state stays as it was before the panic.
            let _ = caught(|| self.here.step(&mut sink));
            self.here = self.before.clone();
            return;
        }
        while self.here.events() == first {
            self.here.step(&mut sink);
        }
    }

    /// Repeats the handler of an event, and returns its places in the source.
    fn places(&mut self, handled: EventId) -> Option<StepPlaces> {
        let method = method_for(&self.trace, handled)?;
        self.seek(handled, &mut ());
        let mut world = self.before.clone();
        world.start_locating(handled);
        let ended =
            caught(
                || while world.events() <= handled.0 && world.step(&mut (&mut () as &mut dyn Sink<N>)).is_none() {},
            );
        let mut places = world.located_places();
        if places.missing.is_none() && places.files.is_empty() {
            places.handler.get_or_insert_with(|| method.to_owned());
            let panic = self.panic.as_ref().filter(|panic| ended.is_err() && panic.event == handled);
            places.fails = panic.and_then(|panic| SourceLine::parse(panic.place.as_ref()?));
        }
        Some(places)
    }

    /// Returns the step that has requested a message or a fact which has waited for a sync, and its position from the step's end, from 1.
    /// The effects that wait are the last ones of their handlers.
    fn requester_of_held(&mut self, synced: EventId, at: EventId) -> Option<(EventId, usize)> {
        self.seek(synced, &mut ());
        let held = self.before.held_events(self.trace.node(synced)?, self.trace.record(synced).cause()?);
        let rest = held.get(earlier_siblings(&self.trace, synced, at)..)?;
        let handled = *rest.first()?;
        Some((handled, rest.iter().filter(|by| **by == handled).count()))
    }

    /// Locates a message or a fact that has waited for a sync.
    fn locate_held(&mut self, synced: EventId, at: EventId) -> Option<Located> {
        let (handled, from_end) = self.requester_of_held(synced, at)?;
        let places = self.places(handled)?;
        let effect = places.events.iter().nth_back(from_end - 1).copied();
        Some(Located { handled, effect, places })
    }
}

impl<N: Node> Session for Run<N> {
    fn trace(&self) -> &Trace {
        &self.trace
    }

    fn over(&self) -> StopReason {
        self.over
    }

    fn panic(&self) -> Option<&Panic> {
        self.panic.as_ref()
    }

    fn end(&self) -> SimTime {
        self.last.now()
    }

    fn digest(&self) -> Option<&str> {
        self.digest.as_deref()
    }

    fn moments(&self) -> &[Moment] {
        &self.moments
    }

    fn picture(&mut self, at: EventId) -> Picture {
        self.seek(at, &mut ());
        let world = &self.here;
        let cluster = world.cluster();
        let node = |id: NodeId| NodePicture {
            badge: world.node(id).map(Node::badge),
            paused: world.is_paused(id),
            local: Some(world.local_time(id)),
            unsynced: world.unsynced(id),
            timers: world.timers(id).into_iter().map(|(timer, due)| (timer_name(timer, cluster), due)).collect(),
        };
        let flight = |InFlight { from, to, send, due, .. }: InFlight<'_, N>| Flight { from, to, send, due };
        Picture {
            time: world.now(),
            nodes: cluster.ids().map(node).collect(),
            messages: world.in_flight().into_iter().map(flight).collect(),
        }
    }

    fn state(&mut self, at: EventId, node: NodeId) -> Option<Tree> {
        self.seek(at, &mut ());
        self.here.node(node).map(|state| outline_of(state, self.here.cluster()))
    }

    fn changes(&mut self, at: EventId) -> Vec<Change> {
        let Some(node) = self.trace.node(at) else { return Vec::new() };
        self.seek(at, &mut ());
        match (self.before.node(node), self.here.node(node)) {
            (before, after) if before == after => Vec::new(),
            (Some(before), Some(after)) => changes(before, after, self.here.cluster()),
            (before, after) => {
                let status = |state: Option<&N>| Some(if state.is_some() { "up" } else { "down" }.to_owned());
                vec![Change { path: "process".to_owned(), before: status(before), after: status(after) }]
            }
        }
    }

    fn message(&mut self, at: EventId) -> Option<Tree> {
        if self.trace.name(at).is_empty() {
            // The event has no message. Return early, because it takes time to repeat a step with many effects.
            return None;
        }
        let mut catcher = Catcher { wanted: at, cluster: self.trace.cluster().clone(), message: None };
        self.seek(at, &mut catcher);
        catcher.message
    }

    fn chart(&mut self, request: ChartRequest) -> Chart {
        chart(&self.trace.clone(), request, self)
    }

    fn replayer(&mut self) -> Option<&mut dyn Replayer> {
        Some(self)
    }

    fn follow(&mut self, follower: &mut Follower<'_>) {
        let mut following = Following { cluster: self.trace.cluster().clone(), follower };
        let mut world = self.checkpoint_before(0);
        while world.events() < self.whole_events() && self.work.reach(world.events()) {
            world.step(&mut (&mut following as &mut dyn Sink<N>));
        }
    }

    fn contents(&mut self, at: EventId, sends: &[EventId]) -> Vec<Option<Tree>> {
        self.seek(at, &mut ());
        let flying = self.here.in_flight();
        let content = |send: &EventId| {
            let index = flying.binary_search_by_key(send, |flight| flight.send).ok()?;
            Some(outline_of(flying[index].msg, self.here.cluster()))
        };
        sends.iter().map(content).collect()
    }

    fn excerpt(&mut self, events: Range<u32>, form: ChangeForm) -> Excerpt {
        if events.is_empty() {
            return Excerpt::default();
        }

        let (first, end) = (EventId(events.start), events.end.min(self.whole_events()));
        self.seek(first, &mut ());
        let mut world = self.before.clone();

        let mut excerpter = Excerpter::new(&self.config, world.cluster(), events, form);
        for node in world.cluster().ids() {
            excerpter.state(first, node, world.node(node));
        }

        while world.events() < end {
            world.step(&mut (&mut excerpter as &mut dyn Sink<N>));
        }
        excerpter.excerpt
    }

    fn simulation(&mut self, _: EventId) -> Option<&mut dyn Simulation> {
        Some(self)
    }

    fn whole_simulation(&self) -> Option<&dyn Simulation> {
        Some(self)
    }

    fn events_with_states(&self) -> u32 {
        self.trace.len() as u32
    }

    fn fork(&self, work: &Arc<Work>) -> Option<Box<dyn Session>> {
        Some(Box::new(Run {
            trace: self.trace.clone(),
            config: self.config.clone(),
            moments: self.moments.clone(),
            panic: self.panic.clone(),
            digest: self.digest.clone(),
            last: self.last.clone(),
            steps: self.steps.clone(),
            checkpoints: self.checkpoints.clone(),
            record: self.record.clone(),
            here: self.here.clone(),
            before: self.before.clone(),
            findings: None,
            tape: self.tape.clone(),
            false_conditions: self.false_conditions.clone(),
            names: self.names.clone(),
            claims: self.claims.clone(),
            work: work.clone(),
            ..*self
        }))
    }

    fn bytes(&self) -> usize {
        self.trace.bytes() + self.record.bytes() + self.steps.len() * 4
    }
}

impl<N: Node> Simulation for Run<N> {
    fn message_bytes(&self) -> Option<u64> {
        self.message_bytes
    }

    fn applied(&self, rule: RuleId) -> u32 {
        self.last.applied(rule)
    }

    fn lost_writes(&mut self, crash: EventId, node: NodeId) -> usize {
        self.seek(crash, &mut ());
        self.here.lost_writes(node)
    }

    fn disk_phrases(&mut self, at: EventId, node: NodeId) -> Vec<String> {
        self.seek(at, &mut ());
        disk_phrases::<N>(node, self.here.platter(node), &self.config, self.here.cluster())
    }

    fn whole_state(&mut self, at: EventId, node: NodeId) -> Option<Tree> {
        self.seek(at, &mut ());
        self.here.node(node).map(|state| tree_of(state, self.here.cluster()))
    }

    fn knowledge(&mut self, at: EventId) -> Vec<Vec<String>> {
        self.seek(at, &mut ());
        let cluster = self.here.cluster();
        cluster.ids().map(|id| self.here.node(id).map_or_else(Vec::new, |node| (node, cluster).knows())).collect()
    }

    fn moves(&mut self, at: EventId, node: NodeId) -> Vec<Move> {
        self.seek(at, &mut ());
        self.here.node(node).map_or_else(Vec::new, |state| state.moves(node, self.here.cluster()))
    }

    fn whole_tape(&self) -> Option<Arc<dyn Tape>> {
        let is_possible = self.whole_events() <= replayer::TAPE && !N::starts_processes(&self.config);
        is_possible.then(|| self.tape.get_or_init(|| self.record_tape(0..self.whole_events())).clone())
    }

    fn observe(&mut self, condition: &Arc<Condition>) -> Option<Observed> {
        let observer = Observer::new(self.trace.cluster(), vec![condition.clone()], self.claims.keeps_messages);
        let mut observed = self.observed_by(observer).pop()?;
        for change in observed.steps.iter_mut().flatten() {
            change.event = EventId(self.steps[self.step_of(change.event)]);
        }
        Some(observed)
    }

    fn inside(&mut self, at: EventId, node: NodeId) -> Option<Inside> {
        self.seek(at, &mut ());
        let world = &self.here;
        let state = world.node(node)?;
        let timer = |(timer, set, until): (&N::Timer, EventId, SimTime)| Countdown {
            name: timer.kind().to_owned(),
            from: self.trace.record(set).time(),
            until,
        };
        let is_client = world.cluster().group_of(node).name == CLIENTS;
        let lease = state.lease(world.cluster()).and_then(|lease| {
            let (from, until) = world.lease_period(node, &lease)?;
            Some((Countdown { name: lease.name, from, until }, lease.length))
        });
        Some(Inside {
            badge: state.badge(),
            phrases: state.knows(world.cluster()),
            timers: if is_client { Vec::new() } else { world.running_timers(node).map(timer).collect() },
            lease,
            log: state.guessed_log(),
        })
    }

    fn locate(&mut self, at: EventId) -> Option<Located> {
        let record = self.trace.get(at)?;
        match (record.kind(), record.cause()) {
            (EventKind::Lost | EventKind::SyncDone, cause) => self.locate(cause?),
            (EventKind::Send | EventKind::Fact, Some(cause))
                if self.trace.record(cause).kind() == EventKind::SyncDone =>
            {
                self.locate_held(cause, at)
            }
            (EventKind::Send | EventKind::Fact, Some(handled)) => {
                let places = self.places(handled)?;
                let effect = places.events.get(earlier_siblings(&self.trace, handled, at)).copied();
                Some(Located { handled, effect, places })
            }
            _ => Some(Located { handled: at, effect: None, places: self.places(at)? }),
        }
    }

    fn waits_for_sync(&self, step: EventId) -> bool {
        self.trace.node(step).is_some_and(|node| self.last.has_held_message(node, step))
    }

    fn program_steps(&mut self, events: Range<u32>) -> Vec<KeptStep> {
        let end = events.end.min(self.trace.len() as u32);
        let mut world = self.checkpoint_before(events.start);
        world.start_keeping_steps(events);

        // The step in which the protocol fails is kept too.
        let repeated = caught(|| {
            while world.events() < end && self.work.reach(world.events()) {
                if world.step(&mut (&mut () as &mut dyn Sink<N>)).is_some() {
                    break;
                }
            }
        });
        // A state that has stayed in its process is copied here for the first time, and that can fail.
        if let (Err(Failure::Panicked(pessimist_node::HandlerFailure::Program(failure))), None) =
            (repeated, self.panic())
        {
            failure.raise()
        }
        world.kept_steps()
    }

    fn is_stopped(&self) -> bool {
        self.work.is_stopped()
    }

    fn rule_boxes(&self) -> &[&'static RuleBox] {
        &self.claims.rule_boxes
    }

    fn rules_at(&mut self, at: EventId) -> Vec<AppliedRule> {
        self.rules_of_step(at)
    }

    fn rules_in(
        &self,
        events: Range<u32>,
        is_wanted: &dyn Fn(Rule, RuleUse) -> bool,
        most: usize,
    ) -> Vec<AppliedRule> {
        self.rules_of_steps(events, is_wanted, most)
    }

    fn mark_critical(&mut self, event: EventId, claim: &Claim) {
        self.false_conditions.insert(0, (event, claim.clone()));
        self.critical = Some(event);
    }
}

impl<N: Node> Status for (&N, &Cluster) {
    fn badge(&self) -> Badge {
        self.0.badge()
    }

    fn knows(&self) -> Vec<String> {
        let phrases = self.0.knows(self.1);
        if phrases.is_empty() { outline_of(self.0, self.1).phrases() } else { phrases }
    }

    fn state(&self) -> Option<Box<dyn pessimist_node::AnyValue>> {
        Some(Box::new(self.0.clone()))
    }
}

/// Returns a timer's contents, or its name if it has no contents; empty if it has neither.
fn timer_name<T: Serialize + Kinds>(timer: &T, cluster: &Cluster) -> String {
    match outline_of(timer, cluster) {
        Tree::Struct(_, fields) if fields.is_empty() => timer.kind().trim_matches('-').to_owned(),
        said => said.to_string(),
    }
}

/// Passes each change of a node to the follower.
struct Following<'a, 'b> {
    cluster: Cluster,
    follower: &'a mut Follower<'b>,
}

impl<N: Node> Sink<N> for Following<'_, '_> {
    fn event(&mut self, _: &Event<'_, N>) {}

    fn state(&mut self, id: EventId, node: NodeId, state: Option<&N>) {
        let state = state.map(|state| (state, &self.cluster));
        (self.follower)(id, node, state.as_ref().map(|state| state as &dyn Status));
    }
}

/// Keeps the message of one event.
struct Catcher {
    wanted: EventId,
    cluster: Cluster,
    message: Option<Tree>,
}

impl<N: Node> Sink<N> for Catcher {
    fn event(&mut self, event: &Event<'_, N>) {
        if event.id != self.wanted {
            return;
        }
        self.message = match event.what {
            What::Send { msg, .. } | What::Deliver { msg, .. } | What::Lost { msg, .. } => {
                Some(outline_of(msg, &self.cluster))
            }
            What::TimerFired { timer } => Some(outline_of(timer, &self.cluster)),
            _ => None,
        };
    }
}
