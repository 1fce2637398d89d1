//! The state of each node at one event, derived from its facts and faults.

use super::Asker;
use pessimist_node::{EventId, Fact, Fault, NodeId};
use pessimist_trace::EventKind;
use pessimist_trace::internal::NodeLog;

/// The state of one node at one event.
#[derive(Default)]
pub(super) struct Standing {
    pub log: NodeLog,
    /// The crash or pause that is still in effect.
    pub down: Option<EventId>,
    /// The highest term in its facts.
    pub term: u64,
    /// The term that it leads, and the event in which it became leader.
    pub leads: Option<(u64, EventId)>,
    /// The term in which it is a candidate, and the event in which it became one.
    pub stands: Option<(u64, EventId)>,
}

impl Standing {
    /// Returns the event since which its log holds an entry at this index. `same` restricts this to the entry with this term and digest.
    pub fn holds(&self, index: u64, same: Option<(u64, u64)>) -> Option<EventId> {
        match self.log.get(index) {
            Some(entry) if same.is_some_and(|same| same != (entry.term, entry.digest)) => None,
            // A snapshot covers committed entries, which are the same on every node.
            _ => self.log.since(index),
        }
    }

    /// Returns the term and index of its last entry, which decide whether it can become leader.
    pub fn last(&self) -> (u64, u64) {
        (self.log.last_term(), self.log.last())
    }

    fn fact(&mut self, id: EventId, fact: &Fact) {
        self.term = self.term.max(fact.term().unwrap_or(0));
        self.log.take(id, fact);
        match *fact {
            Fact::BecameLeader { term } => (self.leads, self.stands) = (Some((term, id)), None),
            Fact::BecameCandidate { term } => (self.leads, self.stands) = (None, Some((term, id))),
            Fact::BecameFollower { .. } => (self.leads, self.stands) = (None, None),
            _ => {}
        }
    }
}

impl Asker<'_> {
    /// Returns the state of every node at the event in question.
    pub(super) fn standings(&self) -> Vec<Standing> {
        self.trace.cluster().ids().map(|node| self.standing(node)).collect()
    }

    fn standing(&self, node: NodeId) -> Standing {
        let mut standing = Standing::default();
        for id in self.trace.events_of(node).take_while(|id| *id <= self.at) {
            match self.trace.record(id).kind() {
                EventKind::Boot => {
                    standing = Standing::default();
                }
                EventKind::Fact => standing.fact(id, self.trace.fact(id).expect("a fact's event has a fact")),
                _ => {}
            }
        }
        standing.down = self.silent_since(node);
        if self.is_down(node) {
            (standing.leads, standing.stands) = (None, None);
        }
        standing
    }

    /// Returns the crash or pause of a node that is still in effect.
    pub(super) fn silent_since(&self, node: NodeId) -> Option<EventId> {
        let so_far = self.trace.faults().iter().rev().filter(|record| record.event <= self.at);
        let of_it = |fault: &Fault| match fault {
            Fault::Crash(who) | Fault::Pause(who) => (*who == node).then_some(true),
            Fault::Restart(who) | Fault::Resume(who) => (*who == node).then_some(false),
            _ => None,
        };
        let (event, silent) = so_far.filter_map(|record| Some((record.event, of_it(&record.fault)?))).next()?;
        silent.then_some(event)
    }

    fn is_down(&self, node: NodeId) -> bool {
        let fault = self.silent_since(node).and_then(|event| self.trace.fault(event));
        matches!(fault.map(|record| &record.fault), Some(Fault::Crash(_)))
    }

    /// Describes why a node is silent: `n4 crashed in e690`, `n4 has been paused since e690`.
    pub(super) fn silence_words(&self, node: NodeId) -> Option<String> {
        let event = self.silent_since(node)?;
        let how = if self.is_down(node) { "crashed in" } else { "has been paused since" };
        Some(format!("{} {how} {event}", self.name(node)))
    }
}
