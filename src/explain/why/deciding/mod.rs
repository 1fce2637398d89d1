//! The events that decide an outcome, although no step may need them.
//!
//! A replay finds what a node has acted on, but not what it has
//! lacked. A property therefore names its [`Decider`]s, and the submodules find their events. Some of them explain other
//! events too, such as a second payment or a long wait for a lock.
//!
//! These events are not among the culprits that a checker reports, because culprits also say whether two runs have the same violation, and
//! because checkers see no messages.

mod broadcasts;
mod calls;
mod clocks;
mod delays;
mod leaders;
mod locks;
mod repetition;
mod stores;
mod witness;

use super::attempts::origin;
use super::{CausalStep, Causes, Explainer};
use crate::events::is_sent_to;
use pessimist_node::{EventId, Fact, Fault, NodeId, SharedSort};
use pessimist_trace::{Decider, EventKind, OperationRecord, called};

/// A checker's account of a violation.
#[derive(Clone, Debug)]
pub struct Blame {
    /// The event at which the checker found it.
    pub at: EventId,
    /// The events that together break the promise, in order.
    pub culprits: Vec<EventId>,
    pub deciders: &'static [Decider],
    /// Whether the culprits are the beginnings and ends of calls, which a picture shows.
    pub has_picture: bool,
}

/// Adds steps to an explanation that is in the order of the run. A step that is there already keeps its note, if it has one.
pub(super) fn merge(steps: &mut Vec<CausalStep>, more: impl IntoIterator<Item = CausalStep>) {
    for step in more {
        match steps.binary_search_by_key(&step.event, |it| it.event) {
            Ok(index) => steps[index].note = steps[index].note.take().or(step.note),
            Err(index) => steps.insert(index, step),
        }
    }
}

