//! `compare`: runs many seeds of several scenarios or variants and shows their measures side by side, with confidence intervals.
//!
//! All run with the same seeds. The compared value is a measure's mean over the seeds. If two intervals do not overlap, the output marks
//! which value is larger. This rule is cautious: values with overlapping intervals may differ too, and more seeds can show it.

mod card;
mod judged;
mod parts;
mod picture;
mod plot;
mod scale;
mod table;
mod work;

use crate::arguments::{Compare, Comparison};
use crate::error::{CliError, Exit};
use crate::files::input::load_by_name;
use crate::invocation::invocation;
use crate::output::{create, print};
use pessimist_check::measures::{Figure, Interval, Summary, summaries};
use pessimist_scenario::{Registry, Runner, Scenario};
use serde_json::{Map, Value, json};
use std::io::Write;
use std::ops::Range;
use work::{finished, with_each_seed};

/// A scenario or a variant, with its results.
struct World {
    /// Its name in tables and pictures: `A`.
    letter: String,
    scenario: String,
    variant: Option<String>,
    title: String,
    /// The measured part of the runs, with `--by`: `ann`.
    part: Option<String>,
    /// All measures: first the results for promises, then [`FIGURES`](pessimist_check::measures::FIGURES), then the measures for scenarios
    /// without client operations. Every `World` has the same list.
    summaries: Vec<Summary>,
}

impl World {
    fn new(place: usize, called: &str, scenario: &Scenario, part: Option<&str>, summaries: Vec<Summary>) -> Self {
        let (variant, title) = (scenario.variant.clone(), scenario.title.clone());
        let part = part.map(str::to_owned);
        World { letter: letter(place), scenario: called.to_owned(), variant, title, part, summaries }
    }

    /// Returns the name of its scenario and variant: `raft/nemesis (vote-not-persisted)`.
    fn scenario_name(&self) -> String {
        self.variant.as_ref().map_or_else(|| self.scenario.clone(), |name| format!("{} ({name})", self.scenario))
    }

    /// Returns the whole name, with the part of the runs if it measures only a part.
    fn name(&self) -> String {
        let part = self.part.as_ref().map(|part| format!(", {part}")).unwrap_or_default();
        self.scenario_name() + &part
    }

    fn is_without_clients(&self) -> bool {
        let mut operations = self.summaries.iter().filter(|summary| summary.figure.name == "operations");
        operations.all(|summary| summary.values.iter().all(|asked| *asked == Some(0.0)))
    }
}

/// The compared scenarios and variants.
struct Worlds {
    worlds: Vec<World>,
    seeds: Range<u64>,
}

