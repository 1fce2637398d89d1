//! Message charts: they are true in all lessons, they have what labelled questions need, and stories tell the same steps.

use super::pictures::false_rows;
use pessimist::node::EventId;
use pessimist::scenario::{Registry, Scenario, library};
use pessimist_explain::{Chart, ChartRequest, Likeness, RunIndex, Story, Tape};
use pessimist_report::diagram::{Drawing, Medium, REASON_LINES, Told};
use pessimist_report::story::story_input;
use pessimist_scenario::RecordedRun;
use pessimist_testing::all_cases;
use pessimist_trace::{EventKind, Lines, Trace};
use rayon::prelude::*;

fn open(name: &str, variant: Option<&str>) -> (Scenario, RecordedRun) {
    let mut scenario = Scenario::parse("test", library::find(name).unwrap(), variant).unwrap();
    scenario.plan.max_events = 4000;
    let runner = Registry::standard().prepare(&scenario).unwrap();
    let run = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true).unwrap();
    (scenario, run)
}

/// Returns whether these steps give an event, if each node gets only the messages that they send.
fn replays(trace: &Trace, tape: &dyn Tape, steps: &[EventId], event: EventId) -> bool {
    let (last, position) = tape.source(event).expect("each fact has a step");
    let mut replay = tape.replay(0);
    let mut result = None;
    for (index, step) in tape.steps()[..=last].iter().enumerate() {
        let record = trace.record(step.event);
        let send = record.cause().filter(|_| record.kind() == EventKind::Deliver);
        result = steps.contains(&step.event).then(|| replay.take(index, send)).flatten();
    }
    result.is_some_and(|outputs| outputs[position] == Likeness::Same)
}

fn draw(run: &mut RecordedRun, event: EventId) -> (Chart, Told) {
    let chart = run.session.chart(ChartRequest::new(event));
    let told = Drawing::from_session(run.session.as_mut(), "").tell_reason(&chart, REASON_LINES, Medium::default());
    (chart, told)
}

#[test]
#[ignore = "slow"]
fn in_each_lesson_rows_are_recorded_events_and_the_steps_replay_to_the_event() {
    let check = |name: &str| {
        let (_, mut run) = open(name, None);
        let (trace, tape) =
            (run.session.trace().clone(), run.session.whole_simulation().unwrap().whole_tape().unwrap());
        let facts: Vec<EventId> = trace.facts().map(|(event, ..)| event).collect();
        let mut replayed = 0;
        for &event in facts.iter().rev().step_by(facts.len() / 6 + 1) {
            let (chart, told) = draw(&mut run, event);
            let lines = &told.lines;
            let context = format!("{name}\n{}", lines.join("\n"));
            assert!(lines.len() <= 22 && lines.iter().all(|line| line.len() <= 80 && line.is_ascii()), "{context}");
            assert!(told.rows.iter().any(|row| row.event == event), "{context}");
            assert_eq!(false_rows(&trace, &told), [""; 0], "{context}");
            if chart.horizon.is_none() {
                assert!(replays(&trace, &*tape, &chart.needed, event), "{context}");
                assert!(chart.needed.iter().all(|it| chart.steps.iter().any(|step| step.event == *it)), "{context}");
                replayed += 1;
            }
        }
        replayed
    };
    let names: Vec<&str> = library::names().step_by(if all_cases() { 1 } else { 24 }).collect();
    assert!(names.par_iter().map(|name| check(name)).sum::<usize>() > 3 * names.len());
}

#[test]
fn a_commit_does_not_replay_without_one_of_its_votes() {
    let (_, mut run) = open("transactions/in-doubt", None);
    let (chart, _) = draw(&mut run, EventId(21));
    let (trace, tape) = (run.session.trace(), run.session.whole_simulation().unwrap().whole_tape().unwrap());
    let votes: Vec<EventId> = chart.main_events().into_iter().filter(|it| trace.name(*it) == "Vote").collect();
    assert_eq!(votes.len(), 2);
    let fewer: Vec<EventId> = chart.needed.iter().copied().filter(|step| *step != votes[0]).collect();
    assert!(replays(trace, &*tape, &chart.needed, EventId(21)) && !replays(trace, &*tape, &fewer, EventId(21)));
}

