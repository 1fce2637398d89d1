//! `why` with two events: says which happened before the other, or that they are concurrent.

use super::why::{ChartForm, Why, WhyFormat};
use crate::error::{CliError, Exit};
use crate::files::input::{named_event, numbers_of_names, parse_event};
use crate::files::log_file::{LogOptions, is_log, log_command};
use crate::files::service_log::is_service_log;
use crate::invocation::Invocation;
use crate::left_out::unless_left_out;
use crate::output::print;
use crate::prepared_run::changes::prepare_with_changes;
use pessimist_explain::Pair;
use pessimist_node::EventId;
use pessimist_report::compare_stamps;
use pessimist_report::diagram::tell_chain;
use pessimist_trace::{Lines, Trace};
use serde_json::json;

pub fn why_pair(invocation: &Invocation, why: &Why, other: &str) -> Result<Exit, CliError> {
    let form = &why.form;
    if why.all {
        return Err(CliError::usage("--all shows the past of one event; leave out --all or the second event"));
    }
    if !matches!(why.format, WhyFormat::Text | WhyFormat::Json) {
        return Err(CliError::usage(
            "two events are compared only with --format text or json; `run` draws all events",
        ));
    }

    let name = &why.which.scenario;
    let logs = LogOptions { more: invocation.log.files.clone(), ..LogOptions::default() };
    if !is_service_log(invocation, name)? && is_log(&invocation.inputs, name, &logs)? {
        if why.which.seed.is_some() || why.which.variant.is_some() || !why.which.but.is_empty() {
            let options = "--seed, --variant and --but";
            return Err(CliError::usage(format!("{name} is a log, which cannot be run again: leave out {options}")));
        }
        let trace = trace_of_log(invocation, name, &logs)?;
        let view = |at: &str| log_command(&invocation.printer, "view", name, &logs, &["--at", at]);
        return answer(invocation, &trace, why, other, form, &view);
    }

    let prepared = prepare_with_changes(invocation, &why.which)?;
    let mut opened = prepared.open(Lines::None)?;
    prepared.note_record(&opened);
    if let Some(node) = why.event.as_deref().and_then(|word| super::why_subject::node_named(word, &opened)) {
        return super::why_state::why_state(&prepared, &mut opened, node, why);
    }
    answer(invocation, opened.session.trace(), why, other, form, &|at| prepared.command("view", &["--at", at]))
}

fn trace_of_log(invocation: &Invocation, name: &str, logs: &LogOptions) -> Result<Trace, CliError> {
    unless_left_out!(LOGS, {
        let (_, log) = crate::files::log_readers::read_whole_execution(&invocation.inputs, name, logs)?;
        log.trace().map_err(|mistake| CliError::wrong(format!("{name}: {mistake}")))
    })
}

/// Prints the answer. `view` returns the command that opens the debugger at an event.
fn answer(
    invocation: &Invocation,
    trace: &Trace,
    why: &Why,
    other: &str,
    form: &ChartForm,
    view: &dyn Fn(&str) -> String,
) -> Result<Exit, CliError> {
    // The second event cannot be given without the first.
    let event = why.event.as_deref().unwrap_or_default();
    let asked = [parse_event(event, trace)?, parse_event(other, trace)?];
    let pair = Pair::new(trace, asked[0], asked[1]);
    if why.format == WhyFormat::Json {
        print(&as_json(trace, &pair))?;
        return Ok(Exit::Met);
    }

    let mut parts = vec![[numbers_of_names(&[event, other], trace), pair.answer()].concat()];
    parts.extend(pair.chart().map(|chart| form.lines(invocation, |medium| tell_chain(trace, &chart, medium))));
    // A reader of the book compares the protocol's stamps, and Pessimist's own clocks count other events.
    let are_named = named_event(event, trace).is_some() && named_event(other, trace).is_some();
    let stamps = compare_stamps(trace, pair.events).filter(|_| are_named);
    parts.push(stamps.unwrap_or_else(|| pair.comparison(form.narrate)));
    parts.push(vec![format!("AT  {}", view(&pair.events[1].to_string()))]);
    print(&parts.iter().map(|lines| lines.join("\n")).collect::<Vec<_>>().join("\n\n"))?;
    Ok(Exit::Met)
}

fn as_json(trace: &Trace, pair: &Pair) -> String {
    let numbers = |events: &[EventId]| events.iter().map(|event| event.0).collect::<Vec<_>>();
    let order = match pair.events {
        [first, second] if first == second => "same",
        _ if pair.chain.is_empty() => "concurrent",
        _ => "before",
    };
    json!({
        "events": numbers(&pair.events),
        "order": order,
        "chain": numbers(&pair.chain),
        "nodes": trace.cluster().names(),
        "clocks": pair.clocks(),
    })
    .to_string()
}
