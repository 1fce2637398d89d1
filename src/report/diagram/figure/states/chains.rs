//! Chains at the end of the run, one row for the nodes that agree. The longest branch that they have abandoned is a fork below it.

use super::{Drawn, Sheet};
use crate::diagram::Colour;
use crate::diagram::figure::shapes::*;
use crate::gauges::{LogEnd, log_of};
use pessimist_trace::{cut, plain};

/// Maximum numbers of rows, and of blocks in a row.
const MOST_ROWS: usize = 4;
const MOST_BLOCKS: u64 = 7;
/// The size of a block, the distance between two in a row, and the distance of a fork from its row.
const BLOCK: (f64, f64) = (92.0, 38.0);
const STRIDE: f64 = 128.0;
const FORK: f64 = 56.0;
/// The middle of the place before the first block.
const START: f64 = 300.0;

#[derive(PartialEq)]
struct Row<'a> {
    chain: &'a LogEnd,
    abandoned: Option<&'a LogEnd>,
}

/// The indexes of the first and the last block that are drawn. All rows share them, so blocks of one height are in one column.
#[derive(Clone, Copy)]
struct Columns {
    first: u64,
    last: u64,
}

impl Columns {
    /// Returns the middle of a block's column. The index before `first` has the column at [`START`].
    fn x(self, index: u64) -> f64 {
        START + STRIDE * (index + 1 - self.first) as f64
    }

    /// Returns the arrow from the left edge of a block at the height `y` to the right edge of its parent.
    fn to_parent(self, index: u64, y: f64, parent_y: f64) -> [Point; 2] {
        [(self.x(index) - BLOCK.0 / 2.0, y), (self.x(index - 1) + BLOCK.0 / 2.0, parent_y)]
    }
}

/// Draws the end of each chain. `None` if no node has a chain, or if there are too many different ones for a slide.
pub fn draw(sheet: &Sheet<'_>) -> Option<Drawn> {
    let rows = rows(sheet);
    if rows.len() > MOST_ROWS {
        return None;
    }

    // Chains differ at their ends, so the oldest blocks are left out.
    let last = rows.iter().map(|(row, _)| row.chain.last).max()?;
    let columns = Columns { first: last.saturating_sub(MOST_BLOCKS) + 1, last };
    let heading = |index: u64| text((columns.x(index), LINE), &index.to_string(), GREY, CENTRED);
    let mut svg: String = (columns.first..=columns.last).map(heading).collect();

    // The rows share the height below the headings, but a few rows stay close enough to be compared.
    let distance = ((sheet.size.1 - 2.0 * LINE) / rows.len() as f64).min(3.2 * FORK);
    for (number, (row, names)) in rows.iter().enumerate() {
        svg += &draw_row(row, names, columns, 3.2 * LINE + distance * number as f64);
    }

    let time = sheet.source.trace.instant(sheet.samples.moments.last()?.event);
    Some(Drawn { svg, legend: format!("The chains at {time}. Hollow: held earlier, then abandoned.") })
}

/// Draws the names of a row's nodes, their chain, and the branch that they have abandoned.
fn draw_row(row: &Row<'_>, names: &[&str], columns: Columns, y: f64) -> String {
    let mut svg = centred((START / 2.4, y), &wrapped(&plain(&names.join(", ")), 18, 3), INK);

    // The first block that is drawn needs a parent to point to.
    let origin = if columns.first == 1 { "start" } else { ".." };
    svg += &block((START, y), origin, (INK, PALE, PALE));

    for index in columns.first..=columns.last {
        svg.extend(held_block(row, columns, index, y));
        svg.extend(abandoned_block(row, columns, index, y));
    }

    svg
}

/// Draws a filled block of a row's chain, with its arrow. `None` if the chain has no such block.
fn held_block(row: &Row<'_>, columns: Columns, index: u64, y: f64) -> Option<String> {
    let entry = row.chain.get(index)?;
    let colour = hex(Colour::nth(entry.term as usize));

    let link = arrow(&columns.to_parent(index, y, y), INK, 2.0, "");
    Some(link + &block((columns.x(index), y), &entry.operation, (PAPER, colour, colour)))
}

/// Draws a hollow block of the abandoned branch below its row, with its arrow. `None` before the fork, where the chain has the same blocks.
fn abandoned_block(row: &Row<'_>, columns: Columns, index: u64, y: f64) -> Option<String> {
    let branch = row.abandoned?;
    let fork = branch.fork_from(row.chain)?;
    let entry = branch.get(index).filter(|_| index >= fork)?;
    let colour = hex(Colour::nth(entry.term as usize));

    // The first block of the branch points up to the row, and ends below the arrow that is there already.
    let is_first = index == fork.max(columns.first);
    let parent_y = if is_first { y + BLOCK.1 / 3.0 } else { y + FORK };

    let link = arrow(&columns.to_parent(index, y + FORK, parent_y), RED, 2.0, "");
    Some(link + &block((columns.x(index), y + FORK), &entry.operation, (colour, PAPER, RED)))
}

fn block(centre: Point, words: &str, (ink, fill, edge): (&str, &str, &str)) -> String {
    rectangle(Area::around(centre, BLOCK.0, BLOCK.1), fill, edge)
        + &centred(centre, &[cut(&plain(words), 8, "..")], ink)
}

/// Returns each row with the names of its nodes.
fn rows<'a>(sheet: &Sheet<'a>) -> Vec<(Row<'a>, Vec<&'a str>)> {
    let mut rows: Vec<(Row<'a>, Vec<&str>)> = Vec::new();
    for (node, name) in sheet.source.trace.cluster().names().iter().enumerate() {
        let mut history = sheet.samples.moments.iter().filter_map(|moment| log_of(&moment.gauges[node]));
        let Some(chain) = history.next_back() else { continue };
        let abandoned = history.filter(|old| old.fork_from(chain).is_some()).max_by_key(|old| old.last);

        let row = Row { chain, abandoned };
        match rows.iter_mut().find(|(known, _)| *known == row) {
            Some((_, names)) => names.push(name),
            None => rows.push((row, vec![name])),
        }
    }
    rows
}
