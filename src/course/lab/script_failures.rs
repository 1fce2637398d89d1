//! Explains the failed run of a script. The run becomes an ordinary scenario, and fails like any other. The script adds its assertion
//! and its prints.

use super::deviation::{focus_of_assertion, wrong_step};
use super::failures::kind_of;
use super::feedback::{OTHER_SEEDS, without_run};
use super::scripts::Script;
use super::short_run::{at_option, save_run};
use super::stalls::StallReport;
use super::{FailureKind, Finding, Lab, cannot_be_run};
use crate::assignments::How;
use crate::scripts::driver::{Driven, Outcome};
use crate::skeletons::test_list::ScriptName;
use pessimist_check::Ending;
use pessimist_explore::{Purpose, lowest_failing};
use pessimist_node::EventId;
use pessimist_program::{cut, printable};
use pessimist_scenario::{CheckedRun, RecordedRun, Scenario, Waiting};

/// Maximum length of the sentence of an assertion in a saved scenario.
const LONGEST_REMARK: usize = 120;

impl Lab {
    pub(super) fn script_failure(&self, script: &Script<'_>, seed: u64, driven: Driven<'_>) -> Box<Finding> {
        let ScriptName { file, function } = script.name;
        let run = if self.is_exam { String::new() } else { format!("{file}::{function}, seed {seed}") };
        let mut failure = if matches!(driven.outcome, Outcome::Error { .. }) {
            let mut finding = self.own_words(file, &driven);
            finding.details.extend(self.prints(file, &driven));
            finding.with_kind(FailureKind::ScriptError)
        } else if self.is_exam {
            self.script_feedback(script, seed, driven)
        } else {
            let stem = format!("{}-{function}", script.name.stem());
            let heading = format!("// The run of {}. The test writes this file again.\n", run.escape_debug());
            let text = heading + &self.as_scenario(file, &driven, seed);
            let path = save_run(&self.folder, &stem, &text).ok();
            let mut failure = self.replayed(file, path.as_deref().unwrap_or(&stem), &text, &driven);
            failure.next.retain(|_| path.is_some());
            failure
        };
        failure.run = run;
        failure
    }

    /// Returns the failure in an exam, with a scenario that the student can save. Its seed is no secret.
    fn script_feedback(&self, script: &Script<'_>, secret: u64, driven: Driven<'_>) -> Box<Finding> {
        let ScriptName { file, function } = script.name;
        let path = format!("found-{}-{function}.ron", script.name.stem());
        // The time limit may end this process before the explanation is complete.
        (self.last_words)(&self.own_words(file, &driven));
        self.announce_script(file, &driven, secret);

        let Some((seed, open)) = self.open_failure(script, secret, &driven) else {
            return without_run(self.replayed(file, &path, &self.as_scenario(file, &driven, secret), &driven));
        };
        let text = self.as_scenario(file, &open, seed);
        if let Some(small) = self.smaller_violation(&path, &text)
            && let Err(failure) = self.to_save(&path, &small)
        {
            return failure;
        }

        let mut failure = self.replayed(file, &path, &text, &open);
        if failure.next.is_empty() {
            failure.next.push(self.command("run", &path, ""));
        }
        failure.next.insert(0, self.saving(&path, &text));
        failure
    }

    /// Announces a failed run as the scenario that repeats it.
    fn announce_script(&self, file: &str, driven: &Driven<'_>, seed: u64) {
        let Ok(scenario) = Scenario::parse(file, &self.as_scenario(file, driven, seed), None) else { return };
        let finding = match (&driven.outcome, &driven.judged) {
            (Outcome::Failed { .. }, _) => self.own_words(file, driven),
            (_, Some(judged)) => self.in_short(&scenario, judged),
            (_, None) => Finding::default(),
        };
        let run = driven.judged.as_ref().and_then(|judged| judged.as_ref().ok());
        self.announce_failure(file, &scenario, run, &finding.headline);
    }

