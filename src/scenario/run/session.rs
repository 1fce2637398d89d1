//! The interface to a finished run, independent of its protocol: the only type-erased access to a simulated world.

use super::excerpt::{ChangeForm, Excerpt};
use super::located::Located;
use super::work::Work;
use pessimist_check::Claim;
use pessimist_condition::{Condition, Observed};
use pessimist_explain::{CausalStep, Chart, ChartRequest, Replayer, Tape, chart};
use pessimist_kernel::{RuleId, StopReason, Stuck};
use pessimist_node::{
    AnyValue, AppliedRule, Badge, EventId, GuessedLog, HandlerFailure, KeptStep, LocalSpan, LocalTime, Move, NodeId,
    Rule, RuleBox, RuleUse, SimTime,
};
use pessimist_trace::{Change, EventKind, Trace, Tree};
use std::ops::Range;
use std::sync::Arc;

/// A finished run that can be inspected.
pub trait Session: Send {
    fn trace(&self) -> &Trace;

    fn over(&self) -> StopReason;

    /// Returns the event of a schedule that could not happen, if the run ended because of it.
    fn stuck(&self) -> Option<&Stuck> {
        None
    }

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

    /// Returns the total size of the sent messages in bytes, if the digest was computed.
    fn message_bytes(&self) -> Option<u64> {
        None
    }

    /// Returns the questions that were reached, each with its time and the event before which it is asked.
    fn moments(&self) -> &[Moment];

    /// Returns how often a rule of the scenario applied.
    fn applied(&self, rule: RuleId) -> u32;

    /// Returns every node and every message in flight, directly after an event and its effects.
    fn picture(&mut self, at: EventId) -> Picture;

    /// Returns the number of unsynced writes that a node loses in a crash; 0 if that is not known.
    fn lost_writes(&mut self, _crash: EventId, _node: NodeId) -> usize {
        0
    }

    /// Describes the durable content of a node's disk after an event, in the protocol's phrases. It is empty if that is not known.
    fn disk_phrases(&mut self, _at: EventId, _node: NodeId) -> Vec<String> {
        Vec::new()
    }

    /// Returns an outline of a node's state after an event and its effects; long sequences show only their ends.
    /// Returns `None` while the node is down.
    fn state(&mut self, at: EventId, node: NodeId) -> Option<Tree>;

    /// Like [`Session::state`], with all items of long sequences.
    fn whole_state(&mut self, at: EventId, node: NodeId) -> Option<Tree> {
        self.state(at, node)
    }

    /// Describes what each node knows after an event and its effects, in the order of the cluster: see
    /// [`Node::knows`](pessimist_node::Node::knows). A node that is down knows nothing. Returns an empty list if the states of nodes are not
    /// known.
    fn knowledge(&mut self, _at: EventId) -> Vec<Vec<String>> {
        Vec::new()
    }

    /// Returns the operations that a node offers after an event and its effects: see [`Node::moves`](pessimist_node::Node::moves).
    fn moves(&mut self, _at: EventId, _node: NodeId) -> Vec<Move> {
        Vec::new()
    }

    /// Returns the changes in the state of the event's node that the event, or the handler that caused it, made.
    fn changes(&mut self, at: EventId) -> Vec<Change>;

    /// Returns an outline of the message that an event sent, delivered or lost.
    fn message(&mut self, at: EventId) -> Option<Tree>;

    /// Returns the causal story of an event: its steps, the oldest first.
    fn why(&mut self, event: EventId) -> Vec<CausalStep>;

    /// Returns the reason for an event as a message chart.
    fn chart(&mut self, request: ChartRequest) -> Chart {
        chart(self.trace(), request, &mut ())
    }

    /// Lets charts explain an event as the critical step of a missed claim.
    fn mark_critical(&mut self, _event: EventId, _claim: &Claim) {}

    /// Returns the object that repeats parts of the run for explanations, if that is possible.
    fn replayer(&mut self) -> Option<&mut dyn Replayer> {
        None
    }

    /// Returns the tape of the whole run, if the run is short and its handlers can be repeated.
    fn whole_tape(&self) -> Option<Arc<dyn Tape>> {
        None
    }

    /// Replays the run and reports each node's state after each handler and each crash, in order. A session that does
    /// not know the states of nodes reports nothing.
    fn follow(&mut self, _follower: &mut Follower<'_>) {}

    /// Replays the run and judges a condition after each step. Each change has the first event of its step. Returns
    /// `None` if the states of nodes are not known.
    fn observe(&mut self, _condition: &Arc<Condition>) -> Option<Observed> {
        None
    }

    /// Returns the parts of a node that its picture shows, after an event and its effects. Returns `None` while the node is down, or if
    /// its state is not known.
    fn inside(&mut self, _at: EventId, _node: NodeId) -> Option<Inside> {
        None
    }

    /// Returns outlines of messages that are in flight after an event and its effects, each named by its sending.
    fn contents(&mut self, _at: EventId, sends: &[EventId]) -> Vec<Option<Tree>> {
        sends.iter().map(|send| self.message(*send)).collect()
    }

    /// Returns the messages that these events send, and the changes that their steps make if states are known.
    fn excerpt(&mut self, events: Range<u32>, _form: ChangeForm) -> Excerpt {
        sent_messages(self, events)
    }

    /// Repeats the step that has handled an event, or that has made it, to find its places in the protocol's source. This can wait for a
    /// program. Returns `None` if no handler belongs to the event, or if the run cannot be repeated.
    fn locate(&mut self, _at: EventId) -> Option<Located> {
        None
    }

    /// Returns the number of events, from the first, after which the states of nodes are known.
    fn events_with_states(&self) -> u32 {
        0
    }

    /// Returns whether messages of the step of this event still wait for a sync at the end of the run.
    fn waits_for_sync(&self, _step: EventId) -> bool {
        false
    }

    /// Repeats the run, and returns the steps that a program has taken among these events. A protocol in Rust has none.
    fn program_steps(&mut self, _events: Range<u32>) -> Vec<KeptStep> {
        Vec::new()
    }

    /// Returns whether the work of a [fork](Session::fork) was stopped.
    fn is_stopped(&self) -> bool {
        false
    }

    /// Returns the boxes whose rules the protocol's handlers declare.
    fn rule_boxes(&self) -> &[&'static RuleBox] {
        &[]
    }

    /// Repeats the step that has handled an event, or that has made it, and returns the rules that it declares.
    fn rules_at(&mut self, _at: EventId) -> Vec<AppliedRule> {
        Vec::new()
    }

    /// Repeats the handlers of these events, and returns the wanted ones of the rules that they declare, and all that they break. It stops
    /// after the step with which it has `most`.
    fn rules_in(
        &self,
        _events: Range<u32>,
        _is_wanted: &dyn Fn(Rule, RuleUse) -> bool,
        _most: usize,
    ) -> Vec<AppliedRule> {
        Vec::new()
    }

    /// Returns a second session of this run for another thread. Its [`Session::why`] and [`Session::observe`] report to `work`.
    fn fork(&self, _work: &Arc<Work>) -> Option<Box<dyn Session>> {
        None
    }

    /// Estimates the memory in bytes of the trace, the record of random draws and the tables of the checkpoints.
    fn bytes(&self) -> usize;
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
