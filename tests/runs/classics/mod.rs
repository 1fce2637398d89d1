//! The classic algorithms of a course agree with their published figures.

mod berkeley;
mod chord;
mod dns;
mod edge_chasing;
mod elections;
mod farm;
mod file_caches;
mod flood_set;
mod generals;
mod gfs;
mod longest_chain;
mod pbft;
mod refusals;
mod ricart_agrawala;
mod snapshot;
mod sundr;
mod three_phase;
mod virtual_synchrony;
mod voting_sets;
mod zookeeper;

use pessimist::scenario::{Registry, Scenario};

fn assert_expectations(scenario: &Scenario, seeds: impl IntoIterator<Item = u64>) {
    let runner = Registry::standard().prepare(scenario).unwrap();
    for seed in seeds {
        let run = runner.judge(seed).unwrap();
        for expectation in &scenario.expect {
            let verdict = run.judge.verdict(&expectation.claim, run.end);
            assert!(verdict.holds, "{}\nseed {seed}: {}", scenario.tree.pretty(), verdict.text);
        }
    }
}
