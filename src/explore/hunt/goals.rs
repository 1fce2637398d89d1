//! Finds out whether the runs of a hunt reach the goals of `explore: (sometimes: ..)`.
//!
//! A goal can be true for a single step, so a run must look at every state to see it. That would make all walks several times slower.
//! So the hunt repeats only a sample of its runs, as scenarios that expect the goals. These repeats change none of its choices.

use super::GENERATION;
use super::plan::Plan;
use pessimist_check::Miss;
use pessimist_scenario::{Registry, Scenario};

/// The events of a hunt, as a multiple of those that it may repeat after its first [`GENERATION`] runs: our choice.
const HUNT_TO_SAMPLE: u64 = 50;

/// The cost of writing and reading the scenario of a run, in events: our choice.
const OVERHEAD: u64 = 500;

/// A goal that no run of the sample has reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnreachedGoal {
    /// The goal as the scenario writes it.
    pub text: String,
    /// The number of runs in which it was judged.
    pub runs: u64,
}

pub struct Goals {
    pub unreached: Vec<UnreachedGoal>,
    /// The runs and the events of the sample so far.
    runs: u64,
    events: u64,
}

impl Goals {
    pub fn from_scenario(scenario: &Scenario) -> Self {
        let unreached = scenario.exploration.goals.iter().map(|text| UnreachedGoal { text: text.clone(), runs: 0 });
        Goals { unreached: unreached.collect(), runs: 0, events: 0 }
    }

    /// Returns whether the next run belongs to the sample.
    pub fn want_a_run(&self, events_of_hunt: u64) -> bool {
        !self.unreached.is_empty() && (self.runs < GENERATION || self.events * HUNT_TO_SAMPLE <= events_of_hunt)
    }

    /// Repeats the run of a plan, and removes the goals that it reaches.
    pub fn examine(&mut self, registry: &Registry, scenario: &Scenario, plan: &Plan) {
        self.runs += 1;
        self.events += OVERHEAD;

        let claims: Vec<String> = self.unreached.iter().map(|it| format!("Eventually(that: {})", it.text)).collect();
        let text = plan.text(scenario, &claims.join(", "));
        let Ok(repeated) = Scenario::parse(&scenario.name, &text, None) else { return };
        let Ok(runner) = registry.prepare(&repeated) else { return };
        let Ok(run) = runner.judge(plan.seed) else { return };
        self.events += u64::from(run.events);

        let mut misses = repeated.expect.iter().map(|it| run.judge.miss(&it.claim, run.end));
        self.unreached.retain_mut(|goal| {
            let miss = misses.next().expect("each goal has a claim");
            // Other misses mean that the run gave no verdict, for example because the goal's function has failed.
            goal.runs += u64::from(matches!(miss, Some(Miss::NotReached(_))));
            miss.is_some()
        });
    }
}
