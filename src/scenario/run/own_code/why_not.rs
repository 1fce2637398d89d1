//! `why-not` for all that can be asked: a line, a condition about fields, or something that facts show.

use super::fields::{Field, Selector};
use super::lines::{line_in, names_source_file, why_not_line};
use super::writes::field_history;
use crate::run::formulas::NEVER_FILLED;
use crate::run::session::Session;
use crate::run::stalls::{Locator, add_code_and_timers};
use pessimist_condition::{Condition, Demand, Observed, Step};
use pessimist_explain::{Wanted, condition_in, observe_facts, why_not, why_not_lines};
use pessimist_node::{EventId, NodeId, SourceLine};
use pessimist_trace::{Trace, hung_as_written, plain};
use std::sync::Arc;

/// Maximum number of fields whose writes an answer shows, and of rows for all of them: our choice, about one screen.
const MOST_FIELDS: usize = 10;
const ROWS: usize = 12;

/// The answer to a `why-not` question.
#[derive(Clone, Debug, Default)]
pub struct WhyNotAnswer {
    pub lines: Vec<String>,
    /// The event in which it has happened after all.
    pub happened: Option<EventId>,
    /// The next question, if the answer only leads to another one.
    pub ask: Option<Wanted>,
    /// The step at which the debugger shows most about the answer, if that is not the moment of the question.
    pub event: Option<EventId>,
    /// The fields that have decided a guard, such as `n1.term`.
    pub fields: Vec<String>,
}

/// The subject of a `why-not` question.
pub enum Missing {
    /// A line did not run, on this node or on any.
    Line(SourceLine, Option<NodeId>),
    /// A condition that only states can show is not true.
    Condition(Arc<Condition>),
    Fact(Wanted),
}

impl Missing {
    /// Reads the words of a question at the event `at`.
    pub fn parse(words: &[String], trace: &Trace, at: EventId) -> Result<Missing, String> {
        let (text, cluster) = (words.join(" "), trace.cluster());
        let split: Vec<&str> = text.split_whitespace().collect();
        if let Some(line) = split.first().and_then(|word| line_in(word)) {
            let node = split.get(1).and_then(|name| cluster.find(name));
            if split.len() > 1 + usize::from(node.is_some()) {
                let (found, nodes) = (split[1..].join(" "), cluster.names().join(" "));
                return Err(format!("expected nothing or one node after {line}, found {found:?}\naccepted: {nodes}"));
            }
            return Ok(Missing::Line(line, node));
        }

        if split.first().is_some_and(|word| names_source_file(word)) {
            return Err(format!("expected a file and one line, such as main.py:88, found {text:?}"));
        }

        Wanted::parse_at(words, trace, at).map(Missing::Fact).or_else(|why| {
            let condition = condition_in(trace, &text).ok().filter(|condition| !condition.is_function());
            Ok(Missing::Condition(Arc::new(condition.ok_or(why)?)))
        })
    }

    /// Answers the question at the event `at`.
    pub fn answer(&self, session: &mut dyn Session, at: EventId) -> Result<WhyNotAnswer, String> {
        match self {
            Missing::Line(line, node) => why_not_line(session, line, *node, at).map_err(|why| why.to_string()),
            Missing::Condition(condition) => why_not_in_states(session, condition, at),
            Missing::Fact(wanted) => {
                let by_facts = why_not_fact(session, wanted, at);
                Ok(by_own_fields(session, wanted, &by_facts, at).unwrap_or(by_facts))
            }
        }
    }
}

/// Answers a question about single nodes from the fields of states, as a scenario judges it. `None` if the facts say the same, and more.
fn by_own_fields(
    session: &mut dyn Session,
    wanted: &Wanted,
    by_facts: &WhyNotAnswer,
    at: EventId,
) -> Option<WhyNotAnswer> {
    let Wanted::Holds(condition) = wanted else { return None };
    if !condition.reads_states() {
        return None;
    }
    let changes = observe(session, condition)?.steps.ok()?;
    let was_true = changes.iter().any(|change| change.event <= at && change.holds == Some(true));

    let has_terms = session.trace().facts().any(|(.., fact)| fact.term().is_some());
    let needs_terms = condition.named_fields().iter().any(|(_, name)| name == "role" || name == "term");
    if (has_terms || !needs_terms) && was_true == by_facts.happened.is_some() {
        return None;
    }
    why_not_in_states(session, condition, at).ok()
}

