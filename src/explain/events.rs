//! Small questions about the events and faults of a trace.

use pessimist_node::{DiskMode, EventId, Fault, NodeId, SimSpan};
use pessimist_trace::{EventKind, FaultRecord, Trace, idle_fault};

/// Returns the true time between two events.
pub fn elapsed(trace: &Trace, from: EventId, to: EventId) -> SimSpan {
    trace.record(to).time().since(trace.record(from).time())
}

pub fn is_sent_to(trace: &Trace, id: EventId, receiver: NodeId) -> bool {
    trace.record(id).kind() == EventKind::Send && trace.peer(id) == Some(receiver)
}

/// Returns the events that follow a handler, up to the first one that it did not cause.
pub fn adjacent_effects(trace: &Trace, handler: EventId) -> impl Iterator<Item = EventId> {
    (handler.0 + 1..trace.len() as u32).map(EventId).take_while(move |id| trace.record(*id).cause() == Some(handler))
}

pub fn faults_before(trace: &Trace, event: EventId) -> &[FaultRecord] {
    &trace.faults()[..trace.faults().partition_point(|record| record.event < event)]
}

/// Returns the last matching fault before an event, of those that have changed something.
pub fn last_fault(trace: &Trace, before: EventId, wanted: impl Fn(&FaultRecord) -> bool) -> Option<EventId> {
    let matching = faults_before(trace, before).iter().filter(|record| wanted(record));
    matching.map(|record| record.event).rfind(|event| idle_fault(trace, *event).is_none())
}

/// Returns the first matching fault after an event, of those that have changed something.
pub fn next_fault(trace: &Trace, after: EventId, wanted: impl Fn(&FaultRecord) -> bool) -> Option<EventId> {
    let matching = trace.faults().iter().filter(|record| record.event > after && wanted(record));
    matching.map(|record| record.event).find(|event| idle_fault(trace, *event).is_none())
}

/// Returns whether this event ends a fault and does not begin one.
pub fn is_repair(record: &FaultRecord) -> bool {
    record.ends || record.fault.mends()
}

/// Returns the mode that the last fault before an event gave to a node's disk.
pub fn disk_before(trace: &Trace, node: NodeId, at: EventId) -> Option<DiskMode> {
    faults_before(trace, at).iter().rev().find_map(|record| match record.fault {
        Fault::Disk(who, mode) if who == node => Some(mode),
        _ => None,
    })
}
