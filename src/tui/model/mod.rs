//! The debugger's state, and how a run is opened in it.

pub mod mode;
pub mod scene;

use crate::branches::{Branches, Comparison, Future};
use crate::pane::{Inspector, Pane, Said};
use crate::questions::{Asking, Quiz, Standing};
use crate::search::query::Query;
use crate::show::{Mark, Show};
use crate::timeline::clock;
use crate::timeline::overview::Overview;
use crate::timeline::row::Rows;
use crate::timeline::zoom::{Grain, Zoom};
use mode::Mode;
use pessimist_explain::internal::{History, is_repair};
use pessimist_node::{EventId, Fault, NodeId, SimTime, SortedSet};
use pessimist_trace::internal::count_of;
use pessimist_trace::{EventKind, FaultRecord, Trace};
use scene::{Kept, Scene};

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
    /// An event and the nanoseconds that have passed since it, because the ring also shows moments between events.
    pub since: (EventId, u64),
    /// The index of the current speed in [`SPEEDS`].
    pub speed: usize,
    pub inspector: Inspector,
    /// The content of the panel below the events.
    pub pane: Pane,
    pub branches: Branches,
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
    /// On a first visit: the event at which the debugger opened, and the lines shown there.
    pub greeting: Option<(EventId, Vec<String>)>,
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
    pub asking: Asking<'a>,
    pub violations: Vec<Mark>,
    pub overview: Overview,
    pub history: History,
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

    /// Returns the first hidden event: the events after an unanswered question are hidden, because they would show the answer.
    pub fn limit(&self) -> u32 {
        self.quiz.waiting().map_or(u32::MAX, |(_, before)| before.0).min(self.events())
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

    pub fn focus(&self) -> NodeId {
        self.pinned.unwrap_or_else(|| self.node_here())
    }

    /// Selects a node, which stays selected when the cursor moves.
    pub fn pin(&mut self, node: NodeId) {
        (self.pinned, self.scroll) = (Some(node), 0);
    }

    pub fn violations_at(&self, id: EventId) -> impl Iterator<Item = &Mark> {
        let first = self.violations.partition_point(|mark| mark.event < id);
        self.violations[first..].iter().take_while(move |mark| mark.event == id)
    }

    pub fn violations_seen(&self) -> usize {
        let limit = self.limit();
        self.violations.partition_point(|mark| mark.event.0 < limit)
    }

    /// Returns whether times come from the clocks of a real service.
    pub fn has_logged_times(&self) -> bool {
        self.show.session.has_logged_times()
    }

    /// Creates the model of a run, which must have events, for a screen of 80 by 24.
    pub fn new(mut show: Show<'a>) -> Self {
        let last = EventId(show.session.trace().len() as u32 - 1);
        let violations = in_order(std::mem::take(&mut show.violations), last);
        let history = History::from_trace(show.session.trace());
        let earlier_branches = show.futures.as_ref().map_or_else(Vec::new, |futures| futures.kept_before());
        let mut model = Model {
            size: (80, 24),
            cursor: show.start.unwrap_or(EventId(0)).min(last),
            pinned: None,
            mode: Mode::Run,
            playing: false,
            rest: 0,
            resumes: false,
            since: (EventId(0), 0),
            speed: USUAL,
            inspector: Inspector::Small,
            pane: Pane::Event,
            branches: Branches::default(),
            comparison: None,
            why: None,
            mistake: None,
            scroll: 0,
            zoom: Zoom::new(show.session.trace(), &violations),
            by_sides: true,
            count: None,
            cone: false,
            clocks: false,
            greeting: None,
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
            quiz: Quiz::new(std::mem::take(&mut show.questions), show.start.unwrap_or(EventId(0))),
            asking: std::mem::take(&mut show.asking),
            overview: Overview::new(show.session.as_ref(), &history, &violations),
            history,
            violations,
            kept: Kept::default(),
            scene: None,
            done: false,
            show,
        };
        model.clocks = model.overview.clocks_differ() && !model.has_logged_times();
        model.asking.begin(&mut model.quiz, model.show.session.as_ref(), model.cursor);
        model.refresh();
        model
    }

    /// Switches to another run and keeps the cursor's event, or moves to the last event if the other run is shorter.
    pub fn show_run(&mut self, future: Future) {
        let Future { session, questions, violations, source } = future;
        let last = EventId((session.trace().len() as u32).max(1) - 1);
        let violations = in_order(violations, last);
        (self.show.session, self.show.source) = (session, source);
        self.cursor = self.cursor.min(last);
        (self.since, self.greeting) = ((EventId(0), 0), None);
        // The user has already seen everything before the cursor, so only later questions are asked.
        self.quiz = Quiz::new(questions, self.cursor);
        self.asking.forget();
        self.history = History::from_trace(self.trace());
        self.overview = Overview::new(self.show.session.as_ref(), &self.history, &violations);
        (self.why, self.comparison) = (None, None);
        // `keep` rejects a grain that would hide every event of this run.
        let grain = self.zoom.grain;
        self.zoom = Zoom::new(self.trace(), &violations);
        self.zoom.keep(grain);
        (self.violations, self.kept, self.scroll) = (violations, Kept::default(), 0);
        self.stand_on_a_row(self.cursor);
        self.asking.begin(&mut self.quiz, self.show.session.as_ref(), self.cursor);
    }
}

