//! The help: the table of keys and the legend of symbols.

use super::paint::Canvas;
use crate::input::keys;

pub const LEGEND: &[(&str, &str)] = &[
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

const KEYS: u16 = 11;

type Line = [(String, String); 2];

pub fn draw(canvas: &mut Canvas<'_>, scroll: usize) {
    let (columns, height) = canvas.size();
    let area = canvas.panel((columns.min(96), height - 1), "HELP   Esc closes, ↓ scrolls");
    let lines = lines();
    let first = scroll.min(lines.len().saturating_sub(usize::from(area.height)));
    for (y, line) in (area.y..area.bottom()).zip(lines.iter().skip(first)) {
        let columns = if line[1].0.is_empty() { 1 } else { 2 };
        let room = area.width / columns;
        for (x, (keys, text)) in (area.x..).step_by(usize::from(room)).zip(line) {
            let after = canvas.text(x, y, room, keys, canvas.bold()).max(x + KEYS - 1);
            canvas.text(after + 1, y, (x + room).saturating_sub(after + 1), text, canvas.plain());
        }
    }
}

/// Returns the lines of the help: the keys of the run in two columns, the legend, and the other keys.
fn lines() -> Vec<Line> {
    let mut lines = Vec::new();
    for (index, (heading, bindings)) in keys::help().into_iter().enumerate() {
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

fn one(keys: &str, help: &str) -> Line {
    [pair(keys, help), Default::default()]
}

/// Returns the help's text for tests: on each line the keys, two blanks and the description.
#[cfg(test)]
pub fn text() -> String {
    lines().iter().flatten().map(|(keys, help)| format!("{keys}  {help}\n")).collect()
}
