//! Tests of the language of invariants in runs and in searches.

use pessimist::check::Claim;
use pessimist::scenario::{Registry, Scenario, library};
use pessimist_explore::{Limits, Options, Report, SearchStrategy, Searched, marks_in, search};

/// Returns a scenario of `proof/` that expects these claims, also in its variants.
fn expecting(name: &str, variant: Option<&str>, claims: &str) -> Scenario {
    let text = library::find(&format!("proof/{name}")).unwrap().replace(", expect: []", "");
    let (before, after) = text.split_once("\n  expect: [").unwrap();
    let text = format!("{before}\n  expect: [{claims}, {after}");
    let text = text.replacen("explore: (", "explore: (states: 1500, ", 1);
    Scenario::parse(name, &text, variant).unwrap_or_else(|mistake| panic!("{mistake}"))
}

/// Returns a claim for each condition in the field `prove`.
fn invariant(name: &str) -> String {
    let lines = library::find(&format!("proof/{name}")).unwrap().lines().map(str::trim);
    let conditions = lines.filter(|line| line.starts_with("\"each") || line.starts_with("\"never"));
    conditions.map(|line| format!("Always({})", line.trim_end_matches(','))).collect::<Vec<_>>().join(", ")
}

/// Returns the verdicts about conditions in a run: whether each is true, and its text.
fn verdicts(scenario: &Scenario) -> Vec<(bool, String)> {
    let run = Registry::standard().prepare(scenario).unwrap().judge(scenario.plan.seed).unwrap();
    let claims = scenario.expect.iter().map(|it| &it.claim).filter(|claim| !matches!(claim, Claim::Holds(_)));
    claims.map(|claim| run.judge.verdict(claim, run.end)).map(|verdict| (verdict.holds, verdict.text)).collect()
}

/// Returns the report of a search, or the mistake in a condition.
fn report(scenario: &Scenario) -> Result<Report, String> {
    let exploration = &scenario.exploration;
    let runner = Registry::standard().prepare(scenario).unwrap();
    let mut space = runner.space(&exploration.bounds, &exploration.wanted).unwrap();
    let options =
        Options { limits: Limits { states: exploration.states, ..Limits::NONE }, jobs: 2, ..Options::plain() };
    let report =
        search(space.as_mut(), SearchStrategy::Breadth, marks_in(exploration), &options, &mut |_| true).unwrap();
    space.unknown_name().map_or(Ok(report), Err)
}

/// Returns the condition that a search finds false, after checking that it is also false in a run of the found schedule.
fn broken(scenario: &Scenario) -> Result<Option<String>, String> {
    let report = report(scenario)?;
    let Some(found) = &report.found else { return Ok(None) };
    let condition = Searched { exploration: &scenario.exploration, report: &report }.broken_condition().unwrap();
    let text = scenario.scheduled(&found.schedule, &[format!("Always({condition:?})")]);
    let again = verdicts(&Scenario::parse("found", &text, None).unwrap_or_else(|mistake| panic!("{mistake}")));
    assert!(again[0].1.contains("is false at"), "{again:?}");
    Ok(Some(condition.to_owned()))
}

#[test]
#[ignore = "slow"]
fn proved_invariants_hold_in_runs_and_searches() {
    for name in ["token", "two-phase-commit", "election", "paxos"] {
        let scenario = expecting(name, None, &invariant(name));
        let verdicts = verdicts(&scenario);
        assert!(verdicts.len() >= 3 && verdicts.iter().all(|verdict| verdict.0), "{name}: {verdicts:#?}");
        assert_eq!(scenario.exploration.invariants.len(), verdicts.len());
        assert_eq!(broken(&scenario), Ok(None), "{name}");
    }
}

#[test]
fn planted_mistakes_are_caught() {
    for (name, variant) in [("token", "sends-twice"), ("two-phase-commit", "one-vote-is-enough")] {
        let scenario = expecting(name, Some(variant), &invariant(name));
        assert!(broken(&scenario).unwrap().is_some(), "{variant}");
    }
    let verdicts = verdicts(&expecting("token", Some("sends-twice"), &invariant("token")));
    assert!(verdicts[2].1.contains("is false at") && verdicts[2].1.contains("m = Token"), "{verdicts:?}");
}

#[test]
fn false_conditions_are_caught() {
    for (name, condition) in [
        ("token", "never Token m: m.to = n3"),
        ("two-phase-commit", "tm.decision = none"),
        ("two-phase-commit", "if tm.decision != none then never Yes m"),
        ("election", "not sent(Vote, term: 1)"),
        ("paxos", "each acceptor a: a.voted = 0"),
    ] {
        let scenario = expecting(name, None, &format!("Always({condition:?})"));
        assert!(verdicts(&scenario)[0].1.contains("is false at"), "{:?}", verdicts(&scenario));
        assert_eq!(broken(&scenario), Ok(Some(condition.to_owned())));
    }
}

#[test]
fn a_run_remembers_what_was_sent() {
    let claims =
        r#"Eventually(that: "sent(Token, to: n2) and never Token m"), Eventually(that: "some Token m, Token n")"#;
    let verdicts = verdicts(&expecting("token", None, claims));
    assert_eq!((verdicts[0].0, verdicts[1].0), (true, false), "{verdicts:?}");
}

