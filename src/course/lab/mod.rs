//! The checks that a student's tests run on a protocol.

mod deviation;
pub mod failures;
mod feedback;
mod finding;
mod grounds;
mod hunts;
pub(super) mod inherited;
mod livelocks;
mod losses;
mod manner;
mod missing;
mod opening;
mod places;
pub(super) mod predictions;
pub mod proofs;
mod questions;
mod regressions;
mod repetition;
mod replays;
mod script_failures;
mod scripts;
mod searches;
mod short_run;
mod silent_lines;
mod stalls;
mod stuck_state;

#[cfg(test)]
mod tests;

pub use failures::Hints;
pub use finding::FailureKind;
pub use finding::Finding;
pub use predictions::{Kinds, compare, facts, is_prediction};
pub(crate) use regressions::Passed;
pub use replays::{Replay, ReplayMethod};
pub use short_run::save_file;

use crate::assignments::Assignment;
use crate::scripts::host::Host;
use crate::skeletons::test_list::{HIDDEN, STEPS_OF_SEED};
use failures::{differ_only_in_notes, differences, first_difference};
use pessimist_explore::{Grounds, Purpose, RunFailure, first_failing_seed};
use pessimist_kernel::Plan;
use pessimist_program::{Program, Stopwatch, locked, with_program};
use pessimist_scenario::{CheckedRun, Failure, RecordedRun, Registry, Runner, Scenario};
use pessimist_trace::{Digest, Lines};
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

/// A student's protocols and the crate's folder.
pub struct Lab {
    registry: Registry,
    folder: PathBuf,
    hints: Hints,
    /// Maximum number of steps in all runs that are tried to shorten a story.
    effort: u64,
    /// Maximum number of seeds that a sweep tries. If it has more, its success only means that these have not failed.
    most_seeds: u64,
    patience: Duration,
    last_words: Box<LastWords>,
    /// Learns how to repeat a failure, in an exam.
    listener: Option<Box<replays::Listener>>,
    /// Whether the student knows neither the hidden scenarios nor the seeds.
    is_exam: bool,
    /// The name of the student's program, if the protocols are not in Rust.
    program: Option<String>,
    command: Command,
    /// The assignment whose own scenarios are used instead of files.
    carried: Option<&'static Assignment>,
    /// The texts of inherited scenarios, by the paths that they get if they fail.
    inherited: Mutex<BTreeMap<String, String>>,
    /// The interpreter for scripts, if it must not be looked for.
    python: Option<PathBuf>,
    /// The idle interpreters of scripts.
    hosts: Mutex<Vec<Host>>,
}

/// Returns a command for the student. Its arguments are a verb such as `view`, a scenario in the student's folder, and options, each after a
/// space.
pub type Command = Arc<dyn Fn(&str, &str, &str) -> String + Send + Sync>;

/// Reports a finding right before the process must exit.
type LastWords = dyn Fn(&Finding) + Send + Sync;

/// A run that met all expectations of its scenario.
pub struct Ran {
    /// Its name: `scenarios/calm.ron, seed 1`.
    pub name: String,
    /// The recorded run.
    pub opened: RecordedRun,
}

/// A search that found no violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Explored {
    /// The number of distinct states.
    pub states: u64,
}

/// Maximum time for a check, as a [`Stopwatch`] counts it. Nothing else can detect an endless loop in a handler.
const PATIENCE: Duration = Duration::from_secs(60);

/// Maximum memory for a check, in kilobytes: our choice, some ten times what an assignment needs.
const MEMORY: u64 = 3 << 20;

/// Interval between checks of memory and time.
const BETWEEN_LOOKS: Duration = Duration::from_millis(100);

/// Maximum number of steps in smaller runs that are tried to shorten a story; takes some seconds. A number of steps rather than a time, so
/// that the same failure always has the same story.
pub const EFFORT: u64 = 200_000;

/// The factor by which a program gets more time than a crate, and by which it does less work to shorten a story. Our choice: a step in
/// Python takes 50 to 100 microseconds unless its answer is remembered.
pub const SLOWER: u64 = 4;

