//! The history of a node's timers with one name: the steps that have set, moved and stopped them, and their firings.

use super::fields::{Field, plain_name};
use super::require_states;
use crate::run::session::Session;
use pessimist_node::{EventId, NodeId, SimTime, SortedMap};
use pessimist_trace::{EventKind, count_of, event_text, hung_as_written, plain};

/// The running timers by their names and fields, each with the time at which it will fire, if that is known.
type Running = SortedMap<String, Option<SimTime>>;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Deed {
    Set,
    Moved,
    Stopped,
    Fired,
}

struct Entry {
    event: EventId,
    deed: Deed,
    timer: String,
    due: Option<SimTime>,
}

pub struct TimerHistory {
    node: NodeId,
    name: String,
    entries: Vec<Entry>,
    running: Running,
}

/// Returns the history of the timer that `n1.election` or `n1.timers.election` names. `None` if the node never sets such a timer.
pub fn timer_history(session: &mut dyn Session, field: &Field) -> Option<TimerHistory> {
    let name = match &field.path[..] {
        [name] => name.text(),
        [first, name] if first.text() == "timers" => name.text(),
        _ => return None,
    };
    let trace = session.trace();
    require_states(session, trace.len() as u32).ok()?;

    // A fault can end a timer, or move it with the node's clock.
    let is_step = |event: &EventId| trace.handler_of(*event) == *event;
    let mut steps: Vec<EventId> = trace.events_of(field.node).filter(is_step).collect();
    steps.extend(trace.faults().iter().map(|record| record.event));
    steps.sort_unstable();
    steps.dedup();

    let mut history =
        TimerHistory { node: field.node, name: name.to_owned(), entries: Vec::new(), running: Running::new() };
    steps.into_iter().for_each(|step| history.add_step(session, step));
    (!history.entries.is_empty()).then_some(history)
}

impl TimerHistory {
    fn has_name(&self, timer: &str) -> bool {
        plain_name(timer.split([' ', '(', '{']).next().unwrap_or(timer)) == plain_name(&self.name)
    }

    fn add_step(&mut self, session: &mut dyn Session, event: EventId) {
        let timers = session.picture(event).nodes.swap_remove(self.node.index()).timers;
        let now: Running = timers.into_iter().filter(|(timer, _)| self.has_name(timer)).collect();
        let mut before = std::mem::replace(&mut self.running, now.clone());
        let has_failed = session.panic().is_some_and(|panic| panic.event == event);

        let trace = session.trace();
        let fires = trace.record(event).kind() == EventKind::TimerFired && self.has_name(trace.name(event));
        let mut add = |deed, timer: &str, due| self.entries.push(Entry { event, deed, timer: timer.to_owned(), due });

        // Of several timers with this name, the one that fires is no longer as it was, and was due first.
        let changed = before.iter().filter(|(timer, due)| now.get(*timer) != Some(due));
        let fired = changed.min_by_key(|(_, due)| **due).or(before.iter().next()).map(|(timer, _)| timer.clone());
        if let Some(timer) = fired.filter(|_| fires) {
            before.remove(&timer);
            add(Deed::Fired, &timer, None);
        }
        // A step that fails has no effects.
        if has_failed {
            self.running = before;
            return;
        }

        before.keys().filter(|timer| !now.contains_key(*timer)).for_each(|timer| add(Deed::Stopped, timer, None));
        for (timer, due) in now.iter().filter(|(timer, due)| before.get(*timer) != Some(due)) {
            add(if before.contains_key(timer) { Deed::Moved } else { Deed::Set }, timer, *due);
        }
    }

    pub fn len(&self) -> usize {
        self.entries.len()
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub fn last_event(&self) -> Option<EventId> {
        self.entries.last().map(|entry| entry.event)
    }

    /// Counts what has happened to the timer, and lists the first and the last entries.
    pub fn lines(&self, session: &mut dyn Session, first: usize, last: usize) -> Vec<String> {
        let [set, moved, stopped, fired] = [Deed::Set, Deed::Moved, Deed::Stopped, Deed::Fired]
            .map(|deed| count_of(self.entries.iter().filter(|entry| entry.deed == deed).count(), "time"));
        let (node, name) = (session.trace().cluster().name(self.node), &self.name);
        let end = if self.running.is_empty() { "not running" } else { "running" };
        let summary = format!(
            "{name} of {node} is set {set}, moved {moved} and stopped {stopped}, and fires {fired}. At the end it is {end}"
        );

        let mut lines = hung_as_written("TIMER  ", &plain(&summary));
        let hidden = first..self.len().saturating_sub(last).max(first);
        let width = self.last_event().map_or(0, |event| event.to_string().len());
        for (index, entry) in self.entries.iter().enumerate() {
            if index == hidden.start && !hidden.is_empty() {
                lines.push(format!("  ..{} more", hidden.len()));
            }
            if !hidden.contains(&index) {
                let head = format!("  {}  {:<width$}  ", session.trace().clock(entry.event), entry.event.to_string());
                lines.extend(hung_as_written(&head, &plain(&self.describe(session, entry))));
            }
        }
        lines
    }

    fn describe(&self, session: &mut dyn Session, Entry { event, deed, timer, due }: &Entry) -> String {
        let verb = match deed {
            Deed::Fired => return format!("{timer} fires"),
            Deed::Set => "set",
            Deed::Moved => "moved",
            Deed::Stopped => "stopped",
        };
        let due = due.map_or(String::new(), |due| format!(" to {due}"));
        let place = self.place_in(session, *event).map_or(String::new(), |place| format!("; in {place}"));
        format!("{timer} is {verb}{due}: {}{place}", event_text(session.trace(), *event))
    }

    /// Names the handler of a step, with the last line that has requested an effect and has the timer's name, if there is one.
    fn place_in(&self, session: &mut dyn Session, step: EventId) -> Option<String> {
        let mut located = session.simulation(step)?.locate(step)?;
        let places = &located.places;
        let names_timer = |line: &pessimist_node::SourceLine| {
            let text = places.files.iter().find(|(file, _)| *file == line.file)?.1.as_ref().ok()?;
            let code = plain_name(text.lines().nth(line.line.checked_sub(1)? as usize)?);
            Some(code.contains("timer") && code.contains(&plain_name(&self.name)))
        };
        located.effect =
            places.effects.iter().rposition(|callers| callers.first().and_then(names_timer) == Some(true));
        located.describe()
    }
}
