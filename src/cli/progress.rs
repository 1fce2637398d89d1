//! Long work: the threads for it, its progress on standard error, and its interruption by Ctrl-C.

#![expect(clippy::disallowed_types, reason = "progress is shown in real time")]

use crate::error::{CliError, Exit};
use crate::output::message;
use std::io::Write;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, LazyLock, Mutex};
use std::time::{Duration, Instant};

/// Creates the thread pool for parallel runs; without a number of jobs, it has one thread per core.
pub fn pool(jobs: Option<usize>) -> Result<rayon::ThreadPool, CliError> {
    let jobs = jobs.unwrap_or(0);
    let pool = rayon::ThreadPoolBuilder::new().num_threads(jobs).build().inspect_err(stop_if_short);
    pool.map_err(|error| CliError::usage(format!("{jobs} jobs cannot be started: {error}")))
}

/// Starts the threads for work without a pool of its own. Their first use would panic if the machine is short of threads.
pub fn start_common_pool() {
    _ = rayon::ThreadPoolBuilder::new().build_global().inspect_err(stop_if_short);
}

fn stop_if_short(error: &rayon::ThreadPoolBuildError) {
    if let Some(cause) = std::error::Error::source(error).and_then(|cause| cause.downcast_ref()) {
        pessimist_program::stop_if_short(cause);
    }
}

/// Minimum time between two drawings of the line.
const REDRAW: Duration = Duration::from_millis(50);
/// Width of the bar, in columns.
const BAR: usize = 24;

/// A line that shows the progress of work, on standard error if that is a terminal. Threads can share it.
pub struct Progress {
    /// The number of items and their name, if the length of the work is known.
    total: Option<(u64, &'static str)>,
    /// The items that an earlier command has done. They do not count for the speed.
    resumed: u64,
    done: AtomicU64,
    start: Instant,
    /// The message, and the time of the last drawing. `None` without a terminal.
    shown: Option<Mutex<(String, Option<Instant>)>>,
}

impl Progress {
    /// Creates the line for work of unknown length.
    pub fn open_ended() -> Self {
        let is_seen = crate::shell::enable_escapes(&std::io::stderr());
        Progress {
            total: None,
            resumed: 0,
            done: 0.into(),
            start: Instant::now(),
            shown: is_seen.then(Mutex::default),
        }
    }

    /// Creates the line for a number of items, such as "seeds".
    pub fn counting(total: u64, items: &'static str) -> Self {
        Progress { total: Some((total, items)), ..Progress::open_ended() }
    }

    /// Starts with items that are already done.
    pub fn resumed_at(self, done: u64) -> Self {
        Progress { resumed: done, done: done.into(), ..self }
    }

    pub fn done(&self) -> u64 {
        self.done.load(Ordering::Relaxed)
    }

    /// Returns the time since the start; never zero, so that a speed can be computed from it.
    pub fn seconds(&self) -> f64 {
        self.start.elapsed().as_secs_f64().max(1e-9)
    }

    pub fn advance(&self, items: u64) {
        self.done.fetch_add(items, Ordering::Relaxed);
        self.draw(None);
    }

    pub fn set_message(&self, message: String) {
        self.draw(Some(message));
    }

    /// Keeps the line's time running during work that reports seldom, and erases the line afterwards.
    pub fn ticking<R>(&self, work: impl FnOnce() -> R) -> R {
        let result = with_ticks(|| self.draw(None), work);
        self.clear_if_drawn();
        result
    }

    /// Erases the line, so that other output can follow.
    pub fn clear(&self) {
        if self.shown.is_some() {
            overwrite("");
        }
    }

    /// Erases the line, but writes nothing if it was never drawn.
    pub fn clear_if_drawn(&self) {
        if self.shown.as_ref().is_some_and(|shown| shown.lock().is_ok_and(|shown| shown.1.is_some())) {
            self.clear();
        }
    }

