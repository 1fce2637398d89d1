//! Properties of broadcasts (Hadzilacos and Toueg, 1994; Cachin, Guerraoui and Rodrigues, 2011).
//!
//! Facts name a message only by its sender and its value, its *content*. Each broadcast is a message of its own, so a node's second delivery
//! of some content counts as the second broadcast of it. In a FIFO broadcast no other reading is possible.
//!
//! A node's deliveries survive its restart, unless its disk is wiped. The judge cannot see whether the node remembers them, so it may make
//! each of them once more, and its new broadcasts depend on nothing from before. A node that declares `Recovered` is judged exactly: it
//! keeps that many of its first deliveries, and forgets the others.
//!
//! Properties of *correct* nodes are judged at the end of a run, for the nodes that never crashed.

mod reliability;
mod spread;
mod total_order;

use crate::history::Moment;
use crate::property::Property;
use crate::violation::{Context, Violation};
use pessimist_node::{Cluster, Datum, EventId, NodeId, SortedMap, SortedSet};
use pessimist_trace::called;
use std::collections::BTreeMap;
use total_order::Orders;

/// The sender and the value of a message.
type Content = (NodeId, Datum);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Message {
    content: Content,
    /// The number of earlier broadcasts with the same content.
    occurrence: usize,
}

#[derive(Clone, Debug, Default)]
pub struct Broadcasts {
    /// The broadcasts of each content, in order.
    sent: BTreeMap<Content, Vec<Sent>>,
    members: Vec<Member>,
    first_deliveries: BTreeMap<Message, (NodeId, EventId)>,
    orders: Orders,
    /// The number of deliveries that may be of either of two equal messages, so that their order is not compared.
    ambiguous: u64,
}

#[derive(Clone, Debug)]
struct Sent {
    at: Moment,
    /// Whether the sender may have forgotten its previous broadcast of the same content. Then either may be delivered first.
    is_unordered: bool,
    /// The previous broadcast of the same sender, or those that it remembers after a restart.
    predecessors: Vec<Message>,
    /// The messages that the sender had delivered since then. Together with the predecessors, these are all messages that
    /// this one may depend on directly.
    delivered: Vec<Message>,
}

#[derive(Clone, Debug, Default)]
struct Member {
    /// The deliveries that it has not forgotten.
    delivered: BTreeMap<Message, Moment>,
    /// For each content, the number of deliveries before its restart that it may still make again.
    repeatable: SortedMap<Content, usize>,
    /// The predecessors of its next broadcast; `since` has the messages delivered after them.
    last_sent: Vec<Message>,
    since: Vec<Message>,
    /// The broadcasts that it certainly remembers.
    own: SortedSet<Message>,
    has_crashed: bool,
    is_wiped: bool,
}

impl Member {
    /// Returns the message that its next delivery of some content counts as.
    fn next(&self, content: &Content) -> Message {
        let all = Message::new(content, 0)..Message::new(content, usize::MAX);
        let last = self.delivered.range(all).next_back();

        Message::new(content, last.map_or(0, |(message, _)| message.occurrence + 1))
    }

    /// Uses up the right to make a delivery again after a restart. Returns false if it has none.
    fn repeat(&mut self, content: &Content) -> bool {
        let left = self.repeatable.get_mut(content).filter(|left| **left > 0);
        left.map(|left| *left -= 1).is_some()
    }
}

impl Message {
    fn new(content: &Content, occurrence: usize) -> Self {
        Message { content: content.clone(), occurrence }
    }

    fn sender(&self) -> NodeId {
        self.content.0
    }

    /// Returns `7 from n1`, or `7 (broadcast 2) from n1`.
    fn describe(&self, cluster: &Cluster) -> String {
        format!("{} from {}", self.describe_value(), called(cluster, self.sender()))
    }

    fn describe_sent(&self, cluster: &Cluster) -> String {
        let again = if self.occurrence > 0 { " again" } else { "" };
        format!("{} broadcast {}{again}", called(cluster, self.sender()), self.content.1)
    }

    fn describe_value(&self) -> String {
        match self.occurrence {
            0 => self.content.1.to_string(),
            earlier => format!("{} (broadcast {})", self.content.1, earlier + 1),
        }
    }
}

impl Broadcasts {
    pub fn new(nodes: usize) -> Self {
        Broadcasts { members: vec![Member::default(); nodes], ..Broadcasts::default() }
    }

