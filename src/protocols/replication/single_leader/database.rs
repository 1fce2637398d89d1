//! A database: its state, its roles, and replication from a primary to a follower.
//!
//! Between two events, a follower has applied its whole log. The only exceptions are entries that it accepted as a
//! primary and could not acknowledge. It applies those if the next primary's log contains them too.

use super::clock::HeartbeatClock;
use super::config::{Ack, Config, Failover, Fence, Reads};
use super::messages::{Entry, Epoch, Index, Msg, Place};
use super::storage::{Kept, Write};
use super::{Ctx, FAILOVER, LEASE, REPLICATION, Timer, says, tell};
use crate::replication::newest::Newest;
use crate::replication::phrases::short;
use crate::store::Store;
use crate::words;
use pessimist_node::{Badge, Cluster, Fact, Log, NodeId, Op, OperationId, Outcome, node_value, rule};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

node_value! {
    pub struct Database {
        #[serde(skip)]
        pub(super) config: Arc<Config>,
        /// The persistent state. This copy already includes writes that the disk has not finished.
        pub(super) kept: Kept,
        /// The store, built from the applied part of the log.
        store: Store,
        /// The outcome of each applied write, in log order.
        pub(super) outcomes: Log<Outcome>,
        pub(super) role: Role,
        /// The newest operations in its log, while it is the primary.
        #[serde(skip)]
        pub(super) newest: Newest,
        /// The length of its log when it last became the primary. It may not know which of these entries were acknowledged.
        #[serde(skip)]
        pub(super) inherited: Index,
        /// The clock for all times of a primary.
        #[serde(skip)]
        pub(super) clock: HeartbeatClock,
    }

    pub enum Role {
        /// Copies a primary's log, or waits for a primary.
        Follower,
        /// Is the primary, or believes that it is.
        Primary(Primary),
        /// Was switched off by another node.
        Off,
    }

    pub struct Primary {
        /// Whether it may lead. With fencing, a majority of the monitors must have confirmed a recent heartbeat.
        pub leads: bool,
        /// Index of the last acknowledged entry.
        pub acknowledged: Index,
        pub followers: BTreeMap<NodeId, Progress>,
        /// Indexes of writes whose clients wait for an answer.
        pub waiting: BTreeSet<Index>,
        /// For each monitor, the send time of the last heartbeat that it confirmed, by this node's heartbeat clock.
        pub heard: BTreeMap<NodeId, u64>,
        /// The in-sync followers and the primary itself.
        pub in_sync: BTreeSet<NodeId>,
        /// All databases that a majority of the monitors may still take to be in sync.
        pub in_sync_known: BTreeSet<NodeId>,
        /// Time of the last change to `in_sync`.
        pub in_sync_since: u64,
    }

    /// A follower's progress, as far as its primary knows.
    pub struct Progress {
        /// Index up to which the follower's disk contains the log.
        pub has: Index,
        /// Index of the next entry to send.
        pub next: Index,
        /// Whether entries are in flight. Entries written in the meantime are sent with the next message.
        pub is_busy: bool,
        /// Time at which the last message was sent.
        pub sent: u64,
        /// Last time at which the follower was known to have the primary's whole log.
        pub kept_up: u64,
    }
}

impl Database {
    /// Starts from the state on the disk. Every node knows the first primary from the start; later primaries announce
    /// themselves.
    pub(super) fn boot(ctx: &mut Ctx, config: &Config, disk: &Kept) -> Self {
        let config = Arc::new(config.clone());
        let kept = disk.clone();
        let mut database = Database {
            config,
            kept,
            store: Store::default(),
            outcomes: Log::new(),
            role: Role::Follower,
            newest: Newest::default(),
            inherited: 0,
            clock: HeartbeatClock::boot(disk),
        };
        let (is_new, last) = (database.kept.epoch == 0, database.kept.last().index);
        if is_new {
            let mut primary = database.config.first_primary(ctx.cluster());
            // Without its log, the first primary would give other entries the same epoch and indexes.
            if primary == Some(ctx.me()) && pessimist_node::was_wiped(ctx) {
                primary = None;
            }
            database.write(ctx, Write::Reign { epoch: 1, primary });
            ctx.sync();
        }
        // If a disk was wiped under a running database, it contains only the entries written since then, and no epoch.
        if !is_new || last > 0 {
            for (index, entry) in (1..).zip(database.kept.log.iter()) {
                ctx.observe(entry.restored(index));
            }
            ctx.observe(Fact::Recovered { index: last, term: database.kept.epoch });
            database.apply(ctx, last);
        }
        if database.kept.primary == Some(ctx.me()) {
            database.lead(ctx);
        }
        database.hears_the_other(ctx);
        database
    }

