//! Consumer groups: several consumers share a log, and each record should have its effect once.
//!
//! # The problem
//!
//! Producers append records to a log, for example orders. A group of consumers works through them, for example charges a card for each. A
//! consumer can crash, or pause for so long that another one takes over. How often is each card charged?
//!
//! # How it works
//!
//! A topic has one or more partitions, each a log of its own. The broker gives each partition to one consumer of the group, and remembers how
//! far the group has come: the *committed offset*. A consumer fetches the record at the next offset, has its effect, and commits the offset
//! behind it. If a consumer is silent for longer than its session, the broker increases the *generation* and distributes the partitions again
//! (Apache Kafka, documentation, "Consumers"; KIP-848). With [`Config::fence`] it refuses the commits of a consumer that has lost the partition.
//!
//! A partition moves away from a living member in two steps (KIP-848). First the broker assigns it to nobody. The member finishes its
//! record, commits, and confirms the generation with its heartbeat. Only then does the next generation give the partition to another member.
//! So a consumer that joins repeats no effect.
//!
//! # Guarantees
//!
//! The effect and the commit are two steps, and a consumer can crash between them. So [`Config::commit`] decides what may happen to a
//! record: `After` repeats an effect, *at least once*; `Before` loses it, *at most once*. No order of the two steps is safe. The effect happens
//! exactly once only if its receiver recognises a repetition: [`Config::remembers`]. "Exactly once" is a property of effects, not of
//! deliveries.
//!
//! The same is true of producers. If an answer is lost, a producer sends its record again, and the log has it twice, unless the broker
//! remembers the numbers of its records: [`Config::idempotent`] (KIP-98).
//!
//! # Views
//!
//! A consumer can also derive a value from the records: [`Config::view`]. It keeps the value on its own disk, together with its position in
//! the log. The records are the truth and the view is a copy, so a wrong view can be dropped and built again from the first record: *event
//! sourcing*. But the records also had effects. [`Config::rebuild`] decides whether these happen again.
//!
//! # Retention
//!
//! With [`Config::retention`] the broker deletes old records, whether anybody has consumed them or not. A group that was away for too long
//! finds that its next record is gone. [`Config::reset`] decides where it goes on (Apache Kafka, documentation, `auto.offset.reset`).
//!
//! # The messages
//!
//! [`Msg::Produce`], [`Msg::Produced`]; [`Msg::Join`], [`Msg::Assign`], [`Msg::Beat`]; [`Msg::Fetch`], [`Msg::Records`], [`Msg::Gone`];
//! [`Msg::Act`], [`Msg::Acted`] to the outside world and back; [`Msg::Commit`], [`Msg::Committed`]; [`Msg::List`], [`Msg::Listed`] to read;
//! [`Msg::Deploy`], [`Msg::Rebuild`], [`Msg::Done`] to repair a view.
//!
//! # Not implemented
//!
//! - Replication of the broker (`partition` has it), transactions across partitions.
//! - Views that move with their partition: a group with a view has one consumer.
//! - Compaction. The broker deletes single records, Kafka whole segments.
//! - A group without a committed offset begins with the first record. Kafka applies `auto.offset.reset` here too.

mod broker;
mod client;
mod config;
mod consumer;
mod disk;
mod messages;
pub mod mutants;
#[cfg(test)]
mod tests;
mod views;
mod world;

pub use config::{Commit, Config, Rebuild, Reset, View};
pub use messages::{Msg, Record, Timer};

use pessimist_node::{Badge, Cluster, Node, NodeId, Operation, node_value};

type Ctx<'a> = pessimist_node::Ctx<'a, ConsumerGroup>;

node_value! {
    pub enum ConsumerGroup {
        /// The broker, which keeps the partitions.
        Broker(broker::Broker),
        Consumer(consumer::Consumer),
        /// The outside world, for example a bank.
        World(world::World),
        /// A producer or reader.
        Client(client::Client),
    }
}

impl Node for ConsumerGroup {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Disk = disk::Content;

    fn boot(ctx: &mut Ctx, config: &Config, disk: &disk::Content) -> Self {
        match ctx.cluster().group_of(ctx.me()).name.as_str() {
            "broker" => ConsumerGroup::Broker(broker::Broker::boot(ctx, config, &disk.logs)),
            "consumer" => ConsumerGroup::Consumer(consumer::Consumer::boot(ctx, config, &disk.views)),
            "world" => ConsumerGroup::World(world::World::boot(config, &disk.done)),
            _ => ConsumerGroup::Client(client::Client::new(config)),
        }
    }

    fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, msg: Msg) {
        match self {
            ConsumerGroup::Broker(broker) => broker.on_message(ctx, from, msg),
            ConsumerGroup::Consumer(consumer) => consumer.on_message(ctx, from, msg),
            ConsumerGroup::World(world) => world.on_message(ctx, from, msg),
            ConsumerGroup::Client(client) => client.on_message(ctx, msg),
        }
    }

    fn on_timer(&mut self, ctx: &mut Ctx, timer: Timer) {
        match self {
            ConsumerGroup::Broker(broker) => broker.on_timer(ctx, timer),
            ConsumerGroup::Consumer(consumer) => consumer.on_again(ctx),
            ConsumerGroup::Client(client) => client.on_timer(ctx, timer),
            ConsumerGroup::World(_) => {}
        }
    }

    fn on_operation(&mut self, ctx: &mut Ctx, operation: Operation) {
        if let ConsumerGroup::Client(client) = self {
            client.on_operation(ctx, operation);
        }
    }

    fn badge(&self) -> Badge {
        Badge::role(match self {
            ConsumerGroup::Broker(_) => "broker",
            ConsumerGroup::Consumer(_) => "consumer",
            ConsumerGroup::World(_) => "world",
            ConsumerGroup::Client(_) => "producer",
        })
    }

    fn knows(&self, cluster: &Cluster) -> Vec<String> {
        match self {
            ConsumerGroup::Broker(broker) => broker.knows(cluster),
            ConsumerGroup::Consumer(consumer) => consumer.knows(),
            ConsumerGroup::World(world) => world.knows(),
            ConsumerGroup::Client(client) => client.knows(),
        }
    }
}

/// Adds these protocols to those that scenarios can name.
pub(crate) fn list(catalog: &mut impl crate::Catalog) {
    use crate::catalog::*;
    const VOCABULARY: &Vocabulary = &Vocabulary {
        groups: &[one("broker"), required("consumer"), one("world"), CLIENT],
        operations: &["Append", "Get", "Do"],
        tasks: &[("deploy", ""), ("rebuild", "")],
        facts: &[Consumed, Effect],
        ..WITH_CLIENTS
    };
    catalog.add::<ConsumerGroup>("ConsumerGroup", VOCABULARY, Config::check_within);
    catalog.add::<mutants::Mutant>("ConsumerGroupMutant", VOCABULARY, mutants::Config::check_within);
    catalog.add::<crate::mutant::Mutant<mutants::DropsPartitions>>(
        "RebalanceMutant",
        VOCABULARY,
        Config::check_within,
    );
}
