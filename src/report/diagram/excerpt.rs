//! The rows of a diagram around one event, as plain text for a failed test.

use super::cells::{Entry, Medium, Page, is_in_flight, nodes_of};
use super::drawing::Drawing;
use super::failures::Failure;
use super::model::Diagram;
use super::notes::Weight;
use super::rows::Row;
use pessimist_explain::goes_on;
use pessimist_node::EventId;
use pessimist_scenario::Session;
use std::ops::Range;

/// Maximum number of events that are read on each side. Our choice: with folds, more seldom fit on a screen.
const REACH: u32 = 400;

/// The event that an excerpt is about.
#[derive(Clone, Copy, Debug)]
pub enum Focus {
    /// Most rows come before the event.
    Before(EventId),
    /// Most rows come after the event.
    After(EventId),
    /// Like `Before`, with only the faults, and the steps and messages of the event's node.
    AtNode(EventId),
}

impl Focus {
    pub fn event(self) -> EventId {
        let (Focus::Before(event) | Focus::After(event) | Focus::AtNode(event)) = self;
        event
    }

    /// Returns `count` of `all` rows, which include the row with the index `own`.
    fn window(self, own: usize, count: usize, all: usize) -> Range<usize> {
        let above = match self {
            Focus::Before(_) | Focus::AtNode(_) => count - 1 - count / 5,
            Focus::After(_) => count / 5,
        };
        let start = own.saturating_sub(above).min(all - count);
        start..start + count
    }
}

/// Draws the steps around an event in at most `height` lines, and marks its step with `#`. No event after `until` is drawn.
///
/// Returns the event of the first row and the lines, or `None` if nothing happens there.
pub fn excerpt(
    session: &mut dyn Session,
    focus: Focus,
    until: EventId,
    height: usize,
) -> Option<(EventId, Vec<String>)> {
    let event = focus.event();
    let mut last = until.min(EventId(event.0 + REACH));
    while last < until && goes_on(session.trace(), last) {
        last.0 += 1;
    }

    let mut drawing = Drawing::from_session(session, "").with_failure(Failure::new("", String::new(), Some(event)));
    let mut diagram = drawing.diagram((event.0.saturating_sub(REACH)..=last.0).map(EventId).collect());
    let source = drawing.source();
    diagram.fold(source, EventId(u32::MAX));
    show_more_notes(&mut diagram);

    // If the run goes on, these messages are in flight only because the diagram ends.
    let mut rows = diagram.rows();
    let is_flying = |row: &Row| is_in_flight(&diagram, row);
    retain_rows(&mut rows, |row| last == until || !is_flying(row));
    if let (Focus::AtNode(_), Some(node)) = (focus, source.trace.node(event)) {
        let is_fault = |row: &Row| source.trace.fault(row.event).is_some();
        retain_rows(&mut rows, |row| row.fold.is_some() || is_fault(row) || nodes_of(&diagram, row).contains(&node));
    }

    let marked = rows.iter().position(|row| row.steps.iter().any(|index| diagram.steps[*index].is_blamed));
    let own = marked.or_else(|| rows.iter().rposition(|row| row.event <= event && !is_flying(row))).unwrap_or(0);

    // Long words take a second line, so the number of rows that fit is found by trying.
    (1..=height.min(rows.len())).rev().find_map(|count| {
        let window = focus.window(own, count, rows.len());
        let entries: Vec<Entry> = window.clone().map(|index| Entry::Row(index, Vec::new())).collect();
        let rows = &rows[..window.end];
        let page = Page {
            diagram: &diagram,
            source,
            rows,
            entries: &entries,
            now: last,
            has_numbers: false,
            medium: Medium::default(),
        };

        let painted = page.paint(count);
        let lines: Vec<String> =
            painted.head.iter().chain(painted.entries.iter().flatten()).map(|line| line.text(false)).collect();
        (lines.len() <= height || count == 1).then(|| (rows[window.start].event, lines))
    })
}

/// Lets each step name its timer, and the marked step all its facts. No debugger beside this diagram shows them.
fn show_more_notes(diagram: &mut Diagram) {
    for step in &mut diagram.steps {
        let highest = step.notes.iter().map(|note| note.weight).max().unwrap_or(Weight::Timer);
        let facts = step.notes.iter_mut().filter(|note| step.is_blamed && note.weight >= Weight::Routine);
        facts.for_each(|note| note.weight = highest);
        step.name_its_timer();
    }
}

/// Removes rows. A late message loses its tail if the row of its sending goes.
fn retain_rows(rows: &mut Vec<Row>, is_kept: impl Fn(&Row) -> bool) {
    let kept: Vec<usize> = (0..rows.len()).filter(|index| is_kept(&rows[*index])).collect();
    rows.retain(is_kept);
    for row in rows {
        row.sent_in = row.sent_in.and_then(|origin| kept.binary_search(&origin).ok());
    }
}
