//! Assignments 9c and 9d, solution: a log on the disk, which a leader repairs a term at a time (the end of section 5.3).

use super::*;

impl Server {
    pub(super) fn last_index(&self) -> u64 {
        self.stable.last_index()
    }

    pub(super) fn term_at(&self, index: u64) -> Option<u64> {
        self.stable.term_at(index)
    }

    pub(super) fn keep_vote(&mut self, ctx: &mut Ctx, term: u64, voted_for: Option<NodeId>) {
        self.keep(ctx, Write::Vote { term, voted_for });
    }

    /// Inserts entries at an index and replaces all entries from there on. Reports about them wait for the disk.
    pub(super) fn append(&mut self, ctx: &mut Ctx, first: u64, entries: Vec<Entry>) {
        let replaces = first <= self.stable.last_index();
        self.keep(ctx, Write::Entries { first, entries });
        if replaces {
            ctx.observe(Fact::Truncated { index: first });
        }
        for (index, entry) in (first..).zip(self.stable.from(first)) {
            let (term, operation) = (entry.term, Some(entry.operation));
            ctx.observe(Fact::Appended { index, term, entry: entry.digest(), operation });
        }
    }

    /// Figure 2, leaders, rule 3: handles a follower's answer about its log.
    pub(super) fn on_append_reply(&mut self, ctx: &mut Ctx, from: NodeId, term: u64, answer: Answer) {
        if term != self.stable.current_term {
            return;
        }
        match answer {
            Answer::Agrees { index } => {
                let Role::Leader { followers } = &mut self.role else { return };
                let Some(progress) = followers.get_mut(&from) else { return };
                progress.match_index = progress.match_index.max(index);
                progress.next_index = progress.next_index.max(index + 1);
                self.advance_commit_index(ctx);
            }
            Answer::Differs { prev_log_index, term, first } => self.go_back(ctx, from, prev_log_index, term, first),
            Answer::Outdated => {}
        }
    }

    /// The end of 5.3: if the leader has entries of the follower's term, the logs may match up to the last of them. If
    /// it has none, all of the follower's entries of that term are wrong.
    fn go_back(&mut self, ctx: &mut Ctx, from: NodeId, refused: u64, term: Option<u64>, first: u64) {
        let own = term.filter(|term| self.stable.log.iter().any(|entry| entry.term == *term));
        let next = own.map_or(first, |term| self.stable.first_of_term(term + 1));
        let Role::Leader { followers } = &mut self.role else { return };
        let Some(progress) = followers.get_mut(&from) else { return };
        // An old rejection contains no information about later messages.
        if refused + 1 == progress.next_index && refused > progress.match_index {
            progress.next_index = next.clamp(progress.match_index + 1, refused);
            self.replicate(ctx, from);
        }
    }
}
