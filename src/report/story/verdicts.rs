//! The results of a scenario's expectations in a run, and the violations to show.

#[cfg(test)]
mod tests;

use pessimist_check::{Claim, Judge, Miss, Property, Ruling, State, Verdict, Violation, condition_of};
use pessimist_explain::{Breach, Judgement, Standing, Subject, distinct};
use pessimist_explore::{broken_guarantees, unexpected, without_expectations};
use pessimist_node::{Cluster, EventId, leader_words, words_of};
use pessimist_scenario::{Expectation, RecordedRun, Scenario};
use pessimist_trace::{count_of, listed};

/// Describes each expectation that was judged, and whether it was met. With `verbose`, promises that consist of several are listed one by
/// one. Without it, the scenario's own tests appear only if they fail.
///
/// A promise that was kept is held, whatever the scenario expects. Each expectation that makes the run fail is broken.
pub fn judgements(
    scenario: &Scenario,
    rulings: &[(Ruling, Verdict)],
    opened: &RecordedRun,
    verbose: bool,
) -> Vec<Judgement> {
    let mut results = rulings.to_vec();
    results.retain(|(_, verdict)| verdict.holds || !scenario.is_only_plot(&verdict.claim));
    for result in results.iter_mut().filter(|(ruling, it)| *ruling == Ruling::Broken && scenario.is_plot(&it.claim)) {
        // The protocol does not guarantee a property of the plot, so its violation is only shown.
        let happened = match &result.1.claim {
            Claim::Holds(property) => Claim::Violated(*property),
            planned_failure => wished(planned_failure),
        };
        *result = opened.judge.ruling(&happened, opened.session.end());
    }

    if scenario.is_changed() {
        results.retain(|(_, it)| is_promise(&it.claim) || it.holds || !scenario.is_plot(&it.claim));
        // Neither two leaders at once nor a missed property of the plot is a broken promise, so these verdicts stay as they are.
        let is_only_shown = |claim: &Claim| match claim {
            Claim::Violated(property) => {
                *property == Property::SinglePrimary || scenario.is_plot(&Claim::Holds(*property))
            }
            _ => false,
        };
        let to_turn = results.iter_mut().filter(|(_, it)| !is_only_shown(&it.claim));
        to_turn.for_each(|result| *result = as_happened(opened, result));
    }
    for result in results.iter_mut().filter(|(_, it)| matches!(it.claim, Claim::Violated(_)) && !it.holds) {
        *result = as_happened(opened, result);
    }
    results.retain(|(_, verdict)| verbose || !verdict.holds || !is_own_test(scenario, &verdict.claim));
    for result in results.iter_mut().filter(|(_, it)| is_saved_miss(scenario, &it.claim) && !it.holds) {
        *result = opened.judge.ruling(affirmed(&result.1.claim), opened.session.end());
    }

    let mut all = described(&results, opened, verbose);
    all.extend(absent_failures(scenario, rulings));
    if let Some(panic) = opened.session.panic() {
        let reason = format!("the protocol's code fails at {}", panic.event);
        all.push(Judgement::new(Standing::Broken, Subject::Claim, reason));
    }
    all
}

/// Returns a verdict for each expectation of a failure that has not happened. The verdict on the property itself is "held", so without
/// this one nothing would show why the run has failed.
fn absent_failures(scenario: &Scenario, rulings: &[(Ruling, Verdict)]) -> Vec<Judgement> {
    let who = if scenario.is_changed() { "the unchanged scenario" } else { "the scenario" };
    let unmet = rulings.iter().filter(|(ruling, it)| *ruling == Ruling::Broken && !scenario.is_plot(&it.claim));

    let absent = unmet.filter_map(|(_, verdict)| expected_break(scenario, &verdict.claim));
    let reasons =
        absent.map(|what| format!("only an expectation: {who} expects to break {what}, and this run does not"));
    reasons.map(|reason| Judgement::new(Standing::Broken, Subject::Claim, reason)).collect()
}

/// Names the property or condition that a claim expects to be broken, if its verdict is shown by what has happened.
fn expected_break(scenario: &Scenario, claim: &Claim) -> Option<String> {
    let is_changed = scenario.is_changed();
    match (claim, affirmed(claim)) {
        (Claim::Violated(property), _) => Some(property.to_string()),
        (Claim::Not(_), Claim::Holds(property)) if is_changed => Some(property.to_string()),
        (Claim::Not(_), Claim::Always(invariant)) if is_changed => {
            Some(format!("\"{}\"", condition_words(&scenario.plan.cluster, &invariant.that)))
        }
        _ => is_saved_miss(scenario, claim).then(|| "this condition".to_owned()),
    }
}

