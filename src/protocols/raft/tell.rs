//! The sentences with which the handlers of Figure 2 declare their rules, in the order of those handlers.
//!
//! A function here gets the handler's decision as a value, or is called in the branch that the handler took. So it cannot
//! give a reason that the handler did not have. Keep these conventions:
//!
//! - Request no effect here. The debugger shows the line that requests an effect, and that line must be the handler's.
//! - Keep a call in its place. It reads the state of that moment, and the next fact belongs to the rule that it declares.

use super::Ctx;
use super::boxes::{DISK, ELECTION, LOG};
use super::election::VoteDecision;
use super::messages::{Conflict, Entry, Index, RequestVote, Term, Vote};
use super::reasons::{after_answer, name_or_itself, span};
use super::replica::{Progress, Replica};
use super::replication::Sent;
use crate::words::counted;
use pessimist_node::{NodeId, rule};

// All servers.

pub fn adopts_term(ctx: &mut Ctx, server: &Replica, term: Term) {
    rule!(ctx, ELECTION "1. Terms": "adopts term {term} as a follower, because that is higher than its term {own}",
        own = server.persistent.current_term);
}

pub fn refuses_old_term(ctx: &mut Ctx, server: &Replica, from: NodeId, term: Term) {
    rule!(ctx, ELECTION "1. Terms" Refuses: "refuses {from}, whose term {term} is lower than its own term {own}",
        from, own = server.persistent.current_term);
}

// Elections.

pub fn stands(ctx: &mut Ctx, server: &Replica, cause: &str) {
    rule!(ctx, ELECTION "3. Stand": "stands for term {term}, because {cause}, and votes for itself",
        term = server.persistent.current_term + 1);
}

pub fn asks_again(ctx: &mut Ctx, silent: &[NodeId]) {
    if silent.is_empty() {
        return has_all_answers(ctx);
    }
    rule!(ctx, ELECTION "3. Stand" Retries: "asks again for votes, because it has no answer from {servers}",
        servers = counted(silent.len(), "server"));
}

pub fn has_all_answers(ctx: &mut Ctx) {
    rule!(ctx, ELECTION "2. Wait" Routine: "waits for its election timer, because all have answered");
}

pub fn decides_vote(
    ctx: &mut Ctx,
    voter: &Replica,
    candidate: NodeId,
    request: &RequestVote,
    decision: VoteDecision,
) {
    let term = voter.persistent.current_term;
    let compare_logs = || voter.persistent.compared_with(request.last_log_index, request.last_log_term);

    match decision {
        VoteDecision::OldTerm => refuses_old_term(ctx, voter, candidate, request.term),
        VoteDecision::VotedFor(other) => rule!(ctx, ELECTION "4. Vote" Refuses:
            "refuses to vote for {candidate}, because it has voted for {other} in term {term}",
            candidate, other = name_or_itself(ctx, other)),
        VoteDecision::LogBehind => rule!(ctx, ELECTION "4. Vote" Refuses:
            "refuses to vote for {candidate}, because its own log {is_newer}",
            candidate, is_newer = compare_logs()),
        VoteDecision::Grant | VoteDecision::GrantAgain => rule!(ctx, ELECTION "4. Vote":
            "votes for {candidate} in term {term}: it remembers no other vote, and its own log {is_not_newer}",
            candidate, is_not_newer = compare_logs()),
    }
}

pub fn syncs_vote(ctx: &mut Ctx, voter: &Replica, candidate: NodeId) {
    let term = voter.persistent.current_term;
    if candidate == ctx.me() {
        rule!(ctx, DISK "1. Write": "writes term {term} and its own vote, in one write");
        rule!(ctx, DISK "2. Sync first": "waits for the sync, before it counts its own vote");
    } else {
        rule!(ctx, DISK "1. Write": "writes term {term} and its vote, in one write");
        rule!(ctx, DISK "2. Sync first": "waits for the sync, before it sends its vote");
    }
}

pub fn ignores_old_vote(ctx: &mut Ctx, vote: Vote) {
    rule!(ctx, ELECTION "1. Terms" Routine: "ignores this answer, because it is from the old term {term}",
        term = vote.term);
}

pub fn ignores_late_vote(ctx: &mut Ctx) {
    rule!(ctx, ELECTION "5. Win" Routine: "ignores this answer, because its election is over");
}

pub fn wins(ctx: &mut Ctx, candidate: &Replica) {
    rule!(ctx, ELECTION "5. Win": "leads term {term}, because a majority has voted for it: {count}",
        term = candidate.persistent.current_term, count = candidate.tally_votes(ctx));
}

