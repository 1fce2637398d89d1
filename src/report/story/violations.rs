//! The broken promises at the end of a story in the terminal: the main one with its causes, the others in a few lines.

use super::TerminalStory;
use super::setting::from_start;
use super::verdicts::{affirmed, is_only_plot, is_saved_miss, shown_violations};
use pessimist_check::{Claim, Property, Violation};
use pessimist_explain::{Certainty, Chart, ChartRequest, Glyphs, Report, RunIndex, headed};
use pessimist_node::{EventId, Fact};
use pessimist_scenario::{Effect, blame_of, deciding_step, find_causes, guess_causes, is_changed};
use pessimist_trace::as_sentence;
use std::sync::Arc;

impl TerminalStory<'_> {
    /// Describes the first violation of a run. `has_file`: the scenario is in a file, so a command can show the violation.
    pub fn first_violation(&self, has_file: bool) -> Vec<String> {
        let shown = shown_violations(self.scenario, &self.opened.judge);
        let Some(first) = shown.first() else {
            return self.false_condition().map_or(Vec::new(), |chart| chart.lines(Glyphs::Ascii));
        };
        self.describe_violation(&self.report(&RunIndex::from_trace(self.opened.session.trace()), first, has_file))
    }

    /// Returns the reason why a condition has become false or stays false, or why the protocol's code fails, if no violation has a report.
    pub(super) fn false_condition(&self) -> Option<Chart> {
        let panic = self
            .opened
            .session
            .panic()
            .map(|panic| panic.event)
            .filter(|it| self.opened.session.trace().get(*it).is_some());
        let claims = self.scenario.expect.iter().map(|expectation| &expectation.claim);
        let event = claims.filter_map(|claim| self.decided_at(claim)).chain(panic).min()?;
        shown_violations(self.scenario, &self.opened.judge).is_empty().then_some(())?;
        Some(self.opened.session.fork(&Arc::default())?.chart(ChartRequest::new(event)))
    }

    fn decided_at(&self, claim: &Claim) -> Option<EventId> {
        if is_only_plot(self.scenario, claim) {
            return None;
        }

        let (session, wish) = (&self.opened.session, affirmed(claim));
        // A lesson tells in its own words what it expects to miss.
        let is_planned = wish != claim && !is_saved_miss(self.scenario, claim);
        if matches!(wish, Claim::Eventually { .. })
            && (is_planned || session.panic().is_some() || is_changed(self.scenario))
        {
            return None;
        }
        deciding_step(session.trace(), &self.opened.judge, wish, session.end())
    }

    /// Returns the violations that the story describes, each with whether it is a main one, which is described in full. A secondary
    /// violation is left out if a verdict reports it.
    pub(super) fn described<'a>(&self, shown: &'a [Violation], verbose: bool) -> Vec<(&'a Violation, bool)> {
        let main = shown.iter().map(|violation| violation.promise).find(|it| *it != Property::SinglePrimary);
        let described = |violation: &'a Violation| {
            let is_main = verbose || Some(violation.promise) == main;
            (is_main || !self.has_verdict(violation.promise)).then_some((violation, is_main))
        };
        shown.iter().filter_map(described).collect()
    }

    /// Returns whether a verdict already reports this promise.
    fn has_verdict(&self, property: Property) -> bool {
        let about = |claim: &Claim| matches!(claim, Claim::Holds(named) | Claim::Violated(named) if named.parts().contains(&property));
        self.scenario.expect.iter().any(|expectation| about(&expectation.claim))
    }

    /// Describes a secondary violation in a few lines.
    pub(super) fn describe_briefly(&self, violation: &Violation) -> Vec<String> {
        let at = violation.event.to_string();
        let mut lines = vec![format!("BROKEN  {} at {at}: {}", violation.promise, violation.headline)];
        lines.extend(violation.seen.iter().take(2).map(|seen| format!("  seen  {seen}")));
        lines.push(format!("  why   {}", (self.run_command)("why", &[&at])));
        lines
    }

    /// Describes a violation in full, and where to look.
    pub(super) fn describe_violation(&self, report: &Report) -> Vec<String> {
        [report.lines(), self.other_variants()].concat()
    }

    /// Explains a violation. `has_file`: the scenario is in a file, so a command can show the violation.
    pub(super) fn report(&self, index: &RunIndex, violation: &Violation, has_file: bool) -> Report {
        let plan = &self.scenario.plan;
        let effect = Effect::Broken(violation.promise, violation.event);
        let guess = || guess_causes(index, &violation.culprits, violation.event);
        let causes = self.runner.map(|runner| find_causes(runner, plan, index, effect).unwrap_or_else(guess));
        let is_guessed = causes.as_ref().is_none_or(|causes| causes.certainty == Certainty::Guessed);
        let causes = match is_guessed && self.may_guess_causes {
            true => guess(),
            false => causes.unwrap_or_default(),
        };
        let mut texts = self.for_story(violation);
        texts.next.retain(|_| has_file);
        let mut session = self.opened.session.fork(&Arc::default());
        let replayer = session.as_mut().and_then(|session| session.replayer());
        Report::new(index, texts, &blame_of(violation), &causes, replayer.unwrap_or(&mut ()))
    }

    pub(super) fn for_story(&self, violation: &Violation) -> pessimist_explain::Violation {
        let at = violation.event.to_string();
        // The explanation names the nodes that voted twice, which is also the judge's conclusion.
        let is_vote = |event: &EventId| matches!(self.opened.session.trace().fact(*event), Some(Fact::Voted { .. }));
        let is_repeated = violation.promise == Property::ElectionSafety && violation.culprits.iter().any(is_vote);
        pessimist_explain::Violation {
            name: violation.name(),
            at: Some(violation.event),
            headline: violation.headline.clone(),
            promised: violation.promise.promise().to_owned(),
            seen: violation.seen.clone(),
            picture: violation.picture.clone(),
            culprits: violation.culprits.clone(),
            insight: violation
                .insight
                .iter()
                .filter(|_| !is_repeated)
                .map(|text| as_sentence(&self.scenario.plan.cluster, text))
                .collect(),
            from_start: from_start(&self.scenario.plan),
            next: vec![(self.run_command)("view", &["--at", &at])],
        }
    }

    /// Returns commands that run the other variants, to show which setting the promise depends on.
    fn other_variants(&self) -> Vec<String> {
        let seed = self.scenario.plan.seed.to_string();
        let others: Vec<Option<&str>> = match self.scenario.variant {
            Some(_) => vec![None],
            None => self.scenario.variants.iter().take(2).map(|name| Some(name.as_str())).collect(),
        };
        headed("TRY  ", others.into_iter().map(|other| (self.scenario_command)("run", other, &["--seed", &seed])))
    }
}
