//! The stage that an operation had reached when its client gave up on it.

use crate::run_index::RunIndex;
use crate::story::says::RequestStage;
use crate::story::says::steps::effects;
use pessimist_node::{EventId, LossReason, NodeId};
use pessimist_trace::EventKind;

/// Returns the stage of the operation at an index of [`Trace::operations`]; `None` if its client did not declare which server it
/// asked.
pub(super) fn stage(run: &RunIndex<'_>, position: usize) -> Option<RequestStage> {
    let trace = run.trace;
    let life = &run.lives[position];
    let end = life.end.as_ref()?.0;
    let first = life.asked.first()?.0;
    let applied = life.applied.iter().map(|it| it.0);
    if life.committed.into_iter().chain(life.effect).chain(applied).any(|at| at < end) {
        return Some(RequestStage::Done);
    }
    let mut holders: Vec<NodeId> = life.appended.iter().filter(|it| it.0 < end).map(|it| it.1).collect();
    holders.sort();
    holders.dedup();
    if let Some(&holder) = holders.first() {
        let (group, of) = (run.group(holder), run.voters(holder, end));
        let elects = run.terms.iter().any(|((of, _), term)| *of == group && !term.votes.is_empty());
        let is_minority = elects && 2 * holders.len() <= of;
        return Some(if is_minority {
            RequestStage::Minority { holders: holders.len(), of }
        } else {
            RequestStage::Logged
        });
    }
    let (mut lost, mut under_way) = (Vec::new(), false);
    for &(asked, server) in life.asked.iter().filter(|asked| asked.0 < end) {
        for send in
            effects(trace, trace.handler_of(asked)).filter(|id| *id > asked && trace.peer(*id) == Some(server))
        {
            match trace.end_of(send).filter(|at| *at < end) {
                Some(at) if trace.record(at).kind() == EventKind::Deliver => {
                    return Some(match () {
                        () if is_leaderless(run, server, first, end) => RequestStage::NobodyLed,
                        () if (run.applies || run.has_effects) && !run.logging_groups.contains(&true) => {
                            RequestStage::NotDone
                        }
                        () => RequestStage::Arrived,
                    });
                }
                Some(at) => lost.extend(trace.loss(at).map(|reason| (reason, server))),
                None => under_way = true,
            }
        }
    }
    if under_way {
        return Some(RequestStage::UnderWay);
    }
    let &(reason, server) = lost.last()?;
    let is_down = lost.iter().all(|it| *it == (LossReason::Down, server));
    Some(if is_down { RequestStage::Down(server) } else { RequestStage::Lost(reason) })
}

/// Returns whether a request for the operation is still in transit when the run ends, so that it can take effect later.
pub(super) fn is_under_way(run: &RunIndex<'_>, position: usize) -> bool {
    let trace = run.trace;
    run.lives[position].asked.iter().any(|&(asked, server)| {
        let sends = effects(trace, trace.handler_of(asked)).filter(|id| *id > asked);
        sends.filter(|send| trace.peer(*send) == Some(server)).any(|send| trace.end_of(send).is_none())
    })
}

/// Returns whether a server's group elects leaders but had none between two events.
fn is_leaderless(run: &RunIndex<'_>, server: NodeId, since: EventId, until: EventId) -> bool {
    let group = run.group(server);
    let elects = run.terms.keys().any(|(of, _)| *of == group);
    elects && run.leaderships_before(server, until).all(|leadership| leadership.until.is_some_and(|end| end <= since))
}

/// Counts equal stages, the most frequent first. All minorities count as one stage, and so do all losses.
pub(super) fn counted(stages: &[RequestStage]) -> Vec<(RequestStage, usize)> {
    let lost = stages.iter().find(|stage| matches!(stage, RequestStage::Lost(_)));
    let size = |stage: &RequestStage| {
        if let RequestStage::Minority { holders, of } = stage { Some((*holders, *of)) } else { None }
    };
    let largest = stages.iter().filter_map(size).max();
    let mut merged: Vec<RequestStage> = stages
        .iter()
        .map(|stage| match (size(stage), largest) {
            (Some(_), Some((holders, of))) => RequestStage::Minority { holders, of },
            _ => lost.filter(|_| matches!(stage, RequestStage::Lost(_))).copied().unwrap_or(*stage),
        })
        .collect();
    merged.sort();
    let mut counts: Vec<(RequestStage, usize)> =
        merged.chunk_by(|a, b| a == b).map(|same| (same[0], same.len())).collect();
    counts.sort_by_key(|it| std::cmp::Reverse(it.1));
    counts
}
