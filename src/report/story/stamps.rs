//! The events of a run with logical clocks, as textbooks count them: one for each stamp.

use pessimist_node::{EventId, Fact, Stamp};
use pessimist_trace::{Cells, EventKind, Trace, count_of, hung, lane_name, plain, width};

/// Maximum number of events that have names, in an ordinary story and in a verbose one. Our choice.
const MOST_EVENTS: (usize, usize) = (30, 300);

/// An event with a logical timestamp.
pub(crate) struct StampedEvent<'a> {
    /// Its node and its number there, as in `A.2`.
    pub name: String,
    pub event: EventId,
    stamp: &'a Stamp,
}

/// Returns the stamped events, node by node. Returns none if there is only one, or if there are too many.
pub(crate) fn named_events(trace: &Trace, verbose: bool) -> Vec<StampedEvent<'_>> {
    let most = if verbose { MOST_EVENTS.1 } else { MOST_EVENTS.0 };
    let stamped = trace.facts().filter_map(|(event, node, fact)| match fact {
        Fact::Stamped { stamp: stamp @ (Stamp::Number(_) | Stamp::Vector(_)), operation: None, .. } => {
            Some((node, event, stamp))
        }
        _ => None,
    });
    let mut events: Vec<_> = stamped.take(most + 1).collect();
    if !(2..=most).contains(&events.len()) {
        return Vec::new();
    }

    events.sort_by_key(|(node, ..)| *node);
    let mut named = Vec::new();
    for own in events.chunk_by(|one, other| one.0 == other.0) {
        for (number, &(node, event, stamp)) in (1..).zip(own) {
            named.push(StampedEvent { name: format!("{}.{number}", lane_name(trace.cluster(), node)), event, stamp });
        }
    }
    named
}

/// Returns the name of each stamped event, such as `C.2`, with the event that decides its causal order.
pub fn event_names(trace: &Trace) -> Vec<(String, EventId)> {
    named_events(trace, true).into_iter().map(|named| (named.name, trace.causal_place(named.event))).collect()
}

/// Says how the stamps of two events from [`event_names`] compare. A wrong clock can disagree with the true order, so this concludes nothing.
pub fn compare_stamps(trace: &Trace, events: [EventId; 2]) -> Option<Vec<String>> {
    let all = named_events(trace, true);
    let [first, second] = events.map(|event| all.iter().find(|named| trace.causal_place(named.event) == event));
    let (first, second) = (first?, second?);

    let order = if first.stamp == second.stamp {
        "They are equal.".to_owned()
    } else if first.stamp.is_before(second.stamp) {
        format!("The stamp of {} is smaller.", first.name)
    } else if second.stamp.is_before(first.stamp) {
        format!("The stamp of {} is smaller.", second.name)
    } else {
        "Neither is smaller: each has a count that is larger than the other's.".to_owned()
    };
    let stamps = format!("{} has {}, and {} has {}.", first.name, first.stamp, second.name, second.stamp);
    Some(hung("STAMPS  ", &plain(&format!("{stamps} {order}"))))
}

/// Returns a table of the stamped events, each with those that are concurrent with it. It is empty if there are none, or too many.
pub fn stamped_events(trace: &Trace, verbose: bool) -> Vec<String> {
    let events = named_events(trace, verbose);
    if events.is_empty() {
        return Vec::new();
    }

    let mut rows = vec![["event", "kind", "stamp"].map(str::to_owned)];
    rows.extend(events.iter().map(|it| {
        [it.name.clone(), kind(trace, it.event, ["local", "send to", "receive from"]), it.stamp.to_string()]
    }));

    let mut concurrent = vec!["concurrent with".to_owned()];
    let mut mentions = 0;
    let places: Vec<EventId> = events.iter().map(|it| trace.causal_place(it.event)).collect();
    for place in &places {
        let others = places.iter().zip(&rows[1..]).filter(|(other, _)| trace.concurrent(*place, **other));
        let names: Vec<&str> = others.map(|(_, row)| row[0].as_str()).collect();
        mentions += names.len();
        concurrent.push(if names.is_empty() { "none".to_owned() } else { names.join(" ") });
    }
    let pairs = count_of(events.len() * (events.len() - 1) / 2, "pair");
    let mut lines = vec![format!(
        "STAMPS  {} events, as textbooks count them; concurrent: {} of {pairs}",
        events.len(),
        mentions / 2
    )];
    let widths = [0, 1, 2].map(|column| rows.iter().map(|row| width(&row[column])).max().unwrap_or(0));
    for (row, others) in rows.iter().zip(concurrent) {
        let cells: String =
            row.iter().zip(widths).map(|(cell, wide)| format!("{:<wide$}  ", Cells(&plain(cell)))).collect();
        lines.extend(hung(&format!("  {cells}"), &plain(&others)));
    }
    lines
}

/// Returns a stamp with what its event does: `[2 0 0] sends to B`.
pub(crate) fn stamp_words(trace: &Trace, event: EventId) -> String {
    let Some(Fact::Stamped { stamp, .. }) = trace.fact(event) else { return String::new() };
    format!("{stamp} {}", kind(trace, event, ["a local step", "sends to", "receives from"]))
}

/// Describes the step that a stamp belongs to, with one of these words and the other node.
fn kind(trace: &Trace, stamp: EventId, [local, send, receive]: [&str; 3]) -> String {
    let Some(message) = trace.message_of_stamp(stamp) else { return local.to_owned() };
    let verb = if trace.record(message).kind() == EventKind::Send { send } else { receive };
    format!("{verb} {}", trace.peer(message).map_or("?", |peer| lane_name(trace.cluster(), peer)))
}
