//! Decides what it means that the stored run of a regression test no longer fails.
//!
//! The bug may be fixed, or an edit may have moved it out of that run's way. A new name is enough for that, and so is another timeout, with
//! which every step still happens. So a test always hunts again in its stored model. A test without one only counts its skipped steps.

use super::handlers::idle_note;
use crate::hunt::{Find, Hunt, Hunted, hunt};
use crate::sweep::Trouble;
use crate::{EndedRun, Purpose, RunFailure};
use pessimist_check::Judge;
use pessimist_kernel::Action;
use pessimist_scenario::tree::{remove_all, set};
use pessimist_scenario::{Diagnostic, Failure, Registry, Runner, Scenario, StoredModel, describe_skip};
use pessimist_trace::grouped;

/// The result of a regression test whose stored run does not show the bug.
#[derive(Debug)]
pub enum Retest {
    /// The test passes. The remark says what the hunt has tried, or what the stored run has skipped. `idle` names the handlers of the
    /// failing run that no longer run.
    Held { remark: Option<String>, idle: Option<String> },
    /// A new hunt has found a failure after this number of runs.
    Broken { find: Box<Find>, runs: u64 },
    /// The test says nothing about its bug. `why` ends with the cure.
    NotJudged { why: String },
}

/// The reason why a test cannot hunt again.
#[derive(Debug)]
pub enum RetestError {
    /// The stored model has a mistake.
    Model(Diagnostic),
    /// A run of the hunt has no result.
    Hunt(Trouble),
}

/// Returns whether this is the run of a regression test, and [`retest`] must decide its result.
pub fn needs_retest<'a>(purpose: Purpose, test: &Scenario, run: impl Into<EndedRun<'a>>) -> bool {
    if !test.is_regression_test() {
        return false;
    }

    match purpose.failure(test, run) {
        None => true,
        // Without the skipped steps, the run may have nothing to judge.
        Some(RunFailure::Unjudged(_)) => test.has_stored_model(),
        Some(_) => false,
    }
}

/// Returns the result of a test whose stored `run` [needs a retest](needs_retest). The hunt calls `ask` after each of its runs, and
/// stops if that returns false.
pub fn retest(
    registry: &Registry,
    test: &Scenario,
    run: EndedRun<'_>,
    ask: &(dyn Fn() -> bool + Sync),
) -> Result<Retest, RetestError> {
    let Some(StoredModel { scenario, events }) = test.stored_model().map_err(RetestError::Model)? else {
        return Ok(without_hunt(registry, test, run, "it stores no fault model in which to hunt again"));
    };

    // As in the stored run, a fix may have removed a message or a value that the model names.
    let model = as_regression_test(&scenario).map_err(RetestError::Model)?;
    let runner = registry.prepare(&model);
    let runner =
        runner.map_err(|mistake| RetestError::Model(registry.prepare(&scenario).err().unwrap_or(mistake)))?;

    let hunted = hunt_in(registry, &model, &*runner, events, ask).map_err(RetestError::Hunt)?;
    if let Some(find) = hunted.find {
        return Ok(Retest::Broken { find: Box::new(find), runs: hunted.runs });
    }
    if hunted.is_interrupted {
        return Err(RetestError::Hunt(Trouble::Failed(Failure::Interrupted)));
    }

    if let Some(index) = hunted.unchecked.first() {
        return Ok(without_hunt(registry, test, run, &format!("a hunt cannot check {}", model.expect[*index].text)));
    }
    if let Some(index) = hunted.still_waiting.first() {
        return Ok(Retest::NotJudged { why: hunted.describe_unjudged(&model, *index) });
    }
    if let Some(index) = hunted.unjudged.first() {
        let claim = &model.expect[*index].text;
        let why = format!(
            "no run of a new hunt gave {claim} anything to judge. Check that your protocol still does its work"
        );
        return Ok(Retest::NotJudged { why });
    }
    if let Some(mistake) = unknown_kind(registry, &scenario) {
        let why =
            format!("a fault of its model can no longer happen: {mistake}. Correct the name in the field model");
        return Ok(Retest::NotJudged { why });
    }
    if let Some((index, skip)) = hunted.missing_faults.first() {
        let reason = describe_skip(&model, *index, *skip);
        let why = format!("in a new hunt, {reason}. Check that your protocol still does its work");
        return Ok(Retest::NotJudged { why });
    }

    let remark = format!("a new hunt of {} events found nothing", grouped(events));
    Ok(Retest::Held { remark: Some(remark), idle: idle_note(registry, test, Some(&hunted.idle_handlers)) })
}

