//! Common mistakes in moving shards, made on purpose.

use super::storage::{Entry, Write};
use super::{Config as CorrectConfig, Msg, Shards};
use crate::mutant::{self, Mutation, settings_with_bug};
use pessimist_node::{Ctx, Effect, Node, NodeId};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, shards: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// The old owner answers until the new one has the data. What it writes in between stays behind.
    FreezesLate,
    /// The old owner does not write to its disk that a shard has left. After a crash it answers for the shard again.
    ForgetsMoves,
    /// The answers that were given do not move with the shard. A request that is repeated is executed again.
    LeavesAnswers,
    /// A server believes a client with an old map, and answers for a shard that it has given away.
    BelievesClients,
}

impl Mutation for Bug {
    type Protocol = Shards;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        let Config { bug, mut shards } = config.clone();
        shards.moving_answers &= bug != Bug::LeavesAnswers;
        shards.owner_check &= bug != Bug::BelievesClients;
        (bug, shards)
    }

    fn on_message(&mut self, node: &mut Shards, ctx: &mut Ctx<Shards>, from: NodeId, msg: Msg) {
        match (self, node, msg) {
            (Bug::FreezesLate, Shards::Server(server), msg @ Msg::Request { .. }) => {
                server.as_owner(|server| server.on_message(ctx, from, msg));
            }
            (_, node, msg) => node.on_message(ctx, from, msg),
        }
    }

    fn spoil(&mut self, _: &Ctx<Mutant>, mut effects: Vec<Effect<Shards>>) -> Vec<Effect<Shards>> {
        if *self == Bug::ForgetsMoves {
            for effect in &mut effects {
                if let Effect::Write(Write::Entries(entries)) = effect {
                    // A server's first write also says who has the shards that it does not have.
                    entries.retain(|_, entry| matches!(entry, Entry::Here { .. }) || entry.version() == 1);
                }
            }
        }
        effects
    }
}
