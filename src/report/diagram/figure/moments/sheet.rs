//! Places the panels side by side, with one row for each node, and writes them as elements of SVG.

use super::lines::{BOLDER, break_lines, width_of, write_line};
use super::logs::{ENTRY_HEIGHT, Grid, Signs};
use super::panels::Panel;
use super::values::{Cell, Value};
use crate::diagram::Colour;
use crate::diagram::figure::painting::{PHASE, SIDES, TRANSLUCENT};
use crate::diagram::figure::shapes::*;
use crate::gauges::{LogEnd, LogEntry};
use pessimist_node::NodeId;
use pessimist_trace::{Trace, count_of, cut, escape_xml, lane_name, plain};

/// The margin of the sheet, the distance between two panels, and the margin within a row.
const MARGIN: f64 = 26.0;
const GAP: f64 = 12.0;
const PADDING: f64 = 7.0;
/// Maximum numbers of letters in the name of a row, and of lines in a caption.
const LONGEST_NAME: usize = 16;
const CAPTION_LINES: usize = 7;
/// The name of the row of messages.
const IN_FLIGHT: &str = "in flight";
/// The length of a full queue's bar, as a share of a panel's width.
const BAR: f64 = 0.4;

/// How much a sheet shows.
#[derive(Clone, Copy)]
pub struct Detail {
    pub has_clients: bool,
    /// Maximum number of values of one node.
    pub values: usize,
    /// Maximum number of lines of one value.
    pub lines: usize,
}

pub struct Sheet<'a> {
    pub trace: &'a Trace,
    pub panels: &'a [Panel],
    pub rows: &'a [NodeId],
    pub detail: Detail,
    pub width: f64,
}

pub struct Drawn {
    pub svg: String,
    pub height: f64,
    pub legend: String,
    /// The number of values and logs of which a part is missing.
    pub shortened: usize,
}

/// Writes texts downwards within a width, and notes what the legend must explain.
#[derive(Default)]
struct Pen {
    svg: String,
    left: f64,
    width: f64,
    /// The top of the next line.
    top: f64,
    shortened: usize,
    signs: Signs,
}

