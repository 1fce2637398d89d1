//! `why` for the inside of a node: its state at a moment, the writes of a field, and the history of a timer.

use super::why::{Why, WhyFormat};
use crate::error::{CliError, Exit};
use crate::files::input::parse_moment;
use crate::output::print;
use crate::prepared_run::PreparedRun;
use pessimist_node::{EventId, NodeId};
use pessimist_scenario::{Field, RecordedRun, Session, field_history, timer_history};
use pessimist_trace::{Tree, hung_as_written, plain};
use serde_json::json;

/// The numbers of the first and of the last writes that are listed without `--all`: our choice, so that a lesson has all of them.
const LISTED: (usize, usize) = (15, 25);

/// Returns the lines of a note, if the run ends with an error in the protocol's code.
fn early_end(session: &dyn Session) -> Vec<String> {
    let Some(panic) = session.panic() else { return Vec::new() };
    let note = format!(
        "The run ends early, because the protocol's code fails at {}. The node keeps its state from before that step.",
        panic.event
    );
    hung_as_written("NOTE  ", &note)
}

/// Prints the state and the timers of a node, at the moment that follows its name or else at the end.
pub(super) fn why_state(
    prepared: &PreparedRun,
    opened: &mut RecordedRun,
    node: NodeId,
    why: &Why,
) -> Result<Exit, CliError> {
    let session = opened.session.as_mut();
    let at = match &why.other {
        Some(moment) => parse_moment(moment, session.trace())?,
        None => session.trace().ids().next_back().ok_or_else(|| CliError::usage("nothing happens in this run"))?,
    };
    if session.events_with_states() <= at.0 {
        return Err(CliError::usage(
            "this needs the states of nodes, and a file has none. For a trace, name its program with --program",
        ));
    }

    let state = if why.all || why.format == WhyFormat::Json {
        session.simulation(at).and_then(|it| it.whole_state(at, node))
    } else {
        session.state(at, node)
    };
    let timers = session.picture(at).nodes.swap_remove(node.index()).timers;
    let name = session.trace().cluster().name(node);
    match why.format {
        WhyFormat::Text => {}
        WhyFormat::Json => {
            let answer = json!({"node": name, "event": at.0, "state": state.as_ref().map(Tree::to_json)});
            return print(&answer.to_string()).map(|()| Exit::Met);
        }
        _ => return Err(CliError::usage("a state is printed only with --format text or json")),
    }

    let mut lines = vec![format!("STATE  {name} at {} ({at})", session.trace().clock(at).trim())];
    let fields = match state.as_ref().map(Tree::content) {
        Some(Tree::Struct(_, fields)) => {
            fields.iter().map(|(name, value)| (format!("  {name}: "), value.to_string())).collect()
        }
        other => vec![("  ".to_owned(), other.map_or("it is down".to_owned(), Tree::to_string))],
    };
    lines.extend(fields.iter().flat_map(|(head, value)| hung_as_written(head, &plain(value))));
    for (timer, due) in timers {
        lines.push(plain(&format!("TIMER  {timer}{}", due.map_or(String::new(), |due| format!(", due at {due}")))));
    }
    lines.extend(early_end(session));
    lines.push(format!("AT  {}", prepared.command("view", &["--at", &at.to_string()])));
    print(&lines.join("\n")).map(|()| Exit::Met)
}

/// Prints the history of a timer. If the node has none with this name, fails with `not_a_field`.
fn why_timer(
    prepared: &PreparedRun,
    opened: &mut RecordedRun,
    field: &Field,
    why: &Why,
    not_a_field: String,
) -> Result<Exit, CliError> {
    let session = opened.session.as_mut();
    let history = timer_history(session, field)
        .ok_or_else(|| CliError::usage(format!("{not_a_field}\nIt never sets a timer with this name either.")))?;
    if why.format != WhyFormat::Text {
        return Err(CliError::usage("the history of a timer is listed only with --format text"));
    }

    let (first, last) = if why.all { (history.len(), 0) } else { LISTED };
    let mut lines = history.lines(session, first, last);
    lines.extend(early_end(session));
    if history.len() > first + last {
        lines.push(format!("ALL  {}", prepared.command("why", &[why.event.as_deref().unwrap_or_default(), "--all"])));
    }
    lines.extend(
        history.last_event().map(|at| format!("AT  {}", prepared.command("view", &["--at", &at.to_string()]))),
    );
    print(&lines.join("\n")).map(|()| Exit::Met)
}

/// Prints the writes of a field, or else the history of the timer with its name.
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
    let history = match field_history(opened.session.as_mut(), field, end) {
        Ok(history) => history,
        Err(not_a_field) => return why_timer(prepared, opened, field, why, not_a_field),
    };
    let trace = opened.session.trace();
    if why.format == WhyFormat::Json {
        return print(&history.as_json(trace).to_string()).map(|()| Exit::Met);
    }

    let (first, last) = if why.all { (history.writes.len(), 0) } else { LISTED };
    let mut lines = hung_as_written("WRITES  ", &history.summary());
    lines.extend(history.rows(trace, first, last));
    if let Some((first, _)) = history.could_write.first() {
        lines.push("These lines could change it:".to_owned());
        let rows = history
            .could_write
            .iter()
            .map(|(line, code)| hung_as_written(&format!("  {}  ", plain(line)), &plain(code)));
        lines.extend(rows.flatten());
        lines.push(format!("ASK  {}", prepared.command("why-not", &[first])));
    }
    lines.extend(history.limit().iter().flat_map(|limit| hung_as_written("NOTE  ", limit)));
    lines.extend(early_end(opened.session.as_ref()));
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
