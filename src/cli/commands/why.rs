//! `why` and `why-not`: explain what caused an event, or what is missing for an event.

use crate::arguments::{Plain, Why, WhyNot};
use crate::error::{CliError, Exit};
use crate::files::input::{event, moment};
use crate::output::print;
use crate::prepared_run::{PreparedRun, changes};
use pessimist_explain::{
    CausalStep, Wanted, leading_faults, past_lines_after, whole_past, why_lines, why_not as absence, why_not_lines,
};
use pessimist_node::EventId;
use pessimist_report::shown_violations;
use pessimist_scenario::{RecordedRun, Registry};
use pessimist_trace::{COLUMNS, Lines, wrap};
use serde_json::json;

pub fn why(registry: &Registry, why: &Why) -> Result<Exit, CliError> {
    let made = changes::made(registry, &why.which)?;
    let mut opened = made.open(Lines::None)?;
    made.note_record(&opened);
    let id = event(&why.event, opened.session.trace().len())?;
    if why.all {
        let steps = opened.session.why(id);
        let (faults, trace) = (leading_faults(&steps), opened.session.trace());
        let past = whole_past(trace, id);
        let told = match why.format {
            Plain::Text => {
                past_lines_after(trace, &past, faults).join("\n") + &format!("\nAT  {}", at(&made, &id.to_string()))
            }
            Plain::Json => json!({
                "event": id.0,
                "faults": faults.iter().map(step).collect::<Vec<_>>(),
                "past": past.events.iter().map(|event| event.0).collect::<Vec<_>>(),
                "longest_chain": past.chain,
                "concurrent": past.concurrent,
            })
            .to_string(),
        };
        print(&told)?;
        return Ok(Exit::Met);
    }
    let steps = opened.session.why(id);
    let told = match why.format {
        Plain::Text => {
            let mut lines = why_lines(id, &steps);
            lines.extend(conclusions(&made, &opened, id));
            lines.push(format!("AT  {}", at(&made, &id.to_string())));
            lines.join("\n")
        }
        Plain::Json => json!({"event": id.0, "steps": steps.iter().map(step).collect::<Vec<_>>()}).to_string(),
    };
    print(&told)?;
    Ok(Exit::Met)
}

/// Returns what the judge concludes about the properties that an event violates.
fn conclusions(made: &PreparedRun, opened: &RecordedRun, id: EventId) -> Vec<String> {
    let violations = shown_violations(&made.scenario, &opened.judge).into_iter().filter(|it| it.event == id);
    violations.filter_map(|it| it.insight).flat_map(|text| wrap(&text, COLUMNS, COLUMNS)).collect()
}

fn step(step: &CausalStep) -> serde_json::Value {
    json!({"event": step.event.0, "words": step.words, "note": step.note})
}

fn at(made: &PreparedRun, id: &str) -> String {
    made.command("view", &["--at", id])
}

pub fn why_not(registry: &Registry, why: &WhyNot) -> Result<Exit, CliError> {
    let made = changes::made(registry, &why.which)?;
    let opened = made.open(Lines::None)?;
    made.note_record(&opened);
    let trace = opened.session.trace();
    let at = match why.at.as_deref() {
        Some(text) => moment(text, trace)?,
        None => trace.ids().next_back().ok_or_else(|| CliError::usage("nothing happens in this run"))?,
    };
    let wanted = Wanted::parse(&why.what, trace).map_err(CliError::usage)?;
    let absence = absence(trace, &wanted, at);
    let mut lines = why_not_lines(trace, &wanted, at, &absence);
    if let Some(next) = &absence.ask {
        let words = next.words(trace);
        let words: Vec<&str> = words.split(' ').chain(["--at"]).collect();
        lines.push(format!("ASK  {}", made.command("why-not", &[words.as_slice(), &[&at.to_string()]].concat())));
    }
    lines.push(match absence.happened {
        Some(event) => format!("WHY  {}", made.command("why", &[&event.to_string()])),
        None => format!("AT  {}", self::at(&made, &at.to_string())),
    });
    print(&lines.join("\n"))?;
    Ok(Exit::Met)
}
