//! Draws a run or a reason for a command or a page. It selects the events, and says which it leaves out.

mod moments;
mod told;

use super::cells::Medium;
use super::contents::Contents;
use super::conventions::Conventions;
use super::failures::{Failure, failures};
use super::figure::timeline::{self, Roles};
use super::figure::{DiagramPart, Figure, Frame, Painting, states};
use super::in_force::in_force_words;
use super::mermaid;
use super::model::{Diagram, Source};
use super::telling::{REASON_LINES, Script};
use crate::gauges::{Gauges, Samples};
use crate::story::setting::from_start;
use crate::story::story_input;
use crate::story::verdicts::lesson;
use pessimist_check::{Ruling, Verdict};
use pessimist_explain::{Chart, ChartRequest, History, RunIndex, Scene, Story, is_repair, sorted_distinct};
use pessimist_node::{EventId, SimTime};
use pessimist_scenario::{Layer, RecordedRun, Scenario, Session, Shown};
use pessimist_trace::{EventKind, MOST_DRAWN, Trace, count_of, event_text};
use std::iter::successors;
use std::ops::Range;

/// Maximum number of events that are tried for a slide. Our choice: even with folds, more seldom fit.
const MOST_TRIED: u32 = 2000;

/// Maximum number of events from a request to the fault or the failure that it is drawn with. Our choice.
const NEAR: u32 = 40;

pub struct Drawing<'a> {
    pub(super) session: &'a mut dyn Session,
    scenario: Option<&'a Scenario>,
    history: History,
    pub(super) conventions: Conventions,
    pub(super) contents: Contents,
    pub(super) failures: Vec<Failure>,
    pub(super) main: Vec<EventId>,
    /// The lines of the story.
    scenes: Vec<Scene>,
    frame: Frame,
}

/// Returns the events of a scenario's `Window`, if it has one and something happens in it.
pub fn window(scenario: &Scenario, trace: &Trace) -> Option<Range<u32>> {
    let (from, until) = scenario.shown().iter().find_map(|shown| match shown {
        Shown::Window(from, until) => Some((from.0, until.value.0)),
        _ => None,
    })?;

    let after = |nanos: u64| trace.at_time(SimTime(nanos)).map_or(0, |event| event.0 + 1);
    Some(from.checked_sub(1).map_or(0, after)..after(until)).filter(|events| !events.is_empty())
}

impl<'a> Drawing<'a> {
    pub fn from_session(session: &'a mut dyn Session, title: &str) -> Self {
        Drawing {
            scenario: None,
            history: History::from_trace(session.trace()),
            conventions: Conventions::from_session(session),
            contents: Contents::default(),
            failures: Vec::new(),
            main: Vec::new(),
            scenes: Vec::new(),
            frame: Frame { title: title.to_owned(), ..Frame::default() },
            session,
        }
    }

    /// Prepares the run of a scenario, with its failures and its lesson.
    pub fn new(scenario: &'a Scenario, opened: &'a mut RecordedRun, rulings: &[(Ruling, Verdict)]) -> Self {
        let failures = failures(scenario, &opened.judge, opened.session.as_mut(), rulings);
        let input = story_input(scenario, opened, rulings, &[], false);
        let scenes = Story::new(&RunIndex::from_trace(opened.session.trace()), &input).scenes();
        let lesson = lesson(scenario, opened, rulings).unwrap_or_default();

        let mut drawing = Drawing::from_session(opened.session.as_mut(), &scenario.title);
        drawing.frame.lesson = lesson;
        drawing.shade_history(scenario);
        Drawing {
            scenario: Some(scenario),
            failures,
            main: scenes.iter().map(|scene| scene.event).collect(),
            scenes,
            ..drawing
        }
    }

    /// Chooses the event that the scenario's `History` names, or notes that the run has none with this name.
    fn shade_history(&mut self, scenario: &Scenario) {
        for shown in scenario.shown() {
            if let Shown::History(name) = shown
                && !self.conventions.names.shade(name)
            {
                self.frame.omission += &format!("show: no event has the name {name}. ");
            }
        }
    }

    pub(super) fn with_failure(mut self, failure: Failure) -> Self {
        self.failures.push(failure);
        self
    }

    /// Adds small print, such as the command that draws the figure.
    pub fn with_caption(mut self, caption: &[String]) -> Self {
        self.frame.caption = caption.join("; ");
        self
    }

