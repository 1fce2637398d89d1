//! Assignments 9b to 9d, solution: elections, in which voters compare logs (sections 5.2 and 5.4.1).

use super::*;

impl Server {
    /// Returns the last entry's term and index, which decide whose log is more up to date: the later term first, then
    /// the longer log (5.4.1).
    fn last(&self) -> (u64, u64) {
        (self.term_at(self.last_index()).unwrap_or(0), self.last_index())
    }

    /// Figure 2, all servers, rule 2: adopts a higher term; a leader or candidate becomes a follower.
    pub(super) fn follow(&mut self, ctx: &mut Ctx, term: u64) {
        self.keep_vote(ctx, term, None);
        if self.role != Role::Follower {
            self.role = Role::Follower;
            ctx.cancel_timer(Timer::Heartbeat);
            ctx.observe(Fact::BecameFollower { term });
            self.reset_election_timer(ctx);
        }
    }

    /// Starts an election: Figure 2, candidates, rule 1.
    pub(super) fn stand(&mut self, ctx: &mut Ctx) {
        let (term, me) = (self.stable.current_term + 1, ctx.me());
        self.keep_vote(ctx, term, Some(me));
        self.role = Role::Candidate { votes: BTreeSet::from([me]) };
        ctx.observe(Fact::BecameCandidate { term });
        ctx.observe(Fact::Voted { term, candidate: me });
        self.reset_election_timer(ctx);
        let (last_log_term, last_log_index) = self.last();
        for other in ctx.others() {
            ctx.send(other, Msg::RequestVote { term, last_log_index, last_log_term });
        }
        self.count(ctx);
    }

    /// Figure 2, RequestVote, receiver: votes once per term, for a candidate whose log is at least as up to date.
    pub(super) fn on_request_vote(&mut self, ctx: &mut Ctx, from: NodeId, term: u64, last: (u64, u64)) {
        let Stable { current_term, voted_for, .. } = self.stable;
        let is_free = voted_for.is_none_or(|candidate| candidate == from);
        let granted = term == current_term && is_free && last >= self.last();
        if granted && voted_for.is_none() {
            self.keep_vote(ctx, term, Some(from));
            ctx.observe(Fact::Voted { term, candidate: from });
        }
        if granted {
            self.reset_election_timer(ctx);
        }
        ctx.send(from, Msg::Vote { term: current_term, granted });
    }

    /// Counts a vote: Figure 2, candidates, rule 2.
    pub(super) fn on_vote(&mut self, ctx: &mut Ctx, from: NodeId, term: u64, granted: bool) {
        if let Role::Candidate { votes } = &mut self.role
            && term == self.stable.current_term
            && granted
        {
            votes.insert(from);
            self.count(ctx);
        }
    }

    fn count(&mut self, ctx: &mut Ctx) {
        let Role::Candidate { votes } = &self.role else { return };
        if votes.len() * 2 > ctx.peers().len() {
            let progress = Progress { next_index: self.last_index() + 1, match_index: 0 };
            self.role = Role::Leader { followers: ctx.others().map(|other| (other, progress.clone())).collect() };
            ctx.cancel_timer(Timer::Election);
            ctx.observe(Fact::BecameLeader { term: self.stable.current_term });
            self.replicate_to_all(ctx);
        }
    }

    /// Candidates, rule 3: accepts the leader of this term.
    pub(super) fn heed(&mut self, ctx: &mut Ctx, term: u64) {
        if let Role::Candidate { .. } = self.role {
            self.role = Role::Follower;
            ctx.observe(Fact::BecameFollower { term });
        }
        self.reset_election_timer(ctx);
    }
}
