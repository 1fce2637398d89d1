//! The one earlier event that explains a fact best.

use super::Explainer;
use crate::run_index::arrival_behind;
use crate::run_index::silence;
use pessimist_node::{EventId, Fact, NodeId, OperationId, Rights};
use pessimist_trace::EventKind;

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
                let committed = self.committed(event, node, index)?;
                let is_own =
                    matches!(trace.fact(committed), Some(Fact::Committed { index: known, .. }) if *known == index);
                Some(committed).filter(|_| is_own).or_else(|| self.appended(event, node, index)).or(Some(committed))
            }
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

    pub(super) fn last_fact_of_any(&self, event: EventId, wanted: impl Fn(&Fact) -> bool) -> Option<EventId> {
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
    pub(super) fn who_raised(&self, event: EventId, node: NodeId, number: u64) -> Option<EventId> {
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
        leadership.or_else(|| asked().and_then(|it| self.asking(it))).unwrap_or(handler)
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
}
