//! The start of a server: its first start, and each restart after a crash (§5.1).

use super::boxes::{DISK, SNAPSHOT};
use super::config::Config;
use super::leases::Lease;
use super::log::{Entry, Term};
use super::members::Members;
use super::replica::{Follower, Leader, Progress, Replica, Role, Volatile};
use super::storage::{Persistent, Write};
use super::{Ctx, Timer};
use pessimist_node::{Fact, rule, was_wiped};
use std::collections::VecDeque;
use std::sync::Arc;

impl Replica {
    /// Starts as a follower, with the persistent state from the disk (§5.2). Fig. 2, State.
    pub(super) fn boot(ctx: &mut Ctx, config: &Config, disk: &Persistent) -> Self {
        // A snapshot covers only committed and applied entries. The next leader reports what else is committed.
        let snapshot_index = disk.snapshot_index();
        let machine = disk.snapshot.as_ref().map_or_else(Arc::default, |snapshot| snapshot.machine.clone());
        let mut replica = Replica {
            config: Arc::new(config.clone()),
            persistent: disk.clone(),
            volatile: Volatile { commit_index: snapshot_index, last_applied: snapshot_index, machine },
            role: Role::Follower(Follower::default()),
            members: config.members.is_some().then(|| Box::new(Members::at_start(ctx, config))),
            lease: config.lease.map(|lease| Box::new(Lease::new(lease, config.election.0))),
            unsynced: false,
        };

        // A crash before the given log is synced leaves the disk empty too. The others count on that log, so it is written again.
        let is_first_start = *disk == Persistent::default() && !was_wiped(ctx);
        if is_first_start {
            replica.take_given_log(ctx);
        }
        replica.declare_disk(ctx);
        replica.recall_members(ctx);
        replica.reset_election_timer(ctx);
        replica.explain_start(ctx);
        replica.hold_still_after_start(ctx);

        if is_first_start && config.leader.as_deref() == Some(ctx.cluster().name(ctx.me())) {
            replica.lead_from_start(ctx);
        }
        replica
    }

    /// Fills the empty disk with the log that the scenario gives this server, if there is one.
    fn take_given_log(&mut self, ctx: &mut Ctx) {
        let Some((term, terms)) = self.given_log(ctx) else { return };
        let entries = terms.into_iter().map(Entry::no_op).collect();

        self.write(ctx, Write::Vote { term, voted_for: None });
        self.write(ctx, Write::Entries { first: 1, entries });
        self.sync(ctx);
    }

    /// Returns this server's first term and the terms of its first entries, by the setting `leader` or `logs`.
    fn given_log(&self, ctx: &Ctx) -> Option<(Term, Vec<Term>)> {
        let (config, cluster) = (&self.config, ctx.cluster());
        if config.leader.is_some() {
            return config.first_members(cluster).contains(&ctx.me()).then(|| (1, vec![1]));
        }

        let terms = config.logs.get(cluster.name(ctx.me()))?;
        let highest = config.logs.values().flatten().copied().max().unwrap_or(0);
        Some((highest, terms.clone()))
    }

    /// Records the contents of a disk that is not empty.
    fn declare_disk(&self, ctx: &mut Ctx) {
        let persistent = &self.persistent;
        if *persistent == Persistent::default() {
            return;
        }
        if let Some(snapshot) = &persistent.snapshot {
            ctx.observe(Fact::Installed { index: snapshot.last_index, term: snapshot.last_term });
        }
        for (index, entry) in (persistent.snapshot_index() + 1..).zip(persistent.log.iter()) {
            ctx.observe(entry.restored(index));
        }
        ctx.observe(Fact::Recovered { index: persistent.last_index(), term: persistent.current_term });
    }

    /// Declares what this server has found on its disk. If that is empty, the server cannot tell a restart from its first start.
    fn explain_start(&self, ctx: &mut Ctx) {
        if self.persistent == Persistent::default() {
            return rule!(ctx, DISK "3. Restart":
                "starts as a follower in term 0: it finds no term, no vote and no log on its disk");
        }

        rule!(ctx, DISK "3. Restart": "starts as a follower: its disk has term {term}, {rest}",
            term = self.persistent.current_term, rest = self.persistent.vote_and_log(ctx.cluster()));
        if let Some(snapshot) = &self.persistent.snapshot {
            rule!(ctx, SNAPSHOT "5. Restart": "begins with its snapshot, and with commit index {index}",
                index = snapshot.last_index);
        }
    }

    /// Leads the current term without an election. All members already have the same log.
    fn lead_from_start(&mut self, ctx: &mut Ctx) {
        let (term, last) = (self.persistent.current_term, self.persistent.last_index());
        self.write(ctx, Write::Vote { term, voted_for: Some(ctx.me()) });
        self.sync(ctx);

        let same = Progress { next_index: last + 1, match_index: last, sent_index: last, round: 0, heard: true };
        let progress = self.others(ctx).into_iter().map(|peer| (peer, same.clone())).collect();
        self.role = Role::Leader(Leader { progress, term_start: last, round: 0, reads: VecDeque::new() });
        ctx.cancel_timer(Timer::Election);
        ctx.observe(Fact::BecameLeader { term });

        self.commit(ctx, last);
        ctx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        self.schedule_quorum_check(ctx);
    }
}