fn why_not_fact(session: &mut dyn Session, wanted: &Wanted, at: EventId) -> WhyNotAnswer {
    let mut absence = why_not(session.trace(), wanted, at);
    if let Wanted::Returned(_) = wanted {
        let place: Locator = |session, event| session.simulation(event)?.locate(event)?.describe();
        add_code_and_timers(session, &mut absence.found, at, Some(place));
    }

    let lines = why_not_lines(session.trace(), wanted, at, &absence);
    let mut answer = WhyNotAnswer { lines, happened: absence.happened, ask: absence.ask, ..WhyNotAnswer::default() };
    if let (Wanted::Holds(condition), None) = (wanted, answer.happened) {
        add_last_writes(session, condition, at, &mut answer);
    }
    answer
}

/// Returns the moments at which a condition becomes true, false or unknown, each with the first event of its step. Fails if the
/// condition has a mistake, or needs states that are not known.
pub fn condition_steps(session: &mut dyn Session, condition: &Arc<Condition>) -> Result<Vec<Step>, String> {
    let with_states = if condition.reads_states() { observe(session, condition) } else { None };
    let observed = match (with_states, condition.beyond_facts()) {
        (Some(observed), _) => observed,
        (None, Some(part)) => return Err(format!("{part} needs the states of nodes, and this trace has none")),
        (None, None) => observe_facts(session.trace(), condition).ok_or("this trace has no events")?,
    };

    let mistake = observed.needs(EventId(0)).into_iter().find(|need| !need.is_met && need.demand == Demand::Always);
    let steps = observed.steps?;
    mistake.map_or(Ok(steps), |need| Err(need.lack))
}

/// Says whether a condition has been true up to the event `at`, and shows the last writes of its fields.
fn why_not_in_states(
    session: &mut dyn Session,
    condition: &Arc<Condition>,
    at: EventId,
) -> Result<WhyNotAnswer, String> {
    // A key that a map never gets is no mistake of the question, but its answer.
    let mut changes = condition_steps(session, condition).or_else(|why| match why.contains(NEVER_FILLED) {
        true => Ok(Vec::new()),
        false => Err(why),
    })?;
    changes.retain(|change| change.event <= at);
    let last_values = changes.last().filter(|last| last.holds != Some(true) && !last.values.is_empty()).cloned();
    changes.dedup_by_key(|change| change.holds == Some(true));

    let trace = session.trace();
    let moment = |event: EventId| format!("{} ({event})", trace.clock(event));
    let history = match changes[..] {
        [.., ref last] if last.holds == Some(true) => format!("it is true, since {}", moment(last.event)),
        [.., ref began, ref ended] => {
            format!("it was true from {} until {}", moment(began.event), moment(ended.event))
        }
        _ => "it has never been true".to_owned(),
    };

    let mut answer = WhyNotAnswer::default();
    answer.lines.extend(hung_as_written("WHY NOT  ", &format!("{}, at {}", plain(condition.text()), moment(at))));
    answer.lines.push(format!("  {history}"));
    if let Some(Step { event, values, .. }) = last_values {
        answer.lines.extend(hung_as_written("  ", &format!("at {}: {}", moment(event), plain(&values))));
    }
    add_last_writes(session, condition, at, &mut answer);
    Ok(answer)
}

/// Adds the last writes of the fields that a condition names, if states have them.
fn add_last_writes(session: &mut dyn Session, condition: &Condition, at: EventId, answer: &mut WhyNotAnswer) {
    let named = condition.named_fields();
    let fields = named.into_iter().map(|(node, name)| Field { node, path: vec![Selector::Name(name)] });
    let histories: Vec<_> =
        fields.filter_map(|field| field_history(session, &field, at).ok()).take(MOST_FIELDS).collect();

    let rows = (ROWS / histories.len().max(1)).clamp(1, 3);
    for history in &histories {
        answer.lines.extend(hung_as_written("WRITES  ", &history.summary()));
        answer.lines.extend(history.rows(session.trace(), 0, rows));
    }
    answer.event = histories.iter().filter_map(|history| Some(history.writes.last()?.event())).max();
}

/// Judges a condition after each step; `None` unless all states are known.
fn observe(session: &mut dyn Session, condition: &Arc<Condition>) -> Option<Observed> {
    let last = session.trace().ids().next_back()?;
    session.simulation(last)?.observe(condition)
}
