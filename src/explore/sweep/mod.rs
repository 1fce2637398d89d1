//! Sweeps: runs many seeds of one scenario, in blocks.
//!
//! Everything works in blocks: the results in a file, the parts that several machines share, and the decision to stop
//! because nothing new was found. So the result does not depend on the number of threads or on interruptions, and
//! merged parts equal the whole sweep, byte for byte.
//!
//! A seed that gives an expectation nothing to judge is listed among the failing ones, with [`Unjudged`] lines instead of a failure, so
//! that the files have one format for both. The sweep has no verdict if every seed gave the same expectation nothing to judge.
//! A seed whose run is stopped because it might never end is listed too. It fails only if it has violated safety by then. So is a
//! seed whose run was too short for an expectation.

mod file;
pub(crate) mod mark;
pub(crate) mod program_files;
mod summary;
mod tally;

#[cfg(test)]
mod tests;

pub use file::{Header, Recording, merge, read};
pub use tally::Tally;

use crate::coverage::Reached;
use crate::failure::{Needs, Repeatable, STARVING, STOPPED, Scorecard, TOO_SHORT, UNDECIDED, Vigilance};
use crate::first_failure::judge_in_turns;
use crate::parallel::in_parallel;
use crate::{Unjudged, is_endless};
use pessimist_check::{Feature, Ruling};
use pessimist_kernel::StopReason;
use pessimist_node::{SimTime, SortedMap};
use pessimist_scenario::{CheckedRun, Failure, Runner, Scenario, expected_failure};
use rayon::ThreadPool;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::OnceLock;

/// Maximum number of seeds in a block: our choice. A million seeds take four thousand lines.
const MAX_BLOCK_SEEDS: u64 = 256;

/// Minimum number of blocks in a sweep, if it has enough seeds, so that there is work for every machine. Our choice.
const MIN_BLOCKS: u64 = 64;

/// Number of seeds in a round for each thread, so that no thread waits long for another at the end of a round.
const ROUND: u64 = 8;

/// The same number for runs that take turns, of which each thread has many at a time.
const ROUND_IN_TURNS: u64 = 128;

/// If the runs of this many first seeds are all stopped, the scenario is at fault, and the sweep ends. Our choice.
const HOPELESS_SEEDS: u64 = 8;

/// The seeds to run, and whether to measure coverage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Asked {
    /// The seeds of the whole sweep.
    pub seeds: Range<u64>,
    /// The part of its blocks that is run here.
    pub part: Part,
    /// Whether to record the kinds of states and faults that are reached.
    pub coverage: bool,
}

/// One of several parts. With n parts, each takes every nth block.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Part {
    pub number: u64,
    pub of: u64,
}

impl Part {
    pub const WHOLE: Part = Part { number: 1, of: 1 };
}

impl std::fmt::Display for Part {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}/{}", self.number, self.of)
    }
}

impl Asked {
    /// Returns the number of seeds in a block, which depends only on the number of seeds in the sweep.
    pub fn block(&self) -> u64 {
        ((self.seeds.end - self.seeds.start) / MIN_BLOCKS).clamp(1, MAX_BLOCK_SEEDS)
    }

    /// Returns the blocks of this part in order, starting at index `from`.
    pub fn blocks(&self, from: usize) -> impl Iterator<Item = Range<u64>> + '_ {
        let (block, end) = (self.block(), self.seeds.end);
        let first = self.seeds.start + block * (self.part.number - 1 + self.part.of * from as u64);
        let starts = std::iter::successors(Some(first), move |start| start.checked_add(block * self.part.of));
        starts.take_while(move |start| *start < end).map(move |start| start..(start + block).min(end))
    }

    pub fn count(&self) -> u64 {
        self.blocks(0).map(|block| block.end - block.start).sum()
    }
}

/// A seed that did not meet the scenario's expectations, or gave an expectation nothing to judge: see
/// [`Failing::unjudged`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failing {
    pub seed: u64,
    pub what: String,
}

impl Failing {
    /// Returns the expectations for which this seed gave nothing to judge; none if the seed failed.
    pub fn unjudged(&self) -> Vec<Unjudged<'_>> {
        self.what.lines().map(Unjudged::read).collect::<Option<_>>().unwrap_or_default()
    }

    /// Returns whether the run has no verdict, because it was stopped, was too short, or has a call that may be starving.
    pub fn is_stopped(&self) -> bool {
        self.what.starts_with(STOPPED) || self.is_too_short() || self.may_starve()
    }

    /// Returns whether the run was too short for an expectation.
    pub fn is_too_short(&self) -> bool {
        self.what.starts_with(TOO_SHORT)
    }

    /// Returns whether a call in the run ends only after the other requests have stopped.
    pub fn may_starve(&self) -> bool {
        self.what.starts_with(STARVING)
    }
}

