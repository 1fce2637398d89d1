//! The state of a running simulation, and the loop that takes it from one event to the next.
//!
//! A step is one job of the queue: an event with all its effects. Effects get their ids in the order in which the handler requested them.
//! If a sync holds effects back, the event `SyncDone` is their cause.

use crate::clocks::drift::starting_clock;
use crate::environment::{ControlAction, Environment};
use crate::network::delivery::Envelope;
use crate::network::links::{Chance, OutcomeLog, SendCounts};
use crate::network::overdue::Overdue;
use crate::network::steering::Aside;
use crate::plan::{Plan, RuleId};
use crate::process::{Process, Waiting};
use crate::queue::{Due, Queue};
use crate::random::draw::{Draw, subject};
use crate::rules::triggers::Firing;
use crate::schedule::boots::with_boots_in_cluster;
use crate::schedule::operations::Progress;
use crate::timers::timer_of;
use pessimist_node::{
    Cluster, Ctx, Effect, Event, EventId, Fact, Fault, LocalSpan, LocalTime, Locator, Node, NodeId, SimTime, Sink,
    What, in_run, with_locator,
};
use rand::RngExt;
use std::sync::Arc;

/// Maximum number of events at the same time. A run that reaches it is stopped, because its time has stopped advancing.
pub const MAX_EVENTS_AT_ONCE: u32 = 1_000_000;

/// Maximum number of messages and timers that are pending. Our choice: a run with a period of a nanosecond must not fill the memory.
const MAX_PENDING: usize = 1_000_000;

/// Maximum number of printed lines that count towards no limit of events. Our choice: printing does not stop a run that would end, and a
/// run that does not end still fits into memory.
const MAX_PRINTED: u32 = 5_000_000;

/// A running simulation: a cluster of one type of node, with its network, clocks and disks, at one point of a run.
///
/// A clone is independent, and continues with the same events.
#[derive(Clone, Debug)]
pub struct World<N: Node> {
    pub(super) environment: Environment,
    pub(super) config: Arc<N::Config>,
    pub(super) events: u32,
    /// The first event at the current time.
    first_now: u32,
    /// The number of events that are lines which a program has printed, and that count towards no limit.
    printed: u32,
    pub(super) queue: Queue<Job<N>>,
    pub(super) processes: Vec<Process<N>>,
    /// Messages that wait on a link, in the order in which they started to wait.
    pub(super) held: Vec<Envelope<N::Msg>>,
    pub(super) overdue: Overdue,
    pub(super) aside: Aside<N::Msg>,
    /// The number of calls of handlers that have read a clock.
    pub(super) clock_reads: u32,
    pub(super) chance: Chance,
    /// The progress in the schedule, if the run has one.
    pub(super) progress: Progress,
    over: Option<StopReason>,
    /// The effects of the current handler. The list is kept between handlers to reuse its memory.
    scratch: Vec<Effect<N>>,
    /// The events whose handlers are repeated to find their places in the source or their rules, and the findings so far.
    pub(super) locating: Option<Box<(std::ops::Range<u32>, Locator)>>,
    pub(super) replacements: Vec<crate::Replacement>,
    /// The calls of handlers so far, if they are noted.
    pub(super) calls: Option<Vec<crate::HandlerCall<N>>>,
}

