//! Compares two runs with the same seed, which differ if a protocol depends on more than its seed.

use super::finding::Finding;
use pessimist_node::EventId;
use pessimist_scenario::RecordedRun;
use pessimist_trace::{Trace, describe};

/// The finding for a protocol with its own source of randomness.
pub(crate) const ANOTHER_RUN: &str = "the same seed gives a different run";

/// Returns the first event that differs between two runs.
pub(super) fn first_difference(one: &Trace, other: &Trace) -> Option<EventId> {
    let differs = |id: &EventId| {
        other.get(*id).is_none_or(|record| record.time() != one.record(*id).time())
            || describe(one, *id) != describe(other, *id)
    };
    one.ids().find(differs)
}

pub(super) fn not_the_same(run: &str, one: &RecordedRun, other: &RecordedRun, at: Option<EventId>) -> Finding {
    let told = |opened: &RecordedRun, id: EventId| match opened.session.trace().get(id) {
        Some(record) => format!("at {} s {}", record.time(), describe(opened.session.trace(), id)),
        None => "the run has ended".to_owned(),
    };
    let mut details = match at {
        Some(id) => vec![
            format!("in the first run, {id} is: {}", told(one, id)),
            format!("in the second run: {}", told(other, id)),
        ],
        None => vec!["the contents of messages differ".to_owned()],
    };
    details
        .push("Does the code read a wall clock, use its own random numbers, or iterate over a HashMap?".to_owned());
    details.push("Use ctx.now(), ctx.choose() and SortedMap: a run may depend only on its seed.".to_owned());
    Finding { run: run.to_owned(), headline: ANOTHER_RUN.to_owned(), details, ..Finding::default() }
}
