//! Common mistakes in implementations of Raft, made on purpose.

pub mod extended;

use super::messages::{AppendEntries, Msg};
use super::storage::Write;
use super::{Config as RaftConfig, Raft, Replica, Timer};
use crate::mutant::{self, Mutation, settings_with_bug};
use pessimist_node::{Ctx, Effect, Node, NodeId};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, raft: RaftConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// The term is written to disk, but not the vote (violates Figure 2, persistent state). A server that crashes and
    /// restarts within a term can vote twice in it, so two servers may lead the term.
    VoteNotPersisted,
    /// A leader commits an entry of any term once a majority has stored it (violates §5.4.2). The next leader may
    /// overwrite the entry: Figure 8. Entries are sent one by one, so that an old entry can be on a majority without a
    /// newer one.
    CommitsOldTerm,
    /// A follower restarts its election timer after every message, not only after those that Figure 2 names (violates
    /// §5.2). As long as clients send requests, no election timer expires. No safety property is violated, but there is
    /// no progress.
    TimerResetByAnyMessage,
    /// A server votes for the first candidate that asks, even if entries are missing from the candidate's log (violates
    /// §5.4.1). The new leader may make the others delete committed entries.
    VotesWithoutUpToDateCheck,
    /// Votes and acknowledgements are sent while the data is still in the disk's cache (violates Figure 2, "updated on
    /// stable storage before responding"). After a crash the data is gone, so the majority that was counted no longer
    /// exists.
    RepliesBeforeSync,
    /// Heartbeats are sent separately from entries, and a follower accepts them without checking that its log contains
    /// the preceding entry (violates Figure 2, AppendEntries, rule 2). It marks its own log as committed as far as the
    /// leader's, and so applies entries that the leader never had.
    HeartbeatSkipsConsistencyCheck,
}

impl Mutation for Bug {
    type Protocol = Raft;
    type Config = Config;

    fn read(config: &Config) -> (Self, RaftConfig) {
        let Config { bug, mut raft } = config.clone();
        if bug == Bug::CommitsOldTerm {
            raft.max_batch = 1;
        }
        (bug, raft)
    }

    fn on_message(&mut self, node: &mut Raft, ctx: &mut Ctx<Raft>, from: NodeId, mut msg: Msg) {
        if let Raft::Replica(replica) = node {
            self.spoil_message(replica, &mut msg);
        }
        node.on_message(ctx, from, msg);
        match (self, node) {
            (Bug::CommitsOldTerm, Raft::Replica(replica)) => replica.commit(ctx, replica.stored_by_majority(ctx)),
            (Bug::TimerResetByAnyMessage, Raft::Replica(replica)) if replica.leader().is_none() => {
                replica.reset_election_timer(ctx);
            }
            _ => {}
        }
    }

    fn spoil(&mut self, _: &Ctx<Mutant>, effects: Vec<Effect<Raft>>) -> Vec<Effect<Raft>> {
        match self {
            Bug::VoteNotPersisted => effects.into_iter().map(forget_vote).collect(),
            Bug::RepliesBeforeSync => mutant::speak_first(effects),
            // The handler of the heartbeat timer is recognized by the timer that it sets again.
            Bug::HeartbeatSkipsConsistencyCheck if effects.iter().any(sets_heartbeat) => {
                effects.into_iter().flat_map(|effect| [bare_heartbeat(&effect), Some(effect)]).flatten().collect()
            }
            _ => effects,
        }
    }
}

impl Bug {
    fn spoil_message(self, replica: &Replica, msg: &mut Msg) {
        match (self, msg) {
            (Bug::VotesWithoutUpToDateCheck, Msg::RequestVote(request)) => {
                (request.last_log_index, request.last_log_term) = (u64::MAX, u64::MAX);
            }
            (Bug::VotesWithoutUpToDateCheck, Msg::PreVote(request)) => {
                (request.last_log_index, request.last_log_term) = (u64::MAX, u64::MAX);
            }
            (Bug::HeartbeatSkipsConsistencyCheck, Msg::AppendEntries(append)) if append.entries.is_empty() => {
                append.prev_log_index = replica.persistent.last_index();
                append.prev_log_term = replica.persistent.last_term();
            }
            _ => {}
        }
    }
}

fn forget_vote(effect: Effect<Raft>) -> Effect<Raft> {
    match effect {
        Effect::Write(Write::Vote { term, .. }) => Effect::Write(Write::Vote { term, voted_for: None }),
        other => other,
    }
}

fn sets_heartbeat(effect: &Effect<Raft>) -> bool {
    matches!(effect, Effect::SetTimer { timer: Timer::Heartbeat, .. })
}

/// Returns a copy of an AppendEntries without its entries, if it has any.
fn bare_heartbeat(effect: &Effect<Raft>) -> Option<Effect<Raft>> {
    match effect {
        Effect::Send { to, msg: Msg::AppendEntries(append) } if !append.entries.is_empty() => {
            let msg = Msg::AppendEntries(AppendEntries { entries: Vec::new(), ..*append });
            Some(Effect::Send { to: *to, msg })
        }
        _ => None,
    }
}
