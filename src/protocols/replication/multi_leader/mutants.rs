//! Common mistakes with several leaders, made on purpose.

use super::{Config as Settings, Leader, Msg, MultiLeader};
use crate::mutant::{self, Mutation, settings_with_bug};
use pessimist_node::{Ctx, Effect, Node, NodeId};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, multi_leader: Settings } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A leader assumes that each client has seen everything that the leader holds, so it detects no conflict between
    /// two of its own clients (against Preguica and others, 2010). The first client's write is lost, although the
    /// second had not seen it.
    OverwritesUnseen,
    /// A write gets a new timestamp at each leader where it arrives. Each leader keeps the write that arrived last, so
    /// they do not converge.
    StampsOnArrival,
    /// A leader sends only its own writes. In a ring, they reach only the next leader.
    DropsForwarded,
    /// A leader acknowledges and sends writes that are still in its disk's cache (scenario `replication/star-hub`).
    /// After a crash, it uses the same numbers for other writes, and a leader that has one write with a number ignores
    /// the other.
    NeverSyncs,
    /// A leader forwards every write, even if it has seen it before. In a ring, each write circles for ever.
    ForwardsForever,
}

impl Mutation for Bug {
    type Protocol = MultiLeader;
    type Config = Config;

    fn read(config: &Config) -> (Self, Settings) {
        (config.bug, config.multi_leader.clone())
    }

    fn on_message(&mut self, node: &mut MultiLeader, ctx: &mut Ctx<MultiLeader>, from: NodeId, mut msg: Msg) {
        if let MultiLeader::Leader(leader) = node {
            self.spoil_message(ctx, leader, &mut msg);
        }
        node.on_message(ctx, from, msg);
    }

    fn spoil(&mut self, ctx: &Ctx<Mutant>, effects: Vec<Effect<MultiLeader>>) -> Vec<Effect<MultiLeader>> {
        effects.into_iter().filter_map(|effect| self.spoil_effect(ctx.me(), effect)).collect()
    }
}

impl Bug {
    /// Changes a message that a leader receives, or forwards it.
    fn spoil_message(self, ctx: &mut Ctx<MultiLeader>, leader: &Leader, msg: &mut Msg) {
        match (self, msg) {
            (Bug::OverwritesUnseen, Msg::Request(request)) => request.context = leader.applied().clone(),
            (Bug::StampsOnArrival, Msg::Update(write)) => write.stamp = ctx.now(),
            (Bug::StampsOnArrival, Msg::Missing(writes)) => {
                writes.iter_mut().for_each(|write| write.stamp = ctx.now());
            }
            (Bug::ForwardsForever, msg @ Msg::Update(_)) => {
                leader.targets(ctx).into_iter().for_each(|target| ctx.send(target, msg.clone()));
            }
            _ => {}
        }
    }

    /// Changes or removes an effect that a leader requested.
    fn spoil_effect(self, me: NodeId, effect: Effect<MultiLeader>) -> Option<Effect<MultiLeader>> {
        match (self, effect) {
            (Bug::DropsForwarded, Effect::Send { msg: Msg::Update(write), .. }) if write.dot.server != me => None,
            (Bug::DropsForwarded, Effect::Send { to, msg: Msg::Missing(mut writes) }) => {
                writes.retain(|write| write.dot.server == me);
                Some(Effect::Send { to, msg: Msg::Missing(writes) })
            }
            (Bug::NeverSyncs, Effect::Sync) => None,
            (_, effect) => Some(effect),
        }
    }
}
