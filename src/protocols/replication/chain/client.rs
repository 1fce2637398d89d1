//! A client: writes at the head, reads at the tail, and asks the master if neither answers.

use super::{Config, Ctx, MASTER, Msg, Order, Timer};
use crate::store::Store;
use crate::words;
use pessimist_node::{Cluster, Fact, LocalSpan, Op, Operation, OperationId, Retry, SortedMap, node_value};

node_value! {
    pub struct Client {
        order: Order,
        #[serde(skip)]
        patience: LocalSpan,
        /// Operations that wait for an answer.
        pending: SortedMap<OperationId, Pending>,
    }

    pub struct Pending {
        op: Op,
        retry: Retry,
        /// Whether it was sent before.
        again: bool,
    }
}

impl Client {
    pub(super) fn boot(ctx: &mut Ctx, config: &Config) -> Self {
        Client { order: Order::first(ctx), patience: config.patience, pending: SortedMap::new() }
    }

    pub(super) fn on_operation(&mut self, ctx: &mut Ctx, operation: Operation) {
        let Operation { id, op, timeout, retry } = operation;
        if !Store::understands(&op) {
            return ctx.observe(Fact::refused(id));
        }
        if let Some(timeout) = timeout {
            ctx.set_timer(Timer::GiveUp(id), timeout);
        }
        self.pending.insert(id, Pending { op, retry, again: false });
        self.ask(ctx, id);
    }

    /// Sends an operation, for the first time or after silence. After silence, it also asks the master for the current
    /// chain.
    pub(super) fn ask(&mut self, ctx: &mut Ctx, id: OperationId) {
        let Some(pending) = self.pending.get_mut(&id) else { return };
        let server = if pending.op.is_read() { self.order.tail() } else { self.order.head() };
        let Some(server) = server else { return };
        if pending.again {
            ctx.cluster().group(MASTER).iter().take(1).for_each(|&master| ctx.send(master, Msg::Which));
        }
        ctx.observe(Fact::Asked { operation: id, server });
        ctx.send(server, Msg::Request { operation: id, op: pending.op.clone(), again: pending.again });
        pending.again = true;
        if pending.retry == Retry::UntilTimeout {
            ctx.set_timer(Timer::AskAgain(id), self.patience);
        }
    }

    pub(super) fn on_message(&mut self, ctx: &mut Ctx, msg: Msg) {
        match msg {
            Msg::Reply { operation, outcome } if self.pending.remove(&operation).is_some() => {
                self.forget(ctx, operation);
                ctx.observe(Fact::Returned { operation, outcome });
            }
            // This server has done nothing. The master knows which server is responsible.
            Msg::NotMine { .. } => {
                ctx.cluster().group(MASTER).iter().take(1).for_each(|&master| ctx.send(master, Msg::Which));
            }
            Msg::Chain(order) if order.number > self.order.number => self.order = order,
            _ => {}
        }
    }

    /// Gives up on an operation. It is unknown whether the operation took effect or will take effect.
    pub(super) fn give_up(&mut self, ctx: &mut Ctx, operation: OperationId) {
        if self.pending.remove(&operation).is_some() {
            self.forget(ctx, operation);
            ctx.observe(Fact::TimedOut { operation });
        }
    }

    pub(super) fn knows(&self, cluster: &Cluster) -> Vec<String> {
        vec![words::waits_for(self.pending.values().map(|pending| &pending.op)), self.order.in_short(cluster)]
    }

    fn forget(&self, ctx: &mut Ctx, operation: OperationId) {
        ctx.cancel_timer(Timer::AskAgain(operation));
        ctx.cancel_timer(Timer::GiveUp(operation));
    }
}
