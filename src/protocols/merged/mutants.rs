//! Common mistakes with data that merges, made on purpose.

use super::object::{Edit, Object, Objects};
use super::{Change, Config as CorrectConfig, Data, Merged, Msg, OPERATION, STATE, describe};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Node, NodeId, retract, rule};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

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
            (Bug::AppliesTwice, Msg::Changes(changes)) => return apply_twice(device, ctx, from, changes),
            (Bug::AddsStates, Msg::State { objects, .. }) => add_numbers(device, ctx, from, objects),
            _ => {}
        }
        device.on_message(ctx, from, msg);
    }
}

/// Makes the changes that a device already has again, before it looks at the others.
fn apply_twice(device: &mut Merged, ctx: &mut Ctx<Merged>, from: NodeId, changes: &Arc<[Change]>) {
    let known: Vec<&Change> = device.replica().known_of(changes).collect();
    device.update(ctx, |replica| known.iter().for_each(|change| replica.edit(change)));
    device.on_message(ctx, from, Msg::Changes(changes.clone()));

    let dots = |cluster| describe::dots(cluster, known.iter().map(|change| change.dot));
    if known.iter().any(|change| matches!(change.edit, Edit::Count(_))) {
        rule!(ctx, OPERATION "3. Deliver" Breaks: "by applying {dots} again, which it already has",
            dots = dots(ctx.cluster()));
    } else if !known.is_empty() {
        retract!(ctx, OPERATION "3. Deliver");
        rule!(ctx, OPERATION "3. Deliver": "merges {dots} again, although it could ignore a delta that it has",
            dots = dots(ctx.cluster()));
    }
}

/// Adds the numbers of another copy to those of a device.
fn add_numbers(device: &mut Merged, ctx: &mut Ctx<Merged>, from: NodeId, objects: &Objects) {
    let mut first_added = None;
    device.update(ctx, |replica| {
        for (name, theirs) in objects {
            if let (Some(Object::Largest(own)), Object::Largest(theirs)) = (replica.objects.get_mut(name), theirs) {
                if theirs.value() != 0 {
                    first_added.get_or_insert((theirs.value(), own.value()));
                }
                *own = own.add(theirs.value());
            }
        }
    });

    if let Some((theirs, own)) = first_added {
        rule!(ctx, STATE "4. Merge" Breaks:
            "by adding {theirs} from {from} to its own {own}, which is not idempotent", from);
    }
}