/// Maximum number of events in a run of a program, unless its scenario has a limit of its own. Our choice: many times what an assignment
/// needs. With the simulator's default, a student whose messages multiply would wait minutes for each test.
const PROGRAM_EVENTS: u32 = 500_000;

/// Minimum number of seeds that must all miss a part of a test's plot before the test fails: a fault, a guard, or something to judge. Our
/// choice: with fewer, a correct solution's mark can depend on the secret.
const SEEDS_FOR_A_PLOT: u64 = 20;

impl Lab {
    /// Creates a lab for the crate in this folder, with the hints that the environment sets.
    pub fn new(registry: impl Into<Registry>, folder: impl AsRef<Path>) -> Self {
        let registry = registry.into();
        Lab {
            registry,
            folder: folder.as_ref().to_owned(),
            hints: Hints::from_environment(),
            effort: EFFORT,
            most_seeds: u64::MAX,
            patience: PATIENCE,
            last_words: Box::new(|finding| eprintln!("\n{finding}\n")),
            listener: None,
            is_exam: false,
            program: None,
            command: Arc::new(|verb, file, options| format!("cargo run -- {verb} {file}{options}")),
            carried: None,
            inherited: Mutex::default(),
            python: None,
            hosts: Mutex::default(),
        }
    }

    /// Creates a lab for a program. It knows no other protocols, so none of ours can pass a test in its place.
    pub fn for_program(program: &Program, folder: &Path, command: Command) -> Self {
        Lab {
            effort: EFFORT / SLOWER,
            patience: PATIENCE * SLOWER as u32,
            program: Some(program.name().to_owned()),
            command,
            ..Lab::new(with_program(Registry::empty(), program), folder)
        }
    }

    /// Takes the scenarios from the assignment, so that the hidden ones need not be in a folder that the program can see.
    pub fn with_scenarios_of(self, assignment: &'static Assignment) -> Self {
        Lab { carried: Some(assignment), ..self }
    }

    pub(crate) fn with_command(self, command: Command) -> Self {
        Lab { command, ..self }
    }

    pub(crate) fn with_most_seeds(self, most_seeds: u64) -> Self {
        Lab { most_seeds, ..self }
    }

    pub fn with_python(self, python: PathBuf) -> Self {
        Lab { python: Some(python), ..self }
    }

    /// Sets the name of the tested program, which is printed if a test exceeds the limit of time or memory.
    pub(crate) fn with_subject(self, subject: &str) -> Self {
        let subject = subject.to_owned();
        Lab { last_words: Box::new(move |finding| eprintln!("\nstopped while testing {subject}\n{finding}")), ..self }
    }

    pub(crate) fn command(&self, verb: &str, file: &str, options: &str) -> String {
        (self.command)(verb, file, options)
    }

    /// Sets how much failures explain.
    pub fn with_hints(self, hints: Hints) -> Self {
        Lab { hints, ..self }
    }

    /// Disables the search for shorter stories, if it matters only whether a check fails.
    pub fn without_shrinking(self) -> Self {
        Lab { effort: 0, ..self }
    }

    /// Limits the work for the story of a failure: the total number of steps in all runs that are tried. With 0, there is no story.
    pub fn with_effort(self, effort: u64) -> Self {
        Lab { effort, ..self }
    }

    /// Prepares for an exam. Another process enforces the time limit, so a failure is sent to `last_words` before it is explained. Findings
    /// reveal no seed, and contain a scenario in place of a hidden one.
    pub fn watched_from_outside(self, last_words: impl Fn(&Finding) + Send + Sync + 'static) -> Self {
        Lab { patience: Duration::MAX, last_words: Box::new(last_words), is_exam: true, ..self }
    }

    pub(crate) fn load(&self, file: &str, seed: Option<u64>) -> Result<Scenario, Box<Finding>> {
        let carried = self.carried.and_then(|assignment| assignment.scenario(file)).map(str::to_owned);
        let text = match carried.or_else(|| locked(&self.inherited).get(file).cloned()) {
            Some(text) => Ok(text),
            None => crate::programs::files::read_text(&self.folder.join(file)),
        };
        let text = text.map_err(|error| cannot_be_run(file, &error.to_string()))?;
        let scenario = Scenario::parse(file, &text, None);
        let mut scenario = scenario.map_err(|mistake| cannot_be_run(file, &mistake.to_string()))?;
        if let Some(seed) = seed {
            scenario.set_seed(seed);
        }
        Ok(scenario)
    }

