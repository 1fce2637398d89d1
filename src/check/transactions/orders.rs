//! The search for an order of all versions with which an isolation level holds.
//!
//! If a transaction reads a version and replaces it, no other version comes between the two. So the versions of a key form *chains*. A chain
//! occupies its key from its first write to its last read, and the level holds if the events have an order in which no two chains of a key
//! overlap. The [solver](super::solver) looks for such an order.

use super::accesses::{Facts, KeyFacts};
use super::events::{Events, positions};
use super::graph::Graph;
use super::levels::CycleKind;
use super::relation::RW;
use super::solver::{Chain, Failure, solve};
use std::collections::BTreeMap;

/// The result of [`search`].
pub enum Searched {
    /// There is an order without a forbidden cycle. Has the position of each transaction's commit.
    Order(Vec<u32>),
    /// Each order has a forbidden cycle. Has some transactions that take part in the contradiction.
    Refuted(Vec<usize>),
    /// The search reached its limit.
    Stopped,
}

/// Looks for an order of all versions without a cycle of this kind.
pub fn search(facts: &Facts, kind: CycleKind, go_on: &mut dyn FnMut() -> bool) -> Searched {
    let mut events = Events::new(&Graph::known(facts), kind);
    let mut chains = Vec::new();
    // Without `rw`, every order of the events will do.
    if kind.relations & RW != 0 {
        for (key, of_key) in facts.keys.iter().enumerate() {
            chains.extend(add_chains(&mut events, key, of_key));
        }
    }
    let order = events.order(&facts.transactions).map_err(Failure::Refuted);
    match order.and_then(|order| solve(&mut events.before, &chains, order, go_on)) {
        Ok(order) => {
            let positions = positions(&order);
            Searched::Order((0..facts.transactions.len()).map(|it| positions[events.commit(it) as usize]).collect())
        }
        Err(Failure::Refuted(near)) => {
            Searched::Refuted(near.into_iter().filter_map(|event| events.transaction(event)).collect())
        }
        Err(Failure::Stopped) => Searched::Stopped,
    }
}

/// Adds the relations within the chains of a key, and those of the initial version's chain, which is the first. Returns the other chains.
fn add_chains(events: &mut Events, key: usize, of_key: &KeyFacts) -> Vec<Chain> {
    let mut heads: BTreeMap<usize, usize> = of_key.unordered().collect();
    let mut next = vec![None; of_key.versions.len()];
    let last_ordered = of_key.ordered - 1;
    // The appends of a transaction follow one another, even if reads show only the first ones.
    next[last_ordered] = of_key.versions[last_ordered].writer.and_then(|writer| heads.remove_entry(&writer));
    for (reader, version) in of_key.reads.iter().filter(|(_, version)| *version >= last_ordered) {
        if next[*version].is_none() {
            next[*version] = heads.remove_entry(reader);
        }
    }
    // Returns the last commit of a chain, and its end.
    let follow = |events: &mut Events, mut version: usize| {
        while let Some((writer, later)) = next[version] {
            for reader in of_key.readers(version).filter(|reader| *reader != writer) {
                events.relate(events.begin(reader), events.commit(writer));
            }
            version = later;
        }
        let commit = of_key.versions[version].writer.map(|writer| events.commit(writer));
        let reads: Vec<u32> = of_key.readers(version).map(|reader| events.begin(reader)).collect();
        let end = match (commit, &reads[..]) {
            (Some(only), []) | (Some(_), &[only]) => only,
            _ => events.add_moment(reads),
        };
        (commit, end)
    };
    let (initial_commit, initial_end) = follow(events, last_ordered);
    let chain = |(writer, version): (usize, usize)| {
        let (first_begin, first_commit) = (events.begin(writer), events.commit(writer));
        let (last_commit, end) = follow(events, version);
        events.relate(initial_end, first_commit);
        if let Some(commit) = initial_commit.filter(|_| events.are_split) {
            events.relate(commit, first_begin);
        }
        Chain { key, first_begin, first_commit, last_commit: last_commit.unwrap_or(first_commit), end }
    };
    heads.into_iter().map(chain).collect()
}
