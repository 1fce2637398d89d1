//! Reads the rules in the output of commands.

use pessimist::scenario::library;
use pessimist_testing::{Folder, assert_has};

/// The old Accept of p arrives after three acceptors have promised the ballot of q.
const LATE_ACCEPT: &str = r#"Scenario(
  title: "A late Accept",
  protocol: Paxos(),
  cluster: {"acceptor": ["s1", "s2", "s3"], "proposer": ["p", "q"]},
  network: (delay: "2ms"),
  workload: [(at: "10ms", by: "p", op: Do("propose", "Y")), (at: "20ms", by: "q", op: Do("propose", "X"))],
  faults: [(on: Message(kind: "Accept", from: "p", to: ["s1", "s2", "s3"]), do: Arrive("30ms"))],
  show: [],
  until: "50ms",
)"#;

/// Runs a command, and returns its output on one line.
fn output(folder: &Folder, status: i32, words: &[&str]) -> String {
    pessimist_testing::on_one_line(&folder.expect(status, words))
}

fn with_show(status: i32, show: &str, options: &[&str]) -> String {
    let folder = Folder::new("rules");
    folder.write("late.ron", &LATE_ACCEPT.replace("show: []", &format!("show: [{show}]")));
    output(&folder, status, &[&["run", "late.ron"], options].concat())
}

const REFUSAL: &str = "Rule 4, Vote: s1 refuses Accept 1.1, because it has promised 1.2.";
const VOTE: &str = "Rule 4, Vote: s1 votes for \"X\" in 1.2";

#[test]
fn a_story_names_only_the_rules_that_its_scenario_asks_for() {
    assert!(!with_show(0, r#"Rules(["Pick"])"#, &[]).contains("Rule 4"));
    assert_has(&with_show(0, r#"Rules(["Vote"])"#, &[]), &[REFUSAL, VOTE]);

    for show in
        [r#"Rules(["Vote: refuses"])"#, r#"Rules(["RULE 4: refuses"])"#, r#"RulesBetween("40ms", "50ms", ["Vote"])"#]
    {
        let story = with_show(0, show, &[]);
        assert!(story.contains(REFUSAL) && !story.contains(VOTE), "{story}");
    }
}

#[test]
fn a_rule_without_a_step_gets_a_note() {
    let story = with_show(0, r#"Rules(["Vote", "Vote: waits"])"#, &[]);
    assert_has(&story, &["NOTE show asks for \"Vote: waits\", but this run has no such step"]);
}

#[test]
#[ignore = "slow"]
fn a_long_story_has_the_last_broken_rule_before_a_violation() {
    let words = ["run", "raft/nemesis", "--variant", "votes-without-up-to-date-check"];
    assert_has(&output(&Folder::new("rules"), 1, &words), &["BREAKS election rule 4, Vote"]);
}

#[test]
fn a_short_story_without_a_choice_of_rules_has_its_refusals() {
    let story = with_show(0, "", &[]);
    assert!(story.contains(REFUSAL) && !story.contains(VOTE), "{story}");
}

#[test]
fn a_verbose_story_tells_each_refusal() {
    let story = with_show(0, "", &["--verbose"]);
    assert_eq!(story.matches("refuses Accept 1.1").count(), 3, "{story}");
}

#[test]
fn a_misspelt_rule_is_an_error() {
    assert_has(&with_show(3, r#"Rules(["Vot"])"#, &[]), &["no rule \"Vot\"; nearest: Vote", "Prepare, Promise"]);
    assert_has(&with_show(3, r#"Rules(["Vote: refuse"])"#, &[]), &["acts, refuses, waits, retries"]);
    assert_has(&with_show(3, r#"RulesBetween("2s", "1s", ["Vote"])"#, &[]), &["expected a time after 2s"]);
}

#[test]
fn asking_a_protocol_without_declarations_for_a_rule_is_an_error() {
    let folder = Folder::new("rules");
    let text = library::find("raft/pbft").unwrap();
    folder.write("pbft.ron", &text.replacen("  protocol:", "  show: [Rules([\"Prepare\"])],\n  protocol:", 1));
    assert_has(&output(&folder, 3, &["run", "pbft.ron"]), &["do not name their rules"]);
}

#[test]
fn a_lesson_tells_its_central_step_and_names_its_chapter_once() {
    let story = output(&Folder::new("rules"), 0, &["run", "raft/paxos"]);
    assert_has(
        &story,
        &["Rule 3, Pick: Ben must propose Kim, because the acceptor north reports the highest vote, in 1.1."],
    );
    assert_eq!(story.matches("In the book: lesson 14").count(), 1);
}

#[test]
#[ignore = "slow"]
fn a_turning_point_keeps_its_words_and_gets_the_name_of_its_rule() {
    let story = output(&Folder::new("rules"), 0, &["run", "raft/leader-crash"]);
    assert_has(&story, &["Election rule 5, Win: n2 LEADS term 2, with 3 of 5 votes"]);
    assert_eq!(story.matches("rule 5, Win").count(), 1, "{story}");
}

#[test]
fn a_planted_bug_is_told_without_being_asked_for() {
    let folder = Folder::new("rules");
    folder.write("bug.ron", &LATE_ACCEPT.replace("Paxos()", "PaxosMutant(bug: BreaksPromises)"));
    let story = output(&folder, 1, &["run", "bug.ron"]);
    assert_has(&story, &["s1 BREAKS rule 4, Vote, by voting for \"Y\" in 1.1, although it has promised 1.2."]);
}

#[test]
fn why_accepts_the_names_of_stamped_events() {
    let folder = Folder::new("rules");
    let why =
        |status: i32, events: &[&str]| output(&folder, status, &[&["why", "order/causal-history"], events].concat());

    assert_has(&why(0, &["A.3", "C.2"]), &["A.3 is e21, and C.2 is e24.", "CONCURRENT"]);
    assert_has(&why(0, &["C.2", "A.2"]), &["HAPPENED BEFORE e24"]);
    assert_has(&why(0, &["a.3", "c.2"]), &["A.3 has [3 0 0], and C.2 has [2 2 2]. Neither is smaller"]);
    assert_eq!(why(0, &["C.2"]), format!("C.2 is e24. {}", why(0, &["e24"])));
    assert_has(&why(2, &["C.9"]), &["A.1 to A.5, B.1 to B.3, C.1 to C.4"]);
}
