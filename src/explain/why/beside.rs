//! The events besides its direct cause that made an event possible: votes, copies of an entry, lost messages.

use super::Explainer;
use super::stale::{half_seen, missed_write};
use pessimist_node::{Datum, EventId, Fact, NodeId, OperationId, Outcome, Stamp};
use pessimist_trace::EventKind;

impl Explainer<'_> {
    /// Returns the events besides its direct cause that made an event possible.
    pub(super) fn beside(&self, event: EventId) -> Vec<EventId> {
        let trace = self.trace;
        match trace.fact(event) {
            Some(Fact::BecameLeader { term }) => {
                let Some(node) = trace.node(event) else { return Vec::new() };
                let term = self.run.term(node, *term);
                let votes = term.map(|term| term.votes_before(trace, node, event)).unwrap_or_default();
                self.end_of_former_leader(event, node)
                    .into_iter()
                    .chain(votes.into_iter().map(|vote| vote.0))
                    .collect()
            }
            Some(Fact::Applied { index, .. }) => {
                trace.node(event).and_then(|node| self.committed(event, node, *index)).into_iter().collect()
            }
            Some(Fact::BecameCandidate { .. }) => self.last_heard(event).map(|heard| heard.1).into_iter().collect(),
            Some(Fact::Committed { index, .. }) => self.copies(event, *index),
            Some(Fact::TimedOut { operation }) => self.in_vain(*operation, event),
            Some(Fact::Returned { operation, outcome: Outcome::Failed }) => {
                self.reason_to_abort(event, &format!("T{}", operation.0)).into_iter().collect()
            }
            Some(Fact::Settled { about: Datum::Text(name), .. }) => {
                self.reason_to_abort(event, name).into_iter().collect()
            }
            Some(Fact::Returned { .. }) => {
                let missed = missed_write(trace, event).map(|missed| [missed.asked, missed.acknowledged]);
                missed.into_iter().flatten().chain(half_seen(trace, event)).collect()
            }
            Some(Fact::Delivered { .. }) => vec![trace.handler_of(event)],
            Some(Fact::Acquired { token }) => self.earlier_holder(event, *token),
            Some(Fact::Stamped { stamp: Stamp::Time { .. }, .. } | Fact::ClockEstimated { .. }) => {
                trace.node(event).and_then(|node| self.clock_fault(node, event)).into_iter().collect()
            }
            Some(Fact::Decided { .. }) => {
                trace.node(event).map_or_else(Vec::new, |node| self.heard_and_not(node, event))
            }
            _ if matches!(trace.record(event).kind(), EventKind::TimerFired | EventKind::Deliver) => {
                let since = trace.record(event).cause();
                trace
                    .node(event)
                    .zip(since)
                    .map_or_else(Vec::new, |(node, since)| self.standstill(node, since, event))
            }
            _ if trace.record(event).kind() == EventKind::Lost => self.fault_behind_loss(event).into_iter().collect(),
            _ => Vec::new(),
        }
    }

    /// Returns the last event before another one in which a node said why it aborts a transaction, such as `T5`.
    fn reason_to_abort(&self, event: EventId, name: &str) -> Option<EventId> {
        let is_reason = |fact: &Fact| match fact {
            Fact::Note(text) => text.strip_prefix(name).is_some_and(|rest| rest.starts_with(" must abort")),
            _ => false,
        };
        self.last_fact_of_any(event, is_reason)
    }

    /// Returns how the last leader before an election lost its term, if a third node's candidacy ended it: the candidacy, and the moment at
    /// which the leader heard of it.
    fn end_of_former_leader(&self, event: EventId, winner: NodeId) -> Vec<EventId> {
        let Some(former) = self.run.leaderships_before(winner, event).next_back() else { return Vec::new() };
        let Some(until) = former.until.filter(|until| *until < event) else { return Vec::new() };
        match self.trace.fact(until) {
            Some(Fact::BecameFollower { term }) if *term > former.term => {
                self.who_raised(until, former.node, *term).into_iter().chain([until]).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Returns the copies of an entry that the leader knew of when it committed the entry.
    pub(super) fn copies(&self, event: EventId, index: u64) -> Vec<EventId> {
        let Some(node) = self.trace.node(event).filter(|node| self.taught(event, *node).is_none()) else {
            return Vec::new();
        };
        let others = self.trace.cluster().group_of(node).members.iter().filter(|other| **other != node);
        others.filter_map(|other| self.appended(event, *other, index)).collect()
    }

    /// Returns the events that explain why an operation got no reply in time.
    fn in_vain(&self, operation: OperationId, event: EventId) -> Vec<EventId> {
        let Some(life) = self.run.life_of(operation) else { return Vec::new() };
        let mut beside = Vec::new();
        for &(asked, server) in &life.asked {
            let lost = self.loss_after(self.trace.handler_of(asked), server).filter(|lost| *lost < event);
            beside.extend(lost.and_then(|lost| self.fault_behind_loss(lost)));
            beside.extend(lost);
        }
        for &(applied, _) in life.applied.iter().filter(|applied| applied.0 < event) {
            if let Some(lost) = self.answer_lost(applied, event) {
                beside.extend(self.fault_behind_loss(lost));
                beside.extend([lost, applied]);
            }
        }
        beside.extend(life.appended.iter().map(|stored| stored.0).filter(|stored| *stored < event).take(3));
        beside.extend(life.asked.iter().map(|asked| asked.0));
        beside
    }

    /// Returns the loss of the reply that was sent right after an operation was applied.
    fn answer_lost(&self, applied: EventId, gave_up: EventId) -> Option<EventId> {
        let (trace, client) = (self.trace, self.trace.node(gave_up)?);
        let same = (applied.0 + 1..gave_up.0).map(EventId);
        let mut same = same.take_while(|id| trace.record(*id).cause() == trace.record(applied).cause());
        let answer =
            same.find(|id| trace.record(*id).kind() == EventKind::Send && trace.peer(*id) == Some(client))?;
        trace.end_of(answer).filter(|end| *end < gave_up && trace.record(*end).kind() == EventKind::Lost)
    }

    /// Returns the loss of the message that a handler sent to a node, if that message was lost.
    fn loss_after(&self, handler: EventId, to: NodeId) -> Option<EventId> {
        let trace = self.trace;
        let caused = (handler.0 + 1..trace.len() as u32).map(EventId);
        let mut sends = caused.take_while(|id| trace.record(*id).cause() == Some(handler));
        let send = sends.find(|id| trace.record(*id).kind() == EventKind::Send && trace.peer(*id) == Some(to))?;
        trace.end_of(send).filter(|end| trace.record(*end).kind() == EventKind::Lost)
    }
}
