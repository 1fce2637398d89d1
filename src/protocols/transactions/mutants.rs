//! Common mistakes in databases with transactions, made on purpose.

use super::server::Server;
use super::storage::Write;
use super::{
    COMMIT, Config as CorrectConfig, Isolation, LOCKING, Msg, SERIALIZABLE, SNAPSHOT, Timestamp, Transactions, Txn,
    name,
};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Effect, Key, Node, NodeId, retract, rule, rule_log};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, store: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A server votes yes, but does not write its prepare record to the disk. After a crash it has forgotten the transaction.
    VoteNotPersisted,
    /// A server that has been in doubt for a while aborts on its own.
    DecidesAlone,
    /// Each server shows its own last commit, so the reads of a transaction belong to different moments.
    OwnSnapshots,
    /// Reads of keys without a value are not tracked, so serializable snapshot isolation overlooks inserts.
    OverlooksInserts,
    /// A server releases the lock of a reader as soon as it has answered.
    UnlocksEarly,
}

impl Mutation for Bug {
    type Protocol = Transactions;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        (config.bug, config.store.clone())
    }

    fn on_message(&mut self, node: &mut Transactions, ctx: &mut Ctx<Transactions>, from: NodeId, mut msg: Msg) {
        if let (Bug::OwnSnapshots, Msg::Value { txn, snapshot, .. }) = (*self, &mut msg) {
            hide_snapshot(ctx, node, *txn, snapshot);
        }

        let Transactions::Server(server) = node else { return node.on_message(ctx, from, msg) };
        match (*self, &mut msg) {
            (Bug::OwnSnapshots, _) => use_own_snapshot(ctx, server, from, msg),
            (Bug::OverlooksInserts, Msg::Read { txn, key, .. }) if !server.has(key) => {
                let (txn, key) = (*txn, key.clone());
                server.on_message(ctx, from, msg);
                if server.overlook(txn, &key) {
                    rule!(ctx, SERIALIZABLE "2. Track" Breaks: "by forgetting {txn}'s read of {key}, a missing row",
                        txn = name(txn));
                }
            }
            (Bug::UnlocksEarly, Msg::Read { txn, key, .. }) => {
                let (txn, key) = (*txn, key.clone());
                server.on_message(ctx, from, msg);
                declare_early_unlock(ctx, server, txn, &key);
                server.unlock(ctx, txn);
            }
            (Bug::UnlocksEarly, Msg::Commit { part, .. } | Msg::Prepare { part, .. }) => {
                Arc::make_mut(part).reads.clear();
                server.on_message(ctx, from, msg);
            }
            (Bug::DecidesAlone, Msg::Decision { txn, .. }) if from == ctx.me() => {
                if !server.storage().ended.contains_key(txn) {
                    rule!(ctx, COMMIT "5. Wait" Breaks: "by aborting {txn} on its own, although it has voted yes",
                        txn = name(*txn));
                }
                server.on_message(ctx, from, msg);
                retract!(ctx, COMMIT "4. Finish");
            }
            (Bug::VoteNotPersisted, Msg::Decision { txn, commit: Some(_) }) if !server.is_too_late(*txn) => {
                rule!(ctx, COMMIT "4. Finish" Breaks: "by committing {txn} without its part, which a crash has lost",
                    txn = name(*txn));
                server.on_message(ctx, from, msg);
            }
            _ => server.on_message(ctx, from, msg),
        }
    }

    fn declare_breaks(&self, ctx: &mut Ctx<Mutant>, effects: &[Effect<Transactions>]) {
        for effect in effects {
            match (self, effect) {
                (Bug::VoteNotPersisted, Effect::Write(Write::Promise { txn, .. })) => {
                    rule!(ctx, COMMIT "2. Vote" Breaks: "by voting yes on {txn} without writing its part to its disk",
                        txn = name(*txn));
                }
                (Bug::DecidesAlone, Effect::Send { msg: Msg::WhatAbout { txn }, .. }) => {
                    rule!(ctx, COMMIT "5. Wait" Breaks: "by giving up on {txn}, instead of asking for the decision",
                        txn = name(*txn));
                }
                _ => {}
            }
        }
    }

    fn spoil(&mut self, ctx: &Ctx<Mutant>, effects: Vec<Effect<Transactions>>) -> Vec<Effect<Transactions>> {
        let spoilt = effects.into_iter().filter_map(|effect| match (&self, effect) {
            (Bug::VoteNotPersisted, Effect::Write(Write::Promise { .. })) => None,
            (Bug::DecidesAlone, Effect::Send { msg: Msg::WhatAbout { txn }, .. }) => {
                Some(Effect::Send { to: ctx.me(), msg: Msg::Decision { txn, commit: None } })
            }
            (_, effect) => Some(effect),
        });
        spoilt.collect()
    }
}