    /// Leaves out the lesson and the verdicts about the end, because the run was stopped before it.
    pub fn forget_end(&mut self) {
        self.frame.lesson.clear();
        self.failures.retain(|failure| failure.is_momentary);
    }

    /// Draws the slide of a run, in the form that its scenario asks for.
    pub fn slide(&mut self) -> Figure {
        if self.asks_for_timeline() {
            return self.timeline_slide();
        }
        self.moments_of_scenario().unwrap_or_else(|| self.slide_with(true))
    }

    /// Draws the slide of a run as a space-time diagram, even if its scenario asks for another form.
    pub fn slide_of_messages(&mut self) -> Figure {
        self.slide_with(false)
    }

    /// Draws the scenario's window, or the states that `show` asks for if they are allowed, or as much of the run as fits. If that lacks
    /// an event that decides the main failure, draws the reason for the failure.
    fn slide_with(&mut self, allows_states: bool) -> Figure {
        let own = self.scenario.and_then(|scenario| window(scenario, self.session.trace()));
        if let Some(events) = own {
            return self.figure(events.start..events.end.min(events.start + MOST_DRAWN as u32));
        }

        if self
            .scenario
            .is_some_and(|scenario| scenario.shown().iter().any(|shown| matches!(shown, Shown::Window(..))))
        {
            self.frame.omission += "show: nothing happens in its Window. ";
        }
        if allows_states && let Some(figure) = self.states() {
            return figure;
        }

        let events = self.largest_window();
        if self.failures.is_empty() && events.len() < self.session.trace().len() {
            // The lesson may be about another part.
            self.frame.lesson.clear();
        }

        let is_cut_off = |failure: &&Failure| failure.blamed.keys().any(|event| !events.contains(&event.0));
        let Some(event) = self.failures.first().filter(is_cut_off).and_then(|failure| failure.event) else {
            return self.figure(events);
        };

        let chart = self.session.chart(ChartRequest::new(event));
        let reason = self.figure_of_reason(&chart);
        if reason.is_slide { reason } else { self.figure(events) }
    }

    /// Draws a window. If it is too much for a slide, the figure is larger.
    pub fn figure(&mut self, events: Range<u32>) -> Figure {
        let frame = self.frame_of_window(&events);
        let diagram = self.diagram_of_window(events);
        self.paint(diagram, &frame)
    }

    /// Returns whether the scenario's `show` has a `Timeline`.
    pub fn asks_for_timeline(&self) -> bool {
        self.scenario.map_or(&[][..], Scenario::shown).iter().any(|shown| matches!(shown, Shown::Timeline(_)))
    }

    /// Draws the scenario's window as a timeline, or else the whole run.
    pub fn timeline_slide(&mut self) -> Figure {
        let trace = self.session.trace();
        let own = self.scenario.and_then(|scenario| window(scenario, trace));
        self.timeline(own.unwrap_or(0..trace.len() as u32))
    }

    /// Draws a window with time to scale. It has the layers that the scenario names, or else all that have room.
    pub fn timeline(&mut self, events: Range<u32>) -> Figure {
        if events.is_empty() {
            return self.figure(events);
        }

        let layers = &timeline::layers(self.scenario, self.session.trace(), &events);
        let from_start = &self.scenario.map_or(Vec::new(), |scenario| from_start(&scenario.plan));
        let roles = &Roles::read(self.session, &self.history);
        let with_messages = events.clone().filter(|_| layers.contains(&Layer::Messages));
        let diagram = &self.diagram(with_messages.map(EventId).collect());

        let frame = self.frame(self.omission(&events, layers.contains(&Layer::Messages)));
        timeline::Window { source: self.source(), events, layers, from_start, roles, diagram }.figure(&frame)
    }

    /// Draws a window for a page, which can scroll, so nothing is folded.
    pub fn part_of_page(&mut self, events: Range<u32>) -> DiagramPart {
        let frame = Frame { lesson: String::new(), ..self.frame_of_window(&events) };
        let diagram = self.diagram_of_window(events);
        Painting::wide(&diagram, self.source()).part_of_page(&frame)
    }

    pub fn mermaid(&mut self, events: Range<u32>) -> String {
        let frame = self.frame_of_window(&events);
        let diagram = self.diagram_of_window(events);
        mermaid::write(&diagram, self.source(), &frame)
    }

