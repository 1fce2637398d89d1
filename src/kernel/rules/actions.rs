//! The actions by which rules plan faults and repairs.

use crate::plan::Action;
use crate::plan::rules::may_mean;
use pessimist_node::{ClockChange, DiskMode, Fault, Links, NodeId, SimSpan, fault_links, fault_message};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeAction {
    Crash,
    Restart,
    Pause,
    Resume,
    /// The node needs this time for each message.
    Slow(SimSpan),
    /// The node's timers of this kind fire now.
    Expire(String),
    /// The behaviour of the node's disk changes.
    Disk(DiskMode),
    Wipe,
    Clock(ClockChange),
}

impl NodeAction {
    pub(crate) fn fault(&self, node: NodeId) -> Fault {
        match self {
            NodeAction::Crash => Fault::Crash(node),
            NodeAction::Restart => Fault::Restart(node),
            NodeAction::Pause => Fault::Pause(node),
            NodeAction::Resume => Fault::Resume(node),
            NodeAction::Slow(span) => Fault::Slow(node, *span),
            NodeAction::Expire(kind) => Fault::Expire(node, kind.clone()),
            NodeAction::Disk(mode) => Fault::Disk(node, *mode),
            NodeAction::Wipe => Fault::Wipe(node),
            NodeAction::Clock(change) => Fault::Clock(node, *change),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkAction {
    /// The links carry no messages.
    Cut,
    /// The links work again, whichever faults have cut them.
    Heal,
    /// The links lose this number of messages per million.
    Loss(u32),
    /// The links delay each message by this additional time.
    Lag(SimSpan),
    Hold,
    /// The links deliver the messages that they hold.
    Release,
}

impl LinkAction {
    pub(crate) fn fault(&self, links: Links) -> Fault {
        match self {
            LinkAction::Cut => Fault::Cut(links),
            LinkAction::Heal => Fault::Heal(links),
            LinkAction::Loss(ppm) => Fault::Loss(links, Some(*ppm)),
            LinkAction::Lag(span) => Fault::Lag(links, *span),
            LinkAction::Hold => Fault::Hold(links),
            LinkAction::Release => Fault::Release(links),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MessageAction {
    Drop,
    /// The message is delayed by this additional time.
    Delay(SimSpan),
    /// The message arrives this long after it was sent, even if the link would have lost it.
    Arrive(SimSpan),
    Duplicate,
}

impl MessageAction {
    pub(crate) fn fault(&self, from: NodeId, to: NodeId) -> Fault {
        match self {
            MessageAction::Drop => Fault::Drop(from, to),
            MessageAction::Delay(span) => Fault::Delay(from, to, *span),
            MessageAction::Arrive(span) => Fault::Arrive(from, to, *span),
            MessageAction::Duplicate => Fault::Duplicate(from, to),
        }
    }
}

pub fn causes(action: &Action, fault: &Fault) -> bool {
    match action {
        Action::Node(action, selector) => {
            fault.node().is_some_and(|node| action.fault(node) == *fault) && may_mean(selector, fault.node())
        }
        Action::Link(action, _) => fault_links(fault).is_some_and(|links| action.fault(links.clone()) == *fault),
        Action::Message(action) => fault_message(fault).is_some_and(|(from, to)| action.fault(from, to) == *fault),
        Action::OneOf(menu) => menu.iter().any(|(_, action)| causes(action, fault)),
        Action::Mark => *fault == Fault::Mark,
        Action::Operation { .. } | Action::Ask(_) => false,
    }
}

/// Returns whether an action is a fault, and not a repair. `node` is any node: the answer is the same for all.
pub fn breaks(action: &Action, node: NodeId) -> bool {
    match action {
        // An author uses an expiring timer to steer a run. Nothing goes wrong by it.
        Action::Node(NodeAction::Expire(_), _) => false,
        Action::Node(action, _) => !action.fault(node).mends(),
        Action::Link(action, _) => !action.fault(Vec::new().into()).mends(),
        Action::Message(_) => true,
        Action::OneOf(menu) => menu.iter().any(|(_, action)| breaks(action, node)),
        Action::Operation { .. } | Action::Ask(_) | Action::Mark => false,
    }
}

/// Returns whether an action can be undone when its duration is over.
pub fn can_end(action: &Action) -> bool {
    match action {
        Action::Node(action, _) => match action {
            NodeAction::Crash | NodeAction::Pause | NodeAction::Slow(_) | NodeAction::Disk(_) => true,
            NodeAction::Clock(change) => *change != ClockChange::Thaw,
            NodeAction::Restart | NodeAction::Resume | NodeAction::Expire(_) | NodeAction::Wipe => false,
        },
        Action::Link(action, _) => match action {
            LinkAction::Cut | LinkAction::Loss(_) | LinkAction::Lag(_) | LinkAction::Hold => true,
            LinkAction::Heal | LinkAction::Release => false,
        },
        Action::OneOf(menu) => menu.iter().all(|(_, action)| can_end(action)),
        Action::Mark => true,
        Action::Message(_) | Action::Operation { .. } | Action::Ask(_) => false,
    }
}

/// Returns whether a fault can be the event in which an action ends after its duration.
pub fn undoes(action: &Action, fault: &Fault) -> bool {
    match action {
        Action::Node(action, selector) => {
            let is_end = matches!(
                (action, fault),
                (NodeAction::Crash, Fault::Restart(_) | Fault::Crash(_))
                    | (NodeAction::Pause, Fault::Resume(_) | Fault::Pause(_))
                    | (NodeAction::Slow(_), Fault::Slow(..))
                    | (NodeAction::Disk(_), Fault::Disk(..))
                    | (NodeAction::Clock(ClockChange::Rate(_)), Fault::Clock(_, ClockChange::Rate(_)))
                    | (
                        NodeAction::Clock(ClockChange::Freeze),
                        Fault::Clock(_, ClockChange::Thaw | ClockChange::Freeze)
                    )
                    | (NodeAction::Clock(ClockChange::Step(_)), Fault::Clock(_, ClockChange::Step(_)))
            );
            is_end && may_mean(selector, fault.node())
        }
        Action::Link(action, _) => matches!(
            (action, fault),
            (LinkAction::Cut, Fault::Heal(_))
                | (LinkAction::Hold, Fault::Release(_))
                | (LinkAction::Loss(_), Fault::Loss(..))
                | (LinkAction::Lag(_), Fault::Lag(..))
        ),
        Action::OneOf(menu) => menu.iter().any(|(_, action)| undoes(action, fault)),
        _ => false,
    }
}
