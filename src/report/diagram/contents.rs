//! The labels of messages, the changes of states, and the rules of steps. A trace has none of them, so a session replays the events,
//! a block at a time.

use super::conventions::Conventions;
use super::labels::Label;
use pessimist_node::{AppliedRule, EventId, RuleUse, SortedMap, SortedSet};
use pessimist_scenario::{ChangeForm, Session};
use pessimist_trace::{Change, Trace};

/// Number of events in a block. Our choice: a replay takes a fraction of a frame.
const BLOCK: u32 = 128;

#[derive(Default)]
pub struct Contents {
    blocks: SortedSet<u32>,
    labels: SortedMap<EventId, Label>,
    changes: SortedMap<EventId, Vec<Change>>,
    /// For each step the rule that says most about it.
    rules: SortedMap<EventId, AppliedRule>,
}

impl Contents {
    /// Reads the contents of these events, unless they are known already.
    pub fn read(&mut self, session: &mut dyn Session, conventions: &Conventions, events: &[EventId]) {
        let missing: Vec<u32> = blocks_of(events).difference(&self.blocks).copied().collect();

        for adjacent in missing.chunk_by(|one, next| one + 1 == *next) {
            let start = adjacent[0] * BLOCK;
            let end = (start + adjacent.len() as u32 * BLOCK).min(session.trace().len() as u32);
            let excerpt = session.excerpt(start..end, ChangeForm::Phrases);

            for (send, message) in excerpt.messages {
                let mut label = Label::from_message(session.trace(), conventions, send, &message);
                if let Some(phrases) = excerpt.phrases.get(&send) {
                    label.reword(phrases);
                }
                self.labels.insert(send, label);
            }
            self.changes.extend(excerpt.changes);

            let rules = session
                .whole_simulation()
                .map_or(Vec::new(), |it| it.rules_in(start..end, &|_, usage| usage != RuleUse::Routine, usize::MAX));
            let steps = rules.chunk_by(|one, next| one.step == next.step);
            self.rules.extend(steps.filter_map(main_rule).map(|rule| (rule.step, rule.clone())));
        }
        self.blocks.extend(missing);
    }

    /// Forgets the blocks that have none of these events.
    pub fn keep(&mut self, events: &[EventId]) {
        let kept = blocks_of(events);
        self.blocks.retain(|block| kept.contains(block));
        self.labels.retain(|event, _| kept.contains(&(event.0 / BLOCK)));
        self.changes.retain(|event, _| kept.contains(&(event.0 / BLOCK)));
        self.rules.retain(|event, _| kept.contains(&(event.0 / BLOCK)));
    }

    pub fn label(&self, trace: &Trace, send: EventId) -> Label {
        self.labels.get(&send).cloned().unwrap_or_else(|| Label::from_trace(trace, send))
    }

    pub(super) fn changes(&self, step: EventId) -> &[Change] {
        self.changes.get(&step).map_or(&[], Vec::as_slice)
    }

    pub(super) fn rule(&self, step: EventId) -> Option<&AppliedRule> {
        self.rules.get(&step)
    }
}

/// Returns the rule that a step breaks, or by which it refuses or waits; otherwise its first one.
fn main_rule(rules: &[AppliedRule]) -> Option<&AppliedRule> {
    let with_use = |usage: RuleUse| rules.iter().find(|applied| applied.usage == usage);
    [RuleUse::Breaks, RuleUse::Refuses, RuleUse::Waits].into_iter().find_map(with_use).or(rules.first())
}

fn blocks_of(events: &[EventId]) -> SortedSet<u32> {
    let mut blocks: Vec<u32> = events.iter().map(|event| event.0 / BLOCK).collect();
    blocks.dedup();
    blocks.into_iter().collect()
}
