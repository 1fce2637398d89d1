//! The list of operations that the user can request as a node.

use super::paint::Canvas;
use crate::model::Model;
use crate::model::mode::Acting;

/// Draws the list. The value is typed in the line of its operation.
pub fn draw(canvas: &mut Canvas<'_>, model: &Model, acting: &Acting) {
    let (width, height) = canvas.size();
    let name = model.trace().cluster().name(acting.node);
    let rows = (acting.moves.len() as u16 + 2).min(height - 2);
    let area = canvas.panel((width.min(78), rows), &format!("ACT AS {name} after {}", model.cursor));
    let first = (acting.chosen + 1).saturating_sub(usize::from(area.height));
    for (y, (index, offer)) in (area.y..area.bottom()).zip(acting.moves.iter().enumerate().skip(first)) {
        let is_chosen = index == acting.chosen;
        let key = if index < 9 { (index + 1).to_string() } else { " ".to_owned() };
        let (mark, style) = if is_chosen { ('›', canvas.bold()) } else { (' ', canvas.plain()) };
        let x = canvas.text(area.x, y, area.width, &format!("{mark} {key}  {}", offer.words()), style);
        let room = area.right().saturating_sub(x);
        match (&acting.typed, offer.value()) {
            (Some(typed), Some(value)) if is_chosen => {
                let x = canvas.text(x, y, room, &format!(": {typed}"), canvas.plain());
                canvas.put(x, y, '█', canvas.plain());
                if typed.is_empty() {
                    let suggested = format!(" type it, or press Enter for {value}");
                    canvas.text(x + 1, y, area.right().saturating_sub(x + 1), &suggested, canvas.faint());
                }
            }
            (_, Some(_)) => drop(canvas.text(x, y, room, " ..", canvas.plain())),
            _ => {}
        }
    }
}
