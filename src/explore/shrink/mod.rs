//! Reduces a failing run to the smallest scenario that breaks the same promise or misses the same claim.
//!
//! It first works with a script, which lists the events of the run step by step. It leaves out steps, nodes and
//! settings as long as the promise is still broken. If an exhaustive search of a small model with the same nodes
//! finds a shorter run, it takes that one. If an additional step somewhere makes more of the script unnecessary, it
//! takes that as well. In a script, clocks stand still and nothing has a random duration. So failures that depend on
//! clocks or on time do not happen in it. For these it makes the scenario itself smaller: it leaves out faults,
//! operations, nodes and settings.

mod case;
mod reason;
mod reduce;
mod scenario;
mod shorter_runs;
mod tree;

#[cfg(test)]
mod tests;

pub use reason::Keep;
pub use reduce::{Stand, Tries};
pub use scenario::shrink_unfinished;

use crate::unexpected;
use case::{Case, Target};
use pessimist_check::{Claim, Property, Ruling, Violation};
use pessimist_kernel::{Choice, Schedule};
use pessimist_node::{EventId, Fact, Fault};
use pessimist_scenario::{CheckedRun, Failure, RecordedRun, Registry, Scenario};
use pessimist_trace::{EventKind, Lines, Trace, fact_words};
use reason::Reason;

/// The failure that the smaller run must show as well.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goal {
    Broken(Property),
    /// This claim of the scenario, given by its index, is missed.
    Missed(usize),
}

impl Goal {
    /// Returns the failure as an expectation of the smaller scenario.
    fn expectation(self, scenario: &Scenario) -> String {
        match self {
            Goal::Broken(property) => format!("[Violated({property})]"),
            Goal::Missed(index) => format!("[Not({})]", scenario.expect[index].text),
        }
    }

    /// Returns the expectation that a correct protocol meets.
    pub fn wish(self, scenario: &Scenario) -> String {
        match self {
            Goal::Broken(property) => format!("Holds({property})"),
            Goal::Missed(index) => scenario.expect[index].text.clone(),
        }
    }

    pub fn words(self, scenario: &Scenario) -> String {
        match self {
            Goal::Broken(property) => format!("{property} is broken"),
            Goal::Missed(index) => format!("{} is missed", scenario.expect[index].text),
        }
    }

    /// Returns the broken property, unless it is a liveness property.
    fn broken_safety(self) -> Option<Property> {
        match self {
            Goal::Broken(property) if !property.is_liveness() => Some(property),
            _ => None,
        }
    }
}

/// Returns the failure of a run, or `None` if the run is as its scenario expects.
pub fn goal_of(scenario: &Scenario, judged: &CheckedRun) -> Option<Goal> {
    let judge = &judged.judge;
    if let Some(violation) = unexpected(scenario, judge).min_by_key(|violation| violation.event) {
        return Some(Goal::Broken(violation.promise));
    }
    let ruling = |index: &usize| judge.ruling(&scenario.expect[*index].claim, judged.end).0;
    let missed: Vec<usize> = (0..scenario.expect.len()).filter(|index| ruling(index) != Ruling::Held).collect();
    // An expectation that was not met says more than one that had nothing to judge.
    let index = missed.iter().find(|index| ruling(index) != Ruling::NothingToJudge).or(missed.first())?;
    let broken = match scenario.expect[*index].claim {
        Claim::Holds(property) => judge.violation(property),
        _ => None,
    };
    Some(broken.map_or(Goal::Missed(*index), |violation| Goal::Broken(violation.promise)))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Extent {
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
    pub from: Extent,
    pub to: Extent,
    /// The number of candidates that were tried.
    pub tries: u64,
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
    let opened = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| ask(Stand::default()))?;
    let from = extent(opened.session.trace());
    let mut tries = Tries::new(ask);
    let judged = CheckedRun {
        judge: opened.judge,
        over: opened.session.over(),
        end: opened.session.end(),
        events: opened.session.trace().len() as u32,
    };
    let reason = Reason::new(registry, scenario, goal, &judged, keep);
    let as_script = match goal {
        Goal::Broken(property) if reason.fits_a_schedule && form == Form::Shortest => {
            Case::new(Target { registry, property, reason: &reason }, scenario, runner.as_ref())
        }
        _ => None,
    };
    let (text, steps, to) = match as_script {
        Some(mut case) => {
            case.shrink(&mut tries);
            as_schedule(&case)?
        }
        None => {
            let repeats_less = form == Form::Scenario;
            let text =
                scenario::smaller_tree(registry, scenario, &reason, &judged, repeats_less, &mut tries).pretty();
            let to = extent(open(registry, &text)?.session.trace());
            (text, Vec::new(), to)
        }
    };
    Ok(Shrunk { text, steps, from, to, tries: tries.count(), is_interrupted: tries.is_over() })
}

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

