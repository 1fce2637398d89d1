//! `--by`: the measures of each client, of each site, or of each span of time.

use super::outcomes::CUT_OFF_MEANING;
use super::results::{Candidate, Candidates, common_end};
use super::{CUT_OFF_WAIT, Named, estimate};
use pessimist_check::Measures;
use pessimist_check::client_history::Call;
use pessimist_check::measures::{Summary, summaries};
use pessimist_explore::cut_off;
use pessimist_kernel::Plan;
use pessimist_node::{SimSpan, SimTime, SortedMap};
use pessimist_scenario::{CheckedRun, Place, Scenario, places};
use pessimist_trace::{Cells, cut, hung};
use std::ops::Range;

/// Maximum number of parts of a run: our choice, as many as fit on a few screens.
const MAX_PARTS: u64 = 200;

/// The columns of the table: two lines of a heading, and a figure.
const FIGURES: [(&str, &str, &str); 9] = [
    ("", "asked", "operations"),
    ("avail.", "%", "available_percent"),
    ("silent", "ms", "longest_silence_ms"),
    ("write", "p50 ms", "write_p50_ms"),
    ("write", "p99 ms", "write_p99_ms"),
    ("read", "p50 ms", "read_p50_ms"),
    ("read", "p99 ms", "read_p99_ms"),
    ("", "lost", "writes_lost"),
    ("stale", "%", "stale_reads_percent"),
];

/// The parts of runs to measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum By {
    Client,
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

/// The parts of one run.
pub struct MeasuredParts {
    parts: Vec<Measures>,
    /// A later end, if this one has cut off the figures.
    needed_end: Option<SimTime>,
}

/// The parts of a scenario's runs.
pub struct Division {
    names: Vec<String>,
    /// The part of each client, unless the runs are divided by time.
    of_client: SortedMap<String, usize>,
    span: Option<SimSpan>,
}

impl Division {
    /// Fails if the runs cannot be divided in this way.
    pub fn new(by: By, plan: &Plan) -> Result<Self, String> {
        let name = |node| plan.cluster.name(node).to_owned();
        let with_users: Vec<Place> = places(plan).into_iter().filter(|place| !place.users.is_empty()).collect();
        let (names, of_client): (Vec<String>, SortedMap<String, usize>) = match by {
            By::Client => {
                let clients = with_users.iter().flat_map(|place| &place.users).map(|node| name(*node));
                let clients: Vec<String> = clients.collect();
                (clients.clone(), clients.into_iter().enumerate().map(|(part, client)| (client, part)).collect())
            }
            By::Site if plan.topology.sites().is_empty() => {
                let text =
                    "this scenario has no sites: use --by client, or add  network: (sites: {...}, cables: {...})";
                return Err(text.to_owned());
            }
            By::Site => {
                let of_place = |(part, place): (usize, &Place)| {
                    place.users.iter().map(|node| (name(*node), part)).collect::<Vec<_>>()
                };
                let of_client = with_users.iter().enumerate().flat_map(of_place).collect();
                (with_users.iter().map(|place| place.name.clone()).collect(), of_client)
            }
            By::Span(span) => {
                let count = plan.until.0.div_ceil(span.0);
                if count > MAX_PARTS {
                    return Err(format!(
                        "--by {by} divides this run into {count} parts; at most {MAX_PARTS} are possible"
                    ));
                }
                ((0..count).map(|part| format!("from {}", SimSpan(part * span.0))).collect(), SortedMap::new())
            }
        };
        let span = if let By::Span(span) = by { Some(span) } else { None };
        Ok(Division { names, of_client, span })
    }

    pub fn measure(&self, scenario: &Scenario, run: &CheckedRun) -> MeasuredParts {
        let parts = Measures::of_parts(&run.judge, run.end, self.names.len(), &|call| self.part_of(call));
        let needed_end = cut_off(scenario, run).map(|cut| cut.until);
        MeasuredParts { parts, needed_end }
    }

