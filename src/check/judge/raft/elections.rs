//! Properties of elections: *Election Safety* (Raft, Figure 3; §5.2) and *Single Primary*.

use super::{Raft, Vote};
use crate::history::{History, Moment};
use crate::judge::agreement::FirstValues;
use crate::property::Property;
use crate::violation::{Context, Violation};
use pessimist_node::{Cluster, EventId, Fact, LeaderWords, NodeId, SortedMap, leader_words};
use pessimist_trace::called;
use serde::Serialize;

/// Maximum number of leaders that a verdict names; of more it prints some, and the total.
const NAMED_LEADERS: usize = 4;

/// The current leaders by group, of type `G`: its index, or `()` if groups do not matter. A paused process counts as running, so it
/// still leads.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Leading<G, W>(SortedMap<(G, NodeId), W>);

impl<G, W> Default for Leading<G, W> {
    fn default() -> Self {
        Leading(SortedMap::new())
    }
}

impl<G: Copy + Ord, W> Leading<G, W> {
    /// Records a fact; returns whether it ends a leadership of the node. `witness` gets the term of a new leader.
    pub fn observe(&mut self, group: G, node: NodeId, fact: &Fact, witness: impl FnOnce(u64) -> W) -> bool {
        match *fact {
            Fact::BecameLeader { term } => self.0.insert((group, node), witness(term)).is_some(),
            Fact::BecameCandidate { .. } | Fact::BecameFollower { .. } => self.forget(group, node),
            _ => false,
        }
    }

    /// Ends the leadership of a node; returns whether it led.
    pub fn forget(&mut self, group: G, node: NodeId) -> bool {
        self.0.remove(&(group, node)).is_some()
    }

    pub fn get(&self, group: G, node: NodeId) -> Option<&W> {
        self.0.get(&(group, node))
    }

    /// The rule of *Single Primary*: returns the number of leaders in a group, if it has several.
    pub fn several(&self, group: G) -> Option<u64> {
        let count = self.0.keys().filter(|(other, _)| *other == group).count() as u64;
        (count > 1).then_some(count)
    }

    /// The rule of *Leader Append-Only*: returns the node's leadership, if it leads and changes its log at an index that has an entry.
    pub fn overwriting(&self, group: G, node: NodeId, log_end: u64, index: u64) -> Option<&W> {
        if index <= log_end { self.get(group, node) } else { None }
    }
}

impl Raft {
    /// Records that a node becomes a candidate, a leader or a follower in a term.
    pub fn changed_role(&mut self, context: &mut Context, fact: &Fact, term: u64) {
        let Context { at, node, .. } = *context;
        if self.leading.observe(self.group_of[node.index()], node, fact, |term| (term, at)) {
            context.history.ceased_to_lead(at, node);
        }
        context.history.terms.insert(term);
        match fact {
            Fact::BecameCandidate { .. } => drop(context.history.candidacies.insert(term)),
            Fact::BecameLeader { .. } => {
                context.history.began_to_lead(at, node, term);
                self.judge_election_safety(context, term);
                self.judge_leader_completeness(context, term);
                self.judge_single_primary(context);
                self.follow_members(context);
            }
            _ => {}
        }
    }

    pub fn voted(&mut self, context: &mut Context, term: u64, candidate: NodeId) {
        let (voter, event) = (context.node, context.at.event);
        context.history.terms.insert(term);
        let votes = self.group(voter).votes.entry(term).or_default();
        if !votes.iter().any(|vote| vote.voter == voter && vote.candidate == candidate) {
            votes.push(Vote { voter, candidate, event });
        }
    }

    /// Ends the leadership of a node that crashes or boots, if it led.
    pub fn stop_leading(&mut self, at: Moment, node: NodeId, history: &mut History) {
        if self.leading.forget(self.group_of[node.index()], node) {
            history.ceased_to_lead(at, node);
        }
    }

    /// Checks *Election Safety*: at most one leader can be elected in a given term (Raft, Figure 3; §5.2).
    fn judge_election_safety(&mut self, context: &mut Context, term: u64) {
        let Context { at, node, cluster, .. } = *context;
        let group_term = self.group_term(node, term);
        let Some((rival, since)) = self.leaders.conflict(group_term, node, at.event) else { return };
        let group = &self.groups[self.group_index(node)];
        let history = &*context.history;
        context.violations.report(Property::ElectionSafety, || {
            let votes = group.votes.get(&term).map_or(&[][..], Vec::as_slice);
            let double = double_votes(votes, rival, node);
            let boots = double.iter().flat_map(|(early, late)| boots_between(history, early, late));
            let words = leader_words(cluster);
            Violation::new(
                Property::ElectionSafety,
                at,
                node,
                format!("two {} in {}", words.leaders, words.numbered(term)),
            )
            .saw(tell_election(cluster, rival, since, votes))
            .saw(tell_election(cluster, node, at.event, votes))
            .blame([since].into_iter().chain(boots))
            .blame(double.iter().flat_map(|(early, late)| [early.event, late.event]))
            .hence((!votes.is_empty()).then(|| tell_double_votes(cluster, &double)))
        });
    }

