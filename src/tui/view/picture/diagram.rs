//! Draws the lines of the space-time diagram.

use super::Nodes;
use crate::branches::picker::Topic;
use crate::input::Action;
use crate::model::scene::Scene;
use crate::pane::Tone;
use crate::text::Line;
use crate::view::paint::Canvas;
use pessimist_report::diagram::cells::{self, Ink};
use ratatui::layout::Rect;

pub fn draw(canvas: &mut Canvas<'_>, nodes: &Nodes<'_>, area: Rect) {
    for (row, line) in area.rows().zip(&nodes.scene.diagram) {
        canvas.line(row.x, row.y, row.width, &inked(line));

        if let Some(send) = line.in_flight.first() {
            canvas.buttons.push((row, Action::Pick(Topic::Message(Some(*send)))));
        }
        if nodes.model.mode.message().is_some_and(|selected| line.in_flight.contains(&selected)) {
            canvas.put(row.x, row.y, '›', canvas.bold());
        }
    }
}

/// Marks the row of the cursor's step. If the diagram has none, marks the line below it, which names the event.
pub fn draw_now(canvas: &mut Canvas<'_>, scene: &Scene, area: Rect) {
    let picture = scene.layout.picture;
    let own = area.rows().zip(&scene.diagram).find(|(_, line)| line.is_now);
    let y = own.map_or(picture.bottom() - 1, |(row, _)| row.y);
    canvas.put(picture.x - 1, y, '»', canvas.bold().patch(canvas.reversed()));
}

/// Returns a line of the diagram in the debugger's tones.
pub fn inked(line: &cells::Line) -> Line {
    line.parts.iter().map(|(text, ink)| (text.clone(), tone(*ink))).collect()
}

fn tone(ink: Ink) -> Tone {
    match ink {
        Ink::Plain => Tone::Plain,
        Ink::Faint => Tone::Faint,
        Ink::Bold => Tone::Bold,
        Ink::Fault => Tone::Doubtful,
        Ink::Repair => Tone::Good,
        Ink::Blamed => Tone::Bad,
        Ink::Alarm => Tone::Alarm,
        Ink::Coloured(colour) => Tone::Coloured(colour),
    }
}
