//! Chooses the cycle that shows why a level is broken.
//!
//! A cycle that needs no assumption about the order of writes is best. Otherwise each order has a cycle, but of different kinds: a careless
//! order has a dirty write (G0) where the database only gave a torn read. So the cycle is taken from an order that keeps all weaker levels
//! which can be kept.

use super::accesses::Facts;
use super::anomalies::{Cycle, Evidence, Link};
use super::cycles::smallest;
use super::events::Events;
use super::excerpt::breaking;
use super::graph::{Graph, Step};
use super::levels::{CycleKind, Isolation};
use super::orders::{Searched, search};
use super::relation::Relation;

/// Maximum number of arcs that a search for the smallest cycle follows. Our choice: they take less than a second.
const MAX_WORK: usize = 30_000_000;

/// Returns a cycle for a level that is broken. The transactions `near` take part in the contradiction.
pub fn cycle(facts: &Facts, level: Isolation, near: &[usize], go_on: &mut dyn FnMut() -> bool) -> Cycle {
    if let Some(cycle) = evident(facts, level) {
        return cycle;
    }
    let kept = breaking(std::slice::from_ref(facts), level, near, &[], go_on);
    let kept = kept.unwrap_or_else(|| (0..facts.transactions.len()).collect());
    renumbered(of_excerpt(&facts.excerpt(&kept), level, go_on), &kept)
}

/// Returns a forbidden cycle that needs no assumption about the order of writes.
pub fn evident(facts: &Facts, level: Isolation) -> Option<Cycle> {
    worst(facts, &Graph::evident(facts), level).map(|cycle| without_detours(facts, cycle, level))
}

/// Returns a cycle of the weakest level that an excerpt breaks.
fn of_excerpt(facts: &Facts, level: Isolation, go_on: &mut dyn FnMut() -> bool) -> Cycle {
    if let Some(cycle) = evident(facts, level) {
        return cycle;
    }
    let weaker = level.weaker().expect("the cycles that break read committed are evident");
    let harmless = search(facts, weaker.widest(), go_on);
    if let Searched::Refuted(near) = &harmless {
        return cycle(facts, weaker, near, go_on);
    }
    // Of equal cycles the first is taken, because readers expect writes in the order of time.
    let committed = Isolation::ReadCommitted.widest();
    let orders = [search(facts, committed.in_real_time(), go_on), search(facts, committed, go_on), harmless];
    let cycles = orders.iter().filter_map(|order| match order {
        Searched::Order(commits) => worst(facts, &Graph::ordered(facts, commits), level),
        _ => None,
    });
    let best = cycles.min_by_key(|cycle| (std::cmp::Reverse(cycle.weakest_level()), cycle.links.len()));
    let mut cycle = best.expect("each order has a forbidden cycle");
    cycle.is_smallest &= cycle.weakest_level() == level;
    cycle.has_order_in_time = level == Isolation::StrictSerializable;
    cycle
}

/// Returns the smallest cycle of the worst kind that a level forbids.
fn worst(facts: &Facts, graph: &Graph, level: Isolation) -> Option<Cycle> {
    let occurs = |kind: &CycleKind| Events::new(graph, *kind).order(&facts.transactions).is_err();
    if !occurs(&level.widest()) {
        return None;
    }
    let found = smallest(graph, level.forbidden().iter().copied().find(occurs)?, MAX_WORK)?;
    let links: Vec<Link> = found.steps.iter().map(|step| link(facts, step)).collect();
    let is_smallest = links.len() == 2 || found.is_smallest && graph.is_complete;
    Some(Cycle { links, is_smallest, has_order_in_time: false })
}

/// Shortens an evident cycle by the relations between its transactions that the graph of a long history leaves out.
fn without_detours(facts: &Facts, cycle: Cycle, level: Isolation) -> Cycle {
    if cycle.is_smallest {
        return cycle;
    }
    let mut kept: Vec<usize> = cycle.links.iter().map(|link| link.from).collect();
    kept.sort_unstable();
    let read = facts.keys.iter().flat_map(|of_key| of_key.reads.iter().map(|(by, it)| (by, &of_key.versions[*it])));
    let sources: Vec<usize> =
        read.filter(|(by, _)| kept.binary_search(by).is_ok()).filter_map(|(_, it)| it.writer).collect();
    kept.extend(sources);
    kept.sort_unstable();
    kept.dedup();
    let excerpt = facts.excerpt(&kept);
    worst(&excerpt, &Graph::evident(&excerpt), level)
        .map_or(cycle, |short| renumbered(Cycle { is_smallest: short.links.len() == 2, ..short }, &kept))
}

/// Converts a cycle of an excerpt to one of the history.
fn renumbered(mut cycle: Cycle, kept: &[usize]) -> Cycle {
    cycle.links.iter_mut().for_each(|link| (link.from, link.to) = (kept[link.from], kept[link.to]));
    cycle
}

/// Describes a step with its key, its values and the evidence for their order.
fn link(facts: &Facts, step: &Step) -> Link {
    let Step { from, to, relation, key, before, after } = *step;
    if relation == Relation::RealTime {
        let (key, before, after) = Default::default();
        return Link { from, to, relation, key, before, after, order: Evidence::Evident };
    }
    let of_key = &facts.keys[key];
    let order = match (relation, of_key.witness) {
        (Relation::WriteRead, _) => Evidence::Evident,
        _ if before == 0 => Evidence::Evident,
        // Who reads a version and replaces it writes the later one.
        _ if of_key.versions[after].writer.is_some_and(|writer| of_key.readers(before).any(|one| one == writer)) => {
            Evidence::Evident
        }
        (_, Some(witness)) if of_key.is_known(before, after) => Evidence::Seen(witness),
        _ => Evidence::ByContradiction,
    };
    let value = |version: usize| of_key.versions[version].value.clone();
    Link { from, to, relation, key: of_key.key.clone(), before: value(before), after: value(after), order }
}
