//! Tests that the help text contains every word of the language, and that all its examples can be parsed.

use super::*;
use pessimist::check::{Answer, Claim, Measure, Property, State};
use pessimist::node::{DiskMode, FactKind};
use pessimist::scenario::contacts::ContactWord;
use pessimist::scenario::help::{self, CHAPTERS};
use pessimist::scenario::schema::{Ask, EventText, FaultEntry, GuessEntry, JudgeEntry, Network, Work};
use pessimist::scenario::words::{ActionText, ClockText, KeysWord, LawWord, Links, OpText, PatternText, WhoWord};
use pessimist_scenario::names_of;

/// A state without the conditions, which are not words.
struct StateWord;

impl<'de> serde::Deserialize<'de> for StateWord {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        State::deserialize(deserializer).map(|_| StateWord)
    }
}

#[test]
fn the_text_fits_two_pages() {
    let text = help::text();
    insta::assert_snapshot!(text);
    assert!(text.is_ascii() && text.lines().count() <= 100, "{} lines", text.lines().count());
    for line in text.lines() {
        assert!(line.len() <= 80, "{} columns: {line}", line.len());
    }
}

#[test]
fn the_text_contains_every_word_of_the_language() {
    let text = help::text();
    let words: Vec<&str> = text.split(|c: char| !c.is_alphanumeric() && c != '_').collect();
    let variants = [
        names_of::<ActionText>(),
        names_of::<ClockText>(),
        names_of::<DiskMode>(),
        names_of::<LawWord>(),
        names_of::<KeysWord>(),
        names_of::<Links>(),
        names_of::<OpText>(),
        names_of::<PatternText>(),
        names_of::<WhoWord>(),
        names_of::<ContactWord>(),
        names_of::<Ask>(),
        names_of::<pessimist_scenario::Shown>(),
        names_of::<Claim>(),
        names_of::<StateWord>(),
        names_of::<Answer>(),
        names_of::<Property>(),
        names_of::<Measure>(),
        names_of::<FactKind>(),
    ];
    let fields = [
        names_of::<Network>(),
        names_of::<FaultEntry>(),
        names_of::<Work>(),
        names_of::<GuessEntry>(),
        names_of::<JudgeEntry>(),
        names_of::<EventText>(),
        names_of::<pessimist_scenario::ExploreText>(),
        help::fields(),
    ];
    for name in variants.into_iter().chain(fields).flatten() {
        assert!(words.contains(name), "the help text does not name {name}");
    }
}

#[test]
fn every_fact_has_a_pattern() {
    for kind in FactKind::ALL {
        assert!(names_of::<PatternText>().contains(&kind.name()), "{kind} has no pattern with its name");
    }
}

/// Returns a scenario with all labels that the examples use, and with additional fields.
fn around(fault: &str, fields: &str) -> String {
    format!(
        "Scenario(title: \"Forms\", protocol: Raft,\n\
         cluster: {{\"replica\": [\"n1\", \"n2\", \"n3\"], \"client\": [\"c1\"]}},\n\
         workload: [(label: \"w\", at: \"1s\", by: \"c1\", op: Txn([Get(\"x\"), Get(\"y\")]))],\n\
         faults: [(label: \"silence\", at: \"1s\", do: Crash(Leader)), (label: \"fall\", at: \"1s\", do: Crash(\"n1\")),\n\
         (label: \"cut\", at: \"1s\", lasting: \"1s\", do: Cut(All)){fault}],\n{fields})"
    )
}

/// A network for the examples that refer to sites and cables.
const SITES: &str = "network: (sites: {\"a\": [\"n1\", \"n2\"], \"b\": [\"n3\", \"c1\"]}, \
                     cables: {\"optics\": (\"a\", \"b\", \"5ms\")})";

#[test]
fn every_example_can_be_parsed() {
    for chapter in CHAPTERS {
        for form in chapter.rows.iter().flat_map(|(forms, _)| *forms) {
            let text = match chapter.heading.split([',', ';']).next().unwrap() {
                "DISTRIBUTIONS" => around("", &format!("network: (delay: {form})")),
                "NODES" => around(&format!(", (on: Voted, do: Pause({form}))"), ""),
                "LINKS" => around(&format!(", (at: \"1s\", do: Cut({form}))"), SITES),
                "FAULTS" => around(&format!(", (on: Message(), do: {form})"), ""),
                "OPERATIONS" => {
                    let keys = if form.contains("Key") { ", keys: Uniform(9)" } else { "" };
                    small(&format!("workload: [(at: \"1s\", by: \"c1\", op: {form}{keys})]"))
                }
                "PATTERNS" => around(&format!(", (on: {form}, do: Mark)"), ""),
                "CLAIMS" => around("", &format!("expect: [{form}]")),
                "STATES" => around("", &format!("expect: [Eventually(that: {form})]")),
                "ANSWERS" => around("", &format!("ask: [Guess(at: \"1s\", text: \"?\", answer: {form})]")),
                other => panic!("no place is known for {other}"),
            };
            Scenario::parse("form.ron", &text, None).unwrap_or_else(|error| panic!("{error}"));
        }
    }
}

#[test]
fn the_introduction_is_a_scenario() {
    let text = help::text();
    let from = text.find("  Scenario(").unwrap();
    let scenario = &text[from..text.find("\nWHEN").unwrap()];
    let scenario = Scenario::parse("introduction", scenario, Some("lossy")).unwrap_or_else(|error| panic!("{error}"));
    assert_eq!(scenario.plan.link.loss_ppm, 200_000);
}

#[test]
fn a_transaction_needs_a_step() {
    let text = "Scenario(title: \"Empty\", protocol: Transactions(), cluster: {\"server\": [\"db\"], \"client\": [\"a\"]},\n\
                workload: [(at: \"0s\", by: \"a\", op: Txn([]))])";
    let mistake = Scenario::parse("empty.ron", text, None).expect_err("it has no step");
    assert!(mistake.to_string().contains("a transaction needs at least one step"), "{mistake}");
}
