//! A session for a run from a trace file. It shows the run as it was recorded, even if this release would behave
//! differently.
//!
//! A trace contains events, but no states. To get the states, the scenario is run again and used as long as it gives
//! the same events. There are no states after the first event that differs, and none at all if the protocol is not
//! known here.

use super::labels::Labels;
use super::runner::{Failure, Progress, RecordedRun, Runner};
use super::session::{self, Flight, Follower, Moment, NodePicture, Picture, Session};
use crate::Scenario;
use pessimist_check::Judge;
use pessimist_check::internal::mark_quiet;
use pessimist_explain::{CausalStep, Replayer, STEPS, why};
use pessimist_kernel::{RuleId, StopReason};
use pessimist_node::{Badge, EventId, Fact, Fault, LocalTime, NodeId, SimTime};
use pessimist_trace::{
    Change, Comparison, Content, Departure, Digest, EventKind, Lines, Recorder, Trace, TraceFile, TraceMistake, Tree,
};
use std::sync::Arc;

/// The result of running a trace's scenario again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rerun {
    /// Every recorded event happens again.
    Same,
    /// The run differs from this event on.
    Departs(Departure),
    /// The scenario cannot be run here, for this reason.
    Impossible(String),
}

/// A trace that was opened.
pub struct Reopened {
    /// The recorded run.
    pub opened: RecordedRun,
    /// The comparison with a run of this release.
    pub rerun: Rerun,
}

/// The reason why a trace cannot be opened.
#[derive(Debug, thiserror::Error)]
pub enum Unopened {
    /// The user interrupted it.
    #[error("interrupted")]
    Interrupted,
    /// The file is damaged.
    #[error("{0}")]
    Damaged(TraceMistake),
}

/// Runs a trace's scenario again with `open`. Returns the run and the first event that differs from the trace, if
/// there is one. Lines are compared only if the digests of both runs differ, or if the trace is too old to have one.
pub fn run_again<E>(
    file: &Arc<TraceFile>,
    open: &mut dyn FnMut(Lines) -> Result<RecordedRun, E>,
) -> Result<(RecordedRun, Option<Departure>), E> {
    let digest = file.footer().and_then(|footer| footer.run.as_deref());
    if digest.is_some() && file.check_digest().is_ok() {
        let opened = open(Lines::Digest(Digest::default()))?;
        if opened.session.digest() == digest {
            return Ok((opened, None));
        }
    }
    let comparison = Comparison::new(file.clone());
    let opened = open(Lines::Json(Digest::default(), Box::new(comparison.clone())))?;
    Ok((opened, comparison.departure()))
}

/// Opens a trace. `runner` runs its scenario again, or is the reason why that is impossible.
pub fn reopen(
    file: &Arc<TraceFile>,
    scenario: &Scenario,
    runner: Result<&dyn Runner, String>,
    progress: &mut Progress<'_>,
) -> Result<Reopened, Unopened> {
    let run = runner.and_then(|runner| {
        match run_again(file, &mut |lines| runner.open(scenario.plan.seed, lines, progress)) {
            Ok(run) => Ok(Some(run)),
            Err(Failure::Interrupted) => Ok(None),
            Err(failure) => Err(failure.to_string()),
        }
    });
    let (again, rerun) = match run {
        Ok(None) => return Err(Unopened::Interrupted),
        Ok(Some((opened, departure))) => (Some(opened), departure.map_or(Rerun::Same, Rerun::Departs)),
        Err(why) => (None, Rerun::Impossible(why)),
    };
    file.check_digest().map_err(|mistake| Unopened::Damaged(placed(mistake, file, scenario, &rerun)))?;
    let opened = match again {
        Some(opened) if rerun == Rerun::Same && opened.session.trace().len() == file.events() => opened,
        again => recorded(file, scenario, again, &rerun).map_err(Unopened::Damaged)?,
    };
    Ok(Reopened { opened, rerun })
}

/// Adds the line number of the change to the error about a changed trace: the first line that cannot be read, or that
/// differs when the scenario is run again.
fn placed(mistake: TraceMistake, file: &TraceFile, scenario: &Scenario, rerun: &Rerun) -> TraceMistake {
    if let Err(unread) = file.play(&scenario.plan.cluster, &mut |_, _| None, &mut ()) {
        return unread;
    }
    match rerun {
        Rerun::Departs(Departure { event, recorded: Some(_), .. }) => {
            let text = format!(
                "the trace was changed after it was written: {event} is the first event that differs when it is run again"
            );
            TraceMistake { line: Some(file.line_number(*event)), text, ..mistake }
        }
        _ => mistake,
    }
}

