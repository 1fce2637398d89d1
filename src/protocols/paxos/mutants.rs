//! Common mistakes in Paxos, made on purpose.

use super::{Config as CorrectConfig, Msg, Paxos};
use crate::mutant::{self, Mutation, settings_with_bug};
use pessimist_node::{Ctx, Effect, Node, NodeId};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, paxos: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A proposer asks for its own value, whatever the acceptors have voted for before.
    OwnValue,
    /// An acceptor votes in an earlier ballot than the one that it has promised to take part in.
    BreaksPromises,
    /// An acceptor keeps its promises and votes in memory only. A crash deletes them.
    ForgetsVotes,
}

impl Mutation for Bug {
    type Protocol = Paxos;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        (config.bug, config.paxos.clone())
    }

    fn on_message(&mut self, node: &mut Paxos, ctx: &mut Ctx<Paxos>, from: NodeId, mut msg: Msg) {
        match (&self, &mut *node, &mut msg) {
            (Bug::OwnValue, _, Msg::Promise(_, vote)) => *vote = None,
            (Bug::BreaksPromises, Paxos::Acceptor(notes), Msg::Accept(_)) => notes.ballot = None,
            _ => {}
        }
        node.on_message(ctx, from, msg);
    }

    fn spoil(&mut self, ctx: &Ctx<Mutant>, mut effects: Vec<Effect<Paxos>>) -> Vec<Effect<Paxos>> {
        if *self == Bug::ForgetsVotes && ctx.cluster().group(super::ACCEPTORS).contains(&ctx.me()) {
            effects.retain(|effect| !matches!(effect, Effect::Write(_) | Effect::Sync));
        }
        effects
    }
}
