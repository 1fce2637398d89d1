//! Counts the votes and pre-votes of a candidate, and tells what happened to each request and reply.

use super::{Absence, Asker, MessageStatus};
use crate::words::{listed, names};
use pessimist_node::{EventId, Fact, NodeId, Refusal, SortedSet, THE_LOG};
use pessimist_trace::{EventKind, Trace, count_of};

/// The evidence of a whole run about who votes.
#[derive(Default)]
pub(super) struct Voters<'a> {
    /// The nodes that have a part in elections.
    nodes: SortedSet<NodeId>,
    /// Whether nodes declare their votes. A protocol may declare only its candidates.
    declare_votes: bool,
    /// The members as a node counts them from an event on. Empty if the members never change.
    members: Vec<(EventId, NodeId, &'a [NodeId])>,
}

impl<'a> Voters<'a> {
    pub fn from_trace(trace: &'a Trace) -> Self {
        let mut voters = Voters::default();
        for (id, node, fact) in trace.facts() {
            match fact {
                Fact::Voted { .. } => voters.declare_votes = true,
                Fact::Owners { key, nodes } if **key == *THE_LOG => voters.members.push((id, node, nodes)),
                Fact::BecameCandidate { .. } | Fact::AskedForPreVotes { .. } => {}
                _ => continue,
            }
            voters.nodes.insert(node);
        }
        voters
    }
}

