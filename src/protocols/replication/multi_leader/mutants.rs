//! Common mistakes with several leaders, made on purpose.

use super::{Config as Settings, Leader, MULTI_LEADER, Msg, MultiLeader, Request, Resolve, Write, says};
use crate::mutant::{self, Mutation};
use crate::replication::phrases::{assignment, short};
use crate::settings::settings_with_bug;
use crate::words::counted;
use pessimist_node::{Ctx, Datum, Effect, Node, NodeId, Op, retract, rule};
use serde::{Deserialize, Serialize};
use std::slice;

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, multi_leader: Settings } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A leader assumes that each client has seen everything that the leader holds, so it detects no conflict between
    /// two of its own clients (against Preguica and others, 2010). The first client's write is lost, although the
    /// second had not seen it.
    OverwritesUnseen,
    /// A write gets a new timestamp at each leader where it arrives. Each leader keeps the write that arrived last, so
    /// they do not converge.
    StampsOnArrival,
    /// A leader sends only its own writes. In a ring, they reach only the next leader.
    DropsForwarded,
    /// A leader acknowledges and sends writes that are still in its disk's cache (scenario `replication/star-hub`).
    /// After a crash, it uses the same numbers for other writes, and a leader that has one write with a number ignores
    /// the other.
    NeverSyncs,
    /// A leader forwards every write, even if it has seen it before. In a ring, each write circles for ever.
    ForwardsForever,
}

impl Mutation for Bug {
    type Protocol = MultiLeader;
    type Config = Config;

    fn read(config: &Config) -> (Self, Settings) {
        (config.bug, config.multi_leader.clone())
    }

    fn on_message(&mut self, node: &mut MultiLeader, ctx: &mut Ctx<MultiLeader>, from: NodeId, mut msg: Msg) {
        let MultiLeader::Leader(leader) = node else { return node.on_message(ctx, from, msg) };
        let has_wrong_stamps = *self == Bug::StampsOnArrival && leader.config.resolve == Resolve::LastWriteWins;
        let is_old = matches!(&msg, Msg::Update(write) if leader.applied().contains(write.dot));

        self.spoil_message(ctx, leader, &mut msg);
        node.on_message(ctx, from, msg);

        // The first reason would name a time of arrival as a timestamp. The second would say that it ignores the write.
        if has_wrong_stamps {
            retract!(ctx, MULTI_LEADER "5. Resolve");
        }
        if *self == Bug::ForwardsForever && is_old {
            retract!(ctx, MULTI_LEADER "4. Apply");
        }
    }

    fn declare_breaks(&self, ctx: &mut Ctx<Mutant>, effects: &[Effect<MultiLeader>]) {
        let (cluster, me) = (ctx.cluster(), ctx.me());
        let is_foreign = |write: &&Write| write.dot.server != me;
        for effect in effects {
            match (self, effect) {
                (Bug::DropsForwarded, Effect::Send { to, msg: Msg::Update(write) }) if is_foreign(&write) => {
                    rule!(ctx, MULTI_LEADER "3. Send" Breaks: "by not forwarding the write {dot} to {to}",
                        dot = says::dot(cluster, write.dot), to);
                }
                (Bug::DropsForwarded, Effect::Send { to, msg: Msg::Missing(writes) })
                    if writes.iter().any(|it| is_foreign(&it)) =>
                {
                    rule!(ctx, MULTI_LEADER "6. Repair" Breaks: "by leaving out {writes} that {to} lacks",
                        writes = counted(writes.iter().filter(is_foreign).count(), "write"), to);
                }
                (Bug::NeverSyncs, Effect::Write(write)) if !is_foreign(&write) && effects.iter().any(is_reply) => {
                    rule!(ctx, MULTI_LEADER "2. Write" Breaks:
                        "by acknowledging {write}, with the dot {dot}, without a sync",
                        write = assignment(cluster, &write.key, &write.value), dot = says::dot(cluster, write.dot));
                }
                _ => {}
            }
        }
    }

