//! Conditions on a recorded run.

use crate::lists::sorted_distinct;
use pessimist_condition::{Condition, Follower, Names, Observed, Problem};
use pessimist_node::{EventId, Fact, Op};
use pessimist_trace::{EventKind, Trace};
use std::sync::Arc;

/// Parses a condition whose keys and labels are those of a trace.
pub fn condition_in(trace: &Trace, text: &str) -> Result<Condition, Box<Problem>> {
    let operations = || trace.operations().iter().map(|record| &record.operation.op);
    let is_own = |op: &Op| matches!(op, Op::Do(..)) && op.transaction().is_none();
    let stored = trace.ids().filter_map(|id| match trace.fact(id) {
        Some(Fact::Stored { key, .. }) => Some(key.clone()),
        _ => None,
    });
    let keys = match operations().any(is_own) {
        true => sorted_distinct(stored.map(|key| key.to_string())),
        false => sorted_distinct(operations().flat_map(|op| op.keys()).map(|key| key.to_string())),
    };
    let faults = trace.faults().iter().filter_map(|record| record.label.as_deref());
    let labels = faults.chain(trace.operations().iter().filter_map(|record| record.label.as_deref()));
    let labels = Some(labels.map(str::to_owned).collect());
    Condition::parse(text, &Names { cluster: trace.cluster(), keys: Some(keys), labels, measures: Vec::new() })
}

/// Judges a condition by the facts of a trace alone. Each step of the result has the first event of its handler.
pub fn observe_facts(trace: &Trace, condition: &Arc<Condition>) -> Option<Observed> {
    let mut follower = Follower::new(trace.cluster(), std::slice::from_ref(condition));
    for id in trace.ids() {
        follow(trace, id, &mut follower);
        if !goes_on(trace, id) {
            follower.settle(trace.handler_of(id), &trace.record(id).time());
        }
    }
    let last = trace.ids().next_back()?;
    Some(follower.observed(0, trace.handler_of(last), &trace.record(last).time()))
}

/// Passes an event of a trace to conditions. Returns whether it can change them.
pub(crate) fn follow(trace: &Trace, id: EventId, follower: &mut Follower) -> bool {
    let (record, time) = (trace.record(id), trace.record(id).time());
    if !matches!(trace.record(trace.handler_of(id)).kind(), EventKind::Boot | EventKind::Fault) {
        follower.end_first_boots();
    }

    match (record.kind(), trace.node(id)) {
        (EventKind::Boot, Some(node)) => follower.boot(node),
        (EventKind::Fact, Some(node)) if let Some(fact) = trace.fact(id) => follower.fact(time, node, fact),
        (EventKind::Operation, _) if let Some(call) = trace.operation(id) => {
            follower.operation(&call.operation, call.label.as_deref(), &time);
        }
        (EventKind::Fault, _) if let Some(fault) = trace.fault(id) => {
            follower.fault(&fault.fault, fault.label.as_deref().filter(|_| !fault.ends), &time);
        }
        _ => return false,
    }
    true
}

/// Returns whether the handler of an event has further effects after it. A condition is judged after the last one.
pub fn goes_on(trace: &Trace, id: EventId) -> bool {
    let next = EventId(id.0 + 1);
    (next.0 as usize) < trace.len() && trace.handler_of(next) == trace.handler_of(id)
}
