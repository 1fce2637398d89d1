//! Decides whether the end of a run has cut off its measures.
//!
//! A silence cannot be longer than the run, and a call that is still open counts as unanswered. So if a setting makes an outage or a call
//! last beyond the end, the measures describe the length of the run, and not the protocol.

use super::EndedRun;
use super::too_short::{has_load_at, rounded_up};
use pessimist_check::{OperationHistory, timeout_of};
use pessimist_kernel::{StopReason, Trigger};
use pessimist_node::{SimSpan, SimTime};
use pessimist_scenario::Scenario;

/// Maximum time that is advised for a call, as a multiple of the run's length. Our choice: a timeout can be an hour.
const LONGEST_WAIT: u64 = 10;

/// The time that is advised for a slow message, as a multiple of the time of its arrival. Our choice: it may cause further messages.
const FURTHER_MESSAGES: u64 = 4;

/// The things that were unfinished at the end of a run.
#[derive(Clone, Copy, Debug)]
pub struct CutOff {
    /// The time at which the last of the faults in force would end.
    pub repair: Option<SimTime>,
    /// Whether calls count as unanswered, although they still have time.
    pub has_open_calls: bool,
    /// Whether a message has been in flight for half of the run.
    pub has_slow_message: bool,
    /// An end by which all of these are over.
    pub until: SimTime,
}

/// Returns `None` if the end of the run has cut nothing off.
pub fn cut_off<'a>(scenario: &Scenario, run: impl Into<EndedRun<'a>>) -> Option<CutOff> {
    let run = run.into();
    if run.over != StopReason::Until {
        return None;
    }

    let repair = last_repair(scenario, run);
    let last_call = last_deadline(scenario, run);
    let slow_message = run.judge.details().slow_message;

    // After a repair, the nodes get as much time as the run has had.
    let length = SimSpan(run.end.0);
    let after_repair = repair.map(|time| time + length);
    let after_message = slow_message.map(|time| SimTime(time.0.saturating_mul(FURTHER_MESSAGES)));
    let needed = after_repair.max(last_call).max(after_message)?;

    Some(CutOff {
        repair,
        has_open_calls: last_call.is_some(),
        has_slow_message: slow_message.is_some(),
        until: rounded_up(needed.max(run.end + length)),
    })
}

/// Returns the time at which the last of the faults in force would end.
fn last_repair(scenario: &Scenario, run: EndedRun<'_>) -> Option<SimTime> {
    // A fault that repeats is in force at the end of many runs, however long they are. It counts only if it outlasts a whole run.
    let repeats =
        |rule: usize| scenario.plan.rules.get(rule).is_some_and(|it| matches!(it.trigger, Trigger::Every { .. }));
    let counts = |(rule, due): &&(usize, SimTime)| !repeats(*rule) || *due > run.end + SimSpan(run.end.0);

    run.judge.details().pending_repairs.iter().filter(counts).map(|(_, due)| *due).max()
}

/// Returns the time at which the last of the open calls would be given up.
fn last_deadline(scenario: &Scenario, run: EndedRun<'_>) -> Option<SimTime> {
    let longest = SimSpan(run.end.0.saturating_mul(LONGEST_WAIT));
    let deadline = |call: &&OperationHistory| match timeout_of(call) {
        Some(timeout) => call.invoked.time + timeout.min(longest) + SimSpan(1),
        None => run.end,
    };

    // If requests keep coming, some are open at every end. A call then counts only if it has waited for half of the run.
    let mut calls = run.judge.overdue_calls(run.end);
    if has_load_at(scenario, run.end) {
        calls.retain(|call| call.invoked.time.0 <= run.end.0 / 2);
    }
    calls.iter().map(deadline).max()
}
