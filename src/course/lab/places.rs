//! The most explicit hint: the handlers and the lines that have made the events of a failure.
//!
//! It does not say where the mistake is. That is often in a condition on the way to such a line, or in a line that is missing.

use pessimist_node::{EventId, SortedSet};
use pessimist_scenario::Session;
use pessimist_trace::{COLUMNS, EventKind, event_text, plain, width, wrap};

/// The width of a line, which a finding indents, and the column at which remarks begin if the words leave room.
const ROOM: usize = COLUMNS - 2;
const REMARKS: usize = 44;

/// Maximum number of handlers whose last steps are listed: our choice, so that the list stays short.
const LAST_STEPS: usize = 5;

/// Returns the causes of an event, each with its handler and its line. `run` has the words for its run, if a finding has several.
pub(super) fn causes(session: &mut dyn Session, at: EventId, run: &str) -> Vec<String> {
    let steps = session.why(at);
    let places: Vec<Option<String>> = steps.iter().map(|step| place(session, step.event)).collect();
    let has_places = places.iter().any(Option::is_some);
    let mut lines = vec![format!(
        "WHY {at}{run}{}",
        if has_places { ", with the handler and the line of each event" } else { "" }
    )];
    for (step, place) in steps.iter().zip(places) {
        lines.extend(event_lines(step.event, at, &step.words, &[step.note.clone(), place]));
    }
    let missing = || session.simulation(at)?.locate(at)?.places.missing;
    lines.extend((!has_places).then(missing).flatten().map(|why| format!("No lines: {why}")));
    lines
}

/// Returns the last step of each handler. If an event is missing, no line has made it, but these steps show where each handler has stopped.
pub(super) fn last_steps(session: &mut dyn Session, run: &str) -> Vec<String> {
    let trace = session.trace();
    let mut seen = SortedSet::new();
    let is_last_of_its_kind = |id: &EventId| {
        let kind = trace.record(*id).kind();
        let starts_handler =
            matches!(kind, EventKind::Boot | EventKind::Deliver | EventKind::TimerFired | EventKind::Operation);
        let group = trace.node(*id).map(|node| &trace.cluster().group_of(node).name);
        starts_handler && seen.insert((kind as u8, group, trace.name(*id)))
    };
    let events: Vec<EventId> = trace.ids().rev().filter(is_last_of_its_kind).collect();
    let located = events.into_iter().filter_map(|event| Some((event, step_place(session, event)?)));
    let steps: Vec<(EventId, String)> = located.take(LAST_STEPS).collect();
    let Some(&(last, _)) = steps.first() else { return Vec::new() };
    let mut lines = vec![format!("THE LAST STEPS of the handlers{run}")];
    for (event, place) in steps.into_iter().rev() {
        lines.extend(event_lines(event, last, &event_text(session.trace(), event), &[Some(place)]));
    }
    lines
}

/// Names the handler and the line of an event. A built-in client has none, so then it names the line that has sent its message.
pub(super) fn place(session: &mut dyn Session, event: EventId) -> Option<String> {
    let located = session.simulation(event)?.locate(event)?;
    located.describe().or_else(|| {
        let handled = session.trace().record(located.handled);
        let send = handled.cause().filter(|_| handled.kind() == EventKind::Deliver)?;
        Some(format!("reply sent by {}", session.simulation(send)?.locate(send)?.describe()?))
    })
}

/// Names the handler that an event starts, and the last line that is known to have run in this step.
pub(super) fn step_place(session: &mut dyn Session, event: EventId) -> Option<String> {
    let located = session.simulation(event)?.locate(event).filter(|located| located.handled == event)?;
    let (handler, places) = (located.describe()?, &located.places);
    let is_named = |file: &str| places.begins.as_ref().is_some_and(|begins| begins.file == file);
    Some(match (places.ran.last(), places.effects.last().and_then(|callers| callers.first())) {
        (Some(last), _) if is_named(&last.file) => format!("{handler}, last line {}", last.line),
        (Some(last), _) => format!("{handler}, last line {last}"),
        (None, Some(last)) => format!("{handler}, last effect at {last}"),
        (None, None) => handler,
    })
}

/// Returns the lines of an event in a list that ends near `last`. A remark is beside the words if it fits there, and otherwise below them.
fn event_lines(event: EventId, last: EventId, words: &str, remarks: &[Option<String>]) -> Vec<String> {
    let head = format!("  {:<1$}  ", event.to_string(), last.to_string().len());
    let room = ROOM - head.len();
    let margin = |index: usize| if index == 0 { head.clone() } else { " ".repeat(head.len()) };
    let mut lines: Vec<String> =
        wrap(&plain(words), room, room).iter().enumerate().map(|(index, part)| margin(index) + part).collect();
    for remark in remarks.iter().flatten().map(|remark| plain(remark)) {
        let column = REMARKS.min(ROOM.saturating_sub(width(&remark))).max(head.len() + 2);
        match lines.last_mut().filter(|line| width(line) + 2 + width(&remark) <= ROOM) {
            Some(line) => *line += &(" ".repeat(column.saturating_sub(width(line)).max(2)) + &remark),
            None => lines.push(" ".repeat(column) + &remark),
        }
    }
    lines
}