    pub fn boot(&mut self, node: NodeId) {
        let member = &mut self.members[node.index()];
        member.own.clear();
        member.last_sent.clear();
        member.since.clear();

        if std::mem::take(&mut member.is_wiped) {
            return self.recovered(node, 0);
        }

        let counts = member.delivered.keys().map(|message| (message.content.clone(), message.occurrence + 1));
        member.repeatable = counts.collect();
        self.orders.restart(node);
    }

    /// Notes that a node remembers only this number of its first deliveries.
    pub fn recovered(&mut self, node: NodeId, count: u64) {
        let member = &mut self.members[node.index()];

        let by_event: SortedMap<Moment, Message> =
            member.delivered.iter().map(|(message, at)| (*at, message.clone())).collect();
        let kept: Vec<(Moment, Message)> = by_event.into_iter().take(count as usize).collect();

        member.delivered = kept.iter().map(|(at, message)| (message.clone(), *at)).collect();
        member.repeatable.clear();

        // Its next broadcast cannot depend on a message that nobody has broadcast.
        let remembered = kept.iter().map(|(_, message)| message.clone());
        member.since = remembered.filter(|message| self.sent.contains_key(&message.content)).collect();
        member.last_sent = member.since.iter().filter(|message| message.sender() == node).cloned().collect();
        member.own = member.last_sent.iter().cloned().collect();

        self.orders.forget_after(node, kept.last().map(|(at, _)| at.event));
    }

    pub fn wipe(&mut self, node: NodeId) {
        self.members[node.index()].is_wiped = true;
    }

    pub fn crash(&mut self, node: NodeId) {
        self.members[node.index()].has_crashed = true;
    }

    pub fn broadcast(&mut self, at: Moment, node: NodeId, value: &Datum) {
        let content = (node, value.clone());
        let equal = self.sent.entry(content.clone()).or_default();

        let message = Message::new(&content, equal.len());
        let previous = equal.len().checked_sub(1).map(|occurrence| Message { content, occurrence });

        let sender = &mut self.members[node.index()];
        let is_unordered = previous.is_some_and(|previous| !sender.own.contains(&previous));
        sender.own.insert(message.clone());

        let delivered = std::mem::take(&mut sender.since);
        let predecessors = std::mem::replace(&mut sender.last_sent, vec![message]);
        equal.push(Sent { at, is_unordered, predecessors, delivered });
    }

    pub fn delivered(&mut self, context: &mut Context, from: NodeId, value: &Datum) {
        let Context { at, node, .. } = *context;
        let content = (from, value.clone());
        let broadcasts = self.broadcasts_of(&content).len();
        let message = self.members[node.index()].next(&content);

        if message.occurrence < broadcasts {
            self.judge_predecessors(context, &message);
            self.members[node.index()].since.push(message.clone());
        } else if !self.members[node.index()].repeat(&content) {
            self.report_integrity(context, &message);
        } else if broadcasts > 0 {
            self.members[node.index()].since.push(Message::new(&content, 0));
        }

        // A protocol that is judged only by its order need not declare its broadcasts.
        if message.occurrence < broadcasts.max(1) {
            self.members[node.index()].delivered.insert(message.clone(), at);
            self.first_deliveries.entry(message).or_insert((node, at.event));
        }

        if broadcasts > 1 {
            self.ambiguous += 1;
        } else {
            self.orders.delivered(context, &Message { content, occurrence: 0 });
        }
    }

    /// Describes a run that keeps *Total order*.
    pub fn describe_order(&self) -> String {
        match self.ambiguous {
            0 => "all delivered in one order".into(),
            count => format!(
                "all delivered in one order; not compared: {count} deliveries of values that a sender repeated"
            ),
        }
    }

    /// Reports a violation of *Integrity*: a node delivers some content more often than it was broadcast.
    fn report_integrity(&self, context: &mut Context, extra: &Message) {
        let Context { at, node, cluster, .. } = *context;
        let previous = extra.occurrence.checked_sub(1).map(|occurrence| Message::new(&extra.content, occurrence));
        let earlier = previous.and_then(|message| self.delivery(node, &message)).map(|at| at.event);

        context.violations.report(Property::Integrity, || {
            let (me, description) = (called(cluster, node), Message::new(&extra.content, 0).describe(cluster));
            let what = match extra.occurrence {
                0 => "which nobody broadcast".to_owned(),
                1 => "twice".to_owned(),
                broadcasts => format!("{} times, after {broadcasts} broadcasts", broadcasts + 1),
            };
            let seen = match earlier {
                Some(event) => format!("{me} delivered it in {event} and again in {}", at.event),
                None => format!("{me} delivers it in {}", at.event),
            };

            let headline = format!("{me} delivers {description} {what}");
            Violation::new(Property::Integrity, at, node, headline).saw(seen).blame(earlier)
        });
    }

