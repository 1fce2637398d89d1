//! The card as text, at most 80 columns wide.

use super::Card;
use super::page::{Page, Table};
use crate::arguments::Compare;
use crate::invocation::{invocation, words_of};
use pessimist_trace::{COLUMNS, Cells, hung, width, wrap};

/// Number of spaces between two columns.
const GAP: usize = 2;

pub fn text(compare: &Compare, card: &Card, page: &Page) -> String {
    let mut lines = wrap(&page.heading.to_uppercase(), COLUMNS, COLUMNS);
    lines.extend(table(&page.choices));
    lines.push(String::new());
    lines.extend(page.advice.iter().flat_map(|advice| hung("> ", advice)));
    lines.extend([String::new(), page.if_lost.to_uppercase()]);
    for (choice, losses) in &page.losses {
        lines.extend(hung(&format!("{:<INDENT$}", Cells(&choice.letter)), &choice.text));
        lines.extend(losses.iter().flat_map(|loss| hung("   ", loss)));
    }
    lines.extend([String::new(), "IN DETAIL".to_owned()]);
    lines.extend(table(&page.details));
    lines.push(String::new());
    lines.extend(page.notes.iter().flat_map(|note| wrap(note, COLUMNS, COLUMNS)));
    lines.push(String::new());
    if let Some(choice) = card.choices.last() {
        let seed = compare.seeds.start.to_string();
        let run = words_of("run", &choice.scenario, choice.variant.as_deref(), &seed);
        lines.push(format!("NEXT  {}", invocation(&run)));
    }
    lines.join("\n")
}

/// Returns a table. The first column gets the remaining room, and its text is wrapped.
fn table(table: &Table) -> Vec<String> {
    let column = |place: usize| {
        let head = table.head[place].iter().map(|line| width(line));
        head.chain(table.rows.iter().map(|row| width(&row.1[place]))).max().unwrap_or(0)
    };
    let widths: Vec<usize> = (0..table.head.len()).map(column).collect();
    let taken: usize = widths.iter().map(|width| width + GAP).sum();
    let indent = if table.rows.iter().any(|row| !row.0.letter.is_empty()) { INDENT } else { 0 };
    let longest = table.rows.iter().map(|row| indent + width(&row.0.text)).max().unwrap_or(0);
    let label = longest.min(COLUMNS.saturating_sub(taken)).max(LABEL_LEAST);
    let line = |text: &str, cells: &mut dyn Iterator<Item = &String>| {
        let cells: String =
            cells.zip(&widths).map(|(cell, width)| format!("{:GAP$}{:>width$}", "", Cells(cell))).collect();
        format!("{:<label$}{cells}", Cells(text)).trim_end().to_owned()
    };
    let mut lines: Vec<String> =
        (0..2).map(|part| line("", &mut table.head.iter().map(|head| &head[part]))).collect();
    lines.retain(|line| !line.is_empty());
    for (name, cells) in &table.rows {
        let mut parts = wrap(&name.text, label - indent, label - indent).into_iter();
        let first = format!("{:<indent$}{}", Cells(&name.letter), parts.next().unwrap_or_default());
        lines.push(line(&first, &mut cells.iter()));
        lines.extend(parts.map(|part| format!("{:indent$}{part}", "")));
    }
    lines
}

/// Minimum width of the first column.
const LABEL_LEAST: usize = 20;

/// Room for the letter of a choice and two spaces.
const INDENT: usize = 3;
