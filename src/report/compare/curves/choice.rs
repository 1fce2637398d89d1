//! Chooses the few measures that a reader sees first.
//!
//! Broken properties and expectations come first, and then a scenario's own measures. Then come those that clearly change, at most one for each topic, and then those that may change
//! or stay the same. A measure *clearly changes* if two of its confidence intervals do not overlap.

use super::{Curves, MeasureIndex, Plotted};
use crate::compare::results::mark;
use pessimist_check::measures::Summary;
use pessimist_explain::distinct;

/// Maximum number of main measures: as many as fit beside each other in a table, and on one screen as plots.
const MAIN: usize = 4;

/// Maximum number of broken properties among them. One bug often breaks several.
const BROKEN: usize = 2;

/// The topics, from harm to cost, each with the measures that can stand for it.
const TOPICS: [&[&str]; 11] = [
    &["runs_that_lost_percent", "honest_edits_lost"],
    &["stale_reads_percent"],
    &["in_doubt_ms"],
    &["nodes_reached"],
    &["all_heard_ms"],
    &["available_percent"],
    &["longest_leaderless_ms"],
    &["write_p50_ms", "read_p50_ms"],
    &["messages_per_operation", "messages"],
    &["elections"],
    &["longest_silence_ms"],
];

/// The importance of a measure for the comparison, the highest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Change {
    Clear,
    Unclear,
    None,
}

impl Curves {
    /// Returns the main measures.
    pub(super) fn main_measures(&self) -> Vec<MeasureIndex> {
        let known = self.known_measures();
        let named = |name: &str| known.iter().copied().find(|measure| self.figure(*measure).name == name);

        let mut broken = known.clone();
        broken.retain(|measure| self.candidates.broken.iter().any(|(it, _)| it.name == self.figure(*measure).name));
        broken.sort_by(|one, other| self.highest(*other).total_cmp(&self.highest(*one)));
        broken.truncate(BROKEN);

        let best_of = |topic: &&[&str]| topic.iter().filter_map(|name| named(name)).min_by_key(|it| self.change(*it));
        let mut topics: Vec<MeasureIndex> = TOPICS.iter().filter_map(best_of).collect();
        topics.retain(|measure| self.highest(*measure) > 0.0 || self.figure(*measure).name == "available_percent");
        topics.sort_by_key(|measure| self.change(*measure));

        let own = self.candidates.own.iter().filter_map(|figure| named(figure.name));
        distinct(broken.into_iter().chain(own).chain(topics)).into_iter().take(MAIN).collect()
    }

    /// Returns the measures that get a plot.
    pub(super) fn plotted(&self, plotted: Plotted) -> Vec<MeasureIndex> {
        let mut measures = self.main_measures();
        if plotted == Plotted::All {
            let mut others = self.known_measures();
            others.retain(|measure| !measures.contains(measure) && self.change(*measure) != Change::None);
            measures.extend(others);
        }
        measures
    }

    /// Returns the measures that some run has, without a latency that only repeats the one before it.
    pub(super) fn known_measures(&self) -> Vec<MeasureIndex> {
        let figures = self.candidates.figures();
        let is_known =
            |measure: &MeasureIndex| figures.iter().any(|(figure, _)| figure.name == self.figure(*measure).name);
        (0..self.candidates.all[0].summaries.len()).filter(is_known).collect()
    }

    fn highest(&self, measure: MeasureIndex) -> f64 {
        self.summaries(measure).iter().filter_map(|summary| Some(summary.interval?.value)).fold(0.0, f64::max)
    }

    fn change(&self, measure: MeasureIndex) -> Change {
        let summaries = self.summaries(measure);
        let mean = |summary: &Summary| summary.interval.map(|interval| interval.value);
        if summaries.iter().any(|one| summaries.iter().any(|other| !mark(one, other).is_empty())) {
            Change::Clear
        } else if summaries.iter().any(|summary| mean(summary) != mean(summaries[0])) {
            Change::Unclear
        } else {
            Change::None
        }
    }
}
