//! Properties of timestamps, from logical and other clocks, compared with true causality.
//!
//! The judge tracks true causality: for each node a vector that counts the events of every node in its past. It stores the
//! vector with each sent message and merges it into the receiver's when the message arrives, which costs O(nodes) per
//! event. It starts with the first timestamp or the first recorded state, because a causal path between two of these
//! contains nothing earlier.

use crate::claim::Property;
use crate::violation::Context;
use crate::violation::Violation;
use pessimist_node::{Event, EventId, Node, NodeId, SortedMap, Stamp, What};

/// The true causal order of the events so far.
#[derive(Clone, Debug)]
pub struct Causality {
    has_begun: bool,
    /// For each node: the number of events of each node in its past, including its own.
    past: Vec<Vec<u32>>,
    /// For each node: `past` as it was before the node's current handler began.
    before_handler: Vec<Vec<u32>>,
    /// The sender's past at each send event.
    sent: SortedMap<EventId, Vec<u32>>,
    /// The timestamps of each node, in order.
    stamps: Vec<Vec<Stamped>>,
}

/// A timestamp that a node declared.
#[derive(Clone, Debug)]
struct Stamped {
    /// The number of its event among the events of its node.
    place: u32,
    event: EventId,
    node: NodeId,
    stamp: Stamp,
}

impl Causality {
    pub fn new(nodes: usize) -> Self {
        let none = vec![vec![0; nodes]; nodes];
        Causality {
            has_begun: false,
            past: none.clone(),
            before_handler: none,
            sent: SortedMap::new(),
            stamps: vec![vec![]; nodes],
        }
    }

    /// Starts tracking, if it has not started yet. The current fact of this node is the first that matters.
    fn begin(&mut self, node: NodeId) {
        if !std::mem::replace(&mut self.has_begun, true) {
            self.past[node.index()][node.index()] = 1;
        }
    }

    /// Updates causality with an event of any node.
    pub fn event<N: Node>(&mut self, event: &Event<'_, N>) {
        let Some(node) = event.node.map(NodeId::index).filter(|_| self.has_begun) else { return };
        let is_effect = matches!(event.what, What::Send { .. } | What::Fact(_) | What::Fault { .. });
        if !is_effect {
            self.before_handler[node] = self.past[node].clone();
        }
        if let (What::Deliver { .. }, Some(sent)) = (&event.what, event.cause.and_then(|cause| self.sent.get(&cause)))
        {
            for (mine, theirs) in self.past[node].iter_mut().zip(sent) {
                *mine = (*mine).max(*theirs);
            }
        }
        self.past[node][node] += 1;
        if matches!(event.what, What::Send { .. }) {
            self.sent.insert(event.id, self.past[node].clone());
        }
    }

    /// Returns the cut that belongs to a state which this node records now: everything that the node knew before its current
    /// handler, and all of its own events so far.
    pub fn cut(&mut self, node: NodeId) -> Vec<u32> {
        self.begin(node);
        let mut cut = self.before_handler[node.index()].clone();
        cut[node.index()] = self.past[node.index()][node.index()];
        cut
    }

    /// Checks the *clock condition* and the *strong clock condition* for a new timestamp and all earlier ones.
    ///
    /// The timestamps of one node grow, because each was checked against the one before. So it is enough to compare with
    /// three timestamps of each node: the last one in the past, the first concurrent one, and the last of all.
    pub fn stamped(&mut self, context: &mut Context, stamp: &Stamp) {
        let Context { at, node, cluster, .. } = *context;
        self.begin(node);
        let past = &self.past[node.index()];
        let new = Stamped { place: past[node.index()], event: at.event, node, stamp: stamp.clone() };
        let (mut broken, mut causes, mut others): (Vec<(Property, Stamped, &str)>, usize, usize) = Default::default();
        for (stamps, known) in self.stamps.iter().zip(past) {
            let known = stamps.partition_point(|stamped| stamped.place <= *known);
            (causes, others) = (causes + known, others + stamps.len());
            let cause = known.checked_sub(1).map(|last| &stamps[last]);
            if let Some(cause) = cause.filter(|cause| !cause.stamp.is_before(stamp)) {
                broken.push((
                    Property::ClockCondition,
                    cause.clone(),
                    "is a cause, but its timestamp is not smaller",
                ));
                broken.push((
                    Property::StrongClockCondition,
                    cause.clone(),
                    "is a cause, but its timestamp is not smaller",
                ));
            }
            let smaller = stamps.get(known).filter(|other| other.stamp.is_before(stamp));
            let larger = stamps[known..].last().filter(|other| stamp.is_before(&other.stamp));
            if let Some(other) = smaller.or(larger) {
                broken.push((
                    Property::StrongClockCondition,
                    other.clone(),
                    "is concurrent, but the timestamps are ordered",
                ));
            }
        }
        let judged = [(Property::ClockCondition, causes), (Property::StrongClockCondition, others)];
        judged.iter().filter(|(_, count)| *count > 0).for_each(|(promise, _)| context.evidence.judged(*promise));
        for (promise, other, how) in broken {
            context.violations.report(promise, || {
                let (me, them) = (cluster.name(node), cluster.name(other.node));
                let headline = if promise == Property::ClockCondition || how.starts_with("is a cause") {
                    format!("{me}'s timestamp {stamp} is not larger than its cause's, {}", other.stamp)
                } else {
                    format!("timestamps {} and {stamp} are ordered, their events are not", other.stamp)
                };
                Violation::new(promise, at, node, headline)
                    .saw(format!("{me} stamps {} with {stamp}", at.event))
                    .saw(format!("{} of {them}, stamped {}, {how}", other.event, other.stamp))
                    .blame([other.event])
            });
        }
        self.stamps[node.index()].push(new);
    }
}