    pub(crate) fn prepare(&self, scenario: &Scenario) -> Result<Box<dyn Runner>, Box<Finding>> {
        let (wanted, known) = (&scenario.protocol.name, self.registry.names());
        if let Some(program) = self.program.as_ref().filter(|_| known.clone().all(|name| name != wanted)) {
            let known = known.collect::<Vec<_>>().join(" ");
            let why = format!(
                "expected a protocol {wanted} in {program}, found: {known}\nThe call of run gives a protocol its name."
            );
            return Err(cannot_be_run(&scenario.name, &why));
        }
        let runner = self.registry.prepare(scenario);
        let runner = runner.map_err(|mistake| cannot_be_run(&scenario.name, &mistake.to_string()))?;
        let max_events = self.max_events(scenario);
        if max_events != scenario.plan.max_events {
            return Ok(runner
                .replanned(Plan { max_events, ..scenario.plan.clone() })
                .checking_copies(scenario.plan.seed));
        }
        Ok(runner)
    }

    /// Returns the maximum number of events in a run. A program gets its own limit, unless the scenario sets one.
    fn max_events(&self, scenario: &Scenario) -> u32 {
        let is_default = scenario.plan.max_events == Plan::new(scenario.plan.cluster.clone()).max_events;
        if self.program.is_some() && is_default { PROGRAM_EVENTS } else { scenario.plan.max_events }
    }

    /// Runs a scenario, then runs it again to check that both runs are equal. A regression test that passes also hunts for its bug.
    pub fn run(&self, file: &str, seed: Option<u64>) -> Result<Ran, Box<Finding>> {
        let (ran, passed) = self.run_and_retest(file, seed)?;
        passed.into_result().map(|()| ran)
    }

    /// Like [`Lab::run`], but a regression test that is not judged is no failure.
    pub(crate) fn run_and_retest(&self, file: &str, seed: Option<u64>) -> Result<(Ran, Passed), Box<Finding>> {
        let scenario = self.load(file, seed)?;
        let runner = self.prepare(&scenario)?;
        let may_try_others = seed.is_none() && !scenario.is_regression_test();
        let seed = scenario.plan.seed;
        let judged = self.within(&name(&scenario, seed), || runner.judge(seed))?;

        let mut grounds = Grounds::new(&scenario, Purpose::Test);
        judged.iter().for_each(|judged| grounds.add(&scenario, judged));

        // Another design can miss the plot with the seed that its author has chosen. Then the next seeds decide.
        let needs_others = may_try_others && !grounds.is_complete() && !Purpose::TestSweep.fails(&scenario, &judged);
        let passed = if needs_others {
            Passed::with_remarks(self.each_seed(file, seed..seed.saturating_add(SEEDS_FOR_A_PLOT))?)
        } else {
            let retested = self.judge_one_run(&scenario, judged)?;
            self.refuse_livelock(&scenario, &*runner, seed)?;
            retested.unwrap_or_else(|| Passed::with_remarks(grounds.doubts().to_vec()))
        };

        let open = || runner.open(seed, Lines::Digest(Digest::default()), &mut |_, _| true);
        let [opened, again] = [open(), open()].map(|opened| {
            opened.map_err(|failure| self.failed(&failures::seed_option(seed), &scenario, seed, failure))
        });
        let (opened, again) = (opened?, again?);
        if let Some(index) = grounds.missing_fault().filter(|_| !needs_others) {
            return Err(self.untested(&scenario, &opened.judge, index));
        }
        let (one, other) = (opened.session.trace(), again.session.trace());
        // A program may print something else each time. Its single steps were repeated and compared in full.
        if opened.session.digest() == again.session.digest()
            || self.program.is_some() && differ_only_in_notes(one, other)
        {
            return Ok((Ran { name: name(&scenario, seed), opened }, passed));
        }
        Err(self.unrepeatable(&name(&scenario, seed), differences(&opened, &again, first_difference(one, other))))
    }