/// Hunts for about this number of events. The result is the same each time, and `pessimist hunt` repeats it.
pub(super) fn hunt_in(
    registry: &Registry,
    model: &Scenario,
    runner: &dyn Runner,
    events: u64,
    ask: &(dyn Fn() -> bool + Sync),
) -> Result<Hunted, Trouble> {
    hunt(registry, (model, runner), Hunt { seed: 0, runs: u64::MAX, guided: true }, events, ask)
}

fn as_regression_test(model: &Scenario) -> Result<Scenario, Diagnostic> {
    let mut tree = model.tree.clone();
    set(&mut tree, "regression", "true");
    Scenario::parse(&model.name, &tree.pretty(), None)
}

/// Describes a message or a timer that the faults of a model name, and that the protocol does not have.
fn unknown_kind(registry: &Registry, model: &Scenario) -> Option<String> {
    let mut tree = model.tree.clone();
    remove_all(&mut tree, &["expect", "explore"]);

    let only_faults = Scenario::parse(&model.name, &tree.pretty(), None).ok()?;
    registry.prepare(&only_faults).err().map(|diagnostic| diagnostic.mistake.message)
}

/// Returns the result of a test that cannot hunt again, for the reason in `hindrance`.
fn without_hunt(registry: &Registry, test: &Scenario, run: EndedRun<'_>, hindrance: &str) -> Retest {
    let skipped = Skipped::from_run(test, run.judge);
    let lack = if skipped.is_too_much() {
        format!("too little of this test still happens: {skipped}")
    } else if Purpose::Run.failure(test, run).is_some() {
        "the run of this test has nothing to judge".to_owned()
    } else {
        return Retest::Held { remark: regression_note(test, run.judge), idle: idle_note(registry, test, None) };
    };

    let cure = "Hunt in your own scenario with --test, and remove this file";
    Retest::NotJudged { why: format!("{lack}, and {hindrance}. {cure}") }
}

/// Says how much of a regression test's stored run no longer happens.
pub fn regression_note(scenario: &Scenario, judge: &Judge) -> Option<String> {
    if !scenario.is_regression_test() {
        return None;
    }

    let skipped = Skipped::from_run(scenario, judge);
    let advice = if scenario.has_stored_model() { "" } else { ". Only a new hunt tries what has replaced them" };
    (skipped.count > 0).then(|| format!("this test has skipped a part: {skipped}{advice}"))
}

/// The steps or faults of a stored run that could not happen.
struct Skipped {
    count: usize,
    all: usize,
    /// "steps" or "faults".
    what: &'static str,
}

impl Skipped {
    fn from_run(test: &Scenario, judge: &Judge) -> Self {
        if let Some(schedule) = &test.plan.schedule {
            return Skipped { count: judge.details().skipped_steps, all: schedule.steps.len(), what: "steps" };
        }

        let rules = &test.plan.rules[..test.fault_entries().len()];
        let all = rules.iter().filter(|rule| !matches!(rule.action, Action::Mark)).count();
        Skipped { count: judge.details().skipped_faults.len(), all, what: "faults" }
    }

    /// More than half is too much, by our choice.
    fn is_too_much(&self) -> bool {
        2 * self.count > self.all
    }
}

impl std::fmt::Display for Skipped {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} of its {} {} cannot happen any more", self.count, self.all, self.what)
    }
}