pub fn waits_for_votes(ctx: &mut Ctx, candidate: &Replica, voter: NodeId, granted: bool) {
    rule!(ctx, ELECTION "5. Win" Waits: "{news}has {count} {votes}, and waits for a majority",
        news = after_answer(ctx, voter, granted), count = candidate.tally_votes(ctx),
        votes = if candidate.electorates(ctx).flatten().count() == 1 { "vote" } else { "votes" });
}

pub fn gives_way(ctx: &mut Ctx, server: &Replica, leader: NodeId) {
    rule!(ctx, ELECTION "6. Give way": "becomes a follower, because {leader} leads its term {term}",
        leader, term = server.persistent.current_term);
}

pub fn hears_leader(ctx: &mut Ctx, leader: NodeId) {
    rule!(ctx, ELECTION "2. Wait" Routine: "restarts its election timer, because it hears its leader, {leader}",
        leader);
}

// A leader sends entries.

pub fn appends(ctx: &mut Ctx, index: Index, entry: &Entry) {
    rule!(ctx, LOG "1. Append": "appends {entry} as entry {index}, with its term {term}", entry, term = entry.term);
}

pub fn syncs_own_copy(ctx: &mut Ctx, index: Index) {
    rule!(ctx, DISK "2. Sync first": "waits for the sync, before it counts its own copy of entry {index}");
}

/// Declares to how many followers a leader has just sent its newest entry, unless all are busy with earlier ones.
pub fn has_sent_entry(ctx: &mut Ctx, leader: &Replica, index: Index) {
    let progress = leader.as_leader().progress.values();
    let receivers = progress.filter(|progress| progress.next_index == index && progress.sent_index == index).count();
    if receivers > 0 {
        rule!(ctx, LOG "2. Send": "sends entry {index} to {followers}, {place}",
            followers = counted(receivers, "follower"), place = leader.persistent.place_after(index - 1));
    }
}

pub fn sends_heartbeats(ctx: &mut Ctx, leader: &Replica) {
    rule!(ctx, LOG "2. Send" Routine: "sends heartbeats, with its term {term} and its commit index {index}",
        term = leader.persistent.current_term, index = leader.volatile.commit_index);
}

/// Declares that a heartbeat has repeated entries, if it has.
pub fn has_sent_heartbeat(ctx: &mut Ctx, to: NodeId, sent: Sent) {
    if let Sent::Entries { first, last, was_sent_before: true } = sent {
        rule!(ctx, LOG "2. Send" Routine: "sends {to} {entries}, because it still lacks a confirmation",
            to, entries = span(first, last));
    }
}

// A follower stores them.

pub fn fails_check(ctx: &mut Ctx, follower: &Replica, prev: Index, term: Term) {
    rule!(ctx, LOG "3. Check" Refuses: "refuses, because {why}", why = follower.persistent.why_differs(prev, term));
}

/// Declares that the check at index `prev` has passed, and that the follower is about to write `new` from index `first` on.
pub fn accepts(ctx: &mut Ctx, follower: &Replica, prev: Index, first: Index, new: &[Entry]) {
    let log = &follower.persistent;
    let (old_last, covered) = (log.last_index(), first - 1 + new.len() as Index);
    if new.is_empty() {
        rule!(ctx, LOG "3. Check" Routine: "accepts, because {why}", why = log.why_matches(prev));
        return rule!(ctx, LOG "4. Store" Routine: "confirms index {covered}, and has nothing new to store");
    }

    rule!(ctx, LOG "3. Check": "accepts, because {why}", why = log.why_matches(prev));
    if first <= old_last {
        rule!(ctx, LOG "4. Store": "deletes {old}: {why}; it appends {entries}",
            old = span(first, old_last), why = log.why_differs(first, new[0].term), entries = span(first, covered));
    } else {
        rule!(ctx, LOG "4. Store": "appends {entries}, and confirms index {covered}", entries = span(first, covered));
    }
}

pub fn syncs_entries(ctx: &mut Ctx, follower: &Replica) {
    rule!(ctx, DISK "2. Sync first": "waits for the sync, before it confirms index {last}",
        last = follower.persistent.last_index());
}

/// Returns whether a server is as a restart leaves it: it has a log, but has applied nothing and knows no leader.
pub fn has_bare_log(ctx: &Ctx, server: &Replica) -> bool {
    server.volatile.last_applied == 0 && server.persistent.last_index() > 0 && server.known_leader(ctx.me()).is_none()
}

