//! Common mistakes with shared texts, made on purpose.

use super::{Act, Config as Settings, Device, Edit, Msg, Timer};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Effect, Node, NodeId};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, shared_text: Settings } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A device puts new letters directly after the letter that they name. So the order of letters in the same gap is that of their arrival.
    OrdersByArrival,
    /// A device removes erased letters completely. Letters that were typed next to one of them go to the start of the text.
    ForgetsErased,
    /// A device tells others about edits that are still in its disk's cache. After a crash, it uses their numbers again.
    NeverSyncs,
    /// A device sends each edit once, and never asks whether it has arrived.
    SendsOnce,
}

impl Mutation for Bug {
    type Protocol = Device;
    type Config = Config;

    fn read(config: &Config) -> (Self, Settings) {
        (config.bug, config.shared_text.clone())
    }

    fn on_message(&mut self, device: &mut Device, ctx: &mut Ctx<Device>, from: NodeId, msg: Msg) {
        let msg = match msg {
            Msg::Edits(edits) => Msg::Edits(edits.iter().map(|edit| self.spoil_edit(device, edit)).collect()),
            other => other,
        };
        device.on_message(ctx, from, msg);
    }

    fn spoil(&mut self, _: &Ctx<Mutant>, effects: Vec<Effect<Device>>) -> Vec<Effect<Device>> {
        let is_kept = |effect: &Effect<Device>| match effect {
            Effect::Sync => *self != Bug::NeverSyncs,
            Effect::SetTimer { timer: Timer::Compare, .. } => *self != Bug::SendsOnce,
            _ => true,
        };
        effects.into_iter().filter(is_kept).collect()
    }
}

impl Bug {
    fn spoil_edit(self, device: &Device, edit: &Edit) -> Edit {
        let (Some(text), Act::Type { left, right, letters }) = (device.letters(), &edit.act) else {
            return edit.clone();
        };
        let (left, right) = match self {
            Bug::OrdersByArrival => (*left, text.next(*left)),
            Bug::ForgetsErased => (left.filter(|it| !text.is_erased(*it)), right.filter(|it| !text.is_erased(*it))),
            Bug::NeverSyncs | Bug::SendsOnce => (*left, *right),
        };
        Edit { act: Act::Type { left, right, letters: Arc::clone(letters) }, ..edit.clone() }
    }
}
