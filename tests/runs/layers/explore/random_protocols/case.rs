//! A random protocol in a random scenario, and what its ordinary runs reach. The runs have times and seeds, and use no code of a search.

use super::protocol::{Note, Random, Settings};
use pessimist::kernel::{Plan, StopReason, World};
use pessimist::node::{Event, Fact, NodeId, Sink, What};
use pessimist::scenario::Scenario;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeSet;

/// The number of runs of each case.
const RUNS: u64 = 40;

/// The state of each node, unless it is down.
pub type Nodes = Vec<Option<Random>>;

/// The messages in flight with their senders and receivers, sorted.
pub type Messages = Vec<(NodeId, NodeId, Note)>;

pub struct Case {
    pub settings: Settings,
    pub has_duplicates: bool,
    /// The scenario's fields, and those of its field `explore`. The bounds allow all faults of its runs.
    fields: String,
    bounds: String,
}

/// The states and the failures that occurred in the runs of a case.
#[derive(Default)]
pub struct Runs {
    pub states: BTreeSet<(Nodes, Messages)>,
    pub has_disagreement: bool,
    pub has_end_without_leader: bool,
}

impl Case {
    pub fn from_seed(seed: u64) -> Case {
        let mut dice = ChaCha8Rng::seed_from_u64(seed);
        let is_large = dice.random_bool(0.3);
        let nodes = if is_large { r#""n1", "n2", "n3""# } else { r#""n1", "n2""# };
        let settings =
            Settings { table: seed, fuel: if is_large { 1 } else { 2 }, compares_names: dice.random_bool(0.3) };

        let order = ["Any", "Any", "Fifo"][dice.random_range(0..3)];
        let mode = ["Loses", "Keeps", "Tears", "Lies"][dice.random_range(0..4)];
        let (crashes, drops, duplicates) = (dice.random_bool(0.4), dice.random_bool(0.3), dice.random_bool(0.2));

        let crash =
            r#"(at: "0s", after: Uniform("1ms", "30ms"), lasting: Uniform("1ms", "20ms"), do: Crash(Random))"#;
        let duplicate = r#"(on: Message(from: "n1", to: "n2"), do: Duplicate)"#;
        let faults: Vec<&str> = crashes.then_some(crash).into_iter().chain(duplicates.then_some(duplicate)).collect();

        let Settings { table, fuel, compares_names } = settings;
        let fields = format!(
            r#"title: "Random", protocol: Random(table: {table}, fuel: {fuel}, compares_names: {compares_names}),
            cluster: {{"node": [{nodes}]}}, network: (delay: Uniform("1ms", "20ms"), order: {order}, loss: {loss}),
            disk: (sync: Uniform("1ms", "10ms"), mode: {mode}), faults: [{faults}], until: "10s""#,
            loss = if drops { "0.2" } else { "0.0" },
            faults = faults.join(", "),
        );
        let bounds = format!(
            "crashes: {}, drops: {}, duplicates: {}",
            u8::from(crashes),
            if drops { "Any" } else { "0" },
            u8::from(duplicates)
        );
        Case { settings, has_duplicates: duplicates, fields, bounds }
    }

    /// Returns the scenario whose search has this goal, such as `always: [Agreement]`.
    pub fn scenario(&self, goal: &str) -> Scenario {
        let text = format!("Scenario({}, explore: ({}, {goal}))", self.fields, self.bounds);
        Scenario::parse("random", &text, None).unwrap_or_else(|mistake| panic!("{mistake}"))
    }

    pub fn runs(&self) -> Runs {
        let plan = self.scenario("").plan;
        let mut runs = Runs::default();

        for seed in 0..RUNS {
            let mut world = World::<Random>::new(Plan { seed, ..plan.clone() }, self.settings.clone());
            let mut seen = Seen::default();

            while world.step(&mut seen).is_none() {
                if seen.boots >= plan.cluster.len() {
                    runs.states.insert(state_of(&world));
                }
            }

            assert_eq!(world.over(), Some(StopReason::Quiet), "fuel ends each run");
            runs.has_disagreement |= seen.decisions.len() > 1;
            runs.has_end_without_leader |= !seen.has_leader;
        }
        runs
    }
}

fn state_of(world: &World<Random>) -> (Nodes, Messages) {
    let nodes = world.cluster().ids().map(|node| world.node(node).cloned()).collect();
    let mut messages: Messages = world.in_flight().iter().map(|it| (it.from, it.to, *it.msg)).collect();
    messages.sort();
    (nodes, messages)
}

#[derive(Default)]
struct Seen {
    boots: usize,
    decisions: BTreeSet<String>,
    has_leader: bool,
}

impl Sink<Random> for Seen {
    fn event(&mut self, event: &Event<'_, Random>) {
        match event.what {
            What::Boot { .. } => self.boots += 1,
            What::Fact(Fact::Decided { value }) => _ = self.decisions.insert(format!("{value:?}")),
            What::Fact(Fact::BecameLeader { .. }) => self.has_leader = true,
            _ => {}
        }
    }
}
