//! `--distribution`: how one measure is spread over runs or operations, with a curve for each scenario, variant or value.

mod picture;
mod terminal;

use super::results::{Candidates, letter};
use super::{CUT_OFF_WAIT, estimate};
use crate::chart::{Scale, columns_of_table};
use pessimist_check::measures::{Distribution, Figure, short};
use pessimist_scenario::nearest;
use pessimist_trace::{Cells, count_of, listed, width};
use std::sync::Arc;

/// The columns of the table, each with its quantile in thousandths.
const QUANTILES: [(&str, u64); 5] = [("least", 0), ("median", 500), ("p90", 900), ("p99", 990), ("most", 1000)];

pub struct Distributions {
    figure: &'static Figure,
    /// The label and the values of each curve.
    curves: Vec<(String, Arc<Distribution>)>,
    /// The sentences that say what was run.
    introduction: Vec<String>,
    scale: Scale,
}

impl Distributions {
    /// Takes the measure with this name from each candidate. The error lists the measures that there are.
    pub(super) fn new(candidates: &Candidates, labels: Vec<String>, name: &str) -> Result<Self, String> {
        let index = find(candidates, name)?;
        let of_each = candidates.all.iter().map(|candidate| candidate.summaries[index].distribution());
        let curves: Vec<(String, Arc<Distribution>)> = labels.into_iter().zip(of_each).collect();

        let ends = curves.iter().flat_map(|(_, all)| [0, 1000].map(|end| all.quantile(end))).flatten();
        let (least, most) =
            ends.fold((f64::MAX, f64::MIN), |(low, high), end| (end.value.min(low), end.value.max(high)));

        let mut introduction = vec![format!("Each curve has {}.", candidates.seeds())];
        introduction.extend(candidates.changed());
        introduction.extend(candidates.verdict());
        introduction.extend(candidates.notes(letter).into_iter().map(|(note, names)| format!("In {names}: {note}")));

        let figure = candidates.all[0].summaries[index].figure;
        Ok(Distributions { figure, curves, introduction, scale: Scale::for_values(least, most) })
    }

    pub(super) fn with_sentences(mut self, sentences: impl Iterator<Item = String>) -> Self {
        self.introduction.splice(1..1, sentences);
        self
    }

    /// Returns the noun for what has one value.
    fn unit(&self) -> &'static str {
        if self.figure.is_latency() { "operation" } else { "run" }
    }

    fn heading(&self) -> String {
        format!("Distribution of {}", self.figure.words_of_values())
    }

    /// Returns the lines of a table with the quantiles of each curve. Only the median has room for its interval.
    fn table(&self) -> Vec<String> {
        let column = |heading: &str, cell: &dyn Fn(&Distribution) -> String| {
            (vec![heading.to_owned()], self.curves.iter().map(|(_, values)| cell(values)).collect())
        };

        let labels = self.curves.iter().enumerate().map(|(index, (label, _))| format!("{}  {label}", letter(index)));
        let mut columns = vec![column(&format!("{}s", self.unit()), &|values| values.count().to_string())];
        for (heading, thousandths) in QUANTILES {
            columns.push(column(heading, &|values| estimate(values.quantile(thousandths))));
            if thousandths == 500 {
                let bounds = |values: &Distribution| values.quantile(500)?.bounds;
                let text = |values: &Distribution| {
                    bounds(values).map(|it| format!("[{}, {}]", short(it.low), short(it.high)))
                };
                columns.push(column("", &|values| text(values).unwrap_or_default()));
            }
        }

        let labels: Vec<String> = labels.collect();
        let widest = labels.iter().map(|label| width(label)).max().unwrap_or(0);
        let labels = labels.iter().map(|label| format!("{:widest$}", Cells(label))).collect();
        columns.insert(0, (Vec::new(), labels));
        columns_of_table(columns)
    }

    /// Returns the sentences that explain the table and the curves.
    fn key(&self) -> String {
        let mut key = format!(
            "A curve shows the share of {}s with at most this value. [ ] is the 95 % confidence interval of the median.",
            self.unit()
        );
        if self.figure.is_latency() {
            key += " Operations without an answer are left out.";
        }
        if self.scale.is_logarithmic {
            key += " The horizontal axis is logarithmic.";
        }

        let cut_off = self.curves.iter().enumerate().map(|(index, (_, values))| (index, values.count_cut_off()));
        let cut_off = cut_off.filter(|(_, count)| *count > 0);
        let runs: Vec<String> =
            cut_off.map(|(index, count)| format!("{} of {}", count_of(count, "run"), letter(index))).collect();
        if !runs.is_empty() {
            key += &format!(" {CUT_OFF_WAIT} {}. Such a curve stays below 100 %.", listed(&runs));
        }
        key
    }
}

/// Returns the index of a measure that some run has. Its name may lack the unit, and that of a latency the percentile too.
fn find(candidates: &Candidates, name: &str) -> Result<usize, String> {
    let short_name = |figure: &Figure| match figure.name.split_once('_') {
        Some((access, _)) if figure.is_latency() => access,
        _ => figure.name.trim_end_matches("_ms").trim_end_matches("_percent"),
    };

    let figures = candidates.all[0].summaries.iter().map(|summary| summary.figure).enumerate();
    let known: Vec<(usize, &Figure)> = figures.filter(|(index, _)| candidates.has_values(*index)).collect();
    if let Some((index, _)) = known.iter().find(|(_, figure)| [figure.name, short_name(figure)].contains(&name)) {
        return Ok(*index);
    }

    let mut names: Vec<&str> =
        known.iter().map(|(_, figure)| short_name(figure)).filter(|it| !it.starts_with("runs_")).collect();
    names.dedup();
    let near = nearest(name, names.iter().copied()).map_or(String::new(), |near| format!("\nnearest: {near}"));
    let notes: String = candidates.notes(letter).iter().map(|(note, _)| format!("\nnote: {note}")).collect();
    Err(format!("--distribution {name}: no run has this measure{near}{notes}\nThese runs have: {}", names.join(", ")))
}
