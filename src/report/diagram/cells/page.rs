//! Paints rows with their event numbers, times and captions, as commands print them.

use super::fitting::{Parts, cut_off, wrapped};
use super::{Cells, Ink, Lanes, Line, Painter, ascii, recordings};
use crate::diagram::model::{Diagram, Source};
use crate::diagram::rows::Row;
use pessimist_explain::{Caption, CaptionKind, Sign};
use pessimist_node::{EventId, Fault, fault_message};
use pessimist_trace::layout::{GLUE, glue_vectors};
use pessimist_trace::{COLUMNS, width, wrap};

/// Minimum number of columns for a sentence that begins beside a label. Our choice.
const NARROWEST: usize = 16;
/// Maximum number of letters of a vector that stays whole. Our choice: half a line.
const LONGEST_VECTOR: usize = 30;
/// The columns before the times of a page without event numbers.
const INDENT: usize = 2;
/// Maximum number of lines of a row's short words.
const MOST_LINES: usize = 2;

/// The abilities of the place to which a command prints. By default that is a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Medium {
    pub columns: usize,
    pub is_ascii: bool,
    pub has_colour: bool,
}

impl Default for Medium {
    fn default() -> Self {
        Medium { columns: COLUMNS, is_ascii: true, has_colour: false }
    }
}

/// A part of a page.
pub(in crate::diagram) enum Entry {
    /// The row with this index, and its captions.
    Row(usize, Vec<Caption>),
    /// A caption that belongs to no step.
    Between(Caption),
    /// Events that are not drawn: the last of them, and their summary.
    Gap(EventId, String),
    /// Lines without lanes.
    Table(String),
}

/// Rows to paint, with all that stands between them.
pub(in crate::diagram) struct Page<'a> {
    pub diagram: &'a Diagram,
    pub source: Source<'a>,
    pub rows: &'a [Row],
    pub entries: &'a [Entry],
    /// The last event that is drawn.
    pub now: EventId,
    pub has_numbers: bool,
    pub medium: Medium,
}

/// The lines of a page.
pub(in crate::diagram) struct Painted {
    /// The headings of the columns, and the names of the lanes.
    pub head: Vec<Line>,
    /// The lines of each entry.
    pub entries: Vec<Vec<Line>>,
}

impl Page<'_> {
    /// Paints the page. Up to `spare` rows, the last ones first, get a second line for the details of their labels.
    pub fn paint(&self, mut spare: usize) -> Painted {
        let printer = Printer::new(self);
        let grid = printer.painter.grid(self.rows, printer.first);

        let mut next_row = self.rows.len();
        let mut entries = Vec::new();
        for entry in self.entries.iter().rev() {
            entries.push(match entry {
                Entry::Row(index, captions) => {
                    next_row = *index;
                    printer.row(*index, grid[index - printer.first].clone(), captions, &mut spare)
                }
                Entry::Between(caption) => printer.between(caption, next_row),
                Entry::Gap(last, text) => printer.gap(*last, text, next_row),
                Entry::Table(text) => text
                    .lines()
                    .map(|it| Line { parts: vec![(it.to_owned(), Ink::Plain)], ..Line::default() })
                    .collect(),
            });
        }

        entries.reverse();
        Painted { head: printer.head(), entries }
    }

    /// Returns the whole text of each entry that is a row, on one line.
    pub fn words(&self) -> Vec<String> {
        let printer = Printer { room: usize::MAX / 2, ..Printer::new(self) };
        let of_entry = |entry: &Entry| {
            let Entry::Row(index, captions) = entry else { return String::new() };
            let lines = printer.text(&self.rows[*index], captions, &mut 0).into_iter();
            let texts = lines.map(|parts| Line { parts, ..Line::default() }.text(false).replacen("  ", ": ", 1));
            texts.collect::<Vec<_>>().join(" ")
        };
        self.entries.iter().map(of_entry).collect()
    }
}

struct Printer<'a> {
    page: &'a Page<'a>,
    painter: Painter<'a>,
    /// The index of the first row.
    first: usize,
    /// The widths of the event numbers, the times, and the words. A column that is missing has the width 0.
    numbers: usize,
    times: usize,
    room: usize,
}

impl<'a> Printer<'a> {
    fn new(page: &'a Page<'a>) -> Self {
        let Page { diagram, source, rows, now, medium, .. } = *page;
        let first =
            page.entries.iter().find_map(|entry| if let Entry::Row(index, _) = entry { Some(*index) } else { None });
        let first = first.unwrap_or(rows.len());

        let last = source.trace.ids().next_back().unwrap_or(now);
        let numbers = if page.has_numbers { last.to_string().len().max("event".len()) + 1 } else { INDENT };
        let clock =
            source.trace.is_timed().then(|| source.trace.clock(last).trim().len().max(time_heading(source).len()));
        let times = clock.map_or(0, |clock| clock + 1);

        let lanes = Lanes::for_page(diagram, source, &rows[first..], medium.columns);
        let room = medium.columns.saturating_sub(numbers + times + lanes.width).max(NARROWEST);
        let painter = Painter { diagram, source, lanes, now, recorded: recordings(diagram, source), margin: 0 };
        Printer { page, painter, first, numbers, times, room }
    }

