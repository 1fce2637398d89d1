//! The token ring, with losses and crashes.

use super::brute_force::{Letter, Model, Outcome};

pub struct Ring(pub usize);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Node {
    Waits,
    Holds,
    Down,
}

impl Model for Ring {
    type Node = Node;
    type Msg = ();
    /// More than the prover tells apart.
    const COPIES: usize = 5;

    fn start(&self) -> Vec<Node> {
        (0..self.0).map(|me| if me == 0 { Node::Holds } else { Node::Waits }).collect()
    }

    fn act(&self, me: usize, node: Node) -> Vec<Outcome<Self>> {
        match node {
            Node::Waits => vec![(Node::Down, vec![])],
            Node::Holds => vec![(Node::Down, vec![]), (Node::Waits, vec![((me + 1) % self.0, ())])],
            Node::Down => vec![(Node::Waits, vec![])],
        }
    }

    fn receive(&self, node: Node, _: Letter<()>) -> Option<Outcome<Self>> {
        (node != Node::Down).then(|| (Node::Holds, vec![]))
    }

    fn conditions(&self, nodes: &[Node], tokens: &[Letter<()>]) -> Vec<bool> {
        let holders = nodes.iter().filter(|node| **node == Node::Holds).count();
        vec![
            holders < 2,
            tokens.is_empty() || holders == 0,
            tokens.len() < 2,
            // Those of `MORE`.
            tokens.len() < 3,
            tokens.iter().all(|token| token.to != 0),
            holders > 0 || !tokens.is_empty(),
        ]
    }
}

/// One condition that counts further than the invariant, and two false ones.
pub const MORE: &[&str] =
    &["never Token m, Token n, Token o", "never Token m: m.to = n1", "(some a: a.state = holds) or (some Token m)"];
