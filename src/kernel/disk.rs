//! The rules of a disk: what a sync makes durable, which effects wait for it, and which writes survive a crash.
//!
//! Runs and searches share these rules. If several outcomes are possible, a run has one of them, and a search visits all.

use crate::plan::{DiskPlan, SyncHolds};
use crate::process::Waiting;
use crate::random::draw::{Draw, subject};
use crate::world::{Job, OwnSync, World};
use pessimist_node::{Disk, DiskMode, Effect, EventId, Node, NodeId, Sink, What};
use std::collections::VecDeque;
use std::ops::RangeInclusive;

/// A disk: its durable content, the writes in its cache, and the syncs in progress.
///
/// `I` identifies a sync, and `E` is an effect that waits for it. In a run, both include the event that caused them. In a search they do
/// not, because a disk is part of a state there.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Storage<D: Disk, I, E> {
    /// The durable content.
    pub platter: D,
    /// The writes that are not durable yet, the oldest first.
    pub cache: Vec<D::Write>,
    /// The syncs in progress, the oldest first.
    pub syncs: Vec<Sync<I, E>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Sync<I, E> {
    pub id: I,
    /// Number of writes in the cache that it makes durable.
    pub covers: usize,
    /// The effects that wait for it, in order.
    pub held: VecDeque<E>,
}

impl<D: Disk, I, E> Storage<D, I, E> {
    pub fn new(blank: D) -> Self {
        Storage { platter: blank, cache: Vec::new(), syncs: Vec::new() }
    }

    /// Returns the position of the sync for which a node's next effect has to wait. `own` is the position of the sync that the current
    /// handler has started, if any.
    #[inline]
    pub fn holder(&self, holds: SyncHolds, own: Option<usize>) -> Option<usize> {
        match holds {
            SyncHolds::Node => self.syncs.len().checked_sub(1),
            SyncHolds::Handler => own,
        }
    }

    /// Removes an outdated effect from those that wait for a sync. At most one of them may be outdated.
    #[inline]
    pub fn drop_held(&mut self, is_outdated: impl Fn(&E) -> bool) {
        for sync in &mut self.syncs {
            if let Some(index) = sync.held.iter().rposition(&is_outdated) {
                sync.held.remove(index);
                return;
            }
        }
    }

    /// Starts a sync of all writes in the cache, and returns its position.
    pub fn begin_sync(&mut self, id: I) -> usize {
        self.syncs.push(Sync { id, covers: self.cache.len(), held: VecDeque::new() });
        self.syncs.len() - 1
    }

    /// Ends the sync at this position, and returns it with the effects that waited for it. A disk that lies does not store the writes.
    pub fn end_sync(&mut self, index: usize, mode: DiskMode) -> Sync<I, E> {
        let sync = self.syncs.remove(index);
        if mode != DiskMode::Lies {
            self.settle(sync.covers);
        }
        sync
    }

    /// Makes all writes in the cache durable at once, unless the disk lies.
    pub fn sync_at_once(&mut self, mode: DiskMode) {
        if mode != DiskMode::Lies {
            self.settle(self.cache.len());
        }
    }

    /// Returns the possible numbers of unsynced writes that survive a crash. The oldest writes survive.
    pub fn may_survive(&self, mode: DiskMode) -> RangeInclusive<u64> {
        let unsynced = self.cache.len() as u64;
        match mode {
            DiskMode::Keeps => unsynced..=unsynced,
            DiskMode::Tears => 0..=unsynced,
            DiskMode::Loses | DiskMode::Lies | DiskMode::Slow(_) | DiskMode::Full => 0..=0,
        }
    }

    /// Applies a crash that this number of unsynced writes survives.
    pub fn crash(&mut self, survivors: usize) {
        self.cache.drain(..).take(survivors).for_each(|write| self.platter.apply_unsynced(write));
        self.syncs.clear();
    }

    /// Replaces the content by that of a blank disk.
    pub fn wipe(&mut self, blank: D) {
        self.cache.clear();
        self.syncs.iter_mut().for_each(|sync| sync.covers = 0);
        self.platter = blank;
    }

    /// Makes the first `count` writes of the cache durable.
    fn settle(&mut self, count: usize) {
        let count = count.min(self.cache.len());
        self.cache.drain(..count).for_each(|write| self.platter.apply(write));
        self.syncs.iter_mut().for_each(|sync| sync.covers = sync.covers.saturating_sub(count));
    }
}

/// The number of a sync in a run, and the event whose handler requested it.
#[derive(Clone, Copy, Debug)]
pub struct SyncId {
    pub token: u32,
    pub cause: EventId,
}

/// An effect that waits for a sync in a run, and the event whose handler requested it.
type Held<N> = (Effect<N>, EventId);

