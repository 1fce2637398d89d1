//! Explains why a run failed: the broken expectation, the shortest story, and the causes as far as the teacher's hints allow them.
//!
//! `deviation.rs` chooses the step that the diagram is drawn around, and `missing.rs` asks `why-not`. For the commands below the report,
//! `opening.rs` chooses the debugger's step, and `questions.rs` the questions.

use super::deviation::{first_deviation, wrong_step};
use super::manner::Manner;
use super::questions::Question;
use super::short_run::{
    IN_SHORT_RUN, ShortRun, WHOLE_RUN, WHOLE_SEARCH, at_option, chart_lines, failing_event, is_worth_showing,
};
use super::stalls::{StallReport, with_operation};
use super::{FailureKind, Finding, Lab, name, places};
use pessimist_check::{Claim, Miss, Property, Ruling, Violation};
use pessimist_explore::shrink::{Goal, Keep, Shrunk, found_boots, found_steps, goal_of, shrink};
use pessimist_explore::{Purpose, RunFailure, Searched, failed_claim};
use pessimist_kernel::{Plan, StopReason};
use pessimist_node::{EventId, Fact, FactKind, Fault, HandlerFailure, ProgramFailure, SimSpan, SimTime};
use pessimist_report::Storm;
use pessimist_report::diagram::Focus;
use pessimist_scenario::{
    CheckedRun, Expectation, Failure, Panic, RecordedRun, Recovery, Scenario, Session, lacks_progress, missed_between,
};
use pessimist_trace::{Lines, Trace, describe, grouped, hung, plain};

/// Maximum number of a checker's observations in a finding. Our choice: each one takes a line from the story.
const MOST_SEEN: usize = 4;

/// How much a failing test explains. The teacher sets it for an assignment with the environment variable `PESSIMIST_HINTS` in
/// `.cargo/config.toml` of the student's crate. A program in another language has it in `pessimist.toml`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Hints {
    /// 1: the broken promise and the story.
    #[default]
    Story,
    /// 2: also a question: which step is wrong first?
    Question,
    /// 3: also the causes of the event that shows the violation, with the handlers and the lines that have made them.
    Why,
}

impl Hints {
    /// Reads the level from the environment; the default is the lowest.
    pub fn from_environment() -> Self {
        std::env::var("PESSIMIST_HINTS").ok().and_then(|number| Hints::from_number(&number)).unwrap_or_default()
    }

    pub(crate) fn from_number(number: &str) -> Option<Self> {
        match number.trim() {
            "1" => Some(Hints::Story),
            "2" => Some(Hints::Question),
            "3" => Some(Hints::Why),
            _ => None,
        }
    }
}

/// Returns the option with which a command selects a run of a scenario.
pub(super) fn seed_option(seed: u64) -> String {
    format!(" --seed {seed}")
}

/// The run and the step that a story shows.
#[derive(Default)]
struct Shown {
    /// The run of the story, unless that is the whole run.
    short: Option<ShortRun>,
    focus: Option<Focus>,
    in_short_run: Start,
    in_whole_run: Start,
}

/// The place at which a student starts to examine a run.
#[derive(Default)]
struct Start {
    /// The event at which the debugger opens.
    at: Option<EventId>,
    questions: Vec<Question>,
}

impl Lab {
    /// Checks that a run met all expectations; otherwise returns a finding that explains the failure.
    pub(super) fn judged(
        &self,
        scenario: &Scenario,
        seed: u64,
        judged: Result<CheckedRun, Failure>,
    ) -> Result<(), Box<Finding>> {
        self.judged_as(&seed_option(seed), scenario, seed, judged)
    }

    /// Like [`Lab::judged`]. `called` has the options with which commands select the run.
    pub(super) fn judged_as(
        &self,
        called: &str,
        scenario: &Scenario,
        seed: u64,
        judged: Result<CheckedRun, Failure>,
    ) -> Result<(), Box<Finding>> {
        let judged = judged.map_err(|failure| self.failed(called, scenario, seed, failure))?;
        match Purpose::Test.failure(scenario, &judged) {
            Some(failure) => {
                let finding = self.explain(called, scenario, seed, &judged, &failure);
                Err(finding.with_kind(kind_of(scenario, &judged, &failure)))
            }
            None => Ok(()),
        }
    }

