//! Finds the events that a diagram needs to show some beats. Without them, a step would seem to come from nowhere.

use crate::diagram::drawing::with_facts_and_ends;
use crate::diagram::model::Pins;
use crate::gauges::is_client;
use pessimist_explain::{Beat, CaptionKind, origin, sorted_distinct};
use pessimist_node::{EventId, Fault, NodeId, SortedSet};
use pessimist_trace::{EventKind, Trace};
use std::iter::successors;

/// Returns the event whose row shows an event. A restart has the row of its boot, a forced timeout that of its timer, and a delay that of
/// the sending.
pub fn anchor(trace: &Trace, event: EventId) -> EventId {
    let next = EventId(event.0 + 1);
    let forces = |kind: EventKind| {
        trace.get(next).is_some_and(|it| it.kind() == kind) && trace.node(next) == trace.node(event)
    };
    match trace.fault(event).map(|record| &record.fault) {
        Some(Fault::Restart(_)) if forces(EventKind::Boot) => next,
        Some(Fault::Expire(..)) if forces(EventKind::TimerFired) => next,
        Some(Fault::Delay(..) | Fault::Arrive(..) | Fault::Duplicate(..)) => send_of(trace, event).unwrap_or(event),
        _ => event,
    }
}

/// Returns the sending of the message that an event sends, delivers, loses or harms.
pub fn send_of(trace: &Trace, event: EventId) -> Option<EventId> {
    let is_send = |id: &EventId| trace.record(*id).kind() == EventKind::Send;
    [Some(event), trace.record(event).cause()].into_iter().flatten().find(is_send)
}

/// Returns the events and steps that keep their own rows and times: those with captions, and those that no arrow would show.
pub fn pins(trace: &Trace, beats: &[&Beat]) -> Pins {
    let captions = || beats.iter().flat_map(|beat| &beat.captions);
    let has_arrow = |event: &EventId| send_of(trace, *event).is_some();
    let without_arrows = beats.iter().flat_map(|beat| &beat.events).copied().filter(|event| !has_arrow(event));
    let captioned = captions().filter(|caption| caption.is_in_row()).map(|caption| caption.event);

    let anchors = captioned.chain(without_arrows).map(|event| anchor(trace, event));
    let sends =
        beats.iter().flat_map(|beat| &beat.events).copied().filter(|it| trace.record(*it).kind() == EventKind::Send);
    let with_step = |event: EventId| match (trace.record(event).kind(), send_of(trace, event)) {
        (EventKind::Lost | EventKind::Fault, Some(send)) => [event, send],
        _ => [event, trace.handler_of(event)],
    };
    Pins {
        events: anchors.flat_map(with_step).chain(sends).collect(),
        borders: sorted_distinct(
            captions().filter(|it| !it.is_in_row() && it.kind != CaptionKind::Table).map(|caption| caption.event),
        ),
    }
}

/// Returns the events of some beats with all that they need, in order. `background` has further events, which need nothing.
pub fn events(trace: &Trace, beats: &[&Beat], background: &[EventId], pins: &Pins, until: EventId) -> Vec<EventId> {
    let captioned = beats.iter().flat_map(|beat| &beat.captions).filter(|it| it.is_in_row()).map(|it| it.event);
    let named = beats.iter().flat_map(|beat| &beat.events).copied().chain(captioned);
    let mut events: Vec<EventId> = named.flat_map(|event| [event, anchor(trace, event)]).collect();

    // A reason ends with its event, unless a later one belongs to it.
    let last = events.iter().chain(background).copied().max().unwrap_or(EventId(0));
    let last = end_of_step(trace, last).min(until.max(last));

    let origins: Vec<EventId> = events.iter().map(|event| origin(trace, *event)).collect();
    let captions = beats.iter().flat_map(|beat| &beat.captions);
    let decisions =
        captions.filter(|it| matches!(it.kind, CaptionKind::Sentence(_) | CaptionKind::Verdict) || it.event == until);
    let quorums = decisions.flat_map(|caption| quorum(trace, origin(trace, caption.event)));
    events.extend(quorums.chain(origins.iter().copied()));

    // A sending brings the end of its message, but not the step that has sent it.
    let (sends, others): (Vec<EventId>, Vec<EventId>) =
        events.iter().partition(|it| trace.record(**it).kind() == EventKind::Send);
    let ends = sends.iter().filter_map(|send| trace.end_of(*send)).filter(|end| *end <= last);
    let events = [with_facts_and_ends(trace, others.into_iter().chain(ends).collect(), last), sends].concat();

    let mut events = with_whole_broadcasts(trace, events, last);
    let syncs = events.iter().filter_map(|event| sync_after(trace, *event)).collect();
    events.extend(with_facts_and_ends(trace, syncs, last));
    events.extend(background);

    // An arrow needs both ends. Only a message that a beat is about is drawn in flight.
    let all: SortedSet<EventId> = events.iter().copied().collect();
    events.retain(|event| match trace.record(*event).kind() {
        EventKind::Send => pins.events.contains(event) || trace.end_of(*event).is_some_and(|end| all.contains(&end)),
        _ => true,
    });
    events.extend(events.clone().into_iter().filter_map(|event| send_of(trace, event)));
    sorted_distinct(events)
}

