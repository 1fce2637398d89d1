//! The threads of a call: the events that follow from it.
//!
//! A trace does not show what a message carries. So a thread starts at the call or at a fact about it, and follows the causes forwards: from a
//! handler to its messages, syncs and timers, and from a message to its handler. It stops if a node turns to another call.

use super::Stall;
use crate::events::adjacent_effects;
use pessimist_node::{EventId, Fact, OperationId};
use pessimist_trace::{EventKind, OperationRecord};
use std::iter::successors;

impl Stall<'_> {
    /// Returns the events of a call's threads, in order.
    pub fn threads(&self, call: &OperationRecord) -> Vec<EventId> {
        let (trace, own) = (self.trace, call.operation.id);
        let mut events = vec![call.event];
        let mut last_fact = None;

        for id in (call.event.0 + 1..=self.last.0).map(EventId) {
            let Some(cause) = trace.record(id).cause() else { continue };
            let is_followed = |event: EventId| events.binary_search(&event).is_ok();

            // After a fact about a call, the messages of the same handler are for that call.
            if let Some(subject) = trace.fact(id).and_then(Fact::operation) {
                last_fact = Some((cause, subject));
            }
            let subject = last_fact.filter(|(handler, _)| *handler == cause).map(|(_, subject)| subject);

            let belongs = match trace.record(id).kind() {
                EventKind::Fact | EventKind::Send if subject.is_some() => subject == Some(own),
                EventKind::TimerFired => is_followed(cause) && !self.starts_other_work(id, own),
                EventKind::SyncDone => is_followed(cause) || self.held_behind(id).any(is_followed),
                EventKind::Fault => false,
                _ => is_followed(cause),
            };
            if belongs {
                events.push(id);
            }
        }
        events
    }

    /// Returns whether the handler of a timer starts an election, or serves another call.
    fn starts_other_work(&self, timer: EventId, own: OperationId) -> bool {
        adjacent_effects(self.trace, timer).filter_map(|id| self.trace.fact(id)).any(|fact| {
            fact.operation().is_some_and(|subject| subject != own)
                || matches!(fact, Fact::BecameCandidate { .. } | Fact::AskedForPreVotes { .. })
        })
    }

    /// Iterates over the handlers whose effects may have waited for the sync of another handler.
    fn held_behind(&self, synced: EventId) -> impl Iterator<Item = EventId> {
        let trace = self.trace;
        successors(trace.previous(synced), |id| trace.previous(*id))
            .take_while(move |id| Some(*id) > trace.record(synced).cause())
            .filter(|id| trace.handler_of(*id) == *id && adjacent_effects(trace, *id).next().is_none())
    }
}
