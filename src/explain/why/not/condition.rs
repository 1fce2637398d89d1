//! What is missing for a condition: the value of everything in it, and the event that set it.

use super::{Absence, Asker};
use crate::conditions::{follow, goes_on};
use pessimist_condition::{Condition, Followed, Source, Value};
use pessimist_node::{EventId, SimTime};
use std::sync::Arc;

/// The time of an event.
struct At(SimTime);

impl Source for At {
    fn time(&self) -> Option<SimTime> {
        Some(self.0)
    }
}

impl Asker<'_> {
    pub(super) fn condition(&self, condition: &Arc<Condition>) -> Absence {
        let mut followed = Followed::new(self.trace.cluster(), std::slice::from_ref(condition));
        let mut values: Vec<(String, Option<Value>, Option<EventId>)> = Vec::new();
        // The last event that could change a value, and the one from which on the condition has been true.
        let (mut changed, mut true_since) = (EventId(0), None);
        for id in self.trace.ids().take_while(|id| *id <= self.at) {
            let mut now = At(self.trace.record(id).time());
            if follow(self.trace, id, &mut followed) || id == self.at {
                changed = id;
                for (subject, value) in followed.values(0, &mut now) {
                    match values.iter_mut().find(|known| known.0 == subject) {
                        Some(known) if known.1 != value => (known.1, known.2) = (value, Some(id)),
                        Some(_) => {}
                        None => {
                            let event = value.is_some().then_some(id);
                            values.push((subject, value, event));
                        }
                    }
                }
            }
            if id == self.at || changed >= self.trace.handler_of(id) && !goes_on(self.trace, id) {
                match followed.holds(0, &mut now) {
                    Some(true) => drop(true_since.get_or_insert(changed)),
                    _ => true_since = None,
                }
            }
        }
        if let Some(event) = true_since {
            return Absence::has(event);
        }
        let mut absence = Absence { takes: condition.text().to_owned(), ..Absence::default() };
        for (subject, value, event) in values {
            let text = value.map_or_else(|| "has no value yet".to_owned(), |value| value.to_string());
            absence.say(&subject, event.filter(|_| subject != "time"), text);
        }
        absence
    }
}
