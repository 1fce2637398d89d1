//! The steps and messages among some events of a run. Painters decide where they stand.

use super::contents::Contents;
use super::conventions::{Colour, Conventions};
use super::event_names::CausalHistory;
use super::failures::Failure;
use super::folding::Fold;
use super::labels::Label;
use super::network::link_notes;
use super::notes::{Note, Weight, note, step_notes};
use pessimist_explain::{History, is_repair};
use pessimist_node::{EventId, Fault, NodeId, SortedMap, SortedSet};
use pessimist_trace::{EventKind, FaultRecord, Trace, idle_fault};

/// The run from which a diagram is made.
#[derive(Clone, Copy)]
pub struct Source<'a> {
    pub trace: &'a Trace,
    pub history: &'a History,
    pub conventions: &'a Conventions,
    pub contents: &'a Contents,
    pub failures: &'a [Failure],
    /// The events that the story or the reason names.
    pub main: &'a [EventId],
}

#[derive(Clone, Default)]
pub struct Diagram {
    /// The steps in the order of their events. Messages name them by their indexes.
    pub steps: Vec<Step>,
    pub messages: Vec<Message>,
    pub folds: Vec<Fold>,
    pub(super) shaded: Option<CausalHistory>,
    pub(super) pins: Pins,
}

/// The places at which rows must keep the order of the run, because sentences stand there.
#[derive(Clone, Default)]
pub struct Pins {
    /// The first events of steps, and the sendings of messages that are lost or in flight. Each has a row at its own time.
    pub events: SortedSet<EventId>,
    /// The events after which a text stands between two rows, in order.
    pub borders: Vec<EventId>,
}

impl Pins {
    /// Returns whether a text stands between two events.
    pub(super) fn separate(&self, earlier: EventId, later: EventId) -> bool {
        self.borders.iter().any(|border| (earlier..later).contains(border))
    }
}

/// One handler of one node with its write to the disk, or a fault at a node.
#[derive(Clone)]
pub struct Step {
    /// Its first event, and all that are selected.
    pub event: EventId,
    pub events: Vec<EventId>,
    /// The event at which its row stands: its first, or its sync if that is pinned.
    pub place: EventId,
    pub node: NodeId,
    pub kind: EventKind,
    /// The name of its stamped event in a figure, such as `A.2`.
    pub name: Option<String>,
    pub notes: Vec<Note>,
    /// Indexes of messages. Only an event of a log can receive several.
    pub receives: Vec<usize>,
    pub sends: Vec<usize>,
    pub colour: Colour,
    /// Whether it is a fault that begins, and does not end one.
    pub is_harmful: bool,
    pub is_blamed: bool,
    pub is_folded: bool,
    pub is_pinned: bool,
}

/// One copy of a message.
#[derive(Clone)]
pub struct Message {
    pub send: EventId,
    pub from: NodeId,
    pub to: NodeId,
    /// The index of the step that sends it.
    pub source: usize,
    pub fate: Fate,
    pub label: Label,
    pub colour: Colour,
    pub is_blamed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It has arrived, in the step with this index.
    Arrived(usize),
    Lost(EventId),
    InFlight,
}

impl Step {
    /// Returns its most important notes, if they have at least this weight.
    pub fn words(&self, least: Weight) -> Vec<&str> {
        let highest = self.notes.iter().map(|note| note.weight).fold(least, Weight::max);
        let mut words: Vec<&str> = Vec::new();

        for (index, note) in self.notes.iter().enumerate() {
            // A request says what was wanted, and the notes after it what has happened.
            let is_with_request = self.kind == EventKind::Operation && (index == 0 || note.weight == Weight::Fact);
            let is_shown = note.weight == highest || is_with_request && note.weight >= least;
            if is_shown && !words.contains(&note.text.as_str()) {
                words.push(&note.text);
            }
        }
        words
    }

    /// Makes the name of its timer as important as its other notes, so that a row shows both.
    pub(super) fn name_its_timer(&mut self) {
        let highest = self.notes.iter().map(|note| note.weight).fold(Weight::Timer, Weight::max);
        let names =
            self.notes.iter_mut().filter(|note| self.kind == EventKind::TimerFired && note.weight == Weight::Timer);
        names.for_each(|note| note.weight = highest);
    }

    /// Returns whether it sends something, or has a note of at least this weight.
    pub fn acts(&self, least: Weight) -> bool {
        self.is_blamed
            || self.is_pinned
            || !self.sends.is_empty()
            || self.notes.iter().any(|note| note.weight >= least)
    }

    /// Returns whether it comes from outside of the protocol, so that its order with all other steps matters.
    pub fn is_external(&self) -> bool {
        matches!(self.kind, EventKind::Fault | EventKind::Operation | EventKind::Boot)
    }
}

impl Diagram {
    /// Makes the diagram of these events, which are in order. A message without a selected end is in flight.
    pub fn new(source: Source<'_>, events: &[EventId]) -> Self {
        Diagram::with_pins(source, events, Pins::default())
    }

