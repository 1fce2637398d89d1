//! A diagram as a list of rows, for terminals, Mermaid and screen readers.
//!
//! An arrow stands where its message ends. The copies of a broadcast share a row, and so do the replies of a quorum. For that an arrival
//! moves up, but never past its sending, a fault, a request, or a step of its node whose order matters. A pinned event
//! stays where it is.

use super::model::{Diagram, Fate, Message, Step};
use super::notes::Weight;
use pessimist_explain::{distinct, listed};
use pessimist_node::{EventId, NodeId, SharedSort};
use pessimist_trace::{EventKind, Trace, fault_clause, lane_name, plain};

/// Maximum number of rows that an arrival moves up. Our choice.
const FURTHEST_MOVE: usize = 24;

pub struct Row {
    /// The event with which it begins.
    pub event: EventId,
    /// Indexes into the diagram. The messages have the same label.
    pub messages: Vec<usize>,
    pub steps: Vec<usize>,
    pub fold: Option<usize>,
    /// The row in which its messages were sent, if they are late: their sender has acted since.
    pub sent_in: Option<usize>,
}

enum Entry {
    Step(usize),
    Message(usize),
    Fold(usize),
}

impl Diagram {
    /// Returns the rows. Messages in flight come last.
    pub fn rows(&self) -> Vec<Row> {
        let mut list = List { diagram: self, rows: Vec::new(), row_of: vec![0; self.steps.len()] };
        for (event, entry) in self.entries() {
            match entry {
                Entry::Step(step) => list.add_step(event, step),
                Entry::Message(message) => list.add_message(event, message),
                Entry::Fold(fold) => list.rows.push(Row { fold: Some(fold), ..Row::new(event) }),
            }
        }
        list.rows
    }

    fn entries(&self) -> Vec<(EventId, Entry)> {
        let mut entries = Vec::new();
        let mut flying = Vec::new();

        for (index, step) in self.drawn_steps(Weight::Change).filter(|(_, step)| step.receives.is_empty()) {
            entries.push((step.place, Entry::Step(index)));
        }
        for (index, message) in self.drawn_messages() {
            match message.fate {
                Fate::Arrived(step) => entries.push((self.steps[step].place, Entry::Message(index))),
                Fate::Lost(event) => entries.push((event, Entry::Message(index))),
                Fate::InFlight if self.pins.events.contains(&message.send) => {
                    entries.push((message.send, Entry::Message(index)))
                }
                Fate::InFlight => flying.push((message.send, Entry::Message(index))),
            }
        }
        entries.extend(self.folds.iter().enumerate().map(|(index, fold)| (fold.event, Entry::Fold(index))));

        entries.shared_sort_by_key(|(event, _)| *event);
        entries.extend(flying);
        entries
    }

    /// Returns the notes of a row, each with the steps that have it. Blamed steps come first.
    pub fn notes_of(&self, trace: &Trace, row: &Row) -> Vec<(String, Vec<&Step>)> {
        let mut notes: Vec<(String, Vec<&Step>)> = Vec::new();
        let steps: Vec<&Step> = row.steps.iter().map(|index| &self.steps[*index]).collect();

        for (index, step) in steps.iter().enumerate() {
            let text = match trace.fault(step.event) {
                Some(record) if record.fault.node().is_none() => {
                    plain(&fault_clause(trace, &record.fault, Some(step.event)))
                }
                _ => step.words(Weight::Timer).join(", "),
            };

            // Of several replies to one node, the last has the result.
            let is_replaced =
                steps[index + 1..].iter().any(|later| later.node == step.node && !later.notes.is_empty());
            if text.is_empty() || is_replaced {
                continue;
            }
            match notes.iter_mut().find(|(known, _)| *known == text) {
                Some((_, others)) => others.push(step),
                None => notes.push((text, vec![step])),
            }
        }

        notes.shared_sort_by_key(|(_, steps)| !steps.iter().any(|step| step.is_blamed));
        notes
    }

    /// Describes a row for a screen reader.
    pub fn spoken(&self, trace: &Trace, row: &Row) -> String {
        if let Some(fold) = row.fold {
            return format!("Repeated messages: {}.", self.count_words(&self.folds[fold].messages));
        }

        let name = |node: NodeId| lane_name(trace.cluster(), node);
        let mut sentences = Vec::from_iter((!row.messages.is_empty()).then(|| self.spoken_arrows(trace, row)));
        for (text, steps) in self.notes_of(trace, row) {
            let nodes = listed(&distinct(steps.iter().map(|step| name(step.node))));
            let blame = if steps.iter().any(|step| step.is_blamed) { " This decides the failure." } else { "" };
            sentences.push(format!("{nodes}: {text}.{blame}"));
        }
        sentences.join(" ")
    }

    /// Describes the messages of a row for a screen reader.
    pub(super) fn spoken_arrows(&self, trace: &Trace, row: &Row) -> String {
        let name = |node: NodeId| lane_name(trace.cluster(), node);
        let mut sentences = Vec::new();
        for fate in ["arrives", "is lost", "is in flight"] {
            let all = row.messages.iter().map(|index| &self.messages[*index]);
            let messages: Vec<&Message> = all.filter(|message| fate_words(message.fate) == fate).collect();
            let Some(first) = messages.first() else { continue };

            let senders = listed(&distinct(messages.iter().map(|message| name(message.from))));
            let receivers = listed(&distinct(messages.iter().map(|message| name(message.to))));
            sentences.push(format!("{} from {senders} to {receivers} {fate}.", first.label.text()));
        }
        sentences.join(" ")
    }
}

