//! Runs every protocol, with each of its settings, under the random faults and timings that its boxes of rules allow, and checks what
//! these boxes guarantee. `docs/testing.md` lists the faults.

pub mod boxes;
mod exclusions;
mod long;
mod model;
mod regressions;
mod storm;
mod timing;
mod trials;

use model::Model;
use pessimist::scenario::{Registry, Runner, Scenario};
use pessimist_check::Ending;
use rayon::prelude::*;
use std::sync::LazyLock;
use storm::storm;
use trials::{Effort, JUDGED_NOTHING, MANY_SEEDS, hunt, hunt_in, sweep};

static REGISTRY: LazyLock<Registry> = LazyLock::new(Registry::standard);

fn prepared(text: &str) -> Result<(Scenario, Box<dyn Runner>), String> {
    let scenario = Scenario::parse("storm.ron", text, None).map_err(|mistake| mistake.to_string())?;
    let runner = REGISTRY.prepare(&scenario).map_err(|mistake| mistake.to_string())?;
    Ok((scenario, runner))
}

/// Gives each model a trial, and lists all that fail.
fn assert_all_pass(models: &[Model], trial: impl Fn(&Model) -> Result<(), String> + Sync) {
    let failure = |model: &Model| Some(format!("{}\n  {}", model.name(), trial(model).err()?));
    let failures: Vec<String> = models.par_iter().filter_map(failure).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Maximum number of storms in one test, so that it ends within two minutes. With many seeds, it tries a portion of the models.
const MOST_STORMS: u64 = 12_000;

fn run_storms(seeds: u64) {
    let models = pessimist_testing::portion(model::chosen(), (MOST_STORMS / seeds) as usize);
    let claiming = models.iter().filter(|model| !model.expectations().is_empty()).count();
    println!("{claiming} storms with {seeds} seeds each, and {} without claims", models.len() - claiming);

    assert_all_pass(&models, |model| sweep(model, pessimist_testing::seeds(seeds)));
}

#[test]
fn every_protocol_keeps_its_guarantees() {
    run_storms(if pessimist_testing::all_cases() { MANY_SEEDS } else { 1 });
}

#[test]
#[ignore = "slow"]
fn no_hunt_accuses_a_protocol_within_its_model() {
    let seed = pessimist_testing::seed();
    assert_all_pass(&model::with_claims(), |model| hunt(model, seed, Effort::Runs(10)).map(|_| ()));
}

#[test]
fn a_hunt_that_judges_nothing_fails() {
    // No hunt checks `Got`.
    let claims = Some(vec![r#"Got("last", 2)"#.to_owned()]);
    let model = Model { guarantees: Default::default(), claims, ..model::first_of("SingleServer") };
    assert_eq!(hunt_in(&storm(&model, 0), 0, Effort::Runs(2)).unwrap_err(), JUDGED_NOTHING);
}

#[test]
#[ignore = "slow"]
fn the_hunt_of_a_cache_finds_an_old_value_without_leases() {
    let mut model = model::first_of("LookAside");
    model.settings.insert("leases".to_owned(), "false".to_owned());
    assert_is_found(|seed| storm(&model, seed));
}

#[test]
#[ignore = "slow"]
fn the_hunt_of_a_chain_finds_a_mistake_in_its_repair() {
    let model = model::first_of("Chain");

    // Without drops, the mutant's mistake shows only if the master closes a gap in the chain.
    assert_is_found(|seed| storm(&model, seed).replace("Chain(", "ChainMutant(").replace("drops: 4", "drops: 0"));
}

/// Requires that one of a few hunts finds a failure. A single hunt can miss it.
fn assert_is_found(storm: impl Fn(u64) -> String) {
    let found = (0..5).find_map(|seed| hunt_in(&storm(seed), seed, Effort::Runs(300)).unwrap().find);
    assert!(found.is_some(), "no hunt has found a failure in\n{}", storm(0));
}

#[test]
#[ignore = "slow"]
fn a_storm_finds_a_guarantee_that_a_setting_or_an_excluded_fault_breaks() {
    let mut repeats = model::first_of("SingleServer");
    let mut forgets = repeats.clone();
    repeats.settings.insert("deduplicate".to_owned(), "false".to_owned());
    forgets.exclusions.clear();

    for model in [repeats, forgets] {
        let failure = sweep(&model, 0..100).unwrap_err();
        assert!(failure.contains("seeds fail"), "{failure}");
    }
}

/// In the storm with this seed, no offset of the key that the claims name is committed before the faults end.
#[test]
fn a_storm_judges_the_claims_about_a_key_that_its_random_calls_miss() {
    let seed = 18_680_505_661;
    let rebuilds = |model: &Model| model.name().contains("rebuild: ViewOnly") && model.name().contains("view: Sum");
    let model = model::all().into_iter().find(rebuilds).unwrap();
    assert_eq!(sweep(&model, seed..seed + 1), Ok(()));
}

#[test]
fn an_operation_of_an_isolated_node_ends_within_its_timeout() {
    let mut models = model::chosen();
    models.dedup_by(|one, other| one.protocol == other.protocol);
    let mut waiting = Vec::new();
    for model in models {
        let asker = format!("\"{}1\"", storm::askers(&model));
        for operation in storm::operations(&model) {
            let fields = format!(
                "workload: [(at: \"3900ms\", by: {asker}, timeout: \"50ms\", {})], faults: [(at: \"1ms\", do: Cut(All))]",
                storm::request(&model, &operation)
            );
            let run = prepared(&storm::scenario(&model, &fields)).unwrap().1.judge(1).unwrap();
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
    fn every_protocol_keeps_its_guarantees() {
        run_storms(3 * MANY_SEEDS);
    }
}
