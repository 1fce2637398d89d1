//! Interruption by Ctrl-C.

use crate::error::Exit;
use std::sync::atomic::{AtomicBool, Ordering};

static INTERRUPTED: AtomicBool = AtomicBool::new(false);
static IS_HEEDED: AtomicBool = AtomicBool::new(false);

/// Installs the handler for Ctrl-C. Work inside [`heeding`] is asked to stop; any other work, and a second Ctrl-C, ends the process at
/// once.
pub fn watch_for_interrupts() {
    #[cfg(unix)]
    {
        static WATCH: std::sync::Once = std::sync::Once::new();
        WATCH.call_once(|| {
            let Ok(mut signals) = signal_hook::iterator::Signals::new([signal_hook::consts::SIGINT]) else { return };
            let _ = std::thread::Builder::new().spawn(move || signals.forever().for_each(|_| on_interrupt()));
        });
    }
    #[cfg(windows)]
    let _ = ctrlc::set_handler(on_interrupt);
}

#[cfg(any(unix, windows))]
fn on_interrupt() {
    if INTERRUPTED.swap(true, Ordering::Relaxed) || !IS_HEEDED.load(Ordering::Relaxed) {
        #[cfg(feature = "tui")]
        pessimist_tui::restore();
        eprintln!("\ninterrupted");
        std::process::exit(Exit::Interrupted as i32);
    }
}

/// Runs work that checks [`interrupted`] regularly and can report its progress.
pub fn heeding<R>(work: impl FnOnce() -> R) -> R {
    let before = IS_HEEDED.swap(true, Ordering::Relaxed);
    let result = work();
    IS_HEEDED.store(before, Ordering::Relaxed);
    result
}

/// Returns whether the user has pressed Ctrl-C.
pub fn interrupted() -> bool {
    INTERRUPTED.load(Ordering::Relaxed)
}