    /// Returns the finding for the failure of a run.
    pub(super) fn explain(
        &self,
        called: &str,
        scenario: &Scenario,
        seed: u64,
        judged: &CheckedRun,
        failure: &RunFailure,
    ) -> Finding {
        match (failure.goal(scenario, &judged.judge), failure) {
            (Some(goal), _) => self.explain_goal(called, scenario, seed, judged, goal),
            (None, RunFailure::Unelected(leader)) => {
                let mut finding = self.without_majority(called, scenario, seed, *leader);
                if let Some(mut opened) = self.open(scenario, seed) {
                    self.add_diagram(
                        opened.session.as_mut(),
                        Focus::Before(leader.event),
                        leader.event,
                        &mut finding,
                    );
                }
                finding
            }
            (None, _) => self.endless(called, scenario, seed, judged),
        }
    }

    /// Returns the finding for a broken property or a missed expectation.
    fn explain_goal(&self, called: &str, scenario: &Scenario, seed: u64, judged: &CheckedRun, goal: Goal) -> Finding {
        let mut finding = Finding { run: name(scenario, seed), ..Finding::default() };
        let Shown { short, focus, in_short_run, in_whole_run } = match goal {
            Goal::Missed(index) => self.add_miss(scenario, seed, judged, index, &mut finding),
            Goal::Broken(property) => self.add_violation(scenario, seed, judged, property, &mut finding),
        };
        finding.question = self.question();
        // The numbers of events must be those of the run that the first command opens.
        match short {
            Some(mut short) => {
                finding.why = self.why(short.opened.session.as_mut(), focus.and_then(wrong_step), IN_SHORT_RUN);
                finding.next.extend(short.path.iter().flat_map(|path| self.commands_for(&in_short_run, path, "")));
                finding.next.push(WHOLE_RUN.to_owned());
            }
            None if self.hints >= Hints::Why => {
                let opened = self.open(scenario, seed);
                finding.why = opened.map_or(Vec::new(), |mut opened| {
                    self.why(opened.session.as_mut(), focus.and_then(wrong_step), "")
                });
            }
            None => {}
        }
        finding.next.extend(self.commands_for(&in_whole_run, &scenario.name, called));
        finding.next.push(self.command("run", &scenario.name, called));
        finding
    }

    /// Returns the commands that open a run in the debugger, and that ask the questions about it.
    fn commands_for(&self, start: &Start, file: &str, called: &str) -> Vec<String> {
        let view = self.command("view", file, &format!("{called}{}", at_option(start.at)));
        [vec![view], self.asking(&start.questions, file, called)].concat()
    }

    /// Describes how a run misses the expectation with this index.
    fn add_miss(
        &self,
        scenario: &Scenario,
        seed: u64,
        judged: &CheckedRun,
        index: usize,
        finding: &mut Finding,
    ) -> Shown {
        let Expectation { claim, text, .. } = &scenario.expect[index];
        let verdict = judged.judge.verdict(claim, judged.end).text;
        finding.headline = with_operation(judged, &scenario.plan.cluster, claim, verdict);
        finding.details.push(format!("expected  {text}"));

        let is_stuck = lacks_progress(&judged.judge, claim, judged.end);
        let short = is_stuck.then(|| self.smaller_stall(scenario, Goal::Missed(index))).flatten();
        let mut short = short.filter(|short| short.path.is_some());
        finding.details.extend(short.as_ref().map(|_| "in a shorter run that misses it too:".to_owned()));

        let mut whole = short.is_none().then(|| self.open(scenario, seed)).flatten();
        let recovery = match &short {
            Some(short) => self.recovery(&short.scenario, short.scenario.plan.seed, &short.opened, claim),
            None => whole.as_ref().and_then(|run| self.recovery(scenario, seed, run, claim)),
        };
        let (shown, opened) = match (&mut short, &mut whole) {
            (Some(short), _) => (&short.scenario, &mut short.opened),
            (None, Some(whole)) => (scenario, whole),
            (None, None) => return Shown::default(),
        };
        let stall = self.stall(shown, opened, claim, recovery);
        finding.details.extend(stall.lines);
        if is_stuck {
            finding.details.extend(self.with_more_time(scenario, seed, judged.over, claim));
        }

        let (focus, until) = match (judged.judge.miss(claim, judged.end), missed_between(opened, claim)) {
            (Some(Miss::False(Some(event))), _) => (add_chart(opened.session.as_mut(), event, finding), event),
            (_, Some((_, until))) if self.effort > 0 => {
                let focus = first_deviation(opened, claim, recovery.and_then(Recovery::turning_point), until);
                self.add_diagram(opened.session.as_mut(), focus, until, finding);
                (focus, until)
            }
            _ => return Shown::default(),
        };

        let mut questions = self.field_questions(opened, claim);
        questions.extend(stall.questions);
        let session = opened.session.as_mut();
        let start = Start { at: Some(self.opening(session, focus, stall.step, until)), questions };

        match short {
            Some(_) => Shown { short, focus: Some(focus), in_short_run: start, ..Shown::default() },
            None => Shown { focus: Some(focus), in_whole_run: start, ..Shown::default() },
        }
    }

