//! Finds the step after which a run can no longer reach its goal: the critical transition of MaceMC (Killian, Anderson, Jhala and Vahdat,
//! "Life, Death, and the Critical Transition", NSDI 2007).
//!
//! A prefix of the run *recovers* if one of its [calm ends](CalmSettings) reaches the goal. Early prefixes recover and the whole run does not,
//! so a binary search finds a step between the two kinds. MaceMC continues a prefix with random walks. We try a few fixed timings, so the
//! result is evidence and no proof, and it is the same on every machine.
//!
//! A step that changes nothing is not called critical. Mostly it is a bystander's, and merely the first after some deadline.
//!
//! Clients keep their planned requests in a calm end. Otherwise the first request that meets earlier damage would be blamed for it.
//!
//! A calm end delays a message on an ordered link only briefly, because a blocked link is a partition, and a failure detector may then repair
//! the damage.

mod aftermath;

use super::longer::events_to_go_on;
use super::runner::{CheckedRun, RecordedRun, Runner};
use super::session::Session;
use super::stalls::{lacks_progress, stall_lines};
use aftermath::{Aftermath, named_nodes};
use pessimist_check::{Claim, Miss, Ruling, Since};
use pessimist_explain::{Beat, Caption, CaptionKind, Chart, ChartRequest, Importance, Sign};
use pessimist_kernel::{CalmSettings, Plan, running_on};
use pessimist_node::{EventId, Fault, SimTime};
use pessimist_trace::{EventKind, Trace, plain};
use std::sync::Arc;

/// Number of calm ends that a prefix gets. Our choice: two extreme timings, and four random ones.
const CALM_ENDS: u32 = 6;

/// Maximum number of events in all runs of a search, and in runs that start processes. Our choice: some seconds.
const EVENTS: usize = 3_000_000;
const PROCESS_EVENTS: usize = 200_000;

/// Minimum number of runs for which a search is started.
const FEWEST_RUNS: usize = 40;

/// The result of giving calm ends to the prefixes of a run that misses a goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recovery {
    /// The run recovers before the step of this event, and not after it.
    LostAt(EventId),
    /// The same, but only if requests stop too. With its requests, the run misses the goal even without faults.
    LostWithoutFaults(EventId),
    /// The run recovers before this step and not after it, but the step changes nothing.
    TooLateAt(EventId),
    /// Not even the start of the run recovers.
    Never,
    /// The whole run recovers.
    StillPossible,
}

impl Recovery {
    /// Returns the first event of the critical step, if there is one.
    pub fn step(self) -> Option<EventId> {
        match self {
            Recovery::LostAt(event) | Recovery::LostWithoutFaults(event) => Some(event),
            Recovery::TooLateAt(_) | Recovery::Never | Recovery::StillPossible => None,
        }
    }

    /// Returns the first event after which the run does not recover, whether or not its step is to blame.
    pub fn turning_point(self) -> Option<EventId> {
        if let Recovery::TooLateAt(event) = self { Some(event) } else { self.step() }
    }

    /// Draws the reason for the critical step, and then what the nodes do that a verdict names. If only time has passed, it draws their
    /// last changes instead of a reason. Returns `None` if the run has no turning point.
    pub fn chart(self, session: &mut dyn Session, claim: &Claim, verdict: &str) -> Option<Chart> {
        let event = self.turning_point()?;
        let mut chart = match self.step() {
            Some(critical) => {
                if let Some(simulation) = session.simulation(critical) {
                    simulation.mark_critical(critical, claim);
                }
                session.chart(ChartRequest::new(critical))
            }
            None => Chart::of_steps("STEPS", event, Vec::new()),
        };

        let named = named_nodes(session.trace().cluster(), verdict);
        let mut aftermath = Aftermath::new(session, named);
        let mut steps = if self.step().is_none() { aftermath.rows_before(event) } else { Vec::new() };
        steps.extend(aftermath.rows_after(event));

        // They come right after the event itself, so that a diagram has room for them.
        let beat = |(event, words): (EventId, String)| Beat {
            events: vec![event],
            captions: vec![Caption::new(event, CaptionKind::Sentence(Sign::None), plain(&words))],
            importance: Importance::Hinge,
        };
        let position = chart.beats.len().min(1);
        chart.beats.splice(position..position, steps.into_iter().map(beat));
        Some(chart)
    }

