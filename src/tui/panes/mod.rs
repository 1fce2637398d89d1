//! The contents of the panel below the events. Each is a pure function from the model to lines.

mod cluster;
mod compare;
mod narration;
mod ring;
mod texts;
mod traffic;

pub use ring::{Signal, caption, signals};
pub use texts::{next_line, story};

use super::model::Model;
use super::pane::{Pane, Said};
use crate::model::scene::Scene;

/// Returns the lines of the current pane for a width in columns. The event pane and the ring are drawn elsewhere.
pub fn lines(model: &Model, scene: &Scene, width: usize) -> Vec<Said> {
    match model.pane {
        Pane::Event | Pane::Ring => Vec::new(),
        Pane::Cluster => cluster::table(model, scene),
        Pane::Knowledge => cluster::knowledge(model, scene),
        Pane::Log => cluster::logs(model, scene, width),
        Pane::Clocks => cluster::clocks(model, scene, width),
        Pane::Messages => traffic::messages(model, scene),
        Pane::Operations => traffic::operations(model, width),
        Pane::Promises => texts::promises(model),
        Pane::Source => texts::source(model),
        Pane::Lesson => texts::lesson(model),
        Pane::Branches => texts::branches(model),
        Pane::Compare => compare::lines(model, width),
        Pane::Why => texts::why(model),
        Pane::Narration => narration::lines(model, scene),
    }
}