    /// Describes how a run breaks a property.
    fn add_violation(
        &self,
        scenario: &Scenario,
        seed: u64,
        judged: &CheckedRun,
        property: Property,
        finding: &mut Finding,
    ) -> Shown {
        let Some(violation) = judged.judge.violation(property) else { return Shown::default() };
        describe_violation(&violation, finding);

        let mut whole =
            (self.effort > 0 || violation.promise.is_liveness()).then(|| self.open(scenario, seed)).flatten();
        let mut in_whole_run = Start::default();

        // No single event breaks a liveness property, so the student also needs to know what the run is waiting for.
        if let Some(opened) = whole.as_mut().filter(|_| violation.promise.is_liveness()) {
            in_whole_run = self.add_hang(scenario, seed, opened, &Claim::Holds(property), finding);
        }

        // The shortest story is the easiest to read. Without one, the story comes from the whole run.
        let short = self.shortest(scenario, seed, property, finding);
        if finding.story.is_empty()
            && self.effort > 0
            && let Some(opened) = &mut whole
        {
            add_chart(opened.session.as_mut(), violation.event, finding);
        }

        // Hints name events, so they can be about the short run only if it has a file that the student can open.
        let mut short = short.filter(|short| short.path.is_some());
        let focus = short.as_ref().map_or(Some(violation.event), |short| short.at).map(Focus::Before);

        let own_cause = whole.map(|mut whole| self.own_cause(whole.session.as_mut(), violation.event));
        in_whole_run.at = in_whole_run.at.or(own_cause).or(Some(violation.event));
        let at = short.as_mut().and_then(|short| Some(self.own_cause(short.opened.session.as_mut(), short.at?)));

        Shown { short, focus, in_short_run: Start { at, questions: Vec::new() }, in_whole_run }
    }

    /// Describes where a run is stuck, and whether it could still recover.
    fn add_hang(
        &self,
        scenario: &Scenario,
        seed: u64,
        opened: &mut RecordedRun,
        claim: &Claim,
        finding: &mut Finding,
    ) -> Start {
        let recovery = self.recovery(scenario, seed, opened, claim);
        let StallReport { lines, step, questions } = self.stall(scenario, opened, claim, recovery);
        finding.details.extend(lines);
        Start { at: step, questions }
    }

    /// Adds the run that a failed search has found: a command that opens it, and its causes or the handlers of its steps.
    pub(super) fn add_found_run(&self, scenario: &Scenario, searched: Searched<'_>, finding: &mut Finding) {
        let Some(found) = &searched.report.found else { return };
        let text = scenario.scheduled(&found.schedule, failed_claim(searched).as_slice());
        let Some(ShortRun { scenario: short, mut opened, at, path }) =
            self.short_run(&scenario.name, "search", &text)
        else {
            return;
        };
        finding.story = found_steps(&mut opened, &found.schedule);
        finding.details.extend(found_boots(opened.session.trace(), &found.schedule));
        let mut questions =
            short.expect.first().map_or(Vec::new(), |expected| self.field_questions(&mut opened, &expected.claim));
        let session = opened.session.as_mut();
        let stall = searched.missed().and_then(|_| self.dead_end(session)).unwrap_or_default();
        finding.details.extend(stall.lines);
        questions.extend(stall.questions);

        // A run that only gets stuck has no wrong event. It keeps its list of steps, if that fits.
        let last = session.trace().ids().next_back().filter(|_| finding.story.len() > finding.room_for_story());
        if let Some(event) = at.or(last) {
            (_, finding.story) = chart_lines(session, event, &[], finding.room_for_story());
            // The causes name events, which help only if a command opens their run.
            if path.is_some() {
                finding.why = self.why(session, at, "");
            }
        } else if self.hints >= Hints::Why {
            // Step n of a schedule happens after n milliseconds, and its first event starts its handler.
            for (words, millis) in finding.story.iter_mut().zip(1..) {
                let time = SimTime::ZERO + SimSpan::millis(millis);
                let first = session.trace().ids().find(|id| session.trace().record(*id).time() == time);
                words
                    .extend(first.and_then(|event| places::step_place(session, event)).map(|it| format!("  ({it})")));
            }
        }
        if let Some(path) = path {
            let start = Start { at: at.map(|event| self.own_cause(session, event)).or(stall.step), questions };
            finding.next.splice(..0, [self.commands_for(&start, &path, ""), vec![WHOLE_SEARCH.to_owned()]].concat());
        }
    }

