//! The state of each node at one event, derived from its facts and faults.

use super::Asker;
use pessimist_node::{EventId, Fault, NodeId};
use pessimist_trace::EventKind;
use pessimist_trace::internal::NodeLog;

/// The state of one node at one event.
pub(super) struct Standing {
    pub log: NodeLog,
    /// The crash or pause that is still in effect.
    pub down: Option<EventId>,
    /// The highest term in its facts since its boot.
    pub term: u64,
    /// The term that it leads, and the event in which it became leader.
    pub leads: Option<(u64, EventId)>,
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
}

impl Asker<'_> {
    /// Returns the state of every node at the event in question.
    pub(super) fn standings(&self) -> Vec<Standing> {
        self.trace.cluster().ids().map(|node| self.standing(node)).collect()
    }

    fn standing(&self, node: NodeId) -> Standing {
        let (trace, status) = (self.trace, self.run.history.status(node, self.at));
        let since_boot = self.back_from_now(node).take_while(|id| trace.record(*id).kind() != EventKind::Boot);
        Standing {
            log: self.run.history.log(trace, node, self.at).unwrap_or_default(),
            down: status.silent_since,
            term: since_boot.filter_map(|id| trace.fact(id)?.term()).max().unwrap_or(0),
            leads: status.leads(),
        }
    }

    /// Returns the crash or pause of a node that is still in effect.
    pub(super) fn silent_since(&self, node: NodeId) -> Option<EventId> {
        self.run.history.status(node, self.at).silent_since
    }

    /// Describes why a node is silent: `n4 crashed in e690`, `n4 has been paused since e690`.
    pub(super) fn silence_words(&self, node: NodeId) -> Option<String> {
        let event = self.silent_since(node)?;
        let is_down = matches!(self.trace.fault(event)?.fault, Fault::Crash(_));
        let how = if is_down { "crashed in" } else { "has been paused since" };
        Some(format!("{} {how} {event}", self.name(node)))
    }
}
