//! Probability distributions for delays and other spans of time.
#![expect(clippy::float_arithmetic, reason = "laws with ln and exp use libm, which is the same on every platform")]

use super::keys::Keys;
use pessimist_node::SimSpan;
use rand::seq::IndexedRandom;
use rand::{Rng, RngExt};
use std::sync::Arc;

/// A probability distribution of spans of time. Drawn spans are rounded down to whole nanoseconds.
#[derive(Clone, Debug, PartialEq)]
pub enum Law {
    Constant(SimSpan),
    /// Uniform from the first span to the second, both included.
    Uniform(SimSpan, SimSpan),
    /// Exponential with this mean: the time between independent events.
    Exponential(SimSpan),
    /// Log-normal: `median * exp(sigma * Z)` with Z standard normal. Delays on real networks have this shape.
    LogNormal {
        /// Half of all draws are below this.
        median: SimSpan,
        /// The spread: 0.5 is small, 2 is very large.
        sigma: f64,
    },
    /// Normal: `mean + deviation * Z` with Z standard normal. Negative results become 0.
    Normal {
        /// The mean. The mean of the drawn spans is higher if `deviation` is so large that many results would be negative.
        mean: SimSpan,
        deviation: SimSpan,
    },
    /// Pareto: longer than `x` with probability `(scale / x) ^ shape`. A few spans are very long, as with disks and queues. The mean is
    /// finite only if `shape` is above 1.
    Pareto {
        /// The shortest span.
        scale: SimSpan,
        /// The shape. A smaller value gives more very long spans.
        shape: f64,
    },
    /// One of several laws, chosen by weight.
    Mixture(Arc<[(u32, Law)]>),
    /// One of these measured spans, all with the same probability.
    Recorded(Arc<[SimSpan]>),
    /// The sum of a span from each of these laws, such as the delays of all cables of a route.
    Sum(Arc<[Law]>),
}

impl Law {
    pub fn is_constant(&self) -> bool {
        matches!(self, Law::Constant(_))
    }

    /// Returns the sum of several laws. The sum of constant laws is a constant law.
    pub fn sum(laws: Vec<Law>) -> Law {
        let fixed = laws.iter().map(|law| if let Law::Constant(span) = law { Some(*span) } else { None });
        match fixed.collect::<Option<Vec<SimSpan>>>() {
            Some(spans) => Law::Constant(spans.into_iter().fold(SimSpan::ZERO, |sum, span| sum + span)),
            None if laws.len() == 1 => laws[0].clone(),
            None => Law::Sum(laws.into()),
        }
    }

    /// Draws a span. It is at most 2^63 ns, about 292 years.
    #[inline]
    pub fn draw(&self, chance: &mut impl Rng) -> SimSpan {
        match self {
            Law::Constant(span) => *span,
            Law::Uniform(least, most) => SimSpan(chance.random_range(least.0..=most.0)),
            _ => self.draw_rare(chance),
        }
    }

    /// Draws from the less common laws. This is a separate function so that `draw` stays small enough to be inlined.
    #[inline(never)]
    fn draw_rare<R: Rng>(&self, chance: &mut R) -> SimSpan {
        match self {
            Law::Constant(_) | Law::Uniform(..) => self.draw(chance),
            Law::Exponential(mean) => nanos(mean.0 as f64 * -libm::log(open_unit(chance))),
            Law::LogNormal { median, sigma } => nanos(median.0 as f64 * libm::exp(sigma * standard_normal(chance))),
            Law::Normal { mean, deviation } => nanos(mean.0 as f64 + deviation.0 as f64 * standard_normal(chance)),
            // The inverse of the distribution function, at 1 - u for a random u above 0.
            Law::Pareto { scale, shape } => nanos(scale.0 as f64 * libm::pow(open_unit(chance), -1.0 / shape)),
            Law::Mixture(parts) => chosen(parts, chance).map_or(SimSpan::ZERO, |law| law.draw_rare(chance)),
            Law::Recorded(spans) => spans.choose(chance).copied().unwrap_or(SimSpan::ZERO),
            Law::Sum(laws) => laws.iter().fold(SimSpan::ZERO, |sum, law| sum + law.draw_rare(chance)),
        }
    }