fn fate_words(fate: Fate) -> &'static str {
    match fate {
        Fate::Arrived(_) => "arrives",
        Fate::Lost(_) => "is lost",
        Fate::InFlight => "is in flight",
    }
}

impl Row {
    fn new(event: EventId) -> Self {
        Row { event, messages: Vec::new(), steps: Vec::new(), fold: None, sent_in: None }
    }
}

struct List<'a> {
    diagram: &'a Diagram,
    rows: Vec<Row>,
    /// The row of each step so far.
    row_of: Vec<usize>,
}

impl List<'_> {
    fn steps_of(&self, row: &Row) -> impl Iterator<Item = &Step> {
        row.steps.iter().map(|index| &self.diagram.steps[*index])
    }

    /// Adds a step without a message. The nodes of one fault share a row, and so do nodes that boot alike.
    fn add_step(&mut self, event: EventId, index: usize) {
        let step = &self.diagram.steps[index];
        let is_alike = |other: &Step| {
            let both_boot = [step, other].iter().all(|it| it.kind == EventKind::Boot && !it.is_pinned);
            other.event == event || both_boot && other.notes == step.notes
        };
        if !self.rows.last().is_some_and(|row| self.steps_of(row).any(is_alike)) {
            self.rows.push(Row::new(event));
        }
        self.put_step(index, self.rows.len() - 1);
    }

    fn put_step(&mut self, step: usize, row: usize) {
        if !self.rows[row].steps.contains(&step) {
            self.rows[row].steps.push(step);
        }
        self.row_of[step] = row;
    }

    fn add_message(&mut self, event: EventId, index: usize) {
        let message = &self.diagram.messages[index];
        let row = self.row_to_share(event, message).unwrap_or_else(|| {
            let sent_in = self.is_late(message, self.rows.len()).then_some(self.row_of[message.source]);
            self.rows.push(Row { sent_in, ..Row::new(event) });
            self.rows.len() - 1
        });

        if self.is_pinned(message) {
            self.rows[row].event = event;
        }
        self.rows[row].messages.push(index);
        if let Fate::Arrived(step) = message.fate {
            self.put_step(step, row);
        }
    }

    /// Returns whether the sender of a message acts between its sending and a row.
    fn is_late(&self, message: &Message, row: usize) -> bool {
        let mut between = self.rows[self.row_of[message.source] + 1..row].iter().flat_map(|row| self.steps_of(row));
        between.any(|step| step.node == message.from && step.acts(Weight::Routine))
    }

    /// Returns whether the end of a message must stand at its own time.
    fn is_pinned(&self, message: &Message) -> bool {
        match message.fate {
            Fate::Arrived(step) => self.diagram.steps[step].is_pinned,
            Fate::Lost(event) => self.diagram.pins.events.contains(&event),
            Fate::InFlight => self.diagram.pins.events.contains(&message.send),
        }
    }

    /// Returns the row that the end of a message joins. `event` is that end.
    fn row_to_share(&self, event: EventId, message: &Message) -> Option<usize> {
        let is_pinned = self.is_pinned(message);
        for index in (self.row_of[message.source] + 1..self.rows.len()).rev().take(FURTHEST_MOVE) {
            let row = &self.rows[index];
            let has_pin = || row.messages.iter().any(|other| self.is_pinned(&self.diagram.messages[*other]));
            let is_loss = matches!(message.fate, Fate::Lost(_)) && row.steps.is_empty();
            if self.diagram.pins.separate(row.event, event) || is_pinned && has_pin() && !is_loss {
                break;
            }
            // The sentence of a loss would hide the effect of an arrival.
            let has_effect = matches!(message.fate, Fate::Arrived(step) if self.diagram.steps[step].notes.iter().any(|note| note.weight >= Weight::Fact));
            if self.fits(message, index) && !(has_effect && row.steps.is_empty() && has_pin()) {
                return Some(index);
            }
            if is_pinned || self.blocks(message, row) {
                break;
            }
        }
        None
    }

    /// Returns whether a message continues the fan-out or the fan-in of a row.
    fn fits(&self, message: &Message, index: usize) -> bool {
        let row = &self.rows[index];
        let others = || row.messages.iter().map(|other| &self.diagram.messages[*other]);
        let is_alike = |other: &Message| {
            other.label == message.label && (other.fate == Fate::InFlight) == (message.fate == Fate::InFlight)
        };
        if !others().next().is_some_and(is_alike) {
            return false;
        }

        let fans_out = others().all(|other| other.source == message.source && other.to != message.to);
        let has_same_end =
            |other: &Message| other.to == message.to && fate_words(other.fate) == fate_words(message.fate);
        let fans_in = others().all(|other| has_same_end(other) && other.from != message.from)
            && self.steps_of(row).all(|step| !step.acts(Weight::Routine))
            && row.sent_in.is_none()
            && !self.is_late(message, index);
        fans_out || fans_in
    }

    /// Returns whether the end of a message must stay below a row.
    fn blocks(&self, message: &Message, row: &Row) -> bool {
        if row.fold.is_some() || self.steps_of(row).any(Step::is_external) {
            return true;
        }

        let Fate::Arrived(arrival) = message.fate else { return false };
        let acts = self.diagram.steps[arrival].acts(Weight::Change);
        // A level arrow from the receiver says that it has done nothing since it sent that message.
        let mut leaving = row.messages.iter().filter(|other| self.diagram.messages[**other].from == message.to);
        let mut own = self.steps_of(row).filter(|step| step.node == message.to);
        own.any(|step| acts || step.acts(Weight::Change)) || acts && leaving.next().is_some()
    }
}