    fn head(&self) -> Vec<Line> {
        let names = self.painter.names().into_iter().enumerate();
        let line = |(index, names): (usize, Line)| {
            let [number, time] = if index == 0 { ["event", time_heading(self.page.source)] } else { [""; 2] };
            let names = names.parts.into_iter().map(|(text, ink)| (self.signs(&text), ink));
            Line { parts: std::iter::once(self.margin(number, time)).chain(names).collect(), ..Line::default() }
        };
        names.map(line).collect()
    }

    fn margin(&self, number: &str, time: &str) -> (String, Ink) {
        let column = |text: &str, columns: usize| {
            if columns == 0 { String::new() } else { format!("{text:>0$} ", columns - 1) }
        };
        (
            column(if self.page.has_numbers { number } else { "" }, self.numbers) + &column(time, self.times),
            Ink::Faint,
        )
    }

    fn signs(&self, text: &str) -> String {
        text.chars().map(|sign| ascii(sign).filter(|_| self.page.medium.is_ascii).unwrap_or(sign)).collect()
    }

    fn line(&self, margin: (String, Ink), cells: Cells, words: Parts) -> Line {
        let lanes = self.painter.parts("", cells).into_iter().map(|(text, ink)| (self.signs(&text), ink));
        Line { parts: std::iter::once(margin).chain(lanes).chain(words).collect(), ..Line::default() }
    }

    fn time_of(&self, event: EventId) -> String {
        if self.times == 0 { String::new() } else { self.page.source.trace.clock(event).trim().to_owned() }
    }

    fn row(&self, index: usize, cells: Cells, captions: &[Caption], spare: &mut usize) -> Vec<Line> {
        let row = &self.page.rows[index];
        let below = self.painter.lanes_before(self.page.rows, index + 1, row.event);

        let number = number_of(row, captions);
        let mut first = Some((self.margin(&number.to_string(), &self.time_of(number)), cells));
        let line = |words: Parts| {
            let (margin, cells) = first.take().unwrap_or_else(|| (self.margin("", ""), below.clone()));
            self.line(margin, cells, words)
        };
        self.text(row, captions, spare).into_iter().map(line).collect()
    }

    /// Returns the lines of a row's text: its sentences if it has some, and otherwise its short words. Verdicts and notes follow.
    fn text(&self, row: &Row, captions: &[Caption], spare: &mut usize) -> Vec<Parts> {
        let has_sentence = captions.iter().any(|caption| matches!(caption.kind, CaptionKind::Sentence(_)));

        // The name and the stamp of an event stay, because other texts refer to them.
        let is_named = row.steps.iter().any(|index| self.page.diagram.steps[*index].name.is_some());
        // A fault that hits a message stands at its sending, and is not the effect of that step.
        let is_fault = |caption: &Caption| {
            self.page.source.trace.fault(caption.event).is_some_and(|it| fault_message(&it.fault).is_some())
        };
        let has_effect = captions.iter().any(|caption| caption.kind == CaptionKind::Effect && !is_fault(caption));

        // A delayed message has its arrow in a later row. The arrow in this row needs its own label, or it would seem to be that message.
        let is_delay = |caption: &Caption| {
            let trace = self.page.source.trace;
            is_fault(caption) && !matches!(trace.fault(caption.event).map(|it| &it.fault), Some(Fault::Drop(..)))
        };
        let tells_arrow = captions.iter().any(|it| matches!(it.kind, CaptionKind::Sentence(_)) && !is_delay(it));

        let mut words = if is_named || tells_arrow { Parts::new() } else { self.painter.label(row, self.first) };
        if is_named || !has_sentence && !has_effect {
            words.extend(self.short_words(row));
        }

        let is_label = !is_named && !words.is_empty() && has_effect;
        let whole = self.with_captions(self.short_lines(row, words.clone(), spare), captions, is_named);
        if !is_label || whole.len() == 1 {
            return whole;
        }

        // The details of a label get a further line only if one is spare.
        let brief = self.with_captions(vec![self.painter.shortened(row, words, 0)], captions, is_named);
        match whole.len().saturating_sub(brief.len()) {
            more if more <= *spare => {
                *spare -= more;
                whole
            }
            _ => brief,
        }
    }

    /// Continues some lines with the captions of their row. The name of an event says more than its effect.
    fn with_captions(&self, mut lines: Vec<Parts>, captions: &[Caption], is_named: bool) -> Vec<Parts> {
        let (notes, texts): (Vec<&Caption>, Vec<&Caption>) =
            captions.iter().partition(|it| it.kind == CaptionKind::Note);
        for (index, caption) in texts.into_iter().filter(|it| !is_named || it.kind != CaptionKind::Effect).enumerate()
        {
            let gap = if index == 0 { "  " } else { " " };
            self.append(&mut lines, gap, &caption.text, ink(caption));
        }
        for note in notes.into_iter().filter(|note| !note.text.is_empty()) {
            let text = format!("[{}]", note.text);
            let is_short = width(&text) <= LONGEST_VECTOR;
            self.append(
                &mut lines,
                " ",
                &if is_short { text.replace(' ', &GLUE.to_string()) } else { text },
                Ink::Faint,
            );
        }
        lines
    }

