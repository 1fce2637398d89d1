//! The messages without which a story would mislead: the second copy after a loss, a message that has to wait, a decision's quorum.

use super::{Class, Moment};
use crate::replay::{Goal, Link, Needs, Steps};
use crate::story::findings::Stretches;
use crate::story::says::Says;
use pessimist_node::{EventId, Fact, Fault};
use pessimist_trace::{EventKind, Trace};
use std::iter::successors;

/// Maximum number of events of a short lesson, whose messages can have lines: our choice.
pub const SHORT: usize = 1500;

/// Maximum number of messages for which a verbose story tells each: our choice.
const FEW_MESSAGES: usize = 200;

/// Maximum number of waits that are told. Further ones teach nothing new.
const MOST_TOLD: usize = 2;

/// Number of a node's events within which it must use a message that has waited: our choice.
const LONGEST_WAIT: usize = 40;

/// The weight of a message that has to wait.
const WAITS: u32 = 55;

pub fn tell(steps: Steps, stretches: &Stretches, moments: &mut Vec<Moment>) {
    add_second_copies(steps, moments);
    add_quorum(steps, moments);

    // The line of a wait says that the message will be used, so no question may stand between the two.
    let waits =
        steps.trace.ids().filter(|id| end_of_wait(steps, *id).is_some_and(|end| stretches.are_same(*id, end)));
    for event in waits.take(MOST_TOLD) {
        let is_request = steps.send(event).is_some_and(|send| steps.is_at_client(send));
        let says = if is_request { Says::ReplyWaits(event) } else { Says::Waits(event) };
        moments.push(Moment::new(event, WAITS, Class::Other, says));
    }
}

/// Returns the arrivals and losses that a verbose story tells.
pub fn all_if_few(trace: &Trace) -> Vec<EventId> {
    let ends = trace.ids().filter(|id| matches!(trace.record(*id).kind(), EventKind::Deliver | EventKind::Lost));
    let ends: Vec<EventId> = ends.take(FEW_MESSAGES + 1).collect();
    if ends.len() <= FEW_MESSAGES { ends } else { Vec::new() }
}

/// Adds the arrival of a second copy for each message whose drop is told. Neither line is printed without the other.
fn add_second_copies(steps: Steps, moments: &mut Vec<Moment>) {
    let mut copies: Vec<Moment> = Vec::new();
    for moment in moments.iter_mut() {
        for drop in moment.covers.iter().copied().chain([moment.at]) {
            let Some(copy) = second_copy(steps, drop) else { continue };
            moment.causes.push(copy);
            if copies.iter().all(|it| it.at != copy) {
                copies.push(Moment::new(copy, moment.weight, Class::Other, Says::SecondCopy(copy)).because([drop]));
            }
        }
    }
    moments.extend(copies);
}

/// Returns the first arrival of a dropped message that was sent again, if it changes its receiver.
fn second_copy(steps: Steps, drop: EventId) -> Option<EventId> {
    let trace = steps.trace;
    let Fault::Drop(..) = trace.fault(drop)?.fault else { return None };
    let lost = trace.record(drop).cause()?;
    let later = successors(trace.next(lost), |id| trace.next(*id));
    let copies = later.filter(|id| steps.kind(*id) == EventKind::Send && steps.is_copy(lost, *id));
    let arrival =
        copies.filter_map(|send| trace.end_of(send)).filter(|end| steps.kind(*end) == EventKind::Deliver).min()?;
    (!steps.changes(arrival).is_empty() || !steps.is_silent(arrival)).then_some(arrival)
}

/// Adds its quorum to the first decision that has one.
fn add_quorum(steps: Steps, moments: &mut [Moment]) {
    let is_decision = |moment: &&mut Moment| {
        let fact = steps.trace.fact(moment.at);
        moment.is_cause() && matches!(fact, Some(Fact::Decided { .. } | Fact::Settled { .. } | Fact::Acquired { .. }))
    };
    let mut quorums =
        moments.iter_mut().filter(is_decision).filter_map(|moment| Some((quorum(steps, moment.at)?, moment)));
    if let Some((replies, moment)) = quorums.next() {
        moment.below.push(Says::Quorum(replies));
    }
}

/// Returns the messages of one kind from several nodes that a fact needs.
fn quorum(steps: Steps, fact: EventId) -> Option<Vec<EventId>> {
    let trace = steps.trace;
    let last = steps.step_of(fact);
    steps.send(last).filter(|send| !steps.is_at_client(*send))?;
    let is_alike = |step: &EventId| {
        steps.kind(*step) == EventKind::Deliver
            && (trace.node(*step), trace.name(*step)) == (trace.node(last), trace.name(last))
            && trace.peer(*step) != trace.peer(last)
            && steps.is_silent(*step)
    };
    steps.earlier(last).take(LONGEST_WAIT).find(is_alike)?;

    let goal = Goal { events: vec![fact], fields: Vec::new() };
    let links = Needs::find(steps, &goal).links;
    let needed = links.iter().filter(|(step, links)| is_alike(step) && links.contains(&(last, Link::Control)));
    let replies: Vec<EventId> = needed.map(|(step, _)| *step).chain([last]).collect();
    (replies.len() > 1).then_some(replies)
}

/// If a node only stores a message at first, returns the step of another thread in which it answers or delivers it.
fn end_of_wait(steps: Steps, arrival: EventId) -> Option<EventId> {
    let (trace, tape) = (steps.trace, steps.tape?);
    let index = steps.index(arrival).filter(|index| tape.steps()[*index].changes_node)?;
    let sender = trace.node(steps.send(arrival).filter(|_| steps.is_silent(arrival))?)?;
    let first = steps.way(arrival).last()?;
    let is_from_client = steps.is_at_client(steps.send(arrival)?);
    // A reply does not wait: it is counted.
    if !is_from_client && steps.way(arrival).nth(2).is_some_and(|asked| trace.node(asked) == trace.node(arrival)) {
        return None;
    }

    let uses_it = |output: EventId| match trace.fact(output) {
        Some(fact) => matches!(fact, Fact::Delivered { from, .. } if *from == sender),
        None => trace.peer(output) == Some(sender),
    };
    let mut replay = tape.replay(index);
    for step in successors(trace.next(arrival), |id| trace.next(*id)).take(LONGEST_WAIT) {
        let Some(index) = steps.index(step) else { continue };
        let outputs = tape.steps()[index].outputs.iter().zip(replay.take(index, None)?);
        let missing: Vec<EventId> =
            outputs.filter(|(_, it)| *it == crate::Likeness::Missing).map(|(output, _)| *output).collect();
        if !missing.is_empty() {
            // If the same message goes to others too, the stored one was part of a quorum.
            let sends = missing.iter().filter(|it| trace.fact(**it).is_none()).count();
            let is_other_thread = steps.way(step).last() != Some(first);
            return (is_other_thread && (sends <= 1 || is_from_client) && missing.into_iter().any(uses_it))
                .then_some(step);
        }
    }
    None
}