/// Hides from a client which snapshot a value belongs to.
fn hide_snapshot(ctx: &mut Ctx<Transactions>, node: &Transactions, txn: Txn, snapshot: &mut Option<Timestamp>) {
    if let (Transactions::Client(client), Some(at)) = (node, snapshot.take())
        && client.lacks_snapshot(txn)
    {
        rule!(ctx, SNAPSHOT "2. Begin" Breaks: "by forgetting that {txn} has snapshot {at}", txn = name(txn));
    }
}

/// Lets a server handle a message, but hides the snapshot of a read from it.
fn use_own_snapshot(ctx: &mut Ctx<Transactions>, server: &mut Server, from: NodeId, mut msg: Msg) {
    if let Msg::Read { txn, key, snapshot } = &mut msg
        && let Some(own) = snapshot.take()
        && rule_log(ctx).is_some()
    {
        declare_wrong_snapshot(ctx, server, *txn, key, own);
    }

    // The server takes a commit without a snapshot for one without reads, but the client may have forgotten its snapshot.
    let lacks_snapshot = matches!(&msg, Msg::Commit { part, .. } if part.snapshot.is_none());
    server.on_message(ctx, from, msg);
    if lacks_snapshot {
        retract!(ctx, SNAPSHOT "5. Commit");
    }
}

/// Declares a read that may show another version than its transaction's snapshot `own` has.
fn declare_wrong_snapshot(ctx: &mut Ctx<Transactions>, server: &Server, txn: Txn, key: &Key, own: Timestamp) {
    if server.is_too_late(txn) {
        return;
    }

    let storage = server.storage();
    if storage.promised.values().any(|part| part.written_keys().contains(key)) {
        rule!(ctx, SNAPSHOT "3. Read" Breaks: "by forgetting snapshot {own} of {txn}, whose read of {key} must wait",
            txn = name(txn));
    } else if let Some(newer) = storage.newer(key, own).next() {
        rule!(ctx, SNAPSHOT "3. Read" Breaks: "by showing {txn} version {at} of {key}, newer than its snapshot {own}",
            txn = name(txn), at = newer.at);
    }
}

/// Declares what a server is about to forget of a transaction that has just asked for a key.
fn declare_early_unlock(ctx: &mut Ctx<Transactions>, server: &Server, txn: Txn, key: &Key) {
    if server.is_too_late(txn) {
        return;
    }

    match (server.isolation(), server.has_waiting(txn)) {
        (Isolation::Locks, false) => rule!(ctx, LOCKING "4. Hold" Breaks:
            "by releasing {txn}'s lock on {key}, although {txn} has not ended", txn = name(txn)),
        (Isolation::Locks, true) => rule!(ctx, LOCKING "3. Wait" Breaks:
            "by dropping a request of {txn} that waits for a lock", txn = name(txn)),
        (Isolation::Serializable, _) => rule!(ctx, SERIALIZABLE "2. Track" Breaks:
            "by forgetting {txn}'s read of {key}, although {txn} has not ended", txn = name(txn)),
        (Isolation::Snapshot, true) => retract!(ctx, SNAPSHOT "3. Read"),
        _ => {}
    }
}
