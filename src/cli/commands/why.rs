//! `why` and `why-not`: explain what caused an event, or what is missing for an event.

use super::why_state::{why_field, why_state};
use super::why_subject::Subject;
use crate::arguments::{BinOption, LogFileOption, PromiseOption, Which};
use crate::error::{CliError, Exit};
use crate::files::input::{numbers_of_names, parse_moment};
use crate::invocation::Invocation;
use crate::output::{for_others, medium, print};
use crate::prepared_run::PreparedRun;
use crate::prepared_run::changes::prepare_with_changes;
use crate::settings::SettingOptions;
use clap::{Args, ValueEnum};
use pessimist_explain::{CausalStep, Chart, ChartRequest, past_lines, whole_past};
use pessimist_node::EventId;
use pessimist_report::diagram::{Drawing, Medium, REASON_LINES, Told};
use pessimist_report::shown_violations;
use pessimist_scenario::{Missing, RecordedRun, WhyNotAnswer};
use pessimist_trace::{COLUMNS, Lines, Trace, wrap};
use serde_json::json;

/// Maximum number of fields for which an answer suggests a question: our choice.
const FIELDS_TO_ASK: usize = 2;

#[derive(Args, Debug)]
pub struct Why {
    #[command(flatten)]
    pub which: Which,
    /// An event, such as e131 or a name such as C.2; a property, for the event that breaks it; a field, such as n1.log
    /// or s2.chosen[5], for its writes; a timer, such as n1.election; or a node, for its state [default: the event at which the run fails]
    #[arg(value_name = "EVENT|FIELD")]
    pub event: Option<String>,
    /// Show all earlier events that could have influenced it, with repeated ones counted, not only the main steps. For a field: all writes
    #[arg(long)]
    pub all: bool,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: WhyFormat,
    /// A second event. Then the answer says which happened before the other, or that they are concurrent, and shows their vector clocks.
    /// After a node: the moment of its state, such as e131 or 1.5s
    #[arg(value_name = "OTHER")]
    pub other: Option<String>,
    #[command(flatten)]
    pub settings: SettingOptions,
    #[command(flatten)]
    pub form: ChartForm,
    #[command(flatten)]
    pub bin: BinOption,
    #[command(flatten)]
    pub promises: PromiseOption,
    #[command(flatten)]
    pub files: LogFileOption,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum WhyFormat {
    /// For people.
    Text,
    /// For programs: one JSON object per line.
    Json,
    /// A space-time diagram for a slide.
    Svg,
    /// A sequence diagram as text, for Markdown.
    Mermaid,
}

#[derive(Args, Debug, Default)]
pub struct ChartForm {
    /// Draw with plain ASCII only, as in a file or a pipe
    #[arg(long)]
    ascii: bool,
    /// Print full sentences in place of the chart, for screen readers
    #[arg(long, conflicts_with_all = ["all", "format"])]
    pub(super) narrate: bool,
}

impl ChartForm {
    /// Returns the lines of a diagram, which `draw` paints for standard output.
    pub(super) fn lines(&self, invocation: &Invocation, draw: impl FnOnce(Medium) -> Told) -> Vec<String> {
        let told = draw(medium(invocation.color, self.ascii));
        if self.narrate { told.narrated() } else { told.lines }
    }
}

#[derive(Args, Debug)]
pub struct WhyNot {
    #[command(flatten)]
    pub which: Which,
    /// The event that you expected, in one of these forms: 'committed 5', 'leader', 'leader n2', 'delivered VALUE',
    /// 'delivered VALUE NODE' or 'returned OPERATION'; a condition, such as 'n1.term > 3'; or a line in Python, such as main.py:88 or
    /// 'main.py:88 n2'
    #[arg(value_name = "WHAT", required = true, num_args = 1..)]
    pub what: Vec<String>,
    /// Ask at this time, such as 1.5s, or at this event, such as e131 [default: the end of the run]
    #[arg(long, value_name = "T|EVENT")]
    pub at: Option<String>,
    #[command(flatten)]
    pub settings: SettingOptions,
    #[command(flatten)]
    pub bin: BinOption,
    #[command(flatten)]
    pub promises: PromiseOption,
    #[command(flatten)]
    pub files: LogFileOption,
}

pub fn why(invocation: &Invocation, why: &Why) -> Result<Exit, CliError> {
    if let Some(other) = &why.other {
        return super::why_pair::why_pair(invocation, why, other);
    }

    let form = &why.form;
    let prepared = prepare_with_changes(invocation, &why.which)?;
    let mut opened = prepared.open(Lines::None)?;
    prepared.note_record(&opened);
    let id = match Subject::find(why.event.as_deref(), &prepared, &opened)? {
        Subject::Event(event) => event,
        Subject::Field(field) => return why_field(&prepared, &mut opened, &field, why),
        Subject::Node(node) => return why_state(&prepared, &mut opened, node, why),
        Subject::Stall(lines) => return print(&lines.join("\n")).map(|()| Exit::Met),
    };
    let conclusions = conclusions(&prepared, &opened, id);
    let chart = opened.session.chart(ChartRequest::new(id));
    let lines = REASON_LINES.saturating_sub(conclusions.len());
    let steps = &chart.steps;
    let trace = opened.session.trace();
    let faults: Vec<CausalStep> =
        steps.iter().filter(|step| step.event != id && is_fault(trace, step)).cloned().collect();
    let past = why.all.then(|| whole_past(trace, id));
    let number = numbers_of_names(why.event.as_deref().as_slice(), trace);
    let with_command = |lines: Vec<String>| {
        format!("{}\nAT  {}", [number.clone(), lines].concat().join("\n"), at(&prepared, &id.to_string()))
    };
    print(&match (why.format, past) {
        (WhyFormat::Svg | WhyFormat::Mermaid, None) => picture(&prepared, &mut opened, &chart, why.format),
        (WhyFormat::Svg | WhyFormat::Mermaid, Some(_)) => {
            return Err(CliError::usage("--all works only with --format text or json; `run` draws all events"));
        }
        (WhyFormat::Text, None) => {
            let draw = |medium| Drawing::from_session(opened.session.as_mut(), "").tell_reason(&chart, lines, medium);
            with_command([form.lines(invocation, draw), conclusions].concat())
        }
        (WhyFormat::Text, Some(past)) => with_command(past_lines(trace, &past, &faults)),
        (WhyFormat::Json, None) => {
            let mut answer = json!({"event": id.0, "steps": steps.iter().map(step).collect::<Vec<_>>()});
            if let Some(horizon) = chart.horizon {
                answer["untested_before"] = json!(horizon.0);
            }
            answer.to_string()
        }
        (WhyFormat::Json, Some(past)) => json!({
            "event": id.0,
            "faults": faults.iter().map(step).collect::<Vec<_>>(),
            "past": past.events.iter().map(|event| event.0).collect::<Vec<_>>(),
            "longest_chain": past.chain,
            "concurrent": past.concurrent,
        })
        .to_string(),
    })?;
    Ok(Exit::Met)
}

fn picture(prepared: &PreparedRun, opened: &mut RecordedRun, chart: &Chart, format: WhyFormat) -> String {
    let command = prepared.command("why", &[&chart.request.event.to_string(), "--format", "svg"]);
    let rulings = prepared.rulings(opened);
    let mut drawing = Drawing::new(&prepared.scenario, opened, &rulings).with_caption(&[for_others(&command)]);

    let text = if format == WhyFormat::Svg { drawing.reason(chart).svg } else { drawing.reason_as_mermaid(chart) };
    text.trim_end().to_owned()
}

/// Returns what the judge concludes about the properties that an event violates.
fn conclusions(prepared: &PreparedRun, opened: &RecordedRun, id: EventId) -> Vec<String> {
    let violations = shown_violations(&prepared.scenario, &opened.judge).into_iter().filter(|it| it.event == id);
    let panic = opened.session.panic().filter(|panic| panic.event == id);
    let panic = panic.map(|_| "The protocol's code fails in this step. `pessimist run` shows the error.".to_owned());
    violations.filter_map(|it| it.insight).chain(panic).flat_map(|text| wrap(&text, COLUMNS, COLUMNS)).collect()
}

/// Returns whether a step is a fault. The first boot of a node stands for a fault that exists from the start, if it has a fault's note.
fn is_fault(trace: &Trace, step: &CausalStep) -> bool {
    let is_setting = trace.incarnation(step.event) == Some(0) && step.note.is_some();
    is_setting || trace.fault(step.event).is_some_and(|record| !record.fault.mends())
}

fn step(step: &CausalStep) -> serde_json::Value {
    json!({"event": step.event.0, "words": step.words, "note": step.note})
}

fn at(prepared: &PreparedRun, id: &str) -> String {
    prepared.command("view", &["--at", id])
}

pub fn why_not(invocation: &Invocation, why: &WhyNot) -> Result<Exit, CliError> {
    let prepared = prepare_with_changes(invocation, &why.which)?;
    let mut opened = prepared.open(Lines::None)?;
    prepared.note_record(&opened);
    let trace = opened.session.trace();
    let at = match why.at.as_deref() {
        Some(text) => parse_moment(text, trace)?,
        None => trace.ids().next_back().ok_or_else(|| CliError::usage("nothing happens in this run"))?,
    };
    let missing = Missing::parse(&why.what, trace, at).map_err(CliError::usage)?;
    let WhyNotAnswer { mut lines, happened, ask, event, fields } =
        missing.answer(opened.session.as_mut(), at).map_err(CliError::usage)?;

    if let Some(next) = ask {
        let words = next.words(opened.session.trace());
        let words: Vec<&str> = words.split(' ').chain(["--at"]).collect();
        lines.push(format!("ASK  {}", prepared.command("why-not", &[words.as_slice(), &[&at.to_string()]].concat())));
    }
    lines
        .extend(fields.iter().take(FIELDS_TO_ASK).map(|field| format!("ASK  {}", prepared.command("why", &[field]))));
    lines.push(match happened {
        Some(event) => format!("WHY  {}", prepared.command("why", &[&event.to_string()])),
        None => format!("AT  {}", self::at(&prepared, &event.unwrap_or(at).to_string())),
    });
    print(&lines.join("\n"))?;
    Ok(Exit::Met)
}
