//! Properties of clocks: timestamps compared with true causality, bounds on timestamps and clock errors, and external consistency.
//!
//! The judge tracks true causality: for each node a vector that counts the events of every node in its past. It stores the
//! vector with each sent message and merges it into the receiver's when the message arrives, which costs O(nodes) per
//! event. It starts with the first timestamp or the first recorded state, because a causal path between two of these
//! contains nothing earlier.
//!
//! The judge also knows the true time and each node's clock reading. Nodes do not know how far the two are apart.

use crate::property::Property;
use crate::violation::{Context, Violation};
use pessimist_node::{
    CopyOnWrite, Datum, Event, EventId, LocalSpan, LocalTime, Node, NodeId, Op, OperationId, Outcome, SimTime,
    SortedMap, Stamp, What, fine_millis, rounded_bound,
};
use pessimist_trace::called;

#[derive(Clone, Debug, Default)]
pub struct Causality {
    has_begun: bool,
    /// For each node: the number of events of each node in its past, including its own.
    past: CopyOnWrite<Vec<Vec<u32>>>,
    /// For each node: `past` as it was before the node's current handler began.
    before_handler: CopyOnWrite<Vec<Vec<u32>>>,
    /// The sender's past at each send event.
    sent: SortedMap<EventId, Vec<u32>>,
    /// The timestamps of each node, in order.
    stamps: CopyOnWrite<Vec<Vec<Stamped>>>,
}

#[derive(Clone, Debug)]
struct Stamped {
    /// The number of its event among the events of its node.
    position: u32,
    event: EventId,
    node: NodeId,
    stamp: Stamp,
}

impl Causality {
    pub fn new(nodes: usize) -> Self {
        Causality { stamps: vec![vec![]; nodes].into(), ..Causality::default() }
    }

    /// Returns whether some node stamps its events with vectors.
    pub fn has_vectors(&self) -> bool {
        self.stamps.iter().filter_map(|stamps| stamps.first()).any(|first| matches!(first.stamp, Stamp::Vector(_)))
    }

    /// Starts tracking, if it has not started yet. The current fact of this node is the first that matters.
    fn begin(&mut self, node: NodeId) {
        if !std::mem::replace(&mut self.has_begun, true) {
            let nodes = self.stamps.len();
            self.past = vec![vec![0; nodes]; nodes].into();
            self.before_handler = self.past.clone();
            self.past[node.index()][node.index()] = 1;
        }
    }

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
        let new = Stamped { position: past[node.index()], event: at.event, node, stamp: stamp.clone() };
        let (mut broken, mut causes, mut others): (Vec<(Property, Stamped, bool)>, usize, usize) = Default::default();
        for (stamps, known) in self.stamps.iter().zip(past) {
            let known = stamps.partition_point(|stamped| stamped.position <= *known);
            (causes, others) = (causes + known, others + stamps.len());
            let cause = known.checked_sub(1).map(|last| &stamps[last]);
            if let Some(cause) = cause.filter(|cause| !cause.stamp.is_before(stamp)) {
                broken.push((Property::ClockCondition, cause.clone(), true));
                broken.push((Property::StrongClockCondition, cause.clone(), true));
            }
            let smaller = stamps.get(known).filter(|other| other.stamp.is_before(stamp));
            let larger = stamps[known..].last().filter(|other| stamp.is_before(&other.stamp));
            if let Some(other) = smaller.or(larger) {
                broken.push((Property::StrongClockCondition, other.clone(), false));
            }
        }
        let judged = [(Property::ClockCondition, causes), (Property::StrongClockCondition, others)];
        judged.iter().filter(|(_, count)| *count > 0).for_each(|(property, _)| context.evidence.judged(*property));
        for (property, other, is_cause) in broken {
            context.violations.report(property, || {
                let (me, them) = (called(cluster, node), called(cluster, other.node));
                let how = if is_cause {
                    "is a cause, but its timestamp is not smaller"
                } else {
                    "is concurrent, but the timestamps are ordered"
                };
                let headline = if is_cause {
                    format!("{me}'s timestamp {stamp} is not larger than its cause's, {}", other.stamp)
                } else {
                    format!("timestamps {} and {stamp} are ordered, their events are not", other.stamp)
                };
                Violation::new(property, at, node, headline)
                    .saw(format!("{me} stamps {} with {stamp}", at.event))
                    .saw(format!("{} of {them}, stamped {}, {how}", other.event, other.stamp))
                    .blame([other.event])
            });
        }
        self.stamps[node.index()].push(new);
    }
}

type Given = (Stamp, EventId);

#[derive(Clone, Debug, Default)]
pub struct Stamps {
    operations: SortedMap<OperationId, Given>,
    /// The largest timestamp of an operation that has returned.
    returned: Option<Given>,
    /// For each operation, the value of `returned` when it began.
    floors: SortedMap<OperationId, Given>,
}

impl Stamps {
    pub fn invoked(&mut self, operation: OperationId) {
        self.floors.extend(self.returned.clone().map(|given| (operation, given)));
    }

    pub fn returned(&mut self, operation: OperationId) {
        let Some(given) = self.operations.get(&operation) else { return };
        if self.returned.as_ref().is_none_or(|largest| largest.0.is_before(&given.0)) {
            self.returned = Some(given.clone());
        }
    }

