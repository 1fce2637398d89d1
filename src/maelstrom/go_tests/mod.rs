//! A package's own `go test`, in virtual time. Each run is a process with one test and one seed, and needs no simulator.
//!
//! `languages/maelstrom/go/tests.go` adds the hooks to copies of the module's files, and `_added/runtime/tests.go` keeps the time.

mod failure;
mod run;
mod shrink;

pub use failure::TestFailure;
pub use run::{Delays, Outcome, Run, Trial};

use crate::go::{TestProgram, build_tests};
use pessimist_explore::lowest_failing;
use pessimist_node::SimSpan;
use pessimist_program::{Read, locked};
use pessimist_trace::files::PrivateFolder;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

/// The seeds take turns with these rates of delays. Our choice.
const DELAY_ONE_IN: [u32; 4] = [4, 1, 0, 16];

/// The [work](Run::work) that the tests share after their first seed, and the most that one gets. Both are our choice.
const SHARED_WORK: u64 = 60_000_000_000;
const MOST_WORK: u64 = 30_000_000_000;

/// Maximum number of seeds of a test, unless the user chooses them.
const MOST_SEEDS: u64 = 100;

/// The work of starting a process.
const START_WORK: u64 = 20_000_000;

/// The compiled tests of a package.
pub struct GoTests {
    program: TestProgram,
    package: PathBuf,
    scratch: PrivateFolder,
}

/// The runs of one test that have not failed.
#[derive(Clone, Default)]
pub struct Tally {
    pub passed: u64,
    /// The number of those that have passed only in a second run, without delays.
    pub undisturbed: u64,
    /// The lowest such seed, and the failure of its first run.
    pub excused: Option<(u64, TestFailure)>,
    pub stopped: u64,
    /// The virtual time of those that have passed.
    pub time: SimSpan,
    work: u64,
}

impl GoTests {
    /// Builds the tests in a folder. `say` gets each step before it begins.
    pub fn build(folder: &Path, say: &dyn Fn(String)) -> Read<GoTests> {
        let package = folder.canonicalize().map_err(|why| format!("{} cannot be opened: {why}", folder.display()))?;
        let scratch = PrivateFolder::with_files(&[])?;
        let program = build_tests(&package, scratch.path(), say)?;
        Ok(GoTests { program, package, scratch })
    }

    /// Returns the names of the tests, in the order of `go test`.
    pub fn names(&self) -> &[String] {
        &self.program.names
    }

    /// Runs all tests with one seed after the other, up to the first run that fails or is not supported. Without `seeds`, the first
    /// seed shows how many more each test can afford. `begins` is called before each run.
    pub fn sweep<'a>(
        &self,
        tests: &[&'a str],
        seeds: Option<Range<u64>>,
        begins: &(dyn Fn(&str, u64) + Sync),
    ) -> Result<Vec<Tally>, Box<Run<'a>>> {
        let tallies = Mutex::new(vec![Tally::default(); tests.len()]);
        let count = tests.len() as u64;
        let try_seeds = |seeds: Range<u64>, ends: &[u64]| {
            let failing = lowest_failing(0..(seeds.end - seeds.start).saturating_mul(count), &|number| {
                let index = (number % count) as usize;
                let seed = seeds.start + number / count;
                if ends.get(index).is_some_and(|end| seed >= *end) {
                    return None;
                }

                begins(tests[index], seed);
                let run = self.try_seed(tests[index], seed);
                locked(&tallies)[index].add(&run);
                matches!(run.outcome, Outcome::Failed(_) | Outcome::Unsupported(_)).then_some(run)
            });
            failing.map_or(Ok(()), |(_, run)| Err(Box::new(run)))
        };

        try_seeds(seeds.clone().unwrap_or(0..1), &[])?;
        if seeds.is_none() {
            let share = MOST_WORK.min(SHARED_WORK / count.max(1));
            let ends: Vec<u64> = locked(&tallies).iter().map(|first| 1 + share / (first.work + START_WORK)).collect();
            try_seeds(1..MOST_SEEDS, &ends)?;
        }
        Ok(locked(&tallies).clone())
    }

    /// Returns whether a test passes with this seed if no goroutine is delayed and no reply is slow.
    pub fn passes_undisturbed(&self, test: &str, seed: u64) -> bool {
        matches!(self.run(Trial { test, seed, delays: Delays::Undisturbed }, None).outcome, Outcome::Passed)
    }

    fn try_seed<'a>(&self, test: &'a str, seed: u64) -> Run<'a> {
        let one_in = DELAY_ONE_IN[(seed % DELAY_ONE_IN.len() as u64) as usize];
        let run = self.run(Trial { test, seed, delays: Delays::Random { one_in, only_at: None } }, None);
        if !run.failure().is_some_and(|failure| failure.is_excusable) {
            return run;
        }

        // Our delays alone can cause more RPCs, start an election, or make a test slow.
        let mut again = self.run(Trial { test, seed, delays: Delays::Undisturbed }, None);
        again.work += run.work;
        again.excused = run.failure().cloned();
        again
    }
}

impl Tally {
    fn add(&mut self, run: &Run) {
        self.work += run.work;
        let excused = run.excused.clone().map(|failure| (run.trial.seed, failure));
        self.excused = self.excused.take().into_iter().chain(excused).min_by_key(|(seed, _)| *seed);

        match run.outcome {
            Outcome::Passed => {
                self.passed += 1;
                self.undisturbed += u64::from(run.excused.is_some());
                self.time.0 += run.time.0;
            }
            Outcome::Stopped => self.stopped += 1,
            _ => {}
        }
    }
}
