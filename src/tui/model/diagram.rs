//! Selects the events of the picture's space-time diagram. They depend only on the cursor, so a step back restores the same screen.

use super::Model;
use super::scene::MOST_MESSAGES;
use pessimist_explain::sorted_distinct;
use pessimist_node::{EventId, Fault};
use pessimist_report::diagram::cells::{Ink, Line, paint};
use pessimist_report::diagram::{Diagram, Failure, Source};
use pessimist_report::end_of_handler;
use pessimist_scenario::Picture;
use pessimist_trace::{EventKind, Trace};
use ratatui::layout::Rect;

/// The numbers of events before the cursor that are tried, until they fill the screen. The last one limits the work for a frame.
const SPANS: [u32; 2] = [256, 1024];

pub fn diagram_lines(model: &mut Model, picture: &Picture, area: Rect) -> Vec<Line> {
    // The table and the story show the cursor's whole step, so the diagram does too.
    let cursor = end_of_step(model.trace(), model.cursor, model.limit());
    let height = usize::from(area.height);
    if height < 2 {
        return Vec::new();
    }

    let failures: Vec<Failure> = model.failures_reached().cloned().collect();
    let selections = SPANS.map(|span| selection(model, picture, cursor, span));
    model.kept.contents.keep(&selections[SPANS.len() - 1].1);

    let mut lines = Vec::new();
    for (first, events) in selections {
        model.kept.contents.read(model.show.session.as_mut(), &model.conventions, &events);
        let source = Source {
            trace: model.trace(),
            history: &model.history,
            conventions: &model.conventions,
            contents: &model.kept.contents,
            failures: &failures,
            main: &[],
        };

        let mut diagram = Diagram::new(source, &events);
        model.conventions.names.describe(&mut diagram, source.trace);
        diagram.fold(source, cursor);
        lines = paint(&diagram, source, cursor, usize::from(area.width), height);
        if first.0 == 0 || lines.len() >= height {
            break;
        }
        lines[0].parts.push((format!("  (events before {first} are not drawn)"), Ink::Faint));
    }
    lines
}

/// Returns the last event of an event's step. A restart has the row of its boot, and a forced timeout that of its timer. The effects of
/// these are a step of their own, as in the table.
fn end_of_step(trace: &Trace, event: EventId, limit: u32) -> EventId {
    let forced = match trace.fault(event).map(|record| &record.fault) {
        Some(Fault::Restart(_)) => EventKind::Boot,
        Some(Fault::Expire(..)) => EventKind::TimerFired,
        _ => return end_of_handler(trace, event, limit),
    };

    // The fault forces nothing if it finds no timer, or a node that is up.
    let next = EventId(event.0 + 1);
    let is_forced = next.0 < limit
        && trace.record(next).kind() == forced
        && trace.record(next).time() == trace.record(event).time()
        && trace.node(next) == trace.node(event);
    if is_forced { next } else { event }
}

/// Returns the first of at least `span` events up to the cursor, and all of them with the sendings of their messages.
fn selection(model: &Model, picture: &Picture, cursor: EventId, span: u32) -> (EventId, Vec<EventId>) {
    // The beginning moves in leaps, so that the first rows do not change with each step.
    let first = cursor.0.saturating_sub(span) / SPANS[0] * SPANS[0];
    let flying = picture.messages.iter().rev().take(MOST_MESSAGES).map(|flight| flight.send);

    let mut events = sorted_distinct(flying.filter(|send| send.0 < first));
    events.extend((first..=cursor.0).map(EventId));
    (EventId(first), Diagram::with_sends(model.trace(), events))
}