/// Creates the session from the file, with the states from running it again.
fn recorded(
    file: &Arc<TraceFile>,
    scenario: &Scenario,
    again: Option<RecordedRun>,
    rerun: &Rerun,
) -> Result<RecordedRun, TraceMistake> {
    let cluster = &scenario.plan.cluster;
    let again = again.map(|opened| opened.session);
    let same = match rerun {
        Rerun::Same => file.events() as u32,
        Rerun::Departs(departure) => departure.event.0,
        Rerun::Impossible(_) => 0,
    };
    let (mut recorder, mut judge) =
        (Recorder::new(cluster.clone(), Lines::None), Judge::new(cluster.clone()).following(&scenario.conditions()));
    let mut labels = Labels::new(&scenario.plan);
    let mut complete = |id: EventId, entry: &mut pessimist_trace::Entry| {
        let known = again.as_ref().map(|again| again.trace()).filter(|_| id.0 < same);
        if let (Content::TimerFired { kind }, Some(trace)) = (&mut entry.content, known) {
            *kind = trace.name(id);
        }
        let guess = labels.label(entry);
        let known = known.and_then(|trace| match &entry.content {
            Content::Operation(_) => trace.operation(id).map(|record| record.label.clone()),
            Content::Fault { .. } => trace.fault(id).map(|record| record.label.clone()),
            _ => None,
        });
        known.unwrap_or(guess)
    };
    file.play(cluster, &mut complete, &mut (&mut recorder, &mut judge))?;
    let mut trace = recorder.trace;
    trace.shrink();
    let end = file.footer().map(|footer| SimTime(footer.end));
    let end = end.or_else(|| trace.ids().next_back().map(|id| trace.record(id).time())).unwrap_or_default();
    let moments = again.iter().flat_map(|again| again.moments()).filter(|moment| moment.before.0 <= same);
    let session = RecordedSession {
        moments: moments.copied().collect(),
        states_until: again.as_ref().map_or(0, |again| states_until(&trace, again.trace(), same)),
        no_state: match rerun {
            Rerun::Same => "not available: the trace was cut short here".to_owned(),
            Rerun::Departs(from) => format!("not available: this release acts differently from {} on", from.event),
            Rerun::Impossible(_) => "not available: a trace holds no states".to_owned(),
        },
        over: file.footer().map_or(StopReason::Until, |footer| over(&footer.over)),
        digest: file.run_digest(),
        index: Index::new(&trace),
        file: file.clone(),
        again,
        trace: Arc::new(trace),
        end,
    };
    if session.over == StopReason::Quiet {
        mark_quiet(&mut judge);
    }
    Ok(RecordedRun { session: Box::new(session), judge })
}

/// Converts the word in a trace's footer to the reason why the run ended.
fn over(word: &str) -> StopReason {
    match word {
        "quiet" => StopReason::Quiet,
        "events" => StopReason::Events,
        "standstill" => StopReason::Standstill,
        "scheduled" => StopReason::Scheduled,
        "stuck" => StopReason::Stuck,
        _ => StopReason::Until,
    }
}

/// Returns the first event whose state the repeated run does not give. The events of one handler share a state, so if
/// the runs first differ within a handler, this is the handler's first event.
fn states_until(recorded: &Trace, now: &Trace, same: u32) -> u32 {
    let first_of_step = |trace: &Trace| {
        let mut id = EventId(same);
        while let Some(record) = trace.get(id) {
            let is_effect = match record.kind() {
                EventKind::Send | EventKind::Fact => true,
                EventKind::Lost | EventKind::Fault => {
                    record.cause().is_some_and(|cause| trace.record(cause).time() == record.time())
                }
                _ => false,
            };
            match record.cause().filter(|_| is_effect) {
                Some(cause) => id = cause,
                None => break,
            }
        }
        id.0
    };
    first_of_step(recorded).min(first_of_step(now))
}

/// A run that is shown as it was recorded.
struct RecordedSession {
    file: Arc<TraceFile>,
    trace: Arc<Trace>,
    index: Index,
    over: StopReason,
    end: SimTime,
    digest: String,
    moments: Vec<Moment>,
    /// The same scenario, run by this release.
    again: Option<Box<dyn Session>>,
    /// The first event whose state that run does not give.
    states_until: u32,
    /// The text that is shown instead of a state.
    no_state: String,
}

