//! Runs a [script](crate::scripts) with its seeds.

use super::{Finding, Lab, SEEDS_FOR_A_PLOT, cannot_be_run};
use crate::assignments::How;
use crate::programs::files::{entries, read_text};
use crate::scripts::LIBRARY;
use crate::scripts::driver::{Driven, Driver, Outcome};
use crate::scripts::host::Host;
use crate::skeletons::test_list::{PUBLIC, ScriptName};
use pessimist_check::Skip;
use pessimist_explore::{Grounds, Purpose, lowest_failing};
use pessimist_node::SimTime;
use pessimist_program::locked;
use pessimist_scenario::{CheckedRun, Runner, Scenario};
use serde_json::{Map, Value as Json, json};
use std::sync::Mutex;

/// A script that is ready to run.
pub(super) struct Script<'a> {
    pub name: ScriptName<'a>,
    pub how: How,
    pub base: Scenario,
    runner: Box<dyn Runner>,
    /// The texts of all scripts that it can import, by their paths.
    sources: Map<String, Json>,
}

impl Lab {
    /// Runs a script with the seeds of a sweep, or else with that of its scenario.
    pub(crate) fn script(&self, name: ScriptName<'_>, how: How, first_seed: u64) -> Result<(), Box<Finding>> {
        let base = self.load(&name.scenario(), None)?;
        let (first, count) = if let How::Sweep(count) = how { (first_seed, count) } else { (base.plan.seed, 1) };
        let seeds = first..first.saturating_add(count.min(self.most_seeds));
        let runner = self.prepare(&without_end(&base))?;
        let script = Script { name, how, runner, base, sources: self.script_sources(name.file) };
        if !script.sources.contains_key(name.file) {
            return Err(cannot_be_run(name.file, "there is no such file"));
        }
        let base = &script.base;
        let grounds = Mutex::new(Grounds::new(base, Purpose::TestSweep));
        let fails = |seed| {
            let driven = self.drive(&script, seed);
            if let Some(Ok(run)) = &driven.judged {
                locked(&grounds).add(base, run);
            }
            self.has_failed(&script, &driven, seed).then(|| Box::new(driven))
        };

        if let Some((seed, driven)) = self.within(name.file, || lowest_failing(seeds.clone(), &fails))? {
            return Err(self.script_failure(&script, seed, *driven));
        }
        if count > self.most_seeds {
            return Ok(());
        }

        // Some seeds may miss the plot, but not all.
        let grounds = locked(&grounds);
        if grounds.is_complete() {
            return Ok(());
        }
        if count < SEEDS_FOR_A_PLOT {
            return self.script(name, How::Sweep(SEEDS_FOR_A_PLOT), first);
        }

        if let Some(finding) = self.without_evidence(base, &grounds) {
            return Err(finding);
        }
        let driven = self.drive(&script, first);
        match (&driven.judged, grounds.unmet_guard()) {
            (Some(Ok(run)), Some(index)) => Err(self.unmet_guard(base, run, index)),
            _ => Err(self.script_failure(&script, first, driven)),
        }
    }

    /// Returns whether one run fails the test, whatever the other seeds do.
    pub(super) fn has_failed(&self, Script { name, base, .. }: &Script<'_>, driven: &Driven<'_>, seed: u64) -> bool {
        let Some(Ok(run)) = &driven.judged else { return true };
        let is_refused = || {
            let whole = Scenario::parse(name.file, &driven.additions.written(driven.end, seed, None), None);
            whole.is_ok_and(|whole| self.prepare(&whole).is_err())
        };
        Purpose::TestSweep.failure(base, run).is_some()
            || misses_own_fault(base, run)
            || driven.additions.names_timer && is_refused()
    }

    /// Returns the scripts that this one can import: the public ones, and those in its own folder. Students do not have the hidden ones.
    fn script_sources(&self, file: &str) -> Map<String, Json> {
        let mut sources = Map::new();
        let own_folder = file.trim_end_matches(|letter| letter != '/');
        for folder in [PUBLIC, own_folder] {
            let names: Vec<String> = match self.carried {
                Some(all) => all.scenarios.iter().chain(all.hidden).map(|(name, _)| (*name).to_owned()).collect(),
                None => entries(&self.folder.join(folder)).into_iter().flatten().map(|(name, _)| name).collect(),
            };
            for name in names.iter().filter(|name| name.ends_with(".py") && *name != LIBRARY.0) {
                let path = format!("{folder}{name}");
                let text = match self.carried {
                    Some(assignment) => assignment.scenario(&path).map(str::to_owned),
                    None => read_text(&self.folder.join(&path)).ok(),
                };
                sources.extend(text.map(|text| (path, text.into())));
            }
        }
        sources
    }

    pub(super) fn drive<'a>(
        &self,
        Script { name, base, runner, sources, .. }: &'a Script<'_>,
        seed: u64,
    ) -> Driven<'a> {
        let cluster = &base.plan.cluster;
        let groups = cluster.groups().iter();
        let nodes: Map<String, Json> =
            groups.map(|it| (it.name.clone(), it.members.iter().map(|node| cluster.name(*node)).collect())).collect();
        let job = json!({
            "sources": sources,
            "file": name.file,
            "function": name.function,
            "seed": seed,
            "nodes": nodes,
            "end": base.plan.until.0,
        });
        let mut driver = Driver::new(base, runner.live(seed));
        let mut host: Host = locked(&self.hosts).pop().unwrap_or_default();
        let ran = host.run(self.python.as_deref(), &job.to_string(), &mut |line| driver.serve(line));
        let driven = driver.finish(ran.err());
        if matches!(driven.outcome, Outcome::Passed | Outcome::Failed { .. }) {
            locked(&self.hosts).push(host);
        }
        driven
    }
}

/// Returns a copy of a scenario without a time limit. The [`Driver`] decides when its runs end.
fn without_end(base: &Scenario) -> Scenario {
    let mut scenario = base.clone();
    // A live run must not reach the end of time.
    scenario.plan.until = SimTime(u64::MAX - 1);
    scenario
}

/// Returns whether a fault that the script has added has found no node. The script relies on it in each run.
fn misses_own_fault(base: &Scenario, judged: &CheckedRun) -> bool {
    judged
        .judge
        .details()
        .skipped_faults
        .iter()
        .any(|(rule, skip)| *rule >= base.plan.rules.len() && skip.spares_the_protocol() && *skip != Skip::NoTrigger)
}
