//! The pane with the code: what the step has done, and its source. On a narrow screen the source is below, because its lines need the width.

use super::{describe_change, message_words};
use crate::code::Step;
use crate::model::Model;
use crate::model::dock::failure;
use crate::model::layout::within;
use crate::model::scene::Scene;
use crate::pane::Tone;
use crate::picture::pieces::BETWEEN;
use crate::text::{Line, cut, line, wrap};
use crate::timeline::words::event_words;
use pessimist_node::EventId;
use pessimist_scenario::{CodeRow, LinePart};
use pessimist_trace::width;
use ratatui::layout::Rect;

/// Minimum width of a screen on which the source is beside the changes, and their width there.
const BESIDE: (u16, u16) = (120, 40);

/// Maximum width of a changed value.
const VALUE: usize = 30;

/// Maximum number of rows for one statement.
const ROWS_OF_STATEMENT: usize = 3;

/// The content of the pane, and the area of each part.
pub struct CodePane {
    pub about: (Rect, Vec<Line>),
    /// The line above the source.
    pub heading: Rect,
    pub source: (Rect, Vec<Line>),
    /// The first row of the source that is on the screen.
    pub top: usize,
}

pub fn code_pane(model: &Model, scene: &Scene, step: &Step, panel: Rect) -> CodePane {
    let inside = within(panel);
    let is_beside = panel.width >= BESIDE.0;
    let room = if is_beside { BESIDE.1 } else { inside.width };
    let most = usize::from(if is_beside { inside.height } else { inside.height * 2 / 5 });
    let about = fitted(&about(model, scene, step), usize::from(room), most);
    let about_area = Rect { width: room, height: about.len() as u16, ..inside };
    let rest = match is_beside {
        true => Rect { x: inside.x + room + 2, width: inside.width - room - 2, ..inside },
        false => Rect { y: about_area.bottom(), height: inside.height - about_area.height, ..inside },
    };
    let area = Rect { y: rest.y + 1, height: rest.height.saturating_sub(1), ..rest };
    let (rows, subject) = source_rows(step, usize::from(area.width));
    let height = usize::from(area.height);
    // The lines before the selected one show how the step got there, so they get most of the room.
    let top = model.code.top.unwrap_or((subject + height / 6).saturating_sub(height));
    let top = top.min(rows.len().saturating_sub(height));
    CodePane { about: (about_area, about), heading: Rect { height: 1, ..rest }, source: (area, rows), top }
}

/// Describes the step: what it has broken, what has started it, and what it has changed.
fn about(model: &Model, scene: &Scene, step: &Step) -> Vec<(String, Tone)> {
    let (trace, id) = (model.trace(), model.cursor);
    let mut parts: Vec<_> =
        model.violations_at(id).map(|mark| (format!("! BROKEN {}", mark.headline), Tone::Bad)).collect();
    if let Some(text) = failure(model).filter(|_| id == model.last_event()) {
        // The title names the step, which is the first line of a program's failure.
        let lines = text.lines().skip(usize::from(text.lines().count() > 2)).map(str::trim);
        parts.push((format!("! {}", lines.collect::<Vec<_>>().join(BETWEEN)), Tone::Bad));
    }
    if id == model.show.start.unwrap_or(EventId(0)) && !model.show.look.is_empty() {
        parts.push((format!("LOOK OUT FOR  {}", model.show.look), Tone::Bold));
    }
    if step.handled != id {
        let content = step.message.as_ref().map_or(String::new(), |words| format!(": {words}"));
        parts.push((
            format!("in the step {} {}{content}", step.handled, event_words(trace, step.handled)),
            Tone::Plain,
        ));
    }
    if let Some(words) = message_words(model, scene) {
        parts.push((format!("{}: {words}", trace.name(id)), Tone::Moving));
    }
    parts.extend(step.sent.as_ref().map(|sent| (format!("sent by {sent} (c goes there)"), Tone::Plain)));
    let before: Vec<_> =
        step.mentioned.iter().map(|(name, value)| format!("{name} {}", cut(&value.to_string(), VALUE))).collect();
    parts.extend((!before.is_empty()).then(|| (format!("before: {}", before.join(BETWEEN)), Tone::Plain)));
    let changes: Vec<String> = step.changes.iter().map(|change| describe_change(change, VALUE)).collect();
    match changes.is_empty() {
        true if step.has_failed || trace.incarnation(step.handled).is_some() => {}
        true => parts.push(("the state stays the same".to_owned(), Tone::Faint)),
        false => parts.push((changes.join(BETWEEN), Tone::Bold)),
    }
    parts.extend(step.left_out.as_ref().map(|why| (format!("Lines are missing: {why}"), Tone::Doubtful)));
    parts.extend(step.without_values.as_ref().map(|why| (format!("No values: {why}"), Tone::Doubtful)));
    parts
}

