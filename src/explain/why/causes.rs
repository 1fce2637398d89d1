//! The causes of a fact: the one earlier event that explains it best, and the other events that made it possible, such as votes,
//! copies of an entry and lost messages.

use super::Explainer;
use super::attempts::{origin, performed};
use super::stale::{half_seen, missed_write};
use crate::events::{adjacent_effects, is_sent_to};
use crate::run_index::{arrival_behind, silence};
use pessimist_node::{Datum, EventId, Fact, NodeId, OperationId, Outcome, Rights, Stamp};
use pessimist_trace::EventKind;

/// Returns the name by which facts refer to a transaction.
pub(super) fn transaction_name(operation: OperationId) -> Datum {
    Datum::Text(format!("T{}", operation.0).into())
}

/// Returns whether a node says in this fact why it aborts a transaction.
pub(super) fn is_reason_to_abort(fact: &Fact, transaction: &Datum) -> bool {
    let (Fact::Note(text), Datum::Text(name)) = (fact, transaction) else { return false };
    text.strip_prefix(&**name).is_some_and(|rest| rest.starts_with(" must abort"))
}

impl Explainer<'_> {
    pub(super) fn behind_fact(&self, event: EventId, fact: &Fact, node: NodeId) -> Option<EventId> {
        let trace = self.trace;
        match *fact {
            Fact::BecameLeader { term } => self.candidacy(event, node, term),
            Fact::BecameCandidate { .. } => self.behind_silence(event, node),
            Fact::Voted { term, candidate } => self.candidacy(event, candidate, term),
            Fact::Appended { index, entry, operation, .. } => self.origin(event, node, index, entry, operation),
            Fact::Committed { index, .. } => match self.taught(event, node) {
                Some(teacher) => self.committed(event, teacher, index),
                None => self.appended(event, node, index),
            },
            Fact::Applied { index, .. } => {
                // Several entries can be committed at once. The one that was applied explains more than the last of them.
                let Some(committed) = self.committed(event, node, index) else { return self.queued(event) };
                let is_own =
                    matches!(trace.fact(committed), Some(Fact::Committed { index: known, .. }) if *known == index);
                Some(committed).filter(|_| is_own).or_else(|| self.appended(event, node, index)).or(Some(committed))
            }
            Fact::Effect { .. } => self.queued(event),
            Fact::Returned { operation, .. } => {
                let life = self.run.life_of(operation)?;
                life.applied.iter().map(|applied| applied.0).filter(|applied| trace.before(*applied, event)).min()
            }
            Fact::TimedOut { operation } => self.asking(operation),
            Fact::BecameFollower { term } => self.who_raised(event, node, term),
            Fact::Truncated { .. } | Fact::Installed { .. } => self.newest_leader(event, node),
            Fact::Asked { operation, .. } => self.asking(operation),
            Fact::Delivered { from, .. } => self.behind_delivery(event, from, fact),
            Fact::Shown { change, .. } => self.making(event, change),
            Fact::Hidden { change, .. } => {
                let made = self.making(event, change)?;
                self.removal(event, trace.node(made)?).or(Some(made))
            }
            _ => None,
        }
    }

    /// Returns the delivery of the request that a node performs in an event, if the request has waited for a timer.
    fn queued(&self, event: EventId) -> Option<EventId> {
        self.request_behind(event).map(|(_, delivery)| delivery).filter(|it| *it != origin(self.trace, event))
    }

    /// Returns the event in which a node learned that an entry is committed.
    pub(super) fn committed(&self, event: EventId, node: NodeId, index: u64) -> Option<EventId> {
        self.last_fact(event, node, |fact| matches!(fact, Fact::Committed { index: known, .. } if *known >= index))
    }

    /// Returns the last event in which a node logged an entry at an index, if another event can have heard of it.
    pub(super) fn appended(&self, event: EventId, node: NodeId, index: u64) -> Option<EventId> {
        self.last_fact(event, node, |fact| matches!(fact, Fact::Appended { index: at, .. } if *at == index))
    }

    /// Returns the event in which a node made a change, if another event can have heard of it.
    fn making(&self, event: EventId, wanted: u64) -> Option<EventId> {
        self.last_fact_of_any(event, |fact| matches!(fact, Fact::Changed { change, .. } if *change == wanted))
    }

    /// Returns the last event in which somebody removed a member, if another event can have heard of it.
    fn removal(&self, event: EventId, member: NodeId) -> Option<EventId> {
        let removed = Some(Rights::Revoked(member));
        self.last_fact_of_any(event, |fact| matches!(fact, Fact::Changed { rights, .. } if *rights == removed))
    }

    fn last_fact_of_any(&self, event: EventId, wanted: impl Fn(&Fact) -> bool) -> Option<EventId> {
        self.trace.cluster().ids().filter_map(|node| self.last_fact(event, node, &wanted)).max()
    }

    fn asking(&self, operation: OperationId) -> Option<EventId> {
        self.trace.operation_by_id(operation).map(|record| record.event)
    }

    pub(super) fn candidacy(&self, event: EventId, candidate: NodeId, number: u64) -> Option<EventId> {
        let term = self.run.term(candidate, number)?;
        let stood = term.candidates.iter().filter(|stood| stood.1 == candidate && stood.0 < event);
        stood.map(|stood| stood.0).next_back()
    }

    /// Returns the latest leadership of another node that an event can have heard of.
    fn newest_leader(&self, event: EventId, node: NodeId) -> Option<EventId> {
        let others = self.run.leaderships_before(node, event).filter(|leadership| leadership.node != node);
        let heard = others.filter(|leadership| self.trace.before(leadership.from, event));
        heard.max_by_key(|leadership| leadership.term).map(|leadership| leadership.from)
    }

    /// Returns the event in which another node became leader, or else candidate, in a term, if this event can have heard of it.
    fn who_raised(&self, event: EventId, node: NodeId, number: u64) -> Option<EventId> {
        let term = self.run.term(node, number)?;
        let heard = |said: &&(EventId, NodeId)| self.trace.before(said.0, event) && said.1 != node;
        let led = term.leaders.iter().find(heard);
        led.or_else(|| term.candidates.iter().find(heard)).map(|said| said.0)
    }

    /// Returns the reason for a message: the leadership of its sender, or the operation of a client, or else the handler that sent it.
    pub(super) fn behind_message(&self, send: EventId) -> EventId {
        let handler = self.trace.handler_of(send);
        let Some(sender) = self.trace.node(send) else { return handler };
        let leadership = self.run.leadership(sender, send).map(|it| it.from).filter(|from| *from != handler);
        let asked = || {
            let effects = (handler.0 + 1..send.0).map(EventId).filter_map(|id| self.trace.fact(id));
            effects.filter(|fact| matches!(fact, Fact::Asked { .. })).find_map(Fact::operation)
        };
        let done = || {
            let last = (handler.0 + 1..send.0).map(EventId).rfind(|id| performed(self.trace, *id).is_some());
            last.filter(|id| self.queued(*id).is_some())
        };
        leadership.or_else(|| asked().and_then(|it| self.asking(it))).or_else(done).unwrap_or(handler)
    }

    /// Returns the newest matching fact at a node that can have influenced an event.
    pub(super) fn last_fact(&self, event: EventId, node: NodeId, wanted: impl Fn(&Fact) -> bool) -> Option<EventId> {
        let trace = self.trace;
        let known = match trace.node(event) {
            Some(here) if here == node => trace.record(event).own(),
            Some(here) => trace.stamps().known(here.index(), trace.record(event).own(), node.index()),
            None => 0,
        };
        let past = trace.events_of(node).take(known as usize);
        past.rev().find(|id| *id < event && trace.fact(*id).is_some_and(&wanted))
    }

    /// Returns the node whose message caused a fact; `None` if this node leads, because it then decides by itself.
    pub(super) fn taught(&self, event: EventId, node: NodeId) -> Option<NodeId> {
        if self.run.leadership(node, event).is_some() {
            return None;
        }
        self.run.sender_behind(event)
    }

    /// Returns the origin of an entry: the log of the node that sent it, the client's operation, or the start of a term.
    fn origin(
        &self,
        event: EventId,
        node: NodeId,
        index: u64,
        entry: u64,
        operation: Option<OperationId>,
    ) -> Option<EventId> {
        let same = |fact: &Fact| matches!(fact, Fact::Appended { index: at, entry: what, .. } | Fact::Restored { index: at, entry: what, .. } if (*at, *what) == (index, entry));
        let sender = self.taught(event, node);
        let copied = sender.and_then(|sender| self.last_fact(event, sender, same));
        let led = || self.run.leadership(node, event).map(|leadership| leadership.from);
        copied.or_else(|| operation.and_then(|operation| self.asking(operation))).or_else(led)
    }

    /// Returns the fault behind the silence that led to a candidacy, or else the last message before the silence.
    fn behind_silence(&self, event: EventId, node: NodeId) -> Option<EventId> {
        let (timer, heard) = self.last_heard(event)?;
        let leader = self.trace.peer(heard)?;
        silence(self.run, timer, node)?;
        self.silencing(leader, node, heard, timer).or(Some(heard))
    }

    /// Returns the timer that fired, and the delivery after which it was set.
    pub(super) fn last_heard(&self, event: EventId) -> Option<(EventId, EventId)> {
        let timer = self.trace.handler_of(event);
        if self.trace.record(timer).kind() != EventKind::TimerFired {
            return None;
        }
        Some((timer, arrival_behind(self.trace, self.trace.record(timer).cause()?)?))
    }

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
                self.reason_to_abort(event, &transaction_name(*operation)).into_iter().collect()
            }
            Some(Fact::Settled { about, .. }) => self.reason_to_abort(event, about).into_iter().collect(),
            Some(Fact::Returned { .. }) => {
                let missed = missed_write(trace, event).map(|missed| [missed.asked, missed.acknowledged]);
                missed.into_iter().flatten().chain(half_seen(trace, event)).collect()
            }
            Some(Fact::Effect { .. }) => self.repetition(event),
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
    pub(super) fn reason_to_abort(&self, event: EventId, name: &Datum) -> Option<EventId> {
        self.last_fact_of_any(event, |fact| is_reason_to_abort(fact, name))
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
        let answer = same.find(|id| is_sent_to(trace, *id, client))?;
        trace.end_of(answer).filter(|end| *end < gave_up && trace.record(*end).kind() == EventKind::Lost)
    }

    /// Returns the loss of the message that a handler sent to a node, if that message was lost.
    fn loss_after(&self, handler: EventId, to: NodeId) -> Option<EventId> {
        let trace = self.trace;
        let send = adjacent_effects(trace, handler).find(|id| is_sent_to(trace, *id, to))?;
        trace.end_of(send).filter(|end| trace.record(*end).kind() == EventKind::Lost)
    }
}