    fn draw(&self, new_message: Option<String>) {
        let Some(Ok(mut shown)) = self.shown.as_ref().map(Mutex::lock) else { return };
        let (message, drawn) = &mut *shown;
        // In counted work, a message names a step that can take minutes, so it must not wait for the next drawing.
        let is_urgent = new_message.is_some() && self.total.is_some();
        if let Some(new_message) = new_message {
            *message = new_message;
        }
        if is_urgent || drawn.is_none_or(|drawn| drawn.elapsed() >= REDRAW) {
            *drawn = Some(Instant::now());
            overwrite(&self.line(message, self.seconds()));
        }
    }

    fn line(&self, message: &str, seconds: f64) -> String {
        let Some((total, items)) = self.total else { return format!("{message}  ({})", rounded(seconds)) };
        let done = self.done().min(total);
        if !message.is_empty() || done <= self.resumed {
            return format!("{done}/{total} {items}  {message}  ({})", rounded(seconds));
        }
        let bar = "#".repeat((done as f64 / total as f64 * BAR as f64) as usize);
        let speed = (done - self.resumed) as f64 / seconds;
        format!("{bar:.<BAR$} {done}/{total} {items}, {speed:.1}/s, {} left", rounded((total - done) as f64 / speed))
    }
}

fn rounded(seconds: f64) -> String {
    if seconds < 120.0 { format!("{seconds:.0} s") } else { format!("{:.0} min", seconds / 60.0) }
}

/// Replaces the terminal's current line. The text is cut to fit, because a line that wraps cannot be replaced.
fn overwrite(text: &str) {
    if let Ok(mut line) = LINE.lock() {
        *line = Line { drawn: Some(Instant::now()), is_default: false, ..*line };
        write_line(text);
    }
}

fn write_line(text: &str) {
    let size = terminal_size::terminal_size();
    let room = size.map_or(80, |(width, _)| usize::from(width.0)).saturating_sub(1);
    let line = format!("\r{:room$}\r{}", "", pessimist_trace::cut(text, room, ".."));
    let _ = std::io::stderr().write_all(line.as_bytes());
}

/// The state of the terminal's current line.
#[derive(Clone, Copy)]
struct Line {
    /// When some work has last shown its own progress there.
    drawn: Option<Instant>,
    /// Whether it has the text of [`with_default_progress`].
    is_default: bool,
    /// Whether the command has begun to print its result. It may then wait for the user, so no further time is shown.
    has_result: bool,
}

static LINE: Mutex<Line> = Mutex::new(Line { drawn: None, is_default: false, has_result: false });

/// The time for which a command may work without a sign. Our choice.
const LONGEST_SILENCE: Duration = Duration::from_millis(700);

/// Runs a command. Whenever it has been silent for a while, shows what it does and for how long, until it prints its result.
pub fn with_default_progress<R>(doing: &str, command: impl FnOnce() -> R) -> R {
    let bar = Progress::open_ended();
    if bar.shown.is_none() {
        return command();
    }

    let tick = || {
        let Ok(mut line) = LINE.lock() else { return };
        if !line.has_result && line.drawn.unwrap_or(bar.start).elapsed() >= LONGEST_SILENCE {
            line.is_default = true;
            write_line(&bar.line(&format!("{doing}; Ctrl-C stops"), bar.seconds()));
        }
    };
    let result = with_ticks(tick, command);
    make_room(false);
    result
}

/// Erases the text of [`with_default_progress`], because other output follows.
pub fn make_room(is_result: bool) {
    let Ok(mut line) = LINE.lock() else { return };
    line.has_result |= is_result;
    if std::mem::take(&mut line.is_default) {
        line.drawn = Some(Instant::now());
        write_line("");
    }
}

/// Calls `tick` twice a second during some work.
fn with_ticks<R>(tick: impl Fn() + Send, work: impl FnOnce() -> R) -> R {
    let (running, ended) = std::sync::mpsc::channel::<()>();
    std::thread::scope(|scope| {
        // Without this thread, only the time stands still.
        _ = std::thread::Builder::new().spawn_scoped(scope, move || {
            while ended.recv_timeout(10 * REDRAW) == Err(std::sync::mpsc::RecvTimeoutError::Timeout) {
                tick();
            }
        });
        // The thread ends when this is dropped, also after a panic.
        let _running = running;
        work()
    })
}

/// The signal handler itself sets this. Ctrl-C also ends child processes, and their failure must not be noticed before its cause.
static INTERRUPTED: LazyLock<Arc<AtomicBool>> = LazyLock::new(Arc::default);
static IS_INTERRUPTIBLE: AtomicBool = AtomicBool::new(false);

/// Installs the handler for Ctrl-C. Work inside [`interruptible`] is asked to stop; any other work, and a second Ctrl-C, ends the process at
/// once.
pub fn watch_for_interrupts() {
    #[cfg(any(unix, windows))]
    {
        static WATCH: std::sync::Once = std::sync::Once::new();
        // Without the handler, Ctrl-C still ends the process.
        WATCH.call_once(|| drop(start_watching()));
    }
}

#[cfg(unix)]
fn start_watching() -> std::io::Result<()> {
    let mut signals = signal_hook::iterator::Signals::new([signal_hook::consts::SIGINT])?;
    std::thread::Builder::new().spawn(move || signals.forever().for_each(|_| on_interrupt()))?;
    signal_hook::flag::register(signal_hook::consts::SIGINT, Arc::clone(&INTERRUPTED))?;
    Ok(())
}

/// On Windows, `signal_hook` can only set a flag, so a thread polls it. Ctrl-Break counts as Ctrl-C.
#[cfg(windows)]
fn start_watching() -> std::io::Result<()> {
    use signal_hook::consts::{SIGBREAK, SIGINT};

    /// Time between two readings of the flag: shorter than the time between two key presses.
    const POLL: Duration = Duration::from_millis(10);
    let pressed = Arc::new(AtomicBool::new(false));
    let flag = Arc::clone(&pressed);
    std::thread::Builder::new().spawn(move || {
        loop {
            std::thread::park_timeout(POLL);
            if pressed.swap(false, Ordering::Relaxed) {
                on_interrupt();
            }
        }
    })?;
    for signal in [SIGINT, SIGBREAK] {
        signal_hook::flag::register(signal, Arc::clone(&flag))?;
        signal_hook::flag::register(signal, Arc::clone(&INTERRUPTED))?;
    }
    Ok(())
}

#[cfg(any(unix, windows))]
fn on_interrupt() {
    static WAS_PRESSED: AtomicBool = AtomicBool::new(false);
    if WAS_PRESSED.swap(true, Ordering::Relaxed) || !IS_INTERRUPTIBLE.load(Ordering::Relaxed) {
        crate::termination::clean_up();
        message!("\ninterrupted");
        std::process::exit(Exit::Interrupted as i32);
    }
}

/// Runs work that checks [`interrupted`] regularly and can report its progress.
pub fn interruptible<R>(work: impl FnOnce() -> R) -> R {
    let before = IS_INTERRUPTIBLE.swap(true, Ordering::Relaxed);
    let result = work();
    // The work can stop before the watching thread has seen the same key press. That thread must not end the program before its report.
    IS_INTERRUPTIBLE.store(before || interrupted(), Ordering::Relaxed);
    result
}

/// Returns whether the user has pressed Ctrl-C.
pub fn interrupted() -> bool {
    INTERRUPTED.load(Ordering::Relaxed)
}

/// Like [`interrupted`], but later work runs again, because it reports what the interrupted work has found. A second Ctrl-C still ends the process.
pub fn take_interruption() -> bool {
    INTERRUPTED.swap(false, Ordering::Relaxed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn items_of_an_earlier_command_do_not_count_for_the_speed() {
        let progress = Progress { shown: None, ..Progress::counting(1000, "seeds").resumed_at(400) };
        progress.advance(100);
        assert_eq!(progress.line("", 50.0), "############............ 500/1000 seeds, 2.0/s, 4 min left");
        assert_eq!(progress.line("building", 50.0), "500/1000 seeds  building  (50 s)");
        assert_eq!(Progress::open_ended().line("7 tried", 3.2), "7 tried  (3 s)");
    }
}