impl Explainer<'_> {
    /// Returns the steps that decide a violation. They contain no fault that the violation is known not to need.
    pub(super) fn deciding_steps(&self, blame: &Blame, causes: &Causes) -> Vec<CausalStep> {
        let mut steps = Vec::new();
        for decider in blame.deciders {
            merge(&mut steps, self.find(*decider, blame, causes));
        }
        merge(&mut steps, self.delays(blame));
        steps.retain(|step| !self.is_fault(step.event) || causes.may_need(step.event));
        steps
    }

    fn find(&self, decider: Decider, blame: &Blame, causes: &Causes) -> Vec<CausalStep> {
        let steps = match decider {
            Decider::Dependency => self.dependency(blame.at),
            Decider::Undelivered => self.undelivered(blame.at),
            Decider::Orders => self.orders(blame),
            Decider::Repetition => self.repeated_work(blame, causes),
            Decider::DeadEnd => self.dead_end(blame.at),
            Decider::Votes => Some(self.doubtful_votes(blame)),
            Decider::Overlap => self.overlap(blame),
            Decider::Entries => Some(self.entries(blame)),
            Decider::UnheardLeader => self.unheard_leader(blame, causes),
            Decider::Witness => self.witness_of(blame, causes),
            Decider::Expiry => self.expiry(blame),
            Decider::Tokens => Some(self.tokens(blame)),
            Decider::Promise => Some(self.promises(blame)),
            Decider::Answer => self.wrong_answer(blame, causes),
            Decider::Calls => Some(self.calls(blame)),
            Decider::Loss => Some(self.lost_writes(blame, causes)),
            Decider::LastValues => self.last_values(blame, causes),
            Decider::OldCopy => self.old_copy(blame.at),
            Decider::Seen => self.seen_by_writer(blame.at),
            Decider::Removal => self.removal_of_author(blame),
            Decider::ClockChange => Some(self.clock_changes(blame)),
            Decider::RealTimeOrder => self.real_time_order(blame),
            Decider::Crossing => Some(self.crossings(blame)),
        };
        steps.unwrap_or_default()
    }

    /// Returns the steps that decide an event whether or not it breaks a promise.
    pub(super) fn reasons(&self, event: EventId) -> Vec<CausalStep> {
        let found = [self.dependency(event), self.repeated_behind(event), self.lock_holder(event)];
        found.into_iter().flatten().flatten().collect()
    }

    /// Returns the delivery or the timer in whose handler a fact was declared.
    fn trigger(&self, event: EventId) -> Option<CausalStep> {
        self.trace.fact(event)?;
        let handler = origin(self.trace, event);
        matches!(self.kind(handler), EventKind::Deliver | EventKind::TimerFired).then(|| self.step(handler))
    }

    fn noted(&self, event: EventId, note: impl Into<String>) -> CausalStep {
        CausalStep { note: Some(note.into()), ..self.step(event) }
    }

    fn kind(&self, event: EventId) -> EventKind {
        self.trace.record(event).kind()
    }

    fn name(&self, node: NodeId) -> &str {
        called(self.trace.cluster(), node)
    }

    /// Returns whether a fault begins in this event.
    pub(super) fn is_fault(&self, event: EventId) -> bool {
        self.trace.fault(event).is_some_and(|record| !record.fault.mends())
    }

    fn last_event(&self) -> EventId {
        EventId(self.trace.len() as u32 - 1)
    }

    /// Iterates over the direct cause of an event, the cause of that one, and so on.
    pub fn ancestors(&self, event: EventId) -> impl Iterator<Item = EventId> {
        let cause = |id: &EventId| self.trace.record(*id).cause().filter(|cause| cause < id);
        std::iter::successors(cause(&event), cause)
    }

    /// Iterates over the earlier events of the same node, the latest first.
    fn earlier(&self, event: EventId) -> impl Iterator<Item = EventId> {
        std::iter::successors(self.trace.previous(event), |id| self.trace.previous(*id))
    }

    /// Iterates over the later events of the same node.
    fn later(&self, event: EventId) -> impl Iterator<Item = EventId> {
        std::iter::successors(self.trace.next(event), |id| self.trace.next(*id))
    }

    /// Iterates over the facts of a node.
    fn facts_of(&self, node: NodeId) -> impl DoubleEndedIterator<Item = (EventId, &Fact)> {
        self.trace.events_of(node).filter_map(|id| Some((id, self.trace.fact(id)?)))
    }

    /// Returns the operation that begins in an event, or that its fact is about.
    fn operation_at(&self, event: EventId) -> Option<&OperationRecord> {
        let of_fact = || self.trace.operation_by_id(self.trace.fact(event)?.operation()?);
        self.trace.operation(event).or_else(of_fact)
    }

    /// Returns the blamed operations, each of them once.
    fn blamed_operations(&self, blame: &Blame) -> Vec<&OperationRecord> {
        let mut records: Vec<_> = blame.culprits.iter().filter_map(|culprit| self.operation_at(*culprit)).collect();
        records.shared_sort_by_key(|record| record.event);
        records.dedup_by_key(|record| record.event);
        records
    }

    /// Returns the last earlier culprit that is a fact of the same kind as the violation's own event.
    fn rival_of(&self, blame: &Blame) -> Option<EventId> {
        let kind = self.trace.fact(blame.at)?.kind();
        let is_alike = |id: &EventId| self.trace.fact(*id).is_some_and(|fact| fact.kind() == kind);
        blame.culprits.iter().copied().rfind(|id| *id < blame.at && is_alike(id))
    }

    /// Returns the first crash of a node between two events, and the boot after it.
    fn restart_between(&self, node: NodeId, from: EventId, to: EventId) -> Option<[EventId; 2]> {
        let mut faults = self.trace.faults().iter().filter(|record| (from..to).contains(&record.event));
        let crash = faults.find(|record| record.fault == Fault::Crash(node))?.event;
        let boot = self.trace.events_of(node).find(|id| *id > crash && self.kind(*id) == EventKind::Boot)?;
        (boot <= to).then_some([crash, boot])
    }

    /// Returns the first message from the node of `news` to another node after that event, if it has not arrived by `deadline`.
    /// Returns `None` if `causes` already has a lost message to that node, because that loss is known to matter.
    fn unreached(&self, news: EventId, to: NodeId, deadline: EventId, causes: &Causes) -> Option<CausalStep> {
        let trace = self.trace;
        let is_lost_on_the_way = |id: &EventId| {
            trace.loss(*id).and(trace.record(*id).cause()).is_some_and(|send| trace.peer(send) == Some(to))
        };
        if trace.node(news)? == to || causes.messages.iter().any(is_lost_on_the_way) {
            return None;
        }
        let mut sends = self.later(origin(trace, news)).take_while(|id| *id < deadline);
        self.disturbance(sends.find(|id| is_sent_to(trace, *id, to))?, deadline)
    }
}