    /// Returns the mean, or the longest possible span if the mean is infinite.
    pub fn mean(&self) -> SimSpan {
        match self {
            Law::Constant(span) | Law::Exponential(span) | Law::Normal { mean: span, .. } => *span,
            Law::Uniform(least, most) => SimSpan(least.0.midpoint(most.0)),
            Law::LogNormal { median, sigma } => nanos(median.0 as f64 * libm::exp(sigma * sigma / 2.0)),
            Law::Pareto { scale, shape } if *shape > 1.0 => nanos(scale.0 as f64 * shape / (shape - 1.0)),
            Law::Pareto { .. } => SimSpan(u64::MAX),
            Law::Mixture(parts) => average(parts.iter().map(|(weight, law)| (*weight, law.mean()))),
            Law::Recorded(spans) => average(spans.iter().map(|span| (1, *span))),
            Law::Sum(laws) => laws.iter().fold(SimSpan::ZERO, |sum, law| sum + law.mean()),
        }
    }

    pub fn is_nothing(&self) -> bool {
        match self {
            Law::Constant(span) | Law::Uniform(_, span) | Law::Exponential(span) => *span == SimSpan::ZERO,
            Law::LogNormal { median: span, .. } | Law::Pareto { scale: span, .. } => *span == SimSpan::ZERO,
            Law::Normal { mean, deviation } => *mean == SimSpan::ZERO && *deviation == SimSpan::ZERO,
            Law::Mixture(parts) => parts.iter().all(|(_, law)| law.is_nothing()),
            Law::Recorded(spans) => spans.iter().all(|span| *span == SimSpan::ZERO),
            Law::Sum(laws) => laws.iter().all(Law::is_nothing),
        }
    }
}

/// Draws one of several items by weight.
pub fn chosen<'a, T>(menu: &'a [(u32, T)], chance: &mut impl Rng) -> Option<&'a T> {
    let weights: u64 = menu.iter().map(|(weight, _)| u64::from(*weight)).sum();
    let mut ticket = chance.random_range(0..weights.max(1));
    let mut last = None;
    for (weight, choice) in menu {
        last = Some(choice);
        if ticket < u64::from(*weight) {
            break;
        }
        ticket -= u64::from(*weight);
    }
    last
}

fn average(spans: impl Iterator<Item = (u32, SimSpan)>) -> SimSpan {
    let (mut weights, mut sum) = (0u128, 0u128);
    for (weight, span) in spans {
        weights += u128::from(weight);
        sum += u128::from(weight) * u128::from(span.0);
    }
    SimSpan((sum / weights.max(1)) as u64)
}

impl Keys {
    /// Gives the keys probabilities by Zipf's law: the key of rank `r` is `r ^ exponent` times less frequent than the first.
    pub fn zipf(count: u32, exponent: f64) -> Self {
        let weight = |rank: u32| ((1u64 << 40) as f64 / libm::pow(f64::from(rank), exponent)) as u64;
        Keys::weighted((1..=count).map(weight))
    }
}

/// Rounds down to whole nanoseconds, at most 2^63.
fn nanos(span: f64) -> SimSpan {
    SimSpan(span.clamp(0.0, 9.2e18) as u64)
}

/// Draws a number above 0 and at most 1, in steps of 2^-53.
fn open_unit(chance: &mut impl Rng) -> f64 {
    ((chance.next_u64() >> 11) + 1) as f64 / (1u64 << 53) as f64
}

