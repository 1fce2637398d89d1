//! The rules of the step at the cursor, and the boxes of the run's protocol.

use super::Model;
use crate::rules::{BoxText, ReadBoxes, Relevance, RuleLine, StepRules};
use pessimist_explain::distinct;
use pessimist_node::{EventId, Rule, RuleBox, RuleUse, SharedSort};
use pessimist_scenario::{Scenario, Shown};

/// The boxes of rules, and the state of their panel.
#[derive(Default)]
pub struct Boxes {
    /// Reads the essays. All branches share it; a reloaded file can name another protocol.
    pub read: Option<ReadBoxes>,
    /// The boxes of this run: those that are in force, then those that its handlers name, then the protocol's others.
    pub texts: Vec<BoxText>,
    /// The event at which the user has scrolled the panel, and its first visible row.
    pub scrolled: Option<(EventId, usize)>,
}

impl Model<'_> {
    /// Reads the boxes of the run that is shown.
    pub(super) fn read_boxes(&mut self) {
        let declared = self.show.session.rule_boxes();

        // If several boxes are in force, the lesson is about the one whose rules it asks for.
        let is_taught = |rules: &'static RuleBox| {
            rules.rules().any(|rule| RuleUse::ALL.into_iter().any(|usage| self.asks_for(rule, usage)))
        };
        let mut in_force = self.show.lesson.boxes_in_force.clone();
        in_force
            .shared_sort_by_key(|name| !declared.iter().any(|rules| rules.algorithm == *name && is_taught(rules)));

        let names = distinct(in_force.into_iter().chain(declared.iter().map(|rules| rules.algorithm)));
        let protocol = self.show.lesson.scenario.as_ref().map_or("", |scenario| &scenario.protocol.name);

        let mut texts = self.boxes.read.as_ref().map_or_else(Vec::new, |read| read(protocol, &names));
        for rules in declared {
            if texts.iter().all(|text| text.algorithm != rules.algorithm) {
                texts.push(BoxText::from_names(rules));
            }
        }
        texts.shared_sort_by_key(|text| names.iter().position(|name| *name == text.algorithm).unwrap_or(names.len()));

        self.boxes.texts = texts;
        self.boxes.scrolled = None;
    }

    /// Returns whether the protocol's handlers declare their rules.
    pub fn declares_rules(&self) -> bool {
        !self.show.session.rule_boxes().is_empty()
    }

    /// Returns whether the scenario's `show` asks for this use of a rule, in any part of the run.
    fn asks_for(&self, rule: Rule, usage: RuleUse) -> bool {
        let mut choices = self.show.lesson.scenario.iter().flat_map(Scenario::shown).flat_map(Shown::rule_choices);
        choices.any(|choice| choice.value.includes(rule, usage))
    }

    /// Returns whether the story has the line of a rule at the cursor's step.
    fn tells(&self, line: &RuleLine) -> bool {
        let is_of_step = |event: EventId| {
            (line.step..=self.cursor).contains(&event) || self.trace().handler_of(event) == line.step
        };
        let mut entries = self.story.iter().flatten();
        entries.any(|entry| entry.states(line) && is_of_step(entry.event))
    }

    /// Returns whether the current search finds a step because of this rule.
    fn seeks(&self, line: &RuleLine) -> bool {
        let matches = |texts: &[String]| self.query.holds(self.trace(), line.step, texts) == Some(true);
        matches(std::slice::from_ref(&line.text)) && !matches(&[])
    }

    fn relevance(&self, line: &RuleLine) -> Relevance {
        Relevance {
            is_at_cursor: line.fact.is_some() && line.fact.as_ref() == self.trace().fact(self.cursor),
            is_sought: self.seeks(line),
            is_taught: self.asks_for(line.rule, line.usage) || self.tells(line),
        }
    }
}

/// Reads the rules of the cursor's step. An event that has waited for the disk has those of the step that requested it.
pub fn step_rules(model: &mut Model) -> StepRules {
    let cursor = model.cursor;
    model.boxes.scrolled.take_if(|(event, _)| *event != cursor);

    // While the picture plays, the rules would change too fast to be read, and would hide the story.
    if model.playing && super::layout::is_picture((model.inspector, model.pane)) {
        return StepRules::default();
    }

    // Going back to an earlier step costs the session a replay.
    if model.kept.rules.as_ref().is_none_or(|(event, _)| *event != cursor) {
        model.kept.rules =
            Some((cursor, model.show.session.simulation(cursor).map_or(Vec::new(), |it| it.rules_at(cursor))));
    }
    let applied = model.kept.rules.as_ref().map_or(&[][..], |(_, applied)| applied);
    let mut step = StepRules::new(model.trace(), applied, model.limit());
    for line in &mut step.lines {
        line.relevance = model.relevance(line);
    }
    step
}
