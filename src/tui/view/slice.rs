//! The description of a slice of the run.

use crate::model::Model;
use crate::timeline::row::Row;
use crate::timeline::words::{Weight, weight, words};
use pessimist_node::EventId;
use std::cmp::Reverse;

/// Maximum number of turning points to describe in a slice. Zooming in shows the others.
const TURNS_WITHIN: usize = 512;

/// Describes a slice of the run in at most about `room` characters, the most important turning points first, and returns the
/// highest weight among them.
pub fn of_slice(model: &Model, row: Row, room: usize) -> (String, Weight) {
    let trace = model.trace();
    let weighed = |id: EventId| match model.violations_at(id).next() {
        Some(mark) => (Weight::Alarm, format!("BROKEN {}", mark.headline)),
        None => (weight(trace, id), words(trace, Row { first: id, last: id })),
    };
    let mut turns: Vec<(Weight, String)> = model.zoom.turns(row).take(TURNS_WITHIN).map(weighed).collect();
    turns.sort_by_key(|(weight, _)| Reverse(*weight));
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
