//! The lines of a story that summarize: the counts of routine events that end each section, and the verdicts that end the story.

use super::{COLUMNS, StoryInput, VERDICT_HEADS};
use crate::events::adjacent_effects;
use crate::run_index::{End, Life, RunIndex};
use crate::words::{headed, op_kind};
use pessimist_node::{EventId, Fact, LossReason, Op, OperationId, SortedMap, SortedSet};
use pessimist_trace::internal::layout::glued;
use pessimist_trace::internal::{count_of, plain, spaced};
use pessimist_trace::{EventKind, Trace, grouped, hung, width};
use std::collections::BTreeSet;

/// The events that a story only counts, in order. They are collected once, because a story tries several layouts.
pub(super) struct Often {
    events: Vec<(EventId, Counted)>,
    /// The last event of each operation that ended, and the operation's position in the trace.
    ends: Vec<(EventId, usize)>,
}

#[derive(Clone, Copy)]
enum Counted {
    Round(&'static str),
    Lost(LossReason),
}

impl Often {
    pub fn from_run(run: &RunIndex<'_>) -> Self {
        let trace = run.trace;
        let counted = |id| match trace.record(id).kind() {
            EventKind::TimerFired if is_quiet_round(trace, id) => Some((id, Counted::Round(trace.name(id)))),
            EventKind::Lost => trace.loss(id).map(|reason| (id, Counted::Lost(reason))),
            _ => None,
        };
        let ends = run.lives.iter().enumerate().filter_map(|(position, life)| Some((life.end.as_ref()?.0, position)));
        let mut ends: Vec<(EventId, usize)> = ends.collect();
        ends.sort_unstable();
        Often { events: trace.ids().filter_map(counted).collect(), ends }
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
    let (mut rounds, mut losses) = (SortedMap::new(), SortedMap::new());
    for (_, counted) in between(&often.events, from, to) {
        match counted {
            Counted::Round(name) => *rounds.entry(*name).or_default() += 1,
            Counted::Lost(reason) => *losses.entry(*reason).or_default() += 1,
        }
    }
    let ended = operations(run, between(&often.ends, from, to), shown);
    let mut parts: Vec<String> = rounds.iter().map(|(name, count)| round(name, *count)).collect();
    let mut operations: Vec<String> = ended.ok.iter().map(|(kind, count)| count_of(*count, kind)).collect();
    if let Some(last) = operations.last_mut() {
        *last += if ended.all_ok { ", all ok" } else { " ok" };
    }
    parts.extend(operations);
    let others = [(ended.failed, "refused"), (ended.unknown, "unknown")];
    parts.extend(others.iter().filter(|it| it.0 > 0).map(|(count, how)| format!("{count} {how}")));
    parts.extend(losses.iter().map(|(reason, count)| lost(*reason, *count)));
    if parts.is_empty() {
        let is_sent = |id: &u32| run.trace.record(EventId(*id)).kind() == EventKind::Send;
        let messages = (from.0..to.0).filter(is_sent).count();
        parts.extend((messages > 0).then(|| count_of(messages, "message")));
    }
    parts
}

fn round(name: &str, count: usize) -> String {
    match spaced(name).as_str() {
        "round" => count_of(count, "round"),
        name => count_of(count, &format!("{name} round")),
    }
}

fn lost(reason: LossReason, count: usize) -> String {
    let what = count_of(count, "message");
    match reason {
        LossReason::Chance => format!("{what} lost by chance"),
        LossReason::Dropped => format!("{what} dropped"),
        LossReason::Cut => format!("{what} lost to the cut"),
        LossReason::Down => format!("{what} sent to crashed nodes"),
        LossReason::Full => format!("{what} lost at full inboxes"),
    }
}

/// Returns whether a timer fired and its handler only sent messages, without a fact: a heartbeat, a round of gossip.
fn is_quiet_round(trace: &Trace, id: EventId) -> bool {
    let mut sends = 0;
    for effect in adjacent_effects(trace, id) {
        match trace.fact(effect) {
            None => sends += 1,
            Some(Fact::Note(_)) => {}
            Some(_) => return false,
        }
    }
    sends > 0
}

/// Operations that ended in a part of the run and have no line in the story.
struct Ended {
    /// The number of successful operations, by kind.
    ok: SortedMap<&'static str, usize>,
    failed: usize,
    unknown: usize,
    /// Whether every operation that ended in this part succeeded, including those that have a line.
    all_ok: bool,
}

fn operations(run: &RunIndex<'_>, ends: &[(EventId, usize)], shown: &SortedSet<OperationId>) -> Ended {
    let mut ended = Ended { ok: SortedMap::new(), failed: 0, unknown: 0, all_ok: true };
    for &(_, position) in ends {
        let record = &run.trace.operations()[position];
        let Some((_, end)) = &run.lives[position].end else { continue };
        ended.all_ok &= matches!(end, End::Ok);
        if shown.contains(&record.operation.id) {
            continue;
        }
        match end {
            End::Ok => *ended.ok.entry(op_kind(&record.operation.op)).or_default() += 1,
            End::Failed => ended.failed += 1,
            End::GaveUp => ended.unknown += 1,
        }
    }
    ended
}

/// Maximum number of lines for the claims with the same result.
const SHOWN: usize = 5;
/// Maximum number of claims that have one line each. If there are more, claims share lines.
const ROOMY: usize = 3;

/// Returns the end of a story: verdicts, the outcomes of all operations, and the commands to run next.
pub(super) fn closing_lines(run: &RunIndex<'_>, input: &StoryInput) -> Vec<String> {
    let mut lines = vec![String::new(), "VERDICTS, this run only".to_owned()];
    promises(input, &mut lines);
    for (kind, tally) in tallies(run, input.lost.as_ref()) {
        let counts = tally.counts(run.applies, input.lost.is_some());
        lines.extend(item(&format!("  {kind}s  "), &counts.join("; ")));
    }
    if !input.measures.is_empty() {
        lines.extend(hung("MEASURES  ", &glued(&plain(&input.measures))));
    }
    let events = format!("{} events", grouped(run.trace.len() as u64));
    match &input.digest {
        Some(digest) => lines.push(format!("digest {}   {events}", plain(digest))),
        None => lines.push(events),
    }
    if !input.next.is_empty() {
        lines.push(String::new());
        lines.extend(headed("NEXT  ", input.next.iter().map(|command| plain(command))));
    }
    lines
}

/// Adds the verdicts: first broken promises, then expected violations, then claims that held.
fn promises(input: &StoryInput, lines: &mut Vec<String>) {
    for (standing, head) in VERDICT_HEADS {
        let mut texts: Vec<&String> =
            input.verdicts.iter().filter(|verdict| verdict.0 == standing).map(|verdict| &verdict.1).collect();
        let items_of = |texts: &[&String]| -> Vec<(Vec<String>, usize)> {
            let items = shared(texts, COLUMNS - head.len(), input.verbose);
            items.iter().map(|(text, claims)| (item(head, text), *claims)).collect()
        };
        let lines_of = |items: &[(Vec<String>, usize)]| -> usize { items.iter().map(|item| item.0.len()).sum() };
        let mut items = items_of(&texts);
        if lines_of(&items) > SHOWN && !input.verbose {
            // Raft keeps its own promises in almost every run, so they say less than what the author asks about.
            texts.sort_by_key(|text| text.starts_with("ElectionSafety: ") || text.ends_with("(--verbose)"));
            items = items_of(&texts);
        }
        let all = lines_of(&items);
        let room = if all <= SHOWN || input.verbose { all } else { SHOWN - 1 };
        let (mut used, mut left) = (0, texts.len());
        for (item, claims) in items {
            if used + item.len() > room {
                lines.push(format!("{head}{left} more (--verbose)"));
                break;
            }
            (used, left) = (used + item.len(), left - claims);
            lines.extend(item);
        }
    }
}

/// Puts claims on shared lines if there are many. Returns each line with its number of claims.
fn shared(texts: &[&String], room: usize, verbose: bool) -> Vec<(String, usize)> {
    let mut lines: Vec<(String, usize)> = Vec::new();
    let many = texts.len() > ROOMY && !verbose;
    for text in texts {
        match lines.last_mut().filter(|last| many && width(&last.0) + width(text) + 2 <= room) {
            Some((last, claims)) => (*last, *claims) = (format!("{last}; {text}"), *claims + 1),
            None => lines.push(((*text).clone(), 1)),
        }
    }
    lines
}

fn item(head: &str, text: &str) -> Vec<String> {
    hung(head, &plain(text))
}

/// The number of operations of one kind by outcome, and the fate of those with an unknown outcome.
#[derive(Default)]
pub(super) struct Tally {
    ok: usize,
    failed: usize,
    unknown: usize,
    kept: usize,
    never: usize,
    pending: usize,
    lost: usize,
    writes: bool,
}

impl Tally {
    pub fn all(&self) -> usize {
        self.ok + self.failed + self.unknown + self.pending
    }