impl Asker<'_> {
    /// Returns whether a node's group chooses its leaders by votes. Such a group also commits by majority.
    pub(super) fn elects(&self, member: NodeId) -> bool {
        self.voters.nodes.iter().any(|node| self.run.group(*node) == self.run.group(member))
    }

    /// Returns the nodes whose votes and copies count for a node. If it knows none itself, returns those that another node declared last.
    pub(super) fn members(&self, node: NodeId) -> &[NodeId] {
        let so_far = || {
            self.voters.members.iter().filter(|it| it.0 <= self.at && self.run.group(it.1) == self.run.group(node))
        };
        let declared = so_far().rfind(|it| it.1 == node).or_else(|| so_far().next_back());
        declared.map_or(&self.trace.cluster().group_of(node).members[..], |it| it.2)
    }

    pub(super) fn majority(&self, node: NodeId) -> usize {
        self.members(node).len() / 2 + 1
    }

    /// Adds a row if a node has logged a change of the members that it does not know to be committed.
    pub(super) fn say_change_of_members(&self, node: NodeId, absence: &mut Absence) {
        let mut own = self.voters.members.iter().rev().filter(|it| it.0 <= self.at && it.1 == node);
        let Some((now, before)) = own.next().zip(own.next()) else { return };
        let logged = self.run.history.log(self.trace, node, now.0).map_or(0, |log| log.last());
        if now.2 != before.2 && logged > self.standing(node).log.committed() {
            let text = "the members are changing, so the old and the new ones may each need a majority";
            absence.say(self.name(node), Some(now.0), text);
        }
    }

    pub(super) fn last_candidacy(&self, node: NodeId) -> Option<(u64, EventId)> {
        self.back_from_now(node).find_map(|id| match self.trace.fact(id) {
            Some(Fact::BecameCandidate { term }) => Some((*term, id)),
            _ => None,
        })
    }

    /// Returns whether enough members have not voted for another candidate in a term.
    pub(super) fn can_still_win(&self, node: NodeId, term: u64) -> bool {
        let votes = || self.run.term(node, term).into_iter().flat_map(|said| &said.votes);
        let is_taken = |voter: NodeId| votes().any(|vote| vote.0 <= self.at && vote.1 == voter && vote.2 != node);
        self.members(node).iter().filter(|voter| !is_taken(**voter)).count() >= self.majority(node)
    }

    /// Adds a candidate's votes, and what happened to each request and reply. Returns whether it is a candidate that has a majority.
    pub(super) fn votes(&self, node: NodeId, term: u64, since: EventId, absence: &mut Absence) -> bool {
        let (name, members) = (self.name(node), self.members(node));
        let said = self.run.term(node, term);
        let votes = || said.iter().flat_map(|said| &said.votes).filter(|vote| vote.0 <= self.at);
        let has_arrived = |vote: EventId, voter: NodeId| {
            let answer = self.answer(voter, node, vote);
            voter == node || answer.is_some_and(|send| matches!(self.status_of(send), MessageStatus::Arrived(_)))
        };
        let known = votes().filter(|vote| vote.2 == node && has_arrived(vote.0, vote.1)).map(|vote| vote.1);
        let known: SortedSet<NodeId> = known.filter(|voter| members.contains(voter)).collect();
        let given = if known.is_empty() { "none".to_owned() } else { names(self.trace, known.iter().copied()) };
        let count = match self.voters.declare_votes {
            true => format!("votes that it has received: {given}, {} of {}", known.len(), members.len()),
            false => "no node declares its votes, so the run does not show them".to_owned(),
        };
        let is_over = !self.is_candidate(node);
        let verb = if is_over { "was" } else { "is" };
        absence.say(
            name,
            Some(since),
            format!("{verb} a candidate in term {term}; {count}; it needs {}", self.majority(node)),
        );
        if is_over {
            let mut changes = self.run.history.status_changes(node).iter().filter(|change| change.event > since);
            let end = changes.find(|change| change.status.role.is_none_or(|role| role.2 != since));
            if let Some(end) = end.map(|change| change.event) {
                absence.say(name, Some(end), format!("that candidacy is over: {}", self.event_clause(end)));
            }
        }
        self.say_change_of_members(node, absence);
        for &other in members.iter().filter(|other| **other != node && !known.contains(*other)) {
            let voter = self.name(other);
            if let Some(vote) = votes().find(|vote| vote.1 == other) {
                let text = match vote.2 == node {
                    true => match self.answer(other, node, vote.0) {
                        Some(answer) => format!("votes for {name}; its answer {answer}: {}", self.end_words(answer)),
                        None => format!("votes for {name}; no answer has left it yet"),
                    },
                    false if vote.2 == other => "voted for itself in that term".to_owned(),
                    false => format!("voted for {} in that term", self.name(vote.2)),
                };
                absence.say(voter, Some(vote.0), text);
                continue;
            }
            let Some(send) = self.answer(node, other, since) else {
                absence.say(voter, None, format!("{name} has sent it nothing since"));
                continue;
            };
            let mut text = self.fate_words(send);
            if let MessageStatus::Arrived(arrival) = self.status_of(send) {
                text += &match self.first_sent(other, node, arrival).filter(|_| self.voters.declare_votes) {
                    Some(_) => {
                        format!(", and {voter} gave no vote{}", self.refusal(other, arrival, node, since, term))
                    }
                    None => format!("; {}", self.answer_words(other, node, arrival)),
                };
            }
            absence.say(voter, Some(send), text);
        }
        !is_over && known.len() >= self.majority(node)
    }

    /// Says what a candidate with a majority lacks.
    pub(super) fn takes_declaration(&self, node: NodeId) -> String {
        format!("that {} counts its votes, and declares that it leads: it has a majority.", self.name(node))
    }

    /// Returns the likely reason why a node refused its vote, by its facts up to the arrival of the request.
    fn refusal(&self, voter: NodeId, arrival: EventId, candidate: NodeId, stood: EventId, term: u64) -> String {
        let earlier = self.back_from_now(voter).skip_while(|id| *id > arrival);
        let since_boot = earlier.take_while(|id| self.trace.record(*id).kind() != EventKind::Boot);
        match since_boot.filter_map(|id| self.trace.fact(id)?.term()).max().filter(|own| *own > term) {
            Some(own) => format!(": it was in term {own}"),
            None => self.newer_log(voter, arrival, candidate, stood).map(|it| format!(": {it}")).unwrap_or_default(),
        }
    }

    /// Compares the ends of two logs, each after its own event, if that of the voter is newer.
    pub(super) fn newer_log(&self, voter: NodeId, at: EventId, candidate: NodeId, stood: EventId) -> Option<String> {
        let end =
            |node, at| self.run.history.log(self.trace, node, at).map_or((0, 0), |log| (log.last_term(), log.last()));
        let (own, other) = (end(voter, at), end(candidate, stood));
        let ends = format!("ends at {}, term {}, against {}, term {}", own.1, own.0, other.1, other.0);
        (own > other).then(|| format!("its own log was newer ({ends})"))
    }

    /// Returns a node's requests for pre-votes since it last became candidate or leader, or booted; `None` if there are none.
    pub(super) fn asked_for_pre_votes(&self, node: NodeId) -> Option<PreVotes> {
        let trace = self.trace;
        let is_recent = |id: &EventId| {
            let sought = matches!(trace.fact(*id), Some(Fact::BecameCandidate { .. } | Fact::BecameLeader { .. }));
            !sought && trace.record(*id).kind() != EventKind::Boot
        };
        let ask = |id: EventId| match trace.fact(id) {
            Some(Fact::AskedForPreVotes { next_term }) => Some((id, *next_term)),
            _ => None,
        };
        let asks: Vec<(EventId, u64)> = self.back_from_now(node).take_while(is_recent).filter_map(ask).collect();
        let (&(last, next_term), &(first, _)) = asks.first().zip(asks.last())?;
        Some(PreVotes { node, next_term, first, last, times: asks.len() })
    }

    /// Adds each refusal with its reason, and the fate of each request without a reply. Returns the conditions for success.
    pub(super) fn pre_votes(&self, asked: &PreVotes, absence: &mut Absence) -> String {
        let (name, members) = (self.name(asked.node), self.members(asked.node));
        let needed = self.majority(asked.node);
        let often = match asked.times {
            1 => "once".to_owned(),
            2 => "twice".to_owned(),
            times => format!("{times} times since {}", asked.first),
        };
        let text = format!(
            "asked {often} whether it would win term {}; {needed} of {} have to say yes, itself included",
            asked.next_term,
            members.len()
        );
        absence.say(name, Some(asked.last), text);
        let mut loyal: Vec<&str> = Vec::new();
        for &other in members.iter().filter(|other| **other != asked.node) {
            let refusals = self.refusals(other, asked);
            if let Some(&(last, reason)) = refusals.first() {
                let times = if refusals.len() > 1 { format!(", {} times", refusals.len()) } else { String::new() };
                let why = self.refusal_words(other, asked.node, last, reason);
                absence.say(self.name(other), Some(last), format!("REFUSED{times}: {why}"));
                if reason == Refusal::HearsLeader {
                    loyal.push(self.name(other));
                }
                continue;
            }
            let Some(send) = self.last_sent(asked.node, other, asked.first) else {
                absence.say(self.name(other), None, format!("{name} has sent it nothing since"));
                continue;
            };
            let mut text = self.fate_words(send);
            if let MessageStatus::Arrived(arrival) = self.status_of(send) {
                text += &match self.first_sent(other, asked.node, arrival) {
                    Some(answer) => format!("; its answer {answer}: {}", self.end_words(answer)),
                    None => "; it has not answered".to_owned(),
                };
            }
            absence.say(self.name(other), Some(send), text);
        }
        let silence = match loyal.as_slice() {
            [] => String::new(),
            [only] => format!(" {only} says no while it hears a leader."),
            more => format!(" {} say no while they hear a leader.", listed(more)),
        };
        let (all, term) = (members.len(), asked.next_term);
        let votes = count_of(needed, "vote");
        format!("{needed} of {all} that would vote for {name}, then {votes} in term {term}.{silence}")
    }

    /// Returns a node's refusals of another node's requests since `asked.first`, the latest first.
    fn refusals(&self, voter: NodeId, asked: &PreVotes) -> Vec<(EventId, Refusal)> {
        let refusal = |id: EventId| match self.trace.fact(id) {
            Some(Fact::VoteRefused { candidate, reason, .. }) if *candidate == asked.node => Some((id, *reason)),
            _ => None,
        };
        self.back_from_now(voter).take_while(|id| *id > asked.first).filter_map(refusal).collect()
    }

    /// Describes why a vote was refused, with details from the trace: `it had heard from n1, leader of term 1, at 0.990`.
    fn refusal_words(&self, voter: NodeId, candidate: NodeId, at: EventId, reason: Refusal) -> String {
        let trace = self.trace;
        match reason {
            Refusal::HearsLeader => {
                let leads = |node: NodeId| self.run.leadership(node, at);
                if let Some(leadership) = leads(voter) {
                    return format!("it leads term {} itself", leadership.term);
                }
                let heard = self.back_from_now(voter).skip_while(|id| *id >= at).find_map(|id| {
                    let from = trace.peer(id).filter(|_| trace.record(id).kind() == EventKind::Deliver)?;
                    Some((id, leads(from)?))
                });
                heard.map_or_else(
                    || reason.describe().to_owned(),
                    |(id, leadership)| {
                        let who = names(trace, [leadership.node]);
                        format!("it had heard from {who}, leader of term {}, at {}", leadership.term, trace.clock(id))
                    },
                )
            }
            Refusal::LogBehind => {
                self.newer_log(voter, at, candidate, at).unwrap_or_else(|| reason.describe().to_owned())
            }
            _ => reason.describe().to_owned(),
        }
    }
}

/// A node's requests for pre-votes since it was last a candidate.
pub(super) struct PreVotes {
    pub node: NodeId,
    next_term: u64,
    first: EventId,
    last: EventId,
    times: usize,
}
