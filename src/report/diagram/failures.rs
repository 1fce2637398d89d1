//! Everything that has gone wrong in a run, with the events that a picture shows in red.

use super::notes::change_words;
use crate::story::verdicts::{affirmed, condition_words, is_allowed, shown_violations};
use pessimist_check::{Claim, Judge, Ruling, Verdict, Violation};
use pessimist_explain::names_field;
use pessimist_node::{EventId, NodeId, SharedSort, SortedMap};
use pessimist_scenario::{ChangeForm, Scenario, Session};
use pessimist_trace::Trace;

/// Number of events before a false condition among which the changes of its fields are sought. Our choice.
const LOOK_BACK: u32 = 2000;

#[derive(Clone, Debug)]
pub struct Failure {
    /// The event that `why` explains it by, if there is one.
    pub event: Option<EventId>,
    /// Whether that event shows it. Otherwise only the end of the run does.
    pub is_momentary: bool,
    /// Its kind, for a header: `CONDITION FALSE`.
    pub kind: &'static str,
    pub text: String,
    /// The events that decide it. Some have words of their own: the changes of a condition's fields.
    pub blamed: SortedMap<EventId, Option<String>>,
}

impl Failure {
    /// The kind of a broken property.
    pub const VIOLATION: &str = "VIOLATION";
    /// The kind of two leaders at once, if the scenario expects them.
    pub const TWO_LEADERS: &str = "TWO LEADERS";
    /// The kind of a scenario's own condition that does not hold.
    pub const CONDITION_FALSE: &str = "CONDITION FALSE";

    pub fn new(kind: &'static str, text: String, at: Option<EventId>) -> Self {
        Failure {
            event: at,
            is_momentary: at.is_some(),
            kind,
            text,
            blamed: at.into_iter().map(|event| (event, None)).collect(),
        }
    }

    pub fn last_event(&self) -> Option<EventId> {
        self.blamed.keys().next_back().copied()
    }

    pub fn blames(&self, trace: &Trace, node: NodeId) -> bool {
        self.blamed.keys().any(|event| trace.node(*event) == Some(node))
    }

    /// Names what a reason explains that is drawn up to `last`. Later steps cannot explain an event, but they can decide its failure.
    pub fn explained_words(&self, trace: &Trace, event: EventId, last: EventId) -> String {
        match self.kind {
            _ if trace.handler_of(last) <= event => event.to_string(),
            Failure::TWO_LEADERS => "the two leaders".to_owned(),
            _ => "the failure".to_owned(),
        }
    }
}

/// Returns the failures of a run, also those that its scenario expects. The scenario's main one comes first.
pub fn failures(
    scenario: &Scenario,
    judge: &Judge,
    session: &mut dyn Session,
    rulings: &[(Ruling, Verdict)],
) -> Vec<Failure> {
    let mut violations = shown_violations(scenario, judge);
    violations.shared_sort_by_key(|violation| is_allowed(scenario, violation));
    let mut all: Vec<Failure> =
        violations.iter().map(|violation| violated(scenario, judge, session.trace(), violation)).collect();

    for (ruling, verdict) in rulings {
        let is_negated = affirmed(&verdict.claim) != &verdict.claim;
        let is_false = *ruling == if is_negated { Ruling::Held } else { Ruling::Broken };
        match (affirmed(&verdict.claim), verdict.event) {
            (Claim::Holds(_) | Claim::Violated(_), _) => {}
            _ if !verdict.holds && scenario.is_only_plot(&verdict.claim) => {}
            (Claim::Always(condition), Some(at)) if is_false => {
                all.push(false_condition(session, &condition.that, verdict, at));
            }
            // The plot and the expected failures describe the run without changes by hand.
            _ if scenario.is_changed() && (verdict.holds || scenario.is_plot(&verdict.claim)) => {}
            (Claim::Always(_) | Claim::Eventually { .. }, _) => all.extend(is_false.then(|| missed(verdict))),
            _ => all.extend((*ruling == Ruling::Broken).then(|| missed(verdict))),
        }
    }

    if let Some(panic) = session.panic() {
        let mut failure = Failure::new("THE CODE FAILS", "The protocol's code fails".to_owned(), Some(panic.event));
        failure.blamed.insert(panic.event, Some("code fails".to_owned()));
        all.push(failure);
    }
    all
}

fn violated(scenario: &Scenario, judge: &Judge, trace: &Trace, violation: &Violation) -> Failure {
    let (kind, text) = match is_allowed(scenario, violation) {
        true => (Failure::TWO_LEADERS, format!("{}: {}", violation.name(), violation.headline)),
        false => (Failure::VIOLATION, format!("{} is broken: {}", violation.name(), violation.headline)),
    };

    let events = violation.culprits.iter().copied().chain([violation.event]);
    let recorded = events.filter(|event| trace.get(*event).is_some());
    Failure {
        event: Some(violation.event),
        is_momentary: judge.is_momentary(violation),
        kind,
        text,
        blamed: recorded.map(|event| (event, None)).collect(),
    }
}

fn missed(verdict: &Verdict) -> Failure {
    // A lesson can expect a condition to be false. Then nothing was missed, and the verdict says so itself.
    match verdict.holds {
        true => Failure::new(Failure::CONDITION_FALSE, verdict.text.clone(), None),
        false => Failure::new("EXPECTATION BROKEN", format!("Broken: {}", verdict.text), None),
    }
}

/// Blames the step that makes a condition false, and the last change of its fields at each node that the verdict names.
fn false_condition(session: &mut dyn Session, condition: &str, verdict: &Verdict, at: EventId) -> Failure {
    let excerpt = session.excerpt(at.0.saturating_sub(LOOK_BACK)..at.0 + 1, ChangeForm::Fields);
    let trace = session.trace();
    let cluster = trace.cluster();

    let mut fields = words_of(condition);
    fields.retain(|word| word.starts_with(char::is_alphabetic) && cluster.find(word).is_none());
    let named: Vec<NodeId> = words_of(&verdict.text).iter().filter_map(|word| cluster.find(word)).collect();

    let mut last_changes: SortedMap<NodeId, (EventId, Option<String>)> = SortedMap::new();
    for (step, changes) in &excerpt.changes {
        let node = trace.node(*step).filter(|node| named.is_empty() || named.contains(node));
        if let (Some(node), Some(change)) = (node, changes.iter().find(|change| names_field(change, &fields))) {
            last_changes.insert(node, (*step, change_words(change)));
        }
    }

    // An output does not change a state, but its step does.
    let is_about_fact = last_changes.is_empty() && trace.fact(at).is_some();
    let decisive = if is_about_fact { at } else { trace.handler_of(at) };
    let mut failure = Failure::new(
        Failure::CONDITION_FALSE,
        format!("False: {}", condition_words(cluster, condition)),
        Some(decisive),
    );
    failure.blamed.extend(last_changes.into_values());
    failure
}

fn words_of(text: &str) -> Vec<String> {
    text.split(|letter: char| !letter.is_alphanumeric() && !"_-".contains(letter)).map(str::to_owned).collect()
}
