//! Stories of whole runs.

mod corrections;
mod reading;
mod truth;

use super::*;
use crate::{Beat, Caption};
use pessimist_kernel::{
    Action, Law, LinkAction, LinkSelector, NodeAction, NodeSelector, Order, Pattern, Plan, Rule, Trigger,
};
use pessimist_node::{ClockChange, Cluster, Datum, DiskMode, FactKind, LocalSpan, Node, Op, Retry, SimSpan};
use pessimist_protocols::{postcards, raft, single_server, two_generals};
use pessimist_scenario::{RecordedRun, Run, Scenario, Session, library};
use pessimist_trace::{COLUMNS, Lines, Trace, hung};
use std::sync::Arc;

pub(crate) fn rule(label: &str, trigger: Trigger, after: Option<Law>, action: Action) -> Rule {
    let label = (!label.is_empty()).then(|| label.to_owned());
    Rule { label, trigger, after, lasting: None, action }
}

pub(crate) fn every(ms: u64) -> Trigger {
    let gap = Law::Constant(SimSpan::millis(ms));
    Trigger::Every { gap, from: SimTime(0), until: SimTime(u64::MAX), times: u32::MAX }
}

pub(crate) fn at(ms: u64) -> Trigger {
    Trigger::At(SimTime(ms * 1_000_000))
}

fn cluster(replicas: usize) -> Cluster {
    let names: Vec<String> = (1..=replicas).map(|index| format!("n{index}")).collect();
    Cluster::new([("replica", names), ("client", vec!["c1".to_owned()])]).unwrap()
}

fn plan(replicas: usize, seed: u64, end_ms: u64) -> Plan {
    let mut plan = Plan::new(cluster(replicas));
    (plan.seed, plan.until, plan.link.order) = (seed, SimTime(end_ms * 1_000_000), Order::Fifo);
    plan
}

fn put(plan: &Plan, key: &str, value: Option<i64>, retry: Retry) -> Action {
    Action::Operation {
        by: NodeSelector::Node(plan.cluster.find("c1").unwrap()),
        op: Op::Put(key.into(), value.map_or(Datum::Absent, Datum::Int)),
        fresh: value.is_none(),
        timeout: Some(LocalSpan::millis(100)),
        retry,
    }
}

fn leader_crash(seed: u64) -> Plan {
    let mut plan = plan(5, seed, 3000);
    let uniform = Law::Uniform(SimSpan::millis(1), SimSpan::millis(12));
    let on = |pattern| Trigger::On { pattern, nth: 1, times: 1 };
    plan.rules = vec![
        rule("", every(100), None, put(&plan, "x", None, Retry::Never)),
        rule("last", at(990), None, put(&plan, "y", Some(7), Retry::Never)),
        rule(
            "silence",
            on(Pattern::Invoked(1)),
            Some(uniform),
            Action::Node(NodeAction::Crash, NodeSelector::Leader),
        ),
        rule(
            "return",
            on(Pattern::Fired(2)),
            Some(Law::Constant(SimSpan::seconds(1))),
            Action::Node(NodeAction::Restart, NodeSelector::Same(2)),
        ),
    ];
    plan
}

fn partition(seed: u64) -> Plan {
    let mut plan = plan(5, seed, 3000);
    let sides = LinkSelector::MinorityWith(NodeSelector::Leader);
    plan.rules = vec![
        rule("", every(70), None, put(&plan, "x", None, Retry::UntilTimeout)),
        rule("split", at(1000), None, Action::Link(LinkAction::Cut, sides)),
        rule("mended", at(2000), None, Action::Link(LinkAction::Heal, LinkSelector::All)),
    ];
    plan
}

fn lossy(seed: u64) -> Plan {
    let mut plan = plan(5, seed, 2000);
    (plan.link.loss_ppm, plan.link.duplicate_ppm, plan.link.reorder_ppm) = (150_000, 50_000, 50_000);
    plan.link.order = Order::Any;
    plan.rules = vec![rule("", every(50), None, put(&plan, "x", None, Retry::UntilTimeout))];
    plan
}

fn tiny(seed: u64) -> Plan {
    plan(3, seed, 180)
}