pub fn learns_commit(ctx: &mut Ctx, index: Index, theirs: Index, covered: Index, had_bare_log: bool) {
    if had_bare_log {
        rule!(ctx, DISK "4. Rebuild": "applies its log from the start, because its state machine is empty");
    }
    rule!(ctx, LOG "6. Commit":
        "commits up to entry {index}: the leader's commit index is {theirs}, and logs match up to {covered}");
}

// The leader handles the reply.

pub fn ignores_old_reply(ctx: &mut Ctx) {
    rule!(ctx, ELECTION "1. Terms" Routine: "ignores this reply, because it is about an earlier term");
}

pub fn ignores_former_follower(ctx: &mut Ctx, from: NodeId) {
    rule!(ctx, LOG "5. Track" Routine: "ignores this reply, because it no longer leads {from}", from);
}

pub fn raises_match_index(ctx: &mut Ctx, from: NodeId, progress: &Progress) {
    rule!(ctx, LOG "5. Track": "raises {from}'s match index to {index}: its next index is {next}",
        from, index = progress.match_index, next = progress.next_index);
}

pub fn keeps_match_index(ctx: &mut Ctx, from: NodeId, progress: &Progress) {
    rule!(ctx, LOG "5. Track" Routine: "keeps {from}'s match index at {known}, because nothing new is confirmed",
        from, known = progress.match_index);
}

pub fn sends_more(ctx: &mut Ctx, leader: &Replica, to: NodeId) {
    rule!(ctx, LOG "2. Send": "sends {to} more, from its next index {next} on",
        to, next = leader.progress(to).next_index);
}

pub fn ignores_old_refusal(ctx: &mut Ctx, leader: &Replica, from: NodeId, prev: Index) {
    rule!(ctx, LOG "5. Track" Routine:
        "ignores this refusal: it is about entry {prev}, but {from}'s next index is {next}",
        from, next = leader.progress(from).next_index);
}

/// Declares that a follower's next index is about to be lowered to `next`.
pub fn goes_back(
    ctx: &mut Ctx,
    leader: &Replica,
    from: NodeId,
    conflict: &Conflict,
    own_last: Option<Index>,
    next: Index,
) {
    rule!(ctx, LOG "5. Track" Retries:
        "lowers {from}'s next index from {old} to {next}, because {from} reports {hint}",
        from, old = leader.progress(from).next_index, hint = conflict.hint(own_last));
}

/// Declares the entries that a leader has sent after a refusal. A snapshot has its own rule.
pub fn has_tried_again(ctx: &mut Ctx, leader: &Replica, to: NodeId, sent: Sent) {
    if let Sent::Entries { first, last, .. } = sent {
        rule!(ctx, LOG "2. Send" Retries: "sends {to} {entries}, {place}, in a new attempt",
            to, entries = span(first, last), place = leader.persistent.place_after(first - 1));
    }
}

// Servers commit and apply.

/// Declares that the next entry which this leader could commit lacks a majority, if there is such an entry.
pub fn waits_for_copies(ctx: &mut Ctx, leader: &Replica) {
    let index = leader.as_leader().term_start.max(leader.volatile.commit_index + 1);
    if index <= leader.persistent.last_index() {
        rule!(ctx, LOG "6. Commit" Waits: "waits for a majority, and knows entry {index} to be on {count} servers",
            count = leader.tally_progress(ctx, |progress| progress.match_index >= index));
    }
}

pub fn waits_for_own_term(ctx: &mut Ctx, leader: &Replica, stored: Index) {
    rule!(ctx, LOG "6. Commit" Waits:
        "does not commit entry {stored}: it is on a majority, but not of its own term {term}",
        term = leader.persistent.current_term);
}

pub fn commits(ctx: &mut Ctx, leader: &Replica, stored: Index) {
    rule!(ctx, LOG "6. Commit": "commits entry {stored}: it is on a majority ({count}), and of its own term",
        count = leader.tally_progress(ctx, |progress| progress.match_index >= stored));
}

pub fn applies(ctx: &mut Ctx, server: &Replica) {
    rule!(ctx, LOG "7. Apply": "applies {entries}, up to its commit index",
        entries = span(server.volatile.last_applied + 1, server.volatile.commit_index));
}

pub fn answers(ctx: &mut Ctx, client: NodeId, index: Index) {
    rule!(ctx, LOG "7. Apply": "answers {client}, because it has applied entry {index}", client);
}
