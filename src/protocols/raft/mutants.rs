//! Common mistakes in implementations of Raft, made on purpose.

mod members;

use super::boxes::{DISK, ELECTION, LOG, PRE_VOTE};
use super::changes::is_change;
use super::messages::{AppendEntries, Msg, PreVote, RequestVote, Term};
use super::storage::Write;
use super::{Config as RaftConfig, Raft, Replica, Timer};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Cluster, Ctx, Effect, Node, NodeId, Operation, retract, rule};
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
    /// A leader begins a change before it has committed an entry of its own term (violates the rule that Ongaro added
    /// on 10 July 2015). An earlier leader may have begun another change, and majorities of the two new configurations
    /// need not overlap.
    ChangesTooEarly,
    /// A leader begins a change before the previous one is committed (violates dissertation §4.1).
    ChangesOverlap,
    /// When all members are replaced, each server uses the new ones as soon as it has the entry, and asks no majority
    /// of the old ones (violates dissertation §4.3).
    SwitchesAtOnce,
    /// A server uses a configuration only when it knows that it is committed (violates dissertation §4.1).
    WaitsForCommit,
}

impl Config {
    /// Checks the settings like the correct protocol, and that they let the bug act.
    pub(super) fn check_with_bug(&self, cluster: &Cluster) -> Result<(), String> {
        if self.bug.is_about_members() && self.raft.members.is_none() {
            return Err(format!("the bug {:?} needs members that can change; add raft: (members: [])", self.bug));
        }
        self.check_within(cluster)
    }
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

    fn on_message(&mut self, node: &mut Raft, ctx: &mut Ctx<Raft>, from: NodeId, msg: Msg) {
        let Raft::Replica(replica) = node else { return node.on_message(ctx, from, msg) };
        match (*self, msg) {
            (bug, msg) if bug.is_about_members() => {
                let begins_change = members::begins_change(&msg);
                bug.confuse_members(replica, ctx, begins_change, |replica, ctx| replica.on_message(ctx, from, msg));
            }
            (Bug::CommitsOldTerm, msg) => {
                replica.on_message(ctx, from, msg);
                commit_any_term(replica, ctx);
            }
            (Bug::TimerResetByAnyMessage, msg) => restart_timer_after(replica, ctx, from, msg),
            (Bug::VotesWithoutUpToDateCheck, Msg::RequestVote(request)) => vote_blindly(replica, ctx, from, request),
            (Bug::VotesWithoutUpToDateCheck, Msg::PreVote(request)) => pre_vote_blindly(replica, ctx, from, request),
            (Bug::HeartbeatSkipsConsistencyCheck, Msg::AppendEntries(append)) if append.entries.is_empty() => {
                skip_check(replica, ctx, from, append);
            }
            (_, msg) => replica.on_message(ctx, from, msg),
        }
    }

    fn on_operation(&mut self, node: &mut Raft, ctx: &mut Ctx<Raft>, operation: Operation) {
        match node {
            Raft::Replica(replica) if self.is_about_members() && is_change(&operation.op) => {
                self.confuse_members(replica, ctx, true, |replica, ctx| replica.on_operation(ctx, operation));
            }
            _ => node.on_operation(ctx, operation),
        }
    }

