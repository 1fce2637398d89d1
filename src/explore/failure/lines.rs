//! Failures as lines of text. The files of sweeps store these lines, so their form stays.

use super::{EndedRun, NoVerdict, RunFailure, RunOutcome, needed_end};
use pessimist_check::{Later, Ruling, Violation};
use pessimist_kernel::StopReason;
use pessimist_node::SimSpan;
use pessimist_scenario::{CheckedRun, Expectation, Scenario};

/// The beginnings of the lines of runs that have no verdict.
pub(crate) const STOPPED: &str = "STOPPED ";
pub(crate) const TOO_SHORT: &str = "TOO SHORT";
pub(crate) const UNDECIDED: &str = "NOT JUDGED";
pub(crate) const STARVING: &str = "STARVING?";

impl RunOutcome {
    /// Describes the outcome of this run as a sweep lists it; `None` if the run has held.
    pub fn describe<'a>(&self, scenario: &Scenario, run: impl Into<EndedRun<'a>>) -> Option<String> {
        let run = run.into();
        match self {
            RunOutcome::Held => None,
            RunOutcome::Broken(failure) => Some(failure.describe(scenario, run)),
            RunOutcome::NotJudged(reason) => Some(reason.describe(scenario, run)),
        }
    }
}

impl NoVerdict {
    fn describe(self, scenario: &Scenario, run: EndedRun<'_>) -> String {
        let too_short = &run.judge.hindsight().too_short;
        let until = SimSpan(needed_end(run.judge).unwrap_or(run.end).0);
        match self {
            NoVerdict::NothingToJudge(index) => RunFailure::Unjudged(index).describe(scenario, run),
            NoVerdict::NothingChecked => {
                Unjudged { claim: "the scenario", why: "it requires nothing, and no other check applies" }.to_string()
            }
            NoVerdict::Stopped if run.over == StopReason::Events => {
                format!("{STOPPED}at {} s: it has used up its {} events", run.end, scenario.plan.max_events)
            }
            NoVerdict::Stopped => format!("{STOPPED}at {} s: time stands still", run.end),
            NoVerdict::TooShort(index, Later::Starving) => {
                format!("{STARVING} {}", run.judge.verdict(&too_short[index].claim, run.end).text)
            }
            NoVerdict::TooShort(index, Later::Postponed) => {
                let claim = &too_short[index].name;
                format!("{TOO_SHORT}: the run ends before it can judge {claim}, whose fault or request comes late")
            }
            NoVerdict::TooShort(index, Later::Open) => {
                let claim = &too_short[index].name;
                format!(
                    "{TOO_SHORT}: the nodes are still waiting for a timer, a message or a repair. {claim} may be met by {until}"
                )
            }
            NoVerdict::TooShort(..) => {
                format!(
                    "{TOO_SHORT}: the expectations are met if the run goes on until {until} without new faults and requests"
                )
            }
        }
    }
}

impl RunFailure {
    /// Like [`RunFailure::describe`], but also names a violation that only the end of the run shows.
    pub(crate) fn headline(&self, scenario: &Scenario, run: &CheckedRun) -> String {
        self.violation(scenario, &run.judge)
            .map_or_else(|| self.describe(scenario, run), |violation| describe(&violation))
    }

    /// Describes the failure in one line. If the run had nothing to judge, each such expectation has a line.
    pub fn describe<'a>(&self, scenario: &Scenario, run: impl Into<EndedRun<'a>>) -> String {
        let run = run.into();
        match self {
            RunFailure::Endless => "the run does not end".to_owned(),
            RunFailure::Broken(violation) => describe(violation),
            RunFailure::Missed(index) => {
                let Expectation { text, claim, .. } = &scenario.expect[*index];
                let (ruling, verdict) = run.judge.ruling(claim, run.end);
                let word = if ruling == Ruling::Broken { "BROKEN" } else { UNDECIDED };
                format!("{word} {text}: {}", verdict.text)
            }
            RunFailure::Unjudged(_) => {
                let required = scenario.expect.iter().filter(|expectation| !scenario.is_plot(&expectation.claim));
                let lines = required.filter_map(|expectation| {
                    let why = run.judge.lack(&expectation.claim, run.end)?;
                    Some(Unjudged { claim: &expectation.text, why: &why }.to_string())
                });
                lines.collect::<Vec<_>>().join("\n")
            }
            RunFailure::Unelected(_) => "a node leads without a majority".to_owned(),
        }
    }
}

/// Returns the indices of the expectations for which the run gave nothing to judge, each with the reason.
pub fn unjudged(scenario: &Scenario, judged: &CheckedRun) -> Vec<(usize, String)> {
    let nothing = |(index, expectation): (usize, &Expectation)| {
        let (ruling, verdict) = judged.judge.ruling(&expectation.claim, judged.end);
        (ruling == Ruling::NothingToJudge).then_some((index, verdict.text))
    };
    scenario.expect.iter().enumerate().filter_map(nothing).collect()
}

/// An expectation that had nothing to judge in a run. Its text line can be parsed again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Unjudged<'a> {
    pub claim: &'a str,
    pub why: &'a str,
}

const UNJUDGED: &str = "NOTHING TO JUDGE ";
const BECAUSE: &str = " because ";

impl<'a> Unjudged<'a> {
    /// Parses a line of [`RunFailure::describe`]. Returns `None` if the line describes a failure.
    pub fn read(line: &'a str) -> Option<Self> {
        let (claim, why) = line.strip_prefix(UNJUDGED)?.rsplit_once(BECAUSE)?;
        Some(Unjudged { claim, why })
    }
}

impl std::fmt::Display for Unjudged<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{UNJUDGED}{}{BECAUSE}{}", self.claim, self.why)
    }
}

fn describe(violation: &Violation) -> String {
    format!("BROKEN {} at {}: {}", violation.promise, violation.event, violation.headline)
}
