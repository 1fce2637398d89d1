//! The sink: the part of the flow that the outside world notices.

use super::channels::Inputs;
use super::{Config, Ctx, Effects, Msg, Storage, Timer, Write, name, settled, tell_coordinator};
use pessimist_node::{Fact, NodeId, OperationId, node_value};
use std::ops::RangeInclusive;
use std::sync::Arc;

node_value! {
    /// The sink, together with the receiver of its effects, for example a mail server.
    pub struct Sink {
        #[serde(skip)]
        config: Arc<Config>,
        storage: Storage,
        pub(super) inputs: Inputs,
        /// A transactional sink: the effects that belong to the next checkpoint.
        open: Vec<OperationId>,
    }
}

impl Sink {
    /// Starts, and waits for the coordinator. The receiver remembers what was prepared.
    pub fn boot(ctx: &mut Ctx, config: &Config, disk: &Storage) -> Self {
        for checkpoint in disk.prepared.keys() {
            ctx.set_timer(Timer::Expire(*checkpoint), config.transaction_timeout);
        }
        Sink { config: Arc::new(config.clone()), storage: disk.clone(), inputs: Inputs::default(), open: Vec::new() }
    }

    pub fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, msg: Msg) {
        match msg {
            Msg::Restore { attempt, checkpoint } => self.on_restore(ctx, attempt, checkpoint),
            Msg::Commit { checkpoint } => {
                // A commit without a name means whatever is prepared when it arrives.
                let last = if self.config.named_commits { checkpoint } else { u64::MAX };
                self.settle(ctx, 0..=last, true);
                ctx.send(from, Msg::Committed { checkpoint });
            }
            msg => {
                self.inputs.arrive(from, msg);
                while let Some(msg) = self.inputs.next_in_order() {
                    match msg {
                        Msg::Result(_, operations) => self.on_result(ctx, operations),
                        Msg::Barrier(_, checkpoint) => self.on_barrier(ctx, checkpoint),
                        _ => {}
                    }
                }
            }
        }
    }

    fn on_result(&mut self, ctx: &mut Ctx, mut operations: Vec<OperationId>) {
        match self.config.sink {
            Effects::AtOnce => {}
            Effects::Idempotent => {
                operations.retain(|operation| !self.storage.done.contains(operation));
                if !operations.is_empty() {
                    self.storage.write(ctx, Write::Done(operations.clone()));
                }
            }
            Effects::Transactional => return self.open.extend(operations),
        }
        has_effects(ctx, operations);
    }

    /// Ends its part of a checkpoint. A transactional sink promises the effects that belong to it: the first phase of a two-phase commit.
    fn on_barrier(&mut self, ctx: &mut Ctx, checkpoint: u64) {
        if !self.open.is_empty() {
            self.storage.write(ctx, Write::Prepare(checkpoint, std::mem::take(&mut self.open)));
            ctx.set_timer(Timer::Expire(checkpoint), self.config.transaction_timeout);
            ctx.observe(Fact::Prepared { about: name(checkpoint) });
        }
        tell_coordinator(ctx, Msg::Saved { checkpoint });
    }

    /// Goes back to a checkpoint. It keeps its promises up to there, and the later ones are void.
    fn on_restore(&mut self, ctx: &mut Ctx, attempt: u64, checkpoint: u64) {
        if attempt > self.storage.attempt {
            self.storage.write(ctx, Write::Attempt(attempt));
            self.settle(ctx, 0..=checkpoint, true);
            self.settle(ctx, checkpoint + 1..=u64::MAX, false);
            self.open.clear();
            self.inputs = Inputs::new(attempt, ctx.cluster().group("operator"));
        }
        if self.inputs.are_part_of(attempt) {
            tell_coordinator(ctx, Msg::Restored { attempt });
        }
    }

    /// The receiver has waited too long for a commit, and cancels what was prepared.
    pub fn on_expire(&mut self, ctx: &mut Ctx, checkpoint: u64) {
        self.settle(ctx, checkpoint..=checkpoint, false);
    }

    /// Has the effects that it has promised for these checkpoints, or cancels them: the second phase.
    fn settle(&mut self, ctx: &mut Ctx, checkpoints: RangeInclusive<u64>, commit: bool) {
        let promised: Vec<_> = self.storage.prepared.range(checkpoints).map(|(at, all)| (*at, all.clone())).collect();
        for (checkpoint, operations) in promised {
            self.storage.write(ctx, Write::Settle(checkpoint));
            ctx.cancel_timer(Timer::Expire(checkpoint));
            ctx.observe(settled(checkpoint, commit));
            if commit {
                has_effects(ctx, operations);
            }
        }
    }

    pub fn knows(&self) -> Vec<String> {
        match self.config.sink {
            Effects::AtOnce => vec!["remembers nothing".to_owned()],
            Effects::Idempotent => vec![format!("effects: {} remembered", self.storage.done.len())],
            Effects::Transactional => {
                let prepared: usize = self.storage.prepared.values().map(Vec::len).sum();
                vec![format!("effects: {prepared} prepared, {} waiting", self.open.len())]
            }
        }
    }
}

fn has_effects(ctx: &mut Ctx, operations: Vec<OperationId>) {
    operations.into_iter().for_each(|operation| ctx.observe(Fact::Effect { operation }));
}
