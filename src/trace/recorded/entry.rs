//! Recorded events, independent of the version of their file.

use pessimist_node::{
    Ctx, Event, EventId, Fact, Fault, Kinds, LocalTime, LossReason, Node, NodeId, Operation, SimTime, Sink, What,
    node_value,
};
use serde::{Serialize, Serializer};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The true time at which it happened.
    pub time: SimTime,
    /// The node at which it happened; `None` for events of the network.
    pub node: Option<NodeId>,
    /// The time on that node's clock.
    pub local: LocalTime,
    /// The event that caused it, in addition to the previous event of the same node.
    pub cause: Option<EventId>,
    pub content: Content,
}

/// The content of a recorded event. Only the kinds of messages and timers are known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    Boot { incarnation: u32 },
    Deliver { from: NodeId, kind: &'static str },
    TimerFired { kind: &'static str },
    SyncDone,
    Operation(Operation),
    Send { to: NodeId, kind: &'static str, due: Option<SimTime> },
    Lost { from: NodeId, to: NodeId, kind: &'static str, reason: LossReason },
    Fact(Fact),
    Fault { fault: Fault, ends: bool },
}

node_value! {
    /// Replaces the protocol of a recorded run, which need not be known. It does nothing.
    pub struct Written;
}

/// Replaces a recorded message or timer. Only its kind is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Kind(&'static str);

impl Serialize for Kind {
    /// Serializes a variant with this name, which [`kind_of`](pessimist_node::kind_of) finds.
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_unit_variant("Kind", 0, self.0)
    }
}

impl Kinds for Kind {
    const NAME: &'static str = "Kind";

    fn variants() -> Vec<&'static str> {
        Vec::new()
    }
}

impl Node for Written {
    type Config = ();
    type Msg = Kind;
    type Timer = Kind;
    type Disk = ();

    fn boot(_: &mut Ctx<Self>, _: &(), _: &()) -> Self {
        Written
    }

    fn on_message(&mut self, _: &mut Ctx<Self>, _: NodeId, _: Kind) {}
}

impl Entry {
    /// Reports the event to a sink, with its label in the scenario if it has one.
    pub fn report(&self, id: EventId, label: Option<&str>, sink: &mut dyn Sink<Written>) {
        let what = match &self.content {
            Content::Boot { incarnation } => What::Boot { incarnation: *incarnation, disk: &() },
            Content::Deliver { from, kind } => What::Deliver { from: *from, msg: &Kind(kind) },
            Content::TimerFired { kind } => What::TimerFired { timer: &Kind(kind) },
            Content::SyncDone => What::SyncDone,
            Content::Operation(operation) => What::Operation { operation, label },
            Content::Send { to, kind, due } => What::Send { to: *to, msg: &Kind(kind), due: *due },
            Content::Lost { from, to, kind, reason } => {
                What::Lost { from: *from, to: *to, reason: *reason, msg: &Kind(kind) }
            }
            Content::Fact(fact) => What::Fact(fact),
            Content::Fault { fault, ends } => What::Fault { fault, label, ends: *ends },
        };
        let Entry { time, node, local, cause, .. } = *self;
        sink.event(&Event { id, time, node, local, cause, what });
    }
}