/// A block of seeds after all of them have run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Block {
    pub seeds: Range<u64>,
    pub events: u64,
    /// The seeds that failed, in order.
    pub failing: Vec<Failing>,
    /// For each failure that the scenario plans, the number of seeds in which it occurs.
    pub planned: BTreeMap<String, u64>,
    pub needs: Needs,
    /// The features that they reached, if coverage was requested.
    pub reached: Option<Reached>,
}

/// The combined results of a sweep's blocks so far.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Swept {
    pub blocks: usize,
    pub first_seed: u64,
    pub seeds: u64,
    pub events: u64,
    /// The seeds that failed, in order.
    pub failing: Vec<Failing>,
    /// For each failure that the scenario plans, the number of seeds in which it occurs.
    pub planned: BTreeMap<String, u64>,
    pub needs: Needs,
    /// The features that were reached, if coverage was requested.
    pub reached: Option<Reached>,
    /// The number of seeds since the last block that reached something new.
    pub quiet: u64,
}

impl Swept {
    pub fn add(&mut self, block: Block) {
        let count = block.seeds.end - block.seeds.start;
        if self.blocks == 0 {
            self.first_seed = block.seeds.start;
        }
        self.blocks += 1;
        self.seeds += count;
        self.events += block.events;
        self.failing.extend(block.failing);
        for (failure, seeds) in block.planned {
            *self.planned.entry(failure).or_default() += seeds;
        }
        self.needs.join(block.needs);
        self.quiet += count;
        if let Some(reached) = block.reached
            && self.reached.get_or_insert_default().join(&reached)
        {
            self.quiet = 0;
        }
    }

    /// Returns the seeds that broke or missed an expectation.
    pub fn failed(&self) -> impl Iterator<Item = &Failing> {
        self.failing.iter().filter(|failing| failing.unjudged().is_empty() && !failing.is_stopped())
    }

    /// Returns the seeds whose runs were stopped without a verdict.
    pub fn stopped(&self) -> impl Iterator<Item = &Failing> {
        self.failing.iter().filter(|failing| failing.is_stopped())
    }

    /// Returns the expectations for which some seeds gave nothing to judge.
    pub fn gaps(&self) -> Vec<Gap<'_>> {
        let mut gaps: SortedMap<&str, Gap<'_>> = SortedMap::new();
        for failing in &self.failing {
            for Unjudged { claim, why } in failing.unjudged() {
                if self.needs.is_met_elsewhere(claim, why) {
                    continue;
                }
                let gap = gaps.entry(claim).or_insert(Gap { claim, why, first: failing.seed, seeds: 0 });
                gap.seeds += 1;
            }
        }

        // If no seed meets a need, the seeds in which it does not come up have not judged the condition either.
        for (claim, why) in self.needs.unmet() {
            let first = gaps.get(claim).map_or(self.first_seed, |gap| gap.first);
            gaps.insert(claim, Gap { claim, why, first, seeds: self.seeds });
        }
        gaps.into_values().collect()
    }

    /// Returns what the seeds have judged. Some of them may give an expectation nothing to judge, but not all.
    pub fn scorecard(&self) -> Scorecard {
        let mut card = Scorecard::default();
        if self.seeds > 0 {
            card.add("the seeds", Ruling::Held);
        }
        for Failing { seed, what } in self.failed() {
            card.add(
                &format!("seed {seed}"),
                if what.starts_with(UNDECIDED) { Ruling::Undecided } else { Ruling::Broken },
            );
        }
        for gap in self.gaps().iter().filter(|gap| gap.seeds == self.seeds) {
            card.add(gap.claim, Ruling::NothingToJudge);
        }
        for stopped in self.stopped() {
            card.add(&format!("seed {}", stopped.seed), Ruling::Undecided);
        }
        card
    }
}

/// An expectation for which some seeds gave nothing to judge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gap<'a> {
    pub claim: &'a str,
    /// The reason that the first of these seeds gave.
    pub why: &'a str,
    pub first: u64,
    pub seeds: u64,
}

/// The reason why a sweep cannot continue.
#[derive(Debug)]
pub enum Trouble {
    /// A run that would never end. In a sweep, the runs of all the first seeds are like it.
    Endless(StopReason, SimTime),
    /// A run that gave no result.
    Failed(Failure),
    /// A block could not be saved.
    Unwritten(std::io::Error),
}

