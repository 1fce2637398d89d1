//! A session for a run from a trace file. It shows the run as it was recorded, even if this release would behave
//! differently.
//!
//! A trace contains events, but no states. To get the states, the scenario is run again and used as long as it gives
//! the same events. There are no states after the first event that differs, and none at all if the protocol is not
//! known here. The log of a real service is shown in the same way, without a file of a trace.

use super::excerpt::{ChangeForm, Excerpt};
use super::labels::Labels;
use super::runner::{Failure, Progress, RecordedRun, Runner};
use super::session::{self, Flight, Follower, Moment, NodePicture, Panic, Picture, Session};
use super::simulation::Simulation;
use super::work::Work;
use crate::{Diagnostic, Scenario};
use pessimist_check::{DamagedLine, Gap, Judge, Property, RunDetails, judge_of_service, tells_of_code_failure};
use pessimist_explain::{
    Chart, ChartRequest, History, Replayer, Role, Status, StatusChange, Tape, Transition, chart,
};
use pessimist_kernel::StopReason;
use pessimist_node::{
    AnyValue, Badge, Cluster, EventId, Fact, HandlerFailure, LocalTime, NodeId, ProgramFailure, SharedSort, SimTime,
};
use pessimist_trace::{
    Change, Comparison, Content, Departure, Digest, Entry, EventKind, Lines, RecordedError, Recorder, Trace,
    TraceFile, TraceMistake, Tree,
};
use std::ops::Range;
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

pub struct Reopened {
    /// The run as the file has it.
    pub opened: RecordedRun,
    /// The comparison with a run of this release.
    pub rerun: Rerun,
}

/// The reason why a trace cannot be opened.
#[derive(Debug, thiserror::Error)]
pub enum Unopened {
    #[error("interrupted")]
    Interrupted,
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
        match run_again(file, &mut |lines| runner.open_to_panic(scenario.plan.seed, lines, progress)) {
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
    file.check_digest().map_err(|mistake| Unopened::Damaged(with_line(mistake, file, scenario, &rerun)))?;
    let opened = match again {
        Some(opened) if rerun == Rerun::Same && has_same_end(file, &opened) => opened,
        again => recorded(file, scenario, again, &rerun).map_err(Unopened::Damaged)?,
    };
    Ok(Reopened { opened, rerun })
}

/// Returns whether a repeated run ends as the recorded one does. After a fix, a run can have the same events without the error.
fn has_same_end(file: &TraceFile, again: &RecordedRun) -> bool {
    again.session.trace().len() == file.events()
        && (again.session.panic().is_some() || recorded_panic(file).is_none())
}

/// Returns the error in the protocol's code that has ended the recorded run.
fn recorded_panic(file: &TraceFile) -> Option<Panic> {
    let footer = file.footer()?;
    let Some(RecordedError { event, program, text, place }) = footer.error.clone() else {
        let has_failed = footer.verdicts.iter().any(|verdict| tells_of_code_failure(&verdict.text));
        let failure = HandlerFailure::Panic("the version that wrote this trace did not store the message".to_owned());
        let event = EventId(file.events().saturating_sub(1) as u32);
        return has_failed.then_some(Panic { event, failure, place: None });
    };

    let failure = match program {
        Some(program) => HandlerFailure::Program(ProgramFailure { program, text, place: place.clone() }),
        None => HandlerFailure::Panic(text),
    };
    Some(Panic { event: EventId(event.min(file.events() as u32)), failure, place })
}

/// Adds the line number of the change to the error about a changed trace: the first line that cannot be read, or that
/// differs when the scenario is run again.
fn with_line(mistake: TraceMistake, file: &TraceFile, scenario: &Scenario, rerun: &Rerun) -> TraceMistake {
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
    let repeated = again.as_ref().filter(|_| matches!(rerun, Rerun::Same));
    let formulas = repeated.map(|opened| opened.judge.observed().to_vec()).unwrap_or_default();
    let details = repeated.map(|opened| opened.judge.details().clone()).unwrap_or_default();
    let guaranteed = again.as_ref().map(|opened| opened.judge.guaranteed().clone()).unwrap_or_default();
    let again = again.map(|opened| opened.session);
    let same = match rerun {
        Rerun::Same => file.events() as u32,
        Rerun::Departs(departure) => departure.event.0,
        Rerun::Impossible(_) => 0,
    };
    let mut recorder = Recorder::new(cluster.clone(), Lines::None);
    let mut judge = Judge::new(cluster.clone()).following(&scenario.conditions());
    judge.set_maelstrom_rules(scenario.is_maelstrom());
    judge.set_guaranteed(guaranteed);
    let mut labels = Labels::new(&scenario.plan);
    let mut complete = |id: EventId, entry: &mut Entry| {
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
    judge.set_observed(formulas);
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
        digest: Some(file.run_digest()),
        history: History::from_trace(&trace),
        file: Some(file.clone()),
        again,
        trace: Arc::new(trace),
        end,
        panic: recorded_panic(file),
    };

    // The repeated run may have gone on after the trace, so its last moment says nothing.
    let RunDetails { skipped_faults, held_up, .. } = details;
    let code_has_failed = session.panic.is_some();
    let is_quiet = !code_has_failed && session.over == StopReason::Quiet;
    judge.end_run(RunDetails { is_quiet, code_has_failed, skipped_faults, held_up, ..RunDetails::default() });
    Ok(RecordedRun { session: Box::new(session), judge })
}

/// The title of the scenario that stands for the log of a service. It is also the name of its protocol, which no text can give.
const LOGGED: &str = "the log of a service";

/// Returns the scenario that stands for the log of a service: its nodes, and the promises to check. It cannot be run.
pub fn logged_scenario(
    name: &str,
    cluster: &Cluster,
    promises: &[Property],
    entries: &[Entry],
) -> Result<Scenario, Diagnostic> {
    let nodes: Vec<String> = (0..cluster.len()).map(|index| format!("n{index}")).collect();
    let expect: Vec<String> = promises.iter().map(|promise| format!("Holds({promise})")).collect();
    let text = format!(
        "Scenario(title: {LOGGED:?}, protocol: Unknown, cluster: {{\"node\": {nodes:?}}}, expect: [{}])",
        expect.join(", ")
    );
    let mut scenario = Scenario::parse(name, &text, None)?;
    scenario.protocol.name = LOGGED.to_owned();
    scenario.plan.cluster = cluster.clone();
    scenario.plan.until = entries.last().map_or(SimTime::ZERO, |last| last.time);
    Ok(scenario)
}

impl Scenario {
    /// Returns whether a scenario stands for the log of a service. Then its seed and its network mean nothing.
    pub fn is_logged(&self) -> bool {
        self.protocol.name == LOGGED
    }
}

/// The name of the protocol in a scenario that stands for an unreadable one. No text can give this name.
const UNREAD: &str = "a scenario that cannot be read";

impl Scenario {
    /// Marks a scenario as a substitute for the unreadable scenario of a trace.
    pub fn mark_unread(&mut self) {
        self.protocol.name = UNREAD.to_owned();
    }

