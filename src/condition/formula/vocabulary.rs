//! Examples of states and messages, against which the names and types in a formula are checked.

use super::{Data, Formula, Message, Possible, Truth, World};
use crate::Problem;
use pessimist_node::{Cluster, NodeId, SortedSet};

/// Positions in lists and numbers that are keys count as one name from this number on, so that a growing log is kept only a few times.
const POSITIONS: usize = 32;

/// Keeps a state or a message only if it has a field or a word that no earlier one has in this place.
#[derive(Clone, Debug, Default)]
pub struct Vocabulary {
    paths: SortedSet<Vec<Data>>,
    states: Vec<(NodeId, Data)>,
    messages: Vec<Message>,
}

impl Vocabulary {
    pub fn add_state(&mut self, node: NodeId, state: &Data) {
        if self.learn(&mut vec![Data::Node(node), Data::flag(state.is_down())], state) {
            self.states.push((node, state.clone()));
        }
    }

    pub fn add_message(&mut self, message: &Message) {
        if self.learn(&mut Vec::new(), &message.record()) {
            self.messages.push(message.clone());
        }
    }

    pub fn add_all(&mut self, other: &Vocabulary) {
        other.states.iter().for_each(|(node, state)| self.add_state(*node, state));
        other.messages.iter().for_each(|message| self.add_message(message));
    }

    /// Rejects a formula that does not fit the examples. `kinds` are the protocol's kinds of messages.
    pub fn check(&self, formula: &Formula, cluster: &Cluster, kinds: &[&str]) -> Result<(), Box<Problem>> {
        let mut nodes = vec![Vec::new(); cluster.len()];
        for (node, state) in &self.states {
            nodes[node.index()].push((Truth::TRUE, state.clone()));
        }
        let possible = |message| Possible { message, is_on_its_way: Truth::TRUE, was_sent: Truth::TRUE };
        let world = World::new(cluster, nodes, self.messages.iter().cloned().map(possible).collect());
        formula.check(&world, kinds)?;
        formula.check_messages_exist(&world)
    }

    /// Returns whether a value has something new below this path.
    fn learn(&mut self, path: &mut Vec<Data>, value: &Data) -> bool {
        let position = |index: i128| Data::Number(index.clamp(0, POSITIONS as i128).into());
        let key = |key: &Data| match key {
            Data::Number(number) => position(number.whole().unwrap_or(0)),
            other => other.clone(),
        };
        let (name, parts): (Data, Vec<(Data, &Data)>) = match value {
            Data::Number(_) => (position(0), Vec::new()),
            Data::None | Data::Node(_) | Data::Word(_) | Data::Unquoted(_) => (value.clone(), Vec::new()),
            Data::List(items) => (Data::List([].into()), (0..).map(position).zip(items.iter()).collect()),
            Data::Map(entries) => (Data::Map([].into()), entries.iter().map(|it| (key(&it.0), &it.1)).collect()),
            Data::Record(name, fields) => {
                (Data::Word(name.clone()), fields.iter().map(|it| (Data::Word(it.0.clone()), &it.1)).collect())
            }
        };
        path.push(name);
        let mut is_new = !self.paths.contains(path) && self.paths.insert(path.clone());
        for (name, part) in parts {
            path.push(name);
            is_new |= self.learn(path, part);
            path.pop();
        }
        path.pop();
        is_new
    }
}
