//! The machine of a node: the process, its timers, its disk and its clocks. A process boots, receives operations, and
//! catches up after a pause.

use crate::clocks::clock::Clock;
use crate::disk::ProcessDisk;
use crate::network::delivery::Envelope;
use crate::plan::{ClockPlan, DiskPlan, RuleId};
use crate::timers::Timers;
use crate::world::World;
use pessimist_node::{EventId, Node, NodeId, Operation, SimSpan, Sink, What};
use std::collections::VecDeque;

/// An event that waits while its process is paused.
#[derive(Clone, Debug)]
pub enum Waiting<N: Node> {
    Message(Envelope<N::Msg>),
    Timer(usize),
    SyncDone(u32),
    Operation(Operation, Option<usize>),
}

#[derive(Clone, Debug)]
pub struct Process<N: Node> {
    /// The state; `None` while it is down.
    pub state: Option<N>,
    pub boots: u32,
    pub clock: Clock,
    pub timers: Timers<N::Timer>,
    pub disk: ProcessDisk<N>,
    pub paused: bool,
    /// The events that wait while the process is paused.
    pub waiting: VecDeque<Waiting<N>>,
    /// The service time of each message. Zero is normal.
    pub service: SimSpan,
    /// The messages that wait for their service time, if the process is slow.
    pub inbox: VecDeque<Envelope<N::Msg>>,
}

/// The state of a process, as far as it matters for faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Standing {
    pub is_down: bool,
    pub is_paused: bool,
}

impl<N: Node> Process<N> {
    pub fn new(clock: ClockPlan, disk: &DiskPlan, blank: N::Disk, service: SimSpan) -> Self {
        Process {
            state: None,
            boots: 0,
            clock: Clock::new(clock),
            timers: Timers::default(),
            disk: ProcessDisk::new(disk, blank),
            paused: false,
            waiting: VecDeque::new(),
            service,
            inbox: VecDeque::new(),
        }
    }

    pub fn standing(&self) -> Standing {
        Standing { is_down: self.state.is_none(), is_paused: self.paused }
    }
}

impl<N: Node> World<N> {
    /// Starts a process from its disk. `cause` is the fault event that restarts it, if there is one.
    pub(crate) fn boot<S: Sink<N>>(&mut self, node: NodeId, cause: Option<EventId>, sink: &mut S) {
        let process = &mut self.processes[node.index()];
        if process.state.is_some() {
            return;
        }
        let incarnation = process.boots;
        process.boots += 1;
        let disk = std::mem::take(&mut process.disk.storage.platter);
        let id = self.emit(Some(node), cause, What::Boot { incarnation, disk: &disk }, sink);
        let config = self.config.clone();
        let state = self.in_context(node, |_, ctx| N::boot(ctx, &config, &disk));
        let process = &mut self.processes[node.index()];
        process.disk.storage.platter = disk;
        process.state = Some(state);
        self.settle(node, id, sink);
        if incarnation > 0 || cause.is_some() {
            self.environment.back_in_loops(node);
        }
    }

    /// Handles an event that waited while its process was paused.
    pub(crate) fn go_on<S: Sink<N>>(&mut self, node: NodeId, waiting: Waiting<N>, sink: &mut S) {
        let process = &mut self.processes[node.index()];
        if process.paused {
            process.waiting.push_back(waiting);
            return;
        }
        match waiting {
            Waiting::Message(envelope) => self.arrive_at_process(envelope, sink),
            Waiting::SyncDone(token) => self.sync_done(node, token, sink),
            Waiting::Operation(operation, rule) => self.operate(node, operation, rule, sink),
            Waiting::Timer(slot) => {
                if process.timers.get_mut(slot).due.is_some_and(|due| due.time() <= self.environment.now) {
                    self.fire_timer(node, slot, sink);
                }
            }
        }
    }

    pub(crate) fn operate<S: Sink<N>>(
        &mut self,
        node: NodeId,
        mut operation: Operation,
        rule: Option<RuleId>,
        sink: &mut S,
    ) {
        let process = &mut self.processes[node.index()];
        if process.state.is_none() {
            return;
        }
        if process.paused {
            process.waiting.push_back(Waiting::Operation(operation, rule));
            return;
        }
        if let Some((_, replacement)) = self.replacements.iter().find(|(id, _)| *id == operation.id) {
            let Some(op) = replacement else { return };
            operation.op = op.clone();
        }
        let plan = self.environment.plan.clone();
        let label = rule.and_then(|rule| plan.rules[rule].name());
        let id = self.emit(Some(node), None, What::Operation { operation: &operation, label }, sink);
        if let Some(rule) = rule {
            self.environment.invoked(rule);
        }
        self.handle(node, id, sink, |state, ctx| state.on_request(ctx, operation));
    }
}
