//! Explains why a condition is not true: the value of each of its parts, and whether it was true before.

use super::{Absence, Asker};
use crate::conditions::{follow, goes_on};
use pessimist_condition::{Condition, Follower};
use pessimist_node::{EventId, SimTime};
use std::sync::Arc;

/// A part of a condition, such as `n2.role`.
struct Part {
    subject: String,
    value: Option<String>,
    /// The last event that changed the value.
    changed: Option<EventId>,
}

impl Asker<'_> {
    pub(super) fn condition(&self, condition: &Arc<Condition>) -> Absence {
        let trace = self.trace;
        let mut follower = Follower::new(trace.cluster(), std::slice::from_ref(condition));
        let mut parts: Vec<Part> = Vec::new();
        update(&mut parts, follower.values(0, &SimTime::ZERO), None);
        // The last event that could change a value.
        let mut changed = EventId(0);
        let mut true_since = None;
        let mut was_true = None;
        for id in trace.ids().take_while(|id| *id <= self.at) {
            let now = trace.record(id).time();
            if follow(trace, id, &mut follower) || id == self.at {
                changed = id;
                update(&mut parts, follower.values(0, &now), Some(id));
            }
            if id == self.at || changed >= trace.handler_of(id) && !goes_on(trace, id) {
                follower.settle(id, &now);
                match follower.holds(0) {
                    Some(true) => drop(true_since.get_or_insert(changed)),
                    _ => was_true = true_since.take().map(|since| (since, changed)).or(was_true),
                }
            }
        }
        if let Some(event) = true_since {
            return Absence::has(event);
        }
        let mut absence = Absence::default();
        for Part { subject, value, changed } in parts {
            let text = match (value, changed) {
                (Some(value), _) => value,
                (None, Some(event)) => format!("has had no value since {}", trace.clock(event)),
                (None, None) => "has had no value so far".to_owned(),
            };
            absence.say(&subject, changed.filter(|_| subject != "time"), text);
        }
        if let Some((since, until)) = was_true {
            let (time, end) = (trace.clock(since), self.event_clause(until));
            absence.say("earlier", Some(since), format!("it was true from {time} until {until}: {end}"));
        }
        self.say_faults_in_effect(&mut absence);
        absence.takes = format!("{}. The run does not show which steps would make this true.", condition.text());
        absence
    }
}

/// Stores the values that the parts have after an event, or before the first one.
fn update(parts: &mut Vec<Part>, values: Vec<(String, Option<String>)>, event: Option<EventId>) {
    // For `any.role`, the values leave out each node that has none.
    for part in parts.iter_mut().filter(|part| values.iter().all(|(subject, _)| *subject != part.subject)) {
        if part.value.take().is_some() {
            part.changed = event;
        }
    }
    for (subject, value) in values {
        match parts.iter_mut().find(|part| part.subject == subject) {
            Some(part) if part.value != value => (part.value, part.changed) = (value, event),
            Some(_) => {}
            None => parts.push(Part { changed: event.filter(|_| value.is_some()), subject, value }),
        }
    }
}
