//! The results of a comparison: the outcomes and the measures of each candidate's runs.

use super::outcomes::{Checked, Checks, FAILS};
use super::runs::{RunResults, notes, own_figures, rows};
use super::{Distributions, Named};
use crate::commands::with_variant;
use pessimist_check::measures::{Figure, Summary};
use pessimist_node::{SimTime, SortedMap};
use pessimist_scenario::Scenario;
use pessimist_trace::{count_of, listed};
use std::ops::Range;

/// A scenario or a variant, with its results.
pub struct Candidate {
    /// Its name in tables and pictures: `A`.
    pub letter: String,
    pub scenario: String,
    pub variant: Option<String>,
    pub title: String,
    /// The measured part of the runs, with `--by`: `ann`.
    pub part: Option<String>,
    /// All measures: the results for properties, the scenarios' own measures, and ours. Every `Candidate` has the same list.
    pub summaries: Vec<Summary>,
    /// Sentences on faults that are outside the protocol's model or have done nothing, and on measures that runs lack.
    pub notes: Vec<String>,
}

impl Candidate {
    pub fn new(index: usize, called: &str, scenario: &Scenario, part: Option<&str>, summaries: Vec<Summary>) -> Self {
        let (variant, title) = (scenario.variant.clone(), scenario.title.clone());
        let part = part.map(str::to_owned);
        Candidate {
            letter: letter(index),
            scenario: called.to_owned(),
            variant,
            title,
            part,
            summaries,
            notes: Vec::new(),
        }
    }

    /// Returns the name of its scenario and variant: `raft/nemesis (vote-not-persisted)`.
    pub fn scenario_name(&self) -> String {
        with_variant(&self.scenario, self.variant.as_deref())
    }

    /// Returns the whole name, with the part of the runs if it measures only a part.
    pub fn name(&self) -> String {
        let part = self.part.as_ref().map(|part| format!(", {part}")).unwrap_or_default();
        self.scenario_name() + &part
    }

    /// Returns its variant, or else its scenario, with the part of the runs if it measures only a part.
    pub fn short_name(&self) -> String {
        let name = self.variant.as_ref().unwrap_or(&self.scenario);
        self.part.as_ref().map_or_else(|| name.clone(), |part| format!("{name}, {part}"))
    }

    /// Returns the number of its runs that a share counts.
    pub fn runs_with(&self, share: &Figure) -> usize {
        let summary = self.summaries.iter().find(|summary| summary.figure.name == share.name);
        summary.map_or(0, |summary| summary.readings.iter().flatten().filter(|it| it.value > 0.0).count())
    }

    pub fn is_without_clients(&self) -> bool {
        let mut operations = self.summaries.iter().filter(|summary| summary.figure.name == "operations");
        operations.all(|summary| summary.readings.iter().flatten().all(|asked| asked.value == 0.0))
    }
}

