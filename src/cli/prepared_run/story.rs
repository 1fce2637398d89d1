//! The story of a run: the verdicts, broken promises, and suggested next commands.

use crate::invocation::{invocation, words_of};
use crate::prepared_run::PreparedRun;
use pessimist_check::{Claim, Measure, Measures, Meter, Property, Question, Ruling, Verdict, Violation};
use pessimist_explain::{StoryInput as Telling, explain_violation, narrate, tell_asking};
use pessimist_node::{EventId, Fact, Fault};
use pessimist_report::internal::{from_start, in_words};
use pessimist_report::{shown_violations, standings, unjudged};
use pessimist_scenario::{Effect, RecordedRun, needed_faults};
use pessimist_trace::{COLUMNS, hung, wrap};
use std::ops::Range;

/// Minimum number of operations for measures to be meaningful; verbose stories always have them.
const MEASURED: u64 = 20;

/// Number of events from which on a run is too long to suggest a thousand of them.
const LONG: usize = 100_000;

/// Maximum number of unjudged expectations that are listed with their reasons.
const TOLD_UNJUDGED: usize = 3;

impl PreparedRun {
    /// Returns the story, with the user's answers so far.
    pub fn story(&self, opened: &RecordedRun, verbose: bool, answered: &[String]) -> Vec<String> {
        self.story_asking(opened, verbose, answered).0
    }

    /// Returns the story, and the lines that each question occupies.
    pub fn story_asking(
        &self,
        opened: &RecordedRun,
        verbose: bool,
        answered: &[String],
    ) -> (Vec<String>, Vec<Range<usize>>) {
        let shown = shown_violations(&self.scenario, &opened.judge);
        let main = shown.iter().find(|violation| violation.promise != Property::SinglePrimary).map(|it| it.promise);
        let (mut whole, mut brief) = (Vec::new(), Vec::new());
        for violation in &shown {
            if verbose || Some(violation.promise) == main {
                whole.extend(self.breach(opened, violation));
                whole.push(String::new());
            } else if !self.mentioned(violation.promise) {
                brief.extend(self.brief_breach(violation));
                brief.push(String::new());
            }
        }
        let unjudged = not_judged(&unjudged(&self.rulings(opened)), verbose);
        let telling = self.telling(opened, verbose, answered, brief.len() + unjudged.len());
        let (mut lines, questions) = tell_asking(opened.session.trace(), &telling);
        let after = lines.iter().position(|line| line.starts_with("VERDICTS")).map_or(lines.len(), |at| at + 1);
        lines.splice(after..after, unjudged);
        let next = lines.iter().rposition(|line| line.starts_with("NEXT")).unwrap_or(lines.len());
        let next = lines.split_off(next);
        lines.extend(brief);
        lines.extend(whole);
        lines.extend(next);
        (lines, questions)
    }

    /// Returns the story in full sentences, for screen readers. For secondary violations, it omits the events that caused them.
    pub fn narration(&self, opened: &RecordedRun, verbose: bool) -> Vec<String> {
        let shown = shown_violations(&self.scenario, &opened.judge);
        let main = shown.iter().find(|violation| violation.promise != Property::SinglePrimary).map(|it| it.promise);
        let (mut broken, mut taken) = (Vec::new(), 0);
        for violation in &shown {
            let told = self.told(opened, violation);
            if verbose || Some(violation.promise) == main {
                broken.push(told);
            } else if !self.mentioned(violation.promise) {
                taken += self.brief_breach(violation).len() + 1;
                broken.push(pessimist_explain::Violation { culprits: Vec::new(), ..told });
            }
        }
        let mut telling = self.telling(opened, verbose, &[], taken);
        telling.name.extend(self.but.iter().map(|change| format!(", but {change}")));
        let mut lines = narrate(opened.session.trace(), &telling, &broken);
        let after = lines.iter().position(|line| line.starts_with("The verdicts")).map_or(lines.len(), |at| at + 1);
        let unjudged = unjudged(&self.rulings(opened)).into_iter().map(|text| format!("Not judged: {text}."));
        lines.splice(after..after, unjudged);
        lines
    }

    /// Describes the violation in a run that a search has found, and prints where to look.
    pub fn found(&self, opened: &RecordedRun) -> Vec<String> {
        let shown = shown_violations(&self.scenario, &opened.judge);
        shown.iter().take(1).flat_map(|violation| self.breach(opened, violation)).collect()
    }

