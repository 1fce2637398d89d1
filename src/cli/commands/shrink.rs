//! `shrink`: reduces a failing run to a minimal one that fails in the same way.

use crate::arguments::{Plain, Shrink};
use crate::error::{CliError, Exit};
use crate::files::input::load;
use crate::interrupts::{heeding, interrupted};
use crate::invocation::{invocation, words_of};
use crate::output::{counted, create, print};
use crate::prepared_run::PreparedRun;
use crate::progress::{Progress, pool};
use pessimist_check::{Claim, Property};
use pessimist_explore::shrink::{Extent, Goal, Keep, Shrunk, Stand, goal_of, shrink_keeping};
use pessimist_scenario::{CheckedRun, Registry, Scenario};
use pessimist_trace::{Digest, Lines, grouped};
use serde_json::json;
use std::io::Write;

pub fn shrink(registry: &Registry, shrink: &Shrink) -> Result<Exit, CliError> {
    let scenario = load(&shrink.which)?;
    let keep = Keep::named(&scenario, &shrink.keep).map_err(CliError::usage)?;
    let again = command(shrink, &scenario, "run", &[]);
    let judged = registry.prepare(&scenario)?.judge(scenario.plan.seed);
    let judged = judged.map_err(|failure| CliError::from_failure(failure, &again))?;
    let goal = goal(shrink, &scenario, &judged)?;
    let Some(goal) = goal else {
        let text = format!("this run meets all expectations: there is nothing to shrink\nAGAIN  {again}");
        return Err(CliError::Message(Exit::Broken, text));
    };
    let bar = Progress::open_ended();
    let mut ask = |stand: Stand| {
        bar.set_message(format!("{} tried, {} left", stand.tries, counted(stand.left as u64, "step")));
        !interrupted()
    };
    let pool = pool(shrink.jobs)?;
    let shrunk = heeding(|| pool.install(|| shrink_keeping(registry, &scenario, goal, &keep, &mut ask)));
    bar.clear();
    let shrunk = shrunk.map_err(|failure| CliError::from_failure(failure, &again))?;
    let told = ShrinkReport { shrink, scenario: &scenario, goal, shrunk: &shrunk };
    if let Some(path) = &shrink.out {
        let mut file = create(path)?;
        file.write_all(told.text().as_bytes())?;
        file.flush()?;
    }
    match shrink.format {
        Plain::Json => print(&told.json().to_string())?,
        Plain::Text => print(&told.lines(registry)?.join("\n"))?,
    }
    Ok(if shrunk.is_interrupted { Exit::Interrupted } else { Exit::Met })
}

/// Returns the failure to preserve: the promise that the user named, or else the unexpected failure, or else the violation that the
/// scenario expects.
fn goal(shrink: &Shrink, scenario: &Scenario, judged: &CheckedRun) -> Result<Option<Goal>, CliError> {
    let judge = &judged.judge;
    let broken = |promise: Property| judge.violation(promise).map(|violation| Goal::Broken(violation.promise));
    if let Some(name) = &shrink.promise {
        let Claim::Violated(promise) = scenario.claim(&format!("Violated({name})"))? else {
            return Err(CliError::usage(format!("unknown promise {name:?}")));
        };
        let keeps = || {
            CliError::Message(Exit::Broken, format!("this run does not break {promise}: there is nothing to shrink"))
        };
        return broken(promise).map(Some).ok_or_else(keeps);
    }
    let wrong = goal_of(scenario, judged);
    let shown = scenario.expect.iter().find_map(|expectation| match expectation.claim {
        Claim::Violated(promise) => broken(promise),
        _ => None,
    });
    Ok(wrong.or(shown))
}

fn command(shrink: &Shrink, scenario: &Scenario, command: &str, more: &[&str]) -> String {
    let seed = scenario.plan.seed.to_string();
    let mut words = words_of(command, &shrink.which.scenario, shrink.which.variant.as_deref(), &seed);
    words.extend(more);
    invocation(&words)
}

/// The report on a minimized run.
struct ShrinkReport<'a> {
    shrink: &'a Shrink,
    scenario: &'a Scenario,
    goal: Goal,
    shrunk: &'a Shrunk,
}

fn extent(extent: Extent) -> String {
    let events = if extent.events == 1 { "event" } else { "events" };
    format!("{} {events} and {}", grouped(extent.events as u64), counted(extent.faults as u64, "fault"))
}

impl ShrinkReport<'_> {
    /// Returns the minimal scenario, after comments that describe its origin.
    fn text(&self) -> String {
        let Shrunk { from, to, text, .. } = self.shrunk;
        let made = command(self.shrink, self.scenario, "shrink", &self.wishes());
        let goal = self.goal.words(self.scenario);
        format!("// Made by: {made}\n// In it {goal}. From {} to {}.\n{text}", extent(*from), extent(*to))
    }

    /// Returns the options that the user gave in addition to the run.
    fn wishes(&self) -> Vec<&str> {
        let promise = self.shrink.promise.iter().flat_map(|name| ["--promise", name.as_str()]);
        promise.chain(self.shrink.keep.iter().flat_map(|name| ["--keep", name.as_str()])).collect()
    }

    fn path(&self) -> String {
        self.shrink.out.as_ref().map_or("small.ron".to_owned(), |path| path.display().to_string())
    }

    fn lines(&self, registry: &Registry) -> Result<Vec<String>, CliError> {
        let Shrunk { from, to, tries, steps, is_interrupted, .. } = self.shrunk;
        let mut name = self.shrink.which.scenario.clone();
        name.extend(self.shrink.which.variant.iter().map(|variant| format!(" ({variant})")));
        let mut lines = vec![
            format!("shrink {name}  seed {}", self.scenario.plan.seed),
            format!("  {}", self.scenario.title),
            format!("KEPT   {}", self.goal.words(self.scenario)),
            format!("FROM   {}", extent(*from)),
            format!("TO     {}, in {} tries", extent(*to), grouped(*tries)),
        ];
        if *is_interrupted {
            lines.push("       interrupted: this is the smallest so far".to_owned());
        }
        lines.push(String::new());
        if steps.is_empty() {
            lines.extend(self.text().lines().map(str::to_owned));
        }
        lines.extend(steps.iter().enumerate().map(|(place, step)| format!("  {:>3}  {step}", place + 1)));
        lines.push(String::new());
        let path = self.path();
        if !*is_interrupted {
            // After an interruption, do not make the user wait for another run.
            let made = PreparedRun::new(registry, Scenario::parse(&path, &self.text(), None)?, &path, None)?;
            let opened = made.open(Lines::Digest(Digest::default()))?;
            lines.extend(made.found(&opened));
        }
        if self.shrink.out.is_none() {
            let mut more = self.wishes();
            more.extend(["--out", &path]);
            lines.push(format!("KEEP IT  {}", command(self.shrink, self.scenario, "shrink", &more)));
        }
        lines.push(format!("NEXT  {}", invocation(&["run", &path])));
        lines.push(format!("      {}", invocation(&["view", &path])));
        Ok(lines)
    }

    fn json(&self) -> serde_json::Value {
        let Shrunk { from, to, tries, steps, is_interrupted, .. } = self.shrunk;
        let size = |extent: &Extent| json!({"events": extent.events, "faults": extent.faults});
        json!({
            "scenario": self.shrink.which.scenario,
            "variant": self.shrink.which.variant,
            "seed": self.scenario.plan.seed,
            "kept": self.goal.words(self.scenario),
            "from": size(from),
            "to": size(to),
            "tries": tries,
            "interrupted": is_interrupted,
            "steps": steps,
            "text": self.text(),
        })
    }
}
