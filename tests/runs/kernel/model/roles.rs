//! The model of faults that wait for a leader. They happen at the very time of an election, so the spans cannot order them.

use super::probe::{self, Kind};
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::collections::VecDeque;

/// Something that a scenario plans for one millisecond.
#[derive(Clone, Copy, Debug)]
enum Planned {
    /// This node becomes the leader.
    Election(usize),
    /// A crash of the leader that happens once.
    Crash,
    /// A turn of a crash of the leader that repeats.
    Turn,
}

/// A crash: the millisecond for which it was planned, the one at which it happens, and its node.
type Crash = (u64, u64, usize);

/// Returns a plan with one entry for each millisecond from 1 on. Each node is elected once, because nobody restarts.
fn random_plan(seed: u64) -> Vec<Planned> {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let mut plan = Vec::from_iter((0..3).map(Planned::Election));
    plan.extend(std::iter::repeat_n(Planned::Crash, random.random_range(1..=4)));
    plan.extend(std::iter::repeat_n(Planned::Turn, random.random_range(0..=2)));
    plan.shuffle(&mut random);
    plan
}

fn expected(plan: &[Planned]) -> Vec<Crash> {
    let (mut leader, mut waiting, mut crashes) = (None, VecDeque::new(), Vec::new());

    for (time, planned) in (1..).zip(plan) {
        match planned {
            Planned::Election(node) => leader = Some(*node),
            Planned::Turn if leader.is_none() => {}
            Planned::Crash | Planned::Turn => waiting.push_back(time),
        }
        if let Some((node, due)) = leader.zip(waiting.front().copied()) {
            crashes.push((due, time, node));
            waiting.pop_front();
            leader = None;
        }
    }
    crashes
}

fn found(plan: &[Planned]) -> Vec<Crash> {
    let (mut workload, mut faults) = (String::new(), String::new());
    for (time, planned) in (1..).zip(plan) {
        let (list, entry) = match planned {
            Planned::Election(node) => {
                (&mut workload, format!(r#"at: "{time}ms", by: "n{}", op: Put("term", {time})"#, node + 1))
            }
            Planned::Crash => (&mut faults, format!(r#"label: "f{time}", at: "{time}ms", do: Crash(Leader)"#)),
            Planned::Turn => {
                (&mut faults, format!(r#"label: "f{time}", every: "{time}ms", times: 1, do: Crash(Leader)"#))
            }
        };
        list.extend(["(", &entry, "),"]);
    }

    let run = probe::run_text(&format!(
        r#"Scenario(title: "Roles", protocol: Probe(), cluster: {{"replica": ["n1", "n2", "n3"]}}, until: "20ms",
           workload: [{workload}], faults: [{faults}])"#
    ));
    let crash = |seen: &probe::Seen| {
        let Kind::Begins { label, .. } = &seen.kind else { return None };
        Some((label[1..].parse().unwrap(), seen.time / 1_000_000, seen.node.unwrap()))
    };
    run.iter().filter_map(crash).collect()
}

#[test]
fn a_fault_waits_for_a_leader_unless_it_repeats() {
    let mut late = 0;
    for seed in pessimist_testing::seeds(200) {
        let plan = random_plan(seed);
        let crashes = expected(&plan);
        assert_eq!(found(&plan), crashes, "seed {seed}: {plan:?}");
        late += crashes.iter().filter(|(due, time, _)| time > due).count();
    }
    assert!(late >= 100, "{late}");
}
