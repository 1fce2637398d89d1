//! Counts the requests of clients that reach a server, including repeated ones.
//!
//! A client declares [`Fact::Asked`](pessimist_node::Fact::Asked) when it sends an operation to a server. So the next message from this client
//! to that server, by the same handler, is the request.

use crate::history::EventSet;
use pessimist_node::{EventId, NodeId};

#[derive(Clone, Debug, Default)]
pub struct Requests {
    /// The last request that a client declared and has not sent yet: the client, the server, and the handler's event.
    declared: Option<(NodeId, NodeId, Option<EventId>)>,
    sent: EventSet,
    arrived: u64,
}

impl Requests {
    pub fn declared(&mut self, client: NodeId, server: NodeId, cause: Option<EventId>) {
        self.declared = Some((client, server, cause));
    }

    /// Records a message. It is a request if its sender has just declared one to this receiver.
    #[inline]
    pub fn sent(&mut self, id: EventId, from: NodeId, to: NodeId, cause: Option<EventId>) {
        if self.declared == Some((from, to, cause)) {
            self.declared = None;
            self.sent.insert(id);
        }
    }

    /// Records that the message of a send event has arrived. A request that arrives twice is two requests for the server.
    #[inline]
    pub fn arrived(&mut self, send: Option<EventId>) {
        self.arrived += u64::from(send.is_some_and(|send| self.sent.contains(send)));
    }

    pub fn count(&self) -> u64 {
        self.arrived
    }
}
