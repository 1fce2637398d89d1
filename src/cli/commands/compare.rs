//! `compare`: runs many seeds of several scenarios or variants and shows their measures side by side, with confidence intervals.
//! If a setting has a list of values, it draws curves over them.

use crate::arguments::{BinOption, Which, seeds};
use crate::catalog::run_names;
use crate::commands::sweep::kept_test_note;
use crate::error::{CliError, Exit};
use crate::files::input::load_by_name;
use crate::files::sink::try_writing;
use crate::invocation::Invocation;
use crate::output::{json_lines, message, print_to};
use crate::progress::{Progress, interrupted, interruptible, pool};
use crate::settings::{ButOption, SettingOptions, Settings, ValueLists};
use crate::shell::quoted;
use clap::{Args, ValueEnum};
use pessimist_explore::{Repeatable, in_parallel};
use pessimist_node::{SimSpan, SimTime};
use pessimist_report::compare::{
    By, Candidates, Checks, Choices, Curves, Distributions, Division, Named, Plotted, Results, RunResults, json,
    part_tables, plot, sheet, svg, table,
};
use pessimist_report::csv::csv_of_texts;
use pessimist_report::unfinished;
use pessimist_scenario::{CheckedRun, Failure, Runner};
use pessimist_trace::{grouped, hung};
use std::ops::Range;
use std::path::PathBuf;

/// Maximum number of operations in one comparison. Our choice: their times take about 1 GB.
const MOST_OPERATIONS: u64 = 50_000_000;

/// Maximum number of runs in one comparison. Our choice: their measures take less than 1 GB.
const MOST_RUNS: usize = 500_000;

#[derive(Args, Debug)]
pub struct Compare {
    /// Scenario files, - for standard input, or built-in scenarios: one column each, compared with the first
    #[arg(value_name = "SCENARIO", required = true, num_args = 1..)]
    pub scenarios: Vec<String>,
    /// Add this variant of each scenario; may be repeated
    #[arg(long = "variant", value_name = "V", conflicts_with = "every_variant")]
    pub variants: Vec<String>,
    /// Add all variants of each scenario
    #[arg(long = "variants")]
    pub every_variant: bool,
    /// The seeds from A up to B, without B; the same for all
    #[arg(long, value_name = "A..B", value_parser = seeds, default_value = "0..100")]
    pub seeds: Range<u64>,
    /// Maximum number of runs in parallel [default: all cores]
    #[arg(long, value_name = "N")]
    pub jobs: Option<usize>,
    /// Output format: a table, JSON, a spreadsheet, a picture, or a page
    #[arg(long, default_value = "text")]
    pub format: Format,
    /// Write to this file instead of standard output
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Draw the numbers below the table. With a list of values, draw every measure that changes, and not only the main ones
    #[arg(long)]
    pub plot: bool,
    /// Draw with plain ASCII only
    #[arg(long)]
    pub ascii: bool,
    /// Give the value for each seed: in JSON as a list, in CSV as a row
    #[arg(long)]
    pub values: bool,
    /// Print the quantiles of this measure and draw its cumulative distribution, as text or SVG. It is read, write, a measure of the
    /// scenario, or a column of the CSV
    #[arg(long, value_name = "MEASURE", conflicts_with_all = ["plot", "values", "card"])]
    pub distribution: Option<String>,
    /// Measure the operations of each client, of each site, or of each span of time separately
    #[arg(long, value_name = "client|site|T", value_parser = by, conflicts_with = "plot")]
    pub by: Option<By>,
    /// Print a page for those who decide: what each choice costs a month, how long users wait, and what is lost if a site or a provider
    /// vanishes. The scenario gives the prices: see help prices
    #[arg(long, conflicts_with_all = ["by", "plot", "values"])]
    pub card: bool,
    /// With --card: a site or provider that vanishes returns with its data after this time [default: it never returns]
    #[arg(long, value_name = "T", requires = "card")]
    pub outage: Option<SimSpan>,
    #[command(flatten)]
    pub but: ButOption,
    #[command(flatten)]
    pub settings: SettingOptions,
    #[command(flatten)]
    pub bin: BinOption,
}

