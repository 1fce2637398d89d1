//! Snapshots of whole frames.

use super::*;
use insta::assert_snapshot;
use pessimist_node::EventId;

/// Draws a frame at an event.
fn at(show: Show, size: (u16, u16), target: &str) -> String {
    frame(&opened_at(show, size, target))
}

const SMALL: (u16, u16) = (80, 24);
const LARGE: (u16, u16) = (120, 40);

/// Draws a frame of the run in which the leader crashes, at one of its notable events.
fn near(size: (u16, u16), ascii: bool, target: impl Fn(runs::Landmarks) -> EventId) -> String {
    let show = Show { ascii, ..runs::leader_crash() };
    let target = target(runs::landmarks(show.session.trace())).to_string();
    at(show, size, &target)
}

#[test]
fn the_first_event() {
    assert_snapshot!("beginning_80", at(runs::leader_crash(), SMALL, "e0"));
}

#[test]
fn a_run_that_ends_with_a_failure_shows_it() {
    let frame = at(runs::failing(), LARGE, "e2");
    let mut pictured = pictured(runs::failing());
    keys(&mut pictured, "G");
    assert!(super::frame(&pictured).contains("no such entry") && super::frame(&pictured).contains("runs.rs:"));
    for part in ["the protocol's code has failed", "! the protocol's own code panicked: no such entry", "runs.rs:"] {
        assert!(frame.contains(part), "{frame}");
    }
}

#[test]
fn an_election() {
    assert_snapshot!("election_80", near(SMALL, false, |landmarks| landmarks.asks));
    assert_snapshot!("election_120", near(LARGE, false, |landmarks| landmarks.asks));
    assert_snapshot!("election_60", near((60, 20), false, |landmarks| landmarks.asks));
}

#[test]
fn a_leader_is_elected() {
    assert_snapshot!("leader_80", near(SMALL, false, |landmarks| landmarks.leads));
}

#[test]
fn a_crash_and_a_message_lost_by_it() {
    assert_snapshot!("crash_80", near(SMALL, false, |landmarks| landmarks.crash));
    assert_snapshot!("crash_120", near(LARGE, false, |landmarks| landmarks.crash));
    assert_snapshot!("lost_80", near(SMALL, false, |landmarks| EventId(landmarks.crash.0 + 1)));
}

#[test]
fn a_partition_a_pause_and_a_violation() {
    let faults = |size: (u16, u16), count: &str| {
        let mut model = sized(Model::new(runs::troubles()), size);
        keys(&mut model, count);
        frame(&model)
    };
    assert_snapshot!("partition_80", faults(SMALL, "f"));
    assert_snapshot!("heal_120", faults(LARGE, "ff"));
    assert_snapshot!("pause_80", faults(SMALL, "fff"));
    assert_snapshot!("violation_80", faults(SMALL, "v"));
    assert_snapshot!("inspector_large_80", faults(SMALL, "vi"));
    assert_snapshot!("inspector_away_80", faults(SMALL, "vii"));
}

#[test]
fn clocks_next_to_true_time() {
    assert_snapshot!("clocks_80", at(runs::redlock(), SMALL, "0.035s"));
    let model = after_keys(runs::redlock(), "C");
    assert!(!frame(&model).contains("is true"), "C hides the clocks");
    let mut model = Model::new(runs::tiny());
    assert!(!frame(&model).contains("is true"), "exact clocks are hidden by default");
    keys(&mut model, "C");
    assert_eq!(frame(&model).matches(" exact").count(), 3);
}

#[test]
fn the_cone_of_an_event() {
    let cone = |size, ascii| {
        let show = Show { ascii, ..runs::redlock() };
        let mut model = opened_at(show, (size, 24), "0.0124s");
        keys(&mut model, "p→←");
        frame(&model)
    };
    assert_snapshot!("cone_80", cone(80, false));
    assert_snapshot!("cone_ascii_120", cone(120, true));
}

#[test]
fn the_cone_is_also_visible_without_colours() {
    use ratatui::style::Modifier;
    let mut model = opened_at(runs::redlock(), LARGE, "0.0124s");
    let dim =
        |model: &Model| buffer(model).content.iter().filter(|cell| cell.modifier.contains(Modifier::DIM)).count();
    assert_eq!(dim(&model), 0);
    keys(&mut model, "p");
    assert!(dim(&model) > 100);
}

