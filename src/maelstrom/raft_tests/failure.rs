//! The parts of a failure's report that only a Raft from 6.5840 has.

use crate::go::{WAITS_AT, is_rpc_reply};
use crate::{NodeLogs, Prints};
use pessimist_node::{EventId, Fact, NodeId, SimSpan, SortedSet};
use pessimist_program::go_panic;
use pessimist_scenario::Session;
use pessimist_trace::{COLUMNS, EventKind, Trace, Tree, cut, delay_notes, event_text, listed};
use std::fs;

/// Maximum number of earlier messages that are shown for one event.
const MESSAGES: usize = 2;

/// A message counts as recent at a standstill if it is at most this old.
const RECENT: SimSpan = SimSpan::millis(3000);

/// Returns the student's lines behind these events. For an event without a line, they are those of the messages that led to it.
pub fn own_lines(session: &mut dyn Session, events: &[EventId]) -> Vec<String> {
    let trace = session.trace();
    let mut shown: SortedSet<EventId> = events.iter().copied().collect();
    for event in events {
        let earlier = std::iter::successors(Some(*event), |id| trace.previous(*id));
        let received = earlier.into_iter().find(|id| trace.record(*id).kind() == EventKind::Deliver);
        let causes = std::iter::successors(received, |id| trace.record(*id).cause());
        shown.extend(causes.filter(|id| trace.record(*id).kind() == EventKind::Send).take(MESSAGES));
    }
    let line = |event: EventId| {
        let located = session.simulation(event)?.locate(event)?;
        let place = located.made_at().first()?.to_string();
        Some(format!("  {:<6} {place:<20} {}", event.to_string(), event_text(session.trace(), event)))
    };
    shown.into_iter().filter_map(line).collect()
}

/// Adds the standard error of all servers in the order of time, up to an event. Their processes must have ended.
pub fn add_prints(logs: &NodeLogs, trace: &Trace, until: EventId, prints: &mut Prints) {
    let cluster = trace.cluster();
    let files: Vec<Vec<u8>> =
        cluster.names().iter().map(|name| fs::read(logs.file(name)).unwrap_or_default()).collect();
    let mut unread: Vec<&[u8]> = files.iter().map(Vec::as_slice).collect();

    for part in logs.in_order(trace).iter().filter(|part| part.cause <= Some(until)) {
        let bytes = unread[part.node.index()].split_off(..part.bytes).unwrap_or_default();
        let text = String::from_utf8_lossy(bytes);
        // The report already has a summary of a panic.
        let is_panic = |line: &str| go_panic::BEGINNINGS.iter().any(|beginning| line.starts_with(beginning));
        for line in text.lines() {
            if is_panic(line) {
                return;
            }
            prints.add(&format!("{} {}: {line}", part.cause.unwrap_or(until), cluster.name(part.node)));
        }
    }
}

/// Describes the goroutines that were delayed when a process failed at this event.
pub fn delays_around(trace: &Trace, event: EventId) -> Vec<String> {
    let delays = delay_notes::overtaken(trace, event).into_iter();
    delays.map(|(beginning, _)| format!("  since {beginning}: {}", event_text(trace, beginning))).collect()
}

/// Describes the servers at the end of a run without progress. One of those that are behind gets its last messages and its waiting lines.
pub fn standstill(session: &mut dyn Session) -> Vec<String> {
    let trace = session.trace();
    let cluster = trace.cluster().clone();
    let Some(last) = trace.ids().next_back() else { return Vec::new() };
    let waits = |(_, node, fact): (EventId, NodeId, &Fact)| match fact {
        Fact::Note(text) => Some((node, text.split_once(WAITS_AT)?.1.to_owned())),
        _ => None,
    };
    let behind: Vec<(NodeId, String)> = trace.facts().filter_map(waits).collect();
    let names: Vec<String> = behind.iter().map(|(node, _)| cluster.name(*node).to_owned()).collect();
    let mut lines = Vec::from_iter((!names.is_empty()).then(|| format!("MISSED  by {}", listed(&names))));
    let mut leader = None;
    for node in cluster.ids() {
        let Some(inside) = session.simulation(last).and_then(|it| it.inside(last, node)) else { continue };
        let mut parts = vec![format!("{} in term {}", inside.badge.role, inside.badge.term.unwrap_or(0))];
        parts.extend(inside.log.iter().map(|log| format!("log up to {}", log.last)));
        let snapshot = inside.log.as_ref().map(|log| log.snapshot).filter(|index| *index > 0);
        parts.extend(snapshot.map(|index| format!("snapshot up to {index}")));
        parts.extend(inside.log.and_then(|log| log.committed).map(|index| format!("committed {index}")));
        lines.push(format!("  {}  {}", cluster.name(node), [parts, inside.phrases].concat().join(", ")));
        leader = leader.or(inside.badge.leads.then_some(node));
    }
    let chosen = behind.iter().find(|(node, _)| Some(*node) == leader).or(behind.first());
    let shown = chosen.map(|(node, _)| *node).or(cluster.ids().next());
    lines.extend(shown.into_iter().flat_map(|node| last_messages(session, node)));
    if let Some((node, waits)) = chosen {
        lines.push(format!("The goroutines of {} wait at:", cluster.name(*node)));
        lines.extend(waits.split("; ").map(|line| format!("  {line}")));
    }
    lines
}

/// Describes the last RPC from or to a server, with its reply.
fn last_messages(session: &mut dyn Session, node: NodeId) -> Vec<String> {
    let trace = session.trace();
    let name = trace.cluster().name(node);
    let recent = trace.ids().rev().take_while(|id| trace.record(*id).time() + RECENT >= session.end());
    let is_own = |id: &EventId| {
        trace.record(*id).kind() == EventKind::Send && [trace.node(*id), trace.peer(*id)].contains(&Some(node))
    };
    let sends: Vec<EventId> = recent.filter(is_own).collect();
    let reply = sends.iter().find(|id| is_rpc_reply(trace.name(**id)));
    let Some(&last) = reply.or(sends.first()) else {
        return vec![format!("In the last {RECENT}, {name} has neither sent nor got a message.")];
    };
    let request = sends.iter().copied().find(|id| *id < last && trace.peer(*id) == trace.node(last));
    let mut lines = vec![format!("The last RPC from or to {name}:")];
    for event in request.into_iter().chain([last]) {
        let place = session
            .simulation(event)
            .and_then(|it| it.locate(event))
            .and_then(|it| Some(format!(" ({})", it.made_at().first()?)));
        lines.push(format!("  {event}  {}{}", event_text(session.trace(), event), place.unwrap_or_default()));
        let content = session.message(event).map(|content| format!("    {}", short_fields_first(content)));
        lines.extend(content.map(|text| cut(&text, 2 * COLUMNS, "..")));
    }
    lines
}

/// Moves long fields, such as entries, to the end of a message, where a cut removes them.
fn short_fields_first(message: Tree) -> Tree {
    match message {
        Tree::Named(name, content) => Tree::Named(name, Box::new(short_fields_first(*content))),
        Tree::Struct(name, fields) => {
            let (short, long): (Vec<_>, Vec<_>) =
                fields.into_iter().partition(|(_, value)| matches!(value, Tree::Word(_)));
            Tree::Struct(name, [short, long].concat())
        }
        other => other,
    }
}