    pub(super) fn question(&self) -> Option<String> {
        let question = "Before you look further: which is the first step that a correct protocol would not take?";
        (self.hints >= Hints::Question).then(|| question.to_owned())
    }

    /// Returns the minimal run for the story of a failing test, from this scenario and seed. `None` if the run does not fail.
    pub fn smallest(&self, file: &str, seed: u64) -> Option<Shrunk> {
        let scenario = self.load(file, Some(seed)).ok()?;
        let judged = self.prepare(&scenario).ok()?.judge(seed).ok()?;
        self.shrunk(&scenario, goal_of(&scenario, &judged)?)
    }

    fn shrunk(&self, scenario: &Scenario, goal: Goal) -> Option<Shrunk> {
        let shrunk =
            shrink(&self.registry, scenario, Some(goal), &Keep::default(), &mut |stand| stand.work < self.effort);
        shrunk.ok().map(|(shrunk, _)| shrunk)
    }

    /// Adds the shortest story in which a property breaks, and returns its run. `seed` is that of the whole run.
    fn shortest(
        &self,
        scenario: &Scenario,
        seed: u64,
        property: Property,
        finding: &mut Finding,
    ) -> Option<ShortRun> {
        let goal = Goal::Broken(property);
        let shrunk = self.shrunk(scenario, goal).filter(is_worth_showing)?;
        let small = Scenario::parse("the story", &shrunk.text, None).ok()?;
        let mut opened = self.open(&small, small.plan.seed)?;
        let at = failing_event(&small, &opened)?;

        // The short run has other values than the headline.
        let violation = opened.judge.violation(property);
        let verdict = violation.map_or(Vec::new(), |violation| hung("       BROKEN: ", &plain(&violation.headline)));
        (_, finding.story) = chart_lines(opened.session.as_mut(), at, &verdict, finding.room_for_story());

        let size = match shrunk.steps.is_empty() {
            true => format!("a smaller run, with {} events", grouped(shrunk.to.events as u64)),
            false => "the fewest steps found".to_owned(),
        };
        let is_smaller = small.plan.cluster.len() < scenario.plan.cluster.len();
        let left_out = if is_smaller { ", without unnecessary nodes" } else { "" };
        let whole = self.open(scenario, seed).and_then(|mut whole| Manner::from_run(&mut whole, property));
        finding.told = match Manner::from_run(&mut opened, property) == whole {
            true => format!("The same failure in {size}{left_out}"),
            false => format!("ANOTHER RUN, which may show a second mistake, breaks {property} in {size}"),
        };
        if finding.story.is_empty() {
            return None;
        }
        // The shrunk scenario expects the failure, but for the student it must be one.
        let failing = small.expecting(&goal.wish(scenario)).ok()?;
        self.short_run(&scenario.name, &scenario.plan.seed.to_string(), &failing.written())
    }

    /// Repeats a run, up to the failure of the protocol's code if there is one.
    pub(super) fn open(&self, scenario: &Scenario, seed: u64) -> Option<RecordedRun> {
        self.registry.prepare(scenario).ok()?.open_to_panic(seed, Lines::None, &mut |_, _| true).ok()
    }

    /// Returns the causes of the event that breaks a promise, or without one the last steps, if hints allow them.
    pub(super) fn why(&self, session: &mut dyn Session, at: Option<EventId>, run: &str) -> Vec<String> {
        match at {
            _ if self.hints < Hints::Why => Vec::new(),
            Some(at) => places::causes(session, at, run),
            None => places::last_steps(session, run),
        }
    }

