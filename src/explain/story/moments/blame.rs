//! The fault behind an effect: the last one that was active and affected communication between the nodes.

use crate::events::{last_fault, next_fault};
use pessimist_node::{ClockChange, DiskMode, EventId, Fault, NodeId};
use pessimist_trace::{FaultRecord, Trace};

/// Returns the last fault that kept `hearer` from hearing one of `speakers` at some time between two events.
pub(super) fn silencer(
    trace: &Trace,
    speakers: &[NodeId],
    hearer: NodeId,
    since: EventId,
    until: EventId,
) -> Option<EventId> {
    last_fault(trace, until, |record| {
        let is_over = |end: EventId| end <= since && end < until;
        speakers.iter().any(|speaker| disturbs(&record.fault, *speaker, hearer))
            && !end(trace, record.event).is_some_and(is_over)
    })
}

/// Returns the fault that a repair ends.
pub(super) fn beginning(trace: &Trace, end: &FaultRecord) -> Option<EventId> {
    last_fault(trace, end.event, |record| ends(&end.fault, &record.fault))
}

pub fn end(trace: &Trace, event: EventId) -> Option<EventId> {
    let begun = trace.fault(event)?;
    next_fault(trace, event, |later| ends(&later.fault, &begun.fault))
}

/// Returns whether a fault can stop or delay messages from one node to another.
fn disturbs(fault: &Fault, speaker: NodeId, hearer: NodeId) -> bool {
    if fault.mends() {
        return false;
    }
    match fault {
        Fault::Crash(node) | Fault::Pause(node) | Fault::Slow(node, _) => *node == speaker || *node == hearer,
        Fault::Disk(node, DiskMode::Slow(_) | DiskMode::Full) => *node == speaker,
        Fault::Clock(node, ClockChange::Rate(_) | ClockChange::Freeze) => *node == speaker || *node == hearer,
        Fault::Cut(links) | Fault::Hold(links) | Fault::Lag(links, _) | Fault::Loss(links, _) => {
            links.iter().any(|link| *link == (speaker, hearer) || *link == (hearer, speaker))
        }
        _ => false,
    }
}

/// Returns whether one fault repairs or replaces the other. A story says that a fault is over only if this holds for all its links.
fn ends(end: &Fault, begun: &Fault) -> bool {
    match (end, begun) {
        (Fault::Restart(a), Fault::Crash(b)) | (Fault::Resume(a), Fault::Pause(b)) => a == b,
        (Fault::Slow(a, _), Fault::Slow(b, span)) => a == b && span.0 > 0,
        (Fault::Disk(a, _), Fault::Disk(b, mode)) => a == b && *mode != DiskMode::Loses,
        (Fault::Clock(a, ClockChange::Rate(_)), Fault::Clock(b, ClockChange::Rate(rate))) => a == b && *rate != 0,
        (Fault::Clock(a, ClockChange::Thaw), Fault::Clock(b, ClockChange::Freeze)) => a == b,
        (Fault::Heal(a), Fault::Cut(b)) | (Fault::Release(a), Fault::Hold(b)) => {
            b.iter().all(|link| a.contains(link))
        }
        (Fault::Lag(a, _), Fault::Lag(b, span)) => span.0 > 0 && b.iter().all(|link| a.contains(link)),
        (Fault::Loss(a, _), Fault::Loss(b, Some(_))) => b.iter().all(|link| a.contains(link)),
        _ => false,
    }
}