    pub(super) fn with_pins(source: Source<'_>, events: &[EventId], pins: Pins) -> Self {
        let diagram = Diagram { pins, ..Diagram::default() };
        let mut builder = Builder { source, diagram, steps: SortedMap::new(), messages: SortedMap::new() };
        events.iter().for_each(|event| builder.add(*event));
        builder.diagram
    }

    /// Adds the sending of each message that ends among some events, because an arrow needs both ends.
    pub fn with_sends(trace: &Trace, mut events: Vec<EventId>) -> Vec<EventId> {
        let causes = events.iter().filter_map(|event| trace.record(*event).cause());
        let is_missing =
            |cause: &EventId| trace.record(*cause).kind() == EventKind::Send && events.binary_search(cause).is_err();
        let missing: Vec<EventId> = causes.filter(is_missing).collect();

        events.extend(missing);
        events.sort();
        events.dedup();
        events
    }

    /// Removes the words of the steps before a window. They are only there because their messages arrive in it, and their values would
    /// mislead: steps that are not drawn can have changed them again.
    pub(super) fn clear_notes_before(&mut self, first: EventId) {
        let is_earlier = |step: &&mut Step| step.events.iter().all(|event| *event < first);
        self.steps.iter_mut().filter(is_earlier).for_each(|step| step.notes.clear());
    }

    /// Returns the steps that have an arrow, or a note of at least this weight, with their indexes.
    pub fn drawn_steps(&self, least: Weight) -> impl Iterator<Item = (usize, &Step)> {
        let is_drawn = move |step: &Step| step.acts(least.max(Weight::Change)) || !step.receives.is_empty();
        self.steps.iter().enumerate().filter(move |(_, step)| !step.is_folded && is_drawn(step))
    }

    /// Returns the messages that are not folded, with their indexes.
    pub fn drawn_messages(&self) -> impl Iterator<Item = (usize, &Message)> {
        self.messages.iter().enumerate().filter(|(_, message)| !self.steps[message.source].is_folded)
    }
}

struct Builder<'a> {
    source: Source<'a>,
    diagram: Diagram,
    /// The index of the step of each handler, and of the first copy of each message.
    steps: SortedMap<EventId, usize>,
    messages: SortedMap<EventId, usize>,
}

