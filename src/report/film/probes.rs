//! Fills the gauges that the trace does not have: fields of the nodes' states, and the inboxes of slow nodes. The session repeats the
//! run for them, so they are read only after the events that a viewer can stop at.

use super::gauges::{Gauges, Kind};
use crate::pace::Pace;
use pessimist_explain::internal::History;
use pessimist_kernel::Plan;
use pessimist_node::{EventId, Fault, NodeId, SimSpan};
use pessimist_scenario::internal::Shown;
use pessimist_scenario::{Flight, Session};
use pessimist_trace::{Trace, Tree};

/// The name of a field that is shown as a queue even if the scenario does not ask for it.
const QUEUE: &str = "queue";

/// Shows the fields that the scenario asks for, and queues.
pub fn measure_fields(session: &mut dyn Session, shown: &[Shown], gauges: &mut Gauges<'_>) {
    let mut fields = vec![(QUEUE, Kind::Queue)];
    for shown in shown {
        match shown {
            Shown::Field(name) => fields.push((&name.value, Kind::Field)),
            Shown::Queue(name) => fields.push((&name.value, Kind::Queue)),
            _ => {}
        }
    }
    let nodes: Vec<NodeId> = session.trace().cluster().ids().collect();
    let mut has_queue = |node: &NodeId| {
        let boot = session.trace().events_of(*node).next();
        boot.and_then(|boot| session.state(boot, *node)).is_some_and(|state| find(&state, QUEUE).is_some())
    };
    let nodes: Vec<NodeId> = nodes.into_iter().filter(|node| fields.len() > 1 || has_queue(node)).collect();
    for event in if nodes.is_empty() { Vec::new() } else { stops(session.trace(), gauges.pace) } {
        let time = session.trace().record(event).time();
        for node in &nodes {
            let state = session.state(event, *node);
            for (name, kind) in &fields {
                let label = name.replace('_', " ");
                let value = state.as_ref().and_then(|state| find(state, name));
                match (value, value.and_then(|value| value.content().count())) {
                    (Some(value), _) if *kind == Kind::Field => {
                        gauges.set((time, *node), *kind, name, format!("{label}: {value}"), 0)
                    }
                    (_, Some(length)) => {
                        gauges.set((time, *node), *kind, name, label, length as u64);
                    }
                    _ => gauges.hide((time, *node), *kind, name),
                }
            }
        }
    }
}

/// Shows the number of messages that wait at each node that needs time for a message.
pub fn measure_inboxes(session: &mut dyn Session, plan: &Plan, history: &History, gauges: &mut Gauges<'_>) {
    let trace = session.trace();
    let mut slow_from = vec![None; trace.cluster().len()];
    for record in trace.faults().iter().rev() {
        if let Fault::Slow(node, _) = record.fault {
            slow_from[node.index()] = Some(record.event);
        }
    }
    for (node, _) in plan.service.iter().filter(|(_, span)| **span > SimSpan::ZERO) {
        slow_from[node.index()] = Some(EventId(0));
    }
    // A session that does not know the states of nodes does not know their inboxes either.
    if slow_from.iter().all(Option::is_none) || trace.is_empty() || session.knowledge(EventId(0)).is_empty() {
        return;
    }
    for event in stops(session.trace(), gauges.pace) {
        let messages = session.picture(event).messages;
        let trace = session.trace();
        for node in trace.cluster().ids().filter(|node| slow_from[node.index()].is_some_and(|from| from <= event)) {
            let waiting = messages.iter().filter(|message| message.to == node && message.due.is_none());
            let length = waiting.filter(|message| !is_held(trace, history, event, message)).count();
            gauges.set((trace.record(event).time(), node), Kind::Queue, "", "inbox".to_owned(), length as u64);
            gauges.series(node, Kind::Queue, "").limit = plan.inbox as u64;
        }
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

/// Returns the last event before each instant at which the player can stop.
fn stops(trace: &Trace, pace: &Pace) -> Vec<EventId> {
    let stop = |id: EventId| trace.get(id).map(|record| pace.stop_after(record.time()));
    trace.ids().filter(|id| stop(*id) != stop(EventId(id.0 + 1))).collect()
}

/// Finds a field by its name. A field of the state itself hides those of its parts.
fn find<'a>(state: &'a Tree, name: &str) -> Option<&'a Tree> {
    let Tree::Struct(_, fields) = state.content() else { return None };
    state.field(name).or_else(|| fields.iter().find_map(|(_, part)| find(part, name)))
}
