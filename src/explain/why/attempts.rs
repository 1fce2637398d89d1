//! The attempts of an operation: the requests that its client sent, and the one on which a server acted.

use super::Explainer;
use crate::events::{adjacent_effects, is_sent_to};
use pessimist_node::{EventId, Fact, NodeId, OperationId};
use pessimist_trace::{EventKind, Trace};

/// A request for an operation.
#[derive(Clone, Copy)]
pub(super) struct Attempt {
    /// Its number, from 1.
    pub number: usize,
    /// The fact that declares it.
    pub asked: EventId,
    pub send: EventId,
}

/// Returns the handler behind an event, even if the event had to wait for the disk.
pub fn origin(trace: &Trace, event: EventId) -> EventId {
    let mut at = trace.handler_of(event);
    while let Some(cause) = trace.record(at).cause().filter(|_| trace.record(at).kind() == EventKind::SyncDone) {
        at = trace.handler_of(cause);
    }
    at
}

/// Returns the operation that a server performs in an event.
pub(super) fn performed(trace: &Trace, event: EventId) -> Option<OperationId> {
    trace.fact(event).filter(|fact| matches!(fact, Fact::Effect { .. } | Fact::Applied { .. }))?.operation()
}

/// Returns whether the handler of a delivery sent something back at once.
pub(super) fn is_answered_at_once(trace: &Trace, delivery: EventId) -> bool {
    trace.peer(delivery).is_some_and(|from| adjacent_effects(trace, delivery).any(|id| is_sent_to(trace, id, from)))
}

impl Explainer<'_> {
    /// Returns the requests that the client of an operation has declared.
    pub(super) fn attempts(&self, operation: OperationId) -> Vec<Attempt> {
        let trace = self.trace;
        let declared = self.run.life_of(operation).map_or(&[][..], |life| &life.asked);
        let attempt = |(index, &(asked, server)): (usize, &(EventId, NodeId))| {
            let mut later = std::iter::successors(Some(asked), |event| trace.next(*event));
            Some(Attempt { number: index + 1, asked, send: later.find(|id| is_sent_to(trace, *id, server))? })
        };
        declared.iter().enumerate().filter_map(attempt).collect()
    }

    /// Returns the delivery of the request for which a node performs an operation in an event; `None` if no such request has reached it.
    ///
    /// A server with a queue performs it when a timer ends, and the request that set this timer may be another one. The trace does not
    /// show the queue, so the nth time since the boot is matched with the nth request that was not answered at once.
    pub(super) fn request_behind(&self, event: EventId) -> Option<(Attempt, EventId)> {
        let trace = self.trace;
        let (operation, handler) = (performed(trace, event)?, origin(trace, event));
        let attempts = self.attempts(operation);
        let attempt = |id: EventId| {
            let send = trace.record(id).cause().filter(|_| trace.record(id).kind() == EventKind::Deliver)?;
            Some((*attempts.iter().find(|attempt| attempt.send == send)?, id))
        };
        if trace.record(handler).kind() != EventKind::TimerFired {
            return attempt(handler);
        }
        let first = attempts.first()?.send;
        let earlier = std::iter::successors(trace.previous(handler), |event| trace.previous(*event));
        let earlier: Vec<EventId> =
            earlier.take_while(|id| *id > first && trace.incarnation(*id).is_none()).collect();
        let done = earlier.iter().filter(|id| performed(trace, **id) == Some(operation)).count();
        earlier.iter().rev().filter_map(|id| attempt(*id)).filter(|it| !is_answered_at_once(trace, it.1)).nth(done)
    }

    /// Returns the reason for the request behind an event, if that request was a repetition: the timeout of the client, and the new attempt.
    pub(super) fn repetition(&self, event: EventId) -> Vec<EventId> {
        let Some((attempt, _)) = self.request_behind(event).filter(|(attempt, _)| attempt.number > 1) else {
            return Vec::new();
        };
        let (trace, handler) = (self.trace, origin(self.trace, attempt.asked));
        // After a timeout, a client may wait for a second timer before it asks again.
        let is_wait = |earlier: &EventId| {
            trace.record(*earlier).kind() == EventKind::TimerFired && trace.name(*earlier) != trace.name(handler)
        };
        let timeout = trace.record(handler).cause().filter(is_wait);
        let timeout =
            timeout.filter(|it| adjacent_effects(trace, *it).all(|id| trace.record(id).kind() != EventKind::Send));
        timeout.into_iter().chain([handler, attempt.asked]).collect()
    }

    /// Returns the number of the attempt that an event declares or delivers, if its operation has several.
    pub(super) fn attempt_number(&self, event: EventId) -> Option<usize> {
        let trace = self.trace;
        let send = trace.record(event).cause().filter(|_| trace.record(event).kind() == EventKind::Deliver);
        let own = || std::iter::successors(send, |id| trace.previous(*id)).take(2);
        let asked = own().chain([event]).find(|id| matches!(trace.fact(*id), Some(Fact::Asked { .. })))?;
        let attempts = self.attempts(trace.fact(asked)?.operation()?);
        let it = attempts.iter().find(|it| it.asked == event || Some(it.send) == send)?;
        (attempts.len() > 1).then_some(it.number)
    }
}
