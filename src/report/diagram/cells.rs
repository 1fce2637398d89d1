//! Paints a diagram for a terminal, in the debugger and in the output of commands. Lanes are vertical, and each row has its words
//! beside them.

mod colours;
mod fitting;
mod lanes;
mod page;
mod signs;

pub(super) use lanes::nodes_of;
pub use lanes::short_lane_names;
pub use page::Medium;
pub(super) use page::{Entry, Page, number_of};
pub use signs::ascii;

use super::conventions::Colour;
use super::model::{Diagram, Fate, Message, Source, Step};
use super::network::partition;
use super::notes::Weight;
use super::rows::Row;
use fitting::Parts;
use lanes::{Lanes, TAIL};
use pessimist_node::{EventId, Fact, NodeId};
use pessimist_trace::{EventKind, count_of, lane_name, width};
use signs::{Stroke, arrows};

/// Minimum number of columns for words if the rows also have their times.
const WORDS_BESIDE_TIMES: usize = 56;

/// The meaning of a piece of text. A sign or a word says the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ink {
    Plain,
    Faint,
    Bold,
    Fault,
    Repair,
    /// A sign of the step or the message that decides a failure, and the words of that step.
    Blamed,
    Alarm,
    Coloured(Colour),
}

#[derive(Clone, Debug, Default)]
pub struct Line {
    pub parts: Vec<(String, Ink)>,
    /// The sendings of its messages that are in flight.
    pub in_flight: Vec<EventId>,
    /// Whether the row has the last event. An arrival can share an earlier row, so that need not be the last one.
    pub is_now: bool,
}

type Cells = Vec<(char, Ink)>;

/// Returns the names of the lanes, and as many of the last rows as fit. `now` is the last event.
pub fn paint(diagram: &Diagram, source: Source<'_>, now: EventId, columns: usize, height: usize) -> Vec<Line> {
    let mut rows = diagram.rows();
    let unlisted = limit_flights(diagram, &mut rows, height / 2);
    let lanes = Lanes::new(diagram, source, &rows[rows.len().saturating_sub(height)..], columns);
    let clock = clock_width(source);
    let has_times = source.trace.is_timed() && lanes.width + clock + WORDS_BESIDE_TIMES <= columns;

    let recorded = recordings(diagram, source);
    let painter = Painter { diagram, source, lanes, now, recorded, margin: if has_times { clock } else { 0 } };

    let mut lines = painter.names();
    let room = height.saturating_sub(lines.len() + usize::from(unlisted > 0));
    let first = rows.len().saturating_sub(room);

    let grid = painter.grid(&rows, first);
    let whole = rows[first..].iter().zip(grid).map(|(row, cells)| painter.line(row, cells, first)).collect();
    lines.extend(painter.fit(whole, &rows, columns, room));

    if unlisted > 0 || lines.len() < height {
        let mut parts = painter.parts("", painter.bare_lanes(now));
        parts.extend((unlisted > 0).then(|| (count_of(unlisted, "older message") + " in flight", Ink::Faint)));
        lines.push(Line { parts, ..Line::default() });
    }
    lines
}

/// Returns the names of the lanes, and all rows. They have their times on any screen, because a selection can leap over seconds.
pub fn paint_whole(diagram: &Diagram, source: Source<'_>, now: EventId, columns: usize) -> (Vec<Line>, Vec<Line>) {
    let rows = telling_rows(diagram);
    let margin = if source.trace.is_timed() { clock_width(source) } else { 0 };
    let lanes = Lanes::new(diagram, source, &rows, columns - margin);
    let painter = Painter { diagram, source, lanes, now, recorded: recordings(diagram, source), margin };

    let lines = rows.iter().zip(painter.grid(&rows, 0)).map(|(row, cells)| painter.line(row, cells, 0));
    (painter.names(), painter.fit(lines.collect(), &rows, columns, rows.len()))
}