#[test]
fn the_log_of_another_system_has_no_times_and_no_clocks() {
    let mut model = after_keys(runs::log(), "llp→←");
    assert_snapshot!("log_80", frame(&model));
    for key in ["t", "C"] {
        keys(&mut model, key);
        assert!(notice(&model).contains("no clocks") || notice(&model).contains("no times"));
    }
    go_to(&mut model, "1.5s");
    assert!(notice(&model).contains("no times"));
}

#[test]
fn a_violation_at_the_start_is_listed_before_the_hint() {
    let mut show = runs::troubles();
    (show.look, show.start) = ("Who is on which side?".to_owned(), Some(show.violations[0].event));
    let frame = at(show, LARGE, "e150");
    let panel = frame.split("─ e150 ").nth(1).unwrap();
    let (broken, look) = (panel.find("BROKEN").unwrap(), panel.find("LOOK OUT FOR").unwrap());
    assert!(broken < look, "{frame}");
}

#[test]
fn the_last_event() {
    assert_snapshot!("end_80", frame(&after_keys(runs::leader_crash(), "G")));
}

#[test]
fn states_are_in_words_and_one_key_shows_their_fields() {
    let mut model = sized(runs::lesson("local-first/two-lists", None), LARGE);
    keys(&mut model, "G\u{1b}\u{1b}1\n");
    let words = frame(&model);
    assert!(words.contains("keys") && words.contains("d: raw") && !words.contains('{'), "{words}");
    keys(&mut model, "d");
    assert!(frame(&model).contains("letters"), "{}", frame(&model));
    keys(&mut model, "d");
    assert_eq!(frame(&model), words);
}

#[test]
fn a_lesson_begins_with_its_introduction_and_ends_with_what_it_shows() {
    let mut model = sized(runs::lesson("start/two-generals", Some("all-arrive")), LARGE);
    assert!(frame(&model).contains("The generals Alpha and Beta"), "{}", frame(&model));
    keys(&mut model, "\n\n");
    assert!(frame(&model).contains("Beta receives a messenger"), "{}", frame(&model));
    assert!(!frame(&model).contains("What this shows"));
    keys(&mut model, "G");
    assert!(frame(&model).contains("What this shows: The generals"), "{}", frame(&model));
}

#[test]
fn a_protocol_with_stamps_has_the_only_logical_clock() {
    let mut model = sized(runs::lesson("order/lamport", None), LARGE);
    keys(&mut model, "\u{1b}:e16\n\u{1b}");
    for key in ["d", "p", "d", "p"] {
        let frame = frame(&model).replace("Lamport clocks", "");
        assert!(frame.contains("B stamps 4") && !frame.contains("Lamport") && !frame.contains("vector"), "{frame}");
        keys(&mut model, key);
    }
    let mut model = opened_at(runs::tiny(), LARGE, "e1");
    keys(&mut model, "d");
    assert!(frame(&model).contains("Lamport 1; vector b:1"), "{}", frame(&model));
}

#[test]
fn a_node_that_has_not_booted_is_not_down() {
    for pressed in ["", "R", "oc", "ok", "on", "\t"] {
        let frame = frame(&after_keys(runs::leader_crash(), pressed));
        assert!(!frame.replace("·: down", "").to_lowercase().contains("down"), "{frame}");
    }
}

#[test]
fn the_future_is_hidden_before_a_question() {
    let mut model = Model::new(runs::with_question());
    press(&mut model, KeyCode::End);
    keys(&mut model, "h");
    assert_snapshot!("before_question_80", frame(&model));
}

#[test]
fn the_help_and_a_prompt() {
    let mut model = after_keys(runs::leader_crash(), "?");
    assert_snapshot!("help_80", frame(&model));
    keys(&mut model, "jjjj");
    assert_snapshot!("help_scrolled_80", frame(&model));
    keys(&mut model, "qt1.2");
    assert_snapshot!("prompt_80", frame(&model));
}

#[test]
fn few_events_and_many_nodes() {
    assert_snapshot!("tiny_80", at(runs::tiny(), SMALL, "e1"));
    assert_snapshot!("crowd_80", at(runs::crowd(), SMALL, "0.2s"));
    assert_snapshot!("crowd_120", at(runs::crowd(), LARGE, "0.2s"));
}

