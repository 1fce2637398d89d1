//! The layout of a story: its sections, before the first fault and from each fault on, and the choice of moments if not all of them fit.

use super::Teller;
use super::findings::Stretches;
use super::moments::FEW;
use crate::events::is_repair;
use crate::lists::by_frequency;
use crate::run_index::RunIndex;
use pessimist_node::{EventId, Fault, SharedSort, SimSpan, SortedMap, SortedSet, fault_heading as class};
use pessimist_trace::{FaultRecord, Setting, Trace, count_of, idle_fault, own_fault_words};
use std::cmp::Reverse;

/// Minimum weight of moments that a story needs to make sense: a fault if there are few, a question, a violation.
pub(super) const HINGE: u32 = 100;
/// Minimum weight of a turning point.
pub(super) const TURN: u32 = 60;
/// Maximum number of moments in a section that is treated as one piece. Longer sections are divided into [`SLICES`], so that the
/// story of a long run does not show only its beginning.
const LONG: usize = 80;
const SLICES: usize = 8;
/// A section needs at least one `THIN`th of all events to have its own heading.
const THIN: usize = 14;

/// The lines of a section that are not moments: its heading, and its counts.
const SECTION_LINES: usize = 2;

/// The sections of a story and the indexes of the chosen moments.
pub(super) struct Page {
    pub sections: Vec<Section>,
    pub chosen: SortedSet<usize>,
    /// The chosen moments whose optional lines are shown as well.
    pub asides: SortedSet<usize>,
}

impl Page {
    pub fn tells_every_turning_point(&self, teller: &Teller<'_>) -> bool {
        let mut turning = teller.moments.iter().enumerate().filter(|(_, moment)| moment.weight >= TURN);
        turning.all(|(index, _)| self.chosen.contains(&index))
    }

    /// Returns the first section that is too small for its own heading, if there is one.
    fn thin(&self, teller: &Teller<'_>) -> Option<usize> {
        let chosen = |section: &Section| self.chosen.range(teller.within(section)).count();
        let least = teller.run.trace.len() / THIN;
        self.sections.iter().position(|section| chosen(section) < 2 || section.events() < least)
    }
}

/// Chooses the moments for a story of at most `limit` lines. Merges sections that are too small.
pub(super) fn fill(teller: &Teller<'_>, sections: Vec<Section>, limit: usize) -> Page {
    let mut page = Page { sections, chosen: SortedSet::new(), asides: SortedSet::new() };
    loop {
        choose(teller, &mut page, limit);
        match page.thin(teller).filter(|_| page.sections.len() > 1) {
            Some(index) => merge(teller, &mut page, index),
            None => return page,
        }
    }
}

fn choose(teller: &Teller<'_>, page: &mut Page, limit: usize) {
    // Questions are always chosen, because otherwise nobody would be asked.
    let questions = teller.moments.iter().enumerate().filter(|(_, moment)| moment.asks().is_some());
    (page.chosen, page.asides) = (questions.map(|(index, _)| index).collect(), SortedSet::new());
    let ranking = ranking(teller, &page.sections);
    let trace = teller.run.trace;
    let height = |index: &usize| teller.moments[*index].height(trace);
    let mut room =
        limit.saturating_sub(SECTION_LINES * page.sections.len() + page.chosen.iter().map(height).sum::<usize>());

    for &index in &ranking {
        // An effect is shown only together with its causes.
        let with = teller.with_causes(index, &page.chosen);
        let cost: usize = with.iter().map(height).sum();
        if !page.chosen.contains(&index) && cost <= room {
            room -= cost;
            page.chosen.extend(with);
        }
    }

    for &index in ranking.iter().filter(|index| page.chosen.contains(index)) {
        let cost = teller.moments[index].height_of(trace, &teller.moments[index].aside);
        if cost > 0 && cost <= room {
            room -= cost;
            page.asides.insert(index);
        }
    }
}

/// Returns all moments by priority: moments that the story needs, turning points, the rest. Within each class the sections take turns.
pub(super) fn ranking(teller: &Teller<'_>, sections: &[Section]) -> Vec<usize> {
    let mut ranked = Vec::new();
    for (nth, section) in sections.iter().enumerate() {
        let here = teller.within(section);
        let slices = if here.len() > LONG { SLICES } else { 1 };
        let slice = |index: usize| (nth, (index - here.start) * slices / here.len());
        let mut by_weight: Vec<usize> = here.clone().collect();
        by_weight.shared_sort_by_key(|&index| (Reverse(teller.moments[index].weight), index));
        let mut turns: SortedMap<_, usize> = SortedMap::new();
        for index in by_weight {
            let weight = teller.moments[index].weight;
            let class = if weight >= HINGE { 0 } else { 1 + usize::from(weight < TURN) };
            let turn = turns.entry((class, slice(index))).or_default();
            *turn += 1;
            ranked.push((class, *turn, Reverse(weight), index));
        }
    }
    ranked.shared_sort();
    ranked.into_iter().map(|ranked| ranked.3).collect()
}