impl RecordedSession {
    /// Returns the repeated run if it has the state of an event.
    fn again(&mut self, at: EventId) -> Option<&mut Box<dyn Session>> {
        self.again.as_mut().filter(|_| at.0 < self.states_until)
    }

    /// Returns the time on a node's wall clock, if the node's events before and after `at` have the same clock
    /// offset.
    fn local(&self, node: NodeId, at: EventId) -> Option<LocalTime> {
        let events = self.index.events[node.index()].as_slice();
        let next = events.partition_point(|event| *event <= at.0);
        let offset = |event: &u32| {
            let record = self.trace.record(EventId(*event));
            i128::from(record.local().0) - i128::from(record.time().0)
        };
        let before = events.get(next.checked_sub(1)?).map(offset)?;
        let agrees = events.get(next).map(offset).is_none_or(|after| after == before);
        let local = i128::from(self.trace.record(at).time().0) + before;
        i64::try_from(local).ok().filter(|_| agrees).map(LocalTime)
    }
}

impl Session for RecordedSession {
    fn trace(&self) -> &Trace {
        &self.trace
    }

    fn over(&self) -> StopReason {
        self.over
    }

    fn end(&self) -> SimTime {
        self.end
    }

    fn digest(&self) -> Option<&str> {
        Some(&self.digest)
    }

    fn moments(&self) -> &[Moment] {
        &self.moments
    }

    fn applied(&self, _: RuleId) -> u32 {
        0
    }

    fn picture(&mut self, at: EventId) -> Picture {
        if let Some(again) = self.again(at) {
            return again.picture(at);
        }
        let node = |id: NodeId| {
            let status = self.index.status(id, at);
            NodePicture {
                badge: status.is_up.then_some(status.badge),
                paused: status.is_paused,
                local: self.local(id, at),
                unsynced: 0,
                timers: Vec::new(),
            }
        };
        let flight = |send: EventId| {
            let (from, to) = (self.trace.node(send)?, self.trace.peer(send)?);
            Some(Flight { from, to, send, due: self.file.due(send) })
        };
        Picture {
            time: self.trace.record(at).time(),
            nodes: self.trace.cluster().ids().map(node).collect(),
            messages: self.index.in_flight(&self.trace, at).into_iter().filter_map(flight).collect(),
        }
    }

    fn state(&mut self, at: EventId, node: NodeId) -> Option<Tree> {
        if let Some(again) = self.again(at) {
            return again.state(at, node);
        }
        self.index.status(node, at).is_up.then(|| Tree::Word(self.no_state.clone()))
    }

    fn knowledge(&mut self, at: EventId) -> Vec<Vec<String>> {
        self.again(at).map_or_else(Vec::new, |again| again.knowledge(at))
    }

    fn changes(&mut self, at: EventId) -> Vec<Change> {
        self.again(at).map_or_else(Vec::new, |again| again.changes(at))
    }

    fn message(&mut self, at: EventId) -> Option<Tree> {
        if let Some(again) = self.again(at) {
            return again.message(at);
        }
        // The contents of a lost message are recorded at its sending.
        let record = self.trace.record(at);
        let written = if record.kind() == EventKind::Lost { record.cause()? } else { at };
        self.file.message(written, self.trace.cluster())
    }

    fn why(&mut self, event: EventId) -> Vec<CausalStep> {
        let trace = self.trace.clone();
        why(&trace, event, STEPS, self)
    }

    fn follow(&mut self, tell: &mut Follower<'_>) {
        let known = self.again.as_ref().map_or(0, |_| self.states_until);
        if let Some(again) = &mut self.again {
            again.follow(&mut |id, node, status| {
                if id.0 < known {
                    tell(id, node, status);
                }
            });
        }
        // After these events, facts show which nodes are up and which one leads.
        let told = |(node, statuses): (usize, &Vec<(u32, Status)>)| {
            let later = statuses.iter().filter(|(event, _)| *event >= known).cloned();
            later.map(|(event, status)| (event, node, status)).collect::<Vec<_>>()
        };
        let mut later: Vec<_> = self.index.statuses.iter().enumerate().flat_map(told).collect();
        later.sort_by_key(|(event, ..)| *event);
        for (event, node, status) in later {
            let status = status.is_up.then_some(&status as &dyn session::Status);
            tell(EventId(event), self.trace.cluster().id(node), status);
        }
    }

    fn bytes(&self) -> usize {
        self.trace.bytes() + self.again.as_ref().map_or(0, |again| again.bytes())
    }
}

