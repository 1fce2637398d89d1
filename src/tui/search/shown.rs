//! The texts that the picture, the story and the rules have for events. They differ from those in the list of events, and a search finds both.

use super::SLICE;
use crate::model::Model;
use crate::model::story::StoryLine;
use crate::rules::{RuleLine, StepRules};
use pessimist_node::EventId;
use pessimist_report::diagram::{Contents, Diagram, drawn_words};
use pessimist_trace::Trace;
use std::ops::Range;

/// The texts of a slice of the run.
pub struct Shown {
    contents: Contents,
    story: Vec<StoryLine>,
    /// The rules of the steps in the slice and shortly before it, in the order of the run.
    rules: Vec<RuleLine>,
}

impl Shown {
    /// Replays these events, because a trace has no labels of messages and no rules.
    pub fn read(model: &mut Model, slice: Range<u32>) -> Self {
        let mut story = model.story_lines();
        story.retain(|line| slice.contains(&line.event.0));

        // The story can have the line of a rule at a fact, whose step can be before the slice.
        let rules = rules_in(model, slice.start.saturating_sub(SLICE)..slice.end);

        let events = Diagram::with_sends(model.trace(), slice.map(EventId).collect());
        let mut contents = Contents::default();
        contents.read(model.show.session.as_mut(), &model.conventions, &events);
        Shown { contents, story, rules }
    }

    pub fn texts(&self, trace: &Trace, event: EventId) -> Vec<String> {
        let mut texts = drawn_words(trace, &self.contents, event);

        let from_here = &self.rules[self.rules.partition_point(|rule| rule.step < event)..];
        texts.extend(from_here.iter().take_while(|rule| rule.step == event).map(|rule| rule.text.clone()));

        // A rule is found once: at its step, and not again where the story tells it.
        let told = self.story.iter().filter(|line| line.event == event).flat_map(|line| &line.sentences);
        let others = told.filter(|sentence| !self.rules.iter().any(|rule| rule.is_stated_by(sentence)));
        texts.extend(others.map(|sentence| sentence.text.clone()));
        texts
    }
}

/// Returns the rules of the steps among these events that have a row, without those that could give away an answer.
fn rules_in(model: &Model, events: Range<u32>) -> Vec<RuleLine> {
    let applied =
        model.show.session.whole_simulation().map_or(Vec::new(), |it| it.rules_in(events, &|_, _| true, usize::MAX));
    let rows = model.rows();
    let steps = applied.chunk_by(|one, next| one.step == next.step).filter(|step| rows.shows(step[0].step));
    steps.flat_map(|step| StepRules::new(model.trace(), step, rows.limit).lines).collect()
}
