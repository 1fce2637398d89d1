//! Opens the debugger: on a terminal, or without one for benchmarks and for the pictures of the book.

use crate::input::{self, Action};
use crate::lesson::Lesson;
use crate::model::Model;
use crate::model::mode::Mode;
use crate::pane::Pane;
use crate::show::Show;
use crate::update::export::as_svg;
use crate::update::update;
use crate::{terminal, view};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::io;
use std::time::Duration;

/// Opens the debugger on the run of a scenario: with the picture, or with the events if the user has named one.
pub fn view_lesson(show: Show<'_>, lesson: Lesson) -> io::Result<()> {
    let pane = first_pane(&show, &lesson);
    open(show, lesson, pane)
}

fn first_pane(show: &Show<'_>, lesson: &Lesson) -> Pane {
    match show.start {
        Some(_) if lesson.code.is_own() => Pane::Code,
        Some(_) => Pane::Event,
        None => Pane::Picture,
    }
}

/// Fails if there is no terminal, or if the run has no events.
pub fn open(show: Show<'_>, lesson: Lesson, pane: Pane) -> io::Result<()> {
    terminal::require(&format!("to see the run without one: {}", show.command_run))?;
    if show.session.trace().is_empty() {
        return Err(io::Error::new(io::ErrorKind::InvalidInput, "this run has no events: there is nothing to show"));
    }
    terminal::run(Model::open(show, lesson, pane))
}

/// Like [`crate::rehearse`], for the debugger as [`view_lesson`] opens it.
pub fn rehearse_lesson(show: Show<'_>, lesson: Lesson, size: (u16, u16), keys: &str, look: &mut dyn FnMut(&Buffer)) {
    let pane = first_pane(&show, &lesson);
    rehearse(Model::open(show, lesson, pane), size, keys, look);
}

/// Returns the last frame of [`rehearse_lesson`] as an SVG picture.
pub fn picture_of_lesson(show: Show<'_>, lesson: Lesson, size: (u16, u16), keys: &str) -> String {
    let theme = show.theme;
    let mut last = Buffer::default();
    rehearse_lesson(show, lesson, size, keys, &mut |frame| last = frame.clone());
    as_svg(&last, theme)
}

/// Time between two frames of a rehearsal while a job runs.
const POLL_EVERY: Duration = Duration::from_millis(5);

#[expect(clippy::disallowed_methods, reason = "waits in real time for other threads")]
pub fn rehearse(mut model: Model<'_>, size: (u16, u16), keys: &str, look: &mut dyn FnMut(&Buffer)) {
    update(&mut model, Action::Resize(size.0, size.1));
    let mut buffer = Buffer::empty(Rect::new(0, 0, size.0, size.1));
    for key in keys.chars() {
        press(&mut model, rehearsed(key));
        loop {
            buffer.reset();
            view::draw(&model, &mut buffer);
            look(&buffer);
            if matches!(model.mode, Mode::Search(_) | Mode::Until(_)) {
                update(&mut model, Action::Tick);
            } else if !model.jobs.is_empty() {
                std::thread::sleep(POLL_EVERY);
                update(&mut model, Action::Poll);
            } else {
                break;
            }
        }
    }
}

pub fn press(model: &mut Model<'_>, code: KeyCode) {
    if let Some(action) = input::action(model.mode.context(), KeyEvent::new(code, KeyModifiers::NONE)) {
        update(model, action);
    }
}

/// Returns the key that a character passed to [`crate::rehearse`] stands for.
pub fn rehearsed(letter: char) -> KeyCode {
    match letter {
        '\n' => KeyCode::Enter,
        '\u{1b}' => KeyCode::Esc,
        '⌫' => KeyCode::Backspace,
        '\t' => KeyCode::Tab,
        '→' => KeyCode::Right,
        '←' => KeyCode::Left,
        '↑' => KeyCode::Up,
        '↓' => KeyCode::Down,
        '⇞' => KeyCode::PageUp,
        '⇟' => KeyCode::PageDown,
        letter => KeyCode::Char(letter),
    }
}
