//! Adds random faults by hand to every built-in scenario, and compares what is told with the trace.

use super::story_input;
use super::verdicts::{judgements, remarks, shown_violations};
use crate::diff::{ComparedRun, comparison_lines};
use pessimist_check::{Claim, Ruling, Verdict};
use pessimist_explain::{RunIndex, Standing, Story, Subject};
use pessimist_explore::counterfactual::Counterfactual;
use pessimist_explore::diff::History;
use pessimist_explore::experiments::scripted_faults;
use pessimist_node::{EventId, Fault, NodeId, SimSpan};
use pessimist_scenario::{RecordedRun, Scenario, library};
use pessimist_trace::{Digest, EventKeys, EventKind, Lines, Trace, called};
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use rayon::prelude::*;

/// Longer runs end early, which keeps the test quick.
const MOST_EVENTS: u32 = 3000;

struct Run {
    scenario: Scenario,
    opened: RecordedRun,
    history: History,
}

impl Run {
    fn new(mut scenario: Scenario) -> Self {
        scenario.plan.max_events = MOST_EVENTS;
        let keys = EventKeys::default();
        let lines = Lines::Keys(Digest::default(), keys.clone());
        let runner = pessimist_registry::standard().prepare(&scenario).unwrap_or_else(|why| panic!("{why}"));
        let opened = runner.open_to_panic(scenario.plan.seed, lines, &mut |_, _| true).unwrap();
        let history = History::from_events(opened.session.trace(), keys.take());
        Run { scenario, opened, history }
    }

    fn rulings(&self) -> Vec<(Ruling, Verdict)> {
        self.scenario.expect.iter().map(|it| self.opened.judge.ruling(&it.claim, self.opened.session.end())).collect()
    }

    fn compared(&self, name: &'static str) -> ComparedRun<'_> {
        let command = Box::new(|_: &str, _: &[&str]| String::new());
        ComparedRun::new(name.to_owned(), &self.scenario, &self.opened, &self.history, name, self.rulings(), command)
    }
}

/// Prefers the times and nodes of the scenario's own faults, because two faults together make sentences false.
fn random_change(run: &Run, random: &mut ChaCha8Rng) -> Option<String> {
    let trace = run.opened.session.trace();
    let fault = trace.faults().choose(random).filter(|_| random.random_ratio(2, 3));
    let event = fault.map_or(EventId(random.random_range(0..trace.len() as u32)), |it| it.event);
    let names = trace.cluster().names();
    let node =
        fault.and_then(|it| it.fault.node()).map_or(names.choose(random)?.as_str(), |it| trace.cluster().name(it));
    let time = SimSpan(trace.record(event).time().0.saturating_sub(1000));
    let send = trace.ids().skip(event.0 as usize).find(|id| trace.record(*id).kind() == EventKind::Send);
    let words =
        match *["crash", "crash", "pause", "restart", "isolate", "drop", "duplicate", "without"].choose(random)? {
            "without" => return Some(scripted_faults(&run.scenario, trace).choose(random)?.change.clone()),
            word @ ("drop" | "duplicate") => format!("{word} {}", send?),
            word => format!("{word} {node} at {time}"),
        };
    Some(Counterfactual::parse(&words, names, time).unwrap().entry(trace).unwrap())
}

fn is_down(trace: &Trace, node: NodeId, at: EventId) -> bool {
    let lives = [Fault::Crash(node), Fault::Restart(node)];
    let last = trace.faults().iter().rfind(|it| it.event <= at && lives.contains(&it.fault));
    last.is_some_and(|it| it.fault == lives[0] && it.event < at)
}

/// Returns the false lines about a changed run.
fn mistakes(original: &Run, run: &Run) -> Vec<String> {
    let Run { scenario, opened, .. } = run;
    let trace = opened.session.trace();
    let rulings = run.rulings();
    let mut wrong = Vec::new();
    let mut texts =
        [remarks(scenario, &rulings), comparison_lines(&original.compared("A"), &run.compared("B"))].concat();
    let input = story_input(scenario, opened, &rulings, &shown_violations(scenario, &opened.judge), false);
    for scene in Story::new(&RunIndex::from_trace(trace), &input).scenes() {
        let text = scene.main.text.to_lowercase();
        for node in trace.cluster().ids().filter(|node| is_down(trace, *node, scene.event)) {
            let name = called(trace.cluster(), node).to_lowercase();
            let acts =
                [" goes on", " pauses", " sends", " receives", " learns", " votes", " leads", " asks", "'s timer"];
            if acts.iter().any(|act| text.starts_with(&format!("{name}{act}"))) {
                wrong.push(scene.main.text.clone());
            }
        }
        texts.extend([scene.main.text, scene.part]);
    }
    for verdict in judgements(scenario, &rulings, opened, true).iter().filter(|it| it.standing == Standing::Broken) {
        let is_broken =
            scenario.expect.iter().any(|it| match (super::verdicts::affirmed(&it.claim), verdict.subject) {
                (Claim::Holds(promise) | Claim::Violated(promise), Subject::Promise(name)) => {
                    promise.name() == name && opened.judge.violation(*promise).is_some()
                }
                (always @ Claim::Always(_), Subject::Claim) => {
                    !opened.judge.verdict(always, opened.session.end()).holds
                }
                (_, Subject::Claim) if !scenario.is_plot(&it.claim) => {
                    !opened.judge.verdict(&it.claim, opened.session.end()).holds
                }
                _ => false,
            });
        wrong.extend((!is_broken).then(|| verdict.text()));
        texts.push(verdict.text());
    }
    let never = ["Some(", "SimSpan", "SimTime", "NodeId", "Int(", "Text(", "WAKES UP", "WHOLE AGAIN"];
    wrong.extend(texts.into_iter().filter(|text| never.iter().any(|word| text.contains(word))));
    wrong
}

#[test]
fn only_true_text_is_told_after_random_changes() {
    let stride = if pessimist_testing::all_cases() { 1 } else { 12 };
    let scenarios = library::names()
        .step_by(stride)
        .map(|name| Scenario::parse(name, library::find(name).unwrap(), None).unwrap());
    // A schedule accepts no faults.
    let scenarios: Vec<_> = scenarios.filter(|scenario| scenario.plan.schedule.is_none()).collect();
    assert!(scenarios.len() * stride > 150);
    let wrong = scenarios.into_par_iter().enumerate().flat_map_iter(|(seed, scenario)| {
        let original = Run::new(scenario);
        let mut random = ChaCha8Rng::seed_from_u64(seed as u64);
        (1..=3).flat_map(move |count| {
            let changes: Vec<String> =
                std::iter::repeat_with(|| random_change(&original, &mut random)).flatten().take(count).collect();
            let wrong = match original.scenario.with_faults(&changes) {
                Ok(changed) => mistakes(&original, &Run::new(changed)),
                Err(why) => vec![why.to_string()],
            };
            (!wrong.is_empty()).then(|| format!("{} {changes:?}: {wrong:?}", original.scenario.name))
        })
    });
    let wrong: Vec<String> = wrong.collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_fault_of_every_scenario_can_be_switched_off() {
    for name in library::names() {
        let scenario = Scenario::parse(name, library::find(name).unwrap(), None).unwrap();
        for entry in scenario.fault_entries() {
            let changed = scenario
                .with_faults(&[format!("without {}", entry.canonical())])
                .unwrap_or_else(|why| panic!("{why}"));
            assert!(
                entry.canonical().contains("do: Mark") || !changed.content.contains(&entry.canonical()),
                "{name}"
            );
        }
    }
}
