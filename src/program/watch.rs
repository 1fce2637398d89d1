//! The time limit for an answer of a process. A thread ends a late process, so its reader can simply wait for a line.

#![expect(
    clippy::disallowed_methods,
    reason = "a process can only be watched in real time; the results of steps do not depend on it"
)]

use crate::leftovers::end_with_children;
use crate::shortage::start_thread;
use crate::stopwatch::Stopwatch;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, Weak};
use std::time::Duration;

/// The interval between two looks at a process.
const TICK: Duration = Duration::from_millis(100);

/// The state that a process shares with the thread that watches it.
#[derive(Default)]
pub struct Watch {
    /// The milliseconds left for the current answer; 0 between questions. Time in which the machine sleeps or is busy does not count.
    milliseconds: AtomicU64,
    is_late: AtomicBool,
}

impl Watch {
    /// Starts the thread that watches a process.
    pub fn start(id: u32) -> Arc<Watch> {
        Watch::start_with(id, Box::new(|| ()))
    }

    /// Like `start`. The thread calls `after_end` if it has ended the process.
    pub fn start_with(id: u32, after_end: Box<dyn FnOnce() + Send>) -> Arc<Watch> {
        let watch = Arc::<Watch>::default();
        let timed = Arc::downgrade(&watch);
        start_thread(move || end_if_late(&timed, id, after_end));
        watch
    }

    /// Ends the process unless `stop` is called within this time.
    pub fn allow(&self, seconds: u64) {
        // The next tick has already begun.
        self.milliseconds.store(seconds * 1000 + TICK.as_millis() as u64, SeqCst);
    }

    /// Lets the process live: its answer has come.
    pub fn stop(&self) {
        self.milliseconds.store(0, SeqCst);
    }

    /// Returns whether the process was ended because its time had run out.
    pub fn is_late(&self) -> bool {
        self.is_late.load(SeqCst)
    }

    /// Counts one tick against the current answer, and returns whether that uses up its time.
    fn runs_out(&self, stopwatch: &mut Stopwatch) -> bool {
        if self.milliseconds.load(SeqCst) == 0 {
            return false;
        }
        let spent = stopwatch.lap(TICK).as_millis() as u64;
        let before = self.milliseconds.update(SeqCst, SeqCst, |left| left.saturating_sub(spent));
        (1..=spent).contains(&before)
    }
}

/// Counts down the time for each answer, and ends the process if it runs out.
fn end_if_late(watch: &Weak<Watch>, id: u32, after_end: Box<dyn FnOnce() + Send>) {
    let mut stopwatch = Stopwatch::new(id);
    while let Some(watch) = watch.upgrade() {
        if watch.runs_out(&mut stopwatch) {
            watch.is_late.store(true, SeqCst);
            end_with_children(&[id]);
            return after_end();
        }
        drop(watch);
        std::thread::sleep(TICK);
    }
}
