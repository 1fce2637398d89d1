//! `explore`: searches every order of events in a small scenario, up to a limit.

mod report;

use crate::arguments::{Explore, Manner as Asked, Plain};
use crate::commands::explore::report::SearchReport;
use crate::error::{CliError, Exit};
use crate::files::input::load_by_name;
use crate::interrupts::interrupted;
use crate::output::{create, print};
use crate::progress::Progress;
use pessimist_explore::{Ended, Limits, Looked, Options, Report, SearchStrategy, limits_of, marks_in, search};
use pessimist_kernel::search::{Arrivals, Bounds, Flaw};
use pessimist_scenario::{Registry, Scenario};
use std::io::Write;

pub fn explore(registry: &Registry, explore: &Explore) -> Result<Exit, CliError> {
    let scenario = load_by_name(&explore.scenario, explore.variant.as_deref())?;
    let runner = registry.prepare(&scenario)?;
    let wanted = &scenario.exploration.wanted;
    let has_conditions = !scenario.exploration.invariants.is_empty();
    if wanted.is_empty() && !has_conditions {
        let help = "add a goal:  explore: (always: [ElectionSafety])  or  sometimes: [HasLeader]";
        return Err(CliError::wrong(format!(
            "{}: the field explore names no goal to search for\n{help}",
            scenario.name
        )));
    }
    if (explore.reduction || explore.symmetry)
        && (explore.manner != Asked::Breadth || explore.reduction && explore.symmetry)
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
        Asked::Breadth => SearchStrategy::Breadth,
        Asked::Depth => SearchStrategy::Depth,
        Asked::Walk => SearchStrategy::Walk { walks: explore.walks, seed: explore.seed },
    };
    let alike = space.alike();
    if explore.symmetry && alike.is_empty() {
        return Err(CliError::usage("this scenario has no identical nodes: leave out --symmetry"));
    }
    let jobs = explore.jobs.unwrap_or_else(|| std::thread::available_parallelism().map_or(1, usize::from));
    let bar = Bar::new();
    let mut ask = |looked: Looked| {
        bar.show(looked);
        !interrupted()
    };
    let options = Options { limits, jobs, reduction: explore.reduction, symmetry: explore.symmetry };
    let report = search(space.as_mut(), manner, marks_in(&scenario.exploration), &options, &mut ask);
    bar.0.clear();
    let report = report.map_err(|flaw| CliError::Message(Exit::Broken, tell_flaw(&scenario, &flaw)))?;
    let told = SearchReport { scenario: &scenario, explore, report: &report, alike };
    if let (Some(found), Some(path)) = (&report.found, &explore.out) {
        write!(create(path)?, "{}", told.as_scenario(found))?;
    }
    eprintln!("{}", bar.speed(&report));
    match explore.format {
        Plain::Json => print(&told.json().to_string())?,
        Plain::Text => {
            let mut lines = told.lines();
            lines.extend(match &report.found {
                Some(found) => told.story(registry, found)?,
                None => vec![String::new()],
            });
            lines.extend(told.verdicts());
            if report.found.is_some() {
                lines.extend(told.next());
            }
            print(&lines.join("\n"))?;
        }
    }
    Ok(if report.ended == Ended::Interrupted {
        Exit::Interrupted
    } else if told.searched().is_as_expected() {
        Exit::Met
    } else {
        Exit::Broken
    })
}

/// The progress of a search, on standard error if that is a terminal, and its speed.
struct Bar(Progress);

impl Bar {
    fn new() -> Self {
        Bar(Progress::open_ended())
    }

    fn show(&self, looked: Looked) {
        let speed = looked.states as f64 / self.0.elapsed().as_secs_f64().max(1e-9);
        let Looked { states, depth, waiting, .. } = looked;
        self.0
            .set_message(format!("{states} states, depth {depth}, {waiting} waiting, {speed:.0} states per second"));
    }

    fn speed(&self, report: &Report) -> String {
        let seconds = self.0.elapsed().as_secs_f64().max(1e-9);
        let (speed, states) = (report.states as f64 / seconds, report.states.max(1));
        format!(
            "{seconds:.1} s, {speed:.0} states per second; {:.1} bytes per visited state; {:.1} MB for waiting states",
            report.bytes as f64 / states as f64,
            report.waiting_bytes as f64 / 1e6
        )
    }
}

/// Describes a flaw in the protocol's own code.
fn tell_flaw(scenario: &Scenario, flaw: &Flaw) -> String {
    let said = flaw.words(&scenario.plan.cluster);
    format!("{}: {said}\nThe search stopped, because its results would be invalid.", scenario.name)
}
