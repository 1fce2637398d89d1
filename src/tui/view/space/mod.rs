//! The space-time view: time runs downwards, and each node has a lane.

mod line;

use super::paint::Canvas;
use crate::model::Model;
use crate::model::scene::Scene;
use line::{Line, ruled};
use pessimist_kernel::StopReason;
use pessimist_node::Cluster;
use pessimist_trace::{fitting, width};

pub fn draw(canvas: &mut Canvas<'_>, model: &Model, scene: &Scene) {
    let area = scene.layout.space;
    if area.height == 0 {
        return;
    }
    names(canvas, model, scene);
    for (index, y) in (0..scene.rows.len()).zip(area.y..area.bottom()) {
        Line::new(model, scene, index, y).draw(canvas);
    }
    if scene.rows.len() < usize::from(area.height) {
        ending(canvas, model, scene);
    }
}

fn names(canvas: &mut Canvas<'_>, model: &Model, scene: &Scene) {
    let (columns, y) = (&scene.columns, scene.layout.names.y);
    let cluster = model.trace().cluster();
    let what = if model.knows_time() { "time" } else { "event" };
    canvas.text_right(columns.margin - 1, y, what, canvas.faint());
    for node in cluster.ids() {
        let Some(line) = columns.lifeline(node.index()) else { continue };
        let room = usize::from(columns.half * 2);
        let (name, focus) = (cluster.name(node), node == model.focus());
        let name = match focus && room > width(name) + 1 {
            true => format!("[{name}]"),
            false => short_name(cluster, name, room),
        };
        let x = line - (width(&name) as u16 / 2).min(columns.half);
        canvas.text(x, y, room as u16, &name, if focus { canvas.bold() } else { canvas.plain() });
    }
    let legend = match columns.count < cluster.len() {
        true => format!("lanes {}-{} of {}", columns.first + 1, columns.first + columns.count, cluster.len()),
        false if model.cone => "< past ∥ concurrent > future".to_owned(),
        false => "< past  @ here  > future".to_owned(),
    };
    canvas.text(columns.words - 3, y, columns.words_width + 3, &legend, canvas.faint());
}

/// Shortens a name to a width in cells: to its first letters, or to its last ones if several names start with the same letters.
pub fn short_name(cluster: &Cluster, name: &str, room: usize) -> String {
    let begin = &name[..fitting(name, room)];
    let alike = cluster.names().iter().filter(|other| other.starts_with(begin)).count();
    if alike < 2 || begin == name {
        return begin.to_owned();
    }
    let mut ends = name.char_indices().map(|(index, _)| &name[index..]);
    ends.find(|end| width(end) <= room).unwrap_or_default().to_owned()
}

/// Draws the line below the last row: a waiting question, or the reason why the run ends.
fn ending(canvas: &mut Canvas<'_>, model: &Model, scene: &Scene) {
    let y = scene.layout.space.y + scene.rows.len() as u16;
    let text = match (model.quiz.waiting(), model.show.session.over()) {
        _ if !model.knows_time() => "The log ends here.",
        (Some(_), _) => "? A question waits here: press → to see it.",
        (None, StopReason::Until) => "The run ends here: its time is up.",
        (None, StopReason::Quiet) => "The run ends here: nothing more can happen.",
        (None, StopReason::Events) => "The run was stopped here: too many events.",
        (None, StopReason::Standstill) => "The run was stopped here: time does not advance.",
        (None, StopReason::Scheduled) => "The run ends here: its schedule is complete.",
        (None, StopReason::Stuck) => "The run was stopped here: the next scheduled event cannot happen.",
    };
    ruled(canvas, &scene.columns, y, text, canvas.bold());
}
