//! Single-decree Paxos. The proposers come first among the nodes.

use super::brute_force::{Letter, Model, Outcome};
use Msg::{Accept, Accepted, Prepare, Promise};

pub struct Paxos {
    pub proposers: usize,
    pub acceptors: usize,
    pub ballots: usize,
    pub crashes: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    #[default]
    Idle,
    Prepares,
    Asks,
    Knows,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Node {
    down: bool,
    /// The ballot that it has opened, or promised.
    ballot: usize,
    /// The ballot of the latest vote that it has heard of, or given.
    voted: usize,
    value: Option<usize>,
    phase: Phase,
    answers: u8,
}

/// Each begins with its ballot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Msg {
    Prepare(usize),
    Promise(usize, usize, Option<usize>),
    Accept(usize, Option<usize>),
    Accepted(usize),
}

impl Paxos {
    fn acceptors(&self) -> std::ops::Range<usize> {
        self.proposers..self.proposers + self.acceptors
    }

    fn most(&self, is_meant: impl Fn(usize) -> bool) -> bool {
        2 * self.acceptors().filter(|acceptor| is_meant(*acceptor)).count() > self.acceptors
    }

    fn ask(&self, msg: Msg) -> Vec<(usize, Msg)> {
        self.acceptors().map(|to| (to, msg)).collect()
    }
}

impl Model for Paxos {
    type Node = Node;
    type Msg = Msg;

    fn start(&self) -> Vec<Node> {
        vec![Node::default(); self.proposers + self.acceptors]
    }

    fn act(&self, me: usize, node: Node) -> Vec<Outcome<Self>> {
        let (mut outcomes, is_proposer) = (Vec::new(), me < self.proposers);
        if self.crashes {
            let durable = if is_proposer { Node { ballot: node.ballot, ..Node::default() } } else { node };
            outcomes.push((Node { down: !node.down, ..durable }, vec![]));
        }
        let next = (me + 1..=self.ballots).step_by(self.proposers).find(|ballot| *ballot > node.ballot);
        if let Some(ballot) = next.filter(|_| is_proposer && !node.down && node.phase != Phase::Knows) {
            outcomes.push((Node { ballot, phase: Phase::Prepares, ..Node::default() }, self.ask(Prepare(ballot))));
        }
        outcomes
    }

    fn receive(&self, node: Node, Letter { from, to, msg }: Letter<Msg>) -> Option<Outcome<Self>> {
        let counted = Node { answers: node.answers | 1 << from, ..node };
        let is_enough = self.most(|acceptor| counted.answers >> acceptor & 1 == 1);
        let entering = |phase, value| Node { ballot: node.ballot, phase, value, ..Node::default() };
        Some(match msg {
            _ if node.down => return None,
            Prepare(ballot) if ballot > node.ballot => {
                (Node { ballot, ..node }, vec![(from, Promise(ballot, node.voted, node.value))])
            }
            Accept(ballot, value) if ballot >= node.ballot => {
                (Node { ballot, voted: ballot, value, ..node }, vec![(from, Accepted(ballot))])
            }
            Promise(ballot, voted, value) if ballot == node.ballot && node.phase == Phase::Prepares => {
                let heard = if voted > node.voted { Node { voted, value, ..counted } } else { counted };
                let value = heard.value.or(Some(to));
                if is_enough {
                    (entering(Phase::Asks, value), self.ask(Accept(ballot, value)))
                } else {
                    (heard, vec![])
                }
            }
            Accepted(ballot) if ballot == node.ballot && node.phase == Phase::Asks => {
                (if is_enough { entering(Phase::Knows, node.value) } else { counted }, vec![])
            }
            _ => return None,
        })
    }

    fn conditions(&self, nodes: &[Node], letters: &[Letter<Msg>]) -> Vec<bool> {
        let asked = |ballot, value| letters.iter().any(|m| m.msg == Accept(ballot, value));
        let has_voted = |from, ballot| letters.iter().any(|m| m.from == from && m.msg == Accepted(ballot));
        let mut holds = vec![true; 14];
        for p in &nodes[..self.proposers] {
            let mut answers = self.acceptors().filter(|a| p.answers >> a & 1 == 1);
            let fits = |msg| matches!(msg, Promise(ballot, voted, _) if ballot == p.ballot && voted <= p.voted);
            match p.phase {
                Phase::Idle => {}
                Phase::Prepares => holds[10] &= answers.all(|a| letters.iter().any(|m| m.from == a && fits(m.msg))),
                Phase::Asks => holds[12] &= asked(p.ballot, p.value) && answers.all(|a| has_voted(a, p.ballot)),
                Phase::Knows => {
                    holds[0] &= nodes.iter().all(|q| q.phase != Phase::Knows || q.value == p.value);
                    holds[1] &= asked(p.ballot, p.value) && self.most(|a| has_voted(a, p.ballot));
                }
            }
            holds[11] &= p.voted == 0 || asked(p.voted, p.value);
        }
        holds[6] = nodes[self.proposers..].iter().all(|a| a.voted <= a.ballot);
        holds[7] = nodes[self.proposers..].iter().all(|a| a.voted == 0 || asked(a.voted, a.value));
        for m in letters {
            let sender = nodes[m.from];
            match m.msg {
                Prepare(_) => {}
                Promise(ballot, voted, value) => {
                    holds[8] &= sender.ballot >= ballot && (voted == 0 || asked(voted, value));
                    holds[9] &= !(voted + 1..ballot).any(|between| has_voted(m.from, between));
                }
                Accept(ballot, value) => {
                    for n in letters {
                        let Accept(other_ballot, other) = n.msg else { continue };
                        holds[2] &= other == value || other_ballot != ballot;
                        holds[3] &= other == value
                            || other_ballot <= ballot
                            || self.most(|a| nodes[a].ballot > ballot && !has_voted(a, ballot));
                    }
                    holds[4] &= self.most(|a| nodes[a].ballot >= ballot);
                    holds[13] &= ballot < sender.ballot || ballot == sender.ballot && sender.phase != Phase::Prepares;
                }
                Accepted(ballot) => {
                    holds[5] &= sender.voted >= ballot
                        && letters.iter().any(|n| matches!(n.msg, Accept(other, _) if other == ballot));
                }
            }
        }

        // The first condition needs two proposers.
        holds.split_off(usize::from(self.proposers == 1))
    }
}
