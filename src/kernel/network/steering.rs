//! The interface for a hunt, which decides about each message at the moment at which it would arrive. Each decision has the effect of a
//! fault that acts when the message is sent, so a scenario can repeat it.

use super::delivery::Envelope;
use crate::world::{Job, World};
use pessimist_node::{CopyOnWrite, EventId, Node, SimTime};
use std::collections::VecDeque;
use std::sync::Arc;

/// A decision about the message that arrives next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Lost,
    /// It stays in flight until it is [released](World::release).
    Held,
    /// It arrives twice, at once.
    Doubled,
    /// It arrives, and a copy can be [released](World::release) later.
    Copied,
}

impl<N: Node> World<N> {
    /// Returns the event that has sent a message, if its arrival over the network is the next step.
    pub fn next_arrival(&self) -> Option<EventId> {
        let (time, Job::Deliver(envelope)) = self.queue.peek()? else { return None };
        let is_next = self.environment.agenda.next().is_none_or(|planned| time < planned);
        (is_next && !envelope.lost && envelope.from != envelope.to).then_some(envelope.send)
    }

    /// Decides about the [next arrival](World::next_arrival), which must exist.
    pub fn decide(&mut self, fate: Fate) {
        let Some((due, Job::Deliver(mut envelope))) = self.queue.pop() else {
            unreachable!("a message arrives next")
        };
        let copy = |envelope: &Envelope<N::Msg>| Envelope { is_overdue: false, ..envelope.clone() };
        match fate {
            Fate::Held => {
                self.environment.now = due.time();
                self.overdue.unmark(&mut envelope);
                return self.aside.held.push_back(Arc::new(envelope));
            }
            Fate::Lost => envelope.lost = true,
            Fate::Doubled => self.queue.push(due, Job::Deliver(copy(&envelope))),
            Fate::Copied => self.aside.copies.push_back(Arc::new(copy(&envelope))),
        }
        self.queue.push(due, Job::Deliver(envelope));
    }

    /// Lets the held message or the copy that this event has sent arrive at a time.
    pub fn release(&mut self, send: EventId, time: SimTime) {
        for list in [&mut self.aside.held, &mut self.aside.copies] {
            let index = list.iter().position(|envelope| envelope.send == send);
            if let Some(envelope) = index.and_then(|index| list.remove(index)) {
                return self.queue.add(time, Job::Deliver(Arc::unwrap_or_clone(envelope)));
            }
        }
    }

    /// Returns whether a handler has read a clock so far.
    pub fn has_read_clock(&self) -> bool {
        self.clock_reads > 0
    }
}

/// The messages that a hunt has set aside, oldest first. There can be hundreds, so the copies of a world share them.
#[derive(Clone, Debug)]
pub struct Aside<M> {
    pub held: CopyOnWrite<VecDeque<Arc<Envelope<M>>>>,
    copies: CopyOnWrite<VecDeque<Arc<Envelope<M>>>>,
}

impl<M> Default for Aside<M> {
    fn default() -> Self {
        Aside { held: CopyOnWrite::default(), copies: CopyOnWrite::default() }
    }
}
