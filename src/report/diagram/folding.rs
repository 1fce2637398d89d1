//! Folds periodic traffic, such as heartbeats, into counts.
//!
//! An *episode* is a step that no message has caused, with all steps that its messages lead to. The episode of a timer is folded if it is
//! over and has nothing new: no fact, no kind of message on a link that was not there before, and no other changes than the last time.

use super::conventions::Colour;
use super::model::{Diagram, Fate, Message, Source, Step};
use super::notes::Weight;
use pessimist_explain::by_frequency;
use pessimist_node::{EventId, NodeId, SortedMap, SortedSet};
use pessimist_trace::{EventKind, grouped};

/// Minimum number of messages in a fold. Fewer take no more room than their count.
const LEAST_FOLDED: usize = 4;
/// Maximum number of kinds that a count names.
const NAMED_KINDS: usize = 3;

/// Episodes that follow each other and are not drawn.
#[derive(Clone)]
pub struct Fold {
    /// The first of their events.
    pub event: EventId,
    /// The indexes of their messages, without duplicates.
    pub messages: Vec<usize>,
}

/// The parts of a message that must repeat: its link, its kind, a client's value, and whether it is lost.
type Shape<'a> = (NodeId, NodeId, &'a str, Option<(Colour, &'a str)>, bool);

/// The changes of an episode: each node with the path of a field, or with a phrase for its state.
type Changes<'a> = SortedSet<(NodeId, &'a str)>;

impl Diagram {
    /// Folds the periodic traffic that has ended before an event.
    pub fn fold(&mut self, source: Source<'_>, before: EventId) {
        let episodes = self.episodes(source);
        let repeats = self.repeats(source, &episodes, before);
        let marked: Vec<(&Vec<usize>, bool)> = episodes.iter().zip(repeats).collect();

        for series in marked.split(|(_, repeats)| !repeats) {
            let steps: Vec<usize> = series.iter().flat_map(|(steps, _)| steps.iter().copied()).collect();
            let mut messages: Vec<usize> = steps.iter().flat_map(|step| self.steps[*step].sends.clone()).collect();

            // A message that the network has duplicated counts once.
            let mut sends = SortedSet::new();
            messages.retain(|message| sends.insert(self.messages[*message].send));

            if messages.len() >= LEAST_FOLDED {
                steps.iter().for_each(|step| self.steps[*step].is_folded = true);
                self.folds.push(Fold { event: self.steps[steps[0]].event, messages });
            }
        }
    }

    /// Counts messages by their kinds: `12 Ping, 9 Pong (3 lost)`.
    pub fn count_words(&self, messages: &[usize]) -> String {
        let messages = messages.iter().map(|index| &self.messages[*index]);
        let kinds = by_frequency(messages.clone().map(|message| message.label.kind.as_str()));

        let named = kinds.iter().take(NAMED_KINDS);
        let mut parts: Vec<String> =
            named.map(|(kind, count)| format!("{} {kind}", grouped(*count as u64))).collect();
        let others: usize = kinds.iter().skip(NAMED_KINDS).map(|(_, count)| count).sum();
        parts.extend((others > 0).then(|| format!("{others} more")));

        match messages.filter(|message| matches!(message.fate, Fate::Lost(_))).count() {
            0 => parts.join(", "),
            lost => format!("{} ({lost} lost)", parts.join(", ")),
        }
    }

    /// Returns the indexes of the steps of each episode.
    fn episodes(&self, source: Source<'_>) -> Vec<Vec<usize>> {
        let mut episodes: Vec<Vec<usize>> = Vec::new();
        let mut episode_of: SortedMap<EventId, usize> = SortedMap::new();

        for (index, step) in self.drawn_steps(Weight::Change) {
            let cause = match step.receives.first() {
                Some(message) => Some(self.steps[self.messages[*message].source].event),
                None => source.trace.record(step.event).cause().filter(|_| step.kind == EventKind::SyncDone),
            };
            let episode = cause.and_then(|cause| episode_of.get(&cause).copied()).unwrap_or_else(|| {
                episodes.push(Vec::new());
                episodes.len() - 1
            });

            episodes[episode].push(index);
            episode_of.insert(step.event, episode);
        }
        episodes
    }

    /// Returns for each episode whether it only repeats earlier ones.
    fn repeats(&self, source: Source<'_>, episodes: &[Vec<usize>], before: EventId) -> Vec<bool> {
        let mut known_shapes: SortedSet<Shape<'_>> = SortedSet::new();
        // For each node and timer, the changes of its last episode.
        let mut last_changes: SortedMap<(NodeId, &str), Changes<'_>> = SortedMap::new();
        let mut repeats = Vec::new();

        for episode in episodes {
            let steps: Vec<&Step> = episode.iter().map(|index| &self.steps[*index]).collect();
            let first = steps[0];
            let is_periodic = first.kind == EventKind::TimerFired;
            let must_be_drawn = steps.iter().any(|step| self.must_be_drawn(step, before));

            // An episode that is drawn also adds its shapes. So the reader sees the first heartbeat, and the next ones are folded.
            let known = known_shapes.len();
            known_shapes.extend(steps.iter().flat_map(|step| self.sent_by(step)).map(shape));
            let has_new_shape = known_shapes.len() > known;

            let changes = changes_of(source, &steps);
            let last = last_changes.entry((first.node, source.trace.name(first.event))).or_default();
            let has_new_change = !changes.is_subset(last);
            *last = changes;

            repeats.push(is_periodic && !must_be_drawn && !has_new_shape && !has_new_change);
        }

        repeats
    }

    /// Returns whether a step is drawn even if it repeats an earlier one: it has a note that matters, such as a fact or a request, it
    /// has a part in a failure, or it has not ended before this event.
    fn must_be_drawn(&self, step: &Step, before: EventId) -> bool {
        let has_note = step.notes.iter().any(|note| note.weight > Weight::Change);
        let is_blamed = step.is_blamed || self.sent_by(step).any(|message| message.is_blamed);

        let is_recent = step.events.last() >= Some(&before);
        let has_open_message =
            self.sent_by(step).any(|message| [Fate::InFlight, Fate::Lost(before)].contains(&message.fate));

        has_note || is_blamed || is_recent || has_open_message
    }

    fn sent_by<'a>(&'a self, step: &'a Step) -> impl Iterator<Item = &'a Message> {
        step.sends.iter().map(|index| &self.messages[*index])
    }
}

/// Returns what the steps of an episode change in the states of their nodes.
fn changes_of<'a>(source: Source<'a>, steps: &[&Step]) -> Changes<'a> {
    let mut changes = Changes::new();

    for step in steps {
        for change in source.contents.changes(step.event) {
            // A field counts without its value, or else a counter of heartbeats would be news each time. A change without a path is a
            // phrase of the protocol, which counts as a whole.
            let phrase = change.after.as_deref().filter(|_| change.path.is_empty());
            changes.insert((step.node, phrase.unwrap_or(&change.path)));
        }
    }

    changes
}

fn shape(message: &Message) -> Shape<'_> {
    let label = &message.label;
    let value = label.value.zip(label.details.first().map(String::as_str));
    (message.from, message.to, &label.kind, value, matches!(message.fate, Fate::Lost(_)))
}
