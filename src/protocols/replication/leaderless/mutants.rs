//! Common mistakes in leaderless stores, made on purpose.

use super::says::content;
use super::{
    ABD, Client, Config, Held, Leaderless, Msg, QUORUMS, Replica, SIBLINGS, SLOPPY, Versions, Write, store_rule,
};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use crate::versions::Siblings;
use crate::words::counted;
use pessimist_node::{Ctx, Datum, Effect, Key, Node, NodeId, retract, rule};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { MutantConfig { bug: Bug, store: Config } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A client waits for one confirmation too few: it acknowledges a write when `w - 1` replicas have stored it.
    AcknowledgesEarly,
    /// A replica stores whatever arrives last, without comparing versions. A late or repeated message, or a repair, can
    /// replace a new value with an old one.
    StoresBlindly,
    /// A replica keeps only one of two siblings.
    DropsSiblings,
    /// Hints are kept only in memory. If the substitute crashes, they are lost.
    ForgetsHints,
}

impl Mutation for Bug {
    type Protocol = Leaderless;
    type Config = MutantConfig;

    fn read(config: &MutantConfig) -> (Self, Config) {
        let MutantConfig { bug, mut store } = config.clone();
        if bug == Bug::AcknowledgesEarly {
            store.w = store.w.saturating_sub(1);
        }
        (bug, store)
    }

    fn on_message(&mut self, node: &mut Leaderless, ctx: &mut Ctx<Leaderless>, from: NodeId, mut msg: Msg) {
        match (&self, &mut *node, &mut msg) {
            (Bug::AcknowledgesEarly, Leaderless::Client(client), _) => return count_too_few(ctx, client, from, msg),
            (bug, Leaderless::Replica(replica), Msg::Store { key, held, .. } | Msg::Repair { key, held }) => {
                match bug {
                    Bug::StoresBlindly => forget_value(ctx, replica, key, held),
                    Bug::DropsSiblings => drop_sibling(ctx, replica, key, held),
                    Bug::AcknowledgesEarly | Bug::ForgetsHints => {}
                }
            }
            _ => {}
        }
        node.on_message(ctx, from, msg);
    }

    fn declare_breaks(&self, ctx: &mut Ctx<Mutant>, effects: &[Effect<Leaderless>]) {
        for effect in effects {
            if let (Bug::ForgetsHints, Effect::Write(Write { hint: Some(owner), key, held: Some(held) })) =
                (self, effect)
            {
                rule!(ctx, SLOPPY "2. Hint" Breaks: "by keeping {value} for {owner} without writing that to its disk",
                    value = content(ctx.cluster(), key, held), owner);
            }
        }
    }

    fn spoil(&mut self, _: &Ctx<Mutant>, mut effects: Vec<Effect<Leaderless>>) -> Vec<Effect<Leaderless>> {
        effects.retain(|effect| *self != Bug::ForgetsHints || !is_hint(effect));
        effects
    }
}

/// Passes a message to a client whose `w` is one too small, and takes back the reasons that name this number.
fn count_too_few(ctx: &mut Ctx<Leaderless>, client: &mut Client, from: NodeId, msg: Msg) {
    let (Msg::Stored { operation } | Msg::Fetched { operation, .. }) = msg else { return };
    let Some(pending) = client.pending.get(&operation).filter(|pending| !pending.returned) else {
        return client.on_message(ctx, from, msg);
    };
    let (is_read, confirms) = (pending.value.is_none(), matches!(msg, Msg::Stored { .. }));
    let stored = pending.stored.len() + usize::from(confirms && !pending.stored.contains(&from));
    client.on_message(ctx, from, msg);

    let has_finished = client.pending.get(&operation).is_none_or(|pending| pending.returned);
    if confirms || has_finished {
        retract!(ctx, QUORUMS "3. Store");
        retract!(ctx, SIBLINGS "1. Write");
        retract!(ctx, ABD "3. Write back");
    }

    let w = client.config.w + 1;
    if has_finished && stored < w && (confirms || !is_read) {
        store_rule!(ctx, client.config, is_read, Breaks: "by finishing after {stored}, although W is {w}",
            stored = counted(stored, "confirmation"));
    }
}

/// Makes a replica forget its values of a key, before it merges them with the received ones.
fn forget_value(ctx: &mut Ctx<Leaderless>, replica: &mut Replica, key: &Key, heard: &Held) {
    let Some(mut held) = replica.kept.held.remove(key) else { return };
    held.merge(heard);
    if held == *heard {
        return;
    }

    let cluster = ctx.cluster();
    match held {
        Held::Newest(_) => rule!(ctx, QUORUMS "4. Keep" Breaks: "by storing {old}, although it has the newer {new}",
            old = content(cluster, key, heard), new = content(cluster, key, &held)),
        Held::Siblings(_) => declare_lost_sibling(ctx, key, heard, &held),
    }
}

/// Deletes the side whose siblings have the lower dot, as if they had never been written.
fn drop_sibling(ctx: &mut Ctx<Leaderless>, replica: &mut Replica, key: &Key, heard: &mut Held) {
    let slot = replica.kept.held.entry(key.clone()).or_insert(Held::Siblings(Siblings::default()));
    let (Held::Siblings(mine), Held::Siblings(theirs)) = (slot, heard) else { return };
    let mut both = mine.clone();
    both.sync(theirs);
    if both.values().len() <= 1 {
        return;
    }

    let last = |siblings: &Siblings<Datum>| siblings.clocks().last().map(|clock| clock.dot);
    let (kept, dropped) = if last(&both) == last(theirs) { (theirs, mine) } else { (mine, theirs) };
    *dropped = Siblings::default();
    if *kept != both {
        declare_lost_sibling(ctx, key, &Held::Siblings(kept.clone()), &Held::Siblings(both));
    }
}

fn declare_lost_sibling(ctx: &mut Ctx<Leaderless>, key: &Key, kept: &Held, all: &Held) {
    rule!(ctx, SIBLINGS "2. Keep" Breaks: "by keeping {kept}, although the contexts leave {all}",
        kept = content(ctx.cluster(), key, kept), all = content(ctx.cluster(), key, all));
}

fn is_hint(effect: &Effect<Leaderless>) -> bool {
    matches!(effect, Effect::Write(write) if write.hint.is_some())
}
