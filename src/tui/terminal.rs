//! The real terminal: sets it up, draws the model, and always restores the terminal at the end.

#![expect(clippy::disallowed_types, reason = "while a run is played, real time decides when the next event is shown")]

use super::browser::{Browser, Entry, Finder, Place, Run};
use super::model::{Model, Out};
use super::sheet::{Layout, Sheet};
use super::theme::Theme;
use super::update::update;
use super::{input, pace, view};
use crate::input::{Action, Context};
use crate::model::mode::Mode;
use crossterm::clipboard::CopyToClipboard;
use crossterm::cursor::Show;
use crossterm::event::{
    DisableBracketedPaste, DisableMouseCapture, EnableBracketedPaste, EnableMouseCapture, Event, KeyCode, KeyEvent,
    KeyModifiers, MouseButton, MouseEvent, MouseEventKind,
};
use crossterm::terminal::{Clear, ClearType};
use crossterm::{event, execute};
use pessimist_trace::files::add_file;
use ratatui::DefaultTerminal;
use std::io;
use std::io::IsTerminal;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// Interval at which a watched file is checked for changes: our choice.
const LOOK_EVERY: Duration = Duration::from_millis(500);

/// Interval at which the progress of jobs is drawn, and their results are collected: our choice.
const POLL_EVERY: Duration = Duration::from_millis(40);

/// Time for which a search goes on between two frames: our choice.
const SEARCH_FOR: Duration = Duration::from_millis(30);

/// Fails if the input or the output is not a terminal; the error contains `hint`, which suggests an alternative.
pub fn require(hint: &str) -> io::Result<()> {
    match io::stdin().is_terminal() && io::stdout().is_terminal() {
        true => Ok(()),
        false => Err(io::Error::new(io::ErrorKind::Unsupported, format!("this needs a terminal; {hint}"))),
    }
}

static IS_IN_USE: AtomicBool = AtomicBool::new(false);

/// Whether the process has been stopped and continued since the last frame.
static HAS_RESUMED: AtomicBool = AtomicBool::new(false);

/// Restores the terminal if the debugger uses it. Call this before the process ends in another way than by returning from `main`.
/// Errors are ignored, because the terminal's window can be closed.
pub fn restore() {
    if IS_IN_USE.swap(false, Ordering::Relaxed) {
        let _ = execute!(io::stdout(), Show);
        release_input();
        let _ = ratatui::try_restore();
    }
}

/// Asks the terminal to report the mouse, and to mark pasted text. An old console of Windows cannot do the latter.
fn capture_input() -> io::Result<()> {
    let _ = execute!(io::stdout(), EnableBracketedPaste);
    execute!(io::stdout(), EnableMouseCapture)
}

fn release_input() {
    let _ = execute!(io::stdout(), DisableMouseCapture, DisableBracketedPaste);
}

/// A terminal that is restored when this is dropped. After a panic, ratatui's hook has already restored it, before the panic's
/// message was printed.
struct Guard(DefaultTerminal);

impl Guard {
    fn new() -> io::Result<Self> {
        watch_signals();
        watch_resumptions();
        IS_IN_USE.store(true, Ordering::Relaxed);
        // If the setup fails halfway, undo the first half.
        let guard = ratatui::try_init().map(Guard).inspect_err(|_| restore())?;
        // Ratatui's panic hook restores the screen but not the mouse.
        let hook = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            release_input();
            hook(panic);
        }));
        pessimist_scenario::hush_protocol_panics();
        // A terminal without a second screen still shows its earlier output.
        execute!(io::stdout(), Clear(ClearType::All))?;
        capture_input()?;
        Ok(guard)
    }

    /// Sets the terminal up again after a stop, during which the shell has used it.
    fn resume(&mut self) -> io::Result<()> {
        // Otherwise crossterm believes that the terminal is still in raw mode.
        crossterm::terminal::disable_raw_mode()?;
        self.0 = ratatui::try_init()?;
        execute!(io::stdout(), Clear(ClearType::All))?;
        capture_input()
    }
}

