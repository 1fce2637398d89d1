//! Repeats walks through the state spaces of real protocols as runs: see [`walks_agree`].

use super::walks_agree;
use crate::search::{Bounds, Network};
use crate::{Action, NodeSelector, Plan, Rule, SyncHolds, Trigger};
use pessimist_node::{Cluster, Datum, DiskMode, LocalSpan, Op, Retry, SimSpan, SimTime};
use pessimist_protocols::raft::{self, Raft};
use pessimist_protocols::replication::leaderless::{self, Leaderless};
use pessimist_protocols::{lease, two_generals};

/// Returns bounds that allow a few failures of every kind.
fn bounds() -> Bounds {
    Bounds {
        drops: Some(1),
        duplicates: Some(2),
        crashes: Some(2),
        timeouts: Some(6),
        ticks: Some(1),
        ..Bounds::default()
    }
}

fn walks() -> u64 {
    if pessimist_testing::all_cases() { 80 } else { 30 }
}

/// Returns a plan with these groups of nodes, whose clients ask for these operations one after the other.
fn plan(groups: &[(&str, &str)], workload: &[(&str, Op)]) -> Plan {
    let groups = groups.iter().map(|(group, names)| (*group, names.split(' ').collect::<Vec<_>>()));
    let mut plan = Plan::new(Cluster::new(groups).unwrap());
    for (number, (client, op)) in (1..).zip(workload) {
        let by = NodeSelector::Node(plan.cluster.find(client).unwrap());
        let action =
            Action::Operation { by, op: op.clone(), fresh: false, timeout: None, retry: Retry::UntilTimeout };
        let trigger = Trigger::At(SimTime(0) + SimSpan::millis(100 * number));
        plan.rules.push(Rule { label: Some(format!("op{number}")), trigger, after: None, lasting: None, action });
    }
    plan
}

fn put(value: i64) -> Op {
    Op::Put("x".into(), Datum::Int(value))
}

fn raft() -> Plan {
    plan(&[("replica", "n1 n2 n3"), ("client", "c1")], &[("c1", put(1))])
}

fn raft_agrees(plan: &Plan, bounds: &Bounds, kinds: &[&str]) {
    let taken = walks_agree::<Raft>(plan, raft::Config::default(), bounds, walks());
    assert_eq!(taken.into_iter().collect::<Vec<_>>(), kinds);
}

#[test]
fn raft_with_disks_that_lose() {
    let kinds = ["Ask", "Choose", "Crash", "Deliver", "Drop", "Duplicate", "Expire", "Restart", "Synced", "Tick"];
    raft_agrees(&raft(), &bounds(), &kinds);
}

#[test]
fn raft_with_disks_that_tear_keep_or_lie() {
    for mode in [DiskMode::Tears, DiskMode::Keeps, DiskMode::Lies] {
        let mut plan = raft();
        plan.disk.mode = mode;
        let taken = walks_agree::<Raft>(&plan, raft::Config::default(), &bounds(), walks());
        assert_eq!(taken.contains("Tear"), mode != DiskMode::Lies, "{mode:?}: {taken:?}");
    }
}

#[test]
fn raft_with_syncs_that_take_no_time() {
    for mode in [DiskMode::Loses, DiskMode::Lies] {
        let mut plan = raft();
        plan.disk.mode = mode;
        let kinds = ["Ask", "Choose", "Crash", "Deliver", "Drop", "Duplicate", "Expire", "Restart", "Tick"];
        raft_agrees(&plan, &Bounds { syncs_at_once: true, ..bounds() }, &kinds);
    }
}

#[test]
fn raft_with_syncs_that_hold_back_only_their_own_handler() {
    let plan = Plan { sync_holds: SyncHolds::Handler, ..raft() };
    let taken = walks_agree::<Raft>(&plan, raft::Config::default(), &bounds(), walks());
    assert!(taken.contains("Synced"), "{taken:?}");
}

#[test]
fn raft_with_ordered_and_duplicating_networks() {
    for network in [Network::Ordered, Network::Duplicating] {
        // In a run, a drop loses one of many copies; in a search it loses all.
        let drops = Some(u16::from(network == Network::Ordered));
        let taken =
            walks_agree::<Raft>(&raft(), raft::Config::default(), &Bounds { network, drops, ..bounds() }, walks());
        assert_eq!(taken.contains("Drop"), network == Network::Ordered, "{taken:?}");
    }
}

#[test]
fn two_generals() {
    let plan = plan(&[("general", "alpha beta")], &[]);
    for network in [Network::Unordered, Network::Ordered, Network::Duplicating] {
        let bounds = Bounds { network, crashes: Some(1), ..Bounds::default() };
        let taken = walks_agree::<two_generals::General>(&plan, two_generals::Config::default(), &bounds, walks());
        assert!(taken.contains("Expire") && taken.contains("Restart"), "{taken:?}");
    }
}

#[test]
fn clients_of_a_quorum_and_of_a_lock() {
    let read = ("c2", Op::Get("x".into()));
    let plan = plan(&[("replica", "n1 n2 n3"), ("client", "c1 c2")], &[("c1", put(1)), read.clone(), read]);
    for network in [Network::Unordered, Network::Ordered] {
        let bounds = Bounds { network, ..bounds() };
        let taken = walks_agree::<Leaderless>(&plan, leaderless::Config::default(), &bounds, walks());
        assert!(taken.contains("Ask") && taken.contains("Synced"), "{taken:?}");
    }
    let plan =
        self::plan(&[("lock", "lock"), ("storage", "store"), ("client", "c1 c2")], &[("c1", put(1)), ("c2", put(2))]);
    let bounds = Bounds { ticks: Some(3), tick: LocalSpan::millis(70), ..bounds() };
    let taken = walks_agree::<lease::Lease>(&plan, lease::Config::default(), &bounds, walks());
    assert!(taken.contains("Ask") && taken.contains("Tick"), "{taken:?}");
}
