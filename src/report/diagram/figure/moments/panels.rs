//! Reads the cluster at each moment of a figure. The states come from the session, so a panel shows nothing that happens after its event.

use super::faults::faults_between;
use super::values::{Cell, Value, colour_keys};
use crate::diagram::failures::Failure;
use crate::diagram::network::partition;
use crate::diagram::quotes::without_needless_quotes;
use crate::gauges::words::full_content_words;
use crate::gauges::{Gauges, is_client};
use crate::moments::{booted, end_of_handler};
use pessimist_explain::{History, Scene, sorted_distinct};
use pessimist_node::{EventId, Fault, NodeId, SharedSort, SimTime};
use pessimist_scenario::{ChangeForm, Flight, Scenario, Session, ShownMoment};
use pessimist_trace::{EventKind, FaultRecord, Trace, as_sentence, event_text, fault_text, lane_name};

/// Maximum number of messages in flight that a panel lists. If any panel has more, they are only counted. Our choice.
const MOST_MESSAGES: usize = 4;

/// Maximum number of the story's lines in one caption.
const MOST_SCENES: usize = 2;

/// The cluster at one moment.
pub struct Panel {
    /// The time, and the event if the moment is one.
    pub heading: String,
    pub caption: String,
    /// Whether the moment's step decides a failure.
    pub is_blamed: bool,
    /// Sentences on the cut that is in force and on the faults since the panel before, except those that the panel shows otherwise.
    pub faults: String,
    /// The side of each node, if the network is partitioned.
    pub sides: Option<Vec<Option<usize>>>,
    /// One cell for each node of the cluster.
    pub cells: Vec<Cell>,
    /// The messages in flight; `None` if the figure does not list them.
    pub messages: Option<Vec<Value>>,
}

impl Panel {
    pub fn has_keys(&self) -> bool {
        self.cells.iter().any(Cell::has_keys)
    }
}

/// A moment with its place in the run.
#[derive(Clone, Copy)]
pub struct Place {
    moment: ShownMoment,
    /// The last event that has happened.
    pub last: EventId,
    time: SimTime,
}

/// Everything that panels are read from.
pub struct Reader<'a> {
    pub session: &'a mut dyn Session,
    pub scenario: Option<&'a Scenario>,
    pub history: &'a History,
    pub scenes: &'a [Scene],
    pub failures: &'a [Failure],
}

/// Returns the places of those moments that the run reaches, in the order of the run.
pub fn within_run(session: &dyn Session, moments: &[ShownMoment]) -> Vec<Place> {
    let mut places: Vec<Place> = moments.iter().filter_map(|moment| place(session, *moment)).collect();
    places.shared_sort_by_key(|place| (place.last, place.time));
    places
}

fn place(session: &dyn Session, moment: ShownMoment) -> Option<Place> {
    let trace = session.trace();
    let newest = trace.ids().next_back()?;
    let after = |last: EventId| (last, trace.record(last).time());

    let (last, time) = match moment {
        ShownMoment::Start => after(booted(trace)),
        ShownMoment::Event(event) => after(end_of_step(trace, event)),
        ShownMoment::Time(time) if time > session.end() => return None,
        ShownMoment::Time(time) => (trace.at_time(time)?, time),
        ShownMoment::End => (newest, session.end()),
    };
    Some(Place { moment, last, time })
}

/// Returns the last event of an event's step. A session applies a restart together with its boot, and a forced timeout with its timer.
fn end_of_step(trace: &Trace, event: EventId) -> EventId {
    let next = EventId(event.0 + 1);
    let goes_on = matches!(
        (trace.fault(event).map(|record| &record.fault), trace.get(next).map(|record| record.kind())),
        (Some(Fault::Restart(_)), Some(EventKind::Boot)) | (Some(Fault::Expire(..)), Some(EventKind::TimerFired))
    );
    let is_own = goes_on && trace.node(next) == trace.node(event);
    end_of_handler(trace, if is_own { next } else { event }, u32::MAX)
}

/// Removes a role that tells no nodes apart: that of all clients, or that of all servers, if it never changes.
fn drop_common_roles(trace: &Trace, panels: &mut [Panel]) {
    let (clients, servers): (Vec<NodeId>, Vec<NodeId>) =
        trace.cluster().ids().partition(|node| is_client(trace, *node));

    for nodes in [clients, servers] {
        let cells = panels.iter().flat_map(|panel| nodes.iter().map(|node| &panel.cells[node.index()]));
        let running = cells.filter(|cell| !cell.is_down);
        let [common] = &sorted_distinct(running.map(|cell| cell.status.text()))[..] else { continue };

        // More words are a term or a pause.
        let cells = panels.iter_mut().flat_map(|panel| &mut panel.cells);
        for cell in cells.filter(|cell| cell.status.words.len() == 1 && cell.status.text() == *common) {
            cell.status.words.clear();
        }
    }
}