impl Drop for Guard {
    fn drop(&mut self) {
        // After a panic the hook has already restored the terminal. A second time would overwrite the panic's message.
        if std::thread::panicking() {
            let _ = self.0.show_cursor();
        } else {
            restore();
        }
    }
}

/// A program that the terminal's event loop can run: the debugger, the list of scenarios or a sheet.
trait Program {
    fn act(&mut self, action: Action);
    fn context(&self) -> Context;
    fn draw(&self, buffer: &mut ratatui::buffer::Buffer);
    /// Returns the interval between ticks; `None` if nothing needs them: no playing, no search and no watched file.
    fn tick(&self) -> Option<Duration>;
    /// Returns whether work goes on in the background.
    fn has_jobs(&self) -> bool {
        false
    }
    fn is_done(&self) -> bool;
    /// Returns the requests to the terminal and clears them.
    fn take_outbox(&mut self) -> Vec<Out>;
    /// Receives the result of a request.
    fn on_result(&mut self, result: io::Result<()>);
}

/// Shows a run until the user quits.
pub fn run(mut model: Model) -> io::Result<()> {
    show(&mut model)
}

/// Shows the scenarios of a course until the user has chosen one or quits. It searches with `finder`, marks the `visited` ones and points
/// to the next. It starts at `place`, where the user last left the list, and updates it.
///
/// `headings` has the heading of each entry.
pub fn browse_course(
    entries: Vec<Entry>,
    headings: &[&str],
    finder: Finder<'_>,
    visited: &[String],
    ascii: bool,
    theme: Theme,
    place: &mut Place,
) -> io::Result<Option<Run>> {
    require("to see the scenarios without one: pessimist list")?;
    let mut browser =
        Browser::new(entries, ascii, theme).with_headings(headings).with_course(finder, visited).at(place);
    show(&mut browser)?;
    *place = browser.left();
    Ok(browser.done.flatten())
}

/// Shows lines that scroll until the user quits.
pub fn view_sheet(layout: Layout<'_>, theme: Theme, with_hint: bool) -> io::Result<()> {
    show(&mut Sheet::new(layout, theme, with_hint))
}

/// Runs the event loop: draws a frame after each input and sleeps in between.
fn show(program: &mut dyn Program) -> io::Result<()> {
    let mut guard = Guard::new()?;
    let size = guard.0.size()?;
    program.act(Action::Resize(size.width, size.height));
    let has_all_colours = crossterm::style::available_color_count() > 256;
    let mut last_tick = Instant::now();
    while !program.is_done() {
        if HAS_RESUMED.swap(false, Ordering::Relaxed) {
            guard.resume()?;
        }
        guard.0.draw(|frame| {
            program.draw(frame.buffer_mut());
            if !has_all_colours {
                frame.buffer_mut().content.iter_mut().for_each(|cell| cell.fg = crate::theme::one_of_256(cell.fg));
            }
        })?;
        await_input(program, &mut last_tick)?;
        // Handle all other pending input before the next frame is drawn.
        while !program.is_done() && event::poll(Duration::ZERO)? {
            take(program, &event::read()?);
        }
        for out in program.take_outbox() {
            let result = carry_out(&mut guard, &out);
            program.on_result(result);
        }
    }
    Ok(())
}

/// Waits for input, for the next tick, or until it is time to look at the jobs. Then applies the action.
fn await_input(program: &mut dyn Program, last_tick: &mut Instant) -> io::Result<()> {
    let until_tick = program.tick().map(|every| every.saturating_sub(last_tick.elapsed()));
    let patience = until_tick.into_iter().chain(program.has_jobs().then_some(POLL_EVERY)).min();
    if patience.map_or(Ok(true), event::poll)? {
        take(program, &event::read()?);
    } else if patience == until_tick {
        *last_tick = Instant::now();
        program.act(Action::Tick);
        while program.tick() == Some(Duration::ZERO) && last_tick.elapsed() < SEARCH_FOR {
            program.act(Action::Tick);
        }
    }
    if until_tick.is_none() {
        *last_tick = Instant::now();
    }
    if program.has_jobs() {
        program.act(Action::Poll);
    }
    Ok(())
}

