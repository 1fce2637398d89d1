//! Finds the faults that are needed for an outcome, by repeating the run without each of them.
//!
//! A fault that appears in a trace near a violation did not necessarily cause it. So the run is repeated without each single fault, and
//! without each unusual setting that applies from the start. Every random draw has its own key, so everything else stays the same, except
//! for the consequences. A fault is *needed* if the outcome does not happen without it.
//!
//! If two faults would each be enough, neither is needed. One of them is then named as *replaceable*.
//!
//! If the run is too long to repeat, no fault is named as a cause.

pub mod guess;
mod messages;
mod occurrences;
mod outcome;
mod parts;
mod schedule;
mod trials;

pub use messages::is_matching_send;
pub use parts::count_faults_from_start;

use super::runner::Runner;
use super::work::Work;
use outcome::{Broken, Outcome};
use parts::Part;
use pessimist_check::{Claim, Judge, Property, Violation, deciders, definition_of};
use pessimist_explain::{Blame, Causes, Certainty, NeededFault, RunIndex, bearing_faults};
use pessimist_kernel::{Plan, Trigger};
use pessimist_node::{EventId, Fact, Fault};
use pessimist_trace::Trace;
use std::sync::OnceLock;
use trials::{Trials, events_until, horizon};

/// Maximum number of events in all runs for the causes of a violation. Our choice: less than a second.
const EVENTS: usize = 1_500_000;
/// The same maximum for other outcomes, because their runs are recorded and a film explains many of them; and for runs that start
/// processes.
const RECORDED_EVENTS: usize = 400_000;
/// Minimum number of runs for which a search is started.
const FEWEST_RUNS: usize = 8;
/// Maximum number of faults in a simple explanation. If an outcome needs more, most of them only set the timing of the run.
const FEW_FAULTS: usize = 4;
/// Maximum number of replaceable faults next to needed ones.
const REPLACEABLE: usize = 2;
/// Number of additional runs for finding replaceable faults if no fault is needed.
const SPARE_RUNS: usize = 24;

/// Maximum number of calls for which an explanation searches for a causal or a sequential order. Our choice: the size of a lesson.
const FEW_CALLS: usize = 24;

/// The outcome to explain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    Broken(Property, EventId),
    /// This client receives this answer, or gives up.
    Told(EventId),
    /// Nodes elect a leader although they have one. The event is a step of that election, or the victory.
    Elected(EventId),
}

/// Returns the faults that are needed for an outcome: without any one of them the outcome would be different. If no single fault is
/// needed, because others would take its place, returns faults that are enough together. The result also has the messages that
/// matter, and says how certain it is.
///
/// It has no faults if the outcome happens without any fault. If the run is too long to repeat, returns the
/// faults that can have influenced the outcome according to the trace. Returns `None` if nothing can be left out,
/// because rules refer to events by their numbers.
pub fn find_causes(runner: &dyn Runner, plan: &Plan, run: &RunIndex, effect: Effect) -> Option<Causes> {
    if names_events(plan) {
        return None;
    }

    let trace = run.trace;
    let outcome = match effect {
        Effect::Told(event) => Outcome::Told(event),
        Effect::Elected(event) => Outcome::Elected(event),
        Effect::Broken(property, event) => match violation_at(runner, plan, trace, property, event) {
            Some(broken) => Outcome::Broken(Box::new(broken)),
            None => return Some(guess(run, event)),
        },
    };
    let found = search(runner, plan, trace, &outcome, &Work::default());
    Some(found.unwrap_or_else(|| guess(run, outcome.event())))
}

/// The violations of a run, which the explanations of all its events share.
pub(super) struct Findings {
    judge: Judge,
    violations: Vec<Violation>,
    /// The violations of the properties that need a search. It is made when the first answer is explained.
    disorders: OnceLock<Vec<Violation>>,
}

impl Findings {
    /// Judges a run again. Returns `None` if it is too long for that.
    pub(super) fn from_run(runner: &dyn Runner, plan: &Plan, trace: &Trace) -> Option<Findings> {
        let judge = (trace.len() * FEWEST_RUNS <= most_events(runner)).then(|| runner.judge(plan.seed).ok())??.judge;
        let checked = Property::ALL
            .iter()
            .filter(|property| !definition_of(**property).is_searched && property.parts().len() == 1);
        let violations = checked.filter_map(|property| judge.violation(*property)).collect();
        Some(Findings { judge, violations, disorders: OnceLock::new() })
    }

    /// Iterates over the violations that the judge finds at an event.
    fn at(&self, trace: &Trace, event: EventId) -> impl Iterator<Item = &Violation> {
        let checked = self.violations.iter().filter(move |it| it.event == event);
        let is_of_call = matches!(trace.fact(event), Some(Fact::Returned { .. })) || trace.operation(event).is_some();
        let is_short = trace.operations().len() <= FEW_CALLS;
        let disorders = is_of_call.then(|| self.disorders.get_or_init(|| self.search(is_short)));
        checked.chain(disorders.into_iter().flatten().filter(move |it| it.event == event))
    }

