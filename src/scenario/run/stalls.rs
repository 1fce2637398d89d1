//! The report on a run that is stuck, for stories, failed tests and `why-not`.

use super::runner::RecordedRun;
use super::session::Session;
use pessimist_check::{Claim, Ending, Judge, Measure, Miss, State, condition};
use pessimist_explain::{ENDS, Row, Stall, headed, waiting_call};
use pessimist_node::{EventId, NodeId, OperationId, SimTime, SortedMap};
use pessimist_trace::{COLUMNS, Trace, event_text, nodes_text, plain, width, wrap};

/// The width of the first word of each line, with the blanks after it. It is that of `expected` in a failed test.
const HEAD: usize = 10;

/// The head of the row that lists the timers.
pub const TIMERS: &str = "timers";

/// A function that names the code of a step.
pub type Locator = fn(&mut dyn Session, EventId) -> Option<String>;

/// The start of the threads to follow.
#[derive(Clone, Copy, Debug)]
pub enum Waiting {
    Call(OperationId),
    /// No call waits, so all events since this one count.
    Since(EventId),
}

/// Returns whether a claim is missed because something does not happen.
pub fn lacks_progress(judge: &Judge, claim: &Claim, end: SimTime) -> bool {
    match judge.miss(claim, end) {
        Some(Miss::BeyondLimit) => {
            matches!(
                claim,
                Claim::AtLeast(..)
                    | Claim::AtMost(Measure::TimedOut | Measure::UnknownPercent | Measure::LongestSilenceMs, _)
            )
        }
        Some(Miss::Violated(property, _)) => property.is_liveness(),
        Some(Miss::NeverHappened | Miss::Unjudged | Miss::Postponed | Miss::NotReached(_) | Miss::Late(_)) => true,
        Some(Miss::NoEffect | Miss::Unanswered | Miss::NotNoted) => true,
        _ => false,
    }
}

/// Returns the label of the operations that a claim is about.
pub fn claimed_label(claim: &Claim) -> Option<&str> {
    if let Claim::Eventually { that, .. } = claim { that.label() } else { claim.label() }
}

/// Returns the first and the last event of the part of a run that misses a claim; `None` if the run has no events.
pub fn missed_between(run: &RecordedRun, claim: &Claim) -> Option<(EventId, EventId)> {
    let last = run.session.trace().ids().next_back()?;
    Some(match run.judge.miss(claim, run.session.end()) {
        Some(Miss::NotReached(event)) => (event, last),
        Some(Miss::Late(event) | Miss::False(Some(event))) => (EventId(0), event),
        _ => (EventId(0), last),
    })
}

/// If a claim is missed for lack of progress, returns what waits, and the event up to which it waits.
pub fn waiting_for(run: &RecordedRun, claim: &Claim) -> Option<(Waiting, EventId)> {
    if !lacks_progress(&run.judge, claim, run.session.end()) {
        return None;
    }

    let (since, last) = missed_between(run, claim)?;
    let call = waiting_call(run.session.trace(), claimed_label(claim));
    let call = call.filter(|call| call.event <= last && is_about_open_call(run, claim));
    Some((call.map_or(Waiting::Since(since), |call| Waiting::Call(call.operation.id)), last))
}

/// Returns whether a call without an answer can be the reason that a claim is missed. Otherwise such a call may be part of the plot.
fn is_about_open_call(run: &RecordedRun, claim: &Claim) -> bool {
    use Measure::{
        AvailablePercent, FreshReads, Invoked, LongestSilenceMs, Returned, TimedOut, UnknownPercent,
        WritesAcknowledged,
    };

    // A call or a fault that never happens often waits for the answer to an earlier call.
    if matches!(run.judge.miss(claim, run.session.end()), Some(Miss::NeverHappened | Miss::Unjudged)) {
        return true;
    }
    if let Some(label) = claimed_label(claim) {
        let mut calls = run.judge.history().labelled(label).peekable();
        return calls.peek().is_none() || calls.any(|call| !matches!(call.ending, Ending::Ok(_) | Ending::Failed));
    }

    match claim {
        Claim::AtLeast(Invoked | Returned | WritesAcknowledged | FreshReads | AvailablePercent, _) => true,
        Claim::AtMost(TimedOut | UnknownPercent | LongestSilenceMs, _) => true,
        Claim::Eventually { that: State::Meets(text), .. } => {
            condition(text, run.session.trace().cluster()).is_ok_and(|condition| condition.counts_answers())
        }
        _ => false,
    }
}

