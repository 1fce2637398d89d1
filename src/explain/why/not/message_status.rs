//! The fate of a message up to the event in question.

use super::Asker;
use crate::why::Explainer;
use pessimist_node::{EventId, LossReason, NodeId};
use pessimist_trace::EventKind;
use pessimist_trace::fact_words;

pub(super) enum MessageStatus {
    Arrived(EventId),
    Lost(EventId),
    /// It is in transit. If the run continues until it arrives or is lost, this is the event.
    Flies(Option<EventId>),
}

impl Asker<'_> {
    pub(super) fn status_of(&self, send: EventId) -> MessageStatus {
        match self.trace.end_of(send) {
            Some(end) if end > self.at => MessageStatus::Flies(Some(end)),
            Some(end) if self.trace.record(end).kind() == EventKind::Lost => MessageStatus::Lost(end),
            Some(end) => MessageStatus::Arrived(end),
            None => MessageStatus::Flies(None),
        }
    }

    /// Returns the last message from one node to another so far, at or after an event.
    pub(super) fn last_sent(&self, from: NodeId, to: NodeId, since: EventId) -> Option<EventId> {
        let is_one =
            |id: &EventId| self.trace.record(*id).kind() == EventKind::Send && self.trace.peer(*id) == Some(to);
        self.back_from_now(from).take_while(|id| *id >= since).find(is_one)
    }

    /// Returns the first message from one node to another so far, after an event.
    pub(super) fn first_sent(&self, from: NodeId, to: NodeId, since: EventId) -> Option<EventId> {
        let is_one =
            |id: &EventId| self.trace.record(*id).kind() == EventKind::Send && self.trace.peer(*id) == Some(to);
        let later = self.trace.events_of(from).skip_while(|id| *id < since);
        later.take_while(|id| *id <= self.at).find(is_one)
    }

    /// Describes a message and its fate: `AppendEntries left n4 at 0.991; LOST: cut n4 | n2, e720`.
    pub(super) fn fate_words(&self, send: EventId) -> String {
        let (trace, name) = (self.trace, self.trace.name(send));
        let from = trace.node(send).map_or("?", |from| self.name(from));
        let left = format!("{name} left {from} at {}", trace.clock(send));
        format!("{left}; {}", self.end_words(send))
    }

    /// Describes a message's fate: `arrived in e744`, `LOST: cut n4 | n2, e720`, `still in transit, arrives at 1.234 (e751)`.
    pub(super) fn end_words(&self, send: EventId) -> String {
        let trace = self.trace;
        match self.status_of(send) {
            MessageStatus::Arrived(end) => format!("arrived in {end}"),
            MessageStatus::Lost(end) => format!("LOST: {}", self.loss_words(end)),
            MessageStatus::Flies(Some(end)) if trace.record(end).kind() == EventKind::Deliver => {
                let held_up = self.held_up_words(send);
                format!("still in transit{held_up}, arrives at {} ({end})", trace.clock(end))
            }
            MessageStatus::Flies(Some(end)) => {
                format!("still in transit{}, lost later in {end}", self.held_up_words(send))
            }
            MessageStatus::Flies(None) => format!("still in transit{}", self.held_up_words(send)),
        }
    }

    /// Returns the fault that delays a message: ` (s PAUSES, e147)`.
    fn held_up_words(&self, send: EventId) -> String {
        let fault = Explainer::new(&self.run).fault_behind_delay(send, self.at);
        fault.map_or_else(String::new, |fault| format!(" ({})", self.fault_named(fault)))
    }

    /// Describes a fault with its event: `n3's disk is FULL, e485`.
    fn fault_named(&self, fault: EventId) -> String {
        format!("{}, {fault}", fact_words(self.trace, fault).trim_end_matches(". Nobody is told."))
    }

    /// Describes the fault that delays a running node, such as a slow or full disk.
    pub(super) fn slowness_words(&self, node: NodeId) -> Option<String> {
        Explainer::new(&self.run).slowed(node, self.at).map(|fault| self.fault_named(fault))
    }

    fn loss_words(&self, lost: EventId) -> String {
        let trace = self.trace;
        let explainer = Explainer::new(&self.run);
        let fault = explainer.fault_behind_loss(lost).and_then(|event| trace.fault(event));
        match (fault, trace.loss(lost)) {
            (Some(record), Some(LossReason::Dropped)) => format!("dropped by a fault, {}", record.event),
            (Some(record), _) => format!("{}, {}", record.fault.describe(trace.cluster()), record.event),
            (None, reason) => reason.map_or("?", LossReason::describe).trim_start_matches("lost ").to_owned(),
        }
    }
}
