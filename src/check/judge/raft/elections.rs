//! Properties of elections: *Election Safety* (Raft, Figure 3; §5.2) and *Single Primary*.

use super::{Elected, Raft, Vote};
use crate::claim::Property;
use crate::history::{History, Moment};
use crate::violation::Context;
use crate::violation::Violation;
use pessimist_node::{Cluster, EventId, NodeId};

impl Raft {
    pub fn became_candidate(&mut self, context: &mut Context, term: u64) {
        self.stop_leading(context.at, context.node, context.history);
        context.history.candidacies.insert(term);
        context.history.terms.insert(term);
    }

    pub fn became_follower(&mut self, context: &mut Context, term: u64) {
        self.stop_leading(context.at, context.node, context.history);
        context.history.terms.insert(term);
    }

    pub fn voted(&mut self, context: &mut Context, term: u64, candidate: NodeId) {
        let (voter, event) = (context.node, context.at.event);
        context.history.terms.insert(term);
        let votes = self.group(voter).votes.entry(term).or_default();
        if !votes.iter().any(|vote| vote.voter == voter && vote.candidate == candidate) {
            votes.push(Vote { voter, candidate, event });
        }
    }

    pub fn became_leader(&mut self, context: &mut Context, term: u64) {
        let Context { at, node, .. } = *context;
        self.stop_leading(at, node, context.history);
        self.judge_election_safety(context, term);
        self.judge_leader_completeness(context, term);
        let log = self.models[node.index()].log.clone();
        self.group(node).leaders.entry(term).or_insert(Elected { node, event: at.event, log });
        self.model(node).leads = Some((term, at));
        self.group(node).leading += 1;
        context.history.terms.insert(term);
        context.history.began_to_lead(at, node, term);
        self.judge_single_primary(context);
    }

    /// Ends a node's leadership, if it led: it became a follower or candidate, crashed or booted.
    pub fn stop_leading(&mut self, at: Moment, node: NodeId, history: &mut History) {
        if self.model(node).leads.take().is_some() {
            self.group(node).leading -= 1;
            history.ceased_to_lead(at, node);
        }
    }

    /// Checks *Election Safety*: at most one leader can be elected in a given term (Raft, Figure 3; §5.2).
    fn judge_election_safety(&self, context: &mut Context, term: u64) {
        let Context { at, node, cluster, .. } = *context;
        let group = &self.groups[self.group_place(node)];
        let Some(first) = group.leaders.get(&term) else { return };
        let (rival, since) = (first.node, first.event);
        if rival == node {
            return;
        }
        let history = &*context.history;
        context.violations.report(Property::ElectionSafety, || {
            let votes = group.votes.get(&term).map_or(&[][..], Vec::as_slice);
            let double = double_votes(votes, rival, node);
            let boots = double.iter().flat_map(|(early, late)| boots_between(history, early, late));
            Violation::new(Property::ElectionSafety, at, node, format!("two leaders in term {term}"))
                .saw(tell_election(cluster, rival, since, votes))
                .saw(tell_election(cluster, node, at.event, votes))
                .blame([since].into_iter().chain(boots))
                .blame(double.iter().flat_map(|(early, late)| [early.event, late.event]))
                .hence(Some(tell_double_votes(cluster, &double)))
        });
    }

    /// Checks *Single Primary*: two running nodes never lead at the same time. Raft does not guarantee this: an old leader
    /// continues in its own term until it hears of the new one (§8). A paused process counts as running.
    fn judge_single_primary(&self, context: &mut Context) {
        let Context { at, node, cluster, .. } = *context;
        let leading = self.groups[self.group_place(node)].leading;
        context.history.counts.primaries = context.history.counts.primaries.max(leading);
        if leading < 2 {
            return;
        }
        context.violations.report(Property::SinglePrimary, || {
            let members = cluster.group_of(node).members.iter();
            let leaders = members.filter_map(|id| Some((*id, self.models[id.index()].leads?)));
            let headline = format!("{leading} nodes lead at the same time");
            let mut violation = Violation::new(Property::SinglePrimary, at, node, headline);
            for (leader, (term, since)) in leaders {
                let line = format!("{} has led term {term} since {}", cluster.name(leader), since.event);
                violation = violation.saw(line).blame([since.event]);
            }
            violation
        });
    }
}

/// Describes an election: `n1 has led since e29, votes n1 n2`.
fn tell_election(cluster: &Cluster, leader: NodeId, since: EventId, votes: &[Vote]) -> String {
    let voters = votes.iter().filter(|vote| vote.candidate == leader).map(|vote| cluster.name(vote.voter));
    let voters = voters.collect::<Vec<_>>().join(" ");
    let votes = if voters.is_empty() { "no votes declared".to_owned() } else { format!("votes {voters}") };
    format!("{} has led since {since}, {votes}", cluster.name(leader))
}

fn tell_double_votes(cluster: &Cluster, double: &[(Vote, Vote)]) -> String {
    let names: Vec<&str> = double.iter().map(|(vote, _)| cluster.name(vote.voter)).collect();
    match names.as_slice() {
        [] => "No node declared two votes: one of the leaders counted a vote that no node declared.".to_owned(),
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

/// Maximum number of leaders that a verdict names; of more it prints some, and the total.
const NAMED_LEADERS: usize = 4;

impl Raft {
    /// Lists the leaders: `one leader per term (n3 in 1, n5 in 2)`.
    pub fn describe_leaders(&self, cluster: &Cluster) -> String {
        let leaders = self.groups.iter().flat_map(|group| &group.leaders);
        let leaders: Vec<String> =
            leaders.map(|(term, leader)| format!("{} in {term}", cluster.name(leader.node))).collect();
        match leaders.len() {
            count if count > NAMED_LEADERS => {
                format!("one leader per term ({}, ... {count} in all)", leaders[..NAMED_LEADERS - 1].join(", "))
            }
            _ => format!("one leader per term ({})", leaders.join(", ")),
        }
    }
}
