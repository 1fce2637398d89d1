//! Sweeps: runs many seeds of one scenario, in blocks.
//!
//! Everything works in blocks: the results in a file, the parts that several machines share, and the decision to stop
//! because nothing new was found. So the result does not depend on the number of threads or on interruptions, and
//! merged parts equal the whole sweep, byte for byte.

mod file;
mod merge;
mod outcome;

#[cfg(test)]
mod tests;

pub use file::{Header, Recording, Refused, read};
pub use merge::merge;
pub use outcome::Gap;

use super::coverage::Reached;
use super::failure::failure_of;
use pessimist_kernel::StopReason;
use pessimist_node::SimTime;
use pessimist_scenario::{Failure, Runner, Scenario};
use rayon::ThreadPool;
use rayon::prelude::*;
use std::ops::Range;

/// Maximum number of seeds in a block: our choice. A million seeds take four thousand lines.
const MOST: u64 = 256;

/// Minimum number of blocks in a sweep, if it has enough seeds, so that there is work for every machine. Our choice.
const FEWEST_BLOCKS: u64 = 64;

/// Number of seeds in a round for each thread, so that no thread waits long for another at the end of a round.
const ROUND: u64 = 8;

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
    /// Its number, from 1.
    pub number: u64,
    /// The number of parts.
    pub of: u64,
}

impl Part {
    /// The whole sweep.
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
        ((self.seeds.end - self.seeds.start) / FEWEST_BLOCKS).clamp(1, MOST)
    }

    /// Returns the blocks of this part in order, starting at index `from`.
    pub fn blocks(&self, from: usize) -> impl Iterator<Item = Range<u64>> + '_ {
        let (block, end) = (self.block(), self.seeds.end);
        let first = self.seeds.start + block * (self.part.number - 1 + self.part.of * from as u64);
        let starts = std::iter::successors(Some(first), move |start| start.checked_add(block * self.part.of));
        starts.take_while(move |start| *start < end).map(move |start| start..(start + block).min(end))
    }

    /// Returns the number of seeds in this part.
    pub fn count(&self) -> u64 {
        self.blocks(0).map(|block| block.end - block.start).sum()
    }
}

/// A seed that did not meet the scenario's expectations, or gave an expectation nothing to judge: see
/// [`Failing::unjudged`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failing {
    /// The seed.
    pub seed: u64,
    /// The description of the failure.
    pub what: String,
}

/// A block of seeds after all of them have run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    /// The seeds.
    pub seeds: Range<u64>,
    /// The number of events in all its runs.
    pub events: u64,
    /// The seeds that failed, in order.
    pub failing: Vec<Failing>,
    /// The features that they reached, if coverage was requested.
    pub reached: Option<Reached>,
}

/// The combined results of a sweep's blocks so far.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Swept {
    /// The number of blocks.
    pub blocks: usize,
    /// The number of seeds.
    pub seeds: u64,
    /// The number of events.
    pub events: u64,
    /// The seeds that failed, in order.
    pub failing: Vec<Failing>,
    /// The features that were reached, if coverage was requested.
    pub reached: Option<Reached>,
    /// The number of seeds since the last block that reached something new.
    pub quiet: u64,
}

impl Swept {
    /// Adds the next block.
    pub fn add(&mut self, block: Block) {
        let count = block.seeds.end - block.seeds.start;
        self.blocks += 1;
        self.seeds += count;
        self.events += block.events;
        self.failing.extend(block.failing);
        self.quiet += count;
        if let Some(reached) = block.reached
            && self.reached.get_or_insert_default().join(&reached)
        {
            self.quiet = 0;
        }
    }
}

/// The reason why a sweep cannot continue.
#[derive(Debug)]
pub enum Trouble {
    /// A run that would never end.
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

/// The reason why a sweep has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ended {
    /// Every seed was run.
    Complete,
    /// The requested number of seeds reached nothing new.
    Quiet,
    /// The user interrupted it.
    Interrupted,
}

/// Runs the seeds that `swept` does not contain yet, adds them block by block, and passes each block to `keep`.
///
/// `ask` is called before each run, on any thread, and returns whether to continue. If it returns false, incomplete
/// blocks are discarded. With `until_quiet`, the sweep ends after the block with which this number of seeds has
/// reached nothing new.
pub fn sweep(
    (scenario, runner): (&Scenario, &dyn Runner),
    asked: &Asked,
    until_quiet: Option<u64>,
    swept: &mut Swept,
    pool: &ThreadPool,
    ask: &(dyn Fn() -> bool + Sync),
    keep: &mut dyn FnMut(&Block) -> Result<(), std::io::Error>,
) -> Result<Ended, Trouble> {
    let is_quiet = |swept: &Swept| until_quiet.is_some_and(|most| swept.quiet >= most);
    let together = (ROUND * pool.current_num_threads() as u64).div_ceil(asked.block()) as usize;
    while !is_quiet(swept) {
        let blocks: Vec<Range<u64>> = asked.blocks(swept.blocks).take(together).collect();
        if blocks.is_empty() {
            return Ok(Ended::Complete);
        }
        let seeds: Vec<u64> = blocks.iter().cloned().flatten().collect();
        let one = |seed: &u64| ask().then(|| run(scenario, runner, *seed, asked.coverage));
        let runs: Vec<Option<Result<Run, Trouble>>> = pool.install(|| seeds.par_iter().map(one).collect());
        let mut runs = runs.into_iter().map_while(|run| run);
        for seeds in blocks {
            let Some(block) = block(seeds, &mut runs)? else { return Ok(Ended::Interrupted) };
            keep(&block)?;
            swept.add(block);
            if is_quiet(swept) {
                break;
            }
        }
    }
    Ok(Ended::Quiet)
}

/// The result of one seed.
struct Run {
    seed: u64,
    events: u32,
    failure: Option<String>,
    reached: Option<Reached>,
}

fn run(scenario: &Scenario, runner: &dyn Runner, seed: u64, coverage: bool) -> Result<Run, Trouble> {
    let judged = match coverage {
        true => runner.cover(seed).map(|(judged, features)| (judged, Some(features))),
        false => runner.judge(seed).map(|judged| (judged, None)),
    };
    let (judged, features) = match judged {
        Ok(judged) => judged,
        Err(Failure::Panicked(text)) => {
            let failure = Some(format!("the protocol's own code panicked: {text}"));
            return Ok(Run { seed, events: 0, failure, reached: coverage.then(Reached::default) });
        }
        Err(failure) => return Err(Trouble::Failed(failure)),
    };
    if let StopReason::Events | StopReason::Standstill = judged.over {
        return Err(Trouble::Endless(judged.over, judged.end));
    }
    let reached = features.map(|features| {
        let mut reached = Reached::default();
        reached.add(seed, &features);
        reached
    });
    Ok(Run { seed, events: judged.events, failure: failure_of(scenario, &judged), reached })
}

/// Combines the next runs into a block. Returns `None` if there are not enough of them.
fn block(seeds: Range<u64>, runs: &mut dyn Iterator<Item = Result<Run, Trouble>>) -> Result<Option<Block>, Trouble> {
    let mut block = Block { seeds: seeds.clone(), events: 0, failing: vec![], reached: None };
    for seed in seeds {
        let Some(run) = runs.next().transpose()? else { return Ok(None) };
        debug_assert_eq!(run.seed, seed, "runs come in order");
        block.events += u64::from(run.events);
        block.failing.extend(run.failure.map(|what| Failing { seed, what }));
        if let Some(reached) = run.reached {
            block.reached.get_or_insert_default().join(&reached);
        }
    }
    Ok(Some(block))
}