    /// Searches for an order of the calls. The searches for the weaker properties can take long, so they need a short history.
    fn search(&self, is_short: bool) -> Vec<Violation> {
        // A history that is linearizable keeps the weaker properties too.
        let Some(first) = self.judge.violation(Property::Linearizable) else { return Vec::new() };

        // The table has the stronger ones first, but the violation of a weaker one says more.
        let searched = Property::ALL.iter().rev().filter(|property| definition_of(**property).is_searched);
        let weaker = searched.filter(|property| is_short && **property != Property::Linearizable);
        std::iter::once(first).chain(weaker.filter_map(|property| self.judge.violation(*property))).collect()
    }

    /// Returns the violations at an event that a reader cares about. A FIFO broadcast, for example, does not promise a total order.
    pub(super) fn blames(&self, trace: &Trace, event: EventId, claims: &[Claim]) -> Vec<Blame> {
        let is_promised = |violation: &&Violation| {
            let promise = violation.promise;
            let names = |claim: &Claim| matches!(claim, Claim::Holds(it) | Claim::Violated(it) if it.parts().contains(&promise));
            let is_always_checked =
                promise != Property::SinglePrimary && self.judge.violations().any(|it| it.promise == promise);
            // A wrong answer surprises, whatever was promised.
            claims.is_empty() || claims.iter().any(names) || is_always_checked || promise == Property::Linearizable
        };
        self.at(trace, event).filter(is_promised).map(blame_of).collect()
    }
}

/// Returns what an explanation must know of a violation.
pub fn blame_of(violation: &Violation) -> Blame {
    Blame {
        at: violation.event,
        culprits: violation.culprits.clone(),
        deciders: deciders(violation.promise),
        has_picture: !violation.picture.is_empty(),
    }
}

/// Returns the causes of an event at which a property was violated, or of another [`Outcome`];
/// `None` for any other event.
pub(super) fn causes_behind(
    runner: &dyn Runner,
    plan: &Plan,
    trace: &Trace,
    findings: Option<&Findings>,
    event: EventId,
    work: &Work,
) -> Option<Causes> {
    let broken =
        |findings: &Findings| Broken::from_judge(&findings.judge, findings.at(trace, event).next()?.promise, event);
    let outcome = match findings.and_then(broken) {
        Some(broken) => Outcome::Broken(Box::new(broken)),
        None => Outcome::from_event(trace, event)?,
    };
    match &outcome {
        Outcome::Broken(broken) if names_events(plan) => {
            Some(guess::guess_causes(&RunIndex::from_trace(trace), &broken.violation.culprits, event))
        }
        _ if names_events(plan) => None,
        _ => Some(search_or_guess(runner, plan, trace, &outcome, work)),
    }
}

/// Returns the causes of the event at which the condition of a claim becomes false. The runner must follow that condition.
pub(super) fn causes_of_false(
    runner: &dyn Runner,
    plan: &Plan,
    trace: &Trace,
    (event, claim): (EventId, &Claim),
    work: &Work,
) -> Option<Causes> {
    (!names_events(plan))
        .then(|| search_or_guess(runner, plan, trace, &Outcome::False(event, Box::new(claim.clone())), work))
}

/// Returns whether rules refer to events by their numbers, which change if a fault is left out.
pub(super) fn names_events(plan: &Plan) -> bool {
    plan.rules.iter().any(|rule| matches!(rule.trigger, Trigger::Event { .. }))
}

/// Finds a violation again, if possible without running to the end. Returns `None` if the run is too long to repeat.
fn violation_at(
    runner: &dyn Runner,
    plan: &Plan,
    trace: &Trace,
    property: Property,
    event: EventId,
) -> Option<Broken> {
    let judged = |until| {
        let is_short = events_until(trace, until) * FEWEST_RUNS <= most_events(runner);
        let run = is_short.then(|| runner.replanned(Plan { until, ..plan.clone() }).judge(plan.seed).ok())??;
        Broken::from_judge(&run.judge, property, event)
    };
    let soon = if plan.schedule.is_some() { plan.until } else { horizon(plan, trace.get(event)?.time()) };
    judged(soon).filter(|broken| broken.is_final || soon == plan.until).or_else(|| judged(plan.until))
}

fn most_events(runner: &dyn Runner) -> usize {
    if runner.protocol().starts_processes { RECORDED_EVENTS } else { EVENTS }
}

fn guess(run: &RunIndex, event: EventId) -> Causes {
    Causes { needed: bearing_faults(run, event), certainty: Certainty::Guessed, ..Causes::default() }
}

fn search_or_guess(runner: &dyn Runner, plan: &Plan, trace: &Trace, outcome: &Outcome, work: &Work) -> Causes {
    search(runner, plan, trace, outcome, work).unwrap_or_else(|| guess(&RunIndex::from_trace(trace), outcome.event()))
}

