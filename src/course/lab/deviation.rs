//! Finds the first step at which a run departs from what its test expects, and draws the run around it.

use super::missing::missing_timers;
use super::repetition::repetition;
use super::{Finding, Lab, losses};
use pessimist_check::{Claim, Ending, Miss};
use pessimist_explain::is_repair;
use pessimist_node::{EventId, Fault, SimTime};
use pessimist_report::diagram::{Focus, excerpt};
use pessimist_scenario::{RecordedRun, Session, Waiting, stall_lines, waiting_for};
use pessimist_trace::{EventKind, Trace, event_text, grouped, idle_fault, node_text};

/// Maximum number of earlier faults that are listed above a diagram. Our choice.
const EARLIER_FAULTS: usize = 2;

impl Lab {
    /// Adds the diagram around an event as the story of a finding, and what the run has lost. It tells nothing after `until`.
    pub(super) fn add_diagram(&self, session: &mut dyn Session, focus: Focus, until: EventId, finding: &mut Finding) {
        if self.effort == 0 {
            return;
        }

        let lost = losses::describe(session, until);
        let faults = earlier_faults(session.trace(), focus.event()).len();
        let room = finding.room_for_story().saturating_sub(lost.len() + faults).max(1);
        let Some((first, lines)) = excerpt(session, focus, until, room) else { return };

        let trace = session.trace();
        let events = grouped(trace.len() as u64);
        let whose = match focus {
            Focus::AtNode(event) => format!(" of {}", node_text(trace, trace.node(event))),
            _ => String::new(),
        };
        finding.told = format!("The steps{whose} around {}, in this run of {events} events", focus.event());
        finding.story = [earlier_faults(trace, first), lines, lost].concat();
    }
}

/// Returns the step to look at in a run that misses a claim. `critical` is the step after which it does not recover, if
/// that is known, and `until` is the event by which it has missed the claim.
pub(super) fn first_deviation(
    run: &mut RecordedRun,
    claim: &Claim,
    critical: Option<EventId>,
    until: EventId,
) -> Focus {
    if let Some((event, _)) = losses::first_committed_drop(run.session.trace(), until) {
        return Focus::AtNode(event);
    }
    if let Some(repeated) = repetition(run.session.as_mut(), claim, until) {
        return Focus::AtNode(repeated.event);
    }

    if let Some(event) = missing_timers(run, until).next().filter(|_| critical.is_none()) {
        return Focus::AtNode(event);
    }

    match wrong_answer(run, claim) {
        Some(event) => Focus::Before(event),
        None => Focus::After(critical.unwrap_or_else(|| start_of_waiting(run, claim, until)).min(until)),
    }
}

/// Returns the step to look at if a script's assertion fails after the event `until`: the call that waits, or else the last fact.
pub(super) fn focus_of_assertion(trace: &Trace, waiting: Option<&Waiting>, until: EventId) -> Focus {
    if let Some((event, _)) = losses::first_committed_drop(trace, until) {
        return Focus::AtNode(event);
    }
    if let Some(Waiting::Call(call)) = waiting
        && let Some(record) = trace.operation_by_id(*call)
    {
        return Focus::After(record.event.min(until));
    }

    let facts = trace.facts().map(|(event, ..)| event);
    Focus::Before(facts.take_while(|event| *event <= until).last().unwrap_or(until))
}

/// Returns the event of a focus if its causes matter, and `None` if something is missing after it.
pub(super) fn wrong_step(focus: Focus) -> Option<EventId> {
    matches!(focus, Focus::Before(_) | Focus::AtNode(_)).then(|| focus.event())
}

/// Returns the first answer that contradicts a claim about labelled calls.
fn wrong_answer(run: &RecordedRun, claim: &Claim) -> Option<EventId> {
    let missed = run.judge.miss(claim, run.session.end())?;
    let is_wrong = |ending: &Ending| match (claim, ending) {
        (Claim::Got(_, expected), Ending::Ok(found)) => found != expected,
        (_, Ending::Ok(_)) => matches!(missed, Miss::Succeeded | Miss::Lost | Miss::Opposite),
        (_, Ending::Failed) => matches!(missed, Miss::Failed | Miss::Opposite),
        _ => false,
    };

    let call = run.judge.history().labelled(claim.label()?).find(|call| is_wrong(&call.ending))?;
    Some(call.ended?.event)
}

/// Returns the event after which something should have happened.
fn start_of_waiting(run: &RecordedRun, claim: &Claim, until: EventId) -> EventId {
    let trace = run.session.trace();
    let since = match waiting_for(run, claim) {
        Some((Waiting::Call(call), _)) => trace.operation_by_id(call).map(|record| record.event),
        Some((Waiting::Since(event), _)) => Some(event).filter(|event| trace.record(*event).time() > SimTime::ZERO),
        None => None,
    };

    let counted_from = || {
        let Claim::Eventually { after: Some(after), .. } = claim else { return None };
        let moments = run.judge.history().moments(after);
        moments.iter().map(|moment| moment.event).rfind(|event| *event < until)
    };
    let first_fault = || trace.faults().iter().find(|record| !is_repair(record)).map(|record| record.event);
    let first_step = || trace.ids().find(|event| trace.record(trace.handler_of(*event)).kind() != EventKind::Boot);

    since
        .or_else(counted_from)
        .or_else(|| run.judge.deciding_event(claim, run.session.end()))
        .or_else(first_fault)
        .or_else(first_step)
        .unwrap_or(until)
}

/// Describes the last faults and repairs before an event.
fn earlier_faults(trace: &Trace, before: EventId) -> Vec<String> {
    let faults = trace.faults().iter().rev().filter(|record| record.event < before && record.fault != Fault::Mark);
    let effective = faults.map(|record| record.event).filter(|event| idle_fault(trace, *event).is_none());
    let last: Vec<EventId> = effective.take(EARLIER_FAULTS).collect();

    let words = |event: &EventId| format!("{} {}", trace.clock(*event).trim(), event_text(trace, *event));
    last.iter()
        .rev()
        .flat_map(|event| stall_lines("earlier", &words(event)))
        .map(|line| format!("  {line}"))
        .collect()
}