impl Sheet<'_> {
    pub fn draw(&self) -> Drawn {
        let mut pen = Pen { width: self.panel_width() - 2.0 * PADDING, ..Pen::default() };
        let grids: Vec<Option<Grid>> = (0..self.panels.len()).map(|panel| self.grid(panel, pen.width)).collect();
        let mut backgrounds = String::new();

        self.across(&mut pen, |pen, panel| {
            pen.svg += &text((pen.left, pen.top + TYPE), &self.panels[panel].heading, INK, BOLD);
            pen.top += LINE + 2.0;
            if let Some(grid) = &grids[panel] {
                pen.svg += &grid.heads((pen.left, pen.top));
                pen.top += LINE + 2.0;
            }
        });

        for node in self.rows {
            let top = pen.top;
            self.row(&mut pen, &self.name(*node), |pen, panel| self.cell(pen, panel, *node, grids[panel].as_ref()));
            backgrounds.extend((0..self.panels.len()).map(|panel| self.background(panel, *node, top, pen.top)));
        }
        if self.lists_messages() {
            self.row(&mut pen, IN_FLIGHT, |pen, panel| self.messages(pen, panel));
        }

        pen.top += PADDING;
        self.across(&mut pen, |pen, panel| {
            let Panel { caption, faults, is_blamed, .. } = &self.panels[panel];
            pen.value(&Value::from_text("", caption), if *is_blamed { RED } else { INK }, CAPTION_LINES);
            pen.value(&Value::from_text("", faults), OCHRE, CAPTION_LINES);
        });

        Drawn {
            legend: self.legend(&pen),
            height: pen.top,
            shortened: pen.shortened + usize::from(pen.signs.shortened),
            svg: format!("<desc>{}</desc>\n{backgrounds}{}", escape_xml(&self.spoken()), pen.svg),
        }
    }

    fn name(&self, node: NodeId) -> String {
        cut(&plain(lane_name(self.trace.cluster(), node)), LONGEST_NAME, "..")
    }

    fn lists_messages(&self) -> bool {
        self.panels.iter().flat_map(|panel| &panel.messages).any(|messages| !messages.is_empty())
    }

    /// Returns the left edge of the first panel.
    fn start(&self) -> f64 {
        let mut names: Vec<String> = self.rows.iter().map(|node| self.name(*node)).collect();
        names.extend(self.lists_messages().then(|| IN_FLIGHT.to_owned()));
        MARGIN + widest(&names) * BOLDER + GAP
    }

    fn panel_width(&self) -> f64 {
        (self.width - MARGIN - self.start() + GAP) / self.panels.len() as f64 - GAP
    }

    fn left_of(&self, panel: usize) -> f64 {
        self.start() + (self.panel_width() + GAP) * panel as f64
    }

    /// Draws something in each panel at the same height, and moves the pen below the tallest.
    fn across(&self, pen: &mut Pen, draw: impl Fn(&mut Pen, usize)) {
        let (top, mut bottom) = (pen.top, pen.top + LINE);
        for panel in 0..self.panels.len() {
            (pen.left, pen.top) = (self.left_of(panel) + PADDING, top);
            draw(pen, panel);
            bottom = bottom.max(pen.top);
        }
        pen.top = bottom;
    }

    fn row(&self, pen: &mut Pen, name: &str, draw: impl Fn(&mut Pen, usize)) {
        pen.top += PADDING;
        pen.svg += &text((self.start() - GAP, pen.top + TYPE), name, INK, &[BOLD, RIGHT_ALIGNED].concat());
        self.across(pen, draw);
        pen.top += PADDING;
    }

    /// Draws the background of a cell: that of a fault if the node is down, or else the tint of its side of a partition.
    fn background(&self, panel: usize, node: NodeId, top: f64, bottom: f64) -> String {
        let Panel { cells, sides, .. } = &self.panels[panel];
        let left = self.left_of(panel);
        let area = Area { left, top: top + 1.5, right: left + self.panel_width(), bottom: bottom - 1.5 };

        match sides.as_ref().and_then(|sides| sides[node.index()]) {
            _ if cells[node.index()].is_down => rectangle(area, SAND, "none"),
            Some(side) => format!("<g{TRANSLUCENT}>{}</g>\n", rectangle(area, SIDES[side % SIDES.len()], "none")),
            None => rectangle(area, PHASE, "none"),
        }
    }

    fn logs_of(&self, panel: &Panel) -> Vec<LogEnd> {
        self.rows.iter().filter_map(|node| panel.cells[node.index()].log.clone()).collect()
    }

    /// Returns the columns of a panel's logs, which also cover the entries that were dropped since the panel before.
    fn grid(&self, panel: usize, width: f64) -> Option<Grid> {
        let logs: Vec<Vec<LogEnd>> = self.panels.iter().map(|panel| self.logs_of(panel)).collect();
        let all: Vec<&LogEnd> = logs.iter().flatten().collect();
        all.iter().find(|log| log.last > 0)?;

        let last = logs[panel.saturating_sub(1)..=panel].iter().flatten().map(|log| log.last).max();
        Some(Grid::new(&all, last.unwrap_or(0), width))
    }

    fn cell(&self, pen: &mut Pen, panel: usize, node: NodeId, grid: Option<&Grid>) {
        let cell = &self.panels[panel].cells[node.index()];
        let mut values = cell.values.iter().take(self.detail.values).peekable();
        let mut status = cell.status.clone();

        if let Some((grid, log)) = grid.zip(cell.log.as_ref()) {
            let before = panel.checked_sub(1).and_then(|it| self.panels[it].cells[node.index()].log.as_ref());
            let row = grid.row((pen.left, pen.top), log, before, &mut pen.signs);
            pen.svg += &row;
            pen.top += ENTRY_HEIGHT + PADDING;

            // Logs need much height, so the first value shares the line of the role.
            if let Some(joined) = values.peek().map(|first| joined(&status, first))
                && width_of(&joined.words) <= pen.width
            {
                status = joined;
                values.next();
            }
        }

        pen.value(&status, if cell.is_down { OCHRE } else { GREY }, self.detail.lines);
        for value in values {
            if let Some((length, capacity)) = value.queue {
                pen.bar(value, length as f64 / capacity.max(self.longest_queue()) as f64);
            } else {
                pen.value(value, if value.is_alarming { RED } else { INK }, self.detail.lines);
            }
        }
        pen.value(&cell.disk, OCHRE, self.detail.lines);
    }

    fn cells(&self) -> impl Iterator<Item = &Cell> {
        self.panels.iter().flat_map(|panel| self.rows.iter().map(|node| &panel.cells[node.index()]))
    }

    fn longest_queue(&self) -> u64 {
        let queues = self.cells().flat_map(|cell| &cell.values).filter_map(|value| value.queue);
        queues.map(|(length, _)| length).fold(1, u64::max)
    }

    fn messages(&self, pen: &mut Pen, panel: usize) {
        let messages = self.panels[panel].messages.as_deref().unwrap_or_default();
        if messages.is_empty() {
            pen.value(&Value::from_text("", "nothing"), GREY, 1);
        }
        for message in messages {
            pen.value(message, INK, self.detail.lines);
            pen.top += PADDING;
        }
    }

    /// Explains the signs that the figure has, and says what it leaves out.
    fn legend(&self, pen: &Pen) -> String {
        let words = || self.cells().flat_map(|cell| &cell.values).flat_map(|value| &value.words);
        let without_row = self.trace.cluster().len() - self.rows.len();
        let has_more_values = self.cells().any(|cell| cell.values.len() > self.detail.values);

        let parts = [
            (words().any(|word| word.colour.is_some()), "A key has the colour of the node that had it first."),
            (self.panels.iter().any(|panel| panel.sides.is_some()), "Tinted rows: the sides of a partition."),
            (pen.shortened > 0, "Two dots: there is more."),
            (has_more_values, &format!("At most {} of a node.", count_of(self.detail.values, "value"))),
            (without_row > 0, &format!("No row for {}.", count_of(without_row, "client"))),
        ];
        let mut legend = vec!["Bold: changed since the moment before."];
        legend.extend(pen.signs.legend());
        legend.extend(parts.iter().filter(|(applies, _)| *applies).map(|(_, words)| *words));
        legend.join(" ")
    }

    /// Describes the figure for a screen reader: one line for each moment, followed by one for each node.
    fn spoken(&self) -> String {
        let mut lines = Vec::new();
        for Panel { heading, caption, faults, cells, .. } in self.panels {
            lines.push(format!("{heading}. {caption} {faults}").trim_end().to_owned());
            lines
                .extend(self.rows.iter().map(|node| format!("{}: {}", self.name(*node), said(&cells[node.index()]))));
        }
        lines.join("\n")
    }
}