fn carry_out(guard: &mut Guard, out: &Out) -> io::Result<()> {
    match out {
        Out::Copy(text) => execute!(io::stdout(), CopyToClipboard::to_clipboard_from(text)),
        Out::Write { path, text } => {
            add_file(path.as_ref(), text).map_err(|why| io::Error::other(format!("{path}: {why}")))
        }
        Out::Suspend => suspend(guard),
    }
}

/// Suspends the program to the background, as is usual for Ctrl-Z, and sets the terminal up again when the program resumes.
#[cfg(unix)]
fn suspend(guard: &mut Guard) -> io::Result<()> {
    release_input();
    ratatui::restore();
    guard.0.show_cursor()?;

    // A terminal stops the whole group, with a script that has started us. This call returns when the program resumes.
    let stopped = rustix::process::kill_current_process_group(rustix::process::Signal::TSTP);
    guard.resume()?;
    Ok(stopped?)
}

#[cfg(not(unix))]
fn suspend(_: &mut Guard) -> io::Result<()> {
    Err(io::Error::new(io::ErrorKind::Unsupported, "Windows cannot suspend a program; q quits"))
}

fn take(program: &mut dyn Program, event: &Event) {
    let context = program.context();
    let actions = match event {
        // Esc and the next key can arrive in one read, which looks like Alt. No key has a meaning with Alt.
        Event::Key(key) if key.modifiers - KeyModifiers::SHIFT == KeyModifiers::ALT && cfg!(unix) => {
            take(program, &Event::Key(KeyCode::Esc.into()));
            return take(program, &Event::Key(KeyEvent { modifiers: key.modifiers - KeyModifiers::ALT, ..*key }));
        }
        Event::Key(key) => Vec::from_iter(input::action(context, *key)),
        Event::Paste(text) => input::pasted(context, text),
        Event::Mouse(mouse) => Vec::from_iter(pointed(context, *mouse)),
        Event::Resize(width, height) => vec![Action::Resize(*width, *height)],
        Event::FocusGained | Event::FocusLost => Vec::new(),
    };
    actions.into_iter().for_each(|action| program.act(action));
}

/// Returns the action of a mouse event. In the run, the wheel moves from row to row; in lists, it scrolls.
fn pointed(context: Context, mouse: MouseEvent) -> Option<Action> {
    let is_run = context == Context::Run;
    match mouse.kind {
        MouseEventKind::ScrollDown if is_run => Some(Action::NextRow),
        MouseEventKind::ScrollUp if is_run => Some(Action::PreviousRow),
        MouseEventKind::ScrollDown if context == Context::Help => Some(Action::ScrollDown),
        MouseEventKind::ScrollUp if context == Context::Help => Some(Action::ScrollUp),
        MouseEventKind::ScrollDown => Some(Action::Next),
        MouseEventKind::ScrollUp => Some(Action::Previous),
        MouseEventKind::Down(MouseButton::Left) => Some(Action::Click(mouse.column, mouse.row)),
        MouseEventKind::Drag(MouseButton::Left) if is_run => Some(Action::Press(mouse.column, mouse.row)),
        _ => None,
    }
}

impl Program for Model<'_> {
    fn take_outbox(&mut self) -> Vec<Out> {
        std::mem::take(&mut self.outbox)
    }

    fn on_result(&mut self, result: io::Result<()>) {
        if let Err(why) = result {
            self.notice = Some(format!("failed: {why}"));
        }
    }

    fn act(&mut self, action: Action) {
        update(self, action);
    }

    fn context(&self) -> Context {
        self.mode.context()
    }

    fn draw(&self, buffer: &mut ratatui::buffer::Buffer) {
        view::draw(self, buffer);
    }

    fn tick(&self) -> Option<Duration> {
        match self.mode {
            Mode::Search(_) | Mode::Until(_) => Some(Duration::ZERO),
            _ if self.playing => Some(Duration::from_millis(u64::from(1000 / pace::ticks(self)))),
            _ => self.show.futures.as_ref().filter(|futures| futures.watches()).map(|_| LOOK_EVERY),
        }
    }

    fn has_jobs(&self) -> bool {
        !self.jobs.is_empty()
    }

    fn is_done(&self) -> bool {
        self.done
    }
}

