//! A scenario's own words, and what a story leaves out for its reader.

use super::*;

const DEPOSITS: &str = "start/silence-means-unknown";
const LESSON: &str = "Silence means unknown.";

/// Returns the output of `run` on one line, because stories are wrapped.
pub(super) fn told(arguments: &[&str]) -> String {
    let output = execute(&[&["run"], arguments].concat());
    let text = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    pessimist_testing::on_one_line(&text)
}

/// Returns the data that the page of a run plays.
fn film(scenario: &str) -> serde_json::Value {
    let page = stdout(&["run", scenario, "--format", "html"]);
    let (_, rest) = page.split_once("id=\"film\">").unwrap();
    serde_json::from_str(rest.split_once("</script>").unwrap().0).unwrap()
}

/// Runs a small scenario with these further fields, and returns its output on one line.
fn told_with(name: &str, fields: &str, options: &[&str]) -> String {
    let path = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("own-words-{name}.ron"));
    let text = format!(
        r#"Scenario(title: "t", protocol: SingleServer(), cluster: {{"server": ["s"], "client": ["c"]}}, until: "1s",
        workload: [(label: "w", at: "10ms", by: "c", op: Append("list", 5))], {fields})"#
    );
    std::fs::write(&path, text).unwrap();
    told(&[&[path.to_str().unwrap()], options].concat())
}

#[test]
fn terminal_speech_page_and_reasons_use_the_words() {
    let page = film(DEPOSITS).to_string();
    for story in [told(&[DEPOSITS]), told(&[DEPOSITS, "--narrate"]), page] {
        for words in ["A customer makes three deposits", "The customer wants to deposit 20", "books 30", LESSON] {
            assert!(story.contains(words), "{words}: {story}");
        }
    }
    assert!(
        pessimist_testing::on_one_line(&stdout(&["why", "log/charged-twice", "e96"]))
            .contains("The bank charges the card for order 1")
    );
}

