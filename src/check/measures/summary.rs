//! One figure over many runs.

use super::Measures;
use super::distribution::{Distribution, Reading};
use super::figures::{Access, FIGURES, Figure, Kind, millis};
use super::interval::{self, Interval};
use std::sync::Arc;

pub struct Summary {
    pub figure: &'static Figure,
    /// Its value for each run, in order.
    pub readings: Vec<Option<Reading>>,
    /// Their mean or share, or the percentile of all operations; `None` if no run has a value.
    pub interval: Option<Interval>,
    /// For a latency, the times of all operations.
    latencies: Option<Arc<Distribution>>,
}

impl Figure {
    /// Summarizes a mean or a share, over the runs that have a value.
    pub fn summary(&'static self, readings: Vec<Option<Reading>>) -> Summary {
        let known: Vec<f64> = readings.iter().flatten().map(|reading| reading.value).collect();
        let interval = match self.kind {
            Kind::Mean(most) => interval::mean(&known, most),
            _ => interval::share(known.iter().filter(|value| **value > 0.0).count() as u64, known.len() as u64),
        };

        let is_lower_bound = readings.iter().flatten().any(|reading| reading.is_cut_off);
        let interval = interval.map(|interval| Interval { is_lower_bound, ..interval });
        Summary { figure: self, readings, interval, latencies: None }
    }
}

impl Summary {
    /// Returns whether this latency is the same as an earlier one. With few answers, p99 is the maximum.
    pub fn repeats(&self, earlier: &Summary) -> bool {
        let value = |summary: &Summary| summary.interval.map(|interval| interval.value);
        self.figure.is_latency()
            && self.figure.words_of_values() == earlier.figure.words_of_values()
            && value(self) == value(earlier)
    }

    /// Returns the number of runs whose end has cut off their value.
    pub fn count_cut_off(&self) -> usize {
        self.readings.iter().flatten().filter(|reading| reading.is_cut_off).count()
    }

    /// Returns the values of all runs; for a latency, those of all their operations.
    pub fn distribution(&self) -> Arc<Distribution> {
        let of_runs = || Distribution::from_runs(self.readings.iter().map(|reading| Vec::from_iter(*reading)));
        self.latencies.clone().unwrap_or_else(|| Arc::new(of_runs()))
    }
}

/// Summarizes all of [`FIGURES`] over several runs.
pub fn summaries(runs: &[&Measures]) -> Vec<Summary> {
    let [reads, writes] = [Access::Read, Access::Write].map(|access| {
        let of_run =
            |run: &&Measures| access.tally(run).latencies.0.iter().map(|it| Reading::exact(millis(*it))).collect();
        Arc::new(Distribution::from_runs(runs.iter().map(of_run)))
    });

    let summary = |figure: &'static Figure| {
        let readings = runs.iter().map(|run| figure.reading(run)).collect();
        let Kind::Latency(access, thousandths) = figure.kind else { return figure.summary(readings) };
        let latencies = if access == Access::Read { &reads } else { &writes };
        Summary { figure, readings, interval: latencies.quantile(thousandths), latencies: Some(latencies.clone()) }
    };
    FIGURES.iter().map(summary).collect()
}