/// A part of a run with its own heading.
pub(super) struct Section {
    title: Title,
    pub from: EventId,
    /// The first event after it.
    pub to: EventId,
}

/// The topic of a section.
#[derive(Clone, PartialEq)]
enum Title {
    Before,
    /// The time before the first fault, and that fault.
    Beginning,
    /// The fault of this name begins or ends.
    Fault {
        name: String,
        ends: bool,
        heading: String,
    },
    /// All faults, with the number of each kind.
    Faults(Vec<String>),
    After,
    /// The undivided run, with the number of faults of each kind if there are too many for a line each.
    Run(Vec<String>),
}

impl Title {
    /// Returns whether two titles are about the same change of the same fault.
    fn is_like(&self, other: &Title) -> bool {
        matches!((self, other), (Title::Fault { name, ends, .. }, Title::Fault { name: same, ends: also, .. }) if (name, ends) == (same, also))
    }
}

impl Section {
    pub fn heading(&self) -> String {
        let counted = |head: &str, counts: &[String]| match counts {
            [] => head.to_owned(),
            _ => format!("{head}: {}", counts.join(", ")),
        };
        match &self.title {
            Title::Before => "BEFORE THE FIRST FAULT".to_owned(),
            Title::Beginning => "THE BEGINNING".to_owned(),
            Title::Fault { heading, .. } => heading.clone(),
            Title::Faults(counts) => counted("THE FAULTS", counts),
            Title::After => "AFTER THE LAST FAULT".to_owned(),
            Title::Run(counts) => counted("THE RUN", counts),
        }
    }

    /// Returns whether the heading says what the scenario says about this fault.
    pub fn is_titled_by(&self, trace: &Trace, fault: &FaultRecord) -> bool {
        own_fault_words(trace, fault).is_some_and(|own| own.to_uppercase() == self.heading())
    }

    pub fn events(&self) -> usize {
        (self.to.0 - self.from.0) as usize
    }
}

/// Maximum number of sections, unless the run is undivided.
const MOST_SECTIONS: usize = 6;

/// Returns the ways to divide the run, the finest first: a section for each fault, one for all faults, or one for everything.
pub(super) fn choices(run: &RunIndex<'_>, stretches: &Stretches) -> Vec<Vec<Section>> {
    let trace = run.trace;
    let all = trace.len() as u32;
    let faults = trace.faults();
    // A heading above a question must not count the faults below it.
    let counted = |from: EventId| match faults.last() {
        Some(last) if stretches.are_same(from, last.event) => counts(faults),
        _ => Vec::new(),
    };
    let kinds = (faults.len() > FEW).then(|| counted(EventId(0)));
    let whole = vec![Section { title: Title::Run(kinds.unwrap_or_default()), from: EventId(0), to: EventId(all) }];
    if faults.iter().all(|record| matches!(record.fault, Fault::Mark)) {
        return vec![whole];
    }
    let ways = [one_each(run, faults), one_storm(trace, faults, counted(faults[0].event))];
    let ways = ways.into_iter().filter(|starts| starts.len() < MOST_SECTIONS).map(|mut starts| {
        if starts[0].0.0 > 0 {
            starts.insert(0, (EventId(0), Title::Before));
        }
        let ends = starts.iter().skip(1).map(|start| start.0).chain([EventId(all)]).collect::<Vec<_>>();
        starts.into_iter().zip(ends).map(|((from, title), to)| Section { title, from, to }).collect()
    });
    ways.chain([whole]).collect()
}

/// Merges a section that is too small into the next one. If it has lines, its title stays, because a heading must not name a later fault
/// than the lines below it. The last section merges into the one before it.
fn merge(teller: &Teller<'_>, page: &mut Page, thin: usize) {
    let section = page.sections.remove(thin);
    let has_lines = page.chosen.range(teller.within(&section)).next().is_some();
    match page.sections.get_mut(thin) {
        Some(next) => {
            next.from = section.from;
            if has_lines {
                next.title = if section.title == Title::Before { Title::Beginning } else { section.title };
            }
        }
        None => page.sections[thin - 1].to = section.to,
    }
}

/// Returns a heading for each fault. Faults with the same label or the same time share one.
fn one_each(run: &RunIndex<'_>, faults: &[FaultRecord]) -> Vec<(EventId, Title)> {
    let trace = run.trace;
    let mut starts: Vec<(EventId, Title)> = Vec::new();
    for record in faults.iter().filter(|record| !matches!(record.fault, Fault::Mark)) {
        if idle_fault(trace, record.event).is_some() && !starts.is_empty() {
            continue;
        }
        let title = title(run, record);
        let same = |last: &(EventId, Title)| {
            last.1.is_like(&title) || trace.record(last.0).time() == trace.record(record.event).time()
        };
        if !starts.last().is_some_and(same) {
            starts.push((record.event, title));
        } else if let (Some(last), Fault::Cut(_)) = (starts.last_mut(), &record.fault)
            && trace.fault(last.0).is_some_and(|it| it.label.is_none() && matches!(it.fault, Fault::Heal(_)))
        {
            // The links were healed only to be cut in another way.
            last.1 = title;
        }
    }
    starts
}