fn nemesis(seed: u64) -> Plan {
    let mut plan = plan(5, seed, 10_000);
    let law = |ms| Some(Law::Uniform(SimSpan::millis(100), SimSpan::millis(ms)));
    let mut crash = rule("", every(900), law(800), Action::Node(NodeAction::Crash, NodeSelector::Random));
    crash.lasting = law(700);
    let mut cut = rule("", every(1300), law(900), Action::Link(LinkAction::Cut, LinkSelector::RandomSides));
    cut.lasting = law(600);
    let mut pause = rule("", every(2100), law(900), Action::Node(NodeAction::Pause, NodeSelector::Leader));
    pause.lasting = law(600);
    plan.rules = vec![rule("", every(40), None, put(&plan, "x", None, Retry::UntilTimeout)), crash, cut, pause];
    plan
}

pub(crate) fn run(plan: Plan) -> Run<raft::Raft> {
    run_with(plan, Default::default())
}

pub(crate) fn run_with<N: Node>(plan: Plan, config: N::Config) -> Run<N> {
    Run::new(Arc::new(plan), &config, Lines::Digest(Default::default())).unwrap()
}

pub(crate) fn all() -> Vec<(&'static str, Plan)> {
    vec![
        ("leader-crash-42", leader_crash(42)),
        ("leader-crash-7", leader_crash(7)),
        ("leader-crash-3", leader_crash(3)),
        ("partition", partition(5)),
        ("lossy", lossy(1)),
        ("tiny", tiny(1)),
        ("nemesis", nemesis(9)),
    ]
}

pub(crate) fn input(name: &str, run: &dyn Session) -> StoryInput {
    StoryInput {
        name: format!("raft/{}", name.trim_end_matches(|c: char| c.is_ascii_digit() || c == '-')),
        title: "A run for a test".to_owned(),
        seed: 42,
        setting: "n1..n5, client c1; delay 1-5 ms, no loss; election timeout 150-300 ms".to_owned(),
        end: run.end(),
        verdicts: vec![verdict(Standing::Held, "RaftSafety")],
        digest: run.digest().map(str::to_owned),
        next: vec![format!("pessimist view raft/{name} --seed 42 --at e683")],
        ..StoryInput::default()
    }
}

/// Returns a story with a list of its captions in place of the diagram.
pub(crate) fn tell(trace: &Trace, input: &StoryInput) -> Vec<String> {
    let run = RunIndex::from_trace(trace);
    let story = Story::new(&run, input);
    let mut printed = story.printed();
    printed.body.splice(..0, captions(&story.beats()));
    printed.lines()
}

pub(crate) fn captions(beats: &[Beat]) -> Vec<String> {
    let mut captions: Vec<&Caption> =
        beats.iter().flat_map(|beat| &beat.captions).filter(|it| !it.text.is_empty()).collect();
    captions.sort_by_key(|caption| (caption.event, caption.order));
    captions.iter().flat_map(|caption| hung(&format!("{:>6}  ", caption.event.to_string()), &caption.text)).collect()
}

fn verdict(standing: Standing, reason: &str) -> Judgement {
    Judgement::new(standing, Subject::Claim, reason.to_owned())
}

/// Returns a question about this run, without a prediction.
fn posed(asked: Asked) -> Posed {
    Posed { asked, runs: None, sure: None, frequency: None }
}

fn predict_n5(posed: &mut Posed) {
    (posed.asked.answered, posed.sure) = (Some("n5".to_owned()), Some(40));
}

fn question(run: &dyn Session) -> Asked {
    let silence = run.trace().faults()[0].event;
    let won = run.trace().facts().find(|(id, _, fact)| *id > silence && fact.kind() == FactKind::BecameLeader);
    let (shown, leader, _) = won.unwrap();
    Asked {
        before: EventId(silence.0 + 1),
        time: run.trace().record(silence).time(),
        text: "Who leads next?".to_owned(),
        options: ["n1", "n2", "n3", "n4", "n5"].map(str::to_owned).to_vec(),
        answered: None,
        answer: Some(run.trace().cluster().name(leader).to_owned()),
        shown: Some(shown),
        because: "The server whose random timeout expired first. No earlier event tells you which.".to_owned(),
    }
}

