//! Checks that every built-in scenario meets its expectations, with its own seed and with others.
//!
//! A comment line that starts with `// One seed:` marks a scenario that is about a single seed, and `// Long runs:` one with long runs.
//! Of the latter, this test runs a few seeds and a sweep the others.
//!
//! `cargo test` runs only the scenario's own seed, no long runs, and no variants.

mod deciding;
mod durability;
mod isolation;
mod names;
mod proofs;
mod shrinking;
mod spare_faults;

use pessimist::check::{Claim, Judge, Property};
use pessimist::kernel::Plan;
use pessimist::node::{EventId, Fact, SimTime};
use pessimist::scenario::{Registry, Runner, Scenario, library};
use pessimist_check::{Answer, Question};
use pessimist_explore::{Ended, Limits, Looked, Options, SearchStrategy, Searched, limits_of, marks_in, search};
use pessimist_kernel::Action;
use pessimist_report::{Film, Filmed};
use pessimist_scenario::RecordedRun;
use pessimist_testing::{all_cases, pessimist, sample};
use pessimist_trace::{Digest, Lines};
use rayon::prelude::*;
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::LazyLock;

/// Number of seeds to run for each scenario, in addition to its own. The soak does not shift them: a lesson may miss its point with a rare seed.
const SEEDS: u64 = 25;

/// Number of seeds for scenarios with long runs.
const FEW_SEEDS: u64 = 4;

