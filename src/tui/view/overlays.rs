//! Boxes over the run: the help, a question, the menus, and the error in a watched file.

use super::paint::{Canvas, wrap};
use crate::input;
use crate::input::{Context, TABLE};
use crate::model::Model;
use crate::model::mode::{Acting, Panel};
use crate::questions::{OPTIONS_AT_MOST, verdict};
use ratatui::style::Style;

const LEGEND: &[(&str, &str)] = &[
    ("● ○", "something happens to a node; the node reacts"),
    ("─╮ │ ╰▶", "a message is sent, is in flight next to its receiver, arrives"),
    ("✗", "a message is lost"),
    ("⇉ 2", "several messages share one line; their number"),
    ("▼", "the message at the cursor, if several share one line"),
    ("◆ ★ ═", "becomes a candidate; is elected; leads"),
    ("✖ · ↻", "crashes; is down; restarts"),
    ("░", "is paused; between lanes or on the time line: links are cut"),
    ("┊", "a node on the smaller side of a partition"),
    ("< @ >", "the event's causal past; the event itself; its causal future"),
    ("∥", "with the cone on: concurrent with this event"),
    ("* !", "a turning point; a fault or a broken promise"),
    ("⇐ ⇒", "the causes of this event; its effects"),
    ("?", "a question waits here; the events after it are hidden"),
];

const HELP_KEYS_WIDTH: u16 = 11;

type HelpLine = [(String, String); 2];

pub fn draw_help(canvas: &mut Canvas<'_>, scroll: usize) {
    let (columns, height) = canvas.size();
    let area = canvas.panel((columns.min(96), height - 1), "HELP   Esc closes, ↓ scrolls");
    let lines = help_lines();
    let first = scroll.min(lines.len().saturating_sub(usize::from(area.height)));
    for (y, line) in (area.y..area.bottom()).zip(lines.iter().skip(first)) {
        let columns = if line[1].0.is_empty() { 1 } else { 2 };
        let room = area.width / columns;
        for (x, (keys, text)) in (area.x..).step_by(usize::from(room)).zip(line) {
            let after = canvas.text(x, y, room, keys, canvas.bold()).max(x + HELP_KEYS_WIDTH - 1);
            canvas.text(after + 1, y, (x + room).saturating_sub(after + 1), text, canvas.plain());
        }
    }
}

/// Returns the lines of the help: the keys of the run in two columns, the legend, and the other keys.
fn help_lines() -> Vec<HelpLine> {
    let mut lines = Vec::new();
    for (index, (heading, bindings)) in input::help().into_iter().enumerate() {
        if index == 1 {
            lines.push(one("SYMBOLS", ""));
            lines.extend(LEGEND.iter().map(|(glyphs, meaning)| one(glyphs, meaning)));
            lines.push(one("", ""));
        }
        lines.push(one(heading, ""));
        if index == 0 {
            let half = bindings.len().div_ceil(2);
            let cell = |index: usize| bindings.get(index).map_or_else(Default::default, |(k, h)| pair(k, h));
            lines.extend((0..half).map(|line| [cell(line), cell(line + half)]));
        } else {
            lines.extend(bindings.iter().map(|(keys, help)| one(keys, help)));
        }
        lines.push(one("", ""));
    }
    lines
}

fn pair(keys: &str, help: &str) -> (String, String) {
    (keys.to_owned(), help.to_owned())
}

fn one(keys: &str, help: &str) -> HelpLine {
    [pair(keys, help), Default::default()]
}

/// Returns the help's text for tests: on each line the keys, two blanks and the description.
#[cfg(test)]
pub fn help_text() -> String {
    help_lines().iter().flatten().map(|(keys, help)| format!("{keys}  {help}\n")).collect()
}

/// Maximum width of the panel for a question, because wider lines are hard to read.
const QUESTION_WIDTH: u16 = 66;

pub fn draw_question(canvas: &mut Canvas<'_>, model: &Model, panel: &Panel) {
    let (columns, _) = canvas.size();
    let width = QUESTION_WIDTH.min(columns - 4);
    let lines = question_lines(canvas, model, panel, usize::from(width - 4));
    let area = canvas.panel((width, lines.len() as u16 + 2), "A QUESTION BEFORE YOU GO ON");
    for (y, (text, style)) in (area.y..area.bottom()).zip(&lines) {
        canvas.text(area.x, y, area.width, text, *style);
    }
}

fn question_lines(canvas: &Canvas<'_>, model: &Model, panel: &Panel, room: usize) -> Vec<(String, Style)> {
    let question = model.quiz.get(panel.number);
    let mut lines = Vec::new();
    let mut say = |text: &str, style: Style| lines.extend(wrap(text, room, 3).into_iter().map(|line| (line, style)));
    say(&question.text, canvas.bold());
    say("", canvas.plain());
    for (index, option) in question.options.iter().take(OPTIONS_AT_MOST).enumerate() {
        let chosen = panel.choice == Some(index);
        let mark = if chosen { '›' } else { ' ' };
        say(&format!("{mark}{} {option}", index + 1), if chosen { canvas.bold() } else { canvas.plain() });
    }
    if !question.options.is_empty() {
        say("", canvas.plain());
    }
    if panel.is_revealed {
        say(&verdict(question, model.quiz.standing(panel.number)).unwrap_or_default(), canvas.bold());
        say(&question.because, canvas.plain());
        say("", canvas.plain());
        say("Enter continues.", canvas.faint());
    } else if panel.choice.is_some() {
        say("How sure are you?", canvas.bold());
        say("1: 20%   2: 40%   3: 60%   4: 80%   5: 100%", canvas.plain());
    } else if question.options.is_empty() {
        say("Think of your answer; then Enter shows the correct one.", canvas.faint());
    } else {
        say("A digit chooses an answer. Enter skips the question. ← looks at the run first.", canvas.faint());
    }
    lines
}

const MENU_KEYS_WIDTH: u16 = 5;

/// Draws the menu of a context, in two columns if necessary.
pub fn draw_menu(canvas: &mut Canvas<'_>, model: &Model, context: Context) {
    let lines: Vec<(String, &str)> = TABLE
        .iter()
        .filter(|binding| binding.context == context)
        .map(|binding| (input::names(binding), binding.help))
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
            let after = canvas.text(x, y, room, key, canvas.bold()).max(x + MENU_KEYS_WIDTH);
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
    let offered = input::palette(text);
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
        canvas.text_right(area.right(), y, &format!(" {before}{}", input::names(binding)), canvas.faint());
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

/// Draws the list of operations that the user can request as a node. The value is typed in the line of its operation.
pub fn draw_acting(canvas: &mut Canvas<'_>, model: &Model, acting: &Acting) {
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