/// Returns the violations up to the last event, in the order of their events.
fn in_order(mut violations: Vec<Mark>, last: EventId) -> Vec<Mark> {
    violations.retain(|mark| mark.event <= last);
    violations.sort_by_key(|mark| mark.event);
    violations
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

/// Number of events between the start and the first fault, so that a user who steps by hand first sees the cluster work, and is not
/// asked a question at once.
const BEFORE: u32 = 8;

/// Creates the model for a user who opens the scenario for the first time.
pub fn first_visit(mut show: Show<'_>) -> Model<'_> {
    let trouble = first_trouble(show.session.trace());
    let start = trouble.map_or(EventId(0), |trouble| just_before(show.session.trace(), trouble));
    // Questions before the start are skipped, as with any other start.
    let start = *show.start.get_or_insert(start);
    let mut model = Model::new(show);
    let seen = match trouble {
        Some(_) => "The first fault is about to happen: press Space to watch.",
        None => "This is the cluster at the beginning: press Space to watch.",
    };
    let passed = model.quiz.put().filter(|(_, standing)| *standing == Standing::Skipped).count();
    let passed = match passed {
        0 => None,
        1 => Some("A question about the beginning was skipped: o x shows it.".to_owned()),
        _ => Some(format!("{passed} questions about the beginning were skipped: o x shows them.")),
    };
    let look = Some(model.show.look.clone()).filter(|look| !look.is_empty());
    let greeting = std::iter::once(seen.to_owned()).chain(passed).chain(look).collect();
    (model.pane, model.inspector, model.greeting) = (Pane::Ring, Inspector::Large, Some((start, greeting)));
    model.refresh();
    model
}

/// Returns the first fault, or the first lost message if there is no fault. A violation does not count, because the events before
/// it show how it happens.
fn first_trouble(trace: &Trace) -> Option<EventId> {
    let breaks = |record: &&FaultRecord| {
        // Named moments, and timers that the scenario expires, only prepare the situation.
        let is_scene = matches!(record.fault, Fault::Mark | Fault::Expire(..));
        !is_scene && !is_repair(record)
    };
    let fault = trace.faults().iter().find(breaks).map(|record| record.event);
    fault.or_else(|| trace.ids().find(|id| trace.record(*id).kind() == EventKind::Lost))
}

/// Returns the start for a fault: the last event of an instant, because a fault can happen between the effects of one handler.
fn just_before(trace: &Trace, fault: EventId) -> EventId {
    let event = EventId(fault.0.saturating_sub(BEFORE));
    let instant = trace.record(event).time();
    let earlier = (0..event.0).rev().map(EventId).find(|id| trace.record(*id).time() < instant);
    earlier.unwrap_or(EventId(0))
}
