//! The timestamp oracle: gives out timestamps in increasing order (§2.3).

use super::table::{Storage, Write};
use super::{Config, Ctx, Msg, Timestamp};
use pessimist_node::{NodeId, node_value};

node_value! {
    pub struct Oracle {
        #[serde(skip)]
        batch: u64,
        next: Timestamp,
        /// The end of the timestamps that are allocated on the disk.
        allocated: Timestamp,
    }
}

impl Oracle {
    /// Skips the rest of the last batch: nobody knows how many of its timestamps have been given out.
    pub fn boot(config: &Config, disk: &Storage) -> Self {
        Oracle { batch: config.batch, next: disk.allocated, allocated: disk.allocated }
    }

    pub fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, msg: Msg) {
        let Msg::GetTimestamp { operation, purpose } = msg else { return };
        if self.next == self.allocated {
            self.allocated += self.batch;
            ctx.write(Write::Allocate(self.allocated));
            // No timestamp may leave before its batch is safe: after a crash, another transaction would get it again.
            ctx.sync();
        }
        self.next += 1;
        // The first timestamp is 1.
        ctx.send(from, Msg::Timestamp { operation, purpose, at: self.next });
    }

    pub fn knows(&self) -> Vec<String> {
        vec![format!("last timestamp {}", self.next), format!("allocated up to {}", self.allocated)]
    }
}
