//! The first rows of a comparison: the shares of runs that fail, that break each property or expectation, that have no verdict, and whose
//! end has cut off their measures. Each run has the outcome that `run` and `sweep` give it.

use super::Named;
use crate::story::verdicts::{affirmed, condition_words};
use pessimist_check::measures::{Figure, Reading, Summary};
use pessimist_check::{Claim, Later, Property, Ruling, condition_of};
use pessimist_explore::{
    NamedClaim, NoVerdict, Repeatable, RunOutcome, Vigilance, broken_guarantees, cut_off, needed_end, shown_claims,
    unexpected,
};
use pessimist_node::{SimTime, SortedSet};
use pessimist_scenario::{CheckedRun, Scenario, describe_skip, expected_failure};
use pessimist_trace::cut;
use std::sync::LazyLock;

/// Maximum width of an expectation in the label of its row. Our choice: the table must still have room for two columns.
const WIDEST_CLAIM: usize = 26;

/// The row that stands in place of all the rows of broken properties if there are none.
static BREAKS_ANY: Figure =
    Figure::share("runs_that_break_a_promise_percent", "runs that break one of their properties %");

pub static FAILS: Figure = Figure::share("runs_that_fail_percent", "runs that fail %");
pub static UNJUDGED: Figure = Figure::share("runs_with_nothing_to_judge_percent", "runs with nothing to judge %");
pub static TOO_SHORT: Figure = Figure::share("runs_too_short_percent", "runs too short to judge %");
pub static STARVING: Figure = Figure::share("runs_that_may_starve_percent", "runs in which a call may starve %");
pub static CUT_OFF: Figure = Figure::share("runs_that_end_early_percent", "runs that end early %");

pub const CUT_OFF_MEANING: &str = "Such a run ends while a fault is still in force, or while the nodes are still at work. So its \
    measures may be wrong: a call that is still open counts as unanswered, and a wait counts only until the end.";

/// For each property, the share of runs that break it.
static BREAKS: LazyLock<Vec<Figure>> = LazyLock::new(|| {
    let figure = |property: &Property| breaking_share(property.name(), property.name());
    Property::ALL.iter().map(figure).collect()
});

/// Creates the figure for the runs that break something. Its texts stay until the process ends, like constants.
fn breaking_share(key: &str, words: &str) -> Figure {
    Figure::share(format!("runs_that_break_{key}_percent").leak(), format!("runs that break {words} %").leak())
}

/// The properties and the other expectations of all compared scenarios.
pub struct Checks {
    /// Each of these is checked in every scenario, so that a variant also shows what its base expects.
    properties: SortedSet<Property>,
    expectations: Vec<Row>,
    /// For each scenario, the claims that its runs are judged for besides its own requirements.
    shown: Vec<Vec<NamedClaim>>,
}

/// The row of an expectation that is no property.
struct Row {
    claim: Claim,
    words: String,
    figure: &'static Figure,
    /// The indexes of the scenarios that have this expectation.
    scenarios: Vec<usize>,
}

/// The result of the checks in one run.
pub struct Checked {
    outcome: RunOutcome,
    properties: SortedSet<Property>,
    /// For each of [`Checks::expectations`], whether it is broken; `None` if the run's scenario does not have it.
    expectations: Vec<Option<bool>>,
    /// A later end, if this one has cut off the run's measures or a claim.
    pub needed_end: Option<SimTime>,
    /// The position of each fault that has done nothing, with a sentence about it.
    pub missed_faults: Vec<(usize, String)>,
}

/// The first rows of each scenario.
pub struct FirstRows {
    pub summaries: Vec<Vec<Summary>>,
    /// The rows of the properties and expectations that some run breaks, each with its subject in words.
    pub broken: Vec<(&'static Figure, String)>,
}

impl Checks {
    pub fn from_scenarios(scenarios: &[Named]) -> Self {
        let mut checks = Checks { properties: SortedSet::new(), expectations: Vec::new(), shown: Vec::new() };
        let mut named_properties = SortedSet::new();

        for (index, (_, scenario)) in scenarios.iter().enumerate() {
            for expectation in &scenario.expect {
                let claim = &expectation.claim;
                if let Claim::Holds(property) | Claim::Violated(property) = affirmed(claim) {
                    named_properties.insert(*property);
                    checks.properties.extend(property.parts().iter().copied());
                } else if let Some(wish) = expected_failure(claim) {
                    checks.add_row(index, &wish, claim_words(scenario, &wish, &expectation.text));
                } else if !scenario.is_plot(claim) {
                    checks.add_row(index, claim, claim_words(scenario, claim, &expectation.text));
                }
            }
        }

        let properties = named_properties.iter().chain(&checks.properties);
        let claims: Vec<NamedClaim> = properties.map(|it| (Claim::Holds(*it), it.to_string())).collect();
        checks.shown =
            scenarios.iter().map(|(_, scenario)| [shown_claims(scenario), claims.clone()].concat()).collect();
        checks
    }

