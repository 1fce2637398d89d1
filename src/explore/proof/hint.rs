//! Hints: a few facts about an impossible state that are never true together in a state that can happen.

use super::circuit::Circuit;
use super::combinations::Wires;
use super::parts::{Parts, Pools, State, Step};
use pessimist_condition::internal::{Data, Truth};

struct Fact {
    words: String,
    truth: Truth,
    /// Facts with a low cost explain more: they are about the step, and say that something is there.
    cost: usize,
}

/// Returns two such facts, or three if no two are enough, or none. `reachable` has all states that can happen.
pub fn hint(parts: &Parts, pools: &Pools, reachable: &[State], state: &State, step: &Step) -> Vec<String> {
    let mut pools = pools.clone();
    pools.states.extend(state.nodes.iter().copied());
    pools.messages.extend(state.messages.iter().copied());
    let mut circuit = Circuit::new();
    let wires = Wires::inputs(&mut circuit, parts, &pools, 2);
    let mut facts = about_messages(parts, &wires, state, step);
    (0..state.nodes.len()).for_each(|node| facts.extend(about_node(&mut circuit, parts, &wires, state, step, node)));
    let bits = wires.evaluate(&circuit, reachable, &facts.iter().map(|fact| fact.truth).collect::<Vec<_>>());
    let never_together = |set: &Vec<usize>| {
        (0..bits[0].len()).all(|word| set.iter().fold(u64::MAX, |all, fact| all & bits[*fact][word]) == 0)
    };
    let mut sets: Vec<Vec<usize>> = vec![Vec::new()];
    for _ in 0..3 {
        let larger = |set: &Vec<usize>| {
            (0..set.last().copied().unwrap_or(facts.len()))
                .map(|fact| [&set[..], &[fact]].concat())
                .collect::<Vec<_>>()
        };
        sets = sets.iter().flat_map(larger).collect();
        sets.sort_by_cached_key(|set| set.iter().map(|fact| facts[*fact].cost).sum::<usize>());
        if let Some(set) = sets.iter().find(|set| never_together(set)) {
            return set.iter().map(|fact| facts[*fact].words.clone()).collect();
        }
    }
    Vec::new()
}

fn about_messages(parts: &Parts, wires: &Wires, state: &State, step: &Step) -> Vec<Fact> {
    let fact = |(message, copies): (&u32, &Vec<Truth>)| {
        let words = parts.message(*message).words(&parts.cluster);
        let cost = usize::from(step.message != Some(*message));
        match (state.messages.iter().filter(|other| *other == message).count(), parts.keeps_messages()) {
            (0, true) => Fact { words: format!("{words} was not sent"), truth: !copies[0], cost: 3 },
            (0, false) => Fact { words: format!("no {words} is on its way"), truth: !copies[0], cost: 3 },
            (1, _) => Fact { words: format!("{words} is on its way"), truth: copies[0], cost },
            _ => Fact { words: format!("{words} is on its way twice"), truth: copies[1], cost },
        }
    };
    wires.copies.iter().map(fact).collect()
}

fn about_node(
    circuit: &mut Circuit,
    parts: &Parts,
    wires: &Wires,
    state: &State,
    step: &Step,
    node: usize,
) -> Vec<Fact> {
    let (cluster, own) = (&parts.cluster, parts.state(state.nodes[node]));
    let (name, cost) = (cluster.name(cluster.id(node)), usize::from(node != step.node));
    let mut facts = Vec::new();
    for (index, (field, value)) in own.record.fields().iter().enumerate() {
        let cost = cost + if index < own.own { 0 } else { 4 };
        let mut add = |words: String, is_true: &dyn Fn(&Data) -> bool| {
            let has = |state: u32| {
                parts.state(state).record.fields().iter().any(|(other, value)| other == field && is_true(value))
            };
            let truth =
                circuit.any(wires.of_node(parts, node).filter(|(state, _)| has(*state)).map(|(_, truth)| truth));
            facts.push(Fact { words, truth, cost });
        };
        match value.elements().filter(|elements| !elements.is_empty()) {
            Some(elements) => elements.into_iter().for_each(|element| {
                let words = format!("{} in {name}.{field}", element.words(cluster));
                add(words, &|list| list.elements().is_some_and(|all| all.contains(&element)));
            }),
            None => add(format!("{name}.{field} = {}", value.words(cluster)), &|other| other == value),
        }
    }
    facts
}
