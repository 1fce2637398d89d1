//! The pace of playing: fast through quiet parts of the run, with a pause at each turning point.
//!
//! A run is played event by event. With the picture on the screen it is played by time instead, so that timers run down between
//! events: time passes evenly while messages travel, and quickly while there are none.

use crate::model::{Model, SPEEDS, USUAL};
use crate::pane::{Inspector, Pane};
use crate::timeline::words::{Weight, weight};
use crate::timeline::zoom::Grain;
use pessimist_node::{EventId, SharedSort};

/// Maximum number of ticks per second. At higher speeds, a tick advances several events.
pub const TICKS: u32 = 20;

/// Factor by which playing is faster in quiet parts of the run.
const QUICK: u32 = 10;
/// Number of events before a turning point at which playing returns to the normal speed.
const NEAR: u32 = 12;

/// Returns whether the run is played by time rather than event by event.
pub fn is_film(model: &Model) -> bool {
    let is_shown = model.pane == Pane::Picture && model.inspector != Inspector::Away;
    is_shown && model.zoom.grain == Grain::Every && model.knows_time()
}

/// Returns the speed of playing by time, relative to the default: `×2`.
pub fn times(model: &Model) -> String {
    format!("×{}", f64::from(SPEEDS[model.speed]) / f64::from(SPEEDS[USUAL]))
}

/// Returns the number of ticks per second at the chosen speed.
pub fn ticks(model: &Model) -> u32 {
    if is_film(model) { TICKS } else { SPEEDS[model.speed].min(TICKS) }
}

/// Plays for one tick; `step` advances by one event.
pub fn play(model: &mut Model, step: &mut dyn FnMut(&mut Model)) {
    if model.rest > 0 {
        model.rest -= 1;
        return;
    }
    if is_film(model) {
        return film(model, step);
    }
    let usual = (SPEEDS[model.speed] / TICKS).max(1);
    for taken in 0..usual * QUICK {
        if !model.playing || taken >= usual && is_near(model, NEAR) {
            return;
        }
        step(model);
        if is_turn(model, model.cursor) {
            // One second at any speed.
            model.rest = ticks(model);
            return;
        }
    }
}

/// Returns whether a turning point, a question or the end comes within the next `events` events.
fn is_near(model: &Model, events: u32) -> bool {
    let (next, limit) = (model.cursor.0 + 1, model.limit());
    next + events >= limit || (next..next + events).any(|id| is_turn(model, EventId(id)))
}

/// Returns whether an event is a turning point: a fault, an elected leader, an acquired lock, a decision or a violation.
pub fn is_turn(model: &Model, id: EventId) -> bool {
    weight(model.trace(), id) != Weight::Plain || model.violations_at(id).next().is_some()
}

// Playing by time.

/// A duration in ticks, in a quiet part of the run and near a turning point.
struct Ticks {
    quiet: f64,
    near: f64,
}

/// Travel time of a typical message.
const WAY: Ticks = Ticks { quiet: 3.0, near: 24.0 };
/// Time between two events while no message travels, independent of the simulated time between them.
const WAIT: Ticks = Ticks { quiet: 2.0, near: 8.0 };

/// Number of events before a turning point at which messages start to travel slowly: enough for a whole vote of five servers.
const NEAR_BEFORE: u32 = 24;
/// Number of events after a turning point for which messages still travel slowly.
const NEAR_AFTER: u32 = 12;

/// Number of ticks for which playing pauses at a turning point: long enough to read its sentence.
const REST: u32 = 2 * TICKS;

/// Maximum number of events in a tick.
const EVENTS_AT_MOST: u32 = 400;

fn film(model: &mut Model, step: &mut dyn FnMut(&mut Model)) {
    let (mut left, pace) = (1.0, Pace::new(model));
    for _ in 0..EVENTS_AT_MOST {
        let (here, now) = (model.trace().record(model.cursor).time(), model.now());
        let next = EventId(model.cursor.0 + 1);
        // A question comes up right after the last event before it.
        if next.0 < model.limit() {
            let next = model.trace().record(next).time();
            let (gap, passes) = (next.since(now).0 as f64, pace.nanos(next.since(here).0));
            if gap > passes * left {
                let since = now.since(here).0 + (passes * left) as u64;
                return model.since = (model.cursor, since);
            }
            left -= if gap > 0.0 { gap / passes } else { 0.0 };
        }
        step(model);
        if !model.playing {
            return;
        }
        if is_turn(model, model.cursor) {
            return model.rest = REST;
        }
    }
}

/// The rate at which simulated time passes.
struct Pace {
    /// Median travel time of the messages in flight, in nanoseconds; `None` if there are none.
    way: Option<u64>,
    is_near: bool,
    /// The chosen speed relative to the default.
    speed: f64,
}

impl Pace {
    fn new(model: &Model) -> Self {
        let after = model.cursor.0.saturating_sub(NEAR_AFTER)..=model.cursor.0;
        let is_near = is_near(model, NEAR_BEFORE) || after.map(EventId).any(|id| is_turn(model, id));
        let flights = model.scene.iter().flat_map(|scene| &scene.picture.messages);
        let way = |flight: &pessimist_scenario::Flight| {
            Some(flight.due?.since(model.trace().record(flight.send).time()).0).filter(|way| *way > 0)
        };
        let mut ways: Vec<u64> = flights.filter_map(way).collect();
        ways.shared_sort();
        let speed = f64::from(SPEEDS[model.speed]) / f64::from(SPEEDS[USUAL]);
        Pace { way: ways.get(ways.len() / 2).copied(), is_near, speed }
    }

    /// Returns the simulated nanoseconds per tick between two events that are `gap` nanoseconds apart.
    fn nanos(&self, gap: u64) -> f64 {
        let ticks = |ticks: Ticks| if self.is_near { ticks.near } else { ticks.quiet };
        let passes = match self.way {
            Some(way) => way as f64 / ticks(WAY),
            None => gap as f64 / ticks(WAIT),
        };
        (passes * self.speed).max(1.0)
    }
}
