//! The gauge of the messages that wait at a node that needs time for each message.

use super::{Gauge, Kind};
use pessimist_explain::History;
use pessimist_kernel::Plan;
use pessimist_node::{EventId, Fault, NodeId, SimSpan};
use pessimist_scenario::{Flight, Session};
use pessimist_trace::Trace;

pub struct Inboxes {
    /// For each node, the first event from which on it is slow.
    slow_from: Vec<Option<EventId>>,
    /// The number of messages that an inbox holds; 0 if that is not known.
    capacity: u64,
}

impl Inboxes {
    pub fn new(trace: &Trace, plan: Option<&Plan>) -> Self {
        let mut slow_from = vec![None; trace.cluster().len()];
        for record in trace.faults().iter().rev() {
            if let Fault::Slow(node, _) = record.fault {
                slow_from[node.index()] = Some(record.event);
            }
        }
        for (node, _) in plan.iter().flat_map(|plan| &plan.service).filter(|(_, span)| **span > SimSpan::ZERO) {
            slow_from[node.index()] = Some(EventId(0));
        }
        Inboxes { slow_from, capacity: plan.map_or(0, |plan| plan.inbox as u64) }
    }

    pub fn is_ever_slow(&self, node: NodeId) -> bool {
        self.slow_from[node.index()].is_some()
    }

    pub fn read(&self, session: &mut dyn Session, history: &History, at: EventId, node: NodeId) -> Option<Gauge> {
        self.slow_from[node.index()].filter(|from| *from <= at)?;
        // A session that does not know the state of a node does not know its inbox either.
        session.simulation(at)?.inside(at, node)?;
        let messages = session.picture(at).messages;
        let waiting = messages.iter().filter(|message| message.to == node && message.due.is_none());
        let amount = waiting.filter(|message| !is_held(session.trace(), history, at, message)).count() as u64;
        Some(Gauge { amount, limit: self.capacity, ..Gauge::new(Kind::Queue, "", "inbox".to_owned()) })
    }
}

/// Returns whether a message without a time of arrival waits on its link: the link is cut or holds messages, and did so when the
/// message was sent.
fn is_held(trace: &Trace, history: &History, at: EventId, message: &Flight) -> bool {
    let link = (message.from, message.to);
    let blocks = |at: EventId| {
        let earlier = trace.faults().iter().rev().filter(|record| record.event <= at);
        let mut holds = earlier.filter_map(|record| match &record.fault {
            Fault::Hold(links) if links.contains(&link) => Some(true),
            Fault::Release(links) if links.contains(&link) => Some(false),
            _ => None,
        });
        holds.next() == Some(true)
            || history.cut_at(at).is_some_and(|cut| cut.contains(&(link.0.index(), link.1.index())))
    };
    blocks(at) && blocks(message.send)
}