    /// Checks *FIFO* and *causal delivery*: before a node delivers a message, it has delivered the ones that precede it.
    fn judge_predecessors(&self, context: &mut Context, message: &Message) {
        let Context { at, node, cluster, .. } = *context;
        let Some(sent) = self.sent(message).filter(|_| !self.is_unordered(&message.content)) else { return };

        let is_missing = |other: &&Message| {
            let occurrence = if self.is_unordered(&other.content) { 0 } else { other.occurrence };
            self.delivery(node, &Message::new(&other.content, occurrence)).is_none()
        };
        let skipped = sent.predecessors.iter().find(is_missing);
        let missing = sent.predecessors.iter().chain(&sent.delivered).find(is_missing);

        for (property, earlier) in [(Property::FifoDelivery, skipped), (Property::CausalDelivery, missing)] {
            context.evidence.judged(property);
            let Some(earlier) = earlier else { continue };

            context.violations.report(property, || {
                let first_sent = self.sent(earlier).map_or(EventId(0), |sent| sent.at.event);
                let (me, early, late) = (called(cluster, node), message.describe(cluster), earlier.describe(cluster));

                Violation::new(property, at, node, format!("{me} delivers {early} before {late}"))
                    .saw(format!("{} in {first_sent}", earlier.describe_sent(cluster)))
                    .saw(format!("{} later, in {}", message.describe_sent(cluster), sent.at.event))
                    .blame([first_sent, sent.at.event])
            });
        }
    }

    /// Returns whether a node's deliveries of some content can be of its broadcasts in another order.
    fn is_unordered(&self, content: &Content) -> bool {
        self.broadcasts_of(content).iter().any(|sent| sent.is_unordered)
    }

    /// Completes the verdict on FIFO or causal delivery with the messages whose order is unknown.
    pub fn with_unordered(&self, kept: &str) -> String {
        match self.sent.keys().find(|content| self.is_unordered(content)) {
            Some((_, value)) => {
                format!("{kept}; not judged: values such as {value} that a sender repeated after its restart")
            }
            None => kept.to_owned(),
        }
    }

    fn broadcasts_of(&self, content: &Content) -> &[Sent] {
        self.sent.get(content).map_or(&[], Vec::as_slice)
    }

    fn sent(&self, message: &Message) -> Option<&Sent> {
        self.broadcasts_of(&message.content).get(message.occurrence)
    }

    /// Iterates over all broadcasts, each with its moment.
    fn messages(&self) -> impl Iterator<Item = (Message, Moment)> {
        self.sent.iter().flat_map(|(content, all)| {
            all.iter().enumerate().map(|(occurrence, sent)| (Message::new(content, occurrence), sent.at))
        })
    }

    /// Returns the groups in which some node has delivered a message, each by its first member.
    fn audiences(&self, cluster: &Cluster) -> SortedSet<NodeId> {
        let listeners = cluster.ids().filter(|id| !self.members[id.index()].delivered.is_empty());
        listeners.map(|id| cluster.group_of(id).members[0]).collect()
    }

    /// Returns the nodes that should deliver a message, and have never crashed. If nobody has delivered any, these are the sender's peers.
    fn correct_audience(&self, cluster: &Cluster, audiences: &SortedSet<NodeId>, message: &Message) -> Vec<NodeId> {
        let group = |id: NodeId| cluster.group_of(id).members[0];
        let is_audience = |id: &NodeId| match audiences.is_empty() {
            true => group(*id) == group(message.sender()),
            false => audiences.contains(&group(*id)),
        };
        cluster.ids().filter(is_audience).filter(|id| !self.members[id.index()].has_crashed).collect()
    }

    /// Returns the moment at which a node delivered a message, unless it has forgotten that.
    fn delivery(&self, node: NodeId, message: &Message) -> Option<Moment> {
        self.members[node.index()].delivered.get(message).copied()
    }
}
