//! `shrink`: reduces a failing run to a minimal one that fails in the same way.

use crate::arguments::{BinOption, Plain, Which};
use crate::error::{CliError, Exit};
use crate::files::input::load_by_name;
use crate::files::regression::TestOption;
use crate::files::sink::{free_name, write_file};
use crate::invocation::Invocation;
use crate::output::print;
use crate::prepared_run::PreparedRun;
use crate::prepared_run::changes::prepare_with_changes;
use crate::progress::{Progress, interrupted, interruptible, pool};
use crate::settings::SettingOptions;
use clap::Args;
use pessimist_check::{Claim, Property};
use pessimist_explain::headed;
use pessimist_explore::shrink::{self, Extent, Goal, Keep, Shrunk, Stand, up_to_violation, without_negation};
use pessimist_explore::sweep::Trouble;
use pessimist_explore::{
    FoundBy, Purpose, Repeatable, RunOutcome, Vigilance, has_checked_nothing, is_endless, outcome_of, shown_claims,
    test_notes, unjudged,
};
#[cfg(feature = "all-commands")]
use pessimist_maelstrom::with_listed_delays;
use pessimist_node::{EventId, SimSpan};
use pessimist_report::with_variant;
use pessimist_scenario::{Change, CheckedRun, Failure, Scenario, count_faults_from_start};
use pessimist_trace::{count_of, grouped, hung};
use serde_json::json;
use std::path::PathBuf;

#[derive(Args, Debug)]
#[command(
    after_help = "The exit status is 0 if the run was minimized, 1 if it does not fail, and 4 if it has no verdict. After an interruption it is 130, and the \
    result is the smallest scenario so far."
)]
pub struct Shrink {
    #[command(flatten)]
    pub which: Which,
    /// The property that must stay broken, such as ElectionSafety [default: the first that makes the run fail]
    #[arg(long, value_name = "P")]
    pub promise: Option<String>,
    /// Do not remove this: the label of a fault or an operation, or a setting such as network.loss; may be repeated
    #[arg(long, value_name = "LABEL|PATH")]
    pub keep: Vec<String>,
    /// Number of threads [default: all cores]. Results do not depend on it
    #[arg(long, value_name = "N")]
    pub jobs: Option<usize>,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
    /// Write the result to this file, as a scenario for run, view and why
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    #[command(flatten)]
    pub settings: SettingOptions,
    #[command(flatten)]
    pub test: TestOption,
    #[command(flatten)]
    pub bin: BinOption,
}

pub fn shrink(invocation: &Invocation, shrink: &Shrink) -> Result<Exit, CliError> {
    let test = &shrink.test;
    let mut scenario = load_by_name(invocation, &shrink.which.scenario, shrink.which.variant.as_deref())?;
    test.check(invocation, shrink.out.as_deref())?;
    scenario.set_seed(shrink.which.seed.unwrap_or(scenario.plan.seed));
    if !shrink.which.but.is_empty() {
        scenario = prepare_with_changes(invocation, &shrink.which)?.scenario;
    }
    let keep = Keep::named(&scenario, &shrink.keep).map_err(CliError::usage)?;
    let is_find = is_find(&scenario);
    let again = command(invocation, shrink, &scenario, "run", &[]);
    let is_cut_first = invocation.bin.is_some() && shrink.promise.is_none() && shrink.keep.is_empty();
    let cut = is_cut_first.then(|| up_to_violation(&invocation.registry, &scenario)).flatten();
    let (cut, whole) = cut.unzip();
    let scenario = cut.unwrap_or(scenario);
    let (scenario, judged) = match with_saved_failure(invocation, &scenario) {
        // The end of a saved failure may be the deadline of a test, so its run does not go on.
        Some(failing) if is_find => {
            let judged = invocation.registry.prepare(&failing)?.judge(failing.plan.seed);
            (failing, judged)
        }
        failing => {
            let scenario = failing.unwrap_or(scenario);
            let judged = finished_run(invocation, shrink, &scenario)?;
            match judged.as_ref().ok().and_then(|run| end_without_goal(invocation, &scenario, run)) {
                Some((longer, run)) => (longer, Ok(run)),
                None => (scenario, judged),
            }
        }
    };
    let keep = keep.for_run(is_find);
    let goal = match judged {
        Ok(run) if is_endless(run.over) && goal(shrink, &scenario, &run)?.is_none() => {
            return Err(CliError::from_trouble(&scenario, Trouble::Endless(run.over, run.end)));
        }
        Ok(judged) => Some(goal(shrink, &scenario, &judged)?.ok_or_else(|| {
            let notes: String =
                test_notes(&scenario, &judged.judge).iter().map(|note| format!("\nnote: {note}")).collect();
            let text = format!("this run meets all expectations: there is nothing to shrink{notes}\nAGAIN  {again}");
            CliError::Message(Exit::Broken, text)
        })?),
        Err(Failure::Panicked(_)) if shrink.promise.is_none() => None,
        Err(failure) => return Err(CliError::from_failure(failure, &again)),
    };
    #[cfg(feature = "all-commands")]
    let scenario = with_single_delays(invocation, shrink, &scenario, goal).unwrap_or(scenario);
    let bar = Progress::open_ended();
    let mut ask = |stand: Stand| {
        bar.set_message(format!("{} tried, {} left", stand.tries, count_of(stand.left, "step")));
        !interrupted()
    };
    let pool = pool(shrink.jobs)?;
    let shrunk =
        interruptible(|| pool.install(|| shrink::shrink(&invocation.registry, &scenario, goal, &keep, &mut ask)));
    bar.clear();
    let (mut shrunk, correct) = shrunk.map_err(|failure| CliError::from_failure(failure, &again))?;
    shrunk.from = whole.unwrap_or(shrunk.from);
    let report = ShrinkReport { invocation, shrink, scenario: &scenario, goal, shrunk: &shrunk, correct };
    if let Some(path) = &shrink.out {
        write_file(&invocation.inputs, path, &report.text())?;
    }
    let wish = goal.map(|goal| goal.wish(&scenario));
    let found_by = if is_find { FoundBy::Run } else { FoundBy::Seed };
    test.write(invocation, &scenario, (&shrunk.text, wish), (&report.again(&[]), found_by))?;

    match shrink.format {
        Plain::Json => print(&report.json().to_string())?,
        Plain::Text => print(&report.lines(test)?.join("\n"))?,
    }
    Ok(if shrunk.is_interrupted { Exit::Interrupted } else { Exit::Met })
}