/// Returns the claim that a correct protocol would meet, in place of one that expects a failure.
fn wished(claim: &Claim) -> Claim {
    match affirmed(claim) {
        Claim::Violated(property) => Claim::Holds(*property),
        other => other.clone(),
    }
}

/// Returns a condition in the scenario's own words, or else as it is written.
pub(crate) fn condition_words<'a>(cluster: &'a Cluster, text: &'a str) -> &'a str {
    words_of(cluster).conditions.get(text).map_or(text, String::as_str)
}

/// Returns whether a scenario expects only that a condition or an answer is missed, as a shrunk one does.
pub(super) fn is_saved_miss(scenario: &Scenario, claim: &Claim) -> bool {
    let Claim::Not(inner) = claim else { return false };
    scenario.expect.len() == 1
        && !scenario.is_plot(claim)
        && matches!(**inner, Claim::Always(_) | Claim::Eventually { .. } | Claim::Ok(_))
}

/// Returns whether a claim is about a promise or a condition, and not about the planned course of one run.
pub(crate) fn is_promise(claim: &Claim) -> bool {
    matches!(affirmed(claim), Claim::Holds(_) | Claim::Violated(_) | Claim::Always(_))
}

/// Returns the result of a promise by what happened, also if the scenario expects it to be broken. Other results stay as they are.
pub(crate) fn as_happened(opened: &RecordedRun, result: &(Ruling, Verdict)) -> (Ruling, Verdict) {
    let claim = &result.1.claim;
    let promise = wished(claim);
    if promise == *claim || !is_promise(claim) {
        return result.clone();
    }
    opened.judge.ruling(&promise, opened.session.end())
}

/// Returns the notes on the expectations that a run may miss: those of its plot, and its guards.
pub fn remarks(scenario: &Scenario, rulings: &[(Ruling, Verdict)]) -> Vec<String> {
    let indexed = rulings.iter().enumerate().map(|(index, (ruling, verdict))| (index, *ruling, verdict));
    let missed = indexed.filter(|(.., verdict)| !verdict.holds && scenario.is_plot(&verdict.claim));

    // After a change, the planned run is of no interest, but a failure that has gone is.
    if scenario.is_changed() {
        let broken = missed.filter(|(_, ruling, _)| *ruling == Ruling::Broken);
        let kept: Vec<String> = broken.filter_map(|(.., verdict)| expected_break(scenario, &verdict.claim)).collect();
        let note = || format!("the unchanged scenario expects to break {}", listed(&kept));
        return Vec::from_iter((!kept.is_empty()).then(note));
    }

    let guards = scenario.guards();
    let (missed_guards, missed_plot): (Vec<_>, Vec<_>) = missed.partition(|(index, ..)| guards.contains(index));
    let mut notes = Vec::new();
    for (index, _, verdict) in missed_guards {
        let guard = &scenario.expect[index].text;
        notes.push(format!("this run misses Sometimes({guard}): {}. A test needs it in only one seed", verdict.text));
    }
    if !missed_plot.is_empty() {
        let effect = if scenario.lesson().is_some() { ", so the lesson is left out" } else { "" };
        notes.push(format!("this run differs from the planned one (Plot in expect:){effect}"));
    }
    notes
}

fn described(rulings: &[(Ruling, Verdict)], opened: &RecordedRun, verbose: bool) -> Vec<Judgement> {
    let mut all = Vec::new();
    for (ruling, verdict) in rulings {
        match verdict.claim {
            _ if !matches!(ruling, Ruling::Held | Ruling::Broken) => {}
            Claim::Holds(property) if verdict.holds && property.parts().len() > 1 => {
                all.extend(kept_parts(property, opened, verbose));
            }
            Claim::Violated(property @ Property::SinglePrimary) if verdict.holds => {
                // This violation has no report of its own.
                let seen = opened.judge.violation(property).into_iter().flat_map(|violation| violation.seen);
                let reason = seen.fold(verdict.text.clone(), |reason, seen| format!("{reason}; {seen}"));
                all.push(Judgement::new(Standing::Shown, Subject::Allowed, reason));
            }
            _ => all.push(judgement(verdict)),
        }
    }
    all
}

/// Returns whether a claim only tests that the scenario runs as its author has planned. It speaks of labels and limits that the reader
/// of a story has never seen.
fn is_own_test(scenario: &Scenario, claim: &Claim) -> bool {
    match affirmed(claim) {
        inner if condition_of(inner).is_some() && scenario.is_only_plot(claim) => true,
        Claim::Holds(_) | Claim::Violated(_) | Claim::Always(_) => false,
        Claim::Eventually { that: State::Meets(_), .. } => false,
        Claim::Eventually { .. } if is_saved_miss(scenario, claim) => false,
        Claim::Eventually { that, after, .. } => that.label().is_some() || after.is_some(),
        // A lesson's story tells the values that matter. Elsewhere this line can be the only one that has the value.
        Claim::Got(..) | Claim::AtMost(..) | Claim::AtLeast(..) => scenario.intro().is_some(),
        _ => true,
    }
}

