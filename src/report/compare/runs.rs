//! The measured values of each run in a comparison, and the rows that summarise them.

use super::Named;
use super::outcomes::Checked;
use pessimist_check::measures::{Figure, OF_CLUSTER, Reading, Summary, summaries};
use pessimist_check::{Measure, Measures};
use pessimist_kernel::StopReason;
use pessimist_node::SimTime;
use pessimist_scenario::{CheckedRun, Scenario};
use pessimist_trace::count_of;

/// The results of one run.
pub struct RunResults {
    pub(super) checked: Checked,
    measures: Measures,
    /// Whether a node has stood for election or has led.
    pub(super) has_terms: bool,
    /// The values of [`OF_CLUSTER`].
    cluster: Vec<Option<Reading>>,
    /// For each of the scenario's own measures, its value or the reason why it has none.
    own: Vec<Result<Reading, String>>,
    /// For each of them, the sign of a mistake in its condition.
    doubts: Vec<Option<String>>,
}

impl RunResults {
    /// Evaluates a run that was [checked](super::Checks::check).
    pub fn from_run(scenario: &Scenario, run: &CheckedRun, checked: Checked, measures: Measures) -> Self {
        let end = end_of_waits(scenario, run.over, run.end);
        RunResults {
            checked,
            measures,
            has_terms: run.judge.history().count(Measure::Terms) > 0,
            cluster: OF_CLUSTER.iter().map(|figure| (figure.read)(&run.judge, end)).collect(),
            own: scenario.own_measures().iter().map(|measure| measure.read(&run.judge, end)).collect(),
            doubts: scenario.own_measures().iter().map(|measure| measure.doubt(&run.judge, end)).collect(),
        }
    }
}

/// Returns the time up to which a run shows that a wait goes on. If nothing more can happen, that is its planned end.
pub fn end_of_waits(scenario: &Scenario, over: StopReason, end: SimTime) -> SimTime {
    if over == StopReason::Quiet { end.max(scenario.plan.until) } else { end }
}

/// Returns a figure for each measure that one of the scenarios defines. Its texts stay until the process ends, like constants.
pub fn own_figures(scenarios: &[Named]) -> Vec<&'static Figure> {
    let mut figures: Vec<&'static Figure> = Vec::new();
    for measure in scenarios.iter().flat_map(|(_, scenario)| scenario.own_measures()) {
        let name = measure.name_with_unit('_');
        if figures.iter().all(|figure| figure.name != name) {
            figures.push(Box::leak(Box::new(Figure::number(name.leak(), measure.name_with_unit(' ').leak()))));
        }
    }
    figures
}

/// Returns the rows of a scenario's runs: first its `own` figures, which replace ours of the same name.
pub fn rows(scenario: &Scenario, runs: &[RunResults], own: &[&'static Figure], has_leaders: bool) -> Vec<Summary> {
    let own_row = |figure: &&'static Figure| {
        let index = scenario.own_measures().iter().position(|measure| measure.name_with_unit('_') == figure.name);
        figure.summary(runs.iter().map(|run| run.own[index?].as_ref().ok().copied()).collect())
    };
    let of_cluster = OF_CLUSTER.iter().enumerate().map(|(index, it)| {
        let applies = has_leaders || !it.is_about_leaders;
        it.figure.summary(runs.iter().map(|run| run.cluster[index].filter(|_| applies)).collect())
    });

    let ours = of_cluster.chain(summaries(&Vec::from_iter(runs.iter().map(|run| &run.measures))));
    let is_free = |row: &Summary| own.iter().all(|figure| figure.name != row.figure.name);
    own.iter().map(own_row).chain(ours.filter(is_free)).collect()
}

/// Returns a sentence for each fault that has done nothing in some of these runs, and for each own measure that some of them lack.
pub fn notes(scenario: &Scenario, runs: &[RunResults]) -> Vec<String> {
    let sentence = |texts: Vec<String>| match texts.len() {
        0 => None,
        count if count == runs.len() => Some(format!("{}.", texts[0])),
        count => Some(format!("in {count} of {}, {}.", count_of(runs.len(), "run"), texts[0])),
    };

    let of_fault = |rule: usize| {
        let missed = runs.iter().flat_map(|run| &run.checked.missed_faults);
        missed.filter(|(other, _)| *other == rule).map(|(_, text)| text.clone()).collect()
    };
    let of_measure = scenario.own_measures().iter().enumerate().map(|(index, measure)| {
        let reasons = runs.iter().filter_map(|run| run.own[index].as_ref().err());
        reasons.map(|why| format!("{} has no value: {why}", measure.name)).collect()
    });

    let mut notes: Vec<String> =
        (0..scenario.plan.rules.len()).map(of_fault).chain(of_measure).filter_map(sentence).collect();
    for (index, measure) in scenario.own_measures().iter().enumerate() {
        let doubt = runs[0].doubts[index].as_ref().filter(|_| runs.iter().all(|run| run.doubts[index].is_some()));
        notes.extend(doubt.map(|doubt| format!("{} may measure nothing: {doubt}.", measure.name)));
    }
    notes.dedup();
    notes
}
