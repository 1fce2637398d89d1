//! Measures as a table: a column for each scenario or variant, a row for each measure.

use super::outcomes::CUT_OFF_MEANING;
use super::results::{Candidates, mark};
use super::{CUT_OFF_WAIT, estimate};
use pessimist_check::measures::{Interval, Summary, short};
use pessimist_trace::{COLUMNS, count_of, hung, listed, width};

/// Number of spaces between two columns.
const GAP: usize = 2;

/// Returns the table and an explanation of its signs, in lines of at most 80 columns. If not all columns fit, there are several tables.
/// Each begins with the first scenario, because all others are compared with it.
pub fn table(candidates: &Candidates) -> Vec<String> {
    let mut lines = candidates.legend();
    lines.extend(candidates.changed().iter().flat_map(|changed| hung("", changed)));
    let rows: Vec<(&str, Vec<String>)> =
        candidates.figures().iter().map(|(figure, row)| (figure.words, cells(row))).collect();
    let label = rows.iter().map(|row| width(row.0)).max().unwrap_or(0);
    let widths: Vec<usize> = (0..candidates.all.len())
        .map(|column| rows.iter().map(|row| row.1[column].len()).max().unwrap_or(0))
        .collect();
    for columns in tables(&widths, label) {
        lines.push(String::new());
        let letters: Vec<String> = candidates.all.iter().map(|candidate| candidate.letter.clone()).collect();
        for (head, cells) in [("", letters)].iter().chain(&rows) {
            let cell = |column: &usize| format!("{:GAP$}{:width$}", "", cells[*column], width = widths[*column]);
            let cells: String = columns.iter().map(cell).collect();
            lines.push(format!("{head:label$}{cells}").trim_end().to_owned());
        }
    }
    lines.push(String::new());
    lines.extend(remarks(candidates));
    lines
}

/// Returns the columns in each table.
fn tables(widths: &[usize], label: usize) -> Vec<Vec<usize>> {
    let mut tables = vec![vec![0]];
    let mut used = label + GAP + widths[0];
    for (column, width) in widths.iter().enumerate().skip(1) {
        let is_lone = tables.last().is_some_and(|table| table.len() == 1);
        if used + GAP + width > COLUMNS && !is_lone {
            tables.push(vec![0]);
            used = label + GAP + widths[0];
        }
        used += GAP + width;
        tables.last_mut().expect("there is a table").push(column);
    }
    tables
}

/// Formats a row's cells: `94.1 [93.8, 94.4] >`.
fn cells(row: &[&Summary]) -> Vec<String> {
    let mean = |summary: &Summary| estimate(summary.interval);
    let width = row.iter().map(|summary| mean(summary).len()).max().unwrap_or(0);
    let cell = |summary: &&Summary| {
        let bounds = bounds_text(summary);
        let mark = mark(row[0], summary);
        let mark = if mark.is_empty() { String::new() } else { format!(" {mark}") };
        format!("{:>width$}{bounds}{mark}", mean(summary))
    };
    row.iter().map(cell).collect()
}

/// Formats the interval that follows a number: ` [93.8, 94.4]`. It is empty if both ends look the same.
pub fn bounds_text(summary: &Summary) -> String {
    let Some((interval, bounds)) = summary.interval.and_then(|it| Some((it, it.bounds?))) else {
        return String::new();
    };
    match (short(bounds.low), estimate(Some(Interval { value: bounds.high, ..interval }))) {
        (low, _) if low == short(bounds.high) => String::new(),
        (low, high) => format!(" [{low}, {high}]"),
    }
}

fn remarks(candidates: &Candidates) -> Vec<String> {
    let mut lines = vec![format!("Means over {}. [ ] is the 95 % confidence interval:", candidates.seeds())];
    lines.push("the true value probably lies in it. It is left out if both ends look the same.".to_owned());
    if candidates.figures().iter().any(|(figure, _)| figure.is_latency()) {
        lines.push("p50, p99 and max are those of all answered operations of all runs.".to_owned());
    }
    if candidates.seeds.end - candidates.seeds.start == 1 {
        lines.push("One run is not enough for a comparison: use more seeds.".to_owned());
    }
    if candidates.all.len() > 1 {
        lines.push("> <  larger or smaller than in A, and the two intervals do not overlap.".to_owned());
    }
    if candidates.are_without_clients() {
        lines.push("There are no client operations, so availability and latency are not measured.".to_owned());
    }
    if candidates.needed_end.is_some() {
        lines.extend(hung("", &format!("Some runs end early. {CUT_OFF_MEANING}")));
    }
    for (note, letters) in candidates.notes(|index| candidates.all[index].letter.clone()) {
        lines.extend(hung("", &format!("In {letters}: {note}")));
    }
    for (figure, row) in candidates.figures() {
        lines.extend(
            row_remarks(candidates, &row).iter().flat_map(|it| hung("", &format!("\"{}\": {it}", figure.words))),
        );
    }
    lines
}

/// Returns the sentences that say which numbers of a row leave out runs, are lower bounds, or have no interval.
fn row_remarks(candidates: &Candidates, row: &[&Summary]) -> Vec<String> {
    let runs = candidates.seeds.clone().count();
    let list = |count: &dyn Fn(&Summary) -> usize| {
        let counts = candidates.all.iter().zip(row).map(|(candidate, summary)| (&candidate.letter, count(summary)));
        let counts = counts.filter(|(_, count)| *count > 0);
        let parts: Vec<String> =
            counts.map(|(letter, count)| format!("{} of {letter}", count_of(count, "run"))).collect();
        (!parts.is_empty()).then(|| listed(&parts))
    };

    let partial = list(&|summary| summary.interval.map_or(0, |interval| interval.count as usize % runs));
    let is_rough = |summary: &&Summary| {
        runs > 1 && summary.figure.is_percentile() && summary.interval.is_some_and(|it| it.bounds.is_none())
    };
    let remarks = [
        partial.map(|runs| format!("This row counts only {runs}. The other runs have no such value.")),
        list(&Summary::count_cut_off).map(|runs| format!("{CUT_OFF_WAIT} {runs}.")),
        row.iter().any(is_rough).then(|| "There are too few operations for an interval. Use more seeds.".to_owned()),
    ];
    remarks.into_iter().flatten().collect()
}