/// An answer among thousands has no line of its own, unless a condition is false there.
#[test]
fn a_story_shows_the_event_at_which_a_condition_is_false() {
    let run = run(nemesis(9));
    let calm = input("nemesis", &run);
    let shows =
        |lines: &[String], event: EventId| lines.iter().any(|line| line.trim().starts_with(&format!("{event} ")));
    let lines = tell(run.trace(), &calm);
    let answers = run.trace().facts().filter(|(.., fact)| fact.kind() == FactKind::Returned);
    let hidden = answers.map(|(event, ..)| event).filter(|event| !shows(&lines, *event)).nth(20).unwrap();
    let breaches = vec![Breach::Condition { at: hidden, text: "x < 20".to_owned() }];
    let lines = tell(run.trace(), &StoryInput { breaches, verdicts: Vec::new(), ..calm });
    let own: Vec<&String> = lines.iter().filter(|line| line.trim().starts_with(&format!("{hidden} "))).collect();
    assert!(own.len() == 2 && own[0].contains("learns that") && own[1].contains("is FALSE"), "{}", lines.join("\n"));
}

fn scenario<N: Node>(name: &str, text: &str) -> (Scenario, Run<N>)
where
    N::Config: serde::de::DeserializeOwned,
{
    let scenario = Scenario::parse(name, text, None).unwrap_or_else(|error| panic!("{error}"));
    let run = run_with(scenario.plan.clone(), scenario.protocol.config(&scenario).unwrap());
    (scenario, run)
}

/// Returns the questions of a scenario that came up in a run, with made-up answers.
fn asked(scenario: &Scenario, run: &dyn Session) -> Vec<Posed> {
    let asked = |moment: &pessimist_scenario::Moment| {
        let question = &scenario.questions[moment.question];
        Asked {
            before: moment.before,
            time: moment.time,
            text: question.text().to_owned(),
            options: ["yes", "no"].map(str::to_owned).to_vec(),
            answered: None,
            answer: Some(if question.text().contains("30") { "yes" } else { "no" }.to_owned()),
            shown: None,
            because: question.because().unwrap_or("").to_owned(),
        }
    };
    run.moments().iter().map(asked).map(posed).collect()
}

/// Returns the built-in scenarios without long runs, and their variants if these are wanted.
fn built_in(with_variants: bool) -> Vec<(&'static str, Option<String>)> {
    let short = library::names().filter(|name| !library::find(name).unwrap().contains("\n// Long runs:"));
    let runs = short.flat_map(|name| {
        let variants = Scenario::parse(name, library::find(name).unwrap(), None).unwrap().variants;
        let variants = variants.into_iter().filter(move |_| with_variants).map(Some);
        [None].into_iter().chain(variants).map(move |variant| (name, variant))
    });
    runs.collect()
}

/// Runs a built-in scenario with a seed, by default its own.
fn open(name: &str, variant: Option<&str>, seed: Option<u64>) -> (Scenario, RecordedRun) {
    open_text(name, library::find(name).expect("it is built in"), variant, seed)
}

fn open_text(name: &str, text: &str, variant: Option<&str>, seed: Option<u64>) -> (Scenario, RecordedRun) {
    let scenario = Scenario::parse(name, text, variant).unwrap_or_else(|mistake| panic!("{mistake}"));
    let runner = pessimist_registry::standard().prepare(&scenario).unwrap_or_else(|mistake| panic!("{mistake}"));
    let opened = runner.open(seed.unwrap_or(scenario.plan.seed), Lines::None, &mut |_, _| true);
    (scenario, opened.unwrap_or_else(|failure| panic!("{failure}")))
}

fn start<N: Node>(name: &str, text: &str)
where
    N::Config: serde::de::DeserializeOwned,
{
    let (scenario, run) = scenario::<N>(name, text);
    let mut input = input(name, &run);
    (input.name, input.title, input.seed) = (name.to_owned(), scenario.title.clone(), scenario.plan.seed);
    (input.setting, input.verdicts) = (String::new(), Vec::new());
    input.questions = asked(&scenario, &run);
    let lines = tell(run.trace(), &input);
    insta::assert_snapshot!(name.replace('/', "-"), lines.join("\n"));
    well_formed(&lines);
}

