//! A comparison over the values of one setting: a row for each value, and a curve for each scenario or variant.
//!
//! `choice.rs` decides which few measures come first, and `axis.rs` where the values lie. The other files are the formats.

mod axis;
mod choice;
mod page;
mod picture;
mod terminal;

use super::json::json;
use super::outcomes::{CUT_OFF, CUT_OFF_MEANING, FAILS, STARVING, TOO_SHORT, UNJUDGED};
use super::results::{Candidate, Candidates};
use super::sheet::{plain, sheet_with};
use super::{CUT_OFF_WAIT, Distributions, estimate};
use axis::Axis;
use pessimist_check::measures::{Figure, Summary};
use pessimist_node::SimTime;
use pessimist_trace::{count_of, listed};
use serde_json::Value;

/// The mark of a point that has runs which are cut off by their end.
const CUT_MARK: char = '*';

/// The results for each value of a setting.
pub struct Curves {
    /// The name of the setting: `loss`.
    setting: String,
    axis: Axis,
    /// The other settings that vary with it, each with its name and its values.
    companions: Vec<(String, Vec<String>)>,
    /// All values of the first scenario, then all values of the second, and so on.
    candidates: Candidates,
}

/// The measures that get a plot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Plotted {
    Main,
    /// The main measures, and all others that are not the same everywhere.
    All,
}

/// The index of a measure in the summaries of each candidate.
type MeasureIndex = usize;

impl Curves {
    /// `lists` has the name and the values of each setting that varies; the first is the axis.
    pub fn new(mut lists: Vec<(String, Vec<String>)>, candidates: Candidates) -> Self {
        let (setting, values) = lists.remove(0);
        Curves { setting, axis: Axis::new(values), companions: lists, candidates }
    }

    /// Returns the distributions of one measure, with a curve for each point.
    pub fn distributions(&self, name: &str) -> Result<Distributions, String> {
        let label = |(point, value): (&Candidate, &String)| match self.curves().len() {
            1 => format!("{} {value}", self.setting),
            _ => format!("{}, {value}", point.short_name()),
        };
        let labels = self.candidates.all.iter().zip(self.axis.values.iter().cycle()).map(label).collect();
        Ok(Distributions::new(&self.candidates, labels, name)?.with_sentences(self.companion_sentences()))
    }

    fn companion_sentences(&self) -> impl Iterator<Item = String> {
        let sentence = |(name, values): &(String, Vec<String>)| {
            format!("With {}, {name} is {} in turn.", self.setting, listed(values))
        };
        self.companions.iter().map(sentence)
    }

    /// Returns an object for each scenario and value. `with_values` adds the result for each seed.
    pub fn json(&self, with_values: bool) -> Vec<Value> {
        let mut objects = json(&self.candidates, with_values);
        for (object, index) in objects.iter_mut().zip((0..self.axis.values.len()).cycle()) {
            object["setting"] = serde_json::json!({"name": self.setting, "value": self.axis.values[index]});
            for (name, values) in &self.companions {
                object["setting"]["with"][name] = values[index].clone().into();
            }
        }
        objects
    }

    /// Returns the cells of a spreadsheet. Values with a unit get a second column with plain numbers, from which it can draw a chart.
    pub fn sheet(&self, by_seed: bool) -> Vec<Vec<String>> {
        let for_each_curve = |cells: Vec<String>| cells.into_iter().cycle().take(self.candidates.all.len()).collect();
        let mut keys = vec![(self.setting.clone(), for_each_curve(self.axis.values.clone()))];
        if let Some((unit, numbers)) = self.axis.in_unit() {
            keys.push((format!("{}_{unit}", self.setting), for_each_curve(numbers.into_iter().map(plain).collect())));
        }
        keys.extend(self.companions.iter().map(|(name, values)| (name.clone(), for_each_curve(values.clone()))));
        sheet_with(&self.candidates, keys, by_seed)
    }

    /// Returns an end that cuts off none of the runs, if theirs has cut off some.
    pub fn needed_end(&self) -> Option<SimTime> {
        self.candidates.needed_end
    }

    /// Returns the label of each point of a curve: its value, and a mark if runs are cut off.
    fn point_labels(&self, curve: &[Candidate]) -> Vec<String> {
        let label = |(value, point): (&String, &Candidate)| match is_cut_off(point) {
            true => format!("{CUT_MARK} {value}"),
            false => value.clone(),
        };
        self.axis.values.iter().zip(curve).map(label).collect()
    }