impl From<std::io::Error> for Trouble {
    fn from(error: std::io::Error) -> Self {
        Trouble::Unwritten(error)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ended {
    /// Every seed was run.
    Complete,
    /// The requested number of seeds reached nothing new.
    Quiet,
    Interrupted,
}

/// Runs the seeds that `swept` does not contain yet, adds them block by block, and passes each block to `keep`. `tally` counts the
/// outcomes, and the faults that found no node.
///
/// `ask` is called once for each run, on any thread, and returns whether to continue. If it returns false, incomplete
/// blocks are discarded. With `until_quiet`, the sweep ends after the block with which this number of seeds has
/// reached nothing new.
pub fn sweep(
    (scenario, runner, tally): (&Scenario, &dyn Runner, &mut Tally),
    asked: &Asked,
    until_quiet: Option<u64>,
    swept: &mut Swept,
    pool: &ThreadPool,
    ask: &(dyn Fn() -> bool + Sync),
    keep: &mut dyn FnMut(&Block) -> Result<(), std::io::Error>,
) -> Result<Ended, Trouble> {
    let is_quiet = |swept: &Swept| until_quiet.is_some_and(|most| swept.quiet >= most);
    let takes_turns = !asked.coverage && runner.begin(0).is_some();
    let round = if takes_turns { ROUND_IN_TURNS } else { ROUND };
    let together = (round * pool.current_num_threads() as u64).div_ceil(asked.block()) as usize;
    while !is_quiet(swept) {
        let blocks: Vec<Range<u64>> = asked.blocks(swept.blocks).take(together).collect();
        if blocks.is_empty() {
            return Ok(Ended::Complete);
        }
        let seeds: Vec<u64> = blocks.iter().cloned().flatten().collect();
        let runs = match takes_turns {
            true => pool.install(|| runs_in_turns(scenario, runner, asked, &seeds, ask)),
            false => in_parallel(Some(pool), seeds.len(), &|index| {
                let seed = seeds[index];
                ask().then(|| {
                    Ok(run(Repeatable { scenario, runner, seed }, asked, run_seed(runner, seed, asked.coverage)?))
                })
            }),
        };
        let mut runs = runs.into_iter().map_while(|run| run).inspect(|run| run.iter().for_each(|run| tally.add(run)));
        for seeds in blocks {
            let Some((block, stop)) = block(seeds, &mut runs)? else { return Ok(Ended::Interrupted) };
            if let Some((over, end)) = stop.filter(|_| is_hopeless(asked, swept, &block)) {
                return Err(Trouble::Endless(over, end));
            }
            keep(&block)?;
            swept.add(block);
            if is_quiet(swept) {
                break;
            }
        }
    }
    Ok(Ended::Quiet)
}

/// Runs seeds in order on this thread, as a web page must. `begin` is told each seed before its run.
pub fn sweep_in_order(
    (scenario, runner, tally): (&Scenario, &dyn Runner, &mut Tally),
    seeds: Range<u64>,
    begin: &dyn Fn(u64),
) -> Result<Swept, Trouble> {
    let asked = Asked { seeds: seeds.clone(), part: Part::WHOLE, coverage: false };
    let mut runs = seeds.clone().map(|seed| {
        begin(seed);
        let run = run(Repeatable { scenario, runner, seed }, &asked, run_seed(runner, seed, false)?);
        tally.add(&run);
        Ok(run)
    });

    let mut swept = Swept::default();
    block(seeds, &mut runs)?.into_iter().for_each(|(block, _)| swept.add(block));
    Ok(swept)
}

/// Returns whether the runs of all seeds so far were stopped, and these are enough to give up.
fn is_hopeless(asked: &Asked, swept: &Swept, next: &Block) -> bool {
    let seeds = swept.seeds + next.seeds.end - next.seeds.start;
    let stopped = swept.failing.iter().chain(&next.failing).take_while(|failing| failing.is_stopped());

    stopped.count() as u64 == seeds && seeds >= HOPELESS_SEEDS.min(asked.count())
}

/// Why and when a run was stopped.
type Stop = (StopReason, SimTime);

struct Run {
    seed: u64,
    stop: Option<Stop>,
    events: u32,
    failure: Option<String>,
    notes: tally::Notes,
    outcomes: Vec<(String, String)>,
    planned: Vec<(String, bool)>,
    needs: Needs,
    reached: Option<Reached>,
}

/// Returns the run of each seed; `None` after an interruption or a trouble.
fn runs_in_turns(
    scenario: &Scenario,
    runner: &dyn Runner,
    asked: &Asked,
    seeds: &[u64],
    ask: &(dyn Fn() -> bool + Sync),
) -> Vec<Option<Result<Run, Trouble>>> {
    let runs: Vec<OnceLock<Result<Run, Trouble>>> = seeds.iter().map(|_| OnceLock::new()).collect();
    judge_in_turns(runner, seeds.len() as u64, &|number| seeds[number as usize], &|number, judged| {
        let index = number as usize;
        let seed = Repeatable { scenario, runner, seed: seeds[index] };
        let result = || Ok(run(seed, asked, ending(judged.map(|judged| (judged, Vec::new())))?));
        !ask() || runs[index].get_or_init(result).is_err()
    });
    runs.into_iter().map(OnceLock::into_inner).collect()
}

fn run(repeatable: Repeatable<'_>, asked: &Asked, ending: Ending) -> Run {
    let Repeatable { scenario, seed, .. } = repeatable;
    let mut reached = asked.coverage.then(Reached::default);
    let mut planned = Vec::new();
    let mut needs = Needs::default();
    let mut outcomes = Vec::new();
    let mut stop = None;
    let (events, failure, notes) = match ending {
        Ending::Finished(mut judged, features) => {
            if is_endless(judged.over) {
                stop = Some((judged.over, judged.end));
            } else {
                if let Some(reached) = &mut reached {
                    reached.add(seed, &features);
                }
                outcomes = tally::outcomes_of(scenario, &judged);
            }
            let notes = tally::Notes::from_run(scenario, &judged);
            let outcome = repeatable.finish(&mut *judged, &[], Vigilance::for_seed(seed, asked.seeds.start));
            planned = planned_failures(scenario, &judged);
            needs = Needs::from_run(scenario, &judged, |_| true);
            (judged.events, outcome.describe(scenario, &*judged), notes)
        }
        Ending::Panicked(failure) => (0, Some(failure), tally::Notes::default()),
    };
    Run { seed, stop, events, failure, notes, outcomes, planned, needs, reached }
}

/// Returns each failure that a scenario plans, and whether it occurs in this run.
fn planned_failures(scenario: &Scenario, run: &CheckedRun) -> Vec<(String, bool)> {
    let planned = scenario.expect.iter().filter(|expectation| expected_failure(&expectation.claim).is_some());
    planned.map(|it| (it.text.clone(), run.judge.verdict(&it.claim, run.end).holds)).collect()
}

/// The end of a run that does not stop a sweep or a hunt.
pub(crate) enum Ending {
    /// The run, and its features if coverage was requested.
    Finished(Box<CheckedRun>, Vec<Feature>),
    /// The protocol's own code panicked, as this sentence describes.
    Panicked(String),
}

pub(crate) fn run_seed(runner: &dyn Runner, seed: u64, coverage: bool) -> Result<Ending, Trouble> {
    ending(if coverage { runner.cover(seed) } else { runner.judge(seed).map(|judged| (judged, Vec::new())) })
}

fn ending(run: Result<(CheckedRun, Vec<Feature>), Failure>) -> Result<Ending, Trouble> {
    match run {
        Ok((judged, features)) => Ok(Ending::Finished(Box::new(judged), features)),
        Err(failure @ Failure::Panicked(_)) => Ok(Ending::Panicked(failure.to_string())),
        Err(failure) => Err(Trouble::Failed(failure)),
    }
}

/// Combines the next runs into a block. Also returns the first stop among them. Returns `None` if there are not enough of them.
fn block(
    seeds: Range<u64>,
    runs: &mut dyn Iterator<Item = Result<Run, Trouble>>,
) -> Result<Option<(Block, Option<Stop>)>, Trouble> {
    let mut stop = None;
    let mut block = Block { seeds: seeds.clone(), ..Block::default() };
    for seed in seeds {
        let Some(run) = runs.next().transpose()? else { return Ok(None) };
        debug_assert_eq!(run.seed, seed, "runs come in order");
        stop = stop.or(run.stop);
        block.events += u64::from(run.events);
        block.failing.extend(run.failure.map(|what| Failing { seed, what }));
        for (failure, occurs) in run.planned {
            *block.planned.entry(failure).or_default() += u64::from(occurs);
        }
        block.needs.join(run.needs);
        if let Some(reached) = run.reached {
            block.reached.get_or_insert_default().join(&reached);
        }
    }
    Ok(Some((block, stop)))
}