#[test]
fn the_lesson_ends_only_a_run_that_shows_it() {
    assert!(told(&[DEPOSITS, "--seed", "9"]).contains(LESSON));
    // This fault leaves all expectations true, but the author has not foreseen it.
    let changed = told(&[DEPOSITS, "--but", "crash bank at 900ms"]);
    assert!(changed.contains("books 30") && !changed.contains("WHAT THIS SHOWS"), "{changed}");
    let fields =
        |claim| format!(r#"intro: "Hi.", lesson: "So.", expect: [{claim}], variants: {{"other": (seed: 2)}}"#);
    assert!(told_with("met", &fields(r#"Ok("w")"#), &[]).contains("WHAT THIS SHOWS So."));
    let short = told_with("short", &fields(r#"Ok("w")"#), &["--until", "500ms"]);
    assert!(short.contains("is done") && !short.contains("So."), "{short}");
    assert!(!told_with("missed", &fields(r#"Failed("w")"#), &[]).contains("So."));
    let variant = told_with("variant", &fields(r#"Ok("w")"#), &["--variant", "other"]);
    assert!(variant.contains("Nodes: ") && !variant.contains("Hi.") && !variant.contains("So."), "{variant}");
}

#[test]
fn an_explanation_is_left_out_if_the_run_ends_otherwise_than_its_author_expects() {
    assert!(told(&["log/charged-twice"]).contains("charges again"));
    let changed = told(&["log/charged-twice", "--but", "crash p2 at 0.1s"]);
    assert!(
        changed.contains("p2 CRASHES") && !changed.contains("The answer is") && !changed.contains("charges again"),
        "{changed}"
    );
}

#[test]
fn a_variant_replaces_single_entries() {
    let fields = r#"words: (nodes: {"s": "the shop", "c": "Cy"}), variants: {"v": (words: (nodes: {"c": "Cleo"}))}"#;
    let story = told_with("entries", fields, &["--variant", "v"]);
    assert!(
        story.contains("Cleo asks to append") && story.contains("The shop ") && !story.contains("note:"),
        "{story}"
    );
}

#[test]
fn the_introduction_explains_each_name_that_is_not_a_word_of_its_noun() {
    let story = |nodes| told_with("legend", &format!(r#"intro: "Hi.", words: (nodes: {{{nodes}}})"#), &[]);
    let told = story(r#""s": "Ann's shop", "c": "the customer""#);
    assert!(told.contains("Hi. Here s is Ann's shop and c is the customer."), "{told}");
    assert!(story(r#""s": "the shop S", "c": "C's phone""#).contains("Hi. event"));
}

#[test]
fn mistakes_in_the_words_are_named() {
    for (fields, message) in [
        (r#"words: (operations: {"w": (asks: "gets {result}")})"#, "cannot have the placeholder {result}"),
        (r#"words: (notes: {"{a} b": "{b}"})"#, "cannot have the placeholder {b}"),
        (r#"words: (node: {})"#, "nearest: nodes"),
        (r#"words: (nodes: {"s": "c"})"#, "the nodes s and c would both be called \"c\""),
        (r#"words: (keys: {"list": "has {value in it"})"#, "has a { without its }"),
        (r#"intro: " ""#, "expected a string of 1 to 600 characters, found 0"),
        (
            r#"words: (operations: {"Append lst": (name: "it")})"#,
            "matches nothing in this scenario; nearest: \"Append list\"",
        ),
        (
            r#"words: (messages: {"Reqest": "it"})"#,
            "words.messages matches nothing in this scenario; nearest: \"Request\"",
        ),
        (r#"words: (timers: {"Dusk": "rests"})"#, "the entry \"Dusk\" of words.timers matches nothing"),
        (r#"words: (repairs: {"w": "over"})"#, "the entry \"w\" of words.repairs matches nothing"),
    ] {
        let output = told_with("mistakes", fields, &[]);
        assert!(output.contains(message), "{fields}: {output}");
    }
}

#[test]
fn own_tests_appear_only_if_they_fail_or_are_asked_for() {
    let bound = "events: 29, at most 29 expected";
    assert!(!told(&[DEPOSITS]).contains("expected") && told(&[DEPOSITS, "--verbose"]).contains(bound));
    let story = told_with("tests", r#"expect: [Ok("w"), AtMost(Events, 1)]"#, &[]);
    assert!(story.contains("at most 1 expected") && !story.contains("w: ok"), "{story}");
    assert!(story.contains("held 1 expectation of the scenario"), "{story}");
    let value = r#"expect: [Got("w", Absent)]"#;
    assert!(told_with("value", value, &[]).contains("held w got nothing"));
    assert!(!told_with("lesson", &format!(r#"intro: "Hi.", {value}"#), &[]).contains("w got"));
}

#[test]
fn a_page_names_no_option_and_has_no_red_for_what_is_repaired_or_allowed() {
    let film = film("raft/minority-partition");
    let verdicts = film["verdicts"].to_string();
    assert!(verdicts.contains("2 nodes lead at the same time") && !verdicts.contains("--"), "{verdicts}");
    assert_eq!((film["broken"].to_string(), film["alarms"].to_string()), ("[]".to_owned(), "[]".to_owned()));
    let red: Vec<_> = film["scenes"].as_array().unwrap().iter().filter(|scene| scene["mark"] == "!").collect();
    assert!(red.len() == 1 && red[0]["text"].to_string().contains("CUT OFF"), "{red:?}");
}

#[test]
#[ignore = "slow"]
fn two_leaders_are_red_if_the_scenario_forbids_them() {
    let text = pessimist::scenario::library::find("raft/minority-partition").unwrap();
    let path = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("own-words-forbidden.ron");
    for claim in ["Holds(SinglePrimary)", "Not(Violated(SinglePrimary))"] {
        std::fs::write(&path, text.replace(" Plot(Violated(SinglePrimary)),", &format!(" {claim},"))).unwrap();
        let story = told(&[path.to_str().unwrap()]);
        assert!(story.contains("The property SinglePrimary is BROKEN"), "{claim}: {story}");
    }
}

#[test]
fn a_plot_has_exactly_one_claim() {
    let text = pessimist::scenario::library::find("raft/minority-partition").unwrap();
    for wrong in ["Plot()", r#"Plot(Ok("new"), Unknown("old"))"#] {
        let text = text.replace(r#"Plot(Ok("new"))"#, wrong);
        let error = pessimist::scenario::Scenario::parse("copy", &text, None).map(drop).unwrap_err().to_string();
        assert!(error.contains("exactly one claim"), "{error}");
    }
}
