//! Servers that send requests during their own disk write: faster, and equally safe.

use super::super::{Config, Overlapped, OverlappedMutant, Raft, Timer};
use super::chaos;
use super::lab::{Lab, Subject};
use super::{THREE, put};
use pessimist_node::Fact;

/// n1 asks for votes and gets n2's, while n1's disk still writes. Returns whether n1 became leader before its disk
/// write was complete, and whether it had become leader afterwards.
fn leads_before_and_after<N: Subject<Config = Config>>() -> (bool, bool) {
    let mut lab = Lab::<N>::new(THREE, Config::default());
    lab.slow_disk("n1");
    lab.fire_and_deliver("n1", Timer::Election);
    let declares =
        |lab: &Lab<N>| lab.facts_of("n1").iter().any(|fact| matches!(fact, Fact::BecameLeader { term: 1 }));
    let before = declares(&lab);
    while lab.is_syncing("n1") {
        lab.finish_sync("n1");
    }
    (before, declares(&lab))
}

#[test]
fn a_candidate_counts_its_own_vote_only_when_it_is_on_disk() {
    assert_eq!(leads_before_and_after::<Overlapped>(), (false, true));
    assert_eq!(leads_before_and_after::<OverlappedMutant>(), (true, true));
    // Without the overlap, the candidate waits for its disk and has not even asked for votes by then.
    assert_eq!(leads_before_and_after::<Raft>(), (false, false));
}

#[test]
fn a_leader_sends_entries_before_they_are_on_its_disk() {
    let mut lab = Lab::<Overlapped>::new(THREE, Config::default());
    super::elect(&mut lab, "n1");
    lab.slow_disk("n1");
    lab.operate_and_deliver(put("x", 1));
    assert_eq!(lab.terms("n2"), [1, 1]);
    assert_eq!(lab.returned(), [], "no client gets an answer before the leader's disk write is complete");
    lab.finish_sync("n1");
    lab.deliver();
    assert_eq!(lab.returned().len(), 1);
}

/// n1 asks n2 for its vote, gets it, and crashes before its own disk write is complete. Then n3 asks n1 for its vote.
/// Returns the servers that became leader of term 1.
fn leaders_after_a_crash<N: Subject<Config = Config>>() -> Vec<String> {
    let mut lab = Lab::<N>::new(THREE, Config::default());
    lab.slow_disk("n1");
    lab.fire("n1", Timer::Election);
    lab.step("n1", "n2");
    lab.step("n2", "n1");
    lab.crash("n1");
    lab.wire.clear();
    lab.restart("n1");
    lab.fire("n3", Timer::Election);
    lab.step("n3", "n1");
    lab.finish_sync("n1");
    lab.step("n1", "n3");
    let leads = |(node, fact): &(_, Fact)| {
        matches!(fact, Fact::BecameLeader { term: 1 }).then(|| lab.cluster.name(*node).to_owned())
    };
    lab.facts.iter().filter_map(leads).collect()
}

#[test]
fn counting_the_own_vote_too_early_elects_two_leaders() {
    assert_eq!(leaders_after_a_crash::<Overlapped>(), ["n3"]);
    assert_eq!(leaders_after_a_crash::<OverlappedMutant>(), ["n1", "n3"]);
}

#[test]
fn random_schedules_violate_no_property() {
    let config = Config { snapshot_every: Some(4), max_batch: 2, ..Config::default() };
    for seed in 0..u64::from(pessimist_testing::cases(60)) {
        chaos::run::<Overlapped>(config.clone(), seed, 4000).unwrap_or_else(|why| panic!("seed {seed}: {why}"));
    }
}
