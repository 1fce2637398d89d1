//! Runs a [script](crate::scripts) with its seeds, and explains the first run that fails.

use super::failures::add_turns;
use super::grounds::Grounds;
use super::short_run::{at_option, save_run};
use super::{Finding, Lab, SEEDS_FOR_A_FAULT, cannot_be_run};
use crate::assignments::How;
use crate::programs::files::{entries, read_text};
use crate::scripts::LIBRARY;
use crate::scripts::driver::{Driven, Driver, Outcome};
use crate::scripts::host::Host;
use crate::skeletons::test_list::{HIDDEN, PUBLIC, ScriptName};
use pessimist_check::{Skip, skipped_faults};
use pessimist_explore::{lowest_failing, unjudged};
use pessimist_node::{EventId, SimTime};
use pessimist_program::{cut, locked, printable};
use pessimist_scenario::{CheckedRun, Runner, Scenario, Waiting, describe_stall};
use serde_json::{Map, Value as Json, json};
use std::sync::Mutex;

/// The headline for a mistake in a script. It says nothing about a submission.
pub(super) const SCRIPT_ERROR: &str = "the test itself has an error, which is its author's to correct";

/// Maximum length of the sentence of an assertion in a saved scenario.
const LONGEST_REMARK: usize = 120;

/// A script that is ready to run.
struct Script<'a> {
    name: ScriptName<'a>,
    base: Scenario,
    runner: Box<dyn Runner>,
    /// The texts of all scripts that it can import, by their paths.
    sources: Map<String, Json>,
}

impl Lab {
    /// Runs a script with the seeds of a sweep, or else with that of its scenario.
    pub(crate) fn script(&self, name: ScriptName<'_>, how: How, first_seed: u64) -> Result<(), Box<Finding>> {
        let base = self.load(&name.scenario(), None)?;
        let (first, count) = if let How::Sweep(count) = how { (first_seed, count) } else { (base.plan.seed, 1) };
        let seeds = first..first.saturating_add(count);
        let runner = self.prepare(&without_end(&base))?;
        let script = Script { name, runner, base, sources: self.script_sources(name.file) };
        if !script.sources.contains_key(name.file) {
            return Err(cannot_be_run(name.file, "there is no such file"));
        }
        let base = &script.base;
        let grounds = Mutex::new(Grounds::default());
        // The expectations that no run has given anything to judge.
        let idle = Mutex::new(Vec::from_iter(0..base.expect.len()));
        let fails = |seed| {
            let driven = self.drive(&script, seed);
            let Some(Ok(judged)) = driven.judged.as_ref().filter(|judged| !Self::fails(base, judged)) else {
                return Some(Box::new(driven));
            };
            locked(&grounds).add(&judged.judge);
            let unjudged = unjudged(base, judged);
            locked(&idle).retain(|index| unjudged.iter().any(|(other, _)| other == index));
            let is_refused = || {
                let whole = Scenario::parse(name.file, &driven.additions.written(driven.end, seed, None), None);
                whole.is_ok_and(|whole| self.prepare(&whole).is_err())
            };
            (misses_own_fault(base, judged) || driven.additions.names_timer && is_refused()).then(|| Box::new(driven))
        };
        if let Some((seed, driven)) = self.within(name.file, || lowest_failing(seeds.clone(), &fails))? {
            return Err(self.explain(&script, seed, *driven));
        }
        let is_untested = locked(&grounds).missing_fault().is_some();
        if is_untested && how != How::Run && count < SEEDS_FOR_A_FAULT {
            return self.script(name, How::Sweep(SEEDS_FOR_A_FAULT), first);
        }
        match is_untested || !locked(&idle).is_empty() {
            true => Err(self.explain(&script, seeds.start, self.drive(&script, seeds.start))),
            false => Ok(()),
        }
    }

