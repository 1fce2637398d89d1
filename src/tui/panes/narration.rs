//! The state at the cursor in full sentences, for a screen reader: the newest event first, and nothing after the cursor.

use crate::model::Model;
use crate::model::scene::Scene;
use crate::pane::{Said, Tone};
use crate::timeline::row::Row;
use crate::timeline::words::words;
use pessimist_explain::sentence;
use pessimist_node::{EventId, Fact, Outcome};
use pessimist_trace::fact_words;

/// Maximum number of earlier turning points to repeat.
const TURNS: usize = 12;

/// Maximum number of earlier turning points to search for those that are not routine.
const LOOKED_AT: usize = 2000;

pub fn lines(model: &Model, scene: &Scene) -> Vec<Said> {
    let (trace, cursor) = (model.trace(), model.cursor);
    let at = match model.knows_time() {
        true => format!(", at {}", trace.aloud(cursor)),
        false => String::new(),
    };
    let mut lines = vec![(format!("Now, event {}{at}: {}", cursor.0, sentence(&said(model, cursor))), Tone::Bold)];
    for mark in model.violations_at(cursor) {
        lines.push((sentence(&format!("Here a promise is broken: {}", mark.headline)), Tone::Bad));
    }
    let plain = |text: String| (sentence(&text), Tone::Plain);
    for change in &scene.details.changes {
        let field = change.path.replace(['.', '_'], " ");
        lines.push(plain(match (&change.before, &change.after) {
            (Some(before), Some(after)) => format!("{field} changes from {before} to {after}"),
            (None, Some(after)) => format!("{field} is new: {after}"),
            (_, None) => format!("{field} is removed"),
        }));
    }
    for cause in scene.details.causes.iter().rev() {
        lines.push(plain(format!("Because of event {}: {}", cause.0, said(model, *cause))));
    }
    lines.push(plain(format!("The selected node is {}", standing(model, scene))));
    let turns = model.zoom.turns_before(cursor).take(LOOKED_AT);
    let mut turns = turns.filter(|turn| !is_routine(model, *turn)).take(TURNS).peekable();
    if turns.peek().is_some() {
        lines.push(("Before that, the newest event first.".to_owned(), Tone::Bold));
    }
    lines.extend(turns.map(|turn| plain(before(model, turn))));
    lines
}

/// Describes the selected node and its role.
fn standing(model: &Model, scene: &Scene) -> String {
    let node = model.focus();
    let name = model.trace().cluster().name(node);
    match scene.picture.nodes.get(node.index()) {
        Some(picture) if picture.paused => format!("{name}, which is paused"),
        Some(picture) => match &picture.badge {
            None if model.knows_time() => format!("{name}, which is down"),
            Some(badge) if !badge.role.is_empty() => {
                let term = badge.term.map_or(String::new(), |term| format!(" in term {term}"));
                format!("{name}, {}{term}", badge.role)
            }
            _ => name.to_owned(),
        },
        None => name.to_owned(),
    }
}

fn before(model: &Model, turn: EventId) -> String {
    let trace = model.trace();
    match model.knows_time() {
        true => format!("At {}, event {}: {}", trace.aloud(turn), turn.0, said(model, turn)),
        false => format!("Event {}: {}", turn.0, said(model, turn)),
    }
}

/// Returns whether a turning point is a successful answer to a client, of which there are many.
fn is_routine(model: &Model, turn: EventId) -> bool {
    matches!(model.trace().fact(turn), Some(Fact::Returned { outcome: Outcome::Ok(_), .. }))
}

/// Describes an event: a fact in the words of the story, any other event in the words of its row.
fn said(model: &Model, id: EventId) -> String {
    match model.trace().fact(id) {
        Some(_) => fact_words(model.trace(), id),
        None => words(model.trace(), Row { first: id, last: id }),
    }
}
