//! The part of a long run that makes its point, for a screen: the reason for its failure, or its scenario's window.
//!
//! The selection replays parts of the run, so it takes long. Its result has a limited size, and painting it needs no session.

use super::cells::telling_rows;
use super::contents::Contents;
use super::drawing::Drawing;
use super::failures::Failure;
use super::model::{Diagram, Fate};
use super::telling::selection::with_whole_broadcasts;
use pessimist_explain::{Chart, ChartRequest, sorted_distinct};
use pessimist_node::EventId;
use pessimist_scenario::Session;
use pessimist_trace::{MOST_DRAWN, Trace};
use std::ops::Range;

/// A diagram of the events that make the point of a run.
pub struct Argument {
    pub diagram: Diagram,
    /// The labels and changes of its events.
    pub contents: Contents,
    /// The first and the last event that it is about. A message that ends later is drawn in flight.
    pub first: EventId,
    pub last: EventId,
    /// The number of steps of the reason that are not drawn.
    pub hidden: usize,
}

impl Argument {
    /// Selects the steps that explain a failure at an event. Takes the most relevant ones if all need more than `rows` rows.
    pub fn from_reason(session: &mut dyn Session, failure: &Failure, event: EventId, rows: usize) -> Self {
        let mut drawing = Drawing::from_session(session, "");
        drawing.failures.push(failure.clone());

        let chart = drawing.session.chart(ChartRequest::new(event));
        let all: Vec<EventId> = chart.steps.iter().map(|step| step.event).collect();
        let mut best = drawing.part_of_reason(&chart, all.clone());

        if !best.fits(rows) {
            let mut with_beats = |count: usize| {
                let beats = chart.beats.iter().take(count);
                drawing.part_of_reason(&chart, beats.flat_map(|beat| beat.events.clone()).collect())
            };
            let counts: Vec<usize> = (1..=chart.beats.len()).collect();
            let count = counts.partition_point(|count| with_beats(*count).fits(rows));
            best = with_beats(count);
            best.hidden = count_hidden(drawing.session.trace(), &all, &best.diagram);
        }
        Argument { contents: drawing.contents, ..best }
    }

    /// Selects a window, which must have events. Folds its periodic traffic if it needs more than `rows` rows. `main` has the events
    /// that the story names.
    pub fn from_window(
        session: &mut dyn Session,
        failures: &[Failure],
        main: &[EventId],
        window: Range<u32>,
        rows: usize,
    ) -> Self {
        let events: Vec<EventId> = window.take(MOST_DRAWN).map(EventId).collect();
        let mut drawing = Drawing::from_session(session, "");
        drawing.failures = failures.to_vec();
        drawing.main = main.to_vec();
        let mut argument = drawing.argument(events);

        if !argument.fits(rows) {
            argument.diagram.fold(drawing.source(), EventId(u32::MAX));
        }

        argument.diagram.clear_notes_before(argument.first);
        Argument { contents: drawing.contents, ..argument }
    }

    fn fits(&self, rows: usize) -> bool {
        telling_rows(&self.diagram).len() <= rows
    }
}

impl Drawing<'_> {
    fn part_of_reason(&mut self, chart: &Chart, mut events: Vec<EventId>) -> Argument {
        events.push(chart.request.event);
        let (events, last) = self.read_reason(chart, events);
        let events = with_whole_broadcasts(self.session.trace(), sorted_distinct(events), last);
        self.argument(events)
    }

    /// Draws some events, of which there must be at least one. The contents stay with the drawing.
    fn argument(&mut self, events: Vec<EventId>) -> Argument {
        let events = sorted_distinct(events);
        let (first, last) = (events[0], events[events.len() - 1]);
        let mut diagram = self.plain_diagram(events);
        self.conventions.names.describe(&mut diagram, self.session.trace());
        Argument { diagram, contents: Contents::default(), first, last, hidden: 0 }
    }
}

/// Counts the steps of some events that a diagram lacks. The first boot of a node is not worth a mention.
fn count_hidden(trace: &Trace, events: &[EventId], diagram: &Diagram) -> usize {
    let is_drawn = |handler: &EventId| {
        diagram.steps.iter().flat_map(|step| &step.events).any(|event| trace.handler_of(*event) == *handler)
            || diagram.messages.iter().any(|message| message.fate == Fate::Lost(*handler))
    };
    let handlers = sorted_distinct(events.iter().map(|event| trace.handler_of(*event)));
    handlers.iter().filter(|handler| trace.incarnation(**handler) != Some(0) && !is_drawn(handler)).count()
}