    /// Says what was tried.
    pub fn summary(self) -> Vec<String> {
        let tried = format!("{CALM_ENDS} calm ends (the run goes on without new faults, with other timings)");
        let text = match self {
            Recovery::LostAt(event) => format!(
                "{event} is critical, the point of no return: {tried} all miss the goal if they begin after it. \
                Just before it, one reaches the goal"
            ),
            Recovery::LostWithoutFaults(event) => format!(
                "{tried} all miss the goal, even from the start. If requests stop too, {event} is critical, the point of no \
                return: one reaches the goal from just before it, and none from after it"
            ),
            Recovery::TooLateAt(event) => format!(
                "after {event} it is too late: {tried} all miss the goal. That step changes nothing. Unless it \
                ignores a message that is needed, only time has passed"
            ),
            Recovery::Never => {
                format!("the run also misses the goal if no fault begins at all, with each of {CALM_ENDS} timings")
            }
            Recovery::StillPossible => {
                "the run is not stuck for ever: it still reaches the goal if it goes on without faults".to_owned()
            }
        };
        stall_lines("tried", &text)
    }
}

/// Searches for the critical step of a run that misses a claim. `plan` is that of the run, with its seed.
///
/// `goes_on` receives the number of calm ends so far. Returns `None` if it stops the search, if the claim is not about progress, if the
/// run has a schedule or is too long, or if a run without faults does not put the claim to the test.
pub fn find_critical_step(
    runner: &dyn Runner,
    plan: &Plan,
    run: &RecordedRun,
    claim: &Claim,
    goes_on: &mut dyn FnMut(u32) -> bool,
) -> Option<Recovery> {
    let trace = run.session.trace();
    let events_left = if runner.protocol().starts_processes { PROCESS_EVENTS } else { EVENTS };
    let can_repeat =
        plan.schedule.is_none() && run.session.panic().is_none() && trace.len() * FEWEST_RUNS <= events_left;
    if !can_repeat || !misses_goal(run, claim) {
        return None;
    }

    let mut search = Search {
        runner,
        plan,
        trace,
        claim,
        goes_on,
        events_left,
        tried: 0,
        is_possible: false,
        was_untested: false,
    };
    let steps = steps_from_start(trace);
    if search.recovers(*steps.last()?, true)? {
        return Some(Recovery::StillPossible);
    }

    // Without a single result, this runner has no calm ends.
    search.is_possible.then_some(())?;
    search.was_untested = false;
    if search.recovers(steps[0], true)? {
        return search.bisect(&steps, true).map(|event| blame(run, event, Recovery::LostAt));
    }

    // A call that waits for a fault is never made in these trials. Then a correct protocol misses the goal too, and they show nothing.
    if search.was_untested {
        return None;
    }
    if !trace.operations().is_empty() && search.recovers(steps[0], false)? {
        return search.bisect(&steps, false).map(|event| blame(run, event, Recovery::LostWithoutFaults));
    }
    Some(Recovery::Never)
}

/// Returns the result for the first step that does not recover. `critical` makes the result for a step that has done something.
fn blame(run: &RecordedRun, event: EventId, critical: fn(EventId) -> Recovery) -> Recovery {
    let changes_nothing =
        run.session.fork(&Arc::default()).is_some_and(|mut fork| changes_nothing(&mut *fork, event));
    if changes_nothing { Recovery::TooLateAt(event) } else { critical(event) }
}

/// Returns whether a step leaves the state of its node as it is, declares no fact, and is no fault or loss.
fn changes_nothing(session: &mut dyn Session, step: EventId) -> bool {
    let trace = session.trace();
    let is_routine = matches!(trace.record(step).kind(), EventKind::Deliver | EventKind::TimerFired);
    let Some(node) = trace.node(step).filter(|_| is_routine) else { return false };

    let is_fact_or_fault = |event: EventId| matches!(trace.record(event).kind(), EventKind::Fact | EventKind::Fault);
    let later = trace.ids().skip_while(|event| *event <= step);
    let has_done_more = later.take_while(|event| is_effect(trace, *event)).any(is_fact_or_fault);

    // If the state is not known, it may have changed.
    !has_done_more && session.state(step, node).is_some() && session.changes(step).is_empty()
}

/// Returns whether an event belongs to the step before it: a message, a fact, or the fault of a message.
fn is_effect(trace: &Trace, event: EventId) -> bool {
    let record = trace.record(event);
    let is_fault_of_message = record.kind() == EventKind::Fault && record.cause().is_some();
    matches!(record.kind(), EventKind::Send | EventKind::Fact) || is_fault_of_message
}

