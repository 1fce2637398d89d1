//! Common mistakes in services, made on purpose.

use super::{Config as CorrectConfig, Msg, Service};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Effect, LocalSpan, Node, NodeId, OperationId, SortedMap, node_value};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Faulty>;

settings_with_bug! { Config { bug: Bug, service: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A server confirms an order when it arrives, and not when it is done. The order can still be refused, dropped or lost in a crash.
    ConfirmsOnArrival,
    /// A server remembers only in memory which orders it has carried out. After a crash, it carries out a retry again.
    NeverSyncs,
    /// A server looks at the deadline when the work is done, and not before. So it saves only the answer.
    ChecksDeadlineLate,
}

node_value! {
    pub struct Faulty {
        bug: Bug,
        /// The uptime from which on nobody waits for an answer. Only for [`Bug::ChecksDeadlineLate`].
        until: SortedMap<(OperationId, u32), LocalSpan>,
    }
}

impl Mutation for Faulty {
    type Protocol = Service;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        let mut service = config.service.clone();
        service.deadlines &= config.bug != Bug::ChecksDeadlineLate;
        (Faulty { bug: config.bug, until: SortedMap::new() }, service)
    }

    fn on_message(&mut self, node: &mut Service, ctx: &mut Ctx<Service>, from: NodeId, msg: Msg) {
        if let (Service::Server(_), Msg::Request(request)) = (&*node, &msg) {
            let (id, attempt) = (request.id, request.attempt);
            match (self.bug, request.patience) {
                (Bug::ConfirmsOnArrival, _) if !request.op.is_read() => ctx.send(from, Msg::Answer(id, attempt)),
                (Bug::ChecksDeadlineLate, Some(patience)) => {
                    self.until.insert((id, attempt), ctx.uptime() + patience);
                }
                _ => {}
            }
        }
        node.on_message(ctx, from, msg);
    }

    fn spoil(&mut self, ctx: &Ctx<Mutant>, mut effects: Vec<Effect<Service>>) -> Vec<Effect<Service>> {
        match self.bug {
            Bug::ConfirmsOnArrival => {}
            Bug::NeverSyncs => effects.retain(|effect| !matches!(effect, Effect::Write(_) | Effect::Sync)),
            Bug::ChecksDeadlineLate => effects.retain(|effect| match effect {
                Effect::Send { msg: Msg::Answer(id, attempt), .. } => {
                    self.until.remove(&(*id, *attempt)).is_none_or(|until| ctx.uptime() <= until)
                }
                _ => true,
            }),
        }
        effects
    }
}