/// Returns a line that counts the expectations which [`judgements`] leaves out, for the author of a scenario.
pub fn own_tests(scenario: &Scenario, rulings: &[(Ruling, Verdict)]) -> Option<Judgement> {
    let count = rulings
        .iter()
        .filter(|(ruling, verdict)| *ruling == Ruling::Held && is_own_test(scenario, &verdict.claim))
        .count();
    let reason = format!("{} of the scenario", count_of(count, "expectation"));
    (count > 0).then(|| Judgement::new(Standing::Held, Subject::Unlisted, reason))
}

/// Returns the scenario's sentences on what it shows, if this run has met every expectation and so shows it.
pub fn lesson(scenario: &Scenario, opened: &RecordedRun, rulings: &[(Ruling, Verdict)]) -> Option<String> {
    let is_met = rulings.iter().all(|(ruling, _)| *ruling == Ruling::Held)
        && failures(scenario, &opened.judge).is_empty()
        && opened.session.panic().is_none();
    scenario.lesson().filter(|_| is_met).map(str::to_owned)
}

/// Returns the notes that limit the verdicts: a longer run shows more, or the scenario expects nothing.
pub fn caveats(scenario: &Scenario, judge: &Judge) -> Vec<String> {
    // A violation shows by itself that something was checked. A log and a lesson have their own words.
    let is_quiet = failures(scenario, judge).is_empty();
    let is_own = !scenario.is_logged() && scenario.intro().is_none();
    let unchecked = (is_quiet && is_own).then(|| without_expectations(scenario, judge)).flatten();

    judge.hindsight().later_notes.iter().cloned().chain(unchecked).collect()
}

/// Returns whether a violation is two leaders at once, and the scenario expects that. An old leader may go on until it hears of the new one.
pub fn is_allowed(scenario: &Scenario, violation: &Violation) -> bool {
    let is_expected = |expectation: &Expectation| expectation.claim == Claim::Violated(Property::SinglePrimary);
    violation.promise == Property::SinglePrimary && scenario.expect.iter().any(is_expected)
}

/// Returns the verdicts about a promise that consists of several and was kept.
fn kept_parts(property: Property, opened: &RecordedRun, verbose: bool) -> Vec<Judgement> {
    let is_judged = |part: &&Property| opened.judge.judged(**part) > 0;
    let (parts, idle): (Vec<&Property>, Vec<&Property>) = property.parts().iter().partition(is_judged);
    let one_by_one = if verbose { &parts[..] } else { &parts[..1] };
    let kept = |part: &&Property| judgement(&opened.judge.verdict(&Claim::Holds(**part), opened.session.end()));
    let mut all: Vec<Judgement> = one_by_one.iter().map(kept).collect();
    let rest = parts.len() - one_by_one.len();
    if rest > 0 {
        let family = leader_words(opened.session.trace().cluster()).family;
        let reason =
            format!("{} other {family} {}", number_word(rest), if rest == 1 { "property" } else { "properties" });
        all.push(Judgement { is_routine: true, ..Judgement::new(Standing::Held, Subject::Unlisted, reason) });
    }
    if !idle.is_empty() {
        let names: Vec<&str> = idle.iter().map(|part| part.name()).collect();
        all.push(Judgement::new(
            Standing::Held,
            Subject::Claim,
            format!("nothing to judge for {}", names.join(", ")),
        ));
    }
    all
}

/// Like [`unjudged`], but without the expectations that only describe the plot.
pub fn unjudged_without_plot(scenario: &Scenario, rulings: &[(Ruling, Verdict)]) -> Vec<String> {
    let mut of_protocol = rulings.to_vec();
    of_protocol.retain(|(_, verdict)| !scenario.is_only_plot(&verdict.claim));
    unjudged(&of_protocol)
}

/// Returns the expectations that are neither met nor broken, each with the reason.
pub fn unjudged(rulings: &[(Ruling, Verdict)]) -> Vec<String> {
    let unjudged = rulings.iter().filter(|(ruling, _)| !matches!(ruling, Ruling::Held | Ruling::Broken));
    unjudged
        .map(|(_, verdict)| match affirmed(&verdict.claim) {
            Claim::Holds(property) | Claim::Violated(property) => format!("{property}: {}", verdict.text),
            _ => verdict.text.clone(),
        })
        .collect()
}

fn number_word(number: usize) -> String {
    let words = ["no", "one", "two", "three", "four", "five", "six"];
    words.get(number).map_or_else(|| number.to_string(), |word| (*word).to_owned())
}

