//! Keeps the order of a link at the moment at which a hold or a pause ends.
//!
//! Messages that have waited go to the end of the queue, behind later messages that are due at that same moment. On a link that keeps
//! order, they are marked as overdue, and a message must let all earlier overdue messages of its link pass.

use super::delivery::Envelope;
use pessimist_node::{EventId, NodeId, SortedMap};

/// The number of overdue copies of each message, by its sender, its receiver and the event that has sent it.
#[derive(Clone, Debug, Default)]
pub struct Overdue(SortedMap<(NodeId, NodeId, EventId), u32>);

impl Overdue {
    /// Marks a message. The caller must queue it for the present time.
    pub fn mark<M>(&mut self, envelope: &mut Envelope<M>) {
        envelope.is_overdue = true;
        *self.0.entry((envelope.from, envelope.to, envelope.send)).or_insert(0) += 1;
    }

    /// Removes the mark of a message that has left the queue, if it has one.
    pub fn unmark<M>(&mut self, envelope: &mut Envelope<M>) {
        if !std::mem::take(&mut envelope.is_overdue) {
            return;
        }

        let key = (envelope.from, envelope.to, envelope.send);
        let copies = self.0.get_mut(&key).expect("a marked message is counted");
        *copies -= 1;
        if *copies == 0 {
            self.0.remove(&key);
        }
    }

    /// Returns whether a message that has left the queue must let an earlier one pass. If so, the caller must queue it again.
    #[inline]
    pub fn must_wait<M>(&mut self, envelope: &mut Envelope<M>) -> bool {
        if self.0.is_empty() {
            return false;
        }

        self.unmark(envelope);
        let (from, to) = (envelope.from, envelope.to);
        let must_wait = self.0.range((from, to, EventId(0))..(from, to, envelope.send)).next().is_some();
        if must_wait {
            self.mark(envelope);
        }
        must_wait
    }
}