    /// Checks a timestamp that contains a time or belongs to an operation.
    pub fn stamped(
        &mut self,
        context: &mut Context,
        local: LocalTime,
        stamp: &Stamp,
        bound: Option<LocalSpan>,
        operation: Option<OperationId>,
    ) {
        if let (Stamp::Time { time, .. }, Some(bound)) = (stamp, bound) {
            judge_bound(context, local, LocalTime(*time), bound);
        }
        if let Some(operation) = operation {
            self.judge_external_consistency(context, stamp, operation);
            self.operations.insert(operation, (stamp.clone(), context.at.event));
        }
    }

    /// Checks *ExternalConsistency*: an operation that begins after another has returned has a larger timestamp.
    fn judge_external_consistency(&self, context: &mut Context, stamp: &Stamp, operation: OperationId) {
        let Context { at, node, .. } = *context;
        if !self.operations.is_empty() {
            context.evidence.judged(Property::ExternalConsistency);
        }
        let floor = self.floors.get(&operation);
        if let Some((before, event)) = floor.filter(|(before, _)| !before.is_before(stamp)) {
            context.violations.report(Property::ExternalConsistency, || {
                let headline = "the later of two operations has the smaller timestamp".to_owned();
                Violation::new(Property::ExternalConsistency, at, node, headline)
                    .saw(format!("{event} has the timestamp {before}"))
                    .saw(format!("{} has the timestamp {stamp}", at.event))
                    .blame([*event])
            });
        }
    }
}

/// Checks *TimestampBound*: the time in a timestamp is near the node's own clock.
fn judge_bound(context: &mut Context, local: LocalTime, time: LocalTime, bound: LocalSpan) {
    let Context { at, node, cluster, .. } = *context;
    context.evidence.judged(Property::TimestampBound);
    let off = time.0.abs_diff(local.0);
    if off > bound.0 {
        context.violations.report(Property::TimestampBound, || {
            let headline = format!("a timestamp is {} away from {}'s clock", millis(off), called(cluster, node));
            Violation::new(Property::TimestampBound, at, node, headline)
                .saw(format!("{} is stamped {time}; the clock shows {local}", at.event))
                .saw(format!("the stated limit is {}", millis(bound.0)))
        });
    }
}

/// Checks *ClockError*: the true time lies within the error that a node states.
fn judge_clock_error(context: &mut Context, time: i64, error: LocalSpan) {
    let Context { at, node, cluster, .. } = *context;
    let off = time.abs_diff(at.time.0 as i64);
    if off > error.0 {
        context.violations.report(Property::ClockError, || {
            let headline =
                format!("{} is {} off but {}", called(cluster, node), millis(off), understated(error, off));
            let line = format!("it estimates the time as {}; it is {}", LocalTime(time), at.time);
            Violation::new(Property::ClockError, at, node, headline).saw(line)
        });
    }
}

/// Describes a stated error that is smaller than the real one, with the number that stories and pictures show for it.
fn understated(error: LocalSpan, off: u64) -> String {
    // That number is rounded to 0.1 ms, so it may look large enough.
    if off / 1000 <= rounded_bound(error.0) / 1000 {
        return "states a slightly smaller error".to_owned();
    }
    format!("states at most {} ms", fine_millis(error.0))
}

/// The operation that asks a node whether it knows the time within a number of milliseconds.
const WITHIN: &str = "within ms";

/// Nanoseconds by which a reported error may exceed the answer to [`WITHIN`], because programs round it up: our choice.
const ROUNDING_NANOS: u64 = 1000;

/// The moment and the error of each node's newest estimate.
#[derive(Clone, Debug, Default)]
pub struct Estimates(SortedMap<NodeId, (SimTime, LocalSpan)>);

impl Estimates {
    pub fn estimated(&mut self, context: &mut Context, time: i64, error: LocalSpan) {
        self.0.insert(context.node, (context.at.time, error));
        judge_clock_error(context, time, error);
    }

    /// Checks that a node has reported the error that it states to a client. Otherwise a huge error would keep *ClockError* for free.
    pub fn returned(&self, context: &mut Context, id: OperationId, outcome: &Outcome) {
        let Context { at, node, cluster, .. } = *context;
        let Some(&(estimated, error)) = self.0.get(&node) else { return };
        let Some(call) = context.history.operation(id) else { return };
        let Op::Do(task, Datum::Int(stated)) = &call.op else { return };
        if &**task != WITHIN || !matches!(outcome, Outcome::Ok(_)) {
            return;
        }
        let seen = if estimated < call.invoked.time {
            "it has reported no estimate since the question".to_owned()
        } else if error.0.saturating_sub(ROUNDING_NANOS) > stated.unsigned_abs().saturating_mul(1_000_000) {
            format!("its estimate has an error of {} ms", fine_millis(error.0))
        } else {
            return;
        };
        context.violations.report(Property::ClockError, || {
            let headline =
                format!("{} answers \"within {stated} ms\" without such an estimate", called(cluster, node));
            Violation::new(Property::ClockError, at, node, headline).saw(seen)
        });
    }
}

fn millis(nanos: u64) -> String {
    format!("{}.{:03} ms", nanos / 1_000_000, nanos / 1000 % 1000)
}