impl Reader<'_> {
    /// Reads a panel for each place, and marks what differs from the panel before it.
    pub fn panels(&mut self, places: &[Place]) -> Vec<Panel> {
        let gauges = Gauges::new(self.session, self.scenario);
        let mut panels: Vec<Panel> = Vec::new();

        for (index, place) in places.iter().enumerate() {
            let since = index.checked_sub(1).map(|earlier| places[earlier].last);
            let mut panel = self.panel(&gauges, *place, since);
            for (cell, before) in panel.cells.iter_mut().zip(panels.last().iter().flat_map(|it| &it.cells)) {
                cell.mark_changes(before);
            }
            panels.push(panel);
        }

        drop_common_roles(self.session.trace(), &mut panels);
        colour_keys(panels.iter_mut().map(|panel| panel.cells.as_mut_slice()));
        if gauges.has_logs() || panels.iter().any(|panel| panel.messages.is_none()) {
            panels.iter_mut().for_each(|panel| panel.messages = None);
        }
        panels
    }

    /// Reads one panel. `since` is the last event of the panel before it.
    fn panel(&mut self, gauges: &Gauges, place: Place, since: Option<EventId>) -> Panel {
        let picture = self.session.picture(place.last);
        let shown = self.scenario.map_or(&[][..], Scenario::shown);
        let cluster = self.session.trace().cluster().clone();
        let read = |node| Cell::read(self.session, self.history, gauges, shown, &picture, (place.last, node));
        let cells: Vec<Cell> = cluster.ids().map(read).collect();
        let messages = self.messages(place.last, &picture.messages);

        let trace = self.session.trace();
        let time = trace.instants().instant(place.time);
        let heading = match place.moment {
            ShownMoment::Start => format!("{time}, the start"),
            ShownMoment::Event(event) => format!("{time}, after {event}"),
            ShownMoment::Time(_) => time,
            ShownMoment::End => format!("{time}, the end"),
        };

        let caption = self.caption(place, since);
        let earlier = since.map_or_else(String::new, |since| self.unshown_faults(since, place, &cells));

        Panel {
            heading,
            caption,
            is_blamed: self.is_blamed(place),
            faults: [self.cut(place), earlier].join(" ").trim().to_owned(),
            sides: self.history.cut_at(place.last).and_then(|cut| partition(trace, cut)),
            cells,
            messages,
        }
    }

    /// Returns the story's words for a moment. A time has no line of its own, so it gets the latest line since the panel before.
    fn caption(&self, place: Place, since: Option<EventId>) -> String {
        let trace = self.session.trace();
        match place.moment {
            ShownMoment::Start => String::new(),
            ShownMoment::Event(event) => {
                let step = trace.handler_of(event)..=place.last;
                let of_step = self.scenes.iter().filter(|scene| step.contains(&scene.event));
                let lines: Vec<&str> = of_step.map(|scene| scene.main.text.as_str()).collect();
                if lines.is_empty() {
                    return as_sentence(trace.cluster(), &event_text(trace, event));
                }
                lines[lines.len().saturating_sub(MOST_SCENES)..].join(" ")
            }
            ShownMoment::Time(_) | ShownMoment::End => {
                let is_between = |scene: &&Scene| Some(scene.event) > since && scene.event <= place.last;
                let latest = self.scenes.iter().rfind(is_between);
                latest.map_or_else(String::new, |scene| {
                    format!("{} (at {})", scene.main.text, trace.instant(scene.event))
                })
            }
        }
    }

    /// Names the faults after `since` that neither the caption nor a node's cell shows.
    fn unshown_faults(&self, since: EventId, place: Place, cells: &[Cell]) -> String {
        let is_shown = |record: &FaultRecord| match record.fault {
            _ if place.moment == ShownMoment::Event(record.event) => true,
            Fault::Crash(node) => cells[node.index()].is_down,
            _ => false,
        };
        faults_between(self.session.trace(), since, place.last, is_shown)
    }

    fn is_blamed(&self, place: Place) -> bool {
        let trace = self.session.trace();
        let ShownMoment::Event(event) = place.moment else { return false };

        let mut failed = self.failures.iter().filter(|it| it.is_momentary).filter_map(|it| it.event);
        failed.any(|own| trace.handler_of(own) == trace.handler_of(event))
    }

    fn cut(&self, place: Place) -> String {
        let cluster = self.session.trace().cluster();
        let Some(cut) = self.history.cut_at(place.last) else { return String::new() };
        if self.history.cuts().first().is_some_and(|(event, _)| place.moment == ShownMoment::Event(*event)) {
            return String::new();
        }

        let links: Vec<_> = cut.iter().map(|(from, to)| (cluster.id(*from), cluster.id(*to))).collect();
        as_sentence(cluster, &fault_text(self.session.trace(), &Fault::Cut(links.into())))
    }

    /// Describes the messages in flight; `None` if there are too many. Copies of one message are counted.
    fn messages(&mut self, at: EventId, flights: &[Flight]) -> Option<Vec<Value>> {
        let groups: Vec<&[Flight]> = flights.chunk_by(|one, next| one.send == next.send).collect();
        if groups.len() > MOST_MESSAGES {
            return None;
        }

        let sends: Vec<EventId> = groups.iter().map(|copies| copies[0].send).collect();
        let contents = self.session.contents(at, &sends);

        let mut messages = Vec::new();
        for (copies, content) in groups.into_iter().zip(contents) {
            let Flight { from, to, send, .. } = copies[0];
            let phrases = self.phrases(send);

            let trace = self.session.trace();
            let [from, to] = [from, to].map(|node| lane_name(trace.cluster(), node));
            let count = if copies.len() > 1 { format!(", {} copies", copies.len()) } else { String::new() };
            let details = phrases.or_else(|| content.as_ref().map(full_content_words));
            let details = details.filter(|words| !words.is_empty()).map_or_else(String::new, |it| format!("({it})"));
            messages.push(Value::from_message(&format!("{from} to {to}{count}: {} {details}", trace.name(send))));
        }
        Some(messages)
    }

    /// Returns the protocol's own words for a message, if it has some.
    fn phrases(&mut self, send: EventId) -> Option<String> {
        let excerpt = self.session.excerpt(send.0..send.0 + 1, ChangeForm::Phrases);
        excerpt.phrases.get(&send).map(|phrases| without_needless_quotes(&phrases.join(", ")))
    }
}