    /// Returns the time of the first event that makes the text of a window too long for Mermaid.
    pub fn mermaid_overflow(&mut self, events: Range<u32>) -> Option<SimTime> {
        let first = mermaid::first_surplus(events, &mut |part| self.mermaid(part))?;
        Some(self.session.trace().record(first).time())
    }

    pub fn reason(&mut self, chart: &Chart) -> Figure {
        self.focus_on(chart.request.event);
        self.figure_of_reason(chart)
    }

    /// Replaces the title and the lesson by an event, and keeps only the failures that its step shows.
    fn focus_on(&mut self, event: EventId) {
        let trace = self.session.trace();
        self.frame.title = format!("Why {event}: {}", event_text(trace, event));
        self.frame.lesson.clear();
        self.failures
            .retain(|failure| failure.event.is_some_and(|own| trace.handler_of(own) == trace.handler_of(event)));
    }

    /// Draws all steps of a reason, or those of its chart if only they fit on a slide.
    fn figure_of_reason(&mut self, chart: &Chart) -> Figure {
        let (diagram, frame) = self.reason_with(chart, chart.steps.iter().map(|step| step.event).collect(), 0);
        if let Some(painting) =
            Painting::within(&diagram, self.source(), frame.room()).filter(|it| it.is_readable(false))
        {
            return painting.figure(&frame);
        }

        let (diagram, frame) = self.main_part_of_reason(chart);
        self.paint(diagram, &frame)
    }

    pub fn reason_as_mermaid(&mut self, chart: &Chart) -> String {
        self.focus_on(chart.request.event);
        let (diagram, frame) = self.main_part_of_reason(chart);
        mermaid::write(&diagram, self.source(), &frame)
    }

    /// Returns the diagram of the steps that `why` prints, and its frame.
    fn main_part_of_reason(&mut self, chart: &Chart) -> (Diagram, Frame) {
        let told = self.tell(&Script::of_reason(chart, REASON_LINES, Medium::default()));
        let trace = self.session.trace();
        let hidden = told.count_hidden(trace, &chart.needed);
        let mut events = chart.main_events();
        events.retain(|event| told.rows.iter().any(|row| row.events.contains(event)));
        self.reason_with(chart, events, hidden)
    }

    /// Completes some events of a reason: adds the blamed events, the facts of their steps and the ends of their messages. Returns them
    /// with the last event that may be drawn. The most relevant events of the chart become the main ones.
    pub(super) fn read_reason(&mut self, chart: &Chart, mut events: Vec<EventId>) -> (Vec<EventId>, EventId) {
        self.main = chart.main_events();
        events.extend(self.failures.first().into_iter().flat_map(|failure| failure.blamed.keys()));
        let last = events.iter().copied().fold(chart.request.event, EventId::max);
        (with_facts_and_ends(self.session.trace(), events, last), last)
    }

    /// Returns the diagram of some events of a reason, and a frame that says what is left out.
    fn reason_with(&mut self, chart: &Chart, events: Vec<EventId>, hidden: usize) -> (Diagram, Frame) {
        let (events, last) = self.read_reason(chart, events);
        let (trace, explained) = (self.session.trace(), chart.request.event);

        let subject =
            self.failures.first().map_or(explained.to_string(), |it| it.explained_words(trace, explained, last));
        let mut omission = format!(
            "Only the events that explain {subject} are drawn; `run --from T --until T` draws all of a part."
        );
        if hidden > 0 {
            omission += &format!(" It needs {}, which `why --format json` lists.", count_of(hidden, "more step"));
        }
        omission.extend(chart.horizon.map(|horizon| format!(" No step before {horizon} was tested.")));

        let frame = Frame { in_force: self.in_force(last, &events), ..self.frame(omission) };
        (self.diagram(sorted_distinct(events)), frame)
    }

