//! The diagram of each built-in scenario, compared with its trace.

use pessimist::node::{EventId, Fact};
use pessimist::scenario::{Registry, Scenario, library};
use pessimist_explain::{CaptionKind, Posed, Printed};
use pessimist_report::diagram::{Fate, Medium, Told, ToldRow};
use pessimist_report::questions;
use pessimist_report::story::{RunSource, TerminalStory};
use pessimist_scenario::{RecordedRun, Runner};
use pessimist_testing::all_cases;
use pessimist_trace::{EventKind, Lines, Trace, width};
use rayon::prelude::*;

struct Case {
    scenario: Scenario,
    run: RecordedRun,
    questions: Vec<Posed>,
}

impl Case {
    fn open(name: &str, variant: Option<&str>) -> Self {
        let mut scenario = Scenario::parse(name, library::find(name).unwrap(), variant).unwrap();
        scenario.plan.max_events = scenario.plan.max_events.min(12_000);
        let runner = Registry::standard().prepare(&scenario).unwrap();
        let run = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true).unwrap();
        Case { questions: questions(&scenario, &run), scenario, run }
    }

    fn tell(&self) -> (Printed, Told) {
        story(&self.scenario, &self.run, None, &self.questions)
    }
}

/// Returns a story as `run` prints it. Without a runner, the causes of a violation are guessed, which is quicker.
pub fn story(
    scenario: &Scenario,
    run: &RecordedRun,
    runner: Option<&dyn Runner>,
    questions: &[Posed],
) -> (Printed, Told) {
    let rulings: Vec<_> = scenario.expect.iter().map(|it| run.judge.ruling(&it.claim, run.session.end())).collect();
    let story = TerminalStory {
        scenario,
        opened: run,
        source: RunSource::Scenario,
        runner,
        may_guess_causes: runner.is_none(),
        called: "test",
        variant: None,
        chapter: None,
        but: &[],
        measures: Box::new(String::new),
        recovery: Box::new(|_| None),
        paragraphs: Vec::new(),
        medium: Medium::default(),
        run_command: Box::new(|command, _| format!("pessimist {command}")),
        scenario_command: Box::new(|command, _, _| format!("pessimist {command}")),
    };
    story.told(&rulings, false, questions)
}

/// Returns the step in which the work of an event began. A sync belongs to the step that has asked for it.
fn step_of(trace: &Trace, event: EventId) -> EventId {
    let step = trace.handler_of(event);
    match trace.record(step) {
        record if record.kind() == EventKind::SyncDone => record.cause().map_or(step, |cause| step_of(trace, cause)),
        _ => step,
    }
}

/// Returns whether a row has a sending of this link, and its end.
fn is_recorded(trace: &Trace, row: &ToldRow, arrow: usize) -> bool {
    let (from, to, fate) = row.arrows[arrow];
    let is_end = |send: EventId, end: EventId| match fate {
        Fate::Arrived(_) => trace.record(end).kind() == EventKind::Deliver && trace.record(end).cause() == Some(send),
        Fate::Lost(_) => trace.loss(end).is_some() && trace.record(end).cause() == Some(send),
        Fate::InFlight => true,
    };
    let mut sends = row.events.iter().filter(|it| trace.record(**it).kind() == EventKind::Send);
    sends.any(|send| {
        (trace.node(*send), trace.peer(*send)) == (Some(from), Some(to))
            && row.events.iter().any(|end| is_end(*send, *end))
    })
}

/// Returns what the rows of a diagram claim against the trace.
pub fn false_rows(trace: &Trace, told: &Told) -> Vec<String> {
    let mut wrong = Vec::new();
    let mut check =
        |is_true: bool, row: &ToldRow, what: &str| wrong.extend((!is_true).then(|| format!("{}: {what}", row.event)));
    let rows: Vec<&ToldRow> =
        told.rows.iter().filter(|row| row.captions.iter().all(|it| it.kind != CaptionKind::Opening)).collect();

    for (index, row) in rows.iter().enumerate() {
        check(
            (0..row.arrows.len()).all(|arrow| is_recorded(trace, row, arrow)),
            row,
            "an arrow is no recorded message",
        );

        let is_at_node = |event: EventId| {
            trace.fault(event).is_some()
                || trace.loss(event).is_some()
                || trace
                    .node(event)
                    .is_some_and(|it| row.nodes.contains(&it) || row.arrows.iter().any(|arrow| arrow.0 == it))
        };
        let hits_message = |event: EventId| {
            trace.record(event).cause().is_some_and(|send| trace.fault(event).is_some() && row.events.contains(&send))
        };
        let is_own = |event: EventId| row.events.contains(&event) && is_at_node(event) || hits_message(event);
        check(
            row.captions.iter().all(|caption| is_own(caption.event)),
            row,
            "a sentence is not in the row of its step",
        );

        // The sentence of an arrival, or of the sync after it, needs the arrow.
        let receipts = row
            .captions
            .iter()
            .map(|it| step_of(trace, it.event))
            .filter(|it| trace.record(*it).kind() == EventKind::Deliver);
        for receipt in receipts.filter(|_| !row.nodes.is_empty()) {
            let has_arrow = |other: &&ToldRow| other.events.contains(&receipt) && !other.arrows.is_empty();
            check(rows[..=index].iter().any(has_arrow), row, "a receipt has no sending");
        }

        let time = |row: &ToldRow| trace.record(row.event).time();
        let is_in_flight = row.arrows.iter().any(|arrow| arrow.2 == Fate::InFlight);
        check(
            is_in_flight || rows[..index].last().is_none_or(|above| time(above) <= time(row)),
            row,
            "the time goes back",
        );
    }
    wrong
}

