//! The link between long work on one thread and a screen on another.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// The progress of long work, and the request to stop it. Work that was stopped ends soon, and its result means nothing.
#[derive(Debug, Default)]
pub struct Work {
    done: AtomicU64,
    is_stopped: AtomicBool,
}

impl Work {
    /// Returns the number of runs or events that are done.
    pub fn done(&self) -> u64 {
        self.done.load(Ordering::Relaxed)
    }

    /// Counts one more run. Returns whether the work goes on.
    pub fn advance(&self) -> bool {
        self.done.fetch_add(1, Ordering::Relaxed);
        !self.is_stopped()
    }

    /// Sets the number of events that are done. Returns whether the work goes on.
    pub fn reach(&self, events: u32) -> bool {
        self.done.store(events.into(), Ordering::Relaxed);
        !self.is_stopped()
    }

    pub fn stop(&self) {
        self.is_stopped.store(true, Ordering::Relaxed);
    }

    pub fn is_stopped(&self) -> bool {
        self.is_stopped.load(Ordering::Relaxed)
    }
}
