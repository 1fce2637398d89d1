//! Describes data that nodes have lost: unsynced writes in a crash, and committed entries. A failure often shows only much later.

use pessimist_explain::{RunIndex, listed};
use pessimist_node::{EventId, Fault, NodeId, SortedMap};
use pessimist_scenario::{Session, stall_lines};
use pessimist_trace::{Trace, count_of, idle_fault};

/// Maximum number of crashes that are examined, because each needs a replay. Our choice.
const LAST_CRASHES: usize = 20;

/// Returns the lines below a story, about the losses up to an event.
pub(super) fn describe(session: &mut dyn Session, until: EventId) -> Vec<String> {
    let dropped = first_committed_drop(session.trace(), until).map(|(_, words)| words);
    let losses = lost_writes(session, until).into_iter().chain(dropped);
    losses.flat_map(|words| stall_lines("lost", &words)).map(|line| format!("  {line}")).collect()
}

/// Returns the first event in which a node drops a committed entry, and its description.
pub(super) fn first_committed_drop(trace: &Trace, until: EventId) -> Option<(EventId, String)> {
    let index = RunIndex::from_trace(trace);
    let mut drops = index.truncations.iter().filter(|drop| drop.committed && drop.event <= until);
    let first = drops.next()?;

    let node = trace.cluster().name(first.node);
    let mut words = match first.first == first.last {
        true => format!("{node} drops its COMMITTED entry {}", first.first),
        false => format!("{node} drops its entries {} to {}; at least one is COMMITTED", first.first, first.last),
    };
    if let later @ 1.. = drops.count() {
        words += &format!(" (the first of {} such steps)", later + 1);
    }
    Some((first.event, words))
}

/// Describes the writes that crashes have lost up to an event, if there are any.
pub(super) fn lost_writes(session: &mut dyn Session, until: EventId) -> Option<String> {
    let trace = session.trace();
    let faults = trace.faults().iter().rev().filter(|record| record.event <= until);
    let crashes = faults.filter_map(|record| match record.fault {
        Fault::Crash(node) if idle_fault(trace, record.event).is_none() => Some((record.event, node)),
        _ => None,
    });
    let crashes: Vec<(EventId, NodeId)> = crashes.take(LAST_CRASHES).collect();

    // Each node keeps the last of its crashes that has lost something.
    let mut lost = SortedMap::new();
    for (crash, node) in crashes.into_iter().rev() {
        if let writes @ 1.. = session.simulation(crash).map_or(0, |it| it.lost_writes(crash, node)) {
            lost.insert(node, writes);
        }
    }

    let cluster = session.trace().cluster();
    let parts: Vec<String> = lost
        .iter()
        .map(|(node, writes)| format!("{} of {}", count_of(*writes, "write"), cluster.name(*node)))
        .collect();
    (!parts.is_empty())
        .then(|| format!("in a crash, {}: written to the disk, but no sync had made that durable", listed(&parts)))
}