/// Returns the elections that a story has without an arrow for each vote that it counts.
fn short_quorums(trace: &Trace, told: &Told) -> Vec<String> {
    let is_short = |row: &&ToldRow| {
        let Some(votes) = row.words.split_once(" votes: ").filter(|_| {
            row.captions.iter().any(|it| matches!(trace.fact(it.event), Some(Fact::BecameLeader { .. })))
        }) else {
            return false;
        };
        let Some(count) = votes.0.rsplit(' ').nth(2).and_then(|word| word.parse::<usize>().ok()) else {
            return false;
        };

        let arrows =
            told.rows.iter().filter(|other| other.lines.start <= row.lines.start).flat_map(|other| &other.arrows);
        let mut voters: Vec<_> = arrows.filter(|(_, to, _)| row.nodes.contains(to)).map(|(from, ..)| *from).collect();
        voters.sort();
        voters.dedup();
        voters.len() + 1 < count
    };
    told.rows.iter().filter(is_short).map(|row| format!("{}: a quorum lacks arrows", row.event)).collect()
}

/// Returns the rows above a question that show a later event, or the mark of a failure.
fn early_rows(case: &Case, told: &Told) -> Vec<String> {
    let mut wrong = Vec::new();
    for (number, lines) in &told.questions {
        let before = case.questions[*number].asked.before;
        for row in told.rows.iter().filter(|row| row.lines.start < lines.start) {
            let is_later = row.events.iter().any(|event| *event >= before && before > EventId(0));
            let is_opening = row.captions.iter().any(|it| it.kind == CaptionKind::Opening);
            if is_later && !is_opening {
                wrong.push(format!("{}: stands above question {number}, which is asked before {before}", row.event));
            }
        }
    }
    wrong.extend((told.questions.len() != case.questions.len()).then(|| "a question is missing".to_owned()));
    wrong
}

fn mistakes(case: &Case, printed: Printed, told: &Told) -> Vec<String> {
    let trace = case.run.session.trace();
    let mut wrong = [false_rows(trace, told), short_quorums(trace, told), early_rows(case, told)].concat();
    wrong.extend(printed.lines().into_iter().filter(|line| width(line) > 80).map(|line| format!("too wide: {line}")));

    // A lesson has its own words in place of the short forms of operations.
    let sentences =
        told.rows.iter().flat_map(|row| &row.captions).filter(|it| matches!(it.kind, CaptionKind::Sentence(_)));
    let notation = regex::Regex::new(r"\w>\w|\w\+=|HAS AN EFFECT").unwrap();
    wrong.extend(sentences.filter(|it| notation.is_match(&it.text)).map(|it| format!("notation: {}", it.text)));
    wrong
}

#[test]
fn the_diagram_of_each_scenario_is_true_and_gives_no_answer_away() {
    let cases = library::names().step_by(if all_cases() { 1 } else { 16 }).flat_map(|name| {
        let variants = Scenario::parse(name, library::find(name).unwrap(), None).unwrap().variants;
        [None].into_iter().chain(variants.into_iter().filter(|_| all_cases()).map(Some)).map(move |it| (name, it))
    });
    let check = |(name, variant): &(&str, Option<String>)| {
        let case = Case::open(name, variant.as_deref());
        let (printed, told) = case.tell();
        mistakes(&case, printed, &told).into_iter().map(|it| format!("{name} {variant:?}: {it}")).collect::<Vec<_>>()
    };
    let wrong: Vec<String> = cases.collect::<Vec<_>>().par_iter().flat_map(check).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_diagram_that_differs_from_its_run_is_found() {
    let case = Case::open("raft/leader-crash", None);
    let (printed, told) = case.tell();
    let won = told.rows.iter().position(|row| row.words.contains("LEADS term 1")).unwrap();
    let mistake = |change: &dyn Fn(&mut Told)| {
        let mut changed = told.clone();
        change(&mut changed);
        mistakes(&case, printed.clone(), &changed).join("\n")
    };

    assert_eq!(mistake(&|_| {}), "");
    assert!(mistake(&|told| told.rows[won].arrows[0].0 = told.rows[won].arrows[0].1).contains("no recorded message"));
    assert!(mistake(&|told| told.rows[won].arrows.truncate(1)).contains("a quorum lacks arrows"));
    assert!(mistake(&|told| told.rows[won].arrows.clear()).contains("a receipt has no sending"));
    assert!(
        mistake(&|told| told.rows[won + 1].captions = told.rows[won].captions.clone())
            .contains("not in the row of its step")
    );
    assert!(mistake(&|told| told.questions[0].1 = 99..100).contains("stands above question"));
}

/// The terminal prints the lines above a question before it asks, so a prediction must not change them.
#[test]
fn a_prediction_changes_only_the_answers() {
    let mut case = Case::open("raft/leader-crash", None);
    let (open, picture) = case.tell();
    for posed in &mut case.questions {
        posed.asked.answered = Some("a long prediction that takes a further line below the diagram".to_owned());
    }

    let (answered, same_picture) = case.tell();
    assert_eq!((picture.lines, &open.questions), (same_picture.lines, &answered.questions));
    let lines = answered.clone().lines();
    assert!(lines[answered.questions[0].start].contains("? Who leads next?") && lines.concat().contains("You said"));
}

#[test]
fn the_step_that_loses_a_write_names_both_timestamps() {
    let (_, picture) = Case::open("replication/riak-lww", None).tell();
    let reason =
        r#"n3 replaces cart="ham" with cart="eggs", because timestamp 0.101 is higher than timestamp 0.100."#;
    assert!(picture.rows.iter().any(|row| row.words.contains(reason)), "{}", picture.lines.join("\n"));
}
