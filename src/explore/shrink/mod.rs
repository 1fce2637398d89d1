//! Reduces a failing run to a short scenario with the same failure. A failure is a broken promise, a missed claim, or a panic.
//!
//! 1. `timed` makes the scenario itself smaller. It looks for seeds that fail earlier, replaces streams of requests and faults with the
//!    single ones that happened, and leaves out entries, nodes and time.
//! 2. `script` lists the events of that run step by step, and leaves out the steps that the failure does not need. Not every failure
//!    happens in a script, because nothing has a duration in it. For the same reason, a protocol that acts on time gets none.
//! 3. Steps 1 and 2 are repeated with other seeds, because another failing run may shrink further. Each repetition is a *start*.
//! 4. If the best result is a script, three searches look for a shorter run with other steps.
//! 5. Each fault of the result is left out if the failure remains without it, even if the run then has more events.
//!
//! A run that is stuck is first cut after its critical step, and gets its calm end back afterwards: see `timed/prefix.rs`.
//!
//! If each run starts processes, only a cheap form of step 1 is taken, and then step 5. A schedule that ends in a deadlock goes to `deadlock` instead.
//!
//! `reason` has the rules that each smaller run must meet, and `model` those for its faults. All limits count work and not time, so that the result is the same everywhere.
//!
//! Step 5 exists because a reader takes each fault of the result for a cause.
//!
//! Each result must pass with the correct protocol, if one is known. Otherwise any protocol would "fail" to converge in a run that is cut short.
//! For a student's protocol, the result keeps all that a correct one might need, so it is longer.

mod control;
mod deadlock;
mod failure;
mod keep;
mod model;
mod reason;
mod reduce;
mod scenario;
mod script;
mod timed;
mod tree;

#[cfg(test)]
mod tests;

pub(crate) use control::without_settings;
pub(crate) use failure::counted_events;
pub use keep::Keep;
pub(crate) use model::has_timed_faults;
pub use reduce::{Stand, Tries};
pub use scenario::shrink_unfinished;
pub use script::{found_boots, found_steps};

use crate::{Purpose, RunFailure, first_violation};
use control::Control;
use failure::Sought;
use pessimist_check::{Claim, Judge, Property};
use pessimist_node::{Fault, HandlerFailure, SortedSet};
use pessimist_scenario::syntax::{Body, Kind, Node};
use pessimist_scenario::{CheckedRun, Expectation, Failure, RecordedRun, Registry, Scenario, without_plot};
use pessimist_trace::{Lines, Trace};
use reason::Reason;
use script::Case;
use timed::Timed;

/// Maximum number of starts, and the work after which no further one begins. Our choice: some seconds.
const STARTS: u64 = 12;
const STARTS_WORK: u64 = 4_000_000;

/// A result with at most this number of events is short. Then the protocol keeps its settings, and the search ends after
/// [`STARTS_IN_VAIN`] starts without a smaller result. Our choice: some twenty steps.
const SHORT: usize = 60;
const STARTS_IN_VAIN: u64 = 2;

/// While the result has more events than this, the starts get twice the work. Our choice: its steps do not fit on a screen.
const LONG: usize = 80;

/// The number of events by which a script may be longer than a scenario and still be the result. Our choice: two steps.
const MORE_FOR_STEPS: usize = 4;

/// Maximum work for the scenario and for the script in one start. Our choice: some seconds each.
const TIMED_WORK: u64 = 2_500_000;
const SCRIPT_WORK: u64 = 1_500_000;

/// Maximum work to remove spare operations, and again for spare faults, after the search was stopped. Our choice: some 150 tries of 2,000 steps.
const WORK_AFTER_STOP: u64 = 300_000;

/// Maximum number of events for which a planted bug's run is first shrunk as a script. Our choice. If no correct protocol is known, the
/// script always comes first: it shrinks with the least work, and a student's test stops the search early.
const SHORT_RUN: usize = 1000;

/// The failure that the smaller run must show as well.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goal {
    Broken(Property),
    /// This claim of the scenario, given by its index, is missed.
    Missed(usize),
}

impl Goal {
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
}

/// Returns the failure of a run, or `None` if the run is as its scenario expects.
pub fn goal_of(scenario: &Scenario, judged: &CheckedRun) -> Option<Goal> {
    Purpose::Run.failure_so_far(scenario, &judged.judge, judged.end)?.goal(scenario, &judged.judge)
}

impl RunFailure {
    /// Returns the goal with which this failure is shrunk, if it is about an expectation.
    pub fn goal(&self, scenario: &Scenario, judge: &Judge) -> Option<Goal> {
        match (self.violation(scenario, judge), self) {
            (Some(violation), _) => Some(Goal::Broken(violation.promise)),
            (None, RunFailure::Missed(index) | RunFailure::Unjudged(index)) => Some(Goal::Missed(*index)),
            (None, _) => None,
        }
    }
}

