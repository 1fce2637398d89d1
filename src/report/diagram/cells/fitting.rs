//! Fits the words of long rows into a terminal.
//!
//! While the screen has free lines, a long row continues below. Otherwise its label loses details, the last one first, so that the
//! room goes to what the message has caused.

use super::{Cells, Ink, Line, Painter, TAIL, is_in_flight};
use crate::diagram::rows::Row;
use pessimist_node::EventId;
use pessimist_trace::{cut, width};

pub type Parts = Vec<(String, Ink)>;

/// Minimum number of columns for words that continue on another line. Our choice.
const NARROWEST: usize = 20;

impl Painter<'_> {
    /// Fits the lines of the last rows into `columns`, and uses at most `height` lines for them.
    pub(super) fn fit(&self, lines: Vec<Line>, rows: &[Row], columns: usize, height: usize) -> Vec<Line> {
        let first = rows.len() - lines.len();
        let mut free = height.saturating_sub(lines.len());
        let room = columns.saturating_sub(self.margin + self.lanes.width);

        // The newest rows get the free lines.
        let mut fitted = Vec::new();
        for (offset, mut line) in lines.into_iter().enumerate().rev() {
            let index = first + offset;
            let words = self.take_words(&mut line);
            let mut pieces = wrapped(&words, room);
            if pieces.len() > 1 + free || room < NARROWEST {
                pieces = vec![self.shortened(&rows[index], words, room)];
            }
            free -= pieces.len() - 1;

            // Spaces beyond the edge would look like words that are cut off.
            for (text, _) in pieces.iter_mut().filter_map(|piece| piece.last_mut()) {
                text.truncate(text.trim_end().len());
            }

            for piece in pieces.drain(1..).rev() {
                let lanes = self.parts(
                    "",
                    self.lanes_before(
                        rows,
                        index + 1,
                        if is_in_flight(self.diagram, &rows[index]) { self.now } else { rows[index].event },
                    ),
                );
                fitted.push(Line { parts: [lanes, piece].concat(), ..Line::default() });
            }
            line.parts.extend(pieces.concat());
            fitted.push(line);
        }

        fitted.reverse();
        fitted
    }

    /// Removes the parts of a line that stand right of its lanes.
    fn take_words(&self, line: &mut Line) -> Parts {
        let mut column = 0;
        let lanes = line.parts.iter().take_while(|(text, _)| {
            let is_lane = column < self.margin + self.lanes.width;
            column += width(text);
            is_lane
        });
        let count = lanes.count();
        line.parts.split_off(count)
    }

    /// Removes details from the label in a row's words until they fit. Two dots stand for these details.
    pub(super) fn shortened(&self, row: &Row, mut words: Parts, room: usize) -> Parts {
        let Some(message) = self.messages(row).next() else { return words };
        let whole = message.label.text();
        let Some(position) = words.iter().position(|(text, _)| *text == whole) else { return words };

        // The details after the message's own say what the network has done to it, so they stay.
        let own = self.source.contents.label(self.source.trace, message.send).details.len();
        let with_details = |kept: usize| {
            let mut label = message.label.clone();
            label.details.splice(kept..own, ["..".to_owned()]);
            label.text()
        };

        let mut candidates = vec![whole.clone()];
        candidates.extend((0..own).rev().map(with_details).filter(|text| width(text) < width(&whole)));

        // If the end of the row is cut off in any case, the label only makes room for the first clause after it.
        let effect: String = words[position + 1..].iter().map(|(text, _)| text.as_str()).collect();
        let first_clause = effect.split_inclusive(", ").next().unwrap_or_default();
        let fitting = |rest: &str| candidates.iter().find(|label| width(label) + width(rest.trim_end()) <= room);

        if let Some(label) = fitting(&effect).or_else(|| fitting(first_clause)).or(candidates.last()) {
            words[position].0.clone_from(label);
        }
        words
    }

    /// Draws the lanes after an event, above the row with the index `next`, with the tails of the late messages that pass there.
    pub(super) fn lanes_before(&self, rows: &[Row], next: usize, after: EventId) -> Cells {
        let mut cells = self.bare_lanes(after);
        let passes = |row: &&Row| self.lanes.has_tails && row.sent_in.is_some_and(|sent_in| sent_in < next);

        for row in rows[next..].iter().filter(passes) {
            for stroke in self.messages(row).map(|message| self.stroke(message)) {
                let tail = match stroke.to.cmp(&stroke.from) {
                    std::cmp::Ordering::Greater => stroke.from + TAIL,
                    std::cmp::Ordering::Less => stroke.from - TAIL,
                    std::cmp::Ordering::Equal => continue,
                };
                cells[tail] = ('│', self.arrow_ink(row));
            }
        }
        cells
    }
}

/// Returns the width of some parts, without the spaces at their end.
fn width_of(parts: &[(String, Ink)]) -> usize {
    let text: String = parts.iter().map(|(text, _)| text.as_str()).collect();
    width(text.trim_end())
}

/// Cuts a line to a width. Two dots stand for the rest.
pub fn cut_off(line: Parts, room: usize) -> Parts {
    if width_of(&line) <= room {
        return line;
    }

    let mut left = room.saturating_sub("..".len());
    let fitting = |(text, ink): (String, Ink)| {
        let kept = cut(&text, left, "");
        left = if kept == text { left - width(&kept) } else { 0 };
        (kept, ink)
    };
    line.into_iter().map(fitting).chain([("..".to_owned(), Ink::Faint)]).collect()
}

/// Breaks words into at least one line.
pub fn wrapped(words: &Parts, room: usize) -> Vec<Parts> {
    if width_of(words) <= room {
        return vec![words.clone()];
    }

    let split = |(text, ink): &(String, Ink)| -> Parts {
        unbroken_pieces(text, room).into_iter().map(|piece| (piece.to_owned(), *ink)).collect()
    };
    let pieces: Parts = words.iter().flat_map(split).collect();

    // The faint name of a node stays with its note, and so does the space or the semicolon that follows.
    let belong_together = |(text, ink): &(String, Ink), (next, _): &(String, Ink)| {
        *ink == Ink::Faint && text.ends_with(": ") || matches!(next.trim(), "" | ";")
    };

    let mut lines = Vec::new();
    let mut line = Parts::new();
    for group in pieces.chunk_by(belong_together) {
        if !line.is_empty() && width_of(&[&line[..], group].concat()) > room {
            lines.push(std::mem::take(&mut line));
        }
        line.extend_from_slice(group);
    }
    lines.push(line);
    lines
}

/// Returns a text whole if it fits into a line, or else its clauses, or else its words.
fn unbroken_pieces(text: &str, room: usize) -> Vec<&str> {
    let fits = |piece: &&str| width(piece.trim_end()) <= room;
    if fits(&text) {
        return vec![text];
    }

    let clauses = text.split_inclusive(", ").flat_map(|clause| clause.split_inclusive(": "));
    clauses
        .flat_map(|clause| if fits(&clause) { vec![clause] } else { clause.split_inclusive(' ').collect() })
        .collect()
}
