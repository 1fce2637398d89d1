//! Chooses the event at which the debugger opens after a failed test: a step that the report talks about, in the student's own code.

use super::Lab;
use pessimist_explain::Row;
use pessimist_kernel::CLIENTS;
use pessimist_node::{EventId, Fact, FactKind, Fault};
use pessimist_report::diagram::Focus;
use pessimist_scenario::Session;
use pessimist_trace::{EventKind, Trace};
use std::cmp::Reverse;
use std::iter::successors;

/// Maximum number of events that are tried before or after another one, because each needs a replay. Our choice.
const NEARBY: usize = 30;

/// Minimum number of times that a timer fires at one node to count as periodic. Our choice.
const PERIODIC: usize = 4;

impl Lab {
    /// Returns the event at which the debugger opens. `stalled` is the student's step in the rows about a stall, if there is one.
    pub(super) fn opening(
        &self,
        session: &mut dyn Session,
        focus: Focus,
        stalled: Option<EventId>,
        until: EventId,
    ) -> EventId {
        // Any other focus is a step that is wrong itself, which says more than the place at which the run is stuck.
        let stalled = stalled.filter(|_| matches!(focus, Focus::After(_)));
        stalled.unwrap_or_else(|| self.own_step_near(session, focus, until))
    }

    /// Returns an event if it is in the student's code, or else the nearest of its causes that is.
    pub(super) fn own_cause(&self, session: &mut dyn Session, event: EventId) -> EventId {
        self.own_step_near(session, Focus::Before(event), event)
    }

    /// Returns the student's step that is nearest to the focus of a story, and not after `until`. Without one, returns the focus.
    fn own_step_near(&self, session: &mut dyn Session, focus: Focus, until: EventId) -> EventId {
        let (trace, event) = (session.trace(), focus.event());
        let mut nearby: Vec<EventId> = match focus {
            Focus::After(_) => (event.0..=until.0).map(EventId).take(NEARBY).collect(),
            _ => causal_chain(trace, event).take(NEARBY).collect(),
        };

        // The report talks about the focus itself, even if that is a heartbeat.
        nearby.retain(|other| *other == event || !is_heartbeat(session, *other));
        self.first_own(session, &nearby).unwrap_or(event)
    }

    /// Returns the student's step at which a run stalls up to the event `last`. That is the arrival of a message that the rows call refused
    /// or ignored, or else the critical step, or else the step in the rows at which a thread has come furthest. One that changes nothing has
    /// ignored its input, and comes before the others.
    pub(super) fn step_of_stall(
        &self,
        session: &mut dyn Session,
        rows: &[Row],
        critical: Option<EventId>,
        last: EventId,
    ) -> Option<EventId> {
        let trace = session.trace();
        let mut named: Vec<EventId> = rows.iter().filter_map(|row| row.event).collect();
        let mut arrivals: Vec<EventId> = rows.iter().filter_map(|row| named_arrival(trace, row)).collect();
        for events in [&mut named, &mut arrivals] {
            events.sort_by_key(|event| Reverse((messages_before(trace, *event), *event)));
        }

        named.retain(|event| !is_heartbeat(session, *event));
        named.sort_by_cached_key(|event| !is_ignored(session, *event));
        let mut events = [arrivals, Vec::from_iter(critical), named].concat();
        events.retain(|event| !is_success_before_fault(session.trace(), *event, last));
        self.first_own(session, &events)
    }

    /// Returns the first of these events whose step runs the program's main file. Other files may be given, as `client.py` is. If there
    /// is none, or if files are not known, as in Rust, returns the first one at a node that is no client.
    pub(super) fn first_own(&self, session: &mut dyn Session, events: &[EventId]) -> Option<EventId> {
        // A failure that is only counted needs no replay.
        if self.effort == 0 {
            return None;
        }

        let steps: Vec<EventId> = events.iter().copied().filter(|event| has_code(session.trace(), *event)).collect();
        let in_main_file = steps.iter().find(|step| self.runs_main_file(session, **step));
        in_main_file.or_else(|| steps.iter().find(|step| !is_at_client(session.trace(), **step))).copied()
    }

