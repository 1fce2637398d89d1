//! Mermaid: a sequence diagram as text, for Markdown pages.

use super::Exported;
use super::event_words;
use crate::record::EventKind;
use crate::words::plain;
use pessimist_node::{EventId, NodeId, SimTime};
use std::io::{self, Write};

/// Maximum length of a diagram that Mermaid draws by default, in UTF-16 code units. From a longer one it draws only an error message.
pub const MERMAID_LIMIT: usize = 50_000;

/// Writes a sequence diagram. Its arrows are horizontal, so a message is drawn at the time of its end, with the times of its send and
/// its end.
pub fn mermaid(run: &Exported<'_>, out: &mut dyn Write) -> io::Result<()> {
    out.write_all(head(run).as_bytes())?;
    for id in run.shown() {
        out.write_all(lines(run, id).as_bytes())?;
    }
    out.flush()
}

/// Returns the lines for an event of another system's log: an arrow from each event that it learned from, or else a note.
fn lines_of_log(run: &Exported<'_>, id: EventId) -> Vec<String> {
    let (Some(node), words) = (run.trace.node(id).map(participant), text(&event_words(run.trace, id))) else {
        return Vec::new();
    };
    let senders = run.trace.senders(id).into_iter().filter_map(|sender| run.trace.node(sender));
    let arrows: Vec<String> = senders.map(|sender| format!("{}->>{node}: {words}", participant(sender))).collect();
    if arrows.is_empty() { vec![format!("Note over {node}: {words}")] } else { arrows }
}

/// Returns the time of the first event that makes a diagram longer than [`MERMAID_LIMIT`]. Returns `None` if all events fit.
pub fn mermaid_overflow(run: &Exported<'_>) -> Option<SimTime> {
    let length = |text: String| text.encode_utf16().count();
    let mut used = length(head(run));
    let event = run.shown().find(|id| {
        used += length(lines(run, *id));
        used > MERMAID_LIMIT
    });
    event.map(|id| run.trace.record(id).time())
}

/// Returns the type of the diagram, a comment with its name, and the participants.
fn head(run: &Exported<'_>) -> String {
    let mut head = format!("sequenceDiagram\n    %% {}: {}\n", text(&run.name), text(&run.title));
    for (index, name) in run.names().enumerate() {
        head += &format!("    participant p{index} as {}\n", text(name));
    }
    head
}

/// Returns the lines of an event; empty if the event is part of another one's line.
fn lines(run: &Exported<'_>, id: EventId) -> String {
    let lines = if run.trace.is_timed() { words(run, id).into_iter().collect() } else { lines_of_log(run, id) };
    lines.iter().map(|line| format!("    {line}\n")).collect()
}

fn words(run: &Exported<'_>, id: EventId) -> Option<String> {
    let trace = run.trace;
    let record = trace.record(id);
    let span = |send: EventId| format!("{} to {}", trace.record(send).time(), record.time());
    match record.kind() {
        EventKind::Deliver => {
            let (from, to) = (participant(trace.peer(id)?), participant(trace.node(id)?));
            Some(format!("{from}->>{to}: {} ({})", text(trace.name(id)), span(record.cause()?)))
        }
        EventKind::Lost => {
            let send = record.cause()?;
            let (from, to) = (participant(trace.peer(id)?), participant(trace.peer(send)?));
            let reason = trace.loss(id).map_or("", |reason| reason.describe());
            Some(format!("{from}-x{to}: {} ({}) {}", text(trace.name(id)), span(send), text(reason)))
        }
        EventKind::Send => None,
        EventKind::Fault if trace.node(id).is_none() => {
            let last = trace.cluster().len() - 1;
            Some(format!("Note over p0,p{last}: {} {}", record.time(), text(&event_words(run.trace, id))))
        }
        _ => Some(format!(
            "Note over {}: {} {}",
            participant(trace.node(id)?),
            record.time(),
            text(&event_words(run.trace, id))
        )),
    }
}

fn participant(node: NodeId) -> String {
    format!("p{}", node.index())
}

/// Escapes what has a meaning in Mermaid, as entities such as `#59;`: comments, ends of statements, markup, directives (`%%{`), formulas
/// (`$$`), and a colon before a word, which can look like a style.
fn text(text: &str) -> String {
    let text = plain(text);
    let mut escaped = String::with_capacity(text.len());
    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        let next = letters.peek();
        match letter {
            '<' => escaped.push_str("#lt;"),
            '>' => escaped.push_str("#gt;"),
            '&' => escaped.push_str("#amp;"),
            '#' | ';' => escaped.push_str(&format!("#{};", u32::from(letter))),
            '%' | '$' if next == Some(&letter) => escaped.push_str(&format!("#{};", u32::from(letter))),
            ':' if next.is_some_and(|next| *next != ' ') => escaped.push_str("#58;"),
            _ => escaped.push(letter),
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::text;

    #[test]
    fn text_cannot_end_a_statement_or_add_markup() {
        assert_eq!(text("a;b #1\n<i>\"x\"&amp;"), "a#59;b #35;1 #lt;i#gt;\"x\"#amp;amp#59;");
        assert_eq!(
            text("%%{init: {}}%% 5 % $$x$$ $1 style:#c; w: 1"),
            concat!("#37;%{init: {}}#37;% 5 % #36;$x#36;$ $1 ", "style#58;#35;c#59; w: 1")
        );
    }
}
