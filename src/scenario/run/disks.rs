//! Reads the disks of crashed nodes at the end of a run, with the code of the nodes.
//!
//! Only the protocol knows how to interpret a disk, and a node declares the contents in facts when it boots. So each
//! crashed node is booted once more outside of the run, and a copy of the judge receives the facts.

use super::panics::caught;
use pessimist_check::Judge;
use pessimist_kernel::World;
use pessimist_node::{ClockReading, Ctx, Effect, Event, EventId, Fact, LocalTime, Node, NodeId, Sink, What};

/// Reports the contents of crashed nodes' disks to the judge of a finished run.
pub fn read_disks<N: Node>(world: &World<N>, config: &N::Config, judge: &mut Judge) {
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
