//! Snapshots of the phrases that describe each node's knowledge, at instructive moments of built-in scenarios.

use pessimist::kernel::World;
use pessimist::node::{Node, SimTime};
use pessimist::protocols::broadcast;
use pessimist::protocols::clocks::{Cristian, Hybrid, Process, TrueTime, Vector};
use pessimist::protocols::last_write_wins::LastWriteWins;
use pessimist::protocols::lease::Lease;
use pessimist::protocols::object_store::ObjectStore;
use pessimist::protocols::percolator::Percolator;
use pessimist::protocols::postcards::Postcards;
use pessimist::protocols::raft::Raft;
use pessimist::protocols::replication::chain::Chain;
use pessimist::protocols::replication::leaderless::Leaderless;
use pessimist::protocols::replication::multi_leader::MultiLeader;
use pessimist::protocols::replication::single_leader::SingleLeader;
use pessimist::protocols::siblings::Cart;
use pessimist::protocols::single_server::SingleServer;
use pessimist::protocols::snapshot::Account;
use pessimist::protocols::stopwatch::Stopwatch;
use pessimist::protocols::stream::Stream;
use pessimist::protocols::two_generals::General;
use pessimist::scenario::{Scenario, library};

/// Runs a built-in scenario, or `scenario variant`, until `millis`. Returns the phrases that describe each node's
/// knowledge.
fn at<N: Node>(name: &str, millis: u64) -> String {
    let (file, variant) = name.split_once(' ').map_or((name, None), |(file, variant)| (file, Some(variant)));
    let mut scenario = Scenario::parse(file, library::find(file).unwrap(), variant).unwrap();
    scenario.plan.until = SimTime(millis * 1_000_000);
    let config: N::Config = scenario.protocol.config(&scenario).unwrap();
    let mut world = World::<N>::new(scenario.plan, config);
    world.run(&mut ());
    let mut text = format!("{name} at {millis} ms\n");
    for id in world.cluster().ids() {
        let phrases = world.node(id).map_or(vec!["(down)".to_owned()], |node| node.knows(world.cluster()));
        assert!((1..=5).contains(&phrases.len()), "{name}: {phrases:?}");
        text += &format!("  {}: {}\n", world.cluster().name(id), phrases.join("; "));
    }
    text
}

#[test]
fn the_first_steps_and_clocks() {
    let moments = [
        at::<Postcards>("start/no-shared-now", 3_000),
        at::<SingleServer>("start/silence-means-unknown", 550),
        // The last messenger was caught.
        at::<General>("start/two-generals", 50),
        at::<Cristian>("time/asymmetric-path", 1_000),
        at::<Hybrid>("time/hybrid-bound ahead", 100),
        at::<TrueTime>("time/commit-wait", 5_002),
        at::<Stopwatch>("time/stepped-back", 4_000),
        // x=2 was acknowledged.
        at::<LastWriteWins>("time/skewed-writes", 400),
        // Both clients believe that they hold the lock.
        at::<Lease>("time/lease-and-pause", 140),
    ];
    insta::assert_snapshot!(moments.join("\n"));
}

#[test]
fn order_and_broadcast() {
    let moments = [
        at::<Process<Vector>>("order/lamport vector", 60),
        at::<Cart>("order/siblings", 500),
        at::<Account>("order/snapshot", 50),
        at::<broadcast::Member<broadcast::BestEffort>>("broadcast/fifo", 60),
        at::<broadcast::Member<broadcast::Fifo>>("broadcast/fifo fifo", 40),
        at::<broadcast::Member<broadcast::Causal>>("broadcast/causal causal", 30),
        at::<broadcast::Member<broadcast::Uniform>>("broadcast/uniform uniform", 32),
        at::<broadcast::Member<broadcast::Total>>("broadcast/total-order", 100),
        at::<broadcast::ByLeader>("broadcast/total-order leader", 220),
        at::<broadcast::Gossip>("broadcast/gossip", 150),
    ];
    insta::assert_snapshot!(moments.join("\n"));
}

#[test]
fn replication() {
    let moments = [
        // First a candidate, then a write in progress, and then a write that only an old leader has logged.
        at::<Raft>("raft/happy-path", 187),
        at::<Raft>("raft/happy-path", 466),
        at::<Raft>("raft/stale-read", 1_400),
        at::<Raft>("raft/figure-7", 10),
        at::<Raft>("raft/snapshot-catch-up", 2_000),
        // y=7 was acknowledged, but later the others follow another primary.
        at::<SingleLeader>("replication/async-failover", 1_000),
        at::<SingleLeader>("replication/async-failover", 1_550),
        at::<Chain>("replication/chain-reconfigured", 1_150),
        at::<MultiLeader>("replication/cart siblings", 200),
        at::<MultiLeader>("replication/overtaken-insert causal", 155),
        at::<Leaderless>("replication/quorum", 20),
        at::<Leaderless>("replication/hinted-handoff", 200),
        at::<Leaderless>("replication/anti-entropy", 650),
    ];
    insta::assert_snapshot!(moments.join("\n"));
}

#[test]
fn transactions_without_a_coordinator() {
    let moments = [
        at::<Percolator>("transactions/percolator", 112),
        // The client is dead, and its locks remain.
        at::<Percolator>("transactions/percolator", 150),
        at::<Percolator>("transactions/percolator after-the-commit", 150),
        // Somebody else has finished the transaction.
        at::<Percolator>("transactions/percolator after-the-commit", 1_000),
    ];
    insta::assert_snapshot!(moments.join("\n"));
}

#[test]
fn streams() {
    let moments = [
        // One order is in the checkpoint, and another one after it.
        at::<Stream>("log/checkpoint", 160),
        at::<Stream>("log/checkpoint transactional", 160),
        at::<Stream>("log/late-event patient", 250),
    ];
    insta::assert_snapshot!(moments.join("\n"));
}

#[test]
fn an_object_store() {
    let moments = [
        // The commit of the pizza has succeeded, and the phone does not know. Then the files are merged, and the phone looks.
        at::<ObjectStore>("store/lost-answer look-for-number", 250),
        at::<ObjectStore>("store/lost-answer look-for-number", 535),
        // The collector suspects a file whose writer sleeps, and has deleted it later.
        at::<ObjectStore>("store/garbage long-sleep", 1_500),
        at::<ObjectStore>("store/garbage long-sleep", 3_400),
    ];
    insta::assert_snapshot!(moments.join("\n"));
}
