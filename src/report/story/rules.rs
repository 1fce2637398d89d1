//! Finds the steps whose rules a story may tell, and among them those that the scenario asks for.

use pessimist_explain::{RuleStep, SHORT_LESSON, origin};
use pessimist_node::{AppliedRule, EventId, Fact, OperationId, Rule, RuleUse, SortedSet, value_in};
use pessimist_scenario::{RuleChoice, Scenario, Session, Shown};
use pessimist_trace::{Trace, listed, restart_of};

/// Maximum number of events that are repeated to find their rules. Our choice: a story of a longer run has hardly any single steps.
const MOST_EVENTS: usize = 200_000;

/// Maximum number of reasons that are collected, because each is a text. Our choice.
const MOST_REASONS: usize = 20_000;

/// Maximum number of steps that a story has for one rule in `show`. Our choice.
const MOST_TOLD: usize = 8;

/// Returns the steps that the scenario asks for or that break a rule; for a `verbose` story, all that are not routine. The
/// step that replaces a `lost_write` is among them.
pub(super) fn steps_to_tell(
    scenario: &Scenario,
    session: &dyn Session,
    lost_write: Option<OperationId>,
    verbose: bool,
) -> Vec<RuleStep> {
    let choices = || scenario.shown().iter().flat_map(Shown::rule_choices);
    let has_refusals = shows_refusals(scenario, session.trace());
    let is_wanted = |rule: Rule, usage: RuleUse| match verbose {
        true => usage != RuleUse::Routine,
        false if has_refusals => usage == RuleUse::Refuses,
        false => choices().any(|choice| choice.value.includes(rule, usage)),
    };

    let trace = session.trace();
    let rules = session
        .whole_simulation()
        .map_or(Vec::new(), |it| it.rules_in(0..trace.len().min(MOST_EVENTS) as u32, &is_wanted, MOST_REASONS));
    let mut steps: Vec<RuleStep> = rules.into_iter().map(|applied| RuleStep { applied, rank: None }).collect();

    for shown in scenario.shown() {
        for choice in shown.rule_choices() {
            let is_meant = |applied: &AppliedRule| {
                choice.value.includes(applied.rule, applied.usage) && is_in_time(trace, shown, applied)
            };
            for (rank, step) in steps.iter_mut().filter(|step| is_meant(&step.applied)).take(MOST_TOLD).enumerate() {
                step.rank = Some(step.rank.map_or(rank, |other| other.min(rank)));
            }
        }
    }

    // No refusal has the first rank, because nobody has said that the story is about it.
    let refusals = steps.iter_mut().filter(|step| has_refusals && step.applied.usage == RuleUse::Refuses);
    for (step, rank) in refusals.zip(1..=MOST_TOLD) {
        step.rank = Some(rank);
    }

    // A lesson cannot ask for these steps if the reader has added the fault that leads to them.
    let loss = lost_write.and_then(|write| last_overwrite(trace, write));
    let restarts = restarts_in_doubt(trace).into_iter().zip(1..=MOST_TOLD);
    for (step, rank) in loss.map(|step| (step, 0)).into_iter().chain(restarts) {
        add_rules_of(session, step, rank, &mut steps);
    }
    steps.sort_by_key(|step| step.applied.step);
    steps
}

/// Returns the step in which the last node that stores the value of a write replaces it.
fn last_overwrite(trace: &Trace, write: OperationId) -> Option<EventId> {
    let op = &trace.operation_by_id(write)?.operation.op;
    let (written_key, value) = (op.key()?, value_in(op)?);

    let (mut holders, mut last) = (SortedSet::new(), None);
    for (event, node, fact) in trace.facts() {
        match fact {
            Fact::Stored { key, values } if key == written_key && values.contains(value) => _ = holders.insert(node),
            Fact::Stored { key, .. } if key == written_key && holders.remove(&node) => last = Some(event),
            _ => {}
        }
    }
    last.map(|event| origin(trace, event))
}

/// Returns the restarts after which a node is still prepared.
fn restarts_in_doubt(trace: &Trace) -> SortedSet<EventId> {
    let promises = trace.facts().filter(|(.., fact)| matches!(fact, Fact::Prepared { .. }));
    promises.filter_map(|(id, ..)| restart_of(trace, id)).collect()
}

/// Lets the story tell the rules of one step, apart from routine ones.
fn add_rules_of(session: &dyn Session, step: EventId, rank: usize, steps: &mut Vec<RuleStep>) {
    for applied in session
        .whole_simulation()
        .map_or(Vec::new(), |it| it.rules_in(step.0..step.0 + 1, &|_, usage| usage != RuleUse::Routine, MOST_TOLD))
    {
        match steps.iter_mut().find(|step| step.applied == applied) {
            Some(step) => step.rank = step.rank.or(Some(rank)),
            None => steps.push(RuleStep { applied, rank: Some(rank) }),
        }
    }
}

/// Returns whether a story has the refusals of a run without being asked: the run is short, and its scenario is no lesson and chooses no
/// rules. A refusal changes no state, so the story would otherwise not show that the message has arrived.
fn shows_refusals(scenario: &Scenario, trace: &Trace) -> bool {
    let chooses_rules = scenario.shown().iter().any(|shown| !shown.rule_choices().is_empty());
    trace.len() <= SHORT_LESSON && scenario.intro().is_none() && !chooses_rules
}

/// Returns a note about the rules in `show` that none of these steps applies, if there are any.
pub(super) fn without_step_note(scenario: &Scenario, session: &dyn Session, steps: &[RuleStep]) -> Option<String> {
    // A student's protocol and a stored trace name no rules, and of a long run only the beginning is known.
    if session.rule_boxes().is_empty() || session.trace().len() > MOST_EVENTS || steps.len() >= MOST_REASONS {
        return None;
    }

    let has_step =
        |choice: &RuleChoice| steps.iter().any(|step| choice.includes(step.applied.rule, step.applied.usage));
    let choices = scenario.shown().iter().flat_map(Shown::rule_choices).map(|choice| &choice.value);
    let missing: Vec<String> = choices.filter(|choice| !has_step(choice)).map(|it| format!("\"{it}\"")).collect();
    (!missing.is_empty()).then(|| format!("show asks for {}, but this run has no such step", listed(&missing)))
}

/// Returns whether a step is in the part of the run that an entry of `show` is about.
fn is_in_time(trace: &Trace, shown: &Shown, applied: &AppliedRule) -> bool {
    match shown {
        Shown::RulesBetween(from, until, _) => {
            (from.0..=until.value.0).contains(&trace.record(applied.step).time().0)
        }
        _ => true,
    }
}
