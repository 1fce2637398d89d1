//! Properties of time: bounds on timestamps and clock errors, external consistency.
//!
//! The judge knows the true time and each node's clock reading. Nodes do not know how far the two are apart.

use crate::claim::Property;
use crate::violation::Context;
use crate::violation::Violation;
use pessimist_node::{EventId, LocalSpan, LocalTime, OperationId, SortedMap, Stamp};

/// A timestamp, and the event that it belongs to.
type Given = (Stamp, EventId);

/// The timestamps of operations, for external consistency.
#[derive(Clone, Debug, Default)]
pub struct Stamps {
    /// The timestamp of each operation that has one.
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
            let headline = format!("a timestamp is {} away from {}'s clock", millis(off), cluster.name(node));
            Violation::new(Property::TimestampBound, at, node, headline)
                .saw(format!("{} is stamped {}; the clock shows {}", at.event, seconds(time.0), seconds(local.0)))
                .saw(format!("the promised limit is {}", millis(bound.0)))
        });
    }
}

/// Checks *ClockError*: the true time lies within the error that a node states.
pub fn judge_clock_error(context: &mut Context, time: i64, error: LocalSpan) {
    let Context { at, node, cluster, .. } = *context;
    let off = time.abs_diff(at.time.0 as i64);
    if off > error.0 {
        context.violations.report(Property::ClockError, || {
            let headline =
                format!("{} is {} off but states at most {}", cluster.name(node), millis(off), millis(error.0));
            let line = format!("it estimates the time as {}; it is {}", seconds(time), at.time);
            Violation::new(Property::ClockError, at, node, headline).saw(line)
        });
    }
}

/// Formats nanoseconds as `12.500 ms`.
fn millis(nanos: u64) -> String {
    format!("{}.{:03} ms", nanos / 1_000_000, nanos / 1000 % 1000)
}

/// Formats nanoseconds as `1.250000 s`.
fn seconds(nanos: i64) -> String {
    let sign = if nanos < 0 { "-" } else { "" };
    let micros = nanos.unsigned_abs() / 1000;
    format!("{sign}{}.{:06} s", micros / 1_000_000, micros % 1_000_000)
}
