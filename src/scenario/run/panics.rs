//! Catches panics of a protocol's code, which may be a student's. They are results of a run and are not printed when
//! they happen.

use super::runner::Failure;
use std::cell::{Cell, RefCell};
use std::panic::{AssertUnwindSafe, PanicHookInfo, catch_unwind, set_hook, take_hook};
use std::sync::Once;

thread_local! {
    /// Whether this thread is running a protocol's code.
    static RUNS_PROTOCOL: Cell<bool> = const { Cell::new(false) };
    /// The position in the source of the last panic on this thread.
    static LOCATION: RefCell<Option<String>> = const { RefCell::new(None) };
}

fn note_location(panic: &PanicHookInfo<'_>) {
    let location = panic.location().map(|at| format!("{}:{}", at.file(), at.line()));
    LOCATION.with_borrow_mut(|last| *last = location);
}

/// Installs a panic hook that keeps panics of protocol code away from the previous hook. Call it again after you set
/// a hook of your own, because that hook would receive these panics first.
pub fn hush_protocol_panics() {
    let usual = take_hook();
    set_hook(Box::new(move |panic| if RUNS_PROTOCOL.get() { note_location(panic) } else { usual(panic) }));
}

/// Runs the code of a protocol. Returns its panic as a failure and prints nothing.
pub fn caught<R>(run: impl FnOnce() -> R) -> Result<R, Failure> {
    static HOOK: Once = Once::new();
    HOOK.call_once(hush_protocol_panics);
    let outer = RUNS_PROTOCOL.replace(true);
    let result = catch_unwind(AssertUnwindSafe(run));
    RUNS_PROTOCOL.set(outer);
    result.map_err(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
        Failure::Panicked(text.unwrap_or("without a message").to_owned())
    })
}

/// Returns the position in the source of the last panic that this thread caught, such as `src/lib.rs:31`.
pub fn last_location() -> Option<String> {
    LOCATION.with_borrow(Clone::clone)
}