impl Pen {
    fn value(&mut self, value: &Value, ink: &'static str, most: usize) {
        let broken = break_lines(value, self.width, most);
        self.shortened += usize::from(broken.is_shortened);

        for line in &broken.lines {
            self.svg += &write_line((self.left, self.top + TYPE - 1.0), line, ink);
            self.top += LINE;
        }
    }

    /// Draws a queue that is filled to a share, and its words beside it.
    fn bar(&mut self, value: &Value, share: f64) {
        let (left, width) = (self.left, self.width);
        let full = Area { left, top: self.top + 2.0, right: left + width * BAR, bottom: self.top + LINE - 1.0 };
        let colour = if value.is_alarming { RED } else { hex(Colour::nth(0)) };

        self.svg += &rectangle(full, PAPER, PALE);
        if share > 0.0 {
            self.svg += &rectangle(Area { right: left + width * BAR * share, ..full }, colour, colour);
        }

        (self.left, self.width) = (full.right + PADDING, width * (1.0 - BAR) - PADDING);
        self.value(value, if value.is_alarming { RED } else { INK }, 2);
        (self.left, self.width) = (left, width);
    }
}

/// Joins two values with a comma.
fn joined(first: &Value, second: &Value) -> Value {
    let mut joined = first.clone();
    if let Some(last) = joined.words.last_mut() {
        last.text.push(',');
    }
    joined.words.extend(second.words.iter().cloned());
    joined
}

/// Returns everything in a cell as one text.
fn said(cell: &Cell) -> String {
    let log = cell.log.iter().filter(|log| log.last > 0).map(|log| {
        let word = |entry: &LogEntry| if log.is_chain { plain(&entry.operation) } else { entry.term.to_string() };
        let entries: Vec<String> = log.entries.iter().map(word).collect();
        format!("log up to entry {}: {}", log.last, entries.join(" "))
    });
    let values = [&cell.status].into_iter().chain(&cell.values).chain([&cell.disk]).map(Value::text);

    let parts: Vec<String> = values.chain(log).filter(|part| !part.is_empty()).collect();
    parts.join("; ")
}