/// The variants with a bug that a sweep must find, each with the first seed that finds it and the violated property.
pub const MUTANTS: &[(&str, &str, u64, Property)] = &[
    ("raft/nemesis", "vote-not-persisted", 8, Property::ElectionSafety),
    ("raft/nemesis", "commits-old-term", 57, Property::LeaderCompleteness),
    ("raft/nemesis", "votes-without-up-to-date-check", 0, Property::LeaderCompleteness),
    ("raft/nemesis", "replies-before-sync", 28, Property::ElectionSafety),
    ("raft/nemesis", "heartbeat-skips-consistency-check", 0, Property::LeaderCompleteness),
    ("raft/nemesis", "sync-holds-handler", 5, Property::StateMachineSafety),
    ("raft/members-nemesis", "changes-overlap", 12, Property::LeaderCompleteness),
    ("raft/members-nemesis", "switches-at-once", 63, Property::ElectionSafety),
    ("raft/members-nemesis", "waits-for-commit", 4, Property::LeaderCompleteness),
    ("transactions/nemesis", "overlooks-inserts", 4, Property::StrictlySerializable),
    ("transactions/nemesis", "unlocks-early", 0, Property::StrictlySerializable),
    ("transactions/two-phase-nemesis", "vote-not-persisted", 0, Property::StrictlySerializable),
    ("transactions/two-phase-nemesis", "decides-alone", 0, Property::Agreement),
    ("transactions/two-phase-nemesis", "own-snapshots", 0, Property::SnapshotIsolated),
    ("transactions/percolator-nemesis", "skips-primary-check", 0, Property::Agreement),
    ("transactions/percolator-nemesis", "ignores-locks", 0, Property::SnapshotIsolated),
    ("transactions/percolator-nemesis", "cleans-alone", 0, Property::Agreement),
    ("transactions/percolator-nemesis", "forgets-rollbacks", 44, Property::Agreement),
    ("transactions/percolator-nemesis", "forgets-timestamps", 0, Property::Agreement),
    ("shards/nemesis", "freezes-late", 0, Property::Linearizable),
    ("shards/nemesis", "forgets-moves", 0, Property::Linearizable),
    ("shards/nemesis", "leaves-answers", 3, Property::Linearizable),
    ("shards/nemesis", "believes-clients", 0, Property::Linearizable),
    ("log/derived-nemesis", "saves-position-apart", 401, Property::Convergence),
    ("log/derived-nemesis", "ignores-numbers", 14, Property::Convergence),
    ("log/derived-nemesis", "drops-tombstones", 2, Property::Convergence),
    ("log/derived-nemesis", "marks-before-sending", 0, Property::Convergence),
    ("log/stream-nemesis", "barrier-overtaken", 0, Property::EffectOnce),
    ("log/stream-nemesis", "position-apart", 0, Property::EffectOnce),
    ("log/nemesis", "drops-partitions", 1, Property::EffectOnce),
    ("log/nemesis", "commits-first", 0, Property::EffectOnce),
    ("log/nemesis", "ignores-generations", 9, Property::EffectOnce),
    ("log/nemesis", "forgets-numbers", 8, Property::Linearizable),
    ("log/nemesis", "assigns-twice", 0, Property::EffectOnce),
    ("log/nemesis", "forgets-effects", 0, Property::EffectOnce),
    ("log/stream-nemesis", "wall-clock", 0, Property::EffectOnce),
    ("log/partition-nemesis", "high-watermark", 1, Property::LeaderCompleteness),
    ("log/partition-nemesis", "epoch", 1, Property::LogMatching),
    ("log/partition-nemesis", "confirms-early", 0, Property::AcksDurable),
    ("log/partition-nemesis", "adds-laggards", 0, Property::LeaderCompleteness),
    ("log/partition-nemesis", "announces-early", 3, Property::ElectionSafety),
    ("log/partition-nemesis", "forgets-numbers", 0, Property::Linearizable),
    ("local-first/sync-nemesis", "replies-before-sync", 36, Property::WritesKept),
    ("local-first/sync-nemesis", "trusts-filter", 4, Property::Convergence),
    ("local-first/sync-nemesis", "names-one-head", 3, Property::Convergence),
    ("local-first/sync-nemesis", "remembers-sent", 0, Property::Convergence),
    ("local-first/merged-nemesis", "drops-tombstones", 0, Property::StrongConvergence),
    ("local-first/merged-nemesis", "adds-states", 0, Property::StrongConvergence),
    ("local-first/merged-nemesis", "applies-twice", 0, Property::StrongConvergence),
    ("local-first/merged-nemesis", "accepts-circles", 0, Property::WritesKept),
    ("local-first/text-nemesis", "orders-by-arrival", 0, Property::Intent),
    ("local-first/text-nemesis", "forgets-erased", 0, Property::StrongConvergence),
    ("local-first/text-nemesis", "never-syncs", 0, Property::StrongConvergence),
    ("local-first/text-nemesis", "sends-once", 1, Property::Convergence),
    ("local-first/access-nemesis", "arrival", 0, Property::SameVerdict),
    ("local-first/access-nemesis", "timestamp", 2, Property::NoBackdating),
    ("local-first/access-nemesis", "past", 2, Property::NoBackdating),
    ("local-first/access-nemesis", "whole-group", 1, Property::SameVerdict),
    ("local-first/access-nemesis", "deletes-hidden", 6, Property::Convergence),
    ("store/nemesis", "no-condition", 0, Property::Linearizable),
    ("store/nemesis", "commits-again", 0, Property::Linearizable),
    ("store/nemesis", "cleans-up", 0, Property::WritesKept),
    ("store/nemesis", "looks-for-file", 0, Property::Linearizable),
    ("store/nemesis", "deletes-at-once", 0, Property::WritesKept),
    ("store/nemesis", "lists-files", 0, Property::Linearizable),
    ("overload/nemesis", "forgets-orders", 0, Property::EffectOnce),
    ("overload/nemesis", "never-syncs", 0, Property::EffectOnce),
    ("overload/nemesis", "confirms-on-arrival", 0, Property::EffectOnce),
];

/// Returns whether a variant has a planted bug. Those in `proof/` are found by `prove`, and need no seed.
fn is_mutant(name: &str, variant: Option<&str>) -> bool {
    name.starts_with("proof/") && variant.is_some()
        || MUTANTS.iter().any(|mutant| (mutant.0, Some(mutant.1)) == (name, variant))
}

fn text_of(name: &str) -> &'static str {
    library::find(name).unwrap_or_else(|| panic!("{name} is not built in"))
}

fn read(name: &str, variant: Option<&str>) -> (Scenario, Box<dyn Runner>) {
    let scenario = Scenario::parse(name, text_of(name), variant).unwrap_or_else(|mistake| panic!("{mistake}"));
    let runner = Registry::standard().prepare(&scenario).unwrap_or_else(|mistake| panic!("{mistake}"));
    (scenario, runner)
}

/// Returns every scenario without a variant and with each of its variants.
fn all() -> Vec<(&'static str, Option<String>)> {
    static ALL: LazyLock<Vec<(&str, Option<String>)>> = LazyLock::new(|| {
        let is_short = |name: &&str| all_cases() || !says(name, "// Long runs:");
        library::names().filter(is_short).flat_map(with_variants).collect()
    });
    ALL.clone()
}

