//! The debugger's state, and how a run is opened in it.
//!
//! The model has no side effects. Files to write and text to copy wait in its outbox for the terminal layer, so tests and benchmarks can
//! press every key without a terminal.

pub mod closing;
mod diagram;
pub mod dock;
pub mod index;
pub mod layout;
mod links;
pub mod mode;
mod picker;
mod remarks;
mod rules;
pub mod scene;
pub mod step;
pub mod story;
mod tense;

use crate::background::{Job, Purpose};
use crate::branches::manual_actions::Situation;
use crate::branches::{Branches, Comparison, Future, default_name};
use crate::code::Code;
use crate::lesson::paragraphs;
use crate::pane::{Inspector, Pane, Said};
use crate::picture::plan::Needs;
use crate::questions::{Asking, Quiz};
use crate::search::query::Query;
use crate::show::{Mark, Show};
use crate::timeline::clock;
use crate::timeline::overview::Overview;
use crate::timeline::row::Rows;
use crate::timeline::zoom::{Grain, Zoom};
use closing::Closing;
use index::{Index, Loaded};
use mode::Mode;
use pessimist_explain::History;
use pessimist_kernel::StopReason;
use pessimist_node::{EventId, NodeId, SimSpan, SimTime, SortedSet};
use pessimist_report::diagram::{Conventions, Failure};
use pessimist_report::{Gauges, Samples, is_client};
use pessimist_scenario::{Picture, Scenario};
use pessimist_trace::{EventKind, Trace, count_of};
use rules::Boxes;
use scene::{Kept, Scene};
use story::StoryLine;

/// The change of the model with which a job ends.
pub type Finish = Box<dyn FnOnce(&mut Model) + Send>;

pub const SPEEDS: [u32; 8] = [1, 2, 5, 10, 20, 50, 100, 200];

/// Index of the default speed in [`SPEEDS`].
pub const USUAL: usize = 2;

pub struct Model<'a> {
    pub show: Show<'a>,
    /// Columns and lines of the screen.
    pub size: (u16, u16),
    pub cursor: EventId,
    /// The node that stays selected when the cursor moves.
    pub pinned: Option<NodeId>,
    pub mode: Mode,
    pub playing: bool,
    /// Number of ticks for which playing still pauses at a turning point.
    pub rest: u32,
    /// Whether playing resumes after the question on the screen.
    pub resumes: bool,
    /// An event and the nanoseconds that have passed since it, because the picture also shows moments between events.
    pub since: (EventId, u64),
    /// The index of the current speed in [`SPEEDS`].
    pub speed: usize,
    pub inspector: Inspector,
    /// The content of the panel below the events.
    pub pane: Pane,
    /// The pane to which Esc returns: the picture or the [usual one](Model::usual_pane), whichever was shown last.
    pub home: Pane,
    /// Whether states and facts are shown with all their fields, instead of in words.
    pub is_raw: bool,
    pub code: Code,
    pub boxes: Boxes,
    pub branches: Branches,
    /// The time that a longer run adds at least: the length of the original.
    pub further_time: SimSpan,
    /// The comparison of this run with its parent, once it has been computed.
    pub comparison: Option<Comparison>,
    /// The event of the last "why" or "why not" question, and the lines of its answer.
    pub why: Option<(EventId, Vec<Said>)>,
    /// The error in the watched file.
    pub mistake: Option<String>,
    /// Number of lines by which the panel is scrolled down.
    pub scroll: usize,
    /// The zoom level, which decides how much of the run one row shows.
    pub zoom: Zoom,
    /// Whether the lanes of nodes on the same side of a partition are drawn next to each other.
    pub by_sides: bool,
    /// The number that is being typed: a repeat count for the next movement, or a node's number.
    pub count: Option<u32>,
    /// Whether past, future and concurrent events are marked everywhere.
    pub cone: bool,
    /// Whether the nodes' clocks are shown next to the time line.
    pub clocks: bool,
    /// The branches that earlier sessions have kept, as [`crate::Futures::kept_before`] returns them.
    pub earlier_branches: Vec<(String, String)>,
    /// The message from the last action.
    pub notice: Option<String>,
    /// The text of the last search.
    pub sought: String,
    /// The parsed form of `sought`.
    pub query: Query,
    pub bookmarks: SortedSet<EventId>,
    pub outbox: Vec<Out>,
    pub quiz: Quiz,
    /// The number of the question whose answer is on the screen.
    pub answer: Option<usize>,
    pub asking: Asking<'a>,
    pub jobs: Vec<Job<Finish>>,
    /// The lines of the story; `None` until a job has made them.
    pub story: Option<Vec<StoryLine>>,
    /// The lines that the user has read before making this branch, and the last event that it shares with that run. They stay, although
    /// the story of the branch may choose other lines.
    pub story_before_branch: Option<(Vec<StoryLine>, EventId)>,
    /// The direction of a movement that waits for the story: whether it is forwards.
    pub awaits_story: Option<bool>,
    /// The closing picture, while it is on the screen.
    pub closing: Option<Closing>,
    pub violations: Vec<Mark>,
    pub overview: Overview,
    pub history: History,
    pub gauges: Gauges,
    pub conventions: Conventions,
    pub samples: Option<Samples>,
    /// The violations, false conditions and missed expectations.
    pub failures: Vec<Failure>,
    /// The room that the nodes need in the picture; `None` until that is first shown.
    pub needs: Option<Needs>,
    /// The last event of the cluster's first boot.
    pub booted: EventId,
    pub kept: Kept,
    /// `None` if the screen is too small.
    pub scene: Option<Scene>,
    pub done: bool,
}

