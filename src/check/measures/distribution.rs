//! The distribution of a measure over many runs, and its quantiles.
//!
//! A run gives one value, or one for each of its operations. All values count alike. But the operations of one run share their luck, so
//! the interval of a quantile takes the run as its unit: it is that of Woodruff ("Confidence intervals for medians and other position
//! measures", 1952) for a sample of clusters.
//!
//! A wait that the end of its run has cut off counts with its length so far. So a quantile is only a lower bound if such a wait lies
//! below it, and is exact otherwise.

use super::interval::{Bounds, Interval, student};

/// A value of one run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Reading {
    pub value: f64,
    /// Whether it is a wait that went on at the end of the run.
    pub is_cut_off: bool,
}

impl Reading {
    pub fn exact(value: f64) -> Self {
        Reading { value, is_cut_off: false }
    }
}

#[derive(Clone, Copy, Debug)]
struct Sample {
    value: f64,
    is_cut_off: bool,
    /// The index of its run, among those that have values.
    run: u32,
}

#[derive(Clone, Debug, Default)]
pub struct Distribution {
    /// The values of all runs, in ascending order.
    samples: Vec<Sample>,
    /// The number of values of each run that has some.
    sizes: Vec<usize>,
}

impl Distribution {
    pub fn from_runs(runs: impl Iterator<Item = Vec<Reading>>) -> Self {
        let mut all = Distribution::default();
        for (readings, run) in runs.filter(|readings| !readings.is_empty()).zip(0..) {
            all.sizes.push(readings.len());
            all.samples.extend(readings.iter().map(|it| Sample { value: it.value, is_cut_off: it.is_cut_off, run }));
        }
        all.samples
            .sort_by(|one, other| one.value.total_cmp(&other.value).then(one.is_cut_off.cmp(&other.is_cut_off)));
        all
    }

    /// Returns the number of values.
    pub fn count(&self) -> usize {
        self.samples.len()
    }

    pub fn count_cut_off(&self) -> usize {
        self.samples.iter().filter(|sample| sample.is_cut_off).count()
    }

    /// Returns a quantile by nearest rank, given in thousandths; `None` if there are no values. It has no bounds if too few values lie on
    /// one side of it, as for the largest value, or if one of them would be cut off.
    pub fn quantile(&self, thousandths: u64) -> Option<Interval> {
        let rank = (self.count() as u64 * thousandths).div_ceil(1000).max(1) as usize;
        let up_to_it = self.samples.get(..rank)?;
        let value = up_to_it[rank - 1].value;

        Some(Interval {
            count: self.sizes.len() as u64,
            value,
            bounds: self.bounds(thousandths as f64 / 1000.0, value),
            is_lower_bound: up_to_it.iter().any(|sample| sample.is_cut_off),
        })
    }

    /// Returns each value that is not cut off, with the share of all values that are known to be at most as large.
    pub fn steps(&self) -> impl Iterator<Item = (f64, f64)> {
        let known = self.samples.iter().filter(|sample| !sample.is_cut_off);
        known.zip(1..).map(|(sample, rank)| (sample.value, f64::from(rank) / self.count() as f64))
    }

    /// Returns the values at the ends of the interval of ranks in which the true quantile probably lies.
    fn bounds(&self, share: f64, quantile: f64) -> Option<Bounds> {
        let freedom = self.sizes.len().checked_sub(1).filter(|freedom| *freedom > 0)?;
        let count = self.count() as f64;

        // Equal values lie on one side of the quantile or on the other, so both cases are tried.
        let below = self.samples.partition_point(|sample| sample.value < quantile);
        let up_to = self.samples.partition_point(|sample| sample.value <= quantile);
        let effect = self.design_effect(below).max(self.design_effect(up_to));

        let half = student(freedom as u64) * (effect * count * share * (1.0 - share)).sqrt();
        let known = self.samples.split(|sample| sample.is_cut_off).next()?;
        let at_rank = |rank: f64| known.get((rank as usize).checked_sub(1)?).map(|sample| sample.value);
        Some(Bounds {
            low: at_rank((share * count - half).floor())?,
            high: at_rank((share * count + half).ceil() + 1.0)?,
        })
    }