/// Returns a failure as the expectation of a scenario that shows it.
pub fn expected_failure(scenario: &Scenario, goal: Goal) -> String {
    match goal {
        Goal::Broken(property) => format!("Violated({property})"),
        Goal::Missed(index) => format!("Not({})", scenario.expect[index].text),
    }
}

/// Undoes [`expected_failure`] for a missed claim: if a scenario expects only `Not(..)`, returns it with the inner claim.
pub fn without_negation(scenario: &Scenario) -> Option<Scenario> {
    let [Expectation { claim: Claim::Not(_), .. }] = &scenario.expect[..] else { return None };
    let Kind::Word(_, Some(Body::Values(inner))) =
        &without_plot(tree::entries(&scenario.tree, "expect").first()?).kind
    else {
        return None;
    };
    scenario.expecting(&inner.first()?.canonical()).ok()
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

/// Makes a run smaller, but keeps the parts of the scenario in `keep`. Without a goal, the failure is the panic of the protocol's code in
/// this run. Uses the threads of the current pool; the result does not depend on them.
///
/// If `ask` returns false, the search stops. A short last phase still removes operations and faults that the failure does not need.
///
/// If a correct protocol is known, also returns the small scenario with that protocol, which passes. It is known if the scenario's
/// protocol has a planted bug, or if the scenario passes with the protocol that it has without its variant.
pub fn shrink(
    registry: &Registry,
    scenario: &Scenario,
    goal: Option<Goal>,
    keep: &Keep,
    ask: &mut (dyn FnMut(Stand) -> bool + Send),
) -> Result<(Shrunk, Option<Scenario>), Failure> {
    let run = open(registry, scenario, &mut || ask(Stand::default()))?;
    let (sought, tree) = sought_in(scenario, goal, &run)?;
    let reason = Reason::new(registry, scenario, sought, Control::candidates(registry, scenario), keep);
    let mut tries = Tries::new(ask);
    tries.starts_processes = reason.starts_processes;
    let runner = registry
        .prepare(scenario)
        .map_err(|mistake| Failure::Panicked(HandlerFailure::Panic(mistake.to_string())))?;
    if let Some(shrunk) = deadlock::shrink(&reason, scenario, &*runner, &mut tries) {
        return Ok((shrunk, None));
    }

    let events = counted_events(runner.as_ref(), &run.judge, run.session.trace().len() as u32);
    let first =
        Timed::new(&reason, &tree, events as usize).ok_or_else(|| unreadable("its expectation is invalid"))?;
    let prefix = first.up_to_critical_step(&mut tries);
    tries.weight = prefix.as_ref().map_or(1, |prefix| (first.events() / prefix.events().max(1)).max(1) as u64);
    let mut result = smallest(&reason, prefix.as_ref().unwrap_or(&first), &mut tries);
    tries.within(TIMED_WORK, &mut |tries| {
        while result.remove_spare_faults(tries) {
            result.remove_leftovers(tries);
        }
    });
    if tries.is_over() && !reason.starts_processes {
        // Other seeds may have used up all work before a single operation has gone.
        let work = WORK_AFTER_STOP.min(tries.work()) / tries.weight;
        Tries::new(&mut |_| true).within(work, &mut |tries| result.shorten_if_long(tries));

        // A student's test stops the search early, and its story must not blame a fault that plays no part either.
        let work = WORK_AFTER_STOP.min(2 * tries.work()) / tries.weight;
        Tries::new(&mut |_| true).within(work, &mut |tries| _ = result.remove_spare_faults(tries));
    }
    if let (Some(_), Smallest::Timed(timed)) = (&prefix, &mut result) {
        *timed = timed.with_whole_time().unwrap_or(first);
    }
    let (text, steps) = match (result, goal) {
        (Smallest::Script(case), Some(goal)) => {
            let what = reason.sought.property().map_or("invariant".to_owned(), |property| property.to_string());
            case.with_losses()
                .written(&format!("{}: {what} broken", scenario.title), &expected_failure(scenario, goal))?
        }
        (Smallest::Timed(timed), _) => (timed.written(), Vec::new()),
        (Smallest::Script(_), None) => unreachable!("a panic has no script"),
    };
    let small = parse(&text)?;
    let correct = reason.control.as_ref().filter(|_| reason.knows_correct());
    let correct = correct.and_then(|control| tree::scenario(&control.applied_to(&small.tree)));
    let (from, to) = (extent(run.session.trace()), extent(open(registry, &small, &mut || true)?.session.trace()));
    Ok((Shrunk { text, steps, from, to, tries: tries.count(), is_interrupted: tries.is_over() }, correct))
}

/// Makes a scenario smaller, but never fixes the order of its events. So the result remains valid if the protocol sends other messages
/// than before, for example because its mistake was corrected.
pub fn shrink_scenario(
    registry: &Registry,
    scenario: &Scenario,
    goal: Goal,
    ask: &mut (dyn FnMut(Stand) -> bool + Send),
) -> Result<Shrunk, Failure> {
    let run = open(registry, scenario, &mut || ask(Stand::default()))?;
    let ((sought, tree), keep) = (sought_in(scenario, Some(goal), &run)?, Keep::default());
    let event = sought.in_recorded(&run).and_then(|sighting| sighting.event).filter(|_| sought.is_safety());
    let failed_at = event.map(|event| run.session.trace().record(event).time());
    let reason = Reason::new(registry, scenario, sought, Vec::new(), &keep);
    let mut tries = Tries::new(ask);
    let text = scenario::smaller_tree(&reason, tree, failed_at, &mut tries).pretty();
    let (from, to) =
        (extent(run.session.trace()), extent(open(registry, &parse(&text)?, &mut || true)?.session.trace()));
    Ok(Shrunk { text, steps: Vec::new(), from, to, tries: tries.count(), is_interrupted: tries.is_over() })
}

/// Returns the scenario with its end at the first broken promise, and the extent of the whole run. `None` if that promise needs
/// the rest of the run. What follows a violation only costs time, or hides it behind a panic.
pub fn up_to_violation(registry: &Registry, scenario: &Scenario) -> Option<(Scenario, Extent)> {
    let run = open(registry, scenario, &mut || true).ok()?;
    let trace = run.session.trace();
    let first = first_violation(scenario, &run.judge)?;
    let mut tree = scenario.tree.clone();
    timed::end_with(&mut tree, trace, first.event);
    let mut cut = Scenario::parse(&scenario.name, &tree.pretty(), None).ok()?;
    cut.set_seed(scenario.plan.seed);
    let judged = registry.prepare(&cut).ok()?.judge(cut.plan.seed).ok()?;
    let is_kept = goal_of(&cut, &judged) == Some(Goal::Broken(first.promise));
    is_kept.then(|| (cut, extent(trace)))
}

/// Returns the failure of a run, and the scenario with this run's seed and with the failure as its only expectation.
fn sought_in(scenario: &Scenario, goal: Option<Goal>, run: &RecordedRun) -> Result<(Sought, Node), Failure> {
    let sought = match (goal, run.session.panic()) {
        (Some(_), Some(panic)) => return Err(Failure::Panicked(panic.failure.clone())),
        (Some(goal), None) => Sought::from_goal(goal, scenario, &run.judge, run.session.end()),
        (None, _) => Sought::from_panic(run).ok_or_else(|| unreadable("its protocol does not panic"))?,
    };
    let mut tree = scenario.tree.clone();
    match goal {
        Some(goal) => tree::set(&mut tree, "expect", &format!("[{}]", expected_failure(scenario, goal))),
        None => tree::remove(&mut tree, "expect"),
    }
    tree::set(&mut tree, "seed", &scenario.plan.seed.to_string());
    Ok((sought, tree))
}

enum Smallest<'a> {
    Timed(Timed<'a>),
    Script(Case<'a>),
}

impl Smallest<'_> {
    /// Shortens a long result. A schedule loses steps. A scenario loses operations and faults, but only if it still has its streams.
    fn shorten_if_long(&mut self, tries: &mut Tries<'_>) {
        match self {
            Smallest::Timed(timed) if timed.events() > LONG && timed.has_streams() => {
                timed.reduce_lists(&[&["workload"], &["faults"]], tries)
            }
            Smallest::Script(case) if case.extent().0 as usize > LONG => case.shrink(tries),
            _ => {}
        }
    }

    /// Leaves out each fault that the failure does not need. Returns whether there was any.
    fn remove_spare_faults(&mut self, tries: &mut Tries<'_>) -> bool {
        match self {
            Smallest::Timed(timed) => timed.remove_spare_faults(tries),
            Smallest::Script(case) => case.remove_spare_faults(tries),
        }
    }

    /// Leaves out the steps, operations and nodes that were needed only because of these faults.
    fn remove_leftovers(&mut self, tries: &mut Tries<'_>) {
        match self {
            Smallest::Timed(timed) => timed.remove_parts(tries),
            Smallest::Script(case) => case.leave_out(tries),
        }
    }
}

/// The scenario and the script with the fewest events so far.
struct Best<'a> {
    timed: Timed<'a>,
    script: Option<Case<'a>>,
    /// The groups in which a node crashed in any script.
    crashing_groups: SortedSet<String>,
}

