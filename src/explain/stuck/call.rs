//! Chooses the call to explain in a run that is stuck.

use pessimist_node::{Fact, OperationId, SortedMap, SortedSet};
use pessimist_trace::{EventKind, OperationRecord, Trace};
use std::iter::successors;

type Call<'a> = &'a OperationRecord;

/// Returns the call that waits: the first without an answer among those with this label, or else after which its client gets no answer at all.
pub fn waiting_call<'a>(trace: &'a Trace, label: Option<&str>) -> Option<&'a OperationRecord> {
    let (answered, open) = answered_and_open(trace);
    let call = with_label(&open, label)
        .or_else(|| first_of_a_starved_client(trace, &answered, &open))
        .or(open.first().copied())?;

    // A call that has sent nothing only waits in its client's queue.
    if !has_sent(trace, call) {
        return Some(head_of_queue(trace, call, &open));
    }

    Some(call)
}

/// Returns the calls with an answer and those without one, both in order.
fn answered_and_open(trace: &Trace) -> (Vec<Call<'_>>, Vec<Call<'_>>) {
    let answers = trace.facts().filter(|(.., fact)| matches!(fact, Fact::Returned { .. }));
    let answered: SortedSet<OperationId> = answers.filter_map(|(.., fact)| fact.operation()).collect();
    trace.operations().iter().partition(|call| answered.contains(&call.operation.id))
}

fn with_label<'a>(calls: &[Call<'a>], label: Option<&str>) -> Option<Call<'a>> {
    let label = label?;
    calls.iter().copied().find(|call| call.label.as_deref() == Some(label))
}

/// Returns the first open call whose client gets no answer to any later call.
fn first_of_a_starved_client<'a>(trace: &Trace, answered: &[Call], open: &[Call<'a>]) -> Option<Call<'a>> {
    let last_answered: SortedMap<_, _> = answered.iter().map(|call| (trace.node(call.event), call.event)).collect();
    let mut starved = open.iter().filter(|call| last_answered.get(&trace.node(call.event)) < Some(&call.event));
    let first = *starved.next()?;

    // The last call of a busy client is open only because the run ends.
    let is_last = starved.next().is_none() && answered.last().is_some_and(|call| call.event < first.event);
    (!is_last).then_some(first)
}

fn has_sent(trace: &Trace, call: Call) -> bool {
    let mut later = successors(Some(call.event), |id| trace.next(*id));
    later.any(|id| trace.record(id).kind() == EventKind::Send && trace.handler_of(id) == call.event)
}

/// Goes back through the open calls of a client, as far as its last restart or its last call with an answer.
fn head_of_queue<'a>(trace: &'a Trace, call: Call<'a>, open: &[Call]) -> Call<'a> {
    successors(Some(call.event), |id| trace.previous(*id))
        .take_while(|id| trace.record(*id).kind() != EventKind::Boot)
        .filter_map(|id| trace.operation(id))
        .take_while(|earlier| open.binary_search_by_key(&earlier.event, |call| call.event).is_ok())
        .last()
        .unwrap_or(call)
}