    /// Returns the points of each scenario or variant, in the order of the values.
    fn curves(&self) -> std::slice::Chunks<'_, Candidate> {
        self.candidates.all.chunks(self.axis.values.len())
    }

    fn figure(&self, measure: MeasureIndex) -> &'static Figure {
        self.candidates.all[0].summaries[measure].figure
    }

    /// Returns a measure at all points of all curves.
    fn summaries(&self, measure: MeasureIndex) -> Vec<&Summary> {
        self.candidates.all.iter().map(|point| &point.summaries[measure]).collect()
    }

    /// Returns the sentences that say what was run, and whether a property broke.
    fn introduction(&self) -> Vec<String> {
        let mut sentences = vec![format!("Each value of {} was run with {}.", self.setting, self.candidates.seeds())];
        sentences.extend(self.companion_sentences());
        sentences.extend(self.candidates.changed());
        sentences.extend(self.candidates.verdict());
        sentences.extend(self.runs_with(&FAILS).map(|runs| format!("The scenario's expectations FAIL in {runs}.")));

        let without_verdict = [
            (&TOO_SHORT, "the run is too short for an expectation"),
            (&STARVING, "a call ends only after the other requests have stopped, so it may be starving"),
            (&UNJUDGED, "too little happened to check one of the expectations"),
        ];
        for (share, reason) in without_verdict {
            sentences.extend(self.runs_with(share).map(|runs| format!("In {runs}, {reason}.")));
        }

        let values = &self.axis.values;
        for (note, values) in self.candidates.notes(|index| values[index % values.len()].clone()) {
            sentences.push(format!("With {} {values}: {note}", self.setting));
        }
        sentences
    }

    /// Returns the sentences that a reader needs to understand the means of these measures.
    fn caveats(&self, measures: &[MeasureIndex]) -> Vec<String> {
        let shown: Vec<&Summary> = measures.iter().flat_map(|measure| self.summaries(*measure)).collect();
        let has_latency = shown.iter().any(|summary| summary.figure.name.contains("_p50_"));

        let caveats = [
            (
                has_latency,
                "p50 is the median time of all operations of all runs. Operations without an answer are not in it.",
            ),
            (
                shown.iter().any(|summary| partial_count(summary).is_some()),
                "If a value has a number of runs beside it, only these runs have the measure. The others are left out, and may be the worst.",
            ),
            (shown.iter().any(|summary| summary.interval.is_none()), "A - means that no run has the measure."),
            (self.candidates.seeds.clone().count() == 1, "One run is not enough for a comparison: use more seeds."),
        ];
        let mut sentences: Vec<String> =
            caveats.into_iter().filter(|(applies, _)| *applies).map(|(_, sentence)| sentence.to_owned()).collect();

        for measure in measures {
            let runs = self.runs_where(&|point| point.summaries[*measure].count_cut_off());
            sentences.extend(runs.map(|runs| format!("\"{}\": {CUT_OFF_WAIT} {runs}.", self.figure(*measure).words)));
        }
        sentences.extend(
            self.runs_with(&CUT_OFF).map(|runs| {
                format!("A {CUT_MARK} marks a value with runs that end early: {runs}. {CUT_OFF_MEANING}")
            }),
        );
        sentences
    }

    /// Describes the runs that a share counts, if there are any: `3 runs with loss 20% and 9 runs with loss 40%`.
    fn runs_with(&self, share: &Figure) -> Option<String> {
        self.runs_where(&|point| point.runs_with(share))
    }

    fn runs_where(&self, count: &dyn Fn(&Candidate) -> usize) -> Option<String> {
        let at_value = |(index, value): (usize, &String)| {
            let count: usize = self.curves().map(|curve| count(&curve[index])).sum();
            (count > 0).then(|| format!("{} with {} {value}", count_of(count, "run"), self.setting))
        };
        let parts: Vec<String> = self.axis.values.iter().enumerate().filter_map(at_value).collect();
        (!parts.is_empty()).then(|| listed(&parts))
    }

    /// Returns the sentences that explain a plot. `partial` describes the mark of a mean that leaves out some runs.
    fn key(&self, measures: &[MeasureIndex], partial: &str) -> String {
        let mut key = "A dot is the mean of the runs, or a percentile of all operations. Its bar is its 95 % confidence interval; single runs spread wider."
            .to_owned();
        if measures.iter().flat_map(|measure| self.summaries(*measure)).any(|it| partial_count(it).is_some()) {
            key += &format!(" {partial} is a value of only those runs that have the measure.");
        }
        if self.needed_end().is_some() {
            key += &format!(" A {CUT_MARK} is a value with runs that end early.");
        }
        if self.axis.is_logarithmic() {
            key += " The horizontal axis is logarithmic.";
        }
        if !self.axis.is_to_scale() {
            key += " The values stand in the order given, and not to scale.";
        }
        key
    }
}

fn is_cut_off(point: &Candidate) -> bool {
    point.runs_with(&CUT_OFF) > 0
}

/// Returns the number of runs that have a measure, if some have it and others do not.
fn partial_count(summary: &Summary) -> Option<usize> {
    summary.interval.map(|interval| interval.count as usize).filter(|count| *count < summary.readings.len())
}

/// Formats a mean for a table: `21.5`, or `21.5 (41 runs)` if only these runs have the measure.
fn cell(summary: &Summary) -> String {
    let runs = partial_count(summary).map(|count| format!(" ({})", count_of(count, "run")));
    estimate(summary.interval) + &runs.unwrap_or_default()
}