fn judgement(verdict: &Verdict) -> Judgement {
    let Verdict { claim, holds, text, .. } = verdict;
    let standing = if *holds { Standing::Held } else { Standing::Broken };
    let (standing, subject) = match claim {
        Claim::Holds(property) => (standing, Subject::Promise(property.name())),
        Claim::Violated(property) if *holds => (Standing::Shown, Subject::Promise(property.name())),
        Claim::Violated(property) => (standing, Subject::Unbroken(property.name())),
        // The scenario is meant to show a false condition, or a state that is not reached.
        Claim::Not(inner) if *holds && matches!(**inner, Claim::Always(_) | Claim::Eventually { .. }) => {
            (Standing::Shown, Subject::Claim)
        }
        _ => (standing, Subject::Claim),
    };
    Judgement {
        // Raft keeps its own promises in almost every run, so they say less than what the author asks about.
        is_routine: *claim == Claim::Holds(Property::ElectionSafety),
        ..Judgement::new(standing, subject, text.clone())
    }
}

/// Returns the verdicts that are about one moment: those of these violations, and of the conditions that were false.
pub fn breaches(
    scenario: &Scenario,
    rulings: &[(Ruling, Verdict)],
    judge: &Judge,
    violations: &[Violation],
) -> Vec<Breach> {
    let promises = violations.iter().filter(|violation| judge.is_momentary(violation)).map(|violation| {
        if is_allowed(scenario, violation) {
            return Breach::Allowed { at: violation.event, headline: violation.headline.clone() };
        }
        Breach::Promise { at: violation.event, name: violation.name(), headline: violation.headline.clone() }
    });
    let conditions = rulings.iter().filter_map(|(_, verdict)| match affirmed(&verdict.claim) {
        Claim::Always(invariant) if !scenario.is_only_plot(&verdict.claim) => Some(Breach::Condition {
            at: verdict.event?,
            text: condition_words(&scenario.plan.cluster, &invariant.that).to_owned(),
        }),
        _ => None,
    });
    distinct(promises.chain(conditions))
}

/// Returns the event that decides a claim about a promise or a condition, if one event does.
pub(crate) fn breached_at(opened: &RecordedRun, claim: &Claim) -> Option<EventId> {
    match affirmed(claim) {
        Claim::Holds(property) | Claim::Violated(property) => {
            let violation = opened.judge.violation(*property)?;
            opened.judge.is_momentary(&violation).then_some(violation.event)
        }
        always @ Claim::Always(_) => match opened.judge.miss(always, opened.session.end())? {
            Miss::False(event) => event,
            _ => None,
        },
        _ => None,
    }
}

/// Returns a claim without the `Not` around it.
pub(crate) fn affirmed(claim: &Claim) -> &Claim {
    if let Claim::Not(inner) = claim { affirmed(inner) } else { claim }
}

/// Returns the violations to show: first those that make the run a failure, then those that the scenario is meant to
/// show. A property that is judged only at the end of a run is included if the scenario names it, or if it names none and the
/// protocol guarantees it.
pub fn shown_violations(scenario: &Scenario, judge: &Judge) -> Vec<Violation> {
    let mut shown = failures(scenario, judge);
    // The author names the point of the scenario first.
    let named = scenario.expect.iter().filter_map(|expectation| match affirmed(&expectation.claim) {
        Claim::Holds(property) | Claim::Violated(property) => Some(*property),
        _ => None,
    });
    for property in named {
        for violation in property.parts().iter().filter_map(|part| judge.violation(*part)) {
            if shown.iter().all(|other| other.promise != violation.promise) {
                shown.push(violation);
            }
        }
        if property.parts().len() > 1 {
            put_told_part_first(property, judge, &mut shown);
        }
    }
    shown
}

/// The verdict on a promise with several parts tells of one of them. That part must come before the others, because the first gets the evidence.
fn put_told_part_first(property: Property, judge: &Judge, shown: &mut [Violation]) {
    let told = judge.violation(property).and_then(|told| shown.iter().position(|it| it.promise == told.promise));
    let first = shown.iter().position(|it| property.parts().contains(&it.promise));
    if let (Some(first), Some(told)) = (first, told) {
        shown[first..=told].rotate_right(1);
    }
}

/// Returns the violations during the run that make it fail, and the guarantees that its end breaks.
fn failures(scenario: &Scenario, judge: &Judge) -> Vec<Violation> {
    let mut all: Vec<Violation> = unexpected(scenario, judge).cloned().collect();
    for violation in broken_guarantees(scenario, judge) {
        if all.iter().all(|known| known.promise != violation.promise) {
            all.push(violation);
        }
    }
    all
}
