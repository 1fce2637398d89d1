//! The same ping-pong on Pessimist with and without a trace, and a Raft cluster of five with four clients.
//!
//! For each message, Pessimist hashes the content with the link's key, draws the delay from the hash, queues the event, runs the
//! handler with a context, and applies its effects. It also checks for loss, duplicates, cuts and holds, which do not occur here. No
//! checker runs. "Traced" means that the recorder stores every event with its times, causes and stamps in memory (two events per
//! message, about fifty bytes each). Unlike anysystem's trace, it does not contain the contents of messages, because a repeated run can
//! restore them.

#[path = "../../workloads/mod.rs"]
mod workloads;

use pessimist::kernel::World;
use pessimist::node::Sink;
use pessimist_protocols::raft::Raft;
use pessimist_trace::{Digest, Lines, Recorder};
use workloads::Ping;

/// Runs ping-pong without a trace; returns the number of delivered messages.
pub fn unwatched(in_flight: u32, messages: u64) -> u64 {
    ping_pong(in_flight, messages, &mut ())
}

/// Runs ping-pong with a trace.
pub fn traced(in_flight: u32, messages: u64) -> u64 {
    let mut recorder = Recorder::new(workloads::ping_pong(1).cluster.clone(), Lines::None);
    ping_pong(in_flight, messages, &mut recorder)
}

/// Runs ping-pong with a trace and the run's digest, which includes the content of each message.
pub fn digested(in_flight: u32, messages: u64) -> u64 {
    let cluster = workloads::ping_pong(1).cluster.clone();
    let mut recorder = Recorder::new(cluster, Lines::Digest(Digest::default()));
    let delivered = ping_pong(in_flight, messages, &mut recorder);
    std::hint::black_box(recorder.digest());
    delivered
}

fn ping_pong<S: Sink<Ping>>(in_flight: u32, messages: u64, sink: &mut S) -> u64 {
    // The events are two boots, the first balls, and then a delivery and a sending for each message.
    let plan = workloads::ping_pong((2 * messages + u64::from(in_flight) + 2) as u32);
    let mut world = World::<Ping>::new(plan, in_flight);
    world.run(sink);
    let delivered = |id| world.node(id).map_or(0, |player| player.seen);
    world.cluster().ids().map(delivered).sum()
}

/// Runs a Raft cluster of five with clients and without a trace; returns the number of events.
pub fn raft_unwatched(_: u32, events: u64) -> u64 {
    raft(events, &mut ())
}

/// Runs a Raft cluster of five with clients and a trace; returns the number of events.
pub fn raft_traced(_: u32, events: u64) -> u64 {
    let mut recorder = Recorder::new(workloads::raft_of_five(1).0.cluster.clone(), Lines::None);
    raft(events, &mut recorder)
}

fn raft<S: Sink<Raft>>(events: u64, sink: &mut S) -> u64 {
    let (plan, config) = workloads::raft_of_five(events as u32);
    let mut world = World::<Raft>::new(plan, config);
    world.run(sink);
    u64::from(world.events())
}