    pub(super) fn source(&self) -> Source<'_> {
        let Drawing { history, conventions, contents, failures, main, .. } = self;
        Source { trace: self.session.trace(), history, conventions, contents, failures, main }
    }

    /// Returns a diagram without the scenario's names for events.
    pub(super) fn plain_diagram(&mut self, events: Vec<EventId>) -> Diagram {
        let events = Diagram::with_sends(self.session.trace(), events);
        self.contents.read(self.session, &self.conventions, &events);
        Diagram::new(self.source(), &events)
    }

    pub(super) fn diagram(&mut self, events: Vec<EventId>) -> Diagram {
        let mut diagram = self.plain_diagram(events);
        self.conventions.names.apply(&mut diagram, self.session.trace());
        diagram
    }

    fn diagram_of_window(&mut self, events: Range<u32>) -> Diagram {
        let first = EventId(events.start);
        let mut diagram = self.diagram(events.map(EventId).collect());
        diagram.clear_notes_before(first);
        diagram
    }

    fn frame(&self, omission: String) -> Frame {
        let failures = self.failures.iter().map(|failure| failure.text.clone()).collect();
        Frame { failures, omission: self.frame.omission.clone() + &omission, ..self.frame.clone() }
    }

    fn frame_of_window(&self, events: &Range<u32>) -> Frame {
        Frame { in_force: self.in_force(EventId(events.start), &[]), ..self.frame(self.omission(events, true)) }
    }

    /// Names the faults that are in force just before an event, except those that are drawn.
    fn in_force(&self, before: EventId, drawn: &[EventId]) -> String {
        let from_start = self.scenario.map_or(Vec::new(), |scenario| from_start(&scenario.plan));
        in_force_words(self.session.trace(), &from_start, before, drawn)
    }

    /// Paints a diagram whole if it is clear like that, or else with folds, or else larger than a slide.
    fn paint(&self, diagram: Diagram, frame: &Frame) -> Figure {
        let mut folded = diagram.clone();
        folded.fold(self.source(), EventId(u32::MAX));

        let on_slide = |diagram| Painting::within(diagram, self.source(), frame.room());
        let painting = on_slide(&diagram).filter(Painting::is_clear).or_else(|| on_slide(&folded));
        painting.unwrap_or_else(|| Painting::wide(&diagram, self.source())).figure(frame)
    }

    /// Draws the relation, the chains or the queues that the scenario asks for, if it does.
    pub fn states(&mut self) -> Option<Figure> {
        let gauges = Gauges::new(self.session, self.scenario);
        let samples = Samples::read(self.session, &gauges, &self.history)?;
        self.frame.omission.extend(samples.missing.iter().map(|words| format!("{words} ")));

        let trace = self.session.trace();
        let diagram = self.diagram(trace.ids().filter(|_| trace.len() <= MOST_TRIED as usize).collect());
        let frame = self.frame("The order of the messages is not drawn: --from 0s draws it.".to_owned());
        let frame = Frame { in_force: self.in_force(EventId(0), &[]), ..frame };
        let figure = states::figure(&samples, &diagram, self.source(), &frame);
        if figure.is_none() && samples.missing.is_empty() {
            self.frame.omission += "The picture that `show` asks for is empty at the end, or too large. ";
        }
        figure
    }

    /// Says how many messages and faults lie outside of a window.
    fn omission(&self, events: &Range<u32>, has_arrows: bool) -> String {
        let trace = self.session.trace();
        if events.len() == trace.len() {
            return String::new();
        }

        // A message that ends in the window has an arrow, although it was sent before.
        let drawn = Diagram::with_sends(trace, events.clone().filter(|_| has_arrows).map(EventId).collect());
        let earlier = (0..events.start).map(EventId).filter(|event| drawn.binary_search(event).is_err());
        let later = (events.end..trace.len() as u32).map(EventId);

        let before = count_events(trace, earlier).map(|count| count + " before that");
        let after = count_events(trace, later).map(|count| count + " after that");
        let (first, last) = (EventId(events.start), EventId(events.end - 1));

        let period = format!("{} to {}", trace.clock(first), trace.instant(last));
        let parts: Vec<String> = before.into_iter().chain(after).collect();
        format!("This is {period}; --from and --until choose another part. Not drawn: {}.", parts.join("; "))
    }

    /// Returns the whole run if it fits on a slide. Otherwise returns the longest part that ends with the main failure, or begins with
    /// the first fault, or with the run.
    fn largest_window(&mut self) -> Range<u32> {
        let all = self.session.trace().len() as u32;
        if all <= MOST_TRIED && self.fits(0..all) {
            return 0..all;
        }

        let trace = self.session.trace();
        let starts = step_starts(trace);
        let failure = self.failures.first().and_then(Failure::last_event);
        let fault = trace.faults().iter().find(|record| !is_repair(record)).map(|record| record.event);
        let anchor = failure.or(fault).unwrap_or(EventId(0)).0;

        let (earlier, later) = starts.split_at(starts.partition_point(|start| *start <= anchor));
        let earlier: Vec<u32> =
            earlier.iter().rev().copied().take_while(|start| anchor - start < MOST_TRIED).collect();
        let later: Vec<u32> = later.iter().copied().take_while(|end| end - anchor < MOST_TRIED).collect();
        let mut window = earlier.first().copied().unwrap_or(anchor)..later.first().copied().unwrap_or(anchor + 1);

        // A fault usually hits the request before it.
        let request = trace.operations().iter().map(|record| record.event.0).rfind(|event| *event < window.start);
        if let Some(start) = request.filter(|start| anchor - start < NEAR && self.fits(*start..window.end)) {
            window.start = start;
        }

        for goes_back in [failure.is_some(), failure.is_none()] {
            let edges = if goes_back { &earlier } else { &later };
            let with_edge =
                |edge: u32| if goes_back { edge.min(window.start)..window.end } else { window.start..edge };
            let fitting = &edges[..edges.partition_point(|edge| self.fits(with_edge(*edge)))];

            // An edge at a timer, a request or a fault cuts fewer exchanges in two.
            let mut far = fitting[fitting.len() / 2..].iter().rev();
            let calm = far.find(|edge| self.is_calm(**edge) && self.fits(with_edge(**edge)));
            window = calm.or(fitting.last()).map_or(window.clone(), |edge| with_edge(*edge));
        }
        window
    }

    fn is_calm(&self, edge: u32) -> bool {
        let next = self.session.trace().get(EventId(edge));
        next.is_none_or(|record| !matches!(record.kind(), EventKind::Deliver | EventKind::SyncDone))
    }

    /// Returns whether a window fits on a slide. A part of a run must have room for all labels, because it could be shorter.
    fn fits(&mut self, events: Range<u32>) -> bool {
        let is_whole = events.len() == self.session.trace().len();
        let frame = Frame { in_force: self.in_force(EventId(events.start), &[]), ..self.frame(String::new()) };
        let mut diagram = self.diagram_of_window(events);
        diagram.fold(self.source(), EventId(u32::MAX));

        let painting = Painting::within(&diagram, self.source(), frame.room());
        painting.is_some_and(|painting| painting.is_readable(is_whole))
    }
}

