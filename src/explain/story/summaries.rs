//! The summaries of a story: the counts of routine events in a section or in a gap of the diagram, and the outcomes of all operations.

use super::fates::{Fate, applies_writes, fates};
use super::page::counts;
use crate::events::is_repair;
use crate::lists::occurrences;
use crate::run_index::{End, RunIndex};
use crate::words::{listed, op_kind};
use pessimist_node::{EventId, Fault, LossReason, Op, OperationId, SharedSort, SortedMap, SortedSet};
use pessimist_trace::{EventKind, FaultRecord, count_of};
use std::collections::BTreeSet;
use std::ops::Range;

/// Maximum number of letters in the summary of a gap that names each kind. Our choice: one line beside the lanes.
const LONGEST_SUMMARY: usize = 44;

/// The events that a story only counts, in order. They are collected once, because a story tries several layouts.
pub(super) struct Often {
    losses: Vec<(EventId, LossReason)>,
    /// The last event of each operation that ended, and the operation's position in the trace.
    ends: Vec<(EventId, usize)>,
}

impl Often {
    pub fn from_run(run: &RunIndex<'_>) -> Self {
        let trace = run.trace;
        let losses = trace.ids().filter_map(|id| Some((id, trace.loss(id)?))).collect();
        let ends = run.lives.iter().enumerate().filter_map(|(position, life)| Some((life.end.as_ref()?.0, position)));
        let mut ends: Vec<(EventId, usize)> = ends.collect();
        ends.shared_sort();
        Often { losses, ends }
    }
}

/// Returns the part of a list that happened from one event on, and before another.
fn between<T>(all: &[(EventId, T)], from: EventId, to: EventId) -> &[(EventId, T)] {
    let position = |event: EventId| all.partition_point(|(id, _)| *id < event);
    &all[position(from)..position(to)]
}

/// Summarizes the events of a section that have no line of their own.
pub(super) fn fold(
    run: &RunIndex<'_>,
    often: &Often,
    from: EventId,
    to: EventId,
    shown: &SortedSet<OperationId>,
) -> Vec<String> {
    let losses = occurrences(between(&often.losses, from, to).iter().map(|(_, reason)| *reason));
    let is_untold =
        |(_, position): &&(EventId, usize)| !shown.contains(&run.trace.operations()[*position].operation.id);
    let mut parts = outcomes(run, between(&often.ends, from, to).iter().filter(is_untold));
    parts.extend(losses.iter().map(|(reason, count)| lost(*reason, *count)));
    if parts.is_empty() {
        let is_sent = |id: &u32| run.trace.record(EventId(*id)).kind() == EventKind::Send;
        let messages = (from.0..to.0).filter(is_sent).count();
        parts.extend((messages > 0).then(|| format!("the nodes sent {}", count_of(messages, "message"))));
    }
    parts
}

/// Summarizes the events of a gap in a diagram in a few words: its faults and the ends of its operations, or else its messages.
/// Nobody misses the messages before the first row and after the last.
pub(super) fn meanwhile(
    run: &RunIndex<'_>,
    often: &Often,
    events: Range<EventId>,
    drawn: &SortedSet<EventId>,
) -> Option<String> {
    let is_hidden = |event: EventId| events.contains(&event) && !drawn.contains(&event);
    let ends = between(&often.ends, events.start, events.end).iter().filter(|(event, _)| is_hidden(*event));
    // The sentence of a forced timeout stands at its effect.
    let is_harmful =
        |record: &FaultRecord| !is_repair(record) && !matches!(record.fault, Fault::Expire(..) | Fault::Mark);
    let faults = run.trace.faults().iter().filter(|record| is_hidden(record.event) && is_harmful(record));

    let kinds = counts(faults.clone());
    let text = [outcomes(run, ends.clone()), Vec::from_iter((!kinds.is_empty()).then(|| listed(&kinds)))]
        .concat()
        .join("; ");
    if text.len() > LONGEST_SUMMARY {
        let succeeded =
            ends.clone().filter(|(_, position)| matches!(run.lives[*position].end, Some((_, End::Ok)))).count();
        let requests = format!("{succeeded} of {} succeeded", count_of(ends.count(), "request"));
        return Some(if kinds.is_empty() {
            requests
        } else {
            format!("{}; {requests}", count_of(faults.count(), "fault"))
        });
    }
    if !text.is_empty() {
        return Some(text);
    }

    let is_sent = |event: &EventId| run.trace.record(*event).kind() == EventKind::Send && is_hidden(*event);
    let messages = (events.start.0..events.end.0).map(EventId).filter(is_sent).count();
    let is_inside = events.start.0 > 0 && (events.end.0 as usize) < run.trace.len();
    (messages > 0 && is_inside).then(|| count_of(messages, "more message"))
}

