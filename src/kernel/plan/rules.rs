//! Rules: the faults, client operations and questions of a run, each with the condition that starts it.

use crate::random::law::Law;
use crate::rules::actions::{LinkAction, MessageAction, NodeAction};
use pessimist_node::{Datum, Fact, FactKind, LocalSpan, NodeId, Op, Retry, SimTime};

/// A planned action: a fault, a client's operation or a question.
#[derive(Clone, Debug)]
pub struct Rule {
    /// The rule's name. Other rules refer to it, and it is part of the key of the rule's random draws.
    pub label: Option<String>,
    pub trigger: Trigger,
    /// The delay between the trigger and the action.
    pub after: Option<Law>,
    /// The time after which the action is undone.
    pub lasting: Option<Law>,
    pub action: Action,
}

/// Placeholder for the key of an operation, if the key is drawn each time: see [`Plan::keys`](super::Plan::keys).
pub const DRAWN_KEY: &str = "~";

/// The placeholder for another random key than [`DRAWN_KEY`], for transactions.
pub const OTHER_KEY: &str = "~~";

/// The placeholder for a number that was not used before.
pub const FRESH: Datum = Datum::Absent;

/// The placeholder for a fresh number with a minus sign. No scenario can contain this text.
pub const MINUS_FRESH: &str = "\0minus";

/// The placeholder for a fresh number minus one, so that the first is 0. No scenario can contain this text.
pub const FRESH_FROM_ZERO: &str = "\0zero";

/// Returns whether an operation has a placeholder for a random key.
pub fn has_drawn_key(op: &Op) -> bool {
    op.keys().iter().any(|key| [DRAWN_KEY, OTHER_KEY].contains(&&**key))
}

/// First character of the labels that are generated for rules without a label. Generated labels are used for random draws, and are not
/// shown to people.
pub const UNNAMED: char = '~';

impl Rule {
    /// Returns the rule's label, if the scenario gives it one.
    pub fn name(&self) -> Option<&str> {
        self.label.as_deref().filter(|label| !label.starts_with(UNNAMED))
    }
}

/// The condition that starts a rule. Faults, client operations and questions use the same triggers.
#[derive(Clone, Debug)]
pub enum Trigger {
    At(SimTime),
    Every {
        /// The time between two occurrences. It is drawn each time.
        gap: Law,
        /// The start of the first gap.
        from: SimTime,
        /// The time after which the rule does not apply any more.
        until: SimTime,
        /// Maximum number of occurrences.
        times: u32,
    },
    /// A closed loop: a client starts an operation, waits until it ends in any way, pauses for a think time, and starts the next one. Only
    /// for operations of one client or of each client. A client that crashes starts with a think time when it is back.
    Loop {
        /// The think time. It is drawn each time, also before the first operation.
        think: Law,
        /// The start of the first think time.
        from: SimTime,
        /// The time after which no client starts another operation.
        until: SimTime,
        /// Maximum number of operations of each client.
        times: u32,
    },
    On {
        pattern: Pattern,
        /// The first occurrence that counts, from 1.
        nth: u32,
        /// The number of occurrences that count, starting with that one.
        times: u32,
    },
    /// After the event with this number. This is how a manual change of a run in the debugger is stored.
    Event {
        id: u32,
        /// The expected event, in the words of the log. The run stops if the event is a different one.
        expect: Option<String>,
    },
}

/// The position of a rule in [`Plan::rules`](super::Plan::rules).
pub type RuleId = usize;

/// An event that a trigger waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Pattern {
    /// The action of this rule happened.
    Fired(RuleId),
    /// The action of this rule was undone after its time.
    Ended(RuleId),
    /// A client received an operation of this rule.
    Invoked(RuleId),
    /// An operation of this rule returned to its client, whatever its outcome.
    Returned(RuleId),
    Succeeded(RuleId),
    /// An operation of this rule was refused: it returned, and took no effect.
    Failed(RuleId),
    /// An operation of this rule timed out at its client.
    TimedOut(RuleId),
    Fact(FactPattern),
    Message(MessagePattern),
}

