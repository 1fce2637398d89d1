//! The interface to a finished run, independent of its protocol. It can be simulated, or come from a trace or a log.

use super::excerpt::{ChangeForm, Excerpt};
use super::runner::Failure;
use super::simulation::Simulation;
use super::work::Work;
use pessimist_explain::{CausalStep, Chart, ChartRequest, Replayer, chart};
use pessimist_kernel::StopReason;
use pessimist_node::{
    AnyValue, Badge, EventId, GuessedLog, HandlerFailure, LocalSpan, LocalTime, NodeId, RuleBox, SimTime,
};
use pessimist_trace::{Change, EventKind, Trace, Tree};
use std::ops::Range;
use std::sync::Arc;

/// A finished run that can be inspected.
pub trait Session: Send {
    fn trace(&self) -> &Trace;

    fn over(&self) -> StopReason;

    /// Returns the panic of the protocol's code, if the run ended because of it.
    fn panic(&self) -> Option<&Panic> {
        None
    }

    fn end(&self) -> SimTime;

    /// Returns whether the true time of events is known. For a log of another system only their order is known.
    fn knows_time(&self) -> bool {
        true
    }

    /// Returns whether the times are those that a real service has logged, by its own clocks.
    fn has_logged_times(&self) -> bool {
        false
    }

    /// Returns the digest of the run's events, if it was computed.
    fn digest(&self) -> Option<&str>;

    /// Returns the questions that were reached, each with its time and the event before which it is asked.
    fn moments(&self) -> &[Moment];

    /// Returns every node and every message in flight, directly after an event and its effects.
    fn picture(&mut self, at: EventId) -> Picture;

    /// Returns an outline of a node's state after an event and its effects; long sequences show only their ends.
    /// Returns `None` while the node is down.
    fn state(&mut self, at: EventId, node: NodeId) -> Option<Tree>;

    /// Returns the changes in the state of the event's node that the event, or the handler that caused it, made.
    fn changes(&mut self, at: EventId) -> Vec<Change>;

    /// Returns an outline of the message that an event sent, delivered or lost.
    fn message(&mut self, at: EventId) -> Option<Tree>;

    /// Returns the causal story of an event: its steps, the oldest first.
    fn why(&mut self, event: EventId) -> Vec<CausalStep> {
        self.chart(ChartRequest::new(event)).main_steps()
    }

    /// Returns the reason for an event as a message chart.
    fn chart(&mut self, request: ChartRequest) -> Chart {
        chart(self.trace(), request, &mut ())
    }

    /// Returns the object that repeats parts of the run for explanations, if that is possible.
    fn replayer(&mut self) -> Option<&mut dyn Replayer> {
        None
    }

    /// Replays the run and reports each node's state after each handler and each crash, in order. A session that does
    /// not know the states of nodes reports nothing.
    fn follow(&mut self, _follower: &mut Follower<'_>) {}

    /// Returns outlines of messages that are in flight after an event and its effects, each named by its sending.
    fn contents(&mut self, _at: EventId, sends: &[EventId]) -> Vec<Option<Tree>> {
        sends.iter().map(|send| self.message(*send)).collect()
    }

    /// Returns the messages that these events send, and the changes that their steps make if states are known.
    fn excerpt(&mut self, events: Range<u32>, _form: ChangeForm) -> Excerpt {
        sent_messages(self, events)
    }

    /// Returns the simulation that has these events up to and including `at`, and so knows the states there. A log has none. A trace has
    /// one as far as this release repeats it.
    fn simulation(&mut self, _at: EventId) -> Option<&mut dyn Simulation> {
        None
    }

    /// Returns the simulation, if it has exactly the events of this run.
    fn whole_simulation(&self) -> Option<&dyn Simulation> {
        None
    }

    /// Returns the number of events, from the first, that have a simulation.
    fn events_with_states(&self) -> u32 {
        0
    }

    /// Returns a second session of this run for another thread. Its long work, such as [`Session::why`], reports to `work`.
    fn fork(&self, _work: &Arc<Work>) -> Option<Box<dyn Session>>;

    /// Estimates the memory in bytes of the trace, the record of random draws and the tables of the checkpoints.
    fn bytes(&self) -> usize;
}

impl dyn Session + '_ {
    /// Returns the boxes whose rules the protocol's handlers declare; none without a whole simulation.
    pub fn rule_boxes(&self) -> &[&'static RuleBox] {
        self.whole_simulation().map_or(&[], |simulation| simulation.rule_boxes())
    }
}

