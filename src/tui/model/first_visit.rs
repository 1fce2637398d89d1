//! The first visit to a scenario, which opens just before the first fault, with the cluster as a large ring.

use super::Model;
use crate::pane::{Inspector, Pane};
use crate::questions::quiz::Standing;
use crate::show::Show;
use pessimist_node::{EventId, Fault};
use pessimist_trace::{EventKind, FaultRecord, Trace};

/// Number of events between the start and the first fault, so that a user who steps by hand first sees the cluster work, and is not
/// asked a question at once.
const BEFORE: u32 = 8;

/// Creates the model for a user who opens the scenario for the first time.
pub fn first_visit(mut show: Show<'_>) -> Model<'_> {
    let trouble = first_trouble(show.session.trace());
    let start = trouble.map_or(EventId(0), |trouble| just_before(show.session.trace(), trouble));
    // Questions before the start are skipped, as with any other start.
    let start = *show.start.get_or_insert(start);
    let mut model = Model::new(show);
    let seen = match trouble {
        Some(_) => "The first fault is about to happen: press Space to watch.",
        None => "This is the cluster at the beginning: press Space to watch.",
    };
    let passed = model.quiz.put().filter(|(_, standing)| *standing == Standing::Skipped).count();
    let passed = match passed {
        0 => None,
        1 => Some("A question about the beginning was skipped: o x shows it.".to_owned()),
        _ => Some(format!("{passed} questions about the beginning were skipped: o x shows them.")),
    };
    let look = Some(model.show.look.clone()).filter(|look| !look.is_empty());
    let greeting = std::iter::once(seen.to_owned()).chain(passed).chain(look).collect();
    (model.pane, model.inspector, model.greeting) = (Pane::Ring, Inspector::Large, Some((start, greeting)));
    model.refresh();
    model
}

/// Returns the first fault, or the first lost message if there is no fault. A violation does not count, because the events before
/// it show how it happens.
fn first_trouble(trace: &Trace) -> Option<EventId> {
    let breaks = |record: &&FaultRecord| {
        // Named moments, and timers that the scenario expires, only prepare the situation.
        let is_scene = matches!(record.fault, Fault::Mark | Fault::Expire(..));
        !is_scene && !record.fault.mends() && !record.ends
    };
    let fault = trace.faults().iter().find(breaks).map(|record| record.event);
    fault.or_else(|| trace.ids().find(|id| trace.record(*id).kind() == EventKind::Lost))
}

/// Returns the start for a fault: the last event of an instant, because a fault can happen between the effects of one handler.
fn just_before(trace: &Trace, fault: EventId) -> EventId {
    let event = EventId(fault.0.saturating_sub(BEFORE));
    let instant = trace.record(event).time();
    let earlier = (0..event.0).rev().map(EventId).find(|id| trace.record(*id).time() < instant);
    earlier.unwrap_or(EventId(0))
}
