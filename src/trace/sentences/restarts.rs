//! Sentences for facts that a node declares again when it restarts. They say what it has kept, because nothing new has happened.

use super::facts::subject_text;
use super::operations::operation_name;
use super::values::value_text;
use crate::record::{EventKind, Trace};
use pessimist_node::{EventId, Fact, NodeId, bare};
use std::iter::successors;

/// Returns the restart whose handler has made an event, at once or after a sync.
pub fn restart_of(trace: &Trace, id: EventId) -> Option<EventId> {
    let mut causes = successors(trace.record(id).cause(), |cause| trace.record(*cause).cause());
    let handler = causes.find(|cause| trace.record(*cause).kind() != EventKind::SyncDone)?;
    trace.incarnation(handler).is_some_and(|times| times > 0).then_some(handler)
}

/// Describes a fact that only restates the past; `None` if the fact is news.
pub(super) fn restated(trace: &Trace, id: EventId, node: NodeId, fact: &Fact) -> Option<String> {
    // Some facts can be news even in a restart: a coordinator may decide to abort what it finds unfinished.
    let is_restart = || restart_of(trace, id).is_some();
    let is_repeated = || is_restart() && earlier_facts(trace, id).any(|earlier| earlier == (node, fact));

    Some(match fact {
        Fact::Prepared { about } if is_restart() || takes_over(trace, id, node, fact) => {
            format!("is still prepared to commit {}", subject_text(trace, about))
        }
        Fact::Settled { about, value } if is_repeated() => {
            format!("still knows the decision on {}: {}", subject_text(trace, about), bare(value))
        }
        Fact::Decided { value } if is_repeated() => {
            format!("still knows its decision: {}", value_text(trace.cluster(), value))
        }
        Fact::Shown { change, .. } if is_made_in_restart(trace, id, *change) && !is_repeated() => return None,
        // A restart shows all other changes from the disk. A search for each of them would grow with the square of the run.
        Fact::Shown { operation: Some(id), .. } if is_restart() => {
            format!("still has {}", operation_name(trace, *id))
        }
        Fact::Shown { .. } if is_restart() => "still has a change".to_owned(),
        Fact::Installed { index, .. } if is_restart() => format!("finds a snapshot up to entry {index} on its disk"),
        _ => return None,
    })
}

/// Returns whether an event belongs to a restart in which its node has declared that it makes a change.
fn is_made_in_restart(trace: &Trace, id: EventId, change: u64) -> bool {
    let Some(restart) = restart_of(trace, id) else { return false };
    let mut since_restart = own_past(trace, id).take_while(|earlier| *earlier > restart);
    since_restart
        .any(|earlier| matches!(trace.fact(earlier), Some(Fact::Changed { change: made, .. }) if *made == change))
}

/// Returns the earlier events of an event's node, the latest first.
pub(super) fn own_past(trace: &Trace, id: EventId) -> impl Iterator<Item = EventId> {
    successors(trace.previous(id), |later| trace.previous(*later))
}

/// Returns whether a leader repeats a fact of an earlier leader of its group. A replicated participant restarts in this way.
fn takes_over(trace: &Trace, id: EventId, node: NodeId, fact: &Fact) -> bool {
    let group = &trace.cluster().group_of(node).members;
    let is_election = |(by, earlier): (NodeId, &Fact)| by == node && matches!(earlier, Fact::BecameLeader { .. });

    earlier_facts(trace, id).any(is_election)
        && earlier_facts(trace, id).any(|(by, earlier)| group.contains(&by) && earlier == fact)
}

fn earlier_facts(trace: &Trace, id: EventId) -> impl Iterator<Item = (NodeId, &Fact)> {
    trace.facts().take_while(move |(earlier, ..)| *earlier < id).map(|(_, node, fact)| (node, fact))
}
