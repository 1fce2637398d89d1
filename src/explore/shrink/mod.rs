//! Reduces a failing run to the smallest scenario that breaks the same promise or misses the same claim.
//!
//! It first works with a script, which lists the events of the run step by step. It leaves out steps, nodes and
//! settings as long as the promise is still broken. If an exhaustive search of a small model with the same nodes
//! finds a shorter run, it takes that one. If an additional step somewhere makes more of the script unnecessary, it
//! takes that as well. In a script, clocks stand still and nothing has a random duration. So failures that depend on
//! clocks or on time do not happen in it. For these it makes the scenario itself smaller: it leaves out faults,
//! operations, nodes and settings.

mod case;
mod detour;
mod keep;
mod reason;
mod reduce;
mod scenario;
mod text;
mod tree;
mod worlds;

#[cfg(test)]
mod tests;

pub use keep::Keep;
pub use reduce::{Stand, Tries};
pub use scenario::shrink_unfinished;

use super::unexpected;
use case::Case;
use pessimist_check::{Claim, Property, Ruling};
use pessimist_node::Fault;
use pessimist_scenario::{CheckedRun, Failure, RecordedRun, Registry, Scenario};
use pessimist_trace::{Lines, Trace};
use reason::Reason;
use std::sync::Arc;

/// The failure that the smaller run must show as well.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goal {
    /// This promise is broken.
    Broken(Property),
    /// This claim of the scenario, given by its index, is missed.
    Missed(usize),
}

/// Returns the failure of a run, or `None` if the run is as its scenario expects.
pub fn goal_of(scenario: &Scenario, judged: &CheckedRun) -> Option<Goal> {
    let judge = &judged.judge;
    if let Some(violation) = unexpected(scenario, judge).min_by_key(|violation| violation.event) {
        return Some(Goal::Broken(violation.promise));
    }
    let ruling = |place: &usize| judge.ruling(&scenario.expect[*place].claim, judged.end).0;
    let missed: Vec<usize> = (0..scenario.expect.len()).filter(|place| ruling(place) != Ruling::Held).collect();
    // An expectation that was not met says more than one that had nothing to judge.
    let place = missed.iter().find(|place| ruling(place) != Ruling::NothingToJudge).or(missed.first())?;
    let broken = match scenario.expect[*place].claim {
        Claim::Holds(promise) => judge.violation(promise),
        _ => None,
    };
    Some(broken.map_or(Goal::Missed(*place), |violation| Goal::Broken(violation.promise)))
}

/// The size of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Extent {
    /// The number of its events.
    pub events: usize,
    /// The number of its faults. Repairs do not count.
    pub faults: usize,
}

/// The smallest scenario that was found.
pub struct Shrunk {
    /// The scenario's text, without the lines that describe its origin.
    pub text: String,
    /// The steps in words, if the scenario has a fixed order of events.
    pub steps: Vec<String>,
    /// The size of the original run.
    pub from: Extent,
    /// The size of the smaller run.
    pub to: Extent,
    /// The number of candidates that were tried.
    pub tries: u64,
    /// Whether the user interrupted the search.
    pub is_interrupted: bool,
}

/// Makes a run smaller. Uses the threads of the current pool; the result does not depend on them.
pub fn shrink(
    registry: &Registry,
    scenario: &Scenario,
    goal: Goal,
    ask: &mut (dyn FnMut(Stand) -> bool + Send),
) -> Result<Shrunk, Failure> {
    shrink_keeping(registry, scenario, goal, &Keep::default(), ask)
}

/// Makes a run smaller as [`shrink`] does, but keeps some parts of the scenario.
pub fn shrink_keeping(
    registry: &Registry,
    scenario: &Scenario,
    goal: Goal,
    keep: &Keep,
    ask: &mut (dyn FnMut(Stand) -> bool + Send),
) -> Result<Shrunk, Failure> {
    shrink_as(Form::Shortest, registry, scenario, goal, keep, ask)
}

/// Makes a scenario smaller, but never fixes the order of its events. So the result remains valid if the protocol sends other messages
/// than before, for example because its mistake was corrected.
pub fn shrink_scenario(
    registry: &Registry,
    scenario: &Scenario,
    goal: Goal,
    ask: &mut (dyn FnMut(Stand) -> bool + Send),
) -> Result<Shrunk, Failure> {
    shrink_as(Form::Scenario, registry, scenario, goal, &Keep::default(), ask)
}

/// The form of the smaller run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    /// A schedule, if it can show the failure, because it is the shortest form.
    Shortest,
    /// A scenario in which the network and the timers determine the order of events.
    Scenario,
}

fn shrink_as(
    form: Form,
    registry: &Registry,
    scenario: &Scenario,
    goal: Goal,
    keep: &Keep,
    ask: &mut (dyn FnMut(Stand) -> bool + Send),
) -> Result<Shrunk, Failure> {
    let runner = registry.prepare(scenario).map_err(|mistake| Failure::Panicked(mistake.to_string()))?;
    let mut going = true;
    let opened = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| {
        going = ask(Stand::default());
        going
    })?;
    let from = extent(opened.session.trace());
    let mut tries = Tries::new(ask);
    let judged = CheckedRun {
        judge: opened.judge,
        over: opened.session.over(),
        end: opened.session.end(),
        events: opened.session.trace().len() as u32,
    };
    let reason = Arc::new(Reason::new(registry, scenario, goal, &judged, keep));
    let as_script = match goal {
        Goal::Broken(promise) if reason.fits_a_schedule && form == Form::Shortest => {
            Case::new(registry, scenario, runner.as_ref(), promise, &reason)
        }
        _ => None,
    };
    let (text, steps, to) = match (as_script, goal) {
        (Some(mut case), Goal::Broken(promise)) => {
            case.shrink(&mut tries);
            text::of_case(registry, &case, promise)?
        }
        _ => {
            let text = {
                let repeats_less = form == Form::Scenario;
                scenario::smaller_tree(registry, scenario, &reason, &judged, repeats_less, &mut tries).pretty()
            };
            let to = extent(open(registry, &text)?.session.trace());
            (text, Vec::new(), to)
        }
    };
    Ok(Shrunk { text, steps, from, to, tries: tries.count(), is_interrupted: tries.is_over() })
}

/// Runs a generated scenario.
fn open(registry: &Registry, text: &str) -> Result<RecordedRun, Failure> {
    let scenario = Scenario::parse("the shrunk scenario", text, None);
    let scenario = scenario.map_err(|mistake| Failure::Panicked(mistake.to_string()))?;
    let runner = registry.prepare(&scenario).map_err(|mistake| Failure::Panicked(mistake.to_string()))?;
    runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true)
}

fn extent(trace: &Trace) -> Extent {
    let is_wrong = |fault: &Fault| !fault.mends() && *fault != Fault::Mark;
    let faults = trace.faults().iter().filter(|record| !record.ends && is_wrong(&record.fault)).count();
    Extent { events: trace.len(), faults }
}

impl Goal {
    /// Returns the failure as an expectation of the smaller scenario.
    fn expectation(self, scenario: &Scenario) -> String {
        match self {
            Goal::Broken(promise) => format!("[Violated({promise})]"),
            Goal::Missed(place) => format!("[Not({})]", scenario.expect[place].text),
        }
    }

    /// Returns the expectation that a correct protocol meets.
    pub fn wish(self, scenario: &Scenario) -> String {
        match self {
            Goal::Broken(promise) => format!("Holds({promise})"),
            Goal::Missed(place) => scenario.expect[place].text.clone(),
        }
    }
}
