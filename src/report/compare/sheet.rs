//! Measures as the cells of a spreadsheet: one header, and a row for each scenario, variant, part or value, or for each of their runs.

use super::results::{Candidate, Candidates};
use pessimist_check::measures::Summary;

/// The endings of the four columns of a measure: its mean or percentile, the ends of its interval, and the number of runs that have it.
const ENDINGS: [&str; 4] = ["", "_low", "_high", "_runs"];

/// A column that says what a row is about: its name, and a cell for each candidate.
pub type Key = (String, Vec<String>);

/// Returns the header and the rows. `by_seed` gives each run a row.
pub fn sheet(candidates: &Candidates, by_seed: bool) -> Vec<Vec<String>> {
    let parts: Option<Vec<String>> = candidates.all.iter().map(|candidate| candidate.part.clone()).collect();
    sheet_with(candidates, parts.map(|parts| ("part".to_owned(), parts)).into_iter().collect(), by_seed)
}

/// Returns the header and the rows, with `more` columns after the scenario and the variant.
pub fn sheet_with(candidates: &Candidates, more: Vec<Key>, by_seed: bool) -> Vec<Vec<String>> {
    let key = |name: &str, cell: &dyn Fn(&Candidate) -> String| -> Key {
        (name.to_owned(), candidates.all.iter().map(cell).collect())
    };
    let mut keys = vec![
        key("scenario", &|candidate| candidate.scenario.clone()),
        key("variant", &|candidate| candidate.variant.clone().unwrap_or_default()),
    ];
    keys.extend(more);
    keys.extend((!candidates.changes.is_empty()).then(|| key("options", &|_| candidates.changes.join(" "))));

    // A measure has a further column if the ends of some runs have cut it off.
    let has_cut_off = |index: usize| candidates.all.iter().any(|it| it.summaries[index].count_cut_off() > 0);
    let known = (0..candidates.all[0].summaries.len()).filter(|index| candidates.has_values(*index));
    let measures: Vec<(usize, bool)> = known.map(|index| (index, has_cut_off(index))).collect();

    let mut header: Vec<String> = keys.iter().map(|(name, _)| name.clone()).collect();
    header.push(if by_seed { "seed" } else { "runs" }.to_owned());
    for &(index, has_cut_off) in &measures {
        let endings = ENDINGS.into_iter().take(if by_seed { 1 } else { ENDINGS.len() });
        let name = candidates.all[0].summaries[index].figure.name;
        header.extend(endings.chain(has_cut_off.then_some("_cut_off")).map(|ending| format!("{name}{ending}")));
    }

    let mut rows = vec![header];
    for (position, candidate) in candidates.all.iter().enumerate() {
        let row = |number: u64, cells: &dyn Fn(&Summary) -> Vec<Option<f64>>| {
            let mut row: Vec<String> = keys.iter().map(|(_, cells)| cells[position].clone()).collect();
            row.push(number.to_string());
            for &(index, has_cut_off) in &measures {
                let mut cells = cells(&candidate.summaries[index]);
                cells.pop_if(|_| !has_cut_off);
                // An unknown number is an empty cell, which spreadsheets do not take for zero.
                row.extend(cells.into_iter().map(|number| number.map(plain).unwrap_or_default()));
            }
            row
        };

        let seeds = candidates.seeds.clone();
        if by_seed {
            rows.extend(seeds.enumerate().map(|(run, seed)| row(seed, &|summary| cells_of_run(summary, run))));
        } else {
            rows.push(row(seeds.end - seeds.start, &cells_of_all_runs));
        }
    }
    rows
}

/// Returns a cell for each of [`ENDINGS`], and the number of runs that are cut off.
fn cells_of_all_runs(summary: &Summary) -> Vec<Option<f64>> {
    let bounds = summary.interval.and_then(|interval| interval.bounds);
    vec![
        summary.interval.map(|interval| interval.value),
        bounds.map(|bounds| bounds.low),
        bounds.map(|bounds| bounds.high),
        Some(summary.interval.map_or(0, |interval| interval.count) as f64),
        Some(summary.count_cut_off() as f64),
    ]
}

/// Returns the value of one run, and 1 or 0 for whether it is cut off. A share is 0 or 100 %.
fn cells_of_run(summary: &Summary, run: usize) -> Vec<Option<f64>> {
    let reading = summary.readings[run];
    let unit = if summary.figure.is_share() { 100.0 } else { 1.0 };
    vec![reading.map(|it| unit * it.value), reading.map(|it| u8::from(it.is_cut_off).into())]
}

/// Formats a number with at most six decimals, which hides the rounding errors of sums.
pub fn plain(number: f64) -> String {
    format!("{number:.6}").trim_end_matches('0').trim_end_matches('.').to_owned()
}
