//! Measures as dots with whiskers on a common axis: drawn with characters, or as a picture with a small panel for each measure.

use super::results::{Candidates, mark};
use super::{CUT_OFF_WAIT, estimate};
use crate::chart::{COLOURS, Scale, text};
use pessimist_check::measures::{Figure, Summary, short};
use pessimist_trace::{COLUMNS, wrap};
use std::fmt::Write;

/// Returns an axis on which all intervals of a measure fit. It begins at zero unless all intervals would then lie in its upper half.
pub fn fitting_scale(row: &[&Summary]) -> Scale {
    let intervals = row.iter().filter_map(|summary| summary.interval);
    let ends = intervals
        .map(|interval| interval.bounds.map_or((interval.value, interval.value), |bounds| (bounds.low, bounds.high)));
    let (low, high) =
        ends.fold((f64::INFINITY, 0.0), |(low, high): (f64, f64), (from, to)| (low.min(from), high.max(to)));
    let low = if low < high / 2.0 || low >= high { 0.0 } else { low };
    Scale::spanning(low, high)
}

/// Width of a measure's line, in characters.
const PLOT_WIDTH: usize = 60;

/// The characters for a dot and its whiskers: the line, its ends, the mean.
struct Glyphs {
    line: char,
    left: char,
    right: char,
    mean: char,
}

const ASCII: Glyphs = Glyphs { line: '-', left: '|', right: '|', mean: 'o' };
const UNICODE: Glyphs = Glyphs { line: '\u{2500}', left: '\u{251c}', right: '\u{2524}', mean: '\u{25cf}' };

/// Returns a block for each measure: a line for each scenario or variant, on a common scale.
pub fn plot(candidates: &Candidates, ascii: bool) -> Vec<String> {
    let glyphs = if ascii { ASCII } else { UNICODE };
    let (drawn_figures, same) = candidates.drawn();
    let mut lines = Vec::new();
    for (figure, row) in drawn_figures {
        let scale = fitting_scale(&row);
        let low = short(scale.low);
        lines.push(figure.words.to_owned());
        lines.push(format!("     {low}{:>width$}", short(scale.high), width = PLOT_WIDTH - low.len()));
        for (candidate, summary) in candidates.all.iter().zip(&row) {
            let mean = estimate(summary.interval);
            let line = format!(
                "  {:<3}{}  {mean} {}",
                candidate.letter,
                whiskers(summary, &scale, &glyphs),
                mark(row[0], summary)
            );
            lines.push(line.trim_end().to_owned());
        }
    }
    lines.extend(same.iter().flat_map(|same| wrap(same, COLUMNS, COLUMNS)));
    lines
}

fn whiskers(summary: &Summary, scale: &Scale, glyphs: &Glyphs) -> String {
    let mut cells = vec![' '; PLOT_WIDTH];
    let Some(interval) = summary.interval else { return cells.into_iter().collect() };
    let column =
        |value: f64| ((scale.position(value) * (PLOT_WIDTH - 1) as f64).round() as usize).min(PLOT_WIDTH - 1);
    if let Some(bounds) = interval.bounds {
        let (left, right) = (column(bounds.low), column(bounds.high));
        cells[left..=right].fill(glyphs.line);
        (cells[left], cells[right]) = (glyphs.left, glyphs.right);
    }
    cells[column(interval.value)] = glyphs.mean;
    cells.into_iter().collect()
}

pub const MARGIN: f64 = 16.0;
/// Height of a line of text, and the number of characters in it.
pub const LINE: f64 = 18.0;
pub const LINE_LENGTH: usize = 115;
const PANELS_A_ROW: usize = 3;
const PANEL: f64 = 300.0;
const GAP: f64 = 20.0;
/// Height of one row in a panel.
const ROW: f64 = 24.0;
/// Space above a panel's rows for its title, and below them for its axis.
const HEAD: f64 = 26.0;
const FOOT: f64 = 32.0;
/// Start and length of a panel's line; the number is to its right.
const LEFT: f64 = 30.0;
const LENGTH: f64 = 200.0;