#[test]
fn the_stories_of_the_first_scenarios_are_unchanged() {
    start::<postcards::Postcards>("start/no-shared-now", include_str!("../../../scenarios/start/no-shared-now.ron"));
    start::<single_server::SingleServer>(
        "start/silence-means-unknown",
        include_str!("../../../scenarios/start/silence-means-unknown.ron"),
    );
    start::<two_generals::General>("start/two-generals", include_str!("../../../scenarios/start/two-generals.ron"));
}

#[test]
fn stories_of_raft_runs_are_unchanged() {
    for (name, plan) in all() {
        let run = run(plan);
        let mut input = input(name, &run);
        if matches!(name, "leader-crash-42" | "leader-crash-7") {
            input.questions = vec![posed(question(&run))];
        }
        if name == "leader-crash-42" {
            predict_n5(&mut input.questions[0]);
        }
        insta::assert_snapshot!(name, tell(run.trace(), &input).join("\n"));
    }
}

fn well_formed(lines: &[String]) {
    let story = lines.join("\n");
    for line in lines {
        assert!(line.len() <= COLUMNS, "too long: {line}\n{story}");
        assert!(line.bytes().all(|byte| (b' '..=b'~').contains(&byte)), "not plain: {line:?}");
        assert_eq!(line.trim_end(), line);
    }
}

#[test]
fn every_story_is_plain_and_fits_into_the_columns() {
    for seed in 0..6 {
        for plan in [leader_crash(seed), partition(seed), lossy(seed), tiny(seed), nemesis(seed)] {
            let run = run(plan);
            let input = input("any", &run);
            well_formed(&tell(run.trace(), &input));
        }
    }
}

#[test]
fn a_story_with_many_long_verdicts_fits() {
    let run = run(nemesis(3));
    let mut input = input("long", &run);
    input.verdicts = (0..30)
        .map(|index| {
            verdict(
                if index % 2 == 0 { Standing::Held } else { Standing::Broken },
                &"a promise that is told at some length ".repeat(2),
            )
        })
        .collect();
    input.questions = vec![posed(question(&run))];
    well_formed(&tell(run.trace(), &input));
}

/// Returns the story of a run with faults that exist from the start.
fn story_of(plan: Plan, from_start: Vec<Fault>) -> String {
    let run = run(plan);
    let input = StoryInput { from_start, ..input("any", &run) };
    let lines = tell(run.trace(), &input);
    well_formed(&lines);
    lines.join("\n")
}

#[track_caller]
fn says(story: &str, words: &[&str]) {
    let text = story.split_whitespace().collect::<Vec<_>>().join(" ");
    for word in words {
        assert!(text.contains(word), "missing from the story: {word}\n{story}");
    }
}

fn on(plan: &Plan, name: &str) -> NodeSelector {
    NodeSelector::Node(plan.cluster.find(name).unwrap())
}

#[test]
fn turning_points_of_every_section_come_before_other_moments() {
    let run = run(leader_crash(42));
    let scenes = Story::new(&RunIndex::from_trace(run.trace()), &input("any", &run)).scenes();
    let parts = scenes.chunk_by(|one, next| one.part == next.part);
    let sections: Vec<String> =
        parts.map(|part| part.iter().map(|it| format!("{} ", it.main.text)).collect()).collect();
    assert_eq!(sections.len(), 3, "{sections:?}");
    says(&sections[0], &["n4 LEADS term 1", "c1 asks to write y=7"]);
    says(&sections[1], &["n4, the leader of term 1, CRASHES", "c1 has given up on 3 writes", "n2 LEADS term 2"]);
    says(&sections[2], &["n4 restarts", "n4 follows n2 in term 2, and has copied entries 10 to 18"]);
}

