//! Explains a failure in which nothing wrong happens: too little happens, or too many messages are sent.

use super::missing::{Answer, idle_faults, skipped_faults};
use super::questions::Question;
use super::repetition::repetition;
use super::short_run::{ShortRun, is_worth_showing};
use super::stuck_state::state_row;
use super::{Hints, Lab, places};
use pessimist_check::{Claim, Measure, State, condition};
use pessimist_explain::{ENDS, Row, facts_by_node, messages_by_kind, waiting_call};
use pessimist_explore::Repeatable;
use pessimist_explore::shrink::{Goal, shrink_scenario};
use pessimist_kernel::{Plan, StopReason};
use pessimist_node::{Cluster, EventId, SimTime};
use pessimist_scenario::{
    CheckedRun, Locator, RecordedRun, Recovery, Scenario, Session, TIMERS, Waiting, claimed_label,
    find_critical_step, missed_between, row_lines, stall_lines, stall_rows, waiting_for,
};
use pessimist_trace::{Trace, called, count_of, name_of, with_owner};

/// A run that is stuck gets this fraction of the usual work for shrinking, because each smaller run must go on to its end.
const SHARE_OF_EFFORT: u64 = 8;

/// The part of a report that describes a stall.
#[derive(Default)]
pub(super) struct StallReport {
    pub lines: Vec<String>,
    /// The step in these lines at which the debugger opens, if one of them is the student's.
    pub step: Option<EventId>,
    pub questions: Vec<Question>,
}

/// Returns a line for each number in a claim. Facts count up to the event `last`, and messages in the whole run.
fn counts_of(trace: &Trace, claim: &Claim, last: EventId) -> Vec<String> {
    let text = match claim {
        Claim::AtMost(Measure::Sent | Measure::MessagesPerOperation | Measure::Events, _) => {
            return messages_by_kind(trace);
        }
        Claim::Always(invariant) => &invariant.that,
        Claim::Eventually { that: State::Meets(text), .. } => text,
        _ => return Vec::new(),
    };
    let Ok(condition) = condition(text, trace.cluster()) else { return Vec::new() };
    let mut lines = if condition.counts_messages() { messages_by_kind(trace) } else { Vec::new() };
    lines.extend(condition.counted_facts().into_iter().map(|kind| facts_by_node(trace, kind, last)));
    lines.dedup();
    lines
}

/// Returns the text of a verdict with the operation in place of its label, which means nothing to a student.
pub(super) fn with_operation(run: &CheckedRun, cluster: &Cluster, claim: &Claim, verdict: String) -> String {
    let Some(label) = claimed_label(claim) else { return verdict };
    let rest = verdict.strip_prefix(label).filter(|rest| rest.starts_with([':', ' ']));
    let mut calls = run.judge.history().labelled(label);
    let Some((rest, first)) = rest.zip(calls.next()) else { return verdict };

    let name = with_owner(called(cluster, first.client), &name_of(cluster, first.id, Some(label), &first.op));
    match calls.count() {
        0 => format!("{name}{rest}"),
        others => format!("{name} and {}{rest}", count_of(others, "more call")),
    }
}

impl Lab {
    /// Returns a smaller run that misses the same claim. Its order of events is not fixed, because any protocol would be stuck at the end of that.
    pub(super) fn smaller_stall(&self, scenario: &Scenario, goal: Goal) -> Option<ShortRun> {
        if self.is_exam || self.effort == 0 {
            return None;
        }
        let shrunk =
            shrink_scenario(&self.registry, scenario, goal, &mut |stand| stand.work < self.effort / SHARE_OF_EFFORT);
        let shrunk = shrunk.ok().filter(is_worth_showing)?;
        let small = Scenario::parse(&scenario.name, &shrunk.text, None).ok()?.expecting(&goal.wish(scenario)).ok()?;
        self.short_run(&scenario.name, &scenario.plan.seed.to_string(), &small.written())
    }