/// Runs the scenario and finishes its judgement. Refuses a run that has no failure to shrink because it was too short.
fn finished_run(
    invocation: &Invocation,
    shrink: &Shrink,
    scenario: &Scenario,
) -> Result<Result<CheckedRun, Failure>, CliError> {
    let Which { scenario: called, variant, .. } = &shrink.which;
    let runner = invocation.registry.prepare(scenario)?;
    let seed = scenario.plan.seed;
    let mut run = match runner.judge(seed) {
        Ok(run) => run,
        failed => return Ok(failed),
    };

    Repeatable { scenario, runner: runner.as_ref(), seed }.finish(
        &mut run,
        &shown_claims(scenario),
        Vigilance::Thorough,
    );
    let Some(found) = run.judge.hindsight().too_short.first() else { return Ok(Ok(run)) };
    if matches!(goal(shrink, scenario, &run), Ok(Some(_))) {
        return Ok(Ok(run));
    }

    let mut lines = vec![format!("there is nothing to shrink\nNOT JUDGED  {}: {}", found.name, found.reason())];
    let prepared = PreparedRun::new(invocation, scenario.clone(), called, variant.as_deref())?;
    lines.extend(prepared.early_end_note((&run).into()));
    Err(CliError::Message(Exit::Undecided, lines.join("\n").trim_end().to_owned()))
}

/// If a run has met its goal only by chance, returns the scenario with an end at which the goal is false, and its run.
fn end_without_goal(
    invocation: &Invocation,
    scenario: &Scenario,
    run: &CheckedRun,
) -> Option<(Scenario, CheckedRun)> {
    let livelock = run.judge.hindsight().livelocks.first()?;
    let longer = scenario.with_faults(&[Change::Until(SimSpan(livelock.lost_at.0)).to_string()]).ok()?;

    let run = invocation.registry.prepare(&longer).ok()?.judge(longer.plan.seed).ok()?;
    Some((longer, run))
}

/// Returns whether a scenario looks like the file of a hunt: it expects nothing but a failure, and is no lesson.
fn is_find(scenario: &Scenario) -> bool {
    matches!(&scenario.expect[..], [only] if matches!(only.claim, Claim::Not(_) | Claim::Violated(_)))
        && scenario.look.is_none()
}

/// If a scenario shows the failure that it expects, as the files of `hunt` and `explore` do, returns one for which that is a failure.
fn with_saved_failure(invocation: &Invocation, scenario: &Scenario) -> Option<Scenario> {
    let failing = without_negation(scenario)?;
    let result = invocation.registry.prepare(scenario).ok()?.judge(scenario.plan.seed);
    (!Purpose::Run.fails(scenario, &result)).then_some(failing)
}

