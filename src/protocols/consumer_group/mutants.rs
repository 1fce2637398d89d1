//! Common mistakes in consumer groups, made on purpose.

use super::disk::Write;
use super::{Commit, Config as CorrectConfig, ConsumerGroup, Msg};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Effect, Node, NodeId, OperationId, SortedSet};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Mistake>;

settings_with_bug! { Config { bug: Bug, group: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A consumer commits a record before it has done anything about it. A crash in between loses the record.
    CommitsFirst,
    /// The broker ignores the generations of consumers. One that missed a rebalancing keeps its old partitions, and never learns of the new
    /// ones.
    IgnoresGenerations,
    /// The broker keeps the numbers of records only in memory. After a crash it appends a record again that a producer repeats.
    ForgetsNumbers,
    /// The broker gives the partitions of the first consumer also to the second one, and nobody gets those of the second.
    AssignsTwice,
    /// The receiver of the effects remembers them only in memory. After a crash it repeats an effect.
    ForgetsEffects,
}

/// A bug, with what it needs to know.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Mistake {
    bug: Bug,
    /// The records that the broker has seen since it booted.
    seen: SortedSet<OperationId>,
}

impl Mutation for Mistake {
    type Protocol = ConsumerGroup;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        let Config { bug, mut group } = config.clone();
        if bug == Bug::CommitsFirst {
            group.commit = Commit::Before;
        }
        (Mistake { bug, seen: SortedSet::new() }, group)
    }

    fn on_message(&mut self, node: &mut ConsumerGroup, ctx: &mut Ctx<ConsumerGroup>, from: NodeId, mut msg: Msg) {
        match (self.bug, &mut msg, &mut *node) {
            (Bug::IgnoresGenerations, Msg::Beat(generation) | Msg::Commit(generation, ..), _) => {
                *generation = u64::MAX
            }
            (Bug::ForgetsNumbers, Msg::Produce(_, record), ConsumerGroup::Broker(broker))
                if self.seen.insert(record.operation) =>
            {
                broker.forget_number(record.operation);
            }
            _ => {}
        }
        node.on_message(ctx, from, msg);
    }

    fn spoil(&mut self, _: &Ctx<Mutant>, mut effects: Vec<Effect<ConsumerGroup>>) -> Vec<Effect<ConsumerGroup>> {
        match self.bug {
            Bug::ForgetsEffects => effects.retain(|effect| !matches!(effect, Effect::Write(Write::Done(_)))),
            Bug::AssignsTwice => assign_twice(&mut effects),
            _ => {}
        }
        effects
    }
}

/// Copies the partitions of the first consumer to the second one, if the broker distributes them.
fn assign_twice(effects: &mut [Effect<ConsumerGroup>]) {
    let assigned = effects.iter_mut().filter_map(|effect| match effect {
        Effect::Send { msg: Msg::Assign(_, partitions), .. } => Some(partitions),
        _ => None,
    });
    if let [first, second, ..] = &mut assigned.collect::<Vec<_>>()[..] {
        second.clone_from(first);
    }
}

/// A bug in rebalancing: with each new generation, a consumer drops its records in progress and begins again at the committed offsets. So
/// a consumer that joins makes a healthy one repeat an effect, even in a partition that it keeps.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct DropsPartitions;

impl Mutation for DropsPartitions {
    type Protocol = ConsumerGroup;
    type Config = CorrectConfig;

    fn read(config: &CorrectConfig) -> (Self, CorrectConfig) {
        (DropsPartitions, config.clone())
    }

    fn on_message(&mut self, node: &mut ConsumerGroup, ctx: &mut Ctx<ConsumerGroup>, from: NodeId, msg: Msg) {
        if let (ConsumerGroup::Consumer(consumer), Msg::Assign(generation, _)) = (&mut *node, &msg) {
            consumer.drop_partitions(*generation);
        }
        node.on_message(ctx, from, msg);
    }
}