    pub(super) fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, msg: Msg) {
        if self.role == Role::Off {
            return;
        }
        self.check_lease(ctx);
        match msg {
            Msg::Request { epoch, operation, op, .. } => {
                self.on_request(ctx, from, epoch, operation, op);
            }
            Msg::Ship { epoch, prev, entries } => self.on_ship(ctx, from, epoch, prev, entries),
            Msg::Have { epoch, index } => self.on_have(ctx, from, epoch, index),
            Msg::Differs { epoch, place } => self.on_differs(ctx, from, epoch, place),
            Msg::Heard { epoch, at } => self.on_heard(ctx, from, epoch, at),
            Msg::Survey { epoch } => self.on_survey(ctx, from, epoch),
            Msg::Promote { epoch } => self.on_promote(ctx, from, epoch),
            Msg::Primary { epoch, primary } => self.on_primary(ctx, epoch, primary),
            Msg::Shoot => self.on_shoot(ctx),
            _ => {} // Only monitors and clients receive these.
        }
    }

    pub(super) fn on_timer(&mut self, ctx: &mut Ctx, timer: Timer) {
        if self.role == Role::Off {
            return;
        }
        let has_stopped = self.check_lease(ctx);
        match timer {
            Timer::Beat => self.on_beat(ctx),
            Timer::Suspect => self.on_silence(ctx),
            Timer::Lease if !has_stopped => {
                rule!(ctx, LEASE "3. Stop" Routine: "checks its lease, and changes nothing")
            }
            _ => {} // Databases do not set the other timers.
        }
    }

    pub(super) fn badge(&self) -> Badge {
        let (role, leads) = match &self.role {
            Role::Follower => ("follower", false),
            Role::Primary(primary) => ("primary", primary.leads),
            Role::Off => ("off", false),
        };
        Badge { role, term: Some(self.kept.epoch), leads }
    }

    /// Describes the data; for a primary, also the unacknowledged writes and the followers that lack entries.
    pub(super) fn knows(&self, cluster: &Cluster) -> Vec<String> {
        let (log, values) = (&self.kept.log, self.store.in_short());
        match &self.role {
            Role::Off => vec!["is switched off".to_owned(), values],
            Role::Follower => {
                let primary = self.kept.primary.map(|primary| format!("follows {}", cluster.name(primary)));
                [values].into_iter().chain(primary).collect()
            }
            Role::Primary(primary) => {
                let mut phrases = vec![values];
                if primary.acknowledged < self.inherited {
                    let entries = says::entries(&self.kept, primary.acknowledged + 1, self.inherited);
                    let are = if primary.acknowledged + 1 == self.inherited { "is" } else { "are" };
                    phrases.push(format!("does not know yet if {entries} {are} committed"));
                }

                let older = primary.acknowledged.max(self.inherited) as usize;
                if older < log.len() {
                    let writes = |first| log.iter_from(older + first).map(|entry| &entry.op);
                    let writes = words::last_few(log.len() - older, writes);
                    phrases.push(format!("has not acknowledged {writes}"));
                }
                let behind =
                    primary.followers.iter().filter(|(_, progress)| progress.has < log.len() as Index).take(3);
                phrases.extend(behind.map(|(follower, progress)| {
                    format!("{} has confirmed {} of {} entries", cluster.name(*follower), progress.has, log.len())
                }));
                phrases
            }
        }
    }

    /// Writes to the disk, and makes the same change in memory.
    pub(super) fn write(&mut self, ctx: &mut Ctx, write: Write) {
        self.kept.make(&write);
        ctx.write(write);
    }

    /// Applies the log up to an index. Then it records the new value of each changed key once, however many entries
    /// changed it.
    pub(super) fn apply(&mut self, ctx: &mut Ctx, index: Index) {
        let applied = self.outcomes.len();
        let due = (index as usize).saturating_sub(applied);
        let mut changed = BTreeSet::new();
        for (entry, index) in self.kept.log.iter_from(applied).take(due).zip(applied as Index + 1..) {
            let (outcome, key) = self.store.execute_declared(&entry.op);
            self.outcomes.push(outcome);
            changed.extend(key);
            ctx.observe(entry.applied(index));
        }
        changed.iter().for_each(|key| ctx.observe(self.store.stored(key)));
    }

    fn on_request(&mut self, ctx: &mut Ctx, from: NodeId, epoch: Epoch, operation: OperationId, op: Op) {
        if op.is_read() && self.config.reads != Reads::Leader {
            return self.answer_read(ctx, from, operation, &op);
        }
        if self.config.fence == Fence::Epoch && epoch > self.kept.epoch {
            self.adopt(ctx, epoch, None);
        }
        if !self.leads() {
            tell::refuses_request(ctx, self, &op);
            self.refuse_request(ctx, from, operation);
        } else if op.is_read() {
            self.answer_read(ctx, from, operation, &op);
        } else {
            self.take_write(ctx, Entry { epoch: self.kept.epoch, client: from, operation, op });
        }
    }

    /// Refuses a request that only a leading primary may serve, and names the primary if it knows another one.
    fn refuse_request(&self, ctx: &mut Ctx, to: NodeId, operation: OperationId) {
        let primary = self.kept.primary.filter(|primary| *primary != ctx.me());
        ctx.send(to, Msg::NotPrimary { epoch: self.kept.epoch, operation, primary });
    }

    fn answer_read(&self, ctx: &mut Ctx, to: NodeId, operation: OperationId, op: &Op) {
        let value = op.key().map(|key| self.store.get(key)).unwrap_or_default();
        rule!(ctx, REPLICATION "5. Read": "answers with {value}, because it has applied {applied}",
            value = short(ctx.cluster(), &value), applied = says::log_start(self.outcomes.len()));
        ctx.send(to, Msg::Reply { epoch: self.kept.epoch, operation, outcome: Outcome::Ok(value) });
    }

    /// Stores entries from a primary, if its epoch is not out of date and the entries continue this log.
    fn on_ship(&mut self, ctx: &mut Ctx, from: NodeId, epoch: Epoch, prev: Place, entries: Vec<Arc<Entry>>) {
        if epoch < self.kept.epoch {
            tell::refuses_old_primary(ctx, self, from, epoch);
            return ctx.send(from, Msg::Primary { epoch: self.kept.epoch, primary: self.kept.primary });
        }
        self.adopt(ctx, epoch, Some(from));
        self.hears_the_other(ctx);

        let own = (prev.index <= self.kept.last().index).then(|| self.kept.place_at(prev.index));
        if own != Some(prev) {
            tell::fails_check(ctx, prev, own);
            return ctx.send(from, Msg::Differs { epoch, place: self.kept.last_up_to(prev) });
        }
        self.copy(ctx, from, epoch, prev.index, &entries);
    }

    /// Stores, applies and confirms the entries that follow an index, up to which both logs are equal.
    fn copy(&mut self, ctx: &mut Ctx, from: NodeId, epoch: Epoch, after: Index, entries: &[Arc<Entry>]) {
        // Keep entries that match, and everything after them, because this message may be older than the later entries.
        let known = (after + 1..)
            .zip(entries)
            .take_while(|(index, entry)| self.kept.entry(*index).is_some_and(|held| held.epoch == entry.epoch));
        let known = known.count();
        let (first, has) = (after + 1 + known as Index, after + entries.len() as Index);

        if first <= has {
            tell::drops_entries(ctx, self, from, first);
            self.append(ctx, first, entries[known..].to_vec());
        }
        self.apply(ctx, has);
        tell::has_copied(ctx, self, from, first, has);
        ctx.send(from, Msg::Have { epoch, index: has });
    }

    /// Writes entries to the log, and replaces everything from index `first` on.
    pub(super) fn append(&mut self, ctx: &mut Ctx, first: Index, entries: Vec<Arc<Entry>>) {
        let replaced_log = (first <= self.kept.last().index).then(|| self.kept.log.clone());
        self.write(ctx, Write::Entries { first, entries: entries.clone() });
        ctx.sync();
        if let Some(log) = replaced_log {
            ctx.observe(Fact::Truncated { index: first });
            self.take_back(ctx, &log, first);
        }
        for (index, entry) in (first..).zip(&entries) {
            ctx.observe(entry.appended(index));
        }
    }

    /// Undoes all writes of a log from an index on.
    fn take_back(&mut self, ctx: &mut Ctx, log: &Log<Arc<Entry>>, first: Index) {
        let kept = (first as usize - 1).min(self.outcomes.len());
        let undone = log.iter_from(kept).take(self.outcomes.len() - kept);
        self.outcomes.truncate(kept);
        if self.store.undo_appends(undone.map(|entry| &entry.op)) {
            return;
        }

        // An overwritten value is only in the log, so rebuild the store from the entries that stay.
        let before = std::mem::take(&mut self.store);
        self.kept.log.iter().take(kept).for_each(|entry| {
            self.store.execute(&entry.op);
        });
        self.store.differing(&before).iter().for_each(|key| ctx.observe(self.store.stored(key)));
    }

    /// Follows the primary of a newer epoch, or learns the primary of the current one. Returns whether that was news.
    pub(super) fn adopt(&mut self, ctx: &mut Ctx, epoch: Epoch, primary: Option<NodeId>) -> bool {
        let is_news = epoch > self.kept.epoch || self.kept.primary.is_none() && primary.is_some();
        if epoch < self.kept.epoch || !is_news || primary == Some(ctx.me()) {
            return false;
        }
        self.write(ctx, Write::Reign { epoch, primary });
        ctx.sync();

        let was_primary = matches!(self.role, Role::Primary(_));
        tell::adopts_epoch(ctx, epoch, primary, was_primary);
        if was_primary {
            self.role = Role::Follower;
            ctx.cancel_timer(Timer::Beat);
            ctx.cancel_timer(Timer::Lease);
            ctx.observe(Fact::BecameFollower { term: epoch });
        }
        true
    }

    /// Tells a monitor where the log ends. With fencing, the answer is also a promise to store nothing more from older
    /// epochs. Otherwise the database could later confirm entries that the monitor did not count.
    fn on_survey(&mut self, ctx: &mut Ctx, from: NodeId, epoch: Epoch) {
        let own = self.kept.epoch;
        if epoch < own {
            rule!(ctx, FAILOVER "3. Ask" Refuses:
                "refuses to answer for epoch {epoch}, because it knows of epoch {own}");
            return ctx.send(from, Msg::Primary { epoch: own, primary: self.kept.primary });
        }

        if self.config.fence == Fence::Epoch {
            self.adopt(ctx, epoch, None);
        } else if epoch > own {
            rule!(ctx, FAILOVER "4. Fence" Routine: "stays in epoch {own}, because this system leaves the rule out");
        }

        let place = self.kept.last();
        rule!(ctx, FAILOVER "3. Ask": "answers {from}: its log {end}", from, end = says::log_end(place));
        ctx.send(from, Msg::Position { epoch, place });
    }

    /// Accepts a monitor's decision that this database is the primary.
    fn on_promote(&mut self, ctx: &mut Ctx, from: NodeId, epoch: Epoch) {
        let own = self.kept.epoch;
        if epoch < own {
            rule!(ctx, FAILOVER "5. Promote" Refuses:
                "refuses to lead epoch {epoch}, because it knows of epoch {own}");
        } else if epoch == own && self.kept.primary.is_some() {
            rule!(ctx, FAILOVER "5. Promote" Routine:
                "changes nothing, because epoch {epoch} already has its primary");
        } else {
            self.take_over(ctx, epoch);
            rule!(ctx, FAILOVER "5. Promote": "becomes the primary of epoch {epoch}, because {from} has chosen it",
                from);
            self.lead(ctx);
        }
    }

    /// Prepares to lead an epoch: stores the epoch on the disk, and applies the whole log.
    fn take_over(&mut self, ctx: &mut Ctx, epoch: Epoch) {
        self.write(ctx, Write::Reign { epoch, primary: Some(ctx.me()) });
        ctx.sync();
        self.apply(ctx, self.kept.last().index);
    }

    /// Learns that there is a newer primary, or that one is about to be chosen.
    fn on_primary(&mut self, ctx: &mut Ctx, epoch: Epoch, primary: Option<NodeId>) {
        if !self.adopt(ctx, epoch, primary) {
            rule!(ctx, FAILOVER "6. Follow" Routine: "changes nothing, because this names no new primary to follow");
        }
    }

    /// Restarts the timeout for the other database of a pair.
    pub(super) fn hears_the_other(&self, ctx: &mut Ctx) {
        if let Failover::Pair { suspect, .. } = self.config.failover {
            ctx.set_timer(Timer::Suspect, suspect);
        }
    }

    /// Reacts to silence of the other database in a pair. A partition or a slow network looks exactly like a crash.
    fn on_silence(&mut self, ctx: &mut Ctx) {
        let Failover::Pair { shoot, .. } = self.config.failover else { return };
        self.hears_the_other(ctx);
        if shoot {
            for other in ctx.others() {
                ctx.observe(Fact::note(format!("hears nothing, and shoots {}", ctx.cluster().name(other))));
                ctx.send(other, Msg::Shoot);
            }
        }
        if self.role == Role::Follower {
            self.take_over(ctx, self.kept.epoch + 1);
            self.lead(ctx);
        }
    }

    fn on_shoot(&mut self, ctx: &mut Ctx) {
        ctx.observe(Fact::note("is shot: the power is off"));
        ctx.observe(Fact::BecameFollower { term: self.kept.epoch });
        self.role = Role::Off;
    }

    /// Returns whether only in-sync followers must confirm writes.
    pub(super) fn counts_in_sync(&self) -> bool {
        matches!(self.config.ack, Ack::InSync { .. })
    }
}
