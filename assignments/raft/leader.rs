//! Assignments 9b to 9d, solution: a leader appends commands, sends them, and commits them (sections 5.3 and 5.4.2).

use super::*;

impl Server {
    /// Figure 2, leaders, rule 2: appends the command to the log, and sends it to the followers.
    pub(super) fn on_request(&mut self, ctx: &mut Ctx, client: NodeId, operation: OperationId, op: Op) {
        if !matches!(self.role, Role::Leader { .. }) {
            return ctx.send(client, Msg::NotLeader { operation });
        }
        let entry = Entry { term: self.stable.current_term, client, operation, op };
        self.append(ctx, self.last_index() + 1, vec![entry]);
        self.replicate_to_all(ctx);
        self.advance_commit_index(ctx); // A single server is a majority.
    }

    /// Figure 2, leaders, rules 1 and 3: sends each follower the entries that it lacks, as far as is known. Entries
    /// that it has not acknowledged are sent again, at the latest with the next heartbeat.
    pub(super) fn replicate_to_all(&mut self, ctx: &mut Ctx) {
        ctx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        ctx.others().for_each(|other| self.replicate(ctx, other));
    }

    /// Figure 2, leaders, rule 4. An entry of an older term can be on a majority and still be overwritten (Figure 8).
    /// It is committed by a later entry of the current term.
    pub(super) fn advance_commit_index(&mut self, ctx: &mut Ctx) {
        let stored = self.stored_by_majority();
        if self.term_at(stored) == Some(self.stable.current_term) {
            self.commit(ctx, stored);
        }
    }

    /// Returns the highest index that a majority has stored, as far as this leader knows.
    pub fn stored_by_majority(&self) -> u64 {
        let Role::Leader { followers } = &self.role else { return 0 };
        let matches = followers.values().map(|progress| progress.match_index);
        let mut stored: Vec<u64> = matches.chain([self.last_index()]).collect();
        stored.sort_unstable();
        stored[(stored.len() - 1) / 2]
    }
}