    fn part_of(&self, call: &Call) -> Option<usize> {
        match self.span {
            Some(span) => Some(((call.invoked.time?.0 / span.0) as usize).min(self.names.len() - 1)),
            None => self.of_client.get(&*call.client).copied(),
        }
    }
}

impl Candidates {
    /// Summarizes each part. `runs` has the [parts](Division::measure) for each scenario and each seed.
    pub fn from_parts(
        scenarios: &[Named],
        divisions: &[Division],
        runs: Vec<Vec<MeasuredParts>>,
        seeds: Range<u64>,
    ) -> Result<Candidates, String> {
        let needed_end = common_end(scenarios, runs.iter().flatten().filter_map(|run| run.needed_end));
        let mut candidates = Vec::new();
        for (((called, scenario), division), runs) in scenarios.iter().zip(divisions).zip(runs) {
            for (part, name) in division.names.iter().enumerate() {
                let of_part: Vec<&Measures> = runs.iter().map(|run| &run.parts[part]).collect();
                let mut summaries = summaries(&of_part);
                // Messages belong to no part.
                summaries.retain(|summary| summary.figure.name != "messages_per_operation");
                candidates.push(Candidate::new(candidates.len(), called, scenario, Some(name), summaries));
            }
        }
        if candidates.iter().all(Candidate::is_without_clients) {
            return Err("there are no client operations to measure: leave out --by".to_owned());
        }
        Ok(Candidates {
            all: candidates,
            seeds,
            changes: Vec::new(),
            broken: Vec::new(),
            own: Vec::new(),
            needed_end,
        })
    }
}

/// Maximum width of the names of parts, so that all columns fit.
const NAME_WIDTH: usize = 16;

/// Returns a table for each scenario, with a line for each part.
pub fn part_tables(candidates: &Candidates) -> Vec<String> {
    let value = |candidate: &Candidate, figure: &str| {
        let summary: &Summary = candidate.summaries.iter().find(|summary| summary.figure.name == figure)?;
        summary.interval.is_some().then(|| estimate(summary.interval))
    };
    let is_used = |(.., figure): &&(&str, &str, &str)| {
        candidates.all.iter().any(|candidate| value(candidate, figure).is_some())
    };
    let columns: Vec<_> = FIGURES.iter().filter(is_used).collect();
    let line = |name: &str, cells: Vec<String>| {
        let cells: String = cells.iter().map(|cell| format!(" {cell:>6}")).collect();
        format!("{:<NAME_WIDTH$}{cells}", Cells(&cut(name, NAME_WIDTH, ".."))).trim_end().to_owned()
    };
    let mut lines: Vec<String> = candidates.changed().iter().flat_map(|changed| hung("", changed)).collect();
    for group in candidates.all.chunk_by(|one, other| one.scenario_name() == other.scenario_name()) {
        lines.extend(hung(&format!("{}  ", group[0].scenario_name()), &group[0].title));
        lines.push(line("", columns.iter().map(|column| column.0.to_owned()).collect()));
        lines.push(line("", columns.iter().map(|column| column.1.to_owned()).collect()));
        for candidate in group {
            let cells = columns.iter().map(|column| value(candidate, column.2).unwrap_or_else(|| "-".to_owned()));
            lines.push(line(candidate.part.as_deref().unwrap_or_default(), cells.collect()));
        }
        lines.push(String::new());
    }
    let seeds = candidates.seeds();
    lines.extend(hung("", &format!("Means over {seeds}, and percentiles of all their operations. An operation belongs to the time at which it begins.")));
    if candidates.all.iter().flat_map(|candidate| &candidate.summaries).any(|summary| summary.count_cut_off() > 0) {
        lines.push(format!("{CUT_OFF_WAIT} some runs."));
    }
    if candidates.needed_end.is_some() {
        lines.extend(hung("", &format!("Some runs end early. {CUT_OFF_MEANING}")));
    }
    lines
}
