//! The tests of `pessimist test` for a Raft from 6.5840. Each is a scenario in this folder, whose title is the test's name.
//!
//! No scenario knows the Raft's timeouts. So faults wait for elections, and a run has much more time than it needs: it passes as soon as
//! all its expectations are met, the last of which is about the calm after its faults.

mod failure;

pub use failure::{delays_around, own_lines, standstill};

use pessimist_check::{Measure, Ruling};
use pessimist_explore::unexpected;
use pessimist_node::{SimSpan, SimTime};
use pessimist_scenario::{Runner, Scenario};

/// One test.
pub struct RaftTest {
    /// The name of its scenario, without `.ron`.
    pub name: &'static str,
    pub text: &'static str,
    /// The number of events in all its runs. It limits work and not time, so that each machine tries the same seeds.
    events: u64,
}

macro_rules! tests {
    ($($name:literal $events:literal)*) => {
        &[$(RaftTest { name: $name, text: include_str!(concat!($name, ".ron")), events: $events },)*]
    };
}

/// All tests, in the order of the lab's parts. Their shares are our choice: most real bugs are in the last part.
pub const RAFT_TESTS: &[RaftTest] = tests! {
    "a-election" 6_000
    "a-late-votes" 50_000
    "b-agreement" 10_000
    "b-bursts" 25_000
    "b-late-messages" 55_000
    "b-figure-8" 6_000
    "b-old-reply" 8_000
    "c-vote" 10_000
    "c-power" 30_000
    "c-leaders" 40_000
    "d-behind" 25_000
    "d-restart" 20_000
    "d-races" 90_000
    "d-leaders" 70_000
    "d-all-faults" 80_000
};

/// The number of seeds that each test tries at least. Their runs show how many more it can afford.
pub const FIRST_SEEDS: u64 = 2;

/// Maximum number of seeds of a test.
const MOST_SEEDS: u64 = 100;

/// The time between two looks at a run.
const BETWEEN_LOOKS: SimSpan = SimSpan::millis(100);

impl RaftTest {
    /// Returns the number of seeds for a Raft whose first runs have had this many events.
    pub fn seeds(&self, first_events: u64) -> u64 {
        (self.events * FIRST_SEEDS / first_events.max(1)).clamp(FIRST_SEEDS, MOST_SEEDS)
    }
}

/// Runs a test with one seed until it is decided. Returns its number of events, or else a time by which it has failed.
pub fn try_seed(runner: &dyn Runner, scenario: &Scenario, seed: u64) -> Result<u32, SimTime> {
    let mut run = runner.live(seed).expect("the registry has made this runner");
    let mut now = SimTime::ZERO;
    loop {
        now = scenario.plan.until.min(now + BETWEEN_LOOKS);
        let goes_on = matches!(run.advance(now), Ok(None));
        let judge = run.judge();
        if !goes_on || unexpected(scenario, judge).next().is_some() || judge.history().count(Measure::TimedOut) > 0 {
            return Err(now);
        }
        if scenario.expect.iter().rev().all(|expectation| judge.ruling(&expectation.claim, now).0 == Ruling::Held) {
            return Ok(run.events());
        }
        if now == scenario.plan.until {
            return Err(now);
        }
    }
}
