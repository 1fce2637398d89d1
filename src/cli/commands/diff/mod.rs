//! `diff`: shows where two runs first differ, what followed from that, and what stayed the same.

pub mod compared_run;
mod json;
pub mod page;

use crate::arguments::{Diff, Plain, Which};
use crate::commands::diff::compared_run::ComparedRun;
use crate::commands::diff::json::as_json;
use crate::commands::diff::page::lines;
use crate::error::{CliError, Exit};
use crate::output::print;
use crate::prepared_run::PreparedRun;
use crate::prepared_run::history::RunWithHistory;
use pessimist_scenario::{Registry, library};
use std::path::Path;

pub fn diff(registry: &Registry, diff: &Diff) -> Result<Exit, CliError> {
    let first = RunName::parse(&diff.a)?;
    let (first, second) = match (&diff.b, diff.seeds.as_slice()) {
        (Some(b), _) => (first, RunName::parse(b)?),
        (None, &[one, other]) if first.seed.is_none() => (first.with_seed(one), first.with_seed(other)),
        (None, [_, _]) => return Err(CliError::usage(format!("{} already names a seed: leave out --seeds", diff.a))),
        (None, _) => return Err(CliError::usage("--seeds expects two seeds, such as 3,7")),
    };
    let (a, b) = rayon::join(|| first.run(registry), || second.run(registry));
    let (a, b) = (a?, b?);
    match diff.format {
        Plain::Text => print(&lines(&a, &b).join("\n"))?,
        Plain::Json => print(&as_json(&a, &b).to_string())?,
    }
    Ok(if a.lines_digest == b.lines_digest { Exit::Met } else { Exit::Broken })
}

/// The user's name for a run: a scenario, optionally with a variant and a seed, or a trace.
#[derive(Clone, Debug, PartialEq, Eq)]
struct RunName {
    scenario: String,
    variant: Option<String>,
    seed: Option<u64>,
}

impl RunName {
    /// Parses `SCENARIO`, `SCENARIO@SEED`, `SCENARIO:VARIANT` or `SCENARIO:VARIANT@SEED`. If a scenario or file has the complete text as
    /// its name, it is used.
    fn parse(text: &str) -> Result<RunName, CliError> {
        let is_there = |name: &str| library::find(name).is_some() || Path::new(name).exists();
        let whole = |name: &str, seed| RunName { scenario: name.to_owned(), variant: None, seed };
        if is_there(text) {
            return Ok(whole(text, None));
        }
        let (name, seed) =
            match text.rsplit_once('@') {
                None => (text, None),
                Some((name, seed)) => {
                    let number = seed.parse::<u64>();
                    let help = "write a run as  SCENARIO@SEED  or  SCENARIO:VARIANT@SEED";
                    (
                        name,
                        Some(number.map_err(|_| {
                            CliError::usage(format!("{text}: expected a seed, found {seed:?}\n{help}"))
                        })?),
                    )
                }
            };
        Ok(match name.rsplit_once(':') {
            Some((scenario, variant)) if !is_there(name) => {
                RunName { scenario: scenario.to_owned(), variant: Some(variant.to_owned()), seed }
            }
            _ => whole(name, seed),
        })
    }

    /// Runs it, or reads its trace.
    fn run(&self, registry: &Registry) -> Result<ComparedRun, CliError> {
        let RunName { scenario, variant, seed } = self.clone();
        let made = PreparedRun::compared(registry, &Which { scenario, variant, seed, but: Vec::new() })?;
        let recorded = RunWithHistory::of(made)?;
        recorded.made.note_cut_short();
        Ok(ComparedRun::of_run(recorded))
    }

    fn with_seed(&self, seed: u64) -> RunName {
        RunName { seed: Some(seed), ..self.clone() }
    }
}
