//! Runs every protocol, with each of its settings, under random faults that its essay does not exclude. `docs/testing.md` lists them.
//!
//! A storm that fails is saved as a scenario, and the message has the command that shows the run.

mod exclusions;
mod model;
mod regressions;
mod storm;

use model::Model;
use pessimist::check::{Ending, Ruling};
use pessimist::scenario::{Registry, Runner, Scenario};
use pessimist_explore::hunt::{Hunt, hunt_with_details};
use pessimist_node::{ExcludedFault, Nodes};
use rayon::prelude::*;
use std::fs;
use std::path::Path;

/// Number of seeds from which on a promise must have had something to judge in a quarter of the runs.
const MANY_SEEDS: u64 = 100;

const JUDGED_NOTHING: &str = "the hunt has judged no expectation";

fn prepared(text: &str) -> Result<(Scenario, Box<dyn Runner>), String> {
    let scenario = Scenario::parse("storm.ron", text, None).map_err(|mistake| mistake.to_string())?;
    let runner = Registry::standard().prepare(&scenario).map_err(|mistake| mistake.to_string())?;
    Ok((scenario, runner))
}

/// Runs a scenario with these seeds, and describes the first one that misses an expectation. With `has_premise`, runs that miss the first
/// expectation do not count.
fn sweep(text: &str, seeds: std::ops::Range<u64>, has_premise: bool) -> Result<(), String> {
    let (scenario, runner) = prepared(text)?;
    let held = |seed: u64| -> Result<Vec<usize>, String> {
        let run = runner.judge(seed).map_err(|failure| format!("--seed {seed}\n  {failure}"))?;
        let mut held = Vec::new();
        for (place, expectation) in scenario.expect.iter().enumerate() {
            match run.judge.ruling(&expectation.claim, run.end) {
                (Ruling::Held, _) => held.push(place),
                _ if has_premise && place == 0 => break,
                (Ruling::NothingToJudge, _) => {}
                (_, verdict) => return Err(format!("--seed {seed}\n  {}: {}", expectation.text, verdict.text)),
            }
        }
        Ok(held)
    };
    let runs: Vec<_> = seeds.into_par_iter().map(held).collect();
    let failures: Vec<&String> = runs.iter().filter_map(|run| run.as_ref().err()).collect();
    if let Some(first) = failures.first() {
        return Err(format!("{first} ({} of {} seeds fail)", failures.len(), runs.len()));
    }
    for (place, expectation) in scenario.expect.iter().enumerate() {
        let judged = runs.iter().flatten().filter(|held| held.contains(&place)).count();
        if runs.len() as u64 >= MANY_SEEDS && judged < runs.len() / 4 {
            return Err(format!("\n  {} was judged in only {judged} of {} runs", expectation.text, runs.len()));
        }
    }
    Ok(())
}

fn storm_of(model: &Model) -> String {
    storm::storm(model, Registry::standard().vocabulary(&model.protocol).expect("our protocols have one"))
}

#[test]
fn every_protocol_keeps_its_promises() {
    run_storms(if pessimist_testing::all_cases() { MANY_SEEDS } else { 1 });
}