    /// Returns whether a verdict already reports this promise.
    fn mentioned(&self, promise: Property) -> bool {
        let about = |claim: &Claim| matches!(claim, Claim::Holds(named) | Claim::Violated(named) if named.parts().contains(&promise));
        self.scenario.expect.iter().any(|expectation| about(&expectation.claim))
    }

    /// Describes a secondary violation in a few lines.
    fn brief_breach(&self, violation: &Violation) -> Vec<String> {
        let at = violation.event.to_string();
        let mut lines = vec![format!("BROKEN  {} at {at}: {}", violation.promise, violation.headline)];
        lines.extend(violation.seen.iter().take(2).map(|seen| format!("  seen  {seen}")));
        lines.push(format!("  why   {}", self.command("why", &[&at])));
        lines
    }

    /// Describes a violation in full, and prints where to look.
    fn breach(&self, opened: &RecordedRun, violation: &Violation) -> Vec<String> {
        let mut lines = explain_violation(opened.session.trace(), &self.told(opened, violation));
        // The judge and the story can contain the same conclusion; keep one.
        let mut said: Vec<String> = Vec::new();
        lines.retain(|line| {
            let fresh = !said.iter().any(|earlier| earlier == line.trim());
            said.push(line.trim().to_owned());
            fresh
        });
        lines.extend(self.other_variants());
        lines
    }

    /// Converts a violation for the story.
    fn told(&self, opened: &RecordedRun, violation: &Violation) -> pessimist_explain::Violation {
        let at = violation.event.to_string();
        let (culprits, from_start) = self.culprits(opened, violation);
        pessimist_explain::Violation {
            name: violation.name(),
            at: Some(violation.event),
            headline: violation.headline.clone(),
            promised: violation.promise.promise().to_owned(),
            seen: violation.seen.clone(),
            picture: violation.picture.clone(),
            culprits,
            insight: violation.insight.iter().cloned().collect(),
            from_start,
            next: vec![self.command("view", &["--at", &at])],
        }
    }

    /// Returns the events that cause a violation, with the faults it needs and the relevant settings.
    fn culprits(&self, opened: &RecordedRun, violation: &Violation) -> (Vec<EventId>, Vec<Fault>) {
        let (plan, mut culprits) = (&self.scenario.plan, violation.culprits.clone());
        let effect = Effect::Broken(violation.promise, violation.event);
        let runner = self.runner.runner();
        match runner.and_then(|runner| needed_faults(runner, plan, opened.session.trace(), effect)) {
            Some(needed) if !needed.is_empty() => {
                culprits.extend(needed.iter().map(|fault| fault.event));
                (culprits, needed.into_iter().filter_map(|fault| fault.from_start).collect())
            }
            _ => (culprits, from_start(plan)),
        }
    }

    /// Returns commands that run the other variants, to show which setting the promise depends on.
    fn other_variants(&self) -> Vec<String> {
        let seed = self.scenario.plan.seed.to_string();
        let others: Vec<Option<&str>> = match self.scenario.variant {
            Some(_) => vec![None],
            None => self.scenario.variants.iter().take(2).map(|name| Some(name.as_str())).collect(),
        };
        let commands = others.into_iter().map(|other| invocation(&words_of("run", &self.called, other, &seed)));
        commands.enumerate().map(|(n, text)| format!("{}{text}", if n == 0 { "TRY  " } else { "     " })).collect()
    }

    fn telling(&self, opened: &RecordedRun, verbose: bool, answered: &[String], taken: usize) -> Telling {
        let mut name = self.called.clone();
        name.extend(self.variant.iter().map(|variant| format!(" ({variant})")));
        let is_about_many_runs =
            self.scenario.questions.iter().any(|question| matches!(question, Question::Judge { .. }));
        let rulings = self.rulings(opened);
        Telling {
            name,
            title: self.scenario.title.clone(),
            seed: self.scenario.plan.seed,
            setting: in_words(&self.scenario),
            from_start: from_start(&self.scenario.plan),
            end: opened.session.end(),
            questions: self.questions(opened, answered),
            judged: (answered.is_empty() && is_about_many_runs).then(|| self.plain_run()),
            verdicts: standings(&rulings, opened, verbose),
            lost: opened.judge.lost_operations(),
            measures: self.card(opened, verbose),
            taken,
            digest: opened.session.digest().map(str::to_owned),
            next: self.next(opened, &rulings),
            verbose,
        }
    }

