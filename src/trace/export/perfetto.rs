//! Export to Perfetto and chrome://tracing: trace events as JSON, with an arrow for each message.

use super::Exported;
use super::event_words;
use crate::record::EventKind;
use pessimist_node::{EventId, NodeId};
use serde_json::{Value, json};
use std::io::{self, Write};

/// The drawn duration of an event in nanoseconds, unless the next event of its node is earlier. Handlers themselves take no time.
const WIDTH: u64 = 1_000;

/// Writes the run as trace events: a row for each node, a slice for each event, an arrow from each send to its delivery, marks for
/// events of the network, and a separate row for the periods in which a node is down or paused.
pub fn perfetto(run: &Exported<'_>, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "{{\"displayTimeUnit\":\"ms\",\"traceEvents\":[")?;
    write!(out, "{}", json!({"ph": "M", "pid": 0, "name": "process_name", "args": {"name": run.name}}))?;
    for (index, name) in run.names().enumerate() {
        row(2 * index, name, out)?;
    }
    for trouble in run.troubles() {
        let name = if trouble.is_down { "down" } else { "paused" };
        let tid = 2 * trouble.node.index() + 1;
        let length = trouble.to.since(trouble.from).0;
        let slice = json!({"ph": "X", "pid": 0, "tid": tid, "name": name, "ts": micros(trouble.from.0), "dur": micros(length)});
        row(tid, &format!("{} down or paused", run.trace.cluster().name(trouble.node)), out)?;
        write!(out, ",\n{slice}")?;
    }
    for id in run.trace.ids() {
        match run.trace.node(id) {
            Some(node) => at_a_node(run, id, node, out)?,
            None => {
                let time = micros(run.trace.record(id).time().0);
                let mark = json!({"ph": "i", "s": "g", "pid": 0, "name": event_words(run.trace, id), "ts": time, "args": {"event": id.to_string()}});
                write!(out, ",\n{mark}")?;
            }
        }
    }
    writeln!(out, "\n]}}")?;
    out.flush()
}

fn row(tid: usize, name: &str, out: &mut dyn Write) -> io::Result<()> {
    let name = json!({"ph": "M", "pid": 0, "tid": tid, "name": "thread_name", "args": {"name": name}});
    let sort = json!({"ph": "M", "pid": 0, "tid": tid, "name": "thread_sort_index", "args": {"sort_index": tid}});
    write!(out, ",\n{name},\n{sort}")
}

fn at_a_node(run: &Exported<'_>, id: EventId, node: NodeId, out: &mut dyn Write) -> io::Result<()> {
    let record = run.trace.record(id);
    let (time, tid) = (micros(record.time().0), 2 * node.index());
    let stamp = format!("{:?}", run.trace.vector(id));
    let mut details =
        json!({"event": id.to_string(), "lamport": record.lamport(), "vector": stamp, "local_ns": record.local().0});
    details["cause"] = json!(record.cause().map(|cause| cause.to_string()));
    let mut slice = json!({
        "ph": "X", "pid": 0, "tid": tid, "cat": record.kind().name(), "name": event_words(run.trace, id),
        "ts": time, "dur": micros(width(run, id)), "args": details,
    });
    // An arrow connects slices, not times, because a node can have several events at one time.
    let arrow = match record.kind() {
        EventKind::Send => Some((id, "flow_out")),
        EventKind::Deliver => record.cause().map(|send| (send, "flow_in")),
        _ => None,
    };
    if let Some((send, direction)) = arrow {
        slice["bind_id"] = json!(send.0);
        slice[direction] = json!(true);
    }
    write!(out, ",\n{slice}")
}

/// Returns the drawn duration of an event. It ends before the next event of its node, so that slices never cross.
fn width(run: &Exported<'_>, id: EventId) -> u64 {
    let time = run.trace.record(id).time();
    let mut next = run.trace.next(id);
    while let Some(event) = next {
        let gap = run.trace.record(event).time().since(time).0;
        if gap > 0 {
            return gap.min(WIDTH);
        }
        next = run.trace.next(event);
    }
    WIDTH
}

/// Converts nanoseconds to microseconds, as exactly as a double can.
fn micros(nanos: u64) -> Value {
    json!(nanos as f64 / 1000.0)
}
