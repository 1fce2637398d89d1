//! The space-time view: time runs downwards, and each node has a lane.

use super::paint::Canvas;
use crate::model::Model;
use crate::model::scene::{Backdrop, Relation, Scene};
use crate::timeline::lanes::{Columns, Rail};
use crate::timeline::overview::Cell;
use crate::timeline::row::Row;
use crate::timeline::words::Weight;
use crate::timeline::{digits, words};
use crate::view::overview;
use pessimist_kernel::StopReason;
use pessimist_node::{Cluster, EventId, Fact, Fault, NodeId, SharedSort};
use pessimist_trace::{EventKind, fitting, width};
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::cmp::Reverse;

pub fn draw(canvas: &mut Canvas<'_>, model: &Model, scene: &Scene) {
    let area = scene.layout.space;
    if area.height == 0 {
        return;
    }
    names(canvas, model, scene);
    for (index, y) in (0..scene.rows.len()).zip(area.y..area.bottom()) {
        Line::new(model, scene, index, y).draw(canvas);
    }
    if scene.rows.len() < usize::from(area.height) {
        ending(canvas, model, scene);
    }
}

fn names(canvas: &mut Canvas<'_>, model: &Model, scene: &Scene) {
    let (columns, y) = (&scene.columns, scene.layout.names.y);
    let cluster = model.trace().cluster();
    let what = if model.knows_time() { "time" } else { "event" };
    canvas.text_right(columns.margin - 1, y, what, canvas.faint());
    for node in cluster.ids() {
        let Some(line) = columns.lifeline(node.index()) else { continue };
        let room = usize::from(columns.half * 2);
        let (name, focus) = (cluster.name(node), node == model.focus());
        let name = match focus && room > width(name) + 1 {
            true => format!("[{name}]"),
            false => short_name(cluster, name, room),
        };
        let x = line - (width(&name) as u16 / 2).min(columns.half);
        canvas.text(x, y, room as u16, &name, if focus { canvas.bold() } else { canvas.plain() });
    }
    let legend = match columns.count < cluster.len() {
        true => format!("lanes {}-{} of {}", columns.first + 1, columns.first + columns.count, cluster.len()),
        false if model.cone => "< past ∥ concurrent > future".to_owned(),
        false => "< past  @ here  > future".to_owned(),
    };
    canvas.text(columns.words - 3, y, columns.words_width + 3, &legend, canvas.faint());
}

/// Shortens a name to a width in cells: to its first letters, or to its last ones if several names start with the same letters.
pub fn short_name(cluster: &Cluster, name: &str, room: usize) -> String {
    let begin = &name[..fitting(name, room)];
    let alike = cluster.names().iter().filter(|other| other.starts_with(begin)).count();
    if alike < 2 || begin == name {
        return begin.to_owned();
    }
    let mut ends = name.char_indices().map(|(index, _)| &name[index..]);
    let end = ends.find(|end| width(end) <= room).unwrap_or_default();
    // Names of hosts can differ only in their middle.
    let part = |(index, _): (usize, char)| &name[index..index + fitting(&name[index..], room)];
    let is_own = |part: &&str| cluster.names().iter().filter(|other| other.contains(part)).count() == 1;
    let middle = || name[..name.len() - end.len()].char_indices().rev().map(part).find(is_own);
    Some(end).filter(is_own).or_else(middle).unwrap_or(end).to_owned()
}

/// Draws the line below the last row: a waiting question, a hidden answer, or the reason why the run ends.
fn ending(canvas: &mut Canvas<'_>, model: &Model, scene: &Scene) {
    let y = scene.layout.space.y + scene.rows.len() as u16;
    let text = match (model.quiz.waiting(), model.show.session.over()) {
        _ if !model.knows_time() || model.has_logged_times() => "The log ends here.",
        (Some(_), _) => "? A question waits here: press → to see it.",
        _ if model.limit() < model.events() => "? The answer is still hidden: press → to go on.",
        _ if model.show.session.panic().is_some() => "The run ends here: the protocol's code has failed.",
        (None, StopReason::Until) => "The run ends here: its time is up.",
        (None, StopReason::Quiet) => "The run ends here: nothing more can happen.",
        (None, StopReason::Events) => "The run was stopped here: too many events.",
        (None, StopReason::Standstill) => "The run was stopped here: time does not advance.",
        (None, StopReason::Scheduled) => "The run ends here: its schedule is complete.",
        (None, StopReason::Stuck) => "The run was stopped here: the next scheduled event cannot happen.",
    };
    ruled(canvas, &scene.columns, y, text, canvas.bold());
}

