//! The cluster as a ring: the messages between its nodes at a moment, and the lines below the ring.

use crate::model::Model;
use crate::model::scene::Scene;
use crate::pace;
use crate::pane::{Said, Tone};
use pessimist_explain::internal::is_repair;
use pessimist_node::{EventId, Fault, SimTime};
use pessimist_scenario::Flight;
use pessimist_trace::{EventKind, fact_words};

/// A message between two nodes, as it is drawn.
#[derive(Clone, Debug, PartialEq)]
pub struct Signal<'a> {
    /// The indices of its sender and its receiver in the cluster.
    pub from: usize,
    pub to: usize,
    /// Its kind; empty if it has no name.
    pub name: &'a str,
    /// The part of its way that it has covered, from 0 to 1.
    pub done: f64,
    pub is_lost: bool,
    /// Whether the event at the cursor sends, delivers or loses it.
    pub is_here: bool,
}

/// Number of later events for which a lost message stays marked.
const LOST_FOR: u32 = 8;

/// Position of a message whose arrival time is unknown or would reveal the answer to a question.
const HALFWAY: f64 = 0.5;

/// Position of a message that is lost on arrival or waits for its receiver.
const AT_THE_DOOR: f64 = 0.9;

/// Returns the messages to draw: those in flight, those just lost, and the one that the event at the cursor delivers.
pub fn signals<'a>(model: &'a Model<'_>, scene: &Scene) -> Vec<Signal<'a>> {
    let flights = scene.picture.messages.iter().filter(|flight| flight.send.0 < model.limit());
    let flying = flights.filter_map(|flight| signal(model, flight.send, done(model, scene, flight)));
    let first = model.cursor.0.saturating_sub(LOST_FOR);
    let ended = (first..=model.cursor.0).map(EventId).filter_map(|id| ended(model, id));
    flying.chain(ended).collect()
}

fn signal<'a>(model: &'a Model<'_>, send: EventId, done: f64) -> Option<Signal<'a>> {
    let trace = model.trace();
    let (from, to) = (trace.node(send)?.index(), trace.peer(send)?.index());
    let name = Some(trace.name(send)).filter(|name| *name != "-").unwrap_or_default();
    // A message from a node to itself does not cross the network.
    (from != to).then_some(Signal { from, to, name, done, is_lost: false, is_here: send == model.cursor })
}

/// Returns the part of its way that a message has covered.
fn done(model: &Model, scene: &Scene, flight: &Flight) -> f64 {
    let (sent, now) = (model.trace().record(flight.send).time(), model.now());
    let part = |end: SimTime| (now.since(sent).0 as f64 / end.since(sent).0.max(1) as f64).min(1.0);
    match (flight.due, question_at(model)) {
        // The order in which messages arrive would reveal the answers to some questions.
        (Some(due), Some(question)) if due >= question => part(question) * HALFWAY,
        (Some(due), _) => part(due),
        // It waits for a paused receiver, or on its link.
        (None, _) if scene.picture.nodes[flight.to.index()].paused => AT_THE_DOOR,
        (None, _) => HALFWAY,
    }
}

fn question_at(model: &Model) -> Option<SimTime> {
    let (_, before) = model.quiz.waiting()?;
    model.trace().get(before).map(|record| record.time())
}

/// Returns the message that an event lost, or that the event at the cursor delivers.
fn ended<'a>(model: &'a Model<'_>, id: EventId) -> Option<Signal<'a>> {
    let record = model.trace().record(id);
    let is_here = id == model.cursor;
    let send = record.cause()?;
    match record.kind() {
        EventKind::Lost => {
            // A cut link or a fault drops a message when it is sent; all other losses happen on arrival.
            let is_at_once = model.trace().record(send).time() == record.time();
            let done = if is_at_once { HALFWAY } else { AT_THE_DOOR };
            signal(model, send, done).map(|signal| Signal { is_lost: true, is_here, ..signal })
        }
        EventKind::Deliver if is_here && model.now() == record.time() => {
            signal(model, send, 1.0).map(|signal| Signal { is_here, ..signal })
        }
        _ => None,
    }
}

