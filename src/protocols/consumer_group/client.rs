//! A producer, which can also read.

use super::{Config, Ctx, Msg, Record, Timer, View};
use crate::requests::Requests;
use pessimist_node::{Datum, Fact, Op, Operation, OperationId, node_value};

node_value! {
    /// A producer or reader.
    pub struct Client {
        requests: Requests,
        /// Whether it reads views, which the consumer has, instead of records.
        reads_views: bool,
    }
}

impl Client {
    pub fn new(config: &Config) -> Self {
        Client { requests: Requests::new(config.patience), reads_views: config.view != View::Nothing }
    }

    pub fn on_operation(&mut self, ctx: &mut Ctx, operation: Operation) {
        let id = operation.id;
        if self.request(&operation).is_none() {
            return ctx.observe(Fact::refused(id));
        }
        self.requests.begin(ctx, operation);
        self.ask(ctx, id);
    }

    pub fn on_message(&mut self, ctx: &mut Ctx, msg: Msg) {
        match msg {
            Msg::Produced(id) | Msg::Done(id) => self.requests.end(ctx, id, Datum::Absent),
            Msg::Listed(id, values) => self.requests.end(ctx, id, values),
            _ => {}
        }
    }

    pub fn on_timer(&mut self, ctx: &mut Ctx, timer: Timer) {
        match timer {
            Timer::AskAgain(id) => self.ask(ctx, id),
            Timer::GiveUp(id) => self.requests.give_up(ctx, id),
            _ => {}
        }
    }

    fn ask(&self, ctx: &mut Ctx, id: OperationId) {
        self.requests.ask(ctx, id, |ctx, operation| {
            if let Some((group, msg)) = self.request(operation) {
                ctx.cluster().group(group).iter().for_each(|node| ctx.send(*node, msg.clone()));
            }
        });
    }

    /// Returns the message for an operation, and the group that it is for; `None` if nobody understands the operation.
    fn request(&self, operation: &Operation) -> Option<(&'static str, Msg)> {
        let id = operation.id;
        Some(match &operation.op {
            Op::Append(partition, value) => {
                ("broker", Msg::Produce(partition.clone(), Record { operation: id, value: value.clone() }))
            }
            Op::Get(partition) if self.reads_views => ("consumer", Msg::List(id, partition.clone())),
            Op::Get(partition) => ("broker", Msg::List(id, partition.clone())),
            Op::Do(name, _) if &**name == "deploy" => ("consumer", Msg::Deploy(id)),
            Op::Do(name, _) if &**name == "rebuild" => ("consumer", Msg::Rebuild(id)),
            _ => return None,
        })
    }

    pub fn knows(&self) -> Vec<String> {
        self.requests.knows()
    }
}