struct Line<'a> {
    model: &'a Model<'a>,
    scene: &'a Scene,
    columns: &'a Columns,
    row: Row,
    backdrop: &'a Backdrop,
    index: usize,
    y: u16,
}

impl<'a> Line<'a> {
    fn new(model: &'a Model, scene: &'a Scene, index: usize, y: u16) -> Self {
        let (row, backdrop) = (scene.rows[index], &scene.backdrops[index]);
        Line { model, scene, columns: &scene.columns, row, backdrop, index, y }
    }

    fn draw(&self, canvas: &mut Canvas<'_>) {
        self.margin(canvas);
        if self.model.zoom.grain.is_slices() {
            return self.slice(canvas);
        }
        if self.is_of_links() {
            return self.rule(canvas);
        }
        self.lifelines(canvas);
        self.rails(canvas);
        match self.model.trace().record(self.row.first).kind() {
            EventKind::Send => self.sending(canvas),
            EventKind::Deliver => self.arrival(canvas),
            EventKind::Lost => self.loss(canvas),
            // In the log of another system, any event can send and receive.
            _ => {
                self.sending(canvas);
                self.arrival(canvas);
            }
        }
        if let Some(x) = self.node().and_then(|node| self.columns.lifeline(node.index())) {
            let (glyph, style) = self.glyph(canvas);
            canvas.put(x, self.y, glyph, self.shade(canvas).unwrap_or(style));
        }
        self.walls(canvas);
        self.words(canvas);
    }

    fn is_here(&self) -> bool {
        self.index == self.scene.at
    }

    fn node(&self) -> Option<NodeId> {
        let (trace, id) = (self.model.trace(), self.row.first);
        trace.node(id).or_else(|| trace.fault(id).and_then(|record| record.fault.node()))
    }

    /// Returns whether the row is a fault of links, which is drawn across all lanes.
    fn is_of_links(&self) -> bool {
        self.model.trace().fault(self.row.first).is_some_and(|record| record.fault.node().is_none())
    }

    fn rule(&self, canvas: &mut Canvas<'_>) {
        let text = format!("{} {}", sign(self.weight()), words::words(self.model.trace(), self.row));
        let style = if self.weight() == Weight::Alarm { canvas.bad() } else { canvas.bold() };
        let style = if self.is_here() { style.patch(canvas.reversed()) } else { style };
        ruled(canvas, self.columns, self.y, text.trim(), style);
        if self.is_here() || self.model.cone {
            canvas.put(self.columns.margin - 1, self.y, self.sign_of_relation(), style);
        }
    }

    fn lifelines(&self, canvas: &mut Canvas<'_>) {
        for (node, seen) in self.backdrop.seen.iter().enumerate() {
            let Some(x) = self.columns.lifeline(node) else { continue };
            let apart = self.backdrop.sides.as_ref().and_then(|sides| sides[node]).is_some_and(|side| side > 0);
            let (glyph, style) = match seen.state {
                Cell::Down => ('·', canvas.faint()),
                Cell::Paused => ('░', canvas.doubtful()),
                _ if apart => ('┊', canvas.plain()),
                _ => ('│', canvas.plain()),
            };
            canvas.put(x, self.y, glyph, style);
        }
    }

    /// Draws a slice of the run: the most severe change of each node, and descriptions of as many turning points as fit.
    fn slice(&self, canvas: &mut Canvas<'_>) {
        self.lifelines(canvas);
        for (node, seen) in self.backdrop.seen.iter().enumerate() {
            let Some(x) = self.columns.lifeline(node).filter(|_| seen.gravest > Cell::Up) else { continue };
            let (glyph, style) = overview::glyph(canvas, seen.gravest);
            canvas.put(x, self.y, if seen.gravest == Cell::Leads { '║' } else { glyph }, style);
        }
        self.walls(canvas);
        let room = usize::from(self.columns.words_width).saturating_sub(digits(u64::from(self.row.count())).into());
        let (text, weight) = describe_slice(self.model, self.row, room.saturating_sub(3));
        self.text(canvas, &text, weight);
    }

