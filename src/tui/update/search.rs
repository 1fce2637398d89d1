//! Searches the text of the rows, a few thousand events at a time, so that the screen never freezes.

use super::movement::go;
use crate::model::Model;
use crate::model::mode::Mode;
use crate::search::text::Search;
use pessimist_node::EventId;

/// Starts to search forwards or backwards for an event that matches the query. Hidden events are not searched.
pub fn begin(model: &mut Model, forwards: bool) {
    model.playing = false;
    match model.query.is_empty() {
        true => model.notice = Some("no search text: type / and a text".to_owned()),
        false => go_on(model, Search { forwards, next: model.cursor.0 + u32::from(forwards) }),
    }
}

/// Maximum number of messages whose contents are read between two frames, forwards and backwards. Forwards, each takes one step of
/// the run; backwards, part of the run must be repeated, which takes up to about two milliseconds.
const ASKED_AT_MOST: (usize, usize) = (200, 6);

/// Searches the next slice of events, and moves the cursor to the first match.
pub fn go_on(model: &mut Model, search: Search) {
    let slice = search.slice(model.limit());
    let at_most = if search.forwards { ASKED_AT_MOST.0 } else { ASKED_AT_MOST.1 };
    let mut rest = Search { next: if search.forwards { slice.end } else { slice.start }, ..search };
    let (mut asked, mut found) = (0, None);
    for step in 0..slice.end - slice.start {
        let id = EventId(if search.forwards { slice.start + step } else { slice.end - 1 - step });
        if !model.rows().shows(id) {
            continue;
        }
        let fits = model.query.holds(model.trace(), id).unwrap_or_else(|| {
            asked += 1;
            let message = model.show.session.message(id);
            message.is_some_and(|message| model.query.holds_of_message(model.trace(), id, &message))
        });
        if fits {
            found = Some(id);
            break;
        }
        if asked == at_most {
            rest.next = id.0 + u32::from(search.forwards);
            break;
        }
    }
    model.mode = Mode::Run;
    match found {
        Some(id) => go(model, id.0),
        None if rest.slice(model.limit()).is_empty() => model.notice = Some(unfound(model, search.forwards)),
        None => model.mode = Mode::Search(rest),
    }
}

/// Stops the search; the cursor has not moved.
pub fn stop(model: &mut Model, search: Search) {
    model.mode = Mode::Run;
    model.notice = Some(format!("the search was stopped at e{}: no match up to there", search.next));
}

fn unfound(model: &Model, forwards: bool) -> String {
    let sought = &model.sought;
    match forwards {
        true if model.quiz.waiting().is_some() => format!("no {sought:?} from here to the next question"),
        true => format!("no {sought:?} after this; S searches backwards"),
        false => format!("no {sought:?} before this; s searches forwards"),
    }
}