fn with_variants(name: &'static str) -> impl Iterator<Item = (&'static str, Option<String>)> {
    let scenario = Scenario::parse(name, text_of(name), None).unwrap_or_else(|mistake| panic!("{mistake}"));
    [None].into_iter().chain(scenario.variants.into_iter().map(Some)).map(move |variant| (name, variant))
}

/// Returns whether a scenario has a comment line that starts with `words`.
fn says(name: &str, words: &str) -> bool {
    text_of(name).lines().any(|line| line.trim().starts_with(words))
}

/// Lists the expectations that a run did not meet.
fn missed(scenario: &Scenario, judge: &Judge, end: SimTime) -> Vec<String> {
    let told = |expectation: &pessimist::scenario::Expectation| {
        let verdict = judge.verdict(&expectation.claim, end);
        (!verdict.holds).then(|| format!("{}: {}", expectation.text, verdict.text))
    };
    scenario.expect.iter().filter_map(told).collect()
}

fn open(scenario: &Scenario, runner: &dyn Runner) -> RecordedRun {
    runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true).unwrap_or_else(|failure| panic!("{failure}"))
}

#[test]
fn the_library_contains_every_scenario_file() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios");
    let mut files = BTreeSet::new();
    for shelf in std::fs::read_dir(&folder).unwrap() {
        let shelf = shelf.unwrap();
        for file in std::fs::read_dir(shelf.path()).unwrap() {
            let (shelf, file) = (shelf.file_name(), file.unwrap().file_name());
            let name = format!("{}/{}", shelf.to_str().unwrap(), file.to_str().unwrap());
            files.insert(name.strip_suffix(".ron").unwrap_or(&name).to_owned());
        }
    }
    assert_eq!(files, library::names().map(str::to_owned).collect());
}

#[test]
fn an_honest_line_and_a_back_dated_one_are_the_same_to_others() {
    let shown = |variant| {
        let (scenario, runner) = read("local-first/same-graph", variant);
        let opened = open(&scenario, runner.as_ref());
        let trace = opened.session.trace();
        let ann = trace.cluster().find("ann").unwrap();
        let facts = trace.facts().filter(|(_, node, _)| *node == ann);
        let shown = facts.filter_map(|(_, _, fact)| match fact {
            Fact::Shown { change, .. } => Some(*change),
            _ => None,
        });
        shown.collect::<BTreeSet<u64>>()
    };
    assert_eq!(shown(None).len(), 3);
    assert_eq!(shown(None), shown(Some("lying")));
}