fn lost(reason: LossReason, count: usize) -> String {
    let what = count_of(count, "message");
    let were = if count == 1 { "was" } else { "were" };
    match reason {
        LossReason::Chance => format!("{what} {were} lost on unreliable links"),
        LossReason::Dropped => format!("{what} {were} dropped"),
        LossReason::Cut => format!("{what} {were} lost on cut links"),
        LossReason::Down if count == 1 => format!("{what} went to a crashed node"),
        LossReason::Down => format!("{what} went to crashed nodes"),
        LossReason::Full => format!("{what} {were} lost at full inboxes"),
    }
}

/// Counts some ends of operations by outcome: `8 writes succeeded`, `3 requests got no answer`.
fn outcomes<'a>(run: &RunIndex<'_>, ends: impl Iterator<Item = &'a (EventId, usize)>) -> Vec<String> {
    let (mut ok, mut failed, mut unknown) = (SortedMap::<&str, usize>::new(), 0, 0);
    for &(_, position) in ends {
        match run.lives[position].end {
            Some((_, End::Ok)) => {
                *ok.entry(op_kind(&run.trace.operations()[position].operation.op)).or_default() += 1
            }
            Some((_, End::Failed)) => failed += 1,
            Some((_, End::GaveUp)) => unknown += 1,
            None => {}
        }
    }

    let succeeded: Vec<String> = ok.iter().map(|(kind, count)| count_of(*count, kind)).collect();
    let mut parts = Vec::from_iter((!succeeded.is_empty()).then(|| format!("{} succeeded", listed(&succeeded))));
    for (count, how) in [(failed, "failed"), (unknown, "got no answer")] {
        parts.extend((count > 0).then(|| format!("{} {how}", count_of(count, "request"))));
    }
    parts
}

/// The number of operations of one kind by outcome, and the fate of those with an unknown outcome.
#[derive(Default)]
pub(super) struct Tally {
    ok: usize,
    failed: usize,
    unknown: usize,
    fates: SortedMap<Fate, usize>,
    pending: usize,
    /// The number of acknowledged writes that are lost; `None` if the run does not show it.
    lost: Option<usize>,
    /// Whether `lost` is unknown because facts omit their operations.
    lacks_field: bool,
}

impl Tally {
    pub fn all(&self) -> usize {
        self.ok + self.failed + self.unknown + self.pending
    }

    /// Returns the count of each outcome in words.
    pub fn counts(&self) -> Vec<String> {
        let some = |count: usize, what: &str| (count > 0).then(|| format!("{count} {what}"));
        let lost = match self.lost {
            None if self.lacks_field => " (losses unknown: Applied lacks the field operation)".to_owned(),
            None => String::new(),
            Some(0) => " (none of them lost)".to_owned(),
            Some(count) => format!(" ({count} of them LOST afterwards)"),
        };
        let fates: Vec<String> = self.fates.iter().map(|(fate, count)| format!("{count} {}", fate.words())).collect();
        let fates = if fates.is_empty() { String::new() } else { format!(" ({})", fates.join(", ")) };
        let counts = [
            Some(format!("{} succeeded{lost}", self.ok)),
            some(self.failed, "failed"),
            some(self.unknown, &format!("unknown{fates}")),
            some(self.pending, "still open"),
        ];
        counts.into_iter().flatten().collect()
    }
}

/// Counts the operations of each kind, as `kind_of` names it. `lost` has the acknowledged writes that are lost, if a check determined them. `is_partial`: the
/// trace may lack events.
pub(super) fn tallies(
    run: &RunIndex<'_>,
    lost: Option<&BTreeSet<OperationId>>,
    is_partial: bool,
    kind_of: fn(&Op) -> &'static str,
) -> SortedMap<&'static str, Tally> {
    let mut tallies: SortedMap<&'static str, Tally> = SortedMap::new();
    let fates = fates(run);
    let shows_losses = lost.is_some() || !is_partial && applies_writes(run) && !run.omissions.in_appended();
    for (position, (record, life)) in run.trace.operations().iter().zip(&run.lives).enumerate() {
        let tally = tallies.entry(kind_of(&record.operation.op)).or_default();
        let is_write = !record.operation.op.is_read();
        match &life.end {
            None => tally.pending += 1,
            Some((_, End::Failed)) => tally.failed += 1,
            Some((_, End::Ok)) => {
                tally.ok += 1;
                tally.lacks_field |= is_write && run.omissions.in_applied();
                if is_write && shows_losses {
                    // Without a check, an operation counts as lost if no node ever applied it for good.
                    let is_lost = lost.map_or(!life.happened(), |lost| lost.contains(&record.operation.id));
                    *tally.lost.get_or_insert(0) += usize::from(is_lost);
                }
            }
            Some((_, End::GaveUp)) => {
                tally.unknown += 1;
                if let Some(fate) = fates.get(&position) {
                    *tally.fates.entry(*fate).or_default() += 1;
                }
            }
        }
    }
    tallies
}
