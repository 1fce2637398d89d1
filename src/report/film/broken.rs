//! The broken promises of a film: their reports for the story, and their marks in the picture.

use super::micros;
use super::pace::Pace;
use crate::story::verdicts::{is_allowed, shown_violations};
use pessimist_check::Violation;
use pessimist_explain::Breach;
use pessimist_node::{EventId, SimTime};
use pessimist_scenario::{RecordedRun, Scenario};
use pessimist_trace::as_sentence;
use serde::Serialize;

#[derive(Clone, Debug, Serialize)]
pub struct Broken {
    pub event: u32,
    /// The time at which the run shows it: that of the event, or the end.
    time: u64,
    name: String,
    headline: String,
    promised: String,
    seen: Vec<String>,
    picture: Vec<String>,
    insight: Option<String>,
}

/// A broken promise or a false condition in the picture.
#[derive(Clone, Debug, Serialize)]
pub struct Alarm {
    pub time: u64,
    /// The time until which its nodes are marked.
    pub until: u64,
    pub name: String,
    /// The nodes at which the events happened that prove it.
    pub nodes: Vec<usize>,
}

pub fn broken(scenario: &Scenario, opened: &RecordedRun) -> Vec<Broken> {
    let violations = promised(scenario, opened).into_iter();
    let reports = violations.map(|violation| Broken {
        event: violation.event.0,
        time: micros(shown_at(opened, &violation)),
        name: violation.name(),
        promised: violation.promise.promise().to_owned(),
        headline: violation.headline,
        seen: violation.seen,
        picture: violation.picture,
        insight: violation.insight.map(|text| as_sentence(&scenario.plan.cluster, &text)),
    });
    reports.collect()
}

/// Returns the alarms of the broken promises and of the false conditions among `breaches`.
pub fn alarms(scenario: &Scenario, opened: &RecordedRun, breaches: &[Breach], pace: &Pace) -> Vec<Alarm> {
    let trace = opened.session.trace();
    let alarm = |time: SimTime, name: String, events: &[EventId]| {
        let is_involved =
            |node: &_| events.iter().any(|event| trace.get(*event).and(trace.node(*event)) == Some(*node));
        let nodes = trace.cluster().ids().filter(is_involved).map(|node| node.index()).collect();
        // The piece that begins at a turning point lasts long enough to read its line.
        let until = pace.corners()[pace.piece_at(SimTime(time.0 + 1))].0.max(time + pace.flight());
        Alarm { time: micros(time), until: micros(until), name, nodes }
    };
    let mut alarms = Vec::new();
    for violation in promised(scenario, opened) {
        alarms.push(alarm(shown_at(opened, &violation), violation.name(), &violation.culprits));
    }
    for breach in breaches {
        if let Breach::Condition { at, text } = breach {
            alarms.push(alarm(trace.record(*at).time(), text.clone(), &[*at]));
        }
    }
    alarms
}

/// Returns the violations to show in red.
fn promised(scenario: &Scenario, opened: &RecordedRun) -> Vec<Violation> {
    let mut violations = shown_violations(scenario, &opened.judge);
    violations.retain(|violation| !is_allowed(scenario, violation));
    violations
}

fn shown_at(opened: &RecordedRun, violation: &Violation) -> SimTime {
    if opened.judge.is_momentary(violation) { violation.time } else { opened.session.end() }
}
