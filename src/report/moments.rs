//! The events after which a picture of the cluster is complete, in the debugger and on the page.

use pessimist_explain::goes_on;
use pessimist_node::{EventId, Fact, SimTime};
use pessimist_trace::{EventKind, Trace};

/// Returns the last event of the handler that an event belongs to, or the event before `limit`.
pub fn end_of_handler(trace: &Trace, mut event: EventId, limit: u32) -> EventId {
    while event.0 + 1 < limit && goes_on(trace, event) {
        event = EventId(event.0 + 1);
    }
    event
}

/// Returns the last event of the cluster's first boot.
pub fn booted(trace: &Trace) -> EventId {
    let at_start = trace.ids().take_while(|id| trace.record(*id).time() == SimTime::ZERO);
    let boots =
        at_start.filter(|id| trace.record(*id).kind() == EventKind::Boot && trace.incarnation(*id) == Some(0));
    let Some(last_boot) = boots.last() else { return EventId(0) };
    let started = end_of_handler(trace, last_boot, u32::MAX);

    // A node that is given an initial log writes it to its disk, and declares it only after the sync. Until then, its log looks empty.
    let later = (started.0 + 1..trace.len() as u32).map(EventId);
    let first_syncs = later.take_while(|id| trace.record(trace.handler_of(*id)).kind() == EventKind::SyncDone);
    let declared = first_syncs.filter(|id| matches!(trace.fact(*id), Some(Fact::Recovered { .. }))).last();

    declared.map_or(started, |fact| end_of_handler(trace, fact, u32::MAX))
}
