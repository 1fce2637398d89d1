//! The verdicts of a search about each promise and goal, and whether they match the scenario's expectations.

use super::{Ended, Limits, Marks, Report, Scorecard};
use pessimist_check::watch::{Goal, Wanted};
use pessimist_check::{Claim, Property, Ruling, unseen};
use pessimist_explain::Standing;
use pessimist_scenario::{Exploration, Scenario};

/// Returns the meaning of the marks for these promises and goals.
pub fn marks_of(wanted: &Wanted) -> Marks {
    let eventually = (0..wanted.eventually.len()).fold(0, |marks, index| marks | 1 << wanted.eventually(index));
    Marks { never: wanted.never(), eventually }
}

/// Returns the meaning of all marks of a scenario's search.
pub fn marks_in(exploration: &Exploration) -> Marks {
    let marks = marks_of(&exploration.wanted);
    let indices = 0..exploration.invariants.len();
    Marks { never: indices.fold(marks.never, |never, index| never | 1 << Exploration::invariant(index)), ..marks }
}

pub fn limits_of(exploration: &Exploration) -> Limits {
    Limits { depth: exploration.depth, states: exploration.states, ..Limits::NONE }
}

/// Returns whether a search has a verdict about none of its properties, conditions and goals.
pub fn has_judged_nothing(searched: Searched<'_>) -> bool {
    let Exploration { wanted, invariants, goals, ends, .. } = searched.exploration;
    let is_judged = |goal| searched.is_reached(goal) || searched.report.ended == Ended::Complete;
    searched.unjudged().len() == wanted.always.len()
        && searched.unjudged_conditions().len() == invariants.len()
        && searched.unjudged_ends().len() == ends.len()
        && !(0..goals.len()).any(is_judged)
}

/// The verdict about one promise or goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    pub standing: Standing,
    pub text: String,
}

#[derive(Clone, Copy, Debug)]
pub struct Searched<'a> {
    pub exploration: &'a Exploration,
    pub report: &'a Report,
}

impl<'a> Searched<'a> {
    /// Returns the promise that was found broken.
    pub fn broken(self) -> Option<Property> {
        let found = self.report.found.as_ref()?;
        self.exploration.wanted.always.get(found.mark as usize).copied()
    }

