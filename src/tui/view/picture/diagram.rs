//! Draws the lines of the space-time diagram.

use super::Nodes;
use crate::branches::picker::Topic;
use crate::input::Action;
use crate::pane::Tone;
use crate::text::Line;
use crate::view::paint::Canvas;
use pessimist_report::diagram::cells::Ink;
use ratatui::layout::Rect;

pub fn draw(canvas: &mut Canvas<'_>, nodes: &Nodes<'_>, area: Rect) {
    for (row, line) in area.rows().zip(&nodes.scene.diagram) {
        let parts: Line = line.parts.iter().map(|(text, ink)| (text.clone(), tone(*ink))).collect();
        canvas.line(row.x, row.y, row.width, &parts);

        if let Some(send) = line.in_flight.first() {
            canvas.buttons.push((row, Action::Pick(Topic::Message(Some(*send)))));
        }
        if nodes.model.mode.message().is_some_and(|selected| line.in_flight.contains(&selected)) {
            canvas.put(row.x, row.y, '›', canvas.bold());
        }
    }
}

fn tone(ink: Ink) -> Tone {
    match ink {
        Ink::Faint => Tone::Faint,
        Ink::Bold => Tone::Bold,
        Ink::Fault => Tone::Doubtful,
        Ink::Repair => Tone::Good,
        Ink::Blamed => Tone::Bad,
        Ink::Alarm => Tone::Alarm,
        Ink::Coloured(colour) => Tone::Coloured(colour),
    }
}
