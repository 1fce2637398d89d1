//! A client: adds records to the log with the time at which they happened, and reads results.

use super::{Ctx, Msg, Record, Timer, owner};
use crate::requests::{Requests, client_timer};
use pessimist_node::{Fact, LocalSpan, LocalTime, Op, Operation, OperationId, SortedMap, node_value};

node_value! {
    pub struct Client {
        requests: Requests,
        /// The time at which each record happened. It stays the same if the record is sent again.
        times: SortedMap<OperationId, LocalTime>,
    }
}

client_timer!(Timer);

impl Client {
    pub fn new(patience: LocalSpan) -> Self {
        Client { requests: Requests::new(patience), times: SortedMap::new() }
    }

    pub fn on_operation(&mut self, ctx: &mut Ctx, operation: Operation) {
        let id = operation.id;
        if !matches!(operation.op, Op::Append(..) | Op::Get(_)) {
            return ctx.observe(Fact::refused(id));
        }
        self.times.insert(id, ctx.now());
        self.requests.begin(ctx, operation);
        self.ask(ctx, id);
    }

    pub fn on_message(&mut self, ctx: &mut Ctx, msg: Msg) {
        let (id, value) = match msg {
            Msg::Appended(id) => (id, Default::default()),
            Msg::Value(id, value) => (id, value),
            _ => return,
        };
        self.times.remove(&id);
        self.requests.end(ctx, id, value);
    }

    pub fn on_timer(&mut self, ctx: &mut Ctx, timer: Timer) {
        match timer {
            Timer::AskAgain(id) => self.ask(ctx, id),
            Timer::GiveUp(id) => {
                self.times.remove(&id);
                self.requests.give_up(ctx, id);
            }
            _ => {}
        }
    }

    fn ask(&mut self, ctx: &mut Ctx, id: OperationId) {
        let time = self.times.get(&id).copied().unwrap_or_default();
        self.requests.ask(ctx, id, |ctx, operation| match &operation.op {
            Op::Append(key, value) => {
                let record = Record { operation: id, key: key.clone(), value: value.clone(), time };
                ctx.send(owner(ctx.cluster(), "source", key), Msg::Append(record));
            }
            Op::Get(key) => ctx.send(owner(ctx.cluster(), "operator", key), Msg::Read(id, key.clone())),
            _ => {}
        });
    }

    pub fn knows(&self) -> Vec<String> {
        self.requests.knows()
    }
}