    /// Returns how many times more the share of the `smallest` values varies than it would if all values were independent.
    fn design_effect(&self, smallest: usize) -> f64 {
        if smallest == 0 || smallest == self.count() {
            return 1.0;
        }

        let mut hits = vec![0.0; self.sizes.len()];
        self.samples[..smallest].iter().for_each(|sample| hits[sample.run as usize] += 1.0);

        let (runs, count) = (self.sizes.len() as f64, self.count() as f64);
        let share = smallest as f64 / count;
        let squares: f64 =
            hits.iter().zip(&self.sizes).map(|(hits, size)| (hits - share * *size as f64).powi(2)).sum();
        (runs / (runs - 1.0) * squares / (count * share * (1.0 - share))).max(1.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_node::digest;

    /// Draws from the exponential distribution with the mean 1. Its quantile for the share p is -ln(1 - p).
    fn exponential(key: (u64, u64, u64)) -> f64 {
        -(((digest(&key) >> 11) + 1) as f64 / (1u64 << 53) as f64).ln()
    }

    fn true_quantile(thousandths: u64) -> f64 {
        -(1.0 - thousandths as f64 / 1000.0).ln()
    }

    /// Returns how many of 400 experiments have the true quantile in their interval. Each run repeats each of its draws `copies` times.
    fn coverage(thousandths: u64, runs: u64, draws: u64, copies: usize) -> usize {
        let covers = |experiment: &u64| {
            let run = |run| {
                let readings = (0..draws).map(|draw| Reading::exact(exponential((*experiment, run, draw))));
                Vec::from_iter(readings).repeat(copies)
            };
            let bounds = Distribution::from_runs((0..runs).map(run)).quantile(thousandths).unwrap().bounds;
            // An experiment that gives no interval counts as a miss.
            bounds.is_some_and(|it| (it.low..=it.high).contains(&true_quantile(thousandths)))
        };
        (0..400).filter(covers).count()
    }

    /// 95 % of 400 is 380, with a standard deviation of 4.4.
    #[test]
    fn intervals_have_the_true_quantile_in_95_of_100_experiments() {
        for (thousandths, runs, draws) in [(500, 100, 1), (900, 200, 1), (990, 100, 10)] {
            let covered = coverage(thousandths, runs, draws, 1);
            assert!((367..=397).contains(&covered), "{thousandths}: {covered}");
        }
    }

    /// An interval that took each operation as its unit would be less than a third as wide, and cover less than half.
    #[test]
    fn operations_that_share_their_luck_do_not_narrow_the_interval() {
        let covered = coverage(500, 100, 1, 10);
        assert!((367..=397).contains(&covered), "{covered}");
    }

    #[test]
    fn a_quantile_has_no_interval_without_enough_values_above_it() {
        let few = Distribution::from_runs((0..50).map(|run| vec![Reading::exact(f64::from(run))]));
        assert_eq!(few.quantile(990).map(|it| (it.value, it.bounds)), Some((49.0, None)));
        assert_eq!(few.quantile(500).unwrap().bounds, Some(Bounds { low: 16.0, high: 33.0 }));
        assert_eq!(Distribution::default().quantile(500), None);
    }

    /// The runs end at ln 4, so a quarter of the waits is cut off.
    #[test]
    fn a_quantile_is_a_lower_bound_only_among_the_waits_that_are_cut_off() {
        let end = 4f64.ln();
        let wait = |run| exponential((0, run, 0));
        let waits = (0..10_000).map(wait).map(|wait| vec![Reading { value: wait.min(end), is_cut_off: wait > end }]);
        let all = Distribution::from_runs(waits);

        let (median, late) = (all.quantile(500).unwrap(), all.quantile(900).unwrap());
        assert!(!median.is_lower_bound && (median.value - true_quantile(500)).abs() < 0.03, "{median:?}");
        assert!(late.is_lower_bound && late.value == end, "{late:?}");
        assert!((all.steps().last().unwrap().1 - 0.75).abs() < 0.015);
    }
}