#[test]
#[ignore = "slow"]
fn every_expectation_is_met_with_other_seeds() {
    let failures: Vec<String> = all()
        .into_par_iter()
        .filter(|(name, variant)| !is_mutant(name, variant.as_deref()))
        .flat_map(|(name, variant)| {
            let (scenario, runner) = read(name, variant.as_deref());
            let seeds = match (says(name, "// One seed:"), says(name, "// Long runs:")) {
                (true, _) => 0..0,
                (false, true) => 0..FEW_SEEDS,
                (false, false) => 0..SEEDS,
            };
            let of_seed = |seed| {
                let judged = runner.judge(seed).unwrap_or_else(|failure| panic!("{name}, seed {seed}: {failure}"));
                let missed = missed(&scenario, &judged.judge, judged.end).into_iter();
                missed.map(move |text| (seed, text)).collect::<Vec<_>>()
            };
            let told =
                |(seed, text)| format!("{name} {} seed {seed}: {text}", variant.as_deref().unwrap_or_default());
            seeds.flat_map(of_seed).map(told).collect::<Vec<_>>()
        })
        .collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Maximum number of states in a search that is expected to find nothing, and in a search that a comment line marks as long with
/// `// Long search:`.
const MANY_STATES: u64 = 100_000;
const FEW_STATES: u64 = 20_000;

/// Checks that every search finds what its scenario expects. If it expects nothing, only the first states are searched. A run that is
/// found must get the same verdict when it is checked as an ordinary run.
#[test]
#[ignore = "slow"]
fn every_search_meets_its_expectations() {
    let problems: Vec<String> = all()
        .into_par_iter()
        .filter(|(name, _)| text_of(name).contains("  explore: ("))
        // There, `explore` names the faults that a proof allows. The module `proofs` checks those scenarios.
        .filter(|(name, _)| !name.starts_with("proof/"))
        .filter_map(|(name, variant)| {
            let (scenario, runner) = read(name, variant.as_deref());
            let exploration = &scenario.exploration;
            assert!(!exploration.expect.is_empty(), "{name} {variant:?} expects nothing of its search");
            let is_shown = |claim: &Claim| matches!(claim, Claim::Violated(_));
            let is_shown = exploration.expect.iter().any(|expectation| is_shown(&expectation.claim));
            // If a violation is expected, search up to the scenario's own limit.
            let most = if says(name, "// Long search:") { FEW_STATES } else { MANY_STATES };
            let states = if is_shown { exploration.states } else { most };
            let limits = Limits { states, ..limits_of(exploration) };
            let options = Options { limits, ..Options::plain() };
            let mut space = runner.space(&exploration.bounds, &exploration.wanted).expect("the workload is a list");
            let mut go_on = |_: Looked| true;
            let report = search(space.as_mut(), SearchStrategy::Breadth, marks_in(exploration), &options, &mut go_on);
            let report = report.unwrap_or_else(|flaw| panic!("{name} {variant:?}: {flaw:?}"));
            let searched = Searched { exploration, report: &report };
            if let (Some(promise), Some(found)) = (searched.broken(), &report.found) {
                let plan = Plan { schedule: Some(found.schedule.clone()), ..scenario.plan.clone() };
                let judged = runner.replanned(plan).judge(scenario.plan.seed);
                let judged = judged.unwrap_or_else(|failure| panic!("{name} {variant:?}: {failure}"));
                assert!(judged.judge.violation(promise).is_some(), "{name} {variant:?}: the judge sees no {promise}");
            }
            let is_long = says(name, "// Long search:") && matches!(report.ended, Ended::States(_));
            // The goals of a long search can be beyond its first states.
            let is_met = is_long || searched.is_as_expected() && (report.ended == Ended::Found) == is_shown;
            let is_whole = is_shown || is_long || report.ended == Ended::Complete;
            (!is_met || !is_whole)
                .then(|| format!("{name} {variant:?}: {:?} {:?}", report.ended, searched.verdicts()))
        })
        .collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

/// Returns the first event that shows whether a claim is true, if there is one.
fn revealed(opened: &RecordedRun, claim: &Claim) -> Option<EventId> {
    match claim {
        Claim::Holds(promise) | Claim::Violated(promise) => {
            let broken = opened.judge.violations().filter(|violation| promise.parts().contains(&violation.promise));
            broken.map(|violation| violation.event).min()
        }
        Claim::Noted(words) => {
            let is_it = |fact: &Fact| matches!(fact, Fact::Note(text) if text.contains(words.as_str()));
            opened.session.trace().facts().find(|(_, _, fact)| is_it(fact)).map(|(event, ..)| event)
        }
        Claim::Not(claim) => revealed(opened, claim),
        _ => claim.label().and_then(|label| ended(opened, label)),
    }
}

fn ended(opened: &RecordedRun, label: &str) -> Option<EventId> {
    opened.judge.history().labelled(label).filter_map(|operation| operation.ended).map(|moment| moment.event).min()
}

/// Checks the run with each scenario's own seed. It must meet every expectation, and every rule must apply: one that never does waits for an
/// event that never happens. Every question must be asked, explained and answered by one of its choices, and no question may come after the
/// event that shows its answer.
#[test]
fn every_expectation_is_met_every_rule_applies_and_every_question_comes_before_its_answer() {
    all().into_par_iter().filter(|(_, variant)| variant.is_none() || all_cases()).for_each(|(name, variant)| {
        let (scenario, runner) = read(name, variant.as_deref());
        let opened = open(&scenario, runner.as_ref());
        if !is_mutant(name, variant.as_deref()) {
            assert!(!scenario.expect.is_empty(), "{name} expects nothing");
            let missed = missed(&scenario, &opened.judge, opened.session.end());
            assert!(missed.is_empty(), "{name} {variant:?}: {}", missed.join("\n"));
        }
        for (id, rule) in scenario.plan.rules.iter().enumerate() {
            let is_question = matches!(rule.action, Action::Ask(_));
            assert!(
                is_question || opened.session.whole_simulation().unwrap().applied(id) > 0,
                "{name} {variant:?}: {rule:?} never applied"
            );
        }
        for (number, question) in scenario.questions.iter().enumerate() {
            let text = question.text();
            let moment = opened.session.moments().iter().find(|moment| moment.question == number);
            let moment = moment.unwrap_or_else(|| panic!("{name} {variant:?} never asks: {text}"));
            assert!(question.because().is_some(), "{name} does not explain: {text}");
            if let Question::Guess { answer, .. } = question {
                let told = opened.judge.answer(answer, (moment.time, moment.before));
                assert!(told.is_some(), "{name} {variant:?} does not answer: {text}");
            }
            let asked = &pessimist_report::questions(&scenario, &opened)
                [opened.session.moments().iter().position(|moment| moment.question == number).unwrap()]
            .asked;
            assert!(asked.options.len() >= 2, "{name} {variant:?} offers no choices: {text}");
            assert!(asked.answer.as_deref() != Some("something else"), "{name} {variant:?}: {}", asked.because);
            let shown = shown(&opened, question);
            let is_late = shown.is_some_and(|event| event < moment.before);
            assert!(!is_late, "{name} {variant:?} asks at {}, after {shown:?}: {text}", moment.before);
        }
    });
}

/// Returns the event that shows the answer to a question, if there is one.
fn shown(opened: &RecordedRun, question: &Question) -> Option<EventId> {
    match question {
        // The end of an operation does not show whether its effect is durable.
        Question::Guess { answer: Answer::Whether(Claim::Durable(_)), .. }
        | Question::Judge { claim: Claim::Durable(_), .. } => None,
        Question::Guess { answer: Answer::Whether(claim), .. } | Question::Judge { claim, .. } => {
            revealed(opened, claim)
        }
        Question::Guess { answer: Answer::Result(label) | Answer::Outcome(label), .. } => ended(opened, label),
        Question::Guess { .. } => None,
    }
}

/// Records the answer of each `Judge` question over its seeds next to the scenario's explanation, so that both can be compared.
#[test]
#[ignore = "slow"]
fn what_the_judges_answer() {
    let told: Vec<String> = all()
        .into_par_iter()
        .filter(|(name, variant)| !is_mutant(name, variant.as_deref()) && !says(name, "// Long runs:"))
        .flat_map(|(name, variant)| {
            let (scenario, runner) = read(name, variant.as_deref());
            let answer = |question: &Question| {
                let Question::Judge { text, claim, seeds, because } = question else { return None };
                let is_true = |seed: &u32| {
                    let judged = runner.judge(u64::from(*seed)).unwrap_or_else(|failure| panic!("{name}: {failure}"));
                    judged.judge.verdict(claim, judged.end).holds
                };
                let count = (0..*seeds).filter(is_true).count() as u32;
                let word = if count == 0 {
                    "never"
                } else if count == *seeds {
                    "always"
                } else {
                    "sometimes"
                };
                let because = because.as_deref().unwrap_or_default();
                let called = variant.as_deref().map(|variant| format!(" ({variant})")).unwrap_or_default();
                Some(format!("{name}{called}\n  {text}\n  {word}: {count} of {seeds}\n  {because}\n"))
            };
            scenario.questions.iter().filter_map(answer).collect::<Vec<_>>()
        })
        .collect();
    insta::assert_snapshot!(told.join("\n"));
}

/// Checks that a sweep finds each known bug, at the expected seed.
#[test]
#[ignore = "slow"]
fn every_mutant_is_found() {
    let found: Vec<_> = MUTANTS
        .par_iter()
        .map(|&(name, variant, _, property)| {
            let (_, runner) = read(name, Some(variant));
            let is_raft = Property::RaftSafety.parts().contains(&property);
            let property = if is_raft { Property::RaftSafety } else { property };
            let first = (0..1000).find_map(|seed| {
                let judged = runner.judge(seed).unwrap_or_else(|failure| panic!("{variant}, seed {seed}: {failure}"));
                let violation = judged.judge.violation(property)?;
                Some((seed, violation.promise))
            });
            let (seed, promise) = first.unwrap_or_else(|| panic!("{variant} was not found"));
            (name, variant, seed, promise)
        })
        .collect();
    assert_eq!(found, MUTANTS);
}

/// The film of a long run must stay small enough for a page.
#[test]
#[ignore = "slow"]
fn the_film_of_a_long_run_is_small() {
    let (scenario, runner) = read("replication/github-2018", None);
    let lines = Lines::Digest(Digest::default());
    let mut opened =
        runner.open(scenario.plan.seed, lines, &mut |_, _| true).unwrap_or_else(|failure| panic!("{failure}"));
    assert!(opened.session.trace().len() > 400_000);
    let filmed = Filmed {
        scenario: &scenario,
        opened: &mut opened,
        rulings: &[],
        judge: None,
        explained: false,
        from: SimTime::ZERO,
    };
    let film = Film::new(filmed).to_json();
    assert!(film.len() < 400_000, "{} bytes", film.len());
}

/// The first scenarios for new users must be short enough to read event by event.
#[test]
fn the_first_scenarios_are_short() {
    for (name, variant) in all().into_iter().filter(|(name, _)| name.starts_with("start/")) {
        let (scenario, runner) = read(name, variant.as_deref());
        let events = runner.judge(scenario.plan.seed).unwrap().events;
        let most = if variant.is_none() { 29 } else { 49 };
        assert!(events <= most, "{name} {variant:?} has {events} events");
    }
}

#[test]
fn every_entry_of_a_scenarios_words_has_its_subject() {
    let unused = |name| {
        let scenario = Scenario::parse(name, library::find(name).expect("it is built in"), None);
        pessimist_scenario::unused_words(&Registry::standard(), &scenario.expect("it is valid"))
    };
    let notes: Vec<(&str, Vec<String>)> =
        sample(library::names(), 20).into_iter().map(|name| (name, unused(name))).collect();
    assert!(
        notes.iter().all(|(_, notes)| notes.is_empty()),
        "{:?}",
        notes.iter().filter(|it| !it.1.is_empty()).collect::<Vec<_>>()
    );
}

/// Checks that each story has at most 60 lines without the explanation of a violation, at most 80 columns, and only ASCII. Only the soak
/// reads the stories of variants.
#[test]
#[ignore = "slow"]
fn every_story_fits_on_a_page() {
    let is_read = |variant: &Option<String>| variant.is_none() || all_cases();
    let stories = sample(all().into_iter().filter(|(_, variant)| is_read(variant)), 12);
    let notation = r"\nNodes: |\w>\w|\w\+=|HAS AN EFFECT|held .*\d expected|held .*: ok\b";
    let notation = regex::Regex::new(notation).expect("the pattern is valid");
    let problems: Vec<String> = stories
        .into_par_iter()
        .flat_map(|(name, variant)| {
            let mut command = pessimist(["run", name]);
            command.args(variant.iter().flat_map(|variant| ["--variant", variant.as_str()]));
            let output = command.output().expect("the program starts");
            let story = String::from_utf8(output.stdout).expect("a story is UTF-8");
            let mut problems = Vec::new();
            let expected = if is_mutant(name, variant.as_deref()) { None } else { Some(0) };
            if expected.is_some_and(|code| output.status.code() != Some(code)) {
                problems.push(format!("ended with {}: {}", output.status, String::from_utf8_lossy(&output.stderr)));
            }
            // The evidence of a failure, and the steps that decide it, may take a third more.
            let has_failure = story.contains("\n  shown  ") || story.contains("\n  BROKEN  ");
            let lines = story.lines().count();
            if lines > if has_failure { 80 } else { 60 } {
                problems.push(format!("{lines} lines"));
            }
            // Commands are never wrapped, so that users can copy them.
            let is_command = |line: &str| line.contains(" --seed") || line.contains("pessimist run ");
            let bad = |line: &&str| !line.is_ascii() || (line.len() > 80 && !is_command(line));
            for word in ["untold", "that is all", "RON", "Holds(", "Eventually(", "AtLeast("] {
                problems.extend(story.contains(word).then(|| format!("says {word}")));
            }
            // A lesson has its own introduction in place of the settings, and its story has neither notation nor our own tests.
            // The labels of messages are short words, so `why::pictures` checks the sentences of the diagram.
            let passages = pessimist_testing::diagram::passages(&story.lines().collect::<Vec<_>>());
            let others = passages
                .into_iter()
                .filter(|it| it.head.is_none() && !it.text.starts_with("  ") || it.text.starts_with("  held"));
            let told = others.map(|passage| passage.text).collect::<Vec<_>>().join("\n");
            problems.extend(notation.find(&told).map(|found| format!("says {:?}", found.as_str())));
            let lesson = expected.map(|_| "WHAT THIS SHOWS  ");
            for last in ["digest ", "NEXT  "].into_iter().chain(lesson) {
                problems.extend((!story.contains(&format!("\n{last}"))).then(|| format!("lacks {last}")));
            }
            problems.extend(story.lines().filter(bad).map(|line| format!("too wide or not ASCII: {line}")));
            let called = format!("{name} {}", variant.as_deref().unwrap_or_default());
            problems.into_iter().map(move |problem| format!("{called}: {problem}")).collect::<Vec<_>>()
        })
        .collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