    /// Returns the counts in words. `applies`: facts show which operations were applied. `judged`: a check determined which are lost.
    pub fn counts(&self, applies: bool, judged: bool) -> Vec<String> {
        let mut parts = vec![format!("{} ok", self.ok)];
        if self.failed > 0 {
            parts.push(format!("{} failed", self.failed));
        }
        if self.unknown > 0 {
            let mut fates = Vec::new();
            if applies && self.writes {
                let open = self.unknown - self.kept - self.never;
                let counts = [(self.kept, "kept"), (self.never, "never happened"), (open, "undecided")];
                fates.extend(counts.iter().filter(|it| it.0 > 0).map(|(count, what)| format!("{count} {what}")));
            }
            let fates = if fates.is_empty() { String::new() } else { format!(" ({})", fates.join(", ")) };
            parts.push(format!("{} unknown{fates}", self.unknown));
        }
        if (applies || judged) && self.writes && self.ok > 0 {
            parts.push(format!("{} ok-but-lost", self.lost));
        }
        if self.pending > 0 {
            parts.push(format!("{} open", self.pending));
        }
        parts
    }
}

pub(super) fn tallies(run: &RunIndex<'_>, lost: Option<&BTreeSet<OperationId>>) -> SortedMap<&'static str, Tally> {
    let mut tallies: SortedMap<&'static str, Tally> = SortedMap::new();
    for (record, life) in run.trace.operations().iter().zip(&run.lives) {
        let tally = tallies.entry(op_kind(&record.operation.op)).or_default();
        count(tally, &record.operation.op, life);
        // Without a check, an operation counts as lost if no node ever applied it for good.
        let is_lost = lost.map_or(!life.happened(), |lost| lost.contains(&record.operation.id));
        let is_acknowledged = matches!(life.end, Some((_, End::Ok))) && !record.operation.op.is_read();
        tally.lost += usize::from(is_acknowledged && is_lost);
    }
    tallies
}

fn count(tally: &mut Tally, op: &Op, life: &Life) {
    tally.writes |= !op.is_read();
    match &life.end {
        None => tally.pending += 1,
        Some((_, End::Ok)) => tally.ok += 1,
        Some((_, End::Failed)) => tally.failed += 1,
        Some((_, End::GaveUp)) => {
            tally.unknown += 1;
            tally.kept += usize::from(life.happened());
            tally.never += usize::from(life.never());
        }
    }
}
