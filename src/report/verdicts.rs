//! The results of a scenario's expectations in a run, and the violations to show.

use pessimist_check::{Claim, Judge, Property, Ruling, Verdict, Violation};
use pessimist_explain::Standing;
use pessimist_explore::unexpected;
use pessimist_scenario::{RecordedRun, Scenario};

/// Describes each expectation that was judged, and its result. With `verbose`, promises that consist of several are
/// listed one by one.
pub fn standings(rulings: &[(Ruling, Verdict)], opened: &RecordedRun, verbose: bool) -> Vec<(Standing, String)> {
    let mut told = Vec::new();
    for (ruling, verdict) in rulings {
        match verdict.claim {
            _ if !matches!(ruling, Ruling::Held | Ruling::Broken) => {}
            Claim::Holds(promise) if verdict.holds && promise.parts().len() > 1 => {
                let is_judged = |part: &&Property| opened.judge.judged(**part) > 0;
                let (parts, idle): (Vec<&Property>, Vec<&Property>) = promise.parts().iter().partition(is_judged);
                let one_by_one = if verbose { &parts[..] } else { &parts[..1] };
                for part in one_by_one {
                    let text = opened.judge.verdict(&Claim::Holds(**part), opened.session.end()).text;
                    told.push((Standing::Held, format!("{part}: {text}")));
                }
                let rest = parts.len() - one_by_one.len();
                if rest > 0 {
                    let promises = if rest == 1 { "promise" } else { "promises" };
                    told.push((Standing::Held, format!("{} other Raft {promises} (--verbose)", number_word(rest))));
                }
                if !idle.is_empty() {
                    let names: Vec<&str> = idle.iter().map(|part| part.name()).collect();
                    told.push((Standing::Held, format!("nothing to judge for {}", names.join(", "))));
                }
            }
            Claim::Violated(promise) if verdict.holds => {
                let mut told_of = standing(verdict);
                let seen = opened.judge.violation(promise).map(|it| it.seen.join("; ")).unwrap_or_default();
                let is_main = promise != Property::SinglePrimary;
                if !is_main && !seen.is_empty() {
                    told_of.1 += &format!("; {seen}");
                }
                told.push(told_of);
            }
            _ => told.push(standing(verdict)),
        }
    }
    told
}

/// Returns the expectations that are neither met nor broken, each with the reason.
pub fn unjudged(rulings: &[(Ruling, Verdict)]) -> Vec<String> {
    let unjudged = rulings.iter().filter(|(ruling, _)| !matches!(ruling, Ruling::Held | Ruling::Broken));
    unjudged
        .map(|(_, verdict)| match verdict.claim {
            Claim::Holds(promise) | Claim::Violated(promise) => format!("{promise}: {}", verdict.text),
            _ => verdict.text.clone(),
        })
        .collect()
}

/// Returns a small number as a word.
fn number_word(number: usize) -> String {
    let words = ["no", "one", "two", "three", "four", "five", "six"];
    words.get(number).map_or_else(|| number.to_string(), |word| (*word).to_owned())
}

/// Describes a verdict in words.
fn standing(verdict: &Verdict) -> (Standing, String) {
    let Verdict { claim, holds, text, .. } = verdict;
    let standing = if *holds { Standing::Held } else { Standing::Broken };
    match claim {
        Claim::Holds(promise) => (standing, format!("{promise}: {text}")),
        Claim::Violated(promise) if *holds => (Standing::Shown, format!("{promise} broken, as expected: {text}")),
        Claim::Violated(promise) => (standing, format!("{promise} should be broken, but was not: {text}")),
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
    let named = Property::ALL.iter().filter(|promise| promise.parts().len() == 1 && mentions(scenario, **promise));
    for violation in named.filter_map(|promise| judge.violation(*promise)) {
        if shown.iter().all(|other| other.promise != violation.promise) {
            shown.push(violation);
        }
    }
    shown
}

/// Returns whether the scenario expects the promise to be broken, or one of its claims is about the promise.
fn mentions(scenario: &Scenario, promise: Property) -> bool {
    fn about(claim: &Claim, promise: Property) -> bool {
        match claim {
            Claim::Holds(named) | Claim::Violated(named) => named.parts().contains(&promise),
            Claim::Not(claim) => about(claim, promise),
            _ => false,
        }
    }
    scenario.expect.iter().any(|expectation| about(&expectation.claim, promise))
}