/// Returns the last step on behalf of the call that a missed `Eventually` still waits for, if there is such a call.
pub fn last_step_of_waiting_call(run: &RecordedRun, claim: &Claim) -> Option<EventId> {
    let (trace, judge) = (run.session.trace(), &run.judge);
    let Claim::Eventually { that, .. } = claim else { return None };
    let Miss::NotReached(_) = judge.miss(claim, run.session.end())? else { return None };

    let is_pending = |id| judge.history().operation(id).is_some_and(|call| call.ended.is_none());
    let call = waiting_call(trace, that.label());
    let call = call.filter(|call| that.label().is_some() || is_pending(call.operation.id))?;

    let stall = Stall::new(trace, trace.ids().next_back()?);
    stall.endings(&stall.threads(call)).iter().map(|ending| ending.event).max()
}

/// Returns a text after its head, in lines that leave room for an indentation.
pub fn stall_lines(head: &str, text: &str) -> Vec<String> {
    let head = format!("{:HEAD$}", format!("{head} "));
    let room = COLUMNS.saturating_sub(2 + width(&head)).max(HEAD);
    headed(&head, wrap(&plain(text), room, room))
}

/// Describes what waits at the event `last`, where its threads end, and what could still happen.
pub fn stall_rows(session: &mut dyn Session, waiting: Waiting, last: EventId, place: Option<Locator>) -> Vec<Row> {
    let mut rows = account(session.trace(), waiting, last);
    add_code_and_timers(session, &mut rows, last, place);
    rows
}

/// Like [`stall_rows`], as lines and from the trace alone, which has neither timers nor lines of code.
pub fn describe_recorded_stall(trace: &Trace, waiting: Waiting, last: EventId) -> Vec<String> {
    account(trace, waiting, last).iter().flat_map(row_lines).collect()
}

/// If the rows are the account of a stall, adds what only a session knows: the code in which each thread ends, and the timers.
pub fn add_code_and_timers(session: &mut dyn Session, rows: &mut Vec<Row>, last: EventId, place: Option<Locator>) {
    if rows.iter().all(|row| row.head != ENDS) {
        return;
    }

    for row in rows.iter_mut().filter(|row| row.head == ENDS) {
        // The trace cannot tell such a step from one that sends nothing.
        if let Some(step) =
            row.event.filter(|step| session.whole_simulation().is_some_and(|it| it.waits_for_sync(*step)))
        {
            row.text = format!("{}, and its messages wait for the disk", event_text(session.trace(), step));
        }
        if let Some((place, step)) = place.zip(row.event) {
            row.text.extend(place(session, step).map(|place| format!("; in {place}")));
        }
    }
    rows.extend(timers(session, last).map(|text| Row { head: TIMERS.to_owned(), event: None, text }));
}

/// Returns the rows of the report that need only the trace.
fn account(trace: &Trace, waiting: Waiting, last: EventId) -> Vec<Row> {
    let stall = Stall::new(trace, last);
    match waiting {
        Waiting::Call(id) => {
            let call = trace.operation_by_id(id).filter(|call| call.event <= last);
            call.map(|call| stall.account_of(call)).unwrap_or_default()
        }
        Waiting::Since(first) => stall.account_since(first),
    }
}

/// Writes a row of a report.
pub fn row_lines(row: &Row) -> Vec<String> {
    match row.event {
        Some(event) => stall_lines(&row.head, &format!("{event} {}", row.text)),
        None => stall_lines(&row.head, &row.text),
    }
}

/// Describes the timers that are set; `None` if the states of nodes are not known, as in a recorded trace.
fn timers(session: &mut dyn Session, at: EventId) -> Option<String> {
    session.simulation(at)?;
    let picture = session.picture(at);
    let cluster = session.trace().cluster();
    let mut owners: SortedMap<&str, Vec<NodeId>> = SortedMap::new();
    for (node, shown) in cluster.ids().zip(&picture.nodes) {
        for (timer, _) in &shown.timers {
            let kind = timer.split([' ', '(', '{']).next().filter(|kind| !kind.is_empty());
            let nodes = owners.entry(kind.unwrap_or("a timer")).or_default();
            nodes.push(node);
            nodes.dedup();
        }
    }
    let parts: Vec<String> =
        owners.iter().map(|(kind, nodes)| format!("{kind} at {}", nodes_text(cluster, nodes))).collect();
    Some(match (parts.is_empty(), picture.messages.is_empty()) {
        (true, true) => "none is set, and no message is in flight: no node will act by itself".to_owned(),
        (true, false) => "none is set".to_owned(),
        (false, _) => format!("still set: {}", parts.join("; ")),
    })
}
