//! Distributions as SVG: the curves, and below them the table as their legend.

use super::Distributions;
use crate::chart::text;
use crate::compare::charts::{LINE, MARGIN, colour, legend_dot, paragraph, svg_file};
use crate::compare::results::letter;
use pessimist_check::measures::{Distribution, short};
use std::fmt::Write;

const WIDTH: f64 = 912.0;
/// The edges of the area with the curves.
const LEFT: f64 = 64.0;
const RIGHT: f64 = 870.0;
const TOP: f64 = 56.0;
const BOTTOM: f64 = 376.0;

impl Distributions {
    /// Returns the picture as a complete SVG file.
    pub fn svg(&self) -> String {
        let mut body = String::new();
        text(&mut body, "title", MARGIN, 30.0, &self.heading());
        self.axes(&mut body);
        for (index, (_, values)) in self.curves.iter().enumerate() {
            self.curve(&mut body, index, values);
        }

        let mut y = BOTTOM + 64.0;
        for (row, line) in self.table().iter().enumerate() {
            row.checked_sub(1).into_iter().for_each(|curve| legend_dot(&mut body, y, curve));
            text(&mut body, "world", MARGIN + 4.0, y, line);
            y += LINE;
        }
        y = paragraph(&mut body, y + LINE / 2.0, &format!("{} {}", self.introduction.join(" "), self.key()));
        svg_file(WIDTH, y, &body)
    }

    fn axes(&self, page: &mut String) {
        for percent in [0, 20, 40, 60, 80, 100] {
            let y = y_of(f64::from(percent) / 100.0);
            let _ = writeln!(page, "<path class=\"grid\" d=\"M{LEFT} {y:.1}H{RIGHT}\"/>");
            text(page, "level", LEFT - 6.0, y + 3.5, &format!("{percent} %"));
        }
        for tick in self.scale.ticks() {
            let _ = writeln!(page, "<path class=\"grid\" d=\"M{:.1} {TOP}V{BOTTOM}\"/>", self.x_of(tick));
            text(page, "tick", self.x_of(tick), BOTTOM + 16.0, &short(tick));
        }
        let _ = writeln!(page, "<path class=\"axis\" d=\"M{LEFT} {BOTTOM}H{RIGHT}\"/>");
        text(page, "setting", (LEFT + RIGHT) / 2.0, BOTTOM + 36.0, self.figure.words_of_values());
    }

    /// Draws a curve as stairs, with its letter beside it, so that colour is not needed to tell the curves apart.
    fn curve(&self, page: &mut String, index: usize, values: &Distribution) {
        let (Some(least), Some(most)) = (values.quantile(0), values.quantile(1000)) else { return };

        // Steps within one pixel become one, so that the file does not grow with the runs.
        let mut steps: Vec<(f64, f64)> = Vec::new();
        for (value, share) in values.steps() {
            let x = self.x_of(value).round();
            steps.pop_if(|(last, _)| *last == x);
            steps.push((x, y_of(share)));
        }
        let stairs: String = steps.iter().map(|(x, y)| format!("H{x}V{y:.1}")).collect();
        let (start, end) = (self.x_of(least.value).round(), self.x_of(most.value).round());
        let _ = writeln!(
            page,
            "<path class=\"curve\" stroke=\"{}\" d=\"M{start} {BOTTOM}{stairs}H{end}\"/>",
            colour(index)
        );

        // Each letter has a height of its own, because curves can be close.
        let height = y_of(0.9 - 0.8 * index as f64 / self.curves.len() as f64);
        let (x, y) = match steps.iter().find(|(_, y)| *y <= height) {
            Some((x, _)) => (*x, height),
            None => (end, steps.last().map_or(BOTTOM, |(_, y)| *y) - 4.0),
        };
        let _ = writeln!(
            page,
            "<text x=\"{:.1}\" y=\"{y:.1}\" style=\"fill:{}\">{}</text>",
            x + 4.0,
            colour(index),
            letter(index)
        );
    }

    fn x_of(&self, value: f64) -> f64 {
        LEFT + (RIGHT - LEFT) * self.scale.position(value)
    }
}

fn y_of(share: f64) -> f64 {
    BOTTOM - (BOTTOM - TOP) * share
}