/// Returns the rows without those that have neither an arrow nor words. A selection leaves such a row if it has a message, but not the
/// arrival that has caused it.
pub(super) fn telling_rows(diagram: &Diagram) -> Vec<Row> {
    let mut rows = diagram.rows();
    let is_told = |index: &usize| {
        let step = &diagram.steps[*index];
        step.is_blamed
            || !step.notes.is_empty()
            || step.is_pinned && step.sends.iter().all(|it| diagram.messages[*it].fate != Fate::InFlight)
    };

    for index in (0..rows.len()).rev() {
        let row = &rows[index];
        let is_empty = row.messages.is_empty() && row.fold.is_none() && !row.steps.iter().any(is_told);
        let begins_tail = || rows[index..].iter().any(|later| later.sent_in == Some(index));
        if is_empty && !begins_tail() {
            rows.remove(index);
            let origins = rows[index..].iter_mut().filter_map(|later| later.sent_in.as_mut());
            origins.filter(|origin| **origin > index).for_each(|origin| *origin -= 1);
        }
    }
    rows
}

fn clock_width(source: Source<'_>) -> usize {
    source.trace.clock(EventId(source.trace.len() as u32 - 1)).len() + 1
}

/// Returns the nodes that record their states for a snapshot, each with the step in which it does.
fn recordings(diagram: &Diagram, source: Source<'_>) -> Vec<(NodeId, EventId)> {
    let is_recorded = |event: &EventId| matches!(source.trace.fact(*event), Some(Fact::Recorded { .. }));
    let recording = diagram.steps.iter().filter(|step| step.events.iter().any(is_recorded));
    recording.map(|step| (step.node, step.event)).collect()
}

pub(super) fn is_in_flight(diagram: &Diagram, row: &Row) -> bool {
    row.messages.first().is_some_and(|index| diagram.messages[*index].fate == Fate::InFlight)
}

/// Removes the oldest rows of messages in flight if they would push the history off the screen. Returns the number of their messages.
fn limit_flights(diagram: &Diagram, rows: &mut Vec<Row>, most: usize) -> usize {
    let first = rows.partition_point(|row| !is_in_flight(diagram, row));
    if rows.len() - first <= most || rows.len() < 2 * most {
        return 0;
    }

    let first_kept = rows.len() - most.saturating_sub(1);
    rows.drain(first..first_kept).map(|row| row.messages.len()).sum()
}

struct Painter<'a> {
    diagram: &'a Diagram,
    source: Source<'a>,
    lanes: Lanes,
    now: EventId,
    /// The events at which nodes record their states. They form the cut of a snapshot.
    recorded: Vec<(NodeId, EventId)>,
    /// The width of the times.
    margin: usize,
}

