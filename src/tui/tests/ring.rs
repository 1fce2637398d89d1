//! Tests of the ring, of playing in the ring, and of the first visit.

use super::*;
use crate::model::first_visit;
use crate::pace;
use crate::pane::{Inspector, Pane};
use crate::panes::{caption, signals};
use crate::questions::Standing;
use insta::assert_snapshot;
use pessimist_node::EventId;
use pessimist_trace::EventKind;

/// Draws a frame of a first visit, `ticks` twentieths of a second after Space.
fn played(show: Show, size: (u16, u16), ticks: u32) -> String {
    let mut model = sized(first_visit(show), size);
    if ticks > 0 {
        keys(&mut model, " ");
        (0..ticks).for_each(|_| update(&mut model, Action::Tick));
    }
    frame(&model)
}

/// Draws a frame of the ring at an event or time.
fn ring_at(show: Show, size: (u16, u16), target: &str) -> String {
    let mut model = sized(first_visit(show), size);
    go_to(&mut model, target);
    frame(&model)
}

#[test]
fn a_first_visit_from_greeting_to_crash() {
    assert_snapshot!("greeting_80", played(runs::leader_crash(), (80, 24), 0));
    assert_snapshot!("greeting_60", played(runs::leader_crash(), (60, 18), 0));
    assert_snapshot!("request_120", played(runs::leader_crash(), (120, 40), 18));
    let mut model = sized(first_visit(runs::leader_crash()), (80, 24));
    keys(&mut model, " ");
    let mut frames = (1..100).map(|_| {
        update(&mut model, Action::Tick);
        frame(&model)
    });
    let fallen = frames.find(|frame| frame.contains("DOWN"));
    assert_snapshot!("fallen_80", fallen.expect("the leader crashes within five seconds"));
}

#[test]
fn an_election_in_the_ring() {
    let target = |show: &Show| runs::landmarks(show.session.trace()).asks.to_string();
    let (show, target) = (runs::leader_crash(), target(&runs::leader_crash()));
    assert_snapshot!("asks_120", ring_at(show, (120, 40), &target));
    let ascii = Show { ascii: true, ..runs::leader_crash() };
    assert_snapshot!("asks_ascii_80", ring_at(ascii, (80, 24), &target));
}

#[test]
fn a_partition_and_a_pause_in_the_ring() {
    assert_snapshot!("parted_80", ring_at(runs::troubles(), (80, 24), "0.6s"));
    assert_snapshot!("paused_80", ring_at(runs::troubles(), (80, 24), "1.1s"));
}

#[test]
fn protocols_without_leaders_and_terms() {
    assert_snapshot!("generals_80", played(runs::two_generals(), (80, 24), 8));
    assert_snapshot!("redlock_120", ring_at(runs::redlock(), (120, 40), "0.0124s"));
    assert_snapshot!("log_ring_80", ring_at(runs::log(), (80, 24), "e2"));
}

#[test]
fn a_crowd_in_the_ring() {
    assert_snapshot!("crowd_ring_80", ring_at(runs::crowd(), (80, 24), "0.2s"));
    assert_snapshot!("crowd_ring_200", ring_at(runs::crowd(), (200, 60), "0.2s"));
}

#[test]
fn one_key_shows_the_ring_and_another_closes_it() {
    let mut model = opened_at(runs::leader_crash(), (80, 24), "1.1s");
    let before = frame(&model);
    keys(&mut model, "R");
    assert!(frame(&model).contains('╭'), "the ring fills the screen");
    keys(&mut model, "ii");
    assert_snapshot!("small_80", frame(&model));
    press(&mut model, KeyCode::Esc);
    assert!(model.notice.take().is_some_and(|notice| notice.contains("R shows the ring")));
    assert_eq!(frame(&model), before);
    // The same happens after a first visit.
    let mut model = sized(first_visit(runs::leader_crash()), (80, 24));
    go_to(&mut model, "1.1s");
    press(&mut model, KeyCode::Esc);
    model.notice = None;
    assert_eq!(frame(&model), before);
}

#[test]
fn a_first_visit_begins_just_before_the_first_fault() {
    let mut model = first_visit(runs::leader_crash());
    let crash = runs::landmarks(model.trace()).crash;
    assert_eq!((model.pane, model.inspector), (Pane::Ring, Inspector::Large));
    assert!((8..16).contains(&(crash.0 - model.cursor.0)), "{} before {crash}", model.cursor);
    let first = frame(&model);
    assert!(first.contains("press Space"));
    // A user who steps by hand can return to the first screen.
    keys(&mut model, "lllll");
    assert_ne!(frame(&model), first);
    keys(&mut model, "hhhhh");
    assert_eq!(frame(&model), first);
    // A run without faults opens at its first event.
    let model = first_visit(runs::tiny());
    assert_eq!((model.cursor, model.pane), (EventId(0), Pane::Ring));
    assert!(frame(&model).contains("at the beginning: press Space"));
    // An explicit start has priority.
    let model = first_visit(Show { start: Some(EventId(12)), ..runs::leader_crash() });
    assert_eq!(model.cursor, EventId(12));
}