    fn declare_breaks(&self, ctx: &mut Ctx<Mutant>, effects: &[Effect<Raft>]) {
        let mut after_sync = effects.iter().skip_while(|effect| !matches!(effect, Effect::Sync));
        if *self == Bug::VoteNotPersisted
            && let Some((term, candidate)) = effects.iter().find_map(written_vote)
        {
            rule!(ctx, DISK "1. Write" Breaks: "by writing term {term} without its vote for {candidate}", candidate);
        } else if *self == Bug::RepliesBeforeSync
            && let Some(to) = after_sync.find_map(receiver_of_reply)
        {
            rule!(ctx, DISK "2. Sync first" Breaks: "by replying to {to} before the sync is complete", to);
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

/// Commits all that a majority has stored. The correct leader has left out only entries of earlier terms.
fn commit_any_term(replica: &mut Replica, ctx: &mut Ctx<Raft>) {
    let stored = replica.stored_by_majority(ctx);
    if stored > replica.volatile.commit_index {
        rule!(ctx, LOG "6. Commit" Breaks:
            "by committing entry {stored}, although that is not of its own term {term}",
            term = replica.persistent.current_term);
        replica.commit(ctx, stored);
    }
}

/// Handles a message, and then restarts the election timer of any server that has one.
fn restart_timer_after(replica: &mut Replica, ctx: &mut Ctx<Raft>, from: NodeId, msg: Msg) {
    let mut is_allowed = false;
    ctx.with(
        |ctx| replica.on_message(ctx, from, msg),
        |ctx, effect| {
            is_allowed |= matches!(effect, Effect::SetTimerBetween { timer: Timer::Election, .. });
            ctx.effect(effect);
        },
    );
    if replica.leader().is_some() {
        return;
    }

    if !is_allowed {
        rule!(ctx, ELECTION "2. Wait" Breaks:
            "by restarting its timer, although {from} neither leads its term nor gets its vote", from);
    }
    replica.reset_election_timer(ctx);
}

/// Answers a candidate with an older log as if it had the voter's own log.
fn vote_blindly(replica: &mut Replica, ctx: &mut Ctx<Raft>, from: NodeId, mut request: RequestVote) {
    let (own, index, term) = (&replica.persistent, request.last_log_index, request.last_log_term);
    let has_vote = request.term > own.current_term
        || (request.term == own.current_term && own.voted_for.is_none_or(|candidate| candidate == from));

    if has_vote && !replica.is_loyal() && own.is_newer_than(index, term) {
        rule!(ctx, ELECTION "4. Vote" Breaks: "by voting for {from}, although its own log {is_newer}",
            from, is_newer = own.compared_with(index, term));
        (request.last_log_index, request.last_log_term) = (own.last_index(), own.last_term());
    }
    replica.on_message(ctx, from, Msg::RequestVote(request));
}

/// Does the same as [`vote_blindly`] for a pre-vote.
fn pre_vote_blindly(replica: &mut Replica, ctx: &mut Ctx<Raft>, from: NodeId, mut request: PreVote) {
    let (own, index, term) = (&replica.persistent, request.last_log_index, request.last_log_term);
    if request.next_term > own.current_term && !replica.is_loyal() && own.is_newer_than(index, term) {
        rule!(ctx, PRE_VOTE "2. Answer" Breaks: "by saying yes to {from}, although its own log {is_newer}",
            from, is_newer = own.compared_with(index, term));
        (request.last_log_index, request.last_log_term) = (own.last_index(), own.last_term());
    }
    replica.on_message(ctx, from, Msg::PreVote(request));
}

/// Handles a heartbeat as if it named the follower's own last entry.
fn skip_check(replica: &mut Replica, ctx: &mut Ctx<Raft>, from: NodeId, heartbeat: AppendEntries) {
    let (own, prev, term) = (&replica.persistent, heartbeat.prev_log_index, heartbeat.prev_log_term);
    let (last, last_term) = (own.last_index(), own.last_term());
    let matters = heartbeat.term >= own.current_term && (prev, term) != (last, last_term);

    if matters && !own.passes_check(prev, term) {
        rule!(ctx, LOG "3. Check" Breaks: "by accepting a heartbeat, although {why}",
            why = own.why_differs(prev, term));
    } else if matters {
        rule!(ctx, LOG "4. Store" Breaks:
            "by confirming index {last}, although the heartbeat covers only index {prev}");
    }

    let heartbeat = AppendEntries { prev_log_index: last, prev_log_term: last_term, ..heartbeat };
    replica.on_message(ctx, from, Msg::AppendEntries(heartbeat));
    if matters {
        retract!(ctx, LOG "3. Check");
        retract!(ctx, LOG "6. Commit");
    }
}

/// Returns the term and the candidate, if this effect writes a vote.
fn written_vote(effect: &Effect<Raft>) -> Option<(Term, NodeId)> {
    match effect {
        Effect::Write(Write::Vote { term, voted_for: Some(candidate) }) => Some((*term, *candidate)),
        _ => None,
    }
}

/// Returns the receiver, if this effect sends a reply. A request may leave before a sync, because it is not binding.
fn receiver_of_reply(effect: &Effect<Raft>) -> Option<NodeId> {
    match effect {
        Effect::Send { to, msg: Msg::Vote(_) | Msg::AppendReply(_) | Msg::InstallReply(_) | Msg::Response(_) } => {
            Some(*to)
        }
        _ => None,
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
