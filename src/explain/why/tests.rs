//! Explanations of the events of whole runs.

use super::*;
use crate::StoryInput;
use crate::story::tests::{all, captions, every, rule, run, run_with, tell};
use pessimist_kernel::{Action, Law, NodeAction, NodeSelector, Plan};
use pessimist_node::{Cluster, DiskMode, FactKind, LocalSpan, Node, NodeId, SimSpan, SimTime};
use pessimist_protocols::raft;
use pessimist_scenario::Session;

fn text(trace: &Trace, event: EventId) -> String {
    let steps = why(trace, event, &mut ());
    format!("WHY {event}\n{}", step_lines(&steps).join("\n"))
}

#[test]
fn without_a_replay_each_event_has_a_chart_that_ends_with_it() {
    for (name, plan) in all() {
        let run = run(plan);
        for event in run.trace().ids().step_by(if pessimist_testing::all_cases() { 23 } else { 301 }) {
            let chart = chart(run.trace(), ChartRequest::new(event), &mut ());
            assert_eq!(chart.main_events().last(), Some(&event), "{name}");
        }
    }
}

#[test]
fn explanations_of_raft_runs_are_unchanged() {
    for (name, plan) in all().into_iter().filter(|(name, _)| *name != "tiny") {
        let run = run(plan);
        let trace = run.trace();
        let mut answers = String::new();
        let kinds = [
            FactKind::BecameLeader,
            FactKind::Committed,
            FactKind::Returned,
            FactKind::TimedOut,
            FactKind::BecameFollower,
            FactKind::Truncated,
            FactKind::Applied,
        ];
        for kind in kinds {
            let last = trace.facts().filter(|(_, _, fact)| fact.kind() == kind).last();
            if let Some((event, ..)) = last {
                answers += &(text(trace, event) + "\n");
            }
        }
        insta::assert_snapshot!(name, answers);
    }
}

#[test]
fn an_event_that_does_not_exist_has_no_explanation() {
    let (_, plan) = all().swap_remove(5);
    let run = run(plan);
    assert_eq!(why(run.trace(), EventId(u32::MAX), &mut ()), []);
}

/// Returns a plan with three servers that crash often and forget their votes.
fn forgetful(seed: u64) -> (Plan, <raft::Mutant as Node>::Config) {
    let names = vec!["n1", "n2", "n3"];
    let mut plan = Plan::new(Cluster::new([("replica", names)]).unwrap());
    (plan.seed, plan.until) = (seed, SimTime(3_000_000_000));
    let mut crash = rule("", every(31), None, Action::Node(NodeAction::Crash, NodeSelector::Random));
    crash.lasting = Some(Law::Uniform(SimSpan::millis(1), SimSpan::millis(9)));
    plan.rules = vec![crash];
    let raft = raft::Config {
        election: (LocalSpan::millis(30), LocalSpan::millis(33)),
        heartbeat: LocalSpan::millis(10),
        ..Default::default()
    };
    (plan, raft::mutants::Config { bug: raft::Bug::VoteNotPersisted, raft })
}

#[test]
fn two_leaders_in_one_term_are_explained_by_the_forgotten_vote() {
    let found = (0..400).find_map(|seed| {
        let (plan, config) = forgetful(seed);
        let run = run_with::<raft::Mutant>(plan, config);
        let leaders: Vec<(EventId, NodeId, u64)> = run
            .trace()
            .facts()
            .filter(|(_, _, fact)| fact.kind() == FactKind::BecameLeader)
            .filter_map(|(id, node, fact)| Some((id, node, fact.term()?)))
            .collect();
        let (second, first) = leaders
            .iter()
            .find_map(|b| Some((*b, *leaders.iter().find(|a| a.2 == b.2 && a.1 != b.1 && a.0 < b.0)?)))?;
        Some((seed, run, first, second))
    });
    let (seed, run, first, second) = found.expect("the bug shows itself");
    let name = |node| run.trace().cluster().name(node).to_owned();
    let violation = Violation {
        name: "ElectionSafety".to_owned(),
        at: Some(second.0),
        headline: format!("two leaders in term {}", second.2),
        promised: "at most one leader a term (Raft, Figure 3)".to_owned(),
        seen: vec![
            format!("{} leads since {}", name(first.1), first.0),
            format!("{} leads since {}", name(second.1), second.0),
        ],
        picture: vec![],
        insight: Vec::new(),
        from_start: Vec::new(),
        next: vec![format!("pessimist view raft/forgotten-vote --seed {seed} --at {}", second.0)],
    };
    let blame = Blame { at: second.0, culprits: vec![first.0, second.0], deciders: &[], has_picture: false };
    let report = Report::new(&RunIndex::from_trace(run.trace()), violation, &blame, &Causes::default(), &mut ());
    let lines = report.lines(captions(&report.chart.as_ref().unwrap().beats));
    assert!(lines.iter().all(|line| line.len() <= COLUMNS && line.is_ascii()));
    assert!(lines.iter().any(|line| line.contains("property breaks here")), "{}", lines.join("\n"));
    insta::assert_snapshot!("forgotten-vote", lines.join("\n"));
    insta::assert_snapshot!("forgotten-vote-story", tell(run.trace(), &StoryInput::default()).join("\n"));
}

#[test]
fn the_explanation_names_a_disk_that_lies_about_a_vote() {
    let (plan, config) = forgetful(0);
    let voter = plan.cluster.find("n1").unwrap();
    let found = (0..400).find_map(|seed| {
        let run = run_with::<raft::Mutant>(Plan { seed, ..plan.clone() }, config.clone());
        let index = RunIndex::from_trace(run.trace());
        let explainer = Explainer::new(&index);
        let leaders: Vec<EventId> = index.leaderships.iter().map(|leadership| leadership.from).collect();
        let first = explainer.double_votes(&leaders).into_iter().find(|double| double.voter == voter)?.first;
        Some((run, leaders, first))
    });
    let (run, culprits, first) = found.expect("n1 votes twice in some seed");
    let from_start = vec![Fault::Disk(voter, DiskMode::Lies)];
    let index = RunIndex::from_trace(run.trace());
    let explainer = Explainer { from_start: &from_start, ..Explainer::new(&index) };
    let steps = explainer.steps_of_culprits(&culprits);
    let step = steps.iter().find(|step| step.event == first).unwrap();
    assert!(step.words.ends_with(", syncs; its disk LIES \"done\""), "{step:?}");
    assert!(steps.iter().all(|step| !step.words.ends_with(" boots")), "{steps:?}");
}