/// Maximum number of past turning points to search for the lines below the ring.
const LOOKED_AT: usize = 200;

/// Returns the lines below the ring: on a first visit the greeting, later the last turning point and the news since, newest last.
pub fn caption(model: &Model, lines: usize) -> Vec<Said> {
    if let Some((start, greeting)) = &model.greeting
        && *start == model.cursor
        && !model.playing
    {
        let tone = |index: usize| if index == 0 { Tone::Bold } else { Tone::Plain };
        return greeting.iter().take(lines).enumerate().map(|(index, line)| (line.clone(), tone(index))).collect();
    }
    let waits = !model.playing && model.quiz.waiting().is_some_and(|(_, before)| before.0 == model.cursor.0 + 1);
    let question = waits.then(|| ("? A question waits here: press Space to see it.".to_owned(), Tone::Bold));
    let room = lines - usize::from(waits);
    let events = recent(model, room).into_iter().take(room);
    events.map(|event| line(model, event)).chain(question).collect()
}

/// Returns the most important events so far, in order. One line is reserved for the last turning point; earlier turning points fill
/// the lines that are left.
fn recent(model: &Model, count: usize) -> Vec<EventId> {
    let recently = model.cursor.0.saturating_sub(LOST_FOR)..=model.cursor.0;
    let is_lost = |id: &EventId| model.trace().record(*id).kind() == EventKind::Lost;
    let mut news: Vec<EventId> = recently.rev().map(EventId).find(is_lost).into_iter().collect();
    let mut turning: Vec<EventId> = Vec::new();
    let turns = model.zoom.turns_before(EventId(model.cursor.0 + 1)).take(LOOKED_AT);
    for turn in turns.filter(|turn| !is_routine(model, *turn)) {
        match pace::is_turn(model, turn) {
            true => turning.push(turn),
            false if turning.is_empty() && news.len() <= count => news.push(turn),
            false => {}
        }
        if turning.len() >= count {
            break;
        }
    }
    news.sort_unstable_by(|one, other| other.cmp(one));
    news.truncate(count.saturating_sub(turning.len().min(1)));
    turning.truncate(count - news.len());
    let mut events = [news, turning].concat();
    events.sort_unstable();
    // Before the first turning point, show the event at the cursor.
    if events.is_empty() { vec![model.cursor] } else { events }
}

/// Returns an event's instant and its sentence.
fn line(model: &Model, id: EventId) -> Said {
    let (trace, mut words) = (model.trace(), fact_words(model.trace(), id));
    let fault = trace.fault(id);
    if let Some(Fault::Crash(node) | Fault::Pause(node)) = fault.map(|record| &record.fault)
        && model.history.led_before(*node, id).is_some()
    {
        let name = trace.cluster().name(*node);
        words = words.replacen(name, &format!("{name}, the leader,"), 1);
    }
    let broken = model.violations_at(id).next();
    if let Some(mark) = broken {
        words = format!("BROKEN {}: {words}", mark.headline);
    }
    let breaks = fault.is_some_and(|record| !is_repair(record));
    let tone = match () {
        () if breaks || broken.is_some() => Tone::Bad,
        () if pace::is_turn(model, id) => Tone::Bold,
        () => Tone::Plain,
    };
    let time = if model.knows_time() { model.clock(trace.record(id).time()) } else { id.to_string() };
    (format!("{time}  {words}"), tone)
}

/// Returns whether an event is a successful answer, of which there are many, or only a named moment.
fn is_routine(model: &Model, id: EventId) -> bool {
    let trace = model.trace();
    let is_mark = trace.fault(id).is_some_and(|record| record.fault == Fault::Mark);
    (super::is_routine(model, id) || is_mark) && model.violations_at(id).next().is_none()
}