/// Maximum number of effects that are described next to a step. Our choice: one line.
const MAX_EFFECTS: usize = 2;

/// Returns a script as a scenario with a schedule, its steps in words, and the size of its run.
fn as_schedule(case: &Case<'_>) -> Result<(String, Vec<String>, Extent), Failure> {
    let (Target { registry, property, .. }, cluster) = (case.target, &case.scenario().plan.cluster);
    let schedule =
        Schedule { steps: case.steps.clone(), tick: case.script.tick, syncs_at_once: case.script.syncs_at_once };
    let questions = case.script.cues.iter().filter_map(|cue| cue.act.question());
    let mut scenario = case.scenario().clone();
    tree::set_workload(&mut scenario.tree, cluster, questions);
    let title = format!("\"{}: {property} broken\"", scenario.title.replace(['"', '\\'], "'"));
    tree::set(&mut scenario.tree, "title", &title);
    tree::sort_fields(&mut scenario.tree);
    let expect = [format!("Violated({property})")];
    let opened = open(registry, &scenario.laid_down(&schedule, &expect, &[]))?;
    let broken = opened.judge.violation(property);
    let last = schedule.steps.len();
    let notes: Vec<String> = (1..=last).map(|step| describe_effects(&opened, step, broken.as_ref())).collect();
    let steps = notes.iter().zip(1..).map(|(note, step)| {
        // The first event of a step is the step itself. Its effects follow.
        let what = events_of_step(opened.session.trace(), step).next();
        let mut what = what.map_or_else(String::new, |event| fact_words(opened.session.trace(), event));
        if let Choice::Duplicate(_) = schedule.steps[step - 1].choice {
            what += ", which the network duplicates";
        }
        if note.is_empty() { what } else { format!("{what}; {note}") }
    });
    let steps = steps.collect();
    Ok((scenario.laid_down(&schedule, &expect, &notes), steps, extent(opened.session.trace())))
}

/// Returns the events of a step. The steps of a schedule are a millisecond apart.
fn events_of_step(trace: &Trace, step: usize) -> impl Iterator<Item = EventId> {
    trace.ids().filter(move |event| trace.record(*event).time().0 == step as u64 * 1_000_000)
}

fn describe_effects(opened: &RecordedRun, step: usize, broken: Option<&Violation>) -> String {
    let trace = opened.session.trace();
    let events: Vec<EventId> = events_of_step(trace, step).collect();
    if let Some(violation) = broken.filter(|violation| events.contains(&violation.event)) {
        return format!("BROKEN: {}", violation.headline);
    }
    let facts = events
        .iter()
        .filter(|event| trace.record(**event).kind() == EventKind::Fact && adds_information(trace, **event));
    let mut effects: Vec<String> = facts.map(|event| fact_words(trace, *event)).collect();
    let more = effects.len().saturating_sub(MAX_EFFECTS);
    effects.truncate(MAX_EFFECTS);
    if more > 0 {
        effects.push(format!("{more} more"));
    }
    effects.join("; ")
}

/// Returns whether a fact adds information to its step. A candidate's vote for itself, for example,
/// does not.
fn adds_information(trace: &Trace, event: EventId) -> bool {
    match trace.fact(event) {
        Some(Fact::Voted { candidate, .. }) => trace.node(event) != Some(*candidate),
        _ => true,
    }
}
