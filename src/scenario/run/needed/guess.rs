//! Guesses the causes of a violation from its trace alone, for runs that cannot be repeated.

use pessimist_explain::{Causes, Certainty, NeededFault, RunIndex, bearing_faults};
use pessimist_node::{EventId, Fault, LossReason, SharedSort};
use pessimist_trace::{EventKind, FaultRecord, Trace};

/// Returns the faults that are near a violation at `event`: those that affected the event, the one that has lost the first message which
/// a blamed operation has caused, and the last crash since the first blamed event of a node that has led to the violation.
pub fn guess_causes(run: &RunIndex, culprits: &[EventId], event: EventId) -> Causes {
    let trace = run.trace;
    if trace.faults().is_empty() {
        return Causes::default();
    }
    let first = culprits.iter().copied().min().unwrap_or(event);
    let loss = first_loss(trace, culprits, first, event);
    let mut needed = bearing_faults(run, event);
    let chain = std::iter::successors(Some(event), |it| trace.record(*it).cause());
    let nodes: Vec<_> = chain.filter_map(|it| trace.node(it)).collect();
    let crash = trace.faults().iter().rfind(|record| {
        (first..event).contains(&record.event) && matches!(record.fault, Fault::Crash(node) if nodes.contains(&node))
    });
    let near = crash.into_iter().chain(loss.and_then(|loss| fault_behind(trace, loss)));
    needed.extend(near.map(|record| NeededFault { event: record.event, from_start: None }));
    needed.shared_sort_by_key(|fault| fault.event);
    needed.dedup();
    Causes { needed, messages: loss.into_iter().collect(), certainty: Certainty::Guessed, ..Causes::default() }
}

fn first_loss(trace: &Trace, culprits: &[EventId], first: EventId, last: EventId) -> Option<EventId> {
    let mut caused: Vec<EventId> = Vec::new();
    (first.0..last.0).map(EventId).find(|id| {
        let record = trace.record(*id);
        let is_caused = record.kind() == EventKind::Operation && culprits.contains(id)
            || record.cause().is_some_and(|cause| caused.binary_search(&cause).is_ok());
        caused.extend(is_caused.then_some(*id));
        is_caused && record.kind() == EventKind::Lost
    })
}

/// Returns the last fault that can have lost a message.
fn fault_behind(trace: &Trace, loss: EventId) -> Option<&FaultRecord> {
    let send = trace.record(loss).cause()?;
    let (link, reason) = ((trace.node(send)?, trace.peer(send)?), trace.loss(loss)?);
    trace.faults().iter().filter(|record| record.event < loss).rfind(|record| match (&record.fault, reason) {
        (Fault::Cut(links), LossReason::Cut) | (Fault::Loss(links, Some(_)), LossReason::Chance) => {
            links.contains(&link)
        }
        (Fault::Crash(node), LossReason::Down) => *node == link.1,
        _ => false,
    })
}