    fn runs_main_file(&self, session: &mut dyn Session, event: EventId) -> bool {
        let Some(main_file) = &self.program else { return false };
        let Some(located) = session.simulation(event).and_then(|it| it.locate(event)) else { return false };

        let places = &located.places;
        let mut lines = places.begins.iter().chain(&places.ran).chain(places.effects.iter().flatten());
        lines.any(|line| line.file == *main_file)
    }
}

/// Returns the arrival of a row's message, if the row names that event too.
fn named_arrival(trace: &Trace, row: &Row) -> Option<EventId> {
    let send = row.event.filter(|event| trace.record(*event).kind() == EventKind::Send)?;
    let arrival = trace.end_of(send).filter(|end| trace.record(*end).kind() == EventKind::Deliver)?;
    row.text
        .split(|letter: char| !letter.is_alphanumeric())
        .any(|word| word == arrival.to_string())
        .then_some(arrival)
}

/// Returns whether an event starts a handler that neither changes the state nor has a further event. A client's request does not count,
/// because a server is right to ignore a repeated one.
fn is_ignored(session: &mut dyn Session, event: EventId) -> bool {
    let trace = session.trace();
    if trace.record(event).cause().is_some_and(|cause| is_at_client(trace, cause)) {
        return false;
    }
    let is_alone = trace.next(event).is_none_or(|next| trace.handler_of(next) != event);
    is_alone && trace.handler_of(event) == event && session.changes(event).is_empty()
}

/// Returns whether the step of an event has reported progress, and a fault has followed up to the event `last`.
fn is_success_before_fault(trace: &Trace, event: EventId, last: EventId) -> bool {
    use FactKind::{Applied, BecameLeader, Committed, Decided, Delivered, Returned};

    let step = trace.handler_of(event);
    let own = successors(trace.next(step), |event| trace.next(*event)).take_while(|it| trace.handler_of(*it) == step);
    let is_progress =
        |fact: &Fact| [Applied, BecameLeader, Committed, Decided, Delivered, Returned].contains(&fact.kind());
    let mut faults = trace.faults().iter().filter(|record| record.fault != Fault::Mark && !record.fault.mends());
    own.filter_map(|event| trace.fact(event)).any(is_progress) && faults.any(|it| (event..=last).contains(&it.event))
}

pub(super) fn is_at_client(trace: &Trace, event: EventId) -> bool {
    trace.node(event).is_some_and(|node| trace.cluster().group_of(node).name == CLIENTS)
}

/// Iterates over an event, its cause, the cause of that, and so on.
pub(super) fn causal_chain(trace: &Trace, event: EventId) -> impl Iterator<Item = EventId> {
    successors(Some(event), |event| trace.record(*event).cause())
}

/// Returns whether an event starts a handler, or is made by one.
fn has_code(trace: &Trace, event: EventId) -> bool {
    !matches!(trace.record(event).kind(), EventKind::Lost | EventKind::Fault | EventKind::SyncDone)
}

/// Iterates over the causes of an event, back to the timer or the call that has begun its exchange of messages.
fn exchange(trace: &Trace, event: EventId) -> impl Iterator<Item = EventId> {
    successors(Some(event), |event| {
        let record = trace.record(*event);
        record.cause().filter(|_| record.kind() != EventKind::TimerFired)
    })
}

fn messages_before(trace: &Trace, event: EventId) -> usize {
    exchange(trace, event).filter(|cause| trace.record(*cause).kind() == EventKind::Deliver).count()
}

/// Returns whether an event only follows from a periodic timer of a server, and its step changes nothing.
fn is_heartbeat(session: &mut dyn Session, event: EventId) -> bool {
    let trace = session.trace();
    let is_timer = |event: EventId| trace.record(event).kind() == EventKind::TimerFired;
    let Some(timer) = exchange(trace, event).find(|cause| is_timer(*cause)) else { return false };
    let Some(node) = trace.node(timer).filter(|_| !is_at_client(trace, timer)) else { return false };

    let firings = trace.events_of(node).filter(|other| is_timer(*other) && trace.name(*other) == trace.name(timer));
    firings.count() >= PERIODIC && session.changes(event).is_empty()
}
