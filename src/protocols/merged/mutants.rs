//! Common mistakes with data that merges, made on purpose.

use super::object::Object;
use super::{Config as CorrectConfig, Data, Merged, Msg, Replica};
use crate::mutant::{self, Mutation, settings_with_bug};
use pessimist_node::{Ctx, Node, NodeId};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, merged: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A device makes every change that arrives, also one that it has made before. Operations then count twice; deltas do no harm.
    AppliesTwice,
    /// A device adds the numbers of another copy to its own instead of merging them. Each further message adds them again (Shapiro and
    /// others, 2011, section 3.1.2). It concerns the data `Largest`.
    AddsStates,
    /// A device accepts a move that puts a folder into itself. The folders in the circle cannot be reached any more.
    AcceptsCircles,
}

impl Mutation for Bug {
    type Protocol = Merged;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        let mut merged = config.merged.clone();
        if config.bug == Bug::AcceptsCircles {
            merged.data = Data::TreeWithCircles;
        }
        (config.bug, merged)
    }

    fn on_message(&mut self, device: &mut Merged, ctx: &mut Ctx<Merged>, from: NodeId, msg: Msg) {
        match (&self, &msg) {
            (Bug::AppliesTwice, Msg::Changes(changes)) => {
                let repeated = |replica: &mut Replica| {
                    let known: Vec<_> = changes.iter().filter(|change| replica.has.contains(change.dot)).collect();
                    known.into_iter().for_each(|change| replica.edit(change));
                };
                device.update(ctx, repeated);
            }
            (Bug::AddsStates, Msg::State { objects, .. }) => device.update(ctx, |replica| {
                for (name, theirs) in objects {
                    if let (Some(Object::Largest(own)), Object::Largest(theirs)) =
                        (replica.objects.get_mut(name), theirs)
                    {
                        *own = own.add(theirs.value());
                    }
                }
            }),
            _ => {}
        }
        device.on_message(ctx, from, msg);
    }
}
