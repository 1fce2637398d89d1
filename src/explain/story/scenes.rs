//! The story as records, for displays that show it step by step.

use super::{StoryInput, chosen};
use crate::run_index::RunIndex;
use pessimist_node::EventId;
use pessimist_trace::Trace;
use pessimist_trace::internal::plain;

/// One line of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scene {
    /// The heading of its section: `BEFORE THE FIRST FAULT`.
    pub part: String,
    /// The event that it describes.
    pub event: EventId,
    /// `*` progress, `!` a fault, otherwise a space.
    pub mark: char,
    /// The text: `n4, leader of term 1, CRASHES. Nobody is told.`
    pub text: String,
    /// Further lines about it.
    pub more: Vec<String>,
    /// All of it in whole sentences, for a screen reader.
    pub spoken: String,
}

/// Returns the moments that [`super::tell`] chooses, in order, without questions and their answers: see [`StoryInput::questions`].
pub fn scenes(trace: &Trace, input: &StoryInput) -> Vec<Scene> {
    let run = RunIndex::from_trace(trace);
    let (teller, page) = chosen(&run, input);
    let mut scenes = Vec::new();
    for section in &page.sections {
        for index in teller.within(section).filter(|index| page.chosen.contains(index)) {
            let moment = &teller.moments[index];
            if moment.mark == '?' {
                continue;
            }
            let with_aside = page.asides.contains(&index);
            let more = moment.below.iter().chain(moment.aside.iter().filter(|_| with_aside));
            scenes.push(Scene {
                part: plain(&section.title),
                event: moment.at,
                mark: moment.mark,
                text: plain(&moment.words(trace)),
                more: more.map(|says| plain(&says.words(trace, moment.at))).collect(),
                spoken: teller.moment_aloud(moment, with_aside),
            });
        }
    }
    scenes
}
