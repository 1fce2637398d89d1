//! The terminal debugger, which steps through a run forwards and backwards.
//!
//! It follows the Elm architecture. The `Model` holds the whole state. One table (in `input`) maps each key to an `Action`, and also
//! provides the footer and the help. `update` applies the action to the model; `view` draws the model and changes nothing. All data
//! about the run comes from a [`Session`](pessimist_scenario::Session): nothing here simulates anything.
//!
//! The time to draw a frame does not depend on the length of the run, because a frame reads only the events around the cursor, and
//! the overview is computed once.
//!
//! A part imports only parts above it:
//!
//! | part | content |
//! |---|---|
//! | `timeline`, `questions`, `search`, `branches` | the types and rules of each topic, which do not know the model |
//! | `input` | keys and actions |
//! | `model` | the state, and the data for the next frame |
//! | `pace` | the speed of playing |
//! | `panes` | the lines of each panel below the events |
//! | `view` | drawing |
//! | `update` | changes of the model, one file for each group of actions |
//! | `sheet` | a picture that is no run, such as a counterexample to a proof |
//! | `terminal` | the event loop, and signals that end the process |

#![allow(missing_docs, reason = "protocols and scenarios are not written against this crate")]

mod branches;
mod browser;
mod input;
mod model;
mod pace;
mod pane;
mod panes;
mod questions;
mod released;
mod search;
mod sheet;
mod show;
mod terminal;
mod theme;
mod timeline;
mod update;
mod view;

#[cfg(test)]
mod tests;

pub use branches::{Edit, Entry as Added, Future, Futures};
pub use browser::{Entry, Place};
pub use questions::{Asking, Keeps, Question, Score, Topic};
pub use released::*;
pub use show::{Mark, Show};
pub use terminal::restore;
pub use theme::Theme;

/// Names for the other layers. They can change.
#[doc(hidden)]
pub mod internal {
    pub use crate::browser::{Finder, Listing, Run};
    pub use crate::sheet::{Layout, SheetLine};
    pub use crate::terminal::{browse_course, view_sheet};
    pub use crate::theme::Role;
}

use crate::input::Action;
use crate::model::Model;
use crate::model::mode::Mode;
use crate::update::update;
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::io;

/// Opens the debugger on a run and returns when the user quits.
///
/// Fails if there is no terminal; the error names the command that prints the run without one.
pub fn view(show: Show<'_>) -> io::Result<()> {
    require(&show)?;
    terminal::run(Model::new(show))
}

/// Like [`view`], for a user who opens the scenario for the first time: shows the cluster as a large ring and opens just before
/// the first fault, unless [`Show::start`] names another event.
pub fn view_first(show: Show<'_>) -> io::Result<()> {
    require(&show)?;
    terminal::run(model::first_visit(show))
}

/// Fails if there is no terminal, or if the run has no events.
fn require(show: &Show<'_>) -> io::Result<()> {
    terminal::require(&format!("to see the run without one: {}", show.command_run))?;
    if show.session.trace().is_empty() {
        return Err(io::Error::new(io::ErrorKind::InvalidInput, "this run has no events: there is nothing to show"));
    }
    Ok(())
}

/// Lets the user choose a scenario; returns `None` if they quit without choosing one.
///
/// Fails if there is no terminal.
pub fn browse(entries: Vec<Entry>, ascii: bool, theme: Theme) -> io::Result<Option<String>> {
    browse_from(entries, ascii, theme, &mut Place::default())
}

/// Like [`browse`], but starts at `place`, where the user last left the list, and updates it.
pub fn browse_from(entries: Vec<Entry>, ascii: bool, theme: Theme, place: &mut Place) -> io::Result<Option<String>> {
    let browser = browser::Browser::new(entries.clone(), ascii, theme).at(place);
    Ok(terminal::browse(browser, place)?.map(|run| entries[run.entry].name.clone()))
}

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
        press(&mut model, rehearsed(key));
        draw(&model, &mut buffer, look);
        while matches!(model.mode, Mode::Search(_) | Mode::Until(_)) {
            update(&mut model, Action::Tick);
            draw(&model, &mut buffer, look);
        }
    }
}

fn press(model: &mut Model<'_>, code: KeyCode) {
    if let Some(action) = input::action(model.mode.context(), KeyEvent::new(code, KeyModifiers::NONE)) {
        update(model, action);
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