    /// Draws a wall between neighbours on different sides of a partition, if the cell is empty.
    fn walls(&self, canvas: &mut Canvas<'_>) {
        let Some(sides) = &self.backdrop.sides else { return };
        for (node, side) in sides.iter().enumerate() {
            let right =
                self.columns.positions.iter().position(|position| *position == self.columns.positions[node] + 1);
            let apart = right.is_some_and(|right| matches!((side, sides[right]), (Some(a), Some(b)) if *a != b));
            let is_last = self.columns.positions[node] + 1 == self.columns.first + self.columns.count;
            if let (true, Some(line)) = (apart && !is_last, self.columns.lifeline(node)) {
                canvas.put_under(line + self.columns.half, self.y, '░', canvas.doubtful());
            }
        }
    }

    // Messages.

    fn column(&self, rail: &Rail) -> Option<u16> {
        self.columns.rail(rail.to, rail.is_left, rail.slot)
    }

    /// Returns the messages that are in flight before and after this row.
    fn passing(&self) -> impl Iterator<Item = &'a Rail> {
        let row = self.row;
        let passes = move |rail: &&Rail| rail.send < row.first && rail.end.is_none_or(|end| end > row.last);
        self.scene.rails.iter().filter(passes)
    }

    fn rails(&self, canvas: &mut Canvas<'_>) {
        for (rail, x) in self.passing().filter_map(|rail| Some((rail, self.column(rail)?))) {
            let glyph = match self.passing().filter(|other| self.column(other) == Some(x)).count() {
                1 => '│',
                count @ 2..=9 => char::from(b'0' + count as u8),
                _ => '+',
            };
            canvas.put(x, self.y, glyph, self.style(canvas, rail));
        }
    }

    /// Returns the style of a message. The one that the cursor's event sends, delivers or loses is bold.
    fn style(&self, canvas: &Canvas<'_>, rail: &Rail) -> Style {
        let is_here = rail.send == self.model.cursor || rail.end == Some(self.model.cursor);
        if self.model.cone && !is_here {
            return self.shade_of_rail(canvas, rail);
        }
        if is_here { canvas.moving().patch(canvas.bold()) } else { canvas.moving() }
    }

    /// Returns the style of a message while the cone is on. It is in the past if its end is, and in the future if its sending is.
    fn shade_of_rail(&self, canvas: &Canvas<'_>, rail: &Rail) -> Style {
        let (cones, trace) = (&self.scene.cones, self.model.trace());
        match rail.end {
            Some(end) if cones.past.contains(trace, end) => canvas.past(),
            _ if cones.future.contains(trace, rail.send) => canvas.future(),
            _ => canvas.concurrent(),
        }
    }

    fn is_taken(&self, x: u16) -> bool {
        self.passing().any(|rail| self.column(rail) == Some(x))
    }

    /// Returns the column of a node's lifeline, or the edge of the lanes if the node is not on the screen.
    fn edge(&self, node: usize) -> u16 {
        let (start, end) = self.columns.lanes();
        self.columns.lifeline(node).unwrap_or(if self.columns.positions[node] < self.columns.first {
            start
        } else {
            end - 1
        })
    }

    /// Draws sent messages: each leaves its sender along the row and turns down next to its receiver.
    fn sending(&self, canvas: &mut Canvas<'_>) {
        let sent: Vec<&Rail> = self.scene.rails.iter().filter(|rail| self.row.holds(rail.send)).collect();
        let Some(from) = sent.first().map(|rail| self.edge(rail.from)) else { return };
        let turns: Vec<u16> =
            sent.iter().map(|rail| self.column(rail).unwrap_or_else(|| self.edge(rail.to))).collect();
        let left = turns.iter().copied().fold(from, u16::min);
        let right = turns.iter().copied().fold(from, u16::max);
        for x in left..=right {
            canvas.put_under(x, self.y, '─', canvas.moving());
        }
        for (rail, x) in sent.iter().filter_map(|rail| Some((rail, self.column(rail)?))) {
            let several = turns.iter().filter(|&&other| other == x).count() > 1 || self.is_taken(x);
            let glyph = match x {
                _ if self.row.count() > 1 && rail.send == self.model.cursor => '▼',
                _ if several => '⇉',
                x if x == left => '╭',
                x if x == right => '╮',
                _ => '┬',
            };
            canvas.put(x, self.y, glyph, self.style(canvas, rail));
        }
    }

    /// Returns the messages that arrive or are lost on this row, each with its column.
    fn ended(&self) -> impl Iterator<Item = (&'a Rail, u16)> {
        let ended = self.scene.rails.iter().filter(|rail| rail.end.is_some_and(|end| self.row.holds(end)));
        ended.filter_map(|rail| Some((rail, self.column(rail)?)))
    }

    /// Draws arrivals: each message leaves its rail and enters its receiver.
    fn arrival(&self, canvas: &mut Canvas<'_>) {
        for (rail, x) in self.ended() {
            let Some(line) = self.columns.lifeline(rail.to) else { continue };
            let (corner, shared, arrow, beside) =
                if rail.is_left { ('╰', '├', '▶', line - 1) } else { ('╯', '┤', '◀', line + 1) };
            for between in x.min(beside)..=x.max(beside) {
                canvas.put_under(between, self.y, '─', canvas.moving());
            }
            canvas.put(x, self.y, if self.is_taken(x) { shared } else { corner }, canvas.moving());
            canvas.put(beside, self.y, arrow, canvas.moving());
        }
    }

    fn loss(&self, canvas: &mut Canvas<'_>) {
        for (_, x) in self.ended() {
            canvas.put(x, self.y, '✗', canvas.bad());
        }
    }

    // Words.

    /// Returns the glyph on the lifeline: `●` if something happens to the node, `○` if the node reacts.
    fn glyph(&self, canvas: &Canvas<'_>) -> (char, Style) {
        let (trace, id) = (self.model.trace(), self.row.first);
        if self.is_violation() {
            return ('!', canvas.bad());
        }
        match (trace.record(id).kind(), trace.fact(id), trace.fault(id).map(|record| &record.fault)) {
            (_, Some(Fact::BecameLeader { .. }), _) => ('★', canvas.good().patch(canvas.bold())),
            (_, Some(Fact::BecameCandidate { .. }), _) => ('◆', canvas.doubtful()),
            (_, _, Some(Fault::Crash(_))) => ('✖', canvas.bad()),
            (_, _, Some(Fault::Restart(_))) => ('↻', canvas.good()),
            (_, _, Some(Fault::Pause(_))) => ('░', canvas.bad()),
            (EventKind::Fault, _, _) => ('!', canvas.bad()),
            (EventKind::Send | EventKind::Fact, _, _) => ('○', canvas.bold()),
            _ => ('●', canvas.bold()),
        }
    }

    fn is_violation(&self) -> bool {
        self.row.events().any(|id| self.model.violations_at(id).next().is_some())
    }

    fn weight(&self) -> Weight {
        if self.is_violation() { Weight::Alarm } else { words::weight(self.model.trace(), self.row.first) }
    }

    /// Draws the event's number and time. The time is omitted if it is the same as on the row above.
    fn margin(&self, canvas: &mut Canvas<'_>) {
        let time = |row: Row| self.model.clock(self.model.trace().record(row.first).time());
        let style = if self.is_here() { canvas.bold() } else { canvas.faint() };
        let above = self.index.checked_sub(1).map(|index| time(self.scene.rows[index]));
        if !self.model.knows_time() {
            // Only the event's number is known.
        } else if above.as_ref() != Some(&time(self.row)) || self.is_here() {
            canvas.text_right(self.columns.margin - 1, self.y, &time(self.row), style);
        }
        if self.columns.ids {
            let id = if self.is_here() { self.model.cursor } else { self.row.first };
            canvas.text(1, self.y, self.columns.margin, &id.to_string(), style);
        }
    }

    /// Draws the row's causal relation to the cursor and its description.
    fn words(&self, canvas: &mut Canvas<'_>) {
        let (trace, columns) = (self.model.trace(), self.columns);
        let mut text = words::words(trace, self.row);
        if self.is_here() && self.row.count() > 1 {
            let which = self.which(self.model.cursor);
            // On a narrow screen, only the panel below shows this.
            if width(&text) + width(&which) <= usize::from(columns.words_width) {
                text.push_str(&which);
            }
        }
        if let Some(mark) = self.row.events().find_map(|id| self.model.violations_at(id).next()) {
            text = format!("BROKEN {}: {text}", mark.headline);
        }
        self.text(canvas, &text, self.weight());
    }

    fn text(&self, canvas: &mut Canvas<'_>, text: &str, weight: Weight) {
        let columns = self.columns;
        canvas.put(columns.words - 3, self.y, self.sign_of_relation(), canvas.bold());
        canvas.put(columns.words - 2, self.y, sign(weight), canvas.bold());
        let style = match weight {
            Weight::Alarm => canvas.bad(),
            Weight::Turn => canvas.bold(),
            Weight::Plain if self.index > self.scene.at => canvas.faint(),
            Weight::Plain => canvas.plain(),
        };
        let style = self.shade(canvas).unwrap_or(style);
        let end = canvas.text(columns.words, self.y, columns.words_width, text, style);
        let (right, count) = (columns.words + columns.words_width, self.count());
        if end + (count.len() as u16) < right {
            canvas.text_right(right, self.y, &count, canvas.faint());
        }
        if self.is_here() {
            canvas.restyle(Rect::new(columns.words - 3, self.y, columns.words_width + 3, 1), canvas.reversed());
        }
    }

    /// Returns the number of events in a slice, or of the events folded before a row.
    fn count(&self) -> String {
        match self.backdrop.folded {
            _ if self.model.zoom.grain.is_slices() => format!("×{}", self.row.count()),
            0 => String::new(),
            folded => format!("+{folded}"),
        }
    }

    fn relation(&self) -> Relation {
        self.scene.cones.relation(self.model.trace(), self.row)
    }

    fn sign_of_relation(&self) -> char {
        match self.relation() {
            Relation::Here => '@',
            Relation::Past => '<',
            Relation::Future => '>',
            Relation::Concurrent if self.model.cone => '∥',
            Relation::Concurrent => ' ',
        }
    }

    /// Returns the style for the row's causal relation to the cursor while the cone is on.
    fn shade(&self, canvas: &Canvas<'_>) -> Option<Style> {
        let shade = match self.relation() {
            Relation::Here => return None,
            Relation::Past => canvas.past(),
            Relation::Future => canvas.future(),
            Relation::Concurrent => canvas.concurrent(),
        };
        self.model.cone.then_some(shade)
    }

    /// Describes which of the row's events the cursor is on.
    fn which(&self, cursor: EventId) -> String {
        let trace = self.model.trace();
        match trace.peer(cursor).filter(|_| trace.record(cursor).kind() == EventKind::Send) {
            Some(peer) => format!(": to {}", trace.cluster().name(peer)),
            None => format!(": {} of {}", cursor.0 - self.row.first.0 + 1, self.row.count()),
        }
    }
}

