//! Counts that a sweep's file does not store: the outcomes of its runs, and the notes about them.

use super::Run;
use crate::failure::{doubt_notes, leader_note, missed_plot, unmet_guards, waiting_faults};
use pessimist_check::Skip;
use pessimist_kernel::{NodeSelector, Rule, Trigger};
use pessimist_node::{SharedSort, SortedMap};
use pessimist_scenario::{CheckedRun, Scenario, skip_notes};
use pessimist_trace::{count_of, cut};

/// Maximum number of operations whose outcomes are counted, and of outcomes that are listed for one subject. Our choice.
const MOST_LISTED: usize = 10;
/// Maximum number of different outcomes of one subject to keep, so that a long sweep needs little memory.
const MOST_KEPT: usize = 1000;
/// Maximum width of an outcome.
const WIDEST: usize = 40;

#[derive(Debug, Default)]
pub struct Tally {
    seeds: u64,
    subjects: SortedMap<String, Subject>,
    missed_faults: Noted,
    unelected: Noted,
    missed_plots: Noted,
    /// The notes that every run has had, about faults that did nothing, missed guards and doubtful conditions; `None` before the first run.
    untested: Option<Vec<String>>,
    /// The same for handlers, if coverage is measured.
    idle_handlers: Option<Vec<String>>,
}

/// The notes about one run.
#[derive(Default)]
pub(super) struct Notes {
    missed_fault: Option<String>,
    unelected: Option<String>,
    missed_plot: Option<String>,
    untested: Vec<String>,
    idle_handlers: Option<Vec<String>>,
}

impl Notes {
    pub fn from_run(scenario: &Scenario, run: &CheckedRun) -> Self {
        let idle = skip_notes(scenario, &run.judge, |skip| !skip.spares_the_protocol());
        let doubts = doubt_notes(scenario, run);
        Notes {
            missed_fault: skip_notes(scenario, &run.judge, Skip::found_no_node).into_iter().next(),
            unelected: leader_note(scenario, &run.judge),
            missed_plot: missed_plot(scenario, run),
            untested: [waiting_faults(scenario, &run.judge), idle, unmet_guards(scenario, run), doubts].concat(),
            idle_handlers: run.judge.details().idle_handlers.clone(),
        }
    }
}

/// The number of seeds with one kind of note, and the first of them.
#[derive(Debug, Default)]
struct Noted {
    seeds: usize,
    first: Option<(u64, String)>,
}

impl Noted {
    fn add(&mut self, seed: u64, note: Option<&String>) {
        let Some(note) = note else { return };
        self.seeds += 1;
        self.first.get_or_insert_with(|| (seed, note.clone()));
    }

    fn describe(&self, summary: &str) -> Option<String> {
        let (seed, note) = self.first.as_ref()?;
        Some(format!("in {}, {summary}. In seed {seed}, {note}", count_of(self.seeds, "seed")))
    }
}

#[derive(Debug, Default)]
struct Subject {
    /// The number of seeds with an outcome.
    seeds: u64,
    /// For each outcome, the number of its seeds and the first of them.
    outcomes: SortedMap<String, (u64, u64)>,
}

pub(super) fn outcomes_of(scenario: &Scenario, run: &CheckedRun) -> Vec<(String, String)> {
    let labels = scenario.plan.rules.iter().filter(|rule| is_one_operation(rule)).filter_map(Rule::name);
    run.judge.outcomes(labels.take(MOST_LISTED))
}

fn is_one_operation(rule: &Rule) -> bool {
    rule.action.asker().is_some_and(|asker| !matches!(asker, NodeSelector::Each(_)))
        && matches!(rule.trigger, Trigger::At(_) | Trigger::On { times: 1, .. } | Trigger::Event { .. })
}

impl Tally {
    pub(super) fn add(&mut self, run: &Run) {
        self.seeds += 1;
        for (name, outcome) in &run.outcomes {
            let subject = self.subjects.entry(name.clone()).or_default();
            subject.seeds += 1;
            if subject.outcomes.len() < MOST_KEPT || subject.outcomes.contains_key(outcome) {
                subject.outcomes.entry(outcome.clone()).or_insert((0, run.seed)).0 += 1;
            }
        }

        let Notes { missed_fault, unelected, missed_plot, untested, idle_handlers } = &run.notes;
        self.missed_faults.add(run.seed, missed_fault.as_ref());
        self.unelected.add(run.seed, unelected.as_ref());
        self.missed_plots.add(run.seed, missed_plot.as_ref());
        self.untested.get_or_insert_with(|| untested.clone()).retain(|it| untested.contains(it));
        if let Some(idle) = idle_handlers {
            self.idle_handlers.get_or_insert_with(|| idle.clone()).retain(|it| idle.contains(it));
        }
    }

    /// Returns the number of seeds that were counted.
    pub fn seeds(&self) -> u64 {
        self.seeds
    }

    /// Returns each subject with its outcomes, the most frequent first: `n1 in 70 runs (seed 0)`.
    pub fn outcomes(&self) -> Vec<(&str, Vec<String>)> {
        let subjects = self.subjects.iter().map(|(name, subject)| (name.as_str(), subject.describe(self.seeds)));
        subjects.chain(self.missed_plot().map(|how_often| ("the plot", vec![how_often]))).collect()
    }

    /// Says how often the plot was missed: `missed in 3 (seed 0: ..)`.
    pub fn missed_plot(&self) -> Option<String> {
        let (seed, why) = self.missed_plots.first.as_ref()?;
        Some(format!("missed in {} (seed {seed}: {why})", self.missed_plots.seeds))
    }

    /// Describes the faults that did not happen, the leaders without a majority, and the handlers that never ran.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = self.untested.clone().unwrap_or_default();
        notes.extend(self.missed_faults.describe("a fault found no node"));
        notes.extend(self.unelected.describe("a node leads without a majority"));
        if let Some(idle) = self.idle_handlers.as_ref().filter(|idle| !idle.is_empty()) {
            notes.push(format!(
                "handlers that never ran in {}: {}",
                count_of(self.seeds as usize, "seed"),
                idle.join(", ")
            ));
        }
        notes
    }
}

impl Subject {
    fn describe(&self, all: u64) -> Vec<String> {
        let mut outcomes: Vec<_> = self.outcomes.iter().collect();
        outcomes.shared_sort_by_key(|(_, (count, _))| std::cmp::Reverse(*count));
        let runs = |count: u64| count_of(count as usize, "run");
        let mut parts = Vec::new();
        let mut unlisted = self.seeds;
        for (outcome, (count, seed)) in outcomes.into_iter().take(MOST_LISTED) {
            let seeds = if *count == all { "all runs".to_owned() } else { format!("{} (seed {seed})", runs(*count)) };
            parts.push(format!("{} in {seeds}", cut(outcome, WIDEST, "..")));
            unlisted -= count;
        }
        parts.extend((unlisted > 0).then(|| format!("others in {}", runs(unlisted))));
        parts.extend((self.seeds < all).then(|| format!("none in {}", runs(all - self.seeds))));
        parts
    }
}