    pub fn broken_condition(self) -> Option<&'a str> {
        let found = self.report.found.as_ref()?;
        let is_it = |index: &usize| Exploration::invariant(*index) == found.mark;
        let index = (0..self.exploration.invariants.len()).find(is_it)?;
        Some(self.exploration.invariants[index].text())
    }

    /// Returns the goal that every run must reach and that the search found missing in one, as written in the file.
    pub fn missed(self) -> Option<&'a str> {
        let found = self.report.found.as_ref()?;
        let index = (found.mark as usize).checked_sub(self.exploration.wanted.always.len())?;
        self.exploration.ends.get(index).map(String::as_str)
    }

    /// Returns whether some visited state breaks a promise. The one that ended the search may break several.
    fn is_broken(self, property: Property) -> bool {
        let index = self.exploration.wanted.always.iter().position(|wanted| *wanted == property);
        index.is_some_and(|index| self.report.met >> index & 1 == 1) || self.broken() == Some(property)
    }

    fn is_false(self, condition: &str) -> bool {
        let index = self.exploration.invariants.iter().position(|invariant| invariant.text() == condition);
        let is_met = index.is_some_and(|index| self.report.met >> Exploration::invariant(index) & 1 == 1);
        is_met || self.broken_condition() == Some(condition)
    }

    fn is_reached(self, goal: usize) -> bool {
        self.report.met >> self.exploration.wanted.sometimes(goal) & 1 == 1
    }

    /// Returns the promises for which no state gave anything to judge. The list is empty if the search ended because it
    /// found a failing run.
    pub fn unjudged(self) -> Vec<Property> {
        let wanted = &self.exploration.wanted;
        let is_idle = |index: usize| wanted.judged(index).is_some_and(|mark| self.report.met >> mark & 1 == 0);
        let indices = (0..wanted.always.len()).filter(|index| self.report.found.is_none() && is_idle(*index));
        indices.map(|index| wanted.always[index]).collect()
    }

    /// Returns the conditions that had nothing to judge. The list is empty if the search found a failing run.
    pub fn unjudged_conditions(self) -> Vec<&'a str> {
        let invariants = self.exploration.invariants.iter().enumerate();
        invariants.filter(|(index, _)| self.lack_of(*index).is_some()).map(|(_, it)| it.text()).collect()
    }

    /// Returns the reason why the invariant with this index had nothing to judge.
    fn lack_of(self, invariant: usize) -> Option<&'a str> {
        let (_, lack) = self.report.unjudged_invariants.iter().find(|(index, _)| *index == invariant)?;
        self.report.found.is_none().then_some(lack)
    }

    fn expects_broken(self, property: Property) -> bool {
        let names = |claim: &Claim| matches!(claim, Claim::Violated(named) if named.parts().contains(&property));
        self.exploration.expect.iter().any(|expectation| names(&expectation.claim))
    }

    fn expects_false(self, condition: &str) -> bool {
        let names = |claim: &Claim| match claim {
            Claim::Not(claim) => matches!(&**claim, Claim::Always(invariant) if invariant.that.trim() == condition),
            _ => false,
        };
        self.exploration.expect.iter().any(|expectation| names(&expectation.claim))
    }

    /// Returns a verdict for each promise, in their order, and then for each condition and each goal.
    pub fn verdicts(self) -> Vec<Verdict> {
        let Exploration { wanted, goals, ends, .. } = self.exploration;
        let verdict = |standing, text| Verdict { standing, text };
        let (unjudged, kept) = (self.unjudged(), self.how_far_kept());
        let is_as_expected = self.is_as_expected();
        let properties = wanted.always.iter().map(|property| {
            if unjudged.contains(property) {
                return verdict(Standing::Broken, format!("{property}: {}", unseen(*property)));
            }
            match (self.is_broken(*property), self.expects_broken(*property)) {
                (true, true) => verdict(Standing::Shown, format!("{property} broken, as expected")),
                (true, false) if is_as_expected => verdict(Standing::Shown, format!("{property} broken too")),
                (true, false) => verdict(Standing::Broken, format!("{property}: {}", property.promise())),
                (false, true) => verdict(Standing::Broken, format!("{property} should be broken, but was {kept}")),
                (false, false) => verdict(Standing::Held, format!("{property}: {kept}")),
            }
        });
        let conditions = self.exploration.invariants.iter().enumerate().map(|(index, condition)| {
            let condition = condition.text();
            if let Some(why) = self.lack_of(index) {
                return verdict(Standing::Broken, format!("{condition}: {why}"));
            }
            match (self.is_false(condition), self.expects_false(condition)) {
                (true, true) => verdict(Standing::Shown, format!("{condition}: false, as expected")),
                (true, false) if is_as_expected => verdict(Standing::Shown, format!("{condition}: false too")),
                (true, false) => verdict(Standing::Broken, format!("{condition}: false in some run")),
                (false, true) => verdict(Standing::Broken, format!("{condition} should be false, but was {kept}")),
                (false, false) => verdict(Standing::Held, format!("{condition}: {kept}")),
            }
        });
        let ends = (0..ends.len()).map(|index| self.end_verdict(index));
        let goals = goals.iter().enumerate().map(|(index, goal)| match (self.is_reached(index), self.report.ended) {
            (true, _) => verdict(Standing::Held, format!("{goal} is reached in some run")),
            (false, Ended::Found) => verdict(Standing::Held, format!("{goal}: not reached before the search ended")),
            (false, _) => verdict(
                Standing::Broken,
                format!("{goal} was never reached: nothing is known about runs that reach it"),
            ),
        });
        properties.chain(conditions).chain(ends).chain(goals).collect()
    }

    /// Returns the verdict about a goal that every run must reach.
    fn end_verdict(self, index: usize) -> Verdict {
        let Exploration { wanted, ends, .. } = self.exploration;
        let goal = ends[index].as_str();
        let is_seen = self.report.met >> wanted.eventually(index) & 1 == 1;
        let (standing, text) = match self.report.ended {
            _ if self.missed() == Some(goal) => match wanted.eventually[index] {
                Goal::Applied(_) => {
                    (Standing::Broken, ": in some run, no fact Applied names it in the field operation")
                }
                _ => (Standing::Broken, ": some run never reaches it"),
            },
            Ended::Complete | Ended::Depth(_) | Ended::Walked(_) if !is_seen => {
                (Standing::Broken, ": within the limits of this search, no run ends, and not all runs reach it")
            }
            Ended::Complete => (Standing::Held, " is reached in every run"),
            Ended::Depth(_) | Ended::Walked(_) => (Standing::Held, ": reached in every run that ended"),
            _ => (Standing::Broken, ": not judged, because the search did not finish"),
        };
        Verdict { standing, text: format!("{goal}{text}") }
    }

    /// Returns the goals of every run that the search has neither confirmed nor refuted.
    pub fn unjudged_ends(self) -> Vec<&'a str> {
        let ends = self.exploration.ends.iter().enumerate();
        let unconfirmed = ends.filter(|(index, _)| self.end_verdict(*index).standing != Standing::Held);
        unconfirmed.map(|(_, goal)| goal.as_str()).filter(|goal| self.missed() != Some(goal)).collect()
    }

    fn how_far_kept(self) -> &'static str {
        match self.report.ended {
            Ended::Complete => "kept in every state within these bounds",
            Ended::Found => "kept until the search ended",
            Ended::Depth(_) | Ended::States(_) | Ended::Memory(_) | Ended::Walked(_) | Ended::Interrupted => {
                "kept in all visited states, which are not all"
            }
        }
    }

    /// Returns what the search has judged of this scenario.
    pub fn scorecard(self, scenario: &Scenario) -> Scorecard {
        if has_judged_nothing(self) {
            return Scorecard::default();
        }

        let mut card = Scorecard::default();
        if self.report.found.is_none() {
            for goal in self.unjudged_ends() {
                card.add(goal, Ruling::Undecided);
            }
        }
        for condition in self.unjudged_conditions() {
            card.add(condition, Ruling::NothingToJudge);
        }

        // A property that only the field `explore` names may have nothing to judge, but not one that is expected to hold.
        for expectation in scenario.expect.iter().chain(&self.exploration.expect) {
            if self.has_nothing_to_judge(&expectation.claim) {
                card.add(&expectation.text, Ruling::NothingToJudge);
            }
        }

        card.add("the search", if self.has_failed() { Ruling::Broken } else { Ruling::Held });
        card
    }

    /// Returns whether the result is as the scenario expects. If the scenario expects nothing, returns whether
    /// nothing was found.
    pub fn is_as_expected(self) -> bool {
        let expect = &self.exploration.expect;
        !self.has_failed()
            && !expect.iter().any(|expectation| self.has_nothing_to_judge(&expectation.claim))
            && (self.report.found.is_some() || self.unjudged_ends().is_empty())
            && !(expect.is_empty() && has_judged_nothing(self))
            && self.unjudged_conditions().is_empty()
    }

    /// Returns whether the search has found a failure that was not expected, or has missed a goal or an expected failure.
    fn has_failed(self) -> bool {
        let Exploration { wanted, invariants, goals, expect, .. } = self.exploration;
        let is_shown = wanted.always.iter().any(|it| self.is_broken(*it) && self.expects_broken(*it))
            || invariants.iter().any(|it| self.is_false(it.text()) && self.expects_false(it.text()));

        // A goal may be farther from the start than the failing run that ended the search.
        let misses_a_goal = self.report.ended != Ended::Found && !(0..goals.len()).all(|goal| self.is_reached(goal));

        self.report.found.is_some() && !is_shown
            || misses_a_goal
            || expect.iter().any(|it| !self.is_true(&it.claim) && !self.has_nothing_to_judge(&it.claim))
    }

    fn has_nothing_to_judge(self, claim: &Claim) -> bool {
        let unjudged = self.unjudged();
        matches!(claim, Claim::Holds(property) if property.parts().iter().all(|part| unjudged.contains(part)))
    }

    fn is_true(self, claim: &Claim) -> bool {
        match claim {
            Claim::Holds(property) => {
                !property.parts().iter().any(|part| self.is_broken(*part)) && !self.has_nothing_to_judge(claim)
            }
            Claim::Violated(property) => property.parts().iter().any(|part| self.is_broken(*part)),
            Claim::Always(invariant) => !self.is_false(invariant.that.trim()),
            Claim::Not(claim) => !self.is_true(claim),
            _ => false,
        }
    }
}
