//! Searches for an event or a state, a slice of the run at a time, so that the screen never freezes.

use super::jobs::{self, finish};
use super::movement::go;
use super::prompt::refuse;
use super::with_notice;
use crate::background::{Label, Purpose};
use crate::model::Model;
use crate::model::mode::{Asks, Mode, Prompt};
use crate::search::shown::Shown;
use crate::search::{Search, Until};
use pessimist_node::{EventId, SourceLine};
use pessimist_scenario::steps_of_line;
use pessimist_trace::EventKind;

/// Starts to search forwards or backwards for an event that matches the query. Hidden events are not searched.
pub fn begin_search(model: &mut Model, forwards: bool) {
    model.playing = false;
    let is_known = |line: &SourceLine| model.code.steps_of_lines.iter().any(|(known, _)| known == line);
    match model.query.lines().into_iter().find(|line| !is_known(line)) {
        _ if model.query.is_empty() => model.notice = Some("nothing to search for: type / and a string".to_owned()),
        Some(line) => with_notice(model, |model| find_steps(model, line, forwards)),
        None => continue_search(model, Search { forwards, next: model.cursor.0 + u32::from(forwards) }),
    }
}

/// Finds the steps that ran a line, and then begins the search again.
fn find_steps(model: &mut Model, line: SourceLine, forwards: bool) -> Result<String, String> {
    jobs::require_idle(model)?;
    jobs::start_on_run(model, Purpose::Key, Label::new(format!("looking for {line}"), "events"), move |session| {
        let steps = steps_of_line(session, &line);
        finish(move |model| match steps {
            Ok(steps) => {
                model.code.steps_of_lines.push((line, steps));
                if model.mode == Mode::Run {
                    begin_search(model, forwards);
                }
            }
            Err(why) => model.notice = Some(why.to_string().replace('\n', "; ")),
        })
    });
    Ok(String::new())
}

/// Maximum number of messages whose contents are read in one slice, forwards and backwards. Forwards, each takes one step of
/// the run; backwards, part of the run must be repeated, which takes up to about two milliseconds.
const ASKED_AT_MOST: (usize, usize) = (50, 1);

/// Searches the next slice of events, and moves the cursor to the first match.
pub fn continue_search(model: &mut Model, search: Search) {
    let slice = search.slice(model.limit());
    let at_most = if search.forwards { ASKED_AT_MOST.0 } else { ASKED_AT_MOST.1 };
    let mut rest = Search { next: if search.forwards { slice.end } else { slice.start }, ..search };
    let shown = model.query.has_text().then(|| Shown::read(model, slice.clone()));
    let lines: Vec<String> = model.query.lines().iter().map(SourceLine::to_string).collect();
    let (mut asked, mut found) = (0, None);
    for step in 0..slice.end - slice.start {
        let id = EventId(if search.forwards { slice.start + step } else { slice.end - 1 - step });
        if !model.rows().shows(id) {
            continue;
        }
        let mut texts = shown.as_ref().map_or_else(Vec::new, |shown| shown.texts(model.trace(), id));
        let ran = model.code.steps_of_lines.iter().filter(|(_, steps)| steps.binary_search(&id).is_ok());
        texts.extend(ran.map(|(line, _)| line.to_string()).filter(|line| lines.contains(line)));
        let fits = model.query.holds(model.trace(), id, &texts).unwrap_or_else(|| {
            asked += 1;
            let message = model.show.session.message(id);
            message.is_some_and(|message| model.query.holds_of_message(model.trace(), id, &texts, &message))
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
pub fn stop_search(model: &mut Model, search: Search) {
    model.mode = Mode::Run;
    model.notice = Some(format!("the search was stopped at e{}: no match up to there", search.next));
}

fn unfound(model: &Model, forwards: bool) -> String {
    let sought = &model.sought;
    let never_ran = |line: &SourceLine| model.code.steps_of_lines.contains(&(line.clone(), Vec::new()));
    if let Some(line) = model.query.lines().iter().find(|line| never_ran(line) && !model.hides_events()) {
        return format!("no step has run {line}; W asks why");
    }
    match forwards {
        true if model.hides_events() => format!("no {sought:?} from here to the next question or answer"),
        true => format!("no {sought:?} after this; S searches backwards"),
        false => format!("no {sought:?} before this; s searches forwards"),
    }
}

/// Number of events to check in one slice: our choice, about ten milliseconds without optimisation.
const UNTIL_SLICE: u32 = 50;

/// Starts to look for the next event after which the condition holds.
pub fn begin_until(model: &mut Model, text: &str) -> Result<(), String> {
    let mut until = Until::parse(text, model.trace(), model.cursor)?;
    jobs::require_idle(model)?;
    let prompt = Prompt { asks: Asks::Until, text: text.to_owned(), is_proposed: false };
    let label = Label::new(format!("judging {}", until.text), "events");
    jobs::start_on_run(model, Purpose::Key, label, |session| {
        let prepared = until.prepare(session);
        finish(move |model| match prepared {
            // The user has begun something else meanwhile.
            _ if model.mode != Mode::Run => {}
            Ok(()) => continue_until(model, until.starting_after(model.cursor)),
            Err(refusal) => refuse(model, &prompt, refusal),
        })
    });
    Ok(())
}

/// Checks the next [`UNTIL_SLICE`] events.
pub fn continue_until(model: &mut Model, mut until: Until) {
    let limit = model.limit();
    let end = until.next.saturating_add(UNTIL_SLICE).min(limit);
    model.mode = Mode::Run;
    while until.next < end {
        let id = EventId(until.next);
        until.next += 1;
        // A node's state changes at one of its own events or at a fault, and not at the messages that a handler sends.
        let kind = model.trace().record(id).kind();
        let matters = !matches!(kind, EventKind::Send | EventKind::Lost) && model.rows().shows(id);
        if matters && until.holds(id) {
            go(model, id.0);
            model.notice = Some(format!("{} holds from {id} on", until.text));
            return;
        }
    }
    if until.next < limit {
        model.mode = Mode::Until(until);
    } else if model.hides_events() {
        go(model, limit);
    } else {
        model.notice = Some(format!("{} does not hold at any later event", until.text));
    }
}

/// Stops; the cursor has not moved.
pub fn stop_until(model: &mut Model, until: &Until) {
    model.mode = Mode::Run;
    model.notice = Some(format!("stopped at e{}: {} did not hold before", until.next, until.text));
}