/// Returns the test of a node in Go with a list of its delays, from which single ones can be removed; `None` if that loses the failure.
#[cfg(feature = "all-commands")]
fn with_single_delays(
    invocation: &Invocation,
    shrink: &Shrink,
    scenario: &Scenario,
    sought: Option<Goal>,
) -> Option<Scenario> {
    let judge = |scenario: &Scenario| Some(invocation.registry.prepare(scenario).ok()?.judge(scenario.plan.seed));
    let listed = with_listed_delays(&invocation.bin.as_ref()?.bin, scenario, || drop(judge(scenario)))?;
    let fails_alike = match judge(&listed)? {
        Ok(judged) => sought.is_some() && goal(shrink, &listed, &judged).ok()? == sought,
        Err(failure) => sought.is_none() && matches!(failure, Failure::Panicked(_)),
    };
    fails_alike.then_some(listed)
}

/// Returns the failure to preserve: the property that the user named, or else the unexpected failure, or else the violation that the
/// scenario expects.
fn goal(shrink: &Shrink, scenario: &Scenario, judged: &CheckedRun) -> Result<Option<Goal>, CliError> {
    let judge = &judged.judge;
    let broken = |property: Property| judge.violation(property).map(|violation| Goal::Broken(violation.promise));
    if let Some(name) = &shrink.promise {
        let Claim::Violated(property) = scenario.claim(&format!("Violated({name})"))? else {
            return Err(CliError::usage(format!("unknown property {name:?}")));
        };
        let keeps = || {
            CliError::Message(Exit::Broken, format!("this run does not break {property}: there is nothing to shrink"))
        };
        return broken(property).map(Some).ok_or_else(keeps);
    }
    let wrong = match outcome_of(scenario, judged) {
        RunOutcome::Broken(failure) => failure.goal(scenario, judge),
        RunOutcome::Held | RunOutcome::NotJudged(_) => None,
    };
    let shown = scenario.expect.iter().find_map(|expectation| match expectation.claim {
        Claim::Violated(property) => broken(property),
        _ => None,
    });
    match (wrong.or(shown), unjudged(scenario, judged).first()) {
        (None, Some((index, why))) => Err(CliError::Message(
            Exit::Undecided,
            format!(
                "this run breaks no expectation: there is nothing to shrink\nNOT JUDGED  {}: {why}",
                scenario.expect[*index].text
            ),
        )),
        (None, None) if has_checked_nothing(scenario, judged.into()) => {
            Err(CliError::Message(Exit::Undecided, "this run checks nothing: there is nothing to shrink".to_owned()))
        }
        (goal, _) => Ok(goal),
    }
}

fn command(invocation: &Invocation, shrink: &Shrink, scenario: &Scenario, command: &str, more: &[&str]) -> String {
    let Which { scenario: name, variant, but, .. } = &shrink.which;
    let words: Vec<&str> = but.iter().flat_map(|change| ["--but", change]).chain(more.iter().copied()).collect();
    invocation.printer.seed_command(command, name, variant.as_deref(), scenario.plan.seed, &words)
}

struct ShrinkReport<'a> {
    invocation: &'a Invocation<'a>,
    shrink: &'a Shrink,
    scenario: &'a Scenario,
    /// `None` if the protocol's code fails.
    goal: Option<Goal>,
    shrunk: &'a Shrunk,
    /// The small scenario with a protocol that passes it, if one is known.
    correct: Option<Scenario>,
}

/// Lists the steps of a find that has no chart.
fn numbered(steps: &[String]) -> Vec<String> {
    steps.iter().zip(1..).flat_map(|(step, number)| hung(&format!("  {number:>3}  "), step)).collect()
}

pub(super) fn extent(extent: Extent) -> String {
    format!("{} and {}", count_of(extent.events, "event"), count_of(extent.faults, "fault"))
}

/// Counts the faults in a scenario's settings, in words that follow [`extent`]. They have no event, but a chart numbers them too.
fn from_start(scenario: &Scenario) -> String {
    match count_faults_from_start(&scenario.plan) {
        0 => String::new(),
        count => format!(", plus {count} from the start"),
    }
}

/// Says how much of a stuck run the reader has to understand.
pub(super) fn prefix_extent(critical: EventId) -> String {
    format!("{} before the point of no return; the rest shows the hang", count_of(critical.0 as usize, "event"))
}

