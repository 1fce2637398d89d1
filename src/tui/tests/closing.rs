//! Tests of the closing picture.

use super::*;
use crate::model::closing::Subject;
use crate::pane::Pane;
use pessimist_node::EventId;
use pessimist_trace::EventKind;

/// Opens a lesson at its last event, and skips the questions on the way.
fn at_end(name: &str, size: (u16, u16)) -> Model<'static> {
    let mut model = sized(runs::lesson(name, None), size);
    keys(&mut model, "G");
    while matches!(model.mode, Mode::Question(_)) {
        keys(&mut model, "\u{1b}");
    }
    model
}

fn footer(model: &Model) -> String {
    frame(model).lines().last().unwrap().to_owned()
}

#[test]
fn a_long_failure_ends_on_its_reason() {
    let mut model = at_end("replication/async-failover", (80, 20));
    let story = frame(&model);
    assert!(footer(&model).contains("Enter shows the reason for the failure"), "{story}");
    assert!(!story.contains("CRASHES"), "{story}");

    keys(&mut model, "\n");
    let closing = frame(&model);
    let parts =
        ["AcksDurable", "put y=7", "y=7 ok", "CRASHES", "PRIMARY", "not drawn", "What this shows", "Esc back"];
    let positions = parts.map(|part| closing.find(part));
    assert!(positions.iter().all(Option::is_some) && positions.is_sorted(), "{closing}");
    assert!(closing.contains("steps that explain the failure"), "most rows follow the write\n{closing}");
    assert!(!closing.contains("more row"), "the reason fits\n{closing}");

    for back in ["\u{1b}", "⌫", "←"] {
        keys(&mut model, back);
        assert_eq!(frame(&model), story);
        keys(&mut model, "\n");
        assert_eq!(frame(&model), closing);
    }

    keys(&mut model, "w");
    assert_eq!((model.pane, Some(model.cursor)), (Pane::Why, model.failures[0].event));
}

#[test]
fn a_picture_that_is_opened_on_a_narrow_screen_appears_when_that_is_enlarged() {
    for width in 1..20 {
        let mut model = at_end("replication/async-failover", (width, 20));
        keys(&mut model, "\n");
        let closing = frame(&sized(model, (80, 20)));
        assert!(closing.contains("steps that explain the failure"), "{width} columns:\n{closing}");
    }
}

#[test]
fn a_reason_has_all_copies_of_its_broadcasts() {
    let mut model = at_end("replication/forgotten-copy", (120, 36));
    keys(&mut model, "\n");
    let (trace, argument) = (model.trace(), &model.closing.as_ref().unwrap().argument);
    let drawn: Vec<EventId> = argument.diagram.messages.iter().map(|message| message.send).collect();

    let mut copies = 0;
    for send in trace.ids().filter(|id| *id <= argument.last && trace.record(*id).kind() == EventKind::Send) {
        let is_copy = |other: &EventId| {
            *other != send
                && trace.handler_of(*other) == trace.handler_of(send)
                && trace.name(*other) == trace.name(send)
        };
        if drawn.iter().any(is_copy) {
            assert!(drawn.contains(&send), "{send} is missing\n{}", frame(&model));
            copies += 1;
        }
    }
    assert!(copies >= 4, "{copies}");
}

#[test]
fn a_long_lesson_without_a_failure_ends_on_its_window() {
    let mut model = at_end("raft/leader-crash", (80, 18));
    keys(&mut model, "\n");
    let first = frame(&model);
    assert!(matches!(model.closing.as_ref().unwrap().subject, Subject::Window(_)));
    assert!(first.contains("CRASHES") && first.contains("more rows") && !first.contains("LEADS"), "{first}");

    // Enter turns the pages, and then stays on the last.
    keys(&mut model, "\n\n\n");
    assert!(frame(&model).contains("LEADS term 2") && notice(&model).contains("Esc goes back"), "{}", frame(&model));
    keys(&mut model, "⇞⇞");
    assert_eq!(frame(&model), first);

    let mut model = sized(model, (120, 36));
    let large = frame(&model);
    assert!(large.contains("CRASHES") && large.contains("LEADS") && !large.contains("more row"), "{large}");

    keys(&mut model, "g");
    assert!(model.closing.is_none() && model.cursor == EventId(0));
}

#[test]
fn other_runs_have_no_closing_picture() {
    // A short run with a failure, a short one with a window, and a long one with neither.
    for name in ["transactions/on-call", "order/snapshot", "raft/stale-read"] {
        let mut model = at_end(name, (80, 24));
        keys(&mut model, "\n");
        assert!(model.closing.is_none() && footer(&model).contains("The story ends here"), "{}", frame(&model));
    }
}

#[test]
fn the_offer_waits_for_the_last_event_and_for_the_picture() {
    let mut model = at_end("raft/leader-crash", (80, 24));
    assert!(footer(&model).contains("Enter shows"));
    keys(&mut model, "←");
    assert!(!footer(&model).contains("Enter shows"));
    keys(&mut model, "\n");
    assert!(model.closing.is_none() && footer(&model).contains("Enter shows"));

    keys(&mut model, "\u{1b}\n");
    assert!(model.closing.is_none(), "the list of events has no closing picture");
}

#[test]
fn a_window_begins_at_its_own_time() {
    // The votes that arrive first were saved and sent before the window.
    let mut model = at_end("raft/figure-7", (80, 24));
    keys(&mut model, "\n");
    let screen = frame(&model);
    let first_row = screen.lines().find(|line| line.contains('│')).unwrap();
    assert!(first_row.starts_with(" 0.056") && screen.contains("only 0.056 to"), "{screen}");
}