fn sign(weight: Weight) -> char {
    match weight {
        Weight::Plain => ' ',
        Weight::Turn => '*',
        Weight::Alarm => '!',
    }
}

/// Draws a line with a text across all lanes.
fn ruled(canvas: &mut Canvas<'_>, columns: &Columns, y: u16, text: &str, style: Style) {
    let (start, _) = columns.lanes();
    let (end, _) = canvas.size();
    canvas.fill(Rect::new(start, y, end.saturating_sub(start), 1), '╌', style);
    canvas.text(start + 1, y, end.saturating_sub(start + 2), &format!(" {text} "), style);
}

/// Maximum number of turning points to describe in a slice. Zooming in shows the others.
const TURNS_WITHIN: usize = 512;

/// Describes a slice of the run in at most about `room` characters, the most important turning points first, and returns the
/// highest weight among them.
fn describe_slice(model: &Model, row: Row, room: usize) -> (String, Weight) {
    let trace = model.trace();
    let weighed = |id: EventId| match model.violations_at(id).next() {
        Some(mark) => (Weight::Alarm, format!("BROKEN {}", mark.headline)),
        None => (words::weight(trace, id), words::event_words(trace, id)),
    };
    let mut turns: Vec<(Weight, String)> = model.zoom.turns(row).take(TURNS_WITHIN).map(weighed).collect();
    turns.shared_sort_by_key(|(weight, _)| Reverse(*weight));
    let weight = turns.first().map_or(Weight::Plain, |(weight, _)| *weight);
    let mut text = String::new();
    for (index, (_, turn)) in turns.iter().enumerate() {
        let more = format!("{}{turn}", if index > 0 { "; " } else { "" });
        let rest = turns.len() - index;
        if index > 0 && text.chars().count() + more.chars().count() + 5 > room {
            return (format!("{text} +{rest}"), weight);
        }
        text += &more;
    }
    (text, weight)
}
