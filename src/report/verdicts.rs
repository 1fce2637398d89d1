//! The results of a scenario's expectations in a run, and the violations to show.

use pessimist_check::{Claim, Judge, Property, Ruling, Verdict, Violation};
use pessimist_explain::Standing;
use pessimist_explore::unexpected;
use pessimist_scenario::{RecordedRun, Scenario};

/// Describes each expectation that was judged, and its result. With `verbose`, promises that consist of several are
/// listed one by one.
pub fn standings(rulings: &[(Ruling, Verdict)], opened: &RecordedRun, verbose: bool) -> Vec<(Standing, String)> {
    let mut lines = Vec::new();
    for (ruling, verdict) in rulings {
        match verdict.claim {
            _ if !matches!(ruling, Ruling::Held | Ruling::Broken) => {}
            Claim::Holds(property) if verdict.holds && property.parts().len() > 1 => {
                let is_judged = |part: &&Property| opened.judge.judged(**part) > 0;
                let (parts, idle): (Vec<&Property>, Vec<&Property>) = property.parts().iter().partition(is_judged);
                let one_by_one = if verbose { &parts[..] } else { &parts[..1] };
                for part in one_by_one {
                    let text = opened.judge.verdict(&Claim::Holds(**part), opened.session.end()).text;
                    lines.push((Standing::Held, format!("{part}: {text}")));
                }
                let rest = parts.len() - one_by_one.len();
                if rest > 0 {
                    let promises = if rest == 1 { "promise" } else { "promises" };
                    lines.push((Standing::Held, format!("{} other Raft {promises} (--verbose)", number_word(rest))));
                }
                if !idle.is_empty() {
                    let names: Vec<&str> = idle.iter().map(|part| part.name()).collect();
                    lines.push((Standing::Held, format!("nothing to judge for {}", names.join(", "))));
                }
            }
            Claim::Violated(property) if verdict.holds => {
                let mut line = standing(verdict);
                let seen = opened.judge.violation(property).map(|it| it.seen.join("; ")).unwrap_or_default();
                let is_main = property != Property::SinglePrimary;
                if !is_main && !seen.is_empty() {
                    line.1 += &format!("; {seen}");
                }
                lines.push(line);
            }
            _ => lines.push(standing(verdict)),
        }
    }
    lines
}

/// Returns the expectations that are neither met nor broken, each with the reason.
pub fn unjudged(rulings: &[(Ruling, Verdict)]) -> Vec<String> {
    let unjudged = rulings.iter().filter(|(ruling, _)| !matches!(ruling, Ruling::Held | Ruling::Broken));
    unjudged
        .map(|(_, verdict)| match verdict.claim {
            Claim::Holds(property) | Claim::Violated(property) => format!("{property}: {}", verdict.text),
            _ => verdict.text.clone(),
        })
        .collect()
}

fn number_word(number: usize) -> String {
    let words = ["no", "one", "two", "three", "four", "five", "six"];
    words.get(number).map_or_else(|| number.to_string(), |word| (*word).to_owned())
}

fn standing(verdict: &Verdict) -> (Standing, String) {
    let Verdict { claim, holds, text, .. } = verdict;
    let standing = if *holds { Standing::Held } else { Standing::Broken };
    match claim {
        Claim::Holds(property) => (standing, format!("{property}: {text}")),
        Claim::Violated(property) if *holds => (Standing::Shown, format!("{property} broken, as expected: {text}")),
        Claim::Violated(property) => (standing, format!("{property} should be broken, but was not: {text}")),
        // The scenario is meant to show a moment at which the condition is false.
        Claim::Not(inner) if *holds && matches!(**inner, Claim::Always(_)) => (Standing::Shown, text.clone()),
        _ => (standing, text.clone()),
    }
}

/// Returns the violations to show: first those that make the run a failure, then those that the scenario is meant to
/// show. Promises that are judged only at the end of a run are included only if the scenario mentions them.
pub fn shown_violations(scenario: &Scenario, judge: &Judge) -> Vec<Violation> {
    let failures = unexpected(scenario, judge).cloned();
    let mut shown: Vec<Violation> = failures.collect();
    let named = Property::ALL.iter().filter(|property| property.parts().len() == 1 && mentions(scenario, **property));
    for violation in named.filter_map(|property| judge.violation(*property)) {
        if shown.iter().all(|other| other.promise != violation.promise) {
            shown.push(violation);
        }
    }
    shown
}

/// Returns whether the scenario expects the promise to be broken, or one of its claims is about the promise.
fn mentions(scenario: &Scenario, property: Property) -> bool {
    fn about(claim: &Claim, property: Property) -> bool {
        match claim {
            Claim::Holds(named) | Claim::Violated(named) => named.parts().contains(&property),
            Claim::Not(claim) => about(claim, property),
            _ => false,
        }
    }
    scenario.expect.iter().any(|expectation| about(&expectation.claim, property))
}