#[test]
fn a_small_screen_shows_the_minimum_size() {
    let model = sized(Model::new(runs::tiny()), (40, 10));
    assert_snapshot!("too_small", frame(&model));
    let frame = frame(&sized(model, (20, 5)));
    assert!(frame.contains("20x5") && frame.contains("60x18") && frame.contains("press q"), "{frame}");
}

#[test]
fn ascii_frames_contain_only_ascii() {
    let mut show = runs::troubles();
    show.ascii = true;
    show.title = "Überraschung → 日本".to_owned();
    let mut model = sized(Model::new(show), LARGE);
    for step in ["f", "f", "f", "v", "i", "z", "?", "q", ":", "é", "\u{1b}"] {
        keys(&mut model, step);
        let frame = frame(&model);
        assert!(frame.is_ascii(), "{frame}");
    }
    assert_snapshot!("election_ascii_80", near(SMALL, true, |landmarks| landmarks.asks));
    let show = Show { ascii: true, ..runs::troubles() };
    assert_snapshot!("partition_ascii_120", at(show, LARGE, "500ms"));
}

#[test]
fn every_screen_can_be_drawn_in_ascii() {
    // Keys that open every panel. Each screen is drawn with and without ASCII.
    type Made = fn() -> Show<'static>;
    let shows: [(Made, &[&str]); 9] = [
        (runs::with_question, &["G", "2", "3", "\n", "?", "jjjj", "q", "/le", "\n", "/", "\n", "t1", "\u{1b}"]),
        (runs::troubles, &["f", "ff", "v", "i", "i", "z", "G"]),
        (runs::troubles, &["R", "f", "5l", "ff", "i", "i", "G"]),
        (runs::crowd, &["R", ":0.2s", "\n"]),
        (runs::crowd, &["G", ":e50", "\n"]),
        (runs::long, &["/nothing", "\n"]),
        (runs::tiny, &["G"]),
        (runs::redlock, &["p", "ff", "l", "C", "G"]),
        (runs::log, &["p", "l", "G", "?"]),
    ];
    for (show, steps) in shows {
        let model = |ascii| Model::new(Show { ascii, ..show() });
        let (mut plain, mut drawn) = (model(true), model(false));
        for size in
            [SMALL, LARGE, (60, 18), (20, 5)].into_iter().take(if pessimist_testing::all_cases() { 4 } else { 1 })
        {
            (plain, drawn) = (sized(plain, size), sized(drawn, size));
            for step in steps {
                keys(&mut plain, step);
                keys(&mut drawn, step);
                same_in_ascii(&buffer(&plain), &buffer(&drawn));
            }
        }
    }
}

/// Checks that each glyph has a replacement in ASCII.
pub fn same_in_ascii(plain: &Buffer, drawn: &Buffer) {
    for (plain, drawn) in plain.content.iter().zip(&drawn.content) {
        match drawn.symbol().is_ascii() {
            true => assert_eq!(plain.symbol(), drawn.symbol()),
            false => assert!(plain.symbol().is_ascii() && plain.symbol() != "?", "no sign for {:?}", drawn.symbol()),
        }
    }
}

#[test]
fn a_search_shows_its_progress() {
    let model = after_keys(runs::long(), "/no such thing\n");
    assert_snapshot!("search_80", frame(&model));
}

#[test]
fn the_theme_none_draws_no_colours() {
    use ratatui::style::Color;
    let coloured = |theme: crate::Theme| {
        let show = Show { theme, ..runs::troubles() };
        let mut model = sized(Model::new(show), (120, 40));
        keys(&mut model, "ff");
        buffer(&model).content.iter().any(|cell| cell.fg != Color::Reset || cell.bg != Color::Reset)
    };
    assert!(crate::Theme::ALL[..4].iter().all(|theme| coloured(*theme)));
    assert!(!coloured(crate::Theme::None));
}

#[test]
fn the_header_does_not_call_a_run_without_a_verdict_free_of_violations() {
    let text = r#"Scenario(title: "Short", protocol: Raft, cluster: {"replica": ["n1", "n2", "n3"]}, until: "20ms",
        expect: [Holds(ElectionSafety)])"#;
    let (scenario, opened) = super::runs::run(text);
    let show = crate::Future::new(&scenario, opened, None, false).into_show(&scenario);
    let mut model = Model::open(show, crate::pane::Pane::Picture);

    let last = model.last_event();
    go_to(&mut model, &last.to_string());
    assert!(frame(&model).lines().next().unwrap().contains("not judged"), "{}", frame(&model));
}