    /// Checks *Single Primary*: two running nodes never lead at the same time. Raft does not guarantee this: an old leader
    /// continues in its own term until it hears of the new one (§8).
    fn judge_single_primary(&self, context: &mut Context) {
        let Context { at, node, cluster, .. } = *context;
        let several = self.leading.several(self.group_of[node.index()]);
        context.history.counts.primaries = context.history.counts.primaries.max(several.unwrap_or(1));
        let Some(leading) = several else { return };
        context.violations.report(Property::SinglePrimary, || {
            let members = cluster.group_of(node).members.iter();
            let leaders = members.filter_map(|id| Some((*id, self.leads(*id)?)));
            let headline = format!("{leading} nodes lead at the same time");
            let mut violation = Violation::new(Property::SinglePrimary, at, node, headline);
            for (leader, (term, since)) in leaders {
                let term = leader_words(cluster).numbered(term);
                let line = format!("{} has led {term} since {}", called(cluster, leader), since.event);
                violation = violation.saw(line).blame([since.event]);
            }
            violation
        });
    }

    /// Lists the leaders: `one leader per term (n3 in 1, n5 in 2)`.
    pub fn describe_leaders(&self, cluster: &Cluster) -> String {
        let first_group = self.leaders.keys().next().map(|(group, _)| *group);
        let names_groups =
            self.library.is_some() && self.leaders.keys().any(|(group, _)| Some(*group) != first_group);
        let mut leaders = Vec::new();
        for ((_, term), (leader, _)) in self.leaders.iter() {
            let group = if names_groups { format!("{}: ", cluster.group_of(*leader).name) } else { String::new() };
            leaders.push(format!("{group}{} in {term}", called(cluster, *leader)));
        }
        let LeaderWords { leader, term, .. } = leader_words(cluster);
        match leaders.len() {
            count if count > NAMED_LEADERS => {
                format!("one {leader} per {term} ({}, ... {count} in all)", leaders[..NAMED_LEADERS - 1].join(", "))
            }
            _ => format!("one {leader} per {term} ({})", leaders.join(", ")),
        }
    }
}

/// Describes an election: `n1 has led since e29, votes n1 n2`.
fn tell_election(cluster: &Cluster, leader: NodeId, since: EventId, votes: &[Vote]) -> String {
    let voters = votes.iter().filter(|vote| vote.candidate == leader).map(|vote| called(cluster, vote.voter));
    let voters = voters.collect::<Vec<_>>().join(" ");
    let votes = if voters.is_empty() { "no votes declared".to_owned() } else { format!("votes {voters}") };
    format!("{} has led since {since}, {votes}", called(cluster, leader))
}

fn tell_double_votes(cluster: &Cluster, double: &[(Vote, Vote)]) -> String {
    let names: Vec<&str> = double.iter().map(|(vote, _)| called(cluster, vote.voter)).collect();
    match names.as_slice() {
        [] => "No node declared two votes: either two separate groups could each elect a leader, \
               or a leader counted a vote that no node declared."
            .to_owned(),
        [name] => format!("{name} is in both majorities: it voted twice."),
        names => format!("{} are in both majorities: they voted twice.", names.join(" and ")),
    }
}

/// Iterates over the boots of a voter between its two votes, because it may have forgotten the first one there.
fn boots_between(history: &History, early: &Vote, late: &Vote) -> impl Iterator<Item = EventId> {
    let changes = history.uptimes(early.voter).iter();
    let boots = changes.filter(|(_, runs)| *runs).map(|(moment, _)| moment.event);
    boots.filter(move |event| early.event < *event && *event < late.event)
}

/// Returns the pairs of votes from nodes that voted for both candidates, each pair in order.
fn double_votes(votes: &[Vote], one: NodeId, other: NodeId) -> Vec<(Vote, Vote)> {
    let vote_for = |voter: NodeId, candidate: NodeId| {
        votes.iter().find(|vote| vote.voter == voter && vote.candidate == candidate).copied()
    };
    let pairs = votes.iter().filter(|vote| vote.candidate == one).filter_map(|vote| {
        let second = vote_for(vote.voter, other)?;
        Some(if vote.event < second.event { (*vote, second) } else { (second, *vote) })
    });
    pairs.collect()
}