#[test]
fn no_fault_above_a_question_names_a_later_end() {
    let run = run(nemesis(9));
    let story = |questions| tell(run.trace(), &StoryInput { questions, ..input("any", &run) });
    says(&story(Vec::new()).join("\n"), &[", until "]);
    let faults = run.trace().faults();
    for fault in &faults[..faults.len() - 1] {
        let before = EventId(fault.event.0 + 1);
        let lines = story(vec![posed(Asked { before, shown: None, ..question(&run) })]);
        let above = lines.iter().take_while(|line| !line.contains("Who leads next?")).skip(3);
        let above = above.flat_map(|line| line.split_whitespace()).collect::<Vec<_>>().join(" ");
        let now: f64 = run.trace().clock(fault.event).trim().parse().unwrap();
        let mut ends = above.split("until ").skip(1).filter_map(|rest| rest.split(' ').next()?.parse::<f64>().ok());
        assert!(ends.all(|end| end <= now), "{}", lines.join("\n"));
    }
}

#[test]
fn a_section_without_turning_points_gets_no_heading() {
    let mut plan = leader_crash(42);
    plan.rules.insert(0, rule("early", at(1), None, Action::Node(NodeAction::Pause, on(&plan, "n1"))));
    plan.rules.truncate(2);
    let run = run(plan);
    let scenes = Story::new(&RunIndex::from_trace(run.trace()), &input("any", &run)).scenes();
    assert!(scenes.iter().all(|scene| scene.part != "BEFORE THE FIRST FAULT"), "{scenes:?}");
}

#[test]
fn marks_and_faults_of_disks_clocks_and_nodes_have_lines() {
    let mut plan = leader_crash(42);
    plan.rules.truncate(2);
    let (n1, n2) = (on(&plan, "n1"), on(&plan, "n2"));
    let slow = Law::Constant(SimSpan::millis(3));
    let faults = [
        ("", Action::Node(NodeAction::Disk(DiskMode::Lies), n1.clone())),
        ("", Action::Node(NodeAction::Slow(SimSpan::millis(4)), n2.clone())),
        ("", Action::Node(NodeAction::Clock(ClockChange::Rate(-500_000_000)), n1)),
        ("here", Action::Mark),
    ];
    for (index, (label, action)) in faults.into_iter().enumerate() {
        plan.rules.push(rule(label, at(1500 + 10 * index as u64), Some(slow.clone()), action));
    }
    let node = |name: &str| plan.cluster.find(name).unwrap();
    let amiss = ["n1", "n2", "n3"].map(|name| Fault::Disk(node(name), DiskMode::Tears));
    let fast = Fault::Clock(node("n4"), ClockChange::Rate(200_000));
    let behind = Fault::Clock(node("n5"), ClockChange::Step(-5_000_000_000));
    let story = story_of(plan.clone(), amiss.into_iter().chain([fast, behind]).collect());
    says(&story, &["n1's disk LIES", "n2 is SLOW and needs 4 ms for each message", "n1's clock runs SLOW by 50 %"]);
    says(&story, &["calls this moment \"here\"", "From the start, at n1, n2 and n3, the disk TEARS"]);
    says(&story, &["From the start, n4's clock runs FAST by 200 ppm", "From the start, n5's clock is 5 s behind"]);
}

#[test]
fn an_operation_that_is_open_at_the_end_has_a_line() {
    let mut plan = leader_crash(42);
    let mut endless = put(&plan, "z", Some(1), Retry::Never);
    if let Action::Operation { timeout, .. } = &mut endless {
        *timeout = None;
    }
    plan.rules.push(rule("lost", at(1050), None, endless));
    says(&story_of(plan, Vec::new()), &["c1 has no answer for z=1 when the run ends"]);
}

#[test]
fn a_leaders_crash_lists_operations_that_only_its_own_log_holds() {
    let stories = (0..40).map(|seed| story_of(leader_crash(seed), Vec::new()));
    let stories: Vec<String> = stories.filter(|story| story.contains("y=7 (so far only on")).collect();
    assert!(!stories.is_empty(), "some seed crashes the leader between its log and its followers'");
    says(&stories[0], &["logged, but not committed, y=7 (so far only on n"]);
}

#[test]
fn a_forced_candidacy_and_its_fault_share_one_line() {
    let mut plan = plan(3, 1, 400);
    let expire = Action::Node(NodeAction::Expire("Election".to_owned()), on(&plan, "n2"));
    plan.rules = vec![rule("stand", at(10), None, expire)];
    let story = story_of(plan, Vec::new());
    assert_eq!(story.matches("forced to time out").count(), 1, "{story}");
    assert!(!story.contains("forced to fire"), "{story}");
}

