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

pub fn draw(sheet: &Sheet<'_>) -> Option<Drawn> {
    let rows = Some(rows(sheet)).filter(|rows| rows.len() <= MOST_ROWS)?;
    let last = rows.iter().map(|(row, _)| row.chain.last).max()?;
    let first = last.saturating_sub(MOST_BLOCKS) + 1;
    let x = |index: u64| START + STRIDE * (index + 1 - first) as f64;

    let mut svg: String =
        (first..=last).map(|index| text((x(index), LINE), &index.to_string(), GREY, CENTRED)).collect();
    for (number, (Row { chain, abandoned }, names)) in (0..).zip(&rows) {
        let y = 3.2 * LINE + ((sheet.size.1 - 2.0 * LINE) / rows.len() as f64).min(3.2 * FORK) * f64::from(number);
        svg += &centred((START / 2.4, y), &wrapped(&plain(&names.join(", ")), 18, 3), INK);
        svg += &block((START, y), if first == 1 { "start" } else { ".." }, (INK, PALE, PALE));

        for index in first..=last {
            let (left, before) = (x(index) - BLOCK.0 / 2.0, x(index - 1) + BLOCK.0 / 2.0);
            if let Some(entry) = chain.get(index) {
                let colour = hex(Colour::nth(entry.term as usize));
                svg += &arrow(&[(left, y), (before, y)], INK, 2.0, "");
                svg += &block((x(index), y), &entry.operation, (PAPER, colour, colour));
            }

            let Some((old, fork)) = abandoned.and_then(|old| Some((old, old.fork_from(chain)?))) else { continue };
            if let Some(entry) = old.get(index).filter(|_| index >= fork) {
                let parent = if index == fork.max(first) { y + BLOCK.1 / 3.0 } else { y + FORK };
                svg += &arrow(&[(left, y + FORK), (before, parent)], RED, 2.0, "");
                svg += &block(
                    (x(index), y + FORK),
                    &entry.operation,
                    (hex(Colour::nth(entry.term as usize)), PAPER, RED),
                );
            }
        }
    }

    let time = sheet.source.trace.instant(sheet.samples.moments.last()?.event);
    Some(Drawn { svg, legend: format!("The chains at {time}. Hollow: held earlier, then abandoned.") })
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
