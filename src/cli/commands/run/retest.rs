//! The end of `run` for a regression test whose stored run no longer fails.

use super::{Format, Run};
use crate::error::{CliError, Exit, exit_after};
use crate::invocation::Invocation;
use crate::output::{message, print};
use crate::prepared_run::PreparedRun;
use crate::progress::{Progress, interrupted, interruptible, pool};
use pessimist_check::Ruling;
use pessimist_explain::{UNJUDGED_HEAD, headed};
use pessimist_explore::hunt::{Find, GENERATION};
use pessimist_explore::{EndedRun, Purpose, Retest, RetestError, Scorecard, needs_retest, retest};
use pessimist_scenario::RecordedRun;
use pessimist_trace::{count_of, hung};

/// Returns the exit code after a run. A regression test may first hunt again, and print the result.
pub fn exit(
    invocation: &Invocation,
    run: &Run,
    prepared: &PreparedRun,
    opened: &RecordedRun,
) -> Result<Exit, CliError> {
    // A trace keeps its verdicts, and a run that the user has changed is no longer the test.
    let is_as_stored = prepared.record().is_none() && run.until.is_none() && run.which.but.is_empty();
    let has_error = opened.session.panic().is_some();
    if !is_as_stored || has_error || !needs_retest(Purpose::Run, &prepared.scenario, opened) {
        return prepared.exit(opened);
    }

    let (ruling, lines) = match with_progress(invocation, prepared, opened.into())? {
        Retest::Held { remark: Some(remark), idle } if prepared.scenario.has_stored_model() => {
            let mut lines = hung("TEST  ", &format!("passed: the stored run does not fail, and {remark}"));
            lines.extend(idle.iter().flat_map(|note| hung("NOTE  ", note)));
            (Ruling::Held, lines)
        }
        Retest::Held { idle: Some(note), .. } => (Ruling::Held, hung("NOTE  ", &note)),
        // The story already has the note about skipped steps.
        Retest::Held { .. } => (Ruling::Held, Vec::new()),
        Retest::Broken { find, runs } => (Ruling::Broken, describe_find(invocation, run, &find, runs)),
        Retest::NotJudged { why } => (Ruling::Undecided, hung(UNJUDGED_HEAD.trim_start(), &why)),
    };

    if !lines.is_empty() {
        show(run, &lines)?;
    }
    Ok(exit_after(&Scorecard::from_ruling("the regression test", ruling)))
}

fn show(run: &Run, lines: &[String]) -> Result<(), CliError> {
    // The other formats are read by programs.
    if run.format == Format::Story && run.out.is_none() {
        print(&format!("\n{}", lines.join("\n")))?;
    } else {
        message!("{}", lines.join("\n"));
    }
    Ok(())
}

fn with_progress(invocation: &Invocation, prepared: &PreparedRun, run: EndedRun<'_>) -> Result<Retest, CliError> {
    let (registry, test) = (&invocation.registry, &prepared.scenario);
    let pool = pool(None)?;
    let bar = Progress::open_ended();
    let ask = || {
        bar.set_message("the stored run does not fail; hunting again".to_owned());
        !interrupted()
    };

    let result = interruptible(|| pool.install(|| retest(registry, test, run, &ask)));
    bar.clear_if_drawn();

    result.map_err(|error| match error {
        RetestError::Model(mistake) => mistake.into(),
        RetestError::Hunt(trouble) => CliError::from_trouble(test, trouble),
    })
}

fn describe_find(invocation: &Invocation, run: &Run, find: &Find, runs: u64) -> Vec<String> {
    let tried = count_of(runs as usize, "run");
    let mut lines =
        hung("TEST  ", &format!("FAILED: the stored run passes, but a new hunt finds a failure in {tried}"));

    // The error of a program has its own lines.
    let mut what = find.counterexample.what.lines();
    lines.extend(hung("FOUND  ", what.next().unwrap_or_default()));
    lines.extend(what.map(str::to_owned));

    // A hunt that ends within a generation of walks could take another course.
    let enough = (runs + GENERATION).next_multiple_of(1000).to_string();
    let which = &run.which;
    let hunt =
        invocation.printer.scenario_command("hunt", &which.scenario, which.variant.as_deref(), &["--runs", &enough]);
    lines.extend(headed("NEXT  ", [hunt]));
    lines
}
