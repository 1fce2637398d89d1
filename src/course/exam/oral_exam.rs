//! Oral exam questions about a student's own run, with the answers for the examiner.
//!
//! A student who wrote or understood the code can answer them at a blackboard. They differ between students, because their protocols and
//! seeds differ.

use crate::assignments::{Assignment, How};
use crate::lab::Lab;
use crate::lab::failures::is_turn;
use pessimist_explain::CausalStep;
use pessimist_explore::counterfactual::{Counterfactual, MessageWord};
use pessimist_explore::diff::{History, NONE, compare};
use pessimist_node::{EventId, NodeId};
use pessimist_scenario::{RecordedRun, Scenario};
use pessimist_trace::{Digest, EventKeys, EventKind, Lines, event_text};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    pub asked: Vec<String>,
    pub answer: Vec<String>,
}

/// Minimum number of steps that must lead to an event for a question about it.
const STEPS: usize = 4;
/// Maximum number of events in an answer about a changed run.
const EVENTS_IN_ANSWER: usize = 6;

/// Returns two questions about one run of a student's protocol: what led to an event, and what would happen if one message on the way were
/// lost. Returns none if the protocol does too little.
pub fn of_run(lab: &Lab, assignment: &Assignment, draw: u64) -> Vec<Question> {
    let swept = assignment.exam.iter().filter(|test| matches!(test.how, How::Sweep(_)));
    let files: Vec<&str> = swept.map(|test| test.scenario).filter(|file| file.starts_with("scenarios/")).collect();
    let turns = (0..files.len()).map(|turn| files[(draw as usize + turn) % files.len()]);
    turns.filter_map(|file| about_scenario(lab, file, draw)).next().unwrap_or_default()
}

fn about_scenario(lab: &Lab, file: &str, draw: u64) -> Option<Vec<Question>> {
    let scenario = lab.load(file, Some(draw % 1000)).ok()?;
    let (mut opened, history) = open(lab, &scenario)?;
    let trace = opened.session.trace();
    let turns: Vec<EventId> = trace.ids().filter(|id| trace.fact(*id).is_some() && is_turn(trace, *id)).collect();
    let from = draw as usize % turns.len().max(1);
    let (event, steps) = turns[from..].iter().chain(&turns[..from]).find_map(|event| {
        let steps = opened.session.why(*event);
        (steps.len() >= STEPS).then_some((*event, steps))
    })?;
    let trace = opened.session.trace();
    let (time, words) = (trace.record(event).time(), event_text(trace, event));
    let run = format!("{file}, seed {}", scenario.plan.seed);
    let why = Question {
        asked: vec![
            format!("In {run}, at {time} s: {words} ({event})."),
            "What led to it? Go back to the first cause.".to_owned(),
        ],
        answer: steps.iter().map(describe_step).collect(),
    };
    // Choose the message whose loss has the largest effect.
    let lost = steps.iter().filter_map(|step| if_lost(lab, &scenario, &opened, &history, event, step.event));
    let lost = lost.max_by_key(|(mattered, _)| *mattered).map(|(_, question)| question);
    Some([Some(why), lost].into_iter().flatten().collect())
}

fn describe_step(step: &CausalStep) -> String {
    let note = step.note.as_ref().map_or(String::new(), |note| format!(" ({note})"));
    format!("{}  {}{note}", step.event, step.words)
}

/// Loses a message that was delivered on the way to an event. Returns a question about the effect, with its rank: whether the event still
/// happens, and how many other events change.
fn if_lost(
    lab: &Lab,
    scenario: &Scenario,
    opened: &RecordedRun,
    history: &History,
    event: EventId,
    delivered: EventId,
) -> Option<((bool, usize), Question)> {
    let trace = opened.session.trace();
    let record = trace.get(delivered).filter(|record| record.kind() == EventKind::Deliver)?;
    let sent = record.cause()?;
    let entry = Counterfactual::Message(MessageWord::Drop, sent).entry(trace).ok()?;
    let (changed, other) = open(lab, &scenario.with_faults(&[entry]).ok()?)?;
    let difference = compare(history, &other, EVENTS_IN_ANSWER);
    let [before, after] = &difference.sides;
    let changed = changed.session.trace();
    let twin = before.twins[event.0 as usize];
    let now = match twin {
        NONE => "It does not happen.".to_owned(),
        twin => format!("It still happens, at {} s.", changed.record(EventId(twin)).time()),
    };
    // The question already says that the message is lost.
    let is_answer = |id: &EventId| ![EventKind::Fault, EventKind::Lost].contains(&changed.record(*id).kind());
    let only = after.telling.iter().map(|id| EventId(*id)).filter(is_answer);
    let only = only.map(|id| format!("{} s  {}", changed.record(id).time(), event_text(changed, id)));
    let name = |node: Option<NodeId>| node.map_or("?", |node| trace.cluster().name(node));
    let (kind, from, to) = (trace.name(sent), name(trace.node(sent)), name(trace.peer(sent)));
    let question = Question {
        asked: vec![
            format!("In the same run, {kind} from {from} to {to} ({sent}) is lost."),
            format!("What happens to {event}, and what does your protocol do instead?"),
        ],
        answer: std::iter::once(now).chain(only).collect(),
    };
    Some(((twin == NONE, after.own_events()), question))
}

fn open(lab: &Lab, scenario: &Scenario) -> Option<(RecordedRun, History)> {
    let keys = EventKeys::default();
    let lines = Lines::Keys(Digest::default(), keys.clone());
    let opened = lab.prepare(scenario).ok()?.open(scenario.plan.seed, lines, &mut |_, _| true).ok()?;
    let history = History::from_events(opened.session.trace(), keys.take());
    Some((opened, history))
}
