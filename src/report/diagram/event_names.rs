//! The names that textbooks give to stamped events, such as `A.2`, and the causal history of one of them.

use super::model::Diagram;
use super::notes::{Note, Weight, note};
use crate::story::stamps::{named_events, stamp_words};
use pessimist_node::{EventId, SortedMap};
use pessimist_trace::{Trace, plain};

/// The names of a run's stamped events. They are those of the table STAMPS.
pub struct EventNames {
    names: SortedMap<EventId, String>,
    /// The event whose causal history is shaded.
    tip: Option<EventId>,
}

/// An event and all that happened before it.
#[derive(Clone)]
pub struct CausalHistory {
    /// The name of the event.
    pub name: String,
    /// The indexes of the diagram's steps that belong to it.
    pub steps: Vec<usize>,
}

impl EventNames {
    pub fn from_trace(trace: &Trace) -> Self {
        let names = named_events(trace, false).into_iter().map(|it| (it.event, plain(&it.name))).collect();
        EventNames { names, tip: None }
    }

    pub fn get(&self, event: EventId) -> Option<&str> {
        self.names.get(&event).map(String::as_str)
    }

    /// Chooses the event whose causal history is shaded. Returns whether an event has this name.
    pub fn shade(&mut self, name: &str) -> bool {
        self.tip = self.names.iter().find(|(_, own)| own.eq_ignore_ascii_case(name)).map(|(event, _)| *event);
        self.tip.is_some()
    }

    /// Writes the name of each stamped event into the note of its stamp, with what the event does: `A.2 [2 0 0] sends to B`.
    pub fn describe(&self, diagram: &mut Diagram, trace: &Trace) {
        for step in &mut diagram.steps {
            let named = step.events.iter().filter_map(|event| Some((*event, self.names.get(event)?)));
            let words: Vec<String> =
                named.map(|(event, name)| plain(&format!("{name} {}", stamp_words(trace, event)))).collect();
            if !words.is_empty() {
                let stamps: Vec<Note> = step
                    .events
                    .iter()
                    .filter(|it| self.names.contains_key(it))
                    .filter_map(|it| note(trace, *it))
                    .collect();
                let is_stamp = |note: &Note| stamps.iter().any(|stamp| stamp.text == note.text);
                let weight = step.notes.iter().map(|note| note.weight).fold(Weight::Main, Weight::max);
                step.notes.retain(|note| !is_stamp(note) && note.weight > Weight::Main);
                step.notes.splice(..0, [Note { text: words.join("; "), weight }]);
                step.name = Some(words.join("; "));
            }
        }
    }

    /// Gives a diagram's steps their names, and marks the chosen history.
    pub fn apply(&self, diagram: &mut Diagram, trace: &Trace) {
        for step in &mut diagram.steps {
            let names: Vec<String> = step.events.iter().filter_map(|event| self.names.get(event)).cloned().collect();
            step.name = match &names[..] {
                [] => None,
                [only] => Some(only.clone()),
                [first, .., last] => Some(format!("{first} to {last}")),
            };
        }

        diagram.shaded = self.tip.map(|tip| {
            let past = trace.past(trace.causal_place(tip));
            let steps = (0..diagram.steps.len()).filter(|step| past.contains(trace, diagram.steps[*step].event));
            CausalHistory { name: self.names[&tip].clone(), steps: steps.collect() }
        });
    }
}