fn run_storms(seeds: u64) {
    let models = model::all(&Registry::standard());
    let failure = |(number, model): (usize, &Model)| {
        let text = storm_of(model);
        let failure = sweep(&text, pessimist_testing::seeds(seeds), model.provided.is_some()).err()?;
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{}-{number}.ron", model.protocol));
        fs::write(&path, text).unwrap();
        Some(format!("{}\n  pessimist run {} {failure}", model.name(), path.display()))
    };
    let failures: Vec<String> = models.par_iter().enumerate().filter_map(failure).collect();
    let promising = models.iter().filter(|model| !model.promises.is_empty()).count();
    println!("{promising} storms with {seeds} seeds each, and {} without promises", models.len() - promising);
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
#[ignore = "slow"]
fn no_hunt_accuses_a_protocol_within_its_model() {
    run_hunts(10);
}

/// Returns the model for faults at any time. Those of a storm end after a second, and some models rely on that.
fn at_any_time(mut model: Model) -> Model {
    match model.protocol.as_str() {
        // Its essay requires that nothing takes longer than the grace period.
        "ObjectStore" => _ = model.settings.insert("grace".to_owned(), r#""5s""#.to_owned()),
        // Its essay requires that the master removes no running server. So no heartbeat may be late, and only a few may be lost.
        // A longer `suspect` would also do, but then the run would end before the chain is repaired.
        "Chain" => {
            model.exclusions.push(ExcludedFault::Loss.by("If all suspicions are right"));
            model.fields += "explore: (drops: 4), hunt: (delays: Bounded),";

            // The tail answers a read alone. Only a write needs the whole chain.
            model.workload = vec![r#"(label: "last", at: "3s", by: "client1", op: Put("k1", Fresh))"#.to_owned()];
        }
        // Its essay requires that a round trip takes less than the timeout. A hunt judges the ring only after a calm end.
        "ChordRing" => {
            model.fields += "hunt: (delays: Bounded),";
            for promise in &mut model.promises {
                *promise = promise.replace(r#"after: "last", within: "100ms""#, "after: End");
            }
        }
        // No hunt checks `Got`, so a condition says that the cache has no old value. A deletion is also lost if the writer or the
        // database crashes after the write.
        "LookAside" => {
            let is_fresh = "if 'k1' in cache1.values then cache1.values = database1.disk";
            let crash = |group| ExcludedFault::Crash(Nodes::Group(group));
            let faults = [ExcludedFault::Loss, crash("client"), crash("database")];

            model.provided = None;
            model.promises = vec![format!("Eventually(that: {is_fresh:?}, after: End)")];
            model.exclusions.extend(faults.map(|fault| fault.by("if no deletion is lost")));
        }
        // Its essay promises no fresh reads. The storm only checks that the last one has caught up.
        "Stream" => model.promises.retain(|promise| promise != "Holds(Linearizable)"),
        // The storm's losses end before its last call begins, but those of a hunt do not.
        "TaskPool" => {
            let essay = "Messages between a client and the master are not repeated";
            model.exclusions.push(ExcludedFault::Loss.by(essay));
        }
        _ => {}
    }
    model
}

/// Hunts in a scenario. Returns the failure that was found, or an error if the hunt has no verdict.
fn hunt(text: &str, seed: u64, runs: u64) -> Result<Option<String>, String> {
    let (scenario, runner) = prepared(text)?;
    let hunt = Hunt { seed, runs, guided: true };
    let hunted = hunt_with_details(&Registry::standard(), (&scenario, &*runner), hunt, u64::MAX, &|| true);
    let (hunted, details) = hunted.map_err(|trouble| format!("{trouble:?}"))?;

    match hunted.found {
        None if details.judged.is_empty() => Err(JUDGED_NOTHING.to_owned()),
        found => Ok(found.map(|it| it.what)),
    }
}

fn run_hunts(runs: u64) {
    let seed = pessimist_testing::seeds(1).start;
    let failure = |(number, model): (usize, &Model)| {
        let text = storm_of(&at_any_time(model.clone()));
        let what = hunt(&text, seed, runs).unwrap_or_else(Some)?;

        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("hunt-{}-{number}.ron", model.protocol));
        fs::write(&path, text).unwrap();
        Some(format!("{}\n  pessimist hunt {} --seed {seed}\n  {what}", model.name(), path.display()))
    };

    // A setting that promises nothing has its flaw on purpose.
    let models = model::all(&Registry::standard());
    let promising = models.iter().enumerate().filter(|(_, model)| !model.promises.is_empty());
    let failures: Vec<String> = promising.filter_map(failure).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn first_model(protocol: &str) -> Model {
    model::all(&Registry::standard()).into_iter().find(|model| model.protocol == protocol).unwrap()
}

#[test]
fn a_hunt_that_judges_nothing_fails() {
    // No hunt checks `Got`.
    let model = Model { provided: None, ..first_model("LookAside") };
    assert_eq!(hunt(&storm_of(&model), 0, 2), Err(JUDGED_NOTHING.to_owned()));
}

#[test]
#[ignore = "slow"]
fn the_hunt_of_a_cache_finds_an_old_value_without_leases() {
    let mut model = at_any_time(first_model("LookAside"));
    model.settings.insert("leases".to_owned(), "false".to_owned());
    assert_is_found(&storm_of(&model));
}

#[test]
#[ignore = "slow"]
fn the_hunt_of_a_chain_finds_a_mistake_in_its_repair() {
    let text = storm_of(&at_any_time(first_model("Chain")));

    // Without drops, the mutant's mistake shows only if the master closes a gap in the chain.
    assert_is_found(&text.replace("Chain(", "ChainMutant(").replace("drops: 4", "drops: 0"));
}

/// Requires that one of a few hunts finds a failure. A single hunt can miss it.
fn assert_is_found(text: &str) {
    let found = (0..5).find_map(|seed| hunt(text, seed, 300).unwrap());
    assert!(found.is_some(), "no hunt has found a failure in\n{text}");
}

#[test]
fn a_storm_finds_a_promise_that_a_setting_or_an_excluded_fault_breaks() {
    let models = model::all(&Registry::standard());
    let mut repeats = models.iter().find(|model| model.protocol == "SingleServer").unwrap().clone();
    let mut forgets = repeats.clone();
    repeats.settings.insert("deduplicate".to_owned(), "false".to_owned());
    forgets.exclusions.clear();
    for model in [repeats, forgets] {
        let failure = sweep(&storm_of(&model), 0..100, false).unwrap_err();
        assert!(failure.contains("seeds fail"), "{failure}");
    }
}

#[test]
fn an_operation_of_an_isolated_node_ends_within_its_timeout() {
    let registry = Registry::standard();
    let mut models = model::all(&registry);
    models.dedup_by(|one, other| one.protocol == other.protocol);
    let mut waiting = Vec::new();
    for model in models {
        let vocabulary = registry.vocabulary(&model.protocol).unwrap();
        let asker = format!("\"{}1\"", storm::askers(&model, vocabulary));
        for operation in storm::operations(&model, vocabulary) {
            let fields = format!(
                "workload: [(at: \"3900ms\", by: {asker}, timeout: \"50ms\", {})], faults: [(at: \"1ms\", do: Cut(All))]",
                storm::request(&operation)
            );
            let run = prepared(&storm::scenario(&model, vocabulary, &fields)).unwrap().1.judge(1).unwrap();
            if run.judge.history().operations().next().unwrap().ending == Ending::Pending {
                waiting.push(format!("{}: {operation}", model.protocol));
            }
        }
    }
    assert!(waiting.is_empty(), "{waiting:#?}");
}

mod soak {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn every_protocol_keeps_its_promises() {
        run_storms(3 * MANY_SEEDS);
    }

    #[test]
    #[ignore = "slow"]
    fn no_hunt_accuses_a_protocol_within_its_model() {
        run_hunts(300);
    }
}