    /// Returns the run's measures, if it has enough operations for them to be meaningful.
    fn card(&self, opened: &RecordedRun, verbose: bool) -> String {
        if !verbose && opened.judge.history().count(Measure::Invoked) < MEASURED {
            return String::new();
        }
        let measure = || match opened.session.message_bytes() {
            Some(bytes) => Measures::of_run(&opened.judge, &Meter::of_bytes(bytes), opened.session.end()).card(),
            None => self.runner.measure(self.scenario.plan.seed).map_or_else(|_| String::new(), |(_, it)| it.card()),
        };
        self.card.get_or_init(measure).clone()
    }

    /// Returns the command that runs the scenario with its default seed.
    fn plain_run(&self) -> String {
        let mut words = vec!["run", &self.called];
        words.extend(self.variant.iter().flat_map(|variant| ["--variant", variant.as_str()]));
        invocation(&words)
    }

    /// Returns the commands to run next. `why` explains the expectation that was not met, the last election, or the last answer.
    fn next(&self, opened: &RecordedRun, rulings: &[(Ruling, Verdict)]) -> Vec<String> {
        let trace = opened.session.trace();
        let at = trace.faults().first().map(|record| record.event.to_string());
        let broken = rulings.iter().filter(|(ruling, _)| *ruling == Ruling::Broken);
        let last = |wanted: fn(&Fact) -> bool| trace.facts().filter(|(.., fact)| wanted(fact)).last().map(|it| it.0);
        // If the scenario expects a claim to be false, the event that made it false is worth a look.
        let shown = rulings.iter().filter(|(_, verdict)| matches!(verdict.claim, Claim::Not(_)));
        let why = broken.chain(shown).filter_map(|(_, verdict)| verdict.event).next();
        let why = why.or_else(|| last(|fact| matches!(fact, Fact::BecameLeader { .. })));
        let why = why.or_else(|| last(|fact| matches!(fact, Fact::Returned { .. } | Fact::TimedOut { .. })));
        let why = why.or_else(|| trace.ids().next_back());
        let mut next = vec![match &at {
            Some(at) => self.command("view", &["--at", at]),
            None => self.command("view", &[]),
        }];
        next.extend(why.map(|id| self.command("why", &[&id.to_string()])));
        // Other seeds are useful neither for a schedule, which fixes the order of events, nor for a changed or recorded run.
        if self.scenario.plan.schedule.is_some() || !self.but.is_empty() || self.record().is_some() {
            return next;
        }
        let mut sweep = vec!["sweep", &self.called];
        sweep.extend(self.variant.iter().flat_map(|variant| ["--variant", variant.as_str()]));
        // A thousand runs of a long scenario would take minutes.
        sweep.extend(["--seeds", if trace.len() < LONG { "0..1000" } else { "0..100" }]);
        next.push(invocation(&sweep));
        next
    }
}

/// Returns the story's lines about expectations that were not judged; if there are many, only the first few.
fn not_judged(unjudged: &[String], verbose: bool) -> Vec<String> {
    const HEAD: &str = "  NOT JUDGED  ";
    let told = if verbose || unjudged.len() <= TOLD_UNJUDGED { unjudged.len() } else { TOLD_UNJUDGED - 1 };
    let mut lines: Vec<String> = unjudged[..told].iter().flat_map(|text| hung(HEAD, text)).collect();
    if told < unjudged.len() {
        lines.extend(hung(HEAD, &format!("{} more had nothing to judge (--verbose)", unjudged.len() - told)));
    }
    lines
}

/// Formats notes as lines of a page: `RECORDED  a run of ..`.
pub fn note_lines(notes: &[String]) -> Vec<String> {
    const HEAD: &str = "RECORDED  ";
    let width = COLUMNS - HEAD.len();
    let lines = notes.iter().flat_map(|note| note.lines()).flat_map(|line| wrap(line, width, width));
    let headed =
        |(place, line): (usize, String)| format!("{:<1$}{line}", if place == 0 { HEAD } else { "" }, HEAD.len());
    lines.enumerate().map(headed).collect()
}
