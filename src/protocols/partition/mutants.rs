//! Common mistakes in replicated logs, made on purpose.

use super::broker::Broker;
use super::{Config as CorrectConfig, Msg, Partition};
use crate::mutant::{self, Mutation, speak_first};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Effect, Node, NodeId};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, partition: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// The leader confirms a record when it has written it to its own log, before the in-sync replicas have it.
    ConfirmsEarly,
    /// The leader proposes each follower that fetches as an in-sync replica, although it has not caught up.
    AddsLaggards,
    /// The controller announces a decision before it is on its disk. After a crash it has forgotten who is in sync.
    AnnouncesEarly,
    /// A new leader knows only the numbers of the records that it has appended itself, so it appends a repeated record again.
    ForgetsNumbers,
}

impl Mutation for Bug {
    type Protocol = Partition;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        (config.bug, config.partition.clone())
    }

    fn on_message(&mut self, node: &mut Partition, ctx: &mut Ctx<Partition>, from: NodeId, msg: Msg) {
        let Partition::Broker(broker) = node else { return node.on_message(ctx, from, msg) };
        let had_led = broker.leads();
        let (operation, is_fetch) = match &msg {
            Msg::Produce(operation, ..) => (Some(*operation), false),
            msg => (None, matches!(msg, Msg::Fetch { .. })),
        };
        broker.on_message(ctx, from, msg);
        match (self, operation) {
            (Bug::ConfirmsEarly, Some(operation)) if had_led => ctx.send(from, Msg::Committed(operation)),
            (Bug::AddsLaggards, None) if had_led && is_fetch => propose(broker, ctx, from),
            (Bug::ForgetsNumbers, _) if !had_led => {
                if let Some(leader) = broker.leader_mut() {
                    leader.forget_numbers();
                }
            }
            _ => {}
        }
    }

    fn spoil(&mut self, ctx: &Ctx<Mutant>, effects: Vec<Effect<Partition>>) -> Vec<Effect<Partition>> {
        let is_controller = ctx.cluster().group("controller").contains(&ctx.me());
        if *self == Bug::AnnouncesEarly && is_controller { speak_first(effects) } else { effects }
    }
}

/// Proposes a follower without looking at its log.
fn propose(broker: &Broker, ctx: &mut Ctx<Partition>, replica: NodeId) {
    let known = broker.replica().leadership();
    if !known.in_sync.contains(&replica) {
        for controller in ctx.cluster().group("controller") {
            ctx.send(*controller, Msg::Join { version: known.version, replica });
        }
    }
}
