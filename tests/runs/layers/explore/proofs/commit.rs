//! Two-phase commit with crashes. Node 0 is the manager.

use super::brute_force::{Letter, Model, Outcome};
use State::{Aborted, Committed, Prepared, Working};

pub struct Commit {
    pub participants: usize,
}

/// The manager is `Working` until it has decided.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    Working,
    Prepared,
    Committed,
    Aborted,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Node {
    down: bool,
    state: State,
    yes: u8,
}

impl Commit {
    fn decide(&self, node: Node, state: State) -> Outcome<Self> {
        (Node { state, ..node }, (1..=self.participants).map(|to| (to, state)).collect())
    }
}

impl Model for Commit {
    type Node = Node;
    /// The state that the sender has entered.
    type Msg = State;

    fn start(&self) -> Vec<Node> {
        vec![Node { down: false, state: Working, yes: 0 }; 1 + self.participants]
    }

    fn act(&self, me: usize, node: Node) -> Vec<Outcome<Self>> {
        let mut outcomes = vec![(Node { down: !node.down, yes: 0, ..node }, vec![])];
        match (me, node.down, node.state) {
            (0, false, Working) => outcomes.push(self.decide(node, Aborted)),
            (_, false, Working) => outcomes.extend([
                (Node { state: Prepared, ..node }, vec![(0, Prepared)]),
                (Node { state: Aborted, ..node }, vec![]),
            ]),
            _ => {}
        }
        outcomes
    }

    fn receive(&self, node: Node, letter: Letter<State>) -> Option<Outcome<Self>> {
        let counted = Node { yes: node.yes | 1 << letter.from, ..node };
        match (letter.to, node.down, node.state) {
            (0, false, Working) if counted.yes.count_ones() as usize == self.participants => {
                Some(self.decide(counted, Committed))
            }
            (0, false, Working) => Some((counted, vec![])),
            (1.., false, _) => Some((Node { state: letter.msg, ..node }, vec![])),
            _ => None,
        }
    }

    fn conditions(&self, nodes: &[Node], letters: &[Letter<State>]) -> Vec<bool> {
        let (manager, decision) = (nodes[0], nodes[0].state);
        let somebody = |state| nodes[1..].iter().any(|node| node.state == state);
        let was_sent = |state| letters.iter().any(|letter| letter.msg == state);
        let voters = || letters.iter().filter(|letter| letter.msg == Prepared).map(|letter| letter.from);
        vec![
            !(somebody(Committed) && somebody(Aborted)),
            !somebody(Committed) || decision == Committed,
            !was_sent(Committed) || decision == Committed,
            decision != Committed || !(somebody(Working) || somebody(Aborted)),
            !was_sent(Aborted) || decision == Aborted,
            manager.yes & !voters().fold(0, |all, voter| all | 1 << voter) == 0,
            decision != Working || voters().all(|voter| nodes[voter].state == Prepared),
            // The false condition in `MORE`.
            !nodes[1..].iter().any(|node| node.down && node.state == Committed),
        ]
    }
}

/// A false condition.
pub const MORE: &[&str] = &["never a: a.down = true and a.state = committed"];
