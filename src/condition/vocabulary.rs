//! Examples of states and messages, against which the names and types in a condition are checked.

use crate::check::Check;
use crate::{Condition, Data, Known, Message, Possible, Problem, Truth, World};
use pessimist_node::{Cluster, NodeId, SortedSet, digest};
use std::mem::discriminant;

/// Positions in lists and numbers that are keys count as one name from this number on, so that a growing log is kept only a few times.
const POSITIONS: usize = 32;

/// Keeps a state or a message only if it has a field or a word that no earlier one has in this place.
#[derive(Clone, Debug, Default)]
pub struct Vocabulary {
    /// The digest of each path to a value.
    paths: SortedSet<u64>,
    states: Vec<(NodeId, Data)>,
    messages: Vec<Message>,
    /// The names for which facts have shown a value at some node.
    declared: SortedSet<String>,
}

impl Vocabulary {
    pub fn add_state(&mut self, node: NodeId, state: &Data) {
        if self.learn(digest(&(node, state.is_down())), state) {
            self.states.push((node, state.clone()));
        }
    }

    pub fn add_message(&mut self, message: &Message) {
        if self.learn(0, &message.record()) {
            self.messages.push(message.clone());
        }
    }

    /// Adds the names for which facts show a value at a node.
    pub fn add_declared(&mut self, node: NodeId, known: &Known) {
        for name in known.names_at(node) {
            if !self.declared.contains(name) {
                self.declared.insert(name.to_owned());
            }
        }
    }

    pub fn add_all(&mut self, other: &Vocabulary) {
        other.states.iter().for_each(|(node, state)| self.add_state(*node, state));
        other.messages.iter().for_each(|message| self.add_message(message));
    }

    /// Rejects a condition that does not fit the examples. `kinds` are the protocol's kinds of messages. With `hides_sets`, a list can be a set in disguise.
    pub fn check(
        &self,
        condition: &Condition,
        cluster: &Cluster,
        kinds: &[&str],
        hides_sets: bool,
    ) -> Result<(), Box<Problem>> {
        let mut nodes = vec![Vec::new(); cluster.len()];
        for (node, state) in &self.states {
            nodes[node.index()].push((Truth::TRUE, state.clone()));
        }
        let world = World::new(cluster, nodes, self.messages.iter().cloned().map(Possible::in_flight).collect());
        Check { hides_sets, declared: &self.declared, ..Check::new(condition, &world, kinds) }.run()?;
        condition.check_messages_exist(&world)
    }

    /// Returns whether a value has something new below this path.
    fn learn(&mut self, path: u64, value: &Data) -> bool {
        let path = match value {
            Data::Number(_)
            | Data::Time(_)
            | Data::Stored(_)
            | Data::List(_)
            | Data::Set(_)
            | Data::Map(_)
            | Data::LeftOut(_) => digest(&(path, discriminant(value))),
            Data::Word(word) | Data::Record(word, _) => digest(&(path, word)),
            Data::None | Data::Node(_) | Data::Unquoted(_) => digest(&(path, value)),
        };

        let mut is_new = self.paths.insert(path);
        match value {
            Data::List(items) | Data::Set(items) => {
                for (index, item) in items.iter().enumerate() {
                    is_new |= self.learn(at_position(path, index as i128), item);
                }
            }
            Data::Map(entries) => {
                for (key, item) in entries.iter() {
                    is_new |= self.learn(at_key(path, key), item);
                }
            }
            _ => {
                for (name, field) in value.fields() {
                    is_new |= self.learn(digest(&(path, name)), field);
                }
            }
        }
        is_new
    }
}

fn at_position(path: u64, index: i128) -> u64 {
    path.wrapping_add(index.clamp(0, POSITIONS as i128) as u64)
}

fn at_key(path: u64, key: &Data) -> u64 {
    match key {
        Data::Number(number) => at_position(path, number.whole().unwrap_or(0)),
        Data::LeftOut(_) => path,
        _ => digest(&(path, key)),
    }
}