/// Returns an excerpt without changes.
pub(super) fn sent_messages(session: &mut (impl Session + ?Sized), events: Range<u32>) -> Excerpt {
    let mut excerpt = Excerpt::default();
    for id in events.map(EventId) {
        if session.trace().record(id).kind() == EventKind::Send {
            excerpt.messages.extend(session.message(id).map(|message| (id, message)));
        }
    }
    excerpt
}

/// Receives each change: the event, the node, and the node's new status; `None` while the node is down.
pub type Follower<'a> = dyn FnMut(EventId, NodeId, Option<&dyn Status>) + 'a;

/// The status of a running node in a picture of the cluster.
pub trait Status {
    /// Returns its role and term.
    fn badge(&self) -> Badge;

    /// Returns its knowledge in a few phrases, the most informative one first: see [`Node::knows`](pessimist_node::Node::knows).
    fn knows(&self) -> Vec<String>;

    /// Returns a copy of its state, if that is known.
    fn state(&self) -> Option<Box<dyn AnyValue>>;
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Panic {
    /// The event that was being handled: the last one of the run.
    pub event: EventId,
    pub failure: HandlerFailure,
    /// The position in the source, such as `src/lib.rs:31`, if it is known.
    pub place: Option<String>,
}

impl Panic {
    /// Returns it for a caller to whom such a run is of no use.
    pub(super) fn as_failure(&self) -> Failure {
        Failure::Panicked(self.failure.clone())
    }
}

/// A question that was reached in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The question's index in the scenario.
    pub question: usize,
    pub time: SimTime,
    pub before: EventId,
}

/// The state of a cluster at one moment.
#[derive(Clone, Debug)]
pub struct Picture {
    pub time: SimTime,
    pub nodes: Vec<NodePicture>,
    /// All messages in flight, in the order of sending.
    pub messages: Vec<Flight>,
}

/// The state of a node at one moment.
#[derive(Clone, Debug)]
pub struct NodePicture {
    /// Its role and term; `None` while it is down.
    pub badge: Option<Badge>,
    pub paused: bool,
    /// The time on its wall clock; `None` if it is unknown.
    pub local: Option<LocalTime>,
    /// The number of writes that its disk has not made durable.
    pub unsynced: usize,
    /// Its running timers, each with a description or name and the time at which it will fire if nothing changes;
    /// `None` if a schedule determines that time.
    pub timers: Vec<(String, Option<SimTime>)>,
}

#[derive(Clone, Debug)]
pub struct Flight {
    pub from: NodeId,
    pub to: NodeId,
    pub send: EventId,
    /// The time of its arrival; `None` if it is held back.
    pub due: Option<SimTime>,
}

/// The parts of a running node that only its state and its process have, and not the trace.
#[derive(Clone, Debug)]
pub struct Inside {
    pub badge: Badge,
    /// The protocol's own phrases: see [`Node::knows`](pessimist_node::Node::knows).
    pub phrases: Vec<String>,
    /// The running timers, by their kinds. Empty at a client, which can have thousands.
    pub timers: Vec<Countdown>,
    /// The node's lease, and its length by the node's clock.
    pub lease: Option<(Countdown, LocalSpan)>,
    pub log: Option<GuessedLog>,
}

/// A period of true time that runs out, unless something changes it.
#[derive(Clone, Debug)]
pub struct Countdown {
    pub name: String,
    pub from: SimTime,
    pub until: SimTime,
}