    /// Returns the scripts that this one can import. A public one does not get the hidden ones, because students do not have them.
    fn script_sources(&self, file: &str) -> Map<String, Json> {
        let mut sources = Map::new();
        for folder in [PUBLIC, HIDDEN].into_iter().filter(|folder| *folder == PUBLIC || file.starts_with(folder)) {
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

    fn drive<'a>(&self, Script { name, base, runner, sources }: &'a Script<'_>, seed: u64) -> Driven<'a> {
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
        let mut driver = Driver::new(base, runner.live(seed).expect("the registry has made this runner"));
        let mut host: Host = locked(&self.hosts).pop().unwrap_or_default();
        let ran = host.run(self.python.as_deref(), &job.to_string(), &mut |line| driver.serve(line));
        let driven = driver.finish(ran.err());
        if matches!(driven.outcome, Outcome::Passed | Outcome::Failed { .. }) {
            locked(&self.hosts).push(host);
        }
        driven
    }

    /// Returns what a script says about its end. It has no code of a script that the student does not have.
    fn own_words(&self, file: &str, driven: &Driven<'_>) -> Finding {
        let line = |(place, code): &(String, String)| match self.is_known(place) {
            true => printable(&format!("{place}  {code}")),
            false => place.clone(),
        };
        let lines_of = |text: &str| Vec::from_iter(printable(text).split("\n  ").map(str::to_owned));
        let (headline, details) = match &driven.outcome {
            Outcome::Error { text, lines } => {
                let places = if lines.is_empty() { vec![file.to_owned()] } else { lines.iter().map(line).collect() };
                (SCRIPT_ERROR.to_owned(), [places, lines_of(text)].concat())
            }
            Outcome::Failed { text, lines, call } => {
                let code = lines.first().filter(|(place, _)| self.is_known(place)).map(|(_, code)| code.as_str());
                let sentence = Some(text.trim()).filter(|text| !text.is_empty()).or(code);
                let mut details = lines_of(sentence.unwrap_or("an assertion is false"));
                if call.is_some() && driven.unanswered.is_none() {
                    details.push("its node was not running, so it has never got this operation".to_owned());
                }
                details.extend(lines.iter().filter(|_| self.is_known(file)).map(line));
                (details.remove(0), details)
            }
            Outcome::Passed | Outcome::Stopped => ("the run fails".to_owned(), Vec::new()),
        };
        Finding { headline, details, ..Finding::default() }
    }

    /// Saves a run as a scenario, and returns its finding. An exam saves nothing, and names no seed.
    fn explain(&self, script: &Script<'_>, seed: u64, driven: Driven<'_>) -> Box<Finding> {
        let ScriptName { file, function } = script.name;
        let run = if self.is_exam { String::new() } else { format!("{file}::{function}, seed {seed}") };
        let mut finding = self.own_words(file, &driven);
        if finding.is_script_error() {
            return Box::new(Finding { run, ..finding });
        }
        if self.is_exam {
            // The time limit may end this process before the explanation is complete.
            (self.last_words)(&finding);
        }
        let remark = matches!(driven.outcome, Outcome::Failed { .. }).then(|| {
            format!(
                "At the end, the test fails: {}. No verdict here includes that check.",
                // In a scenario's own words, braces would be placeholders.
                cut(&finding.headline, LONGEST_REMARK).replace('{', "(").replace('}', ")")
            )
        });
        let text = format!(
            "// The run of {}. The test writes this file again.\n{}",
            run.escape_debug(),
            driven.additions.written(driven.end, seed, remark.as_deref())
        );
        let stem = format!("{}-{function}", script.name.stem());
        let path = (!self.is_exam).then(|| save_run(&self.folder, &stem, &text).ok()).flatten();
        if let Err(other) = self.repeat(path.as_deref().unwrap_or(&stem), &text, &driven, &mut finding) {
            finding = *other;
        }
        finding.next.retain(|_| path.is_some());
        Box::new(Finding { run, ..finding })
    }

    /// Runs the scenario that a script has left. Adds its story to the finding of an assertion, or returns the failure of the scenario itself.
    fn repeat(&self, path: &str, text: &str, driven: &Driven<'_>, finding: &mut Finding) -> Result<(), Box<Finding>> {
        let scenario =
            Scenario::parse(path, text, None).map_err(|mistake| cannot_be_run(path, &mistake.mistake.message))?;
        let runner = self.prepare(&scenario)?;
        let seed = scenario.plan.seed;
        if !matches!(driven.outcome, Outcome::Failed { .. }) {
            self.judged_as("", &scenario, seed, runner.judge(seed))?;
            let judged = runner.judge(seed).ok();
            return Err(
                match judged.as_ref().and_then(|it| Some((&it.judge, skipped_faults(&it.judge).last()?.0))) {
                    Some((judge, index)) => self.untested(&scenario, judge, index),
                    None => self.unrepeatable("", vec!["a run failed, and passed when it was repeated".to_owned()]),
                },
            );
        }
        let last = driven.events.checked_sub(1).map(EventId);
        if let Some((mut opened, last)) = self.open(&scenario, seed).zip(last) {
            let session = opened.session.as_mut();
            if let Some(call) = driven.unanswered {
                finding.details.extend(describe_stall(session, Waiting::Call(call), last, self.locator()));
            }
            add_turns(session, Some(last), false, self.hints, finding);
        }
        finding.question = self.question();
        finding.next = vec![self.command("view", path, &at_option(last)), self.command("run", path, "")];
        Ok(())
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
    skipped_faults(&judged.judge)
        .iter()
        .any(|(rule, skip)| *rule >= base.plan.rules.len() && *skip != Skip::NoTrigger)
}
