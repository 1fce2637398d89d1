//! Tests of the debugger from key presses to frames, without a terminal.

mod asking;
mod branches;
mod comfort;
mod frames;
mod keyboard;
mod moves;
mod panes;
mod pieces;
mod query;
mod random;
mod ring;
mod runs;
mod zoom;

use super::model::Model;
use super::update::update;
use crate::input::Action;
use crate::update::export::as_text;
use crate::{input, view};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::buffer::Buffer;

/// Draws the frame of a model.
fn buffer(model: &Model) -> Buffer {
    let mut terminal = Terminal::new(TestBackend::new(model.size.0, model.size.1)).unwrap();
    terminal.draw(|frame| view::draw(model, frame.buffer_mut())).unwrap();
    terminal.backend().buffer().clone()
}

/// Draws the frame of a model as text, without colours.
fn frame(model: &Model) -> String {
    as_text(&buffer(model))
}

fn sized(mut model: Model, width: u16, height: u16) -> Model {
    update(&mut model, Action::Resize(width, height));
    model
}

/// Presses a key.
fn press(model: &mut Model, code: KeyCode) {
    let event = KeyEvent::new(code, KeyModifiers::NONE);
    if let Some(action) = input::action(model.mode.context(), event) {
        update(model, action);
    }
}

/// Types several letters.
fn keys(model: &mut Model, letters: &str) {
    letters.chars().for_each(|letter| press(model, KeyCode::Char(letter)));
}

/// Goes to an event with the same keys as a user.
fn go_to(model: &mut Model, target: &str) {
    keys(model, ":");
    keys(model, target);
    press(model, KeyCode::Enter);
}
