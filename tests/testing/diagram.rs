//! Reads an output with diagrams as a person does: the text of a row goes on in its further lines, past the lanes.

use std::ops::Range;

/// A row of a diagram, a paragraph below it, or any other line.
#[derive(Clone, Debug)]
pub struct Passage {
    /// The indexes of its lines.
    pub lines: Range<usize>,
    /// Its words on one line. A row has its event number and its time, but not its lanes.
    pub text: String,
    /// For a row, the index of the passage with the names of the lanes.
    pub head: Option<usize>,
}

/// The columns of the diagram that is being read.
struct Columns {
    head: usize,
    /// The first column after the times, and the first column of the words.
    lanes: usize,
    words: usize,
}

/// Divides an output into passages.
pub fn passages(lines: &[&str]) -> Vec<Passage> {
    let mut all: Vec<Passage> = Vec::new();
    let mut diagram: Option<Columns> = None;
    let mut is_story = false;

    for (index, line) in lines.iter().enumerate() {
        let mut own = Passage { lines: index..index + 1, text: (*line).to_owned(), head: None };
        let is_below_head = diagram.as_ref().is_some_and(|it| it.head + 1 == all.len());
        diagram = diagram.filter(|it| is_below_head || is_row(line, it));

        let continues = match &mut diagram {
            Some(columns) if is_below_head && is_names(line, columns.lanes) => {
                columns.words = columns.words.max(words_column(line));
                true
            }
            Some(columns) => {
                // The last name may have moved by one column.
                columns.words -= usize::from(is_below_head && !is_row(line, columns));
                let part =
                    |columns: Range<usize>| line.chars().take(columns.end).skip(columns.start).collect::<String>();
                let (margin, words) = (part(0..columns.lanes), part(columns.words..usize::MAX));
                (own.text, own.head) = (format!("{margin} {}", words.trim()).trim().to_owned(), Some(columns.head));

                let is_gap = part(columns.lanes..columns.words).contains('~');
                !is_below_head && margin.trim().is_empty() && !words.starts_with("? ") && !is_gap
            }
            None => {
                diagram =
                    end_of_headings(line).map(|lanes| Columns { head: all.len(), lanes, words: words_column(line) });
                is_story |= diagram.is_some();
                let is_own_line = line.contains("pessimist ")
                    || !line.starts_with("         ") && line.trim_start().contains("   ");
                is_story && diagram.is_none() && line.starts_with("     ") && !is_own_line
            }
        };

        match all.last_mut().filter(|_| continues) {
            Some(last) => (last.lines.end, last.text) = (index + 1, format!("{} {}", last.text, own.text.trim())),
            None => all.push(own),
        }
    }
    all
}

/// Returns an output on one line, without lanes and with single spaces.
pub fn on_one_line(output: &str) -> String {
    let passages = passages(&output.lines().collect::<Vec<_>>());
    passages.iter().flat_map(|passage| passage.text.split_whitespace()).collect::<Vec<_>>().join(" ")
}

/// Returns the column after `event  true s`, if a line begins with these headings or one of them.
fn end_of_headings(line: &str) -> Option<usize> {
    let after_event = line.trim_start().strip_prefix("event ");
    let rest = after_event.unwrap_or(line).trim_start();
    let after_time = rest.strip_prefix("true s ").or(rest.strip_prefix("true time "));
    let names =
        after_time.or(after_event).filter(|names| names.starts_with(' ') && !line.starts_with("  event  kind"))?;
    Some(line.len() - names.len())
}

fn is_names(line: &str, lanes: usize) -> bool {
    line.chars().take(lanes).all(|it| it == ' ') && !line.contains(['│', '|', '┊', ':', '║', '┃'])
}

/// Returns the column of the words, if the last name of a line stands above the last lane.
fn words_column(names: &str) -> usize {
    let name = names.rsplit(' ').next().unwrap_or_default().chars().count();
    names.chars().count() - name + name.saturating_sub(1) / 2 + 3
}

fn is_row(line: &str, columns: &Columns) -> bool {
    let last_lane = line.chars().nth(columns.words - 3).is_some_and(|sign| "│|┊:║H┃I●O■#!○o".contains(sign));
    last_lane && line.chars().nth(columns.words - 1).is_none_or(|sign| sign == ' ')
}