/// Returns the last event of an event's step, with the losses of its messages.
pub fn end_of_step(trace: &Trace, event: EventId) -> EventId {
    let step = trace.handler_of(
        send_of(trace, event).filter(|_| trace.record(event).kind() != EventKind::Deliver).unwrap_or(event),
    );
    let belongs = |id: &EventId| {
        let is_effect = matches!(
            trace.record(*id).kind(),
            EventKind::Send | EventKind::Fact | EventKind::Lost | EventKind::Fault
        );
        is_effect
            && trace
                .record(*id)
                .cause()
                .is_some_and(|cause| cause == step || cause > step && trace.handler_of(cause) == step)
    };
    (event.0 + 1..trace.len() as u32).map(EventId).take_while(belongs).last().unwrap_or(event)
}

/// Returns the sync that an arrival has asked for, if it is the next step of its node. The node's answer often waits for it.
fn sync_after(trace: &Trace, arrival: EventId) -> Option<EventId> {
    let first = (trace.record(arrival).kind() == EventKind::Deliver).then_some(arrival);
    let next = successors(first, |id| trace.next(*id)).find(|id| trace.handler_of(*id) != arrival)?;
    (origin(trace, next) == arrival).then_some(next)
}

/// If an arrival is the last of several answers to one broadcast, returns the arrivals of that broadcast and of these answers.
fn quorum(trace: &Trace, arrival: EventId) -> Vec<EventId> {
    let request_behind = |answer: EventId| {
        let send = send_of(trace, answer).filter(|_| trace.record(answer).kind() == EventKind::Deliver)?;
        let asked = origin(trace, send);
        let request = send_of(trace, asked).filter(|_| trace.record(asked).kind() == EventKind::Deliver)?;
        (trace.node(request) == trace.node(answer)).then_some((trace.handler_of(request), asked))
    };
    let Some((broadcast, asked)) = request_behind(arrival) else { return Vec::new() };

    let earlier = successors(trace.previous(arrival), |id| trace.previous(*id)).take_while(|id| *id > broadcast);
    let alike = earlier
        .take(MOST_BETWEEN)
        .filter(|id| trace.name(*id) == trace.name(arrival) && trace.peer(*id) != trace.peer(arrival));
    let answers = alike.filter_map(|answer| Some((answer, request_behind(answer).filter(|it| it.0 == broadcast)?.1)));

    let mut events: Vec<EventId> = answers.flat_map(<[EventId; 2]>::from).collect();
    if !events.is_empty() {
        events.push(asked);
    }
    events
}

/// Maximum number of a node's events among which the other answers of a quorum are sought. Our choice.
const MOST_BETWEEN: usize = 200;

/// Adds the other copies of each message with their ends up to `last`. Without them, a broadcast would look like a private message.
pub fn with_whole_broadcasts(trace: &Trace, mut events: Vec<EventId>, last: EventId) -> Vec<EventId> {
    let sends = sorted_distinct(events.iter().flat_map(|event| copies_of(trace, *event)));
    let ended: SortedSet<EventId> = events
        .iter()
        .filter(|it| trace.record(**it).kind() == EventKind::Deliver)
        .filter_map(|it| send_of(trace, *it))
        .collect();
    let ends = sends.iter().filter(|send| !ended.contains(send)).filter_map(|send| trace.end_of(*send)).collect();
    events.extend(with_facts_and_ends(trace, ends, last));

    // A timer or a request says why a message is sent. An arrival would bring its own message, and so on to the start of the run.
    let handlers = sends.iter().map(|send| trace.handler_of(*send));
    let is_cause =
        |handler: &EventId| !matches!(trace.record(*handler).kind(), EventKind::Deliver | EventKind::SyncDone);
    events.extend(handlers.filter(is_cause));

    events.extend(sends.iter().filter(|send| **send <= last));
    events
}

/// Returns the sendings of all copies of the message that an event sends, delivers or loses.
fn copies_of(trace: &Trace, event: EventId) -> Vec<EventId> {
    let Some(send) = send_of(trace, event) else { return Vec::new() };

    let handler = trace.handler_of(send);
    let step = (handler.0..=end_of_step(trace, send).0).map(EventId).filter(|id| trace.handler_of(*id) == handler);
    let is_alike = |id: &EventId| trace.record(*id).kind() == EventKind::Send && trace.name(*id) == trace.name(send);
    let copies: Vec<EventId> = step.filter(is_alike).collect();

    // Messages of which a node gets several are a batch of replies, and no broadcast. So are those from a server to its clients.
    let is_at_client = |node: Option<NodeId>| node.is_some_and(|node| is_client(trace, node));
    let is_batch = sorted_distinct(copies.iter().map(|copy| trace.peer(*copy))).len() < copies.len()
        || is_at_client(trace.peer(send)) && !is_at_client(trace.node(send));
    if is_batch { vec![send] } else { copies }
}
