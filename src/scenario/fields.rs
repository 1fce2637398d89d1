//! The parts of a scenario that its private fields hold.

use crate::{Choice, MAELSTROM, Scenario, Shown};
use pessimist_check::measures::OwnMeasure;
use pessimist_check::{Claim, Property};
use pessimist_condition::Condition;

impl Scenario {
    /// Returns the entries of the field `measures`.
    pub fn own_measures(&self) -> &[OwnMeasure] {
        &self.measures
    }

    /// Returns the conditions in the field `prove`.
    pub fn invariant(&self) -> &[Condition] {
        &self.invariant
    }

    /// Returns the conditions that a search judges: those that must never be false, and those that some run must reach.
    pub fn searched_conditions(&self) -> Vec<&Condition> {
        let goals = &self.exploration.goal_conditions;
        self.exploration.invariants.iter().chain(goals).map(|condition| &**condition).collect()
    }

    /// Returns the conditions that the field `explore` has, and the field `expect` has not.
    pub fn only_for_searches(&self) -> Vec<&str> {
        let is_about = |claim: &Claim, text: &str| matches!(claim, Claim::Always(own) if own.that.trim() == text);
        let is_expected = |text: &str| {
            self.expect.iter().any(|it| match &it.claim {
                Claim::Not(claim) => is_about(claim, text),
                claim => is_about(claim, text),
            })
        };

        self.exploration.invariants.iter().map(|it| it.text()).filter(|text| !is_expected(text)).collect()
    }

    /// Returns the note that runs leave out parts of `explore: (always: ..)`, if they do. Without expectations, they check properties by default.
    pub fn unchecked_note(&self) -> Option<String> {
        let names = |claim: &Claim, property: &Property| matches!(claim, Claim::Holds(own) | Claim::Violated(own) if own.parts().contains(property));
        let is_left_out = |property: &&Property| {
            !self.expect.is_empty() && !self.expect.iter().any(|it| names(&it.claim, property))
        };

        let properties = self.exploration.wanted.always.iter().filter(is_left_out).map(|it| format!("Holds({it})"));
        let conditions = self.only_for_searches().into_iter().map(|it| format!("Always({it:?})"));
        let claims: Vec<String> = properties.chain(conditions).collect();

        let more = if claims.len() > 1 { format!(", and {} more", claims.len() - 1) } else { String::new() };
        Some(format!(
            "NOT CHECKED: only searches use the field explore. To check it here, add to expect: {}{more}",
            claims.first()?
        ))
    }

    /// Returns the answers that a question offers in its author's words; none if the author wrote none.
    pub fn choices(&self, question: usize) -> &[Choice] {
        self.choices.get(question).map_or(&[], Vec::as_slice)
    }

    /// Returns the values that the scenario wants the picture to show.
    pub fn shown(&self) -> &[Shown] {
        &self.show
    }

    /// Returns the sentences that introduce the scenario, if it has some.
    pub fn intro(&self) -> Option<&str> {
        self.intro.as_deref()
    }

    /// Returns the sentences on what the scenario shows; `None` if it has none, or if its run is cut short. They are true only of a run
    /// that meets the scenario's expectations.
    pub fn lesson(&self) -> Option<&str> {
        self.lesson.as_deref().filter(|_| self.plan.until >= self.written_end)
    }

    /// Iterates over the kinds of messages and timers that the scenario's entries name.
    pub fn named_kinds(&self) -> impl Iterator<Item = &str> {
        self.kinds.messages.iter().chain(&self.kinds.timers).map(|name| name.value.as_str())
    }

    /// Returns whether a scenario's nodes were written for Maelstrom. The protocol's name decides, because a trace is also judged without
    /// its protocol.
    pub fn is_maelstrom(&self) -> bool {
        self.protocol.name == MAELSTROM
    }

    /// Returns whether a scenario has `regression: true`. Its steps and faults come from a find, and need not all happen after a fix.
    pub fn is_regression_test(&self) -> bool {
        self.is_regression_test
    }

    /// Returns the names of the assignments whose tests also run when this scenario is a hidden test.
    pub fn inherited_assignments(&self) -> &[String] {
        &self.inherits
    }
}