    /// Checks the run of a scenario with its own seed. If it is a regression test that passes, returns the result of its hunt.
    fn judge_one_run(
        &self,
        scenario: &Scenario,
        judged: Result<CheckedRun, Failure>,
    ) -> Result<Option<Passed>, Box<Finding>> {
        let (file, seed) = (scenario.name.as_str(), scenario.plan.seed);

        let is_hidden = file.starts_with(HIDDEN) || locked(&self.inherited).contains_key(file);
        if self.is_exam && is_hidden && Purpose::Test.fails(scenario, &judged) {
            self.within(file, || self.feedback(file, Some(seed), 0))??;
        }

        let retested = judged.as_ref().map_or(Ok(None), |run| self.retest(scenario, run))?;
        if retested.is_none() {
            self.judged(scenario, seed, judged)?;
        }
        Ok(retested)
    }

    /// Runs a scenario with many seeds and reports the lowest one that fails. A scenario with the field `hunt` gets a [hunt](Lab::hunt).
    pub fn sweep(&self, file: &str, seeds: Range<u64>) -> Result<(), Box<Finding>> {
        self.test_seeds(file, seeds).map(drop)
    }

    /// Like [`Lab::sweep`], and returns the remarks on conditions that may have tested nothing.
    pub(crate) fn test_seeds(&self, file: &str, seeds: Range<u64>) -> Result<Vec<String>, Box<Finding>> {
        let scenario = self.load(file, None)?;
        // The field `hunt` of a regression test has its model. Grading asks only what its stored run shows.
        let is_regression = scenario.is_regression_test();
        if is_regression && !self.is_grading() {
            self.run(file, None)?;
        }
        if is_regression || scenario.tree.field("hunt").is_none() {
            let remarks = self.each_seed(file, seeds.clone())?;
            return self.test_inherited(&scenario, seeds).map(|()| remarks);
        }
        let count = seeds.end.saturating_sub(seeds.start).min(self.most_seeds);
        self.test_hunt(file, seeds.start, count.saturating_mul(STEPS_OF_SEED))
    }

    fn each_seed(&self, file: &str, seeds: Range<u64>) -> Result<Vec<String>, Box<Finding>> {
        let scenario = self.load(file, None)?;
        let runner = self.prepare(&scenario)?.checking_copies(seeds.start);
        let grounds = Mutex::new(Grounds::new(&scenario, Purpose::TestSweep));
        let fails = |judged| {
            let fails = Purpose::TestSweep.fails(&scenario, &judged);
            judged.iter().for_each(|judged| locked(&grounds).add(&scenario, judged));
            fails
        };
        let which = format!("{file}, seeds {} to {}", seeds.start, seeds.end.max(1) - 1);
        let (start, count) = (seeds.start, seeds.end.saturating_sub(seeds.start));
        let tried = start..start + count.min(self.most_seeds);
        let first = self.within(&which, || first_failing_seed(&*runner, tried, &fails))?;
        if first.is_none() && count > self.most_seeds {
            return Ok(Vec::new());
        }

        // Some seeds may miss the plot, but not all.
        let grounds = locked(&grounds);
        if first.is_none() && (count == 0 || grounds.is_complete()) {
            // If the timing of a livelock depends on the seed, some other seed has ended without the goal. So one seed is enough.
            self.refuse_livelock(&scenario, &*runner, start)?;
            return Ok(grounds.doubts().to_vec());
        }
        let more = start..start.saturating_add(SEEDS_FOR_A_PLOT);
        if first.is_none() && seeds.end < more.end {
            return self.each_seed(file, more);
        }
        if let (None, Some(finding)) = (first, self.without_evidence(&scenario, &grounds)) {
            return Err(finding);
        }
        if first.is_none() && grounds.unjudged().is_empty() {
            let run = runner.judge(start).map_err(|failure| cannot_be_run(file, &failure.to_string()))?;
            return Err(self.missed_plot(&scenario, &run, &grounds));
        }

        let seed = first.unwrap_or(start);
        if self.is_exam {
            self.within(&which, || self.feedback(file, first, count))??;
        } else {
            // A broken promise has a shorter story than a leader without a majority, so a later seed that breaks one is told instead.
            let failure = || Purpose::Test.failure(&scenario, &runner.judge(seed).ok()?);
            let breaks = |judged| Purpose::Sweep.fails(&scenario, &judged);
            let is_wanted = self.effort > 0 && matches!(failure(), Some(RunFailure::Unelected(_)));
            let later =
                is_wanted.then(|| self.within(&which, || first_failing_seed(&*runner, seed..start + count, &breaks)));
            let seed = later.transpose()?.flatten().unwrap_or(seed);
            let failing = self.load(file, Some(seed))?;
            self.judged(&failing, seed, self.prepare(&failing)?.judge(seed))?;
        }
        // The seeds after a failure were not tried, so the sweep must not pass.
        let details = vec!["a run failed, and passed when it was repeated".to_owned()];
        first.map_or(Ok(Vec::new()), |_| Err(self.unrepeatable(if self.is_exam { "" } else { &which }, details)))
    }