impl Painter<'_> {
    fn messages(&self, row: &Row) -> impl Iterator<Item = &Message> {
        row.messages.iter().map(|index| &self.diagram.messages[*index])
    }

    fn names(&self) -> Vec<Line> {
        let Lanes { names, start, pitch, .. } = &self.lanes;
        let mut lines: Vec<String> = Vec::new();

        for (index, name) in names.iter().enumerate() {
            let column = (self.margin + start + pitch * index).saturating_sub(width(name).saturating_sub(1) / 2);

            // A wide name moves by one column if that saves a line.
            let leeway = usize::from(width(name) > 2);
            match lines.iter_mut().find(|line| width(line) < column + leeway) {
                Some(line) => *line += &(" ".repeat(column.saturating_sub(width(line)).max(1)) + name),
                None => lines.push(" ".repeat(column) + name),
            }
        }
        lines.into_iter().map(|text| Line { parts: vec![(text, Ink::Bold)], ..Line::default() }).collect()
    }

    /// Draws the lanes after an event, with a wall between neighbours on different sides of a partition.
    fn bare_lanes(&self, at: EventId) -> Cells {
        let Source { trace, history, .. } = self.source;
        let mut cells = vec![(' ', Ink::Faint); self.lanes.width];
        cells[self.lanes.width - 3].0 = '│';

        for node in &self.lanes.nodes {
            cells[self.lanes.column(*node)] = match history.status(*node, at) {
                status if status.has_crashed() => ('┊', Ink::Fault),
                status if status.is_paused => ('║', Ink::Fault),
                _ if self.recorded.iter().any(|(own, since)| own == node && *since <= at) => ('┃', Ink::Repair),
                _ => ('│', Ink::Faint),
            };
        }

        if let Some(sides) = history.cut_at(at).and_then(|cut| partition(trace, cut)) {
            let parted: Vec<&NodeId> = self.lanes.nodes.iter().filter(|node| sides[node.index()].is_some()).collect();
            for pair in parted.windows(2).filter(|pair| sides[pair[0].index()] != sides[pair[1].index()]) {
                cells[self.lanes.column(*pair[0]) + self.lanes.pitch / 2] = ('░', Ink::Fault);
            }
        }
        cells
    }

    fn lanes_of(&self, row: &Row) -> Cells {
        let is_last = is_in_flight(self.diagram, row) && !self.diagram.pins.events.contains(&row.event);
        self.bare_lanes(if is_last { self.now } else { row.event })
    }

    /// Draws the lanes of the rows from the index `first` on.
    fn grid(&self, rows: &[Row], first: usize) -> Vec<Cells> {
        let mut grid: Vec<Cells> = rows[first..].iter().map(|row| self.cells(row)).collect();
        for (index, row) in rows[first..].iter().enumerate() {
            self.add_tail(&mut grid[..=index], row, first);
        }
        grid
    }

    fn cells(&self, row: &Row) -> Cells {
        let mut cells = self.lanes_of(row);
        if row.fold.is_some() {
            self.mark_as_skipped(&mut cells);
        }

        let strokes: Vec<Stroke> = self.messages(row).map(|message| self.stroke(message)).collect();
        for (cell, sign) in cells.iter_mut().zip(arrows(self.lanes.width, &strokes)) {
            *cell = sign.map_or(*cell, |sign| (sign, self.arrow_ink(row)));
        }

        for step in row.steps.iter().map(|index| &self.diagram.steps[*index]) {
            cells[self.lanes.column(step.node)] = match step_ink(step) {
                Ink::Alarm => ('■', Ink::Blamed),
                Ink::Fault => ('!', Ink::Fault),
                _ if step.notes.is_empty() && !step.is_pinned && !step.receives.is_empty() => continue,
                ink => ('●', ink),
            };
        }
        cells
    }

    /// Fills the space between the lanes with the sign for steps that are not drawn.
    fn mark_as_skipped(&self, cells: &mut Cells) {
        let between = cells[self.lanes.start..self.lanes.width - 3].iter_mut();
        between.filter(|(glyph, _)| *glyph == ' ').for_each(|(glyph, _)| *glyph = '~');
    }

    fn stroke(&self, message: &Message) -> Stroke {
        Stroke { from: self.lanes.column(message.from), to: self.lanes.column(message.to), fate: message.fate }
    }

    fn arrow_ink(&self, row: &Row) -> Ink {
        match self.messages(row).next() {
            _ if self.messages(row).any(|message| message.is_blamed) => Ink::Blamed,
            Some(message) => Ink::Coloured(message.colour),
            None => Ink::Faint,
        }
    }

    /// Connects a late message with its sending. `grid` has the rows from the one with the index `first` to that of the message.
    fn add_tail(&self, grid: &mut [Cells], row: &Row, first: usize) {
        let (Some(sent_in), Some((own, above))) = (row.sent_in, grid.split_last_mut()) else { return };
        if !self.lanes.has_tails {
            return;
        }

        let ink = self.arrow_ink(row);
        for Stroke { from, to, .. } in self.messages(row).map(|message| self.stroke(message)) {
            let (gap, tail, corners) = match to.cmp(&from) {
                std::cmp::Ordering::Greater => (from + 1, from + TAIL, ['╮', '╰']),
                std::cmp::Ordering::Less => (from - 1, from - TAIL, ['╭', '╯']),
                std::cmp::Ordering::Equal => continue,
            };
            if own[from].0 == '○' {
                own[from] = self.lanes_of(row)[from];
            }
            own[gap].0 = ' ';
            own[tail] = (corners[1], ink);

            for (index, cells) in (first..).zip(above.iter_mut()).filter(|(index, _)| *index >= sent_in) {
                let glyph = match (cells[tail].0, index == sent_in) {
                    (' ' | '░', true) => corners[0],
                    ('─', true) => '┬',
                    ('│', true) if tail > from => '┤',
                    ('│', true) | ('╰', _) => '├',
                    ('╯', _) => '┤',
                    (' ' | '░' | '~', false) => '│',
                    _ => continue,
                };
                cells[tail] = (glyph, ink);
                if index == sent_in && cells[gap].0 == ' ' {
                    cells[gap] = ('─', ink);
                }
            }
        }
    }

    fn parts(&self, time: &str, cells: Cells) -> Vec<(String, Ink)> {
        let time = (format!("{time:0$.0$}", self.margin), Ink::Faint);
        let runs = cells.chunk_by(|one, next| one.1 == next.1);
        let runs = runs.map(|run| (run.iter().map(|(glyph, _)| glyph).collect(), run[0].1));
        std::iter::once(time).chain(runs).collect()
    }

    fn line(&self, row: &Row, cells: Cells, first: usize) -> Line {
        let trace = self.source.trace;
        let is_flying = is_in_flight(self.diagram, row);
        let mut parts = self.parts(&if is_flying { String::new() } else { trace.clock(row.event) }, cells);

        parts.extend(self.label(row, first));
        parts.extend(self.notes(row));

        let in_flight = self.messages(row).filter(|_| is_flying).map(|message| message.send).collect();
        Line { parts, in_flight, is_now: self.is_now(row) }
    }

    /// Returns the words for the messages of a row. `first` is the index of the first row on the screen.
    fn label(&self, row: &Row, first: usize) -> Parts {
        if let Some(fold) = row.fold {
            let counts = self.diagram.count_words(&self.diagram.folds[fold].messages);
            return vec![(format!("again: {counts}"), Ink::Faint)];
        }

        let Some(message) = self.messages(row).next().filter(|_| self.source.trace.is_timed()) else {
            return Parts::new();
        };
        vec![
            (message.label.text(), Ink::Coloured(message.colour)),
            (format!("{}  ", self.remark(row, first)), Ink::Faint),
        ]
    }

    /// Returns the words for the steps of a row.
    fn notes(&self, row: &Row) -> Parts {
        let trace = self.source.trace;
        let notes = self.diagram.notes_of(trace, row);

        let mut parts = Parts::new();
        for (index, (text, steps)) in notes.iter().enumerate() {
            let names: Vec<&str> = steps.iter().map(|step| lane_name(trace.cluster(), step.node)).collect();
            parts.extend((index > 0).then(|| ("; ".to_owned(), Ink::Faint)));
            parts.extend((notes.len() > 1).then(|| (names.join(" ") + ": ", Ink::Faint)));
            parts.push((text.clone(), step_ink(steps.iter().find(|step| step.is_blamed).unwrap_or(&steps[0]))));
        }
        parts
    }

    fn is_now(&self, row: &Row) -> bool {
        row.steps.iter().any(|index| self.diagram.steps[*index].events.contains(&self.now))
            || self.messages(row).any(|message| message.fate == Fate::Lost(self.now))
    }

    /// Says what the arrows of a row do not show clearly. `first` is the index of the first row on the screen.
    fn remark(&self, row: &Row, first: usize) -> String {
        if self.messages(row).all(|message| matches!(message.fate, Fate::Lost(_))) {
            " (lost)".to_owned()
        } else if self.messages(row).all(|message| message.from == message.to) {
            " (to itself)".to_owned()
        } else if row.sent_in.is_some_and(|sent_in| sent_in < first || !self.lanes.has_tails) {
            let sender = self.diagram.messages[row.messages[0]].from;
            format!(" (earlier, from {})", lane_name(self.source.trace.cluster(), sender))
        } else {
            String::new()
        }
    }
}

fn step_ink(step: &Step) -> Ink {
    if step.is_blamed {
        Ink::Alarm
    } else if step.is_harmful {
        Ink::Fault
    } else if step.kind == EventKind::Fault {
        Ink::Repair
    } else if step.notes.iter().any(|note| note.weight > Weight::Timer) {
        Ink::Bold
    } else {
        Ink::Faint
    }
}
