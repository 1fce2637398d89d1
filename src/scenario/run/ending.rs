//! The one place where a simulated run ends. Here its judge learns what the events do not show.

use super::longer::{old_wait, slow_message};
use super::runner::{CheckedRun, Failure, caught};
use super::skipped::{held_up, skipped_faults};
use super::watchers::{Beside, Witness};
use pessimist_check::{FaultOrigin, Judge, RunDetails};
use pessimist_kernel::{Occurrence, StopReason, World};
use pessimist_node::{ClockReading, Ctx, Effect, Event, EventId, Fact, LocalTime, Node, NodeId, Sink, What};

/// A run that has ended, and the observer that has watched it beside the judge.
pub struct Ended {
    pub run: CheckedRun,
    pub beside: Beside,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    Stopped(StopReason),
    /// An error in the protocol's code.
    CodeFailed,
}

/// Ends a run. Fails if it was stuck at a step of its schedule.
pub(super) fn end<N: Node>(
    world: &World<N>,
    config: &N::Config,
    witness: Witness,
    cause: Cause,
) -> Result<Ended, Failure> {
    if let Some(stuck) = world.stuck() {
        return Err(Failure::Stuck(stuck.clone()));
    }

    let (mut judge, beside) = witness;
    let details = RunDetails { idle_handlers: beside.idle_handlers(), ..details_of(world, &judge, cause) };
    judge.end_run(details);
    read_disks(world, config, &mut judge);

    let over = match cause {
        Cause::Stopped(over) => over,
        // Nothing happens after an error.
        Cause::CodeFailed => StopReason::Quiet,
    };
    Ok(Ended { run: CheckedRun { judge, over, end: world.now(), events: world.events() }, beside })
}

fn details_of<N: Node>(world: &World<N>, judge: &Judge, cause: Cause) -> RunDetails {
    let mut details = RunDetails {
        is_quiet: cause == Cause::Stopped(StopReason::Quiet),
        code_has_failed: cause == Cause::CodeFailed,
        clock_reads: world.clock_reads(),
        skipped_steps: world.skipped_steps(),
        pending_repairs: world.pending_repairs(),
        slow_message: slow_message(world, judge),
        old_wait: old_wait(world, judge),
        ..RunDetails::default()
    };

    // A schedule replaces the scenario's faults.
    if world.plan().schedule.is_none() {
        let origins =
            world.occurrences().map(|Occurrence { event, rule, lasting }| FaultOrigin { event, rule, lasting });
        details.fault_origins = origins.collect();
        details.skipped_faults = skipped_faults(world, judge);
        details.held_up = held_up(world, &details.skipped_faults);
    }
    details
}

/// Reports the contents of crashed nodes' disks to the judge of a finished run.
///
/// Only the protocol knows how to interpret a disk, and a node declares the contents in facts when it boots. So each crashed node is booted
/// once more outside of the run, and a copy of the judge receives the facts.
fn read_disks<N: Node>(world: &World<N>, config: &N::Config, judge: &mut Judge) {
    let silent: Vec<NodeId> = judge.silent_nodes().collect();
    // A node that panics while it boots declares nothing. For it, the judge uses the facts from the run.
    let declared = |&node: &NodeId| Some((node, caught(|| boot_facts(world, config, node)).ok()?));
    let declared: Vec<(NodeId, Vec<Fact>)> = silent.iter().filter_map(declared).collect();
    if declared.is_empty() {
        return;
    }
    let mut restarted = judge.clone();
    for (node, facts) in &declared {
        let disk = world.platter(*node);
        let boot = What::Boot { incarnation: 1, disk };
        for what in [boot].into_iter().chain(facts.iter().map(What::Fact)) {
            let (id, time, local) = (EventId(world.events()), world.now(), LocalTime::default());
            Sink::<N>::event(&mut restarted, &Event { id, time, node: Some(*node), local, cause: None, what });
        }
    }
    judge.after_restart(restarted);
}

/// Returns the facts that a node would declare if it booted now from its current disk.
fn boot_facts<N: Node>(world: &World<N>, config: &N::Config, node: NodeId) -> Vec<Fact> {
    let (mut effects, mut first) = (Vec::new(), |_| 0);
    let clock = ClockReading { wall: world.local_time(node), ..ClockReading::default() };
    let mut ctx = Ctx::<N>::new(node, world.cluster(), clock, &mut effects, &mut first);
    N::boot(&mut ctx, config, world.platter(node));
    let fact = |effect| if let Effect::Observe(fact) = effect { Some(fact) } else { None };
    effects.into_iter().filter_map(fact).collect()
}
