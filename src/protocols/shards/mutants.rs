//! Common mistakes in moving shards, made on purpose.

use super::config::Name;
use super::says::shards_of;
use super::server::Server;
use super::storage::{Entry, Write};
use super::{Config as CorrectConfig, MOVE, Msg, Shards};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Effect, Node, NodeId, SortedMap, retract, rule};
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
                serve_late(server, ctx, from, msg)
            }
            (_, node, msg) => node.on_message(ctx, from, msg),
        }
    }

    fn declare_breaks(&self, ctx: &mut Ctx<Mutant>, effects: &[Effect<Shards>]) {
        // A repeated order or acknowledgement writes nothing, so the reasons of its step are true.
        let Some(entries) = effects.iter().find_map(written_entries) else { return };
        let has_deleted = entries.values().any(|entry| matches!(entry, Entry::Gone { to, .. } if to.version > 1));

        match (self, effects.last()) {
            (Bug::FreezesLate, Some(Effect::Send { to, msg: Msg::HandOver { shards, .. } })) => {
                retract!(ctx, MOVE "2. Stop");
                rule!(ctx, MOVE "2. Stop": "sends {shards} to {to}, but will answer until {to} acknowledges",
                    shards = shards_of(shards.len()), to);
            }
            (Bug::ForgetsMoves, Some(Effect::Send { to, msg: Msg::HandOver { shards, .. } })) => {
                rule!(ctx, MOVE "2. Stop" Breaks: "by sending {shards} to {to} without a note of that on its disk",
                    shards = shards_of(shards.len()), to);
            }
            (Bug::ForgetsMoves, _) if has_deleted => {
                rule!(ctx, MOVE "4. Delete" Breaks: "by deleting its copy only from its memory, not from its disk");
            }
            _ => {}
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

/// Serves a request as if the server still answered for the shards that are leaving.
fn serve_late(server: &mut Server, ctx: &mut Ctx<Shards>, from: NodeId, msg: Msg) {
    let Msg::Request { op, .. } = &msg else { return };
    let new_owner = op.key().and_then(|key| server.new_owner(key));

    ctx.with(
        |ctx| server.as_owner(|server| server.on_message(ctx, from, msg)),
        |ctx, effect| {
            if let (Some(owner), Effect::Send { msg: Msg::Answer(..), .. }) = (new_owner, &effect) {
                rule!(ctx, MOVE "5. Redirect" Breaks:
                    "by answering {from}, although it has sent the shard to {owner}", from, owner);
            }
            ctx.effect(effect);
        },
    );
}

fn written_entries(effect: &Effect<Shards>) -> Option<&SortedMap<Name, Entry>> {
    match effect {
        Effect::Write(Write::Entries(entries)) => Some(entries),
        _ => None,
    }
}