#[derive(Clone, Debug)]
pub struct ProcessDisk<N: Node> {
    pub storage: Storage<N::Disk, SyncId, Held<N>>,
    pub mode: DiskMode,
    /// Whether it has lost the content with which the run began.
    pub was_wiped: bool,
    next_token: u32,
    /// The numbers of the syncs that wait because the disk is full.
    stalled: Vec<u32>,
    /// Number of unsynced writes that survive the next crash, if a schedule determines it.
    pub survive: Option<u64>,
    /// Number of unsynced writes that survived the last crash.
    pub survived: u64,
    /// Number of unsynced writes that the last crash lost.
    pub lost: usize,
    /// The position of the last completed sync among those that were in progress.
    pub ended: usize,
}

impl<N: Node> ProcessDisk<N> {
    pub fn new(plan: &DiskPlan, blank: N::Disk) -> Self {
        let storage = Storage::new(blank);
        ProcessDisk {
            storage,
            mode: plan.mode,
            was_wiped: false,
            next_token: 0,
            stalled: Vec::new(),
            survive: None,
            survived: 0,
            lost: 0,
            ended: 0,
        }
    }

    /// Starts a sync, and returns its position and its number.
    pub fn begin_sync(&mut self, cause: EventId) -> (usize, u32) {
        let token = self.next_token;
        self.next_token += 1;
        (self.storage.begin_sync(SyncId { token, cause }), token)
    }

    /// Ends a sync and returns it, or returns `None` if a crash has cancelled it.
    pub fn end_sync(&mut self, token: u32) -> Option<Sync<SyncId, Held<N>>> {
        self.ended = self.storage.syncs.iter().position(|sync| sync.id.token == token)?;
        Some(self.storage.end_sync(self.ended, self.mode))
    }

    /// Applies a crash. `draw` chooses how many unsynced writes survive, if no schedule determines it.
    pub fn crash(&mut self, draw: impl FnOnce(RangeInclusive<u64>) -> u64) {
        self.survived = match self.survive.take() {
            Some(survive) => survive.min(self.storage.cache.len() as u64),
            None => draw(self.storage.may_survive(self.mode)),
        };
        self.lost = self.storage.cache.len() - self.survived as usize;
        self.storage.crash(self.survived as usize);
        self.stalled.clear();
    }
}

impl<N: Node> World<N> {
    /// Starts a sync, and returns its position among the node's syncs in progress.
    pub(crate) fn begin_sync(&mut self, node: NodeId, cause: EventId) -> usize {
        let key = self.environment.wiring.disk_keys[node.index()];
        let law = &self.environment.plan.disks.get(&node).unwrap_or(&self.environment.plan.disk).sync;
        let disk = &mut self.processes[node.index()].disk;
        let (index, token) = disk.begin_sync(cause);
        if self.environment.plan.schedule.is_some() {
            return index;
        }
        let span = match disk.mode {
            DiskMode::Full => {
                disk.stalled.push(token);
                return index;
            }
            DiskMode::Slow(span) => span,
            _ => law.draw(&mut Draw::new(subject(key, &token), self.environment.now.0)),
        };
        self.queue.add(self.environment.now + span, Job::SyncDone(node, token));
        index
    }

    /// Changes the behaviour of a disk. If it is no longer full, the syncs that have waited for room end now.
    pub(crate) fn change_disk(&mut self, node: NodeId, mode: DiskMode) {
        let disk = &mut self.processes[node.index()].disk;
        disk.mode = mode;
        if mode != DiskMode::Full {
            for token in std::mem::take(&mut disk.stalled) {
                self.queue.add(self.environment.now, Job::SyncDone(node, token));
            }
        }
    }

    pub(crate) fn sync_done<S: Sink<N>>(&mut self, node: NodeId, token: u32, sink: &mut S) {
        let process = &mut self.processes[node.index()];
        if process.paused {
            process.waiting.push_back(Waiting::SyncDone(token));
            return;
        }
        let Some(mut sync) = process.disk.end_sync(token) else { return };
        let id = self.emit(Some(node), Some(sync.id.cause), What::SyncDone, sink);
        while let Some((effect, asked_by)) = sync.held.pop_front() {
            let mut next_sync: OwnSync = None;
            // The end of the sync causes the effects that it releases. A sync among them is caused by the handler that requested it.
            let cause = if matches!(effect, Effect::Sync) { asked_by } else { id };
            self.perform_effect(node, cause, effect, &mut next_sync, sink);
            if let Some(next) = next_sync {
                self.processes[node.index()].disk.storage.syncs[next].held = sync.held;
                break;
            }
        }
    }
}