impl<'a> Model<'a> {
    /// Moves the cursor to an event that has a row: this one, or else the nearest before it, or else the nearest after it.
    pub fn stand_on_a_row(&mut self, id: EventId) {
        let rows = self.rows();
        let shown = if rows.shows(id) { Some(id) } else { rows.before(id).or_else(|| rows.after(id)) };
        match shown {
            Some(shown) => self.cursor = shown,
            None => (self.cursor, self.zoom.grain) = (id, Grain::Every),
        }
    }

    /// Returns whether true time is known. For a log of another system, only the order of events is.
    pub fn knows_time(&self) -> bool {
        self.show.session.knows_time()
    }

    /// Returns the instant on the screen: the time of the cursor's event, or a moment between it and the next event.
    pub fn now(&self) -> SimTime {
        let here = self.trace().record(self.cursor).time();
        let (event, nanos) = self.since;
        SimTime(here.0 + if event == self.cursor { nanos } else { 0 })
    }

    /// Formats an instant of the run, without a unit.
    pub fn clock(&self, time: SimTime) -> String {
        clock(self.trace().instants(), time)
    }

    /// Formats an instant of the run for a sentence: with its unit.
    pub fn instant(&self, time: SimTime) -> String {
        self.trace().instants().with_unit(self.clock(time))
    }

    pub fn trace(&self) -> &Trace {
        self.show.session.trace()
    }

    pub fn events(&self) -> u32 {
        self.trace().len() as u32
    }

    pub fn last_event(&self) -> EventId {
        EventId(self.events() - 1)
    }

    /// Returns whether the panel has the raw fields of the selected node.
    pub fn shows_fields(&self) -> bool {
        self.is_raw && self.pane == Pane::Event && self.inspector != Inspector::Away
    }

    /// Returns the first hidden event. The events after an unanswered question are hidden, and so is the event that will show an answer.
    pub fn limit(&self) -> u32 {
        let question = self.quiz.waiting().map(|(_, before)| before.0);
        let answer = self.quiz.unrevealed(self.last_event()).map(|(_, due)| due.0.max(self.cursor.0 + 1));
        question.into_iter().chain(answer).fold(self.events(), u32::min)
    }

    /// Returns whether a question or its answer is still to come.
    pub fn hides_events(&self) -> bool {
        self.quiz.waiting().is_some() || self.quiz.unrevealed(self.last_event()).is_some()
    }

    /// Returns whether the cluster has only booted so far.
    pub fn is_at_beginning(&self) -> bool {
        self.cursor <= self.booted && !self.playing && self.now() == self.trace().record(self.cursor).time()
    }

    pub fn job(&self, purpose: Purpose) -> Option<&Job<Finish>> {
        self.jobs.iter().find(|job| job.purpose == purpose)
    }

    /// Returns the job whose progress is on the screen: the one that the user waits for, or else the runs for an answer.
    pub fn shown_job(&self) -> Option<&Job<Finish>> {
        let story = self.awaits_story.and(self.job(Purpose::Story));
        let answer = || self.jobs.iter().find(|job| matches!(job.purpose, Purpose::Answer(_)));
        self.job(Purpose::Key).or(story).or_else(answer)
    }

    /// Returns the facts that decide which changes are possible at the cursor.
    pub fn situation<'s>(&'s self, picture: &'s Picture) -> Situation<'s> {
        let (trace, history) = (self.trace(), &self.history);
        Situation { trace, history, picture, cursor: self.cursor, focus: self.focus(), here: self.node_here() }
    }

    /// Returns the pane that goes with the list of events.
    pub fn usual_pane(&self) -> Pane {
        if self.code.is_own() { Pane::Code } else { Pane::Event }
    }

    /// Returns whether some node takes operations.
    pub fn has_moves(&self) -> bool {
        let trace = self.trace();
        !trace.operations().is_empty() || trace.cluster().ids().any(|node| is_client(trace, node))
    }

