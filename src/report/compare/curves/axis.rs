//! The horizontal axis: the values of the setting, to scale if all are numbers or all are durations.

use crate::chart::needs_logarithm;
use pessimist_node::SimSpan;
use pessimist_scenario::{fraction_with_unit, in_millionths};

/// The values, and where they lie.
pub struct Axis {
    /// The values as they were typed.
    pub values: Vec<String>,
    /// The values as plain numbers, in the unit. `None` if they are categories.
    numbers: Option<Vec<f64>>,
    unit: Option<&'static str>,
}

impl Axis {
    pub fn new(values: Vec<String>) -> Self {
        let read = |number: fn(&str) -> Option<f64>| values.iter().map(|value| number(value.trim())).collect();
        let readings: [(Option<Vec<f64>>, _); 3] =
            [(read(number), None), (read(percent), Some("percent")), (read(milliseconds), Some("ms"))];
        let (numbers, unit) = readings.into_iter().find(|(numbers, _)| numbers.is_some()).unwrap_or_default();
        Axis { values, numbers, unit }
    }

    pub fn is_to_scale(&self) -> bool {
        self.numbers.is_some()
    }

    /// Returns whether equal distances stand for equal ratios, as from 10 to 100 and from 100 to 1000.
    pub fn is_logarithmic(&self) -> bool {
        let numbers = || self.numbers.iter().flatten().copied();
        numbers().count() > 2 && needs_logarithm(numbers().fold(f64::MAX, f64::min), numbers().fold(0.0, f64::max))
    }

    /// Returns the unit and the values in it, if they have one.
    pub fn in_unit(&self) -> Option<(&'static str, Vec<f64>)> {
        self.unit.zip(self.numbers.clone())
    }

    /// Returns the index of each value with its position from 0 to 1, from left to right.
    pub fn places(&self) -> Vec<(usize, f64)> {
        let in_order = || (0..self.values.len()).map(|index| index as f64).collect();
        let mut places: Vec<(usize, f64)> =
            self.numbers.clone().unwrap_or_else(in_order).into_iter().enumerate().collect();
        if self.is_logarithmic() {
            places.iter_mut().for_each(|(_, number)| *number = number.log2());
        }
        places.sort_by(|one, other| one.1.total_cmp(&other.1));

        let (low, high) = (places[0].1, places[places.len() - 1].1);
        let position = |number: f64| if high > low { (number - low) / (high - low) } else { 0.5 };
        places.into_iter().map(|(index, number)| (index, position(number))).collect()
    }
}

fn number(text: &str) -> Option<f64> {
    text.trim().parse().ok().filter(|number: &f64| number.is_finite())
}

/// Reads `5%`, `0.05` or `50000ppm` as 5.
fn percent(text: &str) -> Option<f64> {
    Some(in_millionths(fraction_with_unit(text).or_else(|| number(text))?) / 1e4)
}

fn milliseconds(text: &str) -> Option<f64> {
    let span = if text == "0" { SimSpan::ZERO } else { text.trim_matches('"').parse().ok()? };
    Some(span.0 as f64 / 1e6)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn places(list: &str) -> Vec<(usize, f64)> {
        Axis::new(list.split(',').map(str::to_owned).collect()).places()
    }

    #[test]
    fn numbers_and_durations_lie_to_scale_and_other_values_in_their_order() {
        assert_eq!(places("0,0.25,100%"), [(0, 0.0), (1, 0.25), (2, 1.0)]);
        assert_eq!(places("1s,0,250ms"), [(1, 0.0), (2, 0.25), (0, 1.0)]);
        assert_eq!(places("9ms..20ms,1ms..2ms,5ms"), [(0, 0.0), (1, 0.5), (2, 1.0)]);
        assert_eq!(places("4,32,256"), [(0, 0.0), (1, 0.5), (2, 1.0)]);
        assert_eq!(places("3,3"), [(0, 0.5), (1, 0.5)]);
    }
}
