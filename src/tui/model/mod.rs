//! The debugger's state.

pub mod first_visit;
pub mod gather;
pub mod layout;
pub mod mode;
mod open;
pub mod scene;

use super::outbox::Out;
use crate::branches::comparison::Comparison;
use crate::branches::tree::Branches;
use crate::pane::{Inspector, Pane, Said};
use crate::questions::asking::Asking;
use crate::questions::quiz::Quiz;
use crate::search::query::Query;
use crate::show::Show;
use crate::timeline::overview::Overview;
use crate::timeline::rows::Rows;
use crate::timeline::times::clock;
use crate::timeline::zoom::{Grain, Zoom};
use crate::violation::Mark;
use mode::Mode;
use pessimist_explain::internal::History;
use pessimist_node::{EventId, NodeId, SimTime, SortedSet};
use pessimist_trace::{EventKind, Trace};
use scene::{Kept, Scene};

/// Playing speeds, in events per second.
pub const SPEEDS: [u32; 8] = [1, 2, 5, 10, 20, 50, 100, 200];

/// Index of the default speed in [`SPEEDS`].
pub const USUAL: usize = 2;

pub struct Model<'a> {
    pub show: Show<'a>,
    /// Columns and lines of the screen.
    pub size: (u16, u16),
    /// The current event.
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

impl Model<'_> {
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

    /// Returns the rows that are not hidden.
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

    /// Returns the selected node.
    pub fn focus(&self) -> NodeId {
        self.pinned.unwrap_or_else(|| self.node_here())
    }

    pub fn violations_at(&self, id: EventId) -> impl Iterator<Item = &Mark> {
        let first = self.violations.partition_point(|mark| mark.event < id);
        self.violations[first..].iter().take_while(move |mark| mark.event == id)
    }

    pub fn violations_seen(&self) -> usize {
        let limit = self.limit();
        self.violations.partition_point(|mark| mark.event.0 < limit)
    }
}
