//! The words of a row: a short sentence, and as many details as there is room for. The number before each part is its [`Level`].

use super::fields::takes_back;
use super::parts::{Caption, Level, SPOKEN, tied};
use super::values::{change_text, telling_fields};
use super::{ChartRow, Reason};
use crate::lists::{distinct, sorted_distinct};
use crate::replay::{Needs, names_field};
use crate::why::{CausalStep, Replayer, message_fields};
use crate::words::listed;
use pessimist_node::{EventId, LossReason, NodeId, Sentence, SharedSort, SortedMap, SortedSet};
use pessimist_trace::{COLUMNS, Change, EventKind, Tree, event_sentence, fault_text, message_text};

/// Maximum number of changes in a caption: our choice.
const MOST_CHANGES: usize = 2;

/// Makes the captions of one reason. It keeps the contents of messages, because a replayer can take long for each.
pub(super) struct Captions<'a> {
    reason: &'a Reason<'a>,
    needs: &'a Needs<'a>,
    replayer: &'a mut dyn Replayer,
    messages: SortedMap<EventId, Option<Tree>>,
    changes: SortedMap<EventId, Vec<Change>>,
}

impl<'a> Captions<'a> {
    pub fn new(reason: &'a Reason<'a>, needs: &'a Needs<'a>, replayer: &'a mut dyn Replayer) -> Self {
        Captions { reason, needs, replayer, messages: SortedMap::new(), changes: SortedMap::new() }
    }

    fn message(&mut self, event: EventId) -> Option<Tree> {
        let steps = self.reason.steps;
        let send = steps.send(event).or((steps.kind(event) == EventKind::Send).then_some(event))?;
        let read = || steps.tape.and_then(|tape| tape.message(send)).or_else(|| self.replayer.message(event));
        self.messages.entry(send).or_insert_with(read).clone()
    }

    /// Returns the changes of a step, the most telling first.
    fn changes(&mut self, step: EventId) -> Vec<Change> {
        let Reason { steps, fields, .. } = self.reason;
        let read = || {
            let is_handler = matches!(steps.kind(step), EventKind::Deliver | EventKind::TimerFired);
            let mut changes =
                if steps.tape.is_none() && is_handler { self.replayer.changes(step) } else { steps.changes(step) };
            changes.shared_sort_by_key(|change| (!names_field(change, fields), !takes_back(change)));
            changes
        };
        self.changes.entry(step).or_insert_with(read).clone()
    }

    fn words(&self, event: EventId) -> CausalStep {
        self.reason.chosen.get(&event).cloned().unwrap_or_else(|| self.reason.explainer.step(event))
    }

    /// Describes an event for programs. Its note also has the fields of its message, and a change.
    pub fn step(&mut self, event: EventId) -> CausalStep {
        let mut step = self.words(event);
        let fields = self.message(event).and_then(|message| message_fields(&message, COLUMNS));
        let change = self.changes(event).iter().find_map(change_text);
        let parts: Vec<String> = [step.note, fields, change].into_iter().flatten().collect();
        step.note = (!parts.is_empty()).then(|| parts.join("; "));
        step
    }

    pub fn caption(&mut self, row: &ChartRow, rows: &[ChartRow], shown: &SortedSet<EventId>) -> Caption {
        let (steps, trace) = (self.reason.steps, self.reason.steps.trace);
        let first = row.events[0];
        let mut caption = Caption::default();
        let has_message = !row.arrows.is_empty() && !row.is_fault;
        match (steps.kind(first), trace.fault(first)) {
            (EventKind::Deliver, _) if has_message && row.event == first => {
                self.add_arrival(&mut caption, row, shown)
            }
            (EventKind::Deliver, _) if has_message => {
                caption.add(0, &self.words(row.event).words);
                caption.add(0, &format!(", on {}", self.kind(first)));
                caption.add(SPOKEN, &format!(" from {}", self.names([row.arrows[0].from])));
                self.add_fields(&mut caption, &[first], 4);
            }
            (EventKind::Lost, _) if has_message => self.add_loss(&mut caption, row),
            (EventKind::Send, _) if has_message => {
                caption.add(0, &format!("{} sends {}", self.names(trace.node(first)), self.kind(first)));
                caption.add(SPOKEN, &format!(" to {}", self.names(trace.peer(first))));
                self.add_fields(&mut caption, &[first], 1);
            }
            (_, Some(record)) if row.events.len() > 1 && row.arrows.is_empty() => {
                caption.add(0, &format!("{} CRASHES, and restarts", self.names(record.fault.node())));
                self.add_changes(&mut caption, &row.events[1..], 2);
            }
            (_, Some(record)) if row.node.is_some() && !self.reason.chosen.contains_key(&first) => {
                caption.add(0, &fault_text(trace, &record.fault))
            }
            (EventKind::TimerFired, _) if row.event == first => {
                caption.add(0, &event_sentence(trace, first).about(&self.names(row.node)));
                self.add_effect(&mut caption, &[first], "; it ", shown);
            }
            _ => {
                caption.add(0, &self.words(row.event).words);
                self.add_changes(&mut caption, &[first], 5);
            }
        }

        if has_message {
            self.add_circumstances(&mut caption, row, rows, shown);
        }
        if let Some(note) = self.reason.note(row.event) {
            caption.add(if self.reason.minor.contains(&row.event) { 2 } else { 0 }, &format!(" [{}]", tied(note)));
        } else if let Some(note) = self.words(row.event).note.filter(|_| !self.reason.request.is_story) {
            caption.add(1, &format!(" [{}]", tied(&note)));
        }
        caption
    }