fn title(run: &RunIndex<'_>, record: &FaultRecord) -> Title {
    let name = record.label.clone().unwrap_or_else(|| class(&record.fault).to_owned());
    let heading = own_fault_words(run.trace, record).unwrap_or_else(|| default_heading(run, record)).to_uppercase();
    Title::Fault { name, ends: record.ends, heading }
}

/// Returns the heading for a fault without words of its own. Its label is no heading, because it need not be English.
fn default_heading(run: &RunIndex<'_>, record: &FaultRecord) -> &'static str {
    // Faults of the same time share the heading.
    let time = |fault: &FaultRecord| run.trace.record(fault.event).time();
    let last = || run.trace.faults().iter().rfind(|other| time(other) == time(record)).unwrap_or(record);
    let in_force = || run.trace.spells().after(last().event);
    let links_stay_cut = || in_force().any(|spell| spell.setting == Setting::Cut);
    let network_stays_faulty = || in_force().any(|spell| !spell.links().is_empty());

    match (&record.fault, record.fault.mends()) {
        // Another fault, or the scenario's own setting, applies again.
        (Fault::Slow(..) | Fault::Loss(..) | Fault::Lag(..) | Fault::Disk(..), false) if record.ends => {
            "a fault ends"
        }
        (Fault::Crash(_), _) => "a crash",
        (Fault::Restart(_), _) => "a restart",
        (Fault::Pause(_), _) => "a pause",
        (Fault::Resume(_), _) => "the pause is over",
        (Fault::Slow(..), false) => "a slow node",
        (Fault::Slow(..), true) => "the node is quick again",
        (Fault::Expire(..), _) => "a forced timeout",
        (Fault::Cut(_), _) => "the network is cut (a partition)",
        (Fault::Heal(_), _) if links_stay_cut() => "a repair, but some links stay cut",
        (Fault::Heal(_), _) => "the cut is repaired",
        (Fault::Loss(_, Some(0) | None) | Fault::Lag(_, SimSpan::ZERO) | Fault::Release(_), _)
            if network_stays_faulty() =>
        {
            "a repair, but the network still has a fault"
        }
        (Fault::Loss(_, Some(0)), _) => "the network loses nothing",
        (Fault::Loss(..), false) => "the network loses messages",
        (Fault::Lag(..), false) => "the network is slow",
        (Fault::Hold(_), _) => "the network holds back messages",
        (Fault::Loss(..) | Fault::Lag(..) | Fault::Release(_), _) => "the network is repaired",
        (Fault::Drop(..), _) => "a lost message",
        (Fault::Delay(..), _) => "a late message",
        (Fault::Arrive(..), _) => "a message with a fixed delay",
        (Fault::Duplicate(..), _) => "a duplicated message",
        (Fault::Disk(..), false) => "a faulty disk",
        (Fault::Disk(..), true) if run.trace.spells().ended_by(record.event).is_some() => "the disk is repaired",
        (Fault::Disk(..), true) => "a disk changes",
        (Fault::Wipe(_), _) => "a wiped disk",
        (Fault::Clock(..), false) => "a clock changes",
        // The clock keeps the error that it has gathered, so it is not repaired.
        (Fault::Clock(..), true) => "a fault of a clock ends",
        (Fault::Mark, _) => "a named moment",
    }
}

/// Returns one heading for all faults, with their counts, and one for the time after the last fault.
fn one_storm(trace: &Trace, faults: &[FaultRecord], counts: Vec<String>) -> Vec<(EventId, Title)> {
    let mut starts = vec![(faults[0].event, Title::Faults(counts))];
    let last = faults[faults.len() - 1].event;
    let after = Some(EventId(last.0 + 1)).filter(|after| (after.0 as usize) < trace.len());
    if let Some(after) = after.filter(|after| trace.len() as u32 - after.0 > 20) {
        starts.push((after, Title::After));
    }
    starts
}

/// Counts the faults of each kind without their repairs, the most frequent first.
pub(super) fn counts<'a>(faults: impl IntoIterator<Item = &'a FaultRecord>) -> Vec<String> {
    let faults = faults.into_iter().filter(|record| !matches!(record.fault, Fault::Mark) && !is_repair(record));
    by_frequency(faults.map(|record| class(&record.fault)))
        .into_iter()
        .map(|(class, count)| count_of_class(count, class))
        .collect()
}

/// Counts faults with one heading: `2 crashes`, `2 changes of pace`.
fn count_of_class(count: usize, class: &str) -> String {
    match class.split_once(" of ") {
        Some((noun, rest)) => format!("{} of {rest}", count_of(count, noun)),
        None => count_of(count, class),
    }
}
