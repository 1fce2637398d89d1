//! The steps that would continue the threads of an open call, and the faults that have stopped them.

use super::barriers::Barrier;
use super::needs::Needs;
use super::returned::Open;
use super::{Absence, Asker, MessageStatus};
use crate::events::is_sent_to;
use crate::stuck::REPEATED;
use crate::why::Explainer;
use crate::why::attempts::performed;
use pessimist_node::{EventId, NodeId, SortedMap};
use pessimist_trace::{EventKind, spaced};

impl Asker<'_> {
    /// Returns what has to happen for a call to go on, and adds the faults and queues in its way.
    pub(super) fn remedies(&self, open: &Open, absence: &mut Absence) -> Needs {
        let (trace, mut needs) = (self.trace, Needs::default());
        if let Some(barrier) = self.barrier_at(open.client) {
            needs.must_end(barrier);
        }
        if let Some(crash) = self.crash_after(open.client, open.threads[0]) {
            let client = self.name(open.client);
            self.say_fault(Some(crash), absence);
            needs.step(format!("{client} has forgotten it in its crash, unless it has kept it on its disk."));
            return needs;
        }

        let last_events: SortedMap<_, _> =
            open.threads.iter().filter_map(|id| Some((trace.node(*id)?, *id))).collect();
        for (node, last) in last_events {
            // A node that has passed the call on is done with it, unless it owes the client an answer.
            let is_server = open.request.is_some_and(|send| is_sent_to(trace, send, node));
            let is_done = match is_server {
                true => open.threads.iter().any(|id| {
                    Some(*id) > open.request && trace.node(*id) == Some(node) && is_sent_to(trace, *id, open.client)
                }),
                false => trace.record(last).kind() == EventKind::Send,
            };
            if !is_done {
                self.remedy_at_node(open, node, last, &mut needs, absence);
            }
        }

        let sends = open.threads.iter().filter(|id| trace.record(**id).kind() == EventKind::Send);
        let last_sends: SortedMap<_, _> = sends.filter_map(|id| Some((trace.peer(*id)?, *id))).collect();
        for (receiver, send) in last_sends {
            self.remedy_for_message(open, receiver, send, &mut needs, absence);
        }
        needs
    }

    /// Adds what it takes for a node to go on after its last event in the threads.
    fn remedy_at_node(&self, open: &Open, node: NodeId, last: EventId, needs: &mut Needs, absence: &mut Absence) {
        let name = self.name(node);
        let crash = self.crash_after(node, last);
        self.say_fault(crash.or_else(|| self.slowed(node)), absence);

        if let Some(barrier) = self.barrier_at(node) {
            needs.may_have_to_end(barrier);
        } else if crash.is_some() {
            needs.step(format!("That {name} takes it up again, from its disk or from a new message."));
        } else {
            self.say_queue(open, node, absence);
            if let Some(step) = self.next_step(open, node) {
                needs.step(step);
            }
        }
    }

    /// Describes what a running node does next for a call: it ends a sync or a timer that the threads have started, or performs the call.
    fn next_step(&self, open: &Open, node: NodeId) -> Option<String> {
        let (trace, name) = (self.trace, self.name(node));
        let is_server = open.request.is_some_and(|send| is_sent_to(trace, send, node));
        let later = trace.events_of(node).skip_while(|id| *id <= self.at);

        later.take_while(|id| trace.incarnation(*id).is_none()).find_map(|id| {
            let is_own = trace.record(id).cause().is_some_and(|cause| open.threads.binary_search(&cause).is_ok());
            let step = match trace.record(id).kind() {
                EventKind::Send if is_own => format!("{name} sends {}", trace.name(id)),
                EventKind::SyncDone if is_own => format!("the sync of {name} ends"),
                EventKind::TimerFired if is_own => {
                    format!("the timer of {name} ends, if it waits for that: {}", spaced(trace.name(id)))
                }
                _ if is_server && performed(trace, id) == Some(open.id) => format!("{name} performs it"),
                _ => return None,
            };
            Some(format!("That {step} ({id}, at {}).", trace.clock(id)))
        })
    }

    /// Adds what it takes if the last message to a node has not arrived.
    fn remedy_for_message(&self, open: &Open, to: NodeId, send: EventId, needs: &mut Needs, absence: &mut Absence) {
        let (trace, explainer) = (self.trace, Explainer::new(&self.run));
        match self.status_of(send) {
            MessageStatus::Arrived(_) => return,
            MessageStatus::Lost(loss) => self.say_fault(explainer.fault_behind_loss(loss), absence),
            MessageStatus::Flies(_) => {
                self.say_fault(explainer.fault_behind_delay(send, self.at), absence);
                self.say_messages_ahead(to, send, absence);
            }
        }

        // A lost request no longer matters if the client has turned to another node.
        let is_replaced =
            trace.node(send) == Some(open.client) && open.request.is_some_and(|last| trace.handler_of(last) > send);
        let (kind, name) = (trace.name(send), self.name(to));
        if let Some(barrier) = self.barrier_of(send) {
            needs.may_have_to_end(barrier);
        } else if !self.is_lost(send) {
            // A trace does not show whether messages of one kind are retries, or have new content.
            let is_repeated = self.arrivals_like(open, to, send) >= REPEATED;
            let end = if is_repeated {
                ". This may not be enough: several such messages have already arrived."
            } else {
                "."
            };
            needs.step_for(&format!("That {kind} reaches "), name, end);
        } else if !is_replaced {
            needs.step_for(&format!("That {kind} is sent again: "), name, " will not get this one.");
        }
    }

    /// Counts the messages of a call that have arrived at a node, and have the kind and the sender of this one.
    fn arrivals_like(&self, open: &Open, to: NodeId, send: EventId) -> usize {
        let trace = self.trace;
        let is_like = |other: EventId| {
            is_sent_to(trace, other, to)
                && trace.node(other) == trace.node(send)
                && trace.name(other) == trace.name(send)
        };
        let has_arrived = |other: EventId| matches!(self.status_of(other), MessageStatus::Arrived(_));
        open.threads.iter().filter(|other| is_like(**other) && has_arrived(**other)).count()
    }

    /// Returns the barrier that keeps a message from arriving or, if it is lost, that would stop another one like it.
    fn barrier_of(&self, send: EventId) -> Option<Barrier> {
        match self.is_lost(send) {
            true => self.barrier_between(self.trace.node(send)?, self.trace.peer(send)?),
            false => self.barrier_ahead(send),
        }
    }

    /// Adds a fault, unless it is still to come or a row has it already.
    fn say_fault(&self, fault: Option<EventId>, absence: &mut Absence) {
        if let Some(event) =
            fault.filter(|event| *event <= self.at && absence.found.iter().all(|row| row.event != fault))
        {
            absence.say("fault", fault, format!("at {}, {}", self.trace.clock(event), self.event_clause(event)));
        }
    }
}