    /// Returns a failing run whose seed is no secret.
    fn open_failure<'a>(
        &self,
        script: &'a Script<'_>,
        secret: u64,
        failed: &Driven<'_>,
    ) -> Option<(u64, Driven<'a>)> {
        let own = script.base.plan.seed;
        let seeds = match script.how {
            How::Sweep(count) => 0..count.saturating_mul(OTHER_SEEDS),
            _ => own..own.saturating_add(1),
        };
        // A test also fails if none of its runs has anything to judge, or if all lack a fault.
        let is_untested = !self.has_failed(script, failed, secret);
        let tests_nothing = |run: &CheckedRun| {
            Purpose::Test.failure(&script.base, run).is_some() || !run.judge.details().skipped_faults.is_empty()
        };

        lowest_failing(seeds, &|seed| {
            let driven = self.drive(script, seed);
            let fails = match (&driven.outcome, &driven.judged) {
                (Outcome::Error { .. }, _) => false,
                (_, Some(Ok(run))) if is_untested => tests_nothing(run),
                _ => self.has_failed(script, &driven, seed),
            };
            fails.then_some(driven)
        })
    }

    /// If a scenario violates safety, returns a smaller one that does so too.
    fn smaller_violation(&self, path: &str, text: &str) -> Option<Scenario> {
        let whole = Scenario::parse(path, text, None).ok()?;
        let seed = whole.plan.seed;
        let run = self.prepare(&whole).ok()?.judge(seed).ok()?;
        let goal = Purpose::Unfinished.failure(&whole, &run)?.goal(&whole, &run.judge)?;
        self.reseeded(self.smaller(&whole.expecting(&goal.wish(&whole)).ok()?, &Ok(run))?, Some(seed))
    }

    /// Returns the text of the scenario that repeats a run.
    fn as_scenario(&self, file: &str, driven: &Driven<'_>, seed: u64) -> String {
        // A call that must succeed is an expectation of the scenario, but no expectation can stand for another assertion.
        let remark = matches!(driven.outcome, Outcome::Failed { call: None, .. }).then(|| {
            let sentence = self.own_words(file, driven).headline;
            // In a scenario's own words, braces would be placeholders.
            let sentence = cut(&sentence, LONGEST_REMARK).replace('{', "(").replace('}', ")");
            format!("At the end, the test fails: {sentence}. No verdict here includes that check.")
        });
        driven.additions.written(driven.end, seed, remark.as_deref())
    }

    /// Runs the scenario `text`, which the student has at `path`, and explains its failure.
    fn replayed(&self, file: &str, path: &str, text: &str, driven: &Driven<'_>) -> Box<Finding> {
        match self.replay(file, path, text, driven) {
            Ok(finding) => finding.into(),
            Err(mut failure) => {
                failure.details.extend(self.prints(file, driven));
                failure
            }
        }
    }

    /// Returns the finding for a failed assertion. A failure of the scenario itself comes first, as an error.
    fn replay(&self, file: &str, path: &str, text: &str, driven: &Driven<'_>) -> Result<Finding, Box<Finding>> {
        let scenario = Scenario::parse(path, text, None).map_err(|it| cannot_be_run(path, &it.mistake.message))?;
        let seed = scenario.plan.seed;
        let run = self.prepare(&scenario)?.judge(seed).map_err(|it| self.failed("", &scenario, seed, it))?;
        let has_assertion = matches!(driven.outcome, Outcome::Failed { .. });
        let own = self.own_words(file, driven);

        let purpose = if has_assertion { Purpose::Unfinished } else { Purpose::Test };
        if let Some(failure) = purpose.failure(&scenario, &run) {
            let mut finding = self.explain("", &scenario, seed, &run, &failure);
            if has_assertion {
                finding.details.push(format!("The script fails too: {}", own.headline));
                finding.details.extend(own.details);
            }
            return Err(finding.with_kind(kind_of(&scenario, &run, &failure)));
        }

        match run.judge.details().skipped_faults.last() {
            _ if has_assertion => Ok(self.with_story(file, &scenario, driven, own)),
            Some((index, _)) => Err(self.untested(&scenario, &run.judge, *index)),
            None => Err(self.unrepeatable("", vec!["a run failed, and passed when it was repeated".to_owned()])),
        }
    }

    /// Adds the run up to a failed assertion to its finding.
    fn with_story(&self, file: &str, scenario: &Scenario, driven: &Driven<'_>, mut finding: Finding) -> Finding {
        finding.details.extend(self.prints(file, driven));
        let last = driven.events.checked_sub(1).map(EventId);
        let mut stall = StallReport::default();
        let mut at = None;
        if let Some((mut opened, last)) = self.open(scenario, scenario.plan.seed).zip(last) {
            let call = open_call(&opened, driven);
            let focus = focus_of_assertion(opened.session.trace(), call.as_ref(), last);
            if let Some(call) = call {
                stall = self.plain_stall(opened.session.as_mut(), call, last);
                finding.details.append(&mut stall.lines);
            }
            at = Some(self.opening(opened.session.as_mut(), focus, stall.step, last));
            self.add_diagram(opened.session.as_mut(), focus, last, &mut finding);
            finding.why = self.why(opened.session.as_mut(), wrong_step(focus), "");
        }

        finding.question = self.question();
        finding.next = vec![self.command("view", &scenario.name, &at_option(at))];
        finding.next.extend(self.asking(&stall.questions, &scenario.name, ""));
        finding.next.push(self.command("run", &scenario.name, ""));
        finding
    }

    /// Returns what a script says about its end. It has no code of a script that the student does not have.
    fn own_words(&self, file: &str, driven: &Driven<'_>) -> Finding {
        let line = |(place, code): &(String, String)| match self.is_known(place) {
            true => printable(&format!("{place}  {code}")),
            false => place.clone(),
        };
        let lines_of = |text: &str| Vec::from_iter(printable(text).split("\n  ").map(str::to_owned));

        let (headline, details) = match &driven.outcome {
            Outcome::Error { text, lines } => {
                let places = if lines.is_empty() { vec![file.to_owned()] } else { lines.iter().map(line).collect() };
                let headline = "the test itself has an error, which is its author's to correct";
                (headline.to_owned(), [places, lines_of(text)].concat())
            }
            Outcome::Failed { text, lines, values, call } => {
                let code = lines.first().filter(|(place, _)| self.is_known(place)).map(|(_, code)| code.as_str());
                let sentence = Some(text.trim()).filter(|text| !text.is_empty()).or(code);
                let mut details = lines_of(sentence.unwrap_or("an assertion is false"));
                if call.is_some() && driven.unanswered.is_none() {
                    details.push("its node was not running, so it has never got this operation".to_owned());
                }
                details.extend(lines.iter().filter(|_| self.is_known(file)).map(line));
                if code.is_some() {
                    details.extend(values.iter().map(|value| printable(&format!("where     {value}"))));
                }
                (details.remove(0), details)
            }
            Outcome::Passed | Outcome::Stopped => ("the run fails".to_owned(), Vec::new()),
        };
        Finding { headline, details, ..Finding::default() }
    }

    /// Returns the last lines that a script has printed, unless it is hidden from the reader.
    fn prints(&self, file: &str, driven: &Driven<'_>) -> Vec<String> {
        let shown = driven.prints.iter().filter(|_| self.is_known(file));
        shown.map(|line| printable(&format!("printed   {line}"))).collect()
    }
}

/// Returns the call without an answer that an assertion is about, or else the oldest one that is still open.
fn open_call(run: &RecordedRun, driven: &Driven<'_>) -> Option<Waiting> {
    let call = driven.unanswered.or(driven.oldest_open)?;
    let is_refused = run.judge.history().operation(call)?.ending == Ending::Failed;
    (!is_refused).then_some(Waiting::Call(call))
}