    /// Returns the notes of a row. A step that is only there because a late message leaves it names that message.
    fn short_words(&self, row: &Row) -> Parts {
        let Page { diagram, .. } = self.page;
        let mut words = self.painter.notes(row);
        if words.is_empty() && row.messages.is_empty() {
            let sent = row.steps.iter().find_map(|index| diagram.steps[*index].sends.first());
            words.extend(sent.map(|index| (format!("sends {}", diagram.messages[*index].label.text()), Ink::Faint)));
        }
        words
    }

    /// Fits short words into one line if the label has details to lose, or else into two.
    fn short_lines(&self, row: &Row, words: Parts, spare: &mut usize) -> Vec<Parts> {
        let mut lines = wrapped(&words, self.room);
        if lines.len() > 1 {
            let shorter = wrapped(&self.painter.shortened(row, words, self.room), self.room);
            match lines.len() {
                MOST_LINES if shorter.len() == MOST_LINES => {}
                MOST_LINES if *spare > 0 => *spare -= 1,
                _ => lines = shorter,
            }
        }

        let rest = lines.split_off(lines.len().min(MOST_LINES) - 1).concat();
        lines.push(rest);
        lines.into_iter().map(|line| cut_off(line, self.room)).collect()
    }

    /// Continues the last line with a text, after a gap, and wraps it.
    fn append(&self, lines: &mut Vec<Parts>, gap: &str, text: &str, ink: Ink) {
        let mut last = lines.pop().unwrap_or_default();
        while last.pop_if(|(text, _)| text.trim().is_empty()).is_some() {}
        if let Some((text, _)) = last.last_mut() {
            *text = text.trim_end().to_owned() + gap;
        }

        let text = glue_vectors(text, GLUE, LONGEST_VECTOR);
        let left = self.room.saturating_sub(last.iter().map(|(text, _)| width(text)).sum());
        let first_word = text.split(' ').next().unwrap_or_default();
        let is_beside =
            last.is_empty() || width(first_word) <= left && (gap.len() == 1 || NARROWEST.min(width(&text)) <= left);
        if !is_beside {
            lines.push(std::mem::take(&mut last));
        }

        for piece in wrap(&text, if is_beside { left } else { self.room }, self.room) {
            last.push((piece.replace(GLUE, " "), ink));
            lines.push(std::mem::take(&mut last));
        }
    }

    /// Paints a caption above the row with the index `next_row`.
    fn between(&self, caption: &Caption, next_row: usize) -> Vec<Line> {
        let (sign, ink) = match caption.kind {
            CaptionKind::Question(_) => ("? ", Ink::Bold),
            CaptionKind::Opening => ("", Ink::Fault),
            _ => ("", Ink::Plain),
        };

        let lanes = self.painter.lanes_before(self.page.rows, next_row, caption.event);
        let mut time = (caption.kind == CaptionKind::Summary { is_timed: true }).then(|| self.time_of(caption.event));
        let room = self.room - sign.len();
        let line = |(index, text): (usize, String)| {
            let words = format!("{:1$}{text}", if index == 0 { sign } else { "" }, sign.len());
            self.line(self.margin("", &time.take().unwrap_or_default()), lanes.clone(), vec![(words, ink)])
        };
        wrap(&caption.text, room, room).into_iter().enumerate().map(line).collect()
    }

    fn gap(&self, last: EventId, text: &str, next_row: usize) -> Vec<Line> {
        let mut lanes = self.painter.lanes_before(self.page.rows, next_row, last);
        self.painter.mark_as_skipped(&mut lanes);

        let line = |text: String| self.line(self.margin("", ""), lanes.clone(), vec![(text, Ink::Faint)]);
        wrap(text, self.room, self.room).into_iter().map(line).collect()
    }
}

/// Returns the event whose number and time a row has: that of its most important caption, or else its first.
pub(in crate::diagram) fn number_of(row: &Row, captions: &[Caption]) -> EventId {
    let rank = |caption: &&Caption| match caption.kind {
        CaptionKind::Note if caption.text.is_empty() => 0,
        CaptionKind::Verdict => 1,
        CaptionKind::Sentence(Sign::Trouble | Sign::Progress) => 2,
        CaptionKind::Note => 4,
        _ => 3,
    };
    captions
        .iter()
        .filter(|caption| caption.event >= row.event)
        .min_by_key(rank)
        .map_or(row.event, |caption| caption.event)
}

fn ink(caption: &Caption) -> Ink {
    match caption.kind {
        CaptionKind::Verdict => Ink::Blamed,
        CaptionKind::Sentence(Sign::Trouble) => Ink::Fault,
        CaptionKind::Sentence(Sign::Progress) => Ink::Repair,
        _ => Ink::Plain,
    }
}

/// Returns the heading of the times. They are true time, which no node can see.
fn time_heading(source: Source<'_>) -> &'static str {
    if source.trace.instants().are_seconds() { "true s" } else { "true time" }
}
