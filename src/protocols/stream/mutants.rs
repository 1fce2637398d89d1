//! Common mistakes in flows with checkpoints, made on purpose.

use super::{Config as CorrectConfig, Msg, Saved, Stream};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Node, NodeId};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, stream: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A channel whose barrier has arrived is not held back. Records overtake the barriers of other channels, so they are in the stored
    /// state, and after a crash they are read again.
    BarrierOvertaken,
    /// The position of a source is stored apart from the state: after a crash of somebody else, the source goes on from where it is.
    PositionApart,
    /// Windows are closed by the clock on the wall. Records that are read again after a crash come too late.
    WallClock,
}

impl Mutation for Bug {
    type Protocol = Stream;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        (config.bug, config.stream.clone())
    }

    fn on_message(&mut self, node: &mut Stream, ctx: &mut Ctx<Stream>, from: NodeId, mut msg: Msg) {
        match (self, &mut *node, &mut msg) {
            (Bug::BarrierOvertaken, Stream::Operator(operator), _) => operator.inputs.overtaken = true,
            (Bug::BarrierOvertaken, Stream::Sink(sink), _) => sink.inputs.overtaken = true,
            (Bug::PositionApart, Stream::Source(source), Msg::Restore { checkpoint, .. }) if source.position > 0 => {
                source.storage.saved.insert(*checkpoint, Saved::Position(source.position));
            }
            (Bug::WallClock, Stream::Operator(operator), Msg::Watermark(_, time)) => {
                *time = operator.config.window_start(ctx.now() - operator.config.delay);
            }
            _ => {}
        }
        node.on_message(ctx, from, msg);
    }
}
