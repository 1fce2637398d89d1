//! The debugger without a terminal, for tests and benchmarks.

use crate::input::action::Action;
use crate::input::keys;
use crate::model::Model;
use crate::model::mode::Mode;
use crate::show::Show;
use crate::update::update;
use crate::view;
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// Sends keys to the debugger without a terminal, on a screen of `size` (columns, lines). A search runs to its end before the next
/// key is sent. Calls `look` with the frame after each key.
///
/// In `keys`, a line feed is Enter, an escape character is Esc and a tab is Tab; `→ ← ↑ ↓` are the arrow keys, `⇞ ⇟` are page up and
/// page down, and every other character is typed as it is.
pub fn rehearse(show: Show<'_>, size: (u16, u16), keys: &str, look: &mut dyn FnMut(&Buffer)) {
    let mut model = Model::new(show);
    update(&mut model, Action::Resize(size.0, size.1));
    let mut buffer = Buffer::empty(Rect::new(0, 0, size.0, size.1));
    for key in keys.chars() {
        let event = KeyEvent::new(rehearsed(key), KeyModifiers::NONE);
        if let Some(action) = keys::action(model.mode.context(), event) {
            update(&mut model, action);
        }
        draw(&model, &mut buffer, look);
        while matches!(model.mode, Mode::Search(_) | Mode::Until(_)) {
            update(&mut model, Action::Tick);
            draw(&model, &mut buffer, look);
        }
    }
}

fn draw(model: &Model<'_>, buffer: &mut Buffer, look: &mut dyn FnMut(&Buffer)) {
    buffer.reset();
    view::draw(model, buffer);
    look(buffer);
}

/// Returns the key that a character passed to [`rehearse`] stands for.
fn rehearsed(letter: char) -> KeyCode {
    match letter {
        '\n' => KeyCode::Enter,
        '\u{1b}' => KeyCode::Esc,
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
