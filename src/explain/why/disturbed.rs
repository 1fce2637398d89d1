//! The faults behind lost or late messages and behind silence.

use super::Explainer;
use pessimist_node::{ClockChange, DiskMode, EventId, Fault, LossReason, NodeId};
use pessimist_trace::{EventKind, FaultRecord};
use std::mem::discriminant;

impl Explainer<'_> {
    /// Returns the last matching fault that was active at an event.
    fn active(&self, at: EventId, wanted: impl Fn(&Fault) -> bool) -> Option<EventId> {
        let earlier = self.trace.faults().iter().rev().filter(|record| record.event < at);
        let earlier = earlier.filter(|record| !is_end(record) && wanted(&record.fault));
        let mut earlier = earlier.map(|record| record.event);
        earlier.find(|event| self.end_of_fault(*event).is_none_or(|end| end > at))
    }

    /// Returns the event that ended a fault.
    pub(super) fn end_of_fault(&self, event: EventId) -> Option<EventId> {
        let later = self.trace.faults().iter().filter(|record| record.event > event);
        later.map(|record| record.event).find(|later| self.what_it_mends(*later) == Some(event))
    }

    /// Returns the fault that a repair ends; `None` if the event is no repair.
    pub(super) fn what_it_mends(&self, event: EventId) -> Option<EventId> {
        let record = self.trace.fault(event)?;
        let mended = &record.fault;
        let is_it = |fault: &Fault| match (mended, fault) {
            (Fault::Restart(a), Fault::Crash(b)) | (Fault::Resume(a), Fault::Pause(b)) => a == b,
            (Fault::Heal(a), Fault::Cut(b)) | (Fault::Release(a), Fault::Hold(b)) => {
                b.iter().any(|link| a.contains(link)) || (a.carrier.is_some() && a.carrier == b.carrier)
            }
            (Fault::Lag(a, _), Fault::Lag(b, _)) | (Fault::Loss(a, _), Fault::Loss(b, _)) => {
                b.iter().any(|link| a.contains(link))
            }
            (Fault::Clock(a, ClockChange::Thaw), Fault::Clock(b, ClockChange::Freeze)) => a == b,
            (Fault::Clock(a, one), Fault::Clock(b, other)) => a == b && discriminant(one) == discriminant(other),
            (Fault::Slow(a, _), Fault::Slow(b, _)) | (Fault::Disk(a, _), Fault::Disk(b, _)) => a == b,
            _ => false,
        };
        if !is_end(record) {
            return None;
        }
        let earlier = self.trace.faults().iter().rev().filter(|record| record.event < event && !is_end(record));
        earlier.filter(|record| is_it(&record.fault)).map(|record| record.event).next()
    }

    /// Returns the fault that lost a message: its receiver's crash, a cut, a lossy link, or a full inbox.
    pub(super) fn fault_behind_loss(&self, lost: EventId) -> Option<EventId> {
        let trace = self.trace;
        let send = trace.record(lost).cause()?;
        let (from, to) = (trace.node(send)?, trace.peer(send)?);
        let did = |fault: &Fault| match trace.loss(lost) {
            Some(LossReason::Down) => matches!(fault, Fault::Crash(node) if *node == to),
            Some(LossReason::Cut) => matches!(fault, Fault::Cut(links) if links.contains(&(from, to))),
            Some(LossReason::Dropped) => matches!(fault, Fault::Drop(a, b) if (*a, *b) == (from, to)),
            Some(LossReason::Full) => matches!(fault, Fault::Slow(node, _) | Fault::Pause(node) if *node == to),
            _ => false,
        };
        if trace.loss(lost) == Some(LossReason::Chance) {
            return self.active(send, |fault| matches!(fault, Fault::Loss(links, _) if links.contains(&(from, to))));
        }
        let faults = trace.faults().iter().rev().filter(|record| record.event < lost && !is_end(record));
        faults.filter(|record| did(&record.fault)).map(|record| record.event).next()
    }

    /// Returns the fault that kept a message from arriving before an event: a fault of the message, its link or its receiver.
    pub(in crate::why) fn fault_behind_delay(&self, send: EventId, at: EventId) -> Option<EventId> {
        let trace = self.trace;
        let ends = (trace.node(send)?, trace.peer(send)?);
        let of_it = |record: &&FaultRecord| trace.record(record.event).cause() == Some(send);
        let own = trace.faults().iter().find(of_it).map(|record| record.event);
        let on_link = |fault: &Fault| match fault {
            Fault::Lag(links, _) | Fault::Hold(links) | Fault::Cut(links) => links.contains(&ends),
            _ => false,
        };
        let at_receiver =
            |fault: &Fault| matches!(fault, Fault::Pause(node) | Fault::Slow(node, _) if *node == ends.1);
        own.or_else(|| self.active(send, on_link))
            .or_else(|| self.active(at, |fault| on_link(fault) || at_receiver(fault)))
    }

    /// Returns the fault that delays a running node at an event: a slow or full disk, or slow processing.
    pub(in crate::why) fn slowed(&self, node: NodeId, at: EventId) -> Option<EventId> {
        self.active(at, |fault| match fault {
            Fault::Slow(who, _) | Fault::Disk(who, DiskMode::Slow(_) | DiskMode::Full) => *who == node,
            _ => false,
        })
    }

    /// Returns the fault that kept a node from hearing another between two events. `from` is the last message that it did hear.
    pub(in crate::why) fn silencing(
        &self,
        speaker: NodeId,
        hearer: NodeId,
        from: EventId,
        to: EventId,
    ) -> Option<EventId> {
        let trace = self.trace;
        let silences = |fault: &Fault| match fault {
            Fault::Crash(node) | Fault::Pause(node) => *node == speaker,
            Fault::Cut(links) | Fault::Hold(links) => links.contains(&(speaker, hearer)),
            _ => false,
        };
        // A message in transit can arrive after its sender's crash.
        let sent = trace.record(from).cause().unwrap_or(from);
        let faults = trace.faults().iter().filter(|record| sent < record.event && record.event < to);
        let silenced = faults.filter(|record| silences(&record.fault)).map(|record| record.event).next();
        silenced.or_else(|| {
            let later = trace.events_of(speaker).rev().skip_while(|id| *id >= to).take_while(|id| *id > sent);
            let to_it = |id: &EventId| trace.record(*id).kind() == EventKind::Send && trace.peer(*id) == Some(hearer);
            let unheard = later.filter(to_it).filter_map(|send| match trace.end_of(send) {
                Some(end) if end < to && trace.record(end).kind() == EventKind::Lost => self.fault_behind_loss(end),
                Some(end) if end < to => None,
                _ => self.fault_behind_delay(send, to),
            });
            unheard.last().or_else(|| self.slowed(speaker, to))
        })
    }
}

/// Returns whether this event ends a fault and does not begin one.
pub(super) fn is_end(record: &FaultRecord) -> bool {
    record.ends || record.fault.mends()
}
