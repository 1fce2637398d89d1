//! Logs side by side: one cell for each entry, with its term, in columns that all logs share.

use crate::pane::Tone;
use crate::text::{Line, cut, line, line_width, pad};
use pessimist_report::LogEnd;
use pessimist_trace::width;

/// The widths to which the operations in the cells are cut, in the order in which they are tried.
const OPERATIONS: [usize; 2] = [24, 12];

/// The width to which the blocks of a long chain are cut.
const BLOCK: usize = 6;
/// Width for a log that is shown without the others.
const ALONE: usize = 28;

/// The indexes that are shown, each with the width of its column.
pub struct Grid {
    columns: Vec<(u64, usize)>,
    /// The largest width of an operation; 0 if the cells have none.
    operation: usize,
    has_commits: bool,
    has_snapshots: bool,
    /// The longest of the logs if they are chains. The others are compared with it.
    longest_chain: Option<LogEnd>,
}

/// Returns the end of a log on one line, with its label.
pub fn alone(log: &LogEnd) -> Line {
    let grid = Grid::new(&[log], ALONE);
    let label = match grid.columns.first() {
        None => "empty log".to_owned(),
        Some((1, _)) => "log ".to_owned(),
        Some((first, _)) => format!("log from {first}: "),
    };
    [line(label, Tone::Plain), grid.cells(log, false)].concat()
}

impl Grid {
    /// Shows all entries with their operations if they fit into `room`. Otherwise shows the last entries, with their terms only.
    pub fn new(logs: &[&LogEnd], room: usize) -> Grid {
        let last = logs.iter().map(|log| log.last).max().unwrap_or(0);
        let with = |operation: usize| {
            let mut grid = Grid {
                columns: Vec::new(),
                operation,
                has_commits: logs.iter().any(|log| log.committed.is_some()),
                has_snapshots: false,
                longest_chain: logs
                    .iter()
                    .rev()
                    .filter(|log| log.is_chain)
                    .max_by_key(|log| log.last)
                    .copied()
                    .cloned(),
            };
            let mut used = 0;
            for index in (1..=last).rev() {
                let widest = logs.iter().map(|log| width(&grid.cell(log, index))).max().unwrap_or(0);
                let column = widest.max(index.to_string().len() + 1);
                used += column;
                // A gauge has only the last entries of its log.
                let is_known = |log: &&LogEnd| index > log.last || index <= log.snapshot || log.get(index).is_some();
                if used > room || !logs.iter().all(is_known) && !grid.columns.is_empty() {
                    break;
                }
                grid.has_snapshots |= logs.iter().any(|log| index <= log.snapshot);
                grid.columns.insert(0, (index, column));
            }
            grid
        };
        OPERATIONS.into_iter().map(with).find(|grid| grid.columns.len() as u64 == last).unwrap_or_else(|| with(0))
    }

    fn cell(&self, log: &LogEnd, index: u64) -> String {
        let Some(entry) = log.get(index) else {
            return if index <= log.snapshot { " # ".to_owned() } else { String::new() };
        };
        if let Some(longest) = self.longest_chain.as_ref().filter(|_| log.is_chain) {
            let block = cut(&entry.operation, self.operation.max(BLOCK));
            let is_fork = log.fork_from(longest).is_some_and(|fork| fork <= index);
            return if is_fork { format!("({block})") } else { format!("[{block}]") };
        }

        let (open, close) =
            if log.committed.is_some_and(|committed| index <= committed) { ('[', ']') } else { ('(', ')') };
        match self.operation > 0 && !entry.operation.is_empty() {
            true => format!("{open}{} {}{close}", entry.term, cut(&entry.operation, self.operation)),
            false => format!("{open}{}{close}", entry.term),
        }
    }

    /// Returns the indexes, above their columns.
    pub fn heading(&self) -> Line {
        if self.columns.is_empty() {
            return line("empty logs", Tone::Faint);
        }
        line(
            self.columns
                .iter()
                .map(|(index, column)| format!("{:<column$}", format!(" {index}")))
                .collect::<String>(),
            Tone::Faint,
        )
    }

    /// Returns the cells of a log, each in the colour of its term. The log of a node that is down is faint.
    pub fn cells(&self, log: &LogEnd, is_down: bool) -> Line {
        let first = self.columns.first().map_or(1, |(index, _)| *index);
        if (1..first).contains(&log.last) {
            return line(format!("ends at {}", log.last), if is_down { Tone::Faint } else { Tone::Doubtful });
        }
        let mut cells = Line::new();
        for (index, column) in &self.columns {
            let end = line_width(&cells) + column;
            let tone = log.get(*index).filter(|_| !is_down).map_or(Tone::Faint, |entry| Tone::Term(entry.term));
            cells.push((self.cell(log, *index), tone));
            pad(&mut cells, end);
        }
        cells
    }

    pub fn legend(&self) -> String {
        if self.longest_chain.is_some() {
            return "[ ] on the longest chain, ( ) on a fork".to_owned();
        }

        let commits = if self.has_commits {
            "; [ ] known to be committed, ( ) not yet"
        } else {
            "; ( ) not known to be committed"
        };
        let snapshots = if self.has_snapshots { "; # snapshot" } else { "" };
        if self.columns.is_empty() { String::new() } else { format!("logs, by term{commits}{snapshots}") }
    }
}
