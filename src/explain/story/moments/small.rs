//! Stories of very short runs: one line for each handler.

use super::Moment;
use crate::run_index::RunIndex;
use crate::story::says::Says;
use crate::story::says::steps::{describe_effects, effects};
use pessimist_node::{Fault, NodeId};
use pessimist_trace::EventKind;

pub(super) fn tell(run: &RunIndex<'_>, moments: &mut Vec<Moment>) {
    let trace = run.trace;
    let mut boots = Vec::new();
    for id in trace.ids() {
        let weight = match trace.record(id).kind() {
            EventKind::Boot if effects(trace, id).next().is_none() && trace.incarnation(id) == Some(0) => {
                boots.push(id);
                continue;
            }
            // An effect is part of its handler's line.
            EventKind::Send | EventKind::Fact => continue,
            // The line of the loss says more.
            EventKind::Fault if matches!(trace.fault(id), Some(record) if matches!(record.fault, Fault::Drop(..))) => {
                continue;
            }
            EventKind::Fault => 100,
            EventKind::SyncDone => 30,
            EventKind::TimerFired if effects(trace, id).next().is_none() => 35,
            _ => 60,
        };
        let says_more = describe_effects(trace, id).iter().any(|text| !text.starts_with("sends "));
        let mark = match trace.record(id).kind() {
            EventKind::Fault | EventKind::Lost => '!',
            _ => ' ',
        };
        let weight = weight + if says_more { 20 } else { 0 };
        moments.push(Moment::new(id, weight, "other step", Says::Step(id)).mark(mark));
    }
    if let Some(first) = boots.first() {
        let nodes: Vec<NodeId> = boots.iter().filter_map(|id| trace.node(*id)).collect();
        moments.push(Moment::new(*first, 40, "boot", Says::Boot(nodes)).unnamed());
    }
}
