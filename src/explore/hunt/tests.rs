use super::archive::Archive;
use super::generation::{Generation, Start, Walked};
use super::model::Model;
use super::plan::{Decision, Planned};
use super::*;
use pessimist_node::{Fault, SortedSet};
use pessimist_trace::{Lines, Trace};
use rand_chacha::rand_core::SeedableRng;
use std::sync::Arc;

fn scenario(fields: &str) -> Scenario {
    let text = format!(
        r#"Scenario(title: "t", protocol: Raft(), cluster: {{"replica": ["n1", "n2", "n3"], "client": ["c"]}}, until: "1s",
        workload: [(every: "70ms", by: "c", op: Put("x", Fresh), timeout: "200ms"), (every: Exponential("90ms"), by: "c", op: Get("x"))],
        expect: [Holds(RaftSafety)], {fields})"#
    );
    Scenario::parse("t.ron", &text, None).unwrap_or_else(|mistake| panic!("{mistake}"))
}

/// Returns the traces of some walks and rests, each from its written scenario. The clients must see there what they saw in the walk.
fn walks(fields: &str) -> Vec<Trace> {
    let (scenario, registry) = (scenario(fields), pessimist_registry::standard());
    let prepare = |plan: Plan| registry.prepare(&plan.scenario(&scenario).unwrap()).unwrap();
    let runner = prepare(Plan { seed: 0, faults: vec![Planned::Stop(scenario.plan.until)] });
    let (model, archive) = (Arc::new(Model::from_scenario(&scenario)), Arc::new(Archive::new(0)));
    let starts: Vec<_> = (0..30).map(|seed| Start::Walk(None, Box::new(Draws::seed_from_u64(seed)))).collect();
    let ends = |judge: &pessimist_check::Judge| {
        Vec::from_iter(judge.history().operations().map(|it| it.ended.map(|at| at.time)))
    };
    let generation = Generation {
        runner: &*runner,
        model: &model,
        archive: &archive,
        tuning: Tuning::STANDARD,
        is_guided: false,
        has_invariants: false,
        can_rest: true,
    };
    let mut traces = Vec::new();
    let mut all = generation.run(&starts, &|run| ends(&run.unwrap().judge));
    let ends_only_writes = |it: &Walked| {
        it.notes
            .decisions(it.end)
            .iter()
            .any(|it| matches!(it, Decision::EndOfWorkload(_, workload::Entries::Writing)))
    };
    assert!((5..25).contains(&all.iter().filter(|(walked, _)| ends_only_writes(walked)).count()));

    let mut rests = Vec::new();
    for (walked, _) in &mut all {
        let mut last = walked.last.take().unwrap();
        last.end_workload(workload::Entries::All);
        last.lose_held(&model);
        rests.push(Start::Rest(Arc::new(last), 40));
    }
    all.extend(generation.run(&rests, &|run| ends(&run.unwrap().judge)));

    for (walked, expected) in all {
        let decisions = walked.notes.decisions(walked.end);
        let faults =
            decisions.iter().map(|it| it.planned(&model, &scenario.plan.cluster)).chain([Planned::Stop(walked.end)]);
        let runner = prepare(Plan { seed: walked.seed, faults: faults.collect() });
        let run = runner.open(walked.seed, Lines::None, &mut |_, _| true).unwrap();
        assert_eq!(ends(&run.judge), expected, "{fields}");
        traces.push(run.session.trace().clone());
    }
    traces
}

#[test]
fn walks_have_the_faults_of_their_model_and_no_others() {
    for (fields, expected) in [
        ("faults: []", "Arrive"),
        ("explore: (drops: 1), hunt: (delays: Bounded)", "Drop"),
        ("network: (duplicate: 0.1), explore: (crashes: 1)", "Arrive Crash Duplicate Restart"),
        (
            r#"network: (order: Fifo), faults: [(every: "1s", lasting: "99ms", do: Partition(RandomSides))]"#,
            "Arrive Cut Heal",
        ),
        (r#"faults: [(at: "9ms", do: Crash("n1"))]"#, "Arrive Crash"),
        (
            r#"faults: [(label: "c", on: Voted, do: Crash(Itself)), (on: Fired("c"), do: Restart(Same("c")))]"#,
            "Arrive Crash Mark Restart",
        ),
    ] {
        let traces = walks(fields);
        let faults = traces.iter().flat_map(Trace::faults).map(|it| format!("{:?}", it.fault));
        let kinds: SortedSet<String> = faults.map(|text| text.split('(').next().unwrap().to_owned()).collect();
        assert_eq!(Vec::from_iter(kinds).join(" "), expected, "{fields}");
    }
}

#[test]
fn no_more_nodes_are_down_than_the_model_allows() {
    let most_down = |limit: &str| {
        let traces = walks(&format!(r#"faults: [(every: "1s", do: Crash(Random))], hunt: ({limit})"#));
        traces
            .iter()
            .map(|trace| trace.faults().iter().filter(|it| matches!(it.fault, Fault::Crash(_))).count())
            .max()
    };
    assert_eq!([most_down("down: 1"), most_down("")], [Some(1), Some(3)]);
}

#[test]
fn reads_go_on_after_the_writes_have_stopped() {
    use workload::Entries::{All, Writing};
    let time = |millis: u64| pessimist_node::SimTime(millis * 1_000_000);
    let plan = Plan { seed: 0, faults: vec![Planned::Idle(time(100), Writing), Planned::Idle(time(300), All)] };
    let written = plan.scenario(&scenario("")).unwrap();
    let ends = written.plan.rules.iter().filter_map(workload::period).map(|(_, until)| until);
    assert_eq!(Vec::from_iter(ends), [time(100), time(300)]);
}

#[test]
fn the_model_is_told() {
    let fields =
        r#"network: (order: Fifo), faults: [(at: "9ms", do: Crash("n1"))], explore: (drops: 2), hunt: (down: 1)"#;
    assert_eq!(
        describe_model(&scenario(fields)),
        [
            r#"at any time: Crash("n1") for good (once)"#,
            "messages can be late and dropped (2 times), but not reordered or duplicated",
            "at most 1 node of a group down at a time",
            "the workload can stop early, unless an expectation needs it"
        ]
    );
}

#[test]
fn a_fault_stays_with_the_one_that_sets_it_off() {
    let fields = r#"faults: [(label: "c", at: "9ms", do: Crash("n1")), (on: Fired("c"), do: Cut(OutOf("n1")))]"#;
    let model = describe_model(&scenario(fields));
    assert_eq!(model[2], r#"only when the scenario says: Crash("n1"), Cut(OutOf("n1"))"#);
}

#[test]
fn the_model_lists_no_crash_if_no_node_may_be_down() {
    let has_crashes = |fields: &str| describe_model(&scenario(fields))[0].contains("Crash");
    assert_eq!(["hunt: (down: 0)", "hunt: (down: 1)"].map(has_crashes), [false, true]);
}