/// A future event that the nodes or the network cause themselves. Planned actions on the world are [`ControlAction`]s.
#[derive(Clone, Debug)]
pub enum Job<N: Node> {
    Deliver(Envelope<N::Msg>),
    /// The service time of the first message in a slow process's inbox has passed. The number is that of its boots.
    Serve(NodeId, u32),
    /// A timer may be due.
    Timer(NodeId, usize),
    SyncDone(NodeId, u32),
    /// An event that waited while its process was paused.
    Waited(NodeId, Box<Waiting<N>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StopReason {
    /// The run has reached its end time.
    Until,
    /// No more events can happen.
    Quiet,
    /// The run has reached its maximum number of events.
    Events,
    /// The run has reached the maximum number of events at the same time, or of pending messages and timers. So its time hardly advances.
    Standstill,
    /// All steps of the schedule have happened.
    Scheduled,
    /// A step of the schedule cannot happen: see [`World::stuck`].
    Stuck,
}

/// The position of the sync that the current handler has started, if any.
pub type OwnSync = Option<usize>;

impl<N: Node> World<N> {
    /// Creates a world before its first event. Panics if the plan refers to nodes of another cluster.
    pub fn new(plan: impl Into<Arc<Plan>>, config: N::Config) -> Self {
        Self::from_shared_plan(with_boots_in_cluster(plan.into()), config)
    }

    fn from_shared_plan(plan: Arc<Plan>, config: N::Config) -> Self {
        let process = |id: NodeId| {
            let clock = starting_clock(&plan, id);
            let disk = plan.disks.get(&id).unwrap_or(&plan.disk);
            let service = plan.service.get(&id).copied().filter(|_| plan.schedule.is_none());
            Process::new(clock, disk, N::blank_disk(&config), service.unwrap_or_default())
        };
        let mut world = World {
            processes: plan.cluster.ids().map(process).collect(),
            environment: Environment::new(plan),
            config: Arc::new(config),
            events: 0,
            first_now: 0,
            printed: 0,
            queue: Queue::new(),
            held: Vec::new(),
            overdue: Overdue::default(),
            aside: Aside::default(),
            clock_reads: 0,
            chance: Chance::Drawn { counts: SendCounts::default(), record: None },
            progress: Progress::default(),
            over: None,
            scratch: Vec::new(),
            locating: None,
            replacements: Vec::new(),
            calls: None,
        };
        if world.environment.plan.schedule.is_some() {
            world.progress = Progress::new(&world.environment.plan);
            let commands = world.progress.commands.iter().rev();
            world.environment.operations = commands.map(|command| command.rule as u32).collect();
        } else {
            world.environment.schedule_rules();
            world.start_clocks();
        }
        world
    }

    pub fn cluster(&self) -> &Cluster {
        &self.environment.plan.cluster
    }

    pub fn plan(&self) -> &Arc<Plan> {
        &self.environment.plan
    }

    pub fn now(&self) -> SimTime {
        self.environment.now
    }

    /// Returns the number of events so far, which is also the number of the next event.
    pub fn events(&self) -> u32 {
        self.events
    }

    /// Returns a node's state; `None` while it is down.
    pub fn node(&self, id: NodeId) -> Option<&N> {
        self.processes[id.index()].state.as_ref()
    }

    /// Returns the durable content of a node's disk.
    pub fn platter(&self, id: NodeId) -> &N::Disk {
        &self.processes[id.index()].disk.storage.platter
    }

    /// Returns the number of writes on a node's disk that are not durable yet.
    pub fn unsynced(&self, id: NodeId) -> usize {
        self.processes[id.index()].disk.storage.cache.len()
    }

    /// Returns the number of unsynced writes that a node's last crash lost.
    #[doc(hidden)]
    pub fn lost_writes(&self, id: NodeId) -> usize {
        self.processes[id.index()].disk.lost
    }

    pub fn is_paused(&self, id: NodeId) -> bool {
        self.processes[id.index()].paused
    }

    /// Returns the current reading of a node's wall clock.
    pub fn local_time(&self, id: NodeId) -> LocalTime {
        match &self.environment.plan.schedule {
            None => self.processes[id.index()].clock.wall(self.environment.now),
            Some(schedule) => self.progress.clock(&self.environment.plan, id, schedule.tick).wall,
        }
    }

    /// Returns the timers that are set at a node, each with the time at which it will fire if nothing changes. The time is `None` if a
    /// schedule determines when timers fire.
    pub fn timers(&self, id: NodeId) -> Vec<(&N::Timer, Option<SimTime>)> {
        let timers = &self.processes[id.index()].timers;
        let mut set = timers.set();
        set.sort_unstable_by_key(|(_, due)| *due);
        let is_known = self.environment.plan.schedule.is_none();
        set.into_iter().map(|(slot, due)| (&timers.get(slot).timer, is_known.then(|| due.time()))).collect()
    }

    /// Returns how often a rule has applied.
    pub fn applied(&self, rule: RuleId) -> u32 {
        self.environment.rules[rule].applied
    }

    /// Returns the reason why the run has ended, or `None` if it has not.
    pub fn over(&self) -> Option<StopReason> {
        self.over
    }

    /// Starts to record the delay or loss of each message, so that checkpoints of this world can run again without random draws. Call it
    /// before the first event.
    pub fn keep_record(&mut self) {
        assert_eq!(self.events, 0, "a record must start before the first event");
        self.chance = Chance::Drawn { counts: SendCounts::default(), record: Some(OutcomeLog::default()) };
    }

    /// Returns the record and leaves an empty one.
    pub fn take_record(&mut self) -> OutcomeLog {
        match &mut self.chance {
            Chance::Drawn { record, .. } => record.take().unwrap_or_default(),
            Chance::Recorded { .. } => OutcomeLog::default(),
        }
    }

    /// Returns a copy of this world that can continue the same run when it has the run's record: see [`World::resume`]. It is much smaller
    /// than a clone, which also has a counter for each message sent so far.
    pub fn checkpoint(&self) -> World<N> {
        let chance = Chance::Recorded { outcomes: None, cursor: self.chance.cursor() };
        World {
            environment: self.environment.clone(),
            config: self.config.clone(),
            events: self.events,
            first_now: self.first_now,
            printed: self.printed,
            queue: self.queue.clone(),
            processes: self.processes.clone(),
            held: self.held.clone(),
            overdue: self.overdue.clone(),
            aside: self.aside.clone(),
            clock_reads: self.clock_reads,
            chance,
            progress: self.progress.clone(),
            over: self.over,
            scratch: Vec::new(),
            locating: None,
            replacements: Vec::new(),
            calls: None,
        }
    }

    /// Gives a checkpoint the record of its run, so that it can continue until the end of the record.
    pub fn resume(&mut self, record: &Arc<OutcomeLog>) {
        if let Chance::Recorded { outcomes, .. } = &mut self.chance {
            *outcomes = Some(record.clone());
        }
    }

    /// Runs until the end, and returns the reason why the run ended.
    pub fn run<S: Sink<N>>(&mut self, sink: &mut S) -> StopReason {
        loop {
            if let Some(over) = self.step(sink) {
                return over;
            }
        }
    }

    /// Executes one event and its effects. Returns a reason if the run has ended.
    pub fn step<S: Sink<N>>(&mut self, sink: &mut S) -> Option<StopReason> {
        if self.over.is_some() {
            return self.over;
        }
        let (control, job) = (self.environment.agenda.next(), self.queue.next());
        match earlier(control, job) {
            None if self.environment.plan.schedule.is_some() => {
                let plan = self.environment.plan.clone();
                self.over = plan.schedule.as_ref().and_then(|schedule| self.step_by_schedule(schedule, sink));
            }
            None => self.over = Some(StopReason::Quiet),
            // Stop when only clock maintenance remains, because no node can observe it any more.
            Some(_) if job.is_none() && self.environment.agenda.len() == self.environment.upkeep => {
                self.over = Some(StopReason::Quiet)
            }
            Some(time) if time > self.environment.plan.until => {
                self.environment.now = self.environment.plan.until;
                self.over = Some(StopReason::Until);
            }
            Some(_) if self.events - self.printed >= self.environment.plan.max_events => {
                self.over = Some(StopReason::Events)
            }
            Some(time) => {
                self.assert_is_not_past(time);
                if time > self.environment.now && self.queue.len() < MAX_PENDING {
                    (self.environment.now, self.first_now) = (time, self.events);
                } else if time > self.environment.now || self.events - self.first_now >= MAX_EVENTS_AT_ONCE {
                    self.over = Some(StopReason::Standstill);
                    return self.over;
                }
                let first = self.events;
                if control == Some(time) {
                    let (_, control) = self.environment.agenda.pop().expect("the agenda has a next action");
                    self.perform_control_action(control, sink);
                } else {
                    let (due, job) = self.queue.pop().expect("the queue has a next job");
                    self.perform_job(due, job, sink);
                }
                // The event of one rule can trigger another rule.
                let mut seen = first;
                while seen < self.events && !self.environment.watch.events.is_empty() {
                    let events = seen..self.events;
                    seen = self.events;
                    for rule in self.environment.waiting_for(events) {
                        self.apply_rule(Firing::without_node(rule), sink);
                    }
                }
            }
        }
        self.over
    }

    fn perform_control_action<S: Sink<N>>(&mut self, control: ControlAction, sink: &mut S) {
        match control {
            ControlAction::Boot(node) => self.boot(node, None, sink),
            ControlAction::Apply(firing) => self.apply_rule(firing, sink),
            ControlAction::End(ending) => self.end_fault(*ending, sink),
            ControlAction::Again(rule) => {
                if self.environment.again(rule) {
                    self.apply_rule(Firing::without_node(rule), sink);
                }
            }
            ControlAction::Turn(rule, client, turn) => {
                let is_up = self.node(client).is_some();
                if !self.environment.is_silenced(rule) && self.environment.takes_turn(rule, client, turn, is_up) {
                    self.ask(rule, client, turn, sink);
                }
            }
            ControlAction::Clock(node, tick) => self.tick(node, tick, sink),
            ControlAction::PassPlannedEnd => self.inject_fault(Fault::Mark, None, false, sink),
        }
    }

    fn perform_job<S: Sink<N>>(&mut self, due: Due, job: Job<N>, sink: &mut S) {
        match job {
            Job::Deliver(envelope) => self.arrive(envelope, sink),
            Job::Timer(node, slot) => self.timer_due(node, slot, due, sink),
            Job::SyncDone(node, token) => self.sync_done(node, token, sink),
            Job::Serve(node, boots) => self.serve(node, boots, sink),
            Job::Waited(node, waiting) => self.go_on(node, *waiting, sink),
        }
    }

    /// Gives an event its number and reports it to the sink.
    #[inline]
    pub(super) fn emit<S: Sink<N>>(
        &mut self,
        node: Option<NodeId>,
        cause: Option<EventId>,
        what: What<'_, N>,
        sink: &mut S,
    ) -> EventId {
        let id = EventId(self.events);
        self.events += 1;
        if sink.watches() {
            let local = node.map_or(LocalTime(0), |node| self.local_time(node));
            sink.event(&Event { id, time: self.environment.now, node, local, cause, what });
        }
        id
    }

    /// Calls a handler of a running node.
    #[inline]
    pub(super) fn handle<S: Sink<N>>(
        &mut self,
        node: NodeId,
        cause: EventId,
        sink: &mut S,
        handler: impl FnOnce(&mut N, &mut Ctx<N>),
    ) {
        self.assert_is_awake(node);
        self.in_context(node, |state, ctx| {
            handler(state.as_mut().expect("handlers are only called while the node is up"), ctx)
        });
        self.settle(node, cause, sink);
    }

    /// Calls `body` with a node's state, and with a context that adds effects to `scratch`.
    #[inline]
    pub(super) fn in_context<R>(&mut self, node: NodeId, body: impl FnOnce(&mut Option<N>, &mut Ctx<N>) -> R) -> R {
        let World { processes, scratch, progress, locating, events, environment, clock_reads, calls, .. } = self;
        let Environment { plan, wiring, now, .. } = environment;
        let process = &mut processes[node.index()];
        let mut reading = match &plan.schedule {
            None => process.clock.read(*now),
            Some(schedule) => progress.clock(plan, node, schedule.tick),
        };
        reading.was_wiped = process.disk.was_wiped;
        reading.checks_copies = plan.checked_seed == Some(plan.seed);
        let (key, now, mut asked) = (wiring.choice_keys[node.index()], now.0, 0);
        let mut noted = calls.as_ref().map(|_| Vec::new());
        let mut choose = |bound: u32| {
            asked += 1;
            let chosen = match &progress.answers {
                None => Draw::new(subject(key, &now), asked).random_range(0..bound),
                Some(answers) => answers.get(asked as usize - 1).copied().unwrap_or(0).min(bound - 1),
            };
            progress.chosen.iter_mut().chain(&mut noted).for_each(|list| list.push(chosen));
            chosen
        };
        // The handler's event is the last one so far.
        let locating = locating.as_deref_mut().filter(|(steps, _)| steps.contains(&(*events - 1)));
        let locator = locating.map(|(_, locator)| locator.begin(EventId(*events - 1)));
        let mut ctx = with_locator(in_run(Ctx::new(node, &plan.cluster, reading, scratch, &mut choose)), locator);
        let result = body(&mut process.state, &mut ctx);
        *clock_reads += u32::from(ctx.asked_time());
        if let (Some(calls), Some(chosen)) = (calls, noted) {
            calls.push(crate::HandlerCall { clock: reading, chosen, effects: scratch.clone() });
        }
        result
    }

    /// Reports a node's new state to the sink. Then performs the handler's effects, or holds them until a sync is done.
    #[inline]
    pub(super) fn settle<S: Sink<N>>(&mut self, node: NodeId, cause: EventId, sink: &mut S) {
        if sink.watches() {
            sink.state(cause, node, self.processes[node.index()].state.as_ref());
        }
        let mut own_sync: OwnSync = None;
        self.scratch.reverse();
        loop {
            // Without a sync in progress, the effect is performed now, and so replaces the old timer by itself.
            let process = &mut self.processes[node.index()];
            if !process.disk.storage.syncs.is_empty()
                && let Some(timer) = self.scratch.last().and_then(timer_of)
            {
                process.remove_timer(timer);
            }

            // Check whether the effect has to wait before taking it out of the list, because this order avoids a copy of it.
            let storage = &mut process.disk.storage;
            if let Some(sync) = storage.holder(self.environment.plan.sync_holds, own_sync) {
                let Some(effect) = self.scratch.pop() else { return };
                storage.syncs[sync].held.push_back((effect, cause));
            } else {
                let Some(effect) = self.scratch.pop() else { return };
                self.perform_effect(node, cause, effect, &mut own_sync, sink);
            }
        }
    }

    #[inline(always)]
    pub(super) fn perform_effect<S: Sink<N>>(
        &mut self,
        node: NodeId,
        cause: EventId,
        effect: Effect<N>,
        own_sync: &mut OwnSync,
        sink: &mut S,
    ) {
        match effect {
            Effect::Send { to, msg } => self.send(node, to, msg, cause, sink),
            Effect::SetTimer { timer, after } => self.set_timer(node, timer, after, cause),
            Effect::SetTimerBetween { timer, least, most } => {
                let key = self.environment.wiring.timer_keys[node.index()];
                let mut draw = Draw::new(subject(key, &timer), self.environment.now.0);
                let after = LocalSpan(draw.random_range(least.0.min(most.0)..=most.0.max(least.0)));
                self.set_timer(node, timer, after, cause);
            }
            Effect::CancelTimer(timer) => self.processes[node.index()].timers.cancel(&timer),
            Effect::Write(write) => self.processes[node.index()].disk.storage.cache.push(write),
            Effect::Sync
                if self.environment.plan.schedule.as_ref().is_some_and(|schedule| schedule.syncs_at_once) =>
            {
                let disk = &mut self.processes[node.index()].disk;
                disk.storage.sync_at_once(disk.mode);
            }
            Effect::Sync => *own_sync = Some(self.begin_sync(node, cause)),
            Effect::Observe(fact) => self.observe(node, cause, fact, sink),
        }
    }

    fn observe<S: Sink<N>>(&mut self, node: NodeId, cause: EventId, fact: Fact, sink: &mut S) {
        self.emit(Some(node), Some(cause), What::Fact(&fact), sink);
        match fact {
            Fact::Note(_) if N::prints_notes(&self.config) && self.printed < MAX_PRINTED => {
                self.printed += 1;
                self.first_now += 1;
            }
            Fact::BecameLeader { term } => {
                self.environment.leaders.insert(node, term);
                self.environment.leader_elected();
            }
            Fact::BecameFollower { .. } | Fact::BecameCandidate { .. } => _ = self.environment.leaders.remove(&node),
            _ => {}
        }
        match fact {
            Fact::BecameLeader { term } if self.environment.leader.is_none_or(|(highest, _)| term >= highest) => {
                self.environment.leader = Some((term, node));
            }
            Fact::BecameFollower { .. } if self.environment.leader.is_some_and(|(_, leader)| leader == node) => {
                self.environment.leader = None;
            }
            _ => {}
        }
        if self.environment.watch.facts {
            self.environment.fact_happened(node, &fact);
        }
    }
}

/// Returns the earlier of two times. If only one is given, returns that one.
#[inline]
fn earlier(one: Option<SimTime>, other: Option<SimTime>) -> Option<SimTime> {
    match (one, other) {
        (Some(one), Some(other)) => Some(one.min(other)),
        _ => one.or(other),
    }
}