    /// Returns the finding for a panic in the student's code, or for a run without a verdict.
    pub(super) fn failed(&self, called: &str, scenario: &Scenario, seed: u64, failure: Failure) -> Box<Finding> {
        if let Failure::Panicked(HandlerFailure::Program(failure)) = &failure {
            return self.program_failed(called, scenario, seed, failure).with_kind(FailureKind::ProgramError);
        }
        let headline = match &failure {
            Failure::Panicked(HandlerFailure::Panic(text)) => {
                format!("your code panicked: {}", text.lines().next().unwrap_or_default())
            }
            other => other.to_string(),
        };
        let run = self.command("run", &scenario.name, &format!("{called} --format log"));
        let mut finding = Finding { run: name(scenario, seed), headline, next: vec![run], ..Finding::default() };

        // The place of a panic is no hint: any other test in Rust prints it too.
        if matches!(failure, Failure::Panicked(_))
            && let Some(mut opened) = self.open(scenario, seed)
            && let Some(Panic { event, place, .. }) = opened.session.panic().cloned()
        {
            let place = places::place(opened.session.as_mut(), event).or(place);
            finding.details.extend(place.map(|place| format!("at {event}, in {place}")));
            finding.next.insert(0, self.command("view", &scenario.name, &format!("{called} --at {event}")));
        }
        finding.into()
    }

    /// Returns the finding for a step that a program could not carry out, with all that the program has said about it.
    fn program_failed(&self, called: &str, scenario: &Scenario, seed: u64, failure: &ProgramFailure) -> Finding {
        let opened = self.open(scenario, seed);
        let event = opened.as_ref().and_then(|opened| Some(opened.session.panic()?.event));
        let text = failure.describe(event);
        let mut lines = text.lines().map(|line| line.strip_prefix("  ").unwrap_or(line).to_owned());
        let at = at_option(event);
        let mut finding = Finding {
            run: name(scenario, seed),
            headline: lines.next().unwrap_or_default(),
            details: lines.collect(),
            next: vec![self.command("view", &scenario.name, &format!("{called}{at}"))],
            ..Finding::default()
        };
        if let Some(mut opened) = opened
            && let Some(last) = opened.session.trace().ids().next_back()
        {
            let focus = Focus::Before(event.map_or(last, |event| event.min(last)));
            self.add_diagram(opened.session.as_mut(), focus, last, &mut finding);
        }
        finding
    }

    /// Returns the finding for two runs with the same seed that differ, because the protocol depends on more than its seed.
    pub(super) fn unrepeatable(&self, run: &str, mut details: Vec<String>) -> Box<Finding> {
        let advice = match self.program {
            None => [
                "Does the code read a wall clock, use its own random numbers, or iterate over a HashMap?",
                "Use ctx.now(), ctx.choose() and SortedMap: a run may depend only on its seed.",
            ],
            Some(_) => [
                "Does the code change a global variable, read a clock, use its own random numbers, or loop over a set?",
                "Keep all state in the node, use its methods now and choose, and sort sets: a run may depend only on its seed.",
            ],
        };
        details.extend(advice.map(str::to_owned));
        let finding =
            Finding { run: run.to_owned(), headline: ANOTHER_RUN.to_owned(), details, ..Finding::default() };
        finding.with_kind(FailureKind::Unrepeatable)
    }

    /// Returns the finding for a run that never ends.
    fn endless(&self, called: &str, scenario: &Scenario, seed: u64, judged: &CheckedRun) -> Finding {
        let plan = Plan { seed, ..scenario.plan.clone() };
        let runner = self.prepare(scenario).ok().filter(|_| self.effort > 0);
        if let Some((_, storm)) = runner.and_then(|runner| Storm::in_beginning(&*runner, &plan)) {
            let next =
                vec![self.command("view", &scenario.name, &format!("{called}{}", at_option(Some(storm.beginning))))];
            let (headline, details) =
                ("a storm of messages: the run does not end".to_owned(), vec![storm.describe()]);
            return Finding { run: name(scenario, seed), headline, details, next, ..Finding::default() };
        }

        let events = grouped(judged.events.into());
        let headline = match judged.over {
            StopReason::Standstill => "time stands still: handlers keep causing events without delay".to_owned(),
            _ => format!("{events} events by {} s, and the run does not end", judged.end),
        };
        let details = vec![
            "Does a timer set itself again without a delay, or does a message cause several like it?".to_owned(),
        ];
        let next = vec![self.command("run", &scenario.name, called)];
        Finding { run: name(scenario, seed), headline, details, next, ..Finding::default() }
    }
}

