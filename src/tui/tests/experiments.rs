//! Experiments that leave a lesson's script: more time, messages in flight, sides, and faults that are switched off.

use super::*;
use pessimist_node::Fault;
use pessimist_trace::describe;

fn lesson(name: &str) -> Model<'static> {
    let mut model = runs::lesson(name, None);
    model.quiz = crate::questions::Quiz::new(Vec::new(), Vec::new(), model.cursor);
    model
}

/// Presses Enter until the screen shows a text.
fn read_until(model: &mut Model, text: &str) {
    for _ in 0..20 {
        if frame(model).contains(text) {
            return;
        }
        keys(model, "\n");
    }
    panic!("no {text:?} in\n{}", frame(model));
}

/// Clicks on the last place at which the screen shows a text.
fn click(model: &mut Model, text: &str) {
    let screen = frame(model);
    let places =
        (0..).zip(screen.lines()).filter_map(|(y, line)| Some((line[..line.find(text)?].chars().count(), y)));
    let (x, y) = places.last().unwrap_or_else(|| panic!("no {text:?} in\n{screen}"));
    update(model, Action::Click(x as u16, y));
}

fn count(model: &Model, wanted: fn(&Fault) -> bool) -> usize {
    model.trace().faults().iter().filter(|record| wanted(&record.fault)).count()
}

#[test]
fn time_goes_on_after_a_crash_at_the_end() {
    let mut model = lesson("raft/happy-path");
    keys(&mut model, "G3bc");
    read_until(&mut model, "Enter lets the run go on");
    read_until(&mut model, "LEADER 2");
    assert_eq!(model.branches.tree().len(), 2, "more time is no further branch");
    assert!(model.show.lesson.scenario.as_ref().unwrap().written().contains("until: \"2s\""));
    keys(&mut model, "u");
    assert_eq!(model.events(), lesson("raft/happy-path").events());
}

#[test]
fn the_write_of_an_old_leader_vanishes() {
    let mut model = lesson("raft/happy-path");
    keys(&mut model, "G3bX\n");
    read_until(&mut model, "LEADER 2");
    assert!(frame(&model).contains("LEADER 1"));
    keys(&mut model, "ba199\n");
    read_until(&mut model, "n3 logs x=99");
    keys(&mut model, "bh");
    read_until(&mut model, "n3 drops its uncommitted entry 5 (x=99)");
    keys(&mut model, "G");
    let picture: String = frame(&model).lines().filter(|line| line.contains("[1]")).collect();
    assert!(picture.contains("LEADER") && !picture.contains("x=99"), "{}", frame(&model));
}

#[test]
fn changes_during_the_flight_of_a_message_stay_when_it_is_lost() {
    let mut model = lesson("raft/paxos");
    keys(&mut model, "\n\n\n\n5bc");
    let here = describe(model.trace(), model.cursor);
    keys(&mut model, "bmjdbmd");
    assert_eq!(describe(model.trace(), model.cursor), here);
    assert_eq!(model.branches.current().edits.len(), 3);
    assert_eq!(model.scene.as_ref().unwrap().picture.messages.len(), 1);
}

#[test]
fn the_mouse_chooses_messages_and_sides() {
    for (size, message) in [((80, 24), "Promise ballot"), ((160, 48), "Promise ballot")] {
        let mut model = sized(lesson("raft/paxos"), size);
        keys(&mut model, "\n\n\n\n");
        click(&mut model, message);
        assert!(frame(&model).contains("→ ann Promise (round 1"), "{}", frame(&model));
        click(&mut model, "w duplicate");
        assert_eq!(count(&model, |fault| matches!(fault, Fault::Duplicate(..))), 1);
        update(&mut model, Action::Click(0, 0));
        for text in ["b break", "X split", "·", "Enter split"] {
            click(&mut model, text);
        }
        assert!(notice(&model).contains("/ north after"), "{}", notice(&model));
    }
}

#[test]
fn a_fault_is_switched_off_with_the_restart_of_its_node() {
    let mut model = lesson("raft/leader-crash");
    keys(&mut model, "GbO\n");
    assert_eq!(count(&model, |fault| *fault != Fault::Mark), 0, "{}", frame(&model));
    assert!(model.now().0 < 1_000_000_000, "the cursor is where the runs part");
}

#[test]
fn clocks_and_snapshots_get_a_space_time_diagram() {
    let runs = [("order/lamport", Some("vector")), ("order/snapshot", None), ("order/snapshot", Some("naive"))];
    let frames = runs.map(|(name, variant)| {
        let mut model = runs::lesson(name, variant);
        keys(&mut model, "G\u{1b}GG");
        frame(&model)
    });
    insta::assert_snapshot!(frames.join("\n"));
}

#[test]
fn a_number_is_never_cut() {
    let cuts = [8, 9, 10, 11].map(|room| crate::text::cut("left 12.75 ms", room));
    assert_eq!(cuts, ["left …", "left …", "left …", "left 12.75…"]);
}

