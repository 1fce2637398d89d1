//! Explains why a node does not become a candidate: it asked for pre-votes, and too few nodes agreed.

use super::message_status::MessageStatus;
use super::standing::Standing;
use super::{Absence, Asker};
use crate::words::{listed, names};
use pessimist_node::{EventId, Fact, NodeId, Refusal};
use pessimist_trace::EventKind;

/// A node's requests for pre-votes since it was last a candidate.
pub(super) struct PreVotes {
    node: NodeId,
    next_term: u64,
    first: EventId,
    last: EventId,
    times: usize,
}

impl Asker<'_> {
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
    pub(super) fn pre_votes(&self, asked: &PreVotes, standings: &[Standing], absence: &mut Absence) -> String {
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
        let mut loyal: Vec<NodeId> = Vec::new();
        for &other in members.iter().filter(|other| **other != asked.node) {
            let refusals = self.refusals(other, asked);
            if let Some(&(last, reason)) = refusals.first() {
                let times = if refusals.len() > 1 { format!(", {} times", refusals.len()) } else { String::new() };
                let why = self.refusal_words(other, asked.node, last, reason, standings);
                absence.say(self.name(other), Some(last), format!("REFUSED{times}: {why}"));
                if reason == Refusal::HearsLeader {
                    loyal.push(other);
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
            [only] => format!(" {} says no while it hears a leader.", self.name(*only)),
            more => {
                let more: Vec<String> = more.iter().map(|node| self.name(*node).to_owned()).collect();
                format!(" {} say no while they hear a leader.", listed(&more))
            }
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
                let ((term, index), (other, end)) = (mine.last(), theirs.last());
                format!("its own log is newer (ends at {index}, term {term}, against {end}, term {other})")
            }
            _ => reason.describe().to_owned(),
        }
    }
}