    fn add_row(&mut self, scenario: usize, claim: &Claim, words: String) {
        if let Some(row) = self.expectations.iter_mut().find(|row| row.claim == *claim) {
            return row.scenarios.push(scenario);
        }

        // The number keeps two keys apart whose claims differ only in signs, such as < and >.
        let parts = words.split(|letter: char| !letter.is_alphanumeric()).filter(|part| !part.is_empty());
        let key = format!("{}_{}", self.expectations.len() + 1, Vec::from_iter(parts).join("_"));
        let figure = Box::leak(Box::new(breaking_share(&key, &cut(&words, WIDEST_CLAIM, ".."))));
        self.expectations.push(Row { claim: claim.clone(), words, figure, scenarios: vec![scenario] });
    }

    /// Finishes the judgement of a run of the scenario with this index.
    pub fn check(&self, index: usize, repeatable: Repeatable<'_>, run: &mut CheckedRun) -> Checked {
        let outcome = repeatable.finish(&mut *run, &self.shown[index], Vigilance::Quick);
        let (scenario, judge) = (repeatable.scenario, &run.judge);

        let mut properties: SortedSet<Property> = unexpected(scenario, judge).map(|it| it.promise).collect();
        properties.extend(broken_guarantees(scenario, judge).iter().map(|it| it.promise));
        properties.extend(self.properties.iter().filter_map(|property| Some(judge.violation(*property)?.promise)));

        let is_broken =
            |row: &Row| row.scenarios.contains(&index).then(|| judge.ruling(&row.claim, run.end).0 == Ruling::Broken);
        let expectations = self.expectations.iter().map(is_broken).collect();

        let needed_end = needed_end(judge).max(cut_off(scenario, &*run).map(|cut| cut.until));
        let missed_faults =
            judge.details().skipped_faults.iter().map(|&(rule, skip)| (rule, describe_skip(scenario, rule, skip)));
        Checked { outcome, properties, expectations, needed_end, missed_faults: missed_faults.collect() }
    }

    /// Returns the rows that are not zero everywhere. `scenarios` has the runs of each scenario.
    pub fn first_rows(&self, scenarios: &[Vec<&Checked>]) -> FirstRows {
        let mut rows = FirstRows { summaries: scenarios.iter().map(|_| Vec::new()).collect(), broken: Vec::new() };

        let has_failures =
            rows.add_if_any(scenarios, &FAILS, &|run| Some(matches!(run.outcome, RunOutcome::Broken(_))));
        for property in Property::ALL {
            let figure = &BREAKS[*property as usize];
            if rows.add_if_any(scenarios, figure, &|run| Some(run.properties.contains(property))) {
                rows.broken.push((figure, property.to_string()));
            }
        }
        for (index, row) in self.expectations.iter().enumerate() {
            if rows.add_if_any(scenarios, row.figure, &|run| run.expectations[index]) {
                rows.broken.push((row.figure, row.words.clone()));
            }
        }
        if rows.broken.is_empty() && !has_failures {
            rows.add(scenarios, &BREAKS_ANY, &|_| Some(false));
        }

        for figure in [&TOO_SHORT, &STARVING, &UNJUDGED] {
            rows.add_if_any(scenarios, figure, &|run| Some(run.row_without_verdict() == Some(figure.name)));
        }
        rows.add_if_any(scenarios, &CUT_OFF, &|run| Some(run.needed_end.is_some()));
        rows
    }
}

impl Checked {
    /// Returns the name of the row that counts this run, if it has no verdict.
    fn row_without_verdict(&self) -> Option<&'static str> {
        match self.outcome {
            // A comparison of measures needs no expectation.
            RunOutcome::Held | RunOutcome::Broken(_) | RunOutcome::NotJudged(NoVerdict::NothingChecked) => None,
            RunOutcome::NotJudged(NoVerdict::TooShort(_, Later::Starving)) => Some(STARVING.name),
            RunOutcome::NotJudged(NoVerdict::TooShort(..) | NoVerdict::Stopped) => Some(TOO_SHORT.name),
            RunOutcome::NotJudged(NoVerdict::NothingToJudge(_)) => Some(UNJUDGED.name),
        }
    }

    pub fn breaks_something(&self) -> bool {
        !self.properties.is_empty() || self.expectations.contains(&Some(true))
    }
}

/// Says whether something has happened in a run; `None` if the question does not apply to it.
type Happened<'a> = dyn Fn(&Checked) -> Option<bool> + 'a;

impl FirstRows {
    fn add(&mut self, scenarios: &[Vec<&Checked>], figure: &'static Figure, happened: &Happened<'_>) {
        for (summaries, runs) in self.summaries.iter_mut().zip(scenarios) {
            let values = runs.iter().map(|run| happened(run).map(|yes| Reading::exact(u8::from(yes).into())));
            summaries.push(figure.summary(values.collect()));
        }
    }

    /// Adds a row if it counts any run. Returns whether it does.
    fn add_if_any(&mut self, scenarios: &[Vec<&Checked>], figure: &'static Figure, happened: &Happened<'_>) -> bool {
        let counts_any = scenarios.iter().flatten().any(|run| happened(run) == Some(true));
        if counts_any {
            self.add(scenarios, figure, happened);
        }
        counts_any
    }
}

/// Names a claim for a reader: a condition by its words, and any other claim as it is `written`.
fn claim_words(scenario: &Scenario, claim: &Claim, written: &str) -> String {
    match (claim, condition_of(claim)) {
        (Claim::Always(_) | Claim::Eventually { within: None, .. }, Some(condition)) => {
            format!("\"{}\"", condition_words(&scenario.plan.cluster, condition))
        }
        _ => written.to_owned(),
    }
}