    /// Describes what a run lacks to meet a claim, and breaks down the numbers in the claim. It is empty for other failures.
    pub(super) fn stall(
        &self,
        scenario: &Scenario,
        opened: &mut RecordedRun,
        claim: &Claim,
        recovery: Option<Recovery>,
    ) -> StallReport {
        let trace = opened.session.trace();
        let Some((_, last)) = missed_between(opened, claim) else { return StallReport::default() };
        let mut lines: Vec<String> =
            counts_of(trace, claim, last).iter().flat_map(|line| stall_lines("counted", line)).collect();
        if self.effort > 0
            && let Some(repeated) = repetition(opened.session.as_mut(), claim, last)
        {
            lines.extend(stall_lines("repeated", &repeated.words));
        }
        let Some((waiting, last)) = waiting_for(opened, claim) else {
            let step = self.first_own(opened.session.as_mut(), recovery.and_then(Recovery::step).as_slice());
            return StallReport { lines, step, ..StallReport::default() };
        };

        let idle = idle_faults(opened, last);
        let answer = (self.effort > 0).then(|| Answer::for_claim(opened, claim, waiting, last)).flatten();
        let mut rows = stall_rows(opened.session.as_mut(), waiting, last, self.locator());

        // The ends of threads know no protocol, so they give way to a reason. The debugger can still open at one.
        let ends = rows.clone();
        let has_reason = answer.is_some() || !idle.is_empty() && matches!(waiting, Waiting::Since(_));
        if has_reason {
            let first_end = rows.iter().position(|row| row.head == ENDS).unwrap_or(rows.len());
            rows.retain(|row| row.head != ENDS);
            rows.splice(first_end..first_end, answer.iter().flat_map(|answer| answer.rows(opened.session.trace())));
        }

        // The timers at the end may have been set long after a fault has found none.
        rows.retain(|row| idle.is_empty() || row.head != TIMERS);

        lines.extend(idle);
        let (session, critical) = (opened.session.as_mut(), recovery.and_then(Recovery::step));
        let step = self.step_of_stall(session, &[&rows[..], &ends].concat(), critical, last);
        let report = self.report_of_rows(session, rows, waiting, last, step);
        lines.extend(report.lines);
        lines.extend(skipped_faults(scenario, opened));

        // The longer runs matter only if one of them reaches the goal, or if they have found the step at which the debugger opens.
        let decides =
            |it: &Recovery| *it == Recovery::StillPossible || it.step().is_some() && it.step() == report.step;
        lines.extend(recovery.filter(decides).map(Recovery::summary).unwrap_or_default());
        StallReport { lines, ..report }
    }

    /// Describes what waits at the event `last`, without a claim.
    pub(super) fn plain_stall(&self, session: &mut dyn Session, waiting: Waiting, last: EventId) -> StallReport {
        let rows = stall_rows(session, waiting, last, self.locator());
        let step = self.step_of_stall(session, &rows, None, last);
        self.report_of_rows(session, rows, waiting, last, step)
    }

    /// Chooses the questions for the rows about a stall. After the ends of threads, it adds the state of the node with the opened step.
    fn report_of_rows(
        &self,
        session: &mut dyn Session,
        mut rows: Vec<Row>,
        waiting: Waiting,
        last: EventId,
        step: Option<EventId>,
    ) -> StallReport {
        if let Some(node) = step.and_then(|step| session.trace().node(step))
            && let Some(last_end) = rows.iter().rposition(|row| row.head == ENDS)
            && let Some(state) = state_row(session, node, last)
        {
            rows.insert(last_end + 1, state);
        }

        let questions = self.line_questions(session, waiting, last);
        StallReport { lines: rows.iter().flat_map(row_lines).collect(), step, questions }
    }

    /// Searches for the step after which a run cannot meet a claim. `seed` is that of the run.
    pub(super) fn recovery(
        &self,
        scenario: &Scenario,
        seed: u64,
        run: &RecordedRun,
        claim: &Claim,
    ) -> Option<Recovery> {
        if self.effort == 0 {
            return None;
        }

        let runner = self.registry.prepare(scenario).ok()?;
        let plan = Plan { seed, ..scenario.plan.clone() };
        let mut goes_on = |tried: u32| u64::from(tried) * run.session.trace().len() as u64 <= self.effort;
        find_critical_step(&*runner, &plan, run, claim, &mut goes_on)
    }

    /// Describes the call that waits at the end of a search's run, if there is one.
    pub(super) fn dead_end(&self, session: &mut dyn Session) -> Option<StallReport> {
        let trace = session.trace();
        let waiting = Waiting::Call(waiting_call(trace, None)?.operation.id);
        let last = trace.ids().next_back()?;
        Some(self.plain_stall(session, waiting, last))
    }

    pub(super) fn locator(&self) -> Option<Locator> {
        (self.hints >= Hints::Why).then_some(places::step_place)
    }

    /// Says so if the claim is met in a run that is twice as long. That is tried only if the time of the run was up.
    pub(super) fn with_more_time(
        &self,
        scenario: &Scenario,
        seed: u64,
        over: StopReason,
        claim: &Claim,
    ) -> Vec<String> {
        if over != StopReason::Until || self.effort == 0 || matches!(claim, Claim::Eventually { within: Some(_), .. })
        {
            return Vec::new();
        }

        let Ok(runner) = self.registry.prepare(scenario) else { return Vec::new() };
        let mut limited = scenario.clone();
        limited.plan.max_events = self.max_events(scenario);

        let repeatable = Repeatable { scenario: &limited, runner: &*runner, seed };
        let until = SimTime(scenario.plan.until.0.saturating_mul(2));
        let is_met = repeatable.with_later_end(until).is_some_and(|run| run.judge.verdict(claim, run.end).holds);
        let text = "the protocol is too slow for this run: with twice the time, it meets this expectation";
        if is_met { stall_lines("time", text) } else { Vec::new() }
    }
}
