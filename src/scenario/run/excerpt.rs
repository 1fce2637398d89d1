//! The parts of some events that a trace does not keep: the contents of messages, and the changes of states.

use pessimist_node::{Cluster, Event, EventId, Node, NodeId, Sink, SortedMap, What};
use pessimist_trace::{Change, Tree, changes, gist_of};
use std::ops::Range;

#[derive(Debug, Default)]
pub struct Excerpt {
    /// An outline of each message, with the event that sends it.
    pub messages: Vec<(EventId, Tree)>,
    /// The protocol's phrases for each message that has some: see [`Node::says`].
    pub phrases: SortedMap<EventId, Vec<String>>,
    /// The changes of each step, with its first event. A new phrase or role is a change without a path.
    pub changes: Vec<(EventId, Vec<Change>)>,
}

/// The form in which an excerpt has the changes of a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangeForm {
    /// The node's own phrases, or its fields if it has none.
    Phrases,
    Fields,
    /// None, for a caller that needs only the messages. To compare large states takes long.
    Omitted,
}

/// A node's state, as far as it is compared.
enum Seen<N> {
    Phrases(Vec<String>),
    Fields(N),
}

/// Watches the replay of some events, and writes their excerpt.
pub(super) struct Excerpter<'a, N: Node> {
    pub excerpt: Excerpt,
    config: &'a N::Config,
    events: Range<u32>,
    form: ChangeForm,
    cluster: Cluster,
    /// The last state of each running node.
    states: Vec<Option<Seen<N>>>,
}

impl<'a, N: Node> Excerpter<'a, N> {
    pub fn new(config: &'a N::Config, cluster: &Cluster, events: Range<u32>, form: ChangeForm) -> Self {
        let states = cluster.ids().map(|_| None).collect();
        Excerpter { excerpt: Excerpt::default(), config, events, form, cluster: cluster.clone(), states }
    }

    fn see(&self, state: &N) -> Seen<N> {
        let mut phrases = state.knows(&self.cluster);
        if phrases.is_empty() || self.form == ChangeForm::Fields {
            return Seen::Fields(state.clone());
        }

        phrases.insert(0, state.badge().role.to_owned());
        Seen::Phrases(phrases)
    }
}

impl<N: Node> Sink<N> for Excerpter<'_, N> {
    fn event(&mut self, event: &Event<'_, N>) {
        if let What::Send { msg, .. } = event.what
            && self.events.contains(&event.id.0)
        {
            self.excerpt.messages.push((event.id, gist_of(msg, &self.cluster)));

            let phrases = N::says(self.config, msg, &self.cluster);
            if !phrases.is_empty() {
                self.excerpt.phrases.insert(event.id, phrases);
            }
        }
    }

    fn state(&mut self, id: EventId, node: NodeId, state: Option<&N>) {
        let now = state.filter(|_| self.form != ChangeForm::Omitted).map(|state| self.see(state));
        let changes = match (&self.states[node.index()], &now) {
            (Some(Seen::Fields(before)), Some(Seen::Fields(after))) => changes(before, after, &self.cluster),
            (Some(Seen::Phrases(before)), Some(Seen::Phrases(after))) => new_phrases(before, after),
            (Some(Seen::Fields(_)), Some(Seen::Phrases(after))) => new_phrases(&after[..1], after),
            _ => Vec::new(),
        };

        self.states[node.index()] = now;
        if !changes.is_empty() && self.events.contains(&id.0) {
            self.excerpt.changes.push((id, changes));
        }
    }
}

fn new_phrases(before: &[String], after: &[String]) -> Vec<Change> {
    let new = after.iter().filter(|phrase| !phrase.is_empty() && !before.contains(phrase));
    new.map(|phrase| Change { path: String::new(), before: None, after: Some(phrase.clone()) }).collect()
}