    pub fn rows(&self) -> Rows<'_> {
        Rows { trace: self.trace(), limit: self.limit(), zoom: &self.zoom }
    }

    /// Returns the node of the cursor's event; for a lost message, its receiver.
    pub fn node_here(&self) -> NodeId {
        let (trace, id) = (self.trace(), self.cursor);
        let fault = || trace.fault(id).and_then(|record| record.fault.node());
        let receiver = || match trace.record(id).kind() {
            EventKind::Lost => trace.record(id).cause().and_then(|send| trace.peer(send)),
            _ => None,
        };
        trace.node(id).or_else(fault).or_else(receiver).unwrap_or_else(|| trace.cluster().id(0))
    }

    /// Returns the selected node. The picture begins with the first node, and not with the one that happens to boot last.
    pub fn focus(&self) -> NodeId {
        let is_first = self.pane == Pane::Picture && self.cursor == self.booted;
        self.pinned.unwrap_or_else(|| if is_first { self.trace().cluster().id(0) } else { self.node_here() })
    }

    /// Selects a node, which stays selected when the cursor moves.
    pub fn pin(&mut self, node: NodeId) {
        (self.pinned, self.scroll) = (Some(node), 0);
    }

    pub fn violations_at(&self, id: EventId) -> impl Iterator<Item = &Mark> {
        let first = self.violations.partition_point(|mark| mark.event < id);
        self.violations[first..].iter().take_while(move |mark| mark.event == id)
    }

    /// Returns the number of violations for the head. The picture tells a story, so it has only those that the story has reached.
    pub fn violations_told(&self) -> usize {
        if !self.hides_events() && (self.pane != Pane::Picture || self.cursor == self.last_event()) {
            return self.violations.len();
        }
        let reached = self.violations.iter().filter(|mark| mark.event <= self.cursor);
        reached.filter(|mark| !self.hides_events() || !self.show.lesson.certain_at_end.contains(&mark.event)).count()
    }

    /// Returns the failures that the run has shown up to the cursor.
    pub fn failures_reached(&self) -> impl Iterator<Item = &Failure> {
        let is_reached = |failure: &&Failure| failure.event.unwrap_or(self.last_event()) <= self.cursor;
        self.failures.iter().filter(is_reached).filter(|failure| failure.is_momentary || !self.hides_events())
    }

    /// Returns the failure for the head if no violation is counted. Like [`Model::violations_told`], the list of events looks ahead.
    pub fn failure_told(&self) -> Option<&Failure> {
        let looks_ahead = !self.hides_events() && self.pane != Pane::Picture;
        self.failures_reached().next().or(self.failures.first().filter(|_| looks_ahead))
    }

    /// Returns whether more time would add events to the run.
    pub fn can_go_on(&self) -> bool {
        let session = &self.show.session;
        self.show.futures.is_some() && session.over() == StopReason::Until && session.panic().is_none()
    }

    /// Returns whether the user has changed the run, so that the end of the lesson need not be its end.
    pub fn is_open_ended(&self) -> bool {
        self.can_go_on()
            && (self.branches.here() > 0 || self.show.lesson.scenario.as_ref().is_some_and(Scenario::is_changed))
    }

    /// Returns the header's words for a run that the user has changed: by hand, or on the command line.
    pub fn change_mark(&self) -> Option<String> {
        let name = &self.branches.current().name;
        match self.branches.here() {
            0 => self.show.lesson.scenario.as_ref().is_some_and(Scenario::is_changed).then(|| "changed".to_owned()),
            number if *name == default_name(number) => Some(name.clone()),
            _ => Some(format!("branch {name}")),
        }
    }

    /// Returns whether times come from the clocks of a real service.
    pub fn has_logged_times(&self) -> bool {
        self.show.session.has_logged_times()
    }

    /// Creates the model of a run, which must have events, for a screen of 80 by 24.
    ///
    /// A scenario's run opens with the picture. If the user has named an event, it opens with the events, or with the user's own code.
    pub fn new(show: Show<'a>) -> Self {
        let pane = match show.start {
            Some(_) if show.lesson.code.is_own() => Pane::Code,
            None if show.lesson.scenario.is_some() => Pane::Picture,
            _ => Pane::Event,
        };
        Model::open(show, pane)
    }

    /// Like [`Model::new`], with this pane. The picture opens after the cluster's boot.
    pub fn open(mut show: Show<'a>, pane: Pane) -> Self {
        let marks = std::mem::take(&mut show.violations);
        let Index { violations, history, overview, zoom, gauges, conventions, samples, failures, booted } =
            Index::new(show.session.as_mut(), &show.lesson, marks);
        let last = EventId(show.session.trace().len() as u32 - 1);
        let is_picture = pane == Pane::Picture;
        let cursor = show.start.unwrap_or(if is_picture { booted } else { EventId(0) }).min(last);
        let mut questions = std::mem::take(&mut show.questions);
        // A question about the very beginning waits until all nodes are there.
        for question in questions.iter_mut().filter(|_| show.start.is_none()) {
            question.before = question.before.max(EventId(cursor.0 + 1));
        }
        let quiz = Quiz::new(questions, std::mem::take(&mut show.lesson.seeds), cursor);
        let earlier_branches = show.futures.as_ref().map_or_else(Vec::new, |futures| futures.kept_before());
        let mut model = Model {
            size: (80, 24),
            cursor,
            pinned: None,
            mode: Mode::Run,
            playing: false,
            rest: 0,
            resumes: false,
            since: (EventId(0), 0),
            speed: USUAL,
            inspector: if is_picture { Inspector::Large } else { Inspector::Small },
            pane,
            home: pane,
            is_raw: false,
            code: std::mem::take(&mut show.lesson.code),
            boxes: Boxes { read: show.lesson.read_boxes.take(), ..Boxes::default() },
            branches: Branches::default(),
            further_time: SimSpan(show.lesson.scenario.as_ref().map_or(show.session.end(), |it| it.plan.until).0),
            comparison: None,
            why: None,
            mistake: None,
            scroll: 0,
            zoom,
            by_sides: true,
            count: None,
            cone: false,
            clocks: false,
            notice: (!earlier_branches.is_empty()).then(|| {
                format!(
                    "o b lists {} of earlier sessions; ? help  q quit",
                    count_of(earlier_branches.len(), "kept branch")
                )
            }),
            earlier_branches,
            sought: String::new(),
            query: Query::default(),
            bookmarks: SortedSet::new(),
            outbox: Vec::new(),
            quiz,
            answer: None,
            jobs: Vec::new(),
            story: None,
            story_before_branch: None,
            awaits_story: None,
            closing: None,
            asking: std::mem::take(&mut show.asking),
            overview,
            gauges,
            conventions,
            samples,
            failures,
            needs: None,
            booted,
            history,
            violations,
            kept: Kept::default(),
            scene: None,
            done: false,
            show,
        };
        model.clocks = model.overview.clocks_differ() && !model.has_logged_times();
        model.read_boxes();
        model.asking.begin(&mut model.quiz, model.show.session.as_ref(), model.cursor);
        model.refresh();
        model
    }

    /// Switches to another run and keeps the cursor's event, or moves to the last event if the other run is shorter.
    pub fn show_run(&mut self, Loaded { future, mut index, needs, own }: Loaded) {
        let Future { session, questions, source, mut lesson, .. } = future;
        let grain = self.zoom.grain;
        // The order of the lanes comes from the messages of a run, but a user compares this run with the previous one.
        if session.trace().cluster().names() == self.trace().cluster().names() {
            index.conventions.lanes.clone_from(&self.conventions.lanes);
        }
        self.show.session = session;
        self.show.source = source;
        Index {
            violations: self.violations,
            history: self.history,
            overview: self.overview,
            zoom: self.zoom,
            gauges: self.gauges,
            conventions: self.conventions,
            samples: self.samples,
            failures: self.failures,
            booted: self.booted,
        } = index;
        // `keep` rejects a grain that would hide every event of this run.
        self.zoom.keep(grain);
        self.needs = Some(needs);
        self.cursor = self.cursor.min(self.last_event());
        // The user has already seen everything before the cursor, so only later questions are asked.
        self.quiz = Quiz::new(questions, std::mem::take(&mut lesson.seeds), self.cursor);
        if let Some(scenario) = &lesson.scenario {
            self.show.look = scenario.look.clone().unwrap_or_default();
            self.show.paragraphs = paragraphs(scenario);
        }
        self.show.lesson = lesson;
        self.forget_run();
        self.read_boxes();
        self.stand_on_a_row(self.cursor);
        own.into_iter().for_each(|own| self.asking.set_own(own));
        self.asking.begin(&mut self.quiz, self.show.session.as_ref(), self.cursor);
    }

    /// Discards everything that belongs to the previous run, and stops the jobs that work on it.
    fn forget_run(&mut self) {
        self.jobs.clear();
        self.asking.forget();
        if matches!(
            self.mode,
            Mode::Question(_) | Mode::Acting(_) | Mode::Picking(_) | Mode::Search(_) | Mode::Until(_)
        ) {
            self.mode = Mode::Run;
        }
        self.since = (EventId(0), 0);
        self.answer = None;
        self.story = None;
        self.story_before_branch = None;
        self.awaits_story = None;
        self.closing = None;
        self.why = None;
        self.code.found = None;
        self.code.steps_of_lines.clear();
        self.comparison = None;
        self.kept = Kept::default();
        self.scroll = 0;
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Out {
    Copy(String),
    Write {
        path: String,
        text: String,
    },
    /// Suspend the program to the background, on Ctrl-Z.
    Suspend,
}
