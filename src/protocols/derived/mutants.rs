//! Common mistakes in feeding copies, made on purpose.

use super::store::Write;
use super::{Config as CorrectConfig, Derived, Msg, STORES};
use crate::mutant::{self, Mutation, settings_with_bug};
use pessimist_node::{Ctx, Effect, LocalSpan, Node, NodeId};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, stores: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A copy saves its position first, and the data with a second write. A crash in between loses the change.
    SavesPositionApart,
    /// A copy applies every change that arrives, also one that it has replaced already.
    IgnoresNumbers,
    /// The log drops a tombstone at once, and not after a while. A copy that did not hear of the deletion never will.
    DropsTombstones,
    /// The relay marks an event as sent before the stores have it. If it then crashes, nobody publishes the event.
    MarksBeforeSending,
}

impl Mutation for Bug {
    type Protocol = Derived;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        let mut stores = config.stores.clone();
        if config.bug == Bug::DropsTombstones {
            stores.tombstones = stores.tombstones.map(|_| LocalSpan::ZERO);
        }
        (config.bug, stores)
    }

    fn on_message(&mut self, node: &mut Derived, ctx: &mut Ctx<Derived>, from: NodeId, msg: Msg) {
        match (&self, &mut *node, &msg) {
            (
                Bug::IgnoresNumbers,
                Derived::Keeper(store),
                Msg::Change { number, op } | Msg::Skip { number, op, .. },
            ) => {
                store.follow(ctx, *number, op.clone());
                return ctx.send(from, Msg::Confirm(store.position()));
            }
            (Bug::MarksBeforeSending, Derived::Relay(relay), Msg::Event { number, .. }) if relay.is_idle() => {
                ctx.send(ctx.cluster().group(STORES)[0], Msg::Sent(*number));
            }
            _ => {}
        }
        node.on_message(ctx, from, msg);
    }

    fn spoil(&mut self, _: &Ctx<Mutant>, effects: Vec<Effect<Derived>>) -> Vec<Effect<Derived>> {
        let spoilt = effects.into_iter().flat_map(|effect| match effect {
            Effect::Write(Write { position: Some(position), change, .. }) if *self == Bug::SavesPositionApart => {
                let first = Write { position: Some(position), ..Write::default() };
                let second = Write { change, ..Write::default() };
                vec![Effect::Write(first), Effect::Sync, Effect::Write(second)]
            }
            effect => vec![effect],
        });
        spoilt.collect()
    }
}
