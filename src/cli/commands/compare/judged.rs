//! Results of a comparison other than the clients' measures: which promises runs break, how many had nothing to judge, and the leaders, for
//! scenarios without client operations.

use pessimist_check::measures::{Figure, Summary};
use pessimist_check::{Claim, Measure, Property};
use pessimist_explore::{unexpected, unjudged};
use pessimist_node::SortedSet;
use pessimist_scenario::{CheckedRun, Scenario};
use std::sync::LazyLock;

/// The share of runs that break any promise; the first row.
static BREAKS_ANY: Figure =
    Figure::share("runs_that_break_a_promise_percent", "runs that break one of their promises %");

/// For each promise, the share of runs that break it.
static BREAKS: LazyLock<Vec<Figure>> = LazyLock::new(|| {
    let figure = |promise: &Property| {
        // Allocated once per process, like a constant.
        let name = format!("runs_that_break_{promise}_percent").leak();
        Figure::share(name, format!("runs that break {promise} %").leak())
    };
    Property::ALL.iter().map(figure).collect()
});

/// For documents: the mean number of edits that a device hides although their authors had not heard that they were removed.
static EDITS_LOST: Figure = Figure::number("honest_edits_lost", Measure::HonestEditsLost.words());

static UNJUDGED: Figure = Figure::share("runs_with_nothing_to_judge_percent", "runs with nothing to judge %");

/// Measures for scenarios without client operations.
static WITHOUT_CLIENTS: [Figure; 5] = [
    Figure::number("elections", Measure::Elections.words()),
    Figure::number("leaders", Measure::Leaders.words()),
    Figure::number("messages", Measure::Sent.words()),
    Figure::number("leaderless_ms", Measure::LeaderlessMs.words()),
    Figure::number("longest_leaderless_ms", Measure::LongestLeaderlessMs.words()),
];

/// The results of one run.
pub struct RunResults {
    broken: SortedSet<Property>,
    /// `None` if no device declares which changes it shows.
    edits_lost: Option<f64>,
    is_unjudged: bool,
    without_clients: [Option<f64>; 5],
}

impl RunResults {
    /// Evaluates a run for the promises of its scenario and for `others`, those that the compared scenarios expect.
    pub fn of(scenario: &Scenario, judged: &CheckedRun, others: &SortedSet<Property>) -> Self {
        let judge = &judged.judge;
        let mut broken: SortedSet<Property> =
            unexpected(scenario, judge).map(|violation| violation.promise).collect();
        broken
            .extend(others.iter().filter_map(|promise| judge.violation(*promise)).map(|violation| violation.promise));
        let count = |measure| judge.history().count(measure) as f64;
        let has_leaders = judge.history().count(Measure::Terms) > 0;
        let of_leaders = |number: f64| has_leaders.then_some(number);
        let without_clients = [
            of_leaders(count(Measure::Elections)),
            of_leaders(count(Measure::Leaders)),
            Some(count(Measure::Sent)),
            of_leaders(count(Measure::LeaderlessMs)),
            of_leaders((judge.history().longest_leaderless(judged.end).0 / 1_000_000) as f64),
        ];
        let shows_changes = judge.judged(Property::Authorised) > 0;
        let edits_lost = shows_changes.then(|| judge.count(Measure::HonestEditsLost) as f64);
        RunResults { broken, edits_lost, is_unjudged: !unjudged(scenario, judged).is_empty(), without_clients }
    }
}

/// Returns the promises in a scenario's expectations: all compared scenarios are checked for all of them.
pub fn promises(scenario: &Scenario) -> SortedSet<Property> {
    fn named(claim: &Claim) -> Option<Property> {
        match claim {
            Claim::Holds(promise) | Claim::Violated(promise) => Some(*promise),
            Claim::Not(claim) => named(claim),
            _ => None,
        }
    }
    let named = scenario.expect.iter().filter_map(|expectation| named(&expectation.claim));
    named.flat_map(|promise| promise.parts().iter().copied()).collect()
}

/// Returns the first rows for each scenario or variant: one for each promise that any of them breaks, and the share of runs that had
/// nothing to judge, if there are any.
pub fn first_rows(worlds: &[Vec<RunResults>]) -> Vec<Vec<Summary>> {
    let broken: SortedSet<Property> = worlds.iter().flatten().flat_map(|run| run.broken.iter().copied()).collect();
    let is_unjudged = worlds.iter().flatten().any(|run| run.is_unjudged);
    let share = |runs: &[RunResults], figure: &'static Figure, happened: &dyn Fn(&RunResults) -> bool| {
        figure.summary(runs.iter().map(|run| Some(f64::from(u8::from(happened(run))))).collect())
    };
    let rows = |runs: &Vec<RunResults>| {
        let mut rows: Vec<Summary> = match broken.len() {
            0 => vec![share(runs, &BREAKS_ANY, &|_| false)],
            _ => broken
                .iter()
                .map(|promise| share(runs, &BREAKS[*promise as usize], &|run| run.broken.contains(promise)))
                .collect(),
        };
        rows.push(EDITS_LOST.summary(runs.iter().map(|run| run.edits_lost).collect()));
        rows.extend(is_unjudged.then(|| share(runs, &UNJUDGED, &|run| run.is_unjudged)));
        rows
    };
    worlds.iter().map(rows).collect()
}

/// Returns the rows for a scenario without client operations.
pub fn without_clients(runs: &[RunResults]) -> Vec<Summary> {
    let row = |(place, figure): (usize, &'static Figure)| {
        figure.summary(runs.iter().map(|run| run.without_clients[place]).collect())
    };
    WITHOUT_CLIENTS.iter().enumerate().map(row).collect()
}
