//! Curves as SVG: a panel for each measure, with a line for each scenario or variant.

use super::{CUT_MARK, Curves, MeasureIndex, Plotted, cell, is_cut_off, partial_count};
use crate::chart::{Scale, text};
use crate::compare::charts::{LINE, LINE_LENGTH, MARGIN, colour, fitting_scale, legend_dot, paragraph, svg_file};
use crate::compare::results::{Candidate, letter};
use pessimist_check::measures::short;
use pessimist_trace::{cut, escape_xml, width};
use std::fmt::Write;

const PANELS_A_ROW: usize = 2;
/// Size of a panel with its labels.
const PANEL_WIDTH: f64 = 440.0;
const PANEL_HEIGHT: f64 = 270.0;
/// The edges of the area with the dots, within a panel.
const LEFT: f64 = 48.0;
const RIGHT: f64 = 400.0;
const TOP: f64 = 32.0;
const BOTTOM: f64 = 212.0;
/// Distance of the first and the last value from the edges.
const INSET: f64 = 20.0;
/// Width of a character below the axis.
const CHARACTER: f64 = 6.2;

impl Curves {
    /// Returns the picture as a complete SVG file.
    pub fn svg(&self, plotted: Plotted) -> String {
        let measures = self.plotted(plotted);
        let mut body = String::new();
        text(&mut body, "title", MARGIN, 30.0, &self.heading());

        let mut y = 54.0;
        for (index, curve) in self.curves().enumerate() {
            legend_dot(&mut body, y, index);
            let name = format!("{}  {}", letter(index), curve[0].scenario_name());
            text(&mut body, "world", MARGIN + 18.0, y, &cut(&name, LINE_LENGTH, ".."));
            y += LINE;
        }
        y = paragraph(&mut body, y, &self.introduction().join(" "));

        for row in measures.chunks(PANELS_A_ROW) {
            for (column, measure) in row.iter().enumerate() {
                let _ =
                    writeln!(body, "<g transform=\"translate({:.1} {y:.1})\">", MARGIN + column as f64 * PANEL_WIDTH);
                self.svg_panel(&mut body, *measure);
                body.push_str("</g>\n");
            }
            y += PANEL_HEIGHT;
        }
        y = paragraph(&mut body, y + LINE / 2.0, &self.key(&measures, "A hollow dot"));
        y = paragraph(&mut body, y, &self.caveats(&measures).join(" "));

        svg_file(2.0 * MARGIN + PANELS_A_ROW as f64 * PANEL_WIDTH, y, &body)
    }

    pub(super) fn heading(&self) -> String {
        format!("What changes with {}", self.setting)
    }

    fn svg_panel(&self, page: &mut String, measure: MeasureIndex) {
        let scale = fitting_scale(&self.summaries(measure));
        text(page, "figure", 0.0, 16.0, self.figure(measure).words);
        for tick in scale.ticks() {
            let _ = writeln!(page, "<path class=\"grid\" d=\"M{LEFT} {:.1}H{RIGHT}\"/>", y_of(&scale, tick));
            text(page, "level", LEFT - 6.0, y_of(&scale, tick) + 3.5, &short(tick));
        }
        let _ = writeln!(page, "<path class=\"axis\" d=\"M{LEFT} {BOTTOM}H{RIGHT}\"/>");

        let mut free_from = f64::NEG_INFINITY;
        for (index, place) in self.axis.places() {
            let _ = writeln!(page, "<path class=\"axis\" d=\"M{:.1} {BOTTOM}v5\"/>", x_of(place));
            let label = cut(&self.axis.values[index], 18, "..");
            let half = CHARACTER * (width(&label) + 1) as f64 / 2.0;
            if x_of(place) - half >= free_from {
                text(page, "tick", x_of(place), BOTTOM + 18.0, &label);
                free_from = x_of(place) + half;
            }
        }
        text(page, "setting", (LEFT + RIGHT) / 2.0, BOTTOM + 36.0, &self.setting);

        for (index, curve) in self.curves().enumerate() {
            let _ = writeln!(page, "<g stroke=\"{0}\" fill=\"{0}\">", colour(index));
            self.svg_curve(page, curve, measure, &scale);
            page.push_str("</g>\n");
        }
        if self.curves().len() > 1 {
            self.letters(page, measure, &scale);
        }
    }

    fn svg_curve(&self, page: &mut String, curve: &[Candidate], measure: MeasureIndex, scale: &Scale) {
        let (mut line, mut dots) = (String::new(), String::new());
        let mut is_linked = false;
        for (index, place) in self.axis.places() {
            let summary = &curve[index].summaries[measure];
            let Some(interval) = summary.interval else {
                is_linked = false;
                continue;
            };
            let (x, y) = (x_of(place), y_of(scale, interval.value));
            let _ = write!(line, "{}{x:.1} {y:.1}", if is_linked { 'L' } else { 'M' });
            // Nothing lies between two categories.
            is_linked = self.axis.is_to_scale();

            let mut tooltip = format!("{} {}: {}", self.setting, self.axis.values[index], cell(summary));
            if let Some(bounds) = interval.bounds.filter(|bounds| bounds.low < bounds.high) {
                let (low, high) = (y_of(scale, bounds.low), y_of(scale, bounds.high));
                let _ = writeln!(dots, "<path class=\"bar\" d=\"M{x:.1} {low:.1}m-4 0h8m-4 0V{high:.1}m-4 0h8\"/>");
                let _ = write!(tooltip, " [{}, {}]", short(bounds.low), short(bounds.high));
            }
            let fill = if partial_count(summary).is_some() { " fill=\"#fff\"" } else { "" };
            let _ = writeln!(
                dots,
                "<circle cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"3.5\"{fill}><title>{}</title></circle>",
                escape_xml(&tooltip)
            );

            let mut remark = partial_count(summary).map(|count| format!("({count})")).unwrap_or_default();
            remark.extend(interval.is_lower_bound.then_some('+'));
            remark.extend(is_cut_off(&curve[index]).then_some(CUT_MARK));
            if !remark.is_empty() {
                let _ = writeln!(
                    dots,
                    "<text class=\"note\" stroke=\"none\" x=\"{:.1}\" y=\"{:.1}\">{remark}</text>",
                    x + 6.0,
                    y - 6.0
                );
            }
        }
        let _ = write!(page, "<path class=\"curve\" d=\"{line}\"/>\n{dots}");
    }

    /// Writes each curve's letter at the height of its last dot, so that colour is not needed to tell the curves apart.
    fn letters(&self, page: &mut String, measure: MeasureIndex, scale: &Scale) {
        let places = self.axis.places();
        let last_height = |(index, curve): (usize, &[Candidate])| {
            let last = places.iter().rev().find_map(|(value, _)| curve[*value].summaries[measure].interval)?;
            Some((index, y_of(scale, last.value)))
        };
        let mut heights: Vec<(usize, f64)> = self.curves().enumerate().filter_map(last_height).collect();
        heights.sort_by(|one, other| one.1.total_cmp(&other.1));

        let mut free_from = 0.0;
        for (index, height) in heights {
            let y = f64::max(height + 4.0, free_from);
            text(page, "world", RIGHT + 4.0, y, &letter(index));
            free_from = y + 11.0;
        }
    }
}

fn x_of(place: f64) -> f64 {
    LEFT + INSET + (RIGHT - LEFT - 2.0 * INSET) * place
}

fn y_of(scale: &Scale, value: f64) -> f64 {
    BOTTOM - (BOTTOM - TOP) * scale.position(value)
}
