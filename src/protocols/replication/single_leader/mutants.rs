//! Common mistakes in failover, made on purpose.

use super::messages::{Epoch, Msg, Place};
use super::storage::Write;
use super::{Config as LeaderConfig, FAILOVER, Monitor, REPLICATION, SingleLeader};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Effect, Node, NodeId, retract, rule};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, leader: LeaderConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A monitor does not compare the logs, and promotes the first in the list of databases that has answered. That
    /// database may lack entries that another one has confirmed.
    PromotesAny,
    /// A database sends messages while the data that they refer to is still in its disk's cache. After a crash the data
    /// is gone.
    SpeaksBeforeSync,
    /// A monitor's vote is not written to its disk. After a crash and a restart, the monitor can vote twice in an
    /// epoch.
    VoteNotPersisted,
    /// A monitor votes although it hears the primary, as Elasticsearch did before 1.4. Two candidates that do not hear
    /// each other can then both count the same monitor's vote.
    VotesThoughItHears,
}

impl Mutation for Bug {
    type Protocol = SingleLeader;
    type Config = Config;

    fn read(config: &Config) -> (Self, LeaderConfig) {
        (config.bug, config.leader.clone())
    }

    fn on_message(&mut self, node: &mut SingleLeader, ctx: &mut Ctx<SingleLeader>, from: NodeId, mut msg: Msg) {
        match (self, &mut msg, &mut *node) {
            (Bug::PromotesAny, Msg::Position { place, .. }, _) => *place = Place::default(),
            (Bug::VotesThoughItHears, Msg::Elect { epoch }, SingleLeader::Monitor(monitor)) => {
                return vote_though_it_hears(ctx, monitor, from, *epoch);
            }
            _ => {}
        }
        node.on_message(ctx, from, msg);
    }

    fn declare_breaks(&self, ctx: &mut Ctx<Mutant>, effects: &[Effect<SingleLeader>]) {
        let mut last_write = None;
        for effect in effects {
            match (self, effect) {
                (Bug::PromotesAny, Effect::Send { to, msg: Msg::Promote { .. } }) => {
                    rule!(ctx, FAILOVER "5. Promote" Breaks: "by choosing {to} without comparing the logs", to);
                }
                (Bug::VoteNotPersisted, Effect::Write(Write::Vote { epoch })) => {
                    rule!(ctx, FAILOVER "2. Vote" Breaks:
                        "by using its vote of epoch {epoch} without writing that to its disk");
                }
                (Bug::SpeaksBeforeSync, Effect::Write(write)) => last_write = Some(write),
                (Bug::SpeaksBeforeSync, Effect::Send { msg, .. }) => declare_early_answer(ctx, last_write, msg),
                _ => {}
            }
        }
    }

    fn spoil(&mut self, _: &Ctx<Mutant>, mut effects: Vec<Effect<SingleLeader>>) -> Vec<Effect<SingleLeader>> {
        match self {
            Bug::SpeaksBeforeSync => effects = mutant::speak_first(effects),
            Bug::VoteNotPersisted => {
                effects.retain(|effect| !matches!(effect, Effect::Write(Write::Vote { .. })));
            }
            _ => {}
        }
        effects
    }
}

/// Makes a monitor suspect the primary, before it answers a request for its vote.
fn vote_though_it_hears(ctx: &mut Ctx<SingleLeader>, monitor: &mut Monitor, from: NodeId, epoch: Epoch) {
    let (hears, is_candidate, last_vote) = (!monitor.suspects, monitor.is_candidate(), monitor.kept.voted);
    monitor.suspects = true;
    monitor.on_message(ctx, from, Msg::Elect { epoch });

    let has_voted = monitor.kept.voted != last_vote;
    if has_voted && hears {
        rule!(ctx, FAILOVER "2. Vote" Breaks: "by voting for {from} in epoch {epoch}, although it hears the primary",
            from);
    } else if has_voted && !is_candidate {
        // Its suspicion may be left over from an earlier request. Only a candidate has certainly had a timeout.
        retract!(ctx, FAILOVER "2. Vote");
    }
}

/// Declares the rule that a message breaks, if it leaves before this write is synced.
fn declare_early_answer(ctx: &mut Ctx<Mutant>, write: Option<&Write>, msg: &Msg) {
    match (write, msg) {
        (Some(Write::Entries { .. }), Msg::Have { index, .. }) => {
            rule!(ctx, REPLICATION "3. Copy" Breaks: "by confirming entry {index} before it has synced it");
        }
        (Some(Write::Entries { first, .. }), Msg::Reply { .. }) => {
            rule!(ctx, REPLICATION "1. Log" Breaks: "by answering the client before it has synced entry {first}");
        }
        (Some(Write::Vote { epoch }), Msg::Vote { .. }) => {
            rule!(ctx, FAILOVER "2. Vote" Breaks: "by answering before it has synced its vote of epoch {epoch}");
        }
        (Some(Write::Reign { epoch, .. }), Msg::Position { .. }) => {
            rule!(ctx, FAILOVER "4. Fence" Breaks: "by answering before it has synced epoch {epoch}");
        }
        _ => {}
    }
}