#[test]
fn two_faults_of_one_instant_are_both_told() {
    let mut plan = leader_crash(42);
    plan.rules.truncate(2);
    for name in ["n1", "n2"] {
        plan.rules.push(rule("", at(1500), None, Action::Node(NodeAction::Pause, on(&plan, name))));
    }
    says(&story_of(plan, Vec::new()), &["n1 PAUSES.", "n2 PAUSES."]);
}

#[test]
fn expected_violations_have_their_own_line_and_other_claims_share_lines() {
    let run = run(leader_crash(42));
    let mut input = input("any", &run);
    input.verdicts = vec![verdict(Standing::Shown, "P broken, as expected: here")];
    input.verdicts.extend((1..=4).map(|n| verdict(Standing::Held, &format!("claim {n}"))));
    let story = tell(run.trace(), &input).join("\n");
    assert!(story.contains("\n  shown  P broken, as expected: here\n"), "{story}");
    assert!(story.contains("\n  held  claim 1; claim 2; claim 3; claim 4\n"), "{story}");
}

#[test]
fn figure_8_has_a_line_for_each_step() {
    let (_, run) = scenario::<raft::Raft>("raft/figure-8", include_str!("../../../scenarios/raft/figure-8.ron"));
    let lines = tell(run.trace(), &input("figure-8", &run));
    well_formed(&lines);
    let story = lines.join("\n");
    let counts = ["CUT OFF", "CANNOT HEAR", " CRASHES", " restarts. Its disk", " LEADS "]
        .map(|word| story.matches(word).count());
    assert_eq!(counts, [3, 1, 3, 2, 4], "{story}");
    says(&story, &["s1 logs x=2 as entry 3", "logged, but not committed, x=2 (so far also on s2 and s3)"]);
    says(
        &story,
        &["s3 drops its uncommitted entries 2 to 3 (x=2)", "x=2 never happened: another entry was committed"],
    );
    assert!(!story.contains("undecided"), "{story}");
}

/// A snapshot can reach as far as the longest log. It was on the node's own disk, so the node did not copy it from another.
#[test]
fn a_disk_with_only_a_snapshot_is_not_called_empty() {
    let text = r#"Scenario(
        title: "A snapshot and nothing after it",
        protocol: Raft(snapshot_every: 1),
        cluster: {"replica": ["n1"], "client": ["c1"]},
        workload: [(at: "1s", by: "c1", op: Put("x", 1))],
        faults: [(at: "2s", do: Crash("n1"), lasting: "100ms")],
        until: "3s", seed: 1,
    )"#;
    let (_, run) = scenario::<raft::Raft>("snapshot", text);
    let story = tell(run.trace(), &input("snapshot", &run)).join("\n");
    assert!(story.contains("n1 restarts. Its disk has term 1 and a log up to entry "), "{story}");
}

#[test]
fn free_answers_are_judged_only_if_comparing_words_can_decide() {
    for (said, answer, right) in [
        ("1", "1", Some(true)),
        ("Blue", "\"blue\"", Some(true)),
        ("10, 20, 30", "[10 20 30]", Some(true)),
        ("2", "1", Some(false)),
        ("60", "[10 20 30]", None),
        ("I do not know", "1", None),
    ] {
        assert_eq!(is_same_answer(said, answer), right, "{said}");
    }
}

/// Speech translates the notation of events, which other crates write.
#[test]
fn the_notation_of_a_real_run_is_spoken_in_words() {
    let run = run(partition(5));
    let input = StoryInput { verbose: true, ..input("any", &run) };
    let spoken = Story::new(&RunIndex::from_trace(run.trace()), &input).narrated(Vec::new()).join("\n");
    says(&spoken, &["n1 and n2 are cut off from n3", "asks to write x equals 1 (event 6)"]);
    let (gives_up, ..) = run.trace().facts().find(|(.., fact)| fact.kind() == FactKind::TimedOut).unwrap();
    says(
        &crate::speech::aloud(&pessimist_trace::fact_words(run.trace(), gives_up)),
        &[", and the outcome is unknown"],
    );
}
