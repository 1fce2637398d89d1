//! The subjects of `why` besides an event's number: a failure, a property, and a field of a node.

use super::why::{Why, WhyFormat};
use crate::error::{CliError, Exit};
use crate::files::input::{named_event, parse_event};
use crate::output::print;
use crate::prepared_run::PreparedRun;
use pessimist_check::{Property, Ruling};
use pessimist_node::EventId;
use pessimist_report::shown_violations;
use pessimist_scenario::{Field, RecordedRun, field_history, is_plot, nearest};
use pessimist_trace::hung_as_written;

/// The numbers of the first and of the last writes that are listed without `--all`: our choice, so that a lesson has all of them.
const LISTED: (usize, usize) = (15, 25);

pub(super) enum Subject {
    Event(EventId),
    Field(Field),
    /// The run fails although no event is wrong. The lines say where it is stuck.
    Stall(Vec<String>),
}

impl Subject {
    /// Finds what a word means in a run. Without a word, that is the run's failure.
    pub fn find(word: Option<&str>, prepared: &PreparedRun, opened: &RecordedRun) -> Result<Subject, CliError> {
        let Some(word) = word else { return failure(prepared, opened) };
        let trace = opened.session.trace();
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
            None if word.starts_with(char::is_uppercase) && !word.contains('.') => {
                let near = nearest(word, names()).map_or(String::new(), |near| format!("; nearest: {near}"));
                Err(CliError::usage(format!("{ACCEPTED}, found {word:?}{near}")))
            }
            None => parse_event(word, trace).map(Subject::Event),
        }
    }
}

const ACCEPTED: &str = "expected an event such as e131, a property, or a field such as n1.log";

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
        rulings.iter().filter(|(ruling, it)| *ruling == Ruling::Broken && !is_plot(&prepared.scenario, &it.claim));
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

/// Prints the writes of a field.
pub(super) fn why_field(
    prepared: &PreparedRun,
    opened: &mut RecordedRun,
    field: &Field,
    why: &Why,
) -> Result<Exit, CliError> {
    if !matches!(why.format, WhyFormat::Text | WhyFormat::Json) {
        return Err(CliError::usage("the writes of a field are listed only with --format text or json"));
    }
    let end = opened.session.trace().ids().next_back().unwrap_or(EventId(0));
    let history = field_history(opened.session.as_mut(), field, end).map_err(CliError::usage)?;
    let trace = opened.session.trace();
    if why.format == WhyFormat::Json {
        return print(&history.as_json(trace).to_string()).map(|()| Exit::Met);
    }

    let (first, last) = if why.all { (history.writes.len(), 0) } else { LISTED };
    let mut lines = hung_as_written("WRITES  ", &history.summary());
    lines.extend(history.rows(trace, first, last));
    lines.extend(history.limit().iter().flat_map(|limit| hung_as_written("NOTE  ", limit)));
    if let Some(panic) = opened.session.panic() {
        let note = format!("The run ends early, because the protocol's code fails at {}.", panic.event);
        lines.extend(hung_as_written("NOTE  ", &note));
    }
    if history.writes.len() > first + last + 1 {
        lines.push(format!("ALL  {}", prepared.command("why", &[&history.name, "--all"])));
    }
    lines.extend(
        history
            .writes
            .last()
            .map(|it| format!("AT  {}", prepared.command("view", &["--at", &it.event().to_string()]))),
    );
    print(&lines.join("\n")).map(|()| Exit::Met)
}