    fn names(&self, nodes: impl IntoIterator<Item = NodeId>) -> String {
        /// Maximum number of nodes that are named. The arrows show the others.
        const MOST: usize = 3;
        let names: Vec<&str> =
            sorted_distinct(nodes).into_iter().map(|node| self.reason.steps.trace.cluster().name(node)).collect();
        if names.len() > MOST { format!("{} nodes", names.len()) } else { listed(&names) }
    }

    fn kind(&self, event: EventId) -> &'a str {
        let trace = self.reason.steps.trace;
        match trace.name(event) {
            "" | "-" | "Message" => message_text(trace, event),
            kind => kind,
        }
    }

    fn add_arrival(&mut self, caption: &mut Caption, row: &ChartRow, shown: &SortedSet<EventId>) {
        let (steps, trace) = (self.reason.steps, self.reason.steps.trace);
        let arrivals: Vec<EventId> =
            row.events.iter().copied().filter(|it| steps.kind(*it) == EventKind::Deliver).collect();
        let receivers = distinct(arrivals.iter().filter_map(|it| trace.node(*it)));
        let is_one = receivers.len() == 1;
        caption.add(
            0,
            &format!("{} {} {}", self.names(receivers), if is_one { "gets" } else { "get" }, self.kind(row.event)),
        );

        let senders = self.names(row.arrows.iter().map(|arrow| arrow.from));
        caption.add(if is_one && arrivals.len() > 1 { 4 } else { SPOKEN }, &format!(" from {senders}"));
        if shown.range(..row.event).any(|it| steps.send(*it) == steps.send(row.event)) {
            caption.add(0, ", duplicated");
        } else if shown.range(..row.event).any(|it| self.is_same_message(*it, row.event)) {
            caption.add(1, " again");
        }
        self.add_fields(caption, &arrivals, 2);
        self.add_effect(caption, &arrivals, if is_one { " and " } else { "; each " }, shown);
    }

    fn is_same_message(&self, arrival: EventId, later: EventId) -> bool {
        let steps = self.reason.steps;
        let sends = steps.send(arrival).zip(steps.send(later));
        steps.index(arrival).is_some() && sends.is_some_and(|(one, other)| steps.is_copy(one, other))
    }

    fn add_loss(&mut self, caption: &mut Caption, row: &ChartRow) {
        let receivers = self.names(row.arrows.iter().map(|arrow| arrow.to));
        caption.add(0, self.kind(row.event));
        caption
            .add(SPOKEN, &format!(" from {} to {receivers}", self.names(row.arrows.iter().map(|arrow| arrow.from))));
        self.add_fields(caption, &[row.event], 3);
        caption.add(0, " is LOST");
        match self.reason.steps.trace.loss(row.event) {
            Some(LossReason::Cut) => caption.add(1, ": the link is cut"),
            Some(LossReason::Down) => caption.add(1, ": the receiver is down"),
            Some(LossReason::Full) => caption.add(1, ": the inbox is full"),
            _ => {}
        }
    }

    /// Adds the fields that these messages have in common. `level` is that of the first one.
    fn add_fields(&mut self, caption: &mut Caption, events: &[EventId], level: Level) {
        let changes = self.changes(events[0]);
        let mut each =
            events.iter().map(|it| self.message(*it).map_or(Vec::new(), |it| telling_fields(&it, &changes)));
        let mut common = each.next().unwrap_or_default();
        each.for_each(|other| common.retain(|field| other.contains(field)));
        for (text, level) in common.iter().zip((level..).step_by(2)) {
            caption.add_field(level, text);
        }
    }

    /// Adds the main fact of the last of these steps after the words `joint`, and a change that all of them make.
    fn add_effect(&mut self, caption: &mut Caption, events: &[EventId], joint: &str, shown: &SortedSet<EventId>) {
        let trace = self.reason.steps.trace;
        let fact = self.reason.main_fact(events[events.len() - 1], shown);
        match fact.map(|fact| event_sentence(trace, fact)) {
            Some(Sentence::Does(text)) => caption.add(1, &format!("{joint}{text}")),
            Some(Sentence::Owns(text)) => caption.add(1, &format!("; its {text}")),
            Some(Sentence::Notes(text) | Sentence::Whole(text)) => caption.add(1, &format!(": {text}")),
            None => {}
        }
        self.add_changes(caption, events, 3);
    }

    /// Adds the changes of a condition's fields, or else the most telling change that each of these steps makes.
    fn add_changes(&mut self, caption: &mut Caption, events: &[EventId], level: Level) {
        let changes = self.common_changes(events);
        let printable = changes.iter().filter_map(|change| Some((change, tied(&change_text(change)?))));

        for (index, (change, text)) in printable.take(MOST_CHANGES).enumerate() {
            if names_field(change, &self.reason.fields) {
                caption.add(0, &format!("; {text}"));
            } else if index == 0
                && let Some(level) = self.level_of_change(events[0], change, level)
            {
                caption.add(level, &format!("; {text}"));
            }
        }
    }

    /// Returns the changes that each of these steps makes, the most telling first.
    fn common_changes(&mut self, steps: &[EventId]) -> Vec<Change> {
        let mut common = self.changes(steps[0]);
        for &other in &steps[1..] {
            let changes = self.changes(other);
            common.retain(|change| changes.contains(change));
        }
        common
    }

    /// Returns the level of a change that no condition names, or `None` if the caption omits it.
    fn level_of_change(&self, step: EventId, change: &Change, usual: Level) -> Option<Level> {
        let Reason { steps, chosen, is_failure, .. } = self.reason;

        // A change matters if a later step reads it, which only a replay can show.
        let is_remembered = self.needs.is_remembered(step);
        let matters = steps.tape.is_some() && (is_remembered || chosen.contains_key(&step));
        if !matters || steps.is_at_client(step) {
            return None;
        }

        let may_be_mistake = *is_failure && is_remembered && takes_back(change);
        let has_sentence = !steps.facts(step).is_empty() || steps.kind(step) == EventKind::Operation;
        if !has_sentence {
            return Some(if may_be_mistake { 0 } else { usual });
        }

        // A fact or a call says in better words what has changed, such as the end of a role with all its fields.
        let removes_field = change.after.is_none() && !change.path.ends_with(']');
        (may_be_mistake && !removes_field).then_some(1)
    }

    /// Adds the timer behind a row's message, its lost copies, and whether it is late.
    fn add_circumstances(
        &self,
        caption: &mut Caption,
        row: &ChartRow,
        rows: &[ChartRow],
        shown: &SortedSet<EventId>,
    ) {
        let (steps, trace) = (self.reason.steps, self.reason.steps.trace);
        let first = row.events[0];
        // Without a tape, a timer can be one of Pessimist's own, which waits for a process.
        if let Some(timer) =
            row.events.iter().find(|it| steps.kind(**it) == EventKind::TimerFired && steps.tape.is_some())
        {
            let timers = row.events.iter().filter(|it| steps.kind(**it) == EventKind::TimerFired).count();
            let owner = if timers > 1 { "their".to_owned() } else { format!("{}'s", self.names(trace.node(*timer))) };
            caption.add(2, format!("; after {owner} timer {}", trace.name(*timer)).trim_end_matches([' ', '-']));
        }
        let Some(send) = steps.send(first).filter(|_| steps.kind(first) == EventKind::Deliver) else { return };
        let missed: Vec<NodeId> = row.arrows.iter().filter(|it| it.end == EventKind::Lost).map(|it| it.to).collect();
        if !missed.is_empty() {
            caption.add(3, &format!("; LOST for {}", self.names(missed)));
        }

        // A level arrow suggests that its sender has done nothing since.
        let is_later_step = |it: &&EventId| {
            trace.node(**it) == trace.node(send) && steps.kind(**it) != EventKind::Lost && steps.step_of(**it) > send
        };
        let mut since = shown.range(send..first).filter(is_later_step);
        if let Some(next) = since.next() {
            let is_long = since.next().is_some() || trace.fault(*next).is_some();
            // A row with several events has only one number.
            let number = rows.iter().find(|it| it.events.contains(next)).map(|it| it.event);
            let text = match number.filter(|number| *number > send && !self.reason.request.is_story) {
                Some(number) => format!("; sent before {number}"),
                None => "; sent earlier".to_owned(),
            };
            let usual = if self.reason.is_failure { 1 } else { 4 };
            caption.add(if is_long { 0 } else { usual }, &text);
        }
    }
}