impl ShrinkReport<'_> {
    fn failure(&self) -> String {
        self.goal.map_or("the protocol's code panics or fails".to_owned(), |goal| goal.words(self.scenario))
    }

    /// Describes what the correct protocol does in the small run.
    fn with_correct_protocol(&self) -> Vec<String> {
        let Some(correct) = &self.correct else { return Vec::new() };
        let name = &correct.protocol.name;
        let with = match name == &self.scenario.protocol.name {
            true if correct.protocol.text() != self.scenario.protocol.text() => {
                "without the variant's settings".to_owned()
            }
            true => "without the planted bug".to_owned(),
            false => format!("with the protocol {name}"),
        };
        let outcome = match self.invocation.registry.prepare(correct).map(|runner| runner.judge(correct.plan.seed)) {
            Ok(Err(Failure::Stuck(stuck))) => format!("step {} cannot happen: {}", stuck.step, stuck.why),
            _ => "the same run does not fail".to_owned(),
        };
        vec![format!("BUT    {with}, {outcome}")]
    }

    /// Returns the minimal scenario, after comments that describe its origin.
    fn text(&self) -> String {
        let Shrunk { from, to, text, .. } = self.shrunk;
        let origin = self.again(&[]);
        let goal = self.failure();
        format!("// Made by: {origin}\n// In it {goal}. From {} to {}.\n{text}", extent(*from), extent(*to))
    }

    /// Returns this command with more options.
    fn again(&self, more: &[&str]) -> String {
        let property = self.shrink.promise.iter().flat_map(|name| ["--promise", name.as_str()]);
        let kept = self.shrink.keep.iter().flat_map(|name| ["--keep", name.as_str()]);
        let options: Vec<&str> = property.chain(kept).chain(more.iter().copied()).collect();
        command(self.invocation, self.shrink, self.scenario, "shrink", &options)
    }

    fn lines(&self, test: &TestOption) -> Result<Vec<String>, CliError> {
        let Shrunk { from, to, tries, steps, is_interrupted, .. } = self.shrunk;
        let name = with_variant(&self.shrink.which.scenario, self.shrink.which.variant.as_deref());
        let small = Scenario::parse(&self.scenario.name, &self.shrunk.text, None);
        let kept_from_start = small.map_or(String::new(), |small| from_start(&small));
        let mut lines = vec![
            format!("shrink {name}  seed {}", self.scenario.plan.seed),
            format!("  {}", self.scenario.title),
            format!("KEPT   {}", self.failure()),
            format!("FROM   {}{}", extent(*from), from_start(self.scenario)),
            format!("TO     {}{kept_from_start}, in {} tries", extent(*to), grouped(*tries)),
        ];
        let saved = self.shrink.out.as_deref().or(test.file());
        let path = saved.map_or_else(|| free_name("small", "ron"), |path| path.display().to_string());
        // After an interruption, do not make the user wait for another run.
        let (reason, critical) = match is_interrupted {
            true => (Vec::new(), None),
            false => {
                let prepared = PreparedRun::from_text(self.invocation, &path, &self.text())?;
                prepared.first_violation(&prepared.open_with_digest()?, true)
            }
        };

        lines.extend(critical.map(|event| format!("       {}", prefix_extent(event))));
        lines.extend(self.with_correct_protocol());
        if *is_interrupted {
            lines.push("       interrupted: this is the smallest so far".to_owned());
        }
        lines.push(String::new());
        if reason.is_empty() && steps.is_empty() {
            lines.extend(self.text().lines().map(str::to_owned));
        }
        lines.extend(if reason.is_empty() { numbered(steps) } else { reason });

        if saved.is_none() {
            lines.push(format!("KEEP IT  {}", self.again(&["--out", &path])));
        }
        let as_test = test.suggestion(self.scenario, |more| self.again(more));
        let next = ["run", "view"].map(|command| self.invocation.printer.command(&[command, &path]));
        lines.extend(headed("NEXT  ", next.into_iter().chain(as_test)));
        Ok(lines)
    }

    fn json(&self) -> serde_json::Value {
        let Shrunk { from, to, tries, steps, is_interrupted, .. } = self.shrunk;
        let size = |extent: &Extent| json!({"events": extent.events, "faults": extent.faults});
        json!({
            "scenario": self.shrink.which.scenario,
            "variant": self.shrink.which.variant,
            "seed": self.scenario.plan.seed,
            "kept": self.failure(),
            "from": size(from),
            "to": size(to),
            "passes_with": self.correct.as_ref().map(|scenario| scenario.protocol.text()),
            "tries": tries,
            "interrupted": is_interrupted,
            "steps": steps,
            "text": self.text(),
        })
    }
}
