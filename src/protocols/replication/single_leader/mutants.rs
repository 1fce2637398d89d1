//! Common mistakes in failover, made on purpose.

use super::messages::{Msg, Place};
use super::storage::Write;
use super::{Config as LeaderConfig, SingleLeader};
use crate::mutant::{self, Mutation, settings_with_bug};
use pessimist_node::{Ctx, Effect, Node, NodeId};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, leader: LeaderConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A monitor does not compare the logs, and promotes the first database that answers. That database may lack
    /// entries that another one has confirmed.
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
            (Bug::VotesThoughItHears, Msg::Elect { .. }, SingleLeader::Monitor(monitor)) => monitor.suspect(),
            _ => {}
        }
        node.on_message(ctx, from, msg);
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