/// Draws from the standard normal distribution by the method of Box and Muller (1958). Uses only one of its two results.
fn standard_normal(chance: &mut impl Rng) -> f64 {
    let radius = libm::sqrt(-2.0 * libm::log(open_unit(chance)));
    radius * libm::cos(2.0 * std::f64::consts::PI * open_unit(chance))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::draw::Draw;

    const DRAWS: u64 = 40_000;

    /// Returns many drawn spans, from the shortest to the longest.
    fn sorted(law: &Law) -> Vec<u64> {
        let mut spans: Vec<u64> = (0..DRAWS).map(|n| law.draw(&mut Draw::new(42, n)).0).collect();
        spans.sort_unstable();
        spans
    }

    /// Returns whether two numbers differ by at most this percentage.
    fn near(found: f64, expected: f64, percent: f64) -> bool {
        (found - expected).abs() <= expected * percent / 100.0
    }

    fn pareto(shape: f64) -> Law {
        Law::Pareto { scale: SimSpan::millis(10), shape }
    }

    fn mixture() -> Law {
        Law::Mixture([(3, Law::Exponential(SimSpan::millis(2))), (1, pareto(3.0))].into())
    }

    fn recorded() -> Law {
        Law::Recorded([1, 2, 9].map(SimSpan::millis).into())
    }

    fn normal() -> Law {
        Law::Normal { mean: SimSpan::millis(10), deviation: SimSpan::millis(2) }
    }

    #[test]
    fn many_draws_have_the_mean_of_the_formula() {
        let route = Law::sum(vec![Law::Constant(SimSpan::millis(5)), mixture(), normal()]);
        let uniform = Law::Uniform(SimSpan::millis(1), SimSpan::millis(5));
        let log_normal = Law::LogNormal { median: SimSpan::millis(10), sigma: 0.5 };
        for law in [uniform, log_normal, normal(), pareto(3.0), mixture(), recorded(), route] {
            let mean = sorted(&law).iter().sum::<u64>() as f64 / DRAWS as f64;
            assert!(near(mean, law.mean().0 as f64, 2.0), "{law:?}: {mean} against {}", law.mean().0);
        }
        assert_eq!(pareto(1.0).mean(), SimSpan(u64::MAX), "its mean is infinite");
    }

    #[test]
    fn many_draws_have_the_quantiles_of_the_formula() {
        for share in [0.1, 0.5, 0.9, 0.99] {
            let at = |law: &Law| sorted(law)[(share * DRAWS as f64) as usize] as f64;
            let closed = 10e6 * libm::pow(1.0 - share, -1.0 / 1.5);
            assert!(near(at(&pareto(1.5)), closed, 6.0), "{share}: {} against {closed}", at(&pareto(1.5)));
            let closed = 2e6 * -libm::log(1.0 - share);
            let found = at(&Law::Exponential(SimSpan::millis(2)));
            assert!(near(found, closed, 6.0), "{share}: {found} against {closed}");
        }
        // The share of spans longer than x in a mixture is the weighted mean of the shares in its parts.
        let longer = sorted(&mixture()).iter().filter(|span| **span > 20_000_000).count() as f64 / DRAWS as f64;
        let closed = 0.75 * libm::exp(-10.0) + 0.25 * libm::pow(0.5, 3.0);
        assert!(near(longer, closed, 5.0), "{longer} against {closed}");
    }

    #[test]
    fn a_law_never_gives_a_span_outside_its_range() {
        assert!(sorted(&pareto(0.5))[0] >= 10_000_000);
        assert!(sorted(&pareto(0.01)).iter().all(|span| *span <= 9_200_000_000_000_000_000));
        let recorded = sorted(&recorded());
        assert!(recorded.iter().all(|span| [1_000_000, 2_000_000, 9_000_000].contains(span)));
        let below = Law::Normal { mean: SimSpan::ZERO, deviation: SimSpan::millis(1) };
        let zeros = sorted(&below).iter().filter(|span| **span == 0).count() as f64 / DRAWS as f64;
        assert!(near(zeros, 0.5, 2.0), "{zeros}");
        assert_eq!(Law::sum(vec![Law::Constant(SimSpan(1)), Law::Constant(SimSpan(2))]), Law::Constant(SimSpan(3)));
    }

    /// The results must be the same on every platform and must never change.
    #[test]
    fn draws_never_change() {
        let route = Law::sum(vec![Law::Constant(SimSpan::millis(5)), pareto(1.51)]);
        let first =
            [mixture(), pareto(1.51), recorded(), normal(), route].map(|law| law.draw(&mut Draw::new(7, 1)).0);
        insta::assert_snapshot!(format!("{first:?}"));
    }
}
