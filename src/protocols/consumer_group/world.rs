//! The outside world: the receiver of the effects, for example a bank.

use super::disk::Write;
use super::{Config, Ctx, Msg};
use pessimist_node::{Fact, NodeId, OperationId, SortedSet, node_value};

node_value! {
    /// The receiver of the effects.
    pub struct World {
        remembers: bool,
        done: SortedSet<OperationId>,
    }
}

impl World {
    pub fn boot(config: &Config, done: &SortedSet<OperationId>) -> Self {
        World { remembers: config.remembers, done: done.clone() }
    }

    pub fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, msg: Msg) {
        if let Msg::Act(partition, offset, operation) = msg {
            self.act(ctx, operation);
            ctx.send(from, Msg::Acted(partition, offset));
        }
    }

    /// Does what a consumer asks for. It remembers the operation on its disk before anybody hears of it, if it remembers anything.
    fn act(&mut self, ctx: &mut Ctx, operation: OperationId) {
        if self.remembers && !self.done.insert(operation) {
            return;
        }
        if self.remembers {
            ctx.write(Write::Done(operation));
            ctx.sync();
        }
        ctx.observe(Fact::Effect { operation });
    }

    pub fn knows(&self) -> Vec<String> {
        vec![match self.remembers {
            true => format!("remembers {} effects", self.done.len()),
            false => "remembers nothing".to_owned(),
        }]
    }
}
