//! The machine of a node in a search: its state, and the outcomes of events.
//!
//! The rules are the same as in [`World`](crate::World), but without time. A test takes random walks through both and compares the
//! results.

use super::flaw::MOST_CHOICES;
use crate::Plan;
use crate::disk::Storage;
use crate::timers::timer_of;
use pessimist_node::{
    ClockReading, Ctx, DiskMode, Effect, Fact, LocalSpan, Node, NodeId, Observation, Operation, Watcher, fingerprint,
    in_run,
};
use std::ops::RangeInclusive;

/// A node's process, timers and disk.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Machine<N: Node> {
    /// The state; `None` while it is down.
    pub state: Option<N>,
    pub disk: Storage<N::Disk, (), Effect<N>>,
    /// The timers that are set, ordered by their values.
    pub timers: Vec<N::Timer>,
    /// Number of ticks of the clock so far.
    pub ticks: u32,
    /// Number of those ticks that came before its boot; 0 while it is down.
    pub ticks_at_boot: u32,
}

#[derive(Clone, Debug)]
pub enum Happening<'a, N: Node> {
    Restart,
    Deliver(NodeId, &'a N::Msg),
    Expire(&'a N::Timer),
    /// The sync at this position, from 0, ends.
    Synced(usize),
    Operation(&'a Operation),
    /// The node crashes, and this number of writes in its cache survives.
    Crash(usize),
    Tick,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome<N: Node> {
    pub machine: Machine<N>,
    pub sends: Vec<(NodeId, N::Msg)>,
    pub seen: Vec<Observation>,
    /// The results of the handler's calls of `choose`.
    pub answers: Vec<u32>,
    /// Whether the handler has read a clock.
    pub asked_time: bool,
}

/// The settings on which the outcomes of events depend.
#[derive(Clone, Copy)]
pub struct Rules<'a, N: Node> {
    pub plan: &'a Plan,
    pub config: &'a N::Config,
    pub node: NodeId,
    /// The time by which a clock advances at each tick.
    pub tick: LocalSpan,
    /// Whether a sync is done as soon as it is requested.
    pub syncs_at_once: bool,
    /// The watcher that decides which notes matter; `None` if all do.
    pub notes: Option<&'a dyn CountsNotes>,
}

/// A watcher, whatever its type.
pub trait CountsNotes {
    fn counts(&self, note: &str) -> bool;
}

impl<W: Watcher> CountsNotes for W {
    fn counts(&self, note: &str) -> bool {
        self.counts_note(note)
    }
}

impl<N: Node> Rules<'_, N> {
    /// Returns whether an effect is only printed output. A search omits it, because it would make a new state while it waits for a sync,
    /// and would turn an event without any other effect into a step.
    pub fn ignores(&self, effect: &Effect<N>) -> bool {
        matches!((effect, self.notes), (Effect::Observe(Fact::Note(note)), Some(watcher)) if !watcher.counts(note))
    }

    fn disk_mode(&self) -> DiskMode {
        self.plan.disks.get(&self.node).unwrap_or(&self.plan.disk).mode
    }

    fn clock(&self, machine: &Machine<N>) -> ClockReading {
        let reading = self.plan.standing_clock(self.node, machine.ticks, machine.ticks_at_boot, self.tick);
        ClockReading { checks_copies: true, ..reading }
    }
}

impl<N: Node> Machine<N> {
    /// Returns the machine of a node that has never run.
    pub fn blank(platter: N::Disk) -> Self {
        let disk = Storage { platter, cache: Vec::new(), syncs: Vec::new() };
        Machine { state: None, disk, timers: Vec::new(), ticks: 0, ticks_at_boot: 0 }
    }

    /// Returns a fingerprint of all fields, given one of all fields but `ticks_at_boot`.
    ///
    /// Fingerprints decide which of several shortest runs a search shows. Those of a search without ticks do not depend on this field.
    pub(super) fn with_boot(&self, print: u128) -> u128 {
        if self.ticks_at_boot == 0 { print } else { fingerprint(&(print, self.ticks_at_boot)) }
    }

    /// Returns the number of syncs in progress that can end.
    pub fn syncs(&self, rules: &Rules<'_, N>) -> usize {
        if rules.disk_mode() == DiskMode::Full { 0 } else { self.disk.syncs.len() }
    }

    /// Returns the possible numbers of unsynced writes that survive a crash.
    pub fn may_survive(&self, rules: &Rules<'_, N>) -> RangeInclusive<u64> {
        self.disk.may_survive(rules.disk_mode())
    }

    /// Returns all possible outcomes of an event: one for each combination of results of the handler's calls of `choose`.
    /// Returns `None` if there are more than [`MOST_CHOICES`].
    pub fn outcomes(&self, rules: &Rules<'_, N>, happening: &Happening<'_, N>) -> Option<Vec<Outcome<N>>> {
        let mut outcomes = Vec::new();
        let mut answers: Vec<u32> = Vec::new();
        loop {
            let mut bounds = Vec::new();
            let mut choose = |bound: u32| {
                bounds.push(bound);
                answers.get(bounds.len() - 1).copied().unwrap_or(0)
            };
            let mut outcome = self.outcome(rules, happening, &mut choose);
            answers.resize(bounds.len(), 0);
            outcome.answers = answers.clone();
            outcomes.push(outcome);
            if outcomes.len() > MOST_CHOICES || bounds.iter().any(|bound| *bound as usize > MOST_CHOICES) {
                return None;
            }

            // Go to the next combination, like a counter whose last digit changes first.
            loop {
                let Some(last) = answers.pop() else { return Some(outcomes) };
                if last + 1 < bounds[answers.len()] {
                    answers.push(last + 1);
                    break;
                }
            }
        }
    }

    fn outcome(
        &self,
        rules: &Rules<'_, N>,
        happening: &Happening<'_, N>,
        choose: &mut dyn FnMut(u32) -> u32,
    ) -> Outcome<N> {
        let machine = self.clone();
        let mut outcome =
            Outcome { machine, sends: Vec::new(), seen: Vec::new(), answers: Vec::new(), asked_time: false };
        match happening {
            Happening::Crash(survive) => outcome.crash(*survive),
            Happening::Tick => outcome.machine.ticks += 1,
            Happening::Synced(index) => outcome.synced(rules, *index),
            Happening::Restart => {
                outcome.seen.push(Observation::Boot);
                outcome.machine.ticks_at_boot = self.ticks;
                outcome.handle(rules, choose, &|machine, ctx| {
                    machine.state = Some(N::boot(ctx, rules.config, &machine.disk.platter));
                });
            }
            Happening::Deliver(from, msg) => {
                outcome
                    .handle(rules, choose, &|machine, ctx| machine.running().on_message(ctx, *from, (*msg).clone()));
            }
            Happening::Expire(timer) => {
                outcome.machine.cancel(timer);
                outcome.handle(rules, choose, &|machine, ctx| machine.running().on_timer(ctx, (*timer).clone()));
            }
            Happening::Operation(operation) => {
                outcome.seen.push(Observation::Operation((*operation).clone()));
                outcome
                    .handle(rules, choose, &|machine, ctx| machine.running().on_request(ctx, (*operation).clone()));
            }
        }
        outcome
    }

    fn cancel(&mut self, timer: &N::Timer) {
        if let Ok(index) = self.timers.binary_search(timer) {
            self.timers.remove(index);
        }
    }

    /// Removes a timer, whether it is running or still waits for a sync.
    fn remove_timer(&mut self, timer: &N::Timer) {
        self.cancel(timer);
        self.disk.drop_held(|held| timer_of(held) == Some(timer));
    }

    fn running(&mut self) -> &mut N {
        self.state.as_mut().expect("this event only happens while the node is up")
    }
}

impl<N: Node> Outcome<N> {
    fn crash(&mut self, survive: usize) {
        let machine = &mut self.machine;
        machine.disk.crash(survive);
        machine.state = None;
        machine.timers.clear();
        machine.ticks_at_boot = 0;
        self.seen.push(Observation::Crash);
    }

    /// Runs a handler, and then performs its effects or holds them until a sync is done.
    fn handle(
        &mut self,
        rules: &Rules<'_, N>,
        choose: &mut dyn FnMut(u32) -> u32,
        handler: &dyn Fn(&mut Machine<N>, &mut Ctx<N>),
    ) {
        let mut effects = Vec::new();
        let clock = rules.clock(&self.machine);
        let mut ctx = in_run(Ctx::new(rules.node, &rules.plan.cluster, clock, &mut effects, choose));
        handler(&mut self.machine, &mut ctx);
        self.asked_time |= ctx.asked_time();
        let mut own_sync = None;
        for effect in effects {
            if rules.ignores(&effect) {
                continue;
            }
            if let Some(timer) = timer_of(&effect) {
                self.machine.remove_timer(timer);
            }
            match self.machine.disk.holder(rules.plan.sync_holds, own_sync) {
                Some(index) => self.machine.disk.syncs[index].held.push_back(effect),
                None => own_sync = self.perform(rules, effect).or(own_sync),
            }
        }
    }

    /// Performs an effect. If it starts a sync, returns the position of the sync.
    fn perform(&mut self, rules: &Rules<'_, N>, effect: Effect<N>) -> Option<usize> {
        let machine = &mut self.machine;
        match effect {
            Effect::Send { to, msg } => self.sends.push((to, msg)),
            Effect::SetTimer { timer, .. } | Effect::SetTimerBetween { timer, .. } => {
                if let Err(index) = machine.timers.binary_search(&timer) {
                    machine.timers.insert(index, timer);
                }
            }
            Effect::CancelTimer(timer) => machine.cancel(&timer),
            Effect::Write(write) => machine.disk.cache.push(write),
            Effect::Sync if rules.syncs_at_once => machine.disk.sync_at_once(rules.disk_mode()),
            Effect::Sync => return Some(machine.disk.begin_sync(())),
            Effect::Observe(fact) => self.seen.push(Observation::Fact(fact)),
        }
        None
    }

    fn synced(&mut self, rules: &Rules<'_, N>, index: usize) {
        let mut held = self.machine.disk.end_sync(index, rules.disk_mode()).held;
        while let Some(effect) = held.pop_front() {
            if let Some(next) = self.perform(rules, effect) {
                self.machine.disk.syncs[next].held = held;
                return;
            }
        }
    }
}
