//! Tests of questions: how the user chooses, and when the answer appears.

use super::*;
use crate::questions::Standing;
use insta::assert_snapshot;
use pessimist_node::{EventId, Fact};

/// Opens the lesson at its question "Who leads next?".
fn asked() -> Model<'static> {
    let mut model = runs::lesson("raft/leader-crash", None);
    keys(&mut model, "f→");
    model
}

#[test]
fn a_question_leaves_its_subject_visible() {
    let mut model = asked();
    assert_snapshot!("question_80", frame(&model));
    // The same holds among the events.
    keys(&mut model, "←\u{1b}→");
    let frame = frame(&model);
    assert!(frame.contains("Who leads next?") && frame.contains("n4 CRASHES"), "{frame}");
    assert_snapshot!("question_among_events_80", frame);
}

#[test]
fn arrows_and_enter_choose_like_digits() {
    for (pressed, expected) in [
        ("↓\n↓↓\n", Standing::Answered(Some(1), Some(40))),
        ("22", Standing::Answered(Some(1), Some(40))),
        ("↓↓↓↓↓↑\n\n", Standing::Answered(Some(2), None)),
        ("↑\n\u{1b}", Standing::Answered(Some(0), None)),
        ("9↓\n", Standing::Waiting),
        ("\u{1b}", Standing::Skipped),
    ] {
        let mut model = asked();
        keys(&mut model, pressed);
        assert_eq!(model.quiz.item(0).standing, expected, "{pressed:?}");
    }
}

#[test]
fn the_answer_appears_when_the_run_gets_there() {
    let mut model = asked();
    let crash = model.cursor;
    keys(&mut model, "12");
    assert_eq!(model.cursor, crash);
    // The next key skips the second question.
    for pressed in ["", "ox", "oe", "R", "G"] {
        keys(&mut model, pressed);
        assert!(!frame(&model).contains("In this run") && !frame(&model).contains("LEADS term 2"), "{pressed:?}");
    }
    keys(&mut model, "\u{1b}");
    assert!(matches!(model.trace().fact(model.cursor), Some(Fact::BecameLeader { term: 2 })), "a jump stops there");
    assert_snapshot!("answer_80", frame(&model));
    keys(&mut model, "→");
    assert!(frame(&model).contains("In this run: n2"), "the story keeps it");
    keys(&mut model, "G");
    assert_eq!(model.cursor, model.last_event());
}

#[test]
fn answers_at_the_same_event_appear_one_after_the_other() {
    let mut show = runs::leader_crash();
    show.questions = vec![runs::question("One?", EventId(10)), runs::question("Two?", EventId(10))];
    let mut model = after_keys(show, "G1\nG2\nG");
    assert!(frame(&model).contains("You said n1. In this run: n2."), "{}", frame(&model));
    keys(&mut model, "\n");
    assert!(frame(&model).contains("You said n2: correct."), "{}", frame(&model));
    assert!(!model.hides_events());
}

#[test]
fn a_question_about_many_seeds_is_answered_where_this_run_shows_an_example() {
    let mut model = runs::lesson("start/no-shared-now", None);
    keys(&mut model, "\n");
    assert_eq!(model.quiz.item(0).question.answer, None, "no seed has run yet");
    keys(&mut model, "\n\n\n");
    assert!(!frame(&model).contains("all 20"), "the card is still on its way");
    keys(&mut model, "G");
    let frame = frame(&model);
    assert!(frame.contains("before it was written") && frame.contains("correct. It happened in all"), "{frame}");
    assert!(model.cursor < model.last_event());
}

#[test]
fn playing_resumes_after_a_question_and_stops_at_its_answer() {
    let mut model = runs::lesson("raft/split-vote", None);
    let play = |model: &mut Model| {
        for _ in 0..2000 {
            if model.playing {
                update(model, Action::Tick);
            }
        }
    };
    keys(&mut model, " ");
    play(&mut model);
    assert!(matches!(model.mode, Mode::Question(_)) && !model.playing);
    keys(&mut model, "25");
    assert!(model.playing && model.mode == Mode::Run);
    play(&mut model);
    while model.answer.is_none() {
        assert!(matches!(model.mode, Mode::Question(_)), "{}", frame(&model));
        keys(&mut model, "\u{1b}");
        play(&mut model);
    }
    assert!(frame(&model).contains("THE ANSWER") && !model.playing);
}

#[test]
fn a_question_waits_while_the_user_looks_first() {
    let mut model = asked();
    keys(&mut model, "←");
    assert!(frame(&model).contains("A question waits here"), "{}", frame(&model));
    keys(&mut model, "\n");
    assert!(matches!(model.mode, Mode::Question(_)));
}

#[test]
fn a_hidden_answer_is_not_the_end_of_the_run() {
    let mut model = runs::lesson("start/no-shared-now", None);
    keys(&mut model, "\n1\u{1b}\u{1b}→→→");
    let frame = frame(&model);
    assert!(frame.contains("The answer is still hidden") && !frame.contains("The run ends here"), "{frame}");
}
