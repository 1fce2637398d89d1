//! Curves in the terminal: a narrow table for each scenario, and small plots in pairs.

use super::{CUT_MARK, Curves, MeasureIndex, Plotted, cell, is_cut_off, partial_count};
use crate::chart::columns_of_table;
use crate::compare::charts::fitting_scale;
use crate::compare::results::Candidate;
use pessimist_check::measures::short;
use pessimist_trace::{COLUMNS, Cells, cut, hung, width, wrap};

/// Width at which the heading of a column continues on the next line.
const HEADING: usize = 14;

/// Width of a plot with its labels, so that two fit beside each other.
const PANEL: usize = COLUMNS / 2 - 1;
/// Width of the numbers to the left of a plot.
const NUMBERS: usize = 6;
/// Size of the area with the dots, in characters.
const ROWS: usize = 9;
const AREA: usize = PANEL - NUMBERS - 2;

struct Glyphs {
    mean: char,
    partial: char,
    bar: char,
    link: char,
    wall: char,
    corner: char,
    floor: char,
    tick: char,
}

const ASCII: Glyphs =
    Glyphs { mean: 'o', partial: '?', bar: '|', link: '.', wall: '|', corner: '+', floor: '-', tick: '+' };
const UNICODE: Glyphs =
    Glyphs {
        mean: '●', partial: '○', bar: '│', link: '·', wall: '│', corner: '└', floor: '─', tick: '┬'
    };

impl Curves {
    /// Returns the tables, the plots, and the sentences that explain them.
    pub fn text(&self, plotted: Plotted, ascii: bool) -> Vec<String> {
        let glyphs = if ascii { &ASCII } else { &UNICODE };
        let (main, plotted) = (self.main_measures(), self.plotted(plotted));

        let mut blocks = vec![hung("", &self.introduction().join(" "))];
        for curve in self.curves() {
            let name = wrap(&curve[0].scenario_name(), COLUMNS, COLUMNS);
            blocks.push([name, self.table(curve, &main)].concat());
        }
        blocks.push(self.caveats(&main).iter().flat_map(|caveat| hung("", caveat)).collect());

        let of_measure = |measure: &MeasureIndex| {
            self.curves().map(|curve| self.panel(curve, *measure, glyphs)).collect::<Vec<_>>()
        };
        let panels: Vec<Vec<String>> = plotted.iter().flat_map(of_measure).collect();
        blocks.extend(panels.chunks(2).map(side_by_side));
        blocks.push(hung("", &self.key(&plotted, &format!("A {}", glyphs.partial))));

        blocks.retain(|block| !block.is_empty());
        blocks.join(&String::new())
    }

    /// Returns a row for each value, below headings of several lines.
    fn table(&self, curve: &[Candidate], measures: &[MeasureIndex]) -> Vec<String> {
        let mut columns = vec![(vec![self.setting.clone()], self.point_labels(curve))];
        columns.extend(self.companions.iter().map(|(name, values)| (vec![name.clone()], values.clone())));
        for measure in measures {
            let cells = curve.iter().map(|point| cell(&point.summaries[*measure])).collect();
            columns.push((heading(self.figure(*measure).words), cells));
        }
        columns_of_table(columns)
    }

    /// Plots one measure of one curve. All curves have the same scale for a measure.
    fn panel(&self, curve: &[Candidate], measure: MeasureIndex, glyphs: &Glyphs) -> Vec<String> {
        let scale = fitting_scale(&self.summaries(measure));
        let row_of = |value: f64| (scale.position(value).clamp(0.0, 1.0) * (ROWS - 1) as f64).round() as usize;
        let points: Vec<_> = self
            .axis
            .places()
            .into_iter()
            .map(|(index, place)| (column_of(place), &curve[index].summaries[measure]))
            .collect();

        // Links, then bars, then dots: each may cover what was drawn before it.
        let mut grid = [[' '; AREA]; ROWS];
        for pair in points.windows(2).filter(|_| self.axis.is_to_scale()) {
            let ((left, from), (right, to)) = (pair[0], pair[1]);
            let (Some(from), Some(to)) = (from.interval, to.interval) else { continue };
            for step in 1..right.saturating_sub(left) {
                let part = step as f64 / (right - left) as f64;
                grid[row_of(from.value + part * (to.value - from.value))][left + step] = glyphs.link;
            }
        }
        for (column, summary) in &points {
            let Some(bounds) = summary.interval.and_then(|interval| interval.bounds) else { continue };
            grid[row_of(bounds.low)..=row_of(bounds.high)].iter_mut().for_each(|row| row[*column] = glyphs.bar);
        }
        for (index, place) in self.axis.places() {
            let summary = &curve[index].summaries[measure];
            let Some(interval) = summary.interval else { continue };
            grid[row_of(interval.value)][column_of(place)] = match partial_count(summary) {
                Some(_) => glyphs.partial,
                None if interval.is_lower_bound => '+',
                None if is_cut_off(&curve[index]) => CUT_MARK,
                None => glyphs.mean,
            };
        }

        let mut lines = vec![cut(self.figure(measure).words, PANEL, "..")];
        if self.curves().len() > 1 {
            // Most curves differ only in their variant, so it must not be cut off.
            lines.push(cut(
                &format!(
                    "in {}",
                    curve[0]
                        .variant
                        .as_ref()
                        .map_or(curve[0].scenario.clone(), |variant| format!("{variant} of {}", curve[0].scenario))
                ),
                PANEL,
                "..",
            ));
        }
        for (row, cells) in grid.iter().enumerate().rev() {
            let value = scale.low + (scale.high - scale.low) * row as f64 / (ROWS - 1) as f64;
            let number = if row % (ROWS / 2) == 0 { short(value) } else { String::new() };
            lines.push(format!("{number:>NUMBERS$} {}{}", glyphs.wall, String::from_iter(cells)));
        }
        lines.extend(self.floor(glyphs));
        lines
    }

    /// Returns the horizontal axis, the values that have room below it, and the name of the setting.
    fn floor(&self, glyphs: &Glyphs) -> [String; 3] {
        let mut floor = [glyphs.floor; AREA];
        let mut labels = String::new();
        for (index, place) in self.axis.places() {
            floor[column_of(place)] = glyphs.tick;

            let label = cut(&self.axis.values[index], AREA / 2, "..");
            let start = (NUMBERS + 2 + column_of(place)).saturating_sub(width(&label) / 2).min(PANEL - width(&label));
            if labels.is_empty() || start > width(&labels) {
                labels = format!("{:start$}{label}", Cells(&labels));
            }
        }
        let setting = format!("{:NUMBERS$}  {:^AREA$}", "", cut(&self.setting, AREA, ".."));
        [format!("{:NUMBERS$} {}{}", "", glyphs.corner, String::from_iter(floor)), labels, setting]
    }
}

/// Returns the column of a position from 0 to 1. The first column stays empty, so that a bar does not touch the axis.
fn column_of(place: f64) -> usize {
    1 + (place * (AREA - 2) as f64).round() as usize
}

/// Breaks the label of a measure into short lines, but never within a word.
fn heading(words: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in words.replace('/', " per ").split(' ') {
        match lines.last_mut() {
            Some(line) if word == "%" || line.len() + 1 + word.len() <= HEADING => *line += &format!(" {word}"),
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

fn side_by_side(panels: &[Vec<String>]) -> Vec<String> {
    let line = |row: usize| {
        let parts: Vec<String> = panels.iter().map(|panel| format!("{:PANEL$}", Cells(&panel[row]))).collect();
        parts.join("  ").trim_end().to_owned()
    };
    (0..panels[0].len()).map(line).collect()
}
