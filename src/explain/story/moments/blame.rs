//! The fault behind an effect: the last one that was active and affected communication between the nodes.

use crate::run_index::RunIndex;
use pessimist_node::{ClockChange, DiskMode, EventId, Fault, NodeId};
use pessimist_trace::FaultRecord;

/// Returns the last fault that kept `hearer` from hearing one of `speakers` at some time between two events.
pub(super) fn silencer(
    run: &RunIndex<'_>,
    speakers: &[NodeId],
    hearer: NodeId,
    since: EventId,
    until: EventId,
) -> Option<EventId> {
    let faults = run.trace.faults();
    let before = &faults[..faults.partition_point(|record| record.event < until)];
    let disturbs = |record: &&FaultRecord| {
        let disturbs = speakers.iter().any(|speaker| disturbs(&record.fault, *speaker, hearer));
        disturbs && !is_over(before, record, since)
    };
    before.iter().rev().find(disturbs).map(|record| record.event)
}

/// Returns the fault that a repair ends.
pub(super) fn beginning(run: &RunIndex<'_>, end: &FaultRecord) -> Option<EventId> {
    let faults = run.trace.faults();
    let before = &faults[..faults.partition_point(|record| record.event < end.event)];
    before.iter().rev().find(|record| ends(&end.fault, &record.fault)).map(|record| record.event)
}

/// Returns the event that ends a fault.
pub fn end(run: &RunIndex<'_>, event: EventId) -> Option<EventId> {
    let begun = run.trace.fault(event)?;
    let later = run.trace.faults().iter().filter(|record| record.event > event);
    later.into_iter().find(|later| ends(&later.fault, &begun.fault)).map(|later| later.event)
}

/// Returns the mode that the last fault before an event gave to a node's disk.
pub(super) fn disk_before(run: &RunIndex<'_>, node: NodeId, at: EventId) -> Option<DiskMode> {
    let earlier = run.trace.faults().iter().rev().skip_while(|record| record.event >= at);
    let mut modes = earlier.filter_map(|record| match record.fault {
        Fault::Disk(who, mode) if who == node => Some(mode),
        _ => None,
    });
    modes.next()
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

/// Returns whether a fault was over at an event.
fn is_over(faults: &[FaultRecord], record: &FaultRecord, at: EventId) -> bool {
    let later = faults.iter().filter(|other| other.event > record.event && other.event <= at);
    later.into_iter().any(|other| ends(&other.fault, &record.fault))
}

/// Returns whether one fault repairs or replaces the other.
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
