//! Menus: the keys of one context, the list of all actions, and the error in a watched file.

use super::paint::Canvas;
use crate::input::context::Context;
use crate::input::keys::{self, TABLE};
use crate::model::Model;

const KEY: u16 = 5;

/// Draws the menu of a context, in two columns if necessary.
pub fn draw(canvas: &mut Canvas<'_>, model: &Model, context: Context) {
    let lines: Vec<(String, &str)> = TABLE
        .iter()
        .filter(|binding| binding.context == context)
        .map(|binding| (keys::names(binding), binding.help))
        .collect();
    let (width, height) = canvas.size();
    let needed = lines.len() as u16 + 3;
    let columns = if needed > height || needed > height / 2 && width >= 76 { 2 } else { 1 };
    let rows = lines.len().div_ceil(columns);
    let title = match context {
        Context::Edits => format!("CHANGE THE RUN at {}, node {}", model.cursor, name(model)),
        _ => context.heading().to_owned(),
    };
    let area = canvas.panel((width.min(78), rows as u16 + 2), &title);
    let room = area.width / columns as u16;
    for (index, (key, help)) in lines.iter().enumerate() {
        let (x, y) = (area.x + (index / rows) as u16 * room, area.y + (index % rows) as u16);
        if y < area.bottom() {
            let after = canvas.text(x, y, room, key, canvas.bold()).max(x + KEY);
            canvas.text(after + 1, y, (x + room).saturating_sub(after + 1), help, canvas.plain());
        }
    }
}

fn name<'a>(model: &'a Model<'_>) -> &'a str {
    model.trace().cluster().name(model.focus())
}

/// Draws the list of all actions that match the typed text.
pub fn draw_palette(canvas: &mut Canvas<'_>, text: &str, chosen: usize) {
    let (width, height) = canvas.size();
    let offered = keys::palette(text);
    let area = canvas.panel((width.min(66), (height - 2).min(18)), "WHAT DO YOU WANT TO DO?   type to find it");
    let x = canvas.text(area.x, area.y, area.width, "› ", canvas.bold());
    let x = canvas.text(x, area.y, area.right().saturating_sub(x + 1), text, canvas.plain());
    canvas.put(x, area.y, '█', canvas.plain());
    let room = usize::from(area.height.saturating_sub(1));
    let first = chosen.saturating_sub(room.saturating_sub(1));
    for (y, (index, binding)) in (area.y + 1..area.bottom()).zip(offered.iter().enumerate().skip(first)) {
        let style = if index == chosen { canvas.bold() } else { canvas.plain() };
        let mark = if index == chosen { '›' } else { ' ' };
        canvas.text(area.x, y, area.width, &format!("{mark} {}", binding.help), style);
        let before = match binding.context {
            Context::Edits => "b ",
            Context::Panes => "o ",
            _ => "",
        };
        canvas.text_right(area.right(), y, &format!(" {before}{}", keys::names(binding)), canvas.faint());
    }
    if offered.is_empty() {
        canvas.text(area.x, area.y + 1, area.width, "no action matches; Backspace erases a letter", canvas.faint());
    }
}

/// Draws the error in the watched file over the old run.
pub fn draw_mistake(canvas: &mut Canvas<'_>, mistake: &str) {
    let (width, height) = canvas.size();
    let lines: Vec<&str> = mistake.lines().collect();
    let area =
        canvas.panel((width, (lines.len() as u16 + 2).min(height - 2)), "THE FILE HAS CHANGED, but has an error");
    for (y, line) in (area.y..area.bottom()).zip(lines) {
        canvas.text(area.x, y, area.width, line, canvas.plain());
    }
}