#[test]
fn the_greeting_mentions_skipped_questions() {
    let mut show = runs::with_question();
    show.questions.push(runs::question("Who leads first?", EventId(10)));
    let mut model = first_visit(show);
    assert!(frame(&model).contains("A question about the beginning was skipped: o x shows it."));
    keys(&mut model, "ox");
    assert!(frame(&model).contains("? Who leads first? (skipped)"), "{}", frame(&model));
    assert_eq!((model.quiz.standing(0), model.quiz.standing(1)), (Standing::Skipped, Standing::Waiting));
}

/// The pauses at turning points are long enough to read a sentence.
#[test]
fn playing_a_whole_run_takes_about_a_minute() {
    let mut model = first_visit(runs::leader_crash());
    keys(&mut model, " ");
    let (mut ticks, mut stood, mut moved) = (0, 0, 0);
    while model.playing {
        let before = (model.cursor, model.now(), model.rest);
        update(&mut model, Action::Tick);
        ticks += 1;
        assert!(model.now() >= before.1, "time never goes back");
        let passed = (before.0.0 + 1..model.cursor.0).map(EventId);
        assert!(passed.into_iter().all(|id| !pace::is_turn(&model, id)), "a turning point is never skipped");
        stood += u32::from(before.2 > 0);
        moved += u32::from(model.cursor == before.0 && model.now() > before.1);
    }
    let seconds = ticks / pace::TICKS;
    assert!((30..90).contains(&seconds), "{seconds} s");
    assert!(stood / pace::TICKS >= 6, "playing pauses for two seconds at a crash, a new leader and a restart");
    assert!(moved > 100, "{moved}: messages move between events");
}

#[test]
fn playing_resumes_after_a_question() {
    let mut model = first_visit(runs::with_question());
    let play = |model: &mut Model| (0..200).for_each(|_| update(model, Action::Tick));
    keys(&mut model, " ");
    play(&mut model);
    assert!(matches!(model.mode, Mode::Question(_)) && !model.playing);
    keys(&mut model, "25\n");
    assert!(model.playing && model.mode == Mode::Run);
    // If the user returns to the run first, a line says that the question waits.
    let mut model = first_visit(runs::with_question());
    keys(&mut model, " ");
    play(&mut model);
    press(&mut model, KeyCode::Left);
    assert!(!model.playing && frame(&model).contains("A question waits here"), "{}", frame(&model));
}

#[test]
fn messages_are_drawn_between_their_nodes() {
    let mut model = sized(first_visit(runs::troubles()), (120, 40));
    let mut seen = [false; 3];
    let step = if pessimist_testing::all_cases() { "3l" } else { "19l" };
    while model.cursor.0 + 1 < model.events() {
        let scene = model.scene.as_ref().unwrap();
        for signal in signals(&model, scene) {
            assert!((0.0..=1.0).contains(&signal.done) && signal.from != signal.to, "{signal:?}");
            seen[0] |= signal.is_lost;
            seen[1] |= signal.is_here && signal.done == 1.0;
            seen[2] |= signal.done > 0.2 && signal.done < 0.8;
        }
        for lines in 1..=3 {
            assert!(caption(&model, lines).len() <= lines);
        }
        keys(&mut model, step);
    }
    assert_eq!(seen, [true; 3], "lost, arrived, between two nodes");
}

/// Otherwise the positions of two messages would reveal which one arrives first.
#[test]
fn the_ring_does_not_reveal_events_after_a_question() {
    let mut show = runs::troubles();
    let trace = show.session.trace();
    let before = trace.ids().skip(600).find(|id| trace.record(*id).kind() == EventKind::Deliver).unwrap();
    show.questions.push(runs::question("Which comes first?", before));
    let mut model = Model::new(show);
    go_to(&mut model, &before.to_string());
    press(&mut model, KeyCode::Left);
    keys(&mut model, "R");
    let scene = model.scene.as_ref().unwrap();
    let flying: Vec<f64> =
        signals(&model, scene).iter().filter(|signal| !signal.is_lost && !signal.is_here).map(|s| s.done).collect();
    assert!(!flying.is_empty() && flying.iter().all(|done| *done <= 0.5), "{flying:?}");
}

#[test]
fn the_mouse_selects_a_node_of_the_ring() {
    let mut model = sized(first_visit(runs::leader_crash()), (80, 24));
    let text = frame(&model);
    let (y, line) = text.lines().enumerate().find(|(_, line)| line.contains(" n5 ")).unwrap();
    let x = line.chars().position(|letter| letter == 'n').unwrap();
    update(&mut model, Action::Press(x as u16, y as u16));
    assert_eq!(model.pinned.map(|node| node.index()), Some(4));
    assert!(frame(&model).contains("›n5"));
    // A press on the time line's label or next to the nodes does nothing.
    let cursor = model.cursor;
    update(&mut model, Action::Press(3, 1));
    update(&mut model, Action::Press(78, 4));
    assert_eq!(model.cursor, cursor);
}
