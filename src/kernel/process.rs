//! The machine of a node: the process, its timers, its disk and its clocks.

use super::clocks::clock::Clock;
use super::disk::ProcessDisk;
use super::plan::{ClockPlan, DiskPlan};
use super::timers::Timers;
use pessimist_node::{EventId, Node, NodeId, Operation, SimSpan};
use std::collections::VecDeque;

/// A message that is on its way or waits at its receiver.
#[derive(Clone, Debug)]
pub struct Envelope<M> {
    pub from: NodeId,
    pub to: NodeId,
    pub msg: M,
    /// The event that sent it.
    pub send: EventId,
    /// Whether the link will lose it.
    pub lost: bool,
}

/// An event that waits while its process is paused.
#[derive(Clone, Debug)]
pub enum Waiting<N: Node> {
    Message(Envelope<N::Msg>),
    Timer(usize),
    SyncDone(u32),
    Operation(Operation, Option<usize>),
}

/// The machine of a node.
#[derive(Clone, Debug)]
pub struct Process<N: Node> {
    /// The state; `None` while it is down.
    pub state: Option<N>,
    /// Number of boots so far.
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
