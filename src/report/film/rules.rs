//! The rules that the steps of a film apply, for a viewer who steps through it.

use super::pace::Pace;
use super::{Texts, micros};
use pessimist_node::{AppliedRule, EventId, RuleUse, SimTime};
use pessimist_scenario::Session;
use pessimist_trace::{Trace, as_sentence, node_text, plain};
use std::ops::Range;

/// Maximum number of rules in a film. Our choice: more than the slow parts of any lesson have.
const MOST_RULES: usize = 5_000;

/// The time, the node, the index of the line's text, and its tone: `broken`, `routine` or nothing.
pub type FilmRule = (u64, usize, usize, &'static str);

/// Returns the rules of the steps that are played slowly. In quiet stretches, the player stops at no single step.
pub fn rules(session: &dyn Session, pace: &Pace, texts: &mut Texts) -> Vec<FilmRule> {
    let trace = session.trace();
    let mut rules = Vec::new();
    for events in slow_events(trace, pace) {
        let found = session
            .whole_simulation()
            .map_or(Vec::new(), |it| it.rules_in(events, &|_, _| true, MOST_RULES.saturating_sub(rules.len())));
        for (index, applied) in found.iter().enumerate() {
            if !is_overtaken(trace, applied, &found[index + 1..]) {
                rules.extend(film_rule(trace, applied, texts));
            }
        }
    }
    rules
}

/// Returns whether a node waits, but applies the same rule again in the same instant. The player shows only the end of an instant.
fn is_overtaken(trace: &Trace, applied: &AppliedRule, later: &[AppliedRule]) -> bool {
    let instant = |applied: &AppliedRule| micros(trace.record(applied.step).time());
    let is_same =
        |other: &AppliedRule| other.rule == applied.rule && trace.node(other.step) == trace.node(applied.step);
    applied.usage == RuleUse::Waits
        && later.iter().take_while(|other| instant(other) == instant(applied)).any(is_same)
}

fn film_rule(trace: &Trace, applied: &AppliedRule, texts: &mut Texts) -> Option<FilmRule> {
    let node = trace.node(applied.step)?;
    let line = as_sentence(trace.cluster(), &applied.line(node_text(trace, Some(node))));
    let tone = match applied.usage {
        RuleUse::Breaks => "broken",
        RuleUse::Routine => "routine",
        _ => "",
    };
    Some((micros(trace.record(applied.step).time()), node.index(), texts.index_of(&plain(&line)), tone))
}

/// Returns the events of each stretch that is played slowly.
fn slow_events(trace: &Trace, pace: &Pace) -> Vec<Range<u32>> {
    let times: Vec<SimTime> = (0..trace.len() as u32).map(|id| trace.record(EventId(id)).time()).collect();
    let corners = pace.corners();

    let mut stretches: Vec<Range<u32>> = Vec::new();
    for (&(from, ..), &(until, _, is_slow)) in corners.iter().zip(&corners[1..]) {
        if !is_slow {
            continue;
        }
        let start = times.partition_point(|time| *time < from) as u32;
        let end = times.partition_point(|time| *time <= until) as u32;
        match stretches.last_mut() {
            Some(last) if start <= last.end => last.end = end,
            _ => stretches.push(start..end),
        }
    }
    stretches
}
