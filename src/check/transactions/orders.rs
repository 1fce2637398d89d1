//! The search for an order of all versions with which an isolation level holds.
//!
//! If a transaction reads a version and replaces it, no other version comes between the two. So the versions of a key form *chains*. A chain
//! occupies its key from its first write to its last read, and the level holds if the events have an order in which no two chains of a key
//! overlap. The [solver](super::solver) looks for such an order.

use super::Step;
use super::accesses::{Facts, KeyFacts};
use super::events::{Events, positions};
use super::graph::Graph;
use super::levels::{CycleKind, Isolation};
use super::relation::{RW, Relation};
use super::solver::{Chain, Failure, solve};
use std::collections::{BTreeMap, BTreeSet};

/// The result of [`search`].
pub enum Searched {
    /// There is an order without a forbidden cycle. Has the position of each transaction's commit.
    Order(Vec<u32>),
    /// Each order has a forbidden cycle. Has some transactions that take part in the contradiction.
    Refuted(Vec<usize>),
    /// The search reached its limit.
    Stopped,
}

/// Looks for an order of all versions with which a level holds. Tries easier questions first.
pub fn order(facts: &Facts, level: Isolation, go_on: &mut dyn FnMut() -> bool) -> Searched {
    let (mut graph, kind) = (Graph::known(facts), level.widest());
    if matches!(level, Isolation::SnapshotIsolation | Isolation::Serializable) {
        // Real time shows most of the order of writes, and most databases respect it without promising to.
        if let found @ Searched::Order(_) = search_in(facts, &graph, kind.in_real_time(), go_on) {
            return found;
        }
        // Others answer read-only transactions from a replica that lags behind.
        let only_reads = |node: usize| {
            facts.transactions.get(node).is_some_and(|it| it.steps.iter().all(|step| matches!(step, Step::Read(..))))
        };
        graph.steps.retain(|step| step.relation != Relation::RealTime || !only_reads(step.to));
        if let found @ Searched::Order(_) = search_in(facts, &graph, kind.in_real_time(), go_on) {
            return found;
        }
        if let Some(near) = fractured_read(facts) {
            return Searched::Refuted(near);
        }
    }
    search_in(facts, &graph, kind, go_on)
}

/// Looks for two writers of which each must have overwritten the other, because a reader of both got the one's value for a key that both
/// wrote. Returns the writers and the readers. This takes one pass, whereas a search without real time may not get that far.
fn fractured_read(facts: &Facts) -> Option<Vec<usize>> {
    // For each transaction: the keys that it wrote, and the keys that it read with their writers.
    let mut written = vec![Vec::new(); facts.transactions.len()];
    let mut sources = vec![Vec::new(); facts.transactions.len()];
    for (key, of_key) in facts.keys.iter().enumerate() {
        of_key.versions.iter().filter_map(|version| version.writer).for_each(|writer| written[writer].push(key));
        for (reader, version) in &of_key.reads {
            sources[*reader].extend(of_key.versions[*version].writer.map(|writer| (key, writer)));
        }
    }
    // For two writers, a reader which shows that the first one was earlier.
    let mut witnesses = BTreeMap::new();
    for (reader, sources) in sources.iter().enumerate() {
        for earlier in sources.iter().map(|(_, writer)| *writer).collect::<BTreeSet<usize>>() {
            let found = written[earlier].iter().filter_map(|key| sources.binary_search_by_key(key, |it| it.0).ok());
            for later in found.map(|index| sources[index].1).filter(|later| *later != earlier) {
                if let Some(other) = witnesses.get(&(later, earlier)) {
                    return Some(vec![earlier, later, reader, *other]);
                }
                witnesses.insert((earlier, later), reader);
            }
        }
    }
    None
}

/// Looks for an order of all versions without a cycle of this kind.
pub fn search(facts: &Facts, kind: CycleKind, go_on: &mut dyn FnMut() -> bool) -> Searched {
    search_in(facts, &Graph::known(facts), kind, go_on)
}

fn search_in(facts: &Facts, known: &Graph, kind: CycleKind, go_on: &mut dyn FnMut() -> bool) -> Searched {
    let mut events = Events::new(known, kind);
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
