//! Raft's election with crashes.

use super::brute_force::{Letter, Model, Outcome};

pub struct Election {
    pub servers: usize,
    pub terms: u8,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    Down,
    Follower,
    Candidate,
    Leader,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Node {
    role: Role,
    term: u8,
    voted: Option<usize>,
    votes: u8,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Msg {
    Ask(u8),
    Vote(u8),
}

impl Election {
    /// Returns all combinations of the values that the fields of one of two servers have in runs, and what a crash leaves of them.
    pub fn states_from_fields(&self, me: usize) -> Vec<Node> {
        let mut states = Vec::new();
        for term in 0..=self.terms {
            for voted in [None, Some(0), Some(1)] {
                states.push(Node { role: Role::Down, term, voted, votes: 0 });
                for role in [Role::Follower, Role::Candidate, Role::Leader] {
                    states.extend([0, 1 << me, 0b11].map(|votes| Node { role, term, voted, votes }));
                }
            }
        }
        states
    }

    fn count(&self, node: Node, voter: usize) -> Node {
        let votes = node.votes | 1 << voter;
        let has_won = 2 * votes.count_ones() as usize > self.servers;
        Node { votes, role: if has_won { Role::Leader } else { Role::Candidate }, ..node }
    }
}

impl Model for Election {
    type Node = Node;
    type Msg = Msg;

    fn start(&self) -> Vec<Node> {
        vec![Node { role: Role::Follower, term: 0, voted: None, votes: 0 }; self.servers]
    }

    fn act(&self, me: usize, node: Node) -> Vec<Outcome<Self>> {
        let role = if node.role == Role::Down { Role::Follower } else { Role::Down };
        let mut outcomes = vec![(Node { role, votes: 0, ..node }, vec![])];
        if matches!(node.role, Role::Follower | Role::Candidate) && node.term < self.terms {
            let term = node.term + 1;
            let asks = (0..self.servers).filter(|to| *to != me).map(|to| (to, Msg::Ask(term))).collect();
            outcomes.push((self.count(Node { term, voted: Some(me), votes: 0, ..node }, me), asks));
        }
        outcomes
    }

    fn receive(&self, node: Node, Letter { from, msg, .. }: Letter<Msg>) -> Option<Outcome<Self>> {
        match msg {
            _ if node.role == Role::Down => None,
            Msg::Ask(term) if term > node.term => Some((
                Node { role: Role::Follower, term, voted: Some(from), votes: 0 },
                vec![(from, Msg::Vote(term))],
            )),
            Msg::Ask(term) if term == node.term && node.voted.is_none_or(|voted| voted == from) => {
                Some((Node { voted: Some(from), ..node }, vec![(from, Msg::Vote(term))]))
            }
            Msg::Vote(term) if term == node.term && node.role == Role::Candidate => {
                Some((self.count(node, from), vec![]))
            }
            _ => None,
        }
    }

    fn conditions(&self, nodes: &[Node], letters: &[Letter<Msg>]) -> Vec<bool> {
        let mut holds = vec![true; 7];
        for (a, node) in nodes.iter().enumerate() {
            for (b, other) in nodes.iter().enumerate().filter(|(b, _)| a != *b) {
                holds[0] &= !(node.role == Role::Leader && other.role == Role::Leader && node.term == other.term);
                holds[1] &= node.votes >> b & 1 == 0
                    || letters.contains(&Letter { from: b, to: a, msg: Msg::Vote(node.term) });
            }
            holds[4] &= node.role != Role::Leader || 2 * node.votes.count_ones() as usize > self.servers;
            holds[5] &= node.votes >> a & 1 == 0 || node.voted == Some(a);
            // The false condition in `MORE`.
            holds[6] &= node.role != Role::Leader;
        }
        for &Letter { from, to, msg } in letters {
            let Msg::Vote(term) = msg else { continue };
            holds[2] &= !letters.iter().any(|other| other.from == from && other.to != to && other.msg == msg);
            holds[3] &= nodes[from].term > term || nodes[from].term == term && nodes[from].voted == Some(to);
        }
        holds
    }
}

/// A false condition.
pub const MORE: &[&str] = &["never a: a.role = leader"];
