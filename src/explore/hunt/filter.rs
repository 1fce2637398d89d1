//! The message filter of a walk: which messages it holds back for a while. Independent choices for each message would rarely silence a leader for
//! a whole timeout, so the filter is about nodes, links and kinds of messages.

use super::Draws;
use super::style::draw_index;
use pessimist_node::NodeId;
use pessimist_scenario::{Arrival, mix};
use rand::RngExt;

#[derive(Clone, Copy)]
pub struct Filter {
    pattern: Pattern,
    /// The share of the links, kinds or messages that the pattern blocks, in percent. `salt` decides which ones.
    percent: u64,
    salt: u64,
    /// Whether it concerns clients too.
    pub hits_clients: bool,
    /// Whether it blocks all messages of clients, so that the servers get no new work.
    pub mutes_clients: bool,
    /// Whether blocked messages are lost, if the model allows that. Otherwise they are held.
    pub loses: bool,
    /// The probability that a message is duplicated, in percent.
    pub duplicates: u32,
}

#[derive(Clone, Copy)]
enum Pattern {
    Open,
    /// All messages from and to this node.
    Around(NodeId),
    /// The messages of this node to some others.
    From(NodeId),
    /// The messages between two random sides.
    Sides,
    Links,
    KindsOnLinks,
    Kinds,
    Single,
}

impl Filter {
    /// Draws a filter, which may be about this node. All probabilities are our choice.
    pub fn new(node: NodeId, draws: &mut Draws) -> Filter {
        let patterns = [
            (3, Pattern::Open, 0),
            (2, Pattern::Around(node), 100),
            (1, Pattern::From(node), 100),
            (1, Pattern::From(node), 60),
            (2, Pattern::Sides, 50),
            (1, Pattern::Links, 35),
            (2, Pattern::KindsOnLinks, 30),
            (1, Pattern::Kinds, 25),
            (4, Pattern::Single, 15),
            (4, Pattern::Single, 40),
        ];
        let index = draw_index(&patterns.map(|(weight, ..)| weight), draws).expect("there are weights");
        let (_, pattern, percent) = patterns[index];
        Filter {
            pattern,
            percent,
            salt: draws.random(),
            mutes_clients: draws.random_ratio(25, 100),
            hits_clients: draws.random_ratio(1, 4),
            loses: draws.random_ratio(20, 100),
            duplicates: [0, 5, 25, 90][draws.random_range(0..4)],
        }
    }

    /// Returns the filter with which a node loses touch with all others, or only its own messages are blocked.
    pub fn silencing(self, node: NodeId, draws: &mut Draws) -> Filter {
        let pattern = if draws.random_ratio(2, 3) { Pattern::Around(node) } else { Pattern::From(node) };
        Filter { pattern, percent: 100, ..self }
    }

    pub fn opened(self) -> Filter {
        Filter { pattern: Pattern::Open, mutes_clients: false, ..self }
    }

    pub fn blocks(&self, message: &Arrival) -> bool {
        let is_hit = |subject: u64| mix(mix(self.salt, subject), 0) % 100 < self.percent;
        let (from, to) = (message.from.index() as u64, message.to.index() as u64);
        match self.pattern {
            Pattern::Open => false,
            Pattern::Around(node) => message.from == node || message.to == node,
            Pattern::From(node) => message.from == node && is_hit(to),
            Pattern::Sides => is_hit(from) != is_hit(to),
            Pattern::Links => is_hit(mix(from, to)),
            Pattern::KindsOnLinks => is_hit(mix(mix(from, to), message.kind_hash)),
            Pattern::Kinds => is_hit(mix(0, message.kind_hash)),
            Pattern::Single => is_hit(mix(mix(mix(from, to), message.kind_hash), message.nth.into())),
        }
    }
}
