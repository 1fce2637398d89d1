//! `explore`: searches every order of events in a small scenario, up to a limit.

use crate::arguments::Plain;
use crate::error::{CliError, Exit, exit_after};
use crate::files::input::load_by_name;
use crate::files::regression::TestOption;
use crate::files::sink::{free_name, write_file};
use crate::invocation::Invocation;
use crate::output::{message, print};
use crate::prepared_run::PreparedRun;
use crate::progress::{Progress, interrupted, interruptible};
use crate::settings::SettingOptions;
use clap::{Args, ValueEnum};
use pessimist_check::{Claim, Invariant};
use pessimist_explain::headed;
use pessimist_explore::shrink::{found_boots, found_steps};
use pessimist_explore::{
    Ended, Found, FoundBy, Limits, Looked, Options, SearchStrategy, add_ignored_arrivals, failed_claim, limits_of,
    marks_in, missing_field, result_omissions, search, search_omissions,
};
use pessimist_kernel::search::{Arrivals, Bounds, Flaw};
use pessimist_report::search::SearchReport;
use pessimist_scenario::RecordedRun;
use pessimist_trace::hung;
use std::path::PathBuf;

#[derive(Args, Debug)]
#[command(
    after_help = "The scenario's field explore lists the possible faults and the states to look for: see help searches."
)]
pub struct Explore {
    /// A scenario file, - for standard input, or a built-in scenario such as raft/search-forgotten-vote
    #[arg(value_name = "SCENARIO")]
    pub scenario: String,
    /// One of the scenario's variants
    #[arg(long, value_name = "V")]
    pub variant: Option<String>,
    /// The search strategy
    #[arg(long, default_value = "breadth")]
    pub manner: Manner,
    /// Stop soon after this number of states [default: the scenario's limit]
    #[arg(long, value_name = "N")]
    pub max_states: Option<u64>,
    /// Stop soon after visited and waiting states take this many megabytes
    #[arg(long, value_name = "MB", default_value_t = 4000)]
    pub max_memory: u64,
    /// Maximum number of steps after the start [default: the scenario's limit]
    #[arg(long, value_name = "N")]
    pub max_depth: Option<u32>,
    /// Skip orders of events that lead to the same states. The search visits the same states in fewer steps
    #[arg(long)]
    pub reduction: bool,
    /// Treat states as equal if they differ only in which of several identical nodes is which
    #[arg(long)]
    pub symmetry: bool,
    /// Number of random walks, with --manner walk
    #[arg(long, value_name = "N", default_value_t = 10_000)]
    pub walks: u64,
    /// The seed of the first walk
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub seed: u64,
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
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Manner {
    /// Breadth first: finds a shortest path to a violation.
    Breadth,
    /// Depth first: needs the least memory.
    Depth,
    /// Random walks: find deep violations, prove nothing.
    Walk,
}

pub fn explore(invocation: &Invocation, explore: &Explore) -> Result<Exit, CliError> {
    let test = &explore.test;
    let scenario = load_by_name(invocation, &explore.scenario, explore.variant.as_deref())?;
    invocation.settings.note_ignored_by_search(&invocation.registry, &scenario);
    test.check(invocation, explore.out.as_deref())?;
    let runner = invocation.registry.prepare(&scenario)?;
    let wanted = &scenario.exploration.wanted;
    let has_conditions = !scenario.searched_conditions().is_empty();
    let mut omissions = search_omissions(&invocation.registry, &scenario);
    let undecided = |why: String| CliError::Message(Exit::Undecided, format!("{}: {why}", scenario.name));
    omissions.extend(missing_field(&scenario, runner.as_ref()).map_err(undecided)?);
    if wanted.is_empty() && !has_conditions {
        let omitted: String = omissions.iter().map(|omission| format!("\nnot checked: {omission}")).collect();
        let help = "add a goal:  explore: (always: [ElectionSafety])  or  sometimes: [HasLeader]";
        return Err(CliError::wrong(format!(
            "{}: the field explore names no goal to search for\n{help}{omitted}",
            scenario.name
        )));
    }
    if (explore.reduction || explore.symmetry)
        && (explore.manner != Manner::Breadth || explore.reduction && explore.symmetry)
    {
        let help = "--reduction and --symmetry need --manner breadth, and cannot be combined";
        return Err(CliError::usage(help));
    }
    if has_conditions && (explore.reduction || explore.symmetry) {
        let help = "--reduction and --symmetry cannot check conditions, which this scenario names: leave them out";
        return Err(CliError::usage(help));
    }
    if explore.reduction && scenario.plan.cluster.len() > Arrivals::NODES {
        return Err(CliError::usage(format!("--reduction supports clusters of up to {} nodes", Arrivals::NODES)));
    }
    if explore.symmetry && !wanted.eventually.is_empty() {
        return Err(CliError::usage(
            "--symmetry cannot check liveness, which this scenario asks for: leave out --symmetry",
        ));
    }
    let bounds = Bounds { symmetry: explore.symmetry, ..scenario.exploration.bounds.clone() };
    let mut space = runner.space(&bounds, wanted).map_err(|why| CliError::from(scenario.refused_search(why)))?;
    let set = limits_of(&scenario.exploration);
    let limits = Limits {
        depth: explore.max_depth.or(set.depth),
        states: explore.max_states.unwrap_or(set.states),
        bytes: explore.max_memory.saturating_mul(1_000_000),
    };
    let manner = match explore.manner {
        Manner::Breadth => SearchStrategy::Breadth,
        Manner::Depth => SearchStrategy::Depth,
        Manner::Walk => SearchStrategy::Walk { walks: explore.walks, seed: explore.seed },
    };
    let alike = space.alike();
    if explore.symmetry && alike.is_empty() {
        return Err(CliError::usage("this scenario has no identical nodes: leave out --symmetry"));
    }
    let jobs = explore.jobs.unwrap_or_else(|| std::thread::available_parallelism().map_or(1, usize::from));
    let bar = Progress::open_ended();
    let mut ask = |Looked { states, depth, waiting }| {
        let speed = states as f64 / bar.seconds();
        bar.set_message(format!("{states} states, depth {depth}, {waiting} waiting, {speed:.0} states per second"));
        !interrupted()
    };
    let options = Options { limits, jobs, reduction: explore.reduction, symmetry: explore.symmetry };
    let report =
        interruptible(|| search(space.as_mut(), manner, marks_in(&scenario.exploration), &options, &mut ask));
    bar.clear();
    let invalid = "The search stopped, because its results would be invalid.";
    let describe = |flaw: Flaw| format!("{}: {}\n{invalid}", scenario.name, flaw.words(&scenario.plan.cluster));
    let mut report = report.map_err(|flaw| CliError::Message(Exit::Broken, describe(flaw)))?;
    if let Some(mistake) = space.unknown_name().filter(|_| report.ended != Ended::Interrupted) {
        return Err(CliError::wrong(format!("{}: {mistake}", scenario.name)));
    }
    add_ignored_arrivals(&scenario, &*runner, &mut report);
    omissions.extend(result_omissions(&scenario.exploration, space.as_ref(), report.cut_short));

    let excluded = scenario.search_exclusion_note(runner.as_ref());
    let output = SearchReport {
        called: &explore.scenario,
        scenario: &scenario,
        strategy: manner,
        reduction: explore.reduction,
        report: &report,
        alike,
        excluded,
        omissions,
    };
    if let (Some(found), Some(path)) = (&report.found, &explore.out) {
        write_file(
            &invocation.inputs,
            path,
            &output.as_scenario(found, &command(invocation, explore, &output, &[])),
        )?;
    }
    if let Some(found) = &report.found {
        let again = command(invocation, explore, &output, &[]);
        test.write(
            invocation,
            &scenario,
            (&output.as_scenario(found, &again), failed_claim(output.searched())),
            (&again, FoundBy::Search),
        )?;
    }

    let seconds = bar.seconds();
    message!(
        "{seconds:.1} s, {:.0} states per second; {:.1} bytes per visited state; {:.1} MB for waiting states",
        report.states as f64 / seconds,
        report.bytes as f64 / report.states.max(1) as f64,
        report.waiting_bytes as f64 / 1e6
    );
    match explore.format {
        Plain::Json => print(&output.json().to_string())?,
        Plain::Text => {
            let mut lines = output.lines();
            lines.extend(match &report.found {
                Some(found) => story(invocation, explore, &output, found)?,
                None => vec![String::new()],
            });
            lines.extend(output.verdicts());
            if report.found.is_some() {
                lines.extend(next(invocation, explore, &output, test));
            }
            print(&lines.join("\n"))?;
        }
    }
    if report.ended == Ended::Interrupted {
        return Ok(Exit::Interrupted);
    }
    Ok(exit_after(&output.searched().scorecard(&scenario)))
}

/// Returns the command that repeats the search, with `more` words.
fn command(invocation: &Invocation, explore: &Explore, output: &SearchReport, more: &[&str]) -> String {
    let manner: &[&str] = match explore.manner {
        Manner::Breadth => &[],
        Manner::Depth => &["--manner", "depth"],
        Manner::Walk => &["--manner", "walk"],
    };
    invocation.printer.scenario_command(
        "explore",
        &explore.scenario,
        output.scenario.variant.as_deref(),
        &[manner, more].concat(),
    )
}

/// Runs the found schedule, and returns its story.
fn story(
    invocation: &Invocation,
    explore: &Explore,
    output: &SearchReport,
    found: &Found,
) -> Result<Vec<String>, CliError> {
    let text = output.as_scenario(found, &command(invocation, explore, output, &[]));
    let prepared = PreparedRun::from_text(invocation, &found_file(explore), &text)?;
    let mut opened = prepared.open_with_digest()?;
    // The file may not be written yet: see `next`.
    let mut violation = false_condition(output, &opened);
    violation.extend(prepared.first_violation(&opened, false).0);
    let boots = found_boots(opened.session.trace(), &found.schedule);
    Ok(output.story(found, &boots, &found_steps(&mut opened, &found.schedule), violation))
}

/// Returns the run's verdict on the condition that the search has found false, if it has. It has the values, or the words of an assertion.
fn false_condition(output: &SearchReport, opened: &RecordedRun) -> Vec<String> {
    let Some(condition) = output.searched().broken_condition() else { return Vec::new() };
    let claim = Claim::Always(Invariant { that: condition.to_owned(), after: None });
    hung("BROKEN  ", &opened.judge.verdict(&claim, opened.session.end()).text)
}

/// Returns the file for the found scenario, also if it is not written.
fn found_file(explore: &Explore) -> String {
    explore.out.as_ref().map_or_else(|| free_name("found", "ron"), |path| path.display().to_string())
}

/// Returns commands for the found run.
fn next(invocation: &Invocation, explore: &Explore, output: &SearchReport, test: &TestOption) -> Vec<String> {
    let saved = explore.out.as_deref().or(test.file());
    let path = saved.map_or_else(|| found_file(explore), |path| path.display().to_string());
    let keep = saved.is_none().then(|| command(invocation, explore, output, &["--out", &path]));
    let commands =
        keep.into_iter().chain(["run", "view"].map(|command| invocation.printer.command(&[command, &path])));
    let as_test = test.suggestion(output.scenario, |more| command(invocation, explore, output, more));
    [vec![String::new()], headed("NEXT  ", commands.chain(as_test))].concat()
}