/// Reads `client`, `site` or `10s`.
pub fn by(text: &str) -> Result<By, String> {
    match text {
        "client" => Ok(By::Client),
        "site" => Ok(By::Site),
        _ => match text.parse() {
            Ok(SimSpan::ZERO) | Err(_) => Err("expected client, site, or a span of time such as 10s".to_owned()),
            Ok(span) => Ok(By::Span(span)),
        },
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// A table, for people.
    Text,
    /// For programs: one JSON object per line.
    Json,
    /// For spreadsheets: one header, and a row for each scenario, variant or value.
    Csv,
    /// Dots with error bars, or curves, for slides.
    Svg,
    /// A page to print or to paste into a report; only with a list of values or with --card.
    Html,
}

pub fn compare(invocation: &Invocation, compare: &Compare) -> Result<Exit, CliError> {
    let is_for_programs = matches!(compare.format, Format::Json | Format::Csv);
    if compare.values && !is_for_programs {
        return Err(CliError::usage(
            "--values needs --format csv or --format json\nTo see how the values are spread, use --distribution MEASURE",
        ));
    }
    if compare.distribution.is_some() && !matches!(compare.format, Format::Text | Format::Svg) {
        return Err(CliError::usage(
            "--distribution is text or SVG\nFor the value of each seed, use --format csv --values instead",
        ));
    }

    let text = match invocation.settings.lists()? {
        Some(lists) => curves(invocation, compare, lists)?,
        None => side_by_side(invocation, compare)?,
    };
    print_to(&invocation.inputs, compare.out.as_deref(), text.trim_end_matches('\n'))?;
    Ok(Exit::Met)
}

/// Runs each scenario and variant with each value of the list, and returns the curves in the requested format.
fn curves(invocation: &Invocation, compare: &Compare, lists: ValueLists) -> Result<String, CliError> {
    if compare.card || compare.by.is_some() {
        let option = if compare.card { "--card" } else { "--by" };
        return Err(CliError::usage(format!(
            "{option} needs one value of {}, but there is a list\nGive one value, or leave out {option} to get a row for each value",
            lists.lists[0].0
        )));
    }

    let with_value: Vec<Invocation> =
        lists.points.iter().map(|settings| invocation.clone().with_settings(settings.clone())).collect();
    let of_value = with_value.iter().map(|invocation| scenarios(invocation, compare));
    let of_value: Vec<Vec<Named>> = of_value.collect::<Result<_, _>>()?;
    try_writing(&invocation.inputs, compare.out.as_deref())?;

    // All values of the first scenario, then all values of the second, and so on.
    let of_curve = |curve: usize| of_value.iter().map(move |scenarios| scenarios[curve].clone());
    let points: Vec<Named> = (0..of_value[0].len()).flat_map(of_curve).collect();
    let runners = runners(invocation, &points)?;
    let runs = whole_runs(&with_value, compare, &points, &runners)?;

    let candidates = Candidates::from_runs(&points, &runs, compare.seeds.clone(), lists.points.len());
    print_notes(compare, &candidates);
    let curves = Curves::new(lists.lists, Candidates { changes: typed(&lists.others), ..candidates });
    if let Some(name) = &compare.distribution {
        return spread(invocation, compare, curves.distributions(name), curves.needed_end());
    }

    let plotted = if compare.plot { Plotted::All } else { Plotted::Main };
    Ok(match compare.format {
        Format::Text => {
            let mut lines = curves.text(plotted, compare.ascii);
            lines.extend(longer_command(invocation, compare, curves.needed_end()));
            lines.push("\nThese commands write all measures to a page and to a spreadsheet:".to_owned());
            lines.push(format!("NEXT  {}", file_command(invocation, compare, "html")));
            lines.push(format!("      {}", file_command(invocation, compare, "csv")));
            lines.join("\n")
        }
        Format::Json => json_lines(curves.json(compare.values).into_iter()),
        Format::Csv => csv_of_texts(curves.sheet(compare.values)),
        Format::Svg => curves.svg(plotted),
        Format::Html => curves.html(plotted),
    })
}

/// Compares the scenarios and variants, and returns the result in the requested format.
fn side_by_side(invocation: &Invocation, compare: &Compare) -> Result<String, CliError> {
    if compare.format == Format::Html && !compare.card {
        return Err(CliError::usage(
            "--format html needs --card, or a list of values such as --loss 0,10%,20%\nFor a picture of the table, use --format svg",
        ));
    }
    let scenarios = scenarios(invocation, compare)?;
    try_writing(&invocation.inputs, compare.out.as_deref())?;
    let runners = runners(invocation, &scenarios)?;
    match compare.by {
        _ if compare.card => card(invocation, compare, &scenarios, &runners),
        Some(by) => {
            let candidates = measure_parts(invocation, compare, by, &scenarios, &runners)?;
            formatted(invocation, compare, candidates, &part_tables)
        }
        None => {
            let runs = whole_runs(std::slice::from_ref(invocation), compare, &scenarios, &runners)?;
            formatted(invocation, compare, Candidates::from_runs(&scenarios, &runs, compare.seeds.clone(), 1), &table)
        }
    }
}

/// Prints the notes on faults and measures, if the format has no place for them.
fn print_notes(compare: &Compare, candidates: &Candidates) {
    if matches!(compare.format, Format::Json | Format::Csv) {
        for (note, names) in candidates.notes(|index| candidates.all[index].name()) {
            message!("{}", hung("note: ", &format!("{names}: {note}")).join("\n"));
        }
    }
}

/// Formats the distributions of a measure.
fn spread(
    invocation: &Invocation,
    compare: &Compare,
    distributions: Result<Distributions, String>,
    needed_end: Option<SimTime>,
) -> Result<String, CliError> {
    let distributions = distributions.map_err(CliError::usage)?;
    Ok(match compare.format {
        Format::Svg => distributions.svg(),
        _ => with_next(invocation, compare, distributions.text(compare.ascii), needed_end),
    })
}

/// Joins the lines of a comparison, and adds the commands that may follow it.
fn with_next(
    invocation: &Invocation,
    compare: &Compare,
    mut lines: Vec<String>,
    needed_end: Option<SimTime>,
) -> String {
    lines.extend(longer_command(invocation, compare, needed_end));
    lines.extend([String::new(), format!("NEXT  {}", file_command(invocation, compare, "svg"))]);
    lines.join("\n")
}

/// Returns the options as a shell needs them.
fn typed(settings: &Settings) -> Vec<String> {
    settings.words().iter().map(|word| quoted(word, "/._-:@%+=,")).collect()
}

fn runners(invocation: &Invocation, scenarios: &[Named]) -> Result<Vec<Box<dyn Runner>>, CliError> {
    scenarios.iter().map(|(_, scenario)| Ok(invocation.registry.prepare(scenario)?)).collect()
}

/// Returns the requested scenarios and variants in order, each with its name on the command line.
fn scenarios(invocation: &Invocation, compare: &Compare) -> Result<Vec<Named>, CliError> {
    let mut all = Vec::new();
    for name in &compare.scenarios {
        let Which { scenario: called, variant, .. } = &run_names::parse(name)?;
        let scenario = load_by_name(invocation, called, variant.as_deref())?;
        // A scenario that settings have changed no longer lists its variants.
        let variants = match compare.every_variant {
            true => {
                load_by_name(&invocation.clone().with_settings(invocation.settings.cleared()), called, None)?.variants
            }
            false => compare.variants.clone(),
        };
        let variants = variants
            .iter()
            .map(|name| load_by_name(invocation, called, Some(name)))
            .collect::<Result<Vec<_>, _>>()?;
        all.push((called.clone(), scenario));
        all.extend(variants.into_iter().map(|variant| (called.clone(), variant)));
    }

    invocation.check_program_is_used(&Vec::from_iter(all.iter().map(|(_, scenario)| scenario)))?;
    Ok(all)
}

/// Returns the results of each scenario with each seed. The scenarios take turns among the `invocations` that have loaded them, so that
/// the error of a run has a command with that run's settings.
fn whole_runs(
    invocations: &[Invocation],
    compare: &Compare,
    scenarios: &[Named],
    runners: &[Box<dyn Runner>],
) -> Result<Results, CliError> {
    let checks = Checks::from_scenarios(scenarios);
    let measure = |index: usize, seed: u64| {
        let (invocation, runner) = (&invocations[index % invocations.len()], runners[index].as_ref());
        let (mut run, measures) = finished(invocation, &scenarios[index], seed, runner.measure(seed))?;
        refuse_too_many_operations(compare, scenarios.len(), measures.asked())?;
        let checked = checks.check(index, Repeatable { scenario: &scenarios[index].1, runner, seed }, &mut run);
        Ok(RunResults::from_run(&scenarios[index].1, &run, checked, measures))
    };
    let runs = with_each_seed(compare, scenarios.len(), &measure)?;

    if let Some(note) = scenarios.iter().find_map(|(_, scenario)| kept_test_note(scenario)) {
        message!("{}", hung("note: ", &note).join("\n"));
    }
    let excluded = scenarios.iter().zip(runners).map(|((_, scenario), runner)| scenario.exclusion_note(&**runner));
    Ok(Results { checks, runs, excluded: excluded.collect() })
}

fn measure_parts(
    invocation: &Invocation,
    compare: &Compare,
    by: By,
    scenarios: &[Named],
    runners: &[Box<dyn Runner>],
) -> Result<Candidates, CliError> {
    let divisions = scenarios.iter().map(|(_, scenario)| Division::new(by, &scenario.plan));
    let divisions: Vec<Division> = divisions.collect::<Result<_, _>>().map_err(CliError::usage)?;
    let measure = |index: usize, seed: u64| {
        let run = runners[index].judge(seed).map(|judged| (judged, ()));
        let (judged, ()) = finished(invocation, &scenarios[index], seed, run)?;
        refuse_too_many_operations(compare, scenarios.len(), judged.judge.history().operations().count() as u64)?;
        Ok(divisions[index].measure(&scenarios[index].1, &judged))
    };
    let runs = with_each_seed(compare, scenarios.len(), &measure)?;
    Candidates::from_parts(scenarios, &divisions, runs, compare.seeds.clone()).map_err(CliError::usage)
}

/// Runs the cases of each choice, and returns the card in the requested format.
fn card(
    invocation: &Invocation,
    compare: &Compare,
    scenarios: &[Named],
    runners: &[Box<dyn Runner>],
) -> Result<String, CliError> {
    if matches!(compare.format, Format::Svg | Format::Csv) {
        return Err(CliError::usage("the card is plain text or a page: use --format html"));
    }
    let choices = Choices::new(scenarios, compare.outage).map_err(CliError::usage)?;
    let deployments = &choices.deployments;
    let cases: Vec<Vec<Box<dyn Runner>>> =
        deployments.iter().zip(runners).map(|(deployment, runner)| deployment.cases(runner.as_ref())).collect();
    let of_choice = |(index, cases): (usize, &Vec<Box<dyn Runner>>)| (0..cases.len()).map(move |case| (index, case));
    let all: Vec<(usize, usize)> = cases.iter().enumerate().flat_map(of_choice).collect();
    let run = |index: usize, seed: u64| {
        let (index, case) = all[index];
        let run = deployments[index].run(cases[index][case].as_ref(), seed, case == 0);
        Ok(finished(invocation, &scenarios[index], seed, run)?.1)
    };
    let mut outcomes = with_each_seed(compare, all.len(), &run)?.into_iter();
    let outcomes: Vec<Vec<_>> = cases.iter().map(|cases| outcomes.by_ref().take(cases.len()).collect()).collect();
    let card = choices.into_card(&outcomes, compare.seeds.end - compare.seeds.start);
    Ok(match compare.format {
        Format::Json => json_lines(card.json().into_iter()),
        Format::Html => card.html(),
        _ => {
            let (called, last) = scenarios.last().expect("the command line names a scenario");
            let next =
                invocation.printer.seed_command("run", called, last.variant.as_deref(), compare.seeds.start, &[]);
            format!("{}\n\nNEXT  {next}", card.text())
        }
    })
}

/// Formats a comparison. `lines` returns its table.
fn formatted(
    invocation: &Invocation,
    compare: &Compare,
    candidates: Candidates,
    lines: &dyn Fn(&Candidates) -> Vec<String>,
) -> Result<String, CliError> {
    let candidates = Candidates { changes: typed(&invocation.settings), ..candidates };
    print_notes(compare, &candidates);
    if let Some(name) = &compare.distribution {
        return spread(invocation, compare, candidates.distributions(name), candidates.needed_end);
    }

    let candidates = &candidates.shortened();
    Ok(match compare.format {
        Format::Text => {
            let mut lines = lines(candidates);
            if compare.plot {
                lines.push(String::new());
                lines.extend(plot(candidates, compare.ascii));
            }
            with_next(invocation, compare, lines, candidates.needed_end)
        }
        Format::Json => json_lines(json(candidates, compare.values).into_iter()),
        Format::Csv => csv_of_texts(sheet(candidates, compare.values)),
        Format::Svg | Format::Html => svg(candidates),
    })
}

/// Returns the lines with the command for runs that are not cut off; none if no run is, or if the end is the setting that varies.
fn longer_command(invocation: &Invocation, compare: &Compare, needed_end: Option<SimTime>) -> Vec<String> {
    let Some(settings) = needed_end.and_then(|end| invocation.settings.with_end(SimSpan(end.0))) else {
        return Vec::new();
    };
    let command = same_command(&invocation.clone().with_settings(settings), compare, &[]);
    vec![
        String::new(),
        "ENDS EARLY  Some runs end before the nodes are done. Let them run longer:".to_owned(),
        format!("  {command}"),
    ]
}

/// Returns the command that writes this comparison to a file in another format.
fn file_command(invocation: &Invocation, compare: &Compare, format: &str) -> String {
    same_command(
        invocation,
        compare,
        &["--format", format, "--out", &crate::files::sink::free_name("compare", format)],
    )
}

/// Returns the command for this comparison, with `more` options.
fn same_command(invocation: &Invocation, compare: &Compare, more: &[&str]) -> String {
    let settings = invocation.settings.words();
    let seeds = format!("{}..{}", compare.seeds.start, compare.seeds.end);
    let mut words = vec!["compare"];
    words.extend(compare.scenarios.iter().map(String::as_str));
    words.extend(compare.variants.iter().flat_map(|name| ["--variant", name.as_str()]));
    if compare.every_variant {
        words.push("--variants");
    }
    let by = compare.by.map(|by| by.to_string());
    words.extend(by.iter().flat_map(|by| ["--by", by.as_str()]));
    words.extend(compare.distribution.iter().flat_map(|name| ["--distribution", name.as_str()]));
    words.extend(settings.iter().map(String::as_str));
    words.extend(["--seeds", &seeds]);
    words.extend(more);
    invocation.printer.command(&words)
}

/// Runs each scenario, or each of other `cases`, with each seed. Returns the results of each case in the order of the seeds, or the first
/// error in this order.
fn with_each_seed<T: Send>(
    compare: &Compare,
    cases: usize,
    run: &(dyn Fn(usize, u64) -> Result<T, CliError> + Sync),
) -> Result<Vec<Vec<T>>, CliError> {
    let seeds = compare.seeds.clone().count();
    let (pool, count) = (pool(compare.jobs)?, cases.saturating_mul(seeds));
    if count > MOST_RUNS {
        let (most, seeds) = (grouped(MOST_RUNS as u64), MOST_RUNS / cases);
        return Err(CliError::usage(format!(
            "compare keeps the measures of each run, so it takes at most {most} runs. Use at most {seeds} seeds here.\n\
             To look for a rare failure, use sweep."
        )));
    }
    let bar = Progress::counting(count as u64, "seeds");
    let unless_interrupted = |job: usize| {
        let result = (!interrupted()).then(|| run(job / seeds, compare.seeds.start + (job % seeds) as u64));
        bar.advance(u64::from(result.is_some()));
        result
    };
    let results = interruptible(|| in_parallel(Some(&pool), count, &unless_interrupted));
    bar.clear();
    let results: Option<Result<Vec<T>, CliError>> = results.into_iter().collect();
    let how_far = || format!("{} of {count} runs are done; nothing was compared", bar.done());
    let mut results = results.ok_or_else(|| CliError::interrupted(&how_far()))??.into_iter();
    Ok((0..cases).map(|_| results.by_ref().take(seeds).collect()).collect())
}

/// Refuses a comparison whose runs would be too large if all had as many operations as this one.
fn refuse_too_many_operations(compare: &Compare, scenarios: usize, operations: u64) -> Result<(), CliError> {
    let most_seeds = MOST_OPERATIONS / (operations.max(1) * scenarios as u64);
    if compare.seeds.end - compare.seeds.start <= most_seeds {
        return Ok(());
    }
    Err(CliError::usage(format!(
        "compare keeps the time of each operation, so it takes at most {} of them. A run has {}: use at most {most_seeds} seeds.",
        grouped(MOST_OPERATIONS),
        grouped(operations)
    )))
}

/// Returns a run, or an error if it failed or would never end. `called` is the scenario's name on the command line.
fn finished<T>(
    invocation: &Invocation,
    (called, scenario): &Named,
    seed: u64,
    run: Result<(CheckedRun, T), Failure>,
) -> Result<(CheckedRun, T), CliError> {
    let again = || invocation.printer.seed_command("run", called, scenario.variant.as_deref(), seed, &[]);
    let (judged, measured) = run.map_err(|failure| CliError::from_failure(failure, &again()))?;
    match unfinished(scenario, judged.over, judged.end) {
        Some(why) => Err(CliError::wrong(format!("{why}\nthis happened with seed {seed}:  {}", again()))),
        None => Ok((judged, measured)),
    }
}
