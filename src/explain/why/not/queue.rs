//! The requests and messages in front of an open call. A trace shows no queues, so they are derived from the order of arrivals.

use super::returned::Open;
use super::{Absence, Asker};
use crate::events::is_sent_to;
use crate::why::attempts::{is_answered_at_once, origin, performed};
use crate::words::shortened;
use pessimist_node::{EventId, Fact, NodeId, OperationId};
use pessimist_trace::{EventKind, count_of, operation_name};

/// Minimum number of messages in front of another one to mention, if no fault slows their receiver down.
const CROWD: usize = 3;

impl Asker<'_> {
    /// Adds the requests that are in front of a call at a node, or that have overtaken it.
    pub(super) fn say_queue(&self, open: &Open, node: NodeId, absence: &mut Absence) {
        let (waiting, done) = self.requests_at(node);
        // A request that a later one has overtaken may have been dropped, so it is in front of no other.
        let latest_done = done.iter().max();
        let (overtaken, queue) =
            waiting.split_at(waiting.partition_point(|(arrival, _)| Some(arrival) < latest_done));

        let text = if let Some(position) = queue.iter().position(|(_, call)| *call == open.id) {
            let ahead = queue[..position].iter().map(|(_, call)| operation_name(self.trace, *call));
            let names = shortened(ahead.collect()).join(", ");
            (position > 0).then(|| format!("nor {} in front of it: {names}", count_of(position, "request")))
        } else {
            overtaken.iter().rfind(|(_, call)| *call == open.id).map(|(arrival, _)| {
                let later = done.iter().filter(|other| *other > arrival).count();
                format!("but has completed {} that arrived later", count_of(later, "request"))
            })
        };
        if let Some(text) = text {
            absence.say("queue", None, format!("{} has not completed it, {text}", self.name(node)));
        }
    }

    /// Returns the requests since a node's boot that still wait, each with its arrival, and the arrivals of those that it has performed.
    fn requests_at(&self, node: NodeId) -> (Vec<(EventId, OperationId)>, Vec<EventId>) {
        let trace = self.trace;
        let since_boot: Vec<EventId> =
            self.back_from_now(node).take_while(|id| trace.incarnation(*id).is_none()).collect();
        let (mut waiting, mut done) = (Vec::new(), Vec::new());
        for event in since_boot.into_iter().rev() {
            if let Some(call) = self.requested_in(event) {
                waiting.push((event, call));
            } else if let Some(call) = performed(trace, event) {
                let position = waiting.iter().position(|(_, other)| *other == call);
                done.extend(position.map(|position| waiting.remove(position).0));
            }
        }

        // If a node does not declare what it performs, only the clients show which requests are open.
        if !trace.events_of(node).any(|id| performed(trace, id).is_some()) {
            waiting.retain(|(_, call)| self.run.history.end(trace, *call).is_none_or(|(end, _)| end > self.at));
        }
        (waiting, done)
    }

    /// Returns the call that a node gets in an event: as its client, or in a request that it does not answer at once.
    fn requested_in(&self, event: EventId) -> Option<OperationId> {
        let trace = self.trace;
        let call_in = |event: EventId| trace.operation(event).map(|call| call.operation.id);
        if trace.record(event).kind() != EventKind::Deliver || is_answered_at_once(trace, event) {
            return call_in(event);
        }

        let send = trace.record(event).cause()?;
        match trace.fact(trace.previous(send)?) {
            Some(asked @ Fact::Asked { .. }) => asked.operation(),
            _ => call_in(origin(trace, send)),
        }
    }

    /// Adds the number of messages that a node gets before one that is in flight.
    pub(super) fn say_messages_ahead(&self, to: NodeId, send: EventId, absence: &mut Absence) {
        let trace = self.trace;
        let turn = |send: EventId| (trace.end_of(send).unwrap_or(EventId(u32::MAX)), send);
        let is_ahead =
            |other: &EventId| is_sent_to(trace, *other, to) && !self.is_lost(*other) && turn(*other) < turn(send);
        let ahead = self.run.history.in_flight(trace, self.at).into_iter().filter(is_ahead).count();

        let is_held_up = self.silent_since(to).is_some() || self.slowed(to).is_some();
        if ahead >= if is_held_up { 1 } else { CROWD } {
            let others = count_of(ahead, "other message");
            absence.say("queue", None, format!("{}: {others} to it in front of {}", self.name(to), trace.name(send)));
        }
    }
}
