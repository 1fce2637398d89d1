//! The steps in which a server's log has lost entries. Logs are guessed from private fields, so they explain a failure and never judge.

use pessimist_explain::headed;
use pessimist_node::{EventId, GuessedLog};
use pessimist_scenario::Session;
use pessimist_trace::{EventKind, event_text};
use std::ops::RangeInclusive;

/// Maximum number of losses in a report.
const MOST_LOSSES: usize = 2;

/// Describes the last losses up to an event: those of the entry `index`, or else those that Raft never needs.
pub fn lost_entries(session: &mut dyn Session, until: EventId, index: Option<u64>) -> Vec<String> {
    let trace = session.trace();
    let is_step = |id: &EventId| {
        matches!(trace.record(*id).kind(), EventKind::Deliver | EventKind::TimerFired | EventKind::Boot)
    };
    let steps: Vec<EventId> = trace.ids().take_while(|id| *id <= until).filter(is_step).collect();
    let mut logs: Vec<Option<GuessedLog>> = vec![None; trace.cluster().names().len()];
    let mut losses = Vec::new();

    for step in steps {
        let Some(node) = session.trace().node(step) else { continue };
        let Some(inside) = session.simulation(step).and_then(|it| it.inside(step, node)) else { continue };
        let Some(log) = inside.log else { continue };
        let Some(before) = logs[node.index()].replace(log.clone()) else { continue };
        let Some(lost) = lost_indexes(&before, &log) else { continue };

        // Only the leader of a later term replaces entries (§5.3).
        let is_needless = before.terms.last().copied() == inside.badge.term;
        if index.map_or(is_needless, |index| lost.contains(&index)) {
            losses.push((step, lost, is_needless));
        }
    }

    if losses.iter().any(|(.., is_needless)| *is_needless) {
        losses.retain(|(.., is_needless)| *is_needless);
    }
    let last = &losses[losses.len().saturating_sub(MOST_LOSSES)..];
    let describe = |(step, lost, _): &(EventId, RangeInclusive<u64>, bool)| {
        let entries = match lost.clone().into_inner() {
            (first, last) if first == last => format!("entry {first}"),
            (first, last) => format!("entries {first} to {last}"),
        };
        format!("{step}  {}: its log loses {entries}", event_text(session.trace(), *step))
    };
    headed("LOGS    ", last.iter().map(describe))
}

/// Returns the indexes of the entries that are gone or replaced, and not in the snapshot.
fn lost_indexes(before: &GuessedLog, after: &GuessedLog) -> Option<RangeInclusive<u64>> {
    let is_lost = |index: &u64| match (term_at(before, *index), term_at(after, *index)) {
        (Some(old), Some(new)) => old != new,
        _ => *index > after.last,
    };
    Some((after.snapshot + 1..=before.last).find(is_lost)?..=before.last)
}

fn term_at(log: &GuessedLog, index: u64) -> Option<u64> {
    log.terms.iter().rev().nth(log.last.checked_sub(index)? as usize).copied()
}