impl<'a> Best<'a> {
    fn events(&self) -> usize {
        self.script.as_ref().map_or(usize::MAX, |case| case.extent().0 as usize).min(self.timed.events())
    }

    /// Shrinks one failing run. The first start takes the original run. Later ones take turns: another run with at most three nodes in each
    /// group, one with two, and the best result with more seeds if it is not short.
    fn start(&mut self, number: u64, reason: &'a Reason<'a>, first: &Timed<'a>, tries: &mut Tries<'_>) {
        let is_long = number > 0 && self.events() > SHORT;
        let goes_further = is_long && number.is_multiple_of(3);
        let mut timed = if goes_further { &self.timed } else { first }.for_start(number, is_long);
        tries.within(TIMED_WORK, &mut |tries| {
            if goes_further {
                return timed.shrink_further(tries);
            }
            if number > 0 {
                timed.take_another_run(if number % 3 == 2 { 2 } else { 3 }, tries);
            }
            timed.shrink(tries);
        });
        self.try_script(reason, &timed, tries);
        if timed.size() < self.timed.size() {
            self.timed = timed;
        }
    }

    /// Turns a run into a script, if possible, and shrinks it. Keeps the result if it is shorter than the best script so far.
    fn try_script(&mut self, reason: &'a Reason<'a>, timed: &Timed<'a>, tries: &mut Tries<'_>) {
        let Some(mut case) = reason.fits_a_schedule.then(|| Case::from_run(reason, timed.prepared())).flatten()
        else {
            return;
        };
        self.crashing_groups.extend(case.crashing_groups());
        tries.within(SCRIPT_WORK, &mut |tries| case.shrink(tries));
        if case.extent().0 as usize > SHORT / 2 {
            case.search_briefly(&self.crashing_groups, tries);
        }
        if self.script.as_ref().is_none_or(|best| case.extent() < best.extent()) {
            self.script = Some(case);
        }
    }
}

