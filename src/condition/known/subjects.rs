//! The values that a condition can take from the facts of a run.

use pessimist_node::{FactKind, Key, NodeId};
use std::sync::Arc;

/// The roles that facts declare.
pub const ROLES: [&str; 3] = ["leader", "candidate", "follower"];

/// Something that has one value in the whole run at each moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    Time,
    Measure(&'static str),
    Key(Key),
    /// The value of a key in the newest answer to a client.
    Read(Key),
    Facts(Facts),
}

/// Something that has a value at each node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeFact {
    Role,
    Term,
    HighestTerm,
    Down,
    Paused,
    /// The node's copy of a key.
    Key(Key),
    /// The same for a protocol with operations of its own, in which any name can be that of a key.
    PossibleKey(Key),
}

/// A number that summarizes the facts of a kind, by all nodes or by some.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Facts {
    pub summary: Summary,
    pub kind: FactKind,
    /// For notes: the text that they contain.
    pub words: Option<Arc<str>>,
    pub by: Option<Arc<[NodeId]>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Summary {
    Count,
    Nodes,
    First,
    Last,
    Most,
}

impl Subject {
    pub fn is_time(&self) -> bool {
        match self {
            Subject::Facts(facts) => facts.summary.is_time(),
            _ => *self == Subject::Time,
        }
    }

    pub fn is_measure(&self) -> bool {
        matches!(self, Subject::Measure(_))
    }
}

impl NodeFact {
    /// Returns the fact that every protocol has under this name.
    pub fn from_name(name: &str) -> Option<NodeFact> {
        use NodeFact::{Down, HighestTerm, Paused, Role, Term};
        [Role, Term, HighestTerm, Down, Paused].into_iter().find(|fact| fact.name() == name)
    }

    pub fn name(&self) -> &str {
        match self {
            NodeFact::Role => "role",
            NodeFact::Term => "term",
            NodeFact::HighestTerm => "highest_term",
            NodeFact::Down => "down",
            NodeFact::Paused => "paused",
            NodeFact::Key(key) | NodeFact::PossibleKey(key) => key,
        }
    }

    pub fn key(&self) -> Option<&Key> {
        if let NodeFact::Key(key) | NodeFact::PossibleKey(key) = self { Some(key) } else { None }
    }
}

impl Facts {
    /// Returns the summary that says whether any node has declared such a fact.
    pub fn of_all_nodes(&self) -> Facts {
        Facts { summary: Summary::First, by: None, ..self.clone() }
    }

    pub fn describe_lack(&self) -> String {
        match &self.words {
            Some(words) => format!("no note has '{words}'"),
            None => format!("no node has declared the fact {}", self.kind),
        }
    }
}

impl Summary {
    pub const NAMES: [(&'static str, Summary); 5] = [
        ("count", Summary::Count),
        ("nodes", Summary::Nodes),
        ("first", Summary::First),
        ("last", Summary::Last),
        ("most", Summary::Most),
    ];

    pub fn is_time(self) -> bool {
        matches!(self, Summary::First | Summary::Last)
    }
}
