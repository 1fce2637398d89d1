//! Exports a run to the formats of other tools. Pictures are in `report/diagram`.
//!
//! | format | read by | lost information |
//! |---|---|---|
//! | [`shiviz`] | ShiViz, and our own `stats` and `view` | events of the network |
//! | [`perfetto`] | ui.perfetto.dev, chrome://tracing | nothing that a trace contains |

mod perfetto;
mod shiviz;

pub use perfetto::perfetto;
pub use shiviz::{DEFAULT_PATTERN, shiviz};

use crate::record::{EventKind, Trace};
use crate::sentences::event_sentence;
use crate::words::plain;
use pessimist_node::{EventId, Fault, NodeId, SimTime};

/// Maximum number of events in a picture. With more it is unreadable, and browsers stall.
pub const MOST_DRAWN: usize = 5_000;

/// The input of an export: a run. A picture shows the part of it after `from`.
pub struct Exported<'a> {
    pub trace: &'a Trace,
    /// The scenario's name and its variant, with the seed.
    pub name: String,
    pub title: String,
    /// The lines below a picture: the command that draws it again, the number of events, and the run's digest.
    pub caption: Vec<String>,
    pub from: SimTime,
    pub end: SimTime,
}

impl Exported<'_> {
    /// Returns the events that a picture shows.
    pub fn shown(&self) -> impl DoubleEndedIterator<Item = EventId> + '_ {
        self.trace.ids().filter(|id| self.time(*id) >= self.from)
    }

    /// Returns the time of an event. In the log of another system, which has no times, it is the length of the longest causal chain up
    /// to the event.
    fn time(&self, id: EventId) -> SimTime {
        let record = self.trace.record(id);
        if self.trace.is_timed() { record.time() } else { SimTime(u64::from(record.lamport())) }
    }

    fn names(&self) -> impl Iterator<Item = &str> {
        self.trace.cluster().names().iter().map(String::as_str)
    }

    /// Returns the periods in which nodes were down or paused.
    fn troubles(&self) -> Vec<Trouble> {
        let mut open: Vec<(NodeId, SimTime, bool)> = Vec::new();
        let mut troubles = Vec::new();
        for id in self.trace.ids() {
            let (time, node) = (self.trace.record(id).time(), self.trace.node(id));
            let record = self.trace.fault(id).filter(|_| crate::idle_fault(self.trace, id).is_none());
            let fault = record.map(|record| &record.fault);
            let mut close = |is_down: bool| {
                let index = open.iter().position(|(other, _, down)| Some(*other) == node && *down == is_down);
                let closed = index.map(|index| open.swap_remove(index));
                troubles.extend(closed.map(|(node, from, is_down)| Trouble { node, from, to: time, is_down }));
            };
            match fault {
                Some(Fault::Resume(_)) => close(false),
                Some(Fault::Crash(node)) => {
                    // A crash ends a pause.
                    close(false);
                    open.push((*node, time, true));
                }
                Some(Fault::Pause(node)) => open.push((*node, time, false)),
                _ if self.trace.record(id).kind() == EventKind::Boot => close(true),
                _ => {}
            }
        }
        let end = self.end;
        troubles.extend(open.into_iter().map(|(node, from, is_down)| Trouble { node, from, to: end, is_down }));
        troubles.retain(|trouble| trouble.to >= self.from);
        troubles
    }
}

/// A period in which a node was down or paused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Trouble {
    node: NodeId,
    from: SimTime,
    to: SimTime,
    is_down: bool,
}

/// Describes an event on one line, without the name of its node at the start.
pub fn event_words(trace: &Trace, id: EventId) -> String {
    plain(&event_sentence(trace, id).without_name())
}
