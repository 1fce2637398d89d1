//! Version 1 of the format: an event is an object with `id`, `time`, `causes`, `event`, and the fields of its kind.

use super::entry::{Content, Entry};
use super::values::{Part, fact, fault, kind, lasting, operation};
use super::{EventKind, Footer};
use pessimist_node::{Cluster, EventId, LocalTime, NodeId, SimTime};
use serde_json::Value;

/// Maximum id of an operation, because the checks reserve memory for every id below it.
const MAX_OPERATION: u32 = 20_000_000;

/// Returns whether a line is an event, and not the header or the footer.
pub fn is_event(line: &Value) -> bool {
    line.get("event").is_some()
}

/// Returns the hash of a scenario's content, as the header has it: 16 hexadecimal digits.
pub fn scenario_hash(content: &str) -> String {
    blake3::hash(content.trim_start_matches("Scenario").as_bytes()).to_hex()[..16].to_owned()
}

/// Reads the footer; `None` if the line is not a footer.
pub fn footer(line: Value) -> Option<Footer> {
    serde_json::from_value(line).ok()
}

/// Returns the content of an event's message or timer.
pub fn message(line: &Value) -> Option<&Value> {
    line.get("message").or_else(|| line.get("timer"))
}

/// Returns the planned time of a message's delivery.
pub fn due(line: &Value) -> Option<SimTime> {
    line["due"].as_u64().map(SimTime)
}

/// The data of an earlier event that is needed to refuse impossible later events.
struct Earlier {
    kind: EventKind,
    node: Option<NodeId>,
    peer: Option<NodeId>,
}

pub struct Reader<'a> {
    cluster: &'a Cluster,
    events: Vec<Earlier>,
    now: SimTime,
}

impl<'a> Reader<'a> {
    pub fn new(cluster: &'a Cluster) -> Self {
        Reader { cluster, events: Vec::new(), now: SimTime::ZERO }
    }

    pub fn entry(&mut self, id: EventId, line: &str) -> Result<Entry, String> {
        let line: Value = serde_json::from_str(line).map_err(|error| format!("it is not JSON: {error}"))?;
        let event = Part::new(&line, self.cluster);
        let number: u32 = event.field("id")?.plain()?;
        if number != id.0 {
            return Err(format!("expected event {}, found event {number}", id.0));
        }
        let time: SimTime = event.field("time")?.plain()?;
        if time < self.now {
            return Err(format!("its time {} is before that of the previous event", time.0));
        }
        let kind = event.field("event")?.text()?;
        let kind = EventKind::ALL.into_iter().find(|known| known.name() == kind);
        let kind = kind.ok_or_else(|| format!("expected a kind of event, found {}", line["event"]))?;
        let node = event.field("node").ok().map(Part::node).transpose()?;
        let local = if node.is_some() { event.field("local")?.plain()? } else { LocalTime::default() };
        let (content, peer) = self.content(kind, event)?;
        let is_of_network = matches!(kind, EventKind::Lost | EventKind::Fault);
        if node.is_none() && !is_of_network {
            return Err("it names no node".to_owned());
        }
        let cause = self.cause(kind, node, peer, &event.field("causes")?.plain::<Vec<u32>>()?)?;
        self.events.push(Earlier { kind, node, peer });
        self.now = time;
        Ok(Entry { time, node, local, cause, content })
    }

    /// Reads the content of an event, and the other node of its message.
    fn content(&self, kind: EventKind, event: Part<'_>) -> Result<(Content, Option<NodeId>), String> {
        let named = || Ok::<_, String>(lasting(event.field("kind")?.text()?));
        let node = |field| event.field(field)?.node();
        Ok(match kind {
            EventKind::Boot => (Content::Boot { incarnation: event.field("incarnation")?.plain()? }, None),
            EventKind::Deliver => {
                let from = node("from")?;
                (Content::Deliver { from, kind: named()? }, Some(from))
            }
            EventKind::TimerFired => {
                let timer = event.field("timer")?.plain::<Value>()?;
                (Content::TimerFired { kind: self::kind(&timer, self.cluster) }, None)
            }
            EventKind::SyncDone => (Content::SyncDone, None),
            EventKind::Operation => {
                let operation = operation(event.field("operation")?)?;
                if operation.id.0 > MAX_OPERATION {
                    return Err(format!("expected an operation up to {MAX_OPERATION}, found {}", operation.id.0));
                }
                (Content::Operation(operation), None)
            }
            EventKind::Send => {
                let to = node("to")?;
                let due = event.field("due")?.plain::<Option<u64>>()?.map(SimTime);
                (Content::Send { to, kind: named()?, due }, Some(to))
            }
            EventKind::Lost => {
                let (from, to) = (node("from")?, node("to")?);
                (Content::Lost { from, to, kind: named()?, reason: event.field("reason")?.plain()? }, Some(from))
            }
            EventKind::Fact => (Content::Fact(fact(event.field("fact")?)?), None),
            EventKind::Fault => {
                let fault = fault(event.field("fault")?)?;
                (Content::Fault { fault, ends: event.field("ends")?.plain()? }, None)
            }
        })
    }

    /// Returns the event that caused this one. The line contains the previous event of the node and the cause, or only one number if
    /// they are the same. Operations and faults of nodes have no cause.
    fn cause(
        &self,
        kind: EventKind,
        node: Option<NodeId>,
        peer: Option<NodeId>,
        written: &[u32],
    ) -> Result<Option<EventId>, String> {
        if let Some(later) = written.iter().find(|cause| **cause as usize >= self.events.len()) {
            return Err(format!("its cause e{later} has not happened yet"));
        }
        let has_none = kind == EventKind::Operation || (kind == EventKind::Fault && node.is_some());
        let cause = written.last().filter(|_| !has_none);
        let Some(cause) = cause else {
            return match kind {
                EventKind::Boot | EventKind::Operation | EventKind::Fault => Ok(None),
                _ => Err("it has no cause".to_owned()),
            };
        };
        let earlier = &self.events[*cause as usize];
        let is_its_sending = earlier.kind == EventKind::Send && earlier.node == peer;
        let has_arrived = kind != EventKind::Deliver || earlier.peer == node;
        if matches!(kind, EventKind::Deliver | EventKind::Lost) && !(is_its_sending && has_arrived) {
            return Err(format!("its cause e{cause} is not the send of its message"));
        }
        Ok(Some(EventId(*cause)))
    }
}
