//! The parts that charts share: axes with round numbers, tables, colours, and text in SVG.

use pessimist_trace::{escape_xml, width};
use std::fmt::Write;

/// Maximum number of steps between the ends.
const STEPS: f64 = 4.0;
/// Tolerance for rounding errors, as a part of a step.
const SLACK: f64 = 1e-6;

/// Minimum ratio of the largest value to the smallest for a logarithmic axis. Our choice: on a linear axis, the small values would overlap.
const LOGARITHMIC_FROM: f64 = 30.0;

/// Returns whether values from `low` to `high` need a logarithmic axis.
pub fn needs_logarithm(low: f64, high: f64) -> bool {
    low > 0.0 && high >= LOGARITHMIC_FROM * low
}

/// An axis between two round numbers.
pub struct Scale {
    pub low: f64,
    pub high: f64,
    /// The distance of two ticks; on a logarithmic axis it has no meaning.
    step: f64,
    pub is_logarithmic: bool,
}

impl Scale {
    /// Returns the shortest axis that has both numbers.
    pub fn spanning(low: f64, high: f64) -> Self {
        let high = if high > low { high } else { low + 1.0 };
        // Returns the number of the last step at or below `low` and of the first at or above `high`. `SLACK` absorbs rounding errors: 100
        // is two steps of 50.
        let ends = |step: f64| ((low / step + SLACK).floor(), (high / step - SLACK).ceil());
        let fits = |step: &f64| ends(*step).1 - ends(*step).0 <= STEPS;
        let step = round_numbers().find(fits).unwrap_or(1.0);
        let (first, last) = ends(step);
        Scale { low: first * step, high: last * step, step, is_logarithmic: false }
    }

    /// Like [`Scale::spanning`], but the axis is logarithmic if the values differ widely.
    pub fn for_values(low: f64, high: f64) -> Self {
        if !needs_logarithm(low, high) {
            return Scale::spanning(low, high);
        }
        let low = round_numbers().take_while(|number| *number <= low).last().unwrap_or(low);
        let high = round_numbers().find(|number| *number >= high).unwrap_or(high);
        Scale { low, high, step: 0.0, is_logarithmic: true }
    }

    /// Returns the round numbers along the axis.
    pub fn ticks(&self) -> Vec<f64> {
        if self.is_logarithmic {
            return round_numbers().skip_while(|it| *it < self.low).take_while(|it| *it <= self.high).collect();
        }
        let count = ((self.high - self.low) / self.step).round() as u32;
        (0..=count).map(|index| self.low + f64::from(index) * self.step).collect()
    }

    /// Returns a value's position, from 0 to 1.
    pub fn position(&self, value: f64) -> f64 {
        if self.is_logarithmic {
            return (value / self.low).ln() / (self.high / self.low).ln();
        }
        (value - self.low) / (self.high - self.low)
    }
}

/// Iterates over 1, 2 and 5 times each power of ten, from a millionth on.
fn round_numbers() -> impl Iterator<Item = f64> {
    (0..).flat_map(|power| [1.0, 2.0, 5.0].map(|digit: f64| digit * 1e-6 * 10f64.powi(power)))
}

/// Returns the lines of a table whose columns are aligned to the right. Each column has the lines of its heading, and its cells.
pub fn columns_of_table(columns: Vec<(Vec<String>, Vec<String>)>) -> Vec<String> {
    let height = columns.iter().map(|(heading, _)| heading.len()).max().unwrap_or(0);
    let mut lines = vec![String::new(); height + columns[0].1.len()];
    for (heading, cells) in columns {
        let column = [vec![String::new(); height - heading.len()], heading, cells].concat();
        let widest = column.iter().map(|cell| width(cell)).max().unwrap_or(0);
        for (line, cell) in lines.iter_mut().zip(column) {
            *line += &format!("{}{cell}", " ".repeat(2 + widest - width(&cell)));
        }
    }
    lines.iter().map(|line| line.trim_end().to_owned()).collect()
}

/// Most colour-blind people can tell these apart (Okabe and Ito). Charts add letters or shapes, so colours carry no meaning alone.
pub const COLOURS: [&str; 6] = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#8a6d00", "#444444"];

pub fn text(page: &mut String, class: &str, x: f64, y: f64, words: &str) {
    let words = escape_xml(words);
    let _ = writeln!(page, "<text class=\"{class}\" x=\"{x:.1}\" y=\"{y:.1}\" xml:space=\"preserve\">{words}</text>");
}
