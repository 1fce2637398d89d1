//! The events that decide the promises of broadcasts.

use super::{Blame, CausalStep, Causes, Explainer};
use crate::events::{adjacent_effects, is_sent_to, next_fault};
use pessimist_node::{Datum, EventId, Fact, Fault, NodeId, SortedSet};
use pessimist_trace::EventKind;

/// A broadcast message: its sender and its value.
type Message<'a> = (NodeId, &'a Datum);

impl Explainer<'_> {
    fn delivered(&self, event: EventId) -> Option<Message<'_>> {
        match self.trace.fact(event)? {
            Fact::Delivered { from, value } => Some((*from, value)),
            _ => None,
        }
    }

    fn broadcast_of(&self, (from, value): Message) -> Option<EventId> {
        let is_it = |fact: &Fact| matches!(fact, Fact::Broadcast { value: sent } if sent == value);
        self.facts_of(from).find(|(_, fact)| is_it(fact)).map(|(id, _)| id)
    }

    /// Iterates over the earlier events of a node since its last boot, the latest first.
    fn since_boot(&self, event: EventId) -> impl Iterator<Item = EventId> {
        self.earlier(event).take_while(|id| self.kind(*id) != EventKind::Boot)
    }

    /// If a node delivers a message too early, returns the steps that make it depend on a message that the node lacks.
    pub(super) fn dependency(&self, event: EventId) -> Option<Vec<CausalStep>> {
        let (message, node) = (self.delivered(event)?, self.trace.node(event)?);
        let sent = self.broadcast_of(message).filter(|sent| *sent < event)?;
        let has: SortedSet<Message> = self.since_boot(event).filter_map(|id| self.delivered(id)).collect();
        let known = |id: EventId| match self.trace.fact(id)? {
            Fact::Broadcast { value } => Some((id, (message.0, value))),
            _ => Some((id, self.delivered(id)?)),
        };
        let (link, missing) =
            self.since_boot(sent).filter_map(known).find(|(_, it)| *it != message && !has.contains(it))?;
        let first = self.broadcast_of(missing)?;
        let mut steps = vec![self.step(first), self.step(sent)];
        if missing.0 != message.0 {
            steps.push(self.noted(link, format!("so {} depends on it", message.1)));
        }
        steps.extend(self.unreached(first, node, event, &Causes::default()));
        Some(steps)
    }

    /// Returns the fate of a broadcast on its way to the first node that stays up and never delivers it.
    pub(super) fn undelivered(&self, sent: EventId) -> Option<Vec<CausalStep>> {
        let trace = self.trace;
        let (sender, Fact::Broadcast { value }) = (trace.node(sent)?, trace.fact(sent)?) else { return None };
        let crash_of = |node: NodeId| next_fault(trace, EventId(0), |record| record.fault == Fault::Crash(node));
        let delivers = |node: NodeId| trace.events_of(node).any(|id| self.delivered(id) == Some((sender, value)));
        let deliverer = trace.cluster().ids().find(|node| delivers(*node)).unwrap_or(sender);
        let mut audience = trace.cluster().group_of(deliverer).members.iter().copied();
        let missing = audience.find(|node| crash_of(*node).is_none() && !delivers(*node))?;
        let handler = trace.handler_of(sent);
        let mut steps: Vec<CausalStep> = crash_of(sender).map(|crash| self.step(crash)).into_iter().collect();
        let Some(send) = adjacent_effects(trace, handler).find(|id| is_sent_to(trace, *id, missing)) else {
            let is_direct = adjacent_effects(trace, handler).any(|id| self.kind(id) == EventKind::Send);
            let note = format!("no copy goes to {}", self.name(missing));
            steps.extend((is_direct && missing != sender).then(|| self.noted(sent, note)));
            return Some(steps);
        };
        steps.extend(match trace.end_of(send) {
            Some(end) if self.kind(end) == EventKind::Deliver => Some(self.noted(end, "but never delivers it")),
            Some(lost) => Some(self.step(lost)),
            None => self.disturbance(send, self.last_event()),
        });
        Some(steps)
    }

    /// Returns the deliveries of the message that one node delivered first and the other one second.
    pub(super) fn orders(&self, blame: &Blame) -> Option<Vec<CausalStep>> {
        let theirs = self.later(self.rival_of(blame)?).take_while(|id| *id < blame.at);
        let theirs: Vec<EventId> = theirs.filter(|id| self.delivered(*id).is_some()).collect();
        let (here, there) = self.since_boot(blame.at).find_map(|id| {
            let message = self.delivered(id)?;
            Some((id, *theirs.iter().find(|other| self.delivered(**other) == Some(message))?))
        })?;
        Some(vec![self.step(here), self.step(there)])
    }
}
