//! The panel for a question.

use super::paint::{Canvas, wrap};
use crate::model::Model;
use crate::model::mode::Panel;
use crate::questions::quiz::{OPTIONS_AT_MOST, verdict};
use ratatui::style::Style;

/// Maximum width of the panel, because wider lines are hard to read.
const WIDTH: u16 = 66;

pub fn draw(canvas: &mut Canvas<'_>, model: &Model, panel: &Panel) {
    let (columns, _) = canvas.size();
    let width = WIDTH.min(columns - 4);
    let lines = lines(canvas, model, panel, usize::from(width - 4));
    let area = canvas.panel((width, lines.len() as u16 + 2), "A QUESTION BEFORE YOU GO ON");
    for (y, (text, style)) in (area.y..area.bottom()).zip(&lines) {
        canvas.text(area.x, y, area.width, text, *style);
    }
}

fn lines(canvas: &Canvas<'_>, model: &Model, panel: &Panel, room: usize) -> Vec<(String, Style)> {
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