impl Program for Browser<'_> {
    fn take_outbox(&mut self) -> Vec<Out> {
        Vec::new()
    }

    fn on_result(&mut self, _: io::Result<()>) {}

    fn act(&mut self, action: Action) {
        self.update(action);
    }

    fn context(&self) -> Context {
        Browser::context(self)
    }

    fn draw(&self, buffer: &mut ratatui::buffer::Buffer) {
        view::draw_browser(self, buffer);
    }

    fn tick(&self) -> Option<Duration> {
        None
    }

    fn is_done(&self) -> bool {
        self.done.is_some()
    }
}

impl Program for Sheet<'_> {
    fn take_outbox(&mut self) -> Vec<Out> {
        Vec::new()
    }

    fn on_result(&mut self, _: io::Result<()>) {}

    fn act(&mut self, action: Action) {
        self.update(action);
    }

    /// A sheet scrolls with the keys of a run.
    fn context(&self) -> Context {
        Context::Run
    }

    fn draw(&self, buffer: &mut ratatui::buffer::Buffer) {
        Sheet::draw(self, buffer);
    }

    fn tick(&self) -> Option<Duration> {
        None
    }

    fn is_done(&self) -> bool {
        self.done
    }
}

/// Completed once somebody watches for SIGTERM and SIGHUP.
static WATCH: std::sync::Once = std::sync::Once::new();

/// Keeps the debugger from ending the process at SIGTERM and SIGHUP. The caller has more to clean up, and calls [`restore`] itself.
pub fn leave_signals_to_caller() {
    WATCH.call_once(|| ());
}

/// Restores the terminal when another program ends this one: `kill` sends SIGTERM, and a window that closes sends SIGHUP. After that,
/// each signal has its usual effect.
///
/// Only the debugger calls this, so that `nohup` keeps its effect on long sweeps.
#[cfg(unix)]
#[expect(
    clippy::disallowed_methods,
    reason = "the main thread waits for input, so another one has to wait for signals"
)]
fn watch_signals() {
    use signal_hook::consts::{SIGHUP, SIGTERM};
    use signal_hook::iterator::Signals;
    use signal_hook::low_level::emulate_default_handler;

    WATCH.call_once(|| {
        let Ok(mut signals) = Signals::new([SIGHUP, SIGTERM]) else { return };
        std::thread::spawn(move || {
            for signal in signals.forever() {
                restore();
                let _ = emulate_default_handler(signal);
            }
        });
    });
}

/// Windows has neither signal: it ends a program without a warning.
#[cfg(not(unix))]
fn watch_signals() {}

/// Notes each time that the process continues after a stop, as with `fg`, and wakes the event loop.
#[cfg(unix)]
#[expect(
    clippy::disallowed_methods,
    reason = "the main thread waits for input, so another one has to wait for signals"
)]
fn watch_resumptions() {
    use signal_hook::consts::{SIGCONT, SIGWINCH};
    static WATCH: std::sync::Once = std::sync::Once::new();

    WATCH.call_once(|| {
        let Ok(mut signals) = signal_hook::iterator::Signals::new([SIGCONT]) else { return };
        std::thread::spawn(move || {
            for _ in signals.forever() {
                HAS_RESUMED.store(true, Ordering::Relaxed);
                // crossterm reports this as a new size, which the window may have by now.
                let _ = signal_hook::low_level::raise(SIGWINCH);
            }
        });
    });
}

/// Windows does not stop programs.
#[cfg(not(unix))]
fn watch_resumptions() {}