pub(super) fn kind_of(scenario: &Scenario, run: &CheckedRun, failure: &RunFailure) -> FailureKind {
    let (RunFailure::Missed(index) | RunFailure::Unjudged(index)) = failure else { return FailureKind::Ordinary };
    let (ruling, _) = run.judge.ruling(&scenario.expect[*index].claim, run.end);
    if ruling == Ruling::Broken { FailureKind::Ordinary } else { FailureKind::NoVerdict }
}

/// Names the broken property, and adds its definition and the checker's first observations.
fn describe_violation(violation: &Violation, finding: &mut Finding) {
    finding.headline = format!("{} was broken: {}", violation.name(), violation.headline);
    finding.details.push(format!("property  {}", violation.promise.promise()));

    let seen = violation.seen.iter().take(MOST_SEEN);
    finding.details.extend(seen.map(|seen| format!("seen      {seen}")));
}

/// Adds the steps that led to an event of the whole run as the story.
fn add_chart(session: &mut dyn Session, event: EventId, finding: &mut Finding) -> Focus {
    let (last, lines) = chart_lines(session, event, &[], finding.room_for_story());
    finding.told = format!("The steps that led to it, in this run up to {last}");
    finding.story = lines;
    Focus::Before(event)
}

/// Returns whether an event is a main event: a fault, or a fact of a kind that does not occur all the time.
pub(crate) fn is_turn(trace: &Trace, id: EventId) -> bool {
    use FactKind::{
        Appended, Applied, Asked, ClockEstimated, Committed, Compacted, Owners, Replaces, Restored, Stored,
    };
    match trace.fact(id).map(Fact::kind) {
        Some(kind) => {
            let common =
                [Appended, Applied, Asked, ClockEstimated, Committed, Compacted, Owners, Replaces, Restored, Stored];
            !common.contains(&kind)
        }
        None => trace.fault(id).is_some_and(|record| record.fault != Fault::Mark) && !heals_nothing(trace, id),
    }
}

/// Returns whether an event heals links of which none has been cut.
fn heals_nothing(trace: &Trace, id: EventId) -> bool {
    let Some(Fault::Heal(healed)) = trace.fault(id).map(|record| &record.fault) else { return false };
    let mut earlier = trace.faults().iter().take_while(|record| record.event < id);
    !earlier.any(|record| matches!(&record.fault, Fault::Cut(links) if links.iter().any(|it| healed.contains(it))))
}

/// The headline for a protocol with its own source of randomness.
pub const ANOTHER_RUN: &str = "the same seed gives a different run";

/// Returns the first event that differs between two runs.
pub(super) fn first_difference(one: &Trace, other: &Trace) -> Option<EventId> {
    let differs = |id: &EventId| {
        other.get(*id).is_none_or(|record| record.time() != one.record(*id).time())
            || describe(one, *id) != describe(other, *id)
    };
    one.ids().find(differs)
}

/// Returns whether two runs have notes, and the same other events.
pub(super) fn differ_only_in_notes(one: &Trace, other: &Trace) -> bool {
    let [events, again] = [one, other].map(|trace| {
        let ids = trace.ids().filter(|id| !matches!(trace.fact(*id), Some(Fact::Note(_))));
        ids.map(|id| (trace.record(id).time(), describe(trace, id))).collect::<Vec<_>>()
    });
    events == again && events.len() < one.len().max(other.len())
}

/// Describes how two runs differ. `at` is their first different event.
pub(super) fn differences(one: &RecordedRun, other: &RecordedRun, at: Option<EventId>) -> Vec<String> {
    let event = |opened: &RecordedRun, id: EventId| match opened.session.trace().get(id) {
        Some(record) => format!("at {} s {}", record.time(), describe(opened.session.trace(), id)),
        None => "the run has ended".to_owned(),
    };
    match at {
        Some(id) => vec![
            format!("in the first run, {id} is: {}", event(one, id)),
            format!("in the second run: {}", event(other, id)),
        ],
        None => vec!["the contents of messages differ".to_owned()],
    }
}
