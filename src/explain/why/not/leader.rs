//! Explains why there is no leader, or why a node is not leader: missing votes and pre-votes, and what happened to each request and
//! reply.

use super::{Absence, Asker, MessageStatus, Standing};
use crate::why::Explainer;
use crate::words::{listed, names};
use pessimist_node::{EventId, Fact, NodeId, Refusal};
use pessimist_trace::{EventKind, fact_words};

impl Asker<'_> {
    pub(super) fn leader(&self) -> Absence {
        let standings = self.standings();
        let leads = |node: NodeId| standings[node.index()].leads.map(|(term, since)| (term, since, node));
        if let Some((_, since, _)) = self.trace.cluster().ids().filter_map(leads).max() {
            return Absence::has(since);
        }
        let mut absence = Absence::default();
        let so_far = || self.run.leaderships.iter().filter(|leadership| leadership.from <= self.at);
        if let Some(last) = so_far().next_back() {
            let end = last.until.filter(|until| *until <= self.at);
            let how = end.map(|end| format!(" until {end}: {}", fact_words(self.trace, end))).unwrap_or_default();
            absence.say(self.name(last.node), Some(last.from), format!("led term {}{how}", last.term));
        }
        let stood = |node: NodeId| self.last_candidacy(node).map(|(term, since)| (term, since, node));
        // Candidacies in terms that had a leader are over.
        let led = so_far().map(|leadership| leadership.term).max();
        let stood = self.trace.cluster().ids().filter_map(stood);
        let mut stood: Vec<_> = stood.filter(|stood| led.is_none_or(|led| stood.0 > led)).collect();
        stood.sort();
        match stood.last() {
            Some(&(term, _, node)) => {
                for rival in stood.iter().filter(|other| other.0 == term) {
                    self.votes(rival.2, term, rival.1, &standings, &mut absence);
                }
                let rivals: Vec<NodeId> = stood.iter().filter(|other| other.0 == term).map(|other| other.2).collect();
                let needed = self.run.majority(node, self.at);
                let who =
                    rivals.iter().map(|rival| self.trace.cluster().name(*rival)).collect::<Vec<_>>().join(" or ");
                absence.takes =
                    format!("{needed} votes for {who} in term {term}, or a later term in which one gets as many.");
            }
            None if self.run.terms.is_empty() => {
                absence.say("candidates", None, "none: no node of this run ever declares that it is a candidate");
                absence.takes = "a protocol that declares BecameCandidate and BecameLeader.".to_owned();
            }
            None if self.pre_candidates().next().is_some() => {
                for asked in self.pre_candidates() {
                    absence.takes = self.pre_votes(&asked, &standings, &mut absence);
                }
            }
            None => {
                let since = if led.is_some() { "none since" } else { "none yet" };
                absence.say("candidates", None, format!("{since}: no node has declared that it is a candidate"));
                absence.takes = "a candidate, and a majority of votes.".to_owned();
            }
        }
        absence
    }

    pub(super) fn leader_node(&self, node: NodeId) -> Absence {
        let standings = self.standings();
        let mine = &standings[node.index()];
        if let Some((_, since)) = mine.leads {
            return Absence::has(since);
        }
        let mut absence = Absence::default();
        let name = self.name(node);
        if let Some(silence) = self.silence_words(node) {
            absence.say(name, None, silence);
        }
        let others = self.trace.cluster().group_of(node).members.iter().filter(|other| **other != node);
        let leads = |other: &NodeId| Some((standings[other.index()].leads?, *other));
        let leader = others.filter_map(leads).max();
        if let Some(((term, since), leader)) = leader {
            absence.say(self.name(leader), Some(since), format!("leads term {term}"));
            let heard = |id: &EventId| {
                self.trace.record(*id).kind() == EventKind::Deliver && self.trace.peer(*id) == Some(leader)
            };
            if let Some(heard) = self.back_from_now(node).find(heard) {
                let mut text = format!("heard from {} last at {}", self.name(leader), self.trace.clock(heard));
                if let Some(fault) = Explainer::new(&self.run).silencing(leader, node, heard, self.at) {
                    text += &format!("; then {}, {fault}", fact_words(self.trace, fault).trim_end_matches('.'));
                }
                absence.say(name, Some(heard), text);
            }
        }
        let asked = self.asked_for_pre_votes(node);
        match self.last_candidacy(node) {
            _ if asked.is_some() => {}
            Some((term, since)) => {
                self.votes(node, term, since, &standings, &mut absence);
                if mine.term > term {
                    absence.say(name, None, format!("is in term {} by now: that candidacy is over", mine.term));
                }
            }
            None => absence.say(name, None, "has never been a candidate"),
        }
        if let Some(asked) = asked.filter(|_| mine.down.is_none()) {
            absence.takes = self.pre_votes(&asked, &standings, &mut absence);
            return absence;
        }
        let needed = self.run.majority(node, self.at);
        absence.takes = match (mine.down, leader) {
            (Some(_), _) => format!("that {name} comes back, becomes a candidate, and gets {needed} votes."),
            (None, Some((_, leader))) => {
                let other = self.name(leader);
                format!("a silence of {other} that outlasts {name}'s timeout, then {needed} votes in a new term.")
            }
            (None, None) => format!("{needed} votes for {name} in one term."),
        };
        absence
    }

    /// Returns the nodes that asked for pre-votes and have not become candidates since.
    fn pre_candidates(&self) -> impl Iterator<Item = PreVotes> {
        let up = self.trace.cluster().ids().filter(|node| self.silent_since(*node).is_none());
        up.filter_map(|node| self.asked_for_pre_votes(node))
    }

    fn last_candidacy(&self, node: NodeId) -> Option<(u64, EventId)> {
        self.back_from_now(node).find_map(|id| match self.trace.fact(id) {
            Some(Fact::BecameCandidate { term }) => Some((*term, id)),
            _ => None,
        })
    }

    /// Adds a candidate's votes, and what happened to each request and reply.
    fn votes(&self, node: NodeId, term: u64, since: EventId, standings: &[Standing], absence: &mut Absence) {
        let (name, members) = (self.name(node), &self.trace.cluster().group_of(node).members);
        let said = self.run.term(node, term);
        let votes = || said.iter().flat_map(|said| &said.votes).filter(|vote| vote.0 <= self.at);
        let counted = |vote: EventId, voter: NodeId| voter == node || self.knows(node, vote);
        let known: Vec<NodeId> =
            votes().filter(|vote| vote.2 == node && counted(vote.0, vote.1)).map(|vote| vote.1).collect();
        let given = if known.is_empty() { "none".to_owned() } else { names(self.trace, known.iter().copied()) };
        let needed = members.len() / 2 + 1;
        let text = format!(
            "is a candidate in term {term}; votes that it knows: {given}, {} of {}; {needed} are needed",
            known.len(),
            members.len()
        );
        absence.say(name, Some(since), text);
        for &other in members.iter().filter(|other| **other != node && !known.contains(other)) {
            let voter = self.name(other);
            if let Some(vote) = votes().find(|vote| vote.1 == other) {
                let text = match vote.2 == node {
                    true => match self.first_sent(other, node, vote.0) {
                        Some(answer) => format!("votes for {name}; its answer {answer}: {}", self.end_words(answer)),
                        None => format!("votes for {name}; no answer has left it yet"),
                    },
                    false if vote.2 == other => "voted for itself in that term".to_owned(),
                    false => format!("voted for {} in that term", self.name(vote.2)),
                };
                absence.say(voter, Some(vote.0), text);
                continue;
            }
            let Some(send) = self.first_sent(node, other, since) else {
                absence.say(voter, None, format!("{name} has sent it nothing since"));
                continue;
            };
            let mut text = self.fate_words(send);
            if let MessageStatus::Arrived(_) = self.status_of(send) {
                text += &format!(", and {voter} gave no vote{}", self.refusal(other, node, term, standings));
            }
            absence.say(voter, Some(send), text);
        }
    }

    /// Returns the likely reason why a node refused its vote, as far as its facts show it.
    fn refusal(&self, voter: NodeId, candidate: NodeId, term: u64, standings: &[Standing]) -> String {
        let (mine, theirs) = (&standings[voter.index()], &standings[candidate.index()]);
        if mine.last() > theirs.last() {
            return format!(": its log is newer ({})", log_ends(mine, theirs));
        }
        if mine.term > term { format!(": it is in term {}", mine.term) } else { String::new() }
    }

    /// Returns a node's requests for pre-votes since it last became candidate or leader, or booted; `None` if there are none.
    fn asked_for_pre_votes(&self, node: NodeId) -> Option<PreVotes> {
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
    fn pre_votes(&self, asked: &PreVotes, standings: &[Standing], absence: &mut Absence) -> String {
        let (name, members) = (self.name(asked.node), &self.trace.cluster().group_of(asked.node).members);
        let needed = members.len() / 2 + 1;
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
                let why = self.refusal_words(other, asked.node, last, reason, standings);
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
        format!("{needed} of {all} that would vote for {name}, then {needed} votes in term {term}.{silence}")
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
    fn refusal_words(
        &self,
        voter: NodeId,
        candidate: NodeId,
        at: EventId,
        reason: Refusal,
        standings: &[Standing],
    ) -> String {
        let trace = self.trace;
        let (mine, theirs) = (&standings[voter.index()], &standings[candidate.index()]);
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
            Refusal::LogBehind if mine.last() > theirs.last() => {
                format!("its own log is newer ({})", log_ends(mine, theirs))
            }
            _ => reason.describe().to_owned(),
        }
    }
}

/// Compares the last entries of two logs.
fn log_ends(mine: &Standing, theirs: &Standing) -> String {
    let ((term, index), (other, end)) = (mine.last(), theirs.last());
    format!("ends at {index}, term {term}, against {end}, term {other}")
}

/// A node's requests for pre-votes since it was last a candidate.
pub(super) struct PreVotes {
    node: NodeId,
    next_term: u64,
    first: EventId,
    last: EventId,
    times: usize,
}
