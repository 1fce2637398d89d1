//! Compares reasons with a second reading of their runs, from messages and facts alone.

use super::{all_rules, open, parse};
use pessimist::node::{EventId, Fact};
use pessimist_node::{AppliedRule, RuleUse};
use pessimist_scenario::RecordedRun;
use pessimist_trace::EventKind;

/// Returns the kinds of the messages that a step sends, also after its sync.
fn sent_by(opened: &mut RecordedRun, step: EventId) -> Vec<String> {
    let trace = opened.session.trace();
    let later = std::iter::successors(trace.next(step), |event| trace.next(*event)).take(20);
    let sends: Vec<(EventId, String)> = later
        .filter(|event| trace.record(*event).kind() == EventKind::Send)
        .map(|event| (event, trace.name(event).to_owned()))
        .collect();

    let is_own = |(send, _): &(EventId, String)| {
        opened.session.simulation(*send).unwrap().locate(*send).is_some_and(|it| it.handled == step)
    };
    sends.into_iter().filter(is_own).map(|(_, kind)| kind).collect()
}

#[test]
fn an_acceptor_says_that_it_refuses_exactly_if_it_sends_a_refusal() {
    let mut opened = open(&parse("raft/paxos-duel", None));
    let answers: Vec<AppliedRule> =
        all_rules(&opened).into_iter().filter(|it| ["Promise", "Vote"].contains(&it.rule.name())).take(30).collect();
    assert!(answers.iter().any(|applied| applied.usage == RuleUse::Refuses));

    for applied in answers {
        let expected = match (applied.usage, applied.rule.name()) {
            (RuleUse::Refuses, _) => "Refused",
            (_, "Promise") => "Promise",
            _ => "Accepted",
        };
        assert_eq!(sent_by(&mut opened, applied.step), [expected], "{}", applied.line("it"));
    }
}

#[test]
fn a_server_says_that_it_wins_exactly_if_it_becomes_the_leader() {
    for seed in 0..5 {
        let mut scenario = parse("raft/leader-crash", None);
        scenario.plan.seed = seed;
        let opened = open(&scenario);
        let trace = opened.session.trace();

        let wins = all_rules(&opened).into_iter().filter(|it| it.rule.name() == "Win" && it.usage == RuleUse::Acts);
        let said: Vec<_> = wins.map(|applied| trace.node(applied.step).unwrap()).collect();
        let leaders = trace.facts().filter(|(.., fact)| matches!(fact, Fact::BecameLeader { .. }));
        assert_eq!(said, leaders.map(|(_, node, _)| node).collect::<Vec<_>>(), "seed {seed}");
    }
}

#[test]
fn a_proposer_that_ignores_votes_never_says_that_it_has_heard_of_none() {
    let rules = all_rules(&open(&parse("raft/paxos", Some("stubborn"))));
    let picks = rules.iter().filter(|applied| applied.rule.name() == "Pick");
    let lines: Vec<String> =
        picks.filter(|it| matches!(it.usage, RuleUse::Acts | RuleUse::Breaks)).map(|it| it.line("it")).collect();

    let expected = [
        "rule 3, Pick: it may propose Kim, because a majority has promised and reports no vote",
        "it BREAKS rule 3, Pick, by proposing Lou, although the acceptor east reports a vote for Kim in 1.1",
    ];
    assert_eq!(lines, expected);
}