/// Adds to some events their handlers, the later facts of their steps and the ends of their messages. Keeps none after `last`.
pub(super) fn with_facts_and_ends(trace: &Trace, mut events: Vec<EventId>, last: EventId) -> Vec<EventId> {
    for event in events.clone() {
        let handler = trace.handler_of(event);
        let effects = successors(trace.next(event), |id| trace.next(*id));
        let own = effects.take_while(|id| trace.handler_of(*id) == handler);
        events.extend(own.filter(|id| trace.fact(*id).is_some()).chain(trace.end_of(event)).chain([handler]));
    }
    events.retain(|event| *event <= last);
    events
}

/// Counts the messages and the faults among some events, or else the events. Returns `None` if there are no events.
fn count_events(trace: &Trace, events: impl Iterator<Item = EventId> + Clone) -> Option<String> {
    let sends = events.clone().filter(|event| trace.record(*event).kind() == EventKind::Send).count();
    let faults = events.clone().filter_map(|event| trace.fault(event)).filter(|record| !is_repair(record)).count();

    match (sends, faults) {
        (0, 0) => Some(events.count()).filter(|count| *count > 0).map(|count| count_of(count, "event")),
        (_, 0) => Some(count_of(sends, "message")),
        (0, _) => Some(count_of(faults, "fault")),
        _ => Some(format!("{} and {}", count_of(sends, "message"), count_of(faults, "fault"))),
    }
}

/// Returns the numbers of the events that begin a step, and the number of all events.
fn step_starts(trace: &Trace) -> Vec<u32> {
    let is_start = |id: &EventId| {
        let hits_message =
            trace.fault(*id).is_some_and(|record| pessimist_node::fault_message(&record.fault).is_some());
        trace.handler_of(*id) == *id && trace.loss(*id).is_none() && !hits_message
    };
    trace.ids().filter(is_start).map(|id| id.0).chain([trace.len() as u32]).collect()
}
