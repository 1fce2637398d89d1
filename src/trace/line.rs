//! One event on one line: readable, or as JSON.

use super::record::{EventKind, Trace};
use super::tree::{Tree, tree_of};
use pessimist_node::{Event, EventId, LocalTime, Node, NodeId, SimTime, What};
use serde_json::{Map, Value, json};
use std::fmt::Write;

/// Describes an event in very few words: `n3 deliver Vote from n2`. Saved branches store this text and compare it when they are
/// loaded.
pub fn describe(trace: &Trace, id: EventId) -> String {
    let cluster = trace.cluster();
    let node = trace.node(id).map_or("network", |node| cluster.name(node));
    let peer = trace.peer(id).map_or("", |peer| cluster.name(peer));
    let name = trace.name(id);
    match trace.record(id).kind() {
        EventKind::Boot => match trace.incarnation(id) {
            Some(0) | None => format!("{node} boot"),
            Some(times) => format!("{node} boot again ({times})"),
        },
        EventKind::Deliver => format!("{node} deliver {name} from {peer}"),
        EventKind::TimerFired => format!("{node} timer {name}"),
        EventKind::SyncDone => format!("{node} synced"),
        EventKind::Operation => {
            let asked = trace.operation(id).map(|record| record.operation.op.to_string()).unwrap_or_default();
            format!("{node} asked {asked}")
        }
        EventKind::Send => format!("{node} send {name} to {peer}"),
        EventKind::Lost => {
            let to = trace.record(id).cause().and_then(|send| trace.peer(send));
            let to = to.map_or("?", |to| cluster.name(to));
            let reason = trace.loss(id).map_or("", |reason| reason.describe());
            format!("network lost {name} {peer}>{to}: {reason}")
        }
        EventKind::Fact => {
            let fact = trace.fact(id).expect("a fact's event has a fact");
            format!("{node} fact {}", tree_of(fact, cluster))
        }
        EventKind::Fault => {
            let record = trace.fault(id).expect("a fault's event has a fault");
            format!("fault {}", record.fault.describe(cluster))
        }
    }
}

/// Writes a readable line for an event: number, true time, description, and the content of its message. The event must be the last
/// of the trace.
pub fn log_line<N: Node>(trace: &Trace, event: &Event<'_, N>, line: &mut String) {
    line.push_str(&recorded_log_line(trace, event.id, content(event, trace)));
}

/// Returns the same line for any event of a trace, with the given content of its message or timer.
pub fn recorded_log_line(trace: &Trace, id: EventId, content: Option<Tree>) -> String {
    let record = trace.record(id);
    let time = record.time().0;
    let mut line = format!("{:<7} {:>3}.{:09}  ", id.to_string(), time / 1_000_000_000, time % 1_000_000_000);
    line.push_str(&describe(trace, id));
    let is_said = record.kind() == EventKind::TimerFired;
    if let Some(content) = content.filter(|content| !is_said || content.to_string() != trace.name(id)) {
        let _ = write!(line, "  {content}");
    }
    if let Some(cause) = record.cause() {
        let _ = write!(line, "  <{cause}");
    }
    line
}

fn content<N: Node>(event: &Event<'_, N>, trace: &Trace) -> Option<Tree> {
    match &event.what {
        What::Deliver { msg, .. } | What::Send { msg, .. } => Some(tree_of(*msg, trace.cluster())),
        What::TimerFired { timer } => Some(tree_of(*timer, trace.cluster())),
        _ => None,
    }
}

/// Writes an event as one line of JSON, without a line feed. The documentation of the format describes the fields. The event must be
/// the last of the trace. The label of a fault is not part of the line, because it does not affect the run.
pub fn json_line<N: Node>(trace: &Trace, event: &Event<'_, N>, line: &mut String) {
    let (cluster, id) = (trace.cluster(), event.id);
    let mut fields = Fields::new(trace, id, event.time, event.node.map(|node| (node, event.local)));
    match &event.what {
        What::Boot { incarnation, disk } => {
            fields.put("incarnation", json!(incarnation));
            fields.put("disk", tree_of(*disk, cluster).to_json());
        }
        What::Deliver { from, msg } => {
            fields.put("from", json!(cluster.name(*from)));
            fields.put("kind", json!(trace.name(id)));
            fields.put("message", tree_of(*msg, cluster).to_json());
        }
        What::TimerFired { timer } => fields.put("timer", tree_of(*timer, cluster).to_json()),
        What::SyncDone => {}
        What::Operation { operation, .. } => fields.put("operation", tree_of(*operation, cluster).to_json()),
        What::Send { to, msg, due } => {
            fields.put("to", json!(cluster.name(*to)));
            fields.put("kind", json!(trace.name(id)));
            fields.put("message", tree_of(*msg, cluster).to_json());
            fields.put("due", json!(due.map(|due| due.0)));
        }
        What::Lost { from, to, reason, .. } => {
            fields.put("from", json!(cluster.name(*from)));
            fields.put("to", json!(cluster.name(*to)));
            fields.put("kind", json!(trace.name(id)));
            fields.put("reason", json!(reason));
        }
        What::Fact(fact) => fields.put("fact", tree_of(*fact, cluster).to_json()),
        What::Fault { fault, ends, .. } => {
            fields.put("fault", tree_of(*fault, cluster).to_json());
            fields.put("ends", json!(ends));
        }
    }
    line.push_str(&Value::Object(fields.0).to_string());
}

struct Fields(Map<String, Value>);

impl Fields {
    /// Creates the fields that every event has. `at` is the node with the time on its clock.
    fn new(trace: &Trace, id: EventId, time: SimTime, at: Option<(NodeId, LocalTime)>) -> Self {
        let record = trace.record(id);
        let mut fields = Fields(Map::new());
        fields.put("id", json!(id.0));
        fields.put("time", json!(time.0));
        if let Some((node, local)) = at {
            fields.put("node", json!(trace.cluster().name(node)));
            fields.put("local", json!(local.0));
            fields.put("vector", json!(trace.vector(id)));
        }
        fields.put("lamport", json!(record.lamport()));
        fields.put("causes", json!(trace.causes(id).map(|cause| cause.0).collect::<Vec<_>>()));
        fields.put("event", json!(record.kind().name()));
        fields
    }

    fn put(&mut self, name: &str, value: Value) {
        self.0.insert(name.to_owned(), value);
    }
}
