//! Finds the run that the user selected: a scenario's, or the one in a trace.

use crate::arguments::Which;
use crate::error::CliError;
use crate::files::input::{Input, input, trace};
use crate::files::trace_file;
use crate::prepared_run::PreparedRun;
use crate::prepared_run::recorded::{RecordedTrace, Source};
use pessimist_node::SimTime;
use pessimist_scenario::{Registry, Scenario};
use pessimist_trace::TraceFile;
use std::path::Path;

impl PreparedRun {
    /// Returns the selected run: a scenario's, or the one in a trace. `until` ends either early.
    ///
    /// A trace contains one run. For another seed or a change, this release runs the trace's scenario.
    pub fn called_for(registry: &Registry, which: &Which, until: Option<SimTime>) -> Result<PreparedRun, CliError> {
        let name = &which.scenario;
        let file = match input(name, which.variant.as_deref())? {
            Input::Trace(file) => file,
            Input::Scenario(mut scenario) => {
                scenario.plan.seed = which.seed.unwrap_or(scenario.plan.seed);
                scenario.plan.until = until.unwrap_or(scenario.plan.until);
                return PreparedRun::new(registry, *scenario, name, which.variant.as_deref());
            }
        };
        let seed = which.seed.unwrap_or(file.header.seed);
        if seed == file.header.seed && which.but.is_empty() {
            return PreparedRun::of_trace(registry, *file, name, until);
        }
        let what = if seed == file.header.seed { "the change".to_owned() } else { format!("seed {seed}") };
        eprintln!(
            "note: {name} contains the run of seed {}; for {what}, this release runs its scenario again",
            file.header.seed
        );
        let mut scenario = trace_file::scenario(&file.header)?;
        scenario.plan.seed = seed;
        scenario.plan.until = until.unwrap_or(scenario.plan.until);
        PreparedRun::new(registry, scenario, name, None)
    }

    /// Returns the selected run for a comparison. A trace that was edited after recording is accepted, because the comparison shows the
    /// edits.
    pub fn compared(registry: &Registry, which: &Which) -> Result<PreparedRun, CliError> {
        let name = &which.scenario;
        match trace(Path::new(name), which.variant.as_deref())? {
            Some(mut file) if which.seed.is_none_or(|seed| seed == file.header.seed) => {
                if let Err(mistake) = file.check_digest() {
                    eprintln!("note: {name}: {}", mistake.text);
                    file.accept_changes();
                }
                PreparedRun::of_trace(registry, *file, name, None)
            }
            _ => PreparedRun::called_for(registry, which, None),
        }
    }

    fn of_trace(
        registry: &Registry,
        mut file: TraceFile,
        name: &str,
        until: Option<SimTime>,
    ) -> Result<PreparedRun, CliError> {
        if let Some(until) = until {
            file.check_digest().map_err(|mistake| CliError::wrong(mistake.of_file(name)))?;
            file.end_at(until);
        }
        if file.events() == 0 {
            let mistake = file.cut_short().map(|mistake| mistake.of_file(name));
            return Err(CliError::wrong(
                mistake.unwrap_or_else(|| format!("{name}: this trace has no events before that time")),
            ));
        }
        let prepare = |scenario: &Scenario| registry.prepare(scenario).map_err(|why| why.mistake.to_string());
        let (scenario, runner) = match trace_file::scenario(&file.header) {
            Ok(scenario) => {
                let runner = prepare(&scenario);
                (scenario, runner)
            }
            Err(why) => {
                let told = format!("this release does not read its scenario: {}", why.mistake);
                (trace_file::bare_scenario(&file.header)?, Err(told))
            }
        };
        if scenario.plan.cluster.names() != file.header.nodes {
            let text = "the header is damaged: its nodes differ from those of its scenario";
            return Err(CliError::wrong(format!("{name}:1: {text}\ncopy the file again, or record it again")));
        }
        Ok(PreparedRun::of_source(
            scenario,
            Source::Trace(Box::new(RecordedTrace::new(file, name, runner))),
            name,
            None,
        ))
    }
}