/// Wraps texts into at most this number of lines. The longest texts are cut first.
fn fitted(parts: &[(String, Tone)], room: usize, most: usize) -> Vec<Line> {
    let mut wrapped: Vec<Vec<String>> = parts.iter().map(|(text, _)| wrap(text, room, 2)).collect();
    while wrapped.iter().map(Vec::len).sum::<usize>() > most {
        let Some(longest) = wrapped.iter_mut().rev().max_by_key(|lines| lines.len()) else { break };
        longest.pop();
        if let Some(last) = longest.last_mut() {
            *last = cut(&format!("{last} …"), room);
        }
    }
    let toned = wrapped.into_iter().zip(parts);
    toned.flat_map(|(lines, (_, tone))| lines.into_iter().map(|text| line(text, *tone))).collect()
}

/// Returns the rows of the source for a width, and the number of rows up to the end of the line that must be visible.
fn source_rows(step: &Step, room: usize) -> (Vec<Line>, usize) {
    let first = |part: LinePart| step.rows.iter().position(|row| row.part == part);
    // If only the lines of effects are known, the first of them can be far down in a long handler.
    let subject = first(LinePart::Selected).or(first(LinePart::Unknown).and(first(LinePart::Ran)));
    let digits = step.rows.iter().filter_map(|row| row.number).max().unwrap_or(0).to_string().len();
    let (mut rows, mut needed) = (Vec::new(), 0);
    for (index, row) in step.rows.iter().enumerate() {
        rows.extend(wrapped_row(row, digits, room));
        if Some(index) == subject {
            needed = rows.len();
        }
    }
    (rows, needed)
}

fn wrapped_row(row: &CodeRow, digits: usize, room: usize) -> Vec<Line> {
    let (mark, tone) = match row.part {
        LinePart::Selected => ('▶', Tone::Marked),
        LinePart::Leads => ('›', Tone::Bold),
        LinePart::Ran => ('●', Tone::Plain),
        LinePart::Head | LinePart::Unknown => (' ', Tone::Plain),
        LinePart::Skipped => (' ', Tone::Faint),
    };
    let bars = "┊ ".repeat(row.depth.min(room / 8));
    let room = room - (digits + 3 + width(&bars));
    // A comment at the end of a line is not worth a further row.
    let code = ["  # ", " // "].iter().find_map(|start| row.text.split_once(start)).map_or(&*row.text, |it| it.0);
    let text = if width(&row.text) <= room { &row.text } else { code };
    let mut texts = wrap(text, room, 4);
    let most = if matches!(row.part, LinePart::Head | LinePart::Skipped) { 1 } else { ROWS_OF_STATEMENT };
    if texts.len() > most {
        texts.truncate(most);
        texts[most - 1] = cut(&format!("{} …", texts[most - 1]), room);
    }

    // The values stand beside the code if they fit there, and otherwise below it.
    let notes = row.notes.join("; ");
    let is_beside = texts.len() == 1 && width(&texts[0]) + width(&notes) + "  # ".len() <= room;
    let indent = " ".repeat((row.text.len() - row.text.trim_start().len() + 2).min(room / 2));
    let mut lines: Vec<Line> = texts.into_iter().map(|text| line(text, tone)).collect();
    match is_beside {
        _ if notes.is_empty() => {}
        true => lines[0].push((format!("  # {notes}"), Tone::Moving)),
        false => lines.extend(
            wrap(&notes, room - indent.len() - 2, 0)
                .iter()
                .map(|part| line(format!("{indent}# {part}"), Tone::Moving)),
        ),
    }

    let number = row.number.map_or(String::new(), |number| number.to_string());
    let with_margin = |(index, text): (usize, Line)| {
        let (mark, number) = if index == 0 { (mark, number.as_str()) } else { (' ', "") };
        [vec![(format!("{mark} "), Tone::Bold), (format!("{number:>digits$} {bars}"), Tone::Faint)], text].concat()
    };
    lines.into_iter().enumerate().map(with_margin).collect()
}
