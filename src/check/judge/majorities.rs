//! Compares the fact `BecameLeader` with the messages that the simulator has delivered: since its candidacy, an elected leader must have
//! heard from a majority (Raft, §5.2).
//!
//! The majority is one of the members, if the nodes declare them. Otherwise it is one of the nodes to which the candidate has written. This
//! is no property, because other leaders are appointed, or win by their names. A scenario can appoint a leader for a term that is already
//! on the disks when the run begins. That election lies before the run, so it is not checked.

use super::Judge;
use pessimist_node::{Cluster, EventId, FactKind, NodeId};

/// Maximum number of nodes for this check, whose memory grows with their square. Our choice.
const MOST_NODES: usize = 32;

/// A node that has declared itself the leader without hearing from a majority.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnelectedLeader {
    /// The node.
    pub node: NodeId,
    /// Its term.
    pub term: u64,
    /// The event of its fact.
    pub event: EventId,
    /// The number of other nodes that it has heard from.
    pub heard: usize,
    /// The number of other nodes that it needs for a majority.
    pub needed: usize,
}

/// The last message that a node has sent to another one, and the last that it has received from it.
#[derive(Clone, Copy, Debug, Default)]
struct Contact {
    sent: Option<EventId>,
    heard: Option<EventId>,
}

/// The servers that keep the log, as far as facts name them.
#[derive(Clone, Debug)]
enum Members {
    Undeclared,
    Fixed(Vec<NodeId>),
    /// During a change, a leader needs majorities of the old and of the new members. No fact tells these apart, so nothing is checked.
    Changing,
}

#[derive(Clone, Debug)]
pub struct Majorities {
    members: Members,
    /// A row for each node; empty in a larger cluster.
    contacts: Vec<Contact>,
    /// For each node: the event whose handler began its last candidacy.
    candidacies: Vec<Option<EventId>>,
    /// The term that was on the disks when the run began.
    given_term: Option<u64>,
    unelected: Option<UnelectedLeader>,
}

impl Majorities {
    pub fn new(nodes: usize) -> Self {
        let pairs = if nodes <= MOST_NODES { nodes * nodes } else { 0 };
        Majorities {
            members: Members::Undeclared,
            contacts: vec![Contact::default(); pairs],
            candidacies: vec![None; nodes],
            given_term: None,
            unelected: None,
        }
    }

    #[inline]
    fn contact(&mut self, node: NodeId, other: NodeId) -> Option<&mut Contact> {
        self.contacts.get_mut(node.index() * self.candidacies.len() + other.index())
    }

    #[inline]
    pub fn sent(&mut self, event: EventId, from: NodeId, to: NodeId) {
        if let Some(contact) = self.contact(from, to) {
            contact.sent = Some(event);
        }
    }

    #[inline]
    pub fn delivered(&mut self, event: EventId, from: NodeId, to: NodeId) {
        if let Some(contact) = self.contact(to, from) {
            contact.heard = Some(event);
        }
    }

    /// Records a candidacy by its handler, because the fact itself can wait for the disk while votes arrive.
    pub fn became_candidate(&mut self, node: NodeId, handler: Option<EventId>) {
        self.candidacies[node.index()] = handler;
    }

    /// Records a term that a node has found on its disk, before any other fact has named a term.
    pub fn found_first_term(&mut self, term: u64) {
        self.given_term = Some(term);
    }

    pub fn declared_members(&mut self, nodes: &[NodeId]) {
        self.members = match &self.members {
            Members::Undeclared => Members::Fixed(nodes.to_vec()),
            Members::Fixed(known) if known == nodes => return,
            Members::Fixed(_) | Members::Changing => Members::Changing,
        };
    }

    pub fn became_leader(&mut self, cluster: &Cluster, node: NodeId, term: u64, event: EventId) {
        if self.given_term == Some(term) && self.candidacies[node.index()].is_none() {
            return;
        }

        let voters = match &self.members {
            Members::Undeclared => cluster.group_of(node).members.to_vec(),
            Members::Fixed(members) => members.clone(),
            Members::Changing => return,
        };
        let others = voters.into_iter().filter(|other| *other != node);
        let contacts: Vec<Contact> = others.filter_map(|other| self.contact(node, other).copied()).collect();

        let since = self.candidacies[node.index()];
        let heard = contacts.iter().filter(|contact| contact.heard > since).count();
        let asked = contacts.iter().filter(|contact| contact.sent > since).count();
        let needed = if asked == 0 { contacts.len() } else { asked }.div_ceil(2);
        if heard < needed {
            self.unelected.get_or_insert(UnelectedLeader { node, term, event, heard, needed });
        }
    }
}

impl Judge {
    /// Returns the first leader without a majority, in a run whose nodes declare votes.
    pub fn unelected_leader(&self) -> Option<UnelectedLeader> {
        self.majorities.unelected.filter(|_| self.evidence.has(FactKind::Voted))
    }
}
