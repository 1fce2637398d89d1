//! Explanations that must name particular steps.

use pessimist::check::Property;
use pessimist::explain::{CausalStep, why_lines};
use pessimist::node::{Fact, Fault};
use pessimist::scenario::{RecordedRun, Registry, Scenario, library};
use pessimist::trace::{EventKind, Lines};

const PAUSED_SERVER: &str = r#"Scenario(title: "One charge, one pause",
  protocol: Service(work: "20ms", patience: "200ms", attempts: 2, remembers: false), cluster: {"server": ["pay"], "client": ["shop"]},
  workload: [(at: "100ms", by: "shop", op: Do("charge", 1))], faults: [(at: "50ms", lasting: "300ms", do: Pause("pay"))], until: "2s")"#;

/// One consumer has two partitions. FAULTS loses its commits for both.
const TWO_PARTITIONS: &str = r#"Scenario(title: "Two commits are lost",
  protocol: ConsumerGroup(partitions: ["apples", "beans", "cherries"], session: "100ms"), network: (delay: Uniform("1ms", "3ms")),
  cluster: {"broker": ["log"], "consumer": ["c1", "c2"], "world": ["bank"], "client": ["shop"]},
  workload: [(at: "90ms", by: "shop", op: Append("cherries", 1)), (at: "90ms", by: "shop", op: Append("apples", 1))],
  faults: [FAULTS], until: "1s")"#;

struct Explained {
    run: RecordedRun,
    steps: Vec<CausalStep>,
    text: String,
}

fn explain(text: &str, variant: Option<&str>, seed: Option<u64>, property: Property) -> Explained {
    let scenario = Scenario::parse("test", library::find(text).unwrap_or(text), variant).unwrap();
    let runner = Registry::standard().prepare(&scenario).unwrap();
    let mut run = runner.open(seed.unwrap_or(scenario.plan.seed), Lines::None, &mut |_, _| true).unwrap();
    let event = run.judge.violation(property).expect("the promise is broken").event;
    let steps = run.session.why(event);
    Explained { text: why_lines(event, &steps).join("\n"), run, steps }
}

impl Explained {
    fn has_in_order(&self, parts: &[&str]) {
        let mut lines = self.text.lines();
        for part in parts {
            assert!(lines.any(|line| line.contains(part)), "expected {part:?} in its place, found\n{}", self.text);
        }
    }

    /// Returns the content of each lost message among the steps.
    fn lost(&mut self) -> Vec<String> {
        let trace = self.run.session.trace();
        let lost: Vec<_> = self
            .steps
            .iter()
            .map(|step| step.event)
            .filter(|it| trace.record(*it).kind() == EventKind::Lost)
            .collect();
        lost.into_iter().map(|event| self.run.session.message(event).unwrap().to_string()).collect()
    }
}

#[test]
fn a_second_charge_names_the_timeout_and_the_second_attempt() {
    let paused = explain(PAUSED_SERVER, None, None, Property::EffectOnce);
    paused.has_in_order(&[
        "pay PAUSES",
        "patience timer ends",
        "attempt 2",
        "attempt 1",
        "attempt 2",
        "EFFECT",
        "EFFECT",
    ]);
    let queued = explain("overload/two-pizzas", None, None, Property::EffectOnce);
    queued.has_in_order(&["cleo is asked", "attempt 1", "cleo's patience timer ends", "attempt 2", "EFFECT"]);
    assert!(!queued.text.contains("ann"), "the request in front only set the timer\n{}", queued.text);
}

#[test]
fn a_record_that_is_taken_twice_blames_the_commit_of_its_own_partition() {
    let cut = r#"(on: Message(kind: "Act"), lasting: "200ms", do: Cut(Link("c1", "log")))"#;
    let drops = r#"(on: Message(kind: "Commit", from: "c1"), times: 1000, do: Drop), (at: "150ms", do: Crash("c1"))"#;
    for (faults, seed) in [cut, drops].into_iter().flat_map(|faults| (1..=5).map(move |seed| (faults, seed))) {
        let mut twice =
            explain(&TWO_PARTITIONS.replace("FAULTS", faults), None, Some(seed), Property::OffsetsInOrder);
        let taken = twice.run.session.trace().fact(twice.steps.last().unwrap().event);
        let Some(Fact::Consumed { log, .. }) = taken.cloned() else { panic!("{}", twice.text) };
        let lost = twice.lost();
        assert!(
            matches!(&lost[..], [commit] if commit.contains(&*log)),
            "{log}, seed {seed}: {lost:?}\n{}",
            twice.text
        );
    }
}

#[test]
fn a_lost_edit_blames_the_message_that_carried_it() {
    let mut album = explain("local-first/three-days", Some("trusted-summary"), None, Property::Convergence);
    album.has_in_order(&["CUT", "phone is asked for album+=\"lake\"", "Changes from phone to laptop is lost"]);
    let lost = album.lost();
    assert!(matches!(&lost[..], [changes] if changes.contains("lake")), "{lost:?}");
}

#[test]
fn a_missing_write_is_explained_by_its_loss() {
    let overwritten = explain("store/two-writers", None, None, Property::WritesKept);
    overwritten.has_in_order(&["south receives Missing", "bucket receives PutIf from south", "\"Ann\" is gone"]);
    let collected = explain("store/garbage", None, None, Property::WritesKept);
    collected.has_in_order(&["phone PAUSES", "Delete from collector", "PutIf from phone", "\"lake\" is gone"]);
}

#[test]
fn only_the_crash_that_matters_is_named_among_those_of_one_rule() {
    let crashes = r#"(every: "70ms", until: "800ms", lasting: "5ms", do: Crash("pay"))"#;
    let text = PAUSED_SERVER
        .replace(r#"(at: "50ms", lasting: "300ms", do: Pause("pay"))"#, crashes)
        .replace("\"100ms\"", "\"201ms\"");
    let scenario = Scenario::parse("test", &text, None).unwrap();
    let runner = Registry::standard().prepare(&scenario).unwrap();
    let mut run = runner.open(1, Lines::None, &mut |_, _| true).unwrap();
    // The first request is in work at the third crash, and the second one at the sixth.
    let (gave_up, ..) = run.session.trace().facts().find(|(.., fact)| matches!(fact, Fact::TimedOut { .. })).unwrap();
    let steps = run.session.why(gave_up);
    let trace = run.session.trace();
    let is_crash = |step: &&CausalStep| trace.fault(step.event).is_some_and(|it| matches!(it.fault, Fault::Crash(_)));
    let times: Vec<String> = steps.iter().filter(is_crash).map(|step| trace.clock(step.event)).collect();
    assert_eq!(times, ["0.210", "0.420"]);
}
