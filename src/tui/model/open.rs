//! Opens a run in the debugger, and switches to another run.

use super::mode::Mode;
use super::scene::Kept;
use super::{Model, USUAL};
use crate::branches::futures::Future;
use crate::branches::tree::Branches;
use crate::pane::{Inspector, Pane};
use crate::questions::quiz::Quiz;
use crate::search::query::Query;
use crate::show::Show;
use crate::timeline::overview::Overview;
use crate::timeline::zoom::Zoom;
use pessimist_explain::internal::History;
use pessimist_node::{EventId, SortedSet};

impl<'a> Model<'a> {
    /// Creates the model of a run, which must have events, for a screen of 80 by 24.
    pub fn new(mut show: Show<'a>) -> Self {
        let last = EventId(show.session.trace().len() as u32 - 1);
        let mut violations = std::mem::take(&mut show.violations);
        violations.retain(|mark| mark.event <= last);
        violations.sort_by_key(|mark| mark.event);
        let history = History::from_trace(show.session.trace());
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
            notice: None,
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
        model.clocks = model.overview.clocks_differ();
        model.asking.begin(&mut model.quiz, model.show.session.as_ref(), model.cursor);
        model.refresh();
        model
    }

    /// Switches to another run and keeps the cursor's event, or moves to the last event if the other run is shorter.
    pub fn show_run(&mut self, future: Future) {
        let Future { session, questions, mut violations, source } = future;
        let last = EventId((session.trace().len() as u32).max(1) - 1);
        violations.retain(|mark| mark.event <= last);
        violations.sort_by_key(|mark| mark.event);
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
