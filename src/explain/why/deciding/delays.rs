//! The delays of goroutines on the way to a violation. A chain shows only the timer or the message in whose step such a delay ends.

use super::Blame;
use crate::why::attempts::origin;
use crate::why::{CausalStep, Explainer};
use pessimist_node::EventId;
use pessimist_trace::{EventKind, delay_notes};

impl Explainer<'_> {
    /// Returns the delays that have held back the replies behind the blamed events, and those that the violation has overtaken.
    pub(super) fn delays(&self, blame: &Blame) -> Vec<CausalStep> {
        let last_send = |event: &EventId| self.ancestors(*event).find(|id| self.kind(*id) == EventKind::Send);
        let sends = blame.culprits.iter().filter_map(last_send);
        let held = sends.filter_map(|send| self.delay_before(send)).flatten();
        let overtaken = delay_notes::overtaken(self.trace, blame.at).into_iter();
        let overtaken = overtaken.flat_map(|(beginning, end)| [beginning].into_iter().chain(end));
        held.chain(overtaken).map(|id| self.step(id)).collect()
    }

    /// Returns the beginning and the end of the delay that has ended just before a message was sent, unless nothing has passed it.
    fn delay_before(&self, send: EventId) -> Option<[EventId; 2]> {
        let trace = self.trace;
        let end = trace.previous(send).filter(|id| *id > origin(trace, send))?;
        let line = delay_notes::ends_at(trace.fact(end)?)?;
        let beginning =
            self.earlier(end).find(|id| trace.fact(*id).and_then(delay_notes::begins_at) == Some(line))?;
        // One event between the two is the timer that ends the delay.
        (self.earlier(end).nth(1)? > beginning).then_some([beginning, end])
    }
}
