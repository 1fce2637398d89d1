//! Common mistakes in transactions with a primary lock, made on purpose.

use super::table::Write;
use super::{Config as CorrectConfig, Msg, Percolator};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Effect, Node, NodeId};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, store: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A transaction commits without checking that its primary lock is still there. Somebody may have rolled it back.
    SkipsPrimaryCheck,
    /// A read ignores locks. It misses a transaction that is already committed, but not yet on every server.
    IgnoresLocks,
    /// A client that finds an abandoned lock removes it without asking the primary. The transaction may be committed.
    CleansAlone,
    /// A rollback leaves no record, so a late copy of a prewrite locks the key again.
    ForgetsRollbacks,
    /// The oracle does not write to its disk. After a crash it gives out the same timestamps again.
    ForgetsTimestamps,
}

impl Mutation for Bug {
    type Protocol = Percolator;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        (config.bug, config.store.clone())
    }

    fn on_message(&mut self, node: &mut Percolator, ctx: &mut Ctx<Percolator>, from: NodeId, mut msg: Msg) {
        match (&self, &mut msg) {
            (Bug::SkipsPrimaryCheck, Msg::Commit { is_primary, .. }) => *is_primary = false,
            (Bug::CleansAlone, Msg::Locked { key, lock, .. }) => lock.primary = key.clone(),
            (Bug::IgnoresLocks, Msg::Read { txn, key }) => {
                if let Percolator::Server(server) = node {
                    server.answer(ctx, from, *txn, key.clone());
                }
                return;
            }
            _ => {}
        }
        node.on_message(ctx, from, msg);
        if let (Bug::ForgetsRollbacks, Percolator::Server(server)) = (&self, node) {
            server.forget_rollbacks();
        }
    }

    fn spoil(&mut self, _: &Ctx<Mutant>, mut effects: Vec<Effect<Percolator>>) -> Vec<Effect<Percolator>> {
        if *self == Bug::ForgetsTimestamps {
            effects.retain(|effect| !matches!(effect, Effect::Write(Write::Allocate(_))));
        }
        effects
    }
}