/// Returns whether a row shows an event, its step, a message that this step has sent, or the loss that it has caused.
fn shows(trace: &Trace, tape: &dyn Tape, chart: &Told, wanted: EventId) -> bool {
    let step = |event: EventId| tape.source(event).map_or(event, |(index, _)| tape.steps()[index].event);
    let cause = |event: EventId| trace.record(event).cause();
    let is_harm = |event: EventId| trace.loss(event).is_some() || trace.fault(event).is_some();
    chart.rows.iter().flat_map(|row| &row.events).any(|&shown| {
        let shows_cause =
            matches!(trace.record(shown).kind(), EventKind::Deliver | EventKind::Lost | EventKind::Boot);
        step(shown) == step(wanted)
            || shows_cause && cause(shown).map(step) == Some(step(wanted))
            || is_harm(shown) && is_harm(wanted) && cause(shown).is_some() && cause(shown) == cause(wanted)
    })
}

#[test]
#[ignore = "slow"]
fn most_labelled_questions_get_a_complete_chart() {
    let is_complete = |line: &&str| {
        let [lesson, event, labels, _] = line.split('\t').collect::<Vec<_>>()[..] else { panic!("{line}") };
        let (name, variant) = lesson.split_once(" --variant ").map_or((lesson, None), |(name, it)| (name, Some(it)));
        let (_, mut run) = open(name, variant);
        let id = |text: &str| EventId(text.parse().unwrap());
        let (_, chart) = draw(&mut run, id(event));
        let (trace, tape) = (run.session.trace(), run.session.whole_simulation().unwrap().whole_tape().unwrap());
        let is_complete =
            labels.split(' ').all(|label| label.split('|').any(|it| shows(trace, &*tape, &chart, id(it))));
        if !is_complete {
            println!("{line}\n{}", chart.lines.join("\n"));
        }
        is_complete
    };
    let lines: Vec<&str> = include_str!("questions.tsv").lines().skip(1).collect();
    let (known, new) = lines.split_at(120);
    let [known, new] = [known, new].map(|set| set.iter().copied().filter(is_complete).count());
    println!("complete: {known} of the first 120, and {new} of the other 30");
    assert!(known >= 114 && new >= 26);
}

fn story(name: &str, variant: Option<&str>) -> String {
    let (scenario, run) = open(name, variant);
    let input = story_input(&scenario, &run, &[], &[], false);
    let scenes = Story::new(&RunIndex::from_trace(run.session.trace()), &input).scenes();
    let sentences = scenes.into_iter().flat_map(|scene| [scene.main].into_iter().chain(scene.more));
    sentences.map(|sentence| sentence.text).collect::<Vec<_>>().join("\n")
}

#[test]
fn a_story_tells_the_second_copy_and_the_quorum() {
    let told = story("transactions/in-doubt", None);
    let parts = ["decides to commit", "That took Vote", "DROPS the decision", "A later message brings the decision"];
    assert!(parts.map(|part| told.find(part).expect(&told)).is_sorted(), "{told}");
}

#[test]
fn a_story_tells_a_message_that_waits_for_another_or_for_a_lock() {
    for (name, variant, words) in [
        ("order/voting-sets", "inquire", "Inquire from p3. The message has to wait"),
        // These lessons show the rule by which a message waits, and its reason replaces that sentence.
        ("broadcast/fifo", "fifo", "C holds back"),
        ("transactions/lost-update", "locks", "makes T1 wait"),
    ] {
        let told = story(name, Some(variant));
        assert!(told.contains(words), "{told}");
        assert!(!story(name, None).contains(words), "{name}");
    }
}

#[test]
fn a_chart_has_what_an_event_has_ignored_or_waited_for() {
    for (lesson, event, row) in [
        ("transactions/on-call", 48, "Anna's request"),
        ("overload/two-pizzas", 33, "Event 8: "),
        ("replication/overtaken-insert", 43, "from n1 to"),
        ("transactions/three-phase-commit", 46, "PreCommit from agency to airline"),
        // n1 has another entry 1, of its own.
        ("raft/overtaken-disk", 55, "2 of 3 hold it"),
    ] {
        let (_, told) = draw(&mut open(lesson, None).1, EventId(event));
        assert!(told.narrated().iter().any(|line| line.contains(row)), "{}", told.narrated().join("\n"));
    }
}
