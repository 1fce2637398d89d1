//! The subjects of `why` besides an event's number: a failure, a property, a node, and its fields and timers.

use crate::error::CliError;
use crate::files::input::{named_event, parse_event};
use crate::prepared_run::PreparedRun;
use pessimist_check::{Property, Ruling};
use pessimist_node::{EventId, NodeId};
use pessimist_report::shown_violations;
use pessimist_scenario::{Field, RecordedRun, line_in, nearest};
use pessimist_trace::hung_as_written;

pub(super) enum Subject {
    Event(EventId),
    /// A field or a timer.
    Field(Field),
    Node(NodeId),
    /// The run fails although no event is wrong. The lines say where it is stuck.
    Stall(Vec<String>),
}

impl Subject {
    /// Finds what a word means in a run. Without a word, that is the run's failure.
    pub fn find(word: Option<&str>, prepared: &PreparedRun, opened: &RecordedRun) -> Result<Subject, CliError> {
        let Some(word) = word else { return failure(prepared, opened) };
        let trace = opened.session.trace();
        if let Some(node) = node_named(word, opened) {
            return Ok(Subject::Node(node));
        }
        if line_in(word).is_some() {
            let ask = prepared.command("why-not", &[word]);
            return Err(CliError::usage(format!(
                "{ACCEPTED}, found a line\nTo see how often it ran, and what stops it:\n  {ask}"
            )));
        }
        if word.contains('.')
            && named_event(word, trace).is_none()
            && !word.starts_with(|it: char| it.is_ascii_digit())
            && !is_stamp(word)
        {
            return Field::parse(word, trace.cluster()).map(Subject::Field).map_err(CliError::usage);
        }

        let names = || Property::ALL.iter().map(|property| property.name());
        match Property::ALL.iter().find(|property| property.name().eq_ignore_ascii_case(word)) {
            Some(property) => violation(*property, opened),
            None if word.starts_with(char::is_alphabetic) && !word.contains('.') && !is_number(word) => {
                let as_field =
                    || trace.cluster().names().first().map(|node| format!("; a field needs its node: {node}.{word}"));
                let near = nearest(word, names())
                    .map(|near| format!("; nearest: {near}"))
                    .or_else(as_field)
                    .unwrap_or_default();
                Err(CliError::usage(format!("{ACCEPTED}, found {word:?}{near}")))
            }
            None => parse_event(word, trace).map(Subject::Event),
        }
    }
}

const ACCEPTED: &str = "expected an event such as e131, a property, a node, or a field such as n1.log";

/// Returns the node with this name. A node that is called like an event, such as `e1`, gives way to that.
pub(super) fn node_named(word: &str, opened: &RecordedRun) -> Option<NodeId> {
    opened.session.trace().cluster().find(word).filter(|_| !is_number(word))
}

/// Returns whether a word is the number of an event.
fn is_number(word: &str) -> bool {
    word.strip_prefix('e').unwrap_or(word).parse::<u64>().is_ok()
}

/// Returns whether a word has the form of an event's name, such as `C.2`.
fn is_stamp(word: &str) -> bool {
    word.split_once('.').is_some_and(|(_, number)| number.parse::<u32>().is_ok())
}

fn violation(property: Property, opened: &RecordedRun) -> Result<Subject, CliError> {
    let broken = opened.judge.violation(property).map(|violation| Subject::Event(violation.event));
    broken.ok_or_else(|| CliError::usage(format!("this run does not break {property}, so no event can be explained")))
}

/// Returns the step in which the code fails, or else the first event that breaks a property or an expectation.
fn failure(prepared: &PreparedRun, opened: &RecordedRun) -> Result<Subject, CliError> {
    let rulings = prepared.rulings(opened);
    let mut missed =
        rulings.iter().filter(|(ruling, it)| *ruling == Ruling::Broken && !prepared.scenario.is_plot(&it.claim));
    let violations = shown_violations(&prepared.scenario, &opened.judge);

    let failed = opened.session.panic().map(|panic| panic.event);
    if let Some(event) = failed.or(violations.iter().find(|it| !it.promise.is_liveness()).map(|it| it.event)) {
        return Ok(Subject::Event(event));
    }

    let stall = prepared.stall(opened, None);
    let first_missed = missed.clone().next().map(|(_, verdict)| verdict.text.as_str());
    if let Some(text) = first_missed.filter(|_| !stall.is_empty()) {
        return Ok(Subject::Stall([hung_as_written("MISSED  ", text), stall].concat()));
    }

    let event = violations.first().map(|it| it.event).or_else(|| missed.find_map(|(_, verdict)| verdict.event));
    event.map(Subject::Event).ok_or_else(|| {
        let reason = first_missed.map_or("this run does not fail".to_owned(), |text| {
            format!("no single event is wrong in this run: {text}")
        });
        CliError::usage(format!("{ACCEPTED}, because {reason}"))
    })
}