impl Builder<'_> {
    fn add(&mut self, event: EventId) {
        let trace = self.source.trace;
        match (trace.record(event).kind(), trace.fault(event), trace.node(event)) {
            (_, Some(record), _) => self.add_fault(record),
            (EventKind::Lost, ..) => self.add_loss(event),
            (_, _, Some(node)) => self.add_to_step(event, node),
            _ => {}
        }
    }

    fn add_to_step(&mut self, event: EventId, node: NodeId) {
        let trace = self.source.trace;
        let step = self.step_for(event, node);
        self.diagram.steps[step].events.push(event);

        match (trace.record(event).kind(), trace.peer(event)) {
            (EventKind::Send, Some(to)) => {
                let message = self.add_message(event, step, to);
                self.messages.insert(event, message);
            }
            (EventKind::Deliver, _) => self.end_message(event, Fate::Arrived(step)),
            _ => {}
        }

        // A log has no messages, but its clocks imply some.
        for sender in trace.senders(event) {
            let Some(&source) = self.steps.get(&sender) else { continue };
            let message = self.add_message(sender, source, node);
            self.diagram.messages[message].fate = Fate::Arrived(step);
            self.diagram.steps[step].receives.push(message);
        }

        self.annotate(step, event, note(trace, event));
    }

    /// Returns the step that an event belongs to, and begins it if it is new.
    fn step_for(&mut self, event: EventId, node: NodeId) -> usize {
        let trace = self.source.trace;
        let handler = Some(trace.handler_of(event)).filter(|id| trace.node(*id) == Some(node)).unwrap_or(event);
        if let Some(step) = self.steps.get(&handler) {
            return *step;
        }

        let step = self.step_that_syncs(handler, node).unwrap_or_else(|| self.begin_step(handler, node));
        if self.diagram.pins.events.contains(&handler) {
            let step = &mut self.diagram.steps[step];
            (step.place, step.is_pinned) = (handler, true);
        }
        self.steps.insert(handler, step);
        step
    }

    /// Returns the step that has asked for this sync, unless its node has had another one since, or something external has happened. A
    /// pinned sync takes the step along to its own time, so no message of the step may be under way.
    fn step_that_syncs(&self, handler: EventId, node: NodeId) -> Option<usize> {
        let record = self.source.trace.record(handler);
        let cause = record.cause().filter(|_| record.kind() == EventKind::SyncDone)?;
        let step = *self.steps.get(&cause)?;

        let pins = &self.diagram.pins;
        let asking = &self.diagram.steps[step];
        let may_move = |other: &Step| asking.sends.is_empty() && !(asking.is_pinned && other.is_pinned);
        let may_pass = |other: &Step| {
            other.node != node && !other.is_external() && (!pins.events.contains(&handler) || may_move(other))
        };
        (self.diagram.steps[step + 1..].iter().all(may_pass) && !pins.separate(cause, handler)).then_some(step)
    }

    fn begin_step(&mut self, event: EventId, node: NodeId) -> usize {
        let Source { trace, contents, conventions, .. } = self.source;
        let kind = trace.record(event).kind();

        let mut notes = step_notes(contents, event);
        if kind == EventKind::SyncDone {
            notes.push(Note { text: "saved to disk".to_owned(), weight: Weight::Timer });
        }

        self.diagram.steps.push(Step {
            event,
            events: Vec::new(),
            place: event,
            node,
            kind,
            name: None,
            notes,
            receives: Vec::new(),
            sends: Vec::new(),
            colour: conventions.colour_of_cause(trace, event),
            is_harmful: trace.fault(event).is_some_and(|record| !is_repair(record)),
            is_blamed: false,
            is_folded: false,
            is_pinned: self.diagram.pins.events.contains(&event),
        });
        self.diagram.steps.len() - 1
    }

    /// Adds the note of an event to its step, and marks the step if the event decides a failure.
    fn annotate(&mut self, step: usize, event: EventId, mut note: Option<Note>) {
        let blame = self.blame(event).cloned();
        let Diagram { steps, messages, .. } = &mut self.diagram;
        let step = &mut steps[step];

        if let Some(note) = note.as_mut().filter(|note| note.weight > Weight::Timer) {
            if blame.is_some() {
                note.weight = Weight::Blamed;
            } else if self.source.main.contains(&event) {
                note.weight = Weight::Main;
            }
        }
        let position = if event == step.event { 0 } else { step.notes.len() };
        step.notes.splice(position..position, note);

        if let Some(words) = blame {
            step.is_blamed = true;
            step.notes.extend(words.map(|text| Note { text, weight: Weight::Blamed }));
            step.receives.iter().for_each(|message| messages[*message].is_blamed = true);
        }
    }

    fn blame(&self, event: EventId) -> Option<&Option<String>> {
        self.source.failures.iter().find_map(|failure| failure.blamed.get(&event))
    }

    fn add_message(&mut self, send: EventId, source: usize, to: NodeId) -> usize {
        let Source { trace, contents, conventions, .. } = self.source;
        let label = contents.label(trace, send);
        let index = self.diagram.messages.len();

        self.diagram.messages.push(Message {
            send,
            from: self.diagram.steps[source].node,
            to,
            source,
            fate: Fate::InFlight,
            colour: label.value.unwrap_or_else(|| conventions.colour_of_cause(trace, send)),
            label,
            is_blamed: self.blame(send).is_some(),
        });
        self.diagram.steps[source].sends.push(index);
        index
    }

    /// Returns the first copy of the message that an event is about.
    fn message_of(&self, event: EventId) -> Option<usize> {
        self.messages.get(&self.source.trace.record(event).cause()?).copied()
    }

    /// Gives a message its fate. If it has one already, the network has made a copy.
    fn end_message(&mut self, event: EventId, fate: Fate) {
        let Some(mut index) = self.message_of(event) else { return };
        let Message { send, source, to, fate: earlier, .. } = self.diagram.messages[index];
        if earlier != Fate::InFlight {
            index = self.add_message(send, source, to);
            self.diagram.messages[index].label.details.push("duplicate".to_owned());
        }

        let is_blamed = self.blame(event).is_some();
        let message = &mut self.diagram.messages[index];
        message.fate = fate;
        message.is_blamed |= is_blamed;
        if let Fate::Arrived(step) = fate {
            self.diagram.steps[step].receives.push(index);
            self.diagram.steps[step].colour = message.colour;
        }
    }

    fn add_loss(&mut self, event: EventId) {
        let is_dropped = |index: usize| match self.diagram.messages[index].fate {
            Fate::Lost(cause) => self.source.trace.fault(cause).is_some(),
            _ => false,
        };
        if !self.message_of(event).is_some_and(is_dropped) {
            self.end_message(event, Fate::Lost(event));
        }
    }

    fn add_fault(&mut self, record: &FaultRecord) {
        let (trace, event) = (self.source.trace, record.event);
        match (&record.fault, record.fault.node()) {
            (Fault::Drop(..), _) => self.end_message(event, Fate::Lost(event)),
            (Fault::Delay(..), _) => {
                if let Some(index) = self.message_of(event) {
                    self.diagram.messages[index].label.details.push("DELAYED".to_owned());
                }
            }
            // The boot or the timer follows.
            (Fault::Restart(_) | Fault::Expire(..), _) => {}
            _ if idle_fault(trace, event).is_some() => {}
            (_, Some(node)) => self.add_to_step(event, node),
            (fault, None) => {
                let cut = self.source.history.cut_at(EventId(event.0.saturating_sub(1)));
                for (node, text) in link_notes(trace.cluster(), fault, cut) {
                    let step = self.begin_step(event, node);
                    self.diagram.steps[step].events.push(event);
                    self.annotate(step, event, Some(Note { text, weight: Weight::Main }));
                }
            }
        }
    }
}
