//! The search for the lowest seed that fails. On each thread, several runs [take turns](play_round) while their handlers wait.

use crate::parallel::in_parallel;
use pessimist_scenario::{CheckedRun, Failure, PausedRun, Runner, play_round};
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};

/// Maximum number of runs on one thread. Our choice: more gain little, and each needs a part of the stack.
const MOST_RUNS: usize = 32;

/// Number of runs that the threads share, unless each would get fewer than the minimum. Both are our choice. With more runs at a time, the
/// complete check of a program's first steps would reach only the beginning of each run.
const SHARED_RUNS: usize = 64;
const FEWEST_RUNS: usize = 4;

/// Limits of the events that the runs of a round have had in total. Higher seeds sit out while the limit is exceeded. It begins low, and
/// grows by a multiple of the events of each run that ends. So if an early seed fails or never ends, little work on others is wasted, and
/// long runs do not fill the memory. All three are our choice.
const FIRST_EVENTS: u64 = 20_000;
const GROWTH: u64 = 8;
const MOST_EVENTS: u64 = 500_000;

type Judged = Result<CheckedRun, Failure>;

/// Returns the lowest seed whose run `fails`. This judges all lower seeds, in any order, and possibly some higher ones.
pub fn first_failing_seed(
    runner: &dyn Runner,
    seeds: Range<u64>,
    fails: &(dyn Fn(Judged) -> bool + Sync),
) -> Option<u64> {
    let threads = rayon::current_num_threads();
    let room = (SHARED_RUNS / threads).clamp(FEWEST_RUNS, MOST_RUNS);
    let search = Search { runner, fails, room, next: seeds.start.into(), end: seeds.end.into() };
    in_parallel(None, threads, &|part| search.take_part(part));
    Some(search.end.into_inner()).filter(|seed| seeds.contains(seed))
}

struct Search<'a> {
    runner: &'a dyn Runner,
    fails: &'a (dyn Fn(Judged) -> bool + Sync),
    /// Maximum number of runs on each thread.
    room: usize,
    next: AtomicU64,
    /// The lowest seed that has failed, or else the end of the seeds.
    end: AtomicU64,
}

impl Search<'_> {
    /// Judges seeds on this thread until none is left.
    fn take_part(&self, part: usize) {
        // All of a program's first steps are checked for determinism. The first seed runs alone, so that its late steps are among them.
        if part == 0
            && let Some(seed) = self.next_seed()
        {
            self.report(seed, self.runner.judge(seed));
        }
        let unfinished = self.take_turns((part * self.room) as u32);
        for seed in unfinished.into_iter().chain(std::iter::from_fn(|| self.next_seed())) {
            if self.is_wanted(seed) {
                self.report(seed, self.runner.judge(seed));
            }
        }
    }

    /// Judges seeds for as long as their runs can take turns. Returns those that it has taken without a result, in ascending order.
    fn take_turns(&self, first_lane: u32) -> Vec<u64> {
        let (mut runs, mut limit) = (Vec::<PausedRun>::new(), FIRST_EVENTS);
        loop {
            let mut playing = count_within(&runs, limit);
            // Only one run joins each round. If no handler waits, it ends in that round, and the other seeds stay free for all threads.
            if playing == runs.len()
                && playing < self.room
                && let Some(seed) = self.next_seed()
            {
                let lane = (first_lane..).find(|lane| runs.iter().all(|run| run.lane != *lane)).unwrap_or_default();
                let Some(run) = PausedRun::begin(self.runner, seed, lane) else { return vec![seed] };
                runs.push(run);
                playing += 1;
            }
            if playing == 0 || !play_round(&mut runs, playing) {
                return runs.iter().map(|run| run.seed).collect();
            }
            runs.retain_mut(|run| {
                let Some(result) = run.result.take() else { return self.is_wanted(run.seed) };
                limit = MOST_EVENTS.min(limit + GROWTH * u64::from(run.events));
                self.report(run.seed, *result);
                false
            });
        }
    }

    fn next_seed(&self) -> Option<u64> {
        self.next.fetch_update(SeqCst, SeqCst, |seed| self.is_wanted(seed).then(|| seed + 1)).ok()
    }

    fn is_wanted(&self, seed: u64) -> bool {
        seed < self.end.load(SeqCst)
    }

    fn report(&self, seed: u64, judged: Judged) {
        if (self.fails)(judged) {
            self.end.fetch_min(seed, SeqCst);
        }
    }
}

/// Returns the number of first runs that begin within a limit of events in total.
fn count_within(runs: &[PausedRun], limit: u64) -> usize {
    let before = runs.iter().scan(0, |total, run| Some(std::mem::replace(total, *total + u64::from(run.events))));
    before.take_while(|before| *before < limit).count()
}
