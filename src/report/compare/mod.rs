//! Scenarios and variants side by side: their measures with confidence intervals, curves over the values of a setting, or a
//! card for those who decide.
//!
//! All run with the same seeds. The compared value is a measure's mean over the seeds, or a percentile of all their operations. If two intervals do not overlap, the output marks
//! which value is larger. This rule is cautious: values with overlapping intervals may differ too, and more seeds can show it.

mod card;
mod charts;
mod curves;
mod distributions;
mod json;
mod outcomes;
mod parts;
mod results;
mod runs;
mod sheet;
mod table;

pub use card::Choices;
pub use charts::{plot, svg};
pub use curves::{Curves, Plotted};
pub use distributions::Distributions;
pub use json::json;
pub use outcomes::Checks;
pub use parts::{By, Division, part_tables};
pub use results::{Candidates, Results};
pub use runs::RunResults;
pub(crate) use runs::end_of_waits;
pub use sheet::sheet;
pub use table::table;

use pessimist_check::measures::{Interval, short};

/// A scenario or a variant, with the scenario's name on the command line.
pub type Named = (String, pessimist_scenario::Scenario);

/// The beginning of a sentence that lists runs.
const CUT_OFF_WAIT: &str = "A + marks a lower bound: a wait was not over at the end of";

/// Formats a mean or a quantile: `21.5`, or `900+` for a lower bound.
pub fn estimate(interval: Option<Interval>) -> String {
    interval.map_or_else(|| "-".to_owned(), |it| short(it.value) + if it.is_lower_bound { "+" } else { "" })
}