    /// Returns whether a scenario stands for an unreadable one. Then its network and its disks are only defaults.
    pub fn is_unread(&self) -> bool {
        self.protocol.name == UNREAD
    }
}

/// Records and judges the events of a service. Their times count from `origin`.
pub fn logged_run(
    cluster: &Cluster,
    entries: &[Entry],
    origin: LocalTime,
    gaps: &[Gap],
    damaged: &[DamagedLine],
) -> RecordedRun {
    let declares_disks = entries.iter().any(|entry| matches!(entry.content, Content::Fact(Fact::Restored { .. })));
    let mut recorder = Recorder::new(cluster.clone(), Lines::None);
    let mut judge = judge_of_service(cluster.clone(), origin, gaps, damaged, declares_disks);
    for (id, entry) in (0..).map(EventId).zip(entries) {
        entry.report(id, None, &mut recorder);
        // The judge compares timestamps with the node's clock as the service read it.
        Entry { local: LocalTime(entry.local.0 + origin.0), ..entry.clone() }.report(id, None, &mut judge);
    }
    let session = RecordedSession {
        file: None,
        history: History::from_trace(&recorder.trace),
        trace: Arc::new(recorder.trace),
        over: StopReason::Until,
        end: entries.last().map_or(SimTime::ZERO, |last| last.time),
        panic: None,
        digest: None,
        moments: Vec::new(),
        again: None,
        states_until: 0,
        no_state: "not available: a log holds no states".to_owned(),
    };
    RecordedRun { session: Box::new(session), judge }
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

struct RecordedSession {
    /// `None` for the log of a service.
    file: Option<Arc<TraceFile>>,
    trace: Arc<Trace>,
    history: History,
    over: StopReason,
    end: SimTime,
    panic: Option<Panic>,
    digest: Option<String>,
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
        let offset = |event: EventId| {
            let record = self.trace.record(event);
            i128::from(record.local().0) - i128::from(record.time().0)
        };
        let (before, after) = self.history.events_around(&self.trace, node, at);
        let before = offset(before?);
        let agrees = after.is_none_or(|after| offset(after) == before);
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

    fn panic(&self) -> Option<&Panic> {
        self.panic.as_ref()
    }

    fn has_logged_times(&self) -> bool {
        self.file.is_none()
    }

    fn digest(&self) -> Option<&str> {
        self.digest.as_deref()
    }

    fn moments(&self) -> &[Moment] {
        &self.moments
    }

    fn picture(&mut self, at: EventId) -> Picture {
        if let Some(again) = self.again(at) {
            return again.picture(at);
        }
        let node = |id: NodeId| {
            let status = self.history.status(id, at);
            NodePicture {
                badge: status.is_up.then(|| session::Status::badge(&status)),
                paused: status.is_paused,
                local: self.local(id, at),
                unsynced: 0,
                timers: Vec::new(),
            }
        };
        let flight = |send: EventId| {
            let (from, to) = (self.trace.node(send)?, self.trace.peer(send)?);
            Some(Flight { from, to, send, due: self.file.as_ref().and_then(|file| file.due(send)) })
        };
        Picture {
            time: self.trace.record(at).time(),
            nodes: self.trace.cluster().ids().map(node).collect(),
            messages: self.history.in_flight(&self.trace, at).into_iter().filter_map(flight).collect(),
        }
    }

    fn state(&mut self, at: EventId, node: NodeId) -> Option<Tree> {
        if let Some(again) = self.again(at) {
            return again.state(at, node);
        }
        self.history.status(node, at).is_up.then(|| Tree::Word(self.no_state.clone()))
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
        self.file.as_ref()?.message(written, self.trace.cluster())
    }

    fn excerpt(&mut self, events: Range<u32>, form: ChangeForm) -> Excerpt {
        match self.again(EventId(events.end.saturating_sub(1))) {
            Some(again) => again.excerpt(events, form),
            None => session::sent_messages(self, events),
        }
    }

    fn chart(&mut self, request: ChartRequest) -> Chart {
        // If the run can be repeated to its end, it can also be judged, and repeated without its faults.
        let length = self.trace.len();
        let last = self.trace.ids().next_back().and_then(|last| self.again(last));
        if let Some(again) = last.filter(|again| again.trace().len() == length) {
            return again.chart(request);
        }
        chart(&self.trace.clone(), request, self)
    }

    fn replayer(&mut self) -> Option<&mut dyn Replayer> {
        Some(self)
    }

    fn follow(&mut self, follower: &mut Follower<'_>) {
        let known = self.again.as_ref().map_or(0, |_| self.states_until);
        if let Some(again) = &mut self.again {
            again.follow(&mut |id, node, status| {
                if id.0 < known {
                    follower(id, node, status);
                }
            });
        }
        // After these events, facts show which nodes are up and which one leads.
        let changes = |node| self.history.status_changes(node).iter().map(move |change| (node, change));
        let mut later: Vec<_> = self.trace.cluster().ids().flat_map(changes).collect();
        later.retain(|(_, change)| change.event.0 >= known && change.transition != Transition::Restart);
        later.shared_sort_by_key(|(_, change)| change.event);
        for (node, StatusChange { event, status, .. }) in later {
            follower(*event, node, status.is_up.then_some(status as &dyn session::Status));
        }
    }

    fn simulation(&mut self, at: EventId) -> Option<&mut dyn Simulation> {
        self.again(at)?.simulation(at)
    }

    fn whole_simulation(&self) -> Option<&dyn Simulation> {
        let (again, length) = (self.again.as_ref()?, self.trace.len());
        let is_same = self.states_until as usize >= length && again.trace().len() == length;
        again.whole_simulation().filter(|_| is_same)
    }

    fn events_with_states(&self) -> u32 {
        self.states_until
    }

    fn contents(&mut self, at: EventId, sends: &[EventId]) -> Vec<Option<Tree>> {
        match self.again(at) {
            Some(again) => again.contents(at, sends),
            None => sends.iter().map(|send| self.file.as_ref()?.message(*send, self.trace.cluster())).collect(),
        }
    }

    fn fork(&self, work: &Arc<Work>) -> Option<Box<dyn Session>> {
        Some(Box::new(RecordedSession {
            file: self.file.clone(),
            trace: self.trace.clone(),
            history: self.history.clone(),
            panic: self.panic.clone(),
            digest: self.digest.clone(),
            moments: self.moments.clone(),
            again: self.again.as_ref().and_then(|again| again.fork(work)),
            no_state: self.no_state.clone(),
            ..*self
        }))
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

    fn tape(&mut self, _: EventId) -> Option<Arc<dyn Tape>> {
        self.whole_simulation()?.whole_tape()
    }
}

impl session::Status for Status {
    fn badge(&self) -> Badge {
        let Some((role, term, _)) = self.role else { return Badge::default() };
        let name = match role {
            Role::Follower => "follower",
            Role::Candidate => "candidate",
            Role::Leader => "leader",
        };
        Badge { role: name, term: Some(term), leads: role == Role::Leader }
    }

    fn knows(&self) -> Vec<String> {
        Vec::new()
    }

    fn state(&self) -> Option<Box<dyn AnyValue>> {
        None
    }
}