/// Returns whether a run never gets to the goal of a claim. Counts and deadlines are left out: no single step decides them.
fn misses_goal(run: &RecordedRun, claim: &Claim) -> bool {
    let end = run.session.end();
    let is_count = matches!(claim, Claim::AtLeast(..) | Claim::AtMost(..));
    let is_late = matches!(run.judge.miss(claim, end), Some(Miss::Late(_) | Miss::Unjudged));
    lacks_progress(&run.judge, claim, end) && !is_count && !is_late
}

/// Returns an event of each step, from the last of the first boots on.
fn steps_from_start(trace: &Trace) -> Vec<EventId> {
    let steps: Vec<EventId> = trace.ids().filter(|event| !is_effect(trace, *event)).collect();
    let boots = steps.iter().take_while(|event| trace.record(**event).kind() == EventKind::Boot).count();
    steps[boots.saturating_sub(1)..].to_vec()
}

/// Returns the last request, fault or repair of a run.
fn last_input(trace: &Trace) -> EventId {
    let fault = trace.faults().iter().rfind(|record| record.fault != Fault::Mark).map(|record| record.event);
    let request = trace.operations().last().map(|record| record.event);
    fault.max(request).unwrap_or(EventId(0))
}

struct Search<'a> {
    runner: &'a dyn Runner,
    plan: &'a Plan,
    trace: &'a Trace,
    claim: &'a Claim,
    goes_on: &'a mut dyn FnMut(u32) -> bool,
    events_left: usize,
    tried: u32,
    /// Whether any calm end has had a result.
    is_possible: bool,
    /// Whether a calm end has missed the goal without putting it to the test.
    was_untested: bool,
}

impl Search<'_> {
    /// Returns a step that does not recover although the one before it does. The first step must recover, and the last one must not.
    fn bisect(&mut self, steps: &[EventId], has_requests: bool) -> Option<EventId> {
        let (mut live, mut dead) = (0, steps.len() - 1);

        // A dead prefix costs all its calm ends, and most of a long run comes after its last input. So the search begins there, and goes
        // forward in growing strides.
        let input = last_input(self.trace);
        let mut next = steps.partition_point(|step| *step < input);
        let mut stride = 4;
        while live + 1 < dead {
            let probe = next.clamp(live + 1, dead - 1);
            if self.recovers(steps[probe], has_requests)? {
                live = probe;
                stride *= 2;
            } else {
                dead = probe;
            }
            next = if dead == steps.len() - 1 { live.midpoint(dead).min(live + stride) } else { live.midpoint(dead) };
        }
        Some(steps[dead])
    }

    /// Returns whether a calm end after the step of an event reaches the goal; `None` if the search must stop.
    fn recovers(&mut self, last: EventId, has_requests: bool) -> Option<bool> {
        let runner = self.runner.replanned(self.calm_plan(last));
        let only_end = matches!(self.claim, Claim::Eventually { after: Some(Since::RunEnd), .. });

        for number in 0..CALM_ENDS {
            (self.goes_on)(self.tried).then_some(())?;
            self.tried += 1;

            // A run in which the protocol's code fails has not recovered.
            let end = CalmSettings { number, has_requests, has_fixed_delays: false };
            let Some(run) = runner.judge_calmly(self.plan.seed, last, end, only_end) else { continue };
            self.is_possible = true;
            self.events_left = self.events_left.checked_sub(run.events as usize)?;

            let is_late = matches!(run.judge.miss(self.claim, run.end), Some(Miss::Late(_)));
            if is_late || run.judge.ruling(self.claim, run.end).0 == Ruling::Held {
                return Some(true);
            }
            self.was_untested |= self.is_untested(&run);
        }
        Some(false)
    }

    /// Returns whether a calm end lacks the call or the moment that the claim is about, or has answered all its calls but lacks others.
    fn is_untested(&self, run: &CheckedRun) -> bool {
        let missed = run.judge.miss(self.claim, run.end);
        let lacks_subject = matches!(missed, Some(Miss::NeverHappened | Miss::Unjudged | Miss::Postponed));

        let calls = || run.judge.history().operations();
        let lacks_calls = calls().count() < self.trace.operations().len() && calls().all(|call| call.ended.is_some());
        lacks_subject || lacks_calls
    }

    /// Returns a plan with enough time for a calm end: as much as the run has before its last input or after it, whichever is more.
    fn calm_plan(&self, last: EventId) -> Plan {
        let busy = self.trace.record(last_input(self.trace)).time().0;
        let calm = busy.max(self.plan.until.0.saturating_sub(busy));
        let until = SimTime(busy.max(self.trace.record(last).time().0).saturating_add(calm));

        let max_events = events_to_go_on(self.trace.len() as u32);
        Plan { max_events, ..running_on(self.plan, until.max(self.plan.until)) }
    }
}