/// In a page, the rules of an SVG apply to all elements, so each names the class of the picture.
const STYLE: &str = "\
.pessimist-chart text{font:12px ui-monospace,Menlo,Consolas,monospace;fill:#111}
.pessimist-chart .title{font-size:17px;font-weight:bold}
.pessimist-chart .figure{font-size:13px;font-weight:bold}
.pessimist-chart .number{text-anchor:end}
.pessimist-chart .tick{font-size:10px;fill:#555;text-anchor:middle}
.pessimist-chart .note{font-size:11px;fill:#444}
.pessimist-chart .grid{stroke:#ddd}
.pessimist-chart .axis{stroke:#777}
.pessimist-chart .whisker{stroke-width:2.2;fill:none}
.pessimist-chart .level{font-size:10px;fill:#555;text-anchor:end}
.pessimist-chart .setting{text-anchor:middle}
.pessimist-chart .curve{stroke-width:1.6;fill:none}
.pessimist-chart .bar{stroke-width:1.4;fill:none}";

/// Returns a complete SVG file with this content.
pub fn svg_file(width: f64, height: f64, body: &str) -> String {
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"pessimist-chart\" width=\"{width:.0}\" height=\"{height:.0}\" \
         viewBox=\"0 0 {width:.0} {height:.0}\">\n\
         <style>{STYLE}</style>\n<rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>\n{body}</svg>\n"
    )
}

/// Draws the colour of a curve before its line in a legend.
pub fn legend_dot(page: &mut String, y: f64, index: usize) {
    let _ = writeln!(
        page,
        "<circle cx=\"{:.1}\" cy=\"{:.1}\" r=\"4.5\" fill=\"{}\"/>",
        MARGIN + 5.0,
        y - 4.0,
        colour(index)
    );
}

/// Writes a text in lines from `y` on, and returns the height of the next line.
pub fn paragraph(page: &mut String, mut y: f64, words: &str) -> f64 {
    for line in wrap(words, LINE_LENGTH, LINE_LENGTH) {
        text(page, "note", MARGIN, y, &line);
        y += LINE;
    }
    y
}

/// Returns the picture as a complete SVG file.
pub fn svg(candidates: &Candidates) -> String {
    let (figures, same) = candidates.drawn();
    let legend = 52.0 + 18.0 * candidates.all.len() as f64;
    let height = HEAD + ROW * candidates.all.len() as f64 + FOOT;
    let rows = figures.len().div_ceil(PANELS_A_ROW) as f64;
    let width = 2.0 * MARGIN + PANELS_A_ROW as f64 * PANEL + (PANELS_A_ROW - 1) as f64 * GAP;
    let bottom = legend + rows * (height + GAP);
    let mut page = String::new();
    let changed = candidates.changed().map(|changed| format!(". {changed}")).unwrap_or_default();
    text(&mut page, "title", MARGIN, 30.0, &format!("Compared over {}{changed}", candidates.seeds()));
    for (index, line) in candidates.legend().iter().enumerate() {
        let y = 56.0 + 18.0 * index as f64;
        legend_dot(&mut page, y, index);
        text(&mut page, "world", MARGIN + 18.0, y, line);
    }
    for (index, (figure, row)) in figures.iter().enumerate() {
        let (x, y) = ((index % PANELS_A_ROW) as f64 * (PANEL + GAP), (index / PANELS_A_ROW) as f64 * (height + GAP));
        let _ = writeln!(page, "<g transform=\"translate({:.1} {:.1})\">", MARGIN + x, legend + y);
        panel(&mut page, candidates, figure, row);
        page.push_str("</g>\n");
    }

    let mut notes = vec![
        "Dot: the mean of the runs, or a percentile of all operations. Whiskers: its 95 % confidence interval."
            .to_owned(),
    ];
    if candidates.all.len() > 1 {
        notes.push("> <  larger or smaller than in A, and the two intervals do not overlap.".to_owned());
    }
    if figures.iter().flat_map(|(_, row)| row).any(|summary| summary.count_cut_off() > 0) {
        notes.push(format!("{CUT_OFF_WAIT} some runs."));
    }
    let height = notes.iter().chain(&same).fold(bottom + 12.0, |y, note| paragraph(&mut page, y, note));
    svg_file(width, height, &page)
}

pub fn colour(index: usize) -> &'static str {
    COLOURS[index % COLOURS.len()]
}

fn panel(page: &mut String, candidates: &Candidates, figure: &Figure, row: &[&Summary]) {
    let scale = fitting_scale(row);
    let at = |value: f64| LEFT + LENGTH * scale.position(value);
    let bottom = HEAD + ROW * row.len() as f64;
    text(page, "figure", 0.0, 14.0, figure.words);
    for tick in scale.ticks() {
        let _ = writeln!(page, "<path class=\"grid\" d=\"M{0:.1} {HEAD}V{bottom:.1}\"/>", at(tick));
        text(page, "tick", at(tick), bottom + 14.0, &short(tick));
    }
    let _ = writeln!(page, "<path class=\"axis\" d=\"M{LEFT} {bottom:.1}H{:.1}\"/>", LEFT + LENGTH);
    for (index, summary) in row.iter().enumerate() {
        let (y, colour) = (HEAD + ROW * (index as f64 + 0.5), colour(index));
        text(page, "world", 4.0, y + 4.0, &candidates.all[index].letter);
        let Some(interval) = summary.interval else {
            text(page, "number", PANEL, y + 4.0, "-  ");
            continue;
        };
        let _ = write!(page, "<g stroke=\"{colour}\" fill=\"{colour}\">");
        if let Some(bounds) = interval.bounds.filter(|bounds| bounds.low < bounds.high) {
            let (low, high, top, foot) = (at(bounds.low), at(bounds.high), y - 5.0, y + 5.0);
            let path = format!("M{low:.1} {top:.1}V{foot:.1}M{low:.1} {y:.1}H{high:.1}M{high:.1} {top:.1}V{foot:.1}");
            let _ = write!(page, "<path class=\"whisker\" d=\"{path}\"/>");
            let tooltip = format!("{} [{}, {}]", short(interval.value), short(bounds.low), short(bounds.high));
            let _ = write!(page, "<title>{tooltip}</title>");
        }
        let _ = writeln!(page, "<circle cx=\"{:.1}\" cy=\"{y:.1}\" r=\"4.5\"/></g>", at(interval.value));
        let number = format!("{} {:1}", estimate(summary.interval), mark(row[0], summary));
        text(page, "number", PANEL, y + 4.0, &number);
    }
}