/// A condition on facts. A field that is `None` matches everything.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FactPattern {
    pub kind: FactKind,
    pub node: Option<NodeId>,
    pub term: Option<u64>,
    pub index: Option<u64>,
}

impl FactPattern {
    pub fn matches(&self, node: NodeId, fact: &Fact) -> bool {
        self.kind == fact.kind()
            && self.node.is_none_or(|wanted| wanted == node)
            && self.term.is_none_or(|wanted| fact.term() == Some(wanted))
            && self.index.is_none_or(|wanted| fact.index() == Some(wanted))
    }
}

/// A condition on messages. A field that is `None` matches everything.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessagePattern {
    /// The message's kind: its innermost variant name.
    pub kind: Option<String>,
    pub from: Option<NodeId>,
    pub to: Option<NodeId>,
}

#[derive(Clone, Debug)]
pub enum Action {
    /// A fault or a repair of a node.
    Node(NodeAction, NodeSelector),
    /// A fault or a repair of links.
    Link(LinkAction, LinkSelector),
    /// A fault of the message that has just matched the rule's trigger.
    Message(MessageAction),
    /// One of several actions, drawn by weight: a nemesis.
    OneOf(Vec<(u32, Action)>),
    Operation {
        by: NodeSelector,
        op: Op,
        /// Whether to replace the value by a number that the key has not had yet: 1, 2, 3 and so on.
        fresh: bool,
        /// The time that the client waits for an answer.
        timeout: Option<LocalSpan>,
        /// Whether the client sends the operation again while it waits.
        retry: Retry,
    },
    /// People are asked a question. The sink receives the moment.
    Ask(usize),
    /// Nothing happens. The scenario gives this moment a name.
    Mark,
}

impl Action {
    /// Returns the client or clients, if this is an operation or a choice between operations.
    pub fn asker(&self) -> Option<&NodeSelector> {
        match self {
            Action::Operation { by, .. } => Some(by),
            Action::OneOf(menu) => menu.first()?.1.asker(),
            _ => None,
        }
    }
}

/// A choice of a node, which is made when the rule applies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeSelector {
    Node(NodeId),
    /// The running node that became leader last, in the highest term.
    Leader,
    /// The leader of this group, for clusters with several leaders.
    LeaderOf(String),
    /// A random running node of the leader's group, except the leader.
    AFollower,
    /// A random node to which the action can be applied, except clients.
    Random,
    /// A random node of this group to which the action can be applied.
    AnyOf(String),
    /// Every node of this group, independently. Only for clients that start operations.
    Each(String),
    /// The node that the last action of this rule affected.
    Same(RuleId),
    /// The node that has triggered this very action, because it declared the fact or sent the message.
    Itself,
}

/// A choice of directed links, which is made when the rule applies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkSelector {
    OneWay(NodeSelector, NodeSelector),
    /// The links between two nodes, in both directions.
    Between(NodeSelector, NodeSelector),
    Around(NodeSelector),
    Into(NodeSelector),
    OutOf(NodeSelector),
    /// All links between nodes of different sides. A node that is on no side keeps all its links.
    Sides(Vec<Vec<NodeId>>),
    /// The links between two parts of a group: the largest minority with this node, and the rest.
    MinorityWith(NodeSelector),
    /// The links between two parts of a group: the smallest majority with this node, and the rest.
    MajorityWith(NodeSelector),
    /// The links between two halves of a group. Only this node, which is in neither half, can reach both.
    Bridge(NodeSelector),
    /// The links between a random part of a random node's group and the rest of the group.
    RandomSides,
    All,
    /// All links whose route uses this cable, given by its position in the topology.
    Cable(usize),
    /// All links whose route starts at, ends at or passes this site, given by its position in the topology.
    Site(usize),
}

pub fn may_mean(selector: &NodeSelector, node: Option<NodeId>) -> bool {
    match selector {
        NodeSelector::Node(meant) => node == Some(*meant),
        _ => true,
    }
}