#[test]
fn a_search_refuses_sent_if_its_network_forgets() {
    let text =
        library::find("proof/token").unwrap().replacen("explore: (", r#"explore: (always: ["sent(Token)"], "#, 1);
    let mistake = Scenario::parse("token", &text, None).unwrap_err().to_string();
    assert!(mistake.contains("this network forgets"), "{mistake}");
}

#[test]
fn misspelt_names_do_not_pass() {
    for (condition, hint) in [
        ("never a: a.stat = holds", "nearest: state. A method or a @property is no field: store its value"),
        ("never a: a.state = hold", "nearest: holds"),
        ("never Tokn m", "nearest: Token"),
    ] {
        let scenario =
            expecting("token", None, &format!("Always({condition:?}), Not(Eventually(that: {condition:?}))"));
        let verdicts = verdicts(&scenario);
        assert!(verdicts.iter().all(|verdict| !verdict.0 && verdict.1.contains(hint)), "{verdicts:?}");
        assert!(broken(&scenario).unwrap_err().ends_with(hint));
    }
}

#[test]
fn a_term_means_the_same_with_and_without_a_quantifier() {
    let (mut held, mut broken) = (0, 0);
    for seed in 0..4 {
        for comparison in ["term <= 0", "term <= 1", "term >= 1", "term <= 9", "role != leader", "role != candidate"]
        {
            let by_name = ["n1", "n2", "n3"].map(|node| format!("{node}.{comparison}")).join(" and ");
            let text = format!(
                r#"Scenario(title: "", protocol: Raft(), cluster: {{"replica": ["n1", "n2", "n3"]}}, until: "1s", seed: {seed},
                faults: [(at: "400ms", lasting: "200ms", do: Crash("n1"))],
                expect: [Always("{by_name}"), Always("each.{comparison}"), Always("each a: a.{comparison}")])"#
            );
            let verdicts = verdicts(&Scenario::parse("terms", &text, None).unwrap());
            assert!(
                verdicts.iter().all(|it| it.0 == verdicts[2].0 && !it.1.contains("never known")),
                "{verdicts:#?}"
            );
            *(if verdicts[0].0 { &mut held } else { &mut broken }) += 1;
        }
    }
    assert!(held > 0 && broken > 0);
}

#[test]
#[ignore = "slow"]
fn a_condition_without_an_instance_says_so() {
    let cases = [
        ("each Vote m: if m.term = 77 then m.to.term = 99", "its premise `m.term = 77` was never true", true),
        ("if n1.term = 77 then n2.term = 99", "its premise `n1.term = 77` was never true", true),
        ("each Vote m: if m.term = 1 then m.to.term >= 1", "on", false),
        ("count('misspelt') = 0", "no note has 'misspelt'", false),
        ("count('misspelt') <= 1", "write  = 0", true),
    ];
    for (condition, end, is_unjudged) in cases {
        let scenario = expecting("election", None, &format!("Always({condition:?})"));
        assert!(verdicts(&scenario)[0].1.ends_with(end), "{:?}", verdicts(&scenario));
        let report = report(&scenario).unwrap();
        let searched = Searched { exploration: &scenario.exploration, report: &report };
        assert_eq!(searched.unjudged_conditions() == [condition], is_unjudged, "{condition}");
        assert_eq!(searched.is_as_expected(), !is_unjudged, "{condition}");
    }
}

#[test]
fn a_judge_without_states_says_so() {
    let scenario = expecting("token", None, r#"Always("never Token m, Token n")"#);
    let judge = pessimist::check::Judge::new(scenario.plan.cluster.clone()).following(&scenario.conditions());
    let verdict = judge.verdict(&scenario.expect[0].claim, scenario.plan.until);
    assert!(!verdict.holds && verdict.text.contains("needs the states of nodes"), "{}", verdict.text);
}

/// Returns the scenario `proof/election` with these fields in `explore`.
fn searching(fields: &str) -> Result<Scenario, String> {
    let text = library::find("proof/election").unwrap();
    let text = text.replacen("explore: (", &format!("explore: (states: 300, {fields}, "), 1);
    Scenario::parse("election", &text, None).map_err(|mistake| mistake.to_string())
}

#[test]
fn a_search_reports_the_conditions_that_some_run_reaches() {
    let goals = [
        (r#""n2.role = leader""#, true),
        (r#""n2.term = 99""#, false),
        ("HasLeader", true),
        (r#""each a: a.term = 0""#, true),
        (r#""some Vote m: m.to = n3""#, true),
        (r#""count(BecameLeader) = 1""#, true),
        (r#""count(Decided) = 1""#, false),
    ];
    let list = goals.map(|(goal, _)| goal).join(", ");
    for always in ["", r#""count(Decided) = 0", "each a: a.term >= 0""#] {
        let scenario = searching(&format!("always: [{always}], sometimes: [{list}]")).unwrap();
        let report = report(&scenario).unwrap();
        let verdicts = Searched { exploration: &scenario.exploration, report: &report }.verdicts();
        let (kept, judged) = verdicts.split_at(verdicts.len() - goals.len());
        assert!(kept.iter().all(|verdict| verdict.text.contains(": kept")), "{kept:?}");
        for ((goal, is_reached), verdict) in goals.iter().zip(judged) {
            assert_eq!(verdict.text == format!("{goal} is reached in some run"), *is_reached, "{verdict:?}");
        }
    }
}

#[test]
fn a_goal_that_a_search_cannot_judge_is_refused() {
    let misspelt = searching(r#"sometimes: ["some a: a.trem = 1"]"#).unwrap();
    assert!(report(&misspelt).unwrap_err().contains("nearest: term"));
    assert!(searching(r#"sometimes: ["time > 1s"]"#).unwrap_err().contains("needs a whole run"));
    assert!(searching(r#"eventually: ["n1.term = 1"]"#).unwrap_err().contains("in always and in sometimes"));
}
