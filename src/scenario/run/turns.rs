//! Runs that take turns on one thread, so that their handlers can wait together for something slow, such as another process.
//!
//! A handler cannot be suspended. Instead, it calls [`let_others_run`], which continues the next run on top of the same stack. When each
//! run waits in a handler, the round is over: the calls return, the innermost first, and each run pauses after its current event. Runs
//! share nothing, so their results are those of [`Runner::judge`].
//!
//! Threads would need a switch for each step. Coroutines need unsafe code, and do not exist in WebAssembly.

use super::runner::{CheckedRun, Failure, Runner};
use std::cell::{Cell, RefCell};

/// Continues a run until it ends, or until the round is over. Returns its events so far, and its result if it has ended.
pub type Resume = Box<dyn FnMut() -> (u32, Option<Box<Result<CheckedRun, Failure>>>)>;

/// A run that takes turns.
pub struct PausedRun {
    /// Its position among all runs that the caller judges.
    pub number: u64,
    /// A small number that no other unfinished run has: see [`current_lane`].
    pub lane: u32,
    /// The number of its events so far.
    pub events: u32,
    /// Its result, once it has ended. It must then get no further turn.
    pub result: Option<Box<Result<CheckedRun, Failure>>>,
    resume: Resume,
}

impl PausedRun {
    /// Creates a run before its first event. `None` if the runs of this runner cannot take turns.
    pub fn begin(runner: &dyn Runner, number: u64, seed: u64, lane: u32) -> Option<PausedRun> {
        Some(PausedRun::new(number, lane, runner.begin(seed)?))
    }

    pub fn new(number: u64, lane: u32, resume: Resume) -> PausedRun {
        PausedRun { number, lane, events: 0, result: None, resume }
    }
}

thread_local! {
    /// The runs that have not had their turn in this round, and those that have, in the order of their numbers.
    static READY: RefCell<Vec<PausedRun>> = const { RefCell::new(Vec::new()) };
    static DONE: RefCell<Vec<PausedRun>> = const { RefCell::new(Vec::new()) };
    static LANE: Cell<u32> = const { Cell::new(0) };
    static IS_OVER: Cell<bool> = const { Cell::new(false) };
    static IS_SPOILED: Cell<bool> = const { Cell::new(false) };
}

/// Gives a turn to this number of first runs, which are in the order of their numbers. Returns false if the round was
/// [spoiled](spoil_round).
pub fn play_round(runs: &mut Vec<PausedRun>, count: usize) -> bool {
    IS_OVER.set(false);
    IS_SPOILED.set(false);
    READY.with_borrow_mut(|ready| ready.extend(runs.drain(..count)));
    let_others_run();
    DONE.with_borrow_mut(|done| {
        done.append(runs);
        std::mem::swap(done, runs);
    });
    !IS_SPOILED.get()
}

/// Lets each other run of this round go on until it also waits, or ends. Does nothing outside of a round.
pub fn let_others_run() {
    let own = LANE.get();
    while let Some(mut run) = READY.with_borrow_mut(Vec::pop) {
        LANE.set(run.lane);
        (run.events, run.result) = (run.resume)();
        DONE.with_borrow_mut(|done| done.insert(done.partition_point(|other| other.number < run.number), run));
    }
    LANE.set(own);
    IS_OVER.set(true);
}

/// Returns the lane of the current run, by which a handler can tell it from the others. Outside of a round, it is 0.
pub fn current_lane() -> u32 {
    LANE.get()
}

/// Declares that the runs of this round are invalid, and must be repeated one after the other.
pub fn spoil_round() {
    IS_SPOILED.set(true);
}

/// Returns whether a run must pause after its current event.
pub fn is_round_over() -> bool {
    IS_OVER.get()
}