    fn spoil(&mut self, ctx: &Ctx<Mutant>, effects: Vec<Effect<MultiLeader>>) -> Vec<Effect<MultiLeader>> {
        effects.into_iter().filter_map(|effect| self.spoil_effect(ctx.me(), effect)).collect()
    }
}

impl Bug {
    /// Changes a message that a leader receives, or forwards it.
    fn spoil_message(self, ctx: &mut Ctx<MultiLeader>, leader: &Leader, msg: &mut Msg) {
        match (self, msg) {
            (Bug::OverwritesUnseen, Msg::Request(request)) => cover_everything(ctx, leader, request),
            (Bug::StampsOnArrival, Msg::Update(write)) => stamp_anew(ctx, leader, write),
            (Bug::StampsOnArrival, Msg::Missing(writes)) => {
                writes.iter_mut().for_each(|write| stamp_anew(ctx, leader, write));
            }
            (Bug::ForwardsForever, Msg::Update(write)) => forward(ctx, leader, write),
            _ => {}
        }
    }

    /// Changes or removes an effect that a leader requested.
    fn spoil_effect(self, me: NodeId, effect: Effect<MultiLeader>) -> Option<Effect<MultiLeader>> {
        match (self, effect) {
            (Bug::DropsForwarded, Effect::Send { msg: Msg::Update(write), .. }) if write.dot.server != me => None,
            (Bug::DropsForwarded, Effect::Send { to, msg: Msg::Missing(mut writes) }) => {
                writes.retain(|write| write.dot.server == me);
                Some(Effect::Send { to, msg: Msg::Missing(writes) })
            }
            (Bug::NeverSyncs, Effect::Sync) => None,
            (_, effect) => Some(effect),
        }
    }
}

/// Replaces the context of a request by one that covers all writes of the leader.
fn cover_everything(ctx: &mut Ctx<MultiLeader>, leader: &Leader, request: &mut Request) {
    if let Op::Put(key, _) | Op::Delete(key) = &request.op
        && leader.config.resolve != Resolve::LastWriteWins
        && !leader.taken.contains(&request.operation)
        && let Some(held) = leader.held.get(key)
        && let Some(unseen) = held.beyond(&request.context).find(|value| **value != Datum::Absent)
    {
        rule!(ctx, MULTI_LEADER "5. Resolve" Breaks:
            "by dropping {unseen}, although the client's context does not cover it",
            unseen = short(ctx.cluster(), unseen));
    }
    request.context = leader.applied().clone();
}

/// Replaces the timestamp of a write by the time of its arrival.
fn stamp_anew(ctx: &mut Ctx<MultiLeader>, leader: &Leader, write: &mut Write) {
    let now = ctx.now();
    let held = leader.held.get(&write.key).and_then(|held| held.stamp());
    let changes_the_winner = (held > Some((write.stamp, write.dot))) != (held > Some((now, write.dot)));
    if leader.config.resolve == Resolve::LastWriteWins && changes_the_winner && !leader.applied().contains(write.dot)
    {
        rule!(ctx, MULTI_LEADER "5. Resolve" Breaks:
            "by comparing the time of arrival of {write}, {now}, not its timestamp {stamp}",
            write = says::writes(&leader.config, ctx.cluster(), slice::from_ref(write)), now, stamp = write.stamp);
    }
    write.stamp = now;
}

/// Sends a write to all neighbours, even if it is not new.
fn forward(ctx: &mut Ctx<MultiLeader>, leader: &Leader, write: &Write) {
    let targets = leader.targets(ctx);
    if leader.applied().contains(write.dot) && !targets.is_empty() {
        rule!(ctx, MULTI_LEADER "3. Send" Breaks: "by forwarding {write}, although this write is not new to it",
            write = says::writes(&leader.config, ctx.cluster(), slice::from_ref(write)));
    }
    targets.into_iter().for_each(|target| ctx.send(target, Msg::Update(write.clone())));
}

fn is_reply(effect: &Effect<MultiLeader>) -> bool {
    matches!(effect, Effect::Send { msg: Msg::Reply { .. }, .. })
}
