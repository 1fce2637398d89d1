//! The disk of a node. Each role uses its own part of it.

use super::{Ctx, Record, operator::Table};
use pessimist_node::{Disk, LocalTime, Log, OperationId, SortedMap, SortedSet, node_value};

node_value! {
    /// The state that survives a crash.
    #[derive(Default)]
    pub struct Storage {
        /// The last recovery in which this node takes part.
        pub attempt: u64,
        /// A source: the log.
        pub log: Log<Record>,
        /// A source: the watermarks that it has taken from its clock, by the position in the log before which they stand.
        pub watermarks: SortedMap<usize, LocalTime>,
        /// A source or operator: its state at the last complete checkpoint, and at one that may not be complete.
        pub saved: SortedMap<u64, Saved>,
        /// A sink: the effects that it has promised, by checkpoint.
        pub prepared: SortedMap<u64, Vec<OperationId>>,
        /// An idempotent sink: all effects so far.
        pub done: SortedSet<OperationId>,
        /// The coordinator: the last complete checkpoint.
        pub complete: u64,
        /// The coordinator: a number that no checkpoint before the last recovery has exceeded.
        pub used: u64,
    }

    /// The part of a node in a checkpoint.
    pub enum Saved {
        /// The position of a source in the log.
        Position(usize),
        Table(Table),
    }

    pub enum Write {
        /// A new recovery begins.
        Attempt(u64),
        /// A new record at the end of the log.
        Append(Record),
        /// The state at a checkpoint.
        Save {
            checkpoint: u64,
            /// The last complete checkpoint. Older ones are not needed any more.
            after: u64,
            state: Saved,
        },
        /// The sink promises these effects.
        Prepare(u64, Vec<OperationId>),
        /// The sink has had the effects that it has promised for this checkpoint, or never will.
        Settle(u64),
        /// The sink has had these effects.
        Done(Vec<OperationId>),
        /// The checkpoint is complete.
        Complete(u64),
        /// The numbers of checkpoints up to this one may have been used.
        Used(u64),
        /// A watermark at the end of the log.
        Watermark(LocalTime),
    }
}

impl Disk for Storage {
    type Write = Write;

    fn apply(&mut self, write: Write) {
        match write {
            Write::Attempt(attempt) => self.attempt = attempt,
            Write::Append(record) => self.log.push(record),
            Write::Watermark(time) => drop(self.watermarks.insert(self.log.len(), time)),
            Write::Save { checkpoint, after, state } => {
                self.saved.retain(|saved, _| *saved == after);
                self.saved.insert(checkpoint, state);
            }
            Write::Prepare(checkpoint, operations) => drop(self.prepared.insert(checkpoint, operations)),
            Write::Settle(checkpoint) => drop(self.prepared.remove(&checkpoint)),
            Write::Done(operations) => self.done.extend(operations),
            Write::Complete(checkpoint) => self.complete = checkpoint,
            Write::Used(checkpoint) => self.used = checkpoint,
        }
    }
}

impl Storage {
    /// Writes to the disk. All later effects of the node wait until that is done.
    pub fn write(&mut self, ctx: &mut Ctx, write: Write) {
        self.apply(write.clone());
        ctx.write(write);
        ctx.sync();
    }
}
