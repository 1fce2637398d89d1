//! Hunts for a failure within the fault model of a scenario. It knows no protocol.
//!
//! | file | content |
//! |---|---|
//! | `model`, `words` | the faults that the scenario allows |
//! | `position` | a run under way, and the moves that the model allows in it |
//! | `walk`, `style`, `filter` | the choice of these moves |
//! | `shapes`, `history`, `archive` | the rare states, at which most walks begin |
//! | `hunter`, `generation` | the shares of walks, of walks with a calm end, and of the scenario's own runs |
//! | `calm_ends` | the claims that only the end of a run can break |
//! | `livelocks` | the sample of runs that go on, to see whether their goals last |
//! | `workload` | the early end of the clients' operations |
//! | `goals` | the sample of runs in which the goals of `sometimes` are judged |
//! | `targets` | the faults that never happen, because they find no target |
//! | `tuning` | the switches for the benchmark |
//! | `plan`, `find` | a walk as an ordinary scenario |
//!
//! The archive does not change while a generation of walks runs, and then learns from them in order. All limits count events and not
//! time. So the result does not depend on the number of threads.

mod archive;
mod calm_ends;
mod filter;
mod find;
mod generation;
mod goals;
mod history;
mod hunter;
mod livelocks;
mod model;
mod plan;
mod position;
mod shapes;
mod style;
mod targets;
mod tuning;
mod walk;
mod words;
mod workload;

#[cfg(test)]
mod tests;

pub use find::Find;
pub use goals::UnreachedGoal;
pub use hunter::hunt_with_tuning;
pub(crate) use model::{AS_WRITTEN, Model};
pub use plan::succeeding_calls;
pub(crate) use plan::with_calm_end;
pub use tuning::Tuning;
pub use words::describe_model;

use crate::sweep::Trouble;
use pessimist_check::{Property, Skip};
use pessimist_scenario::{Registry, Runner, Scenario};
use plan::{Draws, Plan};

/// Number of walks that run before the hunt learns from them: our choice.
pub const GENERATION: u64 = 32;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hunt {
    /// The seed of the hunt's own random decisions.
    pub seed: u64,
    pub runs: u64,
    /// Whether walks begin at rare states. Otherwise each begins with a new run, which shows the value of guidance.
    pub guided: bool,
}

/// The result of a hunt.
#[derive(Debug, Default)]
pub struct Hunted {
    /// The number of runs, including the one that was found.
    pub runs: u64,
    pub events: u64,
    /// The number of walks that reached something new.
    pub pool: usize,
    /// The number of shapes of states.
    pub features: usize,
    /// The number of the run that reached the last new shape.
    pub last_new: u64,
    pub is_interrupted: bool,
    /// The failing run, if one was found.
    pub find: Option<Find>,
    /// Whether that run ends within a livelock.
    pub has_livelock: bool,
    /// The indexes of the expectations that the hunt does not check, and of the others that no run has judged.
    pub unchecked: Vec<usize>,
    pub unjudged: Vec<usize>,
    /// The evidence that the conditions of some of these have lacked in all runs.
    pub lacks: Vec<(usize, String)>,
    /// The part of `unjudged` that some run has missed while a timer, a message or the end of a fault was still due.
    pub still_waiting: Vec<usize>,
    /// The sentences about conditions that may have tested nothing.
    pub doubts: Vec<String>,
    /// The indexes of the expectations that some run has judged. Like the next three lists, it is empty if a failure has ended the hunt.
    pub judged: Vec<usize>,
    /// The messages and timers whose handlers never ran, such as `message Grant`.
    pub idle_handlers: Vec<String>,
    pub unreached_goals: Vec<UnreachedGoal>,
    /// The indexes of the entries of `faults` that have happened in no run, each with the reason.
    pub missing_faults: Vec<(usize, Skip)>,
    /// The note about the first leader without a majority.
    pub leader_note: Option<String>,
}

impl Hunted {
    /// Says why the hunt has no verdict on the expectation with this index, which is one of `unjudged`.
    pub fn describe_unjudged(&self, scenario: &Scenario, index: usize) -> String {
        let claim = &scenario.expect[index].text;
        if let Some((_, lack)) = self.lacks.iter().find(|(other, _)| *other == index) {
            return format!("no run gave {claim} anything to judge: {lack}");
        }
        if !self.still_waiting.contains(&index) {
            return format!("no run gave {claim} anything to judge");
        }

        format!(
            "{claim} was still false when a run reached its limit, but a timer, a message or the end of a fault was still to come. \
             To get a verdict, shorten the protocol's longest timeout"
        )
    }
}

/// A plan that breaks a promise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample {
    pub plan: Plan,
    /// The broken promise; `None` if a condition was false, or if the protocol's own code panicked.
    pub promise: Option<Property>,
    pub what: String,
}

/// Hunts for a run of a scenario that breaks an expected property or condition.
///
/// It uses the threads of the current pool, and ends after about `most_events` events at the latest. `ask` is called once for each run,
/// and returns whether to continue. The scenario must not have a schedule.
pub fn hunt(
    registry: &Registry,
    (scenario, runner): (&Scenario, &dyn Runner),
    hunt: Hunt,
    most_events: u64,
    ask: &(dyn Fn() -> bool + Sync),
) -> Result<Hunted, Trouble> {
    hunt_with_tuning(registry, (scenario, runner), hunt, Tuning::STANDARD, most_events, ask)
}
