//! Common mistakes in the exchange of changes, made on purpose.

use super::change::Id;
use super::sync::{Heads, Msg};
use super::{Config as CorrectConfig, Document};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Effect, Fact, NodeId, SortedSet, node_value};
use serde::Deserialize;

pub type Mutant = mutant::Mutant<Mistake>;

settings_with_bug! { Config { bug: Bug, document: CorrectConfig } }

node_value! {
    #[derive(Copy, Deserialize)]
    pub enum Bug {
        /// A device says "ok" before the change is on its disk.
        RepliesBeforeSync,
        /// A device believes that the filter of the other one is exact, and never asks for a change that it has hidden.
        TrustsFilter,
        /// A device remembers what it has sent as if it had arrived, and never sends it again.
        RemembersSent,
        /// A device names only one of its latest changes, as if there were always a single last one.
        NamesOneHead,
    }

    /// A bug, with what a device remembers because of it.
    pub struct Mistake {
        bug: Bug,
        sent: SortedSet<(NodeId, Id)>,
    }
}

impl Mutation for Mistake {
    type Protocol = Document;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        (Mistake { bug: config.bug, sent: SortedSet::new() }, config.document.clone())
    }

    fn spoil(&mut self, _: &Ctx<Mutant>, effects: Vec<Effect<Document>>) -> Vec<Effect<Document>> {
        match self.bug {
            Bug::RepliesBeforeSync => {
                let is_reply = |effect: &Effect<Document>| matches!(effect, Effect::Observe(Fact::Returned { .. }));
                let (replies, rest): (Vec<_>, Vec<_>) = effects.into_iter().partition(is_reply);
                replies.into_iter().chain(rest).collect()
            }
            Bug::TrustsFilter => {
                let asks = |effect: &Effect<Document>| matches!(effect, Effect::Send { msg: Msg::Needs(_), .. });
                effects.into_iter().filter(|effect| !asks(effect)).collect()
            }
            Bug::RemembersSent => effects.into_iter().map(|effect| self.send_once(effect)).collect(),
            Bug::NamesOneHead => effects.into_iter().map(name_one).collect(),
        }
    }
}

impl Mistake {
    /// Removes the changes that a device has sent before from a message.
    fn send_once(&mut self, effect: Effect<Document>) -> Effect<Document> {
        let Effect::Send { to, msg: Msg::Changes(changes) } = effect else { return effect };
        let new = changes.iter().filter(|change| self.sent.insert((to, Id::from_change(change)))).cloned();
        Effect::Send { to, msg: Msg::Changes(new.collect()) }
    }
}

/// Removes all heads except the first one from a message.
fn name_one(effect: Effect<Document>) -> Effect<Document> {
    let Effect::Send { to, msg: Msg::Heads(heads) } = effect else { return effect };
    let latest = heads.latest.iter().copied().take(1).collect();
    Effect::Send { to, msg: Msg::Heads(Heads { latest, ..heads }) }
}
