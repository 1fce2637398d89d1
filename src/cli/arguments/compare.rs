//! The arguments of `compare`.

use super::seeds;
use clap::{Args, ValueEnum};
use pessimist_node::SimSpan;
use std::ops::Range;
use std::path::PathBuf;

/// `compare`
#[derive(Args, Debug)]
pub struct Compare {
    /// Scenario files, - for standard input, or built-in scenarios: one column each, compared with the first
    #[arg(value_name = "SCENARIO", required = true, num_args = 1..)]
    pub scenarios: Vec<String>,
    /// Add this variant of each scenario; may be repeated
    #[arg(long = "variant", value_name = "V", conflicts_with = "every_variant")]
    pub variants: Vec<String>,
    /// Add all variants of each scenario
    #[arg(long = "variants")]
    pub every_variant: bool,
    /// The seeds from A up to B, without B; the same for all
    #[arg(long, value_name = "A..B", value_parser = seeds)]
    pub seeds: Range<u64>,
    /// Maximum number of runs in parallel [default: all cores]
    #[arg(long, value_name = "N")]
    pub jobs: Option<usize>,
    /// Output format: a table, one JSON object per scenario or variant, a picture, or a page
    #[arg(long, default_value = "text")]
    pub format: Comparison,
    /// Write to this file instead of standard output
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Draw the numbers below the table
    #[arg(long)]
    pub plot: bool,
    /// Draw with plain ASCII only
    #[arg(long)]
    pub ascii: bool,
    /// In JSON, add the value for each seed
    #[arg(long)]
    pub values: bool,
    /// Measure the operations of each client, of each site, or of each span of time separately
    #[arg(long, value_name = "client|site|T", value_parser = by, conflicts_with = "plot")]
    pub by: Option<By>,
    /// Print a page for those who decide: what each choice costs a month, how long users wait, and what is lost if a site or a provider
    /// vanishes. Prices stand in the scenario: see help scenario
    #[arg(long, conflicts_with_all = ["by", "plot", "values"])]
    pub card: bool,
    /// With --card: what vanishes returns after this time with its data, instead of never
    #[arg(long, value_name = "T", requires = "card")]
    pub outage: Option<SimSpan>,
}

/// The parts of runs to measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum By {
    /// Each client.
    Client,
    /// Each site.
    Site,
    /// Spans of this length.
    Span(SimSpan),
}

impl std::fmt::Display for By {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            By::Client => f.write_str("client"),
            By::Site => f.write_str("site"),
            // Without spaces, so that it is one word on the command line.
            By::Span(span) => f.write_str(&span.to_string().replace(' ', "")),
        }
    }
}

/// Reads `client`, `site` or `10s`.
fn by(text: &str) -> Result<By, String> {
    match text {
        "client" => Ok(By::Client),
        "site" => Ok(By::Site),
        _ => match text.parse() {
            Ok(SimSpan::ZERO) | Err(_) => Err("expected client, site, or a span of time such as 10s".to_owned()),
            Ok(span) => Ok(By::Span(span)),
        },
    }
}

/// Output formats of `compare`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Comparison {
    /// A table, for people.
    Text,
    /// For programs: one JSON object per line.
    Json,
    /// Dots with error bars, for slides.
    Svg,
    /// A page to print or to paste into a report; only with --card.
    Html,
}