/// Asserts that the screen shows all of these strings.
#[track_caller]
fn assert_shows(model: &Model, strings: &[&str]) {
    let screen = frame(model);
    assert!(strings.iter().all(|string| screen.contains(string)), "expected {strings:?} in\n{screen}");
}

/// Returns the receivers of a node's messages after the cursor.
fn receivers<'a>(model: &'a Model, sender: &str) -> Vec<&'a str> {
    let trace = model.trace();
    let later = trace.events_of(trace.cluster().find(sender).unwrap()).filter(|id| *id > model.cursor);
    let sends = later.filter(|id| trace.record(*id).kind() == pessimist_trace::EventKind::Send);
    sends.map(|send| trace.cluster().name(trace.peer(send).unwrap())).collect()
}

#[test]
fn a_write_goes_only_to_the_chosen_old_leader() {
    let mut model = lesson("raft/happy-path");
    keys(&mut model, "\n\n\nbO\n");
    assert!(model.trace().operations().is_empty(), "{}", frame(&model));
    keys(&mut model, "bX\n");
    read_until(&mut model, "LEADER 2");

    keys(&mut model, "basss");
    assert_shows(&model, &["only to n3: no retries"]);
    keys(&mut model, "19\n");
    assert_shows(&model, &["sent to n3"]);
    assert_eq!(receivers(&model, "c1"), ["n3"]);

    read_until(&mut model, "n3 logs x=9");
    keys(&mut model, "bh");
    read_until(&mut model, "n3 drops its uncommitted entry 2 (x=9)");
    assert!(receivers(&model, "c1").is_empty());
}

#[test]
fn a_request_to_a_chosen_follower_fails() {
    let mut model = lesson("raft/happy-path");
    keys(&mut model, ":0.8s\nbas19\n");
    assert_eq!(receivers(&model, "c1"), ["n1"]);
    read_until(&mut model, "x=9 failed");
}

#[test]
fn a_client_of_a_quorum_has_no_choice_of_server() {
    let mut model = lesson("replication/quorum");
    keys(&mut model, "Gbas2");
    assert!(notice(&model).contains("choose their own servers"), "{}", frame(&model));
}

#[test]
fn switching_off_requests_keeps_the_earlier_ones() {
    for name in ["raft/happy-path", "raft/leader-crash", "raft/rough-network", "transactions/in-doubt"] {
        let mut model = lesson(name);
        let operations = model.trace().operations();
        let kept = operations.len() / 2;
        let cursor = operations[kept - 1].event;
        go_to(&mut model, &cursor.to_string());
        keys(&mut model, "bOk\n");

        let operations = model.trace().operations();
        assert_eq!((operations.len(), operations[kept - 1].event), (kept, cursor), "{}", frame(&model));
    }
}

#[test]
fn the_requests_of_every_lesson_can_be_switched_off() {
    use pessimist_scenario::{Change, Scenario, library};
    for name in library::names() {
        let scenario = Scenario::parse(name, library::find(name).unwrap(), None).unwrap();
        let made = vec![0; scenario.workload_rules().count()];
        if !made.is_empty() && scenario.plan.schedule.is_none() {
            let change = Change::StopRequests { at: pessimist_node::SimSpan::ZERO, made };
            scenario.with_entries("workload", &[change.to_string()]).unwrap_or_else(|why| panic!("{name}: {why}"));
        }
    }
}

#[test]
fn a_run_can_be_broken_at_a_question() {
    let mut model = runs::lesson("raft/happy-path", None);
    keys(&mut model, "Gb\u{1b}\n");
    assert!(matches!(model.mode, Mode::Question(_)), "the question has waited");
    keys(&mut model, "bc");
    assert_shows(&model, &["✖ DOWN"]);
}

#[test]
fn a_deadlock_shows_its_locks() {
    let mut model = runs::lesson("transactions/lost-update", Some("locks"));
    model.quiz = Default::default();
    read_until(&mut model, "finds a deadlock");
    assert_shows(&model, &["T1 waits for T2", "shared by T1: page", "shared by T2: page"]);
}

#[test]
fn a_drop_shows_its_loss() {
    for size in [(80, 24), (120, 36)] {
        let mut model = sized(lesson("replication/quorum"), size);
        read_until(&mut model, "DROPS");
        assert_shows(&model, &["×", "Store x=1, version 1 (lost)"]);
    }
}

#[test]
fn a_marker_looks_unlike_a_transfer() {
    let mut model = lesson("order/snapshot");
    read_until(&mut model, "has sent its markers");
    assert_shows(&model, &["▷│  Transfer of 10", "▷│  Marker", "┃"]);
}

#[test]
fn the_reply_in_flight_is_drawn() {
    let mut model = lesson("start/two-generals");
    keys(&mut model, "\n");
    assert_shows(&model, &["◁", "Messenger 2: confirms 1"]);
    assert!(!frame(&model).contains('▷'), "the first messenger has arrived");
}