fn smallest<'a>(reason: &'a Reason<'a>, first: &Timed<'a>, tries: &mut Tries<'_>) -> Smallest<'a> {
    if reason.starts_processes {
        let mut timed = first.clone();
        tries.within(TIMED_WORK, &mut |tries| timed.shrink_frugally(tries));
        return Smallest::Timed(timed);
    }
    let mut best = Best { timed: first.clone(), script: None, crashing_groups: SortedSet::new() };
    if first.events() <= SHORT_RUN || first.has_schedule() || reason.begins_with_script() {
        best.try_script(reason, first, tries);
    }
    let starts = match (first.has_schedule(), first.has_streams()) {
        (true, _) => 0,
        (false, false) => 1,
        (false, true) => STARTS,
    };
    let mut in_vain = 0;
    for start in 0..starts {
        let before = best.events();
        let most_work = if before > LONG { 2 * STARTS_WORK } else { STARTS_WORK };
        if tries.is_over() || tries.work() >= most_work || before <= SHORT && in_vain >= STARTS_IN_VAIN {
            break;
        }
        best.start(start, reason, first, tries);
        in_vain = if best.events() < before { 0 } else { in_vain + 1 };
    }
    if let Some(mut case) = best.script {
        case.shorten(&best.crashing_groups, tries);
        // Numbered steps are easier to read than a scenario, so they may have a few more events.
        if case.extent().0 as usize <= best.timed.events() + MORE_FOR_STEPS {
            return Smallest::Script(case);
        }
    }
    tries.within(TIMED_WORK, &mut |tries| best.timed.remove_chance(tries));
    Smallest::Timed(best.timed)
}

fn parse(text: &str) -> Result<Scenario, Failure> {
    Scenario::parse("the shrunk scenario", text, None)
        .map_err(|mistake| Failure::Panicked(HandlerFailure::Panic(mistake.to_string())))
}

fn unreadable(why: &str) -> Failure {
    Failure::Panicked(HandlerFailure::Panic(format!("the scenario cannot be made smaller: {why}")))
}

fn open(registry: &Registry, scenario: &Scenario, goes_on: &mut dyn FnMut() -> bool) -> Result<RecordedRun, Failure> {
    let runner = registry
        .prepare(scenario)
        .map_err(|mistake| Failure::Panicked(HandlerFailure::Panic(mistake.to_string())))?;
    runner.open_to_panic(scenario.plan.seed, Lines::None, &mut |_, _| goes_on())
}

fn extent(trace: &Trace) -> Extent {
    let is_wrong = |fault: &Fault| !fault.mends() && *fault != Fault::Mark;
    let faults = trace.faults().iter().filter(|record| !record.ends && is_wrong(&record.fault)).count();
    Extent { events: trace.len(), faults }
}
