//! Checks the rules that handlers declare: against the essays, against the lessons, and against the planted bugs.

mod reasons;
mod stories;

use super::scenarios::MUTANTS;
use super::storms::boxes::all_boxes;
use pessimist::node::EventId;
use pessimist::scenario::{Registry, Scenario, library};
use pessimist_course::Rules;
use pessimist_node::{AppliedRule, RuleBox, RuleUse};
use pessimist_scenario::{RecordedRun, Shown};
use pessimist_trace::Lines;
use rayon::prelude::*;
use regex::Regex;
use std::collections::BTreeSet;
use std::fs;
use std::sync::LazyLock;

/// Maximum number of events of a run whose rules are read.
const MOST_EVENTS: u32 = 20_000;

/// The rules of core chapters that no step of a lesson applies, each with the reason.
const WITHOUT_STEP: &[(&str, &str, &str)] = &[
    ("vector clocks", "Compare", "the reader compares stamps, and no process does"),
    ("consistent hashing", "Ring", "it only defines the ring"),
];

static REGISTRY: LazyLock<Registry> = LazyLock::new(Registry::standard);

/// The runs of all built-in scenarios and variants whose protocols declare rules.
static LESSONS: LazyLock<Vec<Lesson>> = LazyLock::new(|| {
    let scenarios: Vec<Scenario> = library::names().flat_map(with_variants).collect();
    scenarios.into_par_iter().filter_map(Lesson::run).collect()
});

struct Lesson {
    scenario: Scenario,
    boxes: Vec<&'static RuleBox>,
    rules: Vec<AppliedRule>,
}

impl Lesson {
    fn run(mut scenario: Scenario) -> Option<Lesson> {
        // A run that ends at once shows whether the protocol declares rules.
        let until = std::mem::take(&mut scenario.plan.until);
        let boxes = open(&scenario).session.rule_boxes().to_vec();
        if boxes.is_empty() {
            return None;
        }

        scenario.plan.until = until;
        Some(Lesson { rules: all_rules(&open(&scenario)), scenario, boxes })
    }

    fn name(&self) -> String {
        format!("{}:{}", self.scenario.name, self.scenario.variant.as_deref().unwrap_or_default())
    }
}

fn parse(name: &str, variant: Option<&str>) -> Scenario {
    Scenario::parse(name, library::find(name).unwrap(), variant).unwrap()
}

fn with_variants(name: &str) -> Vec<Scenario> {
    let base = parse(name, None);
    let variants: Vec<Scenario> = base.variants.iter().map(|variant| parse(name, Some(variant))).collect();
    [base].into_iter().chain(variants).collect()
}

fn open(scenario: &Scenario) -> RecordedRun {
    REGISTRY.prepare(scenario).unwrap().open(scenario.plan.seed, Lines::None, &mut |_, _| true).unwrap()
}

fn all_rules(opened: &RecordedRun) -> Vec<AppliedRule> {
    opened.session.whole_simulation().unwrap().rules_in(0..MOST_EVENTS, &|_, _| true, usize::MAX)
}

fn assert_none(flaws: impl IntoIterator<Item = String>) {
    let flaws: BTreeSet<String> = flaws.into_iter().collect();
    assert!(flaws.is_empty(), "{}", Vec::from_iter(flaws).join("\n"));
}

fn declared_boxes() -> BTreeSet<&'static RuleBox> {
    LESSONS.iter().flat_map(|lesson| lesson.boxes.iter().copied()).collect()
}

/// Returns the names of the rules in an essay's box.
fn names_in(essay: &Rules) -> Vec<String> {
    let name = Regex::new(r"^\d+\. \*\*(.+?)\.\*\*").unwrap();
    essay.lines.iter().filter_map(|line| Some(name.captures(line)?[1].to_owned())).collect()
}

/// Returns the names of the boxes that the core chapters show.
fn core_boxes() -> BTreeSet<String> {
    let (chapter, directive) =
        (Regex::new(r"(?m)^- \[\d+\. .*\((.+)\)").unwrap(), Regex::new("<!-- rules: (.+) -->").unwrap());
    let read = |file: &str| fs::read_to_string(format!("book/src/{file}")).unwrap();
    let pages: Vec<String> = chapter.captures_iter(&read("SUMMARY.md")).map(|found| read(&found[1])).collect();
    pages.iter().flat_map(|page| directive.captures_iter(page)).map(|found| found[1].to_owned()).collect()
}

#[test]
#[ignore = "slow"]
fn each_declared_rule_is_in_its_essay() {
    let essays = all_boxes();
    assert!(declared_boxes().len() > 40);
    for declared in declared_boxes() {
        let essay = essays.iter().find(|essay| essay.algorithm == declared.algorithm);
        assert_eq!(essay.map(names_in).unwrap_or_default(), declared.names, "the rules of {}", declared.algorithm);
    }
}