/// The compared scenarios and variants.
pub struct Candidates {
    pub all: Vec<Candidate>,
    pub seeds: Range<u64>,
    /// The options that change all scenarios alike, as typed: `--nodes 7`.
    pub changes: Vec<String>,
    /// The rows of the properties and expectations that some run breaks, each with its subject in words.
    pub broken: Vec<(&'static Figure, String)>,
    /// The measures that the scenarios define themselves.
    pub own: Vec<&'static Figure>,
    /// An end that cuts off none of the runs, if theirs has cut off some.
    pub needed_end: Option<SimTime>,
}

/// The whole runs of all compared scenarios.
pub struct Results {
    pub checks: Checks,
    /// The runs of each scenario, in the order of the seeds.
    pub runs: Vec<Vec<RunResults>>,
    /// For each scenario, the note that its faults are outside the protocol's model.
    pub excluded: Vec<Option<String>>,
}

impl Candidates {
    /// Returns the measures that any of them has, with a summary for each. A row that repeats the previous one is left out.
    pub fn figures(&self) -> Vec<(&'static Figure, Vec<&Summary>)> {
        let mut rows: Vec<(&'static Figure, Vec<&Summary>)> = Vec::new();
        for (index, Summary { figure, .. }) in self.all[0].summaries.iter().enumerate() {
            let row: Vec<&Summary> = self.all.iter().map(|candidate| &candidate.summaries[index]).collect();
            let repeats = |(_, last): &(_, Vec<&Summary>)| row.iter().zip(last).all(|(one, last)| one.repeats(last));
            if self.has_values(index) && !rows.last().is_some_and(repeats) {
                rows.push((figure, row));
            }
        }
        rows
    }

    /// Returns whether any run has the measure at this index of the summaries.
    pub fn has_values(&self, index: usize) -> bool {
        self.all.iter().any(|candidate| candidate.summaries[index].interval.is_some())
    }

    /// Returns the sentence that names what runs break; `None` if they only fail in other ways.
    pub fn verdict(&self) -> Option<String> {
        let broken: Vec<String> = self.broken.iter().map(|(_, words)| words.clone()).collect();
        if !broken.is_empty() {
            return Some(format!("Runs BREAK {}.", listed(&broken)));
        }
        let is_well = self.all.iter().all(|candidate| candidate.runs_with(&FAILS) == 0 && candidate.part.is_none());
        is_well.then(|| "No run breaks a property that was checked.".to_owned())
    }

    /// Returns the measures that differ, to be drawn, and a sentence that lists those that are the same in all.
    pub fn drawn(&self) -> (Vec<(&'static Figure, Vec<&Summary>)>, Option<String>) {
        let is_same = |row: &[&Summary]| row.iter().all(|one| one.interval == row[0].interval);
        let (same, drawn): (Vec<_>, Vec<_>) =
            self.figures().into_iter().partition(|(_, row)| row.len() > 1 && is_same(row));
        let same: Vec<&str> = same.iter().map(|(figure, _)| figure.words).collect();
        (drawn, (!same.is_empty()).then(|| format!("The same in all: {}.", same.join(", "))))
    }

    /// Returns whether no client performs any operation in any run.
    pub fn are_without_clients(&self) -> bool {
        self.all.iter().all(Candidate::is_without_clients)
    }

    /// Returns the distributions of one measure, with a curve for each candidate.
    pub fn distributions(&self, name: &str) -> Result<Distributions, String> {
        let is_one_scenario = self.all.iter().all(|candidate| candidate.scenario == self.all[0].scenario);
        let label = if is_one_scenario { Candidate::short_name } else { Candidate::name };
        Distributions::new(self, self.all.iter().map(label).collect(), name)
    }

    /// Returns the legend: the letters with the scenarios' names, one per line.
    pub fn legend(&self) -> Vec<String> {
        let width = self.all.iter().map(|candidate| candidate.name().len()).max().unwrap_or(0);
        let line =
            |candidate: &Candidate| format!("{}  {:width$}  {}", candidate.letter, candidate.name(), candidate.title);
        self.all.iter().map(line).collect()
    }

    /// Returns a sentence with the options that change all scenarios, if there are any.
    pub fn changed(&self) -> Option<String> {
        (!self.changes.is_empty()).then(|| format!("All runs use {}.", self.changes.join(" ")))
    }

    /// Returns each note about faults, with a list of its candidates. `name` gets the index of one.
    pub fn notes(&self, name: impl Fn(usize) -> String) -> Vec<(&str, String)> {
        let mut names: SortedMap<&str, Vec<String>> = SortedMap::new();
        for (index, candidate) in self.all.iter().enumerate() {
            for note in &candidate.notes {
                let same = names.entry(note).or_default();
                same.extend(Some(name(index)).filter(|name| !same.contains(name)));
            }
        }
        names.into_iter().map(|(note, names)| (note, listed(&names))).collect()
    }

    /// Describes the seeds: `50 seeds (0..50)`.
    pub fn seeds(&self) -> String {
        let Range { start, end } = self.seeds;
        format!("{} ({start}..{end})", count_of((end - start) as usize, "seed"))
    }
}

/// Returns `>` if an interval is above that of the first scenario and does not overlap it, `<` if it is below.
pub fn mark(first: &Summary, other: &Summary) -> &'static str {
    let bounds = |summary: &Summary| summary.interval.and_then(|interval| interval.bounds);
    // Nothing is known to lie above a lower bound.
    let is_above = |high: &Summary, low: &Summary| {
        low.interval.is_some_and(|interval| !interval.is_lower_bound)
            && bounds(high).zip(bounds(low)).is_some_and(|(high, low)| high.is_above(&low))
    };
    match (is_above(other, first), is_above(first, other)) {
        (true, _) => ">",
        (_, true) => "<",
        _ => "",
    }
}

/// The measures that a table leaves out if all its scenarios have clients.
const WITHOUT_CLIENTS: [&str; 5] = ["elections", "leaders", "messages", "leaderless_ms", "longest_leaderless_ms"];

impl Candidates {
    /// Summarizes whole runs. Each `values` scenarios in a row differ only in the value of a setting.
    pub fn from_runs(scenarios: &[Named], results: &Results, seeds: Range<u64>, values: usize) -> Candidates {
        let checked: Vec<Vec<&Checked>> =
            results.runs.iter().map(|runs| runs.iter().map(|run| &run.checked).collect()).collect();
        let (first_rows, own) = (results.checks.first_rows(&checked), own_figures(scenarios));

        let mut all = Vec::new();
        for (index, mut summaries) in first_rows.summaries.into_iter().enumerate() {
            let ((called, scenario), runs) = (&scenarios[index], &results.runs[index]);
            let curve = &results.runs[index - index % values..][..values];
            summaries.extend(rows(scenario, runs, &own, curve.iter().flatten().any(|run| run.has_terms)));

            let mut notes = notes(scenario, runs);
            notes.extend(
                results.excluded[index].clone().filter(|_| runs.iter().any(|it| it.checked.breaks_something())),
            );
            all.push(Candidate { notes, ..Candidate::new(index, called, scenario, None, summaries) });
        }

        let needed_end = common_end(scenarios, checked.iter().flatten().filter_map(|run| run.needed_end));
        Candidates { all, seeds, changes: Vec::new(), broken: first_rows.broken, own, needed_end }
    }

    /// Leaves out the measures of leaders and messages, if those of clients say more.
    pub fn shortened(mut self) -> Candidates {
        if !self.all.iter().any(Candidate::is_without_clients) {
            let is_kept =
                |name: &str| !WITHOUT_CLIENTS.contains(&name) || self.own.iter().any(|own| own.name == name);
            self.all.iter_mut().for_each(|it| it.summaries.retain(|summary| is_kept(summary.figure.name)));
        }
        self
    }
}

/// Returns one end for all scenarios that is as late as their runs need, and shortens none; `None` if no run needs a later end.
pub fn common_end(scenarios: &[Named], needed: impl Iterator<Item = SimTime>) -> Option<SimTime> {
    let latest = needed.max()?;
    Some(scenarios.iter().map(|(_, scenario)| scenario.plan.until).fold(latest, SimTime::max))
}

pub fn letter(index: usize) -> String {
    let letter = char::from(b'A' + (index % 26) as u8);
    if index < 26 { letter.to_string() } else { format!("{letter}{}", index / 26) }
}
