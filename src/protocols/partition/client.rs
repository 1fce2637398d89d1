//! A producer or reader. It does not know who leads, so it asks all brokers.

use super::{Ctx, Msg, Timer};
use crate::requests::{Requests, client_timer};
use pessimist_node::{Fact, Op, Operation, OperationId};

client_timer!(Timer);

pub fn on_operation(requests: &mut Requests, ctx: &mut Ctx, operation: Operation) {
    let id = operation.id;
    if !matches!(operation.op, Op::Append(..) | Op::Get(_)) {
        return ctx.observe(Fact::refused(id));
    }
    requests.begin(ctx, operation);
    ask(requests, ctx, id);
}

pub fn on_message(requests: &mut Requests, ctx: &mut Ctx, msg: Msg) {
    match msg {
        Msg::Committed(id) => requests.end(ctx, id, Default::default()),
        Msg::Contents(id, values) => requests.end(ctx, id, values),
        _ => {}
    }
}

pub fn on_timer(requests: &mut Requests, ctx: &mut Ctx, timer: Timer) {
    match timer {
        Timer::AskAgain(id) => ask(requests, ctx, id),
        Timer::GiveUp(id) => requests.give_up(ctx, id),
        _ => {}
    }
}

fn ask(requests: &Requests, ctx: &mut Ctx, id: OperationId) {
    requests.ask(ctx, id, |ctx, operation| {
        let msg = match &operation.op {
            Op::Append(key, value) => Msg::Produce(id, key.clone(), value.clone()),
            Op::Get(key) => Msg::Read(id, key.clone()),
            _ => return,
        };
        ctx.cluster().group("broker").iter().for_each(|broker| ctx.send(*broker, msg.clone()));
    });
}
