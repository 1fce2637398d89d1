//! A source: keeps a part of the log, and sends its records to the operators.

use super::channels::Outputs;
use super::storage::{Saved, Storage, Write};
use super::{Config, Ctx, Msg, owner, tell_coordinator};
use pessimist_node::{LocalSpan, LocalTime, NodeId, node_value};
use std::sync::Arc;

node_value! {
    /// A source.
    pub struct Source {
        #[serde(skip)]
        config: Arc<Config>,
        pub(super) storage: Storage,
        outputs: Outputs,
        /// The position of the next record to send.
        pub(super) position: usize,
        /// The newest event time of all records before.
        latest: Option<LocalTime>,
        watermark: Option<LocalTime>,
        /// The last checkpoint that it has stored, or to which it went back. It is complete when the next one begins.
        last: u64,
    }
}

impl Source {
    /// Starts with the log, and waits for the coordinator.
    pub fn boot(config: &Config, disk: &Storage) -> Self {
        Source {
            config: Arc::new(config.clone()),
            storage: disk.clone(),
            outputs: Outputs::default(),
            position: 0,
            latest: None,
            watermark: None,
            last: 0,
        }
    }

    pub fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, msg: Msg) {
        match msg {
            Msg::Append(record) => {
                let operation = record.operation;
                if !self.storage.log.iter().any(|known| known.operation == operation) {
                    self.storage.write(ctx, Write::Append(record));
                }
                ctx.send(from, Msg::Appended(operation));
                self.read(ctx);
            }
            Msg::Restore { attempt, checkpoint } => self.on_restore(ctx, attempt, checkpoint),
            Msg::Begin { attempt, checkpoint } if self.outputs.are_part_of(attempt) && checkpoint > self.last => {
                self.on_begin(ctx, checkpoint);
            }
            _ => {}
        }
    }

    /// Returns to the position that belongs to a checkpoint, and reads the log from there.
    fn on_restore(&mut self, ctx: &mut Ctx, attempt: u64, checkpoint: u64) {
        if attempt > self.storage.attempt {
            self.storage.write(ctx, Write::Attempt(attempt));
            self.outputs = Outputs::new(attempt);
            self.position = match self.storage.saved.get(&checkpoint) {
                Some(Saved::Position(position)) => *position,
                _ => 0,
            };
            self.latest = self.storage.log.iter().take(self.position).map(|record| record.time).max();
            self.watermark = None;
            self.last = checkpoint;
        }
        if self.outputs.are_part_of(attempt) {
            tell_coordinator(ctx, Msg::Restored { attempt });
            self.read(ctx);
        }
    }

    /// Sends all records that it has not sent, unless it waits for the coordinator.
    fn read(&mut self, ctx: &mut Ctx) {
        if self.outputs.are_part_of(0) {
            return;
        }
        self.announce(ctx, self.latest);
        while let Some(record) = self.storage.log.get(self.position).cloned() {
            self.position += 1;
            self.latest = self.latest.max(Some(record.time));
            let operator = owner(ctx.cluster(), "operator", &record.key);
            self.outputs.send(ctx, operator, |place| Msg::Record(place, record));
            self.announce(ctx, self.latest);
        }
    }

    /// Stores its position, and sends barriers.
    fn on_begin(&mut self, ctx: &mut Ctx, checkpoint: u64) {
        if self.config.window != LocalSpan::ZERO {
            // It has read everything, so nothing older than now is on its way, except for late records.
            let now = ctx.now();
            self.announce(ctx, Some(now));
        }
        let state = Saved::Position(self.position);
        self.storage.write(ctx, Write::Save { checkpoint, after: self.last, state });
        self.last = checkpoint;
        self.outputs.send_all(ctx, "operator", |place| Msg::Barrier(place, checkpoint));
        tell_coordinator(ctx, Msg::Saved { checkpoint });
    }

    /// Sends a watermark if windows end before this time, minus the delay that is allowed to records.
    fn announce(&mut self, ctx: &mut Ctx, latest: Option<LocalTime>) {
        let Some(latest) = latest.filter(|_| self.config.window != LocalSpan::ZERO) else { return };
        let time = self.config.window_start(latest - self.config.delay);
        if Some(time) > self.watermark {
            self.watermark = Some(time);
            self.outputs.send_all(ctx, "operator", |place| Msg::Watermark(place, time));
        }
    }

    /// Describes the log.
    pub fn knows(&self) -> Vec<String> {
        vec![format!("log: {} of {} records sent", self.position, self.storage.log.len())]
    }
}
