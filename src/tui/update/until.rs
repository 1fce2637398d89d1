//! Runs until a condition holds, a few events at a time.

use super::movement::go;
use crate::model::Model;
use crate::model::mode::Mode;
use crate::search::until::Until;
use pessimist_node::EventId;
use pessimist_trace::EventKind;

/// Number of events to check between two frames: our choice, a few milliseconds.
const SLICE: u32 = 200;

/// Starts to look for the next event after which the condition holds.
pub fn begin(model: &mut Model, text: &str) -> Result<(), String> {
    let until = Until::parse(text, model.trace(), model.cursor)?;
    go_on(model, until);
    Ok(())
}

/// Checks the next [`SLICE`] events.
pub fn go_on(model: &mut Model, mut until: Until) {
    let limit = model.limit();
    let end = until.next.saturating_add(SLICE).min(limit);
    model.mode = Mode::Run;
    while until.next < end {
        let id = EventId(until.next);
        until.next += 1;
        // A node's state changes at one of its own events or at a fault, and not at the messages that a handler sends.
        let kind = model.trace().record(id).kind();
        let matters = !matches!(kind, EventKind::Send | EventKind::Lost) && model.rows().shows(id);
        if matters && until.holds(model.show.session.as_mut(), id) {
            go(model, id.0);
            model.notice = Some(format!("{} holds from {id} on", until.text));
            return;
        }
    }
    if until.next < limit {
        model.mode = Mode::Until(until);
    } else if model.quiz.waiting().is_some() {
        go(model, limit);
    } else {
        model.notice = Some(format!("{} does not hold at any later event", until.text));
    }
}

/// Stops; the cursor has not moved.
pub fn stop(model: &mut Model, until: &Until) {
    model.mode = Mode::Run;
    model.notice = Some(format!("stopped at e{}: {} did not hold before", until.next, until.text));
}
