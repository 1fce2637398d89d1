//! Common mistakes in leaderless stores, made on purpose.

use super::{Config, Held, Leaderless, Msg, Replica};
use crate::mutant::{self, Mutation, settings_with_bug};
use crate::versions::Siblings;
use pessimist_node::{Ctx, Datum, Effect, Node, NodeId};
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
        if let Leaderless::Replica(replica) = node {
            self.spoil_message(replica, &mut msg);
        }
        node.on_message(ctx, from, msg);
    }

    fn spoil(&mut self, _: &Ctx<Mutant>, mut effects: Vec<Effect<Leaderless>>) -> Vec<Effect<Leaderless>> {
        effects.retain(|effect| *self != Bug::ForgetsHints || !is_hint(effect));
        effects
    }
}

impl Bug {
    /// Changes the replica's data, or the incoming message, before the replica merges the two.
    fn spoil_message(self, replica: &mut Replica, msg: &mut Msg) {
        let (Msg::Store { key, held, .. } | Msg::Repair { key, held }) = msg else { return };
        match self {
            Bug::StoresBlindly => drop(replica.kept.held.remove(key)),
            Bug::DropsSiblings => {
                let slot = replica.kept.held.entry(key.clone()).or_insert(Held::Siblings(Siblings::default()));
                if let (Held::Siblings(mine), Held::Siblings(theirs)) = (slot, held) {
                    let mut both = mine.clone();
                    both.sync(theirs);
                    let last = |siblings: &Siblings<Datum>| siblings.clocks().last().map(|clock| clock.dot);
                    // Delete the sibling with the lower dot, as if it had never been written.
                    match both.values().len() > 1 {
                        true if last(&both) == last(theirs) => *mine = Siblings::default(),
                        true => *theirs = Siblings::default(),
                        false => {}
                    }
                }
            }
            _ => {}
        }
    }
}

fn is_hint(effect: &Effect<Leaderless>) -> bool {
    matches!(effect, Effect::Write(write) if write.hint.is_some())
}
