//! Distributions in the terminal: the table, and one plot in which each curve is drawn with its letter.

use super::Distributions;
use crate::compare::results::letter;
use pessimist_check::measures::short;
use pessimist_trace::{COLUMNS, Cells, hung, width};

/// Width of the shares to the left of the plot, with the axis.
const SHARES: usize = 7;
/// Size of the area with the curves, in characters. A row stands for 5 %.
const ROWS: usize = 21;
const AREA: usize = COLUMNS - SHARES - 4;

impl Distributions {
    pub fn text(&self, ascii: bool) -> Vec<String> {
        let introduction = hung("", &format!("{}. {}", self.heading(), self.introduction.join(" ")));
        [introduction, self.table(), self.plot(ascii), hung("", &self.key())].join(&String::new())
    }

    fn plot(&self, ascii: bool) -> Vec<String> {
        let [wall, corner, floor, tick] = if ascii { ['|', '+', '-', '+'] } else { ['│', '└', '─', '┬'] };

        let mut lines = Vec::new();
        for (row, cells) in self.grid().iter().enumerate().rev() {
            let share = if row % 5 == 0 { format!("{} %", 100 * row / (ROWS - 1)) } else { String::new() };
            lines.push(format!("{share:>5} {wall}{}", String::from_iter(cells)).trim_end().to_owned());
        }

        let (mut axis, mut labels) = ([floor; AREA], String::new());
        for value in self.scale.ticks() {
            let (column, label) = (self.column_of(value), short(value));
            axis[column] = tick;
            let start = (SHARES + column).saturating_sub(label.len() / 2);
            if start > width(&labels) {
                labels = format!("{:start$}{label}", Cells(&labels));
            }
        }
        let name = format!("{:SHARES$}{:^AREA$}", "", self.figure.words_of_values());
        lines.extend([format!("{:6}{corner}{}", "", String::from_iter(axis)), labels, name.trim_end().to_owned()]);
        lines
    }

    /// Draws each curve as stairs. Where curves meet, the first one is seen.
    fn grid(&self) -> [[char; AREA]; ROWS] {
        let mut grid = [[' '; AREA]; ROWS];
        for (index, (_, values)) in self.curves.iter().enumerate().rev() {
            let sign = letter(index).chars().next().unwrap_or('?');

            // A curve that is cut off goes on as far as its runs have lasted.
            let steps =
                values.steps().map(|(value, share)| (value, Some((share * (ROWS - 1) as f64).round() as usize)));
            let end = values.quantile(1000).map(|most| (most.value, None));

            let mut last = None;
            for (value, new_row) in steps.chain(end) {
                let column = self.column_of(value);
                let (from, row) = last.unwrap_or((column, 0));
                let new_row = new_row.unwrap_or(row);
                grid[row][from..=column].fill(sign);
                grid[row..=new_row].iter_mut().for_each(|cells| cells[column] = sign);
                last = Some((column, new_row));
            }
        }
        grid
    }

    fn column_of(&self, value: f64) -> usize {
        (self.scale.position(value).clamp(0.0, 1.0) * (AREA - 1) as f64).round() as usize
    }
}
