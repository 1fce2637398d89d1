//! The broken promises of a run: the main one with its evidence and its causes, the others in one verdict each.

use super::TerminalStory;
use super::critical::Explanation;
use super::setting::from_start;
use super::verdicts::{affirmed, is_allowed, shown_violations};
use crate::diagram::{Drawing, REASON_LINES, Told};
use pessimist_check::{Claim, Property, Violation};
use pessimist_explain::{Certainty, Chart, ChartRequest, Judgement, Report, RunIndex, Standing, Subject, headed};
use pessimist_node::{EventId, Fact};
use pessimist_scenario::{Effect, blame_of, find_causes, guess_causes, last_step_of_waiting_call};
use pessimist_trace::as_sentence;
use std::sync::Arc;

/// The lines of a reason that also has the steps after a critical one. Our choice.
pub(super) const EXPLANATION_LINES: usize = 32;

impl TerminalStory<'_> {
    /// Describes the first violation of a run, and returns the step after which it cannot recover, if any. `has_file`: the scenario is in a file, so a
    /// command can show the violation.
    pub fn first_violation(&self, has_file: bool) -> (Vec<String>, Option<EventId>) {
        let shown = shown_violations(self.scenario, &self.opened.judge);
        let Some(first) = shown.first() else {
            let explanation = self.explanation();
            return (self.explanation_lines(&explanation), explanation.turning_point);
        };

        let report = self.report(&RunIndex::from_trace(self.opened.session.trace()), first, has_file);
        let stuck = self.explain_goal(&Claim::Holds(first.promise)).unwrap_or_default();
        let diagram = self.draw_reason(report.chart.as_ref(), REASON_LINES).lines;
        ([report.lines(diagram), self.other_variants(), self.explanation_lines(&stuck)].concat(), stuck.turning_point)
    }

    /// Draws a reason that stands alone, without the story.
    pub(super) fn draw_reason(&self, chart: Option<&Chart>, lines: usize) -> Told {
        let Some((chart, mut session)) = chart.zip(self.opened.session.fork(&Arc::default())) else {
            return Told::default();
        };
        Drawing::from_session(session.as_mut(), "").tell_reason(chart, lines, self.medium)
    }

    fn explanation_lines(&self, explanation: &Explanation) -> Vec<String> {
        [self.draw_reason(explanation.chart.as_ref(), EXPLANATION_LINES).lines, explanation.remarks.clone()].concat()
    }

    /// Explains why a condition has become false, why a goal is missed, or why the protocol's code fails, if no violation has a report.
    pub(super) fn explanation(&self) -> Explanation {
        let (session, judge) = (&self.opened.session, &self.opened.judge);
        if !shown_violations(self.scenario, judge).is_empty() {
            return Explanation::default();
        }

        let panic = session.panic().map(|panic| panic.event).filter(|it| session.trace().get(*it).is_some());
        let claims = self.scenario.expect.iter().map(|expectation| &expectation.claim);
        let (invariants, goals): (Vec<&Claim>, Vec<&Claim>) = claims
            .filter(|claim| !self.scenario.is_only_plot(claim))
            .partition(|claim| matches!(affirmed(claim), Claim::Always(_)));
        let decided_at = |claim: &Claim| judge.deciding_event(affirmed(claim), session.end());
        let chart_of = |event: EventId| {
            let chart = session.fork(&Arc::default()).map(|mut fork| fork.chart(ChartRequest::new(event)));
            Explanation { chart, ..Explanation::default() }
        };

        if let Some(event) = invariants.into_iter().filter_map(decided_at).chain(panic).min() {
            return chart_of(event);
        }

        // A run without calm ends, such as one with a schedule, can only show where the condition became false, or where a call got stuck.
        let stuck_at = |claim: &Claim| decided_at(claim).max(last_step_of_waiting_call(self.opened, affirmed(claim)));
        let turning_point = || goals.into_iter().filter(|claim| self.is_goal(claim)).filter_map(stuck_at).min();
        self.missed_goal().or_else(|| turning_point().map(chart_of)).unwrap_or_default()
    }

    /// Returns the reports of some violations. Only the main one has its causes, unless the story is `verbose`.
    pub(super) fn reports(&self, index: &RunIndex, shown: &[Violation], verbose: bool) -> Vec<Report> {
        let main = shown.iter().map(|violation| violation.promise).find(|it| *it != Property::SinglePrimary);
        let report = |violation: &Violation| match verbose || Some(violation.promise) == main {
            true => self.report(index, violation, false),
            false => {
                Report::without_steps(pessimist_explain::Violation { next: Vec::new(), ..self.for_story(violation) })
            }
        };
        shown.iter().map(report).collect()
    }

    /// Returns the name under which a verdict of the scenario reports a property, if one does.
    pub(super) fn verdict_name(&self, property: Property) -> Option<&'static str> {
        self.scenario.expect.iter().find_map(|expectation| match expectation.claim {
            Claim::Holds(named) | Claim::Violated(named) if named.parts().contains(&property) => Some(named.name()),
            _ => None,
        })
    }

    /// Puts the evidence of each main violation below its verdict. A violation that no expectation is about gets a verdict of its own.
    pub(super) fn add_evidence(&self, shown: &[Violation], reports: &[Report], verdicts: &mut Vec<Judgement>) {
        for (violation, report) in shown.iter().zip(reports) {
            let evidence = if report.chart.is_some() { report.evidence() } else { Vec::new() };
            let name = self.verdict_name(violation.promise);
            let is_own =
                |it: &&mut Judgement| it.standing != Standing::Held && Some(it.subject) == name.map(Subject::Promise);

            match verdicts.iter_mut().find(is_own) {
                Some(verdict) => verdict.evidence.extend(evidence),
                None if name.is_some() && evidence.is_empty() => {}
                None => {
                    let reason = format!("{}{}: {}", violation.name(), report.place(), violation.headline);
                    let standing =
                        if is_allowed(self.scenario, violation) { Standing::Shown } else { Standing::Broken };
                    verdicts.push(Judgement { evidence, ..Judgement::new(standing, Subject::Claim, reason) });
                }
            }
        }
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

    fn other_variants(&self) -> Vec<String> {
        headed("TRY  ", self.variant_commands())
    }

    /// Returns commands that run the other variants, to show which setting the promise depends on.
    pub(super) fn variant_commands(&self) -> Vec<String> {
        // The user's own change may have caused the violation, and then no variant is its cure.
        if !self.but.is_empty() {
            return Vec::new();
        }

        let seed = self.scenario.plan.seed.to_string();
        let others: Vec<Option<&str>> = match self.scenario.variant {
            Some(_) => vec![None],
            None => self.scenario.variants.iter().take(2).map(|name| Some(name.as_str())).collect(),
        };
        others.into_iter().map(|other| (self.scenario_command)("run", other, &["--seed", &seed])).collect()
    }
}