impl Replayer for RecordedSession {
    fn changes(&mut self, event: EventId) -> Vec<Change> {
        Session::changes(self, event)
    }

    fn message(&mut self, event: EventId) -> Option<Tree> {
        Session::message(self, event)
    }
}

/// Number of events between two lists of messages in flight: our choice.
const FLIGHTS_EVERY: usize = 4096;

/// An index of the states of nodes and messages, so that a moment is found without reading the trace from the start.
struct Index {
    /// The events of each node.
    events: Vec<Vec<u32>>,
    /// Each change of a node's status, with its event.
    statuses: Vec<Vec<(u32, Status)>>,
    /// The messages in flight, once every [`FLIGHTS_EVERY`] events.
    flights: Vec<Vec<u32>>,
}

/// The state of a node according to facts and faults.
#[derive(Clone, Default)]
struct Status {
    is_up: bool,
    is_paused: bool,
    badge: Badge,
}

impl session::Status for Status {
    fn badge(&self) -> Badge {
        self.badge.clone()
    }

    fn knows(&self) -> Vec<String> {
        Vec::new()
    }
}

impl Index {
    fn new(trace: &Trace) -> Self {
        let nodes = trace.cluster().len();
        let events = trace.cluster().ids().map(|node| trace.events_of(node).map(|id| id.0).collect()).collect();
        let mut index = Index { events, statuses: vec![Vec::new(); nodes], flights: Vec::new() };
        let mut flights: Vec<u32> = Vec::new();
        for id in trace.ids() {
            if (id.0 as usize).is_multiple_of(FLIGHTS_EVERY) {
                flights.retain(|send| is_under_way(trace, *send, id));
                index.flights.push(flights.clone());
            }
            if trace.record(id).kind() == EventKind::Send {
                flights.push(id.0);
            }
            if let Some((node, change)) = change(trace, id) {
                let statuses = &mut index.statuses[node.index()];
                let before = statuses.last().map(|(_, status)| status.clone()).unwrap_or_default();
                statuses.push((id.0, change(before)));
            }
        }
        index
    }

    fn status(&self, node: NodeId, at: EventId) -> Status {
        let statuses = &self.statuses[node.index()];
        let after = statuses.partition_point(|(event, _)| *event <= at.0);
        after.checked_sub(1).map(|place| statuses[place].1.clone()).unwrap_or_default()
    }

    /// Returns the sendings of all messages that are in flight after an event.
    fn in_flight(&self, trace: &Trace, at: EventId) -> Vec<EventId> {
        let place = at.0 as usize / FLIGHTS_EVERY;
        let later = (place * FLIGHTS_EVERY) as u32..=at.0;
        let sent = later.filter(|id| trace.record(EventId(*id)).kind() == EventKind::Send);
        let after = EventId(at.0 + 1);
        let all = self.flights[place].iter().copied().chain(sent);
        all.filter(|send| is_under_way(trace, *send, after)).map(EventId).collect()
    }
}

/// Returns whether a message had neither arrived nor been lost before an event.
fn is_under_way(trace: &Trace, send: u32, before: EventId) -> bool {
    trace.end_of(EventId(send)).is_none_or(|end| end >= before)
}

/// Returns the change of a node's status that an event causes, if there is one.
fn change(trace: &Trace, id: EventId) -> Option<(NodeId, impl FnOnce(Status) -> Status)> {
    let node = trace.node(id)?;
    let role = |role, term, leads| Some(Badge { role, term: Some(term), leads });
    let badge = match trace.fact(id) {
        Some(Fact::BecameCandidate { term }) => role("candidate", *term, false),
        Some(Fact::BecameLeader { term }) => role("leader", *term, true),
        Some(Fact::BecameFollower { term }) => role("follower", *term, false),
        _ => None,
    };
    let fault = trace.fault(id).map(|record| record.fault.clone());
    let boots = trace.record(id).kind() == EventKind::Boot;
    let is_change =
        boots || badge.is_some() || matches!(fault, Some(Fault::Crash(_) | Fault::Pause(_) | Fault::Resume(_)));
    is_change.then_some((node, move |before: Status| match fault {
        _ if boots => Status { is_up: true, ..Status::default() },
        Some(Fault::Crash(_)) => Status::default(),
        Some(Fault::Pause(_)) => Status { is_paused: true, ..before },
        Some(Fault::Resume(_)) => Status { is_paused: false, ..before },
        _ => Status { badge: badge.unwrap_or_default(), ..before },
    }))
}