/// Repeats the run without its faults. Returns `None` if it is too long for that, or if the repetitions show no cause.
fn search(runner: &dyn Runner, plan: &Plan, trace: &Trace, outcome: &Outcome, work: &Work) -> Option<Causes> {
    let budget = if matches!(outcome, Outcome::Broken(_)) { most_events(runner) } else { RECORDED_EVENTS };
    if plan.schedule.is_some() {
        return schedule::search(runner, plan, trace, outcome, budget, work);
    }
    let (trials, parts) = Trials::new(runner, plan, trace, outcome, budget, work)?;
    let all: Vec<&Part> = parts.iter().collect();
    if all.is_empty() || needs_no_fault(&trials, &all) {
        let certainty = if all.is_empty() { Certainty::Verified } else { Certainty::NeedsNone };
        return Some(Causes { messages: messages::silent_writes(&trials), certainty, ..Causes::default() });
    }
    let (mut needed, mut untried) = (Vec::new(), 0);
    find_needed(&trials, &all, &mut needed, &mut untried);
    // A slow link can seem to take the place of any fault, because its messages are still in flight at the end.
    if needed.is_empty() && untried == 0 && trials.require_lasting() {
        find_needed(&trials, &all, &mut needed, &mut untried);
    }
    needed.reverse();
    let losses = messages::losses(&trials, &needed);
    let replaceable =
        if untried == 0 || needed.is_empty() { find_replaceable(&trials, &all, &needed) } else { Vec::new() };
    if needed.is_empty() && replaceable.is_empty() {
        return None;
    }
    let messages = losses.iter().map(|(_, lost)| *lost).chain(messages::silent_writes(&trials)).collect();
    // A rule that drops many messages is named by the drop that matters.
    let fault = |part: &&Part| {
        let send = losses.iter().find(|it| it.0 == *part).and_then(|(_, lost)| trace.record(*lost).cause());
        let drop = trace.faults().iter().find(|record| send.is_some() && trace.record(record.event).cause() == send);
        let drop = drop.filter(|record| matches!(record.fault, Fault::Drop(..)));
        drop.map(|record| NeededFault { event: record.event, from_start: None })
            .or_else(|| part.fault(plan, trace, outcome.event()))
    };
    let faults = |parts: &[&Part]| parts.iter().filter_map(fault).collect();
    let certainty = match if needed.is_empty() { 0 } else { untried } {
        _ if needed.iter().chain(&replaceable).any(|part| trials.is_vague(part)) => Certainty::Guessed,
        0 => Certainty::Verified,
        untried => Certainty::Untried(untried),
    };
    Some(Causes { needed: faults(&needed), replaceable: faults(&replaceable), messages, certainty })
}

/// Returns whether the outcome happens without any fault, and not only because that run ends while messages are in flight.
fn needs_no_fault(trials: &Trials, all: &[&Part]) -> bool {
    if !trials.happens_without_faults(all) {
        return false;
    }
    !trials.require_lasting() || trials.happens_without_faults(all)
}

/// Adds the parts without which the outcome does not happen, the latest first, and counts those for which no run is left.
///
/// If there are more parts than runs, a group of parts is left out at once, and its parts are tried only if the outcome changes.
fn find_needed<'p>(trials: &Trials, parts: &[&'p Part], needed: &mut Vec<&'p Part>, untried: &mut usize) {
    if parts.len() <= trials.runs_left() {
        needed.extend(parts.iter().rev().filter(|part| !trials.happens_without(&[part])));
        return;
    }
    let (earlier, later) = parts.split_at(parts.len() / 2);
    for half in [later, earlier] {
        if trials.runs_left() == 0 {
            *untried += half.len();
        } else if half.len() <= trials.runs_left() / 2 || !trials.happens_without(half) {
            find_needed(trials, half, needed, untried);
        }
    }
}

/// Returns the parts that it takes besides the needed ones, preferring late ones. Returns none if there are too many to explain anything, or if
/// no run is left.
fn find_replaceable<'p>(trials: &Trials, all: &[&'p Part], needed: &[&Part]) -> Vec<&'p Part> {
    let others: Vec<&Part> = all.iter().copied().filter(|part| !needed.contains(part)).collect();
    if needed.is_empty() {
        trials.allow(SPARE_RUNS);
        // Each of two faults may cause the outcome at another node. The one to name belongs to the node of this run.
        trials.require_same_node();
    }
    // A fault after the last event that the checker blames is the least likely cause.
    let last = trials.outcome.last_event();
    let (early, late) =
        others.split_at(others.partition_point(|part| !matches!(part, Part::Rule(_, event) if *event > last)));
    let (mut groups, mut left_out, mut kept) = (vec![early, late], Vec::new(), Vec::new());
    let is_too_many = |kept: &[&Part]| needed.len() > FEW_FAULTS || (!needed.is_empty() && kept.len() > REPLACEABLE);
    while let Some(group) = groups.pop() {
        if trials.runs_left() == 0 || is_too_many(&kept) {
            return Vec::new();
        }
        match group {
            _ if group.is_empty() || trials.happens_without(&[&left_out, group].concat()) => left_out.extend(group),
            [part] => kept.push(*part),
            _ => groups.extend([&group[group.len() / 2..], &group[..group.len() / 2]]),
        }
    }
    if is_too_many(&kept) { Vec::new() } else { kept }
}
