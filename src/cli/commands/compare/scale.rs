//! The axis of a measure: converts values to positions on a line, for character plots and pictures.

use pessimist_check::measures::Summary;

/// Maximum number of steps between the ends.
const STEPS: f64 = 4.0;
/// Tolerance for rounding errors, as a part of a step.
const SLACK: f64 = 1e-6;

/// An axis between two round numbers.
pub struct Scale {
    pub low: f64,
    pub high: f64,
    step: f64,
}

impl Scale {
    /// Returns an axis on which all intervals of a measure fit. It begins at zero unless all intervals would then lie in its upper half.
    pub fn of(row: &[&Summary]) -> Self {
        let intervals = row.iter().filter_map(|summary| summary.interval);
        let ends = intervals.map(|interval| {
            interval.bounds.map_or((interval.mean, interval.mean), |bounds| (bounds.low, bounds.high))
        });
        let (low, high) =
            ends.fold((f64::INFINITY, 0.0), |(low, high): (f64, f64), (from, to)| (low.min(from), high.max(to)));
        let low = if low < high / 2.0 || low >= high { 0.0 } else { low };
        let high = if high > low { high } else { low + 1.0 };
        // Returns the number of the last step at or below `low` and of the first at or above `high`. `SLACK` absorbs rounding errors: 100
        // is two steps of 50.
        let ends = |step: f64| ((low / step + SLACK).floor(), (high / step - SLACK).ceil());
        let steps = (0..).flat_map(|power| [1.0, 2.0, 5.0].map(|digit: f64| digit * 1e-6 * 10f64.powi(power)));
        let fits = |step: &f64| ends(*step).1 - ends(*step).0 <= STEPS;
        let step = steps.into_iter().find(fits).unwrap_or(1.0);
        let (first, last) = ends(step);
        Scale { low: first * step, high: last * step, step }
    }

    /// Returns the round numbers along the axis.
    pub fn ticks(&self) -> Vec<f64> {
        let count = ((self.high - self.low) / self.step).round() as u32;
        (0..=count).map(|place| self.low + f64::from(place) * self.step).collect()
    }

    /// Returns a value's position, from 0 to 1.
    pub fn place(&self, value: f64) -> f64 {
        (value - self.low) / (self.high - self.low)
    }
}
