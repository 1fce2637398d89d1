//! Common mistakes in feeding copies, made on purpose.

use super::store::{Keeper, Write};
use super::{CAPTURE, COMPACTION, Config as CorrectConfig, Derived, Msg, OUTBOX, STORES, has_outbox};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Effect, LocalSpan, Node, NodeId, Op, rule};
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
            (Bug::IgnoresNumbers, Derived::Keeper(store), Msg::Change { number, op })
                if !store.needs((*number, *number)) =>
            {
                return apply_out_of_order(ctx, store, from, *number, op);
            }
            (Bug::IgnoresNumbers, Derived::Keeper(store), Msg::Skip { from: first, number, op })
                if !store.needs((*first, *number)) =>
            {
                return apply_out_of_order(ctx, store, from, *number, op);
            }
            (Bug::MarksBeforeSending, Derived::Relay(relay), Msg::Event { number, .. }) if relay.is_idle() => {
                rule!(ctx, OUTBOX "4. Mark" Breaks: "by marking message {number} as sent before it sends it");
                ctx.send(ctx.cluster().group(STORES)[0], Msg::Sent(*number));
            }
            _ => {}
        }
        node.on_message(ctx, from, msg);
    }

    fn declare_breaks(&self, ctx: &mut Ctx<Mutant>, effects: &[Effect<Derived>]) {
        match (self, effects) {
            (Bug::SavesPositionApart, [Effect::Write(Write { position: Some(at), change: Some(op), .. }), ..]) => {
                if has_outbox(ctx.cluster()) {
                    rule!(ctx, OUTBOX "3. Apply" Breaks: "by saving position {at} and {op} in two writes");
                } else {
                    rule!(ctx, CAPTURE "5. Save together" Breaks: "by saving position {at} and {op} in two writes");
                }
            }
            // Only the removal of a tombstone is written without a sync.
            (Bug::DropsTombstones, [Effect::Write(Write { removed: Some(number), .. })]) => {
                rule!(ctx, COMPACTION "2. Forget deletions late" Breaks:
                    "by dropping change {number}, a tombstone, at once");
            }
            _ => {}
        }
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

/// Makes a copy apply a change that it does not need next.
fn apply_out_of_order(ctx: &mut Ctx<Derived>, store: &mut Keeper, from: NodeId, number: u64, op: &Op) {
    let position = store.position();
    if has_outbox(ctx.cluster()) {
        rule!(ctx, OUTBOX "3. Apply" Breaks: "by applying message {number}, although its position is {position}");
    } else {
        rule!(ctx, CAPTURE "4. Apply in order" Breaks:
            "by applying change {number}, although its position is {position}");
    }

    store.follow(ctx, number, op.clone());
    ctx.send(from, Msg::Confirm(store.position()));
}