#[test]
#[ignore = "slow"]
fn each_rule_of_a_core_chapter_is_applied_in_a_lesson() {
    let applications = LESSONS.iter().flat_map(|lesson| &lesson.rules).filter(|it| it.usage != RuleUse::Breaks);
    let applied: BTreeSet<(&str, &str)> = applications.map(|it| (it.rule.of.algorithm, it.rule.name())).collect();
    let (essays, core) = (all_boxes(), core_boxes());
    assert!(core.len() > 30);

    let mut flaws = Vec::new();
    for essay in essays.iter().filter(|essay| core.contains(&essay.algorithm)) {
        for name in names_in(essay) {
            let rule = (essay.algorithm.as_str(), name.as_str());
            match (applied.contains(&rule), WITHOUT_STEP.iter().any(|listed| (listed.0, listed.1) == rule)) {
                (false, false) => flaws.push(format!("{rule:?} is applied in no lesson")),
                (true, true) => flaws.push(format!("{rule:?} is applied, but listed as having no step")),
                _ => {}
            }
        }
    }
    assert_none(flaws);
}

#[test]
#[ignore = "slow"]
fn each_rule_that_a_lesson_asks_for_has_a_step() {
    let mut flaws = Vec::new();
    for lesson in LESSONS.iter().filter(|lesson| lesson.scenario.variant.is_none()) {
        for choice in lesson.scenario.shown().iter().flat_map(Shown::rule_choices) {
            // A variant inherits the field `show`.
            let runs = LESSONS.iter().filter(|other| other.scenario.name == lesson.scenario.name);
            if !runs.flat_map(|run| &run.rules).any(|applied| choice.value.includes(applied.rule, applied.usage)) {
                flaws.push(format!("{}: {:?}", lesson.name(), choice.value));
            }
        }
    }
    assert_none(flaws);
}

#[test]
#[ignore = "slow"]
fn each_reason_is_a_clause_in_words() {
    let flaw =
        Regex::new(r"^[A-Z ]|[. ,]$|  |::|Some\(|None\b|NodeId|\b1 (votes|entries|replicas|messages)\b").unwrap();
    let is_flawed = |applied: &&AppliedRule| {
        flaw.is_match(&applied.reason) || (applied.usage == RuleUse::Breaks) != applied.reason.starts_with("by ")
    };
    let first_flaw =
        |lesson: &Lesson| Some(format!("{}: {}", lesson.name(), lesson.rules.iter().find(is_flawed)?.line("n")));
    assert_none(LESSONS.iter().filter_map(first_flaw));
}

#[test]
#[ignore = "slow"]
fn the_mutant_of_a_protocol_that_declares_rules_does_so_too() {
    let declaring: BTreeSet<&str> = LESSONS.iter().map(|lesson| lesson.scenario.protocol.name.as_str()).collect();
    let scenarios = library::names().flat_map(with_variants);
    let protocols: BTreeSet<String> = scenarios.map(|scenario| scenario.protocol.name).collect();

    let is_silent = |name: &String| {
        REGISTRY.correct_protocol(name).is_some_and(|correct| declaring.contains(correct))
            && !declaring.contains(name.as_str())
    };
    assert_none(protocols.into_iter().filter(is_silent));
}

#[test]
#[ignore = "slow"]
fn a_planted_bug_breaks_a_rule_before_it_breaks_a_property() {
    let flaw = |&(name, variant, seed, property): &(&str, &str, u64, _)| {
        let mut scenario = parse(name, Some(variant));
        scenario.plan.seed = seed;
        REGISTRY.correct_protocol(&scenario.protocol.name)?;

        let opened = open(&scenario);
        let violation: EventId = opened.judge.violation(property)?.event;
        let has_break =
            !opened.session.whole_simulation().unwrap().rules_in(0..violation.0 + 1, &|_, _| false, 1).is_empty();
        (!opened.session.rule_boxes().is_empty()).then(|| (format!("{name}:{variant}"), has_break))
    };
    let bugs: Vec<(String, bool)> = MUTANTS.par_iter().filter_map(flaw).collect();
    assert!(bugs.len() > 20, "{bugs:?}");

    // This bug is in the data type of trees, which no box describes. Its replicas follow all rules.
    let silent: Vec<String> = bugs.into_iter().filter(|(_, has_break)| !has_break).map(|(name, _)| name).collect();
    assert_eq!(silent, ["local-first/merged-nemesis:accepts-circles"]);
}

#[test]
fn an_optional_box_is_named_only_if_it_is_in_force() {
    let names_fencing = |variant| {
        let rules = all_rules(&open(&parse("time/lease-and-pause", variant)));
        rules.iter().any(|applied| applied.rule.of.algorithm == "fencing tokens")
    };
    assert!(names_fencing(Some("fenced")) && !names_fencing(None));
}

#[test]
fn one_step_has_the_same_rules_as_in_the_whole_run() {
    let mut opened = open(&parse("raft/figure-7", None));
    let all = all_rules(&opened);
    assert!(all.len() > 100);

    // Backwards, as a debugger may ask.
    for step in all.chunk_by(|one, next| one.step == next.step).rev() {
        assert_eq!(opened.session.simulation(step[0].step).unwrap().rules_at(step[0].step), step);
    }
}

#[test]
fn a_fact_that_waits_for_a_sync_has_the_rules_of_its_step() {
    let mut opened = open(&parse("raft/paxos", None));
    let promise = opened.session.simulation(EventId(45)).unwrap().rules_at(EventId(45));
    assert_eq!(promise[0].rule.name(), "Promise");

    // The sync, the fact and the Promise itself.
    for event in 47..=49 {
        assert_eq!(opened.session.simulation(EventId(event)).unwrap().rules_at(EventId(event)), promise, "e{event}");
    }
}