impl Worlds {
    /// Returns the measures that any of them has, with a summary for each. A row that repeats the previous one is left out.
    fn figures(&self) -> Vec<(&'static Figure, Vec<&Summary>)> {
        let mut rows: Vec<(&'static Figure, Vec<&Summary>)> = Vec::new();
        for (place, Summary { figure, .. }) in self.worlds[0].summaries.iter().enumerate() {
            let row: Vec<&Summary> = self.worlds.iter().map(|world| &world.summaries[place]).collect();
            let repeats = |(_, last): &(_, Vec<&Summary>)| row.iter().zip(last).all(|(one, last)| one.repeats(last));
            if row.iter().any(|one| one.interval.is_some()) && !rows.last().is_some_and(repeats) {
                rows.push((figure, row));
            }
        }
        rows
    }

    /// Returns the measures that differ, to be drawn, and a sentence that lists those that are the same in all.
    fn drawn(&self) -> (Vec<(&'static Figure, Vec<&Summary>)>, Option<String>) {
        let is_same = |row: &[&Summary]| row.iter().all(|one| one.interval == row[0].interval);
        let (same, drawn): (Vec<_>, Vec<_>) =
            self.figures().into_iter().partition(|(_, row)| row.len() > 1 && is_same(row));
        let same: Vec<&str> = same.iter().map(|(figure, _)| figure.words).collect();
        (drawn, (!same.is_empty()).then(|| format!("The same in all: {}.", same.join(", "))))
    }

    /// Returns whether no client performs any operation in any run.
    fn are_without_clients(&self) -> bool {
        self.worlds.iter().all(World::is_without_clients)
    }

    /// Returns the legend: the letters with the scenarios' names, one per line.
    fn legend(&self) -> Vec<String> {
        let width = self.worlds.iter().map(|world| world.name().len()).max().unwrap_or(0);
        let line = |world: &World| format!("{}  {:width$}  {}", world.letter, world.name(), world.title);
        self.worlds.iter().map(line).collect()
    }

    /// Describes the seeds: `50 seeds (0..50)`.
    fn seeds(&self) -> String {
        let count = self.seeds.end - self.seeds.start;
        let seeds = if count == 1 { "seed" } else { "seeds" };
        format!("{count} {seeds} ({}..{})", self.seeds.start, self.seeds.end)
    }
}

/// Returns `>` if an interval is above that of the first scenario and does not overlap it, `<` if it is below.
fn mark(first: &Summary, other: &Summary) -> &'static str {
    let bounds = |summary: &Summary| summary.interval.and_then(|interval| interval.bounds);
    match (bounds(first), bounds(other)) {
        (Some(first), Some(other)) if other.is_above(&first) => ">",
        (Some(first), Some(other)) if first.is_above(&other) => "<",
        _ => "",
    }
}

pub fn compare(registry: &Registry, compare: &Compare) -> Result<Exit, CliError> {
    if compare.format == Comparison::Html && !compare.card {
        return Err(CliError::usage("--format html needs --card; for a picture of the table use --format svg"));
    }
    let scenarios = scenarios(compare)?;
    let runners = scenarios.iter().map(|(_, scenario)| Ok(registry.prepare(scenario)?));
    let runners: Vec<Box<dyn Runner>> = runners.collect::<Result<_, CliError>>()?;
    let text = match compare.by {
        _ if compare.card => card::text(compare, &scenarios, &runners)?,
        Some(by) => {
            let worlds = parts::worlds(compare, by, &scenarios, &runners)?;
            formatted(compare, &worlds, &parts::lines)
        }
        None => {
            let worlds = worlds(compare, &scenarios, &runners)?;
            formatted(compare, &worlds, &table::lines)
        }
    };
    let Some(path) = &compare.out else { return print(&text).map(|()| Exit::Met) };
    let mut file = create(path)?;
    writeln!(file, "{}", text.trim_end())?;
    file.flush()?;
    Ok(Exit::Met)
}

/// Measures whole runs.
fn worlds(
    compare: &Compare,
    scenarios: &[(String, Scenario)],
    runners: &[Box<dyn Runner>],
) -> Result<Worlds, CliError> {
    let promises = scenarios.iter().flat_map(|(_, scenario)| judged::promises(scenario)).collect();
    let measure = |place: usize, seed: u64| {
        let (judged, measures) = finished(&scenarios[place], seed, runners[place].measure(seed))?;
        Ok((judged.judge.figures(&measures), judged::RunResults::of(&scenarios[place].1, &judged, &promises)))
    };
    let runs = with_each_seed(compare, scenarios.len(), &measure)?;
    let (mut worlds, mut told) = (Vec::new(), Vec::new());
    for ((place, (called, scenario)), runs) in scenarios.iter().enumerate().zip(runs) {
        let (runs, of_promises): (Vec<_>, Vec<_>) = runs.into_iter().unzip();
        told.push(of_promises);
        worlds.push(World::new(place, called, scenario, None, summaries(&runs)));
    }
    let is_any_without_clients = worlds.iter().any(World::is_without_clients);
    for ((world, mut first), told) in worlds.iter_mut().zip(judged::first_rows(&told)).zip(&told) {
        first.append(&mut world.summaries);
        world.summaries = first;
        if is_any_without_clients {
            world.summaries.extend(judged::without_clients(told));
        }
    }
    Ok(Worlds { worlds, seeds: compare.seeds.clone() })
}

/// Returns the requested scenarios and variants in order, each with its name on the command line.
fn scenarios(compare: &Compare) -> Result<Vec<(String, Scenario)>, CliError> {
    let mut all = Vec::new();
    for called in &compare.scenarios {
        let scenario = load_by_name(called, None)?;
        let variants = if compare.every_variant { &scenario.variants } else { &compare.variants };
        let variants = variants.iter().map(|name| scenario.with_variant(name)).collect::<Result<Vec<_>, _>>()?;
        all.push((called.clone(), scenario));
        all.extend(variants.into_iter().map(|variant| (called.clone(), variant)));
    }
    Ok(all)
}

fn letter(place: usize) -> String {
    let letter = char::from(b'A' + (place % 26) as u8);
    if place < 26 { letter.to_string() } else { format!("{letter}{}", place / 26) }
}

/// Formats a comparison. `lines` returns its table.
fn formatted(compare: &Compare, worlds: &Worlds, lines: &dyn Fn(&Worlds) -> Vec<String>) -> String {
    match compare.format {
        Comparison::Text => {
            let mut lines = lines(worlds);
            if compare.plot {
                lines.push(String::new());
                lines.extend(plot::lines(worlds, compare.ascii));
            }
            lines.extend(["".to_owned(), format!("NEXT  {}", picture_command(compare))]);
            lines.join("\n")
        }
        Comparison::Json => {
            let lines = worlds.worlds.iter().map(|world| json(world, &worlds.seeds, compare.values).to_string());
            lines.collect::<Vec<_>>().join("\n")
        }
        Comparison::Svg | Comparison::Html => picture::svg(worlds),
    }
}

/// Returns the command that draws this comparison.
fn picture_command(compare: &Compare) -> String {
    let seeds = format!("{}..{}", compare.seeds.start, compare.seeds.end);
    let mut words = vec!["compare"];
    words.extend(compare.scenarios.iter().map(String::as_str));
    words.extend(compare.variants.iter().flat_map(|name| ["--variant", name.as_str()]));
    if compare.every_variant {
        words.push("--variants");
    }
    let by = compare.by.map(|by| by.to_string());
    words.extend(by.iter().flat_map(|by| ["--by", by.as_str()]));
    words.extend(["--seeds", &seeds, "--format", "svg", "--out", "compare.svg"]);
    invocation(&words)
}

fn json(world: &World, seeds: &Range<u64>, with_values: bool) -> Value {
    let measure = |summary: &Summary| {
        let Interval { count, mean, bounds } = summary.interval?;
        let mut told =
            json!({"n": count, "mean": mean, "low": bounds.map(|it| it.low), "high": bounds.map(|it| it.high)});
        if with_values {
            told["values"] = json!(summary.values);
        }
        Some((summary.figure.name.to_owned(), told))
    };
    let measures: Map<String, Value> = world.summaries.iter().filter_map(measure).collect();
    let mut told = json!({
        "scenario": world.scenario, "variant": world.variant, "seeds": [seeds.start, seeds.end], "measures": measures
    });
    if let Some(part) = &world.part {
        told["part"] = json!(part);
    }
    told
}
