//! The sections of a story: before the first fault, and from each fault on.

use super::moments::{FEW, class};
use crate::run_index::RunIndex;
use pessimist_node::{EventId, Fault, SortedMap};
use pessimist_trace::grouped;
use pessimist_trace::internal::count_of;
use pessimist_trace::{FaultRecord, Trace};

/// A part of a run with its own heading.
pub(super) struct Section {
    pub title: String,
    pub from: EventId,
    /// The first event after it.
    pub to: EventId,
}

/// Maximum number of sections, unless the run is undivided.
const MOST: usize = 6;

/// Returns the ways to divide the run, the finest first: a section for each fault, one for all faults, or one for everything.
pub(super) fn choices(run: &RunIndex<'_>) -> Vec<Vec<Section>> {
    let trace = run.trace;
    let all = trace.len() as u32;
    let faults = trace.faults();
    let whole = vec![Section { title: whole(faults), from: EventId(0), to: EventId(all) }];
    if faults.iter().all(|record| matches!(record.fault, Fault::Mark)) {
        return vec![whole];
    }
    let ways = [one_each(trace, faults), one_storm(trace, faults)];
    let ways = ways.into_iter().filter(|starts| starts.len() < MOST).map(|mut starts| {
        if starts[0].0.0 > 0 {
            starts.insert(0, (EventId(0), "BEFORE THE FIRST FAULT".to_owned()));
        }
        let ends = starts.iter().skip(1).map(|start| start.0).chain([EventId(all)]).collect::<Vec<_>>();
        starts.into_iter().zip(ends).map(|((from, title), to)| Section { title, from, to }).collect()
    });
    ways.chain([whole]).collect()
}

/// Merges a section that is too small into the next one. The next one keeps its title, unless it is only the end of the same
/// fault. The last section merges into the one before it.
pub(super) fn merge(sections: &mut Vec<Section>, thin: usize) {
    let section = sections.remove(thin);
    match sections.get_mut(thin) {
        Some(next) => {
            next.from = section.from;
            if next.title.starts_with(&section.title) {
                next.title = section.title;
            }
        }
        None => sections[thin - 1].to = section.to,
    }
}

/// Returns the heading of an undivided run. If there are too many faults for a line each, it counts them.
fn whole(faults: &[FaultRecord]) -> String {
    let counts = counts(faults);
    if counts.len() <= 1 || faults.len() <= FEW {
        "THE RUN".to_owned()
    } else {
        format!("THE RUN: {}", counts.join(", "))
    }
}

/// Returns a heading for each fault. Faults with the same label or the same time share one.
fn one_each(trace: &Trace, faults: &[FaultRecord]) -> Vec<(EventId, String)> {
    let mut starts: Vec<(EventId, String)> = Vec::new();
    for record in faults.iter().filter(|record| !matches!(record.fault, Fault::Mark)) {
        let title = title(record);
        let same = |last: &(EventId, String)| {
            last.1 == title || trace.record(last.0).time() == trace.record(record.event).time()
        };
        if !starts.last().is_some_and(same) {
            starts.push((record.event, title));
        }
    }
    starts
}

fn title(record: &FaultRecord) -> String {
    let name = record.label.clone().unwrap_or_else(|| class(&record.fault).to_owned());
    let name = name.replace(['_', '-'], " ").to_uppercase();
    if record.ends { format!("{name} ENDS") } else { name }
}

/// Returns one heading for all faults, which counts them, and one for the time after the last fault.
fn one_storm(trace: &Trace, faults: &[FaultRecord]) -> Vec<(EventId, String)> {
    let mut starts = vec![(faults[0].event, format!("THE FAULTS: {}", counts(faults).join(", ")))];
    let last = faults[faults.len() - 1].event;
    let after = Some(EventId(last.0 + 1)).filter(|after| (after.0 as usize) < trace.len());
    if let Some(after) = after.filter(|after| trace.len() as u32 - after.0 > 20) {
        starts.push((after, "AFTER THE LAST FAULT".to_owned()));
    }
    starts
}

/// Counts the faults of each kind, the most frequent first.
fn counts(faults: &[FaultRecord]) -> Vec<String> {
    let mut counts: SortedMap<&'static str, usize> = SortedMap::new();
    for record in faults.iter().filter(|record| !matches!(record.fault, Fault::Mark)) {
        *counts.entry(class(&record.fault)).or_default() += 1;
    }
    let mut counts: Vec<_> = counts.into_iter().collect();
    counts.sort_by_key(|count| std::cmp::Reverse(count.1));
    counts.into_iter().map(|(class, count)| plural(count, class)).collect()
}

fn plural(count: usize, class: &str) -> String {
    match class.split_once(" of ") {
        Some((noun, rest)) if count > 1 => format!("{} {noun}s of {rest}", grouped(count as u64)),
        _ => count_of(count, class),
    }
}