    /// Returns the result of a check, unless it exceeds the limits of time or memory. A looping handler cannot be stopped, so this then
    /// reports a finding and ends the process.
    fn within<T: Send>(&self, run: &str, check: impl FnOnce() -> T + Send) -> Result<T, Box<Finding>> {
        let mut result = None;
        self.supervise(run, Box::new(|| result = Some(check())))?;
        Ok(result.expect("the check has ended"))
    }

    /// Does the work of [`Self::within`]. It is not generic, because each instance of a thread and a channel takes long to compile.
    fn supervise(&self, run: &str, check: Box<dyn FnOnce() + Send + '_>) -> Result<(), Box<Finding>> {
        // A web page has one thread. It watches its worker from outside.
        if cfg!(target_family = "wasm") {
            check();
            return Ok(());
        }
        let run = if self.is_exam { "" } else { run };
        let found = |headline: String| Finding { run: run.to_owned(), headline, ..Finding::default() };
        std::thread::scope(|scope| {
            let (done, wait) = mpsc::channel();
            let spawned = std::thread::Builder::new().spawn_scoped(scope, move || {
                check();
                _ = done.send(());
            });
            spawned.inspect_err(pessimist_program::stop_if_short).expect("a thread can be started");
            let mut stopwatch = Stopwatch::new(std::process::id());
            let mut waited = Duration::ZERO;
            let what = loop {
                match wait.recv_timeout(BETWEEN_LOOKS) {
                    Ok(()) => return Ok(()),
                    Err(mpsc::RecvTimeoutError::Disconnected) => {
                        return Err(Box::new(found("the check itself panicked".to_owned())));
                    }
                    Err(mpsc::RecvTimeoutError::Timeout) => waited += stopwatch.lap(BETWEEN_LOOKS),
                }
                if memory().is_some_and(|kilobytes| kilobytes > MEMORY) {
                    break format!("uses more than {} GB of memory", MEMORY >> 20);
                }
                if waited >= self.patience {
                    break format!("does not end within {} s", self.patience.as_secs());
                }
            };
            // The status is that of a failed test: of `cargo test`, or of `pessimist test`. A program's loops are found step by step.
            let (advice, status) = match self.program {
                None => (LOOPS, 101),
                Some(_) => (GROWS, 1),
            };
            (self.last_words)(&Finding { details: advice.lines().map(str::to_owned).collect(), ..found(what) });
            std::process::exit(status)
        })
    }
}

const LOOPS: &str =
    "A handler loops forever or does far too much. It must return at once: wait for a message or a timer instead.";
const GROWS: &str = "\
Does a message cause several like it, or does the state grow with each step? Large states are slow.
Unanswered operations pile up in a client, unless the scenario's workload gives them a timeout.";

/// Returns this process's memory use in kilobytes, if the system provides it.
fn memory() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?.split_whitespace().next()?.parse().ok()
}

/// Returns the finding for a file that is not a valid scenario.
pub(crate) fn cannot_be_run(file: &str, why: &str) -> Box<Finding> {
    let details = why.lines().map(str::to_owned).collect();
    Box::new(Finding { run: file.to_owned(), headline: "cannot be run".to_owned(), details, ..Finding::default() })
}

fn name(scenario: &Scenario, seed: u64) -> String {
    format!("{}, seed {seed}", scenario.name)
}
